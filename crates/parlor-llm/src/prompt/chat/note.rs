//! The note after the history of a talk with people, and those of its rules that can stand in the system text instead.

use super::ChatLayout;
use crate::clean::NOTE_BEGINS;
use crate::prompt::facts::FactsElsewhere;
use crate::prompt::{TURN_TOKENS, authored, crisis, data, facts, words};
use crate::tokens::{estimate, head};
use parlor_cards::MacroValues;
use parlor_cards::lore::LorePlace;
use parlor_model::ChatTask;
use parlor_model::generation::client::ReplyForm;
use parlor_model::talks::story_date::StoryDate;
use parlor_model::talks::talk_options::ReplyLength;
use parlor_world::PromptLine;
use parlor_world::prompt::PromptPartKind;

/// Facts take at most 1/n of the context.
const FACTS_SHARE: usize = 5;
/// How much is quoted of a line to answer that is not the last one.
const ANSWERED_TOKENS_MAX: usize = 30;

/// Lore needs this heading, because the note is part of the person's turn, and lore may hold questions that seem to be
/// theirs.
const LORE_HEADING: &str = "Background, which nobody has said in this chat:";
const UNSHARED_RULE: &str =
    "Some earlier lines are not shown, because not everybody here heard them. Don't make them up.";

impl ChatLayout<'_> {
    fn facts_tokens_max(&self) -> usize {
        self.context() / FACTS_SHARE
    }

    /// The facts for the system text.
    pub(super) fn standing_facts(&self) -> Vec<String> {
        facts::standing_rows(self.prompt, &self.names, self.facts_tokens_max())
    }

    /// The facts for the note. They leave out the narration that the history already has, from the line `first` on.
    fn facts(&self, first: usize) -> Vec<String> {
        let standing = self.standing_facts();
        let elsewhere = FactsElsewhere {
            narration: self.narration_from(first),
            has_standing: !standing.is_empty(),
        };
        // Events keep half of the budget, however much the standing facts take.
        let taken = estimate(&standing.join("\n")).min(self.facts_tokens_max() / 2);
        facts::rows(
            self.prompt,
            &self.names,
            &elsewhere,
            self.facts_tokens_max() - taken,
        )
    }

    /// The tokens of the note without memories, and of the offer of actions.
    pub(super) fn note_tokens(&self) -> usize {
        let actions = self.prompt.actions().iter().map(|action| {
            format!(
                "{} {} {}",
                action.name, action.description, action.parameters
            )
        });
        self.note(Vec::new())
            .into_iter()
            .chain(actions)
            .map(|text| TURN_TOKENS + estimate(&text))
            .sum()
    }

    /// The note that follows the history, if there is anything to say.
    pub(super) fn note(&self, memories: Vec<(PromptPartKind, String)>) -> Option<String> {
        let parts: Vec<_> = self
            .note_parts(memories)
            .into_iter()
            .map(|(_, text)| text)
            .filter(|text| !text.is_empty())
            .collect();
        (!parts.is_empty()).then(|| format!("{NOTE_BEGINS} {}]", parts.join("\n")))
    }

    /// The parts of the note in their order, each with its kind. `memories` are those that change from line to line.
    pub(super) fn note_parts(
        &self,
        memories: Vec<(PromptPartKind, String)>,
    ) -> Vec<(PromptPartKind, String)> {
        let prompt = self.prompt;
        let addressee = self.addressee();

        // First what the character knows now: lore, the date, memories and facts.
        let mut parts = Vec::new();
        let lore: String = self
            .moving_lore
            .iter()
            .filter(|lore| !matches!(lore.place, LorePlace::Depth(_)))
            .map(|lore| authored::text(prompt, &lore.text) + "\n")
            .collect();
        if !lore.is_empty() {
            parts.push((PromptPartKind::Lore, format!("{LORE_HEADING}\n{lore}")));
        }
        parts.extend(self.date_change_before(prompt.memory.len()).map(situation));
        parts.extend(memories);
        for text in self.facts(self.lines_out_of_sight) {
            parts.push((PromptPartKind::Facts, text));
        }

        parts.extend(self.situation_rows(&addressee).into_iter().map(situation));

        // These instructions end the note, after the reminder.
        let mut closing = Vec::new();
        closing.extend(
            self.authors_note()
                .map(|note| (PromptPartKind::AuthorsNote, note)),
        );
        closing.extend(self.reply_direction().map(situation));
        closing.extend(crisis::rule(prompt, &addressee).map(situation));
        closing.extend(self.client.form_rule().map(situation));

        // Parlor's own reminder is in the system text already, so it alone is no reason for a note. But if there is a
        // note, the reminder is repeated in it, which keeps the model from imitating the note.
        let reminder = self.reminder();
        let has_note = !(parts.is_empty() && closing.is_empty());
        if !self.is_for_program() && (has_note || reminder != self.own_reminder()) {
            parts.push((PromptPartKind::Reminder, reminder));
        }
        parts.extend(closing);
        parts
    }

    /// What the note says about this moment: the speaker's feelings and quarrels, what to keep private, and what to
    /// answer.
    fn situation_rows(&self, addressee: &str) -> Vec<String> {
        let prompt = self.prompt;
        let mood = prompt.mood.and_then(words::mood).map(str::to_owned);
        // A model returns the kindness that it sees in the lines by itself. So it is told only about a bad bond, or
        // about one that a game has set.
        let bond = prompt
            .bond
            .filter(|bond| *bond < 0.0 || self.chat.has_fixed_trust)
            .and_then(|bond| words::bond(bond, addressee));

        let mut rows: Vec<_> = mood.into_iter().chain(bond).collect();
        rows.extend(self.later_quarrels());
        if self.chat.omits_private_lines {
            rows.push(UNSHARED_RULE.to_owned());
        }
        rows.extend(self.secrecy_rule());
        if !self.client.has_closing_instruction() {
            rows.extend(self.cue());
        }
        if self.chat.is_whisper {
            rows.push(format!("You whisper your reply to {addressee}."));
        }
        rows
    }

    /// True if the reply is data for a client, and no speech.
    fn is_for_program(&self) -> bool {
        self.prompt.form().is_some_and(ReplyForm::needs_model)
    }

    /// The sentence that states today's date. A client that sends its own conversation may have its own idea of the
    /// date, so it gets none.
    pub(super) fn today(&self) -> Option<String> {
        if self.prompt.client().is_some() {
            return None;
        }

        let now = self.prompt.at?;
        let today = match self.chat.calendar.today() {
            StoryDate::Real => self.chat.memories.day_of(now),
            StoryDate::Day(day) => *day,
            StoryDate::Words(words) => {
                return Some(format!("Today is {}.", data::quoted(words, &self.names)));
            }
            StoryDate::None => return None,
        };
        Some(today.format("Today is %A, %-d %B %Y.").to_string())
    }

    /// Parlor's own rule on style and length.
    fn own_reminder(&self) -> String {
        let speaker = &self.speaker_name;
        if self.client.has_closing_instruction() {
            // The client's instruction may ask for something else, such as the person's next line.
            String::new()
        } else if self.prompt.is_roleplay() {
            format!("Reply as {speaker}.")
        } else if self.chat.reply_length != ReplyLength::Auto {
            format!("Reply as {speaker}, in spoken words, unless you are asked for more.")
        } else {
            format!(
                "Reply as {speaker}, briefly and in spoken words, unless you are asked for more."
            )
        }
    }

    /// The reminder for the system text. It is empty if the note has other rules on style, which come with their own.
    pub(super) fn standing_reminder(&self) -> String {
        let own_reminder = self.own_reminder();
        if self.is_for_program() || self.reminder() != own_reminder {
            return String::new();
        }
        own_reminder
    }

    /// The rules on style and length. Each overrides those before it: Parlor's own, the card's closing instruction, and
    /// the length that was chosen for the talk.
    fn reminder(&self) -> String {
        let own_reminder = self.own_reminder();
        let card_instruction = self.prompt.speaker.card.as_ref().and_then(|card| {
            card.post_history_instructions(&self.prompt.macro_values(), &own_reminder)
        });
        let mut rules = match card_instruction.map(|text| authored::text(self.prompt, &text)) {
            // The card's instruction stands alone in role-play, or if it has embedded Parlor's own.
            Some(card_instruction)
                if self.prompt.is_roleplay() || card_instruction.contains(&own_reminder) =>
            {
                vec![card_instruction]
            }
            Some(card_instruction) => vec![own_reminder, card_instruction],
            None => vec![own_reminder],
        };
        rules.extend(length_rule(self.chat.reply_length).map(str::to_owned));
        rules.join("\n")
    }

    /// The note that the owner of the conversation wants kept in mind.
    fn authors_note(&self) -> Option<String> {
        let note = Some(self.chat.authors_note.trim()).filter(|note| !note.is_empty())?;
        let note = self.macros_for_people().fill("authors_note", note);
        Some(format!(
            "On style, length and date, the author's note overrides all of the above.\nAuthor's note: {}",
            authored::text(self.prompt, &note)
        ))
    }

    /// The instruction for this one version of an answer. Only a rule about real danger comes after it.
    fn reply_direction(&self) -> Option<String> {
        let instruction = self
            .macros_for_people()
            .fill("instruction", self.chat.instruction.as_ref()?);
        Some(format!(
            "For this reply, follow this direction before any other on style or length, and don't mention it: {}",
            authored::text(self.prompt, &instruction)
        ))
    }

    /// The macros for texts that people have written. They can't quote the card or read a hidden value, because people
    /// can see their own texts in a prompt even if they may not read the card.
    fn macros_for_people(&self) -> MacroValues {
        let mut macros = MacroValues {
            shared: None,
            ..self.prompt.macro_values()
        };
        let values = self.prompt.plot.iter().map(|plot| &plot.values);
        for (name, value) in
            values.flat_map(|values| values.rules.visible_values(values.known.clone()))
        {
            macros.shared_mut().fix_variable(name, value.to_string());
        }
        macros
    }

    /// Says which line to answer, when others have been said since.
    fn cue_for_earlier_line(&self) -> Option<String> {
        let line = self.prompt.line_to_answer()?;
        let words = data::quoted(&line.text, &self.names);
        let start = head(&words, ANSWERED_TOKENS_MAX);
        let more = if start.len() < words.len() { "…" } else { "" };
        Some(format!(
            "It is your turn to answer {}, who said \"{start}{more}\" You have also heard the lines since then: don't repeat them.",
            data::name(&line.from)
        ))
    }

    /// Says what to answer, unless that is simply the last line.
    fn cue(&self) -> Option<String> {
        let addressee = self.addressee();
        if let Some(event) = self.prompt.event() {
            let event = data::quoted(event, &self.names);
            return Some(format!("This has just happened: \"{event}\" React to it."));
        }

        let last = self.prompt.memory.last();
        match &self.chat.task {
            ChatTask::CheckIn(reason) => {
                let reason = data::quoted(reason, &self.names);
                Some(format!(
                    "Some time has passed, and now you write to {addressee} first. They have asked for it: \"{reason}\""
                ))
            }
            ChatTask::Welcome => Some(format!(
                "You notice that {addressee} has just joined you. Greet them in one or two sentences, and draw them in."
            )),
            // Having the model repeat the last word is the only way to tell whether the reply stopped inside that word.
            ChatTask::Continue if last.is_some_and(stops_at_word) => Some(
                "Go on with your last reply. Begin with its last word, written in full, and repeat nothing else."
                    .to_owned(),
            ),
            ChatTask::Continue => Some(
                "Go on with your last reply from where it stopped. Repeat none of it.".to_owned(),
            ),
            ChatTask::Answer if last.is_none() => Some("You begin.".to_owned()),
            ChatTask::Answer if self.chat.answered_index.is_some() => self.cue_for_earlier_line(),
            ChatTask::Answer if last.is_some_and(|line| line.from == self.prompt.speaker.name) => Some("Go on.".to_owned()),
            ChatTask::Answer if last.is_some_and(|line| self.prompt.to.contains(&line.from)) => None,
            ChatTask::Answer => (self.prompt.present.len() > 2).then(|| format!("You talk to {addressee}.")),
        }
    }
}

fn situation(text: String) -> (PromptPartKind, String) {
    (PromptPartKind::Situation, text)
}

fn stops_at_word(line: &PromptLine) -> bool {
    line.text.ends_with(char::is_alphabetic)
}

fn length_rule(length: ReplyLength) -> Option<&'static str> {
    match length {
        ReplyLength::Auto => None,
        ReplyLength::Short => Some("Keep this reply short: one to three sentences."),
        ReplyLength::Medium => Some("Make this reply one or two paragraphs long, about 100 words."),
        ReplyLength::Long => Some("Make this reply long: several paragraphs, about 300 words."),
    }
}
