//! Accounts of people who sign in elsewhere: at an issuer, or at the operator's backend.
//!
//! The account id is derived from the source that vouches for the person and their subject there, so they can never
//! get an account that was created here, whatever its username. These accounts have no password.

use super::issuer::IssuedClaims;
use super::secret::GrantToken;
use super::token::VerifiedToken;
use super::{Auth, GRANT_LIFE, Person, new_account, signed_out};
use crate::problem::Problem;
use chrono::{DateTime, NaiveTime, TimeDelta, Utc};
use parlor_model::AccountId;
use parlor_model::account::{Account, Username, is_person_name};
use parlor_ports::accounts::{Grant, GrantKind, PasswordHash};
use uuid::Uuid;

/// No password has this hash.
const NO_PASSWORD: &str = "!";
/// Maximum number of the subject's characters used in the username.
const SHOWN_CHARS_MAX: usize = 48;
/// A request under way outlives its token, so the sign-in that can end it has to as well.
const GRANT_OUTLASTS: TimeDelta = TimeDelta::hours(12);

impl IssuedClaims {
    fn sign_in(&self) -> Uuid {
        self.session.unwrap_or(self.token_id)
    }

    /// The same for one token all day, so that only a renewed one writes to the store.
    fn sign_in_ends_at(&self, now: DateTime<Utc>) -> DateTime<Utc> {
        let today = now.date_naive().and_time(NaiveTime::MIN).and_utc();
        // A sign-in that has run out may be ended, and a session must be able to rest without that.
        let outlasts = if self.session.is_some() {
            GRANT_LIFE
        } else {
            GRANT_OUTLASTS
        };
        self.ends_at.min(today + GRANT_LIFE) + outlasts
    }
}

impl Auth {
    /// Finds or creates the account for this subject of `source`, and gives it `name` if that is valid and the person
    /// has not chosen one.
    pub(super) async fn foreign_account(
        &self,
        source: &str,
        subject: &str,
        name: Option<&str>,
    ) -> Result<Account, Problem> {
        let origin = format!("{source}\n{subject}");
        let id = AccountId(Uuid::new_v5(&Uuid::NAMESPACE_URL, origin.as_bytes()));
        let name = name.map(str::trim).filter(|name| is_person_name(name));
        let mut account = match self.store.account(id).await? {
            Some(account) => account,
            None => self.create_foreign(id, subject, name).await?,
        };
        if let Some(name) = name.filter(|name| *name != account.name)
            && self.store.suggest_name(id, name).await?
        {
            name.clone_into(&mut account.name);
        }
        self.store.signed_in(id, None, self.clock.now()).await?;
        Ok(account)
    }

    async fn create_foreign(
        &self,
        id: AccountId,
        subject: &str,
        name: Option<&str>,
    ) -> Result<Account, Problem> {
        let username = username_of(subject).ok_or_else(Problem::internal)?;
        let name = name.unwrap_or(username.as_str()).to_owned();
        let account = new_account(id, username, name, self.clock.now());
        let password = PasswordHash(NO_PASSWORD.to_owned());
        // If several first requests race, one creates the account and the other inserts fail.
        let made = self.store.create_account(&account, &password).await;
        let found = self.store.account(id).await?;
        found.ok_or_else(|| made.err().map_or_else(signed_out, Problem::from))
    }

    /// Resolves an issuer's token to a person. Each session at the issuer is a sign-in, which can end like any other.
    pub(super) async fn admit(&self, claims: &IssuedClaims) -> Result<VerifiedToken, Problem> {
        let now = self.clock.now();
        let account = match self.store.granted(claims.sign_in(), now).await? {
            Some((grant, _, account)) if grant.expires_at >= claims.sign_in_ends_at(now) => account,
            _ => self.sign_in_foreign(claims).await?,
        };
        let person = Person {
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

    async fn sign_in_foreign(&self, claims: &IssuedClaims) -> Result<Account, Problem> {
        // A token for an account that was just deleted must not recreate it.
        self.ended.look().await;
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
        let secret = GrantToken::random(grant.id).ok_or_else(Problem::internal)?;
        let kept = self.store.grant(&grant, &secret.digest(), now).await;
        match self.store.granted(grant.id, now).await? {
            Some(_) => Ok(account),
            None => Err(kept.err().map_or_else(signed_out, Problem::from)),
        }
    }
}

/// Builds a username from the subject's usable characters and a random suffix that nobody can claim in advance.
fn username_of(subject: &str) -> Option<Username> {
    let fits = |c: char| c.is_ascii_alphanumeric() || "._@".contains(c);
    let fitting = subject.chars().map(|c| if fits(c) { c } else { '-' });
    let shown: String = fitting
        .skip_while(|c| !c.is_ascii_alphanumeric())
        .take(SHOWN_CHARS_MAX)
        .collect();
    let shown = if shown.is_empty() { "user" } else { &shown };
    Username::new(format!("{shown}+{:08x}", getrandom::u32().ok()?)).ok()
}
