//! The pool of topics.

use crate::database::Database;
use crate::decode_fields;
use crate::parameter::{AsJson, WorldKey, each};
use crate::query::query;
use crate::statement::{SKIP, statements};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_model::conversations::topic::Topic;
use parlor_ports::PortResult;
use parlor_ports::companions::{PoolState, TopicStore};
use std::collections::BTreeMap;

/// Maximum number of topics in one pool.
const TOPICS_MAX: u32 = 10_000;

decode_fields! {
    PoolState: asked_at, refreshed_at, error;
}

statements! {
    LIST = "SELECT topic FROM topic_pool WHERE world = $1 AND expires_at > $2 {AND NOT own|} ORDER BY {body|text} LIMIT $3";
    STATE = "SELECT asked_at, refreshed_at, error FROM topic_sources WHERE world = $1";
    EXPIRE = "DELETE FROM topic_pool WHERE world = $1 AND expires_at <= $2";
    ADD = "INSERT INTO topic_pool AS t (world, {body|text}, topic, added_at, expires_at)
        SELECT $1, body, topic, $4, $5 FROM unnest($2, $3) AS u (body, topic) ORDER BY body
        ON CONFLICT (world, {body|text}) DO UPDATE
        SET topic = excluded.topic, expires_at = greatest(t.expires_at, excluded.expires_at)";
    REFRESHED = "INSERT INTO topic_sources (world, asked_at, refreshed_at) VALUES ($1, $2, $2)
        ON CONFLICT (world) DO UPDATE SET asked_at = $2, refreshed_at = $2, error = NULL";
    FAILED = "INSERT INTO topic_sources (world, asked_at, error) VALUES ($1, $2, $3)
        ON CONFLICT (world) DO UPDATE SET asked_at = $2, error = $3";
    /// Replaces the topics that come from the world's file, which are marked `own` and never expire. $2 is a JSON
    /// object with those topics, keyed by their texts.
    PUBLISH = "WITH gone AS (DELETE FROM topic_pool WHERE world = $1 AND own AND NOT $2 ? body)
        INSERT INTO topic_pool AS t (world, body, topic, added_at, expires_at, own)
        SELECT $1, key, value, $3, 'infinity'::timestamptz, true FROM jsonb_each($2) ORDER BY key
        ON CONFLICT (world, body) DO UPDATE SET topic = excluded.topic, expires_at = excluded.expires_at, own = true
        WHERE NOT t.own OR t.topic::jsonb <> excluded.topic::jsonb"
        => sqlite: SKIP;
}

#[async_trait]
impl TopicStore for dyn Database {
    async fn pooled_topics(&self, world: &Slug, now: DateTime<Utc>) -> PortResult<Vec<Topic>> {
        let list = query!(LIST, WorldKey(world), now, TOPICS_MAX);
        self.rows("read the pool of topics", list).await
    }

    async fn pool_state(&self, world: &Slug) -> PortResult<PoolState> {
        let find = query!(STATE, WorldKey(world));
        let state = self.row("read the state of the topic pool", find).await?;
        Ok(state.unwrap_or_default())
    }

    async fn refresh_pool(
        &self,
        world: &Slug,
        topics: &[Topic],
        now: DateTime<Utc>,
        expires_at: DateTime<Utc>,
    ) -> PortResult<()> {
        let world = WorldKey(world);
        let topics = by_text(topics);
        let add = query!(
            ADD,
            world,
            each(topics.keys()),
            each(topics.values().map(AsJson)),
            now,
            expires_at
        );
        let queries = vec![
            query!(EXPIRE, world, now),
            add,
            query!(REFRESHED, world, now),
        ];
        self.atomically("refresh the pool of topics", queries)
            .await
            .map(drop)
    }

    async fn publish_topics(
        &self,
        world: &Slug,
        topics: &[Topic],
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let publish = query!(PUBLISH, world, AsJson(by_text(topics)), now);
        self.execute("show a world's topics", publish).await
    }

    async fn pool_failed(&self, world: &Slug, reason: &str, now: DateTime<Utc>) -> PortResult<()> {
        let record = query!(FAILED, WorldKey(world), now, reason);
        self.execute("record a failed refresh of topics", record)
            .await
    }
}

/// Keeps one topic for each text, since one statement can't write a row twice.
fn by_text(topics: &[Topic]) -> BTreeMap<&str, &Topic> {
    topics
        .iter()
        .map(|topic| (topic.text.as_str(), topic))
        .collect()
}
