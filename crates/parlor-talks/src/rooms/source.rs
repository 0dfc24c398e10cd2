//! Tells a room's connections of its revisions and its turns, and records the connections in the room.

use super::RoomHost;
use super::local::LocalRoom;
use crate::talk::hub::{SLOW_AFTER, TalkListeners};
use chrono::{DateTime, Utc};
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::talk::{
    NamedTalkLine, RoomTurn, RoomTurnKind, SeatNumber, Talk, TalkLine, TalkMember,
};
use parlor_model::{AnswerState, ChatTask, ConversationId};
use parlor_services::talk::connection::{AnswerPiece, TalkUpdate};
use parlor_services::talk::turn::TurnNotice;
use std::sync::Arc;
use std::time::Instant;
use uuid::Uuid;

impl RoomHost {
    /// Whether anybody is connected here. The hub has an entry for a room only while that is so.
    pub(super) fn has_listeners(&self, room: ConversationId) -> bool {
        self.hub.with(room, |_| ()).is_some()
    }

    /// Sends a notice to the local connections of these seats.
    pub(super) fn tell_here(&self, local: &LocalRoom, seats: &[SeatNumber], notice: TurnNotice) {
        if let Ok(room) = local.room() {
            self.hub.with(room.id, |listeners| {
                listeners.tell(seats, &update_for(&room, notice))
            });
        }
    }

    /// Notifies a room's connections of how it differs from `before`. `lines` holds the new and the changed lines.
    pub(super) fn publish_revision(&self, before: &Talk, room: &Arc<Talk>, lines: Vec<TalkLine>) {
        if !self.has_listeners(room.id) {
            return;
        }

        let (remaining_seats, lost_seats): (Vec<_>, Vec<_>) = before
            .members
            .iter()
            .map(|member| member.seat)
            .partition(|seat| room.member(*seat).is_some_and(TalkMember::has_seat));
        let (new_lines, changed_lines): (Vec<_>, Vec<_>) = lines
            .into_iter()
            .map(|line| Arc::new(room.named(line)))
            .partition(|named| named.line.order > before.state.lines);

        self.hub.with(room.id, |listeners| {
            if room.kind() != before.kind() {
                listeners.end_chat();
            }
            listeners.tell(&lost_seats, &TalkUpdate::Gone);
            if room.kind() != before.kind() || !presence(room).eq(presence(before)) {
                listeners.tell(&remaining_seats, &TalkUpdate::Presence(room.clone()));
            }
            if is_outdated(before, room) {
                listeners.tell(&remaining_seats, &TalkUpdate::Outdated);
            }
            listeners.tell_lines(&new_lines, before.state.lines + 1..=room.state.lines);
            for line in changed_lines {
                listeners.tell_all(&TalkUpdate::Changed(line));
            }

            for notice in notices_in_chat(before, room, &new_lines) {
                listeners.tell_all(&update_for(room, notice));
            }
        });
    }

    /// Withholds lines from the connections that another process has presumed lost: their person is listed as connected
    /// to this process in `before`, but no longer in `room`.
    pub(super) fn withhold_from_struck(&self, before: &Talk, room: &Talk) {
        let is_listed = |member: &TalkMember| member.hosts.contains(&self.id);
        self.hub.with(room.id, |listeners| {
            listeners.withhold(|seat| {
                before.member(seat).is_some_and(is_listed)
                    && room
                        .member(seat)
                        .is_some_and(|member| member.has_seat() && !is_listed(member))
            });
        });
    }

    /// Records at a table which members are connected to this process.
    pub(super) fn note_connections(&self, room: &mut Talk) {
        if room.is_chat() {
            return;
        }

        // The hub has no entry for a room without listeners.
        let noted = self.hub.with(room.id, |listeners| {
            note_listeners(room, listeners, self.id)
        });
        if noted.is_none() {
            note_listeners(room, &TalkListeners::default(), self.id);
        }
    }

    /// Notifies the audience of a long overdue turn that their answer is slow, whichever process writes it.
    pub(super) fn check_turns(&self, room: &Talk, now: DateTime<Utc>) {
        let waiting: Vec<_> = room
            .state
            .turns
            .iter()
            .filter(|turn| turn.kind != RoomTurnKind::Gossip && turn.due_at <= now)
            .flat_map(|turn| RoomRules::audience(room, turn))
            .collect();
        self.hub.with(room.id, |listeners| {
            listeners.set_answer_pending(|seat| waiting.contains(&seat));
            listeners.check_waits(SLOW_AFTER, Instant::now());
        });
    }
}

