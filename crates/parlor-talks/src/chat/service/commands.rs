//! Gives commands access to the tables of chats. Work for the character is sent to it as a task on the bus.

use super::{ChatService, answer_request};
use crate::talk::commands::{CommandRun, FurtherLine, TalkTables};
use crate::talk::title::is_titled_by_a_line;
use crate::talk::values::rules_of;
use async_trait::async_trait;
use parlor_macros::outlined;
use parlor_model::talks::branch::EditScope;
use parlor_model::talks::talk::{SeatNumber, Talk, TalkChange, TalkLine};
use parlor_model::text::nameless::NAMELESS;
use parlor_model::{
    AnswerState, AnswerTask, ChatTask, ConversationId, EventId, LineEdit, MessageId, Session,
    SessionLine, SpeakerRole,
};
use parlor_ports::PortResult;
use parlor_ports::session_edits::SessionBranch;
use parlor_services::talk::command::{TalkCommand, TalkOutcome};
use parlor_services::talk::error::TalkError;
use parlor_services::talk::visitor::Visitor;
use uuid::Uuid;

impl ChatService {
    /// Runs a command in one of the visitor's own chats. Somebody else's chat is reported as unknown.
    pub(super) async fn run_command(
        &self,
        visitor: &Visitor,
        session: ConversationId,
        id: Uuid,
        command: TalkCommand,
    ) -> Result<TalkOutcome, TalkError> {
        let unknown = TalkError::UnknownSession(session);
        let stored = self
            .store()
            .session(session)
            .await?
            .filter(|found| found.owner == visitor.account);
        let tables = ChatTables {
            service: self,
            session: stored.ok_or_else(|| unknown.clone())?,
            visitor,
            id,
        };

        let run = CommandRun {
            tables,
            parts: &self.parts.talks,
            quota: &self.quota,
            visitor,
            id,
        };
        run.carry_out(command).await.map_err(|error| match error {
            // These concern seats, and a chat has a seat only for its owner.
            TalkError::UnknownRoom
            | TalkError::NoRooms(_)
            | TalkError::NotOwner
            | TalkError::NotTheirLine
            | TalkError::UnknownMember(_) => unknown,
            other => other,
        })
    }

    /// A chat with the names of its two seats.
    pub(super) fn as_talk(&self, session: &Session, visitor: &Visitor) -> Talk {
        let character = self
            .parts
            .runner
            .worlds()
            .get(&session.world)
            .and_then(|world| Some(world.character(&session.character)?.name.clone()))
            .unwrap_or_else(|| session.address.as_str().into());
        let person = session.person_name(visitor.name.as_deref());
        Talk::of_chat(session, character, person.unwrap_or(NAMELESS).into())
    }
}

struct ChatTables<'a> {
    service: &'a ChatService,
    session: Session,
    visitor: &'a Visitor,
    /// The id of whatever the command creates.
    id: Uuid,
}

impl ChatTables<'_> {
    async fn lines(&self, after: u32, limit: u32) -> PortResult<Vec<TalkLine>> {
        let lines = self
            .service
            .store()
            .session_lines(self.session.id, after, limit)
            .await?;
        Ok(lines
            .into_iter()
            .map(|line| TalkLine::of_chat(line, self.session.owner))
            .collect())
    }

    /// Gives the character a task about a line. `task` receives the number of times that the chat has been stopped.
    async fn send_task(
        &self,
        line: MessageId,
        task: impl FnOnce(u32) -> AnswerTask + Send,
    ) -> Result<(), TalkError> {
        let parts = &self.service.parts;
        let session = &self.session;
        let world = parts.runner.worlds().get(&session.world);
        let request = world
            .as_deref()
            .and_then(|world| answer_request(world, session, self.visitor))
            .ok_or_else(|| super::partner_missing(&session.world, world.as_deref()))?;

        let state = self.service.store().session_state(session.id).await?;
        let task = task(state.ok_or(TalkError::UnknownRoom)?.stops);
        // Notify the session first: a scripted answer would otherwise arrive before the notice.
        parts.notify_begun(session.id, line, Some(&task)).await;
        Ok(parts
            .send_task(&request, EventId(self.id), line, task)
            .await?)
    }
}

