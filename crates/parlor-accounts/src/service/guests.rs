//! Guests have no password and exist only through their cookie, until they sign up, sign in or are deleted.

use super::{Accounts, too_many};
use crate::{AccountError, GrantToken, SignUp, device, new_account};
use chrono::TimeDelta;
use parlor_model::people::account::{Account, Username};
use parlor_model::{AccountId, Clock};
use parlor_ports::PortResult;
use parlor_ports::accounts::GrantKind;
use parlor_ports::store::Store;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

/// Maximum number of guests at a time.
const GUESTS_MAX: u32 = 10_000;
/// A guest from another machine who has made no request for this long is deleted, along with their talks.
const KEPT_FOR: TimeDelta = TimeDelta::days(7);
/// How often silent guests are deleted, and how many at a time.
const FORGET_EVERY: Duration = Duration::from_secs(600);
const FORGET_BATCH_MAX: u32 = 200;

impl Accounts {
    /// Creates a guest and signs them in. A guest on the server's own machine has no limit of lines, and never expires.
    pub async fn welcome_guest(
        &self,
        address: Option<IpAddr>,
        is_here: bool,
        user_agent: Option<&str>,
    ) -> Result<(Account, GrantToken), AccountError> {
        if self.sign_up != SignUp::Open {
            return Err(AccountError::NoGuests);
        }

        let now = self.auth.clock.now();
        // A caller on the server's own machine is not throttled.
        let address = address.filter(|address| !address.is_loopback());
        if let Some(wait) = address.and_then(|address| self.throttle.admit_guest(address, now)) {
            let why = "too many guests have come from your address";
            return Err(too_many(why, wait));
        }

        let id = AccountId((self.ids)());
        let username = Username::of_guest(id);
        let name = username.to_string();
        let account = new_account(id, username, name, now);
        if !self.auth.store.add_guest(&account, GUESTS_MAX).await? {
            let why = "there are too many guests; make an account, or";
            return Err(too_many(why, TimeDelta::hours(1)));
        }
        if is_here {
            self.auth.store.lift_guest_limit(id).await?;
        }

        let token = self
            .grant(
                (self.ids)(),
                id,
                GrantKind::Cookie,
                user_agent.and_then(device::describe),
                now,
            )
            .await?;
        Ok((account, token))
    }

    /// Treats a guest who has come from the server's own machine as one who was created there.
    pub async fn keep_guest_from_here(&self, account: &Account) -> PortResult<()> {
        let store = &self.auth.store;
        if account.username.is_guest() && !store.is_unlimited_guest(account.id).await? {
            store.lift_guest_limit(account.id).await?;
        }
        Ok(())
    }

    /// The guest that a cookie belongs to.
    pub(super) async fn guest_with(
        &self,
        cookie: Option<&GrantToken>,
    ) -> PortResult<Option<Account>> {
        let Some(cookie) = cookie else {
            return Ok(None);
        };
        let account = self.account_with(cookie).await?;
        Ok(account.filter(|account| account.username.is_guest()))
    }

    /// Moves a guest's talks to the account that they have signed in to.
    pub(super) async fn hand_over(&self, guest: AccountId, to: &Account) -> PortResult<()> {
        let store = &self.auth.store;
        // Only a guest has a count of lines, so this checks that the account is still a guest's.
        if guest != to.id && store.guest_lines(guest).await?.is_some() {
            store.hand_over_guest(guest, to).await?;
            store.delete_account(guest).await?;
            self.auth.ended.refresh_now().await;
        }
        Ok(())
    }
}

/// Periodically deletes guests who have not come back; never returns. Safe to run in several processes.
pub async fn forget_silent_guests(store: Arc<dyn Store>, clock: Arc<dyn Clock>) {
    loop {
        tokio::time::sleep(FORGET_EVERY).await;
        match forget_batch(&*store, &*clock).await {
            Ok(0) => {}
            // The default filter shows warnings only, and a deletion must leave a trace.
            Ok(guests) => tracing::warn!(
                guests,
                "deleted guests from other machines, with their talks, after {} days without a visit",
                KEPT_FOR.num_days()
            ),
            Err(error) => tracing::warn!(%error, "inactive guests can't be deleted yet"),
        }
    }
}

/// Returns how many guests it has deleted.
async fn forget_batch(store: &dyn Store, clock: &dyn Clock) -> PortResult<u32> {
    // After a jump of the clock, or a long time without a server, guests get the same respite as all other data.
    let (retention, _) = store.retention_state().await?;
    if retention.clock.is_some_and(|clock| clock.jump.is_some()) {
        return Ok(0);
    }

    let before = clock.now() - KEPT_FOR;
    let mut deleted = 0;
    for guest in store.silent_guests(before, FORGET_BATCH_MAX).await? {
        // A guest who has just signed up no longer has a count of lines, and is kept.
        if store.guest_lines(guest).await?.is_some() && store.delete_account(guest).await? {
            deleted += 1;
        }
    }
    Ok(deleted)
}
