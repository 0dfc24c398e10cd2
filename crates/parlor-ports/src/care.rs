//! The stretch of care that each person is in ([`parlor_model::care`]). Part of the store.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::ConversationId;
use parlor_model::care::CareStretch;
use uuid::Uuid;

/// Among how many of a talk's latest lines the beginning of a sentence is looked for.
pub const SENTENCE_LINES_MAX: u32 = 8;

/// What a person's next line follows.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CareContext {
    /// It may have run out.
    pub stretch: Option<CareStretch>,
    /// What they said among the talk's latest [`SENTENCE_LINES_MAX`] lines, newest first.
    pub earlier: Vec<String>,
}

#[async_trait]
#[delegable]
pub trait CareStretches: Send + Sync {
    /// One query, since every line of a person waits for it. `talk` is a room, or a chat of theirs.
    async fn care_context(&self, account: Uuid, talk: ConversationId) -> PortResult<CareContext>;

    /// Replaces or ends a person's stretch, on disk when it returns, and removes everybody's that ran out before `now`.
    async fn keep_stretch(
        &self,
        account: Uuid,
        stretch: Option<&CareStretch>,
        now: DateTime<Utc>,
    ) -> PortResult<()>;
}
