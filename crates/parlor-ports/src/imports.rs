//! Remembers what people have imported, so that an import can be repeated without adding anything twice.

use crate::PortResult;
use async_trait::async_trait;
use parlor_macros::delegable;
use uuid::Uuid;

/// Identifies a card, a chat or a persona by its content at the time of its import.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ImportDigest(pub Uuid);

impl ImportDigest {
    /// Begins the digest for one kind of content, such as "card".
    pub fn of(kind: &str) -> Self {
        Self(Uuid::nil()).and(kind)
    }

    #[must_use]
    pub fn and(self, part: impl AsRef<[u8]>) -> Self {
        Self(Uuid::new_v5(&self.0, part.as_ref()))
    }
}

#[async_trait]
#[delegable]
pub trait ImportRecords: Send + Sync {
    /// The id that was last recorded for this content. What it names may not exist, so the caller must look for it.
    async fn imported_as(&self, owner: Uuid, digest: ImportDigest) -> PortResult<Option<Uuid>>;

    /// Does nothing if the account is gone.
    async fn record_import(&self, owner: Uuid, digest: ImportDigest, id: Uuid) -> PortResult<()>;
}
