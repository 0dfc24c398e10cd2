//! Standalone lorebook files, which can be added to a character.

use super::entry_text::LoreEntryText;
use super::forms;
use crate::limits::LORE_ENTRIES_MAX;
use crate::macros::IgnoredMacros;
use crate::members::Members;
use crate::{Card, CardError};
use serde_json::json;

/// A lorebook that is not yet part of a card.
#[derive(Debug, Clone, PartialEq)]
pub struct Lorebook {
    /// The book's fields, with its entries in any supported program's format.
    book: Members,
}

impl Lorebook {
    /// Builds a lorebook from an object that has `entries`, unless they list too many keys.
    pub fn new(book: Members) -> Result<Self, CardError> {
        super::check_keys(&book)?;
        Ok(Self { book })
    }

    /// An estimate of the memory that the book adds to a card, in bytes.
    pub fn memory_bytes(&self) -> usize {
        self.book.memory_bytes() + super::Book::read(&self.book, &mut Vec::new()).overhead_bytes()
    }

    /// The display name; may be empty.
    pub fn name(&self) -> String {
        self.book.text("name")
    }

    /// The book as a file of its own, in version 3 of the card format.
    pub fn to_json(&self) -> String {
        let mut file = Members::default();
        file.put("spec", &"lorebook_v3");
        file.put("data", &self.joined(None));
        file.to_json()
    }

    pub fn entries(&self) -> usize {
        self.book.objects("entries").count()
    }

    /// The entries that can be used, as they are added to another book.
    pub fn entry_texts(&self) -> Vec<LoreEntryText> {
        let entries = forms::entries(&self.book).take(LORE_ENTRIES_MAX);
        entries.map(LoreEntryText::of).collect()
    }

    /// What Parlor doesn't use of its entries, in the words that a card with them would get.
    pub fn warnings(&self) -> Vec<String> {
        let mut warnings = Vec::new();
        let book = super::Book::read(&self.book, &mut warnings);
        let enabled = book.entries.iter().filter(|entry| entry.is_enabled);
        warnings.extend(IgnoredMacros::warnings(
            enabled.map(|entry| entry.content.as_str()),
        ));
        warnings
    }

    /// True if its entries activate each other. They can't take that setting along to another book.
    pub fn is_recursive(&self) -> bool {
        self.book.flag("recursive_scanning") == Some(true)
    }

    /// The book as part of a card, with its entries appended to those of `old`.
    fn joined(&self, old: Option<Members>) -> Members {
        let Some(mut book) = old else {
            let mut book = self.book.clone();
            book.remove("entries");
            book.put_missing("extensions", &json!({}));
            let entries: Vec<_> = forms::entries(&self.book)
                .map(|entry| entry.to_raw())
                .collect();
            book.put("entries", &entries);
            return book;
        };

        let entries: Vec<_> = forms::entries(&book)
            .chain(forms::entries(&self.book))
            .map(|entry| entry.to_raw())
            .collect();
        book.put("entries", &entries);
        book
    }
}

impl Card {
    /// The lorebook in this card, for another character.
    pub fn lorebook(&self) -> Option<Lorebook> {
        self.data
            .object("character_book")
            .map(|book| Lorebook { book })
    }

    /// Returns a copy of the card that has this lorebook in place of its own, unless that makes it too large.
    pub fn with_only_lorebook(&self, book: &Lorebook) -> Result<Self, CardError> {
        let mut card = self.clone();
        card.data.remove("character_book");
        card.with_lorebook(book)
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
