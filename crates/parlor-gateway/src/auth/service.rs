//! Signs people up, in and out. Holds the private key, which only the process that does this has.

mod guests;

pub(crate) use guests::{forget_silent_guests, no_guests};

use super::networks::{KnownNetworks, digest};
use super::password::{Passwords, has_usual_length, objection};
use super::secret::GrantToken;
use super::submitted::Proxies;
use super::throttle::{SignInAttempt, Throttle};
use super::token::Signer;
use super::{
    Auth, Person, SignUp, device, invalid_token, new_account, refuse_if_suspended, signed_out,
};
use crate::ids::Ids;
use crate::limits::ROLES_MAX;
use crate::problem::Problem;
use axum::extract::FromRef;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use chrono::{DateTime, TimeDelta, Utc};
use parking_lot::Mutex;
use parlor_model::AccountId;
use parlor_model::account::{Account, NAME_RULE, Username, is_person_name};
use parlor_ports::accounts::{CreateResult, Grant, GrantKind, PasswordHash, RotateResult};
use parlor_ports::presence::RoleStatus;
use std::net::IpAddr;
use std::sync::Arc;

/// How long an access token is valid, unless its sign-in ends first.
pub const ACCESS_LIFE: TimeDelta = TimeDelta::minutes(15);
/// How long a sign-in lasts.
pub const GRANT_LIFE: TimeDelta = TimeDelta::days(30);
/// How often the public key is republished.
const PUBLISHED_FOR: TimeDelta = TimeDelta::hours(1);
/// Maximum length of a password to check, in bytes. Longer passwords were never accepted.
const PASSWORD_BYTES_MAX: usize = 4_096;

/// Signs people up, in and out. Cheap to clone.
#[derive(Clone)]
pub struct AuthService {
    pub(crate) auth: Auth,
    signer: Arc<Signer>,
    passwords: Arc<Passwords>,
    throttle: Throttle,
    networks: KnownNetworks,
    ids: Ids,
    proxies: Proxies,
    published_at: Arc<Mutex<Option<DateTime<Utc>>>>,
    /// Only this machine can reach the server.
    is_private: bool,
    pub(crate) sign_up: SignUp,
}

impl FromRef<AuthService> for Auth {
    fn from_ref(service: &AuthService) -> Self {
        service.auth.clone()
    }
}

impl FromRef<AuthService> for Proxies {
    fn from_ref(service: &AuthService) -> Self {
        service.proxies.clone()
    }
}

pub(crate) struct SignUpRequest {
    pub(crate) username: String,
    pub(crate) name: String,
    pub(crate) password: String,
    pub(crate) address: Option<IpAddr>,
    /// Empty if they have none.
    pub(crate) invitation: String,
    /// The request comes from the server's own machine, not through a proxy.
    pub(crate) is_here: bool,
    /// Their current guest account, if any.
    pub(crate) guest: Option<Account>,
}

pub(crate) struct Credentials {
    pub(crate) username: String,
    pub(crate) password: String,
    pub(crate) address: Option<IpAddr>,
}

/// The tokens that keep a program signed in.
pub(crate) struct TokenPair {
    pub(crate) access: String,
    pub(crate) refresh: GrantToken,
}

impl AuthService {
    pub fn new(auth: Auth, key: super::SigningKey, ids: Ids, proxies: Proxies) -> Self {
        Self {
            auth,
            signer: Arc::new(Signer::new(key, ACCESS_LIFE)),
            passwords: Arc::default(),
            throttle: Throttle::default(),
            networks: KnownNetworks::default(),
            ids,
            proxies,
            published_at: Arc::default(),
            is_private: false,
            sign_up: SignUp::Open,
        }
    }

    /// Sets whether the server listens only on its own machine, where somebody trying it out may use a weak
    /// password.
    #[must_use]
    pub fn on_own_machine(self, is_private: bool) -> Self {
        Self { is_private, ..self }
    }

    #[must_use]
    pub fn with_sign_up(self, sign_up: SignUp) -> Self {
        Self { sign_up, ..self }
    }

    /// Signs in somebody whom the operator's backend knows as `user`.
    pub(crate) async fn vouched_for(
        &self,
        user: &str,
        name: Option<&str>,
    ) -> Result<(Account, TokenPair), Problem> {
        let account = self.auth.backend_account(user, name).await?;
        let refresh = self
            .grant(account.id, GrantKind::Refresh, None, self.auth.clock.now())
            .await?;
        let tokens = self.tokens(&account, refresh).await?;
        Ok((account, tokens))
    }

