//! The pool of topics.

use crate::codec::to_json;
use crate::decode::decode_fields;
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::writer::Tx;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_model::world::Topic;
use parlor_ports::companions::PoolState;

/// Maximum number of topics in one pool.
pub(super) const TOPICS_MAX: u32 = 10_000;

pub(super) const READ: &str = "SELECT topic FROM topic_pool WHERE world = ?1 AND expires_at > ?2 \
     ORDER BY text LIMIT ?3";
pub(super) const STATE: &str =
    "SELECT asked_at, refreshed_at, error FROM topic_sources WHERE world = ?1";
const ADD: &str = "INSERT INTO topic_pool (world, text, topic, added_at, expires_at) \
     VALUES (?1, ?2, ?3, ?4, ?5) ON CONFLICT (world, text) DO UPDATE SET \
     topic = excluded.topic, expires_at = max(expires_at, excluded.expires_at)";
const EXPIRE: &str = "DELETE FROM topic_pool WHERE world = ?1 AND expires_at <= ?2";
const DONE: &str = "INSERT INTO topic_sources (world, asked_at, refreshed_at) VALUES (?1, ?2, ?2) \
     ON CONFLICT (world) DO UPDATE SET asked_at = ?2, refreshed_at = ?2, error = NULL";
pub(super) const FAILED: &str = "INSERT INTO topic_sources (world, asked_at, error) VALUES (?1, ?2, ?3) \
     ON CONFLICT (world) DO UPDATE SET asked_at = ?2, error = ?3";

decode_fields! {
    PoolState: asked_at, refreshed_at, error;
}

pub(super) fn refresh(
    tx: &mut Tx<'_>,
    world: &Slug,
    topics: &[Topic],
    now: DateTime<Utc>,
    expires_at: DateTime<Utc>,
) -> Result<()> {
    let world = tx.world(world.as_str())?;
    tx.run(EXPIRE, params![world, now])?;
    let mut add = tx.conn.prepare_cached(ADD)?;
    for topic in topics {
        add.execute(params![world, topic.text, to_json(topic), now, expires_at])?;
    }
    tx.run(DONE, params![world, now])?;
    Ok(())
}
