//! Text and names. This file itself normalises the text of a line: a single line, printable, non-empty and of bounded length.

pub mod likeness;
pub mod markdown;
pub mod name;
pub mod nameless;
pub mod server_url;
pub mod spelling;
pub mod text_cache;
pub mod words;

/// Longest line, in characters; the rest is cut.
pub const LINE_CHARS_MAX: usize = 2_000;
/// The text that replaces an empty line.
const SILENCE: &str = "…";

/// Cleans `text` into one line: control characters and runs of whitespace become one space, at most
/// [`LINE_CHARS_MAX`] characters are kept, and an empty result becomes an ellipsis.
pub fn tidy(text: String) -> String {
    if is_tidy(&text) {
        return text;
    }

    let mut line = String::with_capacity(text.len().min(4 * LINE_CHARS_MAX));
    let mut char_count = 0;
    for word in text.split(|c: char| c.is_whitespace() || c.is_control() || is_invisible(c)) {
        if word.is_empty() {
            continue;
        }
        if !line.is_empty() {
            line.push(' ');
            char_count += 1;
        }
        for c in word.chars() {
            if char_count >= LINE_CHARS_MAX {
                return line.trim_end().to_owned();
            }
            line.push(c);
            char_count += 1;
        }
    }

    if line.is_empty() {
        SILENCE.to_owned()
    } else {
        line
    }
}

/// The common case, detected without copying: printable ASCII with single spaces inside.
fn is_tidy(text: &str) -> bool {
    let bytes = text.as_bytes();
    !bytes.is_empty()
        && bytes.len() <= LINE_CHARS_MAX
        && bytes.first() != Some(&b' ')
        && bytes.last() != Some(&b' ')
        && bytes.iter().all(|b| (0x20..0x7f).contains(b))
        && memchr::memmem::find(bytes, b"  ").is_none()
}

/// Line and paragraph separators, the byte order mark and text direction controls, which could disguise a line in a
/// terminal.
pub fn is_invisible(c: char) -> bool {
    matches!(c, '\u{200e}' | '\u{200f}' | '\u{2028}'..='\u{202e}' | '\u{2066}'..='\u{2069}' | '\u{feff}')
}

/// Removes [invisible](is_invisible) characters from a title or name, so that it stays on one line and is displayed in
/// the order in which it is written.
pub fn without_invisible(title: &str) -> String {
    let shown = title.chars().filter_map(|c| {
        if !is_invisible(c) {
            Some(c)
        } else if c.is_whitespace() {
            // A line or paragraph separator still separates words.
            Some(' ')
        } else {
            None
        }
    });
    String::from_iter(shown).trim().to_owned()
}

/// Truncates `text` to `chars_max` characters, between words if possible, and marks the cut with an ellipsis.
pub fn shorten(text: &str, chars_max: usize) -> String {
    let Some((cut, _)) = text.char_indices().nth(chars_max) else {
        return text.to_owned();
    };
    let head = &text[..cut];
    let head = match head.rfind(' ') {
        Some(space) if space > cut / 2 => &head[..space],
        _ => head,
    };
    let head = head.trim_end_matches(|c: char| c.is_whitespace() || c.is_ascii_punctuation());
    format!("{head}…")
}

/// Normalises a text for searching: lower case, without accents.
pub fn searchable(text: &str) -> String {
    if text.is_ascii() {
        return text.to_ascii_lowercase();
    }
    // Converting each character by itself gives a capital sigma the same lower-case form, even at the end of a word.
    crate::text::words::plain_spelling(text)
        .chars()
        .flat_map(char::to_lowercase)
        .collect()
}

/// The 32-bit FNV-1a hash, which is the same in every process and version.
pub fn fnv1a(text: &str) -> u32 {
    text.bytes().fold(0x811c_9dc5, |hash, byte| {
        (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193)
    })
}

/// Formats a count with thousands separators: `1,234,567`.
pub fn with_thousands_separators(number: impl std::fmt::Display) -> String {
    let digits = number.to_string();
    let mut grouped = String::with_capacity(digits.len() * 4 / 3);
    for (index, digit) in digits.chars().enumerate() {
        if index > 0 && (digits.len() - index).is_multiple_of(3) {
            grouped.push(',');
        }
        grouped.push(digit);
    }
    grouped
}

/// Replaces control characters other than line breaks and tabs. No store, terminal or queue has a use for them, and
/// PostgreSQL can't store NUL.
pub fn printable(text: String) -> String {
    let is_plain = text.bytes().all(|byte| (b' '..=b'~').contains(&byte));
    if !is_plain && text.contains(is_unprintable) {
        text.replace(is_unprintable, " ")
    } else {
        text
    }
}

fn is_unprintable(c: char) -> bool {
    c.is_control() && c != '\n' && c != '\t'
}

/// Decodes the `%XX` escapes in a part of a URL. Any other `%` stands for itself.
pub fn percent_decoded(text: &str) -> String {
    percent_encoding::percent_decode_str(text)
        .decode_utf8_lossy()
        .into_owned()
}

/// A size for a message, rounded down to whole KiB or MiB.
pub fn byte_size(bytes: usize) -> String {
    match bytes {
        0..1_024 => format!("{bytes} bytes"),
        1_024..1_048_576 => format!("{} KiB", bytes >> 10),
        _ => format!("{} MiB", bytes >> 20),
    }
}

/// The last `bytes_max` bytes of `text`, cut at a character boundary.
pub fn tail(text: &str, bytes_max: usize) -> &str {
    &text[text.ceil_char_boundary(text.len().saturating_sub(bytes_max))..]
}

/// Removes the blank rows around a text. If it has several rows, the first keeps its indentation. `None` for a blank text.
pub fn trim_blank_rows(text: &str) -> Option<String> {
    let text = text.trim_end();
    let mut start = text.len() - text.trim_start().len();
    if text[start..].contains('\n') {
        start = text[..start].rfind('\n').map_or(0, |at| at + 1);
    }
    (!text.is_empty()).then(|| text[start..].to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_line_has_no_line_breaks_or_control_characters() {
        assert_eq!(tidy(" a\r\n\tb \u{1b}[31m c\u{0}".into()), "a b [31m c");
        assert_eq!(tidy("a\u{202e}b\u{2028}c".into()), "a b c");
        assert_eq!(tidy("as it is".into()), "as it is");
    }

    #[test]
    fn a_line_is_never_empty() {
        for nothing in ["", "  ", "\n", "\u{7f}"] {
            assert_eq!(tidy(nothing.into()), "…");
        }
    }

    #[test]
    fn a_line_is_cut_at_2000_characters_whatever_they_are() {
        assert_eq!(tidy("x".repeat(5_000)).chars().count(), LINE_CHARS_MAX);
        assert_eq!(tidy("ä".repeat(5_000)).chars().count(), LINE_CHARS_MAX);
        assert!(tidy("ab ".repeat(5_000)).chars().count() <= LINE_CHARS_MAX);
    }

    #[test]
    fn a_shortened_text_ends_between_words() {
        assert_eq!(
            shorten("who ate my sandwich, and why", 22),
            "who ate my sandwich…"
        );
        assert_eq!(shorten("short", 22), "short");
        assert_eq!(shorten("ääääääää", 4), "ääää…");
    }
}
