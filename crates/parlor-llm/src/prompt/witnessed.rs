//! Formats what a character has witnessed of its world's own life, for a prompt among characters or with people.

use super::data::{self, SpeakerNames};
use super::words;
use crate::tokens::{estimate, head};
use chrono::{DateTime, Utc};
use parlor_model::Name;
use parlor_world::Prompt;
use parlor_world::prompt::{ExperienceKind, PromptExperience, PromptWitnessed};
use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// Token limit for one line or scene.
const ROW_TOKENS_MAX: usize = 160;
/// How many lines and scenes are brought back by their words.
const MATCHES_MAX: usize = 3;

/// Lines and scenes under a title, grouped by their conversations.
#[derive(Default)]
pub(super) struct WitnessedText {
    /// Empty if nothing fits.
    pub(super) text: String,
    /// How many of the lines and scenes it has.
    pub(super) count: usize,
}

pub(super) struct WitnessedFormat<'a> {
    pub(super) prompt: &'a Prompt,
    pub(super) names: &'a SpeakerNames,
    pub(super) witnessed: &'a PromptWitnessed,
    pub(super) title: &'a str,
    /// The time from which ages are counted. Without it, the text gives none.
    pub(super) now: Option<DateTime<Utc>>,
}

impl WitnessedFormat<'_> {
    /// Takes the experiences with these indexes for as long as they fit, and lists them oldest first. An index may be repeated.
    pub(super) fn fit(
        &self,
        wanted: impl IntoIterator<Item = usize>,
        tokens_max: usize,
    ) -> WitnessedText {
        let experiences = &self.witnessed.experiences;
        let mut taken = BTreeMap::new();
        let mut occasions = BTreeSet::new();
        let mut tokens = estimate(self.title) + 1;
        for index in wanted {
            let Entry::Vacant(slot) = taken.entry(index) else {
                continue;
            };
            let row = self.row(&experiences[index]);
            tokens += estimate(&row) + 1;
            // The first row of a conversation also pays for its heading.
            if occasions.insert(experiences[index].occasion) {
                tokens += estimate(&self.heading(&experiences[index]));
            }
            if tokens > tokens_max {
                break;
            }
            slot.insert(row);
        }

        WitnessedText {
            count: taken.len(),
            text: self.list(taken),
        }
    }

    /// Lists rows, given by their indexes, under the headings of their conversations.
    fn list(&self, rows: BTreeMap<usize, String>) -> String {
        if rows.is_empty() {
            return String::new();
        }

        // Both the groups and their rows are newest first.
        let mut groups: Vec<(&PromptExperience, Vec<String>)> = Vec::new();
        for (index, row) in rows {
            let experience = &self.witnessed.experiences[index];
            match groups
                .iter_mut()
                .find(|(latest, _)| latest.occasion == experience.occasion)
            {
                Some((_, rows)) => rows.push(row),
                None => groups.push((experience, vec![row])),
            }
        }

        let mut lines = vec![self.title.to_owned()];
        for (latest, rows) in groups.into_iter().rev() {
            lines.push(self.heading(latest));
            lines.extend(rows.into_iter().rev());
        }
        lines.join("\n")
    }

    fn heading(&self, latest: &PromptExperience) -> String {
        let when = self
            .now
            .map_or_else(|| "earlier".to_owned(), |now| words::ago(latest.at, now));
        let others: Vec<_> = latest.others.iter().map(|name| data::name(name)).collect();
        let others = words::list(&others);
        match &latest.kind {
            ExperienceKind::Exchanged { .. } | ExperienceKind::Outcome => {
                format!("You talked with {others} {when}:")
            }
            ExperienceKind::Overheard { .. } => format!("You overheard {others} {when}:"),
            ExperienceKind::Scene { place } => format!("You were at {} {when}:", data::line(place)),
        }
    }

    fn row(&self, experience: &PromptExperience) -> String {
        let words = data::quoted(head(&experience.text, ROW_TOKENS_MAX), self.names);
        match &experience.kind {
            ExperienceKind::Exchanged { from } | ExperienceKind::Overheard { from } => {
                format!("- {} said \"{words}\"", self.speaker(from))
            }
            ExperienceKind::Outcome => format!("- {words}"),
            ExperienceKind::Scene { .. } => format!("- This happened: \"{words}\""),
        }
    }

    fn speaker(&self, name: &Name) -> String {
        if *name == self.prompt.speaker.name {
            "you".to_owned()
        } else {
            data::name(name)
        }
    }
}

/// The indexes of the best matches that are not `shown` already. Each is followed by the next line of its conversation, because
/// an answer seldom repeats the words of its question.
pub(super) fn relevant(witnessed: &PromptWitnessed, shown: Range<usize>) -> Vec<usize> {
    let experiences = &witnessed.experiences;
    witnessed
        .relevant
        .iter()
        .filter(|index| !shown.contains(index))
        .take(MATCHES_MAX)
        .flat_map(|&index| {
            // The experiences are newest first, so the next line has a smaller index.
            let answer = experiences[..index]
                .iter()
                .rposition(|later| later.occasion == experiences[index].occasion);
            std::iter::once(index).chain(answer)
        })
        .filter(|index| !shown.contains(index))
        .collect()
}
