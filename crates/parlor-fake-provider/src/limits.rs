//! A fake provider that observes the token limit of a request, towards which its reasoning counts.

use crate::fault::Fault;
use crate::wire::{FakeReply, RecordedRequest};
use serde_json::json;

const LIMIT_PLACES: [&str; 4] = [
    "/max_tokens",
    "/max_completion_tokens",
    "/generationConfig/maxOutputTokens",
    "/options/num_predict",
];

/// How a provider reports that reasoning has used up all the tokens.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RunningOut {
    /// With a reply that has no text.
    Empty,
    /// With the 400 that OpenAI may send.
    Error,
}

impl RecordedRequest {
    /// The limit of the reply, under any provider's name for it.
    pub fn tokens_max(&self) -> Option<usize> {
        let limit = LIMIT_PLACES
            .iter()
            .find_map(|place| self.body.pointer(place));
        usize::try_from(limit?.as_u64()?).ok()
    }
}

/// Cuts `said` to the limit of `asked`, at one token a word. Returns the fault that replaces the reply, if there is one.
pub(crate) fn observe_limit(
    asked: &RecordedRequest,
    said: &mut FakeReply,
    running_out: RunningOut,
) -> Option<Fault> {
    let limit = asked.tokens_max()?;
    if said.thought + said.tokens_out <= limit {
        return None;
    }

    said.thought = said.thought.min(limit);
    said.tokens_out = limit - said.thought;
    said.text = said.pieces().take(said.tokens_out).collect();
    said.out_of_tokens = true;

    let message = "Could not finish the message because max_tokens or model output limit was reached. Please try \
                   again with higher max_tokens.";
    let error = json!({"error": {"message": message, "type": "invalid_request_error", "param": null, "code": null}});
    (running_out == RunningOut::Error && said.text.is_empty()).then_some(Fault::Says(400, error))
}
