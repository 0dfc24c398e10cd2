//! Simulates a reduced day of each bundled world, using the server's own step and roles.

use super::RETENTION;
use anyhow::{Context, bail};
use chrono::{DateTime, TimeDelta, Utc};
use parlor_dialect::registry;
use parlor_engine::companions::newcomers;
use parlor_engine::mechanics::bots::Bots;
use parlor_engine::opening::OpeningRequest;
use parlor_engine::travel;
use parlor_model::talks::talk::TalkOptions;
use parlor_model::{
    Account, AccountId, AccountRole, Clock, ConversationId, ConversationStatus, Dice, LineMarks,
    ManualClock, MessageId, OutboxRow, RunId, Session, Slug, SpeakerRole,
};
use parlor_ports::accounts::PasswordHash;
use parlor_ports::feeds::PostFilter;
use parlor_ports::sessions::{NewLine, SessionFilter};
use parlor_ports::store::Store;
use parlor_sandbox::Scenario;
use parlor_sandbox::scenario::{SEED, runtime};
use parlor_workers::companions::schedule::ScheduleRole;
use parlor_workers::companions::{GenerationOptions, Producer};
use parlor_workers::time_lapse::{SimulatedServer, TimeLapseOptions, time_lapse};
use parlor_workers::{StepResult, StepRunner};
use parlor_world::World;
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

const PACE: Duration = Duration::from_secs(1);
const PEOPLE: u128 = 10;
const BOTS: u32 = 20;
/// What happens in a day: conversations of the Friends and of the bots, moves of each group, and lines of each chat.
const CONVERSATIONS: u32 = 10;
const HOPS: u32 = 25;
const CHAT_LINES: u32 = 10;
const POSTING: Duration = Duration::from_secs(120);
const PAGE: u32 = 20;

pub(super) struct FiveWorlds {
    friends: Arc<World>,
    hogwarts: Arc<World>,
    chatter: Arc<World>,
    companions: Arc<World>,
    chatlings: ScheduleRole,
    runner: Arc<StepRunner>,
    clock: Arc<ManualClock>,
    /// One run lasts all year.
    in_transit: Vec<OutboxRow>,
}

impl FiveWorlds {
    pub(super) async fn begin(
        store: Arc<dyn Store>,
        clock: Arc<ManualClock>,
    ) -> anyhow::Result<Self> {
        let bundled = |name| Scenario::bundled(name)?.world();
        let mut friends = bundled("friends")?;
        Arc::make_mut(&mut friends).retention = RETENTION.parse()?;
        let chatter = with_bots(&*bundled("chatter")?)?;

        let hogwarts = bundled("hogwarts")?;
        let school = runtime(&hogwarts, PACE)?;
        let rules = school.engine.travel().context("nobody travels")?;
        let run = travel::begin(
            &hogwarts,
            rules,
            RunId(Uuid::max()),
            SEED,
            clock.now(),
            PACE,
        );
        let in_transit = run.sends.clone();
        store.begin_travel(run).await?;

        let runtimes = vec![school, runtime(&friends, PACE)?, runtime(&chatter, PACE)?];
        Ok(Self {
            friends,
            hogwarts,
            chatter,
            companions: bundled("companions")?,
            chatlings: with_owners(bundled("chatlings")?, store.clone(), clock.clone()).await?,
            runner: Arc::new(StepRunner::new(runtimes, store, clock.clone(), false)),
            clock,
            in_transit,
        })
    }

    pub(super) fn all(&self) -> [Arc<World>; 5] {
        [
            &self.friends,
            &self.hogwarts,
            &self.chatter,
            &self.companions,
            self.chatlings.producer.world(),
        ]
        .map(Arc::clone)
    }

    pub(super) async fn live(&mut self, day: DateTime<Utc>) -> anyhow::Result<()> {
        self.clock.set(day);
        for _ in 0..HOPS {
            self.in_transit = self.step(&self.in_transit).await?;
        }
        self.talk(&self.friends).await?;
        self.talk(&self.chatter).await?;
        self.post().await?;

        for person in people() {
            self.chat(person).await?;
            self.runner
                .store()
                .owner_seen(&self.chatlings.producer.world().name, person, day)
                .await?;
        }

        let schedule = self.chatlings.schedule.as_ref().context("no schedule")?;
        while let Some(due) = schedule
            .next_after(self.clock.now())
            .filter(|due| *due < day + TimeDelta::days(1))
        {
            let after = self.clock.now();
            self.clock.set(due);
            self.chatlings.look(after, due).await?;
        }
        Ok(())
    }

    /// Performs one of the reads that the page makes when it loads, and returns the number of items
    /// found.
    pub(super) async fn read(&self, number: usize) -> anyhow::Result<usize> {
        let store = self.runner.store();
        let chats = SessionFilter {
            owner: Uuid::from_u128(PEOPLE),
            character: None,
        };
        Ok(match number % 5 {
            0 => store
                .world_messages(&self.friends.name, None, PAGE)
                .await?
                .items
                .len(),
            1 => store
                .run(&self.hogwarts.name)
                .await?
                .map_or(0, |run| run.moves.len()),
            2 => store
                .posts(&self.chatter.name, &PostFilter::All, None, PAGE)
                .await?
                .items
                .len(),
            3 => store.sessions(&chats, None, PAGE).await?.items.len(),
            _ => store
                .world_messages(&self.chatlings.producer.world().name, None, PAGE)
                .await?
                .items
                .len(),
        })
    }

