//! Splits text into sentences and tokens by Unicode's rules (UAX #29), and joins them again.
//!
//! A token records whether whitespace preceded it, so a sentence is reassembled the way its language is written:
//! Chinese without spaces, German with its punctuation in the right place.

use unicode_segmentation::UnicodeSegmentation;

/// Maximum length of a learned token, in bytes. Anything longer is a link or noise.
pub(super) const TOKEN_BYTES_MAX: usize = 64;

/// A word, a character of a script without spaces, or a punctuation mark.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct MarkovToken<'a> {
    /// Whether whitespace precedes it.
    pub(super) follows_space: bool,
    /// The characters, never white space.
    pub(super) text: &'a str,
}

/// The sentences of a text, trimmed, none empty. A line break ends one, too.
pub(super) fn sentences(text: &str) -> impl Iterator<Item = &str> {
    text.lines()
        .flat_map(UnicodeSegmentation::split_sentence_bounds)
        .map(str::trim)
        .filter(|sentence| !sentence.is_empty())
}

/// The tokens of a sentence. A mark that is repeated ("!!!") is one token.
pub(super) fn tokens(sentence: &str) -> Vec<MarkovToken<'_>> {
    let mut tokens: Vec<MarkovToken<'_>> = Vec::new();
    let mut spaced = false;
    for (at, text) in sentence.split_word_bound_indices() {
        if text.chars().all(|c| c.is_whitespace() || c.is_control()) {
            spaced = true;
            continue;
        }
        match tokens.last_mut() {
            Some(last) if !spaced && is_repeated(last.text, text) => {
                last.text = &sentence[at - last.text.len()..at + text.len()];
            }
            _ => tokens.push(MarkovToken {
                follows_space: spaced,
                text,
            }),
        }
        spaced = false;
    }
    tokens
}

/// True if `piece` is a mark that repeats the end of the `last` token, and fits into that token.
fn is_repeated(last: &str, piece: &str) -> bool {
    !piece.contains(char::is_alphanumeric)
        && last.ends_with(piece)
        && last.len() + piece.len() <= TOKEN_BYTES_MAX
}

/// True for characters of scripts that are written without spaces between words.
pub(super) fn is_unspaced(c: char) -> bool {
    matches!(c,
        '\u{0e00}'..='\u{0eff}' // Thai, Lao
        | '\u{1000}'..='\u{109f}' // Myanmar
        | '\u{1780}'..='\u{17ff}' // Khmer
        | '\u{3040}'..='\u{30ff}' // Hiragana, Katakana
        | '\u{3400}'..='\u{4dbf}' | '\u{4e00}'..='\u{9fff}' // Han
        | '\u{f900}'..='\u{faff}' | '\u{20000}'..='\u{3ffff}')
}

/// Removes unmatched quotation marks and brackets, since a Markov chain forgets what it has opened. The bracket in
/// `:)` is kept.
pub(super) fn balance(line: &str) -> String {
    const PAIRS: [(char, char); 8] = [
        ('"', '"'),
        ('“', '”'),
        ('„', '“'),
        ('«', '»'),
        ('(', ')'),
        ('[', ']'),
        ('「', '」'),
        ('《', '》'),
    ];
    let unmatched: Vec<char> = PAIRS
        .iter()
        .filter(|(open, close)| is_unmatched(line, *open, *close))
        .flat_map(|(open, close)| [*open, *close])
        .collect();
    if unmatched.is_empty() {
        return line.to_owned();
    }
    let mut last = ' ';
    let kept: String = line
        .chars()
        .filter(|c| {
            let is_emoticon = matches!(last, ':' | ';' | '=' | '-' | '(' | ')');
            last = *c;
            is_emoticon || !unmatched.contains(c)
        })
        .collect();
    kept.split(' ')
        .filter(|word| !word.is_empty())
        .collect::<Vec<_>>()
        .join(" ")
}

fn is_unmatched(line: &str, open: char, close: char) -> bool {
    if open == close {
        return !line.matches(open).count().is_multiple_of(2);
    }
    let mut depth = 0i32;
    for c in line.chars() {
        depth += i32::from(c == open) - i32::from(c == close);
        if depth < 0 {
            return true;
        }
    }
    depth != 0
}

#[cfg(test)]
mod tests {
    use super::*;

    fn split(sentence: &str) -> Vec<String> {
        tokens(sentence)
            .iter()
            .map(|token| {
                format!(
                    "{}{}",
                    if token.follows_space { " " } else { "" },
                    token.text
                )
            })
            .collect()
    }

    #[test]
    fn joining_the_tokens_restores_the_sentence() {
        for sentence in [
            "Who ate my sandwich, Joey?",
            "Das Donaudampfschiff fährt um acht – „pünktlich“, sagt er.",
            "我今天很高兴，你呢？",
            "मैं घर जा रहा हूँ।",
            "ฉันชอบกาแฟ",
            "Well... no!!! 👩‍👩‍👧 :)",
        ] {
            assert_eq!(split(sentence).concat(), sentence);
        }
    }

    #[test]
    fn words_are_found_by_the_rules_of_unicode() {
        assert_eq!(split("Don't stop!!!"), ["Don't", " stop", "!!!"]);
        assert_eq!(split("我很好。"), ["我", "很", "好", "。"]);
        assert_eq!(
            split("Straßenbahn, U-Bahn"),
            ["Straßenbahn", ",", " U", "-", "Bahn"]
        );
        assert_eq!(split("रहा हूँ।"), ["रहा", " हूँ", "।"]);
    }

    #[test]
    fn sentences_are_split_at_the_punctuation_of_their_language() {
        let found = |text| sentences(text).map(str::to_owned).collect::<Vec<_>>();
        assert_eq!(found("Hm. Why? No!\nNext"), ["Hm.", "Why?", "No!", "Next"]);
        assert_eq!(found("你好。你呢？"), ["你好。", "你呢？"]);
        assert_eq!(found("वह आया। मैं गया।"), ["वह आया।", "मैं गया।"]);
        assert_eq!(found("Es kostet 3.50 Euro."), ["Es kostet 3.50 Euro."]);
    }

    #[test]
    fn an_unmatched_bracket_is_removed_but_an_emoticon_is_kept() {
        assert_eq!(balance("he said (no"), "he said no");
        assert_eq!(balance("he said \"no"), "he said no");
        assert_eq!(balance("well :)"), "well :)");
        assert_eq!(balance("a (b) c"), "a (b) c");
    }
}
