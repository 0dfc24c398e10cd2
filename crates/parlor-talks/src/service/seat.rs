//! A person's seat in a talk, for as long as they are subscribed to it.

use crate::service::awaited::{AskedLine, AwaitedAnswer};
use crate::{CastView, TalkForm, TalkRef, Talks};
use chrono::{DateTime, Utc};
use parlor_model::plot::CastCircle;
use parlor_model::room::{CHARACTER_SEAT, NamedRoomLine, Room, RoomLine};
use parlor_model::{MessageId, SessionLine};
use parlor_ports::PortError;
use parlor_ports::chat::{Chat, Visitor};
use parlor_ports::rooms::{RoomApi, RoomCommand, SentRoomLine};
use parlor_ports::talk::command::{TalkCommand, TalkOutcome};
use parlor_ports::talk::connection::TalkSlot;
use parlor_ports::talk::error::{TalkError, TalkResult};
use std::sync::Arc;

/// What a subscriber asks for.
#[derive(Debug, PartialEq, Eq)]
pub enum SeatRequest {
    Line(SentRoomLine),
    Command(TalkCommand),
    Seating(RoomCommand),
}

/// The port that holds a seat's connection.
pub(crate) enum SeatPort {
    /// With the chat's two seats, which name the speakers of its lines.
    Chat(Arc<dyn Chat>, Arc<Room>),
    Room(Arc<dyn RoomApi>),
}

/// Its holder must call [`Self::leave`] or [`Self::step_out`] at the end.
pub struct TalkSeat {
    pub(crate) talks: Talks,
    pub(crate) port: SeatPort,
    pub(crate) visitor: Visitor,
    pub(crate) slot: TalkSlot,
}

impl TalkSeat {
    pub fn slot(&self) -> TalkSlot {
        self.slot
    }

    pub fn form(&self) -> TalkForm {
        match self.port {
            SeatPort::Chat(..) => TalkForm::Chat,
            SeatPort::Room(_) => TalkForm::Room,
        }
    }

    /// False once a chat's character is hidden from the person. If the character has left the cast, saying a line
    /// reports that.
    pub fn may_meet(&self) -> bool {
        let SeatPort::Chat(_, talk) = &self.port else {
            return true;
        };
        let world = self.talks.worlds.get(&talk.world);
        let member = talk.member(CHARACTER_SEAT);
        let slug = member.and_then(|member| Some(&member.character.as_ref()?.slug));
        let me = world
            .as_ref()
            .zip(slug)
            .and_then(|(world, slug)| world.character(slug));
        me.is_none_or(|me| CastView::of(&self.visitor).may_see(me))
    }

    /// Says a line. Returns it at least if it had been said before.
    pub async fn say(&self, line: SentRoomLine) -> TalkResult<Option<NamedRoomLine>> {
        match &self.port {
            SeatPort::Room(rooms) => Ok(rooms.say(self.slot, line).await?),
            SeatPort::Chat(chats, talk) => {
                let said = chats.say(self.slot, &self.visitor, line.id, line.text, line.actions);
                let said = RoomLine::of_chat(said.await?, self.slot.account);
                Ok(Some(talk.named(said)))
            }
        }
    }

    pub async fn command(&self, command: TalkCommand) -> TalkResult<TalkOutcome> {
        let talk = TalkRef::new(self.slot.talk, self.form());
        self.talks.command(&self.visitor, talk, command).await
    }

