//! Joins a line and the continuation that a model wrote for it.

use crate::text::markdown::{CodeTracker, is_block_row};
use crate::text::words::{is_dense, is_filler};

/// How much of a line's end a continuation may repeat, in bytes, unless it repeats the whole line.
const REPEATED_BYTES_MAX: usize = 400;
/// The minimum number of letters in a repeat of several words. Fewer may match by chance, as in a list of numbers.
const REPEATED_LETTERS_MIN: usize = 8;

/// Joins `text` and its `continuation`, dropping only the ellipsis of a line that was stopped and whatever the
/// continuation repeats.
pub(super) fn join_continuation(text: &str, continuation: &str) -> String {
    let without_ellipsis = text.strip_suffix('…');
    let text = without_ellipsis.unwrap_or(text);
    let continuation = continuation.strip_prefix('…').unwrap_or(continuation);
    let is_code = CodeTracker::after_text(text).is_in_fence();
    let continuation = if is_code {
        without_fence(continuation)
    } else {
        continuation
    };

    if let Some(rest) = after_repeat(text, continuation) {
        return format!("{}{rest}", text.trim_end());
    }

    let may_be_mid_word = without_ellipsis.is_none();
    let separator = if is_code && may_be_mid_word {
        ""
    } else {
        separator(text, continuation, may_be_mid_word)
    };
    format!("{text}{separator}{continuation}")
}

/// Strips an opening fence, because a model that continues inside a code block often opens the block again.
fn without_fence(continuation: &str) -> &str {
    continuation
        .trim_start()
        .strip_prefix("```")
        .filter(|rest| rest.starts_with(char::is_alphabetic))
        .and_then(|rest| rest.split_once('\n'))
        .map_or(continuation, |(_, code)| code)
}

/// If `continuation` begins by repeating the end of `text`, returns the rest of `continuation`.
fn after_repeat<'m>(text: &str, continuation: &'m str) -> Option<&'m str> {
    let tail_start = text.ceil_char_boundary(text.len().saturating_sub(REPEATED_BYTES_MAX));
    let word_starts = text[tail_start..]
        .match_indices(|c: char| !c.is_alphanumeric() || is_dense(c))
        .map(|(at, sign)| tail_start + at + sign.len());
    // The longest candidate is tried first: the whole text, then its suffix from each word on.
    std::iter::once(0).chain(word_starts).find_map(|start| {
        let suffix = text[start..].trim();
        let rest = continuation.trim_start().strip_prefix(suffix)?;
        let is_repeat = if suffix.chars().all(char::is_alphanumeric) {
            // " very" after "very" is another word, and so is "theatre" after "the".
            let is_same_word = !rest.starts_with(char::is_alphanumeric) || !is_common(suffix);
            let is_begun_again = text.ends_with(suffix) && continuation.starts_with(suffix);
            is_begun_again && is_same_word && suffix.contains(char::is_alphabetic)
        } else {
            let letters = suffix.chars().filter(|c| c.is_alphabetic()).count();
            start == 0 || (letters >= REPEATED_LETTERS_MIN && !text.ends_with('\n'))
        };
        is_repeat.then_some(rest)
    })
}

/// The separator to put between the two parts. Chat models seldom begin with a space, even where one is needed.
fn separator(text: &str, continuation: &str, may_be_mid_word: bool) -> &'static str {
    let (Some(last), Some(first)) = (text.chars().next_back(), continuation.chars().next()) else {
        return "";
    };
    if last.is_whitespace() || first.is_whitespace() {
        return "";
    }
    if is_block_row(continuation) || continuation.starts_with('#') || text.ends_with("```") {
        return "\n";
    }

    let closes_emphasis = continuation.starts_with('*')
        && !continuation
            .trim_start_matches('*')
            .starts_with(char::is_alphanumeric);
    let needs_no_space = "([/-'’“".contains(last)
        || ".,!?;:)]'’”".contains(first)
        || closes_emphasis
        || is_dense(last)
        || "。，、！？".contains(last)
        || (may_be_mid_word && is_cut_mid_word(text, continuation));
    if needs_no_space { "" } else { " " }
}

/// True if the tokens ran out inside a word or a number, as far as one can tell without a dictionary.
fn is_cut_mid_word(text: &str, continuation: &str) -> bool {
    let last_word = text.rsplit(is_between_words).next().unwrap_or_default();
    let first_word = continuation
        .split(is_between_words)
        .next()
        .unwrap_or_default();
    if first_word.starts_with(char::is_numeric) {
        let number = text.strip_suffix(['.', ',', ':']).unwrap_or(text);
        return number.ends_with(char::is_numeric);
    }

    last_word.ends_with(char::is_alphabetic)
        && first_word.starts_with(|c: char| c.is_alphabetic() && !c.is_uppercase())
        && !is_common(last_word)
        && !is_common(first_word)
}

fn is_between_words(c: char) -> bool {
    !c.is_alphanumeric()
}

fn is_common(word: &str) -> bool {
    is_filler(&word.to_lowercase())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn all(table: &[(&str, &str, &str)]) {
        for (text, more, whole) in table {
            assert_eq!(
                join_continuation(text, more),
                *whole,
                "{text:?} and {more:?}"
            );
        }
    }

    #[test]
    fn a_line_continues_where_it_stopped() {
        all(&[
            ("The lamp is…", "lit.", "The lamp is lit."),
            ("The lamp…", "burns.", "The lamp burns."),
            ("Her sword and", " charged", "Her sword and charged"),
            ("Her sword and", "charged", "Her sword and charged"),
            ("Her sword", "and shield", "Her sword and shield"),
            ("Her swo", "rd fell.", "Her sword fell."),
            ("It is very", " very old", "It is very very old"),
            ("To the", "theatre", "To the theatre"),
            ("It is 3.", "14", "It is 3.14"),
            ("One.", "Two.", "One. Two."),
            ("One.", "\n\nTwo.", "One.\n\nTwo."),
            ("One.\n\n", "Two.", "One.\n\nTwo."),
            ("- one", "- two", "- one\n- two"),
            ("天气", "很好", "天气很好"),
        ]);
    }

    #[test]
    fn repeated_words_appear_once() {
        all(&[
            ("The lamp", "The lamp, I said.", "The lamp, I said."),
            ("Her sword and", "and more", "Her sword and more"),
            ("Her swo", "sword fell.", "Her sword fell."),
            ("So she drew it", "she drew it out", "So she drew it out"),
        ]);
    }

    #[test]
    fn code_continues_byte_for_byte() {
        let code = "```py\ndef area(r):\n    x = [0, 0, 0, 0]\n    return 2*r*r + a**2\n```";
        for at in "```py\n".len()..code.len() - "``".len() {
            let (text, more) = code.split_at(at);
            assert_eq!(join_continuation(text, more), code, "{text:?}");
        }
        assert_eq!(
            join_continuation("```py\na\n", "```py\nb\n```"),
            "```py\na\nb\n```"
        );
    }
}
