//! This process's workers, which share a run with each other and with other processes.

use super::{GenerationOptions, Producer};
use chrono::{DateTime, Utc};
use metrics::{counter, histogram};
use parlor_engine::companions::Agenda;
use parlor_model::people::companion::DEFAULT_BATCH;
use parlor_model::{AccountId, Clock, Slug};
use parlor_ports::backoff::Backoff;
use parlor_ports::companions::{
    BatchResult, BulkOutcome, ClaimedBatch, GenerationRun, RunStatus, RunTotals,
};
use parlor_ports::store::CompanionWorkStore;
use parlor_ports::{PortError, PortResult};
use parlor_runtime::lease::StoreContact;
use parlor_telemetry::metric;
use std::collections::{BTreeMap, HashSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};
use tokio::sync::{Notify, mpsc};
use tokio::task::JoinSet;

/// Pause before a worker tries again to claim batches that others may release.
const RETRY_AFTER: Duration = Duration::from_millis(200);
/// Longest pause between two tries.
const PAUSE_MAX: Duration = Duration::from_secs(3);

/// Registers the run counters at zero: Prometheus sees no increase in a counter that first appears with its first
/// run.
pub(super) fn register_counters(world: &Slug) {
    counter!(metric::RUNS, "world" => world.to_string()).increment(0);
    counter!(metric::RUNAWAYS, "world" => world.to_string()).increment(0);
    counter!(metric::RUN_PEOPLE, "world" => world.to_string(), "outcome" => "talked").increment(0);
}

/// Works on a run until all of it is done, including other processes' batches, and reports each part that this
/// process writes. Returns the finished run.
///
/// # Errors
/// Fails if the store is unavailable for longer than the options' `patience`, or rejects a request.
pub async fn work(
    producer: &Arc<Producer>,
    store: &Arc<dyn CompanionWorkStore>,
    clock: &Arc<dyn Clock>,
    run: &GenerationRun,
    options: GenerationOptions,
    progress: mpsc::Sender<RunTotals>,
) -> PortResult<GenerationRun> {
    producer.publish_topics(&**store, run.at).await?;
    let pooled_topics = producer.pooled(&**store, run.at).await?;
    let options = producer.adjust_options(options);
    let shared = Arc::new(RunWork {
        producer: Arc::clone(producer),
        store: Arc::clone(store),
        clock: Arc::clone(clock),
        agenda: Arc::new(producer.agenda(&pooled_topics, run.at)),
        had_first_conversation: Arc::new(producer.had_first_conversation(&**store, run).await?),
        run: run.clone(),
        options,
        unclaimed: AtomicU64::new(run.planned.saturating_sub(run.totals.accounts)),
        done: Notify::new(),
        contact: StoreContact::default(),
        progress,
    });

    // The last worker to end drops `progress`, which ends the reports.
    let mut workers: JoinSet<_> = std::iter::repeat_n(shared, options.workers.max(1))
        .map(RunWork::work)
        .collect();
    while let Some(ended) = workers.join_next().await {
        ended.map_err(|error| PortError::terminal("a worker ended", error))??;
    }

    let finished = store.finish_run(run.id, clock.now()).await?;
    counter!(metric::RUNS, "world" => run.world.to_string()).increment(1);
    finished.ok_or_else(|| PortError::terminal("the run is gone", run.id))
}

/// What the workers of one process share.
struct RunWork {
    producer: Arc<Producer>,
    store: Arc<dyn CompanionWorkStore>,
    clock: Arc<dyn Clock>,
    agenda: Arc<Agenda>,
    had_first_conversation: Arc<HashSet<AccountId>>,
    run: GenerationRun,
    options: GenerationOptions,
    /// People not yet claimed, assuming that no other process works on the run.
    unclaimed: AtomicU64,
    /// Wakes the workers that are waiting for the run to end.
    done: Notify,
    /// Updated by each claim, because a command that works on a run sends no heartbeats.
    contact: StoreContact,
    progress: mpsc::Sender<RunTotals>,
}

/// Whether any worker, in any process, still has work to do on a run.
enum RunProgress {
    Finished,
    Unfinished,
}

impl RunWork {
    /// The loop of one worker.
    async fn work(self: Arc<Self>) -> PortResult<()> {
        let mut failing_since: Option<DateTime<Utc>> = None;
        let mut backoff = Backoff::default();
        loop {
            match self.process_part().await {
                Ok(RunProgress::Finished) => return Ok(()),
                Ok(RunProgress::Unfinished) => {
                    failing_since = None;
                    backoff = Backoff::default();
                }
                Err(error) if error.is_retryable() => {
                    let now = self.clock.now();
                    let since = *failing_since.get_or_insert(now);
                    if (now - since).to_std().unwrap_or_default() > self.options.patience {
                        return Err(error);
                    }
                    tracing::warn!(%error, run.id = %self.run.id, "a part of the run failed, trying again");
                    tokio::time::sleep(backoff.next_wait()).await;
                }
                Err(error) => return Err(error),
            }
        }
    }

    /// How many batches to claim: fewer towards the end, so that no worker has much left when the others finish.
    fn batches_to_claim(&self) -> u32 {
        let unclaimed = self.unclaimed.load(Ordering::Relaxed);
        let workers = u64::try_from(self.options.workers).unwrap_or(1).max(1);
        let half_share = unclaimed / (2 * workers * u64::from(DEFAULT_BATCH));
        match u32::try_from(half_share) {
            Ok(batches) => batches.clamp(1, self.options.batches.max(1)),
            Err(_) => self.options.batches,
        }
    }

