//! Joins a line and the continuation that a model wrote for it.

use crate::text::markdown::{CodeTracker, is_block_row};
use crate::text::words::{is_dense, is_filler};

/// How much of a line's end a continuation may repeat, in bytes, unless it repeats the whole line.
const REPEATED_BYTES_MAX: usize = 400;
/// The minimum number of letters in a repeat of several words. Fewer may match by chance, as in a list of numbers.
const REPEATED_LETTERS_MIN: usize = 8;

/// Joins `text` and `more`, dropping only the ellipsis of a line that was stopped and whatever the continuation
/// repeats.
pub(super) fn joined(text: &str, more: &str) -> String {
    let stopped = text.strip_suffix('…');
    let text = stopped.unwrap_or(text);
    let more = more.strip_prefix('…').unwrap_or(more);
    let is_code = CodeTracker::after(text).is_in_fence();
    let more = if is_code { without_fence(more) } else { more };

    if let Some(rest) = after_repeat(text, more) {
        return format!("{}{rest}", text.trim_end());
    }

    let may_be_mid_word = stopped.is_none();
    let gap = if is_code && may_be_mid_word {
        ""
    } else {
        gap(text, more, may_be_mid_word)
    };
    format!("{text}{gap}{more}")
}

/// Strips an opening fence, because a model that continues inside a code block often opens the block again.
fn without_fence(more: &str) -> &str {
    more.trim_start()
        .strip_prefix("```")
        .filter(|rest| rest.starts_with(char::is_alphabetic))
        .and_then(|rest| rest.split_once('\n'))
        .map_or(more, |(_, code)| code)
}

/// If `more` begins by repeating the end of `text`, returns the rest of `more`.
fn after_repeat<'m>(text: &str, more: &'m str) -> Option<&'m str> {
    let from = text.ceil_char_boundary(text.len().saturating_sub(REPEATED_BYTES_MAX));
    let starts = text[from..]
        .match_indices(|c: char| !c.is_alphanumeric() || is_dense(c))
        .map(|(at, sign)| from + at + sign.len());
    std::iter::once(0).chain(starts).find_map(|start| {
        let end = text[start..].trim();
        let rest = more.trim_start().strip_prefix(end)?;
        let is_repeat = if end.chars().all(char::is_alphanumeric) {
            // " very" after "very" is another word, and so is "theatre" after "the".
            let is_same_word = !rest.starts_with(char::is_alphanumeric) || !is_common(end);
            let is_begun_again = text.ends_with(end) && more.starts_with(end);
            is_begun_again && is_same_word && end.contains(char::is_alphabetic)
        } else {
            let letters = end.chars().filter(|c| c.is_alphabetic()).count();
            start == 0 || letters >= REPEATED_LETTERS_MIN && !text.ends_with('\n')
        };
        is_repeat.then_some(rest)
    })
}

/// The separator to put between the two parts. Chat models seldom begin with a space, even where one is needed.
fn gap(text: &str, more: &str, may_be_mid_word: bool) -> &'static str {
    let (Some(last), Some(first)) = (text.chars().next_back(), more.chars().next()) else {
        return "";
    };
    if last.is_whitespace() || first.is_whitespace() {
        return "";
    }
    if is_block_row(more) || more.starts_with('#') || text.ends_with("```") {
        return "\n";
    }

    let closes_emphasis = more.starts_with('*')
        && !more
            .trim_start_matches('*')
            .starts_with(char::is_alphanumeric);
    let is_tight = "([/-'’“".contains(last)
        || ".,!?;:)]'’”".contains(first)
        || closes_emphasis
        || is_dense(last)
        || "。，、！？".contains(last)
        || may_be_mid_word && is_cut_mid_word(text, more);
    if is_tight { "" } else { " " }
}

/// True if the tokens ran out inside a word or a number, as far as one can tell without a dictionary.
fn is_cut_mid_word(text: &str, more: &str) -> bool {
    let last = text.rsplit(is_between_words).next().unwrap_or_default();
    let first = more.split(is_between_words).next().unwrap_or_default();
    if first.starts_with(char::is_numeric) {
        let number = text.strip_suffix(['.', ',', ':']).unwrap_or(text);
        return number.ends_with(char::is_numeric);
    }

    last.ends_with(char::is_alphabetic)
        && first.starts_with(|c: char| c.is_alphabetic() && !c.is_uppercase())
        && !is_common(last)
        && !is_common(first)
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
            assert_eq!(joined(text, more), *whole, "{text:?} and {more:?}");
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
            assert_eq!(joined(text, more), code, "{text:?}");
        }
        assert_eq!(joined("```py\na\n", "```py\nb\n```"), "```py\na\nb\n```");
    }
}
