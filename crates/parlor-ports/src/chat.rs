//! The port through which people talk with characters: a person joins a session, says lines, and receives its
//! updates, whoever caused them and in whichever process.

use crate::cache::SessionHolder;
use crate::dialect::SummaryCost;
use crate::error::PortResult;
use crate::talk::command::{TalkCommand, TalkOutcome};
use crate::talk::connection::{TalkConnection, TalkSlot};
use crate::talk::error::TalkError;
use crate::talk::turn::TurnNews;
use async_trait::async_trait;
use parlor_model::room::RoomLine;
use parlor_model::room::TalkSetup;
use parlor_model::transcript::ChatTranscript;
use parlor_model::{AnswerState, Character, ConversationId, MessageId, Session, SessionLine, Slug};
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use uuid::Uuid;

/// A person who wants to join.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Visitor {
    /// Id of the account.
    pub account: Uuid,
    /// Their sign-in name. Stored with their data; never revealed to a character.
    pub username: String,
    /// What the character may call them; `None` if they chose no name.
    pub name: Option<String>,
}

impl Visitor {
    /// True if they were a guest when they joined; they may have signed up since.
    pub fn is_guest(&self) -> bool {
        parlor_model::account::is_guest(&self.username)
    }
}

/// Which session somebody wants to join.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SessionChoice {
    /// A new session with this id.
    New(ConversationId, TalkSetup),
    /// One of theirs.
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
    pub pieces: bool,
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
    /// For what its characters know of the person, which is brought up to date in any talk with them.
    pub memory: SummaryCost,
    /// For its story so far, which is summarized only if the imported talk is continued.
    pub story: SummaryCost,
}

/// Where people talk with characters.
#[async_trait]
pub trait Chat: Send + Sync {
    /// Joins a session, which is active from then on.
    async fn join(&self, join: JoinRequest) -> Result<JoinResult, TalkError>;

    /// Says a line. When this returns, the line is on disk and will be answered, and everybody in the session is
    /// notified. Repeating an `id` refers to the same line. With `actions`, its answer may take only those.
    ///
    /// # Errors
    /// [`TalkError`]; after a retryable port error the line may have been said, so retry with the same id.
    async fn say(
        &self,
        slot: TalkSlot,
        visitor: &Visitor,
        id: MessageId,
        text: String,
        actions: Option<Vec<String>>,
    ) -> Result<SessionLine, TalkError>;

    /// Adds a [`RoomLine::narration`], unless the session has a line with its id.
    async fn narrate(&self, session: ConversationId, line: RoomLine) -> Result<(), TalkError>;

    /// Carries out a command and notifies everybody in the session. Any task for the character is on disk when this
    /// returns. `id` must be new, and becomes the id of whatever the command creates.
    async fn command(
        &self,
        visitor: &Visitor,
        session: ConversationId,
        id: Uuid,
        command: TalkCommand,
    ) -> Result<TalkOutcome, TalkError>;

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

    /// Estimates the summaries of a chat that is imported for `partner`. They cost nothing if no model speaks for it.
    async fn import_cost(
        &self,
        world: &Slug,
        partner: &Arc<Character>,
        transcript: &ChatTranscript,
    ) -> ImportCost;

    /// Leaves. The session is closed when nobody else is in it.
    async fn leave(&self, slot: TalkSlot);

    /// Leaves temporarily, such as between two requests: the session is closed when its lease ends.
    async fn step_out(&self, slot: TalkSlot);

    /// Picks up characters that were just created elsewhere.
    async fn look_for_newcomers(&self);

    /// Deletes one of the account's sessions with all its lines, and disconnects anybody in it. Returns false if the
    /// account has no such session.
    async fn delete(&self, account: Uuid, session: ConversationId) -> PortResult<bool>;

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
    async fn hand(&self, to: &SessionHolder, pushes: Vec<SessionPush>) -> PortResult<()>;
}
