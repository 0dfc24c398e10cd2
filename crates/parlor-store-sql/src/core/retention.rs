//! The retention in force, the last use of people's data, and what has left the store.

use crate::database::Database;
use crate::decode_fields;
use crate::parameter::AsJson;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::retention::RetentionState;
use parlor_model::{ConversationId, Slug};
use parlor_ports::PortResult;
use parlor_ports::archive::{HistoryItem, HistoryKind, Month};
use parlor_ports::retention::{IdleTalk, RemovedMonth, RetentionStore, UsedThing};
use uuid::Uuid;

/// The time that is recorded for a use at $3: a clock that is behind must not make a talk look old.
const TIME_OF_USE: &str = "greatest($3, coalesce((SELECT trusted_at FROM retention_state), $3))";
/// The room `rooms` has the account $1 among its members.
const IS_MEMBER: &str = "EXISTS (SELECT 1 FROM room_members AS m
    WHERE {m.room_id = rooms.id|m.room = rooms.seq} AND m.account = $1)";
const KEEP_LATER_USE: &str =
    "ON CONFLICT (owner, world) DO UPDATE SET used_at = greatest(u.used_at, excluded.used_at)";
const IS_IDLE_CHAT: &str = "status = 'CLOSED' AND updated_at < $1 AND used_at < $1";
const IS_IDLE_ROOM: &str = "updated_at < $1 AND used_at < $1";
/// The person `n.owner` has used nothing in `n.world` from $1 on.
const IS_IDLE_PERSON: &str = "NOT EXISTS (SELECT 1 FROM person_uses AS u
    WHERE u.owner = n.owner AND u.world = n.world AND u.used_at >= $1)";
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
    STORE_MOVES = "SELECT store_moves FROM identity";

    STATE = "SELECT state, revision FROM retention_state";
    /// Changes no row if the stored revision is no longer $1.
    REPLACE_STATE = "INSERT INTO retention_state AS s (id, revision, trusted_at, state) VALUES (1, $1 + 1, $2, $3)
        ON CONFLICT (id) DO UPDATE SET revision = $1 + 1, trusted_at = $2, state = $3 WHERE s.revision = $1";

    USE_CHAT = "UPDATE sessions SET used_at = greatest(used_at,", TIME_OF_USE, ") WHERE id = $2 AND owner = $1";
    USE_ROOM = "UPDATE rooms SET used_at = greatest(used_at,", TIME_OF_USE, ") WHERE id = $2 AND", IS_MEMBER;
    /// The lock keeps the account from being deleted before the row is inserted.
    USE_WORLD_OF_TALK = "INSERT INTO person_uses AS u (owner, world, used_at)
        SELECT a.id, t.world,", TIME_OF_USE, "FROM accounts AS a, (
            SELECT world FROM sessions WHERE id = $2 AND owner = $1
            UNION SELECT world FROM rooms WHERE id = $2 AND", IS_MEMBER, ") AS t
        WHERE a.id = $1 FOR KEY SHARE OF a", KEEP_LATER_USE;
    USE_WORLD = "INSERT INTO person_uses AS u (owner, world, used_at)
        SELECT id, $2,", TIME_OF_USE, "FROM accounts WHERE id = $1 FOR KEY SHARE", KEEP_LATER_USE;
    USE_GUEST = "UPDATE guests SET seen_at = greatest(seen_at, $2) WHERE account = $1";

    IDLE_CHATS = "SELECT id, owner FROM sessions WHERE", IS_IDLE_CHAT, "AND id > $2 ORDER BY id LIMIT $3";
    IDLE_ROOMS = "SELECT id, owner FROM rooms WHERE", IS_IDLE_ROOM, "AND id > $2 ORDER BY id LIMIT $3";
    IS_IDLE = "SELECT EXISTS (SELECT 1 FROM sessions WHERE id = $2 AND", IS_IDLE_CHAT, ")
        OR EXISTS (SELECT 1 FROM rooms WHERE id = $2 AND", IS_IDLE_ROOM, ")";
    COUNT_IDLE_MARKS = "SELECT count(*) FROM notebook_marks AS n WHERE n.at < $1 AND", IS_IDLE_PERSON;
    ROOM_HOSTS = "SELECT id FROM room_hosts WHERE alive_until >= $1";
    EXPIRE_MARKS = "DELETE FROM notebook_marks WHERE (owner, world, character, key) IN (
        SELECT owner, world, character, key FROM notebook_marks AS n WHERE n.at < $1
            AND", IS_IDLE_PERSON, "AND", HAS_NO_TALK, "LIMIT $2)";
    EXPIRE_MEMORIES = "DELETE FROM memories WHERE (owner, world, character) IN (
        SELECT owner, world, character FROM memories AS n WHERE n.since < $1 AND n.through < $1
            AND NOT EXISTS (SELECT 1 FROM notebook_marks AS k
                WHERE k.owner = n.owner AND k.world = n.world AND k.character = n.character)
            AND", IS_IDLE_PERSON, "AND", HAS_NO_TALK, "LIMIT $2)";
    EXPIRE_SAVES = "DELETE FROM saves WHERE (owner, world, name) IN (
        SELECT owner, world, name FROM saves AS n WHERE n.saved_at < $1
            AND", IS_IDLE_PERSON, "AND", HAS_NO_TALK, "LIMIT $2)";
    EXPIRE_PLAYTHROUGHS = "DELETE FROM playthroughs WHERE (owner, world) IN (
        SELECT owner, world FROM playthroughs AS n WHERE n.changed_at < $1
            AND", IS_IDLE_PERSON, "AND", HAS_NO_TALK, "LIMIT $2)";
}

