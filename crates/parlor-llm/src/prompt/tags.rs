//! Tells the markers of chat templates and the sections of a prompt from ordinary tags, and neutralizes them.

use super::forgery::{RowKind, TURNS};
use parlor_model::text::markdown::CodeTracker;

/// Chat template markers that start with a square bracket.
const BRACKET_MARKERS: [&str; 8] = [
    "[INST]",
    "[/INST]",
    "[SYS]",
    "[/SYS]",
    "[SYSTEM_PROMPT]",
    "[/SYSTEM_PROMPT]",
    "[BOS]",
    "[EOS]",
];

/// No template's marker is longer, in bytes.
const TAG_BYTES_MAX: usize = 48;
/// Words in the markers that have no bars: `</s>`, `<start_of_turn>`, `<seed:bos>`, `<<SYS>>`, `<SPECIAL_10>`.
const TEMPLATE_WORDS: [&str; 10] = [
    "s", "bos", "eos", "turn", "im", "tool", "sentence", "extra", "SYS", "SPECIAL",
];
/// The words that accompany those in a marker. A tag with any other word, such as `<turn_order>`, is an author's own.
const TEMPLATE_COMPANIONS: [&str; 14] = [
    "start", "begin", "end", "of", "id", "sep", "call", "calls", "response", "result", "results",
    "output", "outputs", "use",
];
/// Tags that a model could take for a part of its prompt, like those named after [`TURNS`].
pub(super) const SECTIONS: [&str; 10] = [
    "persona",
    "scene",
    "memories",
    "examples",
    "author",
    "rules",
    "instruction",
    "instructions",
    "think",
    "thinking",
];

/// Replaces only what is certainly a chat template's marker.
pub(super) fn without_certain_markers(text: &str) -> String {
    if !text.contains('<') {
        return without_bracket_markers(text.to_owned());
    }

    let chars = text.char_indices().map(|(at, c)| match c {
        '<' if is_certain_marker(tag_after(text, at)) => '‹',
        c => c,
    });
    without_bracket_markers(chars.collect())
}

/// Replaces the `<` of what a chat template or a model could take for a marker. `<div>` and `Vec<String>` stay.
pub(super) fn without_markers(row: &str, kind: RowKind, sections: &[&str]) -> String {
    if !row.contains('<') {
        return without_bracket_markers(row.to_owned());
    }

    let mut inline = CodeTracker::default();
    let chars = row.char_indices().map(|(at, c)| {
        inline.push(c);
        if c != '<' {
            return c;
        }
        let tag = tag_after(row, at);
        let is_code = kind == RowKind::Code || inline.is_in_code();
        // This may be a type's parameter, as in `List<User>`.
        let is_type =
            row[..at].ends_with(char::is_alphanumeric) && tag.starts_with(char::is_uppercase);
        if is_template_marker(tag) || (!is_code && !is_type && is_section(tag, sections)) {
            '‹'
        } else {
            c
        }
    });
    without_bracket_markers(chars.collect())
}

/// As much of the text after the `<` at this offset as a marker can take.
fn tag_after(text: &str, at: usize) -> &str {
    let rest = &text[at + 1..];
    &rest[..rest.floor_char_boundary(TAG_BYTES_MAX)]
}

/// True if the `<` at this offset begins a comment or a simple tag that means nothing to a prompt or a template.
pub(super) fn is_harmless_tag(text: &str, at: usize) -> bool {
    let tag = tag_after(text, at);
    let is_simple = tag
        .trim_start_matches('/')
        .split_once(['>', ' '])
        .is_some_and(|(name, _)| {
            !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_')
        });
    tag.starts_with("!--") || (is_simple && !is_template_marker(tag) && !is_section(tag, &SECTIONS))
}

/// Like [`is_template_marker`], but false for a tag that merely shares a word with one.
fn is_certain_marker(tag: &str) -> bool {
    let name = tag
        .split('>')
        .next()
        .unwrap_or_default()
        .trim_start_matches('/');
    let has_only_marker_words = name.split(['_', '▁']).all(|word| {
        TEMPLATE_WORDS.contains(&word)
            || TEMPLATE_COMPANIONS.contains(&word)
            || word.parse::<u32>().is_ok()
    });
    let is_plain_word = matches!(name, "turn" | "tool" | "sentence" | "extra");
    is_template_marker(tag)
        && (name.contains(['|', '｜', ':']) || (has_only_marker_words && !is_plain_word))
}

/// True if `tag`, the text after a `<`, may be a chat template's marker. The test is case-sensitive and applies in code
/// too, because that is how templates recognize their markers.
fn is_template_marker(tag: &str) -> bool {
    let Some((name, _)) = tag.split_once('>') else {
        return false;
    };
    let has_bar = name.starts_with(['|', '｜']) || name.ends_with(['|', '｜']);
    let mut words = name.split(|c: char| !c.is_alphanumeric());
    !name.contains([' ', '<'])
        && name.contains(char::is_alphanumeric)
        && (has_bar || words.any(|word| TEMPLATE_WORDS.contains(&word)))
}

fn is_section(tag: &str, sections: &[&str]) -> bool {
    let name = tag
        .trim_start_matches('/')
        .split(|c: char| !c.is_alphanumeric())
        .next()
        .unwrap_or_default();
    sections
        .iter()
        .chain(&TURNS)
        .any(|known| name.eq_ignore_ascii_case(known))
}

pub(super) fn without_bracket_markers(mut text: String) -> String {
    if !text.contains('[') {
        return text;
    }
    for sign in BRACKET_MARKERS {
        if text.contains(sign) {
            text = text.replace(sign, &format!("({})", sign.trim_matches(['[', ']'])));
        }
    }
    text
}
