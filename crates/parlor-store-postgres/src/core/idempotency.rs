//! Idempotency keys. Those of concurrent requests are stored with one statement.

use crate::decode::decode;
use crate::parameter::{array, query};
use crate::store::{KeyUse, PostgresStore};
use async_trait::async_trait;
use parlor_ports::batcher::BatchWriter;
use parlor_ports::store::IDEMPOTENCY_KEY_LIFETIME;
use parlor_ports::{PortError, PortResult};
use std::collections::HashMap;

const REMEMBER: &str = "can't remember an idempotency key";

/// $1 keys, $2 their digests, $3 now. Keys used before $4 have expired; each call deletes more of them than it adds.
/// If a key is given twice, its first digest counts. Keys are written in their order, so that two processes can't
/// deadlock.
const REMEMBER_SQL: &str = "
WITH forgotten AS (
    DELETE FROM idempotency_keys WHERE key = ANY (ARRAY(
        SELECT key FROM idempotency_keys WHERE used_at < $4 AND key <> ALL ($1::text[])
        ORDER BY used_at LIMIT 100 + cardinality($1::text[]) FOR UPDATE SKIP LOCKED))
)
INSERT INTO idempotency_keys AS k (key, digest, used_at)
SELECT DISTINCT ON (key) key, digest, $3::timestamptz
FROM unnest($1::text[], $2::text[]) WITH ORDINALITY AS u (key, digest, n) ORDER BY key, n
ON CONFLICT (key) DO UPDATE SET
    digest = CASE WHEN k.used_at < $4 THEN excluded.digest ELSE k.digest END,
    used_at = CASE WHEN k.used_at < $4 THEN excluded.used_at ELSE k.used_at END
RETURNING key, digest";

#[async_trait]
impl BatchWriter<KeyUse> for PostgresStore {
    /// The digest with which the key was first used.
    type Outcome = String;

    async fn write_batch(&self, uses: &[KeyUse]) -> PortResult<Vec<String>> {
        let Some(now) = uses.iter().map(|used| used.at).max() else {
            return Ok(Vec::new());
        };
        let remember = query!(
            REMEMBER_SQL,
            array(uses.iter().map(|used| &used.key)),
            array(uses.iter().map(|used| &used.digest)),
            now,
            now - IDEMPOTENCY_KEY_LIFETIME,
        );
        let rows = self.rows(REMEMBER, remember, decode).await?;

        let digests: HashMap<String, String> = rows.into_iter().collect();
        uses.iter()
            .map(|used| digests.get(&used.key).cloned())
            .collect::<Option<_>>()
            .ok_or_else(|| PortError::terminal(REMEMBER, "the database has left one out"))
    }
}
