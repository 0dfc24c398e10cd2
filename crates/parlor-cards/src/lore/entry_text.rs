//! A lorebook's entry as its author edits it.

use super::entry::texts;
use super::entry_options::LoreEntryOptions;
use crate::{CardError, Members};
use serde_json::json;

/// The insertion order of a new entry, which is also SillyTavern's default.
const DEFAULT_ORDER: u32 = 100;

#[derive(Debug, Clone, PartialEq)]
pub struct LoreEntryText {
    pub name: String,
    pub keys: Vec<String>,
    /// With its decorators and macros.
    pub content: String,
    pub is_enabled: bool,
    pub is_constant: bool,
    /// `None` leaves them as they are in `settings`.
    pub options: Option<LoreEntryOptions>,
    /// The entry's JSON without its content, so that all that an editor doesn't show stays with the entry. Empty for a
    /// new entry.
    pub settings: String,
}

impl LoreEntryText {
    pub(crate) fn of(mut entry: Members) -> Self {
        let content = entry.text("content");
        entry.put("content", &"");
        let keys = texts(&entry, "keys");
        Self {
            name: entry.text(name_key(&entry)),
            keys: keys.iter().map(|key| key.trim().to_owned()).collect(),
            content,
            is_enabled: entry.flag("enabled").unwrap_or(true),
            is_constant: entry.flag("constant").unwrap_or(false),
            options: Some(LoreEntryOptions::of(&entry)),
            settings: entry.to_json(),
        }
    }

    /// The entry in the card format.
    pub(crate) fn to_members(&self) -> Result<Members, CardError> {
        let mut entry = Members::parse_all(&self.settings)?
            .last()
            .unwrap_or_else(new_entry);
        let before = Self::of(entry.clone());

        entry.put("content", &self.content);
        if self.name != before.name {
            entry.put(name_key(&entry), &self.name);
        }
        if self.keys != before.keys {
            let keys = self.keys.iter().map(|key| key.trim());
            entry.put("keys", &Vec::from_iter(keys.filter(|key| !key.is_empty())));
        }
        if self.is_enabled != before.is_enabled {
            entry.put("enabled", &self.is_enabled);
        }
        if self.is_constant != before.is_constant {
            entry.put("constant", &self.is_constant);
        }
        if let Some(options) = &self.options {
            let has_new_pattern = !self.all_keys().eq(before.all_keys())
                && self.all_keys().any(|key| key.starts_with('/'));
            options.write(&mut entry, has_new_pattern);
        }
        Ok(entry)
    }

    /// True if writing this entry in place of `old` would change nothing.
    pub(crate) fn leaves_unchanged(&self, old: &Self) -> bool {
        let options = self.options.clone().or_else(|| old.options.clone());
        *old == Self {
            options,
            ..self.clone()
        }
    }

    fn all_keys(&self) -> impl Iterator<Item = &String> {
        self.keys.iter().chain(
            self.options
                .iter()
                .flat_map(|options| &options.secondary_keys),
        )
    }
}

/// SillyTavern keeps an entry's name in its comment.
fn name_key(entry: &Members) -> &'static str {
    if entry.text("name").trim().is_empty() {
        "comment"
    } else {
        "name"
    }
}

/// An entry with the fields that the format requires.
fn new_entry() -> Members {
    let mut entry = Members::default();
    entry.put("keys", &json!([]));
    entry.put("content", &"");
    entry.put("enabled", &true);
    entry.put("insertion_order", &DEFAULT_ORDER);
    entry.put("use_regex", &false);
    entry.put("extensions", &json!({}));
    entry
}
