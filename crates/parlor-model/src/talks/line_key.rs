//! How memory refers to a line.

use crate::id::{ConversationId, MessageId};
use crate::talks::talk::TalkLine;
use chrono::{DateTime, Utc};
use uuid::Uuid;

/// Identifies a line together with its copies in branches.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, serde::Serialize, serde::Deserialize)]
pub struct LineKey(pub Uuid);

impl LineKey {
    /// Clients choose ids, so it takes the id and the time together to identify a line.
    pub fn of(id: MessageId, at: DateTime<Utc>) -> Self {
        let time = u128::from(at.timestamp_micros().cast_unsigned());
        Self(Uuid::from_u128(id.0.as_u128() ^ time))
    }

    /// A key that identifies a line only for as long as its text is unchanged, and until it is restored.
    pub fn of_wording(line: &TalkLine) -> Self {
        let key = Uuid::new_v5(&Self::of(line.id, line.at).0, line.text.as_bytes());
        Self(Uuid::from_u128(
            key.as_u128() ^ u128::from(line.changes.restorations),
        ))
    }

    /// Like [`Self::of_wording`], for a mark that applies only to recall.
    pub fn of_recalled_wording(line: &TalkLine) -> Self {
        Self(Uuid::new_v5(&Self::of_wording(line).0, b"recall"))
    }

    /// The key of a mark that lifts the mark with this key in one talk.
    #[must_use]
    pub fn lifted_in(self, talk: ConversationId) -> Self {
        Self(Uuid::new_v5(&self.0, talk.0.as_bytes()))
    }

    /// The id of the line that has this key and was said at `at`.
    pub fn line_id(self, at: DateTime<Utc>) -> MessageId {
        // XOR is its own inverse, so mixing the time in again restores the id.
        MessageId(Self::of(MessageId(self.0), at).0)
    }
}

/// The line that another line answers or passes on. Whatever hides this line also hides the other.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LineOrigin {
    pub key: LineKey,
    pub at: DateTime<Utc>,
}

impl LineOrigin {
    pub fn of(line: &TalkLine) -> Self {
        Self {
            key: LineKey::of(line.id, line.at),
            at: line.at,
        }
    }
}
