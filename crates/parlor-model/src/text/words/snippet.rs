//! Excerpts of a text around a search match.

use super::words;
use unicode_segmentation::UnicodeSegmentation;

/// An excerpt of a text around a search match.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Snippet {
    /// One line of text; `…` where something is left out.
    pub text: String,
    /// The matches in it: start (inclusive) and end (exclusive) in UTF-16 code units, as JavaScript counts. Sorted,
    /// never overlapping.
    pub marks: Vec<(usize, usize)>,
}

/// Cuts about `chars_max` characters out of `text`, around the first match of `query_words` (words as returned by
/// [`super::query`]).
pub fn snippet(text: &str, query_words: &[String], chars_max: usize) -> Snippet {
    let words = words(text);
    let matches = words.iter().filter(|word| query_words.contains(&word.text));
    let matches = merged(matches.map(|word| (word.start, word.end)));
    let (from, to) = window(text, matches.first().copied(), chars_max);

    let mut snippet = Snippet::default();
    if from > 0 {
        snippet.text.push('…');
    }
    let mut utf16_len = snippet.text.encode_utf16().count();
    let mut copied_to = from;
    for (start, end) in matches.into_iter().filter(|(s, e)| *s >= from && *e <= to) {
        utf16_len += push_line(&mut snippet.text, &text[copied_to..start]);
        let mark_start = utf16_len;
        utf16_len += push_line(&mut snippet.text, &text[start..end]);
        snippet.marks.push((mark_start, utf16_len));
        copied_to = end;
    }

    push_line(&mut snippet.text, &text[copied_to..to]);
    if to < text.len() {
        snippet.text.push('…');
    }
    snippet
}

/// Appends text, keeping the result on one line; returns its length in UTF-16 code units.
fn push_line(line: &mut String, text: &str) -> usize {
    let mut units = 0;
    for c in text.chars().map(|c| if c.is_control() { ' ' } else { c }) {
        units += c.len_utf16();
        line.push(c);
    }
    units
}

/// Merges ranges that touch or overlap. They must be sorted by start.
fn merged(ranges: impl Iterator<Item = (usize, usize)>) -> Vec<(usize, usize)> {
    let mut merged: Vec<(usize, usize)> = Vec::new();
    for (start, end) in ranges {
        match merged.last_mut() {
            Some((_, last_end)) if start <= *last_end => *last_end = end.max(*last_end),
            _ => merged.push((start, end)),
        }
    }
    merged
}

/// A range of about `chars_max` characters, a third of them before `first_match`. It starts and ends on grapheme
/// boundaries, and on word boundaries if one is near.
fn window(text: &str, first_match: Option<(usize, usize)>, chars_max: usize) -> (usize, usize) {
    let (start, end) = first_match.unwrap_or((0, 0));
    let from = text[..start]
        .grapheme_indices(true)
        .rev()
        .take(chars_max / 3)
        .last()
        .map_or(start, |(at, _)| at);
    let from = match text[from..start].find(' ') {
        Some(space) if from > 0 => from + space + 1,
        _ => from,
    };

    let chars_left = chars_max.saturating_sub(text[from..end].graphemes(true).count());
    let to = text[end..]
        .grapheme_indices(true)
        .nth(chars_left)
        .map_or(text.len(), |(at, _)| end + at);
    let to = match text[end..to].rfind(' ') {
        Some(space) if to < text.len() && space > 0 => end + space,
        _ => to,
    };
    (from, to)
}
