//! Signs people up, in and out. Holds the private key, which only the process that does this has.

mod guests;

pub use guests::forget_silent_guests;

use super::networks::{KnownNetworks, digest};
use super::password::{Passwords, has_usual_length, objection};
use super::secret::GrantToken;
use super::sign_up::SignUpAccount;
use super::signing::PublishedSigner;
use super::throttle::{SignInAttempt, Throttle};
use super::{
    Auth, SignUp, SignedInPerson, device, invalid_token, new_account, refuse_if_suspended,
    signed_out,
};
use crate::AccountError;
use crate::TokenRights;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::AccountId;
use parlor_model::id::Ids;
use parlor_model::people::account::{Account, Username, is_person_name};
use parlor_ports::PortResult;
use parlor_ports::accounts::{CreateResult, Grant, GrantKind, PasswordHash, RotateResult};
use parlor_ports::presence::{ROLES_MAX, RoleStatus};
use std::net::IpAddr;
use std::sync::Arc;
use uuid::Uuid;

/// How long a sign-in lasts.
pub const GRANT_LIFE: TimeDelta = TimeDelta::days(30);
/// Maximum length of a password to check, in bytes. Longer passwords were never accepted.
const PASSWORD_BYTES_MAX: usize = 4_096;

/// Signs people up, in and out. Cheap to clone.
#[derive(Clone)]
pub struct Accounts {
    pub auth: Auth,
    signer: Arc<PublishedSigner>,
    passwords: Arc<Passwords>,
    throttle: Throttle,
    networks: KnownNetworks,
    ids: Ids,
    /// Only this machine can reach the server.
    is_private: bool,
    pub sign_up: SignUp,
}

pub struct SignUpRequest {
    pub username: String,
    /// If it is empty, they keep their name as a guest, or get none.
    pub name: String,
    pub password: String,
    pub address: Option<IpAddr>,
    /// Empty if they have none.
    pub invitation: String,
    /// The request comes from the server's own machine, not through a proxy.
    pub is_here: bool,
    /// The cookie that they have. If it is a guest's, that guest becomes the account.
    pub cookie: Option<GrantToken>,
}

pub struct Credentials {
    pub username: String,
    pub password: String,
    pub address: Option<IpAddr>,
}

/// The tokens that keep a program signed in.
pub struct TokenPair {
    pub access: String,
    pub refresh: GrantToken,
}

