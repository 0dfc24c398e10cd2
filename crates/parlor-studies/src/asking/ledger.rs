//! The bookkeeping of a study's calls, and the decision whether the next one may be made.

use super::caps::{CapArgs, ModelSpending};
use super::journal::{ReplyJournal, ReplyKey};
use super::prompt::CrowdPrompt;
use parlor_experiments::report::ConditionModelUse;
use std::collections::{HashMap, HashSet};

/// The stored replies, the calls in flight and the spending. They are under one lock, so that nothing is asked twice
/// and the caps hold.
#[derive(Default)]
pub(super) struct CallLedger {
    pub(super) journal: ReplyJournal,
    /// The cost of the replies and tries that existed at the start.
    spent_earlier: ModelSpending,
    in_flight: HashMap<ReplyKey, PlannedCall>,
    /// The most that the calls in flight may cost.
    reserved: ModelSpending,
    /// The conditions under which the model has replied in this process.
    conditions_with_reply: HashSet<usize>,
    /// What this process has spent.
    pub(super) spent_now: ModelSpending,
    /// How often a stored reply was used.
    pub(super) reused: u64,
    /// The tries that ran out of tokens, and were made again with a larger reasoning budget.
    pub(super) ran_out: u64,
    /// One for each condition.
    pub(super) uses: Vec<ConditionModelUse>,
}

/// A call and what it may cost. A person's answer costs nothing.
#[derive(Clone, Copy, Default)]
pub(super) struct PlannedCall {
    pub(super) condition: usize,
    /// With as much reasoning as the model is expected to need.
    pub(super) expected: ModelSpending,
    /// With all of its reasoning budget.
    pub(super) worst_case: ModelSpending,
}

impl PlannedCall {
    fn asks_model(&self) -> bool {
        self.worst_case.calls > 0
    }
}

pub(super) enum CallAdmission {
    Admitted,
    /// Wait until another call has ended.
    Wait,
    /// This describes the cap that it would exceed.
    OverCap(String),
}

impl CallLedger {
    pub(super) fn new(
        journal: ReplyJournal,
        spent_earlier: ModelSpending,
        conditions: usize,
    ) -> Self {
        Self {
            journal,
            spent_earlier,
            uses: vec![ConditionModelUse::default(); conditions],
            ..Self::default()
        }
    }

    /// Decides whether a call may be made now, and if so reserves its cost.
    ///
    /// A call runs beside others only if the caps cover the most that it may cost. Alone, it runs if they cover what it
    /// is expected to cost, so only the last call can exceed a cap. A condition has one call at a time until the model
    /// has replied, so that only one is wasted if the model needs a larger reasoning budget or refuses a setting.
    pub(super) fn admit(
        &mut self,
        key: ReplyKey,
        call: PlannedCall,
        caps: &CapArgs,
    ) -> CallAdmission {
        let waits_for_first = call.asks_model()
            && !self.has_model_replied(call.condition)
            && self
                .in_flight
                .values()
                .any(|other| other.asks_model() && other.condition == call.condition);
        if waits_for_first || self.in_flight.contains_key(&key) {
            return CallAdmission::Wait;
        }

        let is_alone = self.reserved.calls == 0;
        let mut total = if is_alone {
            call.expected
        } else {
            call.worst_case
        };
        for part in [self.spent_earlier, self.spent_now, self.reserved] {
            total += part;
        }
        match caps.exceeded_by(total).filter(|_| call.asks_model()) {
            Some(cap) if is_alone => CallAdmission::OverCap(cap),
            // Calls in flight usually cost less than was reserved for them.
            Some(_) => CallAdmission::Wait,
            None => {
                self.in_flight.insert(key, call);
                self.reserved += call.worst_case;
                CallAdmission::Admitted
            }
        }
    }

    /// Replaces the reservation of an admitted call by what it has cost.
    pub(super) fn settle(&mut self, key: &ReplyKey, spending: ModelSpending) {
        self.spent_now += spending;
        if let Some(call) = self.in_flight.remove(key) {
            self.reserved -= call.worst_case;
            // A person's reply and a try without a reply count as no call.
            if spending.calls > 0 {
                self.conditions_with_reply.insert(call.condition);
            }
        }
    }

    pub(super) fn has_model_replied(&self, condition: usize) -> bool {
        self.conditions_with_reply.contains(&condition)
    }

    pub(super) fn note_use(&mut self, condition: usize, prompt: &CrowdPrompt, key: &ReplyKey) {
        let usage = &mut self.uses[condition];
        usage.cuts += prompt.cuts;
        if let Some(origin) = self.journal.origin(key)
            && !usage.origins.contains(origin)
        {
            usage.origins.push(origin.clone());
        }
    }
}
