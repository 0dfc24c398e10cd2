//! Finds which keys of a book occur in the lines of a conversation, in the card and in other entries.

use super::entry::{LoreEntry, SOURCES};
use super::keys::{KeyId, NamedKey};
use super::{Book, LoreContext};
use crate::limits::{PATTERN_SCAN_BYTES_MAX, RECURSION_BYTES_MAX, SCAN_BYTES_MAX};
use crate::macros::{cut, searchable};
use regex_automata::meta::Cache;
use std::cell::RefCell;
use std::collections::BTreeMap;

/// How much more text may be searched, so that a hostile book costs no more than a large one.
struct ScanBudget {
    bytes: usize,
    /// The remaining bytes for regular expressions, which cost more.
    pattern_bytes: usize,
}

impl ScanBudget {
    fn new(bytes: usize) -> Self {
        Self {
            bytes,
            pattern_bytes: PATTERN_SCAN_BYTES_MAX,
        }
    }

    fn spend(&mut self, bytes: usize) {
        self.bytes -= bytes;
        self.pattern_bytes = self.pattern_bytes.saturating_sub(bytes);
    }
}

/// The keys that occur in a text, sorted.
pub(super) type FoundKeys = Vec<KeyId>;

pub(super) struct KeyFinder<'b> {
    book: &'b Book,
    named: Vec<NamedKey>,
    pattern_caches: RefCell<Vec<Cache>>,
    /// The keys in each entry that has been searched, by its number.
    contents: BTreeMap<usize, FoundKeys>,
    contents_budget: ScanBudget,
}

impl<'b> KeyFinder<'b> {
    pub(super) fn new(book: &'b Book, talk: &LoreContext<'_>) -> Self {
        Self {
            book,
            named: talk
                .filling
                .map(|filling| book.keys.named(filling))
                .unwrap_or_default(),
            pattern_caches: RefCell::new(book.keys.pattern_caches()),
            contents: BTreeMap::new(),
            contents_budget: ScanBudget::new(RECURSION_BYTES_MAX),
        }
    }

    /// The keys in each of the latest `count` lines, oldest first. Long lines use up the budget sooner.
    pub(super) fn in_lines(&self, talk: &LoreContext<'_>, count: u32) -> Vec<FoundKeys> {
        let mut budget = ScanBudget::new(SCAN_BYTES_MAX);
        let mut lines = Vec::new();

        for (index, line) in talk.lines.iter().enumerate().rev().take(count as usize) {
            if budget.bytes == 0 {
                break;
            }
            let line = &line[line.ceil_char_boundary(line.len().saturating_sub(budget.bytes))..];
            let speaker = talk.speakers.get(index).copied().unwrap_or_default();
            // SillyTavern searches the speaker's name too, and patterns find the start of a line by the control character.
            let text = if self.book.is_of_sillytavern {
                &format!("\u{1}{speaker}: {line}")
            } else {
                line
            };
            lines.push(self.find(text, speaker, budget.pattern_bytes));
            budget.spend(line.len());
        }

        lines.reverse();
        lines
    }

    /// The keys in each of the further texts, as far as any entry asks for it.
    pub(super) fn in_sources(&self, talk: &LoreContext<'_>) -> [FoundKeys; SOURCES.len()] {
        std::array::from_fn(|source| {
            let is_wanted = self.book.entries.iter().any(|entry| entry.sources[source]);
            self.in_text(if is_wanted { talk.sources[source] } else { "" })
        })
    }

    pub(super) fn in_text(&self, text: &str) -> FoundKeys {
        self.find(cut(text, SCAN_BYTES_MAX), "", PATTERN_SCAN_BYTES_MAX)
    }

    pub(super) fn in_entry(&mut self, entry: &LoreEntry) -> &[KeyId] {
        if !self.contents.contains_key(&entry.number) {
            let content = searchable(&entry.content);
            let text = cut(&content, self.contents_budget.bytes);
            let keys = self.find(text, "", self.contents_budget.pattern_bytes);
            self.contents_budget.spend(text.len());
            self.contents.insert(entry.number, keys);
        }
        &self.contents[&entry.number]
    }

    /// Starts afresh, so that the entries of earlier prompts don't use up the budget of the present one.
    pub(super) fn forget_entries(&mut self) {
        self.contents.clear();
        self.contents_budget = ScanBudget::new(RECURSION_BYTES_MAX);
    }

    fn find(&self, text: &str, speaker: &str, pattern_bytes: usize) -> FoundKeys {
        if text.is_empty() {
            return Vec::new();
        }

        let mut found = Vec::new();
        let mut is_found = vec![false; self.book.keys.count];
        let mut caches = self.pattern_caches.borrow_mut();
        self.book
            .keys
            .find(text, pattern_bytes, &mut caches, |key| {
                if !is_found[key] {
                    is_found[key] = true;
                    found.push(key);
                }
            });
        // For a key with a name macro, the speaker's name counts as a mention.
        found.extend(
            self.named
                .iter()
                .filter(|key| key.is_in(speaker) || key.is_in(text))
                .map(|key| key.id),
        );
        found.sort_unstable();
        found
    }
}