impl Accounts {
    pub fn new(auth: Auth, key: super::SigningKey, ids: Ids) -> Self {
        Self {
            auth,
            signer: Arc::new(PublishedSigner::new(key)),
            passwords: Arc::default(),
            throttle: Throttle::default(),
            networks: KnownNetworks::default(),
            ids,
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
    pub async fn vouched_for(
        &self,
        user: &str,
        name: Option<&str>,
        rights: TokenRights,
    ) -> Result<(Account, TokenPair), AccountError> {
        if name.is_some_and(|name| !is_person_name(name)) {
            return Err(AccountError::InvalidName);
        }
        let account = self.auth.backend_account(user, name).await?;
        let id = rights.sign_in_id((self.ids)());
        let refresh = self
            .grant(
                id,
                account.id,
                GrantKind::Refresh,
                None,
                self.auth.clock.now(),
            )
            .await?;
        let tokens = self.tokens(&account, refresh).await?;
        Ok((account, tokens))
    }

    /// Creates an ordinary user account. If the request has a guest's cookie, that guest becomes the account.
    pub async fn register(&self, request: SignUpRequest) -> Result<Account, AccountError> {
        let guest = self.guest_with(request.cookie.as_ref()).await?;
        let name = if request.name.is_empty() {
            guest
                .as_ref()
                .and_then(Account::chosen_name)
                .unwrap_or_else(|| request.username.clone())
        } else {
            request.name
        };

        let password = request.password;
        let invitation = &request.invitation;
        self.sign_up.check(invitation)?;

        let username = checked_username(request.username)?;
        let name = name.trim().to_owned();
        if !is_person_name(&name) {
            return Err(AccountError::InvalidName);
        }
        self.check_sign_up_password(&password, &username, request.is_here)
            .await?;

        let now = self.auth.clock.now();
        // A caller on the server's own machine is its operator, and is not throttled.
        let address = request.address.filter(|address| !address.is_loopback());
        if let Some(wait) = address.and_then(|address| self.throttle.admit_sign_up(address, now)) {
            return Err(too_many("too many sign-ups from your address", wait));
        }

        let hash = self.passwords.hash(password).await?;
        let account = match &guest {
            Some(guest) => Account {
                allows_gossip: guest.allows_gossip,
                ..new_account(guest.id, username, name, guest.created_at)
            },
            None => new_account(AccountId((self.ids)()), username, name, now),
        };
        let newcomer = if guest.is_some() {
            SignUpAccount::FormerGuest(&account)
        } else {
            SignUpAccount::New(&account)
        };
        let created = self
            .sign_up
            .create(&self.auth, newcomer, &hash, invitation)
            .await?;
        match created {
            CreateResult::Created => Ok(account),
            CreateResult::Taken => Err(AccountError::UsernameTaken),
        }
    }

    /// Refuses a weak password. One of the usual length is tolerated if the request `is_here`, on the server's own
    /// machine, and no other machine can reach these accounts.
    async fn check_sign_up_password(
        &self,
        password: &str,
        username: &Username,
        is_here: bool,
    ) -> Result<(), AccountError> {
        let Some(why) = objection(password, username.as_str()) else {
            return Ok(());
        };
        let may_be_weak = is_here && has_usual_length(password) && self.is_all_private().await?;
        if !may_be_weak {
            return Err(AccountError::WeakPassword(why));
        }
        tracing::warn!(
            why,
            "somebody signed up with a password that is refused as soon as other machines can reach this server"
        );
        Ok(())
    }

    /// True if other machines can reach neither this process nor any other that signs people in to the same accounts.
    async fn is_all_private(&self) -> Result<bool, AccountError> {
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
    pub async fn sign_in(
        &self,
        credentials: Credentials,
        kind: GrantKind,
        user_agent: Option<&str>,
    ) -> Result<(Account, GrantToken), AccountError> {
        let address = credentials.address;
        let (mut account, hash) = self.verify(credentials).await?;
        refuse_if_suspended(&account)?;

        let store = &self.auth.store;
        let now = self.auth.clock.now();
        let network = address.map(|address| digest(&account.username, address));
        let token = self
            .grant(
                (self.ids)(),
                account.id,
                kind,
                user_agent.and_then(device::describe),
                now,
            )
            .await?;

        // A password change ends only the sign-ins that exist at the time, and this one may have just missed it.
        let current = store.account_named(&account.username).await?;
        if current.is_none_or(|(_, current)| current != hash) {
            store.revoke_grant(token.id()).await?;
            return Err(AccountError::WrongCredentials);
        }

        store.signed_in(account.id, network.as_ref(), now).await?;
        self.networks.forget(&account.username);
        tracing::info!(account = %account.id, "somebody signed in");
        account.last_login_at = Some(now);
        Ok((account, token))
    }

    /// Signs somebody in with a new cookie, which replaces the `old` one. If that is a guest's, their talks come along.
    pub async fn sign_in_on_page(
        &self,
        credentials: Credentials,
        old: Option<&GrantToken>,
        user_agent: Option<&str>,
    ) -> Result<(Account, GrantToken), AccountError> {
        let (mut account, token) = self
            .sign_in(credentials, GrantKind::Cookie, user_agent)
            .await?;

        if let Some(guest) = self.guest_with(old).await? {
            self.hand_over(guest.id, &account).await?;
            // Return the account as it is now stored: if the guest refused gossip, so does the account.
            account.allows_gossip &= guest.allows_gossip;
        }
        if let Some(old) = old {
            self.end(old).await?;
        }
        Ok((account, token))
    }

    /// The account that a cookie belongs to; `None` if it is no longer valid.
    pub async fn account_with(&self, cookie: &GrantToken) -> PortResult<Option<Account>> {
        match self.auth.person_with(cookie).await? {
            Some(person) => self.auth.store.account(person.account).await,
            None => Ok(None),
        }
    }

    /// Verifies credentials, and returns the account and the hash they were checked against.
    async fn verify(
        &self,
        credentials: Credentials,
    ) -> Result<(Account, PasswordHash), AccountError> {
        let name = credentials.username;
        let address = credentials.address;
        let username = Username::new(name.as_str()).ok();
        let store = &*self.auth.store;
        let is_known_network = match (&username, address) {
            (Some(username), Some(address)) => self.networks.has(store, username, address).await?,
            _ => false,
        };
        let attempt = SignInAttempt::new(&name, address, is_known_network);
        self.check_throttle(&attempt)?;

        let account_and_hash = match &username {
            Some(username) => store.account_named(username).await?,
            None => None,
        };
        let hash = account_and_hash.as_ref().map(|(_, hash)| hash.clone());
        let mut password = credentials.password;
        // An overlong password is not hashed. The empty one that replaces it takes the usual time, and fails.
        if password.len() > PASSWORD_BYTES_MAX {
            password.clear();
        }

        // Check the throttle again at the front of the queue, so that parallel guesses can't bypass it.
        let is_match = self
            .passwords
            .check(password, hash, || self.check_throttle(&attempt))
            .await?;
        if is_match && let Some(account_and_hash) = account_and_hash {
            self.throttle.record_success(&attempt);
            return Ok(account_and_hash);
        }
        self.throttle
            .record_failure(&attempt, self.auth.clock.now());
        Err(AccountError::WrongCredentials)
    }

    fn check_throttle(&self, attempt: &SignInAttempt) -> Result<(), AccountError> {
        match self.throttle.wait(attempt, self.auth.clock.now()) {
            Some(wait) => Err(too_many("too many failed attempts", wait)),
            None => Ok(()),
        }
    }

    /// Confirms that a signed-in person knows their password. Guesses are throttled just like sign-ins.
    pub async fn confirm(
        &self,
        person: &SignedInPerson,
        password: String,
        address: Option<IpAddr>,
    ) -> Result<(), AccountError> {
        let credentials = Credentials {
            username: person.username.to_string(),
            password,
            address,
        };
        match self.verify(credentials).await {
            Ok((account, _)) if account.id == person.account => Ok(()),
            // The account was deleted, and somebody else now has the username.
            Ok(_) => Err(signed_out()),
            Err(AccountError::WrongCredentials) => Err(AccountError::WrongPassword),
            Err(error) => Err(error),
        }
    }

    /// Sets a new password for somebody who has confirmed the old one, and ends all their other sign-ins.
    pub async fn change_password(
        &self,
        person: &SignedInPerson,
        new: String,
    ) -> Result<(), AccountError> {
        if let Some(why) = objection(&new, person.username.as_str()) {
            return Err(AccountError::WeakPassword(why));
        }

        let hash = self.passwords.hash(new).await?;
        let store = &self.auth.store;
        let keep = Some(person.sign_in);
        if !store.set_password(person.account, &hash, keep).await? {
            return Err(signed_out());
        }
        self.auth.ended.refresh_now().await;
        Ok(())
    }

    /// Stores a sign-in, and returns the token for its owner.
    async fn grant(
        &self,
        id: Uuid,
        account: AccountId,
        kind: GrantKind,
        device: Option<String>,
        now: DateTime<Utc>,
    ) -> Result<GrantToken, AccountError> {
        let token = GrantToken::random(id).ok_or(AccountError::Internal)?;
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
            Err(invalid_token())
        }
    }

    /// Issues the tokens for a signed-in person's program, after making sure that their key is published.
    pub async fn tokens(
        &self,
        account: &Account,
        refresh: GrantToken,
    ) -> Result<TokenPair, AccountError> {
        let now = self.auth.clock.now();
        let signer = self.signer.current(&*self.auth.store, now).await?;
        let access = signer.sign(account, refresh.id(), (self.ids)(), now);
        Ok(TokenPair { access, refresh })
    }

    /// Exchanges a refresh token for new tokens, invalidating the old one.
    pub async fn refreshed(&self, token: &str) -> Result<TokenPair, AccountError> {
        let old = GrantToken::parse(token).ok_or(AccountError::WrongRefreshToken)?;
        let new = GrantToken::random(old.id()).ok_or(AccountError::Internal)?;
        let now = self.auth.clock.now();
        let old_digest = old.digest();
        let new_digest = new.digest();
        let store = &self.auth.store;

        match store
            .rotate(old.id(), &old_digest, &new_digest, now)
            .await?
        {
            RotateResult::Rotated(account) => self.tokens(&account, new).await,
            RotateResult::Reused(account) => {
                tracing::warn!(%account, "a refresh token was reused: its sign-in is ended");
                self.auth.ended.refresh_now().await;
                Err(AccountError::WrongRefreshToken)
            }
            RotateResult::Unknown => Err(AccountError::WrongRefreshToken),
        }
    }

    /// Publishes the public key, unless that was done recently.
    pub async fn publish(&self) -> Result<(), AccountError> {
        let now = self.auth.clock.now();
        self.signer.current(&*self.auth.store, now).await.map(drop)
    }

    /// Ends an access token's sign-in, if it has not ended yet.
    pub async fn end_of(&self, token: &str) -> Result<(), AccountError> {
        let verified = self.auth.verify_ignoring_sign_out(token).await?;
        self.auth
            .store
            .revoke_grant(verified.person.sign_in)
            .await?;
        self.auth.ended.refresh_now().await;
        Ok(())
    }

    /// Ends the sign-in of a refresh token or cookie, if the token is valid.
    pub async fn end(&self, token: &GrantToken) -> Result<(), AccountError> {
        let now = self.auth.clock.now();
        let store = &self.auth.store;
        if let Some((grant, digest, _)) = store.granted(token.id(), now).await?
            && digest.matches(&token.digest())
        {
            store.revoke_grant(grant.id).await?;
            self.auth.ended.refresh_now().await;
        }
        Ok(())
    }
}

/// Parses the username that somebody signs up with, which must not look like a guest's.
fn checked_username(text: String) -> Result<Username, AccountError> {
    let username =
        Username::new(text).map_err(|error| AccountError::InvalidUsername(error.to_string()))?;
    if username.is_guest() {
        let detail = "usernames of this form are for guests: choose another one";
        return Err(AccountError::InvalidUsername(detail.to_owned()));
    }
    Ok(username)
}

fn too_many(why: &'static str, wait: TimeDelta) -> AccountError {
    // The wait is rounded up to whole seconds.
    let seconds = wait.num_seconds().max(0) + 1;
    AccountError::TooManyTries { why, seconds }
}
