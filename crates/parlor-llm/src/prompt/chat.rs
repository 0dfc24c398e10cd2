//! Builds the prompt for talking to a person: the card as its author intended it, and few rules.
//!
//! ```text
//! system   who talks, the card, personas, the scenario, examples, memories      change rarely
//!          and the story so far
//! turns    the greeting and the latest lines                                    grow, and are dropped in blocks
//! note     lore, the date, relevant older lines, the mood, the last reminder    different every time
//! ```
//!
//! Providers cache the beginning of a prompt and charge less for it the next time. So everything that changes from line
//! to line comes after the history, and does not affect how much room the history gets.

mod days;
mod marks;
mod memories;
mod note;
mod outline;
mod own_life;
mod personas;
mod story;
mod trimming;

use super::card::SpeakerTexts;
use super::client::ClientLayout;
use super::data::{self, SpeakerNames};
use super::{
    FittedRequest, PERSONA_TOKENS_MIN, PromptLimits, PromptSize, TURN_TOKENS, add_lore, append,
    authored, crisis, deep, fitting, labelled, life, shaped, system, words,
};
use crate::model::{CacheMark, PromptTurn, TurnRole};
use crate::tokens::{estimate, head};
use parlor_cards::lore::{Lore, LoreBudget, LorePlace};
use parlor_crisis::Crisis;
use parlor_model::text::likeness::COLONS;
use parlor_model::text::nameless::NAMELESS;
use parlor_services::dialect::PersonaOverflow;
use parlor_world::prompt::PromptPartKind;
use parlor_world::{ChatPrompt, Prompt, PromptLine};
use std::borrow::Cow;

/// Tokens for the note after the history, excluding lore and recalled lines: the mood, the reminder, the crisis rule.
const NOTE_TOKENS: usize = 180;
/// When the history is full, memories still keep 1/n of the context, up to the token limit below.
const MEMORY_SHARE: usize = 7;
const MEMORY_TOKENS_KEPT: usize = 1_500;
/// By default, memories fill the first prompt of a talk up to this size, and get the same room in later prompts. Beside a
/// long card they keep the second number of tokens, or the third if the person has only said hello.
const MODEST_FIRST_PROMPT_TOKENS: usize = 3_900;
const MODEST_MEMORY_TOKENS_MIN: usize = 1_800;
const HELLO_MEMORY_TOKENS_MIN: usize = 300;
/// The history gets at least 1/n of the context; examples and the character's life together take at most 1/n of the
/// history's budget.
const HISTORY_SHARE: usize = 5;
const EXAMPLES_SHARE: usize = 3;

/// The parts of a prompt, and the token budget of each.
pub(crate) struct ChatLayout<'a> {
    prompt: &'a Prompt,
    chat: Cow<'a, ChatPrompt>,
    client: ClientLayout<'a>,
    limits: &'a PromptLimits,
    names: SpeakerNames,
    me: String,
    /// More than two speakers take or took part, so lines need name labels.
    is_group: bool,
    texts: SpeakerTexts,
    /// What the character's scripted answers say about their life, as far as it fits.
    life: String,
    /// Lore that is not in every prompt, or that is inserted between the lines.
    moving_lore: Vec<Lore>,
    /// The minimum and maximum token budget for memories.
    memory_tokens: usize,
    memory_tokens_max: usize,
    /// The tokens of the system text without examples, and of what is reserved beside it.
    required_tokens: usize,
    history_tokens: usize,
    /// The tokens that are kept for the summary of the lines before the history.
    story_room: usize,
    /// How many of the oldest lines don't fit, and the tokens of each of the others.
    lines_out_of_sight: usize,
    line_tokens: Vec<usize>,
    overflow: Option<PersonaOverflow>,
    is_overfull: bool,
    /// See [`Self::shortfall`].
    shortfall: usize,
    report: PromptSize,
}

impl<'a> ChatLayout<'a> {
    pub(crate) fn new(prompt: &'a Prompt, limits: &'a PromptLimits) -> Self {
        let mut layout = Self::of_required_parts(prompt, limits);
        layout.fit_optional_parts();
        layout.reserve_story_room();
        layout.trim_history();
        layout
    }

