//! What commands share: printing, progress, exit statuses, and reading a server's live events.

pub mod bar;
pub mod output;
pub mod reader;
pub mod render;
pub mod sse;

/// How a command ended, for the shell: 0 all is well, 1 it found something wrong, 2 it could not
/// do what was asked.
pub enum ExitStatus {
    Success,
    FoundProblems,
}

impl ExitStatus {
    pub fn success_if(is_well: bool) -> Self {
        if is_well {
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