#[async_trait]
#[outlined]
impl TalkTables for ChatTables<'_> {
    /// Nothing is read, because the store copies the lines itself.
    type Copies = ();

    async fn talk(&self) -> Result<Talk, TalkError> {
        Ok(self.service.as_talk(&self.session, self.visitor))
    }

    async fn line(&self, id: MessageId) -> PortResult<Option<TalkLine>> {
        let line = self
            .service
            .store()
            .session_line(self.session.id, id)
            .await?;
        Ok(line.map(|line| TalkLine::of_chat(line, self.session.owner)))
    }

    async fn heard_after(
        &self,
        _: SeatNumber,
        order: u32,
        limit: u32,
    ) -> PortResult<Vec<TalkLine>> {
        self.lines(order, limit).await
    }

    async fn heard_before(
        &self,
        _: SeatNumber,
        order: u32,
        limit: u32,
    ) -> PortResult<Vec<TalkLine>> {
        let earlier_count = order.saturating_sub(1);
        let count = earlier_count.min(limit);
        self.lines(earlier_count - count, count).await
    }

    fn seat_called(&self, _: &Talk, _: &str) -> Result<SeatNumber, TalkError> {
        let why = "a chat has one character: leave out whom you address";
        Err(TalkError::Impossible(why))
    }

    async fn is_being_answered(&self, _: &Talk, line: &TalkLine) -> PortResult<bool> {
        let state = self.service.store().session_state(self.session.id).await?;
        Ok(state.is_some_and(|state| {
            let is_latest = state.lines == line.order;
            let is_stopped = state.stopped_after >= line.order;
            is_latest && !is_stopped
        }))
    }

    async fn answer(&self, line: &TalkLine) -> Result<(), TalkError> {
        self.send_task(line.id, |stops| AnswerTask::Retry { stops })
            .await
    }

    async fn rewrite(
        &self,
        line: &TalkLine,
        task: ChatTask,
        instruction: Option<String>,
    ) -> Result<(), TalkError> {
        let revision = line.changes.revision;
        self.send_task(line.id, |stops| match task {
            ChatTask::Continue => AnswerTask::Continue { revision, stops },
            _ => AnswerTask::Regenerate {
                revision,
                stops,
                instruction,
            },
        })
        .await
    }

    async fn go_on(&self, further: FurtherLine<'_>) -> Result<(), TalkError> {
        let after = further.last.order;
        self.send_task(further.asked, |stops| AnswerTask::GoOn { after, stops })
            .await
    }

    async fn stop(&self) -> Result<(), TalkError> {
        let service = self.service;
        let session = self.session.id;
        service.store().stop_session(session).await?;
        let stopped = AnswerState::Stopped;
        service.parts.notify_status(session, stopped).await;
        Ok(())
    }

    async fn edit(
        &self,
        line: &TalkLine,
        edit: &LineEdit,
        scope: EditScope,
    ) -> Result<Option<TalkLine>, TalkError> {
        let parts = &self.service.parts;
        let session = &self.session;
        let before = SessionLine::from(line.clone());
        let mut edited = before.edited(edit).ok_or(TalkError::UnknownLine(line.id))?;
        edited.changes.plot.drop_copied_actions(session.id);
        let rules = rules_of(parts.talks.worlds(), &session.world);
        let is_replaced = parts
            .replace_and_notify(session.id, &before, edit, scope, &edited, &rules)
            .await??;
        if !is_replaced {
            return Ok(None);
        }
        Ok(Some(TalkLine::of_chat(edited, session.owner)))
    }

    async fn copies(&self, talk: &Talk, last: &TalkLine) -> Result<((), u64), TalkError> {
        let bytes = self
            .service
            .store()
            .branch_bytes(talk.id, last.order)
            .await?;
        Ok(((), bytes))
    }

    async fn branch(
        &self,
        talk: &Talk,
        last: &TalkLine,
        (): (),
    ) -> Result<Option<ConversationId>, TalkError> {
        let store = self.service.store();
        let branch = SessionBranch {
            id: ConversationId(self.id),
            source: talk.id,
            last: last.clone().into(),
            now: self.service.parts.runner.clock().now(),
        };
        store.branch_session(&branch).await?;

        let session = store.session(branch.id).await?;
        let branched = ChatTables {
            session: session.ok_or(TalkError::UnknownRoom)?,
            id: EventId::derive(self.id, "branched").0,
            ..*self
        };

        // Drop a title that came from a line the branch doesn't have: deleting that line would never find this copy.
        if is_titled_by_a_line(&**store, talk, last.order).await? {
            let untitled = TalkChange {
                title: Some(String::new()),
                ..TalkChange::default()
            };
            store
                .change_session(branch.id, talk.owner, &untitled)
                .await?;
        }

        // A branch that ends with the person's line gets its own answer to that line.
        if last.role == SpeakerRole::User {
            branched.answer(last).await?;
        }
        Ok(Some(branch.id))
    }
}