    /// Lays out only what can't be left out. That shows whether a prompt fits, and is quick however long the talk is.
    fn of_required_parts(prompt: &'a Prompt, limits: &'a PromptLimits) -> Self {
        let names = SpeakerNames::of(prompt);
        let (lore, report) = fitting(prompt, limits);
        let stays = |lore: &Lore| lore.constant && !matches!(lore.place, LorePlace::Depth(_));
        let (standing, moving_lore): (Vec<_>, Vec<_>) = lore.into_iter().partition(stays);

        let chat = prompt.chat.as_deref();
        let is_third = |line: &PromptLine| {
            line.from != prompt.speaker.name && !prompt.present.contains(&line.from)
        };
        let has_third = prompt.present.len() == 2 && prompt.memory.iter().any(is_third);
        let memory_tokens_max = chat.and_then(|chat| chat.memories.tokens_max);
        let memory_tokens_max = memory_tokens_max.map_or(usize::MAX, |tokens| tokens as usize);

        let mut layout = Self {
            memory_tokens_max,
            is_group: prompt.present.len() > 2 || has_third,
            prompt,
            chat: chat.map(Cow::Borrowed).unwrap_or_default(),
            client: ClientLayout::of(prompt),
            limits,
            me: data::name(&prompt.speaker.name),
            texts: SpeakerTexts::of(prompt, &standing),
            life: String::new(),
            names,
            moving_lore,
            memory_tokens: (limits.context_tokens_max as usize / MEMORY_SHARE)
                .min(MEMORY_TOKENS_KEPT)
                .min(memory_tokens_max),
            required_tokens: 0,
            history_tokens: 0,
            story_room: 0,
            lines_out_of_sight: 0,
            line_tokens: Vec::new(),
            overflow: None,
            is_overfull: false,
            shortfall: 0,
            report,
        };
        layout.fit_required_parts();
        layout
    }

    /// How many more tokens the prompt needs to hold the whole persona, the constant lore and a client's parts, beside
    /// the smallest history.
    pub(crate) fn shortfall(prompt: &'a Prompt, limits: &'a PromptLimits) -> usize {
        let context = limits.context_tokens_max as usize;
        let persona = estimate(&prompt.speaker.description());
        // Most characters are small, and need no layout to tell.
        if prompt.speaker.card.is_none() && prompt.client().is_none() && persona < context / 4 {
            return 0;
        }

        let constant = prompt.lore.iter().filter(|lore| lore.constant);
        let constant: usize = constant.map(|lore| estimate(&lore.text)).sum();
        let budget = LoreBudget::within(context, persona).constant_tokens;
        let of_lore = constant.saturating_sub(budget);
        of_lore.max(Self::of_required_parts(prompt, limits).shortfall)
    }

    /// By how much the persona is too long, if it is.
    pub(crate) fn overflow(
        prompt: &'a Prompt,
        limits: &'a PromptLimits,
    ) -> Option<PersonaOverflow> {
        Self::of_required_parts(prompt, limits).overflow
    }

    /// True if the parts that a client has sent don't fit, even without older lines.
    pub(crate) fn is_overfull(prompt: &'a Prompt, limits: &'a PromptLimits) -> bool {
        Self::of_required_parts(prompt, limits).is_overfull
    }

    /// Gives the history the tokens left by the required parts, after trimming the persona if needed.
    fn fit_required_parts(&mut self) {
        let context = self.limits.context_tokens_max as usize;
        let examples = std::mem::take(&mut self.texts.examples);
        let taken = TURN_TOKENS + estimate(&self.standing_text()) + self.reserved_tokens();
        self.texts.examples = examples;
        // A client's parts take room from the history, never from the persona.
        let taken = taken.saturating_sub(self.client.leading_tokens());

        let least = context / HISTORY_SHARE;
        let over = (taken + least).saturating_sub(context);
        // A long message is no reason to grow, but the results of tools are, because a client can't shorten those.
        let latest = self.client.first_latest()..self.prompt.memory.len();
        let rounds: usize = latest.map(|index| self.client.round_tokens(index)).sum();
        let of_client = self.client.kept_tokens() + rounds;
        self.shortfall = (taken + of_client + least).saturating_sub(context);
        if over > 0 {
            let tokens = estimate(&self.texts.persona);
            let tokens_max = tokens.saturating_sub(over).max(PERSONA_TOKENS_MIN);
            self.report.persona_cut = tokens > tokens_max;
            self.overflow = (tokens > tokens_max).then_some(PersonaOverflow { tokens, tokens_max });
            self.texts.persona = head(&self.texts.persona, tokens_max).to_owned();
        }

        let room = context.saturating_sub(taken).max(least);
        self.history_tokens = self.room_beside_client(room);
        self.required_tokens = taken;
    }

