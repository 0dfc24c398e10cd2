//! JSON types for accounts.

use crate::described::ToSchema;
use chrono::{DateTime, Utc};
use parlor_model::people::account;
use parlor_ports::PortResult;
use parlor_ports::accounts::{self, GrantKind, Payment};
use parlor_ports::guests::GUEST_LINES_MAX;
use parlor_ports::store::Store;
use serde::Serialize;
use uuid::Uuid;

/// An account.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({"id": "2f1c8f9e-6a52-4a3e-9d0b-0c5b6a0f7d11", "username": "marla",
    "name": "Marla Quince", "chosenName": "Marla Quince", "role": "user", "coins": 0, "createdAt": "2026-01-02T03:04:05Z",
    "lastLoginAt": null, "gossip": true}))]
pub(crate) struct Account {
    /// Never changes.
    pub(crate) id: Uuid,
    /// The name that they sign in with.
    pub(crate) username: String,
    /// What they are called; the username if they chose no name.
    pub(crate) name: String,
    /// The name that they chose for characters to use; null if they chose none, in which case characters are given no
    /// name.
    #[schema(required = true)]
    pub(crate) chosen_name: Option<String>,
    /// `user` or `admin`.
    #[schema(value_type = crate::word_sets::AccountRoleName)]
    pub(crate) role: &'static str,
    /// What they can spend.
    pub(crate) coins: u64,
    /// When they signed up.
    pub(crate) created_at: DateTime<Utc>,
    /// When they last signed in.
    pub(crate) last_login_at: Option<DateTime<Utc>>,
    /// False if characters pass on nothing that they say.
    pub(crate) gossip: bool,
    /// The time zone in which characters count their days. Absent if none is known; they use UTC then.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub(crate) zone: Option<String>,
    /// The author's note for their talks with cards that have none. Absent if they have written none.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub(crate) default_note: Option<String>,
    /// Only present for a guest.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub(crate) guest: Option<Guest>,
}

/// What a guest may still do.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Guest {
    /// Lines that they may still say, in all talks together.
    lines_left: u32,
    /// Only present, and true, for a guest who came from the server's own machine. Their lines are not counted.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    unlimited: Option<bool>,
}

impl Account {
    pub(crate) fn of(account: account::Account) -> Self {
        Self {
            id: account.id.0,
            chosen_name: account.chosen_name(),
            username: account.username.into(),
            name: account.name,
            role: account.role.as_str(),
            coins: account.coins,
            created_at: account.created_at,
            last_login_at: account.last_login_at,
            gossip: account.allows_gossip,
            zone: None,
            default_note: None,
            guest: None,
        }
    }

    /// Like `of`, but adds the time zone, the default note, and the guest details if the account is a guest.
    pub(crate) async fn with_details(
        store: &dyn Store,
        account: account::Account,
    ) -> PortResult<Self> {
        let guest_lines = if account.username.is_guest() {
            store.guest_lines(account.id).await?
        } else {
            None
        };
        let id = account.id;
        let zone = store.zone(id.0).await?;
        let mut shape = Self {
            zone,
            default_note: store.default_note(id.0).await?,
            ..Self::of(account)
        };
        if let Some(guest_lines) = guest_lines {
            shape.name = shape.chosen_name.as_deref().unwrap_or("Guest").to_owned();
            shape.guest = Some(Guest {
                lines_left: GUEST_LINES_MAX.saturating_sub(guest_lines),
                unlimited: store.is_unlimited_guest(id).await?.then_some(true),
            });
        }
        Ok(shape)
    }
}

/// An active sign-in.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Grant {
    /// Its id.
    pub(crate) id: Uuid,
    /// `program` (a refresh token) or `browser` (a cookie).
    #[schema(value_type = crate::word_sets::GrantKindName)]
    pub(crate) kind: &'static str,
    /// The browser or program that they signed in with, if it identified itself.
    #[schema(required = true, example = "Firefox on Linux")]
    pub(crate) device: Option<String>,
    /// When they signed in.
    pub(crate) created_at: DateTime<Utc>,
    /// When it expires.
    pub(crate) expires_at: DateTime<Utc>,
}

impl Grant {
    pub(crate) fn of(grant: accounts::Grant) -> Self {
        Self {
            id: grant.id,
            kind: match grant.kind {
                GrantKind::Refresh => "program",
                GrantKind::Cookie => "browser",
            },
            device: grant.device,
            created_at: grant.created_at,
            expires_at: grant.expires_at,
        }
    }
}

/// One of a person's sign-ins.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct SignIn {
    /// The sign-in.
    #[serde(flatten)]
    pub(crate) grant: Grant,
    /// True for the sign-in that made this request.
    pub(crate) current: bool,
}

/// Coins that were given or taken.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Coins {
    /// What for.
    pub(crate) key: String,
    /// The amount; negative if coins were taken.
    pub(crate) coins: i64,
    /// When.
    pub(crate) made_at: DateTime<Utc>,
}

impl Coins {
    pub(crate) fn of(payment: Payment) -> Self {
        Self {
            key: payment.key,
            coins: payment.coins,
            made_at: payment.made_at,
        }
    }
}
