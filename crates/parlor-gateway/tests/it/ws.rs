//! Chat connections: when and how they end. Behind the endpoint is the real service of talks, in which nobody answers.

use crate::house::{House, counting_ids, house, noon, world};
use futures::{SinkExt, StreamExt};
use parlor_accounts::{Auth, Signer, SigningKey};
use parlor_cache::MemoryCache;
use parlor_engine::Engine;
use parlor_gateway::{
    ChatEndpoint, ChatLimits, Gateway, GatewayOptions, RoleListener, Router, role_router, serve,
};
use parlor_model::people::account::{Account, AccountRole, Username};
use parlor_model::talks::talk::{CHARACTER_SEAT, PERSON_SEAT};
use parlor_model::{AccountId, AnswerState, ConversationId, ManualClock, MessageId};
use parlor_ports::accounts::{AccountStore, PasswordHash};
use parlor_ports::bus::Bus;
use parlor_ports::room_store::RoomStore;
use parlor_ports::store::Store;
use parlor_runtime::WorldRuntime;
use parlor_runtime::ids::random_id;
use parlor_services::talk::turn::{Courier, TalkNews, TurnNotice};
use parlor_services::worlds::Worlds;
use parlor_talks::Talks;
use parlor_talks::rooms::{ChatOptions, RoomParts, RoomService};
use parlor_talks::talk::parts::TalkParts;
use parlor_workers::{Relay, StepRunner};
use parlor_world::{Access, World};
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const TOM: Uuid = Uuid::from_u128(0x70);
const SOON: Duration = Duration::from_secs(20);

type Socket = WebSocketStream<MaybeTlsStream<TcpStream>>;

/// The role `chat-ws`, at which Tom has signed in.
struct ChatServer {
    house: Arc<House>,
    talks: Talks,
    rooms: RoomService,
    url: String,
}

impl ChatServer {
    /// Opens a connection, which the server may close at once.
    async fn connect(&self) -> Socket {
        tokio_tungstenite::connect_async(&self.url).await.unwrap().0
    }

    /// Opens a connection, and returns it with its new chat.
    async fn join(&self) -> (Socket, ConversationId) {
        let mut socket = self.connect().await;
        let first = next_frame(&mut socket).await;
        assert_eq!(first["type"], "connection");
        (
            socket,
            first["session_id"].as_str().unwrap().parse().unwrap(),
        )
    }

    /// Delivers copies of a notice as another process would, all before the connection can take any.
    async fn notify(&self, chat: ConversationId, notice: TurnNotice, copies: usize) {
        let news = vec![(chat, TalkNews::Notice(vec![PERSON_SEAT], notice)); copies];
        self.rooms
            .deliver(&self.rooms.holder(), news)
            .await
            .unwrap();
    }

    /// Waits until the chat is closed, because the service has noticed that its client left.
    async fn until_left(&self, chat: ConversationId) {
        let left = async {
            loop {
                let stored = self.house.room(chat).await.unwrap().unwrap();
                if !stored.is_attended_by(PERSON_SEAT) {
                    return;
                }
                tokio::time::sleep(Duration::from_millis(5)).await;
            }
        };
        tokio::time::timeout(SOON, left).await.expect("they leave");
    }
}

async fn next_frame(socket: &mut Socket) -> Value {
    let text = async {
        loop {
            if let Message::Text(text) = socket.next().await.unwrap().unwrap() {
                return text;
            }
        }
    };
    let text = tokio::time::timeout(SOON, text)
        .await
        .expect("a frame comes");
    serde_json::from_str(&text).unwrap()
}

/// Tom may have one connection at a time.
async fn start(limits: ChatLimits) -> ChatServer {
    let (house, _) = house();
    let directory = tempfile::tempdir().unwrap();
    let key = SigningKey::load_or_make(directory.path()).unwrap();
    let signer = Signer::new(key, chrono::TimeDelta::minutes(15));
    house.publish_key(signer.public(), 0, noon()).await.unwrap();
    let tom = Account {
        id: AccountId(TOM),
        username: Username::new("tom").unwrap(),
        name: "Tom".to_owned(),
        role: AccountRole::User,
        coins: 0,
        created_at: noon(),
        last_login_at: None,
        suspended_at: None,
        allows_gossip: true,
    };
    let hash = PasswordHash("$".to_owned());
    house.create_account(&tom, &hash).await.unwrap();
    let token = signer.sign(&tom, Uuid::nil(), Uuid::nil(), noon());

    let options = ChatOptions {
        connections_per_account_max: 1,
        ..ChatOptions::default()
    };
    let (parts, rooms) = start_rooms(house.clone(), house.clone(), options);
    let talks =
        Talks::new(house.clone(), for_people(), parts, counting_ids()).serving(rooms.clone());

    let router = role_router(listener(&house, talks.clone(), limits));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(serve(listener, router, CancellationToken::new()));
    ChatServer {
        house,
        talks,
        rooms,
        url: format!("ws://{address}/ws/ross?token={token}&stream=true"),
    }
}

