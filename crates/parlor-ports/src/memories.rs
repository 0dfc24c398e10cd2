//! What a character remembers of a person between sessions. Part of the store; deleted with the account.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::{ConversationId, Session, SessionLine, Slug};
use uuid::Uuid;

/// How many characters of a past line are read.
pub const PAST_CHARS_MAX: u32 = 2_000;

/// A person and a character.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Acquaintance {
    /// The person's account.
    pub owner: Uuid,
    pub world: Slug,
    pub character: Slug,
}

impl From<&Session> for Acquaintance {
    fn from(session: &Session) -> Self {
        Self {
            owner: session.owner,
            world: session.world.clone(),
            character: session.character.clone(),
        }
    }
}

/// The memory that is stored in addition to the lines themselves.
///
/// Deleting a session or taking back a line's text must empty `summary` and `pinned` and set `through` to `since` in
/// the same transaction; the summary is then rewritten from what is left.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PersonMemory {
    /// Notes that the person wrote, which replace everything remembered before.
    pub notes: String,
    /// When they wrote them; everything said until then is forgotten.
    pub since: DateTime<Utc>,
    /// A model's summary of the lines since then.
    pub summary: String,
    /// When the latest of those lines was said.
    pub through: DateTime<Utc>,
    /// The summary as pinned for one stretch of a session, so that its prompts all share a prefix.
    pub pinned: String,
    /// Which stretch that is.
    pub pinned_for: String,
    /// How many times it has been written; 0: never.
    pub revision: u32,
}

impl PersonMemory {
    /// The notes, followed by `summary`.
    pub fn with_notes(&self, summary: &str) -> String {
        format!("{}\n{summary}", self.notes).trim().to_owned()
    }
}

/// Stores memories. A change is on disk when its call returns.
#[async_trait]
pub trait Memories: Send + Sync {
    /// What all characters, or only the one in `with`, remember of a person.
    async fn memories(
        &self,
        owner: Uuid,
        with: Option<(&Slug, &Slug)>,
    ) -> PortResult<Vec<(Acquaintance, PersonMemory)>>;

    /// What one character remembers of a person; empty if nothing is stored.
    async fn memory(&self, of: &Acquaintance) -> PortResult<PersonMemory> {
        let with = Some((&of.world, &of.character));
        let found = self.memories(of.owner, with).await?.pop();
        Ok(found.map(|(_, memory)| memory).unwrap_or_default())
    }

    /// Stores a memory as the revision after its own. Returns false and does nothing if the stored revision differs
    /// from its own, or the account is gone. With `erase`, the replaced text is erased from the files.
    async fn keep_memory(
        &self,
        of: &Acquaintance,
        memory: &PersonMemory,
        erase: bool,
    ) -> PortResult<bool>;

    /// The latest `limit` lines said after `since` in all their sessions, oldest first. Deleted lines are left out;
    /// the others are truncated to [`PAST_CHARS_MAX`] characters and have no edit history.
    async fn past_lines(
        &self,
        of: &Acquaintance,
        since: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<(ConversationId, SessionLine)>>;
}
