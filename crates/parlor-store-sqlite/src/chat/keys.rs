//! API keys for worlds that are not public.

use crate::codec;
use crate::query::query;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::keys::{ApiKeys, KeyDigest, KeyRecord};
use rusqlite::Row;

const ADD: &str = "INSERT INTO api_keys
     (prefix, digest, name, worlds, created_at, expires_at, revoked_at, last_used_at, signs_in)
     VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9) ON CONFLICT (prefix) DO NOTHING";
const FIND: &str = "SELECT prefix, name, worlds, created_at, expires_at, revoked_at, last_used_at,
     digest, signs_in FROM api_keys WHERE prefix = ?1";
const LIST: &str = "SELECT prefix, name, worlds, created_at, expires_at, revoked_at, last_used_at,
     signs_in FROM api_keys ORDER BY created_at DESC, prefix LIMIT ?1";
const REVOKE: &str = "UPDATE api_keys SET revoked_at = ifnull(revoked_at, ?2) WHERE prefix = ?1";
const USE: &str = "UPDATE api_keys SET last_used_at = max(ifnull(last_used_at, ?2), ?2)
     WHERE prefix = ?1";
/// The column of a digest in [`FIND`].
const DIGEST: usize = 7;

#[async_trait]
impl ApiKeys for SqliteStore {
    async fn add_key(&self, record: &KeyRecord, digest: &KeyDigest) -> PortResult<bool> {
        let add = query!(
            ADD,
            record.prefix,
            digest.0,
            record.name,
            words_of(&record.worlds),
            record.created_at,
            record.expires_at,
            record.revoked_at,
            record.last_used_at,
            record.signs_in
        );
        self.changed("store a key", add).await
    }

    async fn key(&self, prefix: &str) -> PortResult<Option<(KeyRecord, KeyDigest)>> {
        let key = |row: &Row<'_>| Ok((record(row)?, KeyDigest(row.get(DIGEST)?)));
        let find = query!(FIND, prefix);
        self.row("look for a key", find, key).await
    }

    async fn keys(&self, limit: u32) -> PortResult<Vec<KeyRecord>> {
        let list = query!(LIST, limit);
        self.rows("list keys", list, record).await
    }

    async fn revoke_key(&self, prefix: &str, now: DateTime<Utc>) -> PortResult<bool> {
        let revoke = query!(REVOKE, prefix, now);
        self.changed("revoke a key", revoke).await
    }

    async fn use_key(&self, prefix: &str, now: DateTime<Utc>) -> PortResult<()> {
        let note = query!(USE, prefix, now);
        self.execute("record the use of a key", note).await
    }
}

fn record(row: &Row<'_>) -> rusqlite::Result<KeyRecord> {
    Ok(KeyRecord {
        prefix: row.get(0)?,
        name: row.get(1)?,
        signs_in: row.get("signs_in")?,
        worlds: worlds_of(codec::text(row, 2)?)?,
        created_at: codec::time(row, 3)?,
        expires_at: codec::optional_time(row, 4)?,
        revoked_at: codec::optional_time(row, 5)?,
        last_used_at: codec::optional_time(row, 6)?,
    })
}

fn words_of(worlds: &[Slug]) -> String {
    let words: Vec<_> = worlds.iter().map(Slug::as_str).collect();
    words.join(" ")
}

fn worlds_of(words: &str) -> rusqlite::Result<Vec<Slug>> {
    let slug = |word: &str| Slug::new(word).map_err(|error| codec::unreadable(2, error));
    words.split_whitespace().map(slug).collect()
}
