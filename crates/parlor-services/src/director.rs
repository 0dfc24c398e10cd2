//! What people may ask of a world: the commands behind the HTTP API. Roles implement it, the
//! gateway calls it.

use async_trait::async_trait;
use parlor_model::conversations::pace::Pace;
use parlor_model::conversations::quarrel::Quarrel;
use parlor_model::{Conversation, ConversationId, Move, RunId, Slug};
use parlor_ports::error::PortError;
use uuid::Uuid;

/// A request to start a conversation. Omitted values are drawn by the world's dice.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StartRequest {
    /// Who begins: slug or display name.
    pub from: Option<String>,
    pub to: Option<String>,
    pub topic: Option<String>,
    /// The first line, said by `from`.
    pub message: Option<String>,
    /// True if it must not use a language model.
    pub is_scripted: bool,
    /// True if a visitor has written the topic or the first line.
    pub is_of_visitor: bool,
    /// The account whose budget pays for its lines, and for the gossip that comes of it.
    pub payer: Option<Uuid>,
    /// An idempotency key from which the ids are derived: the same key starts only one conversation. Random if the
    /// caller has none.
    pub key: Uuid,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StartResult {
    /// The conversation, as it was opened.
    pub conversation: Conversation,
    /// Display name of the first speaker.
    pub from: String,
    /// Display name of the other one.
    pub with: String,
}

/// A request to move characters from where they are to another place.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ManualMove {
    /// Who: slugs or display names.
    pub who: Vec<String>,
    /// To where: slug or display name.
    pub to: String,
    /// The key from which the move's id is derived.
    pub key: Uuid,
}

/// Why a command was not carried out.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum DirectorError {
    #[error("there is no world '{0}' on this server")]
    UnknownWorld(String),
    #[error("there is no character '{name}' in '{world}'; its cast: {cast}")]
    UnknownCharacter {
        name: String,
        world: Slug,
        /// Slugs of the cast.
        cast: String,
    },
    /// The request can't be carried out as it is.
    #[error("{0}")]
    Refused(String),
    #[error("there is no place '{name}' in '{world}'; its places: {places}")]
    UnknownPlace {
        name: String,
        world: Slug,
        /// Slugs of the places.
        places: String,
    },
    /// The characters are not where they need to be.
    #[error("{0}")]
    NotTogether(String),
    #[error("there is no conversation {0}")]
    UnknownConversation(ConversationId),
    #[error(transparent)]
    Port(#[from] PortError),
}

/// Commands to running worlds.
#[async_trait]
pub trait Director: Send + Sync {
    /// Opens a conversation and cues its first speaker. Once it returns, the start is on disk and survives any
    /// crash. Repeating a `key` returns the same conversation and starts nothing.
    async fn start(
        &self,
        world: &Slug,
        request: StartRequest,
    ) -> Result<StartResult, DirectorError>;

    /// Closes a conversation: a line that is on its way is delivered, nothing more is said.
    /// Closing a closed one changes nothing.
    ///
    /// # Errors
    /// [`DirectorError::UnknownConversation`], or a port failed.
    async fn close(&self, id: ConversationId) -> Result<Conversation, DirectorError>;

    /// Pauses a world (nothing is said; what is on its way waits) or resumes it. Idempotent.
    ///
    /// # Errors
    /// [`DirectorError::UnknownWorld`], or a port failed.
    async fn set_paused(&self, world: &Slug, is_paused: bool) -> Result<(), DirectorError>;

    /// Sets the pause between lines, for the lines to come, in all processes. Idempotent.
    ///
    /// # Errors
    /// [`DirectorError::UnknownWorld`], or a port failed.
    async fn set_pace(&self, world: &Slug, pace: Pace) -> Result<(), DirectorError>;

    /// The world's default pause between lines; `None` for an unknown world.
    fn own_pace(&self, world: &Slug) -> Option<Pace>;

    /// Begins a run of a world's travel: everybody is at home, and groups set out. Moves still under way from an
    /// earlier run never arrive. Once it returns, the run is on disk. Repeating a `key` returns the same run and
    /// begins nothing.
    ///
    /// # Errors
    /// [`DirectorError::Refused`] if the world has no travel.
    async fn begin_run(&self, world: &Slug, _key: Uuid) -> Result<RunId, DirectorError> {
        Err(nobody_travels(world))
    }

    /// Begins a run in which everybody stays at home.
    ///
    /// # Errors
    /// As [`Director::begin_run`].
    async fn send_home(&self, world: &Slug, _key: Uuid) -> Result<RunId, DirectorError> {
        Err(nobody_travels(world))
    }

    /// Manually sends characters from one place to another, where they arrive and stay. Repeating a `key` returns
    /// the same move.
    ///
    /// # Errors
    /// [`DirectorError::UnknownCharacter`], [`DirectorError::UnknownPlace`]; [`DirectorError::NotTogether`] if they
    /// are not all at one place, or are currently travelling.
    async fn send_by_hand(
        &self,
        world: &Slug,
        _request: ManualMove,
    ) -> Result<Move, DirectorError> {
        Err(nobody_travels(world))
    }

    /// The latest quarrel of each pair of characters, the most recent first. Empty in a world without grudges.
    ///
    /// # Errors
    /// [`DirectorError::UnknownWorld`], or a port failed.
    async fn quarrels(&self, _world: &Slug) -> Result<Vec<Quarrel>, DirectorError> {
        Ok(Vec::new())
    }

    /// Checks now who has joined or left a world's cast, ahead of the next regular check.
    async fn look_for_newcomers(&self, _world: &Slug) {}

    /// False if no cast changes while the server runs: a recording has the cast of the world's file.
    fn casts_change(&self) -> bool {
        true
    }
}

fn nobody_travels(world: &Slug) -> DirectorError {
    DirectorError::Refused(format!(
        "nobody travels in '{world}': its file has no [mechanics.travel]"
    ))
}
