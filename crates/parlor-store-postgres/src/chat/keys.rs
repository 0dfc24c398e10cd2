//! API keys for worlds that are not public.

use crate::parameter::{array, query};
use crate::row::slug;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_ports::PortResult;
use parlor_ports::keys::{ApiKeys, KeyDigest, KeyRecord};
use sqlx::postgres::PgRow;
use sqlx::{Error, Row};

const ADD_SQL: &str = "
INSERT INTO api_keys
    (prefix, digest, name, worlds, created_at, expires_at, revoked_at, last_used_at, signs_in)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9) ON CONFLICT (prefix) DO NOTHING";
const FIND_SQL: &str = "
SELECT prefix, name, worlds, created_at, expires_at, revoked_at, last_used_at, digest, signs_in
FROM api_keys WHERE prefix = $1";
const LIST_SQL: &str = "
SELECT prefix, name, worlds, created_at, expires_at, revoked_at, last_used_at, signs_in
FROM api_keys ORDER BY created_at DESC, prefix LIMIT $1";
const REVOKE_SQL: &str =
    "UPDATE api_keys SET revoked_at = COALESCE(revoked_at, $2) WHERE prefix = $1";
const USE_SQL: &str =
    "UPDATE api_keys SET last_used_at = GREATEST(last_used_at, $2) WHERE prefix = $1";

#[async_trait]
impl ApiKeys for PostgresStore {
    async fn add_key(&self, record: &KeyRecord, digest: &KeyDigest) -> PortResult<bool> {
        let add = query!(
            ADD_SQL,
            &record.prefix,
            digest,
            &record.name,
            array(&record.worlds),
            record.created_at,
            record.expires_at,
            record.revoked_at,
            record.last_used_at,
            record.signs_in,
        );
        self.changed("can't store a key", add).await
    }

    async fn key(&self, prefix: &str) -> PortResult<Option<(KeyRecord, KeyDigest)>> {
        let key = |row: &PgRow| Ok((record(row)?, KeyDigest(row.try_get(7)?)));
        let find = query!(FIND_SQL, prefix);
        self.row("can't look for a key", find, key).await
    }

    async fn keys(&self, limit: u32) -> PortResult<Vec<KeyRecord>> {
        let list = query!(LIST_SQL, limit);
        self.rows("can't list keys", list, record).await
    }

    async fn revoke_key(&self, prefix: &str, now: DateTime<Utc>) -> PortResult<bool> {
        let revoke = query!(REVOKE_SQL, prefix, now);
        self.changed("can't revoke a key", revoke).await
    }

    async fn use_key(&self, prefix: &str, now: DateTime<Utc>) -> PortResult<()> {
        let note = query!(USE_SQL, prefix, now);
        self.execute("can't record the use of a key", note).await
    }
}

fn record(row: &PgRow) -> Result<KeyRecord, Error> {
    let worlds: Vec<String> = row.try_get(2)?;
    let worlds: Result<Vec<_>, Error> = worlds.iter().map(|world| slug(world)).collect();
    Ok(KeyRecord {
        prefix: row.try_get(0)?,
        name: row.try_get(1)?,
        signs_in: row.try_get("signs_in")?,
        worlds: worlds?,
        created_at: row.try_get(3)?,
        expires_at: row.try_get(4)?,
        revoked_at: row.try_get(5)?,
        last_used_at: row.try_get(6)?,
    })
}
