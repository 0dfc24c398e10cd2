//! Invitations to sign up. Part of the store, which keeps a digest of each code and never the code.

use crate::error::PortResult;
use crate::keys::KeyDigest;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use sha2::{Digest, Sha256};

/// The digest that a store keeps of a code, ignoring case and surrounding whitespace.
pub fn digest(code: &str) -> KeyDigest {
    KeyDigest(Sha256::digest(code.trim().to_ascii_lowercase()).into())
}

/// Stores invitations. A change is on disk when its call returns.
#[async_trait]
#[delegable]
pub trait Invitations: Send + Sync {
    async fn add_invitation(&self, code: &KeyDigest, expires_at: DateTime<Utc>) -> PortResult<()>;

    /// Uses up an invitation and returns its expiry time, which may have passed. Of concurrent callers, only one
    /// gets it.
    async fn take_invitation(&self, code: &KeyDigest) -> PortResult<Option<DateTime<Utc>>>;
}
