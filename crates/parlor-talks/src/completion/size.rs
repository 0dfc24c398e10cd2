//! Keeps the size of a client's request from delaying other people.

use parlor_model::generation::client::InterludeContent;
use parlor_services::completion::{CompletionRequest, HistoryLine, HistorySpeaker};
use std::future::poll_fn;
use std::pin::pin;
use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::task::block_in_place;

/// A token has fewer bytes than this in any ordinary text.
const TOKEN_BYTES_MAX: usize = 8;
/// How much of a talk a script reads, counted from its end. It examines every word, which a model's prompt doesn't.
const SCRIPT_BYTES_MAX: usize = 32 << 10;
/// The work on a larger request takes long enough to delay others.
const LARGE_BYTES: usize = 64 << 10;

pub(super) fn is_large(request: &CompletionRequest) -> bool {
    let lines = request.lines.iter().map(|line| line.text.len());
    required_bytes(request) + lines.sum::<usize>() > LARGE_BYTES
}

/// Runs `work` so that the runtime's other tasks move to another thread while it computes.
pub(super) async fn off_workers<T>(work: impl Future<Output = T>) -> T {
    if Handle::current().runtime_flavor() != RuntimeFlavor::MultiThread {
        return work.await;
    }
    let mut work = pin!(work);
    poll_fn(|context| block_in_place(|| work.as_mut().poll(context))).await
}

/// True if a request is certain to exceed a prompt of this size.
pub(super) fn cannot_fit(request: &CompletionRequest, tokens_max: u32) -> bool {
    required_bytes(request) > tokens_max as usize * TOKEN_BYTES_MAX
}

/// The size of the texts that no prompt may leave out: the system messages, and the person's latest line.
fn required_bytes(request: &CompletionRequest) -> usize {
    let interludes = request.client.iter().flat_map(|client| &client.interludes);
    let later_notes = interludes.filter_map(|interlude| match &interlude.content {
        InterludeContent::Note(text) => Some(text),
        InterludeContent::ToolRound { .. } => None,
    });
    let latest_line = request
        .lines
        .iter()
        .rfind(|line| line.by != HistorySpeaker::Character);
    later_notes
        .chain(&request.note)
        .chain(latest_line.map(|line| &line.text))
        .map(String::len)
        .sum()
}

/// The index of the oldest line that a script reads, which is the one that exceeds its limit.
pub(super) fn first_line_for_script(lines: &[HistoryLine]) -> usize {
    let mut bytes = 0;
    let exceeding = lines.iter().rposition(|line| {
        bytes += line.text.len();
        bytes > SCRIPT_BYTES_MAX
    });
    exceeding.unwrap_or(0)
}
