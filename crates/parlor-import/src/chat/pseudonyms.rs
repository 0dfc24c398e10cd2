//! Pseudonyms for the people in an export, both as senders and inside the message text.
//!
//! The parts of each name get made-up names in order of first appearance, so the same file always gives the same
//! pseudonyms and the real names cannot be derived from them.

use aho_corasick::{AhoCorasick, AhoCorasickBuilder, MatchKind};
use std::collections::{HashMap, HashSet};

/// Name parts that are also ordinary words; they are not replaced in message text.
const ORDINARY_WORDS: [&str; 24] = [
    "the", "and", "of", "de", "la", "le", "del", "da", "di", "van", "von", "der", "den", "ter",
    "bin", "ibn", "al", "el", "my", "me", "dr", "mr", "mrs", "ms",
];
const ONSETS: [&str; 14] = [
    "b", "d", "f", "g", "h", "j", "k", "l", "m", "n", "r", "s", "t", "v",
];
const VOWELS: [&str; 5] = ["a", "e", "i", "o", "u"];
const MIDDLES: [&str; 12] = [
    "b", "d", "l", "ll", "m", "n", "nd", "r", "rv", "s", "t", "v",
];
const ENDS: [&str; 6] = ["a", "o", "i", "en", "el", "is"];

/// Pseudonyms for people, generated once all their names are known. Not `Debug`, because it holds the real names.
pub struct Pseudonyms {
    /// Maps each lower-case name part to its replacement.
    by_part: HashMap<String, String>,
    finder: Option<AhoCorasick>,
    /// The replacement for each of the finder's patterns.
    by_pattern: Vec<String>,
    me: String,
}

impl Pseudonyms {
    /// Generates pseudonyms for `names`. `me` is not a real name and is left unchanged.
    pub fn new<'a>(names: impl Iterator<Item = &'a str> + Clone, me: &str) -> Self {
        let taken: HashSet<String> = names
            .clone()
            .flat_map(parts)
            .map(str::to_lowercase)
            .collect();
        let mut fresh = (0..)
            .map(made_up)
            .filter(|name| !taken.contains(&name.to_lowercase()));

        let mut by_part = HashMap::new();
        let mut patterns = Vec::new();
        let mut by_pattern = Vec::new();
        for part in names.filter(|name| *name != me).flat_map(parts) {
            let lower = part.to_lowercase();
            if by_part.contains_key(&lower) {
                continue;
            }
            let Some(name) = fresh.next() else {
                break;
            };
            if is_recognisable_in_text(part, &lower) {
                let mut forms = vec![part.to_owned(), lower.clone(), part.to_uppercase()];
                forms.sort_unstable();
                forms.dedup();
                by_pattern.extend(forms.iter().map(|_| name.clone()));
                patterns.extend(forms);
            }
            by_part.insert(lower, name);
        }

        // Without patterns, or with more than can be searched at once, nothing is found.
        let finder = AhoCorasickBuilder::new()
            .match_kind(MatchKind::LeftmostLongest)
            .ascii_case_insensitive(true)
            .build(&patterns)
            .ok();
        Self {
            by_part,
            finder,
            by_pattern,
            me: me.to_owned(),
        }
    }

    /// The pseudonym for a full name.
    pub fn name(&self, name: &str) -> String {
        if name == self.me {
            return name.to_owned();
        }
        let name = parts(name)
            .filter_map(|part| self.by_part.get(&part.to_lowercase()))
            .map(String::as_str)
            .collect::<Vec<_>>()
            .join(" ");
        if name.is_empty() {
            "Somebody".to_owned()
        } else {
            name
        }
    }

    /// Replaces the names in `text`, including parts of a name that appear alone.
    pub fn text(&self, text: &str) -> String {
        let Some(finder) = &self.finder else {
            return text.to_owned();
        };
        let mut out = String::with_capacity(text.len());
        let mut copied_to = 0;
        for found in finder.find_iter(text) {
            let word = &text[found.range()];
            let before = text[..found.start()].chars().next_back();
            let after = text[found.end()..].chars().next();
            let is_inside_word = before.is_some_and(char::is_alphanumeric)
                || after.is_some_and(char::is_alphanumeric);
            if !word.contains(is_wide) && is_inside_word {
                continue;
            }
            out.push_str(&text[copied_to..found.start()]);
            out.push_str(&self.by_pattern[found.pattern().as_usize()]);
            copied_to = found.end();
        }
        out.push_str(&text[copied_to..]);
        out
    }
}

