//! People's accounts: signing up, in and out, changing an account and deleting it. Nothing here serves HTTP.
//!
//! [`Auth`] tells who somebody is, and [`Accounts`] signs people up and in. An access token is a short-lived JWT, signed
//! with Ed25519 and verified with the public key alone, so that only the process that has [`Accounts`] holds the private
//! key. An operator's own users bring a token from their [`Issuer`]. A secret has no `Display`.

mod api_key;
mod crypto;
mod device;
mod ended;
mod error;
mod foreign;
mod issuer;
pub mod issuer_addresses;
mod jwk;
mod jwt;
mod key;
mod last_use;
mod memory;
mod networks;
mod password;
mod person;
mod secret;
mod service;
mod sign_up;
mod signing;
mod throttle;
mod token;

pub use ended::{SignInEnd, SignInWatch};
pub use error::{AccountError, invalid_token, signed_out};
pub use foreign::is_account_of;
pub use issuer::{Issuer, IssuerOptions};
pub use jwt::TokenError;
pub use key::SigningKey;
pub use password::{PASSWORD_CHARS_MAX, PASSWORD_CHARS_MIN, Passwords, objection};
pub use person::{AccountEdit, SignedInPerson, TokenRights};
pub use secret::{GrantToken, is_same};
pub use service::{
    Accounts, Credentials, GRANT_LIFE, SignUpRequest, TokenPair, forget_silent_guests,
};
pub use sign_up::SignUp;
pub use signing::ACCESS_LIFE;
pub use throttle::network;
pub use token::{AUDIENCE, ISSUER, Signer, VerifiedToken, Verifier, key_set};

use chrono::{DateTime, Utc};
use ended::{EndedSignIns, is_revoked};
use issuer_addresses::KnownIssuers;
use last_use::RecentUses;
use parking_lot::Mutex;
use parlor_model::people::account::{Account, AccountRole, Username};
use parlor_model::{AccountId, Clock};
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use std::sync::Arc;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// The minimum interval between store lookups for unknown keys.
const KEY_FETCH_INTERVAL: Duration = Duration::from_secs(1);
/// How long known keys are cached, unless they are revoked.
const KEYS_CACHED_FOR: Duration = Duration::from_secs(600);

/// Authenticates callers. Cheap to clone; clones share their caches of keys and of ended sign-ins.
#[derive(Clone)]
pub struct Auth {
    pub store: Arc<dyn Store>,
    pub clock: Arc<dyn Clock>,
    ended: Arc<EndedSignIns>,
    recent_uses: Arc<RecentUses>,
    issuer: Option<Issuer>,
    known_issuers: Arc<KnownIssuers>,
    keys: Arc<Mutex<Option<CachedKeys>>>,
    last_fetch: Arc<tokio::sync::Mutex<Option<KeyFetch>>>,
}

struct CachedKeys {
    verifier: Verifier,
    read_at: Instant,
    /// The generation that was known when they were read.
    generation: u64,
}

/// When keys were last requested from the store, and the outcome.
type KeyFetch = (Instant, PortResult<()>);

impl Auth {
    /// Reads accounts and public keys from this store.
    pub fn new(store: Arc<dyn Store>, clock: Arc<dyn Clock>) -> Self {
        Self {
            ended: Arc::new(EndedSignIns::new(store.clone())),
            store,
            clock,
            recent_uses: Arc::default(),
            issuer: None,
            known_issuers: Arc::default(),
            keys: Arc::default(),
            last_fetch: Arc::default(),
        }
    }

    /// Also accepts this issuer's tokens.
    #[must_use]
    pub fn with_issuer(self, issuer: Option<Issuer>) -> Self {
        Self { issuer, ..self }
    }

    #[must_use]
    pub fn with_clock(&self, clock: Arc<dyn Clock>) -> Self {
        Self {
            clock,
            ..self.clone()
        }
    }

    /// Verifies an access token, and that its sign-in has not ended.
    pub async fn verify_token(&self, token: &str) -> Result<VerifiedToken, AccountError> {
        let verified = self.verify_ignoring_sign_out(token).await?;
        self.refuse_if_ended(verified.person.sign_in).await?;
        Ok(verified)
    }

