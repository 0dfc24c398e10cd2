//! How a person joins a chat and receives its updates, whoever caused them and in whichever process.

use crate::dialect::SummaryCost;
use crate::talk::connection::TalkConnection;
use crate::talk::error::TalkError;
use crate::talk::port::TalkPort;
use crate::talk::turn::TurnNews;
use crate::talk::visitor::Visitor;
use async_trait::async_trait;
use parlor_model::talks::talk::TalkSetup;
use parlor_model::{AnswerState, ConversationId, MessageId, Session, SessionLine, Slug};
use parlor_ports::cache::SessionHolder;
use parlor_ports::error::PortResult;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use uuid::Uuid;

/// Which session somebody wants to join.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SessionChoice {
    /// A new session with this id.
    New(ConversationId, Box<TalkSetup>),
    /// A session that the person already has.
    Resume {
        session: ConversationId,
        /// The last line that they have seen; `None`: they will fetch the lines some other way.
        after: Option<MessageId>,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JoinRequest {
    pub visitor: Visitor,
    pub world: Slug,
    pub character: Slug,
    pub choice: SessionChoice,
    /// Whether to also stream the pieces of lines as they are generated.
    pub wants_pieces: bool,
}

/// An event in a session other than a new line. Delivered at most once, to those who are connected.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SessionNotice {
    /// A line has changed to this.
    Changed(SessionLine),
    /// The character is regenerating or continuing one of its lines.
    Rewriting {
        line: MessageId,
        /// Its revision until that is done.
        revision: u32,
        /// True if the pieces are appended to its text instead of replacing it.
        continues: bool,
    },
    /// A piece of a line that is being regenerated or continued.
    RewritePiece { line: MessageId, text: String },
    /// The status of the answer being written.
    Status {
        state: AnswerState,
        /// True if no more of the answer will arrive.
        is_over: bool,
    },
}

pub struct JoinResult {
    pub session: Arc<Session>,
    pub connection: TalkConnection,
}

/// What the summaries of an imported chat will take.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct ImportCost {
    /// The cost of summarizing what its characters know of the person, which is brought up to date in any talk with
    /// them.
    pub memory: SummaryCost,
    /// The cost of summarizing its story so far, which happens only if the imported talk is continued.
    pub recap: SummaryCost,
}

/// What chats need beyond [`TalkPort`]. Every process that accepts lines has this port, so it also counts lines for the
/// rate limit.
#[async_trait]
pub trait Chat: TalkPort {
    /// Joins a session, which is active from then on.
    async fn join(&self, join: JoinRequest) -> Result<JoinResult, TalkError>;

    /// Counts a line that somebody says outside of any session.
    ///
    /// # Errors
    /// [`TalkError::TooFast`].
    async fn count_line(&self, account: Uuid) -> Result<(), TalkError>;

    /// Counts a chat of this size that somebody imports, as a branch is counted.
    ///
    /// # Errors
    /// [`TalkError::TooFast`].
    async fn count_import(&self, account: Uuid, bytes: u64) -> Result<(), TalkError>;

    /// Picks up characters that were just created elsewhere.
    async fn look_for_newcomers(&self);

    /// Disconnects anybody in a session that has become a room.
    async fn disconnect_all(&self, session: ConversationId);

    /// Deletes everything that this account said and was told, and disconnects anybody in its sessions.
    async fn delete_all(&self, account: Uuid) -> PortResult<u32>;
}

/// A session update on its way to a process that holds the session's connections.
#[derive(Debug, Clone, PartialEq)]
pub enum SessionPush {
    Line(ConversationId, SessionLine),
    /// A piece of the answer to this line was generated.
    Piece(ConversationId, MessageId, String),
    Notice(ConversationId, SessionNotice),
    /// It was deleted, or has become a room.
    Gone(ConversationId),
    /// Progress of a room's turn, for the process at this address that is waiting for it.
    Turn(ConversationId, TurnNews),
}

/// Delivers session updates to processes.
#[async_trait]
pub trait Courier: Send + Sync {
    /// Delivers updates to a holder, at most once: a holder that misses some fetches the lines from the store.
    ///
    /// # Errors
    /// Retryable if the holder can't be reached; some updates may have been delivered.
    async fn deliver(&self, to: &SessionHolder, pushes: Vec<SessionPush>) -> PortResult<()>;
}
