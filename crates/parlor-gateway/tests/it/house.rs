//! The shared fixture: a world, what stands behind the gateway, and a client.

use crate::ops_data::{OpsData, RACHEL, role};
use crate::store::wait;
use async_trait::async_trait;
use axum::Router;
use axum::body::Body;
use axum::extract::connect_info::MockConnectInfo;
use axum::http::{HeaderMap, Request, StatusCode};
use bytes::Bytes;
use chrono::{DateTime, Utc};
use http_body_util::BodyExt;
use parking_lot::Mutex;
use parlor_accounts::{Accounts, Auth, SigningKey};
use parlor_gateway::auth::Proxies;
use parlor_gateway::{
    AuthMode, AuthService, Gateway, GatewayOptions, Ops, RequestLimits, Upstreams,
};
use parlor_model::conversations::pace::Pace;
use parlor_model::id::Ids;
use parlor_model::steps::topology::{ExchangeKind, Topology};
use parlor_model::{
    Conversation, ConversationId, ConversationKind, ConversationStatus, EventId, Incident,
    ManualClock, Message, MessageId, MessageKind, Move, MoveState, MovedBy, NameAndSlug, RunId,
    Slug, SpeakerRole,
};
use parlor_ports::bus::{
    Bus, BusCapabilities, DeadLetter, InboxStatus, OutgoingEnvelope, SubscribeOptions, Subscription,
};
use parlor_ports::pacing::PaceStore;
use parlor_ports::presence::Presence;
use parlor_ports::recall::Recall;
use parlor_ports::store::{ConversationStore, StoreAdmin};
use parlor_ports::{PortError, PortResult};
use parlor_runtime::ProcessRuntime;
use parlor_services::director::{Director, DirectorError, ManualMove, StartRequest, StartResult};
use parlor_services::quota::RequestQuota;
use parlor_services::talk::error::TalkError;
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use parlor_talks::talk::parts::TalkParts;
use parlor_world::{Access, Character, InboxKind, Llm, Memory, Routing, Template, Trigger, World};
use serde_json::Value;
use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use tower::ServiceExt;
use uuid::Uuid;

/// The conversation that every house has.
pub(crate) const TALK: ConversationId = ConversationId(Uuid::from_u128(0x7a1c));

pub(crate) fn noon() -> DateTime<Utc> {
    DateTime::from_timestamp(1_800_000_000, 0).unwrap()
}

pub(crate) fn slug(text: &str) -> Slug {
    Slug::new(text).unwrap()
}

pub(crate) fn world(name: &str, access: Access, aliases: &[&str]) -> Arc<World> {
    let character = |name: &str| Character {
        persona: format!("{name}, as ever."),
        traits: BTreeMap::from([("openness".to_owned(), 0.6)]),
        likes: vec!["science".to_owned()],
        catchphrases: vec!["Actually..".to_owned()],
        dialect: "banter".to_owned(),
        ..Character::new(Slug::of_name(name).unwrap(), name)
    };
    let world = World {
        visiting: parlor_world::Visiting::default(),
        name: slug(name),
        title: "Central Perk".to_owned(),
        about: "Friends who can't let a remark go.".to_owned(),
        background: None,
        dialect: None,
        seed: Some(7),
        access,
        pace: None,
        trigger: Trigger {
            aliases: aliases.iter().map(|alias| (*alias).to_owned()).collect(),
            ..Trigger::default()
        },
        uid: None,
        edition: Default::default(),
        schedule: None,
        faults: Vec::new(),
        routing: Routing {
            prefix: String::new(),
            inbox: InboxKind::Character,
            exchange: "friends-exchange".to_owned(),
            exchange_kind: ExchangeKind::Direct,
            queue: Template::new("q-{Name}").unwrap(),
            key: Template::new("{Name}").unwrap(),
            answers: None,
            shards: 1,
        },
        memory: Memory {
            lore_scan_depth: None,
            window: 5,
            recall: 0,
            tokens_max: None,
            people: Default::default(),
        },
        mechanics: match name {
            "friends" | "bots" => BTreeMap::from([
                ("gossip".to_owned(), Value::Null),
                ("bots".to_owned(), serde_json::json!({})),
            ]),
            "club" => BTreeMap::from([("group".to_owned(), serde_json::json!({}))]),
            _ => BTreeMap::from([("gossip".to_owned(), Value::Null)]),
        },
        dialects: BTreeMap::new(),
        llm: Llm::default(),
        crisis: Some(Arc::default()),
        retention: Default::default(),
        crisis_phrases: Arc::default(),
        danger_check: Default::default(),
        cast: ["Ross", "Rachel", "Joey"]
            .into_iter()
            .map(character)
            .map(Arc::new)
            .collect(),
        places: Vec::new(),
        topics: Vec::new(),
        index: Default::default(),
        plot: Arc::default(),
        setting: Arc::default(),
        owned: parlor_world::OwnedCast::default(),
    };
    Arc::new(world.indexed())
}

