//! Accounts of the people who sign in.

mod grants;
mod rows;

use crate::chat::catalogue;
use crate::chat::sessions;
use crate::companions::runs;
use crate::connection::TimedConnection;
use crate::row::bigint;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::AccountId;
use parlor_model::account::{Account, AccountRole, Username};
use parlor_ports::PortResult;
use parlor_ports::accounts::{
    AccountStore, CreateResult, EndedGrants, Grant, GrantFilter, KeyDigest, NETWORKS_MAX,
    PasswordHash, Payment, PaymentResult, PublicKey, RotateResult,
};
use rows::{ACCOUNT_COLUMNS, account_columns};
use sqlx::postgres::PgRow;
use sqlx::{Error, Row};
use uuid::Uuid;

const CREATE_SQL: &str = "
INSERT INTO accounts
    (id, username, folded, name, admin, coins, password, created_at, last_login_at)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9) ON CONFLICT (folded) DO NOTHING";
const NAMED_SQL: &str = concat!(
    "SELECT ",
    account_columns!(),
    ", a.password FROM accounts AS a WHERE a.folded = $1"
);
const FIND_SQL: &str = concat!(
    "SELECT ",
    account_columns!(),
    " FROM accounts AS a WHERE a.id = $1"
);
const LIST_SQL: &str = concat!(
    "SELECT ",
    account_columns!(),
    " FROM accounts AS a WHERE a.folded > $1 ORDER BY a.folded LIMIT $2"
);
const SIGNED_IN_SQL: &str =
    "UPDATE accounts SET last_login_at = GREATEST(last_login_at, $2) WHERE id = $1";
const KNOW_NETWORK_SQL: &str = "
INSERT INTO known_networks AS k (account, network, last_at)
SELECT id, $2, $3 FROM accounts WHERE id = $1 FOR KEY SHARE
ON CONFLICT (account, network) DO UPDATE SET last_at = GREATEST(k.last_at, $3)";
const FORGET_NETWORKS_SQL: &str = "
DELETE FROM known_networks WHERE account = $1 AND network IN
    (SELECT network FROM known_networks WHERE account = $1 ORDER BY last_at DESC, network OFFSET $2)";
const NETWORKS_SQL: &str = "
SELECT n.network FROM known_networks AS n JOIN accounts AS a ON a.id = n.account WHERE a.folded = $1";
const SET_NAME_SQL: &str = "UPDATE accounts SET name = $2 WHERE id = $1";
const SET_ROLE_SQL: &str = "UPDATE accounts SET admin = $2 WHERE id = $1";
/// One statement, so that anyone who signs in with the old password meanwhile is signed out too.
const SET_PASSWORD_SQL: &str = "
WITH ended AS (DELETE FROM grants WHERE account = $1 AND id IS DISTINCT FROM $3)
UPDATE accounts SET password = $2 WHERE id = $1";
const DELETE_SQL: &str = "DELETE FROM accounts WHERE id = $1";
/// Deletes the account's data that doesn't cascade from its row. Runs after the row is deleted, so a concurrent
/// request to begin a session or create a character waits on that row and then finds no account.
const DELETE_BELONGINGS_SQL: [&str; 7] = [
    "WITH theirs AS (
        SELECT world FROM catalogue_versions
        WHERE world IN (SELECT world FROM catalogue WHERE owner = $1) ORDER BY world FOR UPDATE
     )
     UPDATE catalogue_versions SET version = version + 1 WHERE world IN (SELECT world FROM theirs)",
    catalogue::REMOVE_ALL_SQL,
    sessions::DELETE_ALL_SQL,
    runs::FORGET_OWNER_SQL,
    "DELETE FROM messages
     WHERE conversation_id IN (SELECT id FROM conversations WHERE owner = $1)",
    "DELETE FROM conversation_participants
     WHERE conversation_id IN (SELECT id FROM conversations WHERE owner = $1)",
    "DELETE FROM conversations WHERE owner = $1",
];
const COINS_SQL: &str = "SELECT coins FROM accounts WHERE id = $1 FOR UPDATE";
const PAY_SQL: &str = "
INSERT INTO payments (account, key, coins, made_at) VALUES ($1, $2, $3, $4)";
const IS_PAID_SQL: &str = "SELECT EXISTS (SELECT 1 FROM payments WHERE account = $1 AND key = $2)";
const SET_COINS_SQL: &str = "UPDATE accounts SET coins = $2 WHERE id = $1";
const PAYMENTS_SQL: &str = "
SELECT key, coins, made_at FROM payments WHERE account = $1 ORDER BY made_at DESC, key LIMIT $2";

