//! A member's commands on a line that they heard: regenerate, edit, branch.

use super::local::{LocalRoom, LockedRoom};
use super::{RoomHost, impossible, rules};
use crate::chat::guests;
use parlor_engine::rooms::RoomRules;
use parlor_model::room::{MemberStanding, Room, RoomLine, RoomMember, RoomState, SeatNumber};
use parlor_model::{ConversationId, LineChanges, LineEdit, MessageId, SpeakerRole};
use parlor_ports::chat::{ChatError, Visitor};
use parlor_ports::guests::GuestSpending;
use parlor_ports::room_store::RoomLineFilter;
use parlor_ports::rooms::{RoomError, RoomLineCommand, RoomLineResult};
use std::sync::Arc;

/// How many nearby lines are searched for a line's answer, its cause, or gossip about it.
const NEAR_LINES: u32 = 200;
/// Most lines copied into a branch; the latest are kept.
const BRANCHED_MAX: u32 = 5_000;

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
        let seat = room.seat_of(account).ok_or(RoomError::UnknownRoom)?;
        let found = self.store().room_line(id, line).await?;
        let line = found
            .filter(|line| line.audience.contains(&seat) && !line.changes.deleted)
            .ok_or(ChatError::UnknownLine(line))?;
        let owns_cast = line.role == SpeakerRole::Ai && room.owner == account;
        if command != RoomLineCommand::Branch && line.account != Some(account) && !owns_cast {
            return Err(RoomError::NotTheirLine);
        }
        if visitor.is_guest() && !matches!(command, RoomLineCommand::Edit(_)) {
            let spending = Some(GuestSpending::Answer);
            guests::admit(&self.runner, account, &room.world, spending).await?;
        }
        match command {
            RoomLineCommand::Edit(edit) => {
                let line = self.edit(&locked, id, &line, &edit).await?;
                Ok(RoomLineResult::Changed(Box::new(room.named(line))))
            }
            RoomLineCommand::Regenerate => {
                self.regenerate((&local, &locked), line, seat).await?;
                self.speak_in(&local);
                Ok(RoomLineResult::Writing)
            }
            RoomLineCommand::Branch => {
                drop(locked);
                self.may_have_another_room(visitor.account).await?;
                let branch = self.branch(&room, &line, (visitor, seat)).await?;
                Ok(RoomLineResult::Branched(Arc::new(branch)))
            }
        }
    }

    /// Edits a line. Retracting words also deletes the gossip that passed them on.
    async fn edit(
        &self,
        locked: &LockedRoom<'_>,
        room: ConversationId,
        line: &RoomLine,
        edit: &LineEdit,
    ) -> Result<RoomLine, RoomError> {
        if edit.takes_back() && line.role == SpeakerRole::User {
            let filter = RoomLineFilter {
                gossip_about: line.account,
                after: line.order,
                ..RoomLineFilter::first(room, NEAR_LINES)
            };
            let mut chain = vec![line.id];
            for gossip in self.store().room_lines(filter).await? {
                if gossip.passes_on.is_some_and(|cause| chain.contains(&cause)) {
                    chain.push(gossip.id);
                    let delete = |room: &mut Room, line: &RoomLine| {
                        Ok(RoomRules::edit(room, line, &LineEdit::Delete))
                    };
                    locked.change_line(gossip.id, delete).await?;
                }
            }
        }
        let edited =
            locked.change_line(line.id, |room, line| Ok(RoomRules::edit(room, line, edit)));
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
        // A new version must not reveal a line to anyone who did not hear it.
        let may_answer = |answer: &RoomLine, cause: &RoomLine| {
            let has_heard = |seat| cause.audience.contains(seat);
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

    /// Creates the visitor's own room with the same characters and the lines that the visitor heard up to `last`. If
    /// `last` is the visitor's line, it is answered there. Other people keep their names but have no seat.
    async fn branch(
        &self,
        from: &Room,
        last: &RoomLine,
        (visitor, seat): (&Visitor, SeatNumber),
    ) -> Result<Room, RoomError> {
        let (store, now) = (self.store(), self.runner.clock().now());
        let runtime = self.runtime(&from.world)?;
        let filter = RoomLineFilter {
            before: last.order + 1,
            ..RoomLineFilter::latest_of(from.id, seat, BRANCHED_MAX)
        };
        let mut lines = store.room_lines(filter).await?;
        lines.retain(|line| !line.changes.deleted);
        for line in &mut lines {
            line.changes = LineChanges::default();
        }
        let before = from.state.clone();
        let mut room = Room {
            id: ConversationId((self.ids)()),
            owner: visitor.account,
            revision: 1,
            created_at: now,
            updated_at: now,
            state: RoomState {
                title: before.title,
                place: before.place,
                topic: before.topic,
                joined_in: before.joined_in,
                seats: before.seats,
                lines: last.order,
                gentle_until: before.gentle_until,
                ..RoomState::default()
            },
            ..from.clone()
        };
        for member in &mut room.members {
            member.hosts.clear();
            if member.seat == seat {
                member.standing = MemberStanding::Seated;
            } else if member.is_person() {
                member.standing = MemberStanding::Outside;
            }
        }
        if last.seat == seat {
            rules(&runtime)?.answer_again(&mut room, last, self.id);
        }
        let members: Vec<_> = room.members.iter().collect();
        store.commit_room(&room, &members, &lines).await?;
        Ok(room)
    }
}
