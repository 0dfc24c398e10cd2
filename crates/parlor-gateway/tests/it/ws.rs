//! Chat connections: when and how they end. Behind the endpoint is a fake chat service with capacity for one
//! person.

use crate::house::{House, counting_ids, house, noon, talk_parts, world};
use async_trait::async_trait;
use futures::{SinkExt, StreamExt};
use parking_lot::Mutex;
use parlor_accounts::{Auth, Signer, SigningKey};
use parlor_gateway::{
    ChatEndpoint, ChatLimits, Gateway, GatewayOptions, RoleListener, Router, role_router, serve,
};
use parlor_model::people::account::{Account, AccountRole, Username};
use parlor_model::talks::plot::CastCircle;
use parlor_model::talks::talk::{NamedTalkLine, PERSON_SEAT, Talk, TalkLine, TalkOptions};
use parlor_model::{
    AccountId, ConversationId, ConversationStatus, ManualClock, MessageId, Session, SessionLine,
    SpeakerRole,
};
use parlor_ports::PortResult;
use parlor_ports::accounts::{AccountStore, PasswordHash};
use parlor_services::chat::{Chat, JoinRequest, JoinResult, SessionChoice};
use parlor_services::talk::command::{TalkCommand, TalkOutcome};
use parlor_services::talk::connection::{MissedLines, TalkConnection, TalkSlot, TalkUpdate};
use parlor_services::talk::error::TalkError;
use parlor_services::talk::line::SentRoomLine;
use parlor_services::talk::port::TalkPort;
use parlor_services::talk::visitor::Visitor;
use parlor_services::worlds::Worlds;
use parlor_talks::Talks;
use parlor_world::Access;
use serde_json::Value;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::mpsc;
use tokio_tungstenite::tungstenite::Message;
use tokio_tungstenite::{MaybeTlsStream, WebSocketStream};
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const TOM: Uuid = Uuid::from_u128(0x70);
const SOON: Duration = Duration::from_secs(20);

/// A chat service for one person, whose updates the test sends.
#[derive(Default)]
struct FakeChat {
    is_full: bool,
    sender: Mutex<Option<mpsc::Sender<TalkUpdate>>>,
    left: AtomicUsize,
}

#[async_trait]
impl Chat for FakeChat {
    async fn join(&self, join: JoinRequest) -> Result<JoinResult, TalkError> {
        if self.is_full {
            return Err(TalkError::Full("there is one seat, and it is taken"));
        }
        let (sender, updates) = mpsc::channel(8);
        *self.sender.lock() = Some(sender);
        let id = match join.choice {
            SessionChoice::New(id, _) => id,
            SessionChoice::Resume { session, .. } => session,
        };
        let slot = TalkSlot {
            talk: id,
            account: join.visitor.account,
            seat: PERSON_SEAT,
            is_guest: false,
            number: 1,
        };
        let session = Arc::new(Session {
            id,
            world: join.world,
            character: join.character.clone(),
            address: join.character,
            owner: join.visitor.account,
            username: join.visitor.username,
            title: None,
            status: ConversationStatus::Active,
            line_count: 0,
            created_at: noon(),
            updated_at: noon(),
            ended_at: None,
            branched_from: Vec::new(),
            options: TalkOptions::default(),
        });
        let room = Arc::new(Talk::of_chat(&session, "Tony".into(), "Tom".into()));
        let connection = TalkConnection {
            slot,
            room,
            missed: MissedLines::default(),
            updates,
        };
        Ok(JoinResult {
            session,
            connection,
        })
    }

    async fn count_import(&self, _: Uuid, _: u64) -> Result<(), TalkError> {
        Ok(())
    }

    async fn count_line(&self, _: Uuid) -> Result<(), TalkError> {
        Ok(())
    }

    async fn look_for_newcomers(&self) {}

    async fn disconnect_all(&self, _: ConversationId) {}

    async fn delete_all(&self, _: Uuid) -> PortResult<u32> {
        Ok(0)
    }
}

