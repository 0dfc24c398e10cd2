//! Decides which entries a conversation activates.
//!
//! Sticky entries and cooldowns depend on earlier prompts. Nothing about those is stored: the search is repeated for each of
//! the character's recent answers, so the result is also right after an edit, in a branch and for a client of `/v1`.

use super::entry::{Logic, LoreEntry, LoreTrigger, SOURCES};
use super::keys::KeyId;
use super::matches::{FoundKeys, KeyFinder};
use super::{Book, LoreContext};
use parlor_model::process::dice::weighted_index;
use std::collections::{BTreeMap, BTreeSet};

/// How many lines back the search is repeated, and with how many rounds of recursion.
const REPLAYED_LINES_MAX: u32 = 256;
const REPLAYED_ROUNDS_MAX: usize = 4;
/// The age of a match outside the lines: in the topic, in the card or in another entry.
const INDIRECT_AGE: u32 = u32::MAX;
/// The age of an entry that is active because it is sticky. It counts as part of the latest exchange.
const STICKY_AGE: u32 = 2;

pub(super) struct Activation<'b> {
    pub(super) entry: &'b LoreEntry,
    /// How many lines back its latest key is: 1 = the latest line.
    pub(super) age: u32,
}

/// The effect of an earlier activation, which ends when the conversation has this many lines.
#[derive(Clone, Copy, PartialEq, Eq)]
enum TimedEffect {
    None,
    Sticky { until: u32 },
    Cooldown { until: u32 },
}

pub(super) struct LoreSearch<'a, 'b> {
    book: &'b Book,
    talk: &'a LoreContext<'a>,
    finder: KeyFinder<'b>,
    in_topic: FoundKeys,
    in_sources: [FoundKeys; SOURCES.len()],
    /// How many lines had been said at the prompt that is being looked at.
    lines: u32,
    is_replay: bool,
    /// For each key, how many lines came before the latest one that has it.
    last_mention: Vec<Option<u32>>,
    /// Which keys were found in the content of active entries.
    in_lore: Vec<bool>,
    /// The running effect of each entry, by its number.
    effects: Vec<TimedEffect>,
}

impl<'a, 'b> LoreSearch<'a, 'b> {
    /// Returns the entries that are active in the next prompt. The recent lines are replayed first, to find where each
    /// key was last mentioned and which timed effects are running.
    pub(super) fn run(book: &'b Book, talk: &'a LoreContext<'a>) -> Vec<Activation<'b>> {
        let is_timed = book
            .entries
            .iter()
            .any(|entry| entry.is_enabled && entry.timed_lines() > 0);
        let replayed_line_count = if is_timed { REPLAYED_LINES_MAX } else { 0 };
        let depth = book
            .entries
            .iter()
            .map(|entry| talk.depth_for(entry))
            .max()
            .unwrap_or(0);
        let finder = KeyFinder::new(book, talk);
        let keys_by_line = finder.in_lines(talk, depth.saturating_add(replayed_line_count));

        let total_lines = talk.total_line_count.max(talk.lines.len() as u32);
        let first_replayed = replay_start(
            total_lines,
            replayed_line_count.min(keys_by_line.len() as u32),
        );
        let mut search = Self {
            book,
            talk,
            in_topic: finder.in_text(talk.topic),
            in_sources: finder.in_sources(talk),
            finder,
            lines: total_lines - keys_by_line.len() as u32,
            is_replay: true,
            last_mention: vec![None; book.keys.count],
            in_lore: vec![false; book.keys.count],
            effects: vec![TimedEffect::None; book.entries.len()],
        };

        for (index, keys) in (talk.lines.len() - keys_by_line.len()..).zip(keys_by_line) {
            // Each of the character's own lines had a prompt. Its search is repeated only for the timed effects.
            if search.lines >= first_replayed
                && talk.speakers.get(index) == Some(&talk.character_name)
            {
                search.activate(REPLAYED_ROUNDS_MAX);
            }
            for key in keys {
                search.last_mention[key] = Some(search.lines);
            }
            search.lines += 1;
        }

        search.is_replay = false;
        search.finder.forget_entries();
        search.activate(usize::MAX)
    }

    /// Finds the entries of one prompt, and starts their timed effects.
    fn activate(&mut self, rounds_max: usize) -> Vec<Activation<'b>> {
        self.end_effects();
        self.in_lore.fill(false);
        let mut waiting: Vec<_> = self
            .book
            .entries
            .iter()
            .filter(|entry| self.is_eligible(entry))
            .collect();
        let mut active = Vec::new();
        let mut groups = BTreeSet::new();

        // The first round is triggered by the talk, and each later one also by the entries that were activated before.
        for round in 0..rounds_max {
            let mut newly_active: Vec<_> = waiting
                .extract_if(.., |entry| self.is_triggered(entry, round > 0))
                .collect();
            self.keep_one_of_each_group(&mut newly_active, &groups);
            newly_active.retain(|entry| self.is_lucky(entry));
            groups.extend(newly_active.iter().flat_map(|entry| &entry.groups));
            active.extend(newly_active.iter().map(|entry| Activation {
                entry,
                age: self.age(entry),
            }));

            newly_active.retain(|entry| self.book.is_recursive && entry.activates_others);
            if newly_active.is_empty() {
                break;
            }
            for entry in newly_active {
                for key in self.finder.in_entry(entry) {
                    self.in_lore[*key] = true;
                }
            }
        }

        for activation in &active {
            self.start_effect(activation.entry);
        }
        active
    }

