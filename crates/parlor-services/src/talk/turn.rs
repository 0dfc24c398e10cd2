//! What the processes that hold a talk tell each other.

use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::talks::talk::{SeatNumber, TalkLine, TalkState};
use parlor_model::{AnswerState, ConversationId, MessageId};
use parlor_ports::PortResult;
use parlor_ports::cache::SessionHolder;
use serde::{Deserialize, Serialize};

/// What the audience of a turn learns while it is written. It is delivered at most once, to those who are connected.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TurnNotice {
    /// The character in this seat begins to write a new line.
    Typing(SeatNumber),
    /// A piece of that line.
    Piece {
        speaker: SeatNumber,
        answers: MessageId,
        text: String,
        is_in_chat: bool,
    },
    /// The character is regenerating or continuing one of its lines.
    Rewriting {
        line: MessageId,
        /// True if the pieces are appended to its text instead of replacing it.
        continues: bool,
    },
    /// A piece of such a line.
    RewritePiece { line: MessageId, text: String },
    Status {
        state: AnswerState,
        /// True if no more of the answer will arrive.
        is_over: bool,
    },
}

/// A revision of a chat in which a line is added, and its members stay as they are.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub struct AddedLine {
    pub revision: u32,
    pub updated_at: DateTime<Utc>,
    pub state: TalkState,
    pub line: TalkLine,
}

/// News of a talk on its way to a process that holds the talk's connections.
#[derive(Debug, Clone, PartialEq)]
pub enum TalkNews {
    /// It spares the process a read of the store. A table's lines are never sent.
    Line(Box<AddedLine>),
    /// The store has this revision.
    Revised(u32),
    /// A notice for the connections of these seats.
    Notice(Vec<SeatNumber>, TurnNotice),
    /// The talk was deleted.
    Gone,
}

/// Delivers news of talks to processes.
#[async_trait]
pub trait Courier: Send + Sync {
    /// Delivers news to a holder, at most once: a holder that misses some finds the changes in the store.
    ///
    /// # Errors
    /// Retryable if the holder can't be reached; some of the news may have been delivered.
    async fn deliver(
        &self,
        to: &SessionHolder,
        news: Vec<(ConversationId, TalkNews)>,
    ) -> PortResult<()>;
}
