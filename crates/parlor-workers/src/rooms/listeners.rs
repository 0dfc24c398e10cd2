//! The connections of one process to one room, and what each is sent.

use crate::answer_wait::{AnswerWait, SLOW_AFTER};
use crate::chat::limits::ConnectionPermit;
use chrono::{DateTime, Utc};
use parking_lot::Mutex;
use parlor_engine::rooms::RoomRules;
use parlor_model::room::{NamedRoomLine, Room, RoomMember, RoomTurnKind, SeatNumber};
use parlor_model::{AnswerState, SpeakerRole};
use parlor_ports::rooms::{RoomSlot, RoomUpdate};
use std::sync::Arc;
use std::time::Instant;
use tokio::sync::mpsc;
use uuid::Uuid;

/// Most updates queued for a connection; a client that falls further behind is disconnected.
const UPDATES_MAX: usize = 256;

#[derive(Default)]
pub(super) struct RoomListeners(Mutex<Vec<RoomListener>>);

struct RoomListener {
    slot: RoomSlot,
    /// `None` once the client has fallen behind or lost its seat.
    updates: Option<mpsc::Sender<RoomUpdate>>,
    /// Set from finding that the room had given this connection up, until it is confirmed: no line after this order
    /// is sent, because lines that it missed may have to go first.
    withheld_after: Option<u32>,
    /// Whether an answer was pending for it at the last check.
    is_waiting: bool,
    wait: AnswerWait,
    _permit: ConnectionPermit,
}

impl RoomListeners {
    pub(super) fn add(
        &self,
        slot: RoomSlot,
        permit: ConnectionPermit,
    ) -> mpsc::Receiver<RoomUpdate> {
        let (sender, updates) = mpsc::channel(UPDATES_MAX);
        self.0.lock().push(RoomListener {
            slot,
            updates: Some(sender),
            withheld_after: None,
            is_waiting: false,
            wait: AnswerWait::default(),
            _permit: permit,
        });
        updates
    }

    pub(super) fn remove(&self, slot: RoomSlot) {
        self.0.lock().retain(|one| one.slot != slot);
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.lock().is_empty()
    }

    /// Records in the room which members are connected to `host`, which is this process.
    pub(super) fn note_in(&self, room: &mut Room, host: Uuid) {
        let listeners = self.0.lock();
        let people = room.seated().filter(|member| member.is_person());
        for seat in people.map(|member| member.seat).collect::<Vec<_>>() {
            let mut theirs = listeners.iter().filter(|one| one.slot.seat == seat);
            if theirs.clone().next().is_none() {
                RoomRules::disconnect(room, seat, host);
                continue;
            }
            // What they missed was owed to a connection that has ended since.
            if theirs.all(|one| one.withheld_after.is_none()) {
                RoomRules::end_lapse(room, seat, host);
            }
            if let Some(member) = room.member_mut(seat)
                && !member.hosts.contains(&host)
            {
                member.hosts.push(host);
            }
        }
    }

    /// Sends an update to the connections of these seats.
    pub(super) fn send(&self, seats: &[SeatNumber], update: &RoomUpdate) {
        let is_meant = |one: &&mut RoomListener| seats.contains(&one.slot.seat);
        for listener in self.0.lock().iter_mut().filter(is_meant) {
            listener.send(update.clone());
        }
    }

    /// Sends each connection those of these new lines that its person heard.
    pub(super) fn send_lines(&self, lines: &[Arc<NamedRoomLine>]) {
        for listener in self.0.lock().iter_mut() {
            listener.send_lines(lines);
        }
    }

    /// Withholds lines from the connections whose person has `host` in `before`, but no longer in `room`.
    pub(super) fn withhold_from_struck(&self, before: &Room, room: &Room, host: Uuid) {
        let is_listed = |member: &RoomMember| member.hosts.contains(&host);
        let is_struck = |member: &RoomMember| member.has_seat() && !is_listed(member);
        for listener in self.0.lock().iter_mut() {
            let seat = listener.slot.seat;
            if listener.withheld_after.is_none()
                && before.member(seat).is_some_and(is_listed)
                && room.member(seat).is_some_and(is_struck)
            {
                listener.withheld_after = Some(before.state.lines);
                listener.send(RoomUpdate::Withheld);
            }
        }
    }

    /// The order after which lines are withheld from this connection, if they are.
    pub(super) fn withheld_after(&self, slot: RoomSlot) -> Option<u32> {
        let listeners = self.0.lock();
        let listener = listeners.iter().find(|one| one.slot == slot)?;
        listener.withheld_after
    }

    /// Sends a connection who is there and the lines that were withheld, and from now on everything again.
    pub(super) fn release(&self, slot: RoomSlot, room: Arc<Room>, lines: &[Arc<NamedRoomLine>]) {
        if let Some(listener) = self.0.lock().iter_mut().find(|one| one.slot == slot) {
            listener.withheld_after = None;
            listener.send(RoomUpdate::Presence(room));
            listener.send_lines(lines);
        }
    }

    /// Tells those who have waited for long without a sign that their answer is slow, whichever process writes it.
    pub(super) fn check_waits(&self, room: &Room, now: DateTime<Utc>) {
        let turns = room.state.turns.iter();
        let due = turns.filter(|turn| turn.kind != RoomTurnKind::Gossip && turn.due_at <= now);
        let waiting: Vec<_> = due
            .flat_map(|turn| RoomRules::audience(room, turn))
            .collect();
        for listener in self.0.lock().iter_mut() {
            let is_waiting = waiting.contains(&listener.slot.seat);
            if !is_waiting || !listener.is_waiting {
                listener.wait.restart_if(is_waiting);
            }
            listener.is_waiting = is_waiting;
            if listener.wait.has_become_slow(SLOW_AFTER, Instant::now()) {
                listener.send(RoomUpdate::Status(AnswerState::Slow, false));
            }
        }
    }
}

impl RoomListener {
    fn send_lines(&mut self, lines: &[Arc<NamedRoomLine>]) {
        let seat = self.slot.seat;
        let heard = lines.iter().filter(|one| one.line.audience.contains(&seat));
        let heard: Vec<_> = heard.cloned().collect();
        if !heard.is_empty() {
            self.send(RoomUpdate::Lines(heard));
        }
    }

    fn send(&mut self, update: RoomUpdate) {
        if self.is_withheld(&update) {
            return;
        }
        self.note_sign(&update);
        let is_last = update == RoomUpdate::Gone;
        self.updates
            .take_if(|updates| updates.try_send(update).is_err() || is_last);
    }

    fn is_withheld(&self, update: &RoomUpdate) -> bool {
        self.withheld_after.is_some_and(|after| match update {
            RoomUpdate::Lines(_) | RoomUpdate::Presence(_) => true,
            RoomUpdate::Changed(changed) => changed.line.order > after,
            _ => false,
        })
    }

    /// Only a character's words are a sign of an answer: people who go on talking don't put `slow` off.
    fn note_sign(&mut self, update: &RoomUpdate) {
        let is_answer = |one: &Arc<NamedRoomLine>| one.line.role == SpeakerRole::Ai;
        match update {
            RoomUpdate::Lines(lines) if lines.iter().any(is_answer) => self.wait.restart_if(true),
            RoomUpdate::Piece { .. }
            | RoomUpdate::RewritePiece(..)
            | RoomUpdate::Status(_, true) => self.wait.restart_if(true),
            RoomUpdate::Lines(_) | RoomUpdate::Typing(..) | RoomUpdate::Rewriting(_) => {
                self.wait.begin();
            }
            RoomUpdate::Status(_, false) => self.wait.end(),
            _ => {}
        }
    }
}
