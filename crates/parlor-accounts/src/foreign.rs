//! Accounts of people who sign in elsewhere: at an issuer, or at the operator's backend.
//!
//! The account id is derived from the source that vouches for the person and their subject there, so they can never
//! get an account that was created here, whatever its username. These accounts have no password.

use super::issuer::IssuedClaims;
use super::secret::GrantToken;
use super::token::VerifiedToken;
use super::{Auth, GRANT_LIFE, SignedInPerson, new_account, refuse_if_suspended, signed_out};
use crate::AccountError;
use chrono::{DateTime, NaiveTime, TimeDelta, Utc};
use parlor_model::AccountId;
use parlor_model::people::account::{Account, Username, is_person_name};
use parlor_ports::PortResult;
use parlor_ports::accounts::{Grant, GrantKind, PasswordHash};
use uuid::Uuid;

/// The source for people vouched for by any API key, so that their accounts survive a change of key.
const BACKEND: &str = "";
/// Maximum length of a backend's user id, the same as for a subject in `OpenID` Connect.
const USER_BYTES_MAX: usize = 255;
/// No password has this hash.
const NO_PASSWORD: &str = "!";
/// Maximum number of the subject's characters used in the username.
const SHOWN_CHARS_MAX: usize = 48;
/// A request in progress can outlive its token, so the sign-in must too, or ending it could not stop the request.
const GRANT_OUTLASTS: TimeDelta = TimeDelta::hours(12);

impl IssuedClaims {
    fn sign_in(&self) -> Uuid {
        self.session.unwrap_or(self.token_id)
    }

    /// Makes the sign-in depend on the linked addresses, so that a session which began before a relink finds its
    /// account again.
    fn separate_by(&mut self, linked: &[String]) {
        for url in linked {
            self.token_id = Uuid::new_v5(&self.token_id, url.as_bytes());
            self.session = self.session.map(|id| Uuid::new_v5(&id, url.as_bytes()));
        }
    }

    /// When the sign-in expires. For a given token the result is the same all day, so only a renewed token causes a
    /// write to the store.
    fn sign_in_ends_at(&self, now: DateTime<Utc>) -> DateTime<Utc> {
        let today = now.date_naive().and_time(NaiveTime::MIN).and_utc();
        // An expired sign-in may be ended, which must not happen to a session that is merely idle.
        let grace = if self.session.is_some() {
            GRANT_LIFE
        } else {
            GRANT_OUTLASTS
        };
        self.ends_at.min(today + GRANT_LIFE) + grace
    }
}

impl Auth {
    /// Finds or creates the account of the person whom the operator's own program knows as `user`.
    pub async fn backend_account(
        &self,
        user: &str,
        name: Option<&str>,
    ) -> Result<Account, AccountError> {
        if !(1..=USER_BYTES_MAX).contains(&user.len()) {
            let detail = format!("'user' must be your user's id, 1 to {USER_BYTES_MAX} bytes long");
            return Err(AccountError::InvalidUser(detail));
        }
        self.foreign_account(BACKEND, user, name).await
    }

    /// The account of the person whom the backend knows as `user`, if it has ever signed them in.
    pub async fn existing_backend_account(&self, user: &str) -> PortResult<Option<Account>> {
        self.existing_foreign(BACKEND, user).await
    }

    /// Finds or creates the account for this subject of `source`, and gives it `name` if that is valid and the person
    /// has not chosen one.
    async fn foreign_account(
        &self,
        source: &str,
        subject: &str,
        name: Option<&str>,
    ) -> Result<Account, AccountError> {
        let name = name.map(str::trim).filter(|name| is_person_name(name));
        let mut account = match self.existing_foreign(source, subject).await? {
            Some(account) => account,
            None => self.create_foreign(source, subject, name).await?,
        };
        refuse_if_suspended(&account)?;

        let id = account.id;
        if let Some(name) = name.filter(|name| *name != account.name)
            && self.store.suggest_name(id, name).await?
        {
            name.clone_into(&mut account.name);
        }
        self.store.signed_in(id, None, self.clock.now()).await?;
        Ok(account)
    }

    /// The subject's oldest account, under this source or an address that is linked to it.
    async fn existing_foreign(&self, source: &str, subject: &str) -> PortResult<Option<Account>> {
        let linked = self.known_issuers.linked_to(&*self.store, source).await?;
        let mut accounts = Vec::new();
        for source in linked.iter().map(String::as_str).chain([source]) {
            accounts.extend(self.store.account(account_id(source, subject)).await?);
        }
        Ok(accounts
            .into_iter()
            .min_by_key(|account| account.created_at))
    }

    /// Creates the account of the person whom `source` knows as `subject`, or returns it if it exists by now.
    async fn create_foreign(
        &self,
        source: &str,
        subject: &str,
        name: Option<&str>,
    ) -> Result<Account, AccountError> {
        let username = username_of(subject).ok_or(AccountError::Internal)?;
        let name = name.unwrap_or(username.as_str()).to_owned();
        let id = account_id(source, subject);
        let account = new_account(id, username, name, self.clock.now());
        if source != BACKEND {
            self.warn_of_namesake(&account).await?;
        }

        let password = PasswordHash(NO_PASSWORD.to_owned());
        // If several first requests race, one creates the account and the other inserts fail.
        let creation = self.store.create_account(&account, &password).await;
        let stored = self.store.account(id).await?;
        if let Some(account) = stored {
            return Ok(account);
        }
        match creation {
            Err(error) => Err(error.into()),
            // The insert reported no error, but the account is not there, for instance because it was just deleted.
            Ok(_) => Err(signed_out()),
        }
    }

