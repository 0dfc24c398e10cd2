//! Markup around words: stage directions, emphasis, quotation marks.

use super::shape::{QUOTES, has_words, is_quote};
use parlor_model::text::words::ends_sentence;
use std::borrow::Cow;

/// Maximum length of a stage direction, in bytes. Longer bracketed text counts as speech.
const DIRECTION_BYTES_MAX: usize = 400;
/// Brackets that can enclose a stage direction. Square ones never contain speech.
const BRACKETS: [(char, char); 6] = [
    ('[', ']'),
    ('【', '】'),
    ('［', '］'),
    ('(', ')'),
    ('（', '）'),
    ('{', '}'),
];
/// Words that look like action verbs but are not.
const NOT_ACTIONS: [&str; 10] = [
    "this",
    "always",
    "perhaps",
    "nothing",
    "something",
    "anything",
    "everything",
    "during",
    "sometimes",
    "yes",
];

/// Strips code fences, and keeps what is in them.
pub(super) fn without_fences(text: &str) -> Cow<'_, str> {
    if !text.contains("```") && !text.contains("~~~") {
        return Cow::Borrowed(text);
    }
    let lines = text.lines().filter(|line| !is_fence(line));
    Cow::Owned(lines.collect::<Vec<_>>().join("\n").replace("```", " "))
}

fn is_fence(line: &str) -> bool {
    let line = line.trim();
    ["```", "~~~"].iter().any(|fence| {
        line.strip_prefix(fence).is_some_and(|language| {
            !language.contains(char::is_whitespace) && !language.contains('`')
        })
    })
}

/// Strips the Markdown for bold, strikethrough and code from `line`.
pub(super) fn without_emphasis(mut line: String) -> String {
    for sign in ["**", "~~", "`"] {
        if line.contains(sign) {
            line = line.replace(sign, "");
        }
    }
    line
}

/// Strips stage directions and single emphasis marks from `line`. If the line has nothing but directions, their
/// words are kept. `is_narration` detects a sentence about the speaker.
pub(super) fn without_directions(line: &str, is_narration: &dyn Fn(&str) -> bool) -> String {
    if !line.contains(['*', '_', '[', '(', '（', '【', '［', '{']) {
        return line.to_owned();
    }

    let mut spoken = String::with_capacity(line.len());
    let mut rest = line;
    while let Some(c) = rest.chars().next() {
        let after_open = &rest[c.len_utf8()..];
        match enclosed(c, after_open, &spoken) {
            Some((inner, after))
                if is_direction(c, inner, &spoken, after)
                    || (stands_alone(c, inner, &spoken, after) && is_narration(inner)) =>
            {
                close_gap(&mut spoken, after);
                rest = after;
            }
            Some((inner, after)) if matches!(c, '*' | '_') => {
                spoken.push_str(inner);
                rest = after;
            }
            _ => {
                spoken.push(c);
                rest = after_open;
            }
        }
    }

    let spoken = spoken.trim().trim_matches('*').trim().to_owned();
    if has_words(&spoken) {
        return spoken;
    }
    // Nothing but directions was found, so their words are kept and only the marks are removed.
    let is_mark = |c: char| {
        c == '*'
            || c == '_'
            || BRACKETS
                .iter()
                .any(|(open, close)| c == *open || c == *close)
    };
    line.replace(is_mark, " ").trim().to_owned()
}

/// Returns the text between an opening mark and its closing mark, and the text after that.
fn enclosed<'t>(open: char, after_open: &'t str, before: &str) -> Option<(&'t str, &'t str)> {
    let close = match open {
        '*' | '_' => return emphasis(open, after_open, before),
        _ => {
            let (_, close) = BRACKETS.iter().find(|(bracket, _)| *bracket == open)?;
            *close
        }
    };
    let mut depth = 1;
    let chars = after_open.char_indices();
    for (at, c) in chars.take_while(|(at, _)| *at <= DIRECTION_BYTES_MAX) {
        depth += i32::from(c == open) - i32::from(c == close);
        if depth == 0 {
            return Some((&after_open[..at], &after_open[at + c.len_utf8()..]));
        }
    }
    None
}

/// Matches a pair of emphasis marks as Markdown does: adjacent to their text, and not inside a word.
pub(super) fn emphasis<'t>(
    sign: char,
    after_open: &'t str,
    before: &str,
) -> Option<(&'t str, &'t str)> {
    if before.ends_with(char::is_alphanumeric) || after_open.starts_with(char::is_whitespace) {
        return None;
    }
    after_open
        .match_indices(sign)
        .take_while(|(at, _)| *at <= DIRECTION_BYTES_MAX)
        .map(|(at, _)| (&after_open[..at], &after_open[at + 1..]))
        .find(|(inner, after)| {
            !inner.is_empty()
                && !inner.ends_with(char::is_whitespace)
                && !after.starts_with(char::is_alphanumeric)
        })
}

