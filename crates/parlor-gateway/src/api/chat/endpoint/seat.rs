//! A person's seat in a chat: translates between the doors and the chat service.

use super::ChatEndpoint;
use crate::access::Viewer;
use crate::api::talk::awaited::{AskedLine, AwaitedAnswer};
use crate::api::talk::encoder::ChatFrames;
use crate::api::talk::request::RequestConnection;
use crate::api::talk::seat::{ClientRequest, DoorParts, TalkSeat};
use crate::auth::Person;
use crate::problem::Problem;
use crate::ws::CloseReason;
use crate::ws::client_frame::{FrameMistake, read};
use parlor_model::room::{NamedRoomLine, Room, RoomLine};
use parlor_model::{ConversationId, MessageId, Session, Slug};
use parlor_ports::PortResult;
use parlor_ports::chat::{ChatError, JoinRequest, JoinResult, SessionChoice, Visitor};
use parlor_ports::rooms::{RoomError, SentRoomLine};
use parlor_ports::talk::command::{TalkCommand, TalkOutcome};
use parlor_ports::talk::connection::TalkSlot;
use std::sync::Arc;

#[derive(Clone)]
pub(crate) struct ChatSeat {
    endpoint: ChatEndpoint,
    viewer: Viewer,
    pub(crate) visitor: Visitor,
    pub(crate) session: Arc<Session>,
    /// The same with its seats.
    talk: Arc<Room>,
    slot: TalkSlot,
    has_commands: bool,
}

impl ChatSeat {
    pub(crate) fn new(
        endpoint: ChatEndpoint,
        viewer: Viewer,
        visitor: Visitor,
        joined: &JoinResult,
        has_commands: bool,
    ) -> Self {
        Self {
            endpoint,
            viewer,
            visitor,
            session: joined.session.clone(),
            talk: joined.connection.room.clone(),
            slot: joined.connection.slot,
            has_commands,
        }
    }

    /// Connects a request to one of the person's own sessions. They already have the lines up to `after`.
    pub(crate) async fn resume(
        chat: &ChatEndpoint,
        person: &Person,
        session: ConversationId,
        after: Option<MessageId>,
        pieces: bool,
    ) -> Result<RequestConnection<Self>, Problem> {
        let found = chat.auth.store.session(session).await?;
        let found = found.filter(|found| found.owner == person.account.0);
        let found = found.ok_or(ChatError::UnknownSession(session))?;
        let choice = SessionChoice::Resume { session, after };
        Self::join(chat, person, (found.world, found.character), choice, pieces).await
    }

    pub(crate) async fn join(
        chat: &ChatEndpoint,
        person: &Person,
        (world, character): (Slug, Slug),
        choice: SessionChoice,
        pieces: bool,
    ) -> Result<RequestConnection<Self>, Problem> {
        let visitor = chat.visitor(person).await?;
        let known = chat.worlds.get(&world);
        if known.is_none_or(|world| world.character(&character).is_none()) {
            chat.chat.look_for_newcomers().await;
        }
        let request = JoinRequest {
            visitor: visitor.clone(),
            world,
            character,
            choice,
            pieces,
        };
        let chat = chat.clone();
        let viewer = Viewer::from(person.clone());
        let joining = async move {
            let joined = chat.chat.join(request).await?;
            let seat = Self::new(chat, viewer, visitor, &joined, ChatFrames::ALL.has_commands);
            Ok((seat, joined.connection))
        };
        RequestConnection::open(person, ChatFrames::ALL, joining).await
    }
}

impl TalkSeat for ChatSeat {
    const GONE: CloseReason = CloseReason::GONE;

    fn slot(&self) -> TalkSlot {
        self.slot
    }

    fn parts(&self) -> DoorParts<'_> {
        let endpoint = &self.endpoint;
        DoorParts {
            auth: &endpoint.auth,
            worlds: &endpoint.worlds,
            ids: &endpoint.ids,
            limits: endpoint.limits,
            shutdown: &endpoint.shutdown,
        }
    }

    fn read(&self, frame: &str) -> Result<ClientRequest, FrameMistake> {
        let frame = read(frame, self.endpoint.text_bytes_max, self.has_commands)?;
        Ok(ClientRequest::of(frame, &*self.endpoint.ids))
    }

    /// If the character has left the cast, the chat service reports that.
    fn may_meet(&self) -> bool {
        let world = self.endpoint.worlds.get(&self.session.world);
        world.is_none_or(|world| {
            let me = world.character(&self.session.character);
            me.is_none_or(|me| self.viewer.may_see(me))
        })
    }

    async fn say(&self, line: SentRoomLine) -> Result<Option<NamedRoomLine>, RoomError> {
        let chat = &self.endpoint.chat;
        let said = chat.say(self.slot, &self.visitor, line.id, line.text, line.actions);
        let said = RoomLine::of_chat(said.await?, self.slot.account);
        Ok(Some(self.talk.named(said)))
    }

    async fn command(&self, command: TalkCommand) -> Result<TalkOutcome, RoomError> {
        let id = (self.endpoint.ids)();
        let chat = &self.endpoint.chat;
        let done = chat.command(&self.visitor, self.slot.talk, id, command);
        Ok(done.await?)
    }

    async fn await_answer(&self, talk: &Room, asked: AskedLine) -> PortResult<AwaitedAnswer> {
        AwaitedAnswer::in_chat(&*self.endpoint.auth.store, talk, asked).await
    }

    async fn leave(&self) {
        self.endpoint.chat.leave(self.slot).await;
    }

    async fn step_out(&self) {
        self.endpoint.chat.step_out(self.slot).await;
    }
}
