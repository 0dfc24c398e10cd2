//! Converts a client's tools and reply format for each provider. Parlor never runs a tool: calls are returned to the
//! client.
//!
//! Unlike a [`RequestSetting`], none of this is omitted if the provider refuses it, and the client
//! gets an error. The one exception is [`without_offer`].

mod calls;
mod history;
mod offer;
mod reasoning;

pub(super) use calls::CallReader;
pub(super) use history::{
    has_reasoning, library_messages, raw_messages, remove_finished_reasoning,
    without_rejected_reasoning,
};
pub(super) use offer::add_form;

use super::fault::{Clue, RequestFailure};
use super::model::{ModelError, ModelFault, ModelRequest};
use super::settings::RequestSetting;
use parlor_model::generation::client::{ClientParts, InterludeContent, ReplyForm};
use parlor_model::{ReasoningEffort, TokenCount, Utterance};
use parlor_ports::PortError;
use parlor_ports::error::ModelObjection;
use parlor_world::Prompt;

/// Prefixes of the words that providers use for tools and formats in their errors.
const FORM_STEMS: [&str; 10] = [
    "tool",
    "signature",
    "function",
    "schema",
    "grammar",
    "format",
    "mime",
    "responsejson",
    "responsemime",
    "responseschema",
];

/// True if a required call is missing. Not every server enforces a required call, and none reports that it doesn't.
pub(super) fn lacks_required_call(form: &ReplyForm, reply: &CallReader) -> bool {
    form.must_call_tool()
        && !reply
            .calls()
            .any(|call| offer::is_allowed(form, &call.name))
}

/// Reclassifies a failure that is about the tools or the format of `request` as a bad request, whatever its status.
/// Nothing is learned about the model from such a failure, because it may quote the client's own words, such as a
/// parameter named "temperature". `effort` is the one that the request was sent with.
pub(super) fn reclassify(
    mut failure: RequestFailure,
    request: &ModelRequest,
    model: &str,
    effort: Option<ReasoningEffort>,
) -> RequestFailure {
    use ModelFault::{BadRequest, ServerError, UnknownModel};
    let has_uses = request.turns.iter().any(|turn| !turn.uses.is_empty());
    let message = match &failure.clue {
        Some(Clue::Complaint(complaint)) => Some(complaint),
        Some(Clue::ToolsOrReasoning | Clue::RanOut) => None,
        _ => failure.error.provider_said.as_ref(),
    };
    if (has_uses || !request.form.is_plain())
        && matches!(failure.error.kind, BadRequest | ServerError | UnknownModel)
        && message.is_some_and(|message| is_about_form(message, model, effort))
    {
        failure.error.kind = BadRequest;
        failure.clue = None;
    }
    failure
}

/// True if a provider's `message` is about tools or the format. If it also mentions the effort, whichever comes first
/// counts, because Anthropic refuses an effort with a sentence that goes on to recommend `between_tools`.
fn is_about_form(message: &str, model: &str, effort: Option<ReasoningEffort>) -> bool {
    let message = message.to_lowercase();
    // Ollama begins with the model's name, which may contain any of these words.
    let message = match message.split_once(' ') {
        Some((first, rest)) if first.contains(&model.to_lowercase()) => rest,
        _ => &message,
    };
    message
        .split(|c: char| !c.is_alphanumeric())
        .take_while(|word| {
            !effort.is_some_and(|effort| RequestSetting::Effort(effort).is_mentioned_in(word))
        })
        .any(|word| FORM_STEMS.iter().any(|stem| word.starts_with(stem)))
}

fn has_rounds(client: &ClientParts) -> bool {
    client
        .interludes
        .iter()
        .any(|interlude| matches!(interlude.content, InterludeContent::ToolRound { .. }))
}

/// A client's prompt without its tools, for a model that has none. `None` unless the tools are merely offered: the client
/// wants speech, requires no call, and has had none.
pub(super) fn without_offer(prompt: &Prompt) -> Option<Prompt> {
    let mut client = prompt.client()?.clone();
    let form = std::mem::take(&mut client.form);
    if form.tools.is_empty() || form.must_call_tool() || form.json.is_some() || has_rounds(&client)
    {
        return None;
    }

    let mut plain = prompt.clone();
    plain.chat.as_mut()?.client = Some(client.into());
    Some(plain)
}

/// Returns what `error` says about a client's request, or `None` if the prompt is not a client's.
pub(super) fn objection(error: &ModelError, prompt: &Prompt) -> Option<ModelObjection> {
    let client = prompt.client()?;
    match error.kind {
        ModelFault::TooLong => Some(ModelObjection::TooLong),
        ModelFault::Refused => Some(ModelObjection::Filtered),
        ModelFault::BadRequest if has_rounds(client) || !client.form.is_plain() => {
            Some(ModelObjection::Form)
        }
        _ => None,
    }
}

/// For a client, a reply that a filter has withheld counts as an answer. It has no text, but it did use tokens.
pub(super) fn withheld(error: &PortError, spent: TokenCount) -> Option<Utterance> {
    (error.objection() == Some(ModelObjection::Filtered)).then(|| Utterance {
        is_filtered: true,
        tokens: (spent.total() > 0).then_some(spent),
        ..Utterance::new("")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_error_is_about_what_it_mentions_first() {
        const MODEL: &str = "functiongemma-thinking";
        for (said, expected) in [
            (
                r#"To turn thinking off, send {"type": "between_tools"}."#,
                false,
            ),
            (r#""thinking.type.between_tools" is not supported."#, false),
            (
                r#""functiongemma-thinking" does not support thinking"#,
                false,
            ),
            (
                "library/functiongemma-thinking:latest does not support tools",
                true,
            ),
            ("messages.1: Invalid `signature` in `thinking` block.", true),
            ("tools.0.input_schema: 'reasoning' has no type", true),
        ] {
            let effort = Some(ReasoningEffort::Off);
            assert_eq!(is_about_form(said, MODEL, effort), expected, "{said}");
        }
        assert!(is_about_form(
            "With thinking, no tool can be forced.",
            MODEL,
            None
        ));
    }
}
