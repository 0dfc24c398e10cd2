//! Guests: accounts without a password, for the first lines of somebody who has not signed up. Part of the store.

use crate::accounts::{CreateResult, PasswordHash};
use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::AccountId;
use parlor_model::account::Account;
use uuid::Uuid;

/// Lines that a guest may say; and as many answers they may ask for besides.
pub const GUEST_LINES_MAX: u32 = 10;

/// What a guest has a few of.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GuestSpending {
    /// A line; with the same key again it is the same one.
    Line(Uuid),
    /// An answer for which no line is said: another one, or more of one.
    Answer,
}

/// Where guests are kept. On disk when a change returns.
#[async_trait]
pub trait Guests: Send + Sync {
    /// True where the store was made by a program that knew no guests.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn predates_guests(&self) -> PortResult<bool>;

    /// Makes a guest's account. False, and nothing happens, where there are `guests_max` already.
    ///
    /// # Errors
    /// Retryable when the store is away; then it may have been made.
    async fn add_guest(&self, account: &Account, guests_max: u32) -> PortResult<bool>;

    /// How many lines a guest has said; `None` for who is no guest.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn guest_lines(&self, guest: AccountId) -> PortResult<Option<u32>>;

    /// Counts one more, up to [`GUEST_LINES_MAX`] of its kind however many ask at once. False where there is none
    /// left, and for who is no guest.
    ///
    /// # Errors
    /// Retryable when the store is away; then it may have been counted.
    async fn spend_as_guest(
        &self,
        guest: AccountId,
        spending: GuestSpending,
        now: DateTime<Utc>,
    ) -> PortResult<bool>;

    /// Gives the guest with this account's id its username and name, and a password: they are no guest any more.
    /// [`CreateResult::Taken`] also where they are none.
    ///
    /// # Errors
    /// Retryable when the store is away; then it may have happened.
    async fn register_guest(
        &self,
        account: &Account,
        password: &PasswordHash,
    ) -> PortResult<CreateResult>;

    /// Makes a guest's sessions, rooms, seats, memories and spending an account's, in one transaction. Where that has a
    /// seat in the room or a memory of the character, it keeps its own. Nothing happens for who is no guest.
    ///
    /// # Errors
    /// Retryable when the store is away; then it may have happened.
    async fn hand_over_guest(&self, guest: AccountId, to: &Account) -> PortResult<()>;

    /// Up to `limit` guests who came, and last said something, before this time.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn silent_guests(&self, before: DateTime<Utc>, limit: u32) -> PortResult<Vec<AccountId>>;
}
