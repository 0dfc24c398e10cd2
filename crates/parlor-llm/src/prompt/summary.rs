//! Builds the request for a character's summary of a person.

use super::data::{self, SpeakerNames};
use super::summary_frame::FRAME_RULE;
use super::{NOTES_TOKENS, PromptLimits};
use crate::model::{CallKind, ModelRequest, PromptTurn, TurnRole};
use crate::tokens::{estimate, head};
use parlor_model::text::nameless::NAMELESS;
use parlor_world::{Prompt, PromptLine};

/// The tokens that a summary of 80 words takes in most languages.
pub(crate) const SUMMARY_TOKENS_USUAL: usize = 200;
/// The same in the languages with the longest words.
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
        let words = data::speech(head(line.text.trim_start(), 2 * LINE_TOKENS_MAX), &names);
        let row = format!("{who}: {}", head(&words, LINE_TOKENS_MAX));
        budget = budget.checked_sub(estimate(&row) + 1)?;
        Some(row)
    });
    rows.collect()
}

/// Builds a request to update the summary `old_summary` with `lines`.
pub(crate) fn summary_request(
    prompt: &Prompt,
    limits: &PromptLimits,
    old_summary: &str,
    lines: &[PromptLine],
) -> ModelRequest {
    let speaker = data::name(&prompt.speaker.name);
    let has_personas = prompt
        .chat
        .as_ref()
        .is_some_and(|chat| chat.memories.has_personas);
    let (subject, naming) = if has_personas {
        (
            "each visitor".to_owned(),
            " Different names are different people: say of each fact whose it is.",
        )
    } else {
        (data::addressee(prompt, "the user"), "")
    };
    let rows = summary_rows(prompt, limits, lines);
    let known = match data::line(old_summary) {
        text if text.is_empty() => text,
        text => format!("Known so far: {text}\n\n"),
    };
    let instruction = format!(
        "{known}Chat:\n{}\n\nSummarize in at most 80 words what is known of {subject}.{naming}\n{FRAME_RULE}",
        rows.join("\n")
    );
    ModelRequest {
        system: format!(
            "You keep a summary of what {subject} has told {speaker}: facts, names, likes, plans, and what has happened \
             between them. Keep what is known, add what is new, invent nothing. Write in the language of the chat."
        ),
        turns: vec![PromptTurn::new(TurnRole::User, instruction)],
        tokens_out_max: limits.reply_tokens_max.max(SUMMARY_TOKENS_MAX as u32),
        kind: CallKind::Summary,
        ..ModelRequest::default()
    }
}