/// Whether the enclosed text is an action rather than speech.
fn is_direction(open: char, inner: &str, before: &str, after: &str) -> bool {
    if matches!(open, '[' | '【' | '［') {
        return true;
    }

    let at_start = before.trim_end().is_empty();
    let at_end = !has_words(after);
    let sentence_continues = after.trim_start().starts_with(char::is_lowercase);
    let is_between = is_between_sentences(before);
    if is_action(inner) {
        return is_between || at_end;
    }

    let is_emphasis = matches!(open, '*' | '_');
    let is_sentence = inner.starts_with(char::is_uppercase) && inner.ends_with(ends_sentence);
    // A whole sentence in emphasis, or emphasis inside a sentence, is stressed speech.
    if is_emphasis && (is_sentence || sentence_continues) {
        return false;
    }
    if !is_emphasis && at_start {
        return true;
    }
    is_between && !sentence_continues
}

/// Whether this could be narration next to the speech: `*She pours the tea.* Here you are.`
fn stands_alone(open: char, inner: &str, before: &str, after: &str) -> bool {
    matches!(open, '*' | '_')
        && inner.ends_with(['.', '…', '。'])
        && is_between_sentences(before)
        && (has_words(before) || has_words(after))
}

fn is_between_sentences(before: &str) -> bool {
    before
        .trim_end()
        .chars()
        .next_back()
        .is_none_or(|c| ends_sentence(c) || is_quote(c))
}

/// Whether the text starts with a lower-case third-person verb or participle: "sighs", "walking to the door".
fn is_action(inner: &str) -> bool {
    let first = inner
        .split(|c: char| !c.is_ascii_alphabetic())
        .next()
        .unwrap_or_default();
    first.len() >= 4
        && first.starts_with(|c: char| c.is_ascii_lowercase())
        && ((first.ends_with('s') && !first.ends_with("ss")) || first.ends_with("ing"))
        && !NOT_ACTIONS.contains(&first)
}

/// Avoids a double space, or a space before punctuation, where a direction was removed.
fn close_gap(spoken: &mut String, after: &str) {
    if after.starts_with(['.', ',', '!', '?', ';', ':', ' ']) || after.is_empty() {
        spoken.truncate(spoken.trim_end().len());
    }
}

/// Strips quotation marks that enclose all of `line`, or a single unmatched one.
pub(super) fn unwrapped(line: &str) -> String {
    let line = line.trim();
    let line = tagged(line).unwrap_or(line);
    for (open, close) in QUOTES {
        if let Some(inner) = quoted(line, open, close) {
            return inner.trim().to_owned();
        }
    }
    without_odd_mark(line).to_owned()
}

/// The words in a line such as `<reply>words</reply>`.
fn tagged(line: &str) -> Option<&str> {
    let (name, rest) = line.strip_prefix('<')?.split_once('>')?;
    let is_name =
        !name.is_empty() && name.len() <= 20 && name.bytes().all(|b| b.is_ascii_lowercase());
    let inner = rest
        .strip_suffix('>')?
        .strip_suffix(name)?
        .strip_suffix("</")?;
    is_name.then_some(inner)
}

/// The text between the outer marks, if they are a pair. In `"yes," he said, "no"` they are not.
fn quoted(line: &str, open: char, close: char) -> Option<&str> {
    let inner = line.strip_prefix(open)?.strip_suffix(close)?;
    let mut depth = 0_i32;
    for (at, c) in inner.char_indices() {
        if open == close && c == open && !is_apostrophe(inner, at, c) {
            return None;
        }
        if open != close {
            depth += i32::from(c == open) - i32::from(c == close && !is_apostrophe(inner, at, c));
            if depth < 0 {
                return None;
            }
        }
    }
    (depth == 0).then_some(inner)
}

/// A mark between two letters is part of a word.
fn is_apostrophe(text: &str, at: usize, c: char) -> bool {
    matches!(c, '\'' | '’')
        && text[..at].ends_with(char::is_alphanumeric)
        && text[at + c.len_utf8()..].starts_with(char::is_alphanumeric)
}

/// Strips a lone mark at either end: the reply was cut off, or the other mark was removed with a label.
fn without_odd_mark(line: &str) -> &str {
    if line.matches(is_quote_but_no_apostrophe).count() != 1 {
        return line;
    }
    line.trim_matches(is_quote_but_no_apostrophe).trim()
}

fn is_quote_but_no_apostrophe(c: char) -> bool {
    is_quote(c) && !matches!(c, '\'' | '’' | '‘')
}
