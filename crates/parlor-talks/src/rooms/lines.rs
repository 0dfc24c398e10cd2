//! Gives commands access to the tables of rooms. Work for a character is stored with the room as a turn.

use super::branch::NewBranch;
use super::local::LocalRoom;
use super::service::find_seat;
use super::{RoomHost, impossible, rules};
use crate::talk::commands::{CommandRun, FurtherLine, NEAR_LINES, TalkTables, cause_of};
use async_trait::async_trait;
use parlor_engine::rooms::{RoomRules, TurnRequest};
use parlor_macros::outlined;
use parlor_model::talks::branch::EditScope;
use parlor_model::talks::talk::{SeatNumber, Talk, TalkLine};
use parlor_model::{ChatTask, ConversationId, LineEdit, MessageId};
use parlor_ports::PortResult;
use parlor_ports::room_store::TalkLineFilter;
use parlor_services::talk::command::{TalkCommand, TalkOutcome};
use parlor_services::talk::error::TalkError;
use parlor_services::talk::visitor::Visitor;
use std::sync::Arc;
use uuid::Uuid;

impl RoomHost {
    /// Runs a person's command in a room. `id` identifies the command.
    pub(super) async fn run_command(
        self: &Arc<Self>,
        visitor: &Visitor,
        room: ConversationId,
        id: Uuid,
        command: TalkCommand,
    ) -> Result<TalkOutcome, TalkError> {
        let tables = RoomTables {
            host: self,
            local: self.local_room(room).await?,
            account: visitor.account,
            id,
        };
        let run = CommandRun {
            tables,
            parts: &self.parts,
            quota: &self.quota,
            visitor,
            id,
        };
        run.carry_out(command).await
    }
}

struct RoomTables<'a> {
    host: &'a Arc<RoomHost>,
    local: Arc<LocalRoom>,
    account: Uuid,
    /// The id of whatever the command creates.
    id: Uuid,
}

impl RoomTables<'_> {
    /// Changes the pending turns on behalf of the person, and starts those that are assigned to this process.
    async fn change_turns(
        &self,
        plan: impl Fn(&mut Talk, TurnRequest) + Send + Sync,
    ) -> Result<(), TalkError> {
        let locked = self.local.lock().await;
        locked
            .change(|room| {
                let request = TurnRequest {
                    asker: room.seat_of(self.account).ok_or(TalkError::UnknownRoom)?,
                    host: self.host.id,
                };
                plan(room, request);
                Ok(None)
            })
            .await?;
        self.host.start_speaking(&self.local);
        Ok(())
    }
}

#[async_trait]
#[outlined]
impl TalkTables for RoomTables<'_> {
    type Copies = Vec<TalkLine>;

    async fn talk(&self) -> Result<Talk, TalkError> {
        self.local.lock().await.refresh().await?;
        Ok(Talk::clone(&*self.local.room()?))
    }

    async fn line(&self, id: MessageId) -> PortResult<Option<TalkLine>> {
        self.host.store().room_line(self.local.id, id).await
    }

    async fn heard_after(
        &self,
        seat: SeatNumber,
        order: u32,
        limit: u32,
    ) -> PortResult<Vec<TalkLine>> {
        let filter = TalkLineFilter {
            heard_by: Some(seat),
            after: order,
            ..TalkLineFilter::first(self.local.id, limit)
        };
        self.host.store().room_lines(filter).await
    }

    async fn heard_before(
        &self,
        seat: SeatNumber,
        order: u32,
        limit: u32,
    ) -> PortResult<Vec<TalkLine>> {
        let filter = TalkLineFilter {
            before: order,
            ..TalkLineFilter::latest_heard_by(self.local.id, seat, limit)
        };
        self.host.store().room_lines(filter).await
    }

    fn seat_called(&self, talk: &Talk, who: &str) -> Result<SeatNumber, TalkError> {
        find_seat(rules(&*self.host.runtime_for(talk)?)?, talk, who)
    }

    async fn is_being_answered(&self, talk: &Talk, line: &TalkLine) -> PortResult<bool> {
        Ok(RoomRules::is_being_answered(talk, line))
    }

    async fn answer(&self, line: &TalkLine) -> Result<(), TalkError> {
        let runtime = self.host.runtime_for(&*self.local.room()?)?;
        let rules = rules(&runtime)?;
        self.change_turns(|room, request| rules.answer_again(room, line, request.host))
            .await
    }

    async fn rewrite(
        &self,
        line: &TalkLine,
        task: ChatTask,
        instruction: Option<String>,
    ) -> Result<(), TalkError> {
        let room = self.local.room()?;
        self.host.check_world_has_rooms(&room)?;

        let task = match task {
            ChatTask::Answer if line.id == RoomRules::welcome_id(&room) => ChatTask::Welcome,
            task => task,
        };
        // The cause of an answer is the line that it answers. For any other task, the line is its own cause.
        let earlier;
        let cause = if task.is_answer() {
            earlier = self.heard_before(line.seat, line.order, NEAR_LINES).await?;
            cause_of(&room, line, &earlier)
                .ok_or_else(|| impossible("this line answers nothing: edit it instead"))?
        } else {
            line
        };
        self.change_turns(|room, request| {
            RoomRules::rewrite(
                room,
                line,
                cause,
                task.clone(),
                instruction.clone(),
                request,
            )
        })
        .await
    }

    async fn go_on(&self, further: FurtherLine<'_>) -> Result<(), TalkError> {
        self.host.check_world_has_rooms(&*self.local.room()?)?;
        let id = further.asked.answer_id();
        self.change_turns(|room, request| {
            RoomRules::queue_further_line(room, id, further.last, further.speaker, request)
        })
        .await
    }

    async fn stop(&self) -> Result<(), TalkError> {
        self.change_turns(|room, request| RoomRules::stop(room, request.asker))
            .await
    }

    async fn edit(
        &self,
        line: &TalkLine,
        edit: &LineEdit,
        scope: EditScope,
    ) -> Result<Option<TalkLine>, TalkError> {
        let locked = self.local.lock().await;
        if !edit.takes_back() {
            return locked
                .change_line(line.id, |room, line| Ok(RoomRules::edit(room, line, edit)))
                .await;
        }
        let host = self.host;
        let room = self.local.id;
        let edited = host
            .take_back(room, line, edit, scope, self.account)
            .await?;
        locked.refresh().await?;
        Ok(edited)
    }

    async fn copies(
        &self,
        talk: &Talk,
        last: &TalkLine,
    ) -> Result<(Vec<TalkLine>, u64), TalkError> {
        let seat = talk.seat_of(self.account).ok_or(TalkError::UnknownRoom)?;
        self.host.check_room_limit(self.account).await?;
        Ok(self.host.copies(talk.id, seat, last.order).await?)
    }

    async fn branch(
        &self,
        talk: &Talk,
        last: &TalkLine,
        lines: Vec<TalkLine>,
    ) -> Result<Option<ConversationId>, TalkError> {
        let branch = NewBranch {
            id: ConversationId(self.id),
            owner: self.account,
            lines,
            last: last.id,
        };
        self.host.branch(&self.local, talk, branch).await
    }
}
