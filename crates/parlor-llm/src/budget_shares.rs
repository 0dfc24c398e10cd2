//! Which daily budgets pay for a call. Each world has a set of them, and so has the server as a whole. A call needs
//! capacity in both sets.

use super::budget::{BudgetShare, DailyBudget, FlushScope, Ticket};
use super::model::ModelError;
use chrono::NaiveDate;
use parlor_model::{Clock, Slug};
use parlor_ports::PortError;
use parlor_ports::usage::{DailyLimits, UsageStore};
use std::sync::Arc;

/// The budgets of one world, or of the server, in the order of [`BudgetShare::ALL`].
pub(super) struct BudgetShares([DailyBudget; 5]);

impl BudgetShares {
    /// Creates budgets without limits. Without a `world` they are the server's.
    pub(super) fn new(
        world: Option<&Slug>,
        store: &Arc<dyn UsageStore>,
        clock: &Arc<dyn Clock>,
    ) -> Self {
        Self(
            BudgetShare::ALL
                .map(|share| DailyBudget::new(world.cloned(), share, store.clone(), clock.clone())),
        )
    }

    /// Sets the limits for all calls, and those for own life alone.
    pub(super) fn set_limits(&self, all: DailyLimits, own_life: DailyLimits) {
        for (share, budget) in BudgetShare::ALL.into_iter().zip(&self.0) {
            budget.set_limits(if share == BudgetShare::OwnLifeAlone {
                own_life
            } else {
                all
            });
        }
    }

    /// The budgets that pay for a call of this share.
    pub(super) fn paying_for(&self, share: BudgetShare) -> impl Iterator<Item = &DailyBudget> {
        let own_life_alone = (share == BudgetShare::OwnLife).then_some(BudgetShare::OwnLifeAlone);
        own_life_alone
            .into_iter()
            .chain([share])
            .map(|share| &self.0[share as usize])
    }

    /// See [`DailyBudget::flush`].
    pub(super) async fn flush(&self, scope: FlushScope) -> Result<(), PortError> {
        for budget in &self.0 {
            budget.flush(scope).await?;
        }
        Ok(())
    }
}

/// What one call has reserved in all its budgets. If it is dropped without being settled, all of that is returned.
pub(super) struct CallTickets<'a> {
    held: Vec<(&'a DailyBudget, Ticket)>,
    /// The day that the call is charged to.
    pub(super) day: NaiveDate,
    /// How many requests it may make, at least 1.
    pub(super) calls: u64,
}

impl<'a> CallTickets<'a> {
    /// Reserves up to `calls` requests, and `tokens`, in each of the `budgets`.
    ///
    /// # Errors
    /// The error of the first budget that refuses.
    pub(super) async fn admit(
        budgets: &[&'a DailyBudget],
        calls: u64,
        tokens: u64,
    ) -> Result<Self, ModelError> {
        let mut tickets = Self {
            held: Vec::new(),
            day: NaiveDate::default(),
            calls,
        };
        for &budget in budgets {
            // A budget may grant fewer requests than it is asked for, and the next one is then asked for no more than
            // those.
            let ticket = budget.admit(tickets.calls, tokens).await?;
            tickets.day = ticket.day;
            tickets.calls = ticket.calls;
            tickets.held.push((budget, ticket));
        }
        Ok(tickets)
    }

    /// Charges what the call has used.
    pub(super) fn settle(mut self, calls: u64, tokens: u64) {
        for (budget, ticket) in self.held.drain(..) {
            budget.settle(&ticket, calls, tokens);
        }
    }

    /// Charges a call whose real usage is unknown: all that was reserved, and at least one request with `tokens`.
    pub(super) fn forfeit(mut self, tokens: u64) {
        for (budget, ticket) in self.held.drain(..) {
            let reserved = ticket.reserved;
            budget.settle(&ticket, reserved.calls.max(1), reserved.tokens.max(tokens));
        }
    }
}

impl Drop for CallTickets<'_> {
    fn drop(&mut self) {
        for (budget, ticket) in &self.held {
            budget.settle(ticket, 0, 0);
        }
    }
}
