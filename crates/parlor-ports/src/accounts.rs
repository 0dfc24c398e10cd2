//! The account port: the people who sign in, what keeps them signed in, and what they can spend.
//!
//! **Signed in.** A *grant* is one sign-in: either by a program, which gets short-lived access tokens and renews
//! them with a refresh token that changes each time ([`AccountStore::rotate`]), or by a browser, whose cookie stays
//! the same. A grant stores a digest of its secret, never the secret. A caller that presents an already rotated
//! secret has either stolen it or been robbed, so the grant ends for both parties.
//!
//! **Signed out.** An access token is verified without the store, so verifiers follow the list of ended grants
//! ([`AccountStore::ended_grants`]) and reject tokens from those grants.
//!
//! **Signing keys.** A token issuer publishes the public half of its key, and verifiers read it here. The private
//! half is never in the store. A key is made for a *generation*, and only those of the current one are trusted. So a new
//! generation revokes all keys, also those of servers that are not running ([`AccountStore::revoke_signing_keys`]).
//!
//! **A person's other data** is kept by other ports of the same store; [`AccountStore::delete_account`] deletes all
//! of it.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_macros::delegable;
use parlor_model::AccountId;
use parlor_model::people::account::{Account, AccountRole, Username};
use std::fmt;
use uuid::Uuid;

pub use crate::keys::KeyDigest;

/// Maximum number of accounts in one list.
pub const ACCOUNTS_MAX: u32 = 1_000;
/// Maximum number of grants per account at a time; the oldest are ended.
pub const GRANTS_MAX: u32 = 100;
/// How many of a person's most recent sign-in networks are remembered.
pub const NETWORKS_MAX: u32 = 20;
/// Minimum time that a grant stays in the list of ended grants. No access token lives longer.
pub const ENDED_GRANT_RETENTION: TimeDelta = TimeDelta::hours(1);
/// A key that has not been republished for this long is forgotten.
pub const KEY_SILENCE_MAX: TimeDelta = TimeDelta::days(1);
/// Maximum number of public keys read; the most recently published are returned.
pub const PUBLIC_KEYS_MAX: u32 = 100;

/// An account's password hash, in the PHC string format. Hidden from `Debug` output.
#[derive(Clone, PartialEq, Eq)]
pub struct PasswordHash(pub String);

