//! People talk with characters, end to end, on the embedded bus, SQLite and an in-memory cache.

use chrono::TimeDelta;
use parlor_bus::EmbeddedBus;
use parlor_cache::{MemoryCache, RedisCache};
use parlor_model::people::account::{Account, AccountRole};
use parlor_model::{
    AccountId, Clock, ConversationId, ConversationStatus, MessageId, SessionLine, Slug,
    SpeakerRole, SystemClock,
};
use parlor_ports::accounts::PasswordHash;
use parlor_ports::bus::Bus;
use parlor_ports::cache::{Cache, SessionHolder};
use parlor_ports::store::{Store, StoreAdmin};
use parlor_runtime::lease::LeaseTerm;
use parlor_sandbox::Scenario;
use parlor_sandbox::scenario::runtime;
use parlor_server::process::steps::StepParts;
use parlor_services::chat::{Chat, JoinRequest, JoinResult, SessionChoice};
use parlor_services::dialect::Dialect;
use parlor_services::talk::connection::TalkUpdate;
use parlor_services::talk::error::TalkError;
use parlor_services::talk::line::SentRoomLine;
use parlor_services::talk::port::TalkPort;
use parlor_services::talk::visitor::Visitor;
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use parlor_talks::chat::{
    ChatHub, ChatOptions, ChatParts, ChatService, DispatcherOptions, DispatcherRole, LocalCourier,
    ResponderWorker,
};
use parlor_talks::talk::hub::ConnectionCounter;
use parlor_talks::talk::parts::TalkParts;
use parlor_workers::worker::character::Concurrency;
use parlor_world::World;
use std::sync::Arc;
use std::time::Duration;
use tempfile::TempDir;
use tokio::task::JoinSet;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// No wait takes longer, on a slow machine either.
pub(crate) const PATIENCE: Duration = Duration::from_secs(60);

