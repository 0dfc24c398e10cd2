//! The scheduled part of the jobs role. At each time in a world's schedule one process begins a run, and every
//! process works on it. One process also refreshes the topics periodically.
//!
//! Unfinished runs (every process was killed) are resumed at the next poll, including the one at startup, oldest
//! first. A scheduled time that passed while no process was running is caught up within half a minute, and skipped
//! after that.

use crate::companions::{GenerationOptions, Producer, TopicSource, work};
use chrono::{DateTime, Utc};
use parlor_model::{Clock, Slug};
use parlor_ports::PortResult;
use parlor_ports::companions::{GenerationRun, NewCompanionRun};
use parlor_ports::store::CompanionWorkStore;
use parlor_runtime::lease::{LeaseTerm, StoreContact};
use parlor_world::Schedule;
use std::sync::Arc;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Maximum number of runs processed before the clock is checked again.
const RUNS_AT_ONCE: usize = 20;

pub struct ScheduleRole {
    /// When runs begin. With `None`, only the topics are maintained.
    pub schedule: Option<Schedule>,
    pub seed: u64,
    /// This process.
    pub holder: Uuid,
    pub source: Option<Arc<dyn TopicSource>>,
    pub work: GenerationOptions,
    pub producer: Arc<Producer>,
    pub store: Arc<dyn CompanionWorkStore>,
    pub clock: Arc<dyn Clock>,
    pub contact: Arc<StoreContact>,
}

impl ScheduleRole {
    fn world(&self) -> &Slug {
        &self.producer.world().name
    }

    /// Runs until cancelled.
    pub async fn run(self, cancel: CancellationToken) {
        super::work::register_counters(self.world());
        cancel.run_until_cancelled(self.keep_polling()).await;
    }

    async fn keep_polling(&self) {
        let mut polled_at = self.clock.now();
        loop {
            let now = self.clock.now();
            // While it is unknown whether the leader is alive, scheduled times are left pending for the next leader.
            let settled_until = self.expired_before(polled_at, now);
            match self.look(polled_at, now).await {
                Ok(()) => polled_at = settled_until,
                Err(error) => {
                    tracing::warn!(world = %self.world(), %error, "can't begin or resume a run");
                }
            }
            tokio::time::sleep(LeaseTerm::RUN_LEADER.renew_every).await;
        }
    }

    /// Returns the cutoff for the leader's lease: the leader is presumed dead if its lease ended before this time. The
    /// cutoff is never earlier than it was at the last poll.
    fn expired_before(&self, polled_at: DateTime<Utc>, now: DateTime<Utc>) -> DateTime<Utc> {
        self.contact
            .expired_before(LeaseTerm::RUN_LEADER, now)
            .max(polled_at)
            .min(now)
    }

    /// Does the work that fell due between two polls.
    pub async fn look(&self, after: DateTime<Utc>, now: DateTime<Utc>) -> PortResult<()> {
        let lease = format!("generation {}", self.world());
        let store = &*self.store;
        let term = LeaseTerm::RUN_LEADER;
        let expired_before = self.expired_before(after, now);
        let is_leader = store
            .take_lease(&lease, self.holder, expired_before, term.until(now))
            .await?;
        if is_leader {
            self.producer.publish_topics(store, now).await?;
            if let Some(source) = &self.source {
                self.producer.refresh_pool(store, &**source, now).await?;
            }
            // The previous leader may have been killed just before a scheduled time, which then had no leader.
            let after = after.min(now - term.length * 2);
            self.begin_due(after, now).await?;
        }

        // Each newcomer has a run of their own, which should not wait for the next poll.
        for _ in 0..RUNS_AT_ONCE {
            match self.store.unfinished_run(self.world()).await? {
                Some(run) => self.finish(&run).await?,
                None => break,
            }
        }
        Ok(())
    }

    /// Begins the run for the first scheduled time after `after`, if that time has come.
    async fn begin_due(&self, after: DateTime<Utc>, now: DateTime<Utc>) -> PortResult<()> {
        let Some(schedule) = &self.schedule else {
            return Ok(());
        };
        let Some(due_at) = schedule.next_after(after).filter(|due_at| *due_at <= now) else {
            return Ok(());
        };

        let run = NewCompanionRun {
            due_at: Some(due_at),
            percent: self.producer.generator().rules().group.percent,
            batch_size: schedule.batch,
            ..NewCompanionRun::of(
                &self.producer.world().name,
                self.producer.world().run_batch(),
                self.seed,
                due_at,
            )
        };
        let latest = self.store.runs(self.world(), 1).await?.pop();
        let run = self.store.begin_run(&run).await?;
        // An earlier poll may already have begun this run.
        if latest.is_none_or(|latest| latest.ordinal < run.ordinal) {
            tracing::info!(world = %self.world(), run.id = %run.id, people = run.planned, "began a run");
        }
        Ok(())
    }

    async fn finish(&self, run: &GenerationRun) -> PortResult<()> {
        // Nobody reads the reports of progress.
        let (progress, _) = mpsc::channel(1);
        let store = &self.store;
        let clock = &self.clock;
        let options = self.work;
        let done = work(&self.producer, store, clock, run, options, progress).await?;
        tracing::info!(
            world = %self.world(),
            run.id = %done.id,
            run.conversations = done.totals.conversations,
            run.runaways = done.totals.runaways,
            "a run is done"
        );
        Ok(())
    }
}
