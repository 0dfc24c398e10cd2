//! A room as a source for the hub: notifies its connections of each revision, and records the connections in the room.

use crate::talk::hub::{SLOW_AFTER, TalkHub, TalkListeners};
use chrono::{DateTime, Utc};
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::talk::{RoomTurnKind, SeatNumber, Talk, TalkLine, TalkMember};
use parlor_services::talk::connection::TalkUpdate;
use std::sync::Arc;
use std::time::Instant;
use uuid::Uuid;

/// The hub keeps only a room's connections. The rest of its state is in [`super::local::LocalRoom`].
pub(super) type RoomHub = TalkHub<()>;

impl RoomHub {
    /// Notifies a room's connections of how it differs from `before`. `lines` holds the new and the changed lines.
    pub(super) fn publish_revision(&self, before: &Talk, room: &Arc<Talk>, lines: Vec<TalkLine>) {
        let (remaining_seats, lost_seats): (Vec<_>, Vec<_>) = before
            .members
            .iter()
            .map(|member| member.seat)
            .partition(|seat| room.member(*seat).is_some_and(TalkMember::has_seat));
        let (new_lines, changed_lines): (Vec<_>, Vec<_>) = lines
            .into_iter()
            .map(|line| Arc::new(room.named(line)))
            .partition(|named| named.line.order > before.state.lines);

        self.with(room.id, |open| {
            let listeners = &mut open.listeners;
            listeners.tell(&lost_seats, &TalkUpdate::Gone);
            if !presence(room).eq(presence(before)) {
                listeners.tell(&remaining_seats, &TalkUpdate::Presence(room.clone()));
            }
            if is_outdated(before, room) {
                listeners.tell(&remaining_seats, &TalkUpdate::Outdated);
            }
            listeners.tell_lines(&new_lines, before.state.lines + 1..=room.state.lines);
            for line in changed_lines {
                listeners.tell_all(&TalkUpdate::Changed(line));
            }
        });
    }

    /// Withholds lines from the connections that another process has presumed lost: their person is listed as connected
    /// to `host` in `before`, but no longer in `room`.
    pub(super) fn withhold_from_struck(&self, before: &Talk, room: &Talk, host: Uuid) {
        let is_listed = |member: &TalkMember| member.hosts.contains(&host);
        self.with(room.id, |open| {
            open.listeners.withhold(|seat| {
                before.member(seat).is_some_and(is_listed)
                    && room
                        .member(seat)
                        .is_some_and(|member| member.has_seat() && !is_listed(member))
            });
        });
    }

    /// Records in the room which members are connected to `host`, which is this process.
    pub(super) fn record_connections(&self, room: &mut Talk, host: Uuid) {
        let noted = self.with(room.id, |open| note_listeners(room, &open.listeners, host));
        // The hub has no entry for a room without listeners.
        if noted.is_none() {
            note_listeners(room, &TalkListeners::default(), host);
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
        self.with(room.id, |open| {
            open.listeners
                .set_answer_pending(|seat| waiting.contains(&seat));
            open.listeners.check_waits(SLOW_AFTER, Instant::now());
        });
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