/// A server in which people talk with characters. Dropping it is a crash.
pub(crate) struct Server {
    pub(crate) room: Arc<ChatService>,
    pub(crate) parts: ChatParts,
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
        let hub = Arc::new(ChatHub::new(ConnectionCounter::default()));
        let here = SessionHolder {
            instance: Uuid::from_u128(1),
            address: "here".to_owned(),
        };
        let courier = LocalCourier {
            here: here.clone(),
            hub: hub.clone(),
            turns: Arc::default(),
            others: None,
        };
        let parts = ChatParts {
            talks: TalkParts::new(runner.process.clone()),
            runner,
            relay,
            cache,
            hub,
            turns: Arc::default(),
            here,
            courier: Arc::new(courier),
        };
        let (room, writing) = ChatService::new(parts.clone(), options);
        let world = self.world.name.clone();
        let load = Concurrency::default();
        let never = CancellationToken::new();
        let mut tasks = JoinSet::new();
        tasks.spawn(service.run(never.clone()));
        tasks.spawn(async move { writing.await.unwrap() });
        tasks.spawn(room.clone().watch(never.clone()));
        let mind = ResponderWorker {
            world: world.clone(),
            load,
            parts: parts.clone(),
            bus: bus.clone(),
        };
        let stop = never.clone();
        tasks.spawn(async move { mind.run(stop).await.unwrap() });
        let dispatcher = DispatcherRole::new(
            DispatcherOptions {
                world,
                load,
                session_lease: options.session_lease,
            },
            parts.clone(),
            bus,
        );
        tasks.spawn(async move { dispatcher.run(never).await.unwrap() });
        Server {
            room,
            parts,
            store,
            tasks,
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

pub(crate) fn join(visitor: Visitor, choice: SessionChoice) -> JoinRequest {
    JoinRequest {
        visitor,
        world: Slug::new("companions").unwrap(),
        character: Slug::new("tony-stark").unwrap(),
        choice,
        wants_pieces: false,
    }
}

async fn joined(server: &Server, choice: SessionChoice) -> JoinResult {
    server.room.join(join(ann(), choice)).await.unwrap()
}

async fn say(
    server: &Server,
    tab: &JoinResult,
    n: u128,
    text: &str,
) -> Result<SessionLine, TalkError> {
    let sent = SentRoomLine::aloud(line(n), text);
    let said = server.room.say(tab.connection.slot, &ann(), sent).await?;
    Ok(said.unwrap().line.into())
}

/// The next line that somebody is told.
async fn heard(joined: &mut JoinResult) -> SessionLine {
    loop {
        let told = tokio::time::timeout(PATIENCE, joined.connection.updates.recv()).await;
        match told.expect("a line should have come").expect("a seat") {
            TalkUpdate::Lines(lines) => {
                assert_eq!(lines.len(), 1);
                return lines[0].line.clone().into();
            }
            TalkUpdate::Gone => panic!("the session is there"),
            _ => {}
        }
    }
}

fn orders(lines: &[SessionLine]) -> Vec<u32> {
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

    let said = say(&server, &tab, 1, "Hello, Tony!").await;
    assert_eq!(said.unwrap().order, 1);
    for tab in [&mut tab, &mut other_tab] {
        let echo = heard(tab).await;
        assert_eq!(
            (echo.role, echo.text.as_str()),
            (SpeakerRole::User, "Hello, Tony!")
        );
        let answer = heard(tab).await;
        assert_eq!((answer.role, answer.order), (SpeakerRole::Ai, 2));
        assert_eq!(answer.id, line(1).answer_id());
        assert!(!answer.text.is_empty());
    }
    let stored = server.store.session_lines(session(), 0, 10).await.unwrap();
    assert_eq!(orders(&stored), [1, 2]);
    assert_eq!(cache.lines(session(), 2, 5).await.unwrap(), Some(stored));

    server.room.leave(tab.connection.slot).await;
    let held = server.store.session(session()).await.unwrap().unwrap();
    assert_eq!(held.status, ConversationStatus::Active);
    assert_eq!(held.title.as_deref(), Some("Hello, Tony!"));
    server.room.leave(other_tab.connection.slot).await;
    let left = server.store.session(session()).await.unwrap().unwrap();
    assert_eq!(left.status, ConversationStatus::Closed);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_was_said_before_a_crash_is_answered_after_it() {
    let place = Place::new();
    let cache: Arc<dyn Cache> = Arc::new(MemoryCache::default());
    let mut server = place.start(cache, ChatOptions::default()).await;
    let tab = joined(&server, begin(session())).await;
    for n in 1..=20 {
        say(&server, &tab, n, &format!("line {n}")).await.unwrap();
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
    let missed = tab.connection.missed.latest.iter();
    let mut seen = Vec::from_iter(missed.map(|one| SessionLine::from(one.line.clone())));
    while seen.len() < 39 {
        seen.push(heard(&mut tab).await);
    }
    assert_eq!(orders(&seen), (2..=40).collect::<Vec<_>>());
    let stored = server.store.session_lines(session(), 0, 100).await.unwrap();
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
    let refused = server.room.join(join(ben, choice)).await.err();
    assert_eq!(refused, Some(TalkError::UnknownSession(session())));
    let stranger = JoinRequest {
        character: Slug::new("nobody").unwrap(),
        ..join(ann(), begin(session()))
    };
    let refused = server.room.join(stranger).await.err();
    assert_eq!(
        refused,
        Some(TalkError::UnknownCharacter("nobody".to_owned()))
    );

    for n in 1..=2 {
        say(&server, &tab, n, "hi").await.unwrap();
    }
    let too_fast = say(&server, &tab, 3, "hi").await;
    assert!(matches!(too_fast, Err(TalkError::TooFast(_))));

    assert_eq!(server.room.delete(ann().account, session()).await, Ok(()));
    loop {
        let told = tokio::time::timeout(PATIENCE, tab.connection.updates.recv()).await;
        if told.expect("the seat should have ended") == Some(TalkUpdate::Gone) {
            break;
        }
    }
    let gone = say(&server, &tab, 4, "hi").await;
    assert_eq!(gone, Err(TalkError::UnknownSession(session())));
    assert_eq!(server.store.session(session()).await, Ok(None));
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

    let joins = ids.map(|id| server.room.join(join(ann(), begin(id))));
    let results = futures::future::join_all(joins).await;

    assert_eq!(results.iter().flatten().count(), 2);
    for (id, result) in ids.into_iter().zip(&results) {
        assert!(matches!(result, Ok(_) | Err(TalkError::Full(_))));
        let stored = server.store.session(id).await.unwrap();
        assert_eq!(stored.is_some(), result.is_ok());
    }
    let first = results.iter().flatten().next().unwrap();
    server.room.leave(first.connection.slot).await;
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

    let lines = (0..8).map(|_| server.room.count_line(ann().account));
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
    let server = Arc::new(place.start(cache, options).await);
    let ids = (1..=SESSIONS).map(|n| ConversationId(Uuid::from_u128(n)));
    let ids: Vec<_> = ids.collect();
    let mut tabs = Vec::new();
    for id in &ids {
        tabs.push(joined(&server, begin(*id)).await);
    }
    let began = SystemClock.now();

    let mut talking = JoinSet::new();
    for (mut tab, n) in tabs.into_iter().zip(1..) {
        let server = server.clone();
        talking.spawn(async move {
            for line in 1..=LINES {
                say(&server, &tab, n * 1_000 + line, "hi").await.unwrap();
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
    let latest_end = number("SELECT max(lease_until) FROM sessions");
    let all_renewed = async {
        while number("SELECT min(lease_until) FROM sessions") <= latest_end {
            tokio::time::sleep(Duration::from_millis(25)).await;
        }
    };
    tokio::time::timeout(PATIENCE, all_renewed).await.unwrap();

    // A lease lasts 45 s.
    let first_leases_end = began + TimeDelta::seconds(45);
    let ended = server.store.close_ended_sessions(first_leases_end, 1_000);
    assert_eq!(ended.await, Ok(0));
}
