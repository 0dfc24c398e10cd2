//! People's commands in chats and rooms, including those sent in the middle of an answer.

mod audience;
mod company;
mod memory;
mod parrot;
mod taking_back;
mod turns;

use crate::chat::{PATIENCE, Place, Server, ann, join};
use parlor_cache::MemoryCache;
use parlor_model::talks::talk::{RoomCharacter, TalkLine, TalkSetup};
use parlor_model::{ConversationId, Dice, MessageId, Name, Roll, Slug, SpeakerRole};
use parlor_ports::room_store::TalkLineFilter;
use parlor_services::chat::{Chat, JoinRequest, SessionChoice};
use parlor_services::rooms::NewRoom;
use parlor_services::talk::command::{TalkCommand, TalkOutcome};
use parlor_services::talk::connection::{TalkConnection, TalkUpdate};
use parlor_services::talk::error::TalkError;
use parlor_services::talk::line::SentRoomLine;
use parlor_services::talk::port::TalkPort;
use parlor_services::talk::visitor::Visitor;
use parlor_talks::Talks;
use parlor_talks::chat::ChatOptions;
use parlor_talks::rooms::RoomService;
use parlor_talks::talk::hub::ConnectionCounter;
use parrot::{AnswerStage, MarkerParrot};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

fn fresh() -> Uuid {
    static NEXT: AtomicU64 = AtomicU64::new(1);
    Uuid::from_u64_pair(1, NEXT.fetch_add(1, Ordering::Relaxed))
}

fn dice(round: u64) -> Roll {
    let seed = std::env::var("PARLOR_TEST_SEED").map_or(7, |seed| seed.parse().unwrap());
    println!("PARLOR_TEST_SEED={seed}, round {round}");
    Dice::new(seed, Uuid::from_u64_pair(0, round)).roll("deeds")
}

fn character(name: &str) -> (RoomCharacter, Name) {
    let slug = Slug::new(name.to_lowercase().replace(' ', "-")).unwrap();
    (
        RoomCharacter {
            slug,
            companion: None,
        },
        name.into(),
    )
}

struct TalkHouse {
    server: Server,
    rooms: RoomService,
    parrot: Arc<MarkerParrot>,
    _place: Place,
}

/// Somebody's connection to a talk of either kind.
struct Seat<'a> {
    house: &'a TalkHouse,
    who: Visitor,
    connection: TalkConnection,
}

impl TalkHouse {
    async fn open(has_model: bool) -> Self {
        Self::open_in(Place::new(), has_model).await
    }

    async fn open_in(mut place: Place, has_model: bool) -> Self {
        let parrot = Arc::new(MarkerParrot::default());
        if has_model {
            place.voice = Some(parrot.clone());
        }
        let options = ChatOptions {
            lines_per_minute_max: 100_000,
            ..ChatOptions::default()
        };
        let cache = Arc::new(MemoryCache::default());
        let server = place.start(cache.clone(), options).await;
        let rooms = RoomService::new(
            server.parts.talks.clone(),
            cache,
            None,
            options,
            ConnectionCounter::default(),
            fresh,
            CancellationToken::new(),
        );
        Self {
            server,
            rooms,
            parrot,
            _place: place,
        }
    }

    fn talks(&self) -> Talks {
        let parts = &self.server.parts;
        Talks::new(
            self.server.store.clone(),
            parts.runner.worlds().clone(),
            parts.talks.clone(),
            Arc::new(fresh),
        )
        .serving(Some(self.server.room.clone()), Some(self.rooms.clone()))
    }

    fn let_answers_get(&self, reach: AnswerStage) {
        self.parrot.reach.send_replace(reach);
    }

    /// Ann's new talk with Tony.
    async fn begin(&self, is_chat: bool) -> Seat<'_> {
        let setup = TalkSetup::default();
        if is_chat {
            let choice = SessionChoice::New(ConversationId(fresh()), Box::new(setup));
            let request = JoinRequest {
                wants_pieces: true,
                ..join(ann(), choice)
            };
            let connection = self.server.room.join(request).await.unwrap().connection;
            return Seat {
                house: self,
                who: ann(),
                connection,
            };
        }
        let new = NewRoom {
            world: Slug::new("companions").unwrap(),
            setup,
            characters: vec![character("Tony Stark")],
            joined: None,
        };
        let (room, _) = self.rooms.create(&ann(), new).await.unwrap();
        self.sit(ann(), room.id).await
    }

    async fn sit(&self, who: Visitor, room: ConversationId) -> Seat<'_> {
        let connection = self.rooms.connect(&who, room, None, true).await.unwrap();
        Seat {
            house: self,
            who,
            connection,
        }
    }

    /// All of them, whoever heard them.
    async fn lines(&self, talk: ConversationId) -> Vec<TalkLine> {
        let store = &self.server.store;
        let mut lines = store
            .room_lines(TalkLineFilter::first(talk, 1_000))
            .await
            .unwrap();
        let of_chat = store.session_lines(talk, 0, 1_000).await.unwrap();
        lines.extend(
            of_chat
                .into_iter()
                .map(|line| TalkLine::of_chat(line, ann().account)),
        );
        lines
    }
}

impl Seat<'_> {
    fn talk(&self) -> ConversationId {
        self.connection.slot.talk
    }

    fn port(&self) -> &dyn TalkPort {
        match self.connection.room.is_chat() {
            true => &*self.house.server.room,
            false => &self.house.rooms,
        }
    }

    async fn send(&self, text: &str, whisper: bool) -> MessageId {
        self.send_to("1", text, whisper).await
    }

    async fn send_to(&self, to: &str, text: &str, whisper: bool) -> MessageId {
        let id = MessageId(fresh());
        let line = SentRoomLine {
            to: vec![to.to_owned()],
            is_whisper: whisper,
            ..SentRoomLine::aloud(id, text)
        };
        self.port()
            .say(self.connection.slot, &self.who, line)
            .await
            .unwrap();
        id
    }

    async fn command(&self, command: TalkCommand) -> Result<TalkOutcome, TalkError> {
        self.port()
            .command(&self.who, self.talk(), fresh(), command)
            .await
    }

    async fn until(&mut self, is_it: impl Fn(&TalkUpdate) -> bool) -> TalkUpdate {
        loop {
            let update = timeout(PATIENCE, self.connection.updates.recv()).await;
            let update = update.expect("it should have come").unwrap();
            if is_it(&update) {
                return update;
            }
        }
    }

    async fn answer(&mut self) -> TalkLine {
        let answer_in = |update: &TalkUpdate| match update {
            TalkUpdate::Lines(lines) => lines
                .iter()
                .map(|one| one.line.clone())
                .find(|line| line.role == SpeakerRole::Ai),
            _ => None,
        };
        answer_in(&self.until(|update| answer_in(update).is_some()).await).unwrap()
    }

    async fn ask(&mut self, text: &str) -> TalkLine {
        self.send(text, false).await;
        self.answer().await
    }
}
