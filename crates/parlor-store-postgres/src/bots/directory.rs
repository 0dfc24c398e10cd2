//! The directory of bots, which join and leave at run time.

use crate::connection::TimedConnection;
use crate::decode::{decode, decode_at, decode_fields};
use crate::parameter::{array, query};
use crate::row::first;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use foldhash::HashMap;
use parlor_model::{ConversationId, EventId, Name, Slug};
use parlor_ports::PortResult;
use parlor_ports::directory::{BotRecord, Directory, Lease, NewBot};
use sqlx::Error;
use std::collections::{BTreeSet, HashSet};
use uuid::Uuid;

/// $1 host, $2 now, $3 until.
const HOLD_SQL: &str = "
INSERT INTO bot_hosts (id, seen_at, until) VALUES ($1, $2, $3)
ON CONFLICT (id) DO UPDATE SET seen_at = $2, until = $3";
/// $1 host, $2 now, $3 until.
const RENEW_SQL: &str = "
UPDATE bot_hosts SET seen_at = $2, until = $3 WHERE id = $1
AND EXISTS (SELECT 1 FROM bots WHERE host = $1)";
/// A name is free if nobody has it or its host's lease has expired. Rows are inserted in name order, so two
/// transactions that register the same names can't deadlock. $1 world, $2 host, $3 now, $4 names, $5 dialects, $6
/// key digests, $7 expired before.
const TAKE_IN_SQL: &str = "
INSERT INTO bots (world, name, host, since, dialect, key_digest)
SELECT $1, u.name, $2, $3, u.dialect, u.key_digest
FROM unnest($4::text[], $5::text[], $6::bytea[]) AS u (name, dialect, key_digest)
ORDER BY u.name COLLATE \"C\"
ON CONFLICT (world, name) DO UPDATE SET
    since = CASE WHEN bots.host = $2 THEN bots.since ELSE $3 END,
    host = $2, dialect = excluded.dialect, key_digest = excluded.key_digest
WHERE bots.host = $2
   OR NOT EXISTS (SELECT 1 FROM bot_hosts h WHERE h.id = bots.host AND h.until >= $7)
RETURNING name";
/// Also serves as the lock for changes to a world's directory.
const ADVANCE_SQL: &str = "
INSERT INTO directory_versions AS v (world, version) VALUES ($1, 1)
ON CONFLICT (world) DO UPDATE SET version = v.version + 1";
/// $1 world, $2 host, $3 names.
const LET_GO_SQL: &str = "DELETE FROM bots WHERE world = $1 AND host = $2 AND name = ANY ($3)";
const FORGET_HOST_SQL: &str = "
DELETE FROM bot_hosts WHERE id = $1 AND NOT EXISTS (SELECT 1 FROM bots WHERE host = $1)";
/// Deletes expired hosts together with their bots.
const GONE_SQL: &str = "
WITH ended AS (DELETE FROM bot_hosts WHERE until < $1 RETURNING id, seen_at)
DELETE FROM bots b USING ended h WHERE h.id = b.host
RETURNING b.world, b.name, b.host, b.since, b.dialect, b.key_digest, h.seen_at";
const VERSIONS_SQL: &str = "SELECT world, version FROM directory_versions";
const LIST_SQL: &str = "
SELECT b.world, b.name, b.host, b.since, b.dialect, b.key_digest, h.seen_at
FROM bots b JOIN bot_hosts h ON h.id = b.host
WHERE b.world = $1 AND b.name > $2 AND h.until >= $3 ORDER BY b.name LIMIT $4";
const FIND_SQL: &str = "
SELECT b.world, b.name, b.host, b.since, b.dialect, b.key_digest, h.seen_at
FROM bots b JOIN bot_hosts h ON h.id = b.host
WHERE b.world = $1 AND b.name = $2 AND h.until >= $3";
const COUNT_SQL: &str = "
SELECT count(*) FROM bots b JOIN bot_hosts h ON h.id = b.host
WHERE b.world = $1 AND h.until >= $2";
/// A feed doesn't count as keeping anybody busy.
const BUSY_SQL: &str = "
SELECT who, count(*) FROM conversations c, unnest(c.participants) AS who
WHERE c.world = $1 AND c.status = 'ACTIVE' AND c.kind <> 'feed' GROUP BY who";
/// $1 world, $2 host, $3 events.
const RECORD_IN_FLIGHT_SQL: &str = "
INSERT INTO in_hand (event, world, host) SELECT event, $1, $2 FROM unnest($3::uuid[]) AS event
ON CONFLICT DO NOTHING";
const COUNT_LOST_SQL: &str = "
WITH gone AS (
    DELETE FROM in_hand i
    WHERE NOT EXISTS (SELECT 1 FROM bot_hosts h WHERE h.id = i.host AND h.until >= $1)
    RETURNING i.world),
counted AS (SELECT world, count(*) AS messages FROM gone GROUP BY world),
added AS (
    INSERT INTO losses AS l (world, messages) SELECT world, messages FROM counted
    ON CONFLICT (world) DO UPDATE SET messages = l.messages + excluded.messages)
SELECT world, messages FROM counted";
const LOST_SQL: &str =
    "SELECT coalesce(sum(messages), 0)::bigint FROM losses WHERE world = ANY ($1)";
/// $1 world, $2 before, $3 limit.
const SILENT_SQL: &str = "
SELECT c.id FROM conversations c
WHERE c.world = $1 AND c.status = 'ACTIVE' AND c.kind <> 'feed' AND c.created_at < $2
  AND NOT EXISTS (SELECT 1 FROM messages m
                  WHERE m.conversation_id = c.id AND m.position = c.message_count
                    AND m.created_at >= $2)