impl fmt::Debug for PasswordHash {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("PasswordHash(..)")
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CreateResult {
    Created,
    /// The username is taken, ignoring case. Nothing changed.
    Taken,
}

impl CreateResult {
    pub fn created_if(is_new: bool) -> Self {
        if is_new { Self::Created } else { Self::Taken }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GrantKind {
    /// A refresh token, which changes each time it is used.
    Refresh,
    /// A browser's cookie, which does not change.
    Cookie,
}

/// One sign-in.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Grant {
    /// Random.
    pub id: Uuid,
    pub account: AccountId,
    pub kind: GrantKind,
    pub created_at: DateTime<Utc>,
    pub expires_at: DateTime<Utc>,
    /// A description of the client (`Firefox on Linux`); `None` if none was given.
    pub device: Option<String>,
}

/// Which of an account's grants to end.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GrantFilter {
    One(Uuid),
    /// All but this one.
    Others(Uuid),
}

/// A page of the list of ended grants.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct EndedGrants {
    pub ids: Vec<Uuid>,
    /// The cursor for the next page.
    pub next: u64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RotateResult {
    /// The new secret is in force; holds the current account.
    Rotated(Box<Account>),
    /// There is no such grant, or it has expired or ended.
    Unknown,
    /// The secret is not the current one, so this account's grant has just been ended.
    Reused(AccountId),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PaymentResult {
    /// The payment was made; holds the new balance.
    Paid(u64),
    /// It was already made under the same key; holds the current balance.
    Duplicate(u64),
    /// The balance is only this many coins. Nothing changed.
    TooFewCoins(u64),
    /// There is no such account.
    NoAccount,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Payment {
    /// Unique within an account.
    pub key: String,
    /// Coins added, or deducted if negative.
    pub coins: i64,
    pub made_at: DateTime<Utc>,
}

/// The public half of a signing key (Ed25519).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PublicKey(pub [u8; 32]);

/// Stores accounts. A change is on disk when its call returns.
#[async_trait]
#[delegable]
pub trait AccountStore: Send + Sync {
    /// Creates an account. Of concurrent calls with the same username, one succeeds.
    async fn create_account(
        &self,
        account: &Account,
        password: &PasswordHash,
    ) -> PortResult<CreateResult>;

    /// The account with this username (ignoring case), and its password hash.
    async fn account_named(
        &self,
        username: &Username,
    ) -> PortResult<Option<(Account, PasswordHash)>>;

    async fn account(&self, id: AccountId) -> PortResult<Option<Account>>;

    /// Up to `limit` accounts after `after`, ordered by folded username.
    async fn accounts(&self, after: Option<&Username>, limit: u32) -> PortResult<Vec<Account>>;

    /// Records a sign-in: its time, unless a later one is stored, and the digest of its network, of which the latest
    /// [`NETWORKS_MAX`] are remembered. An unknown account is not an error.
    async fn signed_in(
        &self,
        id: AccountId,
        network: Option<&KeyDigest>,
        now: DateTime<Utc>,
    ) -> PortResult<()>;

    /// The networks from which this username has signed in, as passed to [`AccountStore::signed_in`]. Empty for an
    /// unknown username.
    async fn networks(&self, username: &Username) -> PortResult<Vec<KeyDigest>>;

    /// Sets a person's display name. Returns false if there is no such account.
    async fn set_name(&self, id: AccountId, name: &str) -> PortResult<bool>;

    /// Sets a name that comes from another source, unless [`Self::set_name`] has set one. Returns whether it was set.
    async fn suggest_name(&self, id: AccountId, name: &str) -> PortResult<bool>;

    /// Sets whether what a person says may be passed on as gossip. Returns false if there is no such account.
    async fn set_gossip(&self, id: AccountId, gossip: bool) -> PortResult<bool>;

    /// Sets a person's role. Returns false if there is no such account.
    async fn set_role(&self, id: AccountId, role: AccountRole) -> PortResult<bool>;

    /// Sets a new password and ends all of the account's grants except `keep`. Returns false if there is no such
    /// account.
    async fn set_password(
        &self,
        id: AccountId,
        password: &PasswordHash,
        keep: Option<Uuid>,
    ) -> PortResult<bool>;

    /// Suspends an account and ends all its grants, or lifts its suspension if `since` is `None`. Returns false if there
    /// is no such account.
    async fn set_suspended(&self, id: AccountId, since: Option<DateTime<Utc>>) -> PortResult<bool>;

    /// Deletes an account and everything that belongs to it in any port, in one transaction: the lines of its
    /// sessions, its companions and what they said. Returns false if there was no such account.
    async fn delete_account(&self, id: AccountId) -> PortResult<bool>;

    /// Adds (`coins` above 0) or deducts coins, once per `key` of the account. Never overdraws, even under
    /// concurrent calls.
    ///
    /// # Errors
    /// Retryable if the store is unavailable; the payment may still have been made, and retrying is harmless.
    async fn pay(
        &self,
        id: AccountId,
        coins: i64,
        key: &str,
        now: DateTime<Utc>,
    ) -> PortResult<PaymentResult>;

    /// Up to `limit` payments of an account, the newest first.
    async fn payments(&self, id: AccountId, limit: u32) -> PortResult<Vec<Payment>>;

    /// Stores a grant, and deletes the account's expired grants and the oldest ones over the limit. Returns false
    /// and changes nothing if there is no such account, or if it is suspended.
    async fn grant(
        &self,
        grant: &Grant,
        secret: &KeyDigest,
        now: DateTime<Utc>,
    ) -> PortResult<bool>;

    /// Extends a grant to at least `until`, even if it has expired. Returns false if there is no such grant.
    async fn extend_grant(&self, id: Uuid, until: DateTime<Utc>) -> PortResult<bool>;

    /// Changes the secret of a refresh grant from `old` to `new`. Of concurrent calls with the same old secret, one
    /// gets `Rotated` and the next `Reused`.
    async fn rotate(
        &self,
        id: Uuid,
        old: &KeyDigest,
        new: &KeyDigest,
        now: DateTime<Utc>,
    ) -> PortResult<RotateResult>;

    /// The grant with this id unless it has expired at `now`, with the digest of its secret and its current account.
    async fn granted(
        &self,
        id: Uuid,
        now: DateTime<Utc>,
    ) -> PortResult<Option<(Grant, KeyDigest, Account)>>;

    /// Up to [`GRANTS_MAX`] of an account's grants, newest first, including expired ones.
    async fn grants(&self, id: AccountId) -> PortResult<Vec<Grant>>;

    /// Ends a grant. An unknown grant is not an error.
    async fn revoke_grant(&self, id: Uuid) -> PortResult<()>;

    /// Ends one of this account's grants, or all but one. Returns how many were ended.
    async fn revoke_grants(&self, id: AccountId, which: GrantFilter) -> PortResult<u64>;

    /// The grants that have ended, in any way and in any process, since the call that returned `after`; with 0, all
    /// that ended in the last [`ENDED_GRANT_RETENTION`]. Some may be repeated, but none is missed.
    async fn ended_grants(&self, after: u64) -> PortResult<EndedGrants>;

    /// Publishes or republishes a key; keys not published for [`KEY_SILENCE_MAX`] are forgotten.
    async fn publish_key(
        &self,
        key: PublicKey,
        generation: u64,
        now: DateTime<Utc>,
    ) -> PortResult<()>;

    /// The published keys of the current generation, most recent first, at most [`PUBLIC_KEYS_MAX`].
    async fn public_keys(&self) -> PortResult<Vec<PublicKey>>;

    /// Forgets all published keys but this one. Whoever still signs with one of them publishes it again.
    async fn forget_keys_except(&self, kept: Option<PublicKey>) -> PortResult<()>;

    /// The current generation of keys, which is 0 until they are revoked for the first time.
    async fn key_generation(&self) -> PortResult<u64>;

    /// Begins a new generation of keys. Its number is taken from `now`, so that none comes up again after a restore.
    async fn revoke_signing_keys(&self, now: DateTime<Utc>) -> PortResult<()>;
}
