//! What a character remembers of its world's own life in a talk with people.

use super::ChatLayout;
use crate::prompt::witnessed::{WitnessedFormat, relevant};
use crate::prompt::{data, filled_tokens_max, quarrels, words};
use crate::tokens::{estimate, head};
use chrono::{DateTime, Utc};
use parlor_model::conversations::quarrel::Grudge;
use parlor_model::talks::story_date::StoryDate;
use parlor_world::PromptLine;
use parlor_world::prompt::PromptWhereabouts;
use std::cmp::Reverse;
use std::ops::Range;

/// Token limit for one remembered line.
const LINE_TOKENS_MAX: usize = 80;

/// With a local model, what was witnessed fills the system text only up to this size.
const LOCAL_FILLED_SYSTEM_TOKENS: usize = 960;
/// What was witnessed gets this many tokens even if the system text is full.
const WITNESSED_TOKENS_MIN: usize = 200;
/// Token limit for what was witnessed in the note, which is never cached.
const MEANWHILE_TOKENS_MAX: usize = 500;

const WITNESSED_TITLE: &str =
    "What you have witnessed outside this chat, oldest first. Bring it up only where it fits:";
const MEANWHILE_TITLE: &str =
    "You have witnessed this too, outside this chat. Bring it up only where it fits:";

