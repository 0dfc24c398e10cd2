//! API keys for worlds that are not public.

use crate::database::Database;
use crate::decode_fields;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::keys::{ApiKeys, KeyDigest, KeyRecord};

const COLUMNS: &str =
    "prefix, name, worlds, created_at, expires_at, revoked_at, last_used_at, signs_in";

decode_fields! {
    KeyRecord: prefix, name, worlds, created_at, expires_at, revoked_at, last_used_at, can_sign_people_in;
}

statements! {
    ADD = "INSERT INTO api_keys (", COLUMNS, ", digest)
        VALUES ($1, $2, {string_to_array($3, ' ')|$3}, $4, $5, $6, $7, $8, $9) ON CONFLICT (prefix) DO NOTHING";
    FIND = "SELECT", COLUMNS, ", digest FROM api_keys WHERE prefix = $1";
    LIST = "SELECT", COLUMNS, "FROM api_keys ORDER BY created_at DESC, prefix LIMIT $1";
    REVOKE = "UPDATE api_keys SET revoked_at = coalesce(revoked_at, $2) WHERE prefix = $1";
    USE = "UPDATE api_keys SET last_used_at = greatest(coalesce(last_used_at, $2), $2) WHERE prefix = $1";
}

#[async_trait]
impl ApiKeys for dyn Database {
    async fn add_key(&self, record: &KeyRecord, digest: &KeyDigest) -> PortResult<bool> {
        let worlds: Vec<_> = record.worlds.iter().map(Slug::as_str).collect();
        let add = query!(
            ADD,
            record.prefix,
            record.name,
            worlds.join(" "),
            record.created_at,
            record.expires_at,
            record.revoked_at,
            record.last_used_at,
            record.can_sign_people_in,
            digest
        );
        self.changed_any_row("store a key", add).await
    }

    async fn key(&self, prefix: &str) -> PortResult<Option<(KeyRecord, KeyDigest)>> {
        self.row("look for a key", query!(FIND, prefix)).await
    }

    async fn keys(&self, limit: u32) -> PortResult<Vec<KeyRecord>> {
        self.rows("list keys", query!(LIST, limit)).await
    }

    async fn revoke_key(&self, prefix: &str, now: DateTime<Utc>) -> PortResult<bool> {
        let revoke = query!(REVOKE, prefix, now);
        self.changed_any_row("revoke a key", revoke).await
    }

    async fn use_key(&self, prefix: &str, now: DateTime<Utc>) -> PortResult<()> {
        let note = query!(USE, prefix, now);
        self.execute("record the use of a key", note).await
    }
}