/// True if this part of a name, whose lower-case form is `lower`, is taken for the name wherever a message has it.
fn is_recognisable_in_text(part: &str, lower: &str) -> bool {
    // A single letter in message text is not treated as a name.
    let is_distinctive = part.chars().nth(1).is_some() || part.contains(is_wide);
    // Neither is the number that distinguishes people with the same name.
    let is_count = part.parse::<u8>().is_ok();
    is_distinctive && !is_count && !ORDINARY_WORDS.contains(&lower)
}

/// The parts of a name: runs of letters, digits and word-internal marks. A phone number is one part.
fn parts(name: &str) -> impl Iterator<Item = &str> {
    let is_number = !name.contains(char::is_alphabetic);
    name.split(move |c: char| !(is_number || c.is_alphanumeric() || is_joined(c)))
        .map(str::trim)
        .filter(|part| part.contains(char::is_alphanumeric))
}

/// Combining marks belong to their letters.
fn is_joined(c: char) -> bool {
    matches!(c, '\u{0300}'..='\u{036f}' | '\u{0900}'..='\u{0dff}' | '\'' | '’')
}

/// Scripts written without spaces, where a name has no word boundaries.
fn is_wide(c: char) -> bool {
    ('\u{0e00}'..='\u{0eff}').contains(&c) || c >= '\u{2e80}'
}

/// The n-th made-up name. Consecutive names do not look alike.
fn made_up(n: usize) -> String {
    let name_count = ONSETS.len() * VOWELS.len() * MIDDLES.len() * ENDS.len();
    // 1,009 is coprime to the number of names, so every name occurs once.
    let mut digits = n.wrapping_mul(1_009) % name_count;
    let mut name = String::new();
    for parts in [&ONSETS[..], &VOWELS, &MIDDLES, &ENDS] {
        name += parts[digits % parts.len()];
        digits /= parts.len();
    }
    name[..1].make_ascii_uppercase();
    match n / name_count {
        0 => name,
        round => format!("{name} {}", round + 1),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn some() -> Pseudonyms {
        Pseudonyms::new(
            [
                "Ross Geller",
                "Monica Geller",
                "王小明",
                "+49 170 12345",
                "Me",
            ]
            .into_iter(),
            "Me",
        )
    }

    #[test]
    fn a_name_has_the_same_pseudonym_everywhere() {
        let names = some();
        let ross = names.name("Ross Geller");
        let monica = names.name("Monica Geller");
        let part = |name: &str, at: usize| name.split(' ').nth(at).unwrap().to_owned();
        assert_eq!(part(&ross, 1), part(&monica, 1), "they are siblings still");
        assert_eq!(
            names.text("Ross's sister, monica GELLER, crossed Gellerstrasse"),
            format!(
                "{}'s sister, {monica}, crossed Gellerstrasse",
                part(&ross, 0)
            )
        );
        assert_eq!(names.name("Ross Geller"), some().name("Ross Geller"));
    }

    #[test]
    fn names_without_spaces_around_them_are_found() {
        let names = some();
        assert_eq!(
            names.text("我和王小明去"),
            format!("我和{}去", names.name("王小明"))
        );
        assert_eq!(names.text("tell me"), "tell me");
        assert_ne!(names.name("+49 170 12345"), "+49 170 12345");
    }

    #[test]
    fn pseudonyms_are_distinct() {
        let names: HashSet<String> = (0..20_000).map(made_up).collect();
        assert_eq!(names.len(), 20_000);
    }
}
