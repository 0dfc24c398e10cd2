//! What the replies to one kind of call have shown about a model's reasoning, and the effort and reasoning budget that
//! follow from that.

use super::RequestSetting;
use crate::model::{CallKind, ReasoningBudget};
use crate::spec::Provider;
use parlor_model::ReasoningEffort;
use std::collections::BTreeSet;

/// A model that uses more reasoning tokens than this in one reply is told to think less: a line needs few.
const THOUGHT_TOKENS_MANY: u32 = 200;
/// After running out, a model gets this many times the tokens that it had.
const BUDGET_GROWTH: u32 = 4;
const GROWN_BUDGET_TOKENS_MIN: u32 = 1_024;
/// Reasoning may take 1/n of a reply's own limit before it counts as crowding the reply out.
const TOLERATED_SHARE: u32 = 3;
/// A reply that exceeds its own limit by this many tokens is rambling.
const RAMBLING_TOKENS: u32 = 256;

/// The tokens of one reply, and what it was allowed.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ReplySizes {
    /// The limit for what the model says.
    pub(crate) limit: u32,
    pub(crate) reasoning_budget: u32,
    pub(crate) effort: Option<ReasoningEffort>,
    /// The tokens of what it said.
    pub(crate) spoken: u32,
    /// The tokens of its reasoning. `None` if the reply was ended before the provider could report them.
    pub(crate) reasoned: Option<u32>,
}

impl ReplySizes {
    /// The most reasoning that leaves enough of the limit for the reply.
    fn tolerated(self) -> u32 {
        self.reasoning_budget
            .saturating_add(self.limit / TOLERATED_SHARE)
    }

    /// True if the reasoning has left too little of the limit for the reply.
    fn is_crowded(self) -> bool {
        self.reasoned > Some(self.tolerated())
    }
}

/// The lessons that change later requests, for the log.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) struct ReasoningOutlook {
    pub(crate) reasoning_tokens: u32,
    pub(crate) reasons_at_length: bool,
}

#[derive(Debug)]
pub(crate) struct ReasoningLessons {
    kind: CallKind,
    budget: ReasoningBudget,
    has_reasoned: bool,
    reasons_at_length: bool,
    /// It has reasoned at length although it was told not to reason. Such a model takes only a level.
    ignores_off: bool,
    /// It has used its reasoning budget to go on talking, and has never reasoned.
    talks_instead_of_reasoning: bool,
    /// The settings that a successful request has used.
    pub(super) proven: BTreeSet<RequestSetting>,
}

impl ReasoningLessons {
    pub(super) fn new(kind: CallKind) -> Self {
        Self {
            kind,
            budget: kind.first_reasoning_budget(),
            has_reasoned: false,
            reasons_at_length: false,
            ignores_off: false,
            talks_instead_of_reasoning: false,
            proven: BTreeSet::new(),
        }
    }

    pub(super) fn budget(&self) -> ReasoningBudget {
        self.budget
    }

    pub(crate) fn outlook(&self) -> ReasoningOutlook {
        ReasoningOutlook {
            reasoning_tokens: self.budget.tokens,
            reasons_at_length: self.reasons_at_length,
        }
    }

