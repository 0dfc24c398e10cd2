//! What commands share: printing, progress, exit statuses, and reading a server's live events.

pub mod bar;
pub mod http;
pub mod output;
pub mod reader;
pub mod render;
pub mod sse;
pub mod threads;

/// How a command ended. The exit status is 0 for success, 1 if it found problems, and 2 if it returned an error.
pub enum ExitStatus {
    Success,
    FoundProblems,
}

impl ExitStatus {
    pub fn success_if(is_success: bool) -> Self {
        if is_success {
            Self::Success
        } else {
            Self::FoundProblems
        }
    }
}

/// An HTTP client that ignores the proxies in the environment.
pub fn direct_client(timeout: std::time::Duration) -> reqwest::Result<reqwest::Client> {
    let builder = reqwest::Client::builder();
    builder.timeout(timeout).no_proxy().build()
}
