//! The store's size over time, what has left it, and people's data that has been left alone.

use crate::database::Database;
use crate::decode_fields;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::archive::{HistoryItem, HistoryKind, Month};
use parlor_ports::housekeeping::{
    Housekeeping, IdleTalk, RemovedMonth, SIZE_SAMPLES_FOR, SizeSample,
};
use uuid::Uuid;

/// The person `n.owner` has no chat, seat or line in `n.world`.
const HAS_NO_TALK: &str = "
    NOT EXISTS (SELECT 1 FROM sessions AS s WHERE s.owner = n.owner AND s.world = n.world)
    AND NOT EXISTS (SELECT 1 FROM room_members AS m JOIN rooms AS r ON {r.id = m.room_id|r.seq = m.room}
        WHERE m.account = n.owner AND r.world = n.world)
    AND NOT EXISTS (SELECT 1 FROM room_lines AS l JOIN rooms AS r ON {r.id = l.room_id|r.seq = l.room}
        WHERE l.account = n.owner AND r.world = n.world)";

statements! {
    PREDATES_RETENTION = "SELECT predates_retention FROM identity";
    REMOVED_MONTHS = "SELECT month, removed, archived FROM removed_months
        WHERE world = $1 AND kind = $2 AND removed > 0 ORDER BY month";
    ARCHIVED_IN = "SELECT world, month FROM archived_ids WHERE id = $1";
    SAMPLES = "SELECT at, bytes, capacity_bytes FROM size_samples ORDER BY at";
    ADD_SAMPLE = "INSERT INTO size_samples (at, bytes, capacity_bytes) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING";
    FORGET_SAMPLES = "DELETE FROM size_samples WHERE at < $1 OR at > $2";
    IDLE_CHATS = "SELECT id, owner FROM sessions WHERE status = 'CLOSED' AND updated_at < $1 AND id > $2 ORDER BY id LIMIT $3";
    IDLE_ROOMS = "SELECT id, owner FROM rooms WHERE updated_at < $1 AND id > $2 ORDER BY id LIMIT $3";
    ROOM_HOSTS = "SELECT id FROM room_hosts WHERE alive_until >= $1";
    EXPIRE_MARKS = "DELETE FROM notebook_marks WHERE (owner, world, character, key) IN (
        SELECT owner, world, character, key FROM notebook_marks AS n WHERE n.at < $1 AND ", HAS_NO_TALK, " LIMIT $2)";
    EXPIRE_MEMORIES = "DELETE FROM memories WHERE (owner, world, character) IN (
        SELECT owner, world, character FROM memories AS n WHERE n.since < $1 AND n.through < $1
            AND NOT EXISTS (SELECT 1 FROM notebook_marks AS k
                WHERE k.owner = n.owner AND k.world = n.world AND k.character = n.character)
            AND ", HAS_NO_TALK, " LIMIT $2)";
}

decode_fields! {
    HistoryItem: at, key, rows;
    IdleTalk: id, owner;
    RemovedMonth: month, removed, archived;
    SizeSample: at, bytes, capacity_bytes;
}

#[async_trait]
impl Housekeeping for dyn Database {
    async fn predates_retention(&self) -> PortResult<bool> {
        let found = self.row("read how old the store is", query!(PREDATES_RETENTION));
        Ok(found.await?.unwrap_or(true))
    }

    async fn removed_months(
        &self,
        world: &Slug,
        kind: HistoryKind,
    ) -> PortResult<Vec<RemovedMonth>> {
        let list = query!(REMOVED_MONTHS, world, kind.as_str());
        self.rows("list what has left the store", list).await
    }

    async fn archived_in(&self, id: Uuid) -> PortResult<Option<(Slug, Month)>> {
        self.row("look for what is archived", query!(ARCHIVED_IN, id))
            .await
    }

    async fn size_samples(&self) -> PortResult<Vec<SizeSample>> {
        self.rows("read the store's growth", query!(SAMPLES)).await
    }

    async fn add_size_sample(&self, sample: SizeSample) -> PortResult<()> {
        let add = query!(ADD_SAMPLE, sample.at, sample.bytes, sample.capacity_bytes);
        let forget = query!(FORGET_SAMPLES, sample.at - SIZE_SAMPLES_FOR, sample.at);
        self.transaction("note the store's size", move |tx| async move {
            tx.run(forget).await;
            tx.run(add).await;
            Ok(())
        })
        .await
    }

    async fn idle_chats(
        &self,
        before: DateTime<Utc>,
        after: Uuid,
        limit: u32,
    ) -> PortResult<Vec<IdleTalk>> {
        self.rows(
            "look for idle chats",
            query!(IDLE_CHATS, before, after, limit).slow(),
        )
        .await
    }

    async fn idle_rooms(
        &self,
        before: DateTime<Utc>,
        after: Uuid,
        limit: u32,
    ) -> PortResult<Vec<IdleTalk>> {
        self.rows(
            "look for idle rooms",
            query!(IDLE_ROOMS, before, after, limit).slow(),
        )
        .await
    }

    async fn room_hosts_since(&self, since: DateTime<Utc>) -> PortResult<Vec<Uuid>> {
        self.rows("list the hosts of rooms", query!(ROOM_HOSTS, since))
            .await
    }

    async fn expire_notebooks(&self, before: DateTime<Utc>, limit: u32) -> PortResult<bool> {
        let marks = query!(EXPIRE_MARKS, before, limit).erasing();
        let memories = query!(EXPIRE_MEMORIES, before, limit).erasing();
        self.transaction("delete expired notebooks", move |tx| async move {
            Ok(tx.run(marks).await + tx.run(memories).await > 0)
        })
        .await
    }
}
