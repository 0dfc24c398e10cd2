//! People talk with characters, end to end, on the embedded bus, SQLite and an in-memory cache.

use chrono::TimeDelta;
use parlor_bus::EmbeddedBus;
use parlor_cache::{MemoryCache, RedisCache};
use parlor_model::people::account::{Account, AccountRole};
use parlor_model::talks::talk::TalkLine;
use parlor_model::{
    AccountId, Clock, ConversationId, ConversationStatus, MessageId, SpeakerRole, SystemClock,
};
use parlor_ports::accounts::PasswordHash;
use parlor_ports::bus::Bus;
use parlor_ports::cache::Cache;
use parlor_ports::room_store::TalkLineFilter;
use parlor_ports::store::{Store, StoreAdmin};
use parlor_runtime::lease::LeaseTerm;
use parlor_sandbox::Scenario;
use parlor_sandbox::scenario::runtime;
use parlor_server::process::steps::StepParts;
use parlor_services::chat::SessionChoice;
use parlor_services::dialect::Dialect;
use parlor_services::talk::connection::TalkUpdate;
use parlor_services::talk::error::TalkError;
use parlor_services::talk::line::SentRoomLine;
use parlor_services::talk::visitor::Visitor;
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use parlor_talks::bus::{DispatcherRole, ResponderWorker, TurnRoleParts};
use parlor_talks::rooms::{ChatOptions, RoomParts, RoomService};
use parlor_talks::talk::parts::TalkParts;
use parlor_talks::{SubscriptionEvent, TalkSubscription, Talks};
use parlor_workers::worker::character::Concurrency;
use parlor_world::World;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tempfile::TempDir;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// No wait takes longer, on a slow machine either.
pub(crate) const PATIENCE: Duration = Duration::from_secs(60);

pub(crate) fn fresh() -> Uuid {
    static NEXT: AtomicU64 = AtomicU64::new(1);
    Uuid::from_u64_pair(1, NEXT.fetch_add(1, Ordering::Relaxed))
}

/// A server in which people talk with characters. Dropping it is a crash.
pub(crate) struct Server {
    pub(crate) talks: Talks,
    pub(crate) rooms: RoomService,
    pub(crate) store: Arc<dyn Store>,
    tasks: JoinSet<()>,
}

pub(crate) struct Place {
    /// Speaks for everybody, in place of their scripts.
    pub(crate) voice: Option<Arc<dyn Dialect>>,
    dir: TempDir,
    world: Arc<World>,
}

impl Place {
    pub(crate) fn new() -> Self {
        Self {
            voice: None,
            dir: tempfile::tempdir().unwrap(),
            world: Scenario::bundled("companions").unwrap().world().unwrap(),
        }
    }

    /// The same world, in which every character can take the action `note`.
    pub(crate) fn with_action() -> Self {
        let actions = toml::toml! {
            [[actions]]
            name = "note"
            description = "Write something down."
            parameters = { type = "object", properties = { words = { type = "string" } } }
        };
        let scenario = Scenario::bundled("companions").unwrap();
        Self {
            world: scenario.with(|file| file.extend(actions)).world().unwrap(),
            ..Self::new()
        }
    }

