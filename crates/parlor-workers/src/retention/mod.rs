//! Deletes what is older than the retention in force.
//!
//! The store holds that retention ([`RetentionState`]), so a process that starts with other settings or a wrong clock
//! can't delete anything before the operator has had a day's notice.

mod describe;
mod policy;
mod sweep;

pub use describe::{RetentionWait, describe_in_force, describe_waits};
pub use policy::RetentionPolicy;

use chrono::{DateTime, TimeDelta, Utc};
use describe::{describe_jump, describe_notice};
use parlor_model::Clock;
use parlor_model::retention::{Retention, RetentionScope, RetentionState};
use parlor_ports::PortResult;
use parlor_ports::archive::HistoryChange;
use parlor_ports::store::ExpiryStore;
use parlor_services::worlds::Worlds;
use parlor_world::World;
use std::sync::Arc;
use std::time::Duration;
use sweep::RetentionSweep;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

const ROUND_EVERY: Duration = Duration::from_secs(60);
/// The pause between rounds while the operator may confirm something.
const WAITING_ROUND_EVERY: Duration = Duration::from_secs(2);
/// Idle talks are searched for only this often, because no index finds them: every line would have to update it.
const TALKS_EVERY: TimeDelta = TimeDelta::hours(1);
const RECLAIM_EVERY: TimeDelta = TimeDelta::days(1);

pub struct RetentionRole {
    store: Arc<dyn ExpiryStore>,
    clock: Arc<dyn Clock>,
    policy: RetentionPolicy,
    /// The state of the previous round, whose changes have been logged.
    logged: RetentionState,
    /// The retention under which talks were last swept, and when.
    talks_swept: Option<(Retention, DateTime<Utc>)>,
    reclaimed_at: Option<DateTime<Utc>>,
    has_space_to_reclaim: bool,
}

impl RetentionRole {
    pub fn new(
        store: Arc<dyn ExpiryStore>,
        clock: Arc<dyn Clock>,
        policy: RetentionPolicy,
    ) -> Self {
        Self {
            store,
            clock,
            policy,
            logged: RetentionState::default(),
            talks_swept: None,
            reclaimed_at: None,
            has_space_to_reclaim: false,
        }
    }

    pub async fn run(mut self, worlds: Worlds, cancel: CancellationToken) {
        while let Some(done) = cancel.run_until_cancelled(self.round(&worlds.all())).await {
            let pause = match done {
                Ok(()) if self.logged.is_waiting() => WAITING_ROUND_EVERY,
                Ok(()) => ROUND_EVERY,
                Err(error) => {
                    tracing::warn!(%error, "what has expired can't be deleted, trying again in a minute");
                    ROUND_EVERY
                }
            };
            cancel.run_until_cancelled(sleep(pause)).await;
        }
    }

    /// Stores what this process asks for, deletes all that has expired by now, and reclaims the space now and then.
    /// Nothing is deleted while the clock is in doubt.
    pub async fn round(&mut self, worlds: &[Arc<World>]) -> PortResult<()> {
        let now = self.clock.now();
        let store = &*self.store.clone();
        let state = self.policy.record(store, worlds, now).await?;
        self.log_changes(&state, now).await?;
        if state.clock_in_doubt().is_some() {
            return Ok(());
        }

        for world in worlds {
            let scope = RetentionScope::World(world.name.clone());
            let retention = state.in_force(&scope);
            if let Some(sweep) = RetentionSweep::new(store, scope, retention, now) {
                self.has_space_to_reclaim |= sweep.run().await?;
            }
        }

        // People's talks are swept less often than the worlds, or at once if their retention has changed.
        let retention = state.in_force(&RetentionScope::Talks);
        let is_due = self.talks_swept.is_none_or(|(swept_retention, swept_at)| {
            swept_retention != retention || (now - swept_at).abs() >= TALKS_EVERY
        });
        if is_due {
            if let Some(sweep) = RetentionSweep::new(store, RetentionScope::Talks, retention, now) {
                sweep.run().await?;
            }
            self.talks_swept = Some((retention, now));
        }

        let may_reclaim = self
            .reclaimed_at
            .is_none_or(|at| (now - at).abs() >= RECLAIM_EVERY);
        if self.has_space_to_reclaim && may_reclaim {
            self.reclaimed_at = Some(now);
            store.reclaim_space(HistoryChange::Expired).await?;
            self.has_space_to_reclaim = false;
        }
        Ok(())
    }

    /// Logs new notices, rules that have changed, and jumps of the clock, whichever process has stored them.
    async fn log_changes(&mut self, state: &RetentionState, now: DateTime<Utc>) -> PortResult<()> {
        for (scope, rule) in state.rules() {
            let earlier = self.logged.rule(&scope);
            if earlier.is_some_and(|earlier| earlier.in_force != rule.in_force) {
                tracing::warn!("the retention for {scope} is now {}", rule.in_force);
            }

            let logged_notice = earlier.and_then(|earlier| earlier.notice);
            let new_notice = rule.notice.filter(|notice| {
                logged_notice
                    .is_none_or(|logged| logged.takes_effect_at() != notice.takes_effect_at())
            });
            if let Some(notice) = new_notice {
                let wait = describe_notice(&*self.store, &scope, notice, now).await?;
                tracing::warn!("{}: {}", wait.what, wait.remedy);
            }
        }

        if clock_jumped_to(state) != clock_jumped_to(&self.logged) {
            if let Some(wait) = describe_jump(&*self.store, state).await? {
                tracing::warn!("{}: {}", wait.what, wait.remedy);
            } else {
                tracing::warn!("deletion no longer waits for the clock");
            }
        }

        self.logged = state.clone();
        Ok(())
    }
}

fn clock_jumped_to(state: &RetentionState) -> Option<DateTime<Utc>> {
    Some(state.clock_in_doubt()?.jump?.to)
}