    /// Takes room from the history for as many of the examples, and as much of the character's life, as it can spare.
    fn fit_optional_parts(&mut self) {
        let room = self.history_tokens;
        let least = self.limits.context_tokens_max as usize / HISTORY_SHARE;
        let least = least.max(self.latest_tokens()).min(room);

        let examples = &mut self.texts.examples;
        let examples_room = (room / EXAMPLES_SHARE).min(room - least);
        let mut examples_tokens: usize = examples
            .iter()
            .map(|text| estimate(text) + TURN_TOKENS)
            .sum();
        while examples_tokens > examples_room
            && let Some(last) = examples.pop()
        {
            examples_tokens -= estimate(&last) + TURN_TOKENS;
            self.report.examples_dropped += 1;
        }
        self.life = life::text(self.prompt, examples_room - examples_tokens);
        examples_tokens += estimate(&self.life);
        self.history_tokens = room - examples_tokens;

        if self.has_default_memory_limit() {
            let fixed = self.required_tokens.saturating_sub(self.memory_tokens) + examples_tokens;
            let left = MODEST_FIRST_PROMPT_TOKENS.saturating_sub(fixed + self.greeting_tokens());
            self.memory_tokens_max = left.max(self.modest_memory_tokens_min());
        }
    }

    /// True if nobody has set the size of the context or of the memories.
    fn has_default_memory_limit(&self) -> bool {
        self.limits.has_modest_memory && self.chat.memories.tokens_max.is_none()
    }

    fn modest_memory_tokens_min(&self) -> usize {
        if self.prompt.has_heard_only_hello() {
            HELLO_MEMORY_TOKENS_MIN
        } else {
            MODEST_MEMORY_TOKENS_MIN
        }
    }

    /// The tokens of the first line, if it is the character's own.
    fn greeting_tokens(&self) -> usize {
        let first = self.prompt.memory.first();
        let own = first.filter(|line| line.from == self.prompt.speaker.name);
        own.map_or(0, |line| self.cost(0, line))
    }

    /// Returns what is left of `room` after a client's parts. The lines to answer always keep their room.
    fn room_beside_client(&mut self, room: usize) -> usize {
        let kept = self.client.kept_tokens();
        let latest = self.latest_tokens();
        self.is_overfull = kept + latest > room;
        room.saturating_sub(kept).max(latest)
    }

    fn latest_tokens(&self) -> usize {
        self.costs_from(self.client.first_latest()).sum()
    }

    /// Counts the tokens of each line, from the one with this index on.
    fn costs_from(&self, first: usize) -> impl Iterator<Item = usize> {
        let lines = self.prompt.memory.iter().enumerate().skip(first);
        lines.map(|(index, line)| self.cost(index, line))
    }

    /// The tokens of the lines that fit.
    fn tokens_in_sight(&self) -> usize {
        self.line_tokens.iter().sum()
    }

    /// The tokens reserved for the parts that vary from prompt to prompt.
    fn reserved_tokens(&self) -> usize {
        let card = self.prompt.speaker.card.as_deref();
        let book = card.and_then(|card| card.book());
        let entries = book.iter().flat_map(|book| &book.entries);
        let entries = entries.filter(|entry| entry.enabled && !entry.is_constant());
        let by_keys: usize = entries.map(|entry| estimate(&entry.content)).sum();
        let budget = LoreBudget::within(self.limits.context_tokens_max as usize, 0);
        let always = self.moving_lore.iter().filter(|lore| lore.constant);
        let always: usize = always.map(|lore| estimate(&lore.text)).sum();
        let reminder = estimate(&self.reminder());
        let note: usize = [self.authors_note(), self.wish()]
            .iter()
            .flatten()
            .map(|note| estimate(note))
            .sum();
        let lore = by_keys.min(budget.tokens) + always;
        let cue = if self.is_group {
            note::GROUP_CUE_TOKENS
        } else {
            0
        };
        NOTE_TOKENS + cue + reminder + note + self.memory_tokens + lore + self.plot_tokens()
    }

