//! Which entries of a lorebook are active.

use super::entry::{Logic, LoreEntry};
use super::keys::{KeyId, NamedKey};
use super::{Book, LoreBudget, TokenRequest, share, tokens};
use crate::card::MacroValues;
use crate::card::limits::{PATTERN_SCAN_BYTES_MAX, RECURSION_BYTES_MAX, SCAN_BYTES_MAX};
use crate::card::macros::{cut, searchable};
use crate::dice::weighted_index;
use std::collections::{BTreeMap, BTreeSet};

/// The conversation so far, as the character remembers it.
#[derive(Debug, Clone, Copy, Default)]
pub struct LoreContext<'a> {
    /// The lines, oldest first.
    pub lines: &'a [&'a str],
    /// Who said each of them, where that is known.
    pub speakers: &'a [&'a str],
    /// How many lines the character has said in the whole conversation.
    pub said: u32,
    /// How many lines all speakers have said in total.
    pub all_said: u32,
    /// Which greeting opened it, if that is known.
    pub greeting: Option<usize>,
    /// Values for name macros in keys, and the dice; without them, any non-zero chance succeeds.
    pub filling: Option<&'a MacroValues>,
}

#[derive(Debug, Clone, Copy)]
pub struct ActiveEntry<'b> {
    pub entry: &'b LoreEntry,
    /// How many tokens of its content fit in the budget.
    pub tokens: usize,
}

/// The depth of a key that has not been found.
const NEVER: u32 = u32::MAX;

/// Returns the active entries in prompt order, with at most `tokens_max` tokens in total.
pub fn active<'b>(
    book: &'b Book,
    talk: &LoreContext<'_>,
    tokens_max: usize,
) -> Vec<ActiveEntry<'b>> {
    let named = talk.filling.map(|filling| book.keys.named(filling));
    let mut search = LoreSearch {
        book,
        talk,
        named: named.unwrap_or_default(),
        depths: vec![NEVER; book.keys.count],
        in_lore: vec![false; book.keys.count],
        is_active: vec![false; book.entries.len()],
        groups: BTreeSet::new(),
    };

    search.lines();
    let mut fresh = search.activate();
    let mut budget = ScanBudget::new(RECURSION_BYTES_MAX);
    while book.recursive && !fresh.is_empty() && budget.bytes > 0 {
        search.contents(&fresh, &mut budget);
        fresh = search.activate();
    }

    search.fitting(LoreBudget {
        tokens: book.tokens_max.unwrap_or(usize::MAX).min(tokens_max),
        constant_tokens: tokens_max,
    })
}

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

    fn take(&mut self, bytes: usize) {
        self.bytes -= bytes;
        self.pattern_bytes = self.pattern_bytes.saturating_sub(bytes);
    }
}

struct LoreSearch<'a, 'b> {
    book: &'b Book,
    talk: &'a LoreContext<'a>,
    named: Vec<NamedKey>,
    /// For each key, how many lines back it last matched: 1 = the latest line.
    depths: Vec<u32>,
    /// Which keys were found in the content of active entries.
    in_lore: Vec<bool>,
    is_active: Vec<bool>,
    /// Groups that have an active entry.
    groups: BTreeSet<&'b str>,
}