    /// Returns a new key each time, by advancing the clock.
    fn key(&self) -> Uuid {
        self.clock.advance(Duration::from_millis(1));
        Uuid::new_v5(
            &Uuid::NAMESPACE_OID,
            &self.clock.now().timestamp_micros().to_le_bytes(),
        )
    }

    /// Delivers these outbox rows, and returns the rows that result.
    async fn step(&self, rows: &[OutboxRow]) -> anyhow::Result<Vec<OutboxRow>> {
        self.clock.advance(PACE);
        let events: Vec<_> = rows.iter().map(|row| row.envelope.clone()).collect();
        let mut next = Vec::new();
        for (event, result) in events.iter().zip(self.runner.perform(&events).await) {
            match result {
                StepResult::Done(rows) => next.extend(rows),
                StepResult::Waits(row) => next.push(row),
                StepResult::Nothing | StepResult::Parked => {
                    self.runner.store().clear_outbox(&[event.id]).await?
                }
                StepResult::Refused(reason) => bail!(reason),
            }
        }
        Ok(next)
    }

    async fn talk(&self, world: &World) -> anyhow::Result<()> {
        let runtime = self
            .runner
            .runtime(&world.name)
            .context("it does not run")?;
        let mut openings = Vec::new();
        for _ in 0..CONVERSATIONS {
            openings.push(
                runtime
                    .engine
                    .open(OpeningRequest::default(), self.key(), self.clock.now())?
                    .effects,
            );
        }
        self.runner.store().commit(&openings).await?;

        let mut rows: Vec<_> = openings
            .into_iter()
            .flat_map(|opening| opening.sends)
            .collect();
        while !rows.is_empty() {
            rows = self.step(&rows).await?;
        }
        Ok(())
    }

    async fn post(&self) -> anyhow::Result<()> {
        let options = TimeLapseOptions {
            world: self.chatter.name.clone(),
            span: POSTING,
            rules: Bots {
                opens_per_minute: 0.0,
                ..Bots::default()
            },
            key: self.key(),
        };
        let server = |clock| SimulatedServer {
            runner: self.runner.clone(),
            clock,
        };
        let idle = server(Arc::new(ManualClock::new(self.clock.now())));
        time_lapse(idle, server(self.clock.clone()), options, |_| {}).await?;
        Ok(())
    }

    /// Writes a chat directly to the store, because the chat roles use the real clock.
    async fn chat(&self, person: AccountId) -> anyhow::Result<()> {
        let store = self.runner.store();
        let now = self.clock.now();
        let character = &self.companions.cast[0];
        let session = Session {
            id: ConversationId(self.key()),
            world: self.companions.name.clone(),
            character: character.slug.clone(),
            address: character.slug.clone(),
            owner: person.0,
            username: person.to_string(),
            title: None,
            status: ConversationStatus::Active,
            line_count: 0,
            created_at: now,
            updated_at: now,
            ended_at: None,
            branched_from: Vec::new(),
            options: TalkOptions::default(),
        };
        let line = |number: u32| NewLine {
            session: session.id,
            id: MessageId(self.key()),
            role: if number.is_multiple_of(2) {
                SpeakerRole::User
            } else {
                SpeakerRole::Ai
            },
            text: character.about.clone(),
            at: now,
            title: None,
            event: None,
            marks: LineMarks::default(),
        };

        store.begin_session(&session, now).await?;
        store
            .append_lines((0..CHAT_LINES).map(line).collect())
            .await?;
        store.close_session(session.id, now).await?;
        Ok(())
    }
}

fn people() -> impl Iterator<Item = AccountId> {
    (1..=PEOPLE).map(|number| AccountId(Uuid::from_u128(number)))
}

fn with_bots(world: &World) -> anyhow::Result<Arc<World>> {
    let mut bots = Vec::new();
    for number in 0..BOTS {
        bots.push(Arc::new(world.bot_of(
            Slug::new(format!("bot{number}"))?,
            None,
            false,
        )));
    }
    Ok(Arc::new(world.with_newcomers(bots).0))
}

/// Creates the people's accounts and companions, and returns the role that makes the companions
/// talk.
async fn with_owners(
    world: Arc<World>,
    store: Arc<dyn Store>,
    clock: Arc<ManualClock>,
) -> anyhow::Result<ScheduleRole> {
    let producer = Arc::new(Producer::new(world.clone(), &registry::phrasing(&world)?)?);
    let now = clock.now();
    for id in people() {
        let name = format!("person-{}", id.0.as_u128());
        let account = Account {
            id,
            username: name.parse()?,
            name,
            role: AccountRole::User,
            coins: 0,
            created_at: now,
            last_login_at: Some(now),
            suspended_at: None,
            allows_gossip: true,
        };
        store
            .create_account(&account, &PasswordHash(String::new()))
            .await?;
        let companions = newcomers::first_companions(
            &world.cast[0],
            &world,
            producer.generator().rules(),
            Dice::new(SEED, id.0),
        );
        store
            .welcome_companions(&world.name, id, &companions, now)
            .await?;
    }

    Ok(ScheduleRole {
        schedule: world.schedule.clone(),
        seed: SEED,
        holder: Uuid::max(),
        source: None,
        work: GenerationOptions {
            workers: 1,
            ..GenerationOptions::default()
        },
        producer,
        store,
        clock,
        contact: Arc::default(),
    })
}
