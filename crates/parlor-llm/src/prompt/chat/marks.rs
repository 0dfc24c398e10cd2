//! Tells a model which of its listeners have not heard a line, and what has happened between two lines.

use super::ChatLayout;
use crate::clean::{NOT_HEARD_BY, NOTE_BEGINS, SAID_TO, WHISPERS_TO};
use crate::prompt::{LABEL_TOKENS, data};
use crate::tokens::estimate;
use parlor_model::Name;
use parlor_world::prompt::{HearingMark, PromptNarration};
use std::collections::BTreeSet;

/// The narration between two lines takes at most 1/n of the context. Earlier events are left to the facts.
const NARRATION_SHARE: usize = 12;

impl ChatLayout<'_> {
    /// Returns the mark that precedes the line with this index. It is empty if everybody heard the line spoken aloud.
    pub(super) fn mark_before(&self, index: usize) -> String {
        let Some(mark) = self.chat.marks.get(&index) else {
            return String::new();
        };
        let is_own_line = self.prompt.memory[index].from == self.prompt.speaker.name;
        if !is_own_line {
            format!("({}) ", wording(mark))
        } else if mark.missed_by.is_empty() {
            String::new()
        } else {
            format!("({}: your next line)", wording(mark))
        }
    }

    /// The name before the line with this index, and whom the line was meant for, unless its words show that. A line for
    /// the speaker needs no such mark. It is part of the label, because a model would copy a mark that follows the words.
    pub(super) fn label_of(&self, index: usize) -> String {
        let from = data::name(&self.prompt.memory[index].from);
        match self.chat.addressees.get(&index) {
            Some(to) if *to != self.prompt.speaker.name => {
                format!("{from} ({SAID_TO} {})", data::name(to))
            }
            _ => from,
        }
    }

    /// The note that stands between the line with this index and the one before it.
    pub(super) fn interlude_before(&self, index: usize) -> Option<String> {
        let events = self.narration_before(index);
        let mut rows: Vec<_> = events
            .iter()
            .map(|event| {
                format!(
                    "This happens: \"{}\"",
                    data::quoted(&event.text, &self.names)
                )
            })
            .collect();

        if let Some(change) = self.date_change_before(index) {
            // The change of date goes after the events that still belong to the old day.
            let new_day = self.chat.times.get(&index).map(|at| self.day_of(*at));
            let position = events.partition_point(|event| Some(self.day_of(event.at)) < new_day);
            rows.insert(position, change);
        }
        (!rows.is_empty()).then(|| format!("{NOTE_BEGINS} {}]", rows.join("\n")))
    }

    /// The texts of the narration in a history that begins with the line `first`.
    pub(super) fn narration_from(&self, first: usize) -> Vec<&String> {
        self.chat
            .narration
            .range(first..)
            .flat_map(|(index, _)| self.narration_before(*index))
            .map(|event| &event.text)
            .collect()
    }

    /// The latest narration before the line with this index, oldest first.
    fn narration_before(&self, index: usize) -> &[PromptNarration] {
        let events = self
            .chat
            .narration
            .get(&index)
            .map_or(&[][..], Vec::as_slice);
        // Count from the latest event backwards, to find the first one that no longer fits.
        let mut tokens = 0;
        let too_early = events.iter().rposition(|event| {
            tokens += LABEL_TOKENS + estimate(&event.text);
            tokens > self.limits.context_tokens_max as usize / NARRATION_SHARE
        });
        &events[too_early.map_or(0, |position| position + 1)..]
    }

    /// Tells the model from whom whispers must be kept. `None` if the prompt holds no secret.
    pub(super) fn secrecy_rule(&self) -> Option<String> {
        let others: BTreeSet<_> = self
            .chat
            .marks
            .values()
            .chain(self.chat.memories.marks.values())
            .filter(|mark| mark.is_secret)
            .flat_map(|mark| &mark.missed_by)
            .chain(&self.chat.memories.recap.secret_from)
            .collect();
        (!others.is_empty()).then(|| {
            format!(
                "What was whispered is a secret: keep it from {}.",
                listed(others)
            )
        })
    }
}

/// The words of a mark: to whom a line was whispered, or else who has missed it.
pub(super) fn wording(mark: &HearingMark) -> String {
    match &mark.whispered_to[..] {
        [] => format!("{NOT_HEARD_BY} {}", listed(&mark.missed_by)),
        to => format!("{WHISPERS_TO} {}", listed(to)),
    }
}

pub(super) fn listed<'a>(names: impl IntoIterator<Item = &'a Name>) -> String {
    let names: Vec<_> = names.into_iter().map(|name| data::name(name)).collect();
    names.join(", ")
}
