//! Chooses which of the lines that a character may recall are offered to its prompt, and in what
//! order.

use super::reach::MemoryReach;
use foldhash::{HashMap, HashSet};
use parlor_model::talks::memory_source::MemorySource;
use parlor_model::{ConversationId, MessageId, Name};
use parlor_ranking::{FoundLine, LineIndex, Past, RecallCue, RecallScope};
use parlor_services::dialect::MemoryBudget;
use parlor_world::prompt::{PromptMemories, RecalledLine};
use std::cell::RefCell;

/// How many of the latest lines are searched for disclosures, gossip, and events or actions, and how many of each are
/// always included.
pub(crate) const LATEST_LINES: usize = 4_000;
const DISCLOSURES_MAX: usize = 16;
const GOSSIP_MAX: usize = 2;
const DEEDS_MAX: usize = 8;
/// A script receives this many of the latest lines, plus a quarter as many that are relevant to the
/// question.
const SCRIPT_LINES_MAX: usize = 600;
/// An upper bound on the bytes per token.
const TOKEN_BYTES_MAX: usize = 5;
/// A lower bound on the bytes that a line needs in the prompt in addition to its text.
const ROW_BYTES: usize = 25;

/// The lines of the current talk that are already in the prompt.
pub(crate) struct LinesInSight {
    pub(crate) talk: ConversationId,
    pub(crate) ids: HashSet<MessageId>,
}

pub(crate) struct MemoryChoice<'a> {
    pub(crate) reach: &'a MemoryReach<'a>,
    pub(crate) in_sight: &'a LinesInSight,
    pub(crate) cue: &'a RecallCue,
    pub(crate) budget: MemoryBudget,
    /// Collects the marks and the privacy level of the chosen lines.
    pub(crate) chosen: RefCell<PromptMemories>,
    /// For each name that was looked up so far, whether the cue mentions it.
    pub(crate) mentioned: RefCell<HashMap<Name, bool>>,
}

impl RecallScope for MemoryChoice<'_> {
    fn may_recall(&self, found: FoundLine<'_>) -> bool {
        let is_in_sight = found.talk.id == self.in_sight.talk
            && self.in_sight.ids.contains(&found.indexed.line.id);
        !is_in_sight && self.reach.may_recall(found)
    }

    fn is_by_somebody_named(&self, found: FoundLine<'_>) -> bool {
        let current = self.reach.reading.search.current_talk.as_ref();
        let name = match self.reach.source_of(found) {
            MemorySource::Heard(name) => Some(name),
            MemorySource::Own => current.map(|current| current.talk.name_of(current.speaker)),
            MemorySource::Notebook => current.map(|current| current.asker.clone()),
        };
        name.is_some_and(|name| {
            let mut mentioned = self.mentioned.borrow_mut();
            *mentioned
                .entry(name)
                .or_insert_with_key(|name| self.cue.mentions(name))
        })
    }
}

