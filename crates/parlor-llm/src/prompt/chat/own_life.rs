//! What a character remembers of its world's own conversations in a talk with people.

use super::ChatLayout;
use crate::prompt::{data, words};
use crate::tokens::{estimate, head};
use chrono::{DateTime, Utc};
use parlor_model::talks::story_date::StoryDate;
use parlor_world::PromptLine;
use parlor_world::prompt::PromptConversation;

/// Token limit for one remembered line.
const LINE_TOKENS_MAX: usize = 80;

impl ChatLayout<'_> {
    /// Formats the lines that the person's words have reminded the character of.
    pub(super) fn recollections(&self) -> Vec<String> {
        let mut room = self.memory_share() / if self.chat.in_session { 3 } else { 1 };
        let fitting = self.prompt.recalled.iter().filter_map(|recalled| {
            let (who, words) = self.speaker_and_words(&recalled.line);
            let part = format!(
                "You remember that {who} said {}: \"{words}\"",
                self.when(recalled.at)
            );
            room = room.checked_sub(estimate(&part) + 1)?;
            Some(part)
        });
        fitting.collect()
    }

    /// Formats the character's latest conversations. They share two thirds of the room for memories. Each leaves a third of
    /// what it finds to those after it, and loses its oldest lines first.
    pub(super) fn latest_conversations(&self) -> Vec<String> {
        let mut room = self.memory_share() * 2 / 3;
        let conversations = &self.chat.latest_conversations;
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
            self.when(conversation.lines.last()?.at)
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

    /// How long ago something was said. A story with its own date gets no figure.
    fn when(&self, at: DateTime<Utc>) -> String {
        let now = self
            .prompt
            .at
            .filter(|_| *self.chat.calendar.today() == StoryDate::Real);
        let ago = now.map(|now| words::ago(at, now));
        let ago = ago.filter(|ago| ago != words::JUST_NOW);
        ago.unwrap_or_else(|| "earlier".to_owned())
    }
}