    pub(crate) async fn start(&self, cache: Arc<dyn Cache>, options: ChatOptions) -> Server {
        let clock: Arc<dyn Clock> = Arc::new(SystemClock);
        let file = SqliteOptions::file(self.dir.path().join("parlor.db"));
        let store = SqliteStore::open(file, clock.clone()).await.unwrap();
        store.migrate().await.unwrap();
        let store: Arc<dyn Store> = Arc::new(store);
        for person in [ann(), bob()] {
            let account = Account {
                id: AccountId(person.account),
                username: person.username.parse().unwrap(),
                name: person.name.unwrap(),
                role: AccountRole::User,
                coins: 0,
                created_at: clock.now(),
                last_login_at: None,
                suspended_at: None,
                allows_gossip: true,
            };
            // From the second start on it is there.
            let nobodys = PasswordHash("no hash".to_owned());
            store.create_account(&account, &nobodys).await.unwrap();
        }
        let bus: Arc<dyn Bus> = Arc::new(EmbeddedBus::new(store.clone(), clock.clone()));
        bus.declare(&self.world.topology()).await.unwrap();
        let mut runtimes = vec![runtime(&self.world, Duration::ZERO).unwrap()];
        runtimes[0]
            .dialects
            .extend(self.voice.clone().map(|voice| ("voice".to_owned(), voice)));
        let StepParts {
            runner,
            relay: service,
            relay_handle: relay,
            ..
        } = StepParts::new(runtimes, store.clone(), bus.clone(), clock, true);

        let parts = TalkParts::new(runner.process.clone());
        let talks = Talks::new(
            store.clone(),
            runner.worlds().clone(),
            parts.clone(),
            Arc::new(fresh),
        );
        let never = CancellationToken::new();
        let (rooms, running) = RoomService::new(RoomParts {
            talks: parts,
            runner,
            relay,
            cache,
            address: String::new(),
            courier: None,
            options,
            ids: fresh,
            shutdown: never.clone(),
        });
        let role_parts = || TurnRoleParts {
            world: self.world.name.clone(),
            load: Concurrency::default(),
            rooms: rooms.clone(),
            bus: bus.clone(),
        };
        let mind = ResponderWorker(role_parts()).run(never.clone());
        let dispatcher = DispatcherRole(role_parts()).run(never.clone());

        let mut tasks = JoinSet::new();
        tasks.spawn(service.run(never));
        tasks.spawn(running);
        tasks.spawn(rooms.clone().take_over());
        tasks.spawn(async move { mind.await.unwrap() });
        tasks.spawn(async move { dispatcher.await.unwrap() });
        Server {
            talks: talks.serving(rooms.clone()),
            rooms,
            store,
            tasks,
        }
    }
}

impl Server {
    /// Joins a chat with Tony.
    pub(crate) async fn join(
        &self,
        visitor: Visitor,
        choice: SessionChoice,
        wants_pieces: bool,
    ) -> Result<TalkSubscription, TalkError> {
        let tony = self
            .talks
            .partner(&visitor, Some("companions"), "tony-stark")
            .await?;
        let (_, subscription) = self
            .talks
            .join_chat(visitor, &tony, choice, wants_pieces)
            .await?;
        Ok(subscription)
    }

    /// All of a talk's lines, whoever heard them.
    pub(crate) async fn lines(&self, talk: ConversationId) -> Vec<TalkLine> {
        let all = TalkLineFilter::first(talk, 1_000);
        self.store.room_lines(all).await.unwrap()
    }
}

pub(crate) async fn next_update(subscription: &mut TalkSubscription) -> TalkUpdate {
    loop {
        let event = tokio::time::timeout(PATIENCE, subscription.next()).await;
        match event.expect("an update should have come") {
            SubscriptionEvent::Update(update) => return update,
            SubscriptionEvent::ConfirmDue => subscription.confirm().await,
            SubscriptionEvent::FellBehind => panic!("the subscription has ended"),
        }
    }
}

pub(crate) fn bob() -> Visitor {
    Visitor {
        account: Uuid::from_u128(0xb),
        username: "bob".to_owned(),
        name: Some("Bob".to_owned()),
        may_edit: false,
        is_operator: false,
    }
}

pub(crate) fn ann() -> Visitor {
    Visitor {
        account: Uuid::from_u128(0xa),
        username: "ann".to_owned(),
        name: Some("Ann".to_owned()),
        may_edit: false,
        is_operator: false,
    }
}

fn session() -> ConversationId {
    ConversationId(Uuid::from_u128(0x5e))
}

fn line(n: u128) -> MessageId {
    MessageId(Uuid::from_u128(n))
}

fn begin(id: ConversationId) -> SessionChoice {
    SessionChoice::New(id, Box::default())
}

async fn joined(server: &Server, choice: SessionChoice) -> TalkSubscription {
    server.join(ann(), choice, false).await.unwrap()
}

async fn say(tab: &TalkSubscription, n: u128, text: &str) -> Result<(), TalkError> {
    let duplicate = tab.seat.say(SentRoomLine::aloud(line(n), text)).await?;
    assert_eq!(duplicate, None);
    Ok(())
}

/// The next line that somebody is told.
async fn heard(tab: &mut TalkSubscription) -> TalkLine {
    loop {
        match next_update(tab).await {
            TalkUpdate::Lines(lines) => {
                assert_eq!(lines.len(), 1);
                return lines[0].line.clone();
            }
            TalkUpdate::Gone => panic!("the session is there"),
            _ => {}
        }
    }
}

