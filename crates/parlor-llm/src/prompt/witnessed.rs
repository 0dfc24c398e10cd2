//! Formats what a character has witnessed of its world's own life, for a prompt among characters or with people.

use super::data::{self, SpeakerNames};
use super::words;
use crate::tokens::{estimate, head};
use chrono::{DateTime, Utc};
use parlor_model::Name;
use parlor_world::Prompt;
use parlor_world::prompt::{ExperienceKind, PromptExperience};

/// Token limit for one line or scene.
const ROW_TOKENS_MAX: usize = 160;

/// Lines and scenes under a title, grouped by their conversations.
#[derive(Default)]
pub(super) struct WitnessedText {
    /// Empty if nothing fits.
    pub(super) text: String,
    /// How many of the lines and scenes it has.
    pub(super) count: usize,
}

/// One conversation or scene.
struct WitnessedGroup<'a> {
    latest: &'a PromptExperience,
    heading: String,
    /// Newest first.
    rows: Vec<String>,
}

pub(super) struct WitnessedFormat<'a> {
    pub(super) prompt: &'a Prompt,
    pub(super) names: &'a SpeakerNames,
    pub(super) title: &'a str,
    /// The time from which ages are counted. Without it, the text gives none.
    pub(super) now: Option<DateTime<Utc>>,
}

impl WitnessedFormat<'_> {
    /// Takes `experiences` for as long as they fit, and lists them oldest first.
    pub(super) fn fit<'e>(
        &self,
        experiences: impl IntoIterator<Item = &'e PromptExperience>,
        tokens_max: usize,
    ) -> WitnessedText {
        let mut groups: Vec<WitnessedGroup<'_>> = Vec::new();
        let mut tokens = estimate(self.title) + 1;
        for one in experiences {
            let row = self.row(one);
            let known = groups
                .iter()
                .position(|group| group.latest.occasion == one.occasion);
            let heading = known.map_or_else(|| self.heading(one), |_| String::new());
            tokens += estimate(&heading) + estimate(&row) + 1;
            if tokens > tokens_max {
                break;
            }

            match known {
                Some(index) => groups[index].rows.push(row),
                None => groups.push(WitnessedGroup {
                    latest: one,
                    heading,
                    rows: vec![row],
                }),
            }
        }
        if groups.is_empty() {
            return WitnessedText::default();
        }

        // Reversing first keeps the order of those that have the same time.
        groups.reverse();
        groups.sort_by_key(|group| group.latest.at);
        let mut lines = vec![self.title];
        for group in &groups {
            lines.push(&group.heading);
            lines.extend(group.rows.iter().rev().map(String::as_str));
        }
        WitnessedText {
            text: lines.join("\n"),
            count: groups.iter().map(|group| group.rows.len()).sum(),
        }
    }

    fn heading(&self, latest: &PromptExperience) -> String {
        let when = self
            .now
            .map_or_else(|| "earlier".to_owned(), |now| words::ago(latest.at, now));
        let others: Vec<_> = latest.others.iter().map(|name| data::name(name)).collect();
        let others = words::list(&others);
        match &latest.kind {
            ExperienceKind::Exchanged { .. } => format!("You talked with {others} {when}:"),
            ExperienceKind::Overheard { .. } => format!("You overheard {others} {when}:"),
            ExperienceKind::Scene { place } => format!("You were at {} {when}:", data::line(place)),
        }
    }

    fn row(&self, one: &PromptExperience) -> String {
        let words = data::quoted(head(&one.text, ROW_TOKENS_MAX), self.names);
        match &one.kind {
            ExperienceKind::Exchanged { from } | ExperienceKind::Overheard { from } => {
                format!("- {} said \"{words}\"", self.speaker(from))
            }
            ExperienceKind::Scene { .. } => format!("- This happened: \"{words}\""),
        }
    }

    fn speaker(&self, name: &Name) -> String {
        match *name == self.prompt.speaker.name {
            true => "you".to_owned(),
            false => data::name(name),
        }
    }
}
