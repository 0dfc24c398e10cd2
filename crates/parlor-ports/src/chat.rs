//! The port by which people talk with characters: a person joins a session, says lines, and is told
//! what is new in it, whoever said it and in whichever process that happened.

use crate::cache::SessionHolder;
use crate::error::{PortError, PortResult};
use async_trait::async_trait;
use parlor_model::{AnswerState, ConversationId, LineEdit, MessageId, Session, SessionLine, Slug};
use serde::{Deserialize, Serialize};
use std::time::Duration;
use tokio::sync::mpsc;
use uuid::Uuid;

/// A person who wants to join.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Visitor {
    /// Id of the account.
    pub account: Uuid,
    /// By what they sign in. Kept with what is theirs; no character hears of it.
    pub username: String,
    /// What the character may call them; `None` where they chose no name.
    pub name: Option<String>,
}

impl Visitor {
    /// True where they were a guest when they came; they may have signed up since.
    #[must_use]
    pub fn is_guest(&self) -> bool {
        parlor_model::account::is_guest(&self.username)
    }
}

/// Which session somebody wants to join.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SessionChoice {
    /// A new one, of this id.
    New(ConversationId),
    /// One of theirs.
    Resume {
        /// Which.
        session: ConversationId,
        /// The last line that they have seen; `None`: they will ask for the lines otherwise.
        after: Option<MessageId>,
    },
}

/// Who wants to join what.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JoinRequest {
    /// Who.
    pub visitor: Visitor,
    /// The world.
    pub world: Slug,
    /// With whom.
    pub character: Slug,
    /// Which session.
    pub wish: SessionChoice,
    /// Also told the pieces of lines that are being found.
    pub pieces: bool,
}

/// A connection of a session.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct SessionSlot {
    /// The session.
    pub session: ConversationId,
    /// Tells seats of one process apart.
    pub number: u64,
}

/// What somebody is told who has joined. Lines come in their order, each once.
#[derive(Debug, Clone, PartialEq)]
pub enum SessionUpdate {
    /// Somebody said this.
    Line(SessionLine),
    /// The character is looking for words.
    Typing,
    /// A piece of the line that answers this one; the whole line comes afterwards, and stands.
    Piece {
        /// The line that is answered.
        answers: MessageId,
        /// The piece.
        text: String,
    },
    /// Something else than a new line.
    Notice(SessionNotice),
    /// The session was deleted; nothing more is told.
    Gone,
}

/// What happens in a session besides new lines. It is told to who is there, at most once.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum SessionNotice {
    /// A line is like this now.
    Changed(SessionLine),
    /// The character writes a line of theirs anew, or further.
    Rewriting {
        /// Which.
        line: MessageId,
        /// Its revision until that is done.
        revision: u32,
        /// The pieces go after its words, not in their place.
        continues: bool,
    },
    /// A piece of that.
    RewritePiece {
        /// The line.
        line: MessageId,
        /// The piece.
        text: String,
    },
    /// How it stands with what is being written.
    Status {
        /// How.
        state: AnswerState,
        /// Nothing more comes of it.
        is_over: bool,
    },
}

/// What a person wants of a session of theirs, besides saying a line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SessionCommand {
    /// Another version of this line of the character's, or of the answer to this line of the person's; a first one
    /// where it has none.
    Regenerate(MessageId),
    /// More of this line of the character's.
    Continue(MessageId),
    /// This change of a line.
    Edit(MessageId, LineEdit),
    /// No more of what is being written; what was shown of it stays.
    Stop,
    /// A new session with the lines up to this one.
    Branch(MessageId),
}

/// What came of a [`SessionCommand`].
#[derive(Debug, Clone, PartialEq)]
pub enum CommandResult {
    /// This line of the person's is being answered.
    Answering(SessionLine),
    /// This line of the character's is being written anew, or further.
    Rewriting(SessionLine),
    /// The line is like this now.
    Changed(SessionLine),
    /// It is being stopped.
    Stopped,
    /// The new session.
    Branched(Session),
}

/// Somebody has joined.
pub struct JoinResult {
    /// Their place.
    pub seat: SessionSlot,
    /// The session.
    pub session: Session,
    /// Lines that they have missed, oldest first.
    pub missed: Vec<SessionLine>,
    /// What is new from then on. Ends with [`SessionUpdate::Gone`], or without it when they read too slowly.
    pub told: mpsc::Receiver<SessionUpdate>,
}

