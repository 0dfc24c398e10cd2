//! Authentication: who the caller is.
//!
//! A program sends an access token (`Authorization: Bearer ..`): a short-lived JWT, signed with Ed25519 and verified
//! with the public key alone, so that only the process that signs people in holds the private key. A browser sends a
//! cookie that no script can read and, to change anything, a CSRF token that only a page of this server knows. An
//! operator's own users send a token from their [`Issuer`].
//!
//! A route that needs a signed-in caller takes a [`Person`] (or an `Option<Person>`, or an [`Admin`]):
//!
//! ```text
//! async fn mine(person: Person, State(app): State<AppState>) -> Result<Json<..>, Problem> {
//!     app.store.things_of(person.account)
//! ```
//!
//! Invariants: anything that belongs to somebody else is reported as missing (404); an error never says which part of
//! a token was wrong; a secret has no `Display`.

mod api_key;
mod crypto;
mod device;
mod ended;
mod foreign;
mod issuer;
pub mod issuer_addresses;
mod jwk;
mod jwt;
mod key;
pub(crate) mod last_use;
mod memory;
mod networks;
mod password;
mod person;
mod secret;
mod service;
mod sign_up;
mod submitted;
mod throttle;
mod token;

pub use foreign::is_account_of;
pub use issuer::{Issuer, IssuerOptions};
pub use jwt::TokenError;
pub use key::SigningKey;
pub use password::{PASSWORD_CHARS_MAX, PASSWORD_CHARS_MIN, Passwords, objection};
pub use person::{Admin, COOKIE, CSRF_HEADER, Person};
pub use secret::GrantToken;
pub use service::{ACCESS_LIFE, AuthService, GRANT_LIFE};
pub use sign_up::SignUp;
pub use submitted::Proxies;
pub use token::{AUDIENCE, ISSUER, Signer, VerifiedToken, Verifier, key_set};

pub(crate) use api_key::invalid_key;
pub(crate) use ended::{SignInEnd, SignInWatch};
pub(crate) use person::{NamedPerson, PresentedCredential, bearer, sign_in_required};
pub(crate) use service::{Credentials, SignUpRequest, TokenPair, forget_silent_guests, no_guests};
pub(crate) use submitted::{ClientAddress, FormOrJson};

use crate::problem::Problem;
use chrono::{DateTime, Utc};
use ended::EndedSignIns;
use issuer_addresses::KnownIssuers;
use last_use::RecentUses;
use parking_lot::Mutex;
use parlor_model::account::{Account, AccountRole, Username};
use parlor_model::{AccountId, Clock};
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use std::sync::Arc;
use std::time::{Duration, Instant};
use uuid::Uuid;

/// The minimum interval between store lookups for unknown keys.
const KEY_FETCH_INTERVAL: Duration = Duration::from_secs(1);
/// How long known keys are cached.
const KEYS_CACHED_FOR: Duration = Duration::from_secs(600);

/// Authenticates callers. Cheap to clone; clones share their caches of keys and of ended sign-ins.
#[derive(Clone)]
pub struct Auth {
    pub(crate) store: Arc<dyn Store>,
    pub(crate) clock: Arc<dyn Clock>,
    pub(crate) ended: Arc<EndedSignIns>,
    recent_uses: Arc<RecentUses>,
    issuer: Option<Issuer>,
    known_issuers: Arc<KnownIssuers>,
    /// The public keys, and when they were read.
    keys: Arc<Mutex<Option<(Instant, Verifier)>>>,
    last_fetch: Arc<tokio::sync::Mutex<Option<KeyFetch>>>,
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
    pub(crate) fn with_clock(&self, clock: Arc<dyn Clock>) -> Self {
        Self {
            clock,
            ..self.clone()
        }
    }

    /// The person that an access token belongs to.
    ///
    /// # Errors
    /// 401 `invalid_token`; 503 if its key is not known yet and the store is unavailable.
    pub async fn person(&self, token: &str) -> Result<Person, Problem> {
        self.checked(token).await.map(|checked| checked.person)
    }

    /// Verifies an access token, and that its sign-in has not ended.
    pub async fn checked(&self, token: &str) -> Result<VerifiedToken, Problem> {
        let checked = self.read(token).await?;
        self.refuse_if_ended(checked.person.sign_in).await?;
        Ok(checked)
    }

    /// Watches for the end of a person's sign-in, or of the token that they presented, until the result is dropped.
    pub(crate) fn watch(&self, person: &Person) -> SignInWatch {
        let left = (person.expires_at - self.clock.now()).to_std();
        self.ended.watch(person.sign_in, left.unwrap_or_default())
    }

    /// Rechecks with the store that a person is still signed in, before an irreversible action.
    pub(crate) async fn is_still(&self, person: &Person) -> Result<(), Problem> {
        self.ended.look().await;
        self.refuse_if_ended(person.sign_in).await
    }

    async fn refuse_if_ended(&self, sign_in: Uuid) -> Result<(), Problem> {
        if self.ended.has(sign_in).await? {
            return Err(signed_out());
        }
        Ok(())
    }

    /// Verifies an access token without checking whether its sign-in has ended.
    pub(crate) async fn read(&self, token: &str) -> Result<VerifiedToken, Problem> {
        if let Some(issuer) = &self.issuer
            && let Some(claims) = issuer.read(token, self.clock.now()).await?
        {
            return self.admit(claims).await;
        }

        let check = || self.verifier().read(token, self.clock.now());
        let mut checked = check();
        if checked == Err(TokenError::UnknownKey) {
            self.read_keys(|| check() != Err(TokenError::UnknownKey))
                .await?;
            checked = check();
        }
        checked.map_err(|error| invalid_token(error == TokenError::Expired))
    }

    /// A verifier with the currently known keys.
    fn verifier(&self) -> Verifier {
        match &*self.keys.lock() {
            Some((at, verifier)) if at.elapsed() <= KEYS_CACHED_FOR => verifier.clone(),
            _ => Verifier::default(),
        }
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
        let outcome = self.store.public_keys().await.map(|keys| {
            *self.keys.lock() = Some((Instant::now(), Verifier::of(&keys)));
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
        gossip: true,
    }
}

/// Tells a suspended person why they can't sign in. Call it only after they have proved who they are.
fn refuse_if_suspended(account: &Account) -> Result<(), Problem> {
    if account.suspended_at.is_none() {
        return Ok(());
    }
    Err(Problem::forbidden(
        "account_suspended",
        "this account is suspended: ask the person who runs this server",
    ))
}

/// The error for a token whose sign-in has ended.
pub(crate) fn signed_out() -> Problem {
    refused_token("you are signed out: sign in again")
}

/// The error for an invalid token. Expiry is reported separately, so that a client knows to renew.
pub(crate) fn invalid_token(is_expired: bool) -> Problem {
    refused_token(if is_expired {
        "the access token has expired: renew it, or sign in again"
    } else {
        "the access token was not issued by this server: sign in again"
    })
}

fn refused_token(detail: &str) -> Problem {
    person::unauthorized("invalid_token", detail, "Bearer error=\"invalid_token\"")
}
