//! Warns of the entries and settings of a lorebook that have no effect.

use super::entry::{EntrySettings, LoreEntry};
use super::{Book, named_entries};
use std::collections::BTreeMap;

/// Settings of SillyTavern entries that Parlor ignores.
const UNUSED: [(&str, &str); 3] = [
    ("vectorized", "a search by vectors"),
    ("character_filter", "a filter of characters"),
    ("automation_id", "an automation"),
];

/// Collects the entries and settings of a book that are not used.
#[derive(Debug, Default)]
pub(super) struct UnusedSettings {
    /// Entries without a usable key.
    keyless: Vec<String>,
    /// Entries for kinds of request that Parlor doesn't make.
    untriggered: Vec<String>,
    /// Settings, and how many entries have them.
    settings: BTreeMap<&'static str, usize>,
}

impl UnusedSettings {
    /// Records what has no effect in an entry. Disabled and empty entries are ignored.
    pub(super) fn look_at(&mut self, entry: &LoreEntry, settings: &EntrySettings<'_>) {
        if !entry.is_enabled || entry.content.trim().is_empty() {
            return;
        }
        if !entry.can_be_activated() {
            self.keyless.push(entry.title());
        }

        if entry.decorators.has_unknown {
            *self.settings.entry("an unknown @@ decorator").or_default() += 1;
        }
        if settings.count("delay_until_recursion") > Some(1) {
            *self.settings.entry("a level of recursion").or_default() += 1;
        }
        if entry.triggers.as_ref().is_some_and(Vec::is_empty) {
            self.untriggered.push(entry.title());
        }

        if settings.extensions.is_empty() {
            return;
        }
        for (key, what) in UNUSED {
            let value = settings.extension(key);
            let is_set = !matches!(value.as_str(), "" | "false" | "0")
                || settings.extensions.names().any(|name| name == key);
            if is_set {
                *self.settings.entry(what).or_default() += 1;
            }
        }
    }

    /// Adds a warning for each kind of entry that is never activated, and for each unsupported setting.
    pub(super) fn report(self, book: &Book, warnings: &mut Vec<String>) {
        if !self.keyless.is_empty() {
            warnings.push(format!(
                "{} without a usable key: nothing activates {}",
                named_entries(&self.keyless),
                if self.keyless.len() == 1 {
                    "it"
                } else {
                    "them"
                }
            ));
        }
        if !self.untriggered.is_empty() {
            warnings.push(format!(
                "{} never included: Parlor neither impersonates nor makes quiet requests",
                named_entries(&self.untriggered)
            ));
        }

        let waiting: Vec<String> = book
            .entries
            .iter()
            .filter(|entry| entry.waits_for_recursion)
            .map(LoreEntry::title)
            .collect();
        if !book.is_recursive && !waiting.is_empty() {
            warnings.push(format!(
                "{} only activated by other entries, but this book has no recursive_scanning",
                named_entries(&waiting)
            ));
        }
        for (what, count) in self.settings {
            warnings.push(format!(
                "{what} of lore entries is not supported; entries that are used without it: {count}"
            ));
        }
    }
}