    /// Drops the oldest lines until the others fit. Lines that were dropped from a history of the same size before
    /// aren't counted again.
    fn trim_history(&mut self) {
        let start = self.chat.memories.history_start;
        let is_same_size = start.history_tokens == self.history_tokens;
        let first = if is_same_size { start.line } else { 0 };

        let mut costs: Vec<_> = self.costs_from(first).collect();
        let dropped = self.trimming().first_kept(&costs);
        self.lines_out_of_sight = first + dropped;
        self.line_tokens = costs.split_off(dropped);
    }

    /// Only a stored talk has a summary, which keeps the story of a large block.
    fn trimming(&self) -> trimming::Trimming {
        trimming::Trimming {
            budget: self.history_tokens,
            has_large_blocks: self.limits.has_costly_cache && self.chat.in_session,
        }
    }

    fn cost(&self, index: usize, line: &PromptLine) -> usize {
        let labels = if self.is_group {
            let further = line.text.lines().skip(1);
            (estimate(&line.from) + 1) * (1 + further.filter(|row| row.contains(COLONS)).count())
        } else {
            0
        };
        let before = estimate(&self.mark_before(index)) + self.client.round_tokens(index);
        let interlude = self
            .interlude_before(index)
            .map_or(0, |note| TURN_TOKENS + estimate(&note));
        TURN_TOKENS
            + labels
            + before
            + interlude
            + estimate(&line.text)
            + estimate(&self.mark_after(index))
    }

    /// What the person is called in sentences about them.
    fn whom(&self) -> String {
        data::addressee(self.prompt, "the person")
    }