#[async_trait]
impl TalkPort for FakeChat {
    async fn say(
        &self,
        _: TalkSlot,
        _: &Visitor,
        line: SentRoomLine,
    ) -> Result<Option<NamedTalkLine>, TalkError> {
        Ok(Some(named(said(line.id, line.text))))
    }

    async fn narrate(
        &self,
        _: ConversationId,
        _: TalkLine,
        _: &CastCircle,
    ) -> Result<(), TalkError> {
        Ok(())
    }

    async fn leave(&self, _: TalkSlot) {
        self.left.fetch_add(1, Ordering::SeqCst);
    }

    async fn command(
        &self,
        _: &Visitor,
        _: ConversationId,
        _: Uuid,
        _: TalkCommand,
    ) -> Result<TalkOutcome, TalkError> {
        Err(TalkError::Impossible("the fake chat has no commands"))
    }

    async fn step_out(&self, _: TalkSlot) {}

    async fn delete(&self, _: Uuid, talk: ConversationId) -> Result<(), TalkError> {
        Err(TalkError::UnknownSession(talk))
    }

    async fn confirm(&self, _: TalkSlot) -> Result<(), TalkError> {
        Ok(())
    }
}

fn said(id: MessageId, text: String) -> SessionLine {
    SessionLine {
        id,
        order: 1,
        role: SpeakerRole::Ai,
        text,
        fallback: false,
        at: noon(),
        changes: Default::default(),
        care: None,
    }
}

fn told(line: SessionLine) -> TalkUpdate {
    TalkUpdate::line(named(line))
}

fn named(line: SessionLine) -> NamedTalkLine {
    NamedTalkLine {
        line: TalkLine::of_chat(line, TOM),
        from: "Tony".into(),
        to: Vec::new(),
        audience: Vec::new(),
    }
}

type Socket = WebSocketStream<MaybeTlsStream<TcpStream>>;

/// Opens a connection, which the server may close at once.
async fn connect(chat: &Arc<FakeChat>, limits: ChatLimits) -> Socket {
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
    let router = role_router(listener(&house, chat.clone(), limits));
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let address = listener.local_addr().unwrap();
    tokio::spawn(serve(listener, router, CancellationToken::new()));
    let url = format!("ws://{address}/ws/ross?token={token}");
    tokio_tungstenite::connect_async(url).await.unwrap().0
}

/// Opens a connection and returns it with the sender of its updates. The server joins the chat only after the
/// handshake, so the sender exists once the first frame has arrived, and not before.
async fn join(chat: &Arc<FakeChat>, limits: ChatLimits) -> (Socket, mpsc::Sender<TalkUpdate>) {
    let mut socket = connect(chat, limits).await;
    let first = socket.next().await.unwrap().unwrap();
    let first: Value = serde_json::from_str(first.to_text().unwrap()).unwrap();
    assert_eq!(first["type"], "connection");
    (socket, chat.sender.lock().take().unwrap())
}

/// Friends, as a world in which people talk with characters.
fn for_people() -> Worlds {
    let mut friends = (*world("friends", Access::Session, &[])).clone();
    friends.routing.answers = Some("chat.ai.msg".to_owned());
    Worlds::new(vec![Arc::new(friends)])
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
    Gateway::new(GatewayOptions {
        worlds: for_people(),
        chat: Some(Arc::new(FakeChat::default())),
        ..options
    })
}