    /// Creates an ordinary user account.
    pub(crate) async fn register(&self, request: SignUpRequest) -> Result<Account, Problem> {
        let password = request.password;
        let invitation = &request.invitation;
        self.sign_up.check(invitation)?;

        let username = Username::new(request.username)
            .map_err(|error| Problem::refused("invalid_username", error.to_string()))?;
        if username.is_guest() {
            let detail = "usernames of this form are for guests: choose another one";
            return Err(Problem::refused("invalid_username", detail));
        }
        let name = request.name.trim().to_owned();
        if !is_person_name(&name) {
            return Err(Problem::refused("invalid_name", NAME_RULE));
        }

        if let Some(why) = objection(&password, username.as_str()) {
            if !(request.is_here && has_usual_length(&password) && self.is_all_private().await?) {
                return Err(Problem::refused("weak_password", why));
            }
            tracing::warn!(
                why,
                "somebody signed up with a password that is refused as soon as other machines can reach this server"
            );
        }

        let now = self.auth.clock.now();
        // A caller on the server's own machine is its operator, and is not throttled.
        let address = request.address.filter(|address| !address.is_loopback());
        if let Some(wait) = address.and_then(|address| self.throttle.newcomer(address, now)) {
            return Err(too_many("too many sign-ups from your address", wait));
        }

        let hash = self.passwords.hash(password).await?;
        let account = match &request.guest {
            Some(guest) => Account {
                gossip: guest.gossip,
                ..new_account(guest.id, username, name, guest.created_at)
            },
            None => new_account(AccountId((self.ids)()), username, name, now),
        };
        let who = (&account, request.guest.is_some());
        let created = self.sign_up.create(&self.auth, who, &hash, invitation);
        match created.await? {
            CreateResult::Created => Ok(account),
            CreateResult::Taken => Err(Problem::conflict(
                "username_taken",
                "this username is taken: choose another one",
            )),
        }
    }

    /// True if other machines can reach neither this process nor any other that signs people in to the same accounts.
    async fn is_all_private(&self) -> Result<bool, Problem> {
        if !self.is_private {
            return Ok(false);
        }
        let now = self.auth.clock.now();
        let roles = self.auth.store.roles(ROLES_MAX).await?;
        let mut running = roles
            .iter()
            .filter(|role| matches!(role.status(now), RoleStatus::Up | RoleStatus::Late));
        Ok(!running.any(|role| role.report.admits_other_machines()))
    }

    /// Signs somebody in by password. A wrong password and an unknown account get the same response, with the same
    /// timing.
    pub(crate) async fn sign_in(
        &self,
        credentials: Credentials,
        kind: GrantKind,
        headers: &HeaderMap,
    ) -> Result<(Account, GrantToken), Problem> {
        let address = credentials.address;
        let (mut account, hash) = self.verify(credentials).await?;
        refuse_if_suspended(&account)?;

        let store = &self.auth.store;
        let now = self.auth.clock.now();
        let network = address.map(|address| digest(&account.username, address));
        let token = self
            .grant(account.id, kind, device::of(headers), now)
            .await?;

        // A password change ends only the sign-ins that exist at the time, and this one may have just missed it.
        let current = store.account_named(&account.username).await?;
        if current.is_none_or(|(_, current)| current != hash) {
            store.revoke_grant(token.id()).await?;
            return Err(wrong_credentials());
        }

        store.signed_in(account.id, network.as_ref(), now).await?;
        self.networks.forget(&account.username);
        tracing::info!(account = %account.id, "somebody signed in");
        account.last_login_at = Some(now);
        Ok((account, token))
    }

    /// Verifies credentials, and returns the account and the hash they were checked against.
    async fn verify(&self, credentials: Credentials) -> Result<(Account, PasswordHash), Problem> {
        let name = credentials.username;
        let address = credentials.address;
        let username = Username::new(name.as_str()).ok();
        let store = &*self.auth.store;
        let is_known = match (&username, address) {
            (Some(username), Some(address)) => self.networks.has(store, username, address).await?,
            _ => false,
        };
        let attempt = SignInAttempt::new(&name, address, is_known);
        self.throttled(&attempt)?;

        let found = match &username {
            Some(username) => store.account_named(username).await?,
            None => None,
        };
        let hash = found.as_ref().map(|(_, hash)| hash.clone());
        let mut password = credentials.password;
        if password.len() > PASSWORD_BYTES_MAX {
            password.clear();
        }

        // Check the throttle again at the front of the queue, so that parallel guesses can't bypass it.
        let turn = || self.throttled(&attempt);
        let fits = self.passwords.check(password, hash, turn).await?;
        if let Some(found) = found.filter(|_| fits) {
            self.throttle.succeeded(&attempt);
            return Ok(found);
        }
        self.throttle.failed(&attempt, self.auth.clock.now());
        Err(wrong_credentials())
    }

    fn throttled(&self, attempt: &SignInAttempt) -> Result<(), Problem> {
        match self.throttle.wait(attempt, self.auth.clock.now()) {
            Some(wait) => Err(too_many("too many failed attempts", wait)),
            None => Ok(()),
        }
    }

    /// Confirms that a signed-in person knows their password. Guesses are throttled just like sign-ins.
    pub(crate) async fn confirm(
        &self,
        person: &Person,
        password: String,
        address: Option<IpAddr>,
    ) -> Result<(), Problem> {
        let credentials = Credentials {
            username: person.username.to_string(),
            password,
            address,
        };
        match self.verify(credentials).await {
            Ok((account, _)) if account.id == person.account => Ok(()),
            // The account was deleted, and somebody else now has the username.
            Ok(_) => Err(signed_out()),
            Err(problem) if problem.status() == StatusCode::UNAUTHORIZED => {
                let detail = "this is not your password";
                Err(Problem::forbidden("wrong_password", detail))
            }
            Err(problem) => Err(problem),
        }
    }

