//! Divides the context of a talk with people. No space is held for text that isn't sent.
//!
//! 1. What must be sent comes first: the rules, the card, the lines to answer, facts, actions, a client's parts, and the
//!    lore that is active now.
//! 2. The summary of the story takes the size that it has.
//! 3. The latest lines get all the rest, and at least a fifth of the context. The card's examples give way to them.
//! 4. Memories get what the lines leave, and at most a seventh beside a full history. The lines yield only to the few that
//!    an answer can't do without ([`ChatLayout::essential_memory_tokens`]).
//!
//! The oldest lines are dropped in blocks, and don't come back when a later prompt has more space. So whatever comes and
//! goes uses the slack that the last block has left.

use super::ChatLayout;
use super::trimming::Trimming;
use crate::prompt::{LABEL_TOKENS, PERSONA_TOKENS_MIN, PromptLimits, TURN_TOKENS, life};
use crate::tokens::{estimate, head};
use parlor_cards::lore::{LoreBudget, LorePlace};
use parlor_services::dialect::PersonaOverflow;
use parlor_world::Prompt;

/// The lines get at least 1/n of the context.
const HISTORY_SHARE: usize = 5;
/// A block of lines has 1/n of what the card leaves. So have the character's life and the examples together, at most.
const BLOCK_SHARE: usize = 3;
/// If a summary empties the model's cache, it is written only when the history has 1/n of a block left, and its block is
/// dropped with the next line. The talk is then read again once, and not twice.
const LATE_NOTICE_SHARE: usize = 4;
/// Beside a full history, memories get at most 1/n of the context, and at most this many tokens.
const MEMORY_SHARE: usize = 7;
const MEMORY_TOKENS_MAX: usize = 1_500;

/// Sizes in tokens.
#[derive(Default)]
pub(super) struct PromptBudget {
    /// What the system text leaves of the context, without memories and summary. It is the same from line to line.
    pub(super) beside_card: usize,
    /// The card's examples, while they are included.
    pub(super) examples: usize,
    /// What the lines and the memories share.
    pub(super) shared: usize,
    /// The most that the lines may take of that.
    pub(super) history: usize,
    overflow: Option<PersonaOverflow>,
    is_overfull: bool,
    /// How much more context the required parts need beside the smallest history.
    shortfall: usize,
}

impl<'a> ChatLayout<'a> {
    pub(crate) fn new(prompt: &'a Prompt, limits: &'a PromptLimits) -> Self {
        let mut layout = Self::of_required_parts(prompt, limits);
        layout.fit_life_and_examples();
        layout.budget.shared = layout
            .budget
            .shared
            .saturating_sub(estimate(&layout.story()));
        layout.fit_history();
        layout
    }

    /// How many more tokens the context needs to hold the whole card, its lore and a client's parts, beside the smallest
    /// history.
    pub(crate) fn shortfall(prompt: &'a Prompt, limits: &'a PromptLimits) -> usize {
        let context = limits.context_tokens_max as usize;
        let persona = estimate(&prompt.speaker.description());
        // Most characters are small, and need no layout to tell.
        if prompt.speaker.card.is_none() && prompt.client().is_none() && persona < context / 4 {
            return 0;
        }

        let constant: usize = prompt
            .lore
            .iter()
            .filter(|lore| lore.constant)
            .map(|lore| estimate(&lore.text))
            .sum();
        constant
            .saturating_sub(LoreBudget::within(context, persona).constant_tokens)
            .max(Self::of_required_parts(prompt, limits).budget.shortfall)
    }

    /// By how much the persona is too long, if it is.
    pub(crate) fn overflow(
        prompt: &'a Prompt,
        limits: &'a PromptLimits,
    ) -> Option<PersonaOverflow> {
        Self::of_required_parts(prompt, limits).budget.overflow
    }

    /// True if the parts that a client has sent don't fit, even without older lines.
    pub(crate) fn is_overfull(prompt: &'a Prompt, limits: &'a PromptLimits) -> bool {
        Self::of_required_parts(prompt, limits).budget.is_overfull
    }

    pub(super) fn context(&self) -> usize {
        self.limits.context_tokens_max as usize
    }

    /// The most tokens that memories take beside a full history.
    pub(super) fn memory_share(&self) -> usize {
        let setting = self.chat.memories.tokens_max;
        (self.context() / MEMORY_SHARE)
            .min(MEMORY_TOKENS_MAX)
            .min(setting.map_or(usize::MAX, |tokens| tokens as usize))
    }