    /// Adds an event to the person's own talk as narration, and returns the request that makes a character react to it.
    /// Repeating both with the same id has no further effect. `talk` is as it was on subscribing.
    pub async fn narrate_for_reaction(
        &self,
        talk: &Room,
        event: SentRoomLine,
        at: DateTime<Utc>,
    ) -> TalkResult<SeatRequest> {
        if talk.owner != self.slot.account {
            return Err(TalkError::NotOwner);
        }
        if event.whisper || event.to.len() > 1 {
            let why = "everybody at the table witnesses an event, and one character reacts: name at most one in 'to'";
            return Err(TalkError::Impossible(why));
        }
        let world = self.talks.world(talk.world.as_str())?;
        let allowed = world
            .plot
            .allowing(event.actions)
            .map_err(TalkError::Impossible)?;
        let mut line = RoomLine::narration(event.id, Talks::fact_text(&event.text)?, at);
        line.changes.add_plot(allowed);

        self.talks.count_as_line(self.slot.account).await?;
        match &self.port {
            SeatPort::Chat(chats, _) => chats.narrate(talk.id, line).await?,
            SeatPort::Room(rooms) => {
                rooms
                    .narrate(talk.id, line, &CastCircle::everybody())
                    .await?
            }
        }
        Ok(SeatRequest::Command(TalkCommand::GoOn {
            id: Some(RoomLine::reaction_request(event.id)),
            to: event.to.into_iter().next(),
        }))
    }

    /// Changes who is at the table.
    pub async fn rearrange(&self, command: RoomCommand) -> TalkResult<()> {
        if self.form() == TalkForm::Chat {
            let why = "nobody comes or goes in a chat: invite somebody to make it a room";
            return Err(TalkError::Impossible(why));
        }
        let changed = self
            .talks
            .rearrange(self.slot.account, self.slot.talk, command);
        changed.await.map(drop)
    }

    /// Carries out a request that makes a character write, and begins to wait for what follows from it. `talk` is as it
    /// was on subscribing.
    pub async fn ask(&self, talk: &Room, request: SeatRequest) -> TalkResult<AwaitedAnswer> {
        let asked = match request {
            SeatRequest::Line(line) => AskedLine {
                line: self.say_and_read(line).await?,
                next: None,
            },
            SeatRequest::Command(mut command) => {
                let next = self.id_of_next_line(&mut command);
                match self.command(command).await? {
                    TalkOutcome::Answering(line) => AskedLine { line, next: None },
                    TalkOutcome::GoingOn(line) => AskedLine { line, next },
                    TalkOutcome::Rewriting(line) => {
                        return Ok(AwaitedAnswer::change_of(talk.named(line)));
                    }
                    _ => return Err(no_answer_follows().into()),
                }
            }
            SeatRequest::Seating(_) => return Err(no_answer_follows().into()),
        };

        let store = &*self.talks.store;
        Ok(match self.form() {
            TalkForm::Chat => AwaitedAnswer::in_chat(store, talk, asked).await?,
            TalkForm::Room => AwaitedAnswer::in_room(store, self.slot, talk, asked).await?,
        })
    }

    async fn say_and_read(&self, line: SentRoomLine) -> TalkResult<RoomLine> {
        let id = line.id;
        if let Some(said) = self.say(line).await? {
            return Ok(said.line);
        }
        let stored = self.talks.store.room_line(self.slot.talk, id).await?;
        stored.ok_or(TalkError::UnknownLine(id))
    }

    /// Gives a request to go on an id if it has none, and returns the id that the character's line will have.
    fn id_of_next_line(&self, command: &mut TalkCommand) -> Option<MessageId> {
        let TalkCommand::GoOn { id, .. } = command else {
            return None;
        };
        let id = id.get_or_insert_with(|| MessageId((self.talks.ids)()));
        Some(SessionLine::answer_id(*id))
    }

    /// Asks for the lines that a room has withheld.
    pub(crate) async fn confirm(&self) -> TalkResult<()> {
        if let SeatPort::Room(rooms) = &self.port {
            rooms.confirm(self.slot).await?;
        }
        Ok(())
    }

    /// Ends the subscription.
    pub async fn leave(&self) {
        match &self.port {
            SeatPort::Chat(chats, _) => chats.leave(self.slot).await,
            SeatPort::Room(rooms) => rooms.disconnect(self.slot).await,
        }
    }

    /// Ends a subscription that another may soon follow, such as that of one request.
    pub async fn step_out(&self) {
        match &self.port {
            SeatPort::Chat(chats, _) => chats.step_out(self.slot).await,
            SeatPort::Room(rooms) => rooms.disconnect(self.slot).await,
        }
    }
}

fn no_answer_follows() -> PortError {
    PortError::terminal("can't wait for an answer", "none follows from this request")
}
