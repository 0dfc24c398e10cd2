//! Builds the prompt for talking to a person: the card as its author intended it, and few rules.
//!
//! ```text
//! system   who talks, the card, personas, the scenario, examples, facts,        change rarely
//!          the date, the style, memories and the story so far
//! turns    the greeting and the latest lines                                    grow, and are dropped in blocks
//! note     lore, relevant older lines, values, a bad mood, the author's rules   different every time
//! ```
//!
//! A model reads again whatever follows the first change in its prompt. So everything that changes from line to line comes
//! after the history, and small talk has no note at all. [`budget`] says how much of the context each part gets.

mod budget;
mod copied;
mod days;
mod marks;
mod memories;
mod note;
mod outline;
mod own_life;
mod personas;
mod recap;
mod trimming;

pub(crate) use self::copied::marks_of;

use self::budget::PromptBudget;
use super::card::SpeakerTexts;
use super::client::ClientLayout;
use super::data::{self, SpeakerNames};
use super::{
    FittedRequest, PromptLimits, PromptSize, TURN_TOKENS, add_lore, append, authored, crisis,
    fitting_lore, labelled, shaped, system, with_depth, words,
};
use crate::model::{CacheMark, PromptTurn, TurnRole};
use crate::tokens::{estimate, head};
use parlor_cards::lore::{Lore, LorePlace};
use parlor_crisis::Crisis;
use parlor_model::text::likeness::COLONS;
use parlor_model::text::nameless::NAMELESS;
use parlor_world::prompt::PromptPartKind;
use parlor_world::{ChatPrompt, Prompt, PromptLine};
use std::borrow::Cow;

/// The parts of a prompt, and the token budget of each.
pub(crate) struct ChatLayout<'a> {
    prompt: &'a Prompt,
    chat: Cow<'a, ChatPrompt>,
    client: ClientLayout<'a>,
    limits: &'a PromptLimits,
    names: SpeakerNames,
    /// The speaker's name, as it is written in the prompt.
    speaker_name: String,
    /// More than two speakers take or took part, so lines need name labels.
    is_group: bool,
    texts: SpeakerTexts,
    /// What the character's scripted answers say about their life, as far as it fits.
    life: String,
    /// Lore that is not in every prompt, or that is inserted between the lines.
    moving_lore: Vec<Lore>,
    budget: PromptBudget,
    /// How many of the oldest lines don't fit.
    lines_out_of_sight: usize,
    /// The tokens of each of the other lines.
    line_tokens: Vec<usize>,
    report: PromptSize,
}

impl<'a> ChatLayout<'a> {
    /// Lays out only what can't be left out. That shows whether a prompt fits, and is quick however long the talk is.
    fn of_required_parts(prompt: &'a Prompt, limits: &'a PromptLimits) -> Self {
        let names = SpeakerNames::of(prompt);
        let (lore, report) = fitting_lore(prompt, limits);
        let (standing, moving_lore): (Vec<_>, Vec<_>) = lore
            .into_iter()
            .partition(|lore| lore.is_constant && !matches!(lore.place, LorePlace::Depth(_)));

        let chat = prompt.chat.as_deref();
        // Two are present, but a third speaker has taken part earlier.
        let had_third_speaker = prompt.present.len() == 2
            && prompt.memory.iter().any(|line| {
                line.from != prompt.speaker.name && !prompt.present.contains(&line.from)
            });

        let mut layout = Self {
            is_group: prompt.present.len() > 2 || had_third_speaker,
            prompt,
            chat: chat.map(Cow::Borrowed).unwrap_or_default(),
            client: ClientLayout::of(prompt),
            limits,
            speaker_name: data::name(&prompt.speaker.name),
            texts: SpeakerTexts::of(prompt, &standing),
            life: String::new(),
            names,
            moving_lore,
            budget: PromptBudget::default(),
            // Until the history is laid out, no line counts as visible. The note is then measured at its largest.
            lines_out_of_sight: prompt.memory.len(),
            line_tokens: Vec::new(),
            report,
        };
        layout.fit_required_parts();
        layout
    }

    /// The tokens of a line, with its label and marks.
    fn line_cost(&self, index: usize, line: &PromptLine) -> usize {
        let labels = if self.is_group {
            // The label is repeated before each further row that has a colon, so that the row can't pass for another's
            // line.
            let repeated_labels = line
                .text
                .lines()
                .skip(1)
                .filter(|row| row.contains(COLONS))
                .count();
            (estimate(&self.label_of(index)) + 1) * (1 + repeated_labels)
        } else {
            0
        };
        let before = estimate(&self.mark_before(index)) + self.client.round_tokens(index);
        let interlude = self
            .interlude_before(index)
            .map_or(0, |note| TURN_TOKENS + estimate(&note));
        TURN_TOKENS + labels + before + interlude + estimate(&line.text)
    }

