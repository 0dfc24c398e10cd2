//! A signed-in person, and what they may change about their account.

use crate::{AccountError, Auth, GrantToken, signed_out};
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::AccountId;
use parlor_model::people::account::{Account, AccountRole, Username, is_person_name};
use parlor_model::people::check_in::is_zone;
use parlor_ports::PortResult;
use parlor_ports::accounts::{GrantFilter, GrantKind};
use parlor_ports::retention::UsedThing;
use uuid::Uuid;

/// A connection ends with its sign-in. A guest's sign-in has no end, so their connection may last this long.
const GUEST_CONNECTION_LIFE: TimeDelta = TimeDelta::days(30);

/// Somebody who has shown a valid token or cookie.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SignedInPerson {
    /// Their account, which may have just been deleted.
    pub account: AccountId,
    pub username: Username,
    /// Their role when their token was issued, a few minutes ago at most.
    pub role: AccountRole,
    /// The id of the sign-in they are using.
    pub sign_in: Uuid,
    /// When the token or cookie that they presented expires.
    pub expires_at: DateTime<Utc>,
    /// The name that characters may call them. It is read with a cookie, but a token lacks it.
    pub name: Option<String>,
    /// The generation of keys in which their token was trusted; `None` for a cookie, and for another issuer's token.
    pub key_generation: Option<u64>,
}

/// The id of a sign-in begins with these bytes if a game's backend has asked for the right to edit. Only the server chooses
/// ids, and a sign-in keeps its id when it is refreshed.
const EDITOR_PREFIX: &[u8] = b"editor";

/// What the tokens of a backend's user allow in a world whose players only play.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TokenRights {
    Player,
    Editor,
}

impl TokenRights {
    /// Makes a random id into that of a sign-in with these rights.
    pub(crate) fn sign_in_id(self, random: Uuid) -> Uuid {
        let mut bytes = random.into_bytes();
        if self == Self::Editor {
            bytes[..EDITOR_PREFIX.len()].copy_from_slice(EDITOR_PREFIX);
        }
        Uuid::from_bytes(bytes)
    }
}

impl SignedInPerson {
    /// True if their token has [`TokenRights::Editor`], which that of another issuer never has.
    pub fn may_edit(&self) -> bool {
        self.key_generation.is_some() && self.sign_in.as_bytes().starts_with(EDITOR_PREFIX)
    }
}

/// Changes to an account. What is `None` stays as it is, and an empty text removes the name or the zone.
#[derive(Debug, Clone, Copy)]
pub struct AccountEdit<'a> {
    pub name: Option<&'a str>,
    pub gossip: Option<bool>,
    pub zone: Option<&'a str>,
}

impl Auth {
    /// The person that a cookie belongs to; `None` if it is no longer valid.
    pub async fn person_with(&self, cookie: &GrantToken) -> PortResult<Option<SignedInPerson>> {
        let now = self.clock.now();
        let granted = self.store.granted(cookie.id(), now).await?;
        let Some((mut grant, _, account)) = granted.filter(|(grant, digest, _)| {
            grant.kind == GrantKind::Cookie && digest.matches(&cookie.digest())
        }) else {
            return Ok(None);
        };

        if account.username.is_guest() {
            // A guest's sign-in lasts as long as the guest, whom every request keeps.
            grant.expires_at = grant.expires_at.max(now + GUEST_CONNECTION_LIFE);
            self.record_use(account.id.0, UsedThing::GuestCookie);
        }
        Ok(Some(SignedInPerson {
            account: account.id,
            name: account.chosen_name(),
            username: account.username,
            role: account.role,
            sign_in: grant.id,
            expires_at: grant.expires_at,
            key_generation: None,
        }))
    }

    /// Loads a person's account, which may have just been deleted.
    pub async fn account_of(&self, person: &SignedInPerson) -> Result<Account, AccountError> {
        let account = self.store.account(person.account).await?;
        account.ok_or_else(signed_out)
    }

    pub async fn change_account(
        &self,
        person: &SignedInPerson,
        edit: AccountEdit<'_>,
    ) -> Result<(), AccountError> {
        // `Some(None)` removes the zone.
        let zone = edit
            .zone
            .map(|zone| Some(zone).filter(|zone| !zone.is_empty()));
        if zone.flatten().is_some_and(|zone| !is_zone(zone)) {
            return Err(AccountError::InvalidZone);
        }

        if let Some(name) = edit.name {
            let name = match name.trim() {
                "" => person.username.as_str(),
                name if is_person_name(name) => name,
                _ => return Err(AccountError::InvalidName),
            };
            self.store.set_name(person.account, name).await?;
        }
        if let Some(gossip) = edit.gossip {
            self.store.set_gossip(person.account, gossip).await?;
        }
        if let Some(zone) = zone {
            self.store.set_zone(person.account.0, zone).await?;
        }
        Ok(())
    }

    /// Ends some of a person's sign-ins, with their tokens and connections, and returns how many.
    pub async fn end_sign_ins(
        &self,
        person: &SignedInPerson,
        which: GrantFilter,
    ) -> PortResult<u64> {
        let ended = self.store.revoke_grants(person.account, which).await?;
        self.ended.refresh_now().await;
        Ok(ended)
    }

    /// Lets a person delete their account if they are still signed in, and ends their connections. `deletion` removes the
    /// account with its talks, and gives false if it was gone already.
    pub async fn delete_account<E: From<AccountError>>(
        &self,
        person: &SignedInPerson,
        deletion: impl Future<Output = Result<bool, E>>,
    ) -> Result<(), E> {
        self.check_still_signed_in(person).await?;
        if !deletion.await? {
            return Err(signed_out().into());
        }
        self.ended.refresh_now().await;
        Ok(())
    }
}
