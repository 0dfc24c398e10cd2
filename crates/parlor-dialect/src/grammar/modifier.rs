//! Tracery's English modifiers: `.name` after a symbol transforms its text.

use parlor_model::text::LINE_CHARS_MAX;

/// Maximum bytes in a line, at up to four per character.
pub(super) const BYTES_MAX: usize = 4 * LINE_CHARS_MAX;

type TextChange = fn(&str) -> String;

/// The modifiers without parameters.
pub(super) const PLAIN: [(&str, TextChange); 10] = [
    ("capitalize", capitalize),
    ("capitalizeAll", capitalize_all),
    ("a", with_article),
    ("s", plural),
    ("ed", past),
    ("firstS", first_plural),
    ("uppercase", str::to_uppercase),
    ("lowercase", str::to_lowercase),
    ("inQuotes", |text| format!("\"{text}\"")),
    ("comma", with_comma),
];

#[derive(Debug, Clone)]
pub(super) enum Modifier {
    Plain(TextChange),
    /// Each `.0` becomes `.1`.
    Replace(Box<str>, Box<str>),
    /// An unknown modifier. It is printed in the text, as Tracery does.
    Unknown(Box<str>),
}

impl Modifier {
    pub(super) fn new(name: &str, parameters: &[String]) -> Result<Self, String> {
        if let Some((_, change)) = PLAIN.iter().find(|(known, _)| *known == name) {
            return Ok(Self::Plain(*change));
        }
        match (name, parameters) {
            ("replace", [old, new]) if !old.is_empty() => {
                Ok(Self::Replace(old.as_str().into(), new.as_str().into()))
            }
            ("replace", _) => Err("replace takes two texts: write replace(old,new)".to_owned()),
            _ => Ok(Self::Unknown(name.into())),
        }
    }

    /// Applies the modifier. Neither `text` nor the result is longer than a line.
    pub(super) fn apply(&self, text: &str) -> String {
        let mut words = match self {
            Self::Plain(change) => change(text),
            Self::Replace(old, new) => replace(text, old, new),
            Self::Unknown(name) => {
                let mut words = format!("{text}((.");
                push_limited(&mut words, name);
                words + "))"
            }
        };
        words.truncate(words.floor_char_boundary(BYTES_MAX));
        words
    }
}

/// Appends words to a line, up to its length limit.
pub(super) fn push_limited(line: &mut String, words: &str) {
    let bytes_left = BYTES_MAX.saturating_sub(line.len());
    line.push_str(&words[..words.floor_char_boundary(bytes_left)]);
}

fn replace(text: &str, old: &str, new: &str) -> String {
    if old.len() > text.len() {
        return text.to_owned();
    }
    let mut words = String::with_capacity(text.len());
    for (index, part) in text.split(old).enumerate() {
        if index > 0 {
            push_limited(&mut words, new);
        }
        push_limited(&mut words, part);
    }
    words
}

fn with_comma(text: &str) -> String {
    let is_closed = text.ends_with([',', '.', '?', '!']);
    format!("{text}{}", if is_closed { "" } else { "," })
}

fn is_vowel(c: char) -> bool {
    matches!(c.to_ascii_lowercase(), 'a' | 'e' | 'i' | 'o' | 'u')
}

fn capitalize(text: &str) -> String {
    let mut chars = text.chars();
    chars.next().map_or_else(String::new, |first| {
        first.to_uppercase().chain(chars).collect()
    })
}

/// An apostrophe belongs to its word: `don't` becomes `Don't`.
fn capitalize_all(text: &str) -> String {
    let mut is_inside_word = false;
    let mut out = String::with_capacity(text.len());
    for c in text.chars() {
        if is_inside_word {
            out.push(c)
        } else {
            out.extend(c.to_uppercase())
        }
        is_inside_word = c.is_alphanumeric() || (is_inside_word && matches!(c, '\'' | '’'));
    }
    out
}

