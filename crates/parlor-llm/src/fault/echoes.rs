//! Removes from a provider's error message any text that it repeats from the request, because people wrote that text.

use parlor_model::text::words::ends_sentence;
use std::ops::Range;

use crate::keys::ProviderKey;
use crate::model::ModelRequest;

const SHOWN_CHARS_MAX: usize = 500;
/// A shorter run of words could occur in any two texts, so it counts as an echo only if it is quoted.
const RUN_BYTES_MIN: usize = 12;
/// A single word counts as an echo if it is this long, or half as long and contains a digit.
const WORD_BYTES_MIN: usize = 14;
const HIDDEN: &str = "[..]";
const OPENERS: [char; 7] = ['"', '\'', '`', '“', '‘', '«', ':'];
const CLOSERS: [char; 6] = ['"', '\'', '`', '”', '’', '»'];
/// Common key prefixes. A gateway's error may contain a key that Parlor doesn't know.
const KEY_PREFIXES: [&str; 4] = ["sk-", "gsk_", "xai-", "AIza"];
const KEY_BYTES_MIN: usize = 16;

/// Returns the provider's `message` as one short line, without keys and without the text of `request`. Returns `None`
/// if it is empty.
pub(super) fn for_operator(
    message: &str,
    key: Option<&ProviderKey>,
    request: Option<&ModelRequest>,
) -> Option<String> {
    let message = message.replace("\\n", " ");
    let words: Vec<_> = message
        .split(|c: char| c.is_whitespace() || c.is_control())
        .filter(|word| !word.is_empty())
        .take(SHOWN_CHARS_MAX)
        .collect();
    let shown = words.iter().enumerate().map(|(index, word)| {
        let before = &words[index.saturating_sub(2)..index];
        if is_key(word, before) { "***" } else { *word }
    });

    let mut line = shown.collect::<Vec<_>>().join(" ");
    if let Some(key) = key {
        line = key.redact_in(&line);
    }
    if let Some((end, _)) = line.char_indices().nth(SHOWN_CHARS_MAX) {
        line.replace_range(end.., "…");
    }

    if let Some(request) = request {
        line = without_echoes(&line, &searchable(request));
    }
    (!line.is_empty()).then_some(line)
}

/// True if `word` begins like a key, or if it is long and the words `before` it mention a key.
fn is_key(word: &str, before: &[&str]) -> bool {
    let word = word.trim_start_matches(|c: char| !c.is_alphanumeric());
    let is_announced = before
        .iter()
        .any(|earlier| earlier.to_lowercase().contains("key"));
    KEY_PREFIXES.iter().any(|prefix| word.starts_with(prefix))
        || (is_announced && word.len() >= KEY_BYTES_MIN && !word.contains("://"))
}

/// Returns the positions of the words in a text. In scripts without spaces, each character counts as a word.
fn words_in(text: &str) -> Vec<Range<usize>> {
    let mut words: Vec<Range<usize>> = Vec::new();
    let mut is_in_word = false;
    for (at, c) in text.char_indices() {
        // The scripts without spaces take three or more bytes per character.
        let stands_alone = c.len_utf8() > 2;
        let end = at + c.len_utf8();
        match words.last_mut() {
            _ if !c.is_alphanumeric() => {}
            Some(word) if is_in_word && !stands_alone => word.end = end,
            _ => words.push(at..end),
        }
        is_in_word = c.is_alphanumeric() && !stands_alone;
    }
    words
}

/// The words of a request in lower case, each after a space, so that an echo is found however it is escaped.
fn searchable(request: &ModelRequest) -> String {
    let turns = request.turns.iter().map(|turn| &turn.text);
    let uses = request
        .turns
        .iter()
        .flat_map(|turn| &turn.uses)
        .flat_map(|tool_use| [&tool_use.call.arguments, &tool_use.result]);
    let mut words = String::new();
    for text in turns.chain(uses).chain([&request.system]) {
        for word in words_in(text) {
            push_word(&mut words, &text[word]);
        }
    }
    words
}