/// Why a wish is not granted.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ChatError {
    /// There is no such character to talk with.
    #[error("there is no character '{0}' here to talk with")]
    UnknownCharacter(String),
    /// With whom they talk is gone, or not for them any more.
    #[error("the character is gone: what was said can be read, but not gone on with")]
    CharacterLeft,
    /// They have no such session with this character.
    #[error("you have no session {0} with this character")]
    UnknownSession(ConversationId),
    /// The session has no such line, or not any more.
    #[error("this session has no line {0}")]
    UnknownLine(MessageId),
    /// That can't be done with this line; as a sentence.
    #[error("{0}")]
    Impossible(&'static str),
    /// Their account was deleted; a token may outlive it by some minutes.
    #[error("your account is gone")]
    NoAccount,
    /// A guest has said all that guests may.
    #[error("guests have only a few lines: make an account to go on, and this talk comes along")]
    GuestLinesSpent,
    /// That is not for guests.
    #[error("this is not for guests: make an account, and your talks come along")]
    AccountRequired,
    /// Too many at the same time; as a sentence.
    #[error("{0}")]
    Full(&'static str),
    /// So much was said that nothing more is taken for a while.
    #[error("too many messages: go on in {} s", .0.as_secs().max(1))]
    TooFast(Duration),
    /// A port failed.
    #[error(transparent)]
    Port(#[from] PortError),
}

/// Where people talk with characters.
#[async_trait]
pub trait Chat: Send + Sync {
    /// Joins a session, which is active from then on.
    ///
    /// # Errors
    /// [`ChatError`].
    async fn join(&self, join: JoinRequest) -> Result<JoinResult, ChatError>;

    /// Says a line. When it returns the line is on disk and will be answered, and everybody in the
    /// session is told. The same `id` again is the same line.
    ///
    /// # Errors
    /// [`ChatError`]; after a retryable one of a port the line may have been said: say it again
    /// with its id.
    async fn say(
        &self,
        seat: SessionSlot,
        visitor: &Visitor,
        id: MessageId,
        text: String,
    ) -> Result<SessionLine, ChatError>;

    /// Carries out a command, and tells everybody in the session. What a character is asked for is on disk when it
    /// returns. `id` is new, and becomes that of what the command makes.
    ///
    /// # Errors
    /// [`ChatError`].
    async fn command(
        &self,
        visitor: &Visitor,
        session: ConversationId,
        id: Uuid,
        command: SessionCommand,
    ) -> Result<CommandResult, ChatError>;

    /// Counts a line that somebody says outside of any session.
    ///
    /// # Errors
    /// [`ChatError::TooFast`].
    async fn count_line(&self, account: Uuid) -> Result<(), ChatError>;

    /// Leaves. The session is closed when nobody else is in it.
    async fn leave(&self, seat: SessionSlot);

    /// Leaves for a moment, as between two requests: the session is closed when its lease ends.
    async fn step_out(&self, seat: SessionSlot);

    /// Gets to know characters that were made elsewhere a moment ago.
    async fn look_for_newcomers(&self);

    /// Deletes a session of theirs with everything said in it; who is in it is shown out. False where
    /// they have none of this id.
    ///
    /// # Errors
    /// A port failed.
    async fn delete(&self, account: Uuid, session: ConversationId) -> PortResult<bool>;

    /// Deletes everything that this account said and was told. Who is in one of its sessions is shown
    /// out.
    ///
    /// # Errors
    /// A port failed.
    async fn delete_all(&self, account: Uuid) -> PortResult<u32>;
}

/// News of a session, on their way to whoever holds its connections.
#[derive(Debug, Clone, PartialEq)]
pub enum SessionPush {
    /// A line was added.
    Line(ConversationId, SessionLine),
    /// A piece of the line that answers this one was found.
    Piece(ConversationId, MessageId, String),
    /// Something else happened.
    Notice(ConversationId, SessionNotice),
    /// It was deleted.
    Gone(ConversationId),
}

/// Carries news to processes.
#[async_trait]
pub trait Courier: Send + Sync {
    /// Hands news to a holder. At most once: who misses some finds the lines in the store.
    ///
    /// # Errors
    /// Retryable when the holder can't be reached; some of it may have been handed over.
    async fn hand(&self, to: &SessionHolder, news: Vec<SessionPush>) -> PortResult<()>;
}
