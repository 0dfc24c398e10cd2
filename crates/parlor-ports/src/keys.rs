//! The key port: who may enter worlds that are not open to everybody.
//!
//! A key is `pk-1a2b3c4d-` followed by 64 more hexadecimal digits. The part before the second dash is its *prefix*,
//! by which it is listed and revoked; the rest is a 256-bit secret. A store keeps the prefix and a digest, never the
//! key.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_macros::delegable;
use parlor_model::Slug;
use sha2::{Digest, Sha256};
use std::fmt::{self, Write};
use std::hint::black_box;

/// What every key begins with.
pub const KEY_TAG: &str = "pk-";
/// Number of random bytes in a key: first the prefix's, then the secret's.
pub const KEY_BYTES: usize = PREFIX_BYTES + SECRET_BYTES;
/// The granularity with which a key's last use is recorded.
pub const USE_RECORDING_INTERVAL: TimeDelta = TimeDelta::minutes(1);
/// Maximum number of keys in a list.
pub const KEYS_MAX: u32 = 10_000;
/// Longest name of a key, in characters.
pub const KEY_NAME_CHARS_MAX: usize = 100;

const PREFIX_BYTES: usize = 4;
const SECRET_BYTES: usize = 32;
/// Length of a prefix in characters, including `pk-`.
const PREFIX_CHARS: usize = KEY_TAG.len() + 2 * PREFIX_BYTES;
const KEY_CHARS: usize = PREFIX_CHARS + 1 + 2 * SECRET_BYTES;

/// A full key, as its owner holds it. Cannot be printed or compared by accident.
#[derive(Clone)]
pub struct ApiKey(String);

impl ApiKey {
    /// Builds a key from these bytes, which must come from the system's source of randomness.
    pub fn of_random(bytes: [u8; KEY_BYTES]) -> Self {
        let mut text = KEY_TAG.to_owned();
        for (index, byte) in bytes.iter().enumerate() {
            if index == PREFIX_BYTES {
                text.push('-');
            }
            // Writing to a `String` can't fail.
            let _ = write!(text, "{byte:02x}");
        }
        Self(text)
    }

    /// Parses a key; `None` if the text is malformed.
    pub fn parse(text: &str) -> Option<Self> {
        let (prefix, secret) = text.strip_prefix(KEY_TAG)?.split_once('-')?;
        let is_well_formed = text.len() == KEY_CHARS
            && prefix.len() == 2 * PREFIX_BYTES
            && prefix
                .bytes()
                .chain(secret.bytes())
                .all(|c| c.is_ascii_digit() || (b'a'..=b'f').contains(&c));
        is_well_formed.then(|| Self(text.to_owned()))
    }

    /// The prefix by which it is listed and revoked.
    pub fn prefix(&self) -> &str {
        &self.0[..PREFIX_CHARS]
    }

    /// The digest that a store keeps.
    pub fn digest(&self) -> KeyDigest {
        KeyDigest(Sha256::digest(self.0.as_bytes()).into())
    }

    /// The full key, to be shown once.
    pub fn reveal(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for ApiKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ApiKey({}-..)", self.prefix())
    }
}

/// SHA-256 of a key. Nothing slower is needed: there are 256 bits to guess.
#[derive(Clone, Copy)]
pub struct KeyDigest(pub [u8; 32]);

impl KeyDigest {
    /// Compares two digests in constant time.
    pub fn matches(&self, other: &Self) -> bool {
        // `black_box` keeps the compiler from stopping at the first difference.
        let differing = self
            .0
            .iter()
            .zip(other.0)
            .fold(0, |sum, (a, b)| black_box(sum | (a ^ b)));
        black_box(differing) == 0
    }
}

impl fmt::Debug for KeyDigest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("KeyDigest(..)")
    }
}

/// What is known of a key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KeyRecord {
    pub prefix: String,
    /// The name that its creator gave it; may be empty.
    pub name: String,
    /// The worlds that it opens; empty: all.
    pub worlds: Vec<Slug>,
    /// True if its holder may sign people in: it is the key of an app's backend.
    pub can_sign_people_in: bool,
    pub created_at: DateTime<Utc>,
    pub expires_at: Option<DateTime<Utc>>,
    pub revoked_at: Option<DateTime<Utc>>,
    /// Roughly when it was last used, to within [`USE_RECORDING_INTERVAL`].
    pub last_used_at: Option<DateTime<Utc>>,
}

impl KeyRecord {
    /// True if it is neither revoked nor expired at `now`.
    pub fn is_valid_at(&self, now: DateTime<Utc>) -> bool {
        self.revoked_at.is_none() && self.expires_at.is_none_or(|at| now < at)
    }

    /// True when it is for this world.
    pub fn opens_world(&self, world: &Slug) -> bool {
        self.worlds.is_empty() || self.worlds.contains(world)
    }

    /// True if its use at `now` should be recorded.
    pub fn should_record_use(&self, now: DateTime<Utc>) -> bool {
        self.last_used_at
            .is_none_or(|at| now - at >= USE_RECORDING_INTERVAL)
    }
}

#[async_trait]
#[delegable]
pub trait ApiKeys: Send + Sync {
    /// Stores a key. Returns false and does nothing if one with this prefix exists. The key is on disk when this
    /// returns true.
    async fn add_key(&self, record: &KeyRecord, digest: &KeyDigest) -> PortResult<bool>;

    /// The key with this prefix, valid or not, and its digest. Sees every change that has already returned in any
    /// process.
    async fn key(&self, prefix: &str) -> PortResult<Option<(KeyRecord, KeyDigest)>>;

    /// Up to `limit` keys, newest first, then by prefix.
    async fn keys(&self, limit: u32) -> PortResult<Vec<KeyRecord>>;

    /// Revokes a key permanently. Returns false if there is none with this prefix. Repeating the call keeps the
    /// first revocation time.
    async fn revoke_key(&self, prefix: &str, now: DateTime<Utc>) -> PortResult<bool>;

    /// Records when a key was last used, unless a later time is stored. An unknown prefix is not an error.
    async fn use_key(&self, prefix: &str, now: DateTime<Utc>) -> PortResult<()>;
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(byte: u8) -> ApiKey {
        ApiKey::of_random([byte; KEY_BYTES])
    }

    #[test]
    fn a_generated_key_is_parsed_and_malformed_keys_are_rejected() {
        let text = key(0xa7).reveal().to_owned();
        assert_eq!(ApiKey::parse(&text).unwrap().prefix(), "pk-a7a7a7a7");
        for wrong in ["", "pk-", "pk-a7a7a7a7", "sk-a7a7a7a7-00", &text[1..]] {
            assert!(ApiKey::parse(wrong).is_none(), "{wrong}");
        }
        for wrong in [
            text.to_uppercase(),
            format!("{text}0"),
            text.replace('7', "é"),
        ] {
            assert!(ApiKey::parse(&wrong).is_none(), "{wrong}");
        }
    }

    #[test]
    fn digests_match_only_for_the_same_key_and_debug_output_hides_secrets() {
        assert!(key(1).digest().matches(&key(1).digest()));
        assert!(!key(1).digest().matches(&key(2).digest()));
        let shown = format!("{:?} {:?}", key(0xa7), key(0xa7).digest());
        assert_eq!(shown, "ApiKey(pk-a7a7a7a7-..) KeyDigest(..)");
    }
}
