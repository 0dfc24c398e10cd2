//! Runs the jobs whose work grows with a person's data one at a time: saves, loads, imports, branches and deletions.
//!
//! Each is one transaction. On SQLite it holds the only writer, and on PostgreSQL a connection of the pool, so several
//! at once would keep other people's lines from the store.

use parking_lot::Mutex;
use parlor_ports::PortError;
use parlor_services::talk::error::TalkResult;
use std::collections::HashMap;
use std::pin::pin;
use std::sync::{Arc, Weak};
use std::time::Duration;
use tokio::sync::{Mutex as AsyncMutex, oneshot};
use tokio::time::{Instant, sleep, timeout};
use uuid::Uuid;

/// A job that ends sooner has delayed nobody noticeably, and is followed by no pause.
const QUICK_JOB: Duration = Duration::from_millis(50);
/// Long enough for the few commits that a line and its answer need.
const PAUSE_MAX: Duration = Duration::from_millis(500);
/// A job that takes longer may be waiting for a row or for another process, so other accounts' jobs go on.
const EXCLUSIVE_TIME_MAX: Duration = Duration::from_secs(5);

#[derive(Default)]
pub(crate) struct BulkJobs {
    running: Arc<AsyncMutex<()>>,
    /// Only one job of an account waits for `running`, so accounts take turns however many jobs each has sent.
    accounts: Mutex<HashMap<Uuid, Weak<AsyncMutex<()>>>>,
}

impl BulkJobs {
    /// Waits for the jobs ahead, and runs this one. Once it has begun it can't be cancelled: the store would finish the
    /// transaction anyway, and a client that hangs up could otherwise start any number of them.
    pub(crate) async fn run<T: Send + 'static>(
        &self,
        account: Uuid,
        job: impl Future<Output = TalkResult<T>> + Send + 'static,
    ) -> TalkResult<T> {
        let account_lock = self.lock_of(account).lock_owned().await;
        let running = self.running.clone().lock_owned().await;

        let (sender, receiver) = oneshot::channel();
        tokio::spawn(async move {
            let began = Instant::now();
            let mut job = pin!(async {
                // A caller that has hung up doesn't need the result.
                let _ = sender.send(job.await);
            });

            // A slow job gives up the lock for all accounts, but keeps its own account's.
            if timeout(EXCLUSIVE_TIME_MAX, &mut job).await.is_err() {
                drop(running);
                job.await;
            } else if began.elapsed() > QUICK_JOB {
                // Without a pause, each commit of another person's line would wait for one more job.
                sleep(began.elapsed().min(PAUSE_MAX)).await;
            }
            drop(account_lock);
        });

        receiver
            .await
            .map_err(|error| PortError::terminal("a bulk job ended without a result", error))?
    }

    fn lock_of(&self, account: Uuid) -> Arc<AsyncMutex<()>> {
        let mut accounts = self.accounts.lock();
        if let Some(lock) = accounts.get(&account).and_then(Weak::upgrade) {
            return lock;
        }

        let lock = Arc::default();
        accounts.retain(|_, lock| lock.strong_count() > 0);
        accounts.insert(account, Arc::downgrade(&lock));
        lock
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::future::join_all;

    /// Sends all jobs at once, each with its account and its duration. Returns when each began, in milliseconds.
    async fn start_times(jobs: &[(u128, u64)]) -> Vec<u128> {
        let bulk = BulkJobs::default();
        let sent = Instant::now();
        let results = join_all(jobs.iter().map(|&(account, ms)| {
            bulk.run(Uuid::from_u128(account), async move {
                let began = sent.elapsed().as_millis();
                sleep(Duration::from_millis(ms)).await;
                Ok(began)
            })
        }));
        results.await.into_iter().map(Result::unwrap).collect()
    }

    #[tokio::test(start_paused = true)]
    async fn a_long_job_is_followed_by_a_pause_and_a_quick_one_is_not() {
        let began = start_times(&[(1, 10), (2, 200), (3, 2_000), (4, 10)]).await;
        assert_eq!(began, [0, 10, 410, 2_910]);
    }

    #[tokio::test(start_paused = true)]
    async fn an_account_waits_for_only_one_job_of_another() {
        let began = start_times(&[(1, 10), (1, 10), (1, 10), (2, 10)]).await;
        assert_eq!(began, [0, 20, 30, 10]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_job_that_hangs_holds_back_only_its_own_account() {
        let began = start_times(&[(1, 60_000), (1, 10), (2, 10)]).await;
        assert_eq!(began, [0, 60_000, 5_000]);
    }

    #[tokio::test(start_paused = true)]
    async fn hanging_up_does_not_let_the_next_job_begin() {
        let bulk = BulkJobs::default();
        let sent = Instant::now();
        let abandoned = bulk.run(Uuid::nil(), async {
            sleep(QUICK_JOB).await;
            Ok(())
        });
        assert!(timeout(QUICK_JOB / 10, abandoned).await.is_err());

        let began = bulk.run(Uuid::nil(), async move { Ok(sent.elapsed()) });
        assert_eq!(began.await, Ok(QUICK_JOB));
    }
}
