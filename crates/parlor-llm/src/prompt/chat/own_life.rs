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

/// With a local model, what was witnessed fills the system text only up to this size. It gets at least the second number
/// of tokens.
const LOCAL_FILLED_SYSTEM_TOKENS: usize = 960;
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
        // Their usual order changes with every new insult.
        earlier.sort_by_key(|grudge| Reverse(grudge.cause.created_at));
        quarrels::described(earlier, self.prompt, &self.names, self.chat.resumed_at)
    }

    /// The quarrels that have begun since, with somebody who is present or whom the line names.
    pub(super) fn later_quarrels(&self) -> Vec<String> {
        let others: Vec<_> = self
            .chat
            .named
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

    /// What the character has witnessed, and its mood: the text that ends the system text before the memories, and the parts for the note.
    /// The former has only what came before the talk was resumed, so that it stays the same while the world goes on.
    pub(super) fn witnessed(&self) -> (String, Vec<String>) {
        let all = &self.chat.witnessed.experiences;
        let since = all.partition_point(|experience| Some(experience.at) > self.chat.resumed_at);
        let share = self.memory_share() / 4;

        let system = self.context() - self.budget.beside_card;
        let filled = match self.limits.is_local {
            true => LOCAL_FILLED_SYSTEM_TOKENS,
            false => filled_tokens_max(self.limits),
        };
        let budget = filled
            .saturating_sub(system)
            .max(WITNESSED_TOKENS_MIN)
            .min(2 * share);
        let standing = self
            .witnessed_format(WITNESSED_TITLE, self.chat.resumed_at)
            .fit(since..all.len(), budget);

        let note = self.witnessed_note(since..since + standing.count, share);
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
        let named = &self.chat.named;
        let is_remark = named.is_empty() && !self.is_asked();
        if self.prompt.is_gentle() || is_remark && self.limits.caches_one_prompt {
            return Vec::new();
        }

        let all = &self.chat.witnessed.experiences;
        let since = 0..standing.start;
        let with_named = since
            .clone()
            .chain(standing.end..all.len())
            .filter(|index| all[*index].others.iter().any(|name| named.contains(name)));
        let wanted = relevant(&self.chat.witnessed, standing)
            .into_iter()
            .chain(with_named)
            .chain(since);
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
            // A story with its own date gets no figure.
            now: now.filter(|_| *self.chat.calendar.today() == StoryDate::Real),
        }
    }

    fn speaker_and_words(&self, line: &PromptLine) -> (String, String) {
        let who = match line.from == self.prompt.speaker.name {
            true => "you".to_owned(),
            false => self.called(&line.from),
        };
        let words = data::quoted(&line.text, &self.names);
        (who, head(&words, LINE_TOKENS_MAX).to_owned())
    }

    /// How long before `now` something was said. A story with its own date gets no figure.
    fn when(&self, at: DateTime<Utc>, now: Option<DateTime<Utc>>) -> String {
        now.filter(|_| *self.chat.calendar.today() == StoryDate::Real)
            .map(|now| words::ago(at, now))
            .filter(|ago| ago != words::JUST_NOW)
            .unwrap_or_else(|| "earlier".to_owned())
    }
}

fn whereabouts(known: &PromptWhereabouts) -> String {
    match known {
        PromptWhereabouts::At(place) => format!("You are at {} now.", data::line(place)),
        PromptWhereabouts::OnTheWayTo(place) => {
            format!("You are on your way to {} now.", data::line(place))
        }
    }
}