    /// What the person is called in sentences about them.
    fn addressee(&self) -> String {
        data::addressee(self.prompt, "the person")
    }

    /// True in a crisis, when the system text leaves out all that is playful. Mere pain is handled by a rule in the
    /// note instead, because any change of the system text makes the model read the whole talk again.
    fn is_grave(&self) -> bool {
        self.prompt.crisis.is_mentioned()
    }

    /// The parts of the system text, without the memories. Some may be empty.
    fn standing_parts(&self) -> Vec<(PromptPartKind, String)> {
        let prompt = self.prompt;
        let mut scene = self.texts.scenario.clone();
        if prompt.speaker.card.is_none() && !prompt.setting.about.is_empty() {
            scene.push(system::about(prompt));
        }
        scene.extend(prompt.note.as_deref().map(system::scene_note));
        let mut character = system::persona(prompt, &self.texts.persona, self.is_grave());
        if !self.life.is_empty() {
            character.push(self.life.clone());
        }
        let mut parts = vec![
            (PromptPartKind::Instructions, self.instruction()),
            (PromptPartKind::Character, character.join("\n")),
            (PromptPartKind::Personas, self.personas().text),
            (PromptPartKind::Company, self.company()),
            (PromptPartKind::Scenario, scene.join("\n")),
        ];

        if !self.texts.examples.is_empty() {
            let examples = self.texts.examples.join("\n\n");
            let examples = format!("How you talk, from other chats:\n{examples}");
            parts.push((PromptPartKind::Examples, examples));
        }
        parts.extend([
            (PromptPartKind::Facts, self.standing_facts().join("\n")),
            (
                PromptPartKind::Situation,
                self.earlier_quarrels().join("\n"),
            ),
            (PromptPartKind::Situation, self.today().unwrap_or_default()),
            (PromptPartKind::Reminder, self.standing_reminder()),
        ]);
        parts
    }

    /// The system text, without the memories.
    fn standing_text(&self) -> String {
        let prompt = self.prompt;
        let parts = self.standing_parts().into_iter().map(|(_, text)| text);
        let text = Vec::from_iter(parts.filter(|text| !text.is_empty())).join("\n\n");
        if (prompt.to == [NAMELESS] || prompt.player.as_deref() == Some(NAMELESS))
            && text.contains(NAMELESS)
        {
            return format!(
                "{text}\n\n\"{NAMELESS}\" stands for the person's name: never call them that."
            );
        }
        text
    }

    /// Says who is talking and what to write, in the card author's words or else in one default sentence.
    fn instruction(&self) -> String {
        let prompt = self.prompt;
        let speaker_name = &self.speaker_name;
        let mut others: Vec<_> = self.chat.company.iter().map(|other| &other.name).collect();
        for name in &prompt.present {
            if *name != prompt.speaker.name && !others.contains(&name) {
                others.push(name);
            }
        }
        let others: Vec<_> = others.into_iter().map(|name| data::name(name)).collect();

        // Whom a line in a room addresses changes from turn to turn, so that is said in the note.
        let mut text = if others.len() > 1 {
            format!(
                "You are {speaker_name}. You are with {}, who speak and act for themselves.",
                words::list(&others)
            )
        } else if prompt.to == [NAMELESS] {
            format!("You are {speaker_name}. You talk to somebody who has not told you their name.")
        } else {
            format!("You are {speaker_name}. You talk to {}.", self.addressee())
        };

        let default_task =
            format!("Write {speaker_name}'s next reply, in the language of the chat.");
        let task = prompt
            .speaker
            .card
            .as_ref()
            .and_then(|card| card.system(&prompt.macro_values(), &default_task))
            .map_or(default_task, |text| authored::text(prompt, &text));
        text = format!("{text} {task}");
        match prompt.crisis {
            Crisis::Unwatched => text,
            _ if self.chat.is_story => {
                format!("{text}\n{} {}", crisis::STORY_RULE, crisis::STANDING_RULE)
            }
            _ => format!("{text}\n{}", crisis::STANDING_RULE),
        }
    }