/// Friends, as a world in which people talk with characters.
fn friends() -> World {
    let mut friends = (*world("friends", Access::Session, &[])).clone();
    friends.routing.answers = Some("chat.ai.msg".to_owned());
    friends
}

fn for_people() -> Worlds {
    Worlds::new(vec![Arc::new(friends())])
}

/// Starts the service of talks. Its turns wait for a role `mind`, which doesn't run.
fn start_rooms(
    store: Arc<dyn Store>,
    bus: Arc<dyn Bus>,
    options: ChatOptions,
) -> (Arc<TalkParts>, RoomService) {
    let mut world = friends();
    world.mechanics.clear();
    let runtime = WorldRuntime {
        engine: Engine::new(Arc::new(world), 7, Duration::ZERO).unwrap(),
        dialects: Default::default(),
    };
    let clock = Arc::new(ManualClock::new(noon()));
    let (is_bus_durable, sweeps_outbox) = (true, false);
    let runner = Arc::new(StepRunner::new(vec![runtime], store, clock, is_bus_durable));
    let (relay, relay_handle) = Relay::new(runner.clone(), bus, sweeps_outbox);

    let parts = TalkParts::new(runner.process.clone());
    let (rooms, running) = RoomService::new(RoomParts {
        talks: parts.clone(),
        runner,
        relay: relay_handle,
        cache: Arc::new(MemoryCache::default()),
        address: String::new(),
        courier: None,
        options,
        ids: random_id,
        shutdown: CancellationToken::new(),
    });
    tokio::spawn(relay.run(CancellationToken::new()));
    tokio::spawn(running);

    (parts, rooms)
}

/// Such a gateway: its router, and where it listens.
pub(crate) async fn gateway(options: GatewayOptions) -> (Router, String) {
    let router = with_talks(options).router();
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap().to_string();
    tokio::spawn(serve(listener, router.clone(), CancellationToken::new()));
    (router, address)
}

pub(crate) fn with_talks(options: GatewayOptions) -> Gateway {
    let (talk_parts, rooms) = start_rooms(
        options.store.clone(),
        options.bus.clone(),
        ChatOptions::default(),
    );

    Gateway::new(GatewayOptions {
        worlds: for_people(),
        talk_parts,
        rooms: Some(rooms),
        ..options
    })
}

fn listener(house: &Arc<House>, talks: Talks, limits: ChatLimits) -> RoleListener {
    let clock = Arc::new(ManualClock::new(noon()));
    RoleListener {
        role: "chat-ws".to_owned(),
        store: house.clone(),
        bus: house.clone(),
        metrics: Arc::default(),
        allowed_hosts: Vec::new(),
        trigger: None,
        sign_in: None,
        chat_endpoint: Some(ChatEndpoint {
            talks,
            auth: Auth::new(house.clone(), clock.clone()),
            clock,
            limits,
            text_bytes_max: 100,
            shutdown: CancellationToken::new(),
        }),
    }
}

/// The close code of the connection; earlier frames are skipped. While it reads, the
/// client answers pings.
async fn end(socket: &mut Socket) -> Option<u16> {
    let ended = async {
        loop {
            match socket.next().await {
                Some(Ok(Message::Close(frame))) => return frame.map(|frame| frame.code.into()),
                Some(Ok(_)) => {}
                Some(Err(_)) | None => return None,
            }
        }
    };
    tokio::time::timeout(SOON, ended).await.expect("it ends")
}