    fn start_effect(&mut self, entry: &LoreEntry) {
        if !self.is_sticking(entry) {
            self.effects[entry.number] = match entry.sticky {
                0 => self.cooldown(entry),
                lines => TimedEffect::Sticky {
                    until: self.lines.saturating_add(lines),
                },
            };
        }
    }

    fn end_effects(&mut self) {
        for entry in &self.book.entries {
            self.effects[entry.number] = match self.effects[entry.number] {
                TimedEffect::Sticky { until } if until <= self.lines => self.cooldown(entry),
                TimedEffect::Cooldown { until } if until <= self.lines => TimedEffect::None,
                running => running,
            };
        }
    }

    fn cooldown(&self, entry: &LoreEntry) -> TimedEffect {
        match entry.cooldown {
            0 => TimedEffect::None,
            lines => TimedEffect::Cooldown {
                until: self.lines.saturating_add(lines),
            },
        }
    }

    fn is_sticking(&self, entry: &LoreEntry) -> bool {
        matches!(self.effects[entry.number], TimedEffect::Sticky { .. })
    }

    /// False if the entry can't be active in this prompt, whatever is said.
    fn is_eligible(&self, entry: &LoreEntry) -> bool {
        let decorators = &entry.decorators;
        if !entry.is_enabled || entry.content.trim().is_empty() {
            return false;
        }
        if decorators.forces_activation {
            return true;
        }

        let trigger = if self.is_replay {
            LoreTrigger::Answer
        } else {
            self.talk.trigger
        };
        !decorators.dont_activate
            && !matches!(self.effects[entry.number], TimedEffect::Cooldown { .. })
            && self.lines >= entry.delay
            && entry
                .triggers
                .as_ref()
                .is_none_or(|triggers| triggers.contains(&trigger))
            && decorators
                .greeting
                .zip(self.talk.greeting)
                .is_none_or(|(wanted, greeting)| wanted == greeting)
            && decorators
                .only_after
                .is_none_or(|n| self.talk.own_line_count >= n)
            && decorators
                .only_every
                .is_none_or(|n| self.talk.own_line_count.is_multiple_of(n))
    }

    /// True if the entry's conditions on keys are met in this round.
    fn is_triggered(&self, entry: &LoreEntry, is_recursion: bool) -> bool {
        if entry.decorators.forces_activation || self.is_sticking(entry) {
            return true;
        }

        let is_found = |key: &KeyId| self.age_of_key(*key, entry).is_some();
        let is_due = is_recursion || !entry.waits_for_recursion;
        let has_additional_key =
            || entry.decorators.additional_keys.is_empty() || entry.additional.iter().any(is_found);
        if !is_due || !has_additional_key() || entry.excluded.iter().any(is_found) {
            return false;
        }
        entry.is_constant || (entry.keys.iter().any(is_found) && has_secondary(entry, is_found))
    }

    /// `None` if the key is in none of the texts that this entry searches.
    fn age_of_key(&self, key: KeyId, entry: &LoreEntry) -> Option<u32> {
        let depth = self.talk.depth_for(entry);
        if let Some(mentioned_at) = self.last_mention[key]
            && self.lines - mentioned_at <= depth
        {
            return Some(self.lines - mentioned_at);
        }

        let is_elsewhere = (entry.can_be_activated_by_lore && self.in_lore[key])
            || (depth > 0 && self.in_topic.binary_search(&key).is_ok())
            || entry
                .sources
                .iter()
                .zip(&self.in_sources)
                .any(|(is_searched, keys)| *is_searched && keys.binary_search(&key).is_ok());
        is_elsewhere.then_some(INDIRECT_AGE)
    }

