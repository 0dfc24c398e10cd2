//! One connection, and the queue of updates for it.

use super::connections::ConnectionPermit;
use super::wait::AnswerWait;
use parlor_model::talks::talk::{NamedTalkLine, SeatNumber};
use parlor_services::talk::connection::TalkUpdate;
use std::sync::Arc;
use tokio::sync::mpsc;

/// Most updates queued for a connection; a client that falls further behind is disconnected.
pub(super) const UNREAD_MAX: usize = 256;

/// The parameters of a new connection.
pub(crate) struct NewListener {
    pub(crate) permit: ConnectionPermit,
    pub(crate) seat: SeatNumber,
    /// It gets the lines after this order.
    pub(crate) known_through: u32,
    pub(crate) wants_pieces: bool,
}

pub(super) struct Listener {
    pub(super) permit: ConnectionPermit,
    pub(super) seat: SeatNumber,
    /// The order of the latest line that was sent, or skipped because its person did not hear it.
    pub(super) known_through: u32,
    wants_pieces: bool,
    /// While this is set no line is sent, because lines that it missed may have to go first.
    pub(super) is_withheld: bool,
    pub(super) wait: AnswerWait,
    /// `None` once the client has fallen behind or lost its seat.
    queue: Option<mpsc::Sender<TalkUpdate>>,
}

impl Listener {
    pub(super) fn new(new: NewListener) -> (Self, mpsc::Receiver<TalkUpdate>) {
        let (queue, updates) = mpsc::channel(UNREAD_MAX);
        let listener = Self {
            permit: new.permit,
            seat: new.seat,
            known_through: new.known_through,
            wants_pieces: new.wants_pieces,
            is_withheld: false,
            wait: AnswerWait::default(),
            queue: Some(queue),
        };
        (listener, updates)
    }

    pub(super) fn is_listening(&self) -> bool {
        self.queue.is_some()
    }

    /// Sends the lines that are new to this connection and that its person heard. `lines` must have no gaps up to
    /// `through`.
    pub(super) fn send_lines(&mut self, lines: &[Arc<NamedTalkLine>], through: u32) {
        if self.is_withheld {
            return;
        }
        let due: Vec<_> = lines
            .iter()
            .filter(|named| {
                named.line.order > self.known_through && named.line.audience.contains(&self.seat)
            })
            .cloned()
            .collect();
        self.known_through = self.known_through.max(through);
        if !due.is_empty() {
            self.send(TalkUpdate::Lines(due));
        }
    }

    /// Never waits: a client whose queue is full gets nothing more.
    pub(super) fn send(&mut self, update: TalkUpdate) {
        self.wait.note(&update);
        if !self.wants(&update) {
            return;
        }
        let Some(queue) = &self.queue else {
            return;
        };

        let is_last = matches!(update, TalkUpdate::Gone);
        let is_queued = queue.try_send(update).is_ok();
        if !is_queued || is_last {
            self.queue = None;
        }
    }

    fn wants(&self, update: &TalkUpdate) -> bool {
        match update {
            TalkUpdate::Piece(_) | TalkUpdate::RewritePiece(..) => self.wants_pieces,
            TalkUpdate::Presence(_) => !self.is_withheld,
            TalkUpdate::Changed(changed) => {
                // A withheld line is sent later, already with this change.
                let is_to_come = self.is_withheld && changed.line.order > self.known_through;
                changed.line.audience.contains(&self.seat) && !is_to_come
            }
            _ => true,
        }
    }
}
