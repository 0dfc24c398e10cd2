//! Creates a branch: a member's own room with copies of the lines that they heard.

use super::local::LocalRoom;
use super::{RoomHost, rules};
use crate::talk::quota::BRANCH_BYTES_MAX;
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::branch::BRANCH_BYTES_PER_LINE;
use parlor_model::talks::talk::{MemberStanding, SeatNumber, Talk, TalkLine, TalkState};
use parlor_model::{ConversationId, LineChanges, MessageId};
use parlor_ports::PortResult;
use parlor_ports::room_store::{PIECE_LINES, RoomCommit, TalkLineFilter};
use parlor_services::talk::error::TalkError;
use uuid::Uuid;

/// A person's own room with the same characters as another.
pub(super) struct NewBranch {
    pub(super) id: ConversationId,
    pub(super) owner: Uuid,
    /// The lines that they heard in the source room.
    pub(super) lines: Vec<TalkLine>,
    /// The line at which they branch off. If it is theirs, it is answered.
    pub(super) last: MessageId,
}

impl RoomHost {
    /// Creates a branch from lines that were read when the room's state was `seen`. Returns `None` if its history has
    /// changed since.
    ///
    /// The branch is committed under the revision of its source. It therefore contains nothing that was taken back
    /// meanwhile, and a concurrent attempt to take something back is retried and then finds the branch.
    pub(super) async fn branch(
        &self,
        local: &LocalRoom,
        seen: &Talk,
        new: NewBranch,
    ) -> Result<Option<ConversationId>, TalkError> {
        let locked = local.lock().await;
        locked.refresh().await?;
        let mut source = Talk::clone(&*local.room()?);
        if !has_same_past(&source, seen) {
            return Ok(None);
        }

        let branch = RoomCommit {
            room: self.branch_of(&source, &new)?,
            lines: new.lines,
        };
        // The source is committed unchanged, only so that the commit fails if its revision has moved on.
        source.revision += 1;
        let source = RoomCommit {
            room: source,
            lines: Vec::new(),
        };
        let is_made = self.store().commit_rooms(vec![source, branch]).await?;
        Ok(is_made.then_some(new.id))
    }

    /// The lines that a seat heard up to the order `through`, and their size. Reading stops once they are too large for
    /// a branch.
    pub(super) async fn copies(
        &self,
        room: ConversationId,
        seat: SeatNumber,
        through: u32,
    ) -> PortResult<(Vec<TalkLine>, u64)> {
        let mut filter = TalkLineFilter {
            heard_by: Some(seat),
            before: through + 1,
            ..TalkLineFilter::first(room, PIECE_LINES).in_pieces()
        };
        let mut copies = Vec::new();
        let mut bytes = 0;

        while filter.after < through && bytes <= BRANCH_BYTES_MAX {
            let piece = self.store().room_lines(filter).await?;
            filter.after = piece.last().map_or(through, |line| line.order);
            for line in piece.into_iter().filter(|line| !line.changes.deleted) {
                let texts = line.changes.versions.iter().chain([&line.text]);
                bytes += texts.map(|text| text.len() as u64).sum::<u64>()
                    + u64::from(BRANCH_BYTES_PER_LINE);
                copies.push(TalkLine {
                    changes: LineChanges {
                        revision: 0,
                        ..line.changes
                    },
                    ..line
                });
            }
        }
        Ok((copies, bytes))
    }

    /// Builds the branch's room. Other people keep their names in it, but count as never having had a seat.
    fn branch_of(&self, source: &Talk, new: &NewBranch) -> Result<Talk, TalkError> {
        let seat = source.seat_of(new.owner).ok_or(TalkError::UnknownRoom)?;
        let last = new
            .lines
            .last()
            .filter(|line| line.id == new.last)
            .ok_or(TalkError::UnknownLine(new.last))?;

        let now = self.parts.clock().now();
        let lineage = source.lineage().branch(new.id, last.at, now);
        // Of the personas, only that of the branch's owner is kept.
        let mut source_state = source.state.clone();
        source_state
            .personas
            .retain(|persona_seat, _| *persona_seat == seat);
        let mut room = Talk {
            id: new.id,
            owner: new.owner,
            revision: 1,
            created_at: lineage.created_at,
            updated_at: lineage.created_at,
            state: TalkState {
                title: source_state.title,
                titled_by: source.title_giver(),
                branched_from: lineage.branched_from,
                options: source.options_for(new.owner),
                personas: source_state.personas,
                alone: source.time_alone_in_branch(last.order),
                confided_through: source_state.confided_through.min(last.order),
                confided_answer: source_state.confided_answer,
                was_chat: source.began_as_chat(),
                place: source_state.place,
                topic: source_state.topic,
                joined_in: source_state.joined_in,
                seats: source_state.seats,
                lines: last.order,
                gentle_until: source_state.gentle_until,
                ..TalkState::default()
            },
            ..source.clone()
        };
        // A branch is a private copy, whatever was shared in its source.
        room.share_story(false);

        seat_only_owner(&mut room, seat);

        RoomRules::resume_after(&mut room, last);
        // A branch that ends with its owner's line gets its own answer to that line.
        if last.seat == seat {
            let runtime = self.runtime_for(source)?;
            rules(&runtime)?.answer_again(&mut room, last, self.id);
        }
        Ok(room)
    }
}

/// Seats the owner of a branch and puts all other people outside. Every member's connections and history in the source
/// room are cleared.
fn seat_only_owner(branch: &mut Talk, owner_seat: SeatNumber) {
    for member in &mut branch.members {
        member.hosts.clear();
        member.known_as.clear();
        member.had_seat = false;
        if member.seat == owner_seat {
            member.standing = MemberStanding::Seated;
        } else if member.is_person() {
            member.standing = MemberStanding::Outside;
        }
    }
}

/// Checks that the room's past is still as in `seen`. Returns false if a line or its audience has changed, or an
/// account has been deleted or handed over with its lines.
fn has_same_past(room: &Talk, seen: &Talk) -> bool {
    room.state.changes == seen.state.changes
        && room.state.admissions == seen.state.admissions
        && seen.members.iter().all(|member| {
            room.member(member.seat)
                .is_some_and(|current| current.account == member.account)
        })
}
