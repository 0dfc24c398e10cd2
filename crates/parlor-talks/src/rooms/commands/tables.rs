//! Reads and writes a room for a command. When a write returns, it is on disk and those who may see it are being told. A
//! write that returns `None` conflicted with another change and had no effect.

use super::{NEAR_LINES, cause_of};
use crate::rooms::branch::NewBranch;
use crate::rooms::local::LocalRoom;
use crate::rooms::service::find_seat;
use crate::rooms::{RoomHost, impossible, rules_for};
use parlor_engine::rooms::{RoomRules, TurnRequest};
use parlor_model::talks::branch::EditScope;
use parlor_model::talks::talk::{SeatNumber, Talk, TalkLine};
use parlor_model::{ChatTask, ConversationId, LineEdit, MessageId};
use parlor_ports::PortResult;
use parlor_ports::room_store::TalkLineFilter;
use parlor_services::talk::error::TalkError;
use std::sync::Arc;
use uuid::Uuid;

/// A further line that a person asks for.
pub(super) struct FurtherLine<'a> {
    /// The id of the person's empty line. The id of the character's line is derived from it.
    pub(super) asked: MessageId,
    /// The latest line that the person heard.
    pub(super) last: &'a TalkLine,
    pub(super) speaker: SeatNumber,
}

pub(super) struct RoomTables<'a> {
    pub(super) host: &'a Arc<RoomHost>,
    pub(super) local: Arc<LocalRoom>,
    pub(super) account: Uuid,
    /// The id of whatever the command creates.
    pub(super) id: Uuid,
}

impl RoomTables<'_> {
    /// Changes the pending turns on behalf of the person, and starts those that are assigned to this process.
    async fn change_turns(
        &self,
        plan: impl Fn(&mut Talk, TurnRequest) + Send + Sync,
    ) -> Result<(), TalkError> {
        let locked = self.local.lock(self.host).await;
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

    /// The talk as it is now.
    pub(super) async fn talk(&self) -> Result<Talk, TalkError> {
        self.local.lock(self.host).await.refresh().await?;
        Ok(Talk::clone(&*self.local.room()?))
    }

    /// The line, deleted or not.
    pub(super) async fn line(&self, id: MessageId) -> PortResult<Option<TalkLine>> {
        self.host.store().room_line(self.local.id, id).await
    }

    /// The first lines that a seat heard after an order, oldest first.
    pub(super) async fn heard_after(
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

    /// The last lines that a seat heard before an order, oldest first.
    pub(super) async fn heard_before(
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

    /// Resolves a name, slug or seat number to a member's seat.
    pub(super) fn seat_called(&self, talk: &Talk, who: &str) -> Result<SeatNumber, TalkError> {
        find_seat(rules_for(&*self.host.runtime_for(talk)?, talk)?, talk, who)
    }

    /// Requests an answer to a person's line.
    pub(super) async fn answer(&self, line: &TalkLine) -> Result<(), TalkError> {
        let room = self.local.room()?;
        let runtime = self.host.runtime_for(&room)?;
        let rules = rules_for(&runtime, &room)?;
        self.change_turns(|room, request| rules.answer_again(room, line, request.host))
            .await
    }

    /// Asks a character to write its line again ([`ChatTask::Answer`]) or to continue it.
    pub(super) async fn rewrite(
        &self,
        line: &TalkLine,
        task: ChatTask,
        instruction: Option<String>,
    ) -> Result<(), TalkError> {
        let room = self.local.room()?;
        self.host.check_goes_on(&room)?;

        let task = match task {
            ChatTask::Answer if line.id == RoomRules::welcome_id(&room) => ChatTask::Welcome,
            task => task,
        };
        // The cause of an answer is the line that it answers. For any other task, the line is its own cause.
        let earlier;
        let cause = if task.is_answer() {
            earlier = self.heard_before(line.seat, line.order, NEAR_LINES).await?;
            // What the characters had said before anybody joined in can't be written again.
            cause_of(&room, line, &earlier)
                .or(line.account.and(Some(line)))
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

    /// Has a character say another line, although the person has said nothing.
    pub(super) async fn go_on(&self, further: FurtherLine<'_>) -> Result<(), TalkError> {
        self.host.check_goes_on(&*self.local.room()?)?;
        let id = further.asked.answer_id();
        self.change_turns(|room, request| {
            RoomRules::queue_further_line(room, id, further.last, further.speaker, request)
        })
        .await
    }

    pub(super) async fn stop(&self) -> Result<(), TalkError> {
        self.change_turns(|room, request| RoomRules::stop(room, request.asker))
            .await
    }

    /// Edits a line, and removes the deleted words from its copies within `scope`. Returns the edited line.
    pub(super) async fn edit(
        &self,
        line: &TalkLine,
        edit: &LineEdit,
        scope: EditScope,
    ) -> Result<Option<TalkLine>, TalkError> {
        let locked = self.local.lock(self.host).await;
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
        host.start_speaking(&self.local);
        Ok(edited)
    }

    /// Returns what a branch ending with this line would copy, and its size in bytes.
    pub(super) async fn copies(
        &self,
        talk: &Talk,
        last: &TalkLine,
    ) -> Result<(Vec<TalkLine>, u64), TalkError> {
        let seat = talk.seat_of(self.account).ok_or(TalkError::UnknownRoom)?;
        Ok(self.host.copies(talk.id, seat, last.order).await?)
    }

    /// Creates the branch. If `last` is the person's line, requests an answer to it there.
    pub(super) async fn branch(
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
