//! Grants, which keep people signed in, and public keys.

use crate::codec;
use crate::decode::decode;
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::writer::Tx;
use chrono::{DateTime, Utc};
use parlor_model::AccountId;
use parlor_ports::accounts::{
    ENDED_FOR, EndedGrants, GRANTS_MAX, Grant, GrantKind, KEY_SILENCE_MAX, PublicKey, RotateResult,
};
use rusqlite::Connection;
use uuid::Uuid;

const ADD: &str = "INSERT INTO grants (id, account, cookie, digest, created_at, expires_at, device)
     SELECT ?1, id, ?3, ?4, ?5, ?6, ?7 FROM accounts WHERE id = ?2";
const PRUNE: &str = "DELETE FROM grants WHERE account = ?1 AND (expires_at <= ?2 OR id IN
     (SELECT id FROM grants WHERE account = ?1 ORDER BY created_at DESC, id LIMIT -1 OFFSET ?3))";
/// Uses the same clock as the trigger that writes these rows.
const FORGET_ENDED: &str = "DELETE FROM ended_grants WHERE ended_at < (unixepoch() - ?1) * 1000000";
const ROTATE: &str = "UPDATE grants SET digest = ?3
     WHERE id = ?1 AND digest = ?2 AND cookie = 0 AND expires_at > ?4 RETURNING account";
const END_STOLEN: &str = "DELETE FROM grants
     WHERE id = ?1 AND cookie = 0 AND expires_at > ?2 RETURNING account";
pub(super) const END: &str = "DELETE FROM grants WHERE id = ?1";
pub(super) const END_OWN: &str = "DELETE FROM grants WHERE account = ?1 AND id = ?2";
pub(super) const END_OTHERS: &str = "DELETE FROM grants WHERE account = ?1 AND id <> ?2";
const ENDED: &str = "SELECT seq, id FROM ended_grants WHERE seq > ?1 ORDER BY seq";
pub(super) const FIND: &str =
    "SELECT g.id, g.account, g.cookie, g.created_at, g.expires_at, g.device, g.digest,
     a.id, a.username, a.name, a.admin, a.coins, a.created_at, a.last_login_at
     FROM grants AS g JOIN accounts AS a ON a.id = g.account WHERE g.id = ?1 AND g.expires_at > ?2";
pub(super) const LIST: &str =
    "SELECT id, account, cookie, created_at, expires_at, device FROM grants
     WHERE account = ?1 ORDER BY created_at DESC, id LIMIT ?2";
const PUBLISH: &str = "INSERT INTO public_keys (key, published_at) VALUES (?1, ?2)
     ON CONFLICT (key) DO UPDATE SET published_at = max(published_at, ?2)";
const FORGET: &str = "DELETE FROM public_keys WHERE published_at < ?1";
pub(super) const KEYS: &str =
    "SELECT key FROM public_keys ORDER BY published_at DESC, key LIMIT ?1";

pub(super) fn add(
    tx: &mut Tx<'_>,
    grant: &Grant,
    secret: [u8; 32],
    now: DateTime<Utc>,
) -> Result<bool> {
    let values = params![
        grant.id,
        grant.account,
        grant.kind == GrantKind::Cookie,
        secret,
        grant.created_at,
        grant.expires_at,
        grant.device,
    ];
    let added = tx.run(ADD, values)?;
    if added > 0 {
        tx.run(PRUNE, params![grant.account, now, GRANTS_MAX])?;
        tx.run(FORGET_ENDED, params![ENDED_FOR.num_seconds()])?;
    }
    Ok(added > 0)
}

pub(super) fn rotate(
    tx: &mut Tx<'_>,
    id: Uuid,
    old: [u8; 32],
    new: [u8; 32],
    now: DateTime<Utc>,
) -> Result<RotateResult> {
    let rotated: Option<AccountId> = tx.row(ROTATE, params![id, old, new, now], decode)?;
    if let Some(account) = rotated {
        let account = tx.row(super::FIND, params![account], decode)?;
        return Ok(account.map_or(RotateResult::Unknown, |account| {
            RotateResult::Rotated(Box::new(account))
        }));
    }
    let stolen = tx.row(END_STOLEN, params![id, now], decode)?;
    Ok(stolen.map_or(RotateResult::Unknown, RotateResult::Reused))
}

/// There is only one writer, so the rows become visible in `seq` order.
pub(super) fn ended(conn: &Connection, after: u64) -> Result<EndedGrants> {
    let after = codec::integer(after);
    let found: Vec<(i64, Uuid)> = conn.rows(ENDED, params![after], decode)?;
    Ok(EndedGrants {
        next: found.last().map_or(after, |(seq, _)| *seq).unsigned_abs(),
        ids: found.into_iter().map(|(_, id)| id).collect(),
    })
}

pub(super) fn publish(tx: &mut Tx<'_>, key: PublicKey, now: DateTime<Utc>) -> Result<()> {
    tx.run(PUBLISH, params![key.0, now])?;
    tx.run(FORGET, params![now - KEY_SILENCE_MAX])?;
    Ok(())
}
