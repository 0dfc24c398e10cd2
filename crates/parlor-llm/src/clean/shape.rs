//! The shape of a line: visible characters only, no line breaks, bounded length.

use parlor_model::text::is_invisible;
use parlor_model::text::words::ends_sentence;
use unicode_segmentation::UnicodeSegmentation;

/// Replaces the part that was cut off.
pub(super) const CUT: char = '…';

/// Pairs of quotation marks from many languages.
pub(super) const QUOTES: [(char, char); 12] = [
    ('"', '"'),
    ('\'', '\''),
    ('“', '”'),
    ('„', '“'),
    ('„', '”'),
    ('”', '”'),
    ('‘', '’'),
    ('«', '»'),
    ('»', '«'),
    ('「', '」'),
    ('『', '』'),
    ('‹', '›'),
];

pub(super) fn is_quote(c: char) -> bool {
    QUOTES.iter().any(|(open, close)| c == *open || c == *close)
}

pub(crate) fn is_colon(c: char) -> bool {
    matches!(c, ':' | '：')
}

/// The first `bytes_max` bytes of `text`, cut at a character boundary.
pub(super) fn prefix(text: &str, bytes_max: usize) -> &str {
    &text[..text.floor_char_boundary(bytes_max)]
}

/// Reduces text to one line of visible characters. Control characters and whitespace become single spaces.
/// Bidirectional controls, invisible characters and those that can smuggle letters are removed. Joiners are kept
/// where they shape letters or emoji.
pub(super) fn visible(text: &str) -> String {
    let mut line = String::with_capacity(text.len());
    let mut chars = text.chars().peekable();
    let mut before = ' ';
    while let Some(c) = chars.next() {
        let next = chars.peek().copied().unwrap_or(' ');
        let kept = match c {
            '\u{200c}' | '\u{200d}' if is_shaped(before) && is_shaped(next) => c,
            c if is_hidden(c) => continue,
            c if c.is_whitespace() || c.is_control() => ' ',
            c => c,
        };
        if kept != ' ' || before != ' ' {
            line.push(kept);
            before = kept;
        }
    }
    line.truncate(line.trim_end().len());
    line
}

/// True for characters that are not displayed: soft hyphens, joiners, direction marks, annotations and tags.
pub(crate) fn is_hidden(c: char) -> bool {
    (is_invisible(c) && !c.is_whitespace())
        || matches!(c,
            '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{180e}' | '\u{200b}'..='\u{200f}'
            | '\u{202a}'..='\u{202e}' | '\u{2060}'..='\u{206f}' | '\u{feff}' | '\u{fff9}'..='\u{fffb}'
            | '\u{e0000}'..='\u{e0fff}')
}

/// Whether `c` can take a joiner: letters of joining scripts, and emoji.
pub(crate) fn is_shaped(c: char) -> bool {
    !c.is_ascii() && !c.is_whitespace() && !is_hidden(c)
}

/// True if the line contains a letter, a digit or a symbol.
pub(super) fn has_words(line: &str) -> bool {
    line.contains(is_word_sign)
}

/// True for a letter, a digit or an emoji.
pub(super) fn is_word_sign(c: char) -> bool {
    c.is_alphanumeric() || matches!(c, '\u{2600}'..='\u{27bf}' | '\u{1f000}'..)
}

/// Shortens `line` to at most `chars_max` characters: to whole sentences if they fill half of the limit, otherwise
/// to whole words and an ellipsis. Never splits a grapheme.
pub(super) fn limited(line: &str, chars_max: usize) -> String {
    let Some((end, _)) = line.char_indices().nth(chars_max) else {
        return line.to_owned();
    };
    let head = &line[..end];
    if let Some(sentences) = whole_sentences(head, &line[end..])
        && sentences.chars().count() >= chars_max / 2
    {
        return sentences.to_owned();
    }

    // Find the first grapheme that leaves no space for the ellipsis.
    let mut chars = 0;
    let cut = line.grapheme_indices(true).find_map(|(at, grapheme)| {
        chars += grapheme.chars().count();
        (chars + 1 > chars_max).then_some(at)
    });

    let head = &line[..cut.unwrap_or(0)];
    // If that cuts a word, go back to the last space, unless this would lose half of the text.
    let head = match head.rfind(' ') {
        Some(space) if space > head.len() / 2 && !line[head.len()..].starts_with(' ') => {
            &head[..space]
        }
        _ => head,
    };

    let head = head.trim_end_matches(|c: char| c.is_whitespace() || c.is_ascii_punctuation());
    if head.is_empty() {
        return String::new();
    }
    format!("{head}{CUT}")
}

/// Ends a truncated `line` at its last complete sentence if that keeps half of it, otherwise at its last whole word
/// with an ellipsis.
pub(super) fn broken_off(line: &str, chars_max: usize) -> String {
    let bare = line.trim_end_matches(is_quote);
    if bare.ends_with(ends_sentence) {
        return line.to_owned();
    }

    if let Some(sentences) = whole_sentences(line, "")
        && sentences.len() >= line.len() / 2
    {
        return sentences.to_owned();
    }

    // The last word may be incomplete.
    let words = line
        .rfind(' ')
        .map_or(line, |blank| &line[..blank])
        .trim_end();
    if words.ends_with(ends_sentence) {
        return words.to_owned();
    }
    let words = words.trim_end_matches([',', ';', ':', '-', '–', '—', ' ']);
    limited(&format!("{words}{CUT}"), chars_max)
}

/// The complete sentences of `head`, including their closing quotation marks. `after` is the text that follows `head`.
fn whole_sentences<'h>(head: &'h str, after: &str) -> Option<&'h str> {
    head.char_indices()
        .rev()
        .filter(|(_, c)| ends_sentence(*c))
        .find_map(|(at, mark)| {
            let rest = head[at + mark.len_utf8()..].trim_start_matches(is_quote);
            let next = rest.chars().next().or_else(|| after.chars().next());
            // A mark outside ASCII, such as `。`, ends a sentence without a space after it.
            let is_end = next.is_none_or(|next| !mark.is_ascii() || next.is_whitespace())
                && !next.is_some_and(ends_sentence);
            is_end.then(|| &head[..head.len() - rest.len()])
        })
}
