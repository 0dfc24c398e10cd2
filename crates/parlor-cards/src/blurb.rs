//! Turns the creator's notes, which are often a whole web page, into a few plain words.

use super::macros::{cut, with_names};
use parlor_model::text::shorten;
use parlor_model::text::words::ends_sentence;
use regex::Regex;
use std::sync::LazyLock;

/// How much of the notes is read.
const NOTES_BYTES_MAX: usize = 64 << 10;
const BLURB_CHARS_MAX: usize = 300;
/// A shorter row without closing punctuation is probably a heading.
const HEADING_BYTES_MAX: usize = 40;

/// Patterns and their replacements, in the order in which they are applied. The result is only ever shown as text, so
/// this is tidying and not sanitizing.
static MARKUP: LazyLock<[(Regex, &str); 7]> = LazyLock::new(|| {
    [
        (
            r"(?is)<!--.*?(-->|$)|<style.*?(</style>|$)|<script.*?(</script>|$)",
            "",
        ),
        (
            r"(?i)</?(p|div|br|hr|h[1-6]|li|tr|summary|center|blockquote)([ /\n][^<>]*)?>",
            "\n",
        ),
        (r"</?[a-zA-Z][^<>]*(>|$)", ""),
        (r"!\[[^\[\]]*\]\([^()]*\)", ""),
        (r"\[([^\[\]]*)\]\([^()]*\)", "$1"),
        (r"(?m)^[ \t]*(#+|>|-) ", ""),
        (r"[*`]+|__+|~~", ""),
    ]
    .map(|(pattern, replacement)| (compiled(pattern), replacement))
});

fn compiled(pattern: &str) -> Regex {
    Regex::new(pattern).expect("the patterns are tested")
}

/// The first row of the notes that reads as a sentence, or else the first that has words. `name` is the character's.
pub(super) fn blurb(notes: &str, name: &str) -> String {
    let mut text = with_names(cut(notes, NOTES_BYTES_MAX), Some(name), "you");
    text.truncate(text.floor_char_boundary(NOTES_BYTES_MAX));
    // Text without any of these characters has no markup, which saves running the patterns.
    if text.contains(['<', '[', '*', '`', '_', '~', '#', '>', '&']) {
        for (pattern, replacement) in &*MARKUP {
            text = pattern.replace_all(&text, *replacement).into_owned();
        }
        text = html_escape::decode_html_entities(&text).into_owned();
    }

    let mut rows = text
        .lines()
        .map(str::trim)
        .filter(|row| row.contains(char::is_alphabetic) && !row.starts_with("http"));
    let row = rows
        .clone()
        .find(|row| row.len() > HEADING_BYTES_MAX || row.ends_with(ends_sentence))
        .or_else(|| rows.next())
        .unwrap_or_default();
    shorten(
        &Vec::from_iter(row.split_whitespace()).join(" "),
        BLURB_CHARS_MAX,
    )
}

#[cfg(test)]
mod tests {
    use super::blurb;

    #[test]
    fn notes_become_plain_words() {
        for (notes, words) in [
            ("A baker.\nUse a long context.", "A baker."),
            (
                "<div><style>body::before{\ncolor:red}</style><h1>Bo</h1><p>{{char}}&#39;s <b>inn</b> &amp; bar.</p>",
                "Bo's inn & bar.",
            ),
            (
                "![banner](a.png)\n# About\n**Bo** bakes for [{{user}}](b).",
                "Bo bakes for you.",
            ),
            ("<!-- She lies. -->I <3 bread", "I <3 bread"),
            ("<style>p { color: red }", ""),
        ] {
            assert_eq!(blurb(notes, "Bo"), words);
        }
    }
}
