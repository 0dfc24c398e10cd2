//! The notebook: individual things that a character remembers of a person, and the person's changes to them.

use crate::error::PortResult;
use crate::memories::Acquaintance;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::talks::memory_source::MemorySource;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_model::{ConversationId, LineKey, MessageId, Slug};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// For how many of a talk's answers the store keeps the list of recalled lines.
pub const RECALLS_KEPT: u32 = 100;

/// What one character remembers of a person: from all the talks that recall each other, or from one that recalls no other.
#[derive(Debug, Clone)]
pub struct Notebook {
    pub acquaintance: Acquaintance,
    /// The talk whose own notebook this is. `None` for the common one.
    pub story: Option<Talk>,
}

impl From<Acquaintance> for Notebook {
    fn from(acquaintance: Acquaintance) -> Self {
        Self {
            acquaintance,
            story: None,
        }
    }
}

impl Notebook {
    pub fn story_id(&self) -> Option<ConversationId> {
        self.story.as_ref().map(|story| story.id)
    }

    /// True if nothing in it reaches the common notebook. What is said in a blank talk does.
    pub fn is_apart(&self) -> bool {
        self.story
            .as_ref()
            .is_some_and(|story| story.state.options.is_separate)
    }
}

/// A person's change to one notebook entry. It never holds a line's text.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NotebookMark {
    /// The line's key, or a new key for an entry that the person added.
    pub key: LineKey,
    /// Where the line was said, or the talk to whose own notebook the person added the entry. `None` for what they
    /// added to the common notebook, and for a withheld answer.
    pub talk: Option<ConversationId>,
    pub at: DateTime<Utc>,
    /// The person's own words.
    pub text: Option<String>,
    /// The line is no longer recalled: it is deleted from the notebook, or `text` takes its place.
    pub hides_line: bool,
    pub is_pinned: bool,
    /// True if `talk` is kept apart, so that the mark is no part of the common notebook.
    #[serde(default)]
    pub is_apart: bool,
}

impl NotebookMark {
    /// Makes the character forget all that was said up to `at`: in one talk, or in those of the common notebook. The key
    /// is the talk's id, or nil.
    pub fn clearing(talk: Option<ConversationId>, at: DateTime<Utc>) -> Self {
        Self {
            key: LineKey(talk.map_or(Uuid::nil(), |talk| talk.0)),
            talk,
            at,
            text: None,
            hides_line: false,
            is_pinned: false,
            is_apart: false,
        }
    }

    pub fn is_clearing(&self) -> bool {
        !self.hides_line && !self.is_pinned && self.text.is_none()
    }

    /// True if it belongs to the own notebook of `story`, or to the common one if that is `None`.
    pub fn is_in_notebook(&self, story: Option<ConversationId>) -> bool {
        match story {
            Some(_) => self.talk == story,
            None => !self.is_apart,
        }
    }

    /// Keeps an answer out of prompts, because it drew on a line that was taken back. A new version of the answer is not
    /// affected. The notebook doesn't show such a mark.
    pub fn withholding(answer: &TalkLine) -> Self {
        Self {
            key: LineKey::of_wording(answer),
            talk: None,
            at: answer.at,
            text: None,
            hides_line: true,
            is_pinned: false,
            is_apart: false,
        }
    }

    /// Like [`Self::withholding`], but the answer stays in the history of its own talk.
    pub fn withholding_from_recall(answer: &TalkLine) -> Self {
        Self {
            key: LineKey::of_recalled_wording(answer),
            ..Self::withholding(answer)
        }
    }

    pub fn is_withholding(&self) -> bool {
        self.hides_line && self.talk.is_none() && self.text.is_none()
    }

    /// The entry that the person wrote, if the mark has a text.
    pub fn as_entry(&self) -> Option<NotebookEntry> {
        Some(NotebookEntry {
            key: self.key,
            text: self.text.clone()?,
            source: MemorySource::Notebook,
            at: self.at,
            talk: self.talk.filter(|_| self.hides_line),
            is_pinned: self.is_pinned,
            is_by_person: true,
            is_editable: true,
        })
    }
}

/// The lines that a character recalled for an answer, best first.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AnswerRecall {
    /// The person who asked, and the character who answered.
    pub acquaintance: Acquaintance,
    pub keys: Vec<LineKey>,
}

impl AnswerRecall {
    /// The keys as they are stored.
    pub fn packed_keys(&self) -> Vec<u8> {
        self.keys
            .iter()
            .flat_map(|key| key.0.into_bytes())
            .collect()
    }

    pub fn unpack(acquaintance: Acquaintance, keys: &[u8]) -> Self {
        let keys = keys
            .as_chunks()
            .0
            .iter()
            .map(|key| LineKey(Uuid::from_bytes(*key)))
            .collect();
        Self { acquaintance, keys }
    }
}

/// Part of the store. Everything here is deleted with the account, and is on disk when its call returns.
#[async_trait]
#[delegable]
pub trait Notebooks: Send + Sync {
    /// The marks that these people have made in their notebooks with a character, oldest first for each.
    async fn notebook_marks(
        &self,
        world: &Slug,
        character: &Slug,
        people: &[Uuid],
    ) -> PortResult<Vec<(Uuid, NotebookMark)>>;

    /// The marks in a person's notebooks with a character, oldest first.
    async fn marks_of(&self, of: &Acquaintance) -> PortResult<Vec<NotebookMark>> {
        let marks = self
            .notebook_marks(&of.world, &of.character, &[of.owner])
            .await?;
        Ok(marks.into_iter().map(|(_, mark)| mark).collect())
    }

    /// Stores the marks in `keep` and deletes those in `remove`, in one transaction, and erases the text that they
    /// had. If one in `keep` hides a line, the summary is voided as for a line that is taken back.
    async fn change_notebook(
        &self,
        of: &Acquaintance,
        keep: &[NotebookMark],
        remove: &[LineKey],
    ) -> PortResult<()>;

    /// Replaces what was kept for this answer, and drops all but the talk's latest [`RECALLS_KEPT`]. They are deleted
    /// with the talk.
    async fn save_recall(
        &self,
        talk: ConversationId,
        answer: MessageId,
        at: DateTime<Utc>,
        recall: &AnswerRecall,
    ) -> PortResult<()>;

    async fn answer_recall(
        &self,
        talk: ConversationId,
        answer: MessageId,
    ) -> PortResult<Option<AnswerRecall>>;
}

/// One thing that is remembered, as a person sees it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NotebookEntry {
    pub key: LineKey,
    pub text: String,
    pub source: MemorySource,
    pub at: DateTime<Utc>,
    /// Where it was said; `None` for what the person added.
    pub talk: Option<ConversationId>,
    pub is_pinned: bool,
    /// True if the person said or wrote it.
    pub is_by_person: bool,
    /// False if it was not said by, to or about the person, who therefore may not change it.
    pub is_editable: bool,
}

/// Which entries are wanted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NotebookQuery {
    /// What the person has written or pinned, followed by what they have said about themselves, best first.
    Overview,
    /// The entries that are recalled for these words, best first.
    Search(String),
    /// The entries with these keys that are still remembered, in this order.
    Keys(Vec<LineKey>),
}
