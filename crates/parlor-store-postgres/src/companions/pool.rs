//! The pool of topics.

use crate::decode::{decode, decode_fields};
use crate::parameter::{array, query};
use crate::store::PostgresStore;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_model::world::Topic;
use parlor_ports::PortResult;
use parlor_ports::companions::PoolState;

/// Maximum number of topics in one pool.
const TOPICS_MAX: i64 = 10_000;

const READ_SQL: &str = "
SELECT topic FROM topic_pool WHERE world = $1 AND expires_at > $2 AND NOT own
ORDER BY body LIMIT $3";
const STATE_SQL: &str = "SELECT asked_at, refreshed_at, error FROM topic_sources WHERE world = $1";
const ADD_SQL: &str = "
INSERT INTO topic_pool AS t (world, body, topic, added_at, expires_at)
SELECT DISTINCT ON (u.body) $1, u.body, u.topic::json, $4, $5
FROM unnest($2::text[], $3::text[]) AS u (body, topic)
ON CONFLICT (world, body) DO UPDATE
    SET topic = excluded.topic, expires_at = GREATEST(t.expires_at, excluded.expires_at)";
/// $2 and $3: the topics of the world's file, which never expire.
const PUBLISH_SQL: &str = "
WITH given AS (
    SELECT DISTINCT ON (u.body) u.body, u.topic::json AS topic
    FROM unnest($2::text[], $3::text[]) AS u (body, topic) ORDER BY u.body
), gone AS (
    DELETE FROM topic_pool WHERE world = $1 AND own AND body <> ALL ($2)
)
INSERT INTO topic_pool AS t (world, body, topic, added_at, expires_at, own)
SELECT $1, body, topic, $4, 'infinity'::timestamptz, true FROM given ORDER BY body
ON CONFLICT (world, body) DO UPDATE
    SET topic = excluded.topic, expires_at = excluded.expires_at, own = true
    WHERE NOT t.own OR t.topic::text <> excluded.topic::text";
const EXPIRE_SQL: &str = "DELETE FROM topic_pool WHERE world = $1 AND expires_at <= $2";
const DONE_SQL: &str = "
INSERT INTO topic_sources (world, asked_at, refreshed_at, error) VALUES ($1, $2, $2, NULL)
ON CONFLICT (world) DO UPDATE SET asked_at = $2, refreshed_at = $2, error = NULL";
const FAILED_SQL: &str = "
INSERT INTO topic_sources (world, asked_at, refreshed_at, error) VALUES ($1, $2, NULL, $3)
ON CONFLICT (world) DO UPDATE SET asked_at = $2, error = $3";

decode_fields! {
    PoolState: asked_at, refreshed_at, error;
}

/// Each topic's text, and the whole topic as JSON.
fn columns(topics: &[Topic]) -> (Vec<&str>, Vec<String>) {
    let column = |topic: &Topic| serde_json::to_string(topic).unwrap_or_default();
    let texts = topics.iter().map(|topic| topic.text.as_str());
    (texts.collect(), topics.iter().map(column).collect())
}

impl PostgresStore {
    pub(super) async fn read_pool(
        &self,
        world: &Slug,
        now: DateTime<Utc>,
    ) -> PortResult<Vec<Topic>> {
        let list = query!(READ_SQL, world, now, TOPICS_MAX);
        self.rows("can't read the pool of topics", list, decode)
            .await
    }

    pub(super) async fn read_pool_state(&self, world: &Slug) -> PortResult<PoolState> {
        let find = query!(STATE_SQL, world);
        let found = self.row("can't read the state of the topic pool", find, decode);
        Ok(found.await?.unwrap_or_default())
    }

    pub(super) async fn write_pool(
        &self,
        world: &Slug,
        topics: &[Topic],
        now: DateTime<Utc>,
        expires_at: DateTime<Utc>,
    ) -> PortResult<()> {
        const WHAT: &str = "can't refresh the pool of topics";
        self.with_transaction(WHAT, |mut transaction| async move {
            let (texts, whole) = columns(topics);
            transaction.run(query!(EXPIRE_SQL, world, now)).await?;
            let statement = query!(ADD_SQL, world, array(texts), array(whole), now, expires_at);
            transaction.run(statement).await?;
            transaction.run(query!(DONE_SQL, world, now)).await?;
            transaction.commit().await
        })
        .await
    }

    pub(super) async fn write_own_topics(
        &self,
        world: &Slug,
        topics: &[Topic],
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let (texts, whole) = columns(topics);
        let publish = query!(PUBLISH_SQL, world, array(texts), array(whole), now);
        self.execute("can't show a world's topics", publish).await
    }

    pub(super) async fn write_pool_failure(
        &self,
        world: &Slug,
        reason: &str,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let note = query!(FAILED_SQL, world, now, reason);
        self.execute("can't record a failed refresh of topics", note)
            .await
    }
}