decode_fields! {
    HistoryItem: at, key, rows;
    IdleTalk: id, owner;
    RemovedMonth: month, removed, archived;
}

#[async_trait]
impl RetentionStore for dyn Database {
    async fn predates_retention(&self) -> PortResult<bool> {
        let predates_retention = self
            .row("read how old the store is", query!(PREDATES_RETENTION))
            .await?;
        Ok(predates_retention.unwrap_or(true))
    }

    async fn retention_state(&self) -> PortResult<(RetentionState, u64)> {
        let state_and_revision = self
            .row("read the retention in force", query!(STATE))
            .await?;
        Ok(state_and_revision.unwrap_or_default())
    }

    async fn replace_retention_state(
        &self,
        revision: u64,
        state: &RetentionState,
    ) -> PortResult<bool> {
        let trusted_at = state
            .clock
            .map(|clock| clock.trusted_at)
            .unwrap_or_default();
        let replace = query!(REPLACE_STATE, revision, trusted_at, AsJson(state));
        self.changed_any_row("store the retention in force", replace)
            .await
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

    async fn store_moves(&self) -> PortResult<u32> {
        let move_count = self
            .row("read how often the store has moved", query!(STORE_MOVES))
            .await?;
        Ok(move_count.unwrap_or(0))
    }

    async fn record_use(
        &self,
        account: Uuid,
        thing: &UsedThing,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let queries = match thing {
            // The talk is either a chat or a room, so only one of the first two finds a row.
            UsedThing::Talk(talk) => vec![
                query!(USE_CHAT, account, talk, now),
                query!(USE_ROOM, account, talk, now),
                query!(USE_WORLD_OF_TALK, account, talk, now),
            ],
            UsedThing::Notebook(world) => vec![query!(USE_WORLD, account, world, now)],
            UsedThing::GuestCookie => vec![query!(USE_GUEST, account, now)],
        };
        self.execute_each("record a use", queries).await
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

    async fn is_idle(&self, talk: ConversationId, before: DateTime<Utc>) -> PortResult<bool> {
        self.one_row("read a talk's last use", query!(IS_IDLE, before, talk))
            .await
    }

    async fn room_hosts_since(&self, since: DateTime<Utc>) -> PortResult<Vec<Uuid>> {
        self.rows("list the hosts of rooms", query!(ROOM_HOSTS, since))
            .await
    }

    async fn count_idle_notebook_entries(&self, before: DateTime<Utc>) -> PortResult<u64> {
        let count = query!(COUNT_IDLE_MARKS, before).slow();
        self.one_row("count old notebook entries", count).await
    }

    async fn expire_notebooks(&self, before: DateTime<Utc>, limit: u32) -> PortResult<u64> {
        // Marks go before memories, because a memory only expires once it has no marks.
        let statements = [
            &EXPIRE_MARKS,
            &EXPIRE_MEMORIES,
            &EXPIRE_SAVES,
            &EXPIRE_PLAYTHROUGHS,
        ];
        let queries = statements.map(|statement| query!(*statement, before, limit).erasing());
        self.transaction("delete expired notebooks", move |tx| async move {
            let mut deleted = 0;
            for query in queries {
                deleted += tx.run(query).await;
            }
            Ok(deleted)
        })
        .await
    }
}
