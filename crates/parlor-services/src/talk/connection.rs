//! A connection to a talk, and the updates that it receives.

use parlor_model::talks::talk::{NamedTalkLine, SeatNumber, Talk};
use parlor_model::{AnswerState, ConversationId, MessageId, Name};
use parlor_ports::room_store::TalkLineFilter;
use std::sync::Arc;
use tokio::sync::mpsc;
use uuid::Uuid;

/// One connection to a talk.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TalkSlot {
    pub talk: ConversationId,
    pub account: Uuid,
    pub seat: SeatNumber,
    /// True if they were a guest when they connected.
    pub is_guest: bool,
    /// Distinguishes the connections within one process.
    pub number: u64,
}

/// An update for a connection. Lines come in their order, each once, and only those that its person heard.
///
/// Every connection preallocates space for 32 of these, so large payloads are behind a pointer.
#[derive(Debug, Clone, PartialEq)]
pub enum TalkUpdate {
    /// New lines, oldest first. All the lines that a process finds at once take one slot in the connection's queue.
    Lines(Vec<Arc<NamedTalkLine>>),
    /// A line has changed to this.
    Changed(Arc<NamedTalkLine>),
    /// A character is writing a line.
    Typing(SeatNumber, Name),
    /// Only for connections that asked for pieces.
    Piece(Arc<AnswerPiece>),
    /// A character is regenerating or continuing this line.
    Rewriting {
        line: MessageId,
        /// True if the pieces are appended to its text instead of replacing it.
        appends_pieces: bool,
    },
    /// A piece of a line that is being regenerated or continued. Only for connections that asked for pieces.
    RewritePiece(MessageId, String),
    /// The status of the answer being written.
    Status {
        state: AnswerState,
        /// True if no more of the answer will arrive.
        is_over: bool,
    },
    /// Somebody joined or left; holds the current room.
    Presence(Arc<Talk>),
    /// Earlier lines, names or the title have changed in ways that are not reported individually.
    Outdated,
    /// The room had assumed that this connection was lost. No line follows until [`crate::talk::port::TalkPort::confirm`] is
    /// called.
    Withheld,
    /// The talk or the person's seat is gone; no more updates follow.
    Gone,
}

impl TalkUpdate {
    /// One new line.
    pub fn line(line: NamedTalkLine) -> Self {
        Self::Lines(vec![Arc::new(line)])
    }
}

/// A piece of a character's line; the complete line follows and is authoritative.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AnswerPiece {
    pub seat: SeatNumber,
    pub from: Name,
    /// The line that is answered.
    pub answers: MessageId,
    pub text: String,
}

/// Lines that a person heard but their client has not received.
#[derive(Debug, Default)]
pub struct MissedLines {
    /// A filter for the lines before `latest`, if they are too large to hold in memory at once.
    pub earlier: Option<TalkLineFilter>,
    /// Oldest first.
    pub latest: Vec<NamedTalkLine>,
}

pub struct TalkConnection {
    pub slot: TalkSlot,
    /// The talk as it was on connecting; a chat as [`Talk::of_chat`] sees it.
    pub room: Arc<Talk>,
    pub missed: MissedLines,
    /// Updates from now on. Ends with [`TalkUpdate::Gone`], or without it if they read too slowly.
    pub updates: mpsc::Receiver<TalkUpdate>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_talk_update_takes_at_most_48_bytes() {
        assert!(size_of::<TalkUpdate>() <= 48);
    }
}
