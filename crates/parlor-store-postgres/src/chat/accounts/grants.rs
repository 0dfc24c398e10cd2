//! Grants, which keep people signed in, and public keys.

use super::account_columns;
use crate::connection::TimedConnection;
use crate::decode::decode;
use crate::parameter::query;
use chrono::{DateTime, Utc};
use parlor_model::AccountId;
use parlor_model::account::Account;
use parlor_ports::accounts::{
    ENDED_FOR, EndedGrants, GRANTS_MAX, Grant, GrantKind, KEY_SILENCE_MAX, KeyDigest, PublicKey,
    RotateResult,
};
use sqlx::postgres::PgRow;
use sqlx::{Error, Row};
use uuid::Uuid;

/// The columns of a grant; the table is `g`.
macro_rules! grant_columns {
    () => {
        "g.id, g.account, g.cookie, g.created_at, g.expires_at, g.device"
    };
}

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
pub(super) const END_SQL: &str = "DELETE FROM grants WHERE id = $1";
pub(super) const END_OWN_SQL: &str = "DELETE FROM grants WHERE account = $1 AND id = $2";
pub(super) const END_OTHERS_SQL: &str = "DELETE FROM grants WHERE account = $1 AND id <> $2";
/// Grants ended by open transactions are returned by a later call, which starts at the oldest such transaction.
pub(super) const ENDED_SQL: &str = "
SELECT pg_snapshot_xmin(pg_current_snapshot())::text,
    ARRAY(SELECT id FROM ended_grants WHERE xact >= $1::text::xid8)";
pub(super) const FIND_SQL: &str = concat!(
    "SELECT ",
    grant_columns!(),
    ", ",
    account_columns!(),
    ", g.digest FROM grants AS g JOIN accounts AS a ON a.id = g.account
     WHERE g.id = $1 AND g.expires_at > $2"
);
pub(super) const LIST_SQL: &str = concat!(
    "SELECT ",
    grant_columns!(),
    " FROM grants AS g WHERE g.account = $1 ORDER BY g.created_at DESC, g.id LIMIT $2"
);
const PUBLISH_SQL: &str = "
INSERT INTO public_keys AS k (key, published_at) VALUES ($1, $2)
ON CONFLICT (key) DO UPDATE SET published_at = GREATEST(k.published_at, $2)";
const FORGET_SQL: &str = "DELETE FROM public_keys WHERE published_at < $1";
pub(super) const KEYS_SQL: &str =
    "SELECT key FROM public_keys ORDER BY published_at DESC, key LIMIT $1";

pub(super) async fn add(
    connection: &mut TimedConnection,
    grant: &Grant,
    secret: &KeyDigest,
    now: DateTime<Utc>,
) -> Result<bool, Error> {
    let add = query!(
        ADD_SQL,
        grant.id,
        grant.account,
        grant.kind == GrantKind::Cookie,
        secret,
        grant.created_at,
        grant.expires_at,
        grant.device.as_deref(),
    );
    if connection.run(add).await? == 0 {
        return Ok(false);
    }
    let prune = query!(PRUNE_SQL, grant.account, now, GRANTS_MAX);
    connection.run(prune).await?;
    let forget_ended = query!(FORGET_ENDED_SQL, ENDED_FOR.as_seconds_f64());
    connection.run(forget_ended).await?;
    Ok(true)
}

/// Needs no transaction: a second caller with the same old secret waits on the row lock, then finds that the secret
/// has changed.
pub(super) async fn rotate(
    connection: &mut TimedConnection,
    id: Uuid,
    old: &KeyDigest,
    new: &KeyDigest,
    now: DateTime<Utc>,
) -> Result<RotateResult, Error> {
    let rotate = query!(ROTATE_SQL, id, old, new, now);
    if let Some(account) = connection.row(rotate, decode::<AccountId>).await? {
        let find = query!(super::FIND_SQL, account);
        let account = connection.row(find, decode).await?;
        return Ok(account.map_or(RotateResult::Unknown, |account| {
            RotateResult::Rotated(Box::new(account))
        }));
    }
    let end = query!(END_STOLEN_SQL, id, now);
    let stolen = connection.row(end, decode).await?;
    Ok(stolen.map_or(RotateResult::Unknown, RotateResult::Reused))
}

pub(super) async fn publish(
    connection: &mut TimedConnection,
    key: PublicKey,
    now: DateTime<Utc>,
) -> Result<(), Error> {
    connection.run(query!(PUBLISH_SQL, &key.0[..], now)).await?;
    let forget = query!(FORGET_SQL, now - KEY_SILENCE_MAX);
    connection.run(forget).await.map(drop)
}

pub(super) fn ended(row: &PgRow) -> Result<EndedGrants, Error> {
    let next = row.try_get::<&str, _>(0)?.parse::<u64>();
    Ok(EndedGrants {
        next: next.map_err(|error| Error::Decode(Box::new(error)))?,
        ids: row.try_get(1)?,
    })
}

pub(super) fn granted(row: &PgRow) -> Result<(Grant, KeyDigest, Account), Error> {
    let (grant, account, digest) = decode(row)?;
    Ok((grant, digest, account))
}
