//! Divides the context of a talk with people. No space is held for text that isn't sent.
//!
//! 1. What must be sent comes first: the rules, the card, the lines to answer, facts, actions, a client's parts, and the
//!    lore that is active now.
//! 2. The recap takes the size that it has.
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
/// A block of lines, which is dropped at once, has 1/n of what the card leaves. The character's life and the examples
/// together have at most as much.
const BLOCK_SHARE: usize = 3;
/// For a model whose cache a summary would empty, the summary is written only when the history has 1/n of a block left,
/// and the block is dropped with the next line. The model then reads the talk again only once, instead of after each of
/// the two.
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
    /// The part of `shared` that the lines may take.
    pub(super) history: usize,
    overflow: Option<PersonaOverflow>,
    /// A client's parts and the lines to answer don't fit.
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
            .saturating_sub(estimate(&layout.recap()));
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

        let constant_lore_tokens: usize = prompt
            .lore
            .iter()
            .filter(|lore| lore.is_constant)
            .map(|lore| estimate(&lore.text))
            .sum();
        constant_lore_tokens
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

    /// Counts what must be sent, and cuts the persona if that leaves the lines less than their share. Then records in
    /// `self.budget` what is left for the other parts.
    pub(super) fn fit_required_parts(&mut self) {
        let context = self.context();
        let history_min = context / HISTORY_SHARE;
        // The examples are optional, so the system text is measured without them.
        let examples = std::mem::take(&mut self.texts.examples);
        let system_tokens = TURN_TOKENS + estimate(&self.standing_text());
        self.texts.examples = examples;

        // A client's parts take space from the history, never from the persona.
        let required_tokens = system_tokens.saturating_sub(self.client.leading_tokens())
            + self.note_tokens()
            + self.inserted_lore_tokens();
        let excess = (required_tokens + history_min).saturating_sub(context);
        if excess > 0 {
            let tokens = estimate(&self.texts.persona);
            let tokens_max = tokens.saturating_sub(excess).max(PERSONA_TOKENS_MIN);
            self.report.persona_cut = tokens > tokens_max;
            self.budget.overflow =
                (tokens > tokens_max).then_some(PersonaOverflow { tokens, tokens_max });
            self.texts.persona = head(&self.texts.persona, tokens_max).to_owned();
        }

        // The rest is for the lines and for whatever shares their space. The lines to answer always get theirs.
        let available = context.saturating_sub(required_tokens).max(history_min);
        let client_tokens = self.client.kept_tokens();
        let lines_to_answer = self.latest_tokens();
        self.budget.beside_card = context.saturating_sub(system_tokens).max(history_min);
        self.budget.shared = available.saturating_sub(client_tokens).max(lines_to_answer);
        self.budget.is_overfull = client_tokens + lines_to_answer > available;

        // The context is not enlarged for a long message, but it is for the results of tools, because a client can't
        // shorten those.
        let latest_indices = self.client.first_line_to_answer()..self.prompt.memory.len();
        let tool_round_tokens: usize = latest_indices
            .map(|index| self.client.round_tokens(index))
            .sum();
        let future_tokens = self.inactive_lore_tokens() + self.memory_share();
        self.budget.shortfall =
            (required_tokens + client_tokens + tool_round_tokens + future_tokens + history_min)
                .saturating_sub(context);
    }

    fn inserted_lore_tokens(&self) -> usize {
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
        let keyed_tokens: usize = book
            .iter()
            .flat_map(|book| &book.entries)
            .filter(|entry| entry.is_enabled && !entry.is_constant())
            .map(|entry| estimate(&entry.content))
            .sum();
        let active = self.moving_lore.iter().filter(|lore| !lore.is_constant);
        keyed_tokens
            .min(LoreBudget::within(self.context(), 0).tokens)
            .saturating_sub(active.map(|lore| estimate(&lore.text)).sum())
    }

    /// Keeps as many of the examples, and as much of the character's life, as their share holds.
    fn fit_life_and_examples(&mut self) {
        let history_min = (self.context() / HISTORY_SHARE).max(self.latest_tokens());
        let available = (self.budget.beside_card / BLOCK_SHARE)
            .min(self.budget.shared.saturating_sub(history_min));

        let examples = &mut self.texts.examples;
        let mut count = 0;
        let mut tokens = 0;
        for example in examples.iter() {
            let with_example = tokens + TURN_TOKENS + estimate(example);
            if with_example > available {
                break;
            }
            tokens = with_example;
            count += 1;
        }
        self.report.examples_dropped = examples.len() - count;
        examples.truncate(count);
        self.budget.examples = tokens;

        self.life = life::text(self.prompt, available - tokens);
        let life_tokens = estimate(&self.life);
        self.budget.beside_card -= life_tokens;
        self.budget.shared -= life_tokens;
    }

    /// Drops the examples, and then blocks of the oldest lines, until the other lines fit.
    fn fit_history(&mut self) {
        let lines = &self.prompt.memory;
        let last_line_tokens = self.costs_from(lines.len().saturating_sub(1)).sum();
        let history_min = (self.context() / HISTORY_SHARE)
            .max(self.latest_tokens())
            .max(last_line_tokens);
        let shared = self.budget.shared;
        self.budget.history = shared
            .saturating_sub(self.essential_memory_tokens())
            .max(history_min.min(shared));

        let first = self.chat.memories.history_start;
        let mut costs: Vec<_> = self.costs_from(first).collect();
        let dropped = self.trimming().first_kept(&costs);
        self.lines_out_of_sight = first + dropped;
        self.line_tokens = costs.split_off(dropped);

        // The examples give way before any line does.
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
        self.costs_from(self.client.first_line_to_answer()).sum()
    }

    /// Counts the tokens of each line, from the one with this index on.
    fn costs_from(&self, first: usize) -> impl Iterator<Item = usize> {
        self.prompt
            .memory
            .iter()
            .enumerate()
            .skip(first)
            .map(|(index, line)| self.line_cost(index, line))
    }

    /// The tokens of the lines that fit.
    pub(super) fn tokens_in_sight(&self) -> usize {
        self.line_tokens.iter().sum()
    }
}
