//! Which runs the jobs role begins and resumes.

use chrono::{DateTime, TimeDelta, Utc};
use parlor_dialect::registry;
use parlor_model::{AccountId, Clock, ManualClock, Mood, Slug};
use parlor_ports::companions::{
    CompanionRunStore, Companions, NewCompanion, NewCompanionRun, RunStatus,
};
use parlor_ports::store::StoreAdmin;
use parlor_sandbox::Scenario;
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use parlor_workers::companions::schedule::ScheduleRole;
use parlor_workers::companions::{GenerationOptions, Producer};
use parlor_world::{Schedule, World};
use std::sync::Arc;
use uuid::Uuid;

/// Until somebody has companions, a run is done as soon as somebody works on it.
struct House {
    store: Arc<SqliteStore>,
    role: ScheduleRole,
    world: Slug,
    /// The next time of the schedule.
    due_at: DateTime<Utc>,
}

impl House {
    async fn open() -> Self {
        let world = Scenario::bundled("chatlings").unwrap().world().unwrap();
        Self::of(world, DateTime::from_timestamp(1_790_000_000, 0).unwrap()).await
    }

    async fn of(world: Arc<World>, begun: DateTime<Utc>) -> Self {
        let clock: Arc<dyn Clock> = Arc::new(ManualClock::new(begun));
        let store = SqliteStore::open(SqliteOptions::memory(), clock.clone()).await;
        let store = Arc::new(store.unwrap());
        store.migrate().await.unwrap();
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
            contact: Arc::default(),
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
            batch_size: 100,
            only_account: None,
            unless_running: false,
        };
        self.store.begin_run(&run).await.unwrap();
    }

    /// Gives somebody as many companions as running away can't part in a few days.
    async fn moves_in(&self, owner: AccountId, at: DateTime<Utc>) {
        let cast = self.role.producer.world().cast.iter().take(6);
        let companions = cast.map(|character| NewCompanion {
            character: character.slug.clone(),
            name: character.name.to_string(),
            mood: Mood::Neutral,
            unhappy_count: 0,
            team_slot: None,
        });
        let people = [(owner, companions.collect())];
        let made = self.store.seed_households(&self.world, &people, at);
        made.await.unwrap();
    }

    /// When somebody's companions talked, the earliest first.
    async fn conversations(&self, owner: AccountId) -> Vec<DateTime<Utc>> {
        let conversations = self
            .store
            .owned_conversations(&self.world, owner, None, 20)
            .await;
        let conversations = conversations.unwrap().items.into_iter().rev();
        conversations
            .map(|record| record.conversation.created_at)
            .collect()
    }

    /// How far its runs are, the oldest first.
    async fn runs(&self) -> Vec<RunStatus> {
        let runs = self.store.runs(&self.world, 10).await.unwrap();
        runs.iter().rev().map(|run| run.status).collect()
    }
}

#[tokio::test]
async fn all_waiting_runs_are_finished_in_one_pass() {
    let house = House::open().await;
    house.by_hand().await;
    house.by_hand().await;
    let now = house.due_at - TimeDelta::hours(1);
    house.role.look(now, now).await.unwrap();
    assert_eq!(house.runs().await, [RunStatus::Done, RunStatus::Done]);
}

#[tokio::test]
async fn a_run_begins_even_if_the_leader_was_killed_just_before() {
    let house = House::open().await;
    let killed = Uuid::from_u128(2);
    let at = |seconds| house.due_at + TimeDelta::seconds(seconds);
    let lease = format!("generation {}", house.world);
    let led = house.store.take_lease(&lease, killed, at(-5), at(10)).await;
    assert_eq!(led, Ok(true));
    house.role.look(at(-1), at(1)).await.unwrap();
    assert!(house.runs().await.is_empty());
    for seconds in [11, 12] {
        let after = at(seconds - 1);
        let now = at(seconds);
        house.role.look(after, now).await.unwrap();
        assert_eq!(house.runs().await, [RunStatus::Done]);
    }
}

#[tokio::test]
async fn a_first_conversation_at_night_replaces_the_morning_run() {
    let [newcomer, neighbour, silent] = [1, 2, 3].map(|n| AccountId(Uuid::from_u128(n)));
    for (zone, midnight) in [
        ("Europe/Berlin", "2026-07-01T00:00:00+02:00"),
        ("America/Los_Angeles", "2026-01-10T00:00:00-08:00"),
        ("Asia/Kathmandu", "2026-01-10T00:00:00+05:45"),
    ] {
        let midnight = DateTime::parse_from_rfc3339(midnight).unwrap().to_utc();
        let at = |minutes| midnight + TimeDelta::minutes(minutes);
        let runs = [6, 18, 30, 42].map(|hour| at(hour * 60));
        // When they choose, and the first scheduled run in which they talk after that.
        for (minute, next) in [(-1, 0), (0, 1), (77, 1), (359, 1), (630, 1), (1_320, 2)] {
            let mut world = Scenario::bundled("chatlings").unwrap().world().unwrap();
            let times = ["0 6 * * *", "0 18 * * *"].map(str::to_owned);
            Arc::make_mut(&mut world).schedule = Some(Schedule::new(&times, zone, 100).unwrap());
            let house = House::of(world.clone(), at(-60)).await;
            let chosen = at(minute);
            house.moves_in(neighbour, at(-60)).await;
            // Somebody whose first talk never came to be.
            house.moves_in(silent, at(1)).await;
            let mut times = [&runs[..], &[chosen]].concat();
            times.sort();
            for now in times {
                if now == chosen {
                    house.moves_in(newcomer, now).await;
                    let first = NewCompanionRun {
                        only_account: Some(newcomer),
                        ..NewCompanionRun::of(&world.name, world.run_batch(), 7, now)
                    };
                    house.store.begin_run(&first).await.unwrap();
                }
                house.role.look(now, now).await.unwrap();
            }
            let expected = [&[chosen], &runs[next..]].concat();
            assert_eq!(
                house.conversations(newcomer).await,
                expected,
                "{zone}, {minute}"
            );
            assert_eq!(
                house.conversations(neighbour).await,
                runs,
                "{zone}, {minute}"
            );
            assert_eq!(house.conversations(silent).await, runs, "{zone}, {minute}");
        }
    }
}