fn push_word(words: &mut String, word: &str) {
    words.push(' ');
    words.extend(word.chars().flat_map(char::to_lowercase));
}

/// Hides each run of words in `line` that also occurs in `request_words`, if it could reveal something.
fn without_echoes(line: &str, request_words: &str) -> String {
    let words = words_in(line);
    let mut echoes: Vec<Range<usize>> = Vec::new();
    for first in 0..words.len() {
        let run = &words[first..first + echoed_words(line, &words[first..], request_words)];
        let (Some(start), Some(end)) = (run.first(), run.last()) else {
            continue;
        };
        let range = start.start..end.end;
        if !is_revealing(line, run) && !is_quoted(line, &range) {
            continue;
        }
        match echoes.last_mut() {
            Some(last) if range.start <= last.end + 1 => last.end = last.end.max(range.end),
            _ => echoes.push(range),
        }
    }

    let mut shown = line.to_owned();
    for echo in echoes.into_iter().rev() {
        shown.replace_range(echo, HIDDEN);
    }
    shown
}

/// Counts how many of these words appear consecutively in the request. The last one may be truncated.
fn echoed_words(line: &str, words: &[Range<usize>], request_words: &str) -> usize {
    let mut run = String::new();
    let mut rest = request_words;
    for (count, word) in words.iter().enumerate() {
        push_word(&mut run, &line[word.clone()]);
        // A longer run can't begin before the shorter one, so the search continues from there.
        match rest.find(&run) {
            Some(start) => rest = &rest[start..],
            None => return count,
        }
    }
    words.len()
}

/// True if a run of echoed words is too long to be a coincidence.
fn is_revealing(line: &str, run: &[Range<usize>]) -> bool {
    let bytes: usize = run.iter().map(Range::len).sum();
    let has_digit = run
        .iter()
        .any(|word| line[word.clone()].contains(char::is_numeric));
    let bytes_min = match run {
        _ if has_digit => WORD_BYTES_MIN / 2,
        [_] => WORD_BYTES_MIN,
        _ => RUN_BYTES_MIN,
    };
    bytes >= bytes_min
}

/// True if the `range` of `line` stands between quotation marks, or runs from a colon to the end.
fn is_quoted(line: &str, range: &Range<usize>) -> bool {
    let after = line[range.end..].trim_start_matches(ends_sentence);
    line[..range.start].trim_end().ends_with(OPENERS)
        && (after.is_empty() || after.starts_with(CLOSERS))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::{PromptTurn, TurnRole};

    #[test]
    fn echoed_request_text_is_removed_and_the_rest_is_kept() {
        let turns = [
            "Ann: I owe Bob money.\nIt's a lot!",
            "Ann: Plum",
            "Ann: 我欠他很多钱",
            "Ann: code zebra77",
        ];
        let request = ModelRequest {
            turns: turns
                .map(|text| PromptTurn::new(TurnRole::User, text))
                .into(),
            ..ModelRequest::default()
        };
        for (said, shown) in [
            (
                "Bad text Ann: I owe BOB money.\\nIt\\'s a lo... in turn 2",
                "Bad text [..]... in turn 2",
            ),
            (
                "The word 'plum' is not allowed",
                "The word '[..]' is not allowed",
            ),
            ("Not allowed: plum", "Not allowed: [..]"),
            ("Saw zebra77 there", "Saw [..] there"),
            ("Flagged 欠他很多 here", "Flagged [..] here"),
            ("Wrong key given: 0123456789abcdef", "Wrong key given: ***"),
            ("It is a bad key (sk-abc123)", "It is a bad key ***"),
        ] {
            assert_eq!(
                for_operator(said, None, Some(&request)).as_deref(),
                Some(shown)
            );
        }
        assert_eq!(for_operator(" \n", None, None), None);
    }
}