/// Chooses by the first letter, except that `u?i` (as in "unicorn") sounds like "you" and gets "a".
fn with_article(text: &str) -> String {
    let mut chars = text.chars().filter(|c| c.is_alphanumeric());
    // A missing letter counts as a consonant.
    let first = chars.next().unwrap_or('x');
    let third = chars.nth(1).unwrap_or('x');
    let sounds_like_you = first.eq_ignore_ascii_case(&'u') && third.eq_ignore_ascii_case(&'i');
    if is_vowel(first) && !sounds_like_you {
        format!("an {text}")
    } else {
        format!("a {text}")
    }
}

/// The stem of a word that ends in a consonant plus `y`.
fn without_y(text: &str) -> Option<&str> {
    let stem = text.strip_suffix('y')?;
    stem.chars()
        .next_back()
        .is_some_and(|c| !is_vowel(c))
        .then_some(stem)
}

fn plural(text: &str) -> String {
    match without_y(text) {
        Some(stem) => format!("{stem}ies"),
        None if text.ends_with(['s', 'h', 'x']) => format!("{text}es"),
        None => format!("{text}s"),
    }
}

/// "ode to joy" becomes "odes to joy".
fn first_plural(text: &str) -> String {
    match text.split_once(' ') {
        Some((first, rest)) => format!("{} {rest}", plural(first)),
        None => plural(text),
    }
}

fn past(text: &str) -> String {
    match without_y(text) {
        Some(stem) => format!("{stem}ied"),
        None if text.ends_with('e') => format!("{text}d"),
        None => format!("{text}ed"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn apply(name: &str, text: &str) -> String {
        Modifier::new(name, &[]).unwrap().apply(text)
    }

    #[test]
    fn capitalize_makes_the_first_letter_upper_case() {
        assert_eq!(apply("capitalize", "coffee house"), "Coffee house");
        assert_eq!(apply("capitalize", "éclair"), "Éclair");
        assert_eq!(apply("capitalize", ""), "");
    }

    #[test]
    fn capitalize_all_capitalizes_each_word() {
        assert_eq!(
            apply("capitalizeAll", "the coffee-house don't"),
            "The Coffee-House Don't"
        );
    }

    #[test]
    fn the_modifier_a_chooses_the_article_by_sound() {
        for (word, right) in [
            ("apple", "an apple"),
            ("sandwich", "a sandwich"),
            ("Oyster", "an Oyster"),
            ("unicorn", "a unicorn"),
            ("umbrella", "an umbrella"),
            ("uncle", "an uncle"),
            ("", "a "),
        ] {
            assert_eq!(apply("a", word), right);
        }
    }

    #[test]
    fn the_modifier_s_makes_plurals() {
        for (word, right) in [
            ("dinosaur", "dinosaurs"),
            ("bus", "buses"),
            ("wish", "wishes"),
            ("fox", "foxes"),
            ("city", "cities"),
            ("day", "days"),
        ] {
            assert_eq!(apply("s", word), right);
        }
    }

    #[test]
    fn the_modifier_ed_makes_past_tenses() {
        for (word, right) in [
            ("walk", "walked"),
            ("bake", "baked"),
            ("wish", "wished"),
            ("kiss", "kissed"),
            ("box", "boxed"),
            ("cry", "cried"),
            ("play", "played"),
        ] {
            assert_eq!(apply("ed", word), right);
        }
    }

    #[test]
    fn the_case_and_the_first_word_can_be_changed() {
        assert_eq!(apply("firstS", "city of light"), "cities of light");
        assert_eq!(apply("firstS", "fox"), "foxes");
        assert_eq!(apply("uppercase", "straße"), "STRASSE");
        assert_eq!(apply("lowercase", "ÉCLAIR"), "éclair");
    }

    #[test]
    fn quotes_and_commas_go_around_the_words() {
        assert_eq!(apply("inQuotes", "oh"), "\"oh\"");
        assert_eq!(apply("comma", "oh"), "oh,");
        assert_eq!(apply("comma", "oh!"), "oh!");
    }

    #[test]
    fn replace_changes_every_occurrence_literally() {
        let replace = Modifier::new("replace", &["a.".into(), "-".into()]).unwrap();
        assert_eq!(replace.apply("a.ba.ab"), "-b-ab");
    }

    #[test]
    fn an_unknown_modifier_is_shown_in_the_output() {
        assert_eq!(apply("shout", "x"), "x((.shout))");
    }
}