    /// Watches for the end of a person's sign-in, or of the token that they presented, until the result is dropped.
    pub fn watch(&self, person: &SignedInPerson) -> SignInWatch {
        let valid_for = (person.expires_at - self.clock.now()).to_std();
        self.ended.watch(person, valid_for.unwrap_or_default())
    }

    /// Rechecks with the store that a person is still signed in, before an irreversible action.
    pub async fn check_still_signed_in(&self, person: &SignedInPerson) -> Result<(), AccountError> {
        self.ended.refresh_now().await;
        if is_revoked(person.key_generation, self.ended.key_generation()) {
            return Err(error::expired_token());
        }
        self.refuse_if_ended(person.sign_in).await
    }

    async fn refuse_if_ended(&self, sign_in: Uuid) -> Result<(), AccountError> {
        if self.ended.has(sign_in).await? {
            return Err(signed_out());
        }
        Ok(())
    }

    /// Verifies an access token without checking whether its sign-in has ended.
    async fn verify_ignoring_sign_out(&self, token: &str) -> Result<VerifiedToken, AccountError> {
        if let Some(issuer) = &self.issuer
            && let Some(claims) = issuer.read(token, self.clock.now()).await?
        {
            return self.admit(claims).await;
        }

        self.ended.refresh().await?;
        let generation = self.ended.key_generation();
        // An unknown key may have been published since the keys were read, so they are read again.
        let check = || self.verifier().read(token, self.clock.now());
        let mut verification = check();
        if verification == Err(TokenError::UnknownKey) {
            self.read_keys(|| check() != Err(TokenError::UnknownKey))
                .await?;
            verification = check();
        }

        let mut verified = verification.map_err(|why| match why {
            TokenError::Expired => error::expired_token(),
            _ => invalid_token(),
        })?;
        verified.person.key_generation = Some(generation);
        Ok(verified)
    }

    /// A verifier with the cached keys. It has no keys if the cache is too old or of another generation.
    fn verifier(&self) -> Verifier {
        let generation = self.ended.key_generation();
        self.keys
            .lock()
            .as_ref()
            .filter(|keys| keys.generation == generation)
            .filter(|keys| keys.read_at.elapsed() <= KEYS_CACHED_FOR)
            .map(|keys| keys.verifier.clone())
            .unwrap_or_default()
    }

    /// Reloads the keys, unless another caller's read has made the wanted key known or began after this call. A caller
    /// that comes soon after a read waits for the next one, because its key may have been published in between.
    async fn read_keys(&self, is_key_known: impl Fn() -> bool) -> PortResult<()> {
        let asked_at = Instant::now();
        let mut last_fetch = self.last_fetch.lock().await;
        if is_key_known() {
            return Ok(());
        }
        if let Some((began_at, outcome)) = &*last_fetch {
            if *began_at > asked_at {
                return outcome.clone();
            }
            tokio::time::sleep(KEY_FETCH_INTERVAL.saturating_sub(began_at.elapsed())).await;
        }

        let began_at = Instant::now();
        let generation = self.ended.key_generation();
        let outcome = self.store.public_keys().await.map(|keys| {
            *self.keys.lock() = Some(CachedKeys {
                verifier: Verifier::of(&keys),
                read_at: Instant::now(),
                generation,
            });
        });
        *last_fetch = Some((began_at, outcome.clone()));
        outcome
    }
}

/// An ordinary account that has never signed in.
fn new_account(id: AccountId, username: Username, name: String, at: DateTime<Utc>) -> Account {
    Account {
        id,
        username,
        name,
        role: AccountRole::User,
        coins: 0,
        created_at: at,
        last_login_at: None,
        suspended_at: None,
        allows_gossip: true,
    }
}

/// Tells a suspended person why they can't sign in. Call it only after they have proved who they are.
fn refuse_if_suspended(account: &Account) -> Result<(), AccountError> {
    if account.suspended_at.is_none() {
        return Ok(());
    }
    Err(AccountError::Suspended)
}
