//! Recaps, which summarize the lines of a talk that no longer fit into its prompts. Part of the store.

use crate::error::PortResult;
use async_trait::async_trait;
use parlor_macros::delegable;
use parlor_model::ConversationId;
use uuid::Uuid;

/// How many recaps of one talk are kept. After an edit, the story is summarized again from the latest one that ends
/// before that line.
pub const RECAPS_KEPT: u32 = 64;

/// Identifies the recap of a talk up to some line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RecapPoint {
    pub talk: ConversationId,
    /// The digest of all the lines that it is written from.
    pub digest: Uuid,
    /// The digest of the same lines without their texts.
    pub outline: Uuid,
    /// The order of the last of them.
    pub through: u32,
}

/// A finished recap.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredRecap {
    /// The order of the last line that it covers.
    pub through: u32,
    pub text: String,
    /// True if it was stored by [`RecapStore::correct_recap`].
    pub is_corrected: bool,
}

/// A recap is deleted with its talk, and when a line up to its end is deleted, or changed by anything but
/// [`parlor_model::LineEdit::Amend`].
#[async_trait]
#[delegable]
pub trait RecapStore: Send + Sync {
    /// The finished recaps of these talks, in any order.
    async fn recap_points(&self, talks: &[ConversationId]) -> PortResult<Vec<RecapPoint>>;

    async fn recap_text(&self, point: RecapPoint) -> PortResult<Option<String>>;

    /// All finished recaps of a talk, the shortest reach first.
    async fn recaps(&self, talk: ConversationId) -> PortResult<Vec<StoredRecap>>;

    /// Records that recaps up to `goal` are about to be written.
    async fn begin_recap(&self, goal: RecapPoint) -> PortResult<()>;

    /// Stores a recap on the way to `goal`. Returns false and stores nothing if a line up to the goal has changed
    /// since [`Self::begin_recap`], because the text may have words that were taken back.
    async fn save_recap(&self, goal: RecapPoint, point: RecapPoint, text: &str)
    -> PortResult<bool>;

    /// Stores a person's own text for a recap, and deletes the later recaps, which were written from the old one.
    async fn correct_recap(&self, point: RecapPoint, text: &str) -> PortResult<()>;
}