    fn age(&self, entry: &LoreEntry) -> u32 {
        if entry.is_constant() {
            return 0;
        }
        entry
            .keys
            .iter()
            .filter_map(|key| self.age_of_key(*key, entry))
            .chain(self.is_sticking(entry).then_some(STICKY_AGE))
            .min()
            .unwrap_or(INDIRECT_AGE)
    }

    /// True if the entry passes the roll for its probability.
    fn is_lucky(&self, entry: &LoreEntry) -> bool {
        entry.probability >= 1.0
            || self.is_sticking(entry)
            || self.roll(&entry.number.to_string(), entry.timed_lines() > 0) < entry.probability
    }

    /// A number from 0 to 1. A roll that affects later prompts uses the conversation's dice, so that they can repeat it.
    fn roll(&self, label: &str, is_timed: bool) -> f64 {
        match self.talk.filling {
            None => 0.0,
            Some(filling) if is_timed || self.is_replay => filling
                .lasting
                .roll(&format!("card/lore/{label}/{}", self.lines))
                .unit(),
            Some(filling) => filling.dice.roll(&format!("card/lore/{label}")).unit(),
        }
    }

    /// Drops entries that are in one of the `taken` groups, or in one from which another entry is chosen.
    fn keep_one_of_each_group(
        &self,
        newly_active: &mut Vec<&LoreEntry>,
        taken: &BTreeSet<&String>,
    ) {
        let mut groups: BTreeMap<&String, Vec<&LoreEntry>> = BTreeMap::new();
        for entry in newly_active.iter() {
            for group in &entry.groups {
                groups.entry(group).or_default().push(entry);
            }
        }

        let mut dropped = BTreeSet::new();
        for (group, mut members) in groups {
            members.retain(|entry| !dropped.contains(&entry.number));
            let chosen = self
                .choose_from_group(group, members.clone())
                .filter(|_| !taken.contains(group));
            dropped.extend(
                members
                    .iter()
                    .map(|entry| entry.number)
                    .filter(|number| Some(*number) != chosen),
            );
        }
        newly_active.retain(|entry| !dropped.contains(&entry.number));
    }

    /// Picks a group's entry: the one that sticks, the override with the highest order, or else by a weighted roll.
    fn choose_from_group(&self, group: &str, mut members: Vec<&LoreEntry>) -> Option<usize> {
        if let Some(entry) = members.iter().find(|entry| self.is_sticking(entry)) {
            return Some(entry.number);
        }

        let best = members.iter().map(|entry| self.score(entry)).max()?;
        members.retain(|entry| !entry.is_scored || self.score(entry) == best);
        let overrides = members.iter().filter(|entry| entry.weight.is_none());
        if let Some(winner) = overrides.max_by(|a, b| a.order.total_cmp(&b.order)) {
            return Some(winner.number);
        }

        let weights = members.iter().map(|entry| entry.weight.unwrap_or_default());
        let is_timed = members.iter().any(|entry| entry.timed_lines() > 0);
        let point = self.roll(&format!("group/{group}"), is_timed) * weights.clone().sum::<f64>();
        let index = weighted_index(point, weights).unwrap_or(0);
        Some(members.get(index)?.number)
    }

    /// How many of the keys that an entry asks for are there.
    fn score(&self, entry: &LoreEntry) -> usize {
        let secondary = match entry.logic {
            Logic::AndAny | Logic::AndAll => &entry.secondary[..],
            _ => &[],
        };
        entry
            .keys
            .iter()
            .chain(secondary)
            .filter_map(|key| self.age_of_key(*key, entry))
            .count()
    }
}

/// The number of lines before the first prompt that is repeated, if the latest `known` of `all` lines can be. It moves in
/// steps: if it moved with every line, an entry that alternates with its cooldown would be in the same phase forever.
fn replay_start(all: u32, known: u32) -> u32 {
    let step = (known / 8).next_power_of_two();
    // The first line is a greeting, which had no prompt.
    (all - known).next_multiple_of(step).max(1)
}

/// True if the entry's condition on its secondary keys holds. An unusable key counts as not found.
fn has_secondary(entry: &LoreEntry, is_found: impl Fn(&KeyId) -> bool) -> bool {
    if !entry.is_selective || (entry.secondary.is_empty() && !entry.lacks_secondary) {
        return true;
    }

    let mut keys = entry.secondary.iter();
    match entry.logic {
        Logic::AndAny => entry.secondary.is_empty() || keys.any(is_found),
        Logic::NotAll => entry.lacks_secondary || !keys.all(is_found),
        Logic::NotAny => !keys.any(is_found),
        Logic::AndAll => !entry.lacks_secondary && keys.all(is_found),
    }
}