fn orders(lines: &[TalkLine]) -> Vec<u32> {
    lines.iter().map(|line| line.order).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_person_is_answered_in_every_tab() {
    let place = Place::new();
    let cache: Arc<dyn Cache> = Arc::new(MemoryCache::default());
    let server = place.start(cache.clone(), ChatOptions::default()).await;
    let mut tab = joined(&server, begin(session())).await;
    let resume = SessionChoice::Resume {
        session: session(),
        after: None,
    };
    let mut other_tab = joined(&server, resume).await;

    say(&tab, 1, "Hello, Tony!").await.unwrap();
    for tab in [&mut tab, &mut other_tab] {
        let echo = heard(tab).await;
        assert_eq!(
            (echo.role, echo.order, echo.text.as_str()),
            (SpeakerRole::User, 1, "Hello, Tony!")
        );
        let answer = heard(tab).await;
        assert_eq!((answer.role, answer.order), (SpeakerRole::Ai, 2));
        assert_eq!(answer.id, line(1).answer_id());
        assert!(!answer.text.is_empty());
    }
    let stored = server.lines(session()).await;
    assert_eq!(orders(&stored), [1, 2]);
    // A line is cached after its listeners have been told.
    let cached = async {
        loop {
            match cache.lines(session(), 2, 5).await.unwrap() {
                Some(lines) => return lines,
                None => tokio::time::sleep(Duration::from_millis(5)).await,
            }
        }
    };
    assert_eq!(tokio::time::timeout(PATIENCE, cached).await, Ok(stored));

    tab.seat.leave().await;
    let held = server.store.room(session()).await.unwrap().unwrap();
    assert_eq!(held.chat.unwrap().status(), ConversationStatus::Active);
    assert_eq!(held.state.title, "Hello, Tony!");
    other_tab.seat.leave().await;
    let left = server.store.room(session()).await.unwrap().unwrap();
    assert_eq!(left.chat.unwrap().status(), ConversationStatus::Closed);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_was_said_before_a_crash_is_answered_after_it() {
    let place = Place::new();
    let cache: Arc<dyn Cache> = Arc::new(MemoryCache::default());
    let mut server = place.start(cache, ChatOptions::default()).await;
    let tab = joined(&server, begin(session())).await;
    for n in 1..=20 {
        say(&tab, n, &format!("line {n}")).await.unwrap();
    }
    server.tasks.shutdown().await;
    // The tasks that the roles have spawned outlive them, but a crashed process writes nothing more.
    server.store.close().await;

    // Nothing is left but the store.
    let cache: Arc<dyn Cache> = Arc::new(MemoryCache::default());
    let server = place.start(cache, ChatOptions::default()).await;
    let resume = SessionChoice::Resume {
        session: session(),
        after: Some(line(1)),
    };
    let mut tab = joined(&server, resume).await;
    let mut seen = Vec::new();
    while let missed @ [_, ..] = &tab.missed().await.unwrap()[..] {
        seen.extend(missed.iter().map(|one| one.line.clone()));
    }
    while seen.len() < 39 {
        seen.push(heard(&mut tab).await);
    }
    assert_eq!(orders(&seen), (2..=40).collect::<Vec<_>>());
    let stored = server.lines(session()).await;
    let answers = stored.iter().filter(|line| line.role == SpeakerRole::Ai);
    let mut answered: Vec<_> = answers.map(|answer| answer.id).collect();
    answered.sort();
    let mut expected: Vec<_> = (1..=20).map(|n| line(n).answer_id()).collect();
    expected.sort();
    assert_eq!(answered, expected, "each line has one answer");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_session_refuses_other_people_too_many_lines_and_use_after_deletion() {
    let place = Place::new();
    let cache: Arc<dyn Cache> = Arc::new(MemoryCache::default());
    let options = ChatOptions {
        lines_per_minute_max: 2,
        ..ChatOptions::default()
    };
    let server = place.start(cache, options).await;
    let mut tab = joined(&server, begin(session())).await;

    let ben = Visitor {
        account: Uuid::from_u128(0xb),
        username: "ann".to_owned(),
        name: None,
        may_edit: false,
        is_operator: false,
    };
    let choice = SessionChoice::Resume {
        session: session(),
        after: None,
    };
    let refused = server.join(ben, choice, false).await.err();
    assert_eq!(refused, Some(TalkError::UnknownSession(session())));
    let refused = server
        .talks
        .partner(&ann(), Some("companions"), "nobody")
        .await
        .err();
    assert_eq!(
        refused,
        Some(TalkError::UnknownCharacter("nobody".to_owned()))
    );

    for n in 1..=2 {
        say(&tab, n, "hi").await.unwrap();
    }
    let too_fast = say(&tab, 3, "hi").await;
    assert!(matches!(too_fast, Err(TalkError::TooFast(_))));

    let deleted = server.talks.delete(ann().account, session().into()).await;
    assert_eq!(deleted, Ok(()));
    while next_update(&mut tab).await != TalkUpdate::Gone {}
    let gone = say(&tab, 4, "hi").await;
    assert_eq!(gone, Err(TalkError::UnknownSession(session())));
    assert_eq!(server.store.room(session()).await, Ok(None));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_joins_respect_the_limit_and_refused_ones_leave_no_session() {
    let options = ChatOptions {
        connections_per_account_max: 2,
        ..ChatOptions::default()
    };
    let place = Place::new();
    let server = place.start(Arc::new(MemoryCache::default()), options).await;
    let ids = [1, 2, 3, 4, 5].map(|n| ConversationId(Uuid::from_u128(n)));

    let joins = ids.map(|id| server.join(ann(), begin(id), false));
    let results = futures::future::join_all(joins).await;

    assert_eq!(results.iter().flatten().count(), 2);
    for (id, result) in ids.into_iter().zip(&results) {
        assert!(matches!(result, Ok(_) | Err(TalkError::Full(_))));
        let stored = server.store.room(id).await.unwrap();
        assert_eq!(stored.is_some(), result.is_ok());
    }
    let first = results.iter().flatten().next().unwrap();
    first.seat.leave().await;
    joined(&server, begin(session())).await;
}

/// Somebody with several tabs: their lines all wait for a cache that does not answer.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_lines_without_a_cache_share_the_whole_quota() {
    let silent = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("redis://{}", silent.local_addr().unwrap());
    let cache: Arc<dyn Cache> = Arc::new(RedisCache::new(&url).unwrap());
    let options = ChatOptions {
        lines_per_minute_max: 5,
        ..ChatOptions::default()
    };
    let place = Place::new();
    let server = place.start(cache, options).await;

    let lines = (0..8).map(|_| server.talks.count_as_line(ann().account));
    let counted = futures::future::join_all(lines).await;
    let is_too_fast = |counted: &&Result<_, _>| matches!(counted, Err(TalkError::TooFast(_)));
    assert_eq!(counted.iter().filter(|line| line.is_ok()).count(), 5);
    assert_eq!(counted.iter().filter(is_too_fast).count(), 3);
}

/// The lines of many people are written together, several batches at a time, and each lease is
/// renewed when it is due.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_chats_keep_their_sessions_apart() {
    const SESSIONS: u128 = 40;
    const LINES: u128 = 5;
    let place = Place::new();
    let cache: Arc<dyn Cache> = Arc::new(MemoryCache::default());
    let options = ChatOptions {
        lines_per_minute_max: 1_000,
        session_lease: LeaseTerm::SESSION.renewed_every(Duration::from_millis(600)),
        ..ChatOptions::default()
    };
    let server = place.start(cache, options).await;
    let ids = (1..=SESSIONS).map(|n| ConversationId(Uuid::from_u128(n)));
    let ids: Vec<_> = ids.collect();
    let mut tabs = Vec::new();
    for id in &ids {
        tabs.push(joined(&server, begin(*id)).await);
    }
    let began = SystemClock.now();

    let mut talking = JoinSet::new();
    for (mut tab, n) in tabs.into_iter().zip(1..) {
        talking.spawn(async move {
            for line in 1..=LINES {
                say(&tab, n * 1_000 + line, "hi").await.unwrap();
            }
            let mut told = Vec::new();
            // Each line and its answer.
            for _ in 0..2 * LINES {
                told.push(heard(&mut tab).await);
            }
            assert_eq!(orders(&told), (1..=10).collect::<Vec<_>>());
            tab
        });
    }
    let _here = talking.join_all().await;

    let file = rusqlite::Connection::open(place.dir.path().join("parlor.db")).unwrap();
    let number = |sql: &str| file.query_row(sql, [], |row| row.get::<_, i64>(0)).unwrap();
    let latest_end = number("SELECT max(lease_until) FROM rooms");
    let all_renewed = async {
        while number("SELECT min(lease_until) FROM rooms") <= latest_end {
            tokio::time::sleep(Duration::from_millis(25)).await;
        }
    };
    tokio::time::timeout(PATIENCE, all_renewed).await.unwrap();

    // A lease lasts 45 s.
    let first_leases_end = began + TimeDelta::seconds(45);
    let ended = server.store.close_ended_chats(first_leases_end, 1_000);
    assert_eq!(ended.await, Ok(0));
}
