//! Lets a call that nobody is waiting for wait until a provider has recovered.

use crate::model::{ConnectionFault, Model, ModelError, ModelFault};
use parlor_model::text::with_thousands_separators;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

/// The first wait, unless the provider names one. It doubles each time, up to [`WAIT_MAX`].
const FIRST_WAIT: Duration = Duration::from_secs(2);
const WAIT_MAX: Duration = Duration::from_secs(60);
/// The longest wait that a provider may ask for at once.
const ASKED_WAIT_MAX: Duration = Duration::from_secs(120);
/// A call fails after it has waited this long in total.
const WAITED_MAX: Duration = Duration::from_secs(3_600);
/// The same limit for a model that has never answered. It is short, because that model may be set up wrongly.
const WAITED_MAX_AT_FIRST: Duration = Duration::from_secs(120);
/// How often a call is repeated after a failure that was charged for.
const PAID_FAILURES_MAX: u32 = 5;

/// Lets a call wait out rate limits, overloads and broken connections.
#[derive(Clone, Copy)]
pub struct Patience<'a> {
    /// Ends the waiting, and the call then fails.
    pub stop: &'a CancellationToken,
    /// Receives a sentence for the operator before each wait.
    pub tell: &'a (dyn Fn(String) + Sync),
}

/// The waits of one call so far.
#[derive(Default)]
pub(super) struct Waits {
    count: u32,
    total: Duration,
    paid_failures: u32,
}

impl Patience<'_> {
    /// Waits if this failure may pass. Returns true if the call is to be made again.
    pub(super) async fn wait_out(
        self,
        error: &ModelError,
        model: &dyn Model,
        waits: &mut Waits,
    ) -> bool {
        let Some(wait) = waits.next_wait(error, model.habits().has_answered) else {
            return false;
        };

        let seconds = with_thousands_separators(wait.as_secs().max(1));
        (self.tell)(format!(
            "waiting {seconds} s to ask again: {}",
            error.without_advice()
        ));
        let is_stopped = tokio::time::timeout(wait, self.stop.cancelled())
            .await
            .is_ok();
        !is_stopped
    }
}

impl Waits {
    /// Counts a failure, and returns how long to wait before the next try. Returns `None` if the call should give up.
    fn next_wait(&mut self, error: &ModelError, has_answered: bool) -> Option<Duration> {
        use ModelFault::{BreakerOpen, RateLimited, ServerError, Timeout, Unreachable};
        let waited_max = match error.kind {
            RateLimited => WAITED_MAX,
            ServerError | Unreachable | Timeout | BreakerOpen if has_answered => WAITED_MAX,
            // An address that has never been reached is probably wrong.
            _ if error.connection == Some(ConnectionFault::Unopened) => return None,
            _ if error.connection == Some(ConnectionFault::ClosedEarly) => WAITED_MAX,
            // A model that has never answered is given one more try after a timeout.
            Timeout if self.count == 0 => WAITED_MAX_AT_FIRST,
            ServerError | Unreachable | BreakerOpen => WAITED_MAX_AT_FIRST,
            _ => return None,
        };

        let doubled = FIRST_WAIT.saturating_mul(2_u32.saturating_pow(self.count));
        let wait = error
            .retry_after
            .map(|retry_after| retry_after.clamp(FIRST_WAIT / 2, ASKED_WAIT_MAX))
            .unwrap_or(doubled.min(WAIT_MAX));
        self.count += 1;
        self.total += wait;
        if error.spent.total() > 0 {
            self.paid_failures += 1;
        }
        (self.total <= waited_max && self.paid_failures <= PAID_FAILURES_MAX).then_some(wait)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::TokenCount;

    fn minutes_waited(error: &ModelError, has_answered: bool) -> u64 {
        let mut waits = Waits::default();
        let all = std::iter::from_fn(|| waits.next_wait(error, has_answered));
        all.sum::<Duration>().as_secs() / 60
    }

    #[test]
    fn only_trouble_that_may_pass_for_free_is_waited_out_for_long() {
        let error = |kind| ModelError::new(kind, "");
        let unconnected = ModelError {
            connection: Some(ConnectionFault::Unopened),
            ..error(ModelFault::Unreachable)
        };
        let paid = ModelError {
            spent: TokenCount::new(500, 0),
            ..error(ModelFault::Timeout)
        };

        assert_eq!(minutes_waited(&error(ModelFault::ServerError), true), 59);
        assert_eq!(minutes_waited(&error(ModelFault::ServerError), false), 1);
        assert_eq!(minutes_waited(&unconnected, true), 59);
        assert_eq!(minutes_waited(&unconnected, false), 0);
        assert_eq!(minutes_waited(&paid, true), 1);
        assert_eq!(minutes_waited(&error(ModelFault::BudgetSpent), true), 0);
    }
}
