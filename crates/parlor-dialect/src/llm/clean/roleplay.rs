//! Replies that keep the formatting their author wants: paragraphs, lists, *actions*, narration. Only text that is
//! not the character's is removed.

use super::labels::{Speakers, Whose};
use super::shape::visible;
use crate::llm::prompt::NOTE_BEGINS;

/// Cuts a reply where the model starts to imitate the note that it was given.
pub(super) fn until_note(text: &str) -> &str {
    text.split(NOTE_BEGINS).next().unwrap_or_default()
}

/// The speaker's paragraphs. Other speakers' lines before them are skipped, and the first one after them ends the
/// reply.
pub(super) fn own_paragraphs(text: &str, speakers: &Speakers) -> String {
    let mut kept = String::with_capacity(text.len());
    let (mut is_skipping, mut has_gap) = (false, false);
    for line in text.lines() {
        let line = match speakers.label(line) {
            Some((Whose::Own, rest)) => rest,
            Some((Whose::Others, _)) if !kept.is_empty() => break,
            Some((Whose::Others, _)) => {
                is_skipping = true;
                continue;
            }
            None if is_skipping => continue,
            None => line,
        };
        is_skipping = false;
        let line = visible(line);
        if line.is_empty() {
            has_gap = true;
            continue;
        }
        if !kept.is_empty() {
            kept.push_str(if has_gap { "\n\n" } else { "\n" });
        }
        has_gap = false;
        kept.push_str(&line);
    }
    kept
}

/// The length of the stable prefix of a growing reply: whole words, excluding the start of a line that may still
/// turn out to be a speaker label or a note.
pub(super) fn settled(said: &str, label_chars_max: usize) -> usize {
    // Chinese and Japanese have no spaces.
    let ends_word = |c: char| c.is_whitespace() || "，、。！？".contains(c);
    let text = &said[..said.rfind(ends_word).unwrap_or(0)];
    let line = text.rfind('\n').map_or(0, |at| at + 1);
    let may_be_label = text[line..].chars().count() <= label_chars_max;
    let text = if may_be_label { &text[..line] } else { text };
    let open = text
        .rfind('[')
        .filter(|at| NOTE_BEGINS.starts_with(&text[*at..]));
    text[..open.unwrap_or(text.len())].trim_end().len()
}
