//! Guests: accounts without a password, for the first lines of somebody who has not signed up. Part of the store.

use crate::accounts::{CreateResult, PasswordHash};
use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::AccountId;
use parlor_model::people::account::Account;
use uuid::Uuid;

/// How many lines a guest may say, and how many extra answers they may request.
pub const GUEST_LINES_MAX: u32 = 10;

/// What a guest has a small allowance of.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GuestSpending {
    /// A line; repeating the key counts it only once.
    Line(Uuid),
    /// An answer without a new line: a regeneration or a continuation.
    Answer,
}

/// Stores guests. A change is on disk when its call returns.
#[async_trait]
#[delegable]
pub trait Guests: Send + Sync {
    /// True if the store keeps guests out of the bundled worlds until the operator admits them. The migration that
    /// brought guests has stored this choice for the stores that existed then.
    async fn keeps_guests_out(&self) -> PortResult<bool>;

    /// Creates a guest's account. Returns false and does nothing if there are already `guests_max` with a limit.
    async fn add_guest(&self, account: &Account, guests_max: u32) -> PortResult<bool>;

    /// Stops counting a guest's lines and answers, and keeps the guest for ever.
    async fn lift_guest_limit(&self, guest: AccountId) -> PortResult<()>;

    /// True if the account is a guest whose limit was lifted.
    async fn is_unlimited_guest(&self, guest: AccountId) -> PortResult<bool>;

    /// How many lines a guest has said; `None` if the account is not a guest.
    async fn guest_lines(&self, guest: AccountId) -> PortResult<Option<u32>>;

    /// Spends one unit of the allowance, up to [`GUEST_LINES_MAX`] of each kind even under concurrent calls. Returns
    /// false if none is left, or if the account is not a guest.
    async fn spend_as_guest(
        &self,
        guest: AccountId,
        spending: GuestSpending,
        now: DateTime<Utc>,
    ) -> PortResult<bool>;

    /// Turns the guest with this account's id into a full account with its username, name and password. Also returns
    /// [`CreateResult::Taken`] if the account is not a guest.
    async fn register_guest(
        &self,
        account: &Account,
        password: &PasswordHash,
    ) -> PortResult<CreateResult>;

    /// Transfers a guest's sessions, rooms, seats, memories, saves and spending to an account, in one transaction. If the
    /// account already has a seat in the room or a memory of the character, it keeps its own. Does nothing if
    /// `guest` is not a guest.
    async fn hand_over_guest(&self, guest: AccountId, to: &Account) -> PortResult<()>;

    /// Up to `limit` guests who were last active before `before`, without those whose limit was lifted.
    async fn silent_guests(&self, before: DateTime<Utc>, limit: u32) -> PortResult<Vec<AccountId>>;
}
