//! What a character remembers of its world's own conversations in a talk with people.

use super::ChatLayout;
use crate::prompt::{data, quarrels, words};
use crate::tokens::{estimate, head};
use chrono::{DateTime, Utc};
use parlor_model::conversations::quarrel::Grudge;
use parlor_model::talks::story_date::StoryDate;
use parlor_world::PromptLine;
use parlor_world::prompt::PromptConversation;
use std::cmp::Reverse;

/// Token limit for one remembered line.
const LINE_TOKENS_MAX: usize = 80;

/// The latest conversations fill the system text up to this size, but get at least the second number of tokens.
const FILLED_SYSTEM_TOKENS: usize = 960;
const CONVERSATIONS_TOKENS_MIN: usize = 200;

impl ChatLayout<'_> {
    /// Formats the lines that the person's words have reminded the character of.
    pub(super) fn recollections(&self) -> Vec<String> {
        let mut room = self.memory_share() / if self.chat.in_session { 3 } else { 1 };
        let fitting = self.prompt.recalled.iter().filter_map(|recalled| {
            let (who, words) = self.speaker_and_words(&recalled.line);
            let part = format!(
                "You remember that {who} said {}: \"{words}\"",
                self.when(recalled.at, self.prompt.at)
            );
            room = room.checked_sub(estimate(&part) + 1)?;
            Some(part)
        });
        fitting.collect()
    }

    /// The quarrels from before the talk was resumed, for the system text.
    pub(super) fn earlier_quarrels(&self) -> Vec<String> {
        let grudges = self.prompt.quarrels.grudges.iter();
        let mut earlier: Vec<_> = grudges.filter(|grudge| self.is_earlier(grudge)).collect();
        // Their usual order changes with every new insult.
        earlier.sort_by_key(|grudge| Reverse(grudge.cause.created_at));
        quarrels::described(earlier, self.prompt, &self.names, self.chat.resumed_at)
    }

    /// The quarrels that have begun since, with somebody who is present or whom the line names.
    pub(super) fn later_quarrels(&self) -> Vec<String> {
        let named = self
            .chat
            .named_conversations
            .iter()
            .flat_map(|one| &one.others);
        let others: Vec<_> = named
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

    /// The end of the system text before the memories, with the character's latest conversations. Empty if there are none.
    pub(super) fn latest_conversations(&self) -> String {
        let system = self.context() - self.budget.beside_card;
        let room = FILLED_SYSTEM_TOKENS
            .saturating_sub(system)
            .max(CONVERSATIONS_TOKENS_MIN);
        self.conversations_within(&self.chat.latest_conversations, room)
            .iter()
            .flat_map(|text| ["\n\n", text])
            .collect()
    }

    /// Formats the conversations with those whom the line names, unless the system text has them whole.
    pub(super) fn named_conversations(&self) -> Vec<String> {
        let standing = self.latest_conversations();
        let mut named = self.conversations_within(&self.chat.named_conversations, usize::MAX);
        named.retain(|text| !standing.contains(text));
        named
    }

    /// The conversations share `room`, and at most two thirds of the room for memories. Each leaves a third of what it finds
    /// to those after it, and loses its oldest lines first.
    fn conversations_within(
        &self,
        conversations: &[PromptConversation],
        room: usize,
    ) -> Vec<String> {
        let mut room = room.min(self.memory_share() * 2 / 3);
        let fitting = (1..)
            .zip(conversations)
            .filter_map(|(number, conversation)| {
                let share = if number < conversations.len() {
                    room * 2 / 3
                } else {
                    room
                };
                let text = self.conversation_within(conversation, share)?;
                room = room.saturating_sub(estimate(&text));
                Some(text)
            });
        fitting.collect()
    }

    fn conversation_within(
        &self,
        conversation: &PromptConversation,
        room: usize,
    ) -> Option<String> {
        let others: Vec<_> = conversation
            .others
            .iter()
            .map(|name| data::name(name))
            .collect();
        let verb = if others.len() > 1 {
            "overheard"
        } else {
            "talked with"
        };
        let heading = format!(
            "You {verb} {} {}, outside this chat. Bring it up only where it fits. The last that you heard:",
            words::list(&others),
            self.when(conversation.lines.last()?.at, self.chat.resumed_at)
        );
        let mut left = room.checked_sub(estimate(&heading) + 1)?;

        let latest = conversation.lines.iter().rev().map_while(|said| {
            let (who, words) = self.speaker_and_words(&said.line);
            let row = format!("- {who} said \"{words}\"");
            left = left.checked_sub(estimate(&row) + 1)?;
            Some(row)
        });
        let mut rows: Vec<_> = latest.collect();
        if rows.is_empty() {
            return None;
        }

        rows.push(heading);
        rows.reverse();
        Some(rows.join("\n"))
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
        let now = now.filter(|_| *self.chat.calendar.today() == StoryDate::Real);
        let ago = now.map(|now| words::ago(at, now));
        let ago = ago.filter(|ago| ago != words::JUST_NOW);
        ago.unwrap_or_else(|| "earlier".to_owned())
    }
}