    /// Claims, decides and writes one part, which is the batches of one claim.
    async fn process_part(&self) -> PortResult<RunProgress> {
        let now = self.clock.now();
        let batches = self.claim(now).await?;
        if batches.is_empty() {
            return self.finish_or_wait(now).await;
        }

        let mut decided = self.decide(batches).await?;
        self.producer
            .rewrite_with_models(&self.run, &mut decided)
            .await;
        self.commit_and_report(decided).await?;
        Ok(RunProgress::Unfinished)
    }

    /// Claims the batches of the next part. Returns none if all are done or claimed by other workers.
    async fn claim(&self, now: DateTime<Utc>) -> PortResult<Vec<ClaimedBatch>> {
        let term = self.options.lease;
        let expired_before = self.contact.expired_before(term, now);
        let claim = self.store.claim_batches(
            &self.run,
            expired_before,
            term.until(now),
            self.batches_to_claim(),
        );
        let batches = self.timed("claim", claim).await?;
        self.contact.reached(self.clock.now());

        let people: usize = batches.iter().map(|batch| batch.households.len()).sum();
        // Can't fail: the closure always returns `Some`.
        let _ = self
            .unclaimed
            .try_update(Ordering::Relaxed, Ordering::Relaxed, |left| {
                Some(left.saturating_sub(people as u64))
            });
        Ok(batches)
    }

    /// Tries to finish the run. If it is not done, waits a moment for the other workers.
    async fn finish_or_wait(&self, now: DateTime<Utc>) -> PortResult<RunProgress> {
        // The waiter is created before the check, so that it can't miss a notification.
        let done = self.done.notified();
        let run = self.store.finish_run(self.run.id, now).await?;
        if run.is_none_or(|run| run.status == RunStatus::Done) {
            self.done.notify_waiters();
            return Ok(RunProgress::Finished);
        }
        // The caller checks again in either case, so a timeout is no error.
        let _ = tokio::time::timeout(RETRY_AFTER, done).await;
        Ok(RunProgress::Unfinished)
    }

    /// Decides the batches on a blocking thread.
    async fn decide(&self, batches: Vec<ClaimedBatch>) -> PortResult<Vec<BatchResult>> {
        let producer = Arc::clone(&self.producer);
        let agenda = Arc::clone(&self.agenda);
        let run = self.run.clone();
        let had_first_conversation = Arc::clone(&self.had_first_conversation);
        let decision = tokio::task::spawn_blocking(move || {
            batches
                .iter()
                .map(|batch| producer.decide(&run, &agenda, batch, &had_first_conversation))
                .collect::<Vec<BatchResult>>()
        });
        self.timed("decide", decision)
            .await
            .map_err(|error| PortError::terminal("a part of the run can't be decided", error))
    }

    /// Commits a part, and reports the totals of the batches that were applied.
    async fn commit_and_report(&self, decided: Vec<BatchResult>) -> PortResult<()> {
        let mut tallies: BTreeMap<u32, RunTotals> = decided
            .iter()
            .map(|batch| (batch.number, batch.totals.clone()))
            .collect();

        let commit = self.commit(decided);
        match self.timed("write", commit).await? {
            BulkOutcome::Applied(numbers) => {
                tallies.retain(|number, _| numbers.contains(number));
                let mut tally = RunTotals::default();
                tallies.values().for_each(|part| tally.add(part));
                self.record_metrics(&tally);
                // The receiver of progress reports may be gone.
                let _ = self.progress.send(tally).await;
            }
            // A companion was modified meanwhile. Pause, or repeated changes would keep this worker spinning.
            BulkOutcome::Stale => tokio::time::sleep(RETRY_AFTER).await,
        }
        Ok(())
    }

    /// Writes a part. If models wrote it, the write is retried during an outage, because the words were paid for and
    /// nobody else may claim the part for a long time. Any other part is cheaper to decide again than to copy.
    async fn commit(&self, decided: Vec<BatchResult>) -> PortResult<BulkOutcome> {
        if (self.producer.authors)().is_empty() {
            return self.store.commit_batches(&self.run, decided).await;
        }
        let give_up_at = self.clock.now() + self.options.patience;
        loop {
            match self.store.commit_batches(&self.run, decided.clone()).await {
                Err(error) if error.is_retryable() && self.clock.now() < give_up_at => {
                    tracing::warn!(%error, run.id = %self.run.id, "a part of the run can't be written yet");
                    tokio::time::sleep(PAUSE_MAX).await;
                }
                outcome => return outcome,
            }
        }
    }

    /// Awaits `work`, and records its duration under the label `part`.
    async fn timed<T>(&self, part: &'static str, work: impl Future<Output = T>) -> T {
        let start = Instant::now();
        let done = work.await;
        histogram!(metric::RUN_SECONDS, "world" => self.run.world.to_string(), "part" => part)
            .record(start.elapsed().as_secs_f64());
        done
    }

    fn record_metrics(&self, tally: &RunTotals) {
        self.count_people("talked", tally.conversations);
        for (reason, count) in &tally.skipped {
            self.count_people(reason, *count);
        }
        counter!(metric::RUNAWAYS, "world" => self.run.world.to_string()).increment(tally.runaways);
    }

    fn count_people(&self, outcome: &str, count: u64) {
        let world = self.run.world.to_string();
        counter!(metric::RUN_PEOPLE, "world" => world, "outcome" => outcome.to_owned())
            .increment(count);
    }
}
