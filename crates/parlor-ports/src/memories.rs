//! What a character remembers of a person between sessions. Part of the store; deleted with the account.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::talks::talk::{RoomCharacter, SeatNumber, Talk, TalkLine, TalkOptions};
use parlor_model::{ConversationId, Session, Slug};
use uuid::Uuid;

/// A person and a character.
#[derive(Debug, Clone, PartialEq, Eq, Hash)]
pub struct Acquaintance {
    /// The person's account.
    pub owner: Uuid,
    pub world: Slug,
    pub character: Slug,
}

impl Acquaintance {
    /// Each person who is or was in a talk, with each of its characters.
    pub fn all_in(talk: &Talk) -> Vec<Self> {
        let mut acquaintances = Vec::new();
        for owner in talk.members.iter().filter_map(|member| member.account) {
            let characters = talk
                .members
                .iter()
                .filter_map(|other| other.character.as_ref());
            acquaintances.extend(characters.map(|character| Self {
                owner,
                world: talk.world.clone(),
                character: character.slug.clone(),
            }));
        }
        acquaintances
    }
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
/// Deleting a talk or changing a line that it covers must empty `summary` and `pinned` and set `through` to `since` in
/// the same transaction; the summary is then rewritten from what is left.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PersonMemory {
    /// Notes that the person wrote, which replace everything remembered before.
    pub notes: String,
    /// Nothing that was said until then is recalled or summarized, but a talk keeps its own latest lines. This is how
    /// formats before 37 stored that a character was told to forget everything.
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

    /// Empties the summary, so that it is rewritten from the lines.
    pub fn void_summary(&mut self) {
        self.summary.clear();
        self.pinned.clear();
        self.pinned_for.clear();
        self.through = self.since;
    }
}

/// Selects the lines of a room that a character draws on.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeardLineFilter {
    pub room: ConversationId,
    /// The character's seat, which is in the audience of every line.
    pub character: SeatNumber,
    /// Seats that are in the audience too, unless the line is gossip.
    pub listeners: Vec<SeatNumber>,
    /// Gossip is left out unless it originates from one of these people.
    pub gossip_about: Vec<Uuid>,
    /// Only lines with a smaller order than this.
    pub before: u32,
    pub lines_max: u32,
    /// No older line is read once the texts have this many bytes.
    pub bytes_max: u32,
}

/// What becomes of the text that a write replaces.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReplacedText {
    /// It may stay in the store's files until its space is reused.
    Overwrite,
    /// It is also erased from the store's files.
    Erase,
}

/// Stores memories. A change is on disk when its call returns.
#[async_trait]
#[delegable]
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

    /// Stores `memory` as revision `memory.revision + 1`. Returns false and does nothing if the stored revision is no
    /// longer `memory.revision`, or if the account is gone.
    async fn save_memory(
        &self,
        of: &Acquaintance,
        memory: &PersonMemory,
        replaced: ReplacedText,
    ) -> PortResult<bool>;

    /// Empties the character's summary of the person, also one that is being written, so that it is written anew.
    async fn void_summary(&self, of: &Acquaintance) -> PortResult<()>;

    /// The [`PersonMemory::since`] of each of `people` whom the character has a memory of, in any order.
    async fn forgotten_until(
        &self,
        world: &Slug,
        character: &Slug,
        people: &[Uuid],
    ) -> PortResult<Vec<(Uuid, DateTime<Utc>)>>;

    /// The rooms in which the person has a seat and the character is or was a member, most recently active first,
    /// each with its revision.
    async fn shared_rooms(
        &self,
        of: &Acquaintance,
        limit: u32,
    ) -> PortResult<Vec<(ConversationId, u32)>>;

    /// The options, without the greeting's text, of the person's chats with the character that are separate, or in which
    /// they have or had a persona. In any order.
    async fn chat_options(
        &self,
        of: &Acquaintance,
    ) -> PortResult<Vec<(ConversationId, TalkOptions)>>;

    /// The name of a person's time zone: the one that they set, or else that of one of their check-ins.
    async fn zone(&self, person: Uuid) -> PortResult<Option<String>>;

    /// Sets a person's time zone, or clears it with `None`. Does nothing if the account is gone.
    async fn set_zone(&self, person: Uuid, zone: Option<&str>) -> PortResult<()>;

    /// The author's note for those of a person's talks that have none.
    async fn default_note(&self, person: Uuid) -> PortResult<Option<String>>;

    /// Sets a person's default note, or removes it if it is empty. Does nothing if the account is gone.
    async fn set_default_note(&self, person: Uuid, note: &str) -> PortResult<()>;

    /// The characters of all rooms of which a person is or was a member, each once and with its world. In any order.
    async fn room_characters(&self, person: Uuid) -> PortResult<Vec<(Slug, RoomCharacter)>>;

    /// The latest lines of a room that match, oldest first, without their other versions.
    async fn heard_lines(&self, filter: &HeardLineFilter) -> PortResult<Vec<TalkLine>>;
}
