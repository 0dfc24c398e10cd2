//! The kinds of call, and the reasoning budget of each.
//!
//! Providers count reasoning towards the limit of a reply, so a request is sent with the sum of two numbers: the limit
//! of what the model says, and its reasoning budget. Both are fixed before the daily budgets admit the call.

/// What a call asks for. Each kind has its own effort and its own reasoning budget, and what is learned from its
/// replies doesn't affect the other kinds.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum CallKind {
    /// What a character says.
    #[default]
    Answer,
    /// What a character says to a client of `/v1`, which has shaped the request.
    ClientAnswer,
    /// A yes or a no about a few lines.
    Question,
    /// A summary, which has a budget of its own.
    Summary,
    /// What a character does, as JSON.
    Decision,
    /// A part of a world's draft.
    Draft,
    /// A reply in an experiment. Its effort never changes, because that would change the results.
    Study,
}

impl CallKind {
    pub(crate) const ALL: [Self; 7] = [
        Self::Answer,
        Self::ClientAnswer,
        Self::Question,
        Self::Summary,
        Self::Decision,
        Self::Draft,
        Self::Study,
    ];

    /// The reasoning budget before anything is known about the model. An answer has none, because only then can the
    /// provider observe its limit exactly.
    pub const fn first_reasoning_budget(self) -> ReasoningBudget {
        let tokens = match self {
            Self::Answer | Self::ClientAnswer => 0,
            Self::Question | Self::Summary | Self::Decision => 1_024,
            Self::Draft => 2_048,
            Self::Study => 4_096,
        };
        ReasoningBudget { tokens, needed: 0 }
    }

    /// The largest reasoning budget that a model gets, however often it runs out. A researcher may ask for the highest
    /// efforts.
    pub(crate) const fn reasoning_tokens_max(self) -> u32 {
        match self {
            Self::Study => 32_768,
            _ => 16_384,
        }
    }

    pub(crate) const fn is_answer(self) -> bool {
        matches!(self, Self::Answer | Self::ClientAnswer)
    }

    /// True if the model is asked for as little reasoning as it allows.
    pub(crate) const fn wants_least_effort(self) -> bool {
        matches!(self, Self::Question | Self::Summary | Self::Draft)
    }
}

/// The tokens that a model may spend on reasoning, in addition to the limit of its reply.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct ReasoningBudget {
    pub tokens: u32,
    /// The part of `tokens` that the model is expected to use. A daily budget that is nearly spent may take away the rest.
    pub needed: u32,
}

impl ReasoningBudget {
    /// This budget, reduced to `tokens`, but not below what is needed.
    #[must_use]
    pub fn reduced_to(self, tokens: u32) -> Self {
        Self {
            tokens: tokens.max(self.needed).min(self.tokens),
            ..self
        }
    }
}

/// The reasoning budget that the next call of each kind gets.
#[derive(Debug, Clone, Copy, Default)]
pub struct ReasoningBudgets(pub(crate) [ReasoningBudget; CallKind::ALL.len()]);

impl ReasoningBudgets {
    pub fn of(&self, kind: CallKind) -> ReasoningBudget {
        self.0[kind as usize]
    }
}