impl ChatLayout<'_> {
    /// Formats the lines that the person's words have reminded the character of.
    pub(super) fn recollections(&self) -> Vec<String> {
        // In a session, these share the memories' space with what is remembered of the person.
        let mut budget = self.memory_share() / if self.chat.in_session { 3 } else { 1 };
        self.prompt
            .recalled
            .iter()
            .filter_map(|recalled| {
                let (who, words) = self.speaker_and_words(&recalled.line);
                let part = format!(
                    "You remember that {who} said {}: \"{words}\"",
                    self.when(recalled.at, self.prompt.at)
                );
                budget = budget.checked_sub(estimate(&part) + 1)?;
                Some(part)
            })
            .collect()
    }

    /// The quarrels from before the talk was resumed, for the system text.
    pub(super) fn earlier_quarrels(&self) -> Vec<String> {
        let mut earlier: Vec<_> = self
            .prompt
            .quarrels
            .grudges
            .iter()
            .filter(|grudge| self.is_earlier(grudge))
            .collect();
        // They are sorted by their cause, because their usual order changes with every new insult, which would empty
        // the cache.
        earlier.sort_by_key(|grudge| Reverse(grudge.cause.created_at));
        quarrels::described(earlier, self.prompt, &self.names, self.chat.resumed_at)
    }

    /// The quarrels that have begun since, with somebody who is present or whom the line names.
    pub(super) fn later_quarrels(&self) -> Vec<String> {
        let others: Vec<_> = self
            .chat
            .named_characters
            .iter()
            .chain(&self.prompt.present)
            .filter(|name| **name != self.prompt.speaker.name)
            .collect();
        let later = self.prompt.quarrels.grudges.iter().filter(|grudge| {
            !self.is_earlier(grudge) && others.iter().any(|name| grudge.involves(name))
        });
        quarrels::described(later, self.prompt, &self.names, self.prompt.at)
    }

    fn is_earlier(&self, grudge: &Grudge) -> bool {
        self.chat
            .resumed_at
            .is_none_or(|at| grudge.cause.created_at <= at)
    }

    /// What the character has witnessed, and its mood. Returns the text for the system text and the parts for the note.
    /// The system text has only what came before the talk was resumed, so that it stays the same while the world goes
    /// on.
    pub(super) fn witnessed(&self) -> (String, Vec<String>) {
        let experiences = &self.chat.witnessed.experiences;
        // The experiences are newest first, so those since the talk was resumed are at the front.
        let recent_count =
            experiences.partition_point(|experience| Some(experience.at) > self.chat.resumed_at);
        let share = self.memory_share() / 4;

        // The experiences fill the system text up to a target size, within a lower and an upper limit.
        let system_tokens = self.context() - self.budget.beside_card;
        let target_tokens = if self.limits.is_local {
            LOCAL_FILLED_SYSTEM_TOKENS
        } else {
            filled_tokens_max(self.limits)
        };
        let budget = target_tokens
            .saturating_sub(system_tokens)
            .max(WITNESSED_TOKENS_MIN)
            .min(2 * share);
        let standing = self
            .witnessed_format(WITNESSED_TITLE, self.chat.resumed_at)
            .fit(recent_count..experiences.len(), budget);

        let note = self.witnessed_note(recent_count..recent_count + standing.count, share);
        let mood = self.chat.companion_mood.and_then(words::companion_mood);
        let text = [standing.text.as_str(), mood.unwrap_or_default()]
            .into_iter()
            .filter(|part| !part.is_empty())
            .flat_map(|part| ["\n\n", part])
            .collect();
        (text, note)
    }

    /// What the line's words and names bring back, what else has happened since the talk was resumed, and where the character
    /// is. `standing` are the experiences in the system text. A model that caches only one prompt would read the note for every
    /// line, so it gets none for a mere remark.
    fn witnessed_note(&self, standing: Range<usize>, share: usize) -> Vec<String> {
        let named = &self.chat.named_characters;
        let is_remark = named.is_empty() && !self.is_question();
        if self.prompt.is_gentle() || (is_remark && self.limits.caches_one_prompt) {
            return Vec::new();
        }

        let experiences = &self.chat.witnessed.experiences;
        let recent = 0..standing.start;
        let with_named = recent
            .clone()
            .chain(standing.end..experiences.len())
            .filter(|index| {
                experiences[*index]
                    .others
                    .iter()
                    .any(|name| named.contains(name))
            });
        let wanted = relevant(&self.chat.witnessed, standing)
            .into_iter()
            .chain(with_named)
            .chain(recent);
        let meanwhile = self
            .witnessed_format(MEANWHILE_TITLE, self.prompt.at)
            .fit(wanted, share.min(MEANWHILE_TOKENS_MAX));

        let mut parts = Vec::from_iter(self.chat.whereabouts.as_ref().map(whereabouts));
        if meanwhile.count > 0 {
            parts.insert(0, meanwhile.text);
        }
        parts
    }

    fn witnessed_format(
        &self,
        title: &'static str,
        now: Option<DateTime<Utc>>,
    ) -> WitnessedFormat<'_> {
        WitnessedFormat {
            prompt: self.prompt,
            names: &self.names,
            witnessed: &self.chat.witnessed,
            title,
            now: self.if_real_time(now),
        }
    }

    fn speaker_and_words(&self, line: &PromptLine) -> (String, String) {
        let who = if line.from == self.prompt.speaker.name {
            "you".to_owned()
        } else {
            self.display_name(&line.from)
        };
        let words = data::quoted(&line.text, &self.names);
        (who, head(&words, LINE_TOKENS_MAX).to_owned())
    }

    /// Returns `now` unless the story has a date of its own. Real ages, such as "3 days ago", would contradict that
    /// date.
    fn if_real_time(&self, now: Option<DateTime<Utc>>) -> Option<DateTime<Utc>> {
        if *self.chat.calendar.today() == StoryDate::Real {
            now
        } else {
            None
        }
    }

    /// How long before `now` something was said, or just "earlier".
    fn when(&self, at: DateTime<Utc>, now: Option<DateTime<Utc>>) -> String {
        self.if_real_time(now)
            .map(|now| words::ago(at, now))
            .filter(|ago| ago != words::JUST_NOW)
            .unwrap_or_else(|| "earlier".to_owned())
    }
}

fn whereabouts(whereabouts: &PromptWhereabouts) -> String {
    match whereabouts {
        PromptWhereabouts::At(place) => format!("You are at {} now.", data::line(place)),
        PromptWhereabouts::OnTheWayTo(place) => {
            format!("You are on your way to {} now.", data::line(place))
        }
    }
}
