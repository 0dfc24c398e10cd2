//! Builds the request for a character's summary of a person.

use super::data::{self, SpeakerNames};
use super::summary_frame::FRAME_RULE;
use super::{NOTES_TOKENS, PromptLimits};
use crate::model::{CallKind, ModelRequest, PromptTurn, TurnRole};
use crate::tokens::{estimate, head};
use parlor_model::text::nameless::NAMELESS;
use parlor_world::{Prompt, PromptLine};

/// What the 80 words that are asked for take in most languages, and in those with the longest words.
pub(crate) const SUMMARY_TOKENS_USUAL: usize = 200;
pub(crate) const SUMMARY_TOKENS_MAX: usize = 400;
/// Token limit per line.
const LINE_TOKENS_MAX: usize = 200;
/// Token limit for all lines together.
const LINES_TOKENS_MAX: usize = 8_000;

/// Formats as many of the lines as fit into one request, starting with the first.
pub(crate) fn summary_rows(
    prompt: &Prompt,
    limits: &PromptLimits,
    lines: &[PromptLine],
) -> Vec<String> {
    let names = SpeakerNames::of(prompt);
    let mut budget = (limits.context_tokens_max as usize)
        .saturating_sub(SUMMARY_TOKENS_MAX + 2 * NOTES_TOKENS)
        .min(LINES_TOKENS_MAX);
    let rows = lines.iter().map_while(|line| {
        let who = match line.from.as_str() {
            NAMELESS => "the user".to_owned(),
            name => data::name(name),
        };
        // Sanitizing takes longer than cutting, so most of what would be cut off afterwards is cut off first.
        let words = data::said(head(line.text.trim_start(), 2 * LINE_TOKENS_MAX), &names);
        let row = format!("{who}: {}", head(&words, LINE_TOKENS_MAX));
        budget = budget.checked_sub(estimate(&row) + 1)?;
        Some(row)
    });
    rows.collect()
}

/// Builds a request to update the summary `before` with `lines`.
pub(crate) fn summary_request(
    prompt: &Prompt,
    limits: &PromptLimits,
    before: &str,
    lines: &[PromptLine],
) -> ModelRequest {
    let me = data::name(&prompt.speaker.name);
    let has_personas = prompt
        .chat
        .as_ref()
        .is_some_and(|chat| chat.memories.has_personas);
    let (whom, naming) = match has_personas {
        true => (
            "each visitor".to_owned(),
            " Different names are different people: say of each fact whose it is.",
        ),
        false => (data::addressee(prompt, "the user"), ""),
    };
    let read = summary_rows(prompt, limits, lines);
    let before = match data::line(before) {
        before if before.is_empty() => before,
        before => format!("Known so far: {before}\n\n"),
    };
    let asked = format!(
        "{before}Chat:\n{}\n\nSummarize in at most 80 words what is known of {whom}.{naming}\n{FRAME_RULE}",
        read.join("\n")
    );
    ModelRequest {
        system: format!(
            "You keep a summary of what {whom} has told {me}: facts, names, likes, plans, and what has happened \
             between them. Keep what is known, add what is new, invent nothing. Write in the language of the chat."
        ),
        turns: vec![PromptTurn::new(TurnRole::User, asked)],
        tokens_out_max: limits.reply_tokens_max.max(SUMMARY_TOKENS_MAX as u32),
        kind: CallKind::Summary,
        ..ModelRequest::default()
    }
}