    /// The efforts to ask for, of which the first that the model accepts is used. If there is none, the effort is left
    /// to the provider. That is the choice for an answer at first, since many models reason less by default than at
    /// their low effort.
    pub(super) fn efforts(&self, provider: Provider) -> &'static [ReasoningEffort] {
        use ReasoningEffort::{Low, Off};
        let is_study = self.kind == CallKind::Study;
        match provider {
            _ if self.ignores_off && !is_study => &[Low, Off],
            // Ollama's models think for minutes unless told not to.
            Provider::Ollama if self.reasons_at_length && !is_study => &[Low, Off],
            Provider::Ollama => &[Off],
            _ if self.kind.wants_least_effort() || (self.reasons_at_length && !is_study) => {
                least_efforts(provider)
            }
            _ => &[],
        }
    }

    /// True if the model can't be asked to reason any less, so it is waited for while it reasons.
    pub(crate) fn cannot_reason_less(&self) -> bool {
        self.reasons_at_length || self.kind == CallKind::Study
    }

    /// Records that the model's reasoning at this effort takes too long, or too many tokens.
    pub(crate) fn reasoned_too_much(&mut self, effort: Option<ReasoningEffort>) {
        self.reasons_at_length = true;
        self.ignores_off |= effort == Some(ReasoningEffort::Off);
    }

    fn note_reasoning(&mut self, sizes: ReplySizes) {
        if sizes.reasoned > Some(THOUGHT_TOKENS_MANY) {
            self.reasoned_too_much(sizes.effort);
        }
    }

    /// The reasoning tokens to charge for a reply that was ended before the provider could report them. Reasoning varies
    /// too much for earlier replies to tell, so this assumes the most that would not have crowded the reply out.
    pub(crate) fn presumed_tokens(&self, sizes: ReplySizes) -> u32 {
        if self.has_reasoned {
            sizes.tolerated()
        } else {
            0
        }
    }

    /// Learns from a reply that has text or calls.
    pub(crate) fn replied(&mut self, sizes: ReplySizes) {
        if let Some(reasoned) = sizes.reasoned {
            self.has_reasoned |= reasoned > 0;
            self.note_reasoning(sizes);
            if sizes.is_crowded() {
                self.grow(sizes);
            }

            // The expected need falls by at most a quarter, because one easy reply doesn't show that the next will be
            // easy.
            let remembered = self.budget.needed / 4 * 3;
            self.budget.needed = reasoned.max(remembered).min(self.budget.tokens);
        }

        if !self.has_reasoned && sizes.spoken > sizes.limit.saturating_add(RAMBLING_TOKENS) {
            self.talks_instead_of_reasoning = true;
            self.budget = ReasoningBudget::default();
        }
    }

    /// True if a reply that was cut off has run out of tokens, rather than reached its own limit. JSON is useless unless
    /// it is complete, so it needs no sign of reasoning.
    pub(crate) fn has_run_out(&self, sizes: ReplySizes, is_json: bool) -> bool {
        sizes.is_crowded() || (is_json && !self.talks_instead_of_reasoning)
    }

    /// Records that the model ran out of tokens. Returns the reasoning budget for a second try, if there can be more
    /// than it had.
    pub(crate) fn ran_out(&mut self, sizes: ReplySizes) -> Option<ReasoningBudget> {
        let tokens_used = sizes.limit.saturating_add(sizes.reasoning_budget);
        self.has_reasoned |= sizes.reasoned != Some(0);
        self.note_reasoning(sizes);
        self.grow(sizes);
        self.budget.needed = tokens_used.max(self.budget.needed).min(self.budget.tokens);

        let next_budget = ReasoningBudget {
            tokens: self.budget.tokens,
            needed: tokens_used.saturating_mul(2).min(self.budget.tokens),
        };
        (next_budget.tokens > sizes.reasoning_budget).then_some(next_budget)
    }

    fn grow(&mut self, sizes: ReplySizes) {
        let previous = sizes.reasoning_budget.max(sizes.limit);
        let grown = previous
            .saturating_mul(BUDGET_GROWTH)
            .clamp(GROWN_BUDGET_TOKENS_MIN, self.kind.reasoning_tokens_max());
        self.budget.tokens = self.budget.tokens.max(grown);
    }
}

/// The efforts for as little reasoning as a model allows, of which the first that it accepts is used.
pub(super) fn least_efforts(provider: Provider) -> &'static [ReasoningEffort] {
    use ReasoningEffort::{Low, Minimal, Off};
    match provider {
        // Current models take a level, and only older ones can be given a budget of zero.
        Provider::Gemini => &[Minimal, Low, Off],
        _ => &[Off, Minimal, Low],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn reply(limit: u32, budget: u32, spoken: u32, reasoned: u32) -> ReplySizes {
        ReplySizes {
            limit,
            reasoning_budget: budget,
            effort: None,
            spoken,
            reasoned: Some(reasoned),
        }
    }

    #[test]
    fn each_try_may_reason_longer_than_the_last_however_a_daily_budget_reduces_it() {
        for kind in CallKind::ALL {
            for limit in [16, 150, 1_024, 65_536] {
                let mut lessons = ReasoningLessons::new(kind);
                let mut budget = lessons.budget().reduced_to(0).tokens;
                while let Some(next) = lessons.ran_out(reply(limit, budget, 0, limit + budget)) {
                    assert!(next.reduced_to(0).tokens > budget, "{kind:?}, {limit}");
                    budget = next.reduced_to(0).tokens;
                }
                assert_eq!(budget, kind.reasoning_tokens_max());
            }
        }
    }

    #[test]
    fn an_answer_gets_a_reasoning_budget_only_once_reasoning_crowds_it() {
        let mut lessons = ReasoningLessons::new(CallKind::Answer);
        lessons.replied(reply(150, 0, 110, 40));
        assert_eq!(lessons.budget().tokens, 0);

        lessons.replied(reply(150, 0, 20, 100));
        assert_eq!(
            (lessons.budget().tokens, lessons.budget().needed),
            (1_024, 100)
        );
    }

    #[test]
    fn a_model_that_only_rambles_loses_its_reasoning_budget() {
        let mut lessons = ReasoningLessons::new(CallKind::Study);
        let endless = reply(200, 4_096, 4_296, 0);
        lessons.replied(endless);

        assert!(!lessons.has_run_out(endless, true));
        assert_eq!(lessons.budget(), ReasoningBudget::default());
    }
}
