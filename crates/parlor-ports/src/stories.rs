//! Summaries of the lines of a talk that no longer fit into its prompts. Part of the store.

use crate::error::PortResult;
use async_trait::async_trait;
use parlor_macros::delegable;
use parlor_model::ConversationId;
use uuid::Uuid;

/// How many summaries of one talk are kept. After an edit, the story is summarized again from the latest one that ends
/// before that line.
pub const STORY_SUMMARIES_KEPT: u32 = 64;

/// Identifies the summary of a talk up to some line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StoryPoint {
    pub talk: ConversationId,
    /// The digest of all the lines that it is written from.
    pub digest: Uuid,
    /// The digest of the same lines without their texts.
    pub outline: Uuid,
    /// The order of the last of them.
    pub through: u32,
}

/// A finished summary.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredSummary {
    /// The order of the last line that it covers.
    pub through: u32,
    pub text: String,
    /// True if it was stored by [`StoryStore::correct_story`].
    pub is_corrected: bool,
}

/// A summary is deleted with its talk, and when a line up to its end is deleted, or changed by anything but
/// [`parlor_model::LineEdit::Amend`].
#[async_trait]
#[delegable]
pub trait StoryStore: Send + Sync {
    /// The finished summaries of these talks, in any order.
    async fn story_points(&self, talks: &[ConversationId]) -> PortResult<Vec<StoryPoint>>;

    async fn story_summary(&self, point: StoryPoint) -> PortResult<Option<String>>;

    /// All finished summaries of a talk, the shortest reach first.
    async fn story_summaries(&self, talk: ConversationId) -> PortResult<Vec<StoredSummary>>;

    /// Records that summaries up to `goal` are about to be written.
    async fn begin_story(&self, goal: StoryPoint) -> PortResult<()>;

    /// Stores a summary on the way to `goal`. Returns false and stores nothing if a line up to the goal has changed
    /// since [`Self::begin_story`], because the text may have words that were taken back.
    async fn keep_story(&self, goal: StoryPoint, point: StoryPoint, text: &str)
    -> PortResult<bool>;

    /// Stores a person's own text for a summary, and deletes the later summaries, which were written from the old one.
    async fn correct_story(&self, point: StoryPoint, text: &str) -> PortResult<()>;
}