    /// Sets a new password for somebody who has confirmed the old one, and ends all their other sign-ins.
    pub(crate) async fn change_password(
        &self,
        person: &Person,
        new: String,
    ) -> Result<(), Problem> {
        if let Some(why) = objection(&new, person.username.as_str()) {
            return Err(Problem::refused("weak_password", why));
        }

        let hash = self.passwords.hash(new).await?;
        let store = &self.auth.store;
        let keep = Some(person.sign_in);
        if !store.set_password(person.account, &hash, keep).await? {
            return Err(signed_out());
        }
        self.auth.ended.look().await;
        Ok(())
    }

    /// Stores a sign-in, and returns the token for its owner.
    async fn grant(
        &self,
        account: AccountId,
        kind: GrantKind,
        device: Option<String>,
        now: DateTime<Utc>,
    ) -> Result<GrantToken, Problem> {
        let token = GrantToken::random((self.ids)()).ok_or_else(Problem::internal)?;
        let grant = Grant {
            id: token.id(),
            account,
            kind,
            created_at: now,
            expires_at: now + GRANT_LIFE,
            device,
        };
        if self.auth.store.grant(&grant, &token.digest(), now).await? {
            Ok(token)
        } else {
            // The account was just deleted or suspended.
            Err(invalid_token(false))
        }
    }

    /// Issues the tokens for a signed-in person's program, after making sure that their key is published.
    pub(crate) async fn tokens(
        &self,
        account: &Account,
        refresh: GrantToken,
    ) -> Result<TokenPair, Problem> {
        self.publish().await?;
        let now = self.auth.clock.now();
        let access = self.signer.sign(account, refresh.id(), (self.ids)(), now);
        Ok(TokenPair { access, refresh })
    }

    /// Exchanges a refresh token for new tokens, invalidating the old one.
    pub(crate) async fn refreshed(&self, token: &str) -> Result<TokenPair, Problem> {
        let old = GrantToken::parse(token).ok_or_else(wrong_refresh)?;
        let new = GrantToken::random(old.id()).ok_or_else(Problem::internal)?;
        let now = self.auth.clock.now();
        let shown = old.digest();
        let next = new.digest();
        let store = &self.auth.store;

        match store.rotate(old.id(), &shown, &next, now).await? {
            RotateResult::Rotated(account) => self.tokens(&account, new).await,
            RotateResult::Reused(account) => {
                tracing::warn!(%account, "a refresh token was reused: its sign-in is ended");
                self.auth.ended.look().await;
                Err(wrong_refresh())
            }
            RotateResult::Unknown => Err(wrong_refresh()),
        }
    }

    /// Publishes the public key, unless that was done recently.
    pub async fn publish(&self) -> Result<(), Problem> {
        let now = self.auth.clock.now();
        let is_known = (*self.published_at.lock()).is_some_and(|at| now - at < PUBLISHED_FOR);
        if !is_known {
            let key = self.signer.public();
            self.auth.store.publish_key(key, now).await?;
            *self.published_at.lock() = Some(now);
        }
        Ok(())
    }

    /// Ends an access token's sign-in, if it has not ended yet.
    pub(crate) async fn end_of(&self, token: &str) -> Result<(), Problem> {
        let read = self.auth.read(token).await?;
        self.auth.store.revoke_grant(read.person.sign_in).await?;
        self.auth.ended.look().await;
        Ok(())
    }

    /// Ends the sign-in of a refresh token or cookie, if the token is valid.
    pub(crate) async fn end(&self, token: &GrantToken) -> Result<(), Problem> {
        let now = self.auth.clock.now();
        let store = &self.auth.store;
        if let Some((grant, digest, _)) = store.granted(token.id(), now).await?
            && digest.matches(&token.digest())
        {
            store.revoke_grant(grant.id).await?;
            self.auth.ended.look().await;
        }
        Ok(())
    }
}

fn too_many(why: &str, wait: TimeDelta) -> Problem {
    let seconds = wait.num_seconds().max(0) + 1;
    let detail = format!("{why}: wait {seconds} s");
    Problem::new(StatusCode::TOO_MANY_REQUESTS, "too_many_tries", detail)
        .with_header(header::RETRY_AFTER, HeaderValue::from(seconds))
}

fn wrong_credentials() -> Problem {
    invalid_grant("wrong_credentials", "username or password is wrong")
}

fn wrong_refresh() -> Problem {
    let detail = "the refresh token was used already, has expired or is invalid: sign in again";
    invalid_grant("invalid_refresh_token", detail)
}

/// A refusal that also names the error as OAuth clients expect it.
fn invalid_grant(code: &'static str, detail: &str) -> Problem {
    super::person::unauthorized(code, detail, "Bearer").with("error", "invalid_grant")
}
