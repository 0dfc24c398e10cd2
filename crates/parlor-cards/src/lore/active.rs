//! Which entries of a lorebook are active.

use super::Book;
use super::context::{LoreContext, SCAN_DEPTH};
use super::entry::LoreEntry;
use super::search::{Activation, LoreSearch};
use std::cmp::Ordering;
use std::collections::HashSet;

#[derive(Debug, Clone, Copy)]
pub struct ActiveEntry<'b> {
    pub entry: &'b LoreEntry,
    /// Its rank among the active entries. The lowest is dropped first.
    pub(super) priority: f64,
}

/// Returns the active entries in prompt order. The prompt decides how many of them fit.
pub fn active<'b>(book: &'b Book, talk: &LoreContext<'_>) -> Vec<ActiveEntry<'b>> {
    let mut activations = LoreSearch::run(book, talk);
    // People often add a lorebook that the card already contains.
    let mut seen = HashSet::new();
    activations.retain(|&Activation { entry, .. }| {
        seen.insert((
            &entry.content,
            &entry.keys,
            entry.place,
            entry.order.to_bits(),
        ))
    });

    let has_priorities = activations
        .iter()
        .any(|candidate| candidate.entry.priority.is_some());
    activations.sort_by(|a, b| {
        by_drop_order(a, b, has_priorities).then_with(|| by_position(a.entry, b.entry, book))
    });

    let mut entries: Vec<_> = activations
        .iter()
        .zip(0_u32..)
        .map(|(candidate, rank)| ActiveEntry {
            entry: candidate.entry,
            priority: rank.into(),
        })
        .collect();
    entries.sort_by(|a, b| by_position(a.entry, b.entry, book));
    entries
}

/// Sorts first what is dropped first. An author's priorities always count. The order of insertion counts only among the
/// matches in the latest exchange, so that it never keeps an old subject in place of a new one.
fn by_drop_order(a: &Activation<'_>, b: &Activation<'_>, has_priorities: bool) -> Ordering {
    let importance = a.entry.importance().total_cmp(&b.entry.importance());
    let is_explicit =
        has_priorities || a.entry.decorators.is_dispensable != b.entry.decorators.is_dispensable;
    let explicit = if is_explicit {
        importance
    } else {
        Ordering::Equal
    };

    // All ages within the latest exchange count as equal at first. Older matches sort first.
    explicit
        .then(b.age.max(SCAN_DEPTH).cmp(&a.age.max(SCAN_DEPTH)))
        .then(importance)
        .then(b.age.cmp(&a.age))
}

/// The order in a prompt. SillyTavern reverses entries that have the same order of insertion.
fn by_position(a: &LoreEntry, b: &LoreEntry, book: &Book) -> Ordering {
    let in_book = a.number.cmp(&b.number);
    a.order.total_cmp(&b.order).then(if book.is_of_sillytavern {
        in_book.reverse()
    } else {
        in_book
    })
}
