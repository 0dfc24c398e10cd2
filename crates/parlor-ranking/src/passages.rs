//! A long post is searched, embedded and quoted in passages.

use parlor_model::text::name::Name;
use parlor_model::text::words;
use unicode_segmentation::UnicodeSegmentation;

/// A passage fits the smallest embedding models, in any script.
pub(super) const PASSAGE_BYTES_MAX: usize = 600;

/// Splits a text into passages, at the end of a sentence where possible. Concatenating them gives
/// the original text.
pub fn passages(text: &str) -> impl Iterator<Item = &str> {
    let mut rest = text;
    std::iter::from_fn(move || {
        let (passage, after) = rest.split_at(end_of_passage(rest));
        rest = after;
        Some(passage).filter(|passage| !passage.is_empty())
    })
}

fn end_of_passage(text: &str) -> usize {
    if text.len() <= PASSAGE_BYTES_MAX {
        return text.len();
    }

    let head = &text[..text.floor_char_boundary(PASSAGE_BYTES_MAX)];
    let last_sentence = head
        .split_sentence_bound_indices()
        .last()
        .map(|(start, _)| start);
    let last_word = head.rfind(' ').map(|space| space + 1);
    // A boundary in the first third would make the passage too short.
    [last_sentence, last_word]
        .into_iter()
        .flatten()
        .find(|end| *end > PASSAGE_BYTES_MAX / 3)
        .unwrap_or(head.len())
}

/// The passages with these numbers, in order, with an ellipsis for each gap.
pub(super) fn excerpt(text: &str, numbers: &[usize]) -> String {
    let mut excerpt = String::new();
    let mut is_in_gap = false;
    let mut bytes_read = 0;
    let needed = numbers.iter().max().map_or(0, |last| last + 1);
    for (number, passage) in passages(text).take(needed).enumerate() {
        bytes_read += passage.len();
        let is_wanted = numbers.contains(&number);
        if is_wanted {
            excerpt.push_str(passage);
        } else if !is_in_gap {
            excerpt.push_str("… ");
        }
        is_in_gap = !is_wanted;
    }

    if bytes_read < text.len() {
        excerpt.push('…');
    }
    excerpt.trim_end().to_owned()
}

/// Removes the speakers' names from a passage. Otherwise an embedding model would rate all lines
/// that address somebody by name as similar.
pub fn text_to_embed(passage: &str, names: &[Name]) -> String {
    let names: Vec<_> = names
        .iter()
        .flat_map(|name| words::query_terms(name))
        .collect();

    let mut text = String::new();
    let mut copied_until = 0;
    for word in words::words(passage) {
        let is_name =
            names.contains(&word.text) && passage[word.start..].starts_with(char::is_uppercase);
        if is_name {
            text.push_str(&passage[copied_until.min(word.start)..word.start]);
            copied_until = word.end;
        }
    }
    text.push_str(&passage[copied_until..]);

    let has_words = text.contains(char::is_alphanumeric);
    if has_words { text } else { passage.to_owned() }
}
