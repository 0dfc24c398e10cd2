//! Accounts of people who sign in elsewhere: at an issuer, or at the operator's backend.
//!
//! The account id is derived from the source that vouches for the person and their subject there, so they can never
//! get an account that was created here, whatever its username. These accounts have no password.

use super::issuer::IssuedClaims;
use super::secret::GrantToken;
use super::token::VerifiedToken;
use super::{Auth, Person, new_account, signed_out};
use crate::problem::Problem;
use chrono::TimeDelta;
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

impl Auth {
    /// Finds or creates the account for this subject of `source`, and sets its name if `name` is valid.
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
        if let Some(name) = name.filter(|name| *name != account.name) {
            self.store.set_name(id, name).await?;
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

    /// Resolves an issuer's token to a person. Each token is a separate sign-in, which can end like any other.
    pub(super) async fn admit(&self, claims: &IssuedClaims) -> Result<VerifiedToken, Problem> {
        let now = self.clock.now();
        let account = match self.store.granted(claims.token_id, now).await? {
            Some((_, _, account)) => account,
            None => self.sign_in_foreign(claims).await?,
        };
        let person = Person {
            account: account.id,
            username: account.username,
            role: account.role,
            sign_in: claims.token_id,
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
        self.refuse_if_ended(claims.token_id).await?;
        let account = self
            .foreign_account(&claims.issuer, &claims.subject, claims.name.as_deref())
            .await?;
        let now = self.clock.now();
        let grant = Grant {
            id: claims.token_id,
            account: account.id,
            kind: GrantKind::Refresh,
            created_at: now,
            expires_at: claims.ends_at.min(now + super::GRANT_LIFE) + GRANT_OUTLASTS,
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