    /// Warns if another issuer's account has the same subject as a new one. This notices a changed address even if the
    /// old one was last used by a version that didn't record it.
    async fn warn_of_namesake(&self, new: &Account) -> PortResult<()> {
        let Some(subject) = shown_subject(new) else {
            return Ok(());
        };

        // Accounts are listed by username, so if any has this subject, the first one after `start` does.
        // A hyphen sorts before the digits of any suffix.
        let start = Username::new(format!("{subject}+-")).ok();
        let next = self.store.accounts(start.as_ref(), 1).await?;
        if let Some(other) = next.first()
            && shown_subject(other) == Some(subject)
            && other.id != new.id
            && !is_account_of(BACKEND, other)
        {
            tracing::warn!(
                account = %new.id, other = %other.id,
                "a person gets a new account although another issuer's account has the same subject: if 'issuer.url' has \
                 changed, run `parlor account relink --from OLD_URL`"
            );
        }
        Ok(())
    }

    /// Resolves an issuer's token to a person. Each session at the issuer is a sign-in, which can end like any other.
    pub(super) async fn admit(
        &self,
        mut claims: IssuedClaims,
    ) -> Result<VerifiedToken, AccountError> {
        let store = &*self.store;
        self.known_issuers.add(store, &claims.issuer).await?;
        claims.separate_by(&self.known_issuers.linked_to(store, &claims.issuer).await?);

        let now = self.clock.now();
        // A sign-in that is missing, or that would expire too early for this token, is stored or extended.
        let account = match self.store.granted(claims.sign_in(), now).await? {
            Some((grant, _, account)) if grant.expires_at >= claims.sign_in_ends_at(now) => account,
            _ => self.sign_in_foreign(&claims).await?,
        };

        let person = SignedInPerson {
            key_generation: None,
            account: account.id,
            username: account.username,
            role: account.role,
            sign_in: claims.sign_in(),
            expires_at: claims.ends_at,
            name: None,
        };
        Ok(VerifiedToken {
            person,
            ends_at: claims.ends_at,
        })
    }

    /// Stores the sign-in of an issuer's token, or extends it if it is stored already. Returns the person's account,
    /// which is created if need be.
    async fn sign_in_foreign(&self, claims: &IssuedClaims) -> Result<Account, AccountError> {
        // A token for an account that was just deleted must not recreate it.
        self.ended.refresh_now().await;
        self.refuse_if_ended(claims.sign_in()).await?;

        let account = self
            .foreign_account(&claims.issuer, &claims.subject, claims.name.as_deref())
            .await?;

        let now = self.clock.now();
        let expires_at = claims.sign_in_ends_at(now);
        if self
            .store
            .extend_grant(claims.sign_in(), expires_at)
            .await?
        {
            return Ok(account);
        }

        let grant = Grant {
            id: claims.sign_in(),
            account: account.id,
            kind: GrantKind::Refresh,
            created_at: now,
            expires_at,
            device: None,
        };
        // This secret is never handed out: only the issuer renews its tokens.
        let secret = GrantToken::random(grant.id).ok_or(AccountError::Internal)?;
        let insertion = self.store.grant(&grant, &secret.digest(), now).await;
        // A concurrent request may have stored the same sign-in, so a failed insert matters only if it is missing.
        match self.store.granted(grant.id, now).await? {
            Some(_) => Ok(account),
            None => Err(insertion.err().map_or_else(signed_out, AccountError::from)),
        }
    }
}

fn account_id(source: &str, subject: &str) -> AccountId {
    let origin = format!("{source}\n{subject}");
    AccountId(Uuid::new_v5(&Uuid::NAMESPACE_URL, origin.as_bytes()))
}

/// The part of a username that [`username_of`] took from the subject.
fn shown_subject(account: &Account) -> Option<&str> {
    let (subject, suffix) = account.username.as_str().rsplit_once('+')?;
    (suffix.len() == 8 && u32::from_str_radix(suffix, 16).is_ok()).then_some(subject)
}

/// True if the account is known to come from this source. Subjects are not stored, so it is false for an account
/// whose subject was too long or unusual for its username.
pub fn is_account_of(source: &str, account: &Account) -> bool {
    shown_subject(account).is_some_and(|subject| account.id == account_id(source, subject))
}

/// Builds a username from the subject's usable characters and a random suffix that nobody can claim in advance.
fn username_of(subject: &str) -> Option<Username> {
    let shown: String = subject
        .chars()
        .map(|c| match c {
            'a'..='z' | 'A'..='Z' | '0'..='9' | '.' | '_' | '@' => c,
            _ => '-',
        })
        .skip_while(|c| !c.is_ascii_alphanumeric())
        .take(SHOWN_CHARS_MAX)
        .collect();
    let shown = if shown.is_empty() { "user" } else { &shown };
    Username::new(format!("{shown}+{:08x}", getrandom::u32().ok()?)).ok()
}