#[async_trait]
impl AccountStore for PostgresStore {
    async fn create_account(
        &self,
        account: &Account,
        password: &PasswordHash,
    ) -> PortResult<CreateResult> {
        let create = sqlx::query(CREATE_SQL)
            .bind(account.id.0)
            .bind(account.username.as_str())
            .bind(account.username.folded())
            .bind(&account.name)
            .bind(account.role == AccountRole::Admin)
            .bind(bigint(account.coins))
            .bind(&password.0)
            .bind(account.created_at)
            .bind(account.last_login_at);
        Ok(if self.changed("can't make an account", create).await? {
            CreateResult::Created
        } else {
            CreateResult::Taken
        })
    }

    async fn account_named(
        &self,
        username: &Username,
    ) -> PortResult<Option<(Account, PasswordHash)>> {
        let account = |row: &PgRow| {
            let password = row.try_get(ACCOUNT_COLUMNS)?;
            Ok((rows::account(row, 0)?, PasswordHash(password)))
        };
        let find = sqlx::query(NAMED_SQL).bind(username.folded());
        self.row("can't look for an account", find, account).await
    }

    async fn account(&self, id: AccountId) -> PortResult<Option<Account>> {
        self.with_connection("can't read an account", |mut connection| async move {
            find(&mut connection, id).await
        })
        .await
    }

    async fn accounts(&self, after: Option<&Username>, limit: u32) -> PortResult<Vec<Account>> {
        let list = sqlx::query(LIST_SQL)
            .bind(after.map(Username::folded).unwrap_or_default())
            .bind(i64::from(limit));
        self.rows("can't list accounts", list, |row| rows::account(row, 0))
            .await
    }

    async fn signed_in(
        &self,
        id: AccountId,
        network: Option<&KeyDigest>,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        self.with_connection("can't keep a signing in", |mut connection| async move {
            signed_in(&mut connection, id, network, now).await
        })
        .await
    }

    async fn networks(&self, username: &Username) -> PortResult<Vec<KeyDigest>> {
        let list = sqlx::query(NETWORKS_SQL).bind(username.folded());
        self.rows("can't read known networks", list, |row| {
            rows::digest(row, 0)
        })
        .await
    }

    async fn set_name(&self, id: AccountId, name: &str) -> PortResult<bool> {
        let set = sqlx::query(SET_NAME_SQL).bind(id.0).bind(name);
        self.changed("can't set the name of an account", set).await
    }

    async fn set_role(&self, id: AccountId, role: AccountRole) -> PortResult<bool> {
        let is_admin = role == AccountRole::Admin;
        let set = sqlx::query(SET_ROLE_SQL).bind(id.0).bind(is_admin);
        self.changed("can't set the role of an account", set).await
    }

    async fn set_password(
        &self,
        id: AccountId,
        password: &PasswordHash,
        keep: Option<Uuid>,
    ) -> PortResult<bool> {
        let set = sqlx::query(SET_PASSWORD_SQL)
            .bind(id.0)
            .bind(&password.0)
            .bind(keep);
        self.changed("can't set a password", set).await
    }

    async fn delete_account(&self, id: AccountId) -> PortResult<bool> {
        self.with_transaction("can't delete an account", |mut transaction| async move {
            let done = sqlx::query(DELETE_SQL)
                .bind(id.0)
                .execute(&mut *transaction)
                .await?;
            for belongings in DELETE_BELONGINGS_SQL {
                sqlx::query(belongings)
                    .bind(id.0)
                    .execute(transaction.patient())
                    .await?;
            }
            transaction.commit().await?;
            Ok(done.rows_affected() > 0)
        })
        .await
    }

    async fn pay(
        &self,
        id: AccountId,
        coins: i64,
        key: &str,
        now: DateTime<Utc>,
    ) -> PortResult<PaymentResult> {
        self.with_transaction("can't pay", |mut transaction| async move {
            let paid = pay(&mut transaction, id, coins, key, now).await?;
            let is_new = matches!(paid, PaymentResult::Now(_));
            transaction.commit_if(is_new).await?;
            Ok(paid)
        })
        .await
    }