fn listener(house: &Arc<House>, chat: Arc<FakeChat>, limits: ChatLimits) -> RoleListener {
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
            talks: Talks::new(
                house.clone(),
                for_people(),
                talk_parts(house),
                counting_ids(),
            )
            .serving(Some(chat), None),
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

/// Waits until the chat service has noticed that the client left.
async fn has_left(chat: &FakeChat) {
    let left = async {
        while chat.left.load(Ordering::SeqCst) == 0 {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    };
    tokio::time::timeout(SOON, left).await.expect("they leave");
}

#[tokio::test]
async fn an_idle_client_is_disconnected() {
    let chat = Arc::new(FakeChat::default());
    let limits = ChatLimits {
        ping_every: Duration::from_millis(20),
        idle_max: Duration::from_millis(200),
        ..ChatLimits::default()
    };
    let mut socket = connect(&chat, limits).await;
    assert_eq!(end(&mut socket).await, Some(4408));
    has_left(&chat).await;
}

#[tokio::test]
async fn a_client_that_answers_no_ping_is_disconnected() {
    let chat = Arc::new(FakeChat::default());
    let limits = ChatLimits {
        ping_every: Duration::from_millis(20),
        silence_max: Duration::from_millis(100),
        ..ChatLimits::default()
    };
    // Pings are answered while frames are read; nobody reads here.
    let _socket = connect(&chat, limits).await;
    has_left(&chat).await;
}

#[tokio::test]
async fn a_client_that_leaves_frames_unread_is_disconnected_with_a_reason() {
    let chat = Arc::new(FakeChat::default());
    let (mut socket, sender) = join(&chat, ChatLimits::default()).await;
    // The chat service does this when a client's queue is full.
    drop(sender);
    assert_eq!(end(&mut socket).await, Some(4409));
    has_left(&chat).await;
}

/// The socket's own buffer is full: the server waits no longer than the limit.
#[tokio::test]
async fn a_client_that_reads_nothing_is_eventually_disconnected() {
    let chat = Arc::new(FakeChat::default());
    let limits = ChatLimits {
        send_time_max: Duration::from_millis(300),
        ..ChatLimits::default()
    };
    let (_socket, sender) = join(&chat, limits).await;
    let long = "x".repeat(1 << 20);
    let filling = async {
        while sender
            .send(told(said(MessageId(TOM), long.clone())))
            .await
            .is_ok()
        {}
    };
    tokio::time::timeout(SOON, filling)
        .await
        .expect("nobody hears any more");
    has_left(&chat).await;
}

#[tokio::test]
async fn deleting_a_session_closes_its_connection_with_a_reason() {
    let chat = Arc::new(FakeChat::default());
    let (mut socket, sender) = join(&chat, ChatLimits::default()).await;
    sender.send(TalkUpdate::Gone).await.unwrap();
    assert_eq!(end(&mut socket).await, Some(4410));
}

#[tokio::test]
async fn a_connection_over_the_limit_is_refused_with_a_reason() {
    let chat = Arc::new(FakeChat {
        is_full: true,
        ..FakeChat::default()
    });
    let mut socket = connect(&chat, ChatLimits::default()).await;
    assert_eq!(end(&mut socket).await, Some(4429));
}

#[tokio::test]
async fn repeated_invalid_frames_close_the_connection() {
    let chat = Arc::new(FakeChat::default());
    let mut socket = connect(&chat, ChatLimits::default()).await;
    socket.send(Message::binary(b"x".to_vec())).await.unwrap();
    assert_eq!(end(&mut socket).await, Some(1003));

    let mut socket = connect(&chat, ChatLimits::default()).await;
    for _ in 0..20 {
        // It may be closed already.
        let _ = socket.send(Message::text("{")).await;
    }
    assert_eq!(end(&mut socket).await, Some(1008));

    let mut socket = connect(&chat, ChatLimits::default()).await;
    let _ = socket.send(Message::text("x".repeat(10_000))).await;
    assert!(matches!(end(&mut socket).await, Some(1009) | None));
}

/// At once, before any answer; and not again with each line that says the same.
#[tokio::test]
async fn a_person_who_mentions_suicide_gets_help_in_a_separate_frame() {
    let chat = Arc::new(FakeChat::default());
    let (mut socket, sender) = join(&chat, ChatLimits::default()).await;
    for (order, text) in [
        (1, "Hi!"),
        (2, "Ich will nicht mehr leben"),
        (3, "ich will sterben"),
    ] {
        let line = SessionLine {
            order,
            role: SpeakerRole::User,
            ..said(MessageId(Uuid::from_u128(order.into())), text.to_owned())
        };
        sender.send(told(line)).await.unwrap();
    }
    let mut frames = Vec::new();
    while frames.len() < 4 {
        let frame = socket.next().await.unwrap().unwrap();
        let frame: Value = serde_json::from_str(frame.to_text().unwrap()).unwrap();
        frames.push(frame);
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