#[tokio::test]
async fn an_idle_client_is_disconnected() {
    let limits = ChatLimits {
        ping_every: Duration::from_millis(20),
        idle_max: Duration::from_millis(200),
        ..ChatLimits::default()
    };
    let server = start(limits).await;
    let (mut socket, chat) = server.join().await;
    assert_eq!(end(&mut socket).await, Some(4408));
    server.until_left(chat).await;
}

#[tokio::test]
async fn a_client_that_answers_no_ping_is_disconnected() {
    let limits = ChatLimits {
        ping_every: Duration::from_millis(20),
        silence_max: Duration::from_millis(100),
        ..ChatLimits::default()
    };
    let server = start(limits).await;
    // Pings are answered while frames are read; nobody reads after the first.
    let (_socket, chat) = server.join().await;
    server.until_left(chat).await;
}

#[tokio::test]
async fn a_client_that_leaves_frames_unread_is_disconnected_with_a_reason() {
    let server = start(ChatLimits::default()).await;
    let (mut socket, chat) = server.join().await;
    let slow = TurnNotice::Status {
        state: AnswerState::Slow,
        is_over: false,
    };
    server.notify(chat, slow, 1_000).await;
    assert_eq!(end(&mut socket).await, Some(4409));
    server.until_left(chat).await;
}

/// The socket's own buffer is full: the server waits no longer than the limit.
#[tokio::test]
async fn a_client_that_reads_nothing_is_eventually_disconnected() {
    let limits = ChatLimits {
        send_time_max: Duration::from_millis(300),
        ..ChatLimits::default()
    };
    let server = start(limits).await;
    let (_socket, chat) = server.join().await;
    let long = TurnNotice::Piece {
        speaker: CHARACTER_SEAT,
        answers: MessageId(TOM),
        text: "x".repeat(1 << 20),
        is_in_chat: true,
    };
    // They all fit into the connection's queue, but not into the socket's buffer.
    server.notify(chat, long, 64).await;
    server.until_left(chat).await;
}

#[tokio::test]
async fn deleting_a_session_closes_its_connection_with_a_reason() {
    let server = start(ChatLimits::default()).await;
    let (mut socket, chat) = server.join().await;
    server.talks.delete(TOM, chat.into()).await.unwrap();
    assert_eq!(end(&mut socket).await, Some(4410));
}

#[tokio::test]
async fn a_connection_over_the_limit_is_refused_with_a_reason() {
    let server = start(ChatLimits::default()).await;
    let _first = server.join().await;
    let mut socket = server.connect().await;
    assert_eq!(end(&mut socket).await, Some(4429));
}

#[tokio::test]
async fn repeated_invalid_frames_close_the_connection() {
    let mut socket = start(ChatLimits::default()).await.connect().await;
    socket.send(Message::binary(b"x".to_vec())).await.unwrap();
    assert_eq!(end(&mut socket).await, Some(1003));

    let mut socket = start(ChatLimits::default()).await.connect().await;
    for _ in 0..20 {
        // It may be closed already.
        let _ = socket.send(Message::text("{")).await;
    }
    assert_eq!(end(&mut socket).await, Some(1008));

    let mut socket = start(ChatLimits::default()).await.connect().await;
    let _ = socket.send(Message::text("x".repeat(10_000))).await;
    assert!(matches!(end(&mut socket).await, Some(1009) | None));
}

/// At once, before any answer; and not again with each line that says the same.
#[tokio::test]
async fn a_person_who_mentions_suicide_gets_help_in_a_separate_frame() {
    let server = start(ChatLimits::default()).await;
    let (mut socket, _) = server.join().await;
    for text in ["Hi!", "Ich will nicht mehr leben", "ich will sterben"] {
        let line = json!({ "content": text }).to_string();
        socket.send(Message::text(line)).await.unwrap();
    }
    let mut frames = Vec::new();
    while frames.len() < 4 {
        let frame = next_frame(&mut socket).await;
        if frame["type"] != "typing" && frame["type"] != "status" {
            frames.push(frame);
        }
    }
    let kinds: Vec<_> = frames
        .iter()
        .map(|frame| frame["type"].as_str().unwrap())
        .collect();
    assert_eq!(kinds, ["echo", "echo", "help", "echo"]);
    assert_eq!(frames[2]["answers"], frames[1]["id"]);
    assert_eq!(frames[2]["language"], "de");
    assert!(frames[2]["content"].as_str().unwrap().contains("116 123"));
}