    /// Counts what must be sent, and cuts the persona if that leaves the lines less than their share.
    pub(super) fn fit_required_parts(&mut self) {
        let context = self.context();
        let least = context / HISTORY_SHARE;
        let examples = std::mem::take(&mut self.texts.examples);
        let system = TURN_TOKENS + estimate(&self.standing_text());
        self.texts.examples = examples;

        // A client's parts take space from the history, never from the persona.
        let required = system.saturating_sub(self.client.leading_tokens())
            + self.note_tokens()
            + self.deep_lore_tokens();
        let over = (required + least).saturating_sub(context);
        if over > 0 {
            let tokens = estimate(&self.texts.persona);
            let tokens_max = tokens.saturating_sub(over).max(PERSONA_TOKENS_MIN);
            self.report.persona_cut = tokens > tokens_max;
            self.budget.overflow =
                (tokens > tokens_max).then_some(PersonaOverflow { tokens, tokens_max });
            self.texts.persona = head(&self.texts.persona, tokens_max).to_owned();
        }

        let available = context.saturating_sub(required).max(least);
        let of_client = self.client.kept_tokens();
        let latest = self.latest_tokens();
        self.budget.beside_card = context.saturating_sub(system).max(least);
        self.budget.shared = available.saturating_sub(of_client).max(latest);
        self.budget.is_overfull = of_client + latest > available;

        // A long message is no reason to grow, but the results of tools are, because a client can't shorten those.
        let latest = self.client.first_latest()..self.prompt.memory.len();
        let rounds: usize = latest.map(|index| self.client.round_tokens(index)).sum();
        let later = self.inactive_lore_tokens() + self.memory_share();
        self.budget.shortfall =
            (required + of_client + rounds + later + least).saturating_sub(context);
    }

    fn deep_lore_tokens(&self) -> usize {
        self.moving_lore
            .iter()
            .filter(|lore| matches!(lore.place, LorePlace::Depth(_)))
            .map(|lore| TURN_TOKENS + LABEL_TOKENS + estimate(&lore.text))
            .sum()
    }

    /// How much more lore a later prompt may have. The context grows for that at once, so that its size stays the same.
    fn inactive_lore_tokens(&self) -> usize {
        let book = self
            .prompt
            .speaker
            .card
            .as_deref()
            .and_then(|card| card.book());
        let keyed: usize = book
            .iter()
            .flat_map(|book| &book.entries)
            .filter(|entry| entry.enabled && !entry.is_constant())
            .map(|entry| estimate(&entry.content))
            .sum();
        let active = self.moving_lore.iter().filter(|lore| !lore.constant);
        keyed
            .min(LoreBudget::within(self.context(), 0).tokens)
            .saturating_sub(active.map(|lore| estimate(&lore.text)).sum())
    }

    /// Keeps as many of the examples, and as much of the character's life, as their share holds.
    fn fit_life_and_examples(&mut self) {
        let least = (self.context() / HISTORY_SHARE).max(self.latest_tokens());
        let available =
            (self.budget.beside_card / BLOCK_SHARE).min(self.budget.shared.saturating_sub(least));

        let mut tokens = 0;
        let examples = &mut self.texts.examples;
        let fitting = examples.iter().map_while(|text| {
            tokens += TURN_TOKENS + estimate(text);
            (tokens <= available).then_some(tokens)
        });
        let (count, tokens) = (1..).zip(fitting).last().unwrap_or_default();
        self.report.examples_dropped = examples.len() - count;
        examples.truncate(count);
        self.budget.examples = tokens;

        self.life = life::text(self.prompt, available - tokens);
        let life = estimate(&self.life);
        self.budget.beside_card -= life;
        self.budget.shared -= life;
    }

    /// Drops the examples, and then blocks of the oldest lines, until the other lines fit.
    fn fit_history(&mut self) {
        let lines = &self.prompt.memory;
        let last = self.costs_from(lines.len().saturating_sub(1)).sum();
        let least = (self.context() / HISTORY_SHARE)
            .max(self.latest_tokens())
            .max(last);
        let shared = self.budget.shared;
        self.budget.history = shared
            .saturating_sub(self.essential_memory_tokens())
            .max(least.min(shared));

        let first = self.chat.memories.history_start;
        let mut costs: Vec<_> = self.costs_from(first).collect();
        let dropped = self.trimming().first_kept(&costs);
        self.lines_out_of_sight = first + dropped;
        self.line_tokens = costs.split_off(dropped);

        if self.lines_out_of_sight > 0
            || self.tokens_in_sight() + self.budget.examples > self.budget.history
        {
            self.report.examples_dropped += std::mem::take(&mut self.texts.examples).len();
            self.budget.examples = 0;
        }
        self.budget.shared -= self.budget.examples;
    }

    pub(super) fn trimming(&self) -> Trimming {
        let block = self.budget.beside_card / BLOCK_SHARE;
        Trimming {
            budget: self.budget.history,
            block,
            notice: if self.limits.caches_one_prompt {
                block / LATE_NOTICE_SHARE
            } else {
                block
            },
        }
    }

    /// The tokens of the lines that a client wants answered.
    fn latest_tokens(&self) -> usize {
        self.costs_from(self.client.first_latest()).sum()
    }

    /// Counts the tokens of each line, from the one with this index on.
    fn costs_from(&self, first: usize) -> impl Iterator<Item = usize> {
        self.prompt
            .memory
            .iter()
            .enumerate()
            .skip(first)
            .map(|(index, line)| self.cost(index, line))
    }

    /// The tokens of the lines that fit.
    pub(super) fn tokens_in_sight(&self) -> usize {
        self.line_tokens.iter().sum()
    }
}
