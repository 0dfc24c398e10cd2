//! The bookkeeping of a study's calls, and the decision whether the next one may be made.

use super::caps::{CapArgs, ModelSpending};
use super::journal::{ReplyJournal, ReplyKey};
use super::prompt::CrowdPrompt;
use parlor_experiments::report::ConditionModelUse;
use std::collections::{HashMap, HashSet};

/// It is kept under one lock, so that nothing is asked twice and the caps hold.
#[derive(Default)]
pub(super) struct CallLedger {
    pub(super) journal: ReplyJournal,
    /// The cost of the replies and tries that existed at the start.
    earlier: ModelSpending,
    in_flight: HashMap<ReplyKey, PlannedCall>,
    /// The most that the calls in flight may cost.
    reserved: ModelSpending,
    /// The conditions under which the model has replied in this process.
    proven: HashSet<usize>,
    /// What this process has spent.
    pub(super) asked: ModelSpending,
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
    pub(super) most: ModelSpending,
}

impl PlannedCall {
    fn asks_model(&self) -> bool {
        self.most.calls > 0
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
    pub(super) fn new(journal: ReplyJournal, earlier: ModelSpending, conditions: usize) -> Self {
        Self {
            journal,
            earlier,
            uses: vec![ConditionModelUse::default(); conditions],
            ..Self::default()
        }
    }

    /// A call goes beside others only if the caps can pay for the most that it may cost. Alone, it goes if they can pay
    /// for what it is expected to cost, so only the last call can exceed a cap. A condition has one call at a time until
    /// the model has replied, so that only one is wasted if it needs a larger reasoning budget or refuses a setting.
    pub(super) fn admit(
        &mut self,
        key: ReplyKey,
        call: PlannedCall,
        caps: &CapArgs,
    ) -> CallAdmission {
        let waits_for_first = call.asks_model()
            && !self.is_proven(call.condition)
            && self
                .in_flight
                .values()
                .any(|other| other.asks_model() && other.condition == call.condition);
        if waits_for_first || self.in_flight.contains_key(&key) {
            return CallAdmission::Wait;
        }

        let is_alone = self.reserved.calls == 0;
        let mut whole = if is_alone { call.expected } else { call.most };
        for part in [self.earlier, self.asked, self.reserved] {
            whole += part;
        }
        match caps.exceeded_by(whole).filter(|_| call.asks_model()) {
            Some(cap) if is_alone => CallAdmission::OverCap(cap),
            // Calls in flight usually cost less than was reserved for them.
            Some(_) => CallAdmission::Wait,
            None => {
                self.in_flight.insert(key, call);
                self.reserved += call.most;
                CallAdmission::Admitted
            }
        }
    }

    /// Replaces the reservation of an admitted call by what it has cost.
    pub(super) fn settle(&mut self, key: &ReplyKey, spending: ModelSpending) {
        self.asked += spending;
        if let Some(call) = self.in_flight.remove(key) {
            self.reserved -= call.most;
            self.proven
                .extend((spending.calls > 0).then_some(call.condition));
        }
    }

    pub(super) fn is_proven(&self, condition: usize) -> bool {
        self.proven.contains(&condition)
    }

    pub(super) fn note_use(&mut self, condition: usize, prompt: &CrowdPrompt, key: &ReplyKey) {
        let used = &mut self.uses[condition];
        used.cuts += prompt.cuts;
        if let Some(origin) = self.journal.origin(key)
            && !used.origins.contains(origin)
        {
            used.origins.push(origin.clone());
        }
    }
}
