//! What a character is reminded of in a talk with people: its memories, and the note after the history.

use super::ChatLayout;
use crate::llm::clean::NOTE_BEGINS;
use crate::llm::prompt::{SUMMARY_TOKENS_MAX, TURN_TOKENS, crisis, data, words};
use crate::llm::tokens::{estimate, head};
use parlor_model::card::MacroValues;
use parlor_model::card::lore::LorePlace;
use parlor_model::client::ReplyForm;
use parlor_model::nameless::NAMELESS;
use parlor_model::{ChatTask, PromptLine, Recollection};

/// Token limit for one remembered line.
const REMEMBERED_TOKENS_MAX: usize = 80;

impl ChatLayout<'_> {
    /// The summary and the person's earlier lines, in at most two thirds of the memory budget.
    pub(super) fn memories(&self) -> String {
        let (whom, room) = (self.whom(), self.memory_tokens * 2 / 3);
        let summary = data::noted(&self.chat.summary, &self.names);
        // If nothing else is remembered, the summary is text that the person wrote themselves.
        let summary_max = if self.chat.disclosures.is_empty() {
            room
        } else {
            SUMMARY_TOKENS_MAX.max(room / 2).min(room)
        };
        let summary = head(&summary, summary_max);
        let mut text = String::new();
        if !summary.is_empty() {
            text = format!("\n\nWhat you remember of {whom}:\n{summary}");
        }
        let mut disclosures = self.fitting(
            &self.chat.disclosures,
            room.saturating_sub(estimate(summary)),
        );
        disclosures.sort_by_key(|(disclosures, _)| disclosures.at);
        if !disclosures.is_empty() {
            text += &format!("\n\nWhat {whom} told you earlier:");
        }
        for (_, words) in disclosures {
            text += &format!("\n- \"{words}\"");
        }
        text
    }

    /// The lines that fit in `room`, in order, each with its sanitized text.
    fn fitting<'r>(
        &self,
        lines: impl IntoIterator<Item = &'r Recollection>,
        mut room: usize,
    ) -> Vec<(&'r Recollection, String)> {
        let fitting = lines.into_iter().filter_map(|one| {
            let words = data::quoted(&one.line.text, &self.names);
            let words = head(&words, REMEMBERED_TOKENS_MAX).to_owned();
            room = room.checked_sub(2 * TURN_TOKENS + estimate(&words))?;
            Some((one, words))
        });
        fitting.collect()
    }

    /// The note that follows the history.
    pub(super) fn note(&mut self, memories: &str, cue: Option<String>) -> String {
        let (prompt, whom) = (self.prompt, self.whom());
        let lore = self.moving_lore.iter();
        let lore = lore.filter(|lore| !matches!(lore.place, LorePlace::Depth(_)));
        let mut parts: Vec<_> = lore
            .map(|lore| data::noted(&lore.text, &self.names))
            .collect();
        let room = self.memory_tokens.saturating_sub(estimate(memories));
        let recalled = self.fitting(&prompt.recalled, room.max(self.memory_tokens / 3));
        self.report.recalled_dropped = prompt.recalled.len() - recalled.len();
        for (recalled, words) in recalled {
            let who = match recalled.line.from.as_str() {
                name if name == prompt.speaker.name.as_str() => "you".to_owned(),
                NAMELESS => whom.clone(),
                name => data::name(name),
            };
            let ago = prompt.at.map(|now| words::ago(recalled.at, now));
            let ago = ago.filter(|ago| ago != words::JUST_NOW);
            let ago = ago.unwrap_or_else(|| "earlier".to_owned());
            parts.push(format!("You remember that {who} said {ago}: \"{words}\""));
        }
        parts.extend(prompt.mood.and_then(words::mood).map(str::to_owned));
        parts.extend(prompt.bond.and_then(|bond| words::bond(bond, &whom)));
        parts.extend(self.authors_note());
        parts.extend(cue);
        if !prompt.form().is_some_and(ReplyForm::needs_model) {
            parts.push(self.reminder());
        }
        parts.extend(crisis::rule(prompt, &whom));
        parts.extend(self.client.form_rule());
        format!("{NOTE_BEGINS} {}]", parts.join("\n"))
    }

    /// What the owner of the talk wants kept in mind. It stands near the end, where models heed it most.
    pub(super) fn authors_note(&self) -> Option<String> {
        let note = Some(self.chat.authors_note.trim()).filter(|note| !note.is_empty())?;
        let note = MacroValues::of(self.prompt).fill("authors_note", note);
        Some(format!(
            "Author's note: {}",
            data::noted(&note, &self.names)
        ))
    }

    /// The instruction that asks for a line when the person has not just spoken.
    pub(super) fn cue(&self) -> Option<String> {
        let whom = self.whom();
        let last = self.prompt.memory.last();
        match &self.chat.task {
            ChatTask::CheckIn(reason) => {
                let reason = data::quoted(reason, &self.names);
                Some(format!(
                    "Some time has passed, and now you write to {whom} first. They have asked for it: \"{reason}\""
                ))
            }
            // Only the last word, written again, shows whether the reply stopped inside it.
            ChatTask::Continue if last.is_some_and(stops_at_word) => Some(
                "Go on with your last reply. Begin with its last word, written in full, and repeat nothing else."
                    .to_owned(),
            ),
            ChatTask::Continue => Some(
                "Go on with your last reply from where it stopped. Repeat none of it.".to_owned(),
            ),
            ChatTask::Answer if last.is_none() => Some("You begin.".to_owned()),
            ChatTask::Answer => last
                .filter(|line| line.from == self.prompt.speaker.name)
                .map(|_| "Go on.".to_owned()),
        }
    }
}

fn stops_at_word(line: &PromptLine) -> bool {
    line.text.ends_with(char::is_alphabetic)
}
