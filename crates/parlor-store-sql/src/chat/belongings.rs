//! The data stored about a person, for their export.

use crate::database::Database;
use crate::decode_fields;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use parlor_model::AccountId;
use parlor_ports::PortResult;
use parlor_ports::accounts::Payment;
use parlor_ports::belongings::{Home, PersonExportStore, StoredRecoveryAttempt};
use parlor_ports::page::{Cursor, Page};

decode_fields! {
    Home: world, since;
    StoredRecoveryAttempt: key, outcome, at;
}

statements! {
    /// SQLite's index of households starts with the world, so its query goes through the few worlds and looks in each.
    HOMES = "SELECT world, made_at FROM households WHERE owner = $1 ORDER BY world"
        => sqlite: "SELECT w.name, h.made_at FROM worlds w
        CROSS JOIN households h ON h.world = w.id AND h.owner = $1 ORDER BY w.name";
    ATTEMPTS = "SELECT key, made, made_at FROM recovery_attempts
        WHERE owner = $1 AND made_at <= $2 ORDER BY made_at DESC, key LIMIT $4 OFFSET $3";
    PAYMENTS = "SELECT key, coins, made_at FROM payments
        WHERE account = $1 AND made_at <= $2 ORDER BY made_at DESC, key LIMIT $4 OFFSET $3";
}

#[async_trait]
impl PersonExportStore for dyn Database {
    async fn homes(&self, owner: AccountId) -> PortResult<Vec<Home>> {
        self.rows(
            "list the worlds of somebody's companions",
            query!(HOMES, owner),
        )
        .await
    }

    async fn attempts(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<StoredRecoveryAttempt>> {
        self.newest_first(
            &ATTEMPTS,
            owner,
            after,
            limit,
            |attempt: &StoredRecoveryAttempt| attempt.at,
        )
        .await
    }

    async fn all_payments(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Payment>> {
        self.newest_first(&PAYMENTS, owner, after, limit, |payment: &Payment| {
            payment.made_at
        })
        .await
    }
}