impl<'b> LoreSearch<'_, 'b> {
    /// Looks for keys in the lines, the latest first.
    fn lines(&mut self) {
        let mut budget = ScanBudget::new(SCAN_BYTES_MAX);
        let lines = self.talk.lines.iter().enumerate().rev();
        for (depth, (index, line)) in (1..).zip(lines) {
            let line = &line[line.ceil_char_boundary(line.len().saturating_sub(budget.bytes))..];
            let depths = &mut self.depths;
            self.book.keys.find(line, budget.pattern_bytes, |key| {
                depths[key] = depths[key].min(depth);
            });
            // The speaker's name counts as a mention too.
            let speaker = self.talk.speakers.get(index).copied().unwrap_or_default();
            for key in &self.named {
                if key.is_in(speaker) || key.is_in(line) {
                    depths[key.id] = depths[key.id].min(depth);
                }
            }
            budget.take(line.len());
            if budget.bytes == 0 {
                return;
            }
        }
    }

    /// Looks for keys in the contents of entries that have just become active.
    fn contents(&mut self, fresh: &[usize], budget: &mut ScanBudget) {
        let book = self.book;
        for entry in fresh.iter().map(|index| &book.entries[*index]) {
            if entry.brings_up {
                let content = searchable(&entry.content);
                let text = cut(&content, budget.bytes);
                let in_lore = &mut self.in_lore;
                self.book
                    .keys
                    .find(text, budget.pattern_bytes, |key| in_lore[key] = true);
                budget.take(text.len());
            }
        }
    }

    /// Marks the entries that are now active and returns the newly activated ones.
    fn activate(&mut self) -> Vec<usize> {
        let fresh: Vec<usize> = (0..self.book.entries.len())
            .filter(|index| !self.is_active[*index] && self.fires(&self.book.entries[*index]))
            .collect();

        let mut fresh = self.one_of_each_group(fresh);
        fresh.retain(|index| {
            let probability = self.book.entries[*index].probability;
            self.talk.filling.map_or(probability > 0.0, |filling| {
                let label = format!("card/lore/{index}");
                filling.dice.chance(&label, probability)
            })
        });

        for index in &fresh {
            self.is_active[*index] = true;
            let groups = self.book.entries[*index].groups.iter();
            self.groups.extend(groups.map(String::as_str));
        }
        fresh
    }

    /// Drops entries that share a group with an active entry, or with one that the dice pick instead.
    fn one_of_each_group(&self, fresh: Vec<usize>) -> Vec<usize> {
        let mut groups: BTreeMap<&str, Vec<usize>> = BTreeMap::new();
        for index in &fresh {
            for group in &self.book.entries[*index].groups {
                groups.entry(group).or_default().push(*index);
            }
        }
        if groups.is_empty() {
            return fresh;
        }

        let mut left: BTreeSet<usize> = fresh.into_iter().collect();
        for (group, mut members) in groups {
            members.retain(|index| left.contains(index));
            let chosen = if self.groups.contains(group) {
                None
            } else {
                self.chosen(group, &members)
            };
            for index in members.iter().filter(|index| Some(**index) != chosen) {
                left.remove(index);
            }
        }
        left.into_iter().collect()
    }

    /// Picks a group's entry: the override with the highest order, or else a weighted roll of the dice.
    fn chosen(&self, group: &str, members: &[usize]) -> Option<usize> {
        let entries = &self.book.entries;
        let winners = members
            .iter()
            .filter(|index| entries[**index].weight.is_none());
        let order = |index: &&usize| entries[**index].order;
        if let Some(winner) = winners.max_by(|a, b| order(a).total_cmp(&order(b))) {
            return Some(*winner);
        }

        let weight = |index: &usize| entries[*index].weight.unwrap_or_default();
        let all: f64 = members.iter().map(weight).sum();
        let unit = self.talk.filling.map_or(0.0, |filling| {
            let label = format!("card/lore/group/{group}");
            filling.dice.roll(&label).unit()
        });
        let chosen = weighted_index(unit * all, members.iter().map(weight));
        members.get(chosen.unwrap_or(0)).copied()
    }

    fn fires(&self, entry: &LoreEntry) -> bool {
        let decorators = &entry.decorators;
        if !entry.enabled || entry.content.trim().is_empty() {
            return false;
        }
        if decorators.activate {
            return true;
        }

        let depth = decorators
            .scan_depth
            .or(entry.scan_depth)
            .or(self.book.scan_depth)
            .unwrap_or(NEVER - 1);
        // A sticky entry stays active if its key matched up to `sticky` lines further back.
        let depth = depth.saturating_add(entry.sticky).min(NEVER - 1);
        let has = |key: &KeyId| {
            let is_said = self.depths[*key] <= depth && !entry.only_in_lore;
            is_said || (self.in_lore[*key] && entry.found_in_lore)
        };
        let any = |keys: &[KeyId]| keys.iter().any(has);

        let greeting_fits = match (decorators.greeting, self.talk.greeting) {
            (Some(wanted), Some(greeting)) => wanted == greeting,
            _ => true,
        };
        !decorators.dont_activate
            && greeting_fits
            && self.talk.all_said >= entry.delay
            && decorators.only_after.is_none_or(|n| self.talk.said >= n)
            && decorators
                .only_every
                .is_none_or(|n| self.talk.said.is_multiple_of(n))
            && (decorators.additional_keys.is_empty() || any(&entry.additional))
            && !any(&entry.excluded)
            && (entry.constant || (any(&entry.keys) && Self::has_secondary(entry, has)))
    }

    fn has_secondary(entry: &LoreEntry, has: impl Fn(&KeyId) -> bool) -> bool {
        let any = || entry.secondary.iter().any(&has);
        let all = || !entry.lacks_secondary && entry.secondary.iter().all(&has);
        if !entry.selective || (entry.secondary.is_empty() && !entry.lacks_secondary) {
            return true;
        }
        match entry.logic {
            Logic::AndAny => entry.secondary.is_empty() || any(),
            Logic::NotAll => !all(),
            Logic::NotAny => !any(),
            Logic::AndAll => all(),
        }
    }

    /// The active entries that fit the budget; the least important are dropped.
    fn fitting(&self, budget: LoreBudget) -> Vec<ActiveEntry<'b>> {
        let entries = self.book.entries.iter().zip(&self.is_active);
        let active = entries.filter(|(_, is_active)| **is_active);
        let active: Vec<&LoreEntry> = active.map(|(entry, _)| entry).collect();
        let requests: Vec<TokenRequest> = active
            .iter()
            .map(|entry| TokenRequest {
                tokens: tokens(&entry.content),
                constant: entry.is_constant(),
                priority: entry.importance(),
            })
            .collect();

        let shares = active.into_iter().zip(share(&requests, budget));
        let mut fitting: Vec<ActiveEntry<'_>> = shares
            .filter_map(|(entry, tokens)| tokens.map(|tokens| ActiveEntry { entry, tokens }))
            .collect();
        // Stable sort: entries with the same `order` keep their sequence in the book.
        fitting.sort_by(|a, b| a.entry.order.total_cmp(&b.entry.order));
        fitting
    }
}
