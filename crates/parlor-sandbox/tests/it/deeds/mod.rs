//! People's commands in chats and rooms, including those sent in the middle of an answer.

mod audience;
mod company;
mod memory;
mod parrot;
mod taking_back;
mod turns;

use crate::chat::{Place, Server, ann, fresh, next_update};
use parlor_cache::MemoryCache;
use parlor_model::talks::talk::{RoomCharacter, SeatNumber, TalkLine, TalkSetup};
use parlor_model::{ConversationId, Dice, MessageId, Name, Roll, Slug, SpeakerRole};
use parlor_services::chat::SessionChoice;
use parlor_services::rooms::NewRoom;
use parlor_services::talk::command::{TalkCommand, TalkOutcome};
use parlor_services::talk::connection::TalkUpdate;
use parlor_services::talk::error::TalkError;
use parlor_services::talk::line::SentRoomLine;
use parlor_services::talk::visitor::Visitor;
use parlor_talks::rooms::{ChatOptions, RoomService};
use parlor_talks::{TalkRef, TalkSubscription, Talks};
use parrot::{AnswerStage, MarkerParrot};
use std::sync::Arc;
use uuid::Uuid;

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
    named: TalkRef,
    subscription: TalkSubscription,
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
        let server = place.start(cache, options).await;
        Self {
            rooms: server.rooms.clone(),
            server,
            parrot,
            _place: place,
        }
    }

    fn talks(&self) -> Talks {
        self.server.talks.clone()
    }

    fn let_answers_get(&self, reach: AnswerStage) {
        self.parrot.reach.send_replace(reach);
    }

    /// Ann's new talk with Tony.
    async fn begin(&self, is_chat: bool) -> Seat<'_> {
        let setup = TalkSetup::default();
        if is_chat {
            let id = ConversationId(fresh());
            let choice = SessionChoice::New(id, Box::new(setup));
            return Seat {
                house: self,
                who: ann(),
                named: TalkRef::chat(id),
                subscription: self.server.join(ann(), choice, true).await.unwrap(),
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
        let talks = &self.server.talks;
        let (room, subscription) = talks
            .subscribe(who.clone(), room.into(), None, true)
            .await
            .unwrap();
        Seat {
            house: self,
            who,
            named: TalkRef::from(&*room),
            subscription,
        }
    }

    /// All of them, whoever heard them.
    async fn lines(&self, talk: ConversationId) -> Vec<TalkLine> {
        self.server.lines(talk).await
    }
}

impl Seat<'_> {
    fn talk(&self) -> ConversationId {
        self.named.id
    }

    fn number(&self) -> SeatNumber {
        self.subscription.seat.slot().seat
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
        self.subscription.seat.say(line).await.unwrap();
        id
    }

    async fn command(&self, command: TalkCommand) -> Result<TalkOutcome, TalkError> {
        let talks = &self.house.server.talks;
        talks.command(&self.who, self.named, command).await
    }

    async fn until(&mut self, is_it: impl Fn(&TalkUpdate) -> bool) -> TalkUpdate {
        loop {
            let update = next_update(&mut self.subscription).await;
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
