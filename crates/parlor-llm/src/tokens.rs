//! Estimates the tokens of texts, and of tools and their calls.

pub use parlor_model::generation::tokens::{estimate, head, whole_words};

use parlor_model::generation::client::{ReplyForm, ToolCall, ToolUse};

/// Tokens that providers add around a tool, or around a call and its result.
const TOOL_TOKENS: usize = 12;

/// What the tokenizers of hosted models usually count for a text, in percent of its estimate.
pub(super) const LIKELY_PERCENT: u64 = 80;

/// An estimate of what the offered tools add to a prompt.
pub(super) fn offer_tokens(form: &ReplyForm) -> usize {
    form.tools
        .iter()
        .map(|tool| {
            let schema = tool.parameters.as_ref().map(ToString::to_string);
            let texts = [Some(&tool.name), tool.description.as_ref(), schema.as_ref()];
            let text_tokens: usize = texts.into_iter().flatten().map(|text| estimate(text)).sum();
            TOOL_TOKENS + text_tokens
        })
        .sum()
}

/// An estimate of the tokens of tool calls.
pub(super) fn call_tokens<'a>(calls: impl IntoIterator<Item = &'a ToolCall>) -> usize {
    calls
        .into_iter()
        .map(|call| TOOL_TOKENS + estimate(&call.name) + estimate(&call.arguments))
        .sum()
}

/// An estimate of the tokens of tool calls and their results.
pub(super) fn use_tokens(uses: &[ToolUse]) -> usize {
    uses.iter()
        .map(|tool_use| call_tokens([&tool_use.call]) + estimate(&tool_use.result))
        .sum()
}
