//! The addresses of the issuers through which people have signed in. Part of the store.
//!
//! An account's id is derived from its issuer's address, so a new address must be linked to the old one.

use crate::error::PortResult;
use async_trait::async_trait;
use parlor_macros::delegable;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct KnownIssuer {
    /// The address, without a trailing slash.
    pub url: String,
    /// The address whose tokens now give access to this issuer's accounts.
    pub moved_to: Option<String>,
}

#[async_trait]
#[delegable]
pub trait IssuerStore: Send + Sync {
    /// Ordered by URL.
    async fn issuers(&self) -> PortResult<Vec<KnownIssuer>>;

    /// Does nothing if the address is known.
    async fn add_issuer(&self, url: &str) -> PortResult<()>;

    /// Gives the tokens of `to` access to the accounts of `from`, and to those of the addresses that were linked to
    /// `from`.
    async fn relink_issuer(&self, from: &str, to: &str) -> PortResult<()>;

    /// Forgets an address and its link, but deletes no account. Returns false if it is unknown.
    async fn forget_issuer(&self, url: &str) -> PortResult<bool>;
}