pub(crate) fn conversation(id: ConversationId) -> Conversation {
    Conversation {
        id,
        world: slug("friends"),
        kind: ConversationKind::Duet,
        parent_id: None,
        status: ConversationStatus::Active,
        participants: vec!["Ross".into(), "Rachel".into()],
        topic: Some("the exhibit".to_owned()),
        exchanges: 0,
        inherited_exchanges: 0,
        created_at: noon(),
        ended_at: None,
    }
}

pub(crate) fn message(conversation: ConversationId, order: u32) -> Message {
    Message {
        id: MessageId::derive(conversation.0, &order.to_string()),
        conversation_id: conversation,
        parent_id: None,
        conversation_kind: ConversationKind::Duet,
        order,
        from: "Ross".into(),
        to: vec!["Rachel".into()],
        text: format!("line {order}\nin two parts"),
        kind: MessageKind::Line,
        role: SpeakerRole::Ai,
        sentiment: -0.25,
        heard_from: vec!["Joey".into()],
        fallback: false,
        quarrel: None,
        created_at: noon(),
    }
}

/// A store, with mocks of the bus and the workers. All of it can be made unavailable.
pub(crate) struct House {
    pub(crate) store: SqliteStore,
    is_unavailable: AtomicBool,
    pub(crate) log_reads: AtomicU64,
    pub(crate) started: Mutex<Vec<StartRequest>>,
    pub(crate) ops_data: OpsData,
}

impl House {
    pub(crate) fn empty(options: SqliteOptions) -> Self {
        let store = wait(SqliteStore::open(
            options,
            Arc::new(ManualClock::new(noon())),
        ));
        wait(store.migrate());
        Self {
            store,
            is_unavailable: AtomicBool::new(false),
            log_reads: AtomicU64::new(0),
            started: Mutex::default(),
            ops_data: OpsData::default(),
        }
    }

    pub(crate) fn set_unavailable(&self, is_unavailable: bool) {
        self.is_unavailable.store(is_unavailable, Ordering::SeqCst);
    }

    pub(crate) fn check_available(&self) -> PortResult<()> {
        if self.is_unavailable.load(Ordering::SeqCst) {
            return Err(PortError::retryable("the store", "it is away"));
        }
        Ok(())
    }
}

#[async_trait]
impl RequestQuota for House {
    async fn count_request(&self, _: Uuid, _: &str) -> Result<(), TalkError> {
        Ok(())
    }

    async fn add_for_day(
        &self,
        _: Uuid,
        _: &str,
        _: u64,
    ) -> Option<parlor_ports::cache::CounterValue> {
        None
    }
}

fn unsupported<T>() -> PortResult<T> {
    Err(PortError::terminal(
        "the house",
        "the gateway does not need this",
    ))
}

#[async_trait]
impl Bus for House {
    fn capabilities(&self) -> BusCapabilities {
        BusCapabilities {
            name: "vectors",
            is_durable: false,
            is_shared: false,
            has_transient_inboxes: false,
        }
    }

    async fn declare(&self, _: &Topology) -> PortResult<()> {
        unsupported()
    }

    async fn remove(&self, _: &Slug, _: &[String]) -> PortResult<()> {
        unsupported()
    }

    fn forget(&self, _: &Slug, _: &[String]) {}

    async fn note(&self, _: &str, _: Option<&str>, _: Bytes) -> PortResult<()> {
        unsupported()
    }

    async fn publish(&self, batch: &[OutgoingEnvelope]) -> Vec<PortResult<()>> {
        batch.iter().map(|_| unsupported()).collect()
    }

    async fn subscribe(&self, _: SubscribeOptions) -> PortResult<Box<dyn Subscription>> {
        unsupported()
    }

    async fn inboxes(&self, names: &[String]) -> PortResult<Vec<InboxStatus>> {
        self.check_available()?;
        Ok(names.iter().map(|name| self.ops_data.inbox(name)).collect())
    }

