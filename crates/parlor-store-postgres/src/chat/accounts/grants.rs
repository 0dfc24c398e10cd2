//! Grants, which keep people signed in, and public keys.

use super::rows::{self, ACCOUNT_COLUMNS, GRANT_COLUMNS, account_columns, grant_columns};
use crate::connection::TimedConnection;
use crate::store::PostgresStore;
use chrono::{DateTime, Utc};
use parlor_model::AccountId;
use parlor_model::account::Account;
use parlor_ports::PortResult;
use parlor_ports::accounts::{
    ENDED_FOR, EndedGrants, GRANTS_MAX, Grant, GrantFilter, GrantKind, KEY_SILENCE_MAX, KeyDigest,
    PUBLIC_KEYS_MAX, PublicKey, RotateResult,
};
use sqlx::postgres::PgRow;
use sqlx::{Error, Row};
use uuid::Uuid;

/// The lock keeps the account from being deleted before the grant is inserted.
const ADD_SQL: &str = "
INSERT INTO grants (id, account, cookie, digest, created_at, expires_at, device)
SELECT $1, id, $3, $4, $5, $6, $7 FROM accounts WHERE id = $2 FOR KEY SHARE";
const PRUNE_SQL: &str = "
DELETE FROM grants WHERE account = $1 AND (expires_at <= $2 OR id IN
    (SELECT id FROM grants WHERE account = $1 ORDER BY created_at DESC, id OFFSET $3))";
/// Uses the same clock as the trigger that writes these rows. Skips rows that others are deleting.
const FORGET_ENDED_SQL: &str = "
DELETE FROM ended_grants WHERE ctid = ANY (ARRAY(
    SELECT ctid FROM ended_grants WHERE ended_at < clock_timestamp() - make_interval(secs => $1)
    FOR UPDATE SKIP LOCKED))";
const ROTATE_SQL: &str = "
UPDATE grants SET digest = $3
WHERE id = $1 AND digest = $2 AND NOT cookie AND expires_at > $4 RETURNING account";
const END_STOLEN_SQL: &str = "
DELETE FROM grants WHERE id = $1 AND NOT cookie AND expires_at > $2 RETURNING account";
const END_SQL: &str = "DELETE FROM grants WHERE id = $1";
const END_OWN_SQL: &str = "DELETE FROM grants WHERE account = $1 AND id = $2";
const END_OTHERS_SQL: &str = "DELETE FROM grants WHERE account = $1 AND id <> $2";
/// Grants ended by open transactions are returned by a later call, which starts at the oldest such transaction.
const ENDED_SQL: &str = "
SELECT pg_snapshot_xmin(pg_current_snapshot())::text,
    ARRAY(SELECT id FROM ended_grants WHERE xact >= $1::text::xid8)";
const FIND_SQL: &str = concat!(
    "SELECT ",
    grant_columns!(),
    ", ",
    account_columns!(),
    ", g.digest FROM grants AS g JOIN accounts AS a ON a.id = g.account
     WHERE g.id = $1 AND g.expires_at > $2"
);
const LIST_SQL: &str = concat!(
    "SELECT ",
    grant_columns!(),
    " FROM grants AS g WHERE g.account = $1 ORDER BY g.created_at DESC, g.id LIMIT $2"
);
const PUBLISH_SQL: &str = "
INSERT INTO public_keys AS k (key, published_at) VALUES ($1, $2)
ON CONFLICT (key) DO UPDATE SET published_at = GREATEST(k.published_at, $2)";
const FORGET_SQL: &str = "DELETE FROM public_keys WHERE published_at < $1";
const KEYS_SQL: &str = "SELECT key FROM public_keys ORDER BY published_at DESC, key LIMIT $1";

impl PostgresStore {
    pub(super) async fn add_grant(
        &self,
        grant: &Grant,
        secret: &KeyDigest,
        now: DateTime<Utc>,
    ) -> PortResult<bool> {
        self.with_transaction("can't keep a grant", |mut transaction| async move {
            let added = add(&mut transaction, grant, secret, now).await?;
            transaction.commit_if(added).await?;
            Ok(added)
        })
        .await
    }

    pub(super) async fn rotate_grant(
        &self,
        id: Uuid,
        old: &KeyDigest,
        new: &KeyDigest,
        now: DateTime<Utc>,
    ) -> PortResult<RotateResult> {
        const WHAT: &str = "can't change the secret of a grant";
        self.with_connection(WHAT, |mut connection| async move {
            rotate(&mut connection, id, old, new, now).await
        })
        .await
    }

    pub(super) async fn find_grant(
        &self,
        id: Uuid,
        now: DateTime<Utc>,
    ) -> PortResult<Option<(Grant, KeyDigest, Account)>> {
        let find = sqlx::query(FIND_SQL).bind(id).bind(now);
        self.row("can't read a grant", find, granted).await
    }