impl MemoryChoice<'_> {
    /// Returns true if every line fits in the prompt, however tokens are counted. In that case a
    /// search can add nothing.
    pub(crate) fn surely_fits(&self) -> bool {
        let indexes = self.reach.indexes();
        let mut bytes = 0;
        Past::new(&indexes, self).latest().all(|found| {
            bytes += ROW_BYTES + found.indexed.line.text.len();
            // A token has at least one byte, so this holds for every tokenizer.
            bytes <= self.budget.tokens
        })
    }

    /// Chooses the lines for a model's prompt: those that fit what was just said (`relevant`), those that are offered
    /// whatever was said (`constant_lines`), and the whole past if it is short enough (`all_lines`).
    pub(crate) fn choose(&self) -> PromptMemories {
        let indexes = self.reach.indexes();
        let past = Past::new(&indexes, self);

        let pinned = self.pinned(&past);
        let relevant = pinned
            .iter()
            .copied()
            .chain(past.with_later_lines(past.relevant(self.cue)));
        // The recap stands for the earlier lines of this talk, so only those of other talks are offered.
        let elsewhere = past
            .latest()
            .filter(|found| found.talk.id != self.in_sight.talk);
        let constant = pinned
            .iter()
            .copied()
            .chain(self.always_in_mind(&past, &indexes))
            .chain(elsewhere);

        // Offer extra relevant lines, because those that are also constant lines take up space only once.
        let relevant_tokens = self.budget.tokens.min(2 * self.budget.relevant_tokens);
        PromptMemories {
            all_lines: self.whole_past(&past),
            constant_lines: self
                .lines_within(constant, self.budget.tokens, |found| found.first_passage()),
            relevant: self.lines_within(relevant, relevant_tokens, |found| {
                past.quote(found, self.cue)
            }),
            ..self.chosen.take()
        }
    }

    /// Chooses what the person and the character have said to each other, for a script to search.
    pub(crate) fn choose_for_script(&self) -> PromptMemories {
        let indexes = self.reach.indexes();
        let past = Past::new(&indexes, self);
        let person = self.reach.reading.search.addressed_person();
        let is_between_them = |found: &FoundLine<'_>| {
            let line = &found.indexed.line;
            line.account == person
                && line.passes_on.is_none()
                && !line.is_narration()
                && self.reach.other_persona(*found).is_none()
        };

        let latest = past.latest().filter(is_between_them).take(SCRIPT_LINES_MAX);
        let relevant = past
            .with_later_lines(past.relevant(self.cue))
            .filter(is_between_them);
        let lines = latest
            .chain(relevant.take(SCRIPT_LINES_MAX / 4))
            .chain(self.pinned(&past))
            .chain(
                self.always_in_mind(&past, &indexes)
                    .into_iter()
                    .filter(is_between_them),
            );

        // A script has no prompt to fill, so this is the largest budget that doesn't overflow when converted to bytes.
        let unlimited_tokens = usize::MAX / TOKEN_BYTES_MAX;
        PromptMemories {
            all_lines: self.lines_within(lines, unlimited_tokens, |found| found.first_passage()),
            ..self.chosen.take()
        }
    }

    /// All the lines, latest first, if they may fit into the budget together. Otherwise none.
    fn whole_past(&self, past: &Past<'_>) -> Vec<RecalledLine> {
        let mut bytes = 0;
        let mut lines = Vec::new();
        for found in past.latest() {
            bytes += ROW_BYTES + found.indexed.line.text.len();
            if bytes > self.budget.tokens * TOKEN_BYTES_MAX {
                return Vec::new();
            }
            lines.push(found);
        }

        lines
            .into_iter()
            .map(|found| self.recall_line(found, found.indexed.line.text.clone()))
            .collect()
    }

    /// The lines that the person who asks has pinned in their notebook, latest first.
    fn pinned<'p>(&self, past: &Past<'p>) -> Vec<FoundLine<'p>> {
        let reading = self.reach.reading;
        reading
            .search
            .person
            .into_iter()
            .flat_map(|person| reading.forgetting.marks_of(person))
            .rev()
            .filter(|mark| mark.is_pinned)
            .filter_map(|mark| past.find_at(mark.key, mark.at))
            .collect()
    }

    /// Returns the person's notebook entries, the latest gossip, events and actions, and what the person who asks has
    /// said about themselves.
    fn always_in_mind<'p>(&self, past: &Past<'p>, indexes: &[&LineIndex]) -> Vec<FoundLine<'p>> {
        let mut lines = notebook_entries(past, indexes[MemoryReach::NOTEBOOK_INDEX]);
        let mut latest: Vec<_> = past.latest().take(LATEST_LINES).collect();

        let is_heard_gossip = |found: &&FoundLine<'_>| {
            found.indexed.line.passes_on.is_some()
                && self.reach.source_of(**found) != MemorySource::Own
        };
        lines.extend(latest.iter().filter(is_heard_gossip).take(GOSSIP_MAX));

        let is_event_or_action = |found: &&FoundLine<'_>| {
            let plot = &found.indexed.line.changes.plot;
            plot.is_narration() || plot.actions().next().is_some()
        };
        lines.extend(latest.iter().filter(is_event_or_action).take(DEEDS_MAX));

        let search = &self.reach.reading.search;
        if let Some(person) = search.person {
            // In a story, nearly every line is in the first person, so its lines say nothing about the real person.
            let is_story = search.is_in_story();
            latest.retain(|found| {
                let is_of_story = is_story && found.talk.id == self.in_sight.talk;
                !is_of_story && self.reach.other_persona(*found).is_none()
            });
            lines.extend(past.with_later_lines(Past::disclosures(latest, person, DISCLOSURES_MAX)));
        }
        lines
    }

    /// Returns the lines without duplicates, up to a generous estimate of how many fit in `tokens`.
    fn lines_within<'p>(
        &self,
        lines: impl Iterator<Item = FoundLine<'p>>,
        tokens: usize,
        quote: impl Fn(FoundLine<'p>) -> String,
    ) -> Vec<RecalledLine> {
        let mut seen = HashSet::default();
        let mut bytes = 0;
        lines
            .filter(|found| seen.insert(found.indexed.key))
            .map(|found| self.recall_line(found, quote(found)))
            .take_while(|line| {
                bytes += ROW_BYTES + line.text.len();
                bytes <= tokens * TOKEN_BYTES_MAX
            })
            .collect()
    }

    /// Converts a line for the prompt, and records its privacy and its hearing mark in `chosen`.
    fn recall_line(&self, found: FoundLine<'_>, text: String) -> RecalledLine {
        let (privacy, mark) = self.reach.hearing_of(found);
        let mut chosen = self.chosen.borrow_mut();
        chosen.privacy = chosen.privacy.max(Some(privacy));
        chosen
            .marks
            .extend(mark.map(|mark| (found.indexed.key, mark)));
        RecalledLine {
            key: found.indexed.key,
            source: self.reach.source_of(found),
            other_persona: self.reach.other_persona(found),
            at: found.indexed.line.said_at(),
            text,
            is_from_here: found.talk.id == self.in_sight.talk,
            is_narration: found.indexed.line.is_narration(),
            deeds: found.indexed.line.changes.plot.describe_actions(),
        }
    }
}

/// The entries of the notebook that are in `past`, the last one first.
fn notebook_entries<'p>(past: &Past<'p>, notebook_index: &LineIndex) -> Vec<FoundLine<'p>> {
    notebook_index
        .talks()
        .iter()
        .rev()
        .flat_map(|talk| notebook_index.lines_of(talk.id))
        .filter_map(|indexed| past.find_at(indexed.key, indexed.line.at))
        .collect()
}