    /// Returns the lines from the index `first` on, as turns that start with a user turn. The cache mark ends the part
    /// that the next prompt will repeat. That part ends at the first lore between the lines, because such lore moves
    /// with every new line.
    fn history(&mut self, first: usize) -> (Vec<PromptTurn>, CacheMark) {
        let lines: Vec<_> = self
            .prompt
            .memory
            .iter()
            .enumerate()
            .skip(first)
            .filter(|(index, _)| !self.chat.fallback_lines.contains(index))
            .collect();
        let inserted_lore: Vec<_> = self
            .moving_lore
            .iter()
            .cloned()
            .filter_map(with_depth)
            .collect();
        // A depth counts lines from the end. Only the lines above everything that moves can be cached.
        let moving_depth_max = inserted_lore
            .iter()
            .map(|(depth, _)| *depth)
            .max()
            .unwrap_or(0)
            .max(self.client.moving_depth());

        let mut turns = Vec::new();
        let mut mark = CacheMark::after(&turns);
        self.client.add_notes(&mut turns, ..first);
        for (position, (index, line)) in lines.iter().enumerate() {
            let depth = lines.len() - position;
            add_lore(&mut turns, &inserted_lore, depth, lines.len(), self.prompt);
            self.client.add_before(&mut turns, *index);
            if let Some(note) = self.interlude_before(*index) {
                append(&mut turns, TurnRole::User, None, &note);
            }
            self.append_line(&mut turns, *index, line);
            if depth > moving_depth_max {
                mark = CacheMark::after(&turns);
            }
        }

        let after_last_line = 0;
        add_lore(
            &mut turns,
            &inserted_lore,
            after_last_line,
            lines.len(),
            self.prompt,
        );

        self.open_history(first, &mut turns, &mut mark);
        (turns, mark)
    }

    /// Appends `line`, which is at `index` in the prompt's memory, to `turns`: as the model's turn if it is the
    /// speaker's own, and else as the user's. A line that is longer than the whole history may be is cut.
    fn append_line(&mut self, turns: &mut Vec<PromptTurn>, index: usize, line: &PromptLine) {
        let text = head(&line.text, self.budget.history.saturating_sub(TURN_TOKENS));
        self.report.heard_cut |= text.len() < line.text.len();

        let is_own = line.from == self.prompt.speaker.name;
        let is_greeting = index == 0 && self.chat.begins_with_greeting;
        let words = if is_greeting {
            authored::text(self.prompt, text)
        } else if is_own {
            shaped::own(text, &self.names)
        } else {
            shaped::heard(text, &self.names)
        };

        let mut audience_mark = self.mark_before(index);
        if is_own && !audience_mark.is_empty() {
            // The mark goes into a user turn. If it were in the model's own turn, the model would learn to write marks.
            append(turns, TurnRole::User, None, &audience_mark);
            audience_mark.clear();
        }

        // Only in a group do the others' lines need a label that says who speaks.
        let words = audience_mark + &words;
        let (role, words) = if is_own {
            (TurnRole::Assistant, words)
        } else if !self.is_group {
            (TurnRole::User, words)
        } else if is_greeting {
            (TurnRole::User, labelled(line, &words))
        } else {
            (
                TurnRole::User,
                shaped::with_labels(&self.label_of(index), &words),
            )
        };
        append(turns, role, Some(data::name(&line.from)), &words);
    }

    /// Adds a first turn to a history that would begin with the model's own.
    fn open_history(&self, first: usize, turns: &mut Vec<PromptTurn>, mark: &mut CacheMark) {
        if turns.first().map(|turn| turn.role) != Some(TurnRole::Assistant) {
            return;
        }

        let has_earlier = self.prompt.order as usize > self.prompt.memory.len() + 1;
        let recap = &self.chat.memories.recap;
        let beginning = if !recap.text.is_empty() && !recap.has_gap {
            "(The latest lines follow.)"
        } else if first == 0 && !(has_earlier && self.chat.in_session) {
            "(The chat begins.)"
        } else {
            "(Earlier lines are left out.)"
        };
        turns.insert(0, PromptTurn::new(TurnRole::User, beginning));
        mark.turn += 1;
    }

    /// Assembles the request: the system text with the memories, the history, the note, and a client's closing parts.
    pub(super) fn build(mut self) -> FittedRequest {
        self.report.memory_dropped = self.lines_out_of_sight;
        let memories = self.memories();
        self.report.recalled_dropped = memories.dropped;

        let (mut turns, mut mark) = self.history(self.report.memory_dropped);
        if let Some(note) = self.note(memories.changing) {
            // A blank line sets the note apart from the person's words in the same turn.
            let follows_user = turns.last().is_some_and(|turn| turn.role == TurnRole::User);
            let note = format!("{}{note}", if follows_user { "\n" } else { "" });
            append(&mut turns, TurnRole::User, None, &note);
        }
        self.client
            .add_notes(&mut turns, self.prompt.memory.len()..);
        turns.extend(self.client.last_rounds());

        // The part of the system text that changes least comes first, and is cached by itself.
        let lasting = self.standing_text() + &memories.conversations + &memories.standing;
        mark.lasting_system_bytes = lasting.len();
        let system = lasting + &memories.summary + &self.recap();
        let mut built = FittedRequest::of(system, turns, self.limits, self.report);
        built.request.cache_mark = Some(mark);
        built.request.is_long = true;
        built
    }
}