ORDER BY c.seq LIMIT $3";

decode_fields! {
    BotRecord: name, host, since, dialect, key_digest, last_seen;
}

#[async_trait]
impl Directory for PostgresStore {
    async fn take_in(&self, world: &Slug, lease: Lease, bots: &[NewBot]) -> PortResult<Vec<bool>> {
        const WHAT: &str = "can't register bots";
        let Lease {
            host,
            now,
            until,
            expired_before,
        } = lease;
        let names = array(bots.iter().map(|bot| &bot.name));
        let dialects = array(bots.iter().map(|bot| bot.dialect.as_deref()));
        let keys = array(bots.iter().map(|bot| bot.key_digest.as_deref()));
        let take_in = query!(
            TAKE_IN_SQL,
            world,
            host,
            now,
            names,
            dialects,
            keys,
            expired_before
        );
        let taken: Vec<String> = self
            .with_transaction(WHAT, |mut transaction| async move {
                advance(&mut transaction, world).await?;
                transaction.run(query!(HOLD_SQL, host, now, until)).await?;
                let taken = transaction.rows(take_in, first).await?;
                transaction.commit().await?;
                Ok(taken)
            })
            .await?;
        let taken: HashSet<&str> = taken.iter().map(String::as_str).collect();
        let is_taken = |bot: &NewBot| taken.contains(bot.name.as_str());
        Ok(bots.iter().map(is_taken).collect())
    }

    async fn renew_lease(&self, lease: Lease) -> PortResult<bool> {
        let renew = query!(RENEW_SQL, lease.host, lease.now, lease.until);
        self.changed("can't renew a lease of bots", renew).await
    }

    async fn let_go(&self, world: &Slug, host: Uuid, names: &[Slug]) -> PortResult<u64> {
        self.with_transaction("can't remove bots", |mut transaction| async move {
            advance(&mut transaction, world).await?;
            let let_go = query!(LET_GO_SQL, world, host, array(names));
            let left = transaction.run(let_go).await?;
            transaction.run(query!(FORGET_HOST_SQL, host)).await?;
            transaction.commit().await?;
            Ok(left)
        })
        .await
    }

    async fn sweep_directory(&self, now: DateTime<Utc>) -> PortResult<Vec<(Slug, BotRecord)>> {
        self.with_transaction("can't sweep the directory", |mut transaction| async move {
            let sweep = query!(GONE_SQL, now);
            let gone: Vec<(Slug, BotRecord)> = transaction.rows(sweep, decode).await?;
            let worlds: BTreeSet<&Slug> = gone.iter().map(|(world, _)| world).collect();
            for world in worlds {
                advance(&mut transaction, world).await?;
            }
            transaction.commit().await?;
            Ok(gone)
        })
        .await
    }

    async fn directory_versions(&self) -> PortResult<Vec<(Slug, u64)>> {
        let list = query!(VERSIONS_SQL);
        self.rows("can't read versions of directories", list, decode)
            .await
    }

    async fn bots(
        &self,
        world: &Slug,
        now: DateTime<Utc>,
        after: Option<&Slug>,
        limit: u32,
    ) -> PortResult<Vec<BotRecord>> {
        let list = query!(LIST_SQL, world, after.map_or("", Slug::as_str), now, limit);
        self.rows("can't list bots", list, |row| decode_at(row, 1))
            .await
    }

    async fn bot(
        &self,
        world: &Slug,
        name: &Slug,
        now: DateTime<Utc>,
    ) -> PortResult<Option<BotRecord>> {
        let find = query!(FIND_SQL, world, name, now);
        self.row("can't look for a bot", find, |row| decode_at(row, 1))
            .await
    }

    async fn bots_count(&self, world: &Slug, now: DateTime<Utc>) -> PortResult<u64> {
        let count = query!(COUNT_SQL, world, now);
        self.one_row("can't count bots", count, decode).await
    }

    async fn busy(&self, world: &Slug) -> PortResult<HashMap<Name, u32>> {
        let count = query!(BUSY_SQL, world);
        let counted: Vec<(Name, u32)> = self
            .rows("can't count each character's conversations", count, decode)
            .await?;
        Ok(counted.into_iter().collect())
    }

    async fn silent(
        &self,
        world: &Slug,
        before: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<ConversationId>> {
        let list = query!(SILENT_SQL, world, before, limit);
        self.rows("can't list silent conversations", list, decode)
            .await
    }

    async fn record_in_flight(
        &self,
        world: &Slug,
        host: Uuid,
        events: &[EventId],
    ) -> PortResult<()> {
        let note = query!(RECORD_IN_FLIGHT_SQL, world, host, array(events));
        self.execute("can't record messages in flight", note).await
    }

    async fn clear_in_flight(&self, events: &[EventId]) -> PortResult<()> {
        let note = query!("DELETE FROM in_hand WHERE event = ANY ($1)", array(events));
        self.execute("can't clear messages in flight", note).await
    }

    async fn count_lost(&self, now: DateTime<Utc>) -> PortResult<Vec<(Slug, u64)>> {
        let count = query!(COUNT_LOST_SQL, now);
        self.rows("can't count lost messages", count, decode).await
    }

    async fn lost(&self, worlds: &[Slug]) -> PortResult<u64> {
        let sum = query!(LOST_SQL, array(worlds));
        self.one_row("can't read how many messages are lost", sum, decode)
            .await
    }
}

/// Increments the version of a world's directory and locks it until the transaction ends.
async fn advance(connection: &mut TimedConnection, world: &Slug) -> Result<(), Error> {
    connection.run(query!(ADVANCE_SQL, world)).await.map(drop)
}
