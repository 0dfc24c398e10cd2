//! Standalone lorebook files, which can be added to a character.

use super::entry_text::LoreEntryText;
use super::forms;
use crate::card::members::Members;
use crate::card::{Card, CardError};
use serde_json::json;

/// A lorebook that is not yet part of a card.
#[derive(Debug, Clone, PartialEq)]
pub struct Lorebook {
    /// The book's fields; its entries are in the card format.
    book: Members,
    entries: Vec<Members>,
}

impl Lorebook {
    /// Builds a lorebook from an object that has `entries`, in any supported program's format.
    pub fn new(mut book: Members) -> Self {
        let entries = forms::entries(&book, usize::MAX);
        book.remove("entries");
        Self { book, entries }
    }

    /// The display name; may be empty.
    pub fn name(&self) -> String {
        self.book.text("name")
    }

    pub fn entries(&self) -> usize {
        self.entries.len()
    }

    /// Its entries as they are added to another book.
    pub fn entry_texts(&self) -> Vec<LoreEntryText> {
        let entries = self.entries.iter().map(|entry| self.on_its_own(entry));
        entries.map(LoreEntryText::of).collect()
    }

    /// What Parlor doesn't use of its entries, in the words that a card with them would get.
    pub fn warnings(&self) -> Vec<String> {
        let mut book = self.book.clone();
        book.put("entries", &self.entries);
        let mut warnings = Vec::new();
        super::Book::read(&book, &mut warnings);
        warnings
    }

    /// The settings of the whole book that its entries can't take along, in words.
    pub fn settings_left_behind(&self) -> Vec<&'static str> {
        let has_budget = self.book.number("token_budget").is_some_and(|n| n > 0.0);
        let is_recursive = self.book.flag("recursive_scanning") == Some(true);
        let settings = [
            has_budget.then_some("token budget"),
            is_recursive.then_some("recursive scanning"),
        ];
        settings.into_iter().flatten().collect()
    }

    /// An entry with the book's scan depth, unless it has its own.
    fn on_its_own(&self, entry: &Members) -> Members {
        let mut entry = entry.clone();
        if let Some(depth) = self.book.number("scan_depth") {
            let mut extensions = entry.object("extensions").unwrap_or_default();
            extensions.put_missing("scan_depth", &depth);
            entry.put("extensions", &extensions);
        }
        entry
    }

    /// The book as part of a card, with its entries appended to those of `old`.
    fn joined(&self, old: Option<Members>) -> Members {
        let Some(mut book) = old else {
            let mut book = self.book.clone();
            book.put_missing("extensions", &json!({}));
            book.put("entries", &self.entries);
            return book;
        };

        let mut entries = forms::entries(&book, usize::MAX);
        entries.extend(self.entries.iter().map(|entry| self.on_its_own(entry)));

        let budget = |book: &Members| book.number("token_budget").filter(|n| *n > 0.0);
        match (budget(&book), budget(&self.book)) {
            (Some(one), Some(other)) => book.put("token_budget", &(one + other)),
            _ => book.remove("token_budget"),
        }
        book.put("entries", &entries);
        book
    }
}

impl Card {
    /// The lorebook in this card, for another character.
    pub fn lorebook(&self) -> Option<Lorebook> {
        self.data.object("character_book").map(Lorebook::new)
    }

    /// Returns a copy of the card with this lorebook added, unless that makes it too large.
    pub fn with_lorebook(&self, book: &Lorebook) -> Result<Self, CardError> {
        let mut card = self.clone();
        let joined = book.joined(card.data.object("character_book"));
        card.data.put("character_book", &joined);
        let mut joined = Self::from_json(card.to_v3_json().as_bytes())?;
        joined.picture = card.picture;
        joined.foreign = card.foreign;
        for warning in card.warnings {
            if !joined.warnings.contains(&warning) {
                joined.warnings.push(warning);
            }
        }
        Ok(joined)
    }
}
