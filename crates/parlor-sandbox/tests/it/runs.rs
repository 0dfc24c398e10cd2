//! Which runs the jobs role begins and goes on with.

use chrono::{DateTime, TimeDelta, Utc};
use parlor_dialect::registry;
use parlor_model::{Clock, ManualClock, Slug};
use parlor_ports::companions::{Generation, NewCompanionRun, RunStatus};
use parlor_ports::store::Upkeep;
use parlor_sandbox::Scenario;
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use parlor_workers::companions::schedule::ScheduleRole;
use parlor_workers::companions::{GenerationOptions, Producer};
use std::sync::Arc;
use uuid::Uuid;

/// Nobody has companions, so a run is done as soon as somebody works on it.
struct House {
    store: Arc<SqliteStore>,
    role: ScheduleRole,
    world: Slug,
    /// The next time of the schedule.
    due_at: DateTime<Utc>,
}

impl House {
    async fn open() -> Self {
        let begun = DateTime::from_timestamp(1_790_000_000, 0).unwrap();
        let clock: Arc<dyn Clock> = Arc::new(ManualClock::new(begun));
        let store = SqliteStore::open(SqliteOptions::memory(), clock.clone()).await;
        let store = Arc::new(store.unwrap());
        store.migrate().await.unwrap();
        let world = Scenario::bundled("chatlings").unwrap().world().unwrap();
        let books = registry::phrasing(&world).unwrap();
        let schedule = world.schedule.clone().unwrap();
        let due_at = schedule.next_after(begun).unwrap();
        let role = ScheduleRole {
            schedule: Some(schedule),
            seed: 7,
            holder: Uuid::from_u128(1),
            source: None,
            work: GenerationOptions::default(),
            producer: Arc::new(Producer::new(world.clone(), &books).unwrap()),
            store: store.clone(),
            clock,
        };
        Self {
            role,
            store,
            world: world.name.clone(),
            due_at,
        }
    }

    async fn by_hand(&self) {
        let run = NewCompanionRun {
            world: self.world.clone(),
            seed: 7,
            at: self.due_at,
            due_at: None,
            percent: 100.0,
            accounts_max: None,
            batch: 100,
            only: None,
            unless_running: false,
        };
        self.store.begin_run(&run).await.unwrap();
    }

    /// How far its runs are, the oldest first.
    async fn runs(&self) -> Vec<RunStatus> {
        let runs = self.store.runs(&self.world, 10).await.unwrap();
        runs.iter().rev().map(|run| run.status).collect()
    }
}

#[tokio::test]
async fn runs_that_wait_are_done_at_one_look() {
    let house = House::open().await;
    house.by_hand().await;
    house.by_hand().await;
    let now = house.due_at - TimeDelta::hours(1);
    house.role.look(now, now).await.unwrap();
    assert_eq!(house.runs().await, [RunStatus::Done, RunStatus::Done]);
}

#[tokio::test]
async fn a_run_is_begun_though_who_led_was_killed_just_before() {
    let house = House::open().await;
    let killed = Uuid::from_u128(2);
    let at = |seconds| house.due_at + TimeDelta::seconds(seconds);
    let lease = format!("generation {}", house.world);
    let led = house.store.take_lease(&lease, killed, at(-5), at(10)).await;
    assert_eq!(led, Ok(true));
    house.role.look(at(-1), at(1)).await.unwrap();
    assert!(house.runs().await.is_empty());
    for seconds in [11, 12] {
        let (after, now) = (at(seconds - 1), at(seconds));
        house.role.look(after, now).await.unwrap();
        assert_eq!(house.runs().await, [RunStatus::Done]);
    }
}