    async fn payments(&self, id: AccountId, limit: u32) -> PortResult<Vec<Payment>> {
        let list = sqlx::query(PAYMENTS_SQL).bind(id.0).bind(i64::from(limit));
        self.rows("can't list payments", list, payment).await
    }

    async fn grant(
        &self,
        grant: &Grant,
        secret: &KeyDigest,
        now: DateTime<Utc>,
    ) -> PortResult<bool> {
        self.add_grant(grant, secret, now).await
    }

    async fn rotate(
        &self,
        id: Uuid,
        old: &KeyDigest,
        new: &KeyDigest,
        now: DateTime<Utc>,
    ) -> PortResult<RotateResult> {
        self.rotate_grant(id, old, new, now).await
    }

    async fn granted(
        &self,
        id: Uuid,
        now: DateTime<Utc>,
    ) -> PortResult<Option<(Grant, KeyDigest, Account)>> {
        self.find_grant(id, now).await
    }

    async fn grants(&self, id: AccountId) -> PortResult<Vec<Grant>> {
        self.list_grants(id).await
    }

    async fn revoke_grant(&self, id: Uuid) -> PortResult<()> {
        self.end_grant(id).await
    }

    async fn revoke_grants(&self, id: AccountId, which: GrantFilter) -> PortResult<u64> {
        self.end_some_grants(id, which).await
    }

    async fn ended_grants(&self, after: u64) -> PortResult<EndedGrants> {
        self.list_ended_grants(after).await
    }

    async fn publish_key(&self, key: PublicKey, now: DateTime<Utc>) -> PortResult<()> {
        self.add_public_key(key, now).await
    }

    async fn public_keys(&self) -> PortResult<Vec<PublicKey>> {
        self.list_public_keys().await
    }
}

async fn signed_in(
    connection: &mut TimedConnection,
    id: AccountId,
    network: Option<&KeyDigest>,
    now: DateTime<Utc>,
) -> Result<(), Error> {
    sqlx::query(SIGNED_IN_SQL)
        .bind(id.0)
        .bind(now)
        .execute(&mut *connection)
        .await?;
    let Some(network) = network else {
        return Ok(());
    };
    sqlx::query(KNOW_NETWORK_SQL)
        .bind(id.0)
        .bind(&network.0[..])
        .bind(now)
        .execute(&mut *connection)
        .await?;
    sqlx::query(FORGET_NETWORKS_SQL)
        .bind(id.0)
        .bind(i64::from(NETWORKS_MAX))
        .execute(connection)
        .await?;
    Ok(())
}

/// The account with this id.
async fn find(connection: &mut TimedConnection, id: AccountId) -> Result<Option<Account>, Error> {
    let row = sqlx::query(FIND_SQL)
        .bind(id.0)
        .fetch_optional(connection)
        .await?;
    row.map(|row| rows::account(&row, 0)).transpose()
}

/// Makes a payment, locking the account's row until the transaction ends.
async fn pay(
    connection: &mut TimedConnection,
    id: AccountId,
    coins: i64,
    key: &str,
    now: DateTime<Utc>,
) -> Result<PaymentResult, Error> {
    let there_are: Option<i64> = sqlx::query_scalar(COINS_SQL)
        .bind(id.0)
        .fetch_optional(&mut *connection)
        .await?;
    let Some(there_are) = there_are else {
        return Ok(PaymentResult::Nobody);
    };
    let is_paid: bool = sqlx::query_scalar(IS_PAID_SQL)
        .bind(id.0)
        .bind(key)
        .fetch_one(&mut *connection)
        .await?;
    if is_paid {
        return Ok(PaymentResult::Before(there_are.unsigned_abs()));
    }
    let left = there_are.saturating_add(coins);
    if left < 0 {
        return Ok(PaymentResult::TooFew(there_are.unsigned_abs()));
    }
    sqlx::query(PAY_SQL)
        .bind(id.0)
        .bind(key)
        .bind(coins)
        .bind(now)
        .execute(&mut *connection)
        .await?;
    sqlx::query(SET_COINS_SQL)
        .bind(id.0)
        .bind(left)
        .execute(&mut *connection)
        .await?;
    Ok(PaymentResult::Now(left.unsigned_abs()))
}

pub(super) fn payment(row: &PgRow) -> Result<Payment, Error> {
    Ok(Payment {
        key: row.try_get(0)?,
        coins: row.try_get(1)?,
        made_at: row.try_get(2)?,
    })
}