    pub(super) async fn list_grants(&self, id: AccountId) -> PortResult<Vec<Grant>> {
        let list = sqlx::query(LIST_SQL).bind(id.0).bind(i64::from(GRANTS_MAX));
        self.rows("can't list grants", list, rows::grant).await
    }

    pub(super) async fn end_grant(&self, id: Uuid) -> PortResult<()> {
        let end = sqlx::query(END_SQL).bind(id);
        self.execute("can't end a grant", end).await
    }

    pub(super) async fn end_some_grants(
        &self,
        id: AccountId,
        which: GrantFilter,
    ) -> PortResult<u64> {
        let (end, grant) = match which {
            GrantFilter::One(grant) => (END_OWN_SQL, grant),
            GrantFilter::Others(grant) => (END_OTHERS_SQL, grant),
        };
        let end = sqlx::query(end).bind(id.0).bind(grant);
        self.count_changed("can't end grants", end).await
    }

    pub(super) async fn list_ended_grants(&self, after: u64) -> PortResult<EndedGrants> {
        let ended = |row: &PgRow| {
            let next = row.try_get::<&str, _>(0)?.parse::<u64>();
            Ok(EndedGrants {
                next: next.map_err(|error| Error::Decode(Box::new(error)))?,
                ids: row.try_get(1)?,
            })
        };
        let list = sqlx::query(ENDED_SQL).bind(after.to_string());
        self.one_row("can't read ended grants", list, ended).await
    }

    pub(super) async fn add_public_key(
        &self,
        key: PublicKey,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        self.with_connection("can't publish a key", |mut connection| async move {
            sqlx::query(PUBLISH_SQL)
                .bind(&key.0[..])
                .bind(now)
                .execute(&mut *connection)
                .await?;
            sqlx::query(FORGET_SQL)
                .bind(now - KEY_SILENCE_MAX)
                .execute(&mut *connection)
                .await?;
            Ok(())
        })
        .await
    }

    pub(super) async fn list_public_keys(&self) -> PortResult<Vec<PublicKey>> {
        let key = |row: &PgRow| rows::bytes32(row.try_get(0)?).map(PublicKey);
        let list = sqlx::query(KEYS_SQL).bind(i64::from(PUBLIC_KEYS_MAX));
        self.rows("can't list public keys", list, key).await
    }
}

async fn add(
    connection: &mut TimedConnection,
    grant: &Grant,
    secret: &KeyDigest,
    now: DateTime<Utc>,
) -> Result<bool, Error> {
    let added = sqlx::query(ADD_SQL)
        .bind(grant.id)
        .bind(grant.account.0)
        .bind(grant.kind == GrantKind::Cookie)
        .bind(&secret.0[..])
        .bind(grant.created_at)
        .bind(grant.expires_at)
        .bind(&grant.device)
        .execute(&mut *connection)
        .await?;
    if added.rows_affected() == 0 {
        return Ok(false);
    }
    sqlx::query(PRUNE_SQL)
        .bind(grant.account.0)
        .bind(now)
        .bind(i64::from(GRANTS_MAX))
        .execute(&mut *connection)
        .await?;
    sqlx::query(FORGET_ENDED_SQL)
        .bind(ENDED_FOR.as_seconds_f64())
        .execute(connection)
        .await?;
    Ok(true)
}

/// Needs no transaction: a second caller with the same old secret waits on the row lock, then finds that the secret
/// has changed.
async fn rotate(
    connection: &mut TimedConnection,
    id: Uuid,
    old: &KeyDigest,
    new: &KeyDigest,
    now: DateTime<Utc>,
) -> Result<RotateResult, Error> {
    let rotated: Option<Uuid> = sqlx::query_scalar(ROTATE_SQL)
        .bind(id)
        .bind(&old.0[..])
        .bind(&new.0[..])
        .bind(now)
        .fetch_optional(&mut *connection)
        .await?;
    if let Some(account) = rotated {
        let account = super::find(connection, AccountId(account)).await?;
        return Ok(account.map_or(RotateResult::Unknown, |account| {
            RotateResult::Rotated(Box::new(account))
        }));
    }
    let stolen: Option<Uuid> = sqlx::query_scalar(END_STOLEN_SQL)
        .bind(id)
        .bind(now)
        .fetch_optional(connection)
        .await?;
    Ok(stolen.map_or(RotateResult::Unknown, |account| {
        RotateResult::Reused(AccountId(account))
    }))
}

fn granted(row: &PgRow) -> Result<(Grant, KeyDigest, Account), Error> {
    Ok((
        rows::grant(row)?,
        rows::digest(row, GRANT_COLUMNS + ACCOUNT_COLUMNS)?,
        rows::account(row, GRANT_COLUMNS)?,
    ))
}
