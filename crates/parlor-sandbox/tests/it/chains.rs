//! A conversation that skips the bus produces the same lines as one that uses it.

use parlor_engine::opening::OpeningRequest;
use parlor_model::{Clock, Envelope, EventBody, Message, Slug, SystemClock};
use parlor_ports::store::{Store, StoreAdmin};
use parlor_sandbox::{Scenario, scenario};
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use parlor_workers::{BatchItem, StepResult, StepRunner};
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

const CONVERSATIONS: u128 = 40;

/// The Friends with gossip and asides, and conversations that are about to begin.
struct Cafe {
    runner: StepRunner,
    world: Slug,
    waiting: Vec<Arc<Envelope>>,
}

impl Cafe {
    async fn new(scenario: &Scenario, pace: Duration) -> Self {
        let clock: Arc<dyn Clock> = Arc::new(SystemClock);
        let store = SqliteStore::open(SqliteOptions::memory(), clock.clone());
        let store = store.await.unwrap();
        store.migrate().await.unwrap();
        let store: Arc<dyn Store> = Arc::new(store);
        let world = scenario.world().unwrap();
        let runtime = scenario::runtime(&world, pace).unwrap();
        let open = |n| {
            let opening = OpeningRequest::default();
            let key = Uuid::from_u128(n);
            runtime
                .engine
                .open(opening, key, clock.now())
                .unwrap()
                .effects
        };
        let openings: Vec<_> = (0..CONVERSATIONS).map(open).collect();
        store.commit(&openings).await.unwrap();
        let sends = openings.into_iter().flat_map(|opening| opening.sends);
        Self {
            waiting: sends.map(|row| row.envelope).collect(),
            runner: StepRunner::new(vec![runtime], store, clock, false),
            world: world.name.clone(),
        }
    }

    /// Takes all that waits through the step, remarks first, as they come first when there is a pace.
    async fn step(&mut self, chain: u16) {
        let mut events = std::mem::take(&mut self.waiting);
        events.sort_by_key(|event| !matches!(event.body, EventBody::Overheard(_)));
        for item in self.runner.take(&events, chain).await {
            match item {
                BatchItem::Over(StepResult::Done(rows)) => {
                    self.waiting
                        .extend(rows.into_iter().map(|row| row.envelope));
                }
                BatchItem::Over(step) => assert_eq!(step, StepResult::Nothing),
                BatchItem::Slow(_) => panic!("no model speaks here"),
            }
        }
    }

    /// Goes on to the end; gives how many envelopes there were.
    async fn finish(&mut self, chain: u16) -> usize {
        let mut envelopes = 0;
        while !self.waiting.is_empty() {
            envelopes += self.waiting.len();
            self.step(chain).await;
        }
        let worlds = std::slice::from_ref(&self.world);
        assert_eq!(self.runner.store().outbox_depth(worlds).await, Ok(0));
        envelopes
    }

    /// Everything said, without its times: conversation by conversation, in order.
    async fn said(&self) -> Vec<Message> {
        let page = self.runner.store().world_messages(&self.world, None, 5_000);
        let mut said = page.await.unwrap().items;
        said.reverse();
        said.sort_by_key(|message| message.conversation_id);
        for message in &mut said {
            message.created_at = Default::default();
        }
        said
    }
}

fn friends() -> Scenario {
    Scenario::bundled("friends").unwrap()
}

/// The Friends with conversations that don't affect each other. With grudges, the words of one depend on how far the
/// others have got, which chains change.
fn independent_friends() -> Scenario {
    friends().without("grudges")
}

#[tokio::test]
async fn chains_of_any_length_say_the_same_words_with_fewer_envelopes() {
    let remarks_on_all = independent_friends().with(|file| {
        let aside = file["mechanics"]["aside"].as_table_mut().unwrap();
        aside.insert("all".into(), true.into());
    });
    for scenario in [independent_friends(), remarks_on_all] {
        let mut by_bus = Cafe::new(&scenario, Duration::ZERO).await;
        let all = by_bus.finish(1).await;
        let expected = by_bus.said().await;
        assert!(
            expected.len() > 400,
            "there is gossip, and there are asides"
        );
        for chain in [2, 3, 7, 32] {
            let mut cafe = Cafe::new(&scenario, Duration::ZERO).await;
            cafe.runner.local_cast.add_all(&cafe.world);
            let sent = cafe.finish(chain).await;
            assert!(sent < all, "chains of {chain}: {sent} of {all} envelopes");
            assert_eq!(cafe.said().await, expected, "chains of {chain}");
        }
    }
}

#[tokio::test]
async fn nobody_speaks_for_a_character_of_another_process() {
    let mut cafe = Cafe::new(&friends(), Duration::ZERO).await;
    let here = ["ross", "joey"].map(|slug| Slug::new(slug).unwrap());
    cafe.runner.local_cast.add(&cafe.world, &here);
    cafe.waiting.retain(|event| here.contains(&event.recipient));
    let openings = cafe.waiting.len();
    cafe.step(32).await;
    let said = cafe.said().await;
    assert!(said.len() > openings, "Ross and Joey go on together");
    assert!(said.iter().all(|m| m.from == "Ross" || m.from == "Joey"));
}

#[tokio::test]
async fn a_chain_that_is_delivered_twice_is_written_once() {
    let mut once = Cafe::new(&independent_friends(), Duration::ZERO).await;
    once.finish(1).await;
    let mut cafe = Cafe::new(&independent_friends(), Duration::ZERO).await;
    cafe.runner.local_cast.add_all(&cafe.world);
    // Once within the same batch, and once after it.
    cafe.waiting = [cafe.waiting.clone(), cafe.waiting.clone()].concat();
    let again = cafe.waiting.clone();
    cafe.step(3).await;
    cafe.waiting.extend(again);
    cafe.finish(32).await;
    assert_eq!(cafe.said().await, once.said().await);
}

#[tokio::test]
async fn a_pause_between_lines_is_kept() {
    let mut cafe = Cafe::new(&friends(), Duration::from_secs(1)).await;
    cafe.runner.local_cast.add_all(&cafe.world);
    cafe.step(32).await;
    assert_eq!(cafe.said().await.len(), CONVERSATIONS as usize);
}
