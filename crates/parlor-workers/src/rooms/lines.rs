//! A member's commands on a line that they heard: regenerate, edit, branch.

use super::local::{LocalRoom, LockedRoom};
use super::{RoomHost, impossible, rules};
use crate::chat::guests;
use parlor_engine::rooms::RoomRules;
use parlor_model::room::{Room, RoomLine, RoomMember, SeatNumber};
use parlor_model::{ConversationId, LineEdit, MessageId, SpeakerRole};
use parlor_ports::chat::{ChatError, Visitor};
use parlor_ports::guests::GuestSpending;
use parlor_ports::room_store::RoomLineFilter;
use parlor_ports::rooms::{RoomError, RoomLineCommand, RoomLineResult};
use std::sync::Arc;
use uuid::Uuid;

/// How many nearby lines are searched for a line's answer or its cause.
const NEAR_LINES: u32 = 200;

impl RoomHost {
    pub(super) async fn command_line(
        self: &Arc<Self>,
        visitor: &Visitor,
        id: ConversationId,
        line: MessageId,
        command: RoomLineCommand,
    ) -> Result<RoomLineResult, RoomError> {
        self.quota.take(visitor.account).await?;
        let local = self.local_room(id).await?;
        let locked = local.lock().await;
        locked.refresh().await?;
        let room = local.room()?;
        let account = visitor.account;
        let member = room.person(account).ok_or(RoomError::UnknownRoom)?;
        let is_deletion = command == RoomLineCommand::Edit(LineEdit::Delete);
        let found = self.store().room_line(id, line).await?;
        let found = found.filter(|line| room.is_known_to(member, line));
        let is_theirs = found
            .as_ref()
            .is_some_and(|line| line.account == Some(account));
        let may_withdraw = is_deletion && is_theirs;
        if !member.has_seat() && !may_withdraw {
            return Err(RoomError::UnknownRoom);
        }
        let line = found
            .filter(|line| !line.changes.deleted || may_withdraw)
            .ok_or(ChatError::UnknownLine(line))?;
        let owns_cast = line.role == SpeakerRole::Ai && room.owner == account;
        if command != RoomLineCommand::Branch && !is_theirs && !owns_cast {
            return Err(RoomError::NotTheirLine);
        }
        if visitor.is_guest() && !matches!(command, RoomLineCommand::Edit(_)) {
            let spending = Some(GuestSpending::Answer);
            guests::admit(&self.runner, account, &room.world, spending).await?;
        }
        match command {
            RoomLineCommand::Edit(edit) => {
                let line = self.edit(&locked, (id, line.id), &edit, account).await?;
                Ok(RoomLineResult::Changed(Box::new(room.named(line))))
            }
            RoomLineCommand::Regenerate => {
                self.regenerate((&local, &locked), line, member.seat)
                    .await?;
                self.speak_in(&local);
                Ok(RoomLineResult::Writing)
            }
            RoomLineCommand::Branch => {
                drop(locked);
                self.may_have_another_room(account).await?;
                let branch = self.branch(&local, &line, account).await?;
                Ok(RoomLineResult::Branched(Arc::new(branch)))
            }
        }
    }

    async fn edit(
        &self,
        locked: &LockedRoom<'_>,
        (room, line): (ConversationId, MessageId),
        edit: &LineEdit,
        account: Uuid,
    ) -> Result<RoomLine, RoomError> {
        if edit.takes_back() {
            let edited = self.take_back(room, line, edit, account).await?;
            locked.refresh().await?;
            return Ok(edited);
        }
        let edited = locked.change_line(line, |room, line| Ok(RoomRules::edit(room, line, edit)));
        let no_version = ChatError::Impossible("the line has no such version: they count from 0");
        Ok(edited.await?.ok_or(no_version)?)
    }

    async fn regenerate(
        &self,
        (local, locked): (&LocalRoom, &LockedRoom<'_>),
        line: RoomLine,
        asker: SeatNumber,
    ) -> Result<(), RoomError> {
        let room = local.room()?;
        let runtime = self.runtime(&room.world)?;
        let rules = rules(&runtime)?;
        let (answer, cause) = self.exchange(&room, line).await?;
        let is_there =
            |answer: &RoomLine| room.member(answer.seat).is_some_and(RoomMember::is_present);
        if !answer.as_ref().is_none_or(is_there) {
            let why = "the speaker is not at the table: call them back";
            return Err(impossible(why));
        }
        let asked = locked.update(|room| match &answer {
            Some(answer) => RoomRules::rewrite(room, answer, &cause, (asker, self.id)),
            None => rules.answer_again(room, &cause, self.id),
        });
        asked.await
    }

    /// Given either line of an exchange, finds the character's answer (if any) and the line that it answers.
    async fn exchange(
        &self,
        room: &Room,
        line: RoomLine,
    ) -> Result<(Option<RoomLine>, RoomLine), RoomError> {
        let store = self.store();
        // A new version must not reveal a line to anyone who did not hear it. Those without a seat get none.
        let may_answer = |answer: &RoomLine, cause: &RoomLine| {
            let has_heard =
                |seat: &SeatNumber| cause.audience.contains(seat) || room.is_unseated_person(*seat);
            !answer.changes.deleted
                && !cause.changes.deleted
                && answer.seat != cause.seat
                && answer.audience.iter().all(has_heard)
        };
        let near = RoomLineFilter::latest_of(room.id, line.seat, NEAR_LINES);
        if line.role == SpeakerRole::User {
            let later = RoomLineFilter {
                after: line.order,
                latest: false,
                ..near
            };
            let later = store.room_lines(later).await?.into_iter();
            let mut later = later.take_while(|next| next.seat != line.seat || next.changes.deleted);
            let answer = later.find(|next| {
                next.role == SpeakerRole::Ai
                    && next.to.contains(&line.seat)
                    && may_answer(next, &line)
            });
            return Ok((answer, line));
        }
        let before = line.order;
        let earlier = store.room_lines(RoomLineFilter { before, ..near }).await?;
        let latest_first = earlier.iter().rev();
        let mut causes = latest_first.filter(|cause| may_answer(&line, cause));
        let addressed = causes.clone().find(|cause| line.to.contains(&cause.seat));
        let cause = addressed.or_else(|| causes.next());
        let cause =
            cause.ok_or_else(|| impossible("this line answers nothing: edit it instead"))?;
        Ok((Some(line.clone()), cause.clone()))
    }
}