    async fn ping(&self) -> PortResult<()> {
        Ok(())
    }

    async fn dead_letters(&self, _: &Slug, limit: usize) -> PortResult<Vec<DeadLetter>> {
        self.check_available()?;
        Ok(self.ops_data.letters().into_iter().take(limit).collect())
    }

    async fn replay_dead_letters(&self, _: &Slug, ids: &[String]) -> PortResult<u64> {
        self.check_available()?;
        Ok(self.ops_data.take_letters(ids))
    }

    async fn drop_dead_letters(&self, _: &Slug, ids: &[String]) -> PortResult<u64> {
        self.check_available()?;
        Ok(self.ops_data.take_letters(ids))
    }

    async fn close(&self) {}
}

#[async_trait]
impl Director for House {
    async fn start(
        &self,
        world: &Slug,
        request: StartRequest,
    ) -> Result<StartResult, DirectorError> {
        self.check_available()?;
        match request.topic.as_deref() {
            Some("panic") => panic!("a handler's mistake"),
            Some("refuse") => return Err(DirectorError::Refused("not today".to_owned())),
            _ => {}
        }
        let id = ConversationId::derive(request.key, "opened");
        let opened = Conversation {
            world: world.clone(),
            ..conversation(id)
        };
        if self.conversation(id).await?.is_none() {
            self.open(opened.clone());
            self.started.lock().push(request);
        }
        Ok(StartResult {
            conversation: opened,
            from: "Ross".into(),
            with: "Rachel".into(),
        })
    }

    async fn close(&self, id: ConversationId) -> Result<Conversation, DirectorError> {
        self.close_conversation(id, noon())
            .await?
            .ok_or(DirectorError::UnknownConversation(id))
    }

    async fn set_paused(&self, world: &Slug, paused: bool) -> Result<(), DirectorError> {
        Ok(StoreAdmin::set_paused(self, world, paused, noon()).await?)
    }

    async fn set_pace(&self, world: &Slug, pace: Pace) -> Result<(), DirectorError> {
        Ok(PaceStore::set_pace(self, world, pace, noon()).await?)
    }

    async fn begin_run(&self, _: &Slug, key: Uuid) -> Result<RunId, DirectorError> {
        Ok(RunId::derive(key, "run"))
    }

    async fn send_home(&self, _: &Slug, key: Uuid) -> Result<RunId, DirectorError> {
        Ok(RunId::derive(key, "home"))
    }

    async fn send_by_hand(&self, world: &Slug, request: ManualMove) -> Result<Move, DirectorError> {
        let named = |name: &str| NameAndSlug::new(slug(name), name);
        Ok(Move {
            id: EventId::derive(request.key, "move"),
            world: world.clone(),
            run: RunId::derive(request.key, "run"),
            group: ConversationId::derive(request.key, "group"),
            hop: 1,
            left: Some(0),
            from: Some(named("hall")),
            to: named(&request.to),
            bound_for: None,
            inbox: format!("{}-messages", request.to),
            characters: request.who.iter().map(|name| named(name)).collect(),
            tired: Vec::new(),
            incident: Incident::default(),
            by: MovedBy::Hand,
            state: MoveState::Sent,
            sent_at: noon(),
            arrived_at: None,
        })
    }

    fn own_pace(&self, _: &Slug) -> Option<Pace> {
        Some(Pace::new(Duration::from_secs(1)))
    }
}

/// A house with a conversation of three lines, and options of a gateway in front of it.
pub(crate) fn house() -> (Arc<House>, GatewayOptions) {
    house_on(SqliteOptions::memory())
}

