//! The lines that a player of a mystery says with a click. They are the author's words, and not the player's own.

use std::collections::HashSet;

/// What stands between the names of the addressees and a quotation: "Cora Harrow: Where were you?"
const AFTER_ADDRESS: &str = ": ";

/// The texts of a mystery's facts and questions.
#[derive(Debug, Default)]
pub struct Quotations(HashSet<String>);

impl Quotations {
    pub fn new(texts: impl Iterator<Item = String>) -> Self {
        Self(texts.map(|text| text.trim().to_owned()).collect())
    }

    /// The part of a line that is the player's own: the address before a quotation, or the whole of any other line.
    pub fn own_words<'a>(&self, line: &'a str) -> &'a str {
        if self.0.is_empty() {
            return line;
        }
        if self.has(line.trim()) {
            return "";
        }
        match line.split_once(AFTER_ADDRESS) {
            Some((address, rest)) if self.has(rest.trim()) => address,
            _ => line,
        }
    }

    /// True for one quotation, and for two in a row.
    fn has(&self, text: &str) -> bool {
        self.0.contains(text)
            || self
                .0
                .iter()
                .filter_map(|first| text.strip_prefix(first.as_str()))
                .any(|rest| self.0.contains(rest.trim()))
    }

    /// The rest of a line that begins with this text, with or without an address before it.
    pub fn rest_after<'a>(text: &str, line: &'a str) -> Option<&'a str> {
        let addressed = line.split_once(AFTER_ADDRESS).map(|(_, rest)| rest);
        std::iter::once(line)
            .chain(addressed)
            .find_map(|words| words.trim().strip_prefix(text.trim()))
            .map(str::trim)
    }

    /// True if the line is exactly this text, with or without an address before it.
    pub fn is_quoted(text: &str, line: &str) -> bool {
        let (text, line) = (text.trim(), line.trim());
        let addressed = line.split_once(AFTER_ADDRESS);
        line == text || addressed.is_some_and(|(_, rest)| rest.trim() == text)
    }
}
