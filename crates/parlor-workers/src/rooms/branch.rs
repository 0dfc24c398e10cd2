//! Makes a branch: a member's own room with copies of the lines that they heard.

use super::local::{CHANGE_TRIES_MAX, LocalRoom, busy};
use super::{RoomHost, rules};
use crate::chat::quota::BRANCH_BYTES_MAX;
use parlor_model::LineChanges;
use parlor_model::branch::BRANCH_BYTES_PER_LINE;
use parlor_model::room::{MemberStanding, Room, RoomLine, RoomMember, RoomState, SeatNumber};
use parlor_model::{ConversationId, MessageId};
use parlor_ports::PortResult;
use parlor_ports::chat::ChatError;
use parlor_ports::room_store::{PIECE_LINES, RoomCommit, RoomLineFilter};
use parlor_ports::rooms::RoomError;
use uuid::Uuid;

impl RoomHost {
    /// Creates the person's own room with the same characters and the lines that they heard up to `last`. If `last`
    /// is their line, it is answered there.
    ///
    /// The branch is committed under the revision of its source. So it holds nothing that was taken back meanwhile,
    /// and whoever takes something back at this moment tries again and finds it.
    pub(super) async fn branch(
        &self,
        local: &LocalRoom,
        last: &RoomLine,
        account: Uuid,
    ) -> Result<Room, RoomError> {
        let mut is_paid = false;
        for _ in 0..CHANGE_TRIES_MAX {
            let seen = local.room()?;
            let seat = seen.seat_of(account).ok_or(RoomError::UnknownRoom)?;
            let (lines, bytes) = self.copies(seen.id, seat, last.order).await?;
            if !std::mem::replace(&mut is_paid, true) {
                self.quota.admit_branch(account, bytes).await?;
            }
            let locked = local.lock().await;
            locked.refresh().await?;
            let mut source = Room::clone(&*local.room()?);
            if !has_same_past(&source, &seen) {
                continue;
            }
            let room = self.branch_of(&source, &lines, last.id, account)?;
            source.revision += 1;
            let source = RoomCommit {
                room: source,
                lines: Vec::new(),
            };
            let branch = RoomCommit {
                room: room.clone(),
                lines,
            };
            if self.store().commit_rooms(vec![source, branch]).await? {
                return Ok(room);
            }
        }
        Err(busy())
    }

    /// What a seat heard up to the order `through`, and its size. Reading ends once that is too much for a branch.
    async fn copies(
        &self,
        room: ConversationId,
        seat: SeatNumber,
        through: u32,
    ) -> PortResult<(Vec<RoomLine>, u64)> {
        let mut filter = RoomLineFilter {
            heard_by: Some(seat),
            before: through + 1,
            ..RoomLineFilter::first(room, PIECE_LINES).in_pieces()
        };
        let (mut copies, mut bytes) = (Vec::new(), 0);
        while filter.after < through && bytes <= BRANCH_BYTES_MAX {
            let piece = self.store().room_lines(filter).await?;
            filter.after = piece.last().map_or(through, |line| line.order);
            for line in piece.into_iter().filter(|line| !line.changes.deleted) {
                bytes += line.text.len() as u64 + u64::from(BRANCH_BYTES_PER_LINE);
                copies.push(RoomLine {
                    changes: LineChanges::default(),
                    ..line
                });
            }
        }
        Ok((copies, bytes))
    }

    /// Other people keep their names there, but have no seat and never had one.
    fn branch_of(
        &self,
        source: &Room,
        lines: &[RoomLine],
        last: MessageId,
        account: Uuid,
    ) -> Result<Room, RoomError> {
        let seat = source.seat_of(account).ok_or(RoomError::UnknownRoom)?;
        let copied = lines.last().filter(|line| line.id == last);
        let last = copied.ok_or(ChatError::UnknownLine(last))?;
        let id = ConversationId((self.ids)());
        let now = self.runner.clock().now();
        let lineage = source.lineage().branch(id, last.at, now);
        let before = source.state.clone();
        let mut room = Room {
            id,
            owner: account,
            revision: 1,
            created_at: lineage.created_at,
            updated_at: lineage.created_at,
            state: RoomState {
                title: before.title,
                titled_by: source.title_giver(),
                branched_from: lineage.branched_from,
                options: source.options_for(account),
                confided_through: before.confided_through.min(last.order),
                place: before.place,
                topic: before.topic,
                joined_in: before.joined_in,
                seats: before.seats,
                lines: last.order,
                gentle_until: before.gentle_until,
                ..RoomState::default()
            },
            ..source.clone()
        };
        for member in &mut room.members {
            member.hosts.clear();
            member.known_as.clear();
            member.had_seat = false;
            if member.seat == seat {
                member.standing = MemberStanding::Seated;
            } else if member.is_person() {
                member.standing = MemberStanding::Outside;
            }
        }
        if last.seat == seat {
            let runtime = self.runtime(&source.world)?;
            rules(&runtime)?.answer_again(&mut room, last, self.id);
        }
        Ok(room)
    }
}

/// False if a line or its audience has changed since `seen`, or an account has been deleted or handed over with its lines.
fn has_same_past(room: &Room, seen: &Room) -> bool {
    let is_kept = |member: &RoomMember| {
        let now = room.member(member.seat);
        now.is_some_and(|now| now.account == member.account)
    };
    room.state.changes == seen.state.changes
        && room.state.admissions == seen.state.admissions
        && seen.members.iter().all(is_kept)
}