/// What a chat's wire format says of its turns as soon as they are planned or stopped. At a table, it is the writer of a
/// turn who says that, since a character may have to wait for others.
fn notices_in_chat(
    before: &Talk,
    room: &Talk,
    new_lines: &[Arc<NamedTalkLine>],
) -> Vec<TurnNotice> {
    if !room.is_chat() {
        return Vec::new();
    }

    let is_stopped = room.state.stopped.is_some() && room.state.stopped != before.state.stopped;
    // The stopped answer is stored as far as it was shown, and a later line has lost its turn to the same stop.
    let is_over = before.state.stopped.as_ref().is_some_and(|turn| {
        new_lines.iter().any(|named| named.line.id == turn.id)
            && turn.due_at < before.updated_at
            && room.state.turns.is_empty()
    });
    let stopped = (is_stopped || is_over).then_some(TurnNotice::Status {
        state: AnswerState::Stopped,
        is_over,
    });

    // A script that has repeated a version tries again under a new id, which is no news.
    let is_new = |turn: &&RoomTurn| {
        !before.state.turns.iter().any(|known| {
            known.id == turn.id
                || (known.rewrites == turn.rewrites && known.lines_left > turn.lines_left)
        })
    };
    let new_turns = room.state.turns.iter().filter(is_new);
    let begun = new_turns
        .filter(|turn| !turn.task.is_unprompted())
        .map(|turn| {
            if new_lines.iter().any(|named| named.line.id == turn.cause) {
                begun_notice(turn)
            } else {
                writing_notice(turn)
            }
        });

    stopped.into_iter().chain(begun).collect()
}

/// The notice that a turn's speaker begins to write.
pub(super) fn begun_notice(turn: &RoomTurn) -> TurnNotice {
    match turn.rewrites {
        Some(line) => TurnNotice::Rewriting {
            line,
            continues: turn.task == ChatTask::Continue,
        },
        None => TurnNotice::Typing(turn.speaker),
    }
}

/// The same in a chat, for a turn that doesn't follow at once on the person's line.
pub(super) fn writing_notice(turn: &RoomTurn) -> TurnNotice {
    match turn.rewrites {
        Some(_) => begun_notice(turn),
        None => TurnNotice::Status {
            state: AnswerState::Writing,
            is_over: false,
        },
    }
}

pub(super) fn update_for(room: &Talk, notice: TurnNotice) -> TalkUpdate {
    match notice {
        TurnNotice::Typing(seat) => TalkUpdate::Typing(seat, room.name_of(seat)),
        TurnNotice::Piece {
            speaker,
            answers,
            text,
            ..
        } => TalkUpdate::Piece(Arc::new(AnswerPiece {
            seat: speaker,
            from: room.name_of(speaker),
            answers,
            text,
        })),
        TurnNotice::Rewriting { line, continues } => TalkUpdate::Rewriting {
            line,
            appends_pieces: continues,
        },
        TurnNotice::RewritePiece { line, text } => TalkUpdate::RewritePiece(line, text),
        TurnNotice::Status { state, is_over } => TalkUpdate::Status { state, is_over },
    }
}

/// Updates each seated person's list of hosts, so that it has `host` exactly if they are among its `listeners`.
fn note_listeners(room: &mut Talk, listeners: &TalkListeners, host: Uuid) {
    let people = room.seated().filter(|member| member.is_person());
    for seat in people.map(|member| member.seat).collect::<Vec<_>>() {
        if !listeners.has_seat(seat) {
            RoomRules::disconnect(room, seat, host);
            continue;
        }
        // Without a connection that waits for the missed lines, the lapse no longer matters.
        if !listeners.withholds_from(seat) {
            RoomRules::end_lapse(room, seat, host);
        }
        if let Some(member) = room.member_mut(seat)
            && !member.hosts.contains(&host)
        {
            member.hosts.push(host);
        }
    }
}

/// True if a member's account is gone, and their lines with it; more lines were edited than the room lists; or the
/// story was shared, or a new line has ended its sharing.
fn is_outdated(before: &Talk, room: &Talk) -> bool {
    let edits = room.state.changes.saturating_sub(before.state.changes) as usize;
    before
        .members
        .iter()
        .any(|member| room.member(member.seat).is_none())
        || edits > room.state.changed.len()
        || room.state.story_told_to != before.state.story_told_to
        || (room.state.lines > before.state.lines
            && room.state.options.shares_story != before.state.options.shares_story)
}

/// Lists what members see of each other: the seat, the name, and whether the member is present.
fn presence(room: &Talk) -> impl Iterator<Item = (SeatNumber, &str, bool)> {
    room.seated()
        .map(|member| (member.seat, member.name.as_str(), member.is_present()))
}