pub(crate) fn house_on(store: SqliteOptions) -> (Arc<House>, GatewayOptions) {
    let house = Arc::new(House::empty(store));
    let rachel = role("character");
    wait(house.heartbeat(RACHEL, &rachel, noon()));
    wait(house.supervise_roles(&[(RACHEL, rachel)], noon()));
    house.open(conversation(TALK));
    for order in 1..=3 {
        house.say(TALK, order);
    }
    wait(house.index_words(10));
    let options = GatewayOptions {
        worlds: vec![
            world("friends", Access::Open, &["/start-convo-bro"]),
            world("club", Access::Session, &["/knock"]),
        ]
        .into(),
        models: house.clone(),
        store: house.clone(),
        bus: house.clone(),
        director: house.clone(),
        completion: house.clone(),
        clock: Arc::new(ManualClock::new(noon())),
        ids: counting_ids(),
        metrics: Arc::default(),
        limits: RequestLimits::default(),
        quota: house.clone(),
        networks: network_limits(&house),
        serves_page: true,
        address: parlor_gateway::ServerAddress::default(),
        ops: Ops::Loopback,
        sign_in: AuthMode::Here(auth_service(&house, Arc::new(ManualClock::new(noon())))),
        allowed_hosts: vec!["parlor.example".to_owned()],
        allowed_origins: vec!["https://chat.example".to_owned()],
        talk_parts: talk_parts(&house),
        chat: None,
        chat_endpoint: true,
        rooms: None,
        bundled_worlds: None,
        companion_sampler: None,
        world_editor: None,
        upstreams: Upstreams::default(),
        bots: house.clone(),
        shutdown: CancellationToken::new(),
        issuer: None,
    };
    (house, options)
}

/// The house counts nothing, so these are never reached.
pub(crate) fn network_limits(house: &Arc<House>) -> parlor_gateway::NetworkLimits {
    parlor_gateway::NetworkLimits {
        proxies: Proxies::default(),
        quota: house.clone(),
        talk_parts: talk_parts(house),
        answers_per_day: 1,
        bytes_per_day: 1,
    }
}

/// Signs people in, with a key of its own.
pub(crate) fn auth_service(house: &Arc<House>, clock: Arc<ManualClock>) -> AuthService {
    let directory = tempfile::tempdir().unwrap();
    let key = SigningKey::load_or_make(directory.path()).unwrap();
    let auth = Auth::new(house.clone(), clock);
    AuthService::new(Accounts::new(auth, key, counting_ids()), Proxies::default())
}

/// Ids 1, 2, 3, ..
pub(crate) fn counting_ids() -> Ids {
    let next = AtomicU64::new(1);
    Arc::new(move || Uuid::from_u128(next.fetch_add(1, Ordering::SeqCst).into()))
}

/// A house and the router of its gateway.
pub(crate) fn app() -> (Arc<House>, Router) {
    let (house, options) = house();
    (
        house,
        called_from(Gateway::new(options).router(), [127, 0, 0, 1]),
    )
}

/// A router that sees this address as the client's.
pub(crate) fn called_from(router: Router, address: [u8; 4]) -> Router {
    router.layer(MockConnectInfo(SocketAddr::from((address, 40_000))))
}

/// A response.
pub(crate) struct Answer {
    pub(crate) status: StatusCode,
    pub(crate) headers: HeaderMap,
    pub(crate) text: String,
}

impl Answer {
    pub(crate) fn json(&self) -> Value {
        serde_json::from_str(&self.text).unwrap_or_else(|e| panic!("{e}: {}", self.text))
    }

    pub(crate) fn header(&self, name: &str) -> &str {
        self.headers
            .get(name)
            .map_or("", |value| value.to_str().unwrap())
    }

    /// The code of the problem in the body.
    pub(crate) fn code(&self) -> String {
        assert_eq!(
            self.header("content-type"),
            "application/problem+json",
            "{}",
            self.text
        );
        let json = self.json();
        assert_eq!(json["status"], self.status.as_u16());
        assert!(!json["detail"].as_str().unwrap().is_empty());
        json["code"].as_str().unwrap().to_owned()
    }
}

pub(crate) async fn send(app: &Router, request: Request<Body>) -> Answer {
    let response = app.clone().oneshot(request).await.unwrap();
    let (parts, body) = response.into_parts();
    let bytes = body.collect().await.unwrap().to_bytes();
    Answer {
        status: parts.status,
        headers: parts.headers,
        text: String::from_utf8_lossy(&bytes).into_owned(),
    }
}

pub(crate) async fn get(app: &Router, path: &str) -> Answer {
    send(app, Request::get(path).body(Body::empty()).unwrap()).await
}

pub(crate) async fn post(app: &Router, path: &str, body: &str) -> Answer {
    let request = Request::post(path).header("content-type", "application/json");
    send(app, request.body(Body::from(body.to_owned())).unwrap()).await
}

/// The memory of a process in which no character answers.
pub(crate) fn talk_parts(house: &Arc<House>) -> Arc<TalkParts> {
    let process = ProcessRuntime::new(
        Vec::new(),
        house.clone(),
        Arc::new(ManualClock::new(noon())),
    );
    TalkParts::new(Arc::new(process))
}
