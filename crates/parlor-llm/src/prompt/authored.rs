//! Prepares an author's text for a prompt: a card, a lorebook, a world file, an author's note or a persona.
//!
//! Tags, indentation, brackets and the speakers of examples stay as they are. Only a chat template's markers and the
//! delimiters of the prompt itself are neutralized.

use super::shaped;
use crate::clean::NOTE_BEGINS;
use crate::clean::{NOT_HEARD_BY, WHISPERS_TO};
use parlor_world::Prompt;

/// The tags around the parts of the system text among characters, in their order.
pub(super) const SECTIONS: [&str; 6] = [
    "persona", "scene", "memories", "examples", "author", "rules",
];

/// Returns `text` as it may appear in the request for `prompt`.
pub(super) fn text(prompt: &Prompt, text: &str) -> String {
    let text = shaped::as_written(text);
    match prompt.chat {
        Some(_) => without_marks(text),
        None => without_sections(text),
    }
}

/// Defuses imitations of the closing note of a talk with people, and of the marks that say who heard a line. They are
/// spelt a little differently instead of being removed, which keeps the author's brackets in pairs.
fn without_marks(text: String) -> String {
    if ![NOTE_BEGINS, WHISPERS_TO, NOT_HEARD_BY]
        .iter()
        .any(|mark| text.contains(mark))
    {
        return text;
    }

    let mut text = text.replace(NOTE_BEGINS, "[Note -");
    for mark in [WHISPERS_TO, NOT_HEARD_BY] {
        text = text.replace(&format!("({mark} "), &format!("(*{mark}* "));
    }
    text
}

/// Defuses imitations of the tags that divide the system text among characters.
fn without_sections(text: String) -> String {
    if !text.contains('<') {
        return text;
    }
    text.char_indices()
        .map(|(at, c)| match c {
            '<' if is_section(&text[at + 1..]) => '‹',
            c => c,
        })
        .collect()
}

/// True if `tag`, the text after a `<`, opens or closes one of the [`SECTIONS`].
fn is_section(tag: &str) -> bool {
    let tag = tag.strip_prefix('/').unwrap_or(tag);
    SECTIONS.iter().any(|section| {
        tag.split_at_checked(section.len())
            .is_some_and(|(name, rest)| {
                name.eq_ignore_ascii_case(section) && rest.starts_with(['>', ' '])
            })
    })
}