    /// The parts of the system text, without the memories. Some may be empty.
    fn standing_parts(&self) -> Vec<(PromptPartKind, String)> {
        let prompt = self.prompt;
        let mut scene = self.texts.scenario.clone();
        if prompt.speaker.card.is_none() && !prompt.setting.about.is_empty() {
            scene.push(system::about(prompt));
        }
        scene.extend(prompt.note.as_deref().map(system::scene_note));
        let mut character = system::persona(prompt, &self.texts.persona);
        if !self.life.is_empty() {
            character.push(self.life.clone());
        }
        let mut parts = vec![
            (PromptPartKind::Instructions, self.instruction()),
            (PromptPartKind::Character, character.join("\n")),
            (PromptPartKind::Personas, self.personas().0),
            (PromptPartKind::Company, self.company()),
            (PromptPartKind::Scenario, scene.join("\n")),
        ];

        if !self.texts.examples.is_empty() {
            let examples = self.texts.examples.join("\n\n");
            let examples = format!("How you talk, from other chats:\n{examples}");
            parts.push((PromptPartKind::Examples, examples));
        }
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
        let me = &self.me;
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
                "You are {me}. You are with {}, who speak and act for themselves.",
                words::list(&others)
            )
        } else if prompt.to == [NAMELESS] {
            format!("You are {me}. You talk to somebody who has not told you their name.")
        } else {
            format!("You are {me}. You talk to {}.", self.whom())
        };

        let own = format!("Write {me}'s next reply, in the language of the chat.");
        let card = prompt.speaker.card.as_ref();
        let authors = card.and_then(|card| card.system(&prompt.macro_values(), &own));
        let task = authors.map_or(own, |text| authored::text(prompt, &text));
        text = format!("{text} {task}");
        match prompt.crisis {
            Crisis::Unwatched => text,
            _ if self.chat.is_story => {
                format!("{text}\n{} {}", crisis::STORY_RULE, crisis::STANDING_RULE)
            }
            _ => format!("{text}\n{}", crisis::STANDING_RULE),
        }
    }

    /// Returns the lines from `first` on, as turns that start with a user turn. The cache mark ends the part that the
    /// next prompt will repeat. That part ends at the first lore between the lines, because such lore moves with every
    /// new line.
    fn history(&mut self, first: usize) -> (Vec<PromptTurn>, CacheMark) {
        let all = self.prompt.memory.iter().enumerate().skip(first);
        let spoken = all.filter(|(place, _)| !self.chat.stand_ins.contains(place));
        let lines: Vec<_> = spoken.collect();
        let deep: Vec<_> = self.moving_lore.iter().cloned().filter_map(deep).collect();
        let deepest = deep.iter().map(|(depth, _)| *depth).max().unwrap_or(0);
        let deepest = deepest.max(self.client.moving_depth());

        let mut turns = Vec::new();
        let mut mark = CacheMark::after(&turns);
        self.client.add_notes(&mut turns, ..first);
        for (place, (index, line)) in lines.iter().enumerate() {
            let depth = lines.len() - place;
            add_lore(&mut turns, &deep, depth, lines.len(), self.prompt);
            self.client.add_before(&mut turns, *index);
            if let Some(note) = self.interlude_before(*index) {
                append(&mut turns, TurnRole::User, None, &note);
            }
            let text = head(&line.text, self.history_tokens.saturating_sub(TURN_TOKENS));
            self.report.heard_cut |= text.len() < line.text.len();

            let is_own = line.from == self.prompt.speaker.name;
            let is_greeting = *index == 0 && self.chat.begins_with_greeting;
            let words = match is_own {
                _ if is_greeting => authored::text(self.prompt, text),
                true => shaped::own(text, &self.names),
                false => shaped::heard(text, &self.names),
            };

            let mut hearing = self.mark_before(*index);
            if is_own && !hearing.is_empty() {
                // The mark goes into a user turn. If it were in the model's own turn, the model would learn to write
                // marks.
                append(
                    &mut turns,
                    TurnRole::User,
                    None,
                    &std::mem::take(&mut hearing),
                );
            }

            let words = hearing + &words;
            let (role, words) = match is_own {
                true => (TurnRole::Assistant, words),
                false if self.is_group && is_greeting => (TurnRole::User, labelled(line, &words)),
                false if self.is_group => (
                    TurnRole::User,
                    shaped::with_labels(line, &words) + &self.mark_after(*index),
                ),
                false => (TurnRole::User, words),
            };
            append(&mut turns, role, Some(data::name(&line.from)), &words);
            if depth > deepest {
                mark = CacheMark::after(&turns);
            }
        }

        add_lore(&mut turns, &deep, 0, lines.len(), self.prompt);

        self.open_history(first, &mut turns, &mut mark);
        (turns, mark)
    }

    /// Adds a first turn to a history that would begin with the model's own.
    fn open_history(&self, first: usize, turns: &mut Vec<PromptTurn>, mark: &mut CacheMark) {
        if turns.first().map(|turn| turn.role) != Some(TurnRole::Assistant) {
            return;
        }

        let has_earlier = self.prompt.order as usize > self.prompt.memory.len() + 1;
        let story = &self.chat.memories.story;
        let beginning = if !story.text.is_empty() && !story.has_gap {
            "(The latest lines follow.)"
        } else if first == 0 && !(has_earlier && self.chat.in_session) {
            "(The chat begins.)"
        } else {
            "(Earlier lines are left out.)"
        };
        turns.insert(0, PromptTurn::new(TurnRole::User, beginning));
        mark.turn += 1;
    }

    pub(super) fn build(mut self) -> FittedRequest {
        self.report.memory_dropped = self.lines_out_of_sight;
        let memories = self.memories();
        self.report.recalled_dropped = memories.dropped;

        let (mut turns, mut mark) = self.history(self.report.memory_dropped);
        if let Some(note) = self.note(memories.changing) {
            let gap = turns.last().filter(|turn| turn.role == TurnRole::User);
            let note = format!("{}{note}", gap.map_or("", |_| "\n"));
            append(&mut turns, TurnRole::User, None, &note);
        }
        self.client
            .add_notes(&mut turns, self.prompt.memory.len()..);
        turns.extend(self.client.last_rounds());

        let lasting = self.standing_text() + &memories.standing;
        mark.lasting_system_bytes = lasting.len();
        let system = lasting + &memories.summary + &self.story();
        let mut built = FittedRequest::of(system, turns, self.limits, self.report);
        built.request.cache_mark = Some(mark);
        built.request.is_long = true;
        built
    }
}
