//! The connections of one process to one talk.

use super::listener::{Listener, NewListener};
use parlor_model::AnswerState;
use parlor_model::talks::talk::{NamedTalkLine, SeatNumber, Talk};
use parlor_services::talk::connection::{TalkSlot, TalkUpdate};
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::mpsc;

#[derive(Default)]
pub(crate) struct TalkListeners(Vec<Listener>);

/// Adding, removing and finding connections.
impl TalkListeners {
    pub(crate) fn add(&mut self, new: NewListener) -> mpsc::Receiver<TalkUpdate> {
        let (listener, updates) = Listener::new(new);
        // Most talks have one listener, and `push` alone would make space for four.
        self.0.reserve_exact(1);
        self.0.push(listener);
        updates
    }

    pub(super) fn remove(&mut self, slot: TalkSlot) {
        self.0
            .retain(|listener| listener.permit.number != slot.number);
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn has_seat(&self, seat: SeatNumber) -> bool {
        self.0.iter().any(|listener| listener.seat == seat)
    }

    /// False once this connection has left, or gets nothing more.
    pub(crate) fn is_listening(&mut self, slot: TalkSlot) -> bool {
        self.find(slot)
            .is_some_and(|listener| listener.is_listening())
    }

    /// The order up to which all active connections have received their lines.
    pub(crate) fn known_to_all(&self) -> Option<u32> {
        self.0
            .iter()
            .filter(|listener| listener.is_listening())
            .map(|listener| listener.known_through)
            .min()
    }

    fn find(&mut self, slot: TalkSlot) -> Option<&mut Listener> {
        self.0
            .iter_mut()
            .find(|listener| listener.permit.number == slot.number)
    }
}

/// Sending updates.
impl TalkListeners {
    /// Sends each connection those of these lines that its person heard and that it doesn't have. `lines` are all that
    /// exist with these `orders`, oldest first; a connection that lacks an earlier one gets none of them.
    pub(crate) fn tell_lines(&mut self, lines: &[Arc<NamedTalkLine>], orders: RangeInclusive<u32>) {
        for listener in &mut self.0 {
            if orders.contains(&(listener.known_through + 1)) {
                listener.send_lines(lines, *orders.end());
            }
        }
    }

    /// Sends an update other than new lines to the connections of these seats.
    pub(crate) fn tell(&mut self, seats: &[SeatNumber], update: &TalkUpdate) {
        for listener in self
            .0
            .iter_mut()
            .filter(|listener| seats.contains(&listener.seat))
        {
            listener.send(update.clone());
        }
    }

    /// Like [`Self::tell`], for every seat. A changed line still reaches only those who heard it.
    pub(crate) fn tell_all(&mut self, update: &TalkUpdate) {
        for listener in &mut self.0 {
            listener.send(update.clone());
        }
    }

    /// Like [`Self::tell`], for one connection.
    pub(crate) fn tell_one(&mut self, slot: TalkSlot, update: TalkUpdate) {
        if let Some(listener) = self.find(slot) {
            listener.send(update);
        }
    }

    /// Notes for which seats an answer is pending.
    pub(crate) fn set_answer_pending(&mut self, is_pending: impl Fn(SeatNumber) -> bool) {
        for listener in &mut self.0 {
            listener.wait.set_pending(is_pending(listener.seat));
        }
    }

    /// Sends the status `slow` to connections that have waited `slow_after` without any progress.
    pub(crate) fn check_waits(&mut self, slow_after: Duration, now: Instant) {
        for listener in &mut self.0 {
            if listener.wait.has_become_slow(slow_after, now) {
                listener.send(TalkUpdate::Status {
                    state: AnswerState::Slow,
                    is_over: false,
                });
            }
        }
    }
}

/// Withholding lines from connections for which it is uncertain what their person heard.
impl TalkListeners {
    /// Sends no more lines to the connections of these seats, until each is released.
    pub(crate) fn withhold(&mut self, is_meant: impl Fn(SeatNumber) -> bool) {
        for listener in &mut self.0 {
            if !listener.is_withheld && is_meant(listener.seat) {
                listener.is_withheld = true;
                listener.send(TalkUpdate::Withheld);
            }
        }
    }

    pub(crate) fn withholds_from(&self, seat: SeatNumber) -> bool {
        self.0
            .iter()
            .any(|listener| listener.seat == seat && listener.is_withheld)
    }

    /// The order after which lines are withheld from this connection, if they are.
    pub(crate) fn withheld_after(&mut self, slot: TalkSlot) -> Option<u32> {
        let listener = self.find(slot)?;
        listener.is_withheld.then_some(listener.known_through)
    }

    /// Sends a connection the current presence and the withheld lines, and resumes normal delivery.
    pub(crate) fn release(
        &mut self,
        slot: TalkSlot,
        room: Arc<Talk>,
        lines: &[Arc<NamedTalkLine>],
    ) {
        if let Some(listener) = self.find(slot) {
            let through = room.state.lines;
            listener.is_withheld = false;
            listener.send(TalkUpdate::Presence(room));
            listener.send_lines(lines, through);
        }
    }
}
