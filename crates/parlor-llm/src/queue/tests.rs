use super::*;
use CallRank::{Person, Upkeep, World};
use futures::FutureExt;
use futures::future::join_all;
use tokio::sync::Semaphore;
use tokio::time::sleep;

const SECOND: Duration = Duration::from_secs(1);
const MODEL: &str = "chat";

/// A server that accepts every request, and works on a few.
struct BusyServer {
    queue: CallQueue,
    workers: Semaphore,
    /// A reply takes this long to begin, and as long again to end.
    half: Duration,
}

impl BusyServer {
    fn new(workers: usize, half: Duration) -> Self {
        Self {
            queue: CallQueue::new(64, true),
            workers: Semaphore::new(workers),
            half,
        }
    }

    /// How long the call waited for a worker.
    async fn ask(&self, rank: CallRank) -> Duration {
        let asked = Instant::now();
        let slot = self.queue.enter(MODEL, rank).await.unwrap();
        let working = async {
            let _worker = self.workers.acquire().await;
            let waited = asked.elapsed();
            sleep(self.half).await;
            slot.note_reply_begun();
            sleep(self.half).await;
            waited
        };
        tokio::select! {
            waited = working => waited,
            () = slot.outlasts(3 * self.half) => panic!("its wait for others counts as its own"),
        }
    }
}

#[tokio::test(start_paused = true)]
async fn people_go_first_then_upkeep_then_the_world() {
    let server = BusyServer::new(1, 60 * SECOND);
    let waits = join_all([World, World, Upkeep, Person].map(|rank| server.ask(rank))).await;
    assert!(waits[3] < waits[2] && waits[2] < waits[1], "{waits:?}");
}

#[tokio::test(start_paused = true)]
async fn a_person_waits_for_one_call_at_most() {
    for (workers, seconds) in [(1, 60), (1, 2), (4, 20)] {
        let server = BusyServer::new(workers, seconds * SECOND);
        let world = join_all((0..100).map(|_| server.ask(World)));
        let person = async {
            for pause in 1..10 {
                sleep(pause * SECOND).await;
                assert!(server.ask(Person).await <= 2 * server.half);
            }
        };
        tokio::join!(world, person);
    }
}

#[tokio::test(start_paused = true)]
async fn waiting_behind_other_people_does_not_count_towards_the_timeout() {
    let server = BusyServer::new(1, 60 * SECOND);
    let waits = join_all([Person; 6].map(|rank| server.ask(rank))).await;
    assert_eq!(waits[5], 600 * SECOND);
}

#[tokio::test(start_paused = true)]
async fn a_quick_server_with_free_slots_soon_gets_many_calls_at_once() {
    let server = BusyServer::new(64, SECOND / 2);
    let waits = join_all((0..300).map(|_| server.ask(World))).await;
    assert!(waits[299] < 15 * SECOND, "{:?}", waits[299]);
}

#[tokio::test(start_paused = true)]
async fn a_rate_limit_pauses_the_world_and_leaves_half_to_people() {
    let queue = CallQueue::new(64, false);
    let enter = async |rank| queue.enter(MODEL, rank).await.unwrap();
    for _ in 0..15 {
        enter(World).await.note_reply_begun();
    }
    enter(World)
        .await
        .note_rate_limit(Some(40 * SECOND), SECOND);
    let limited = Instant::now();

    assert!(enter(World).now_or_never().is_none());
    assert!(enter(Person).now_or_never().is_some());
    enter(Upkeep).await;
    assert_eq!(limited.elapsed(), 40 * SECOND);
    enter(World).await;
    let resumed = Instant::now();
    enter(World)
        .await
        .note_rate_limit(Some(3_600 * SECOND), SECOND);
    assert_eq!(resumed.elapsed(), 8 * SECOND);
    assert!(queue.enter(MODEL, World).await.is_err());
}

#[tokio::test(start_paused = true)]
async fn a_rate_limit_holds_back_only_the_model_that_got_it() {
    let queue = CallQueue::new(64, false);
    let refused = queue.enter("embedding", Upkeep).await.unwrap();
    refused.note_rate_limit(Some(40 * SECOND), SECOND);
    drop(refused);
    let start = Instant::now();

    assert!(!queue.admit_optional("embedding"));
    assert!(queue.admit_optional(MODEL));

    // The paused calls are the first in the queue, and have the higher rank.
    let calls = [("embedding", Upkeep), ("embedding", Upkeep), (MODEL, World)];
    let waits = join_all(calls.map(async |(model, rank)| {
        queue.enter(model, rank).await.unwrap();
        start.elapsed()
    }));
    assert_eq!(waits.await, [40 * SECOND, 40 * SECOND, Duration::ZERO]);
}
