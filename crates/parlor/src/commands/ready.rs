//! `parlor ready`: checks whether a server is ready. For health checks in containers that have no other program to
//! do it.

use super::direct_client;
use anyhow::Context;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_model::text::server_url::redact;
use std::time::Duration;

/// How long the server may take to answer.
const ANSWER_WITHIN: Duration = Duration::from_secs(5);

/// Asks the server at `url` and prints its answer, which says what is missing.
pub(crate) async fn run(url: &str) -> anyhow::Result<ExitStatus> {
    let request = direct_client(ANSWER_WITHIN)?.get(format!("{}/ready", url.trim_end_matches('/')));
    let answer = request
        .send()
        .await
        .with_context(|| format!("nobody answers at {url}", url = redact(url)))?;
    let ready = answer.status().is_success();
    say(&answer.text().await?)?;
    Ok(ExitStatus::success_if(ready))
}
