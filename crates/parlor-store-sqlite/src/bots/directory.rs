//! The directory of bots, which join and leave at run time.

use crate::codec;
use crate::decode::{decode, decode_at, decode_fields};
use crate::fault::Result;
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use foldhash::HashMap;
use parlor_model::{ConversationId, EventId, Name, Slug};
use parlor_ports::PortResult;
use parlor_ports::directory::{BotRecord, Directory, Lease, NewBot};
use std::collections::{BTreeMap, BTreeSet};
use uuid::Uuid;

const HOLD: &str = "INSERT INTO bot_hosts (id, seen_at, until) VALUES (?1, ?2, ?3)
     ON CONFLICT (id) DO UPDATE SET seen_at = ?2, until = ?3";
const RENEW: &str = "UPDATE bot_hosts SET seen_at = ?2, until = ?3 WHERE id = ?1
     AND EXISTS (SELECT 1 FROM bots WHERE host = ?1)";
/// A name is free if nobody has it or its host's lease has expired.
const TAKE_IN: &str = "INSERT INTO bots (world, name, host, since, dialect, key_digest)
     VALUES (?1, ?2, ?3, ?4, ?5, ?6)
     ON CONFLICT (world, name) DO UPDATE SET
         since = iif(host = ?3, since, ?4), host = ?3, dialect = ?5, key_digest = ?6
     WHERE host = ?3
        OR NOT EXISTS (SELECT 1 FROM bot_hosts h WHERE h.id = bots.host AND h.until >= ?7)";
const LET_GO: &str = "DELETE FROM bots WHERE world = ?1 AND name = ?2 AND host = ?3";
const FORGET_HOST: &str =
    "DELETE FROM bot_hosts WHERE id = ?1 AND NOT EXISTS (SELECT 1 FROM bots WHERE host = ?1)";
/// Increments the version of a world's directory.
const ADVANCE: &str = "INSERT INTO directory_versions (world, version) VALUES (?1, 1)
     ON CONFLICT (world) DO UPDATE SET version = version + 1";
const GONE: &str = "DELETE FROM bots
     WHERE host IN (SELECT id FROM bot_hosts WHERE until < ?1)
     RETURNING world, name, host, since, dialect, key_digest,
         (SELECT seen_at FROM bot_hosts h WHERE h.id = bots.host)";
const FORGET_HOSTS: &str = "DELETE FROM bot_hosts WHERE until < ?1";
const VERSIONS: &str = "SELECT world, version FROM directory_versions";
const LIST: &str = "SELECT b.world, b.name, b.host, b.since, b.dialect, b.key_digest, h.seen_at
     FROM bots b JOIN bot_hosts h ON h.id = b.host
     WHERE b.world = ?1 AND b.name > ?2 AND h.until >= ?3 ORDER BY b.name LIMIT ?4";
const FIND: &str = "SELECT b.world, b.name, b.host, b.since, b.dialect, b.key_digest, h.seen_at
     FROM bots b JOIN bot_hosts h ON h.id = b.host
     WHERE b.world = ?1 AND b.name = ?2 AND h.until >= ?3";
const COUNT: &str = "SELECT count(*) FROM bots b JOIN bot_hosts h ON h.id = b.host
     WHERE b.world = ?1 AND h.until >= ?2";
const RECORD_IN_FLIGHT: &str =
    "INSERT INTO in_hand (event, world, host) VALUES (?1, ?2, ?3) ON CONFLICT DO NOTHING";
const CLEAR_IN_FLIGHT: &str = "DELETE FROM in_hand WHERE event = ?1";
const LOSE: &str = "DELETE FROM in_hand
     WHERE NOT EXISTS (SELECT 1 FROM bot_hosts h WHERE h.id = in_hand.host AND h.until >= ?1)
     RETURNING world";
const ADD_LOST: &str = "INSERT INTO losses (world, messages) VALUES (?1, ?2)
     ON CONFLICT (world) DO UPDATE SET messages = messages + ?2";
const LOST: &str = "SELECT ifnull(sum(messages), 0) FROM losses WHERE world = ?1";
/// A feed doesn't count as keeping anybody busy.
const BUSY: &str = "SELECT participants FROM conversations
     WHERE world = (SELECT id FROM worlds WHERE name = ?1) AND status = 0 AND kind <> 4";
/// The latest message of a conversation has its greatest `seq`.
const SILENT: &str = "SELECT c.id FROM conversations c
     WHERE c.world = (SELECT id FROM worlds WHERE name = ?1) AND c.status = 0 AND c.kind <> 4
       AND c.created_at < ?2
       AND ifnull((SELECT m.created_at FROM messages m WHERE m.conversation = c.seq
                   ORDER BY m.seq DESC LIMIT 1), 0) < ?2
     ORDER BY c.seq LIMIT ?3";

decode_fields! {
    BotRecord: name, host, since, dialect, key_digest, last_seen;
}

#[async_trait]
impl Directory for SqliteStore {
    async fn take_in(&self, world: &Slug, lease: Lease, bots: &[NewBot]) -> PortResult<Vec<bool>> {
        let (world, bots) = (world.clone(), bots.to_vec());
        self.write("register bots", move |tx| {
            tx.run(HOLD, params![lease.host, lease.now, lease.until])?;
            let mut take_in = tx.conn.prepare_cached(TAKE_IN)?;
            let taken = bots.iter().map(|bot| {
                let values = params![
                    world,
                    bot.name,
                    lease.host,
                    lease.now,
                    bot.dialect,
                    bot.key_digest,
                    lease.expired_before,
                ];
                Ok(take_in.execute(values)? > 0)
            });
            let taken: Vec<bool> = taken.collect::<Result<_>>()?;
            if taken.contains(&true) {
                tx.run(ADVANCE, params![world])?;
            }
            Ok(taken)
        })
        .await
    }

    async fn renew_lease(&self, lease: Lease) -> PortResult<bool> {
        let renew = query!(RENEW, lease.host, lease.now, lease.until);
        self.changed("renew a lease of bots", renew).await
    }

    async fn let_go(&self, world: &Slug, host: Uuid, names: &[Slug]) -> PortResult<u64> {
        let (world, names) = (world.clone(), names.to_vec());
        self.write("remove bots", move |tx| {
            let mut let_go = tx.conn.prepare_cached(LET_GO)?;
            let mut left = 0;
            for name in &names {
                left += let_go.execute(params![world, name, host])?;
            }
            if left > 0 {
                tx.run(ADVANCE, params![world])?;
                tx.run(FORGET_HOST, params![host])?;
            }
            Ok(left as u64)
        })
        .await
    }

    async fn sweep_directory(&self, now: DateTime<Utc>) -> PortResult<Vec<(Slug, BotRecord)>> {
        self.write("sweep the directory", move |tx| {
            let now = params![now];
            let gone = tx.rows(GONE, now, decode::<(Slug, BotRecord)>)?;
            tx.run(FORGET_HOSTS, now)?;
            let worlds: BTreeSet<&Slug> = gone.iter().map(|(world, _)| world).collect();
            for world in worlds {
                tx.run(ADVANCE, params![world])?;
            }
            Ok(gone)
        })
        .await
    }

    async fn directory_versions(&self) -> PortResult<Vec<(Slug, u64)>> {
        let list = query!(VERSIONS);
        self.rows("read versions of directories", list, decode)
            .await
    }

    async fn bots(
        &self,
        world: &Slug,
        now: DateTime<Utc>,
        after: Option<&Slug>,
        limit: u32,
    ) -> PortResult<Vec<BotRecord>> {
        let list = query!(LIST, world, after.map_or("", Slug::as_str), now, limit);
        self.rows("list bots", list, |row| decode_at(row, 1)).await
    }

    async fn bot(
        &self,
        world: &Slug,
        name: &Slug,
        now: DateTime<Utc>,
    ) -> PortResult<Option<BotRecord>> {
        let find = query!(FIND, world, name, now);
        self.row("look for a bot", find, |row| decode_at(row, 1))
            .await
    }

    async fn bots_count(&self, world: &Slug, now: DateTime<Utc>) -> PortResult<u64> {
        let count = self.row("count bots", query!(COUNT, world, now), decode);
        Ok(count.await?.unwrap_or(0))
    }

    async fn busy(&self, world: &Slug) -> PortResult<HashMap<Name, u32>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.busy(world));
        }
        let world = world.clone();
        self.read("count each character's conversations", move |conn| {
            let mut list = conn.prepare_cached(BUSY)?;
            let mut rows = list.query(params![world])?;
            let mut busy: HashMap<Name, u32> = HashMap::default();
            while let Some(row) = rows.next()? {
                for name in codec::names(row, 0)? {
                    *busy.entry(name).or_default() += 1;
                }
            }
            Ok(busy)
        })
        .await
    }

    async fn silent(
        &self,
        world: &Slug,
        before: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<ConversationId>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.silent(world, before, limit));
        }
        let list = query!(SILENT, world, before, limit);
        self.rows("list silent conversations", list, decode).await
    }

    async fn record_in_flight(
        &self,
        world: &Slug,
        host: Uuid,
        events: &[EventId],
    ) -> PortResult<()> {
        let (world, events) = (world.clone(), events.to_vec());
        self.write("record messages in flight", move |tx| {
            let mut take = tx.conn.prepare_cached(RECORD_IN_FLIGHT)?;
            for event in &events {
                take.execute(params![event, world, host])?;
            }
            Ok(())
        })
        .await
    }

    async fn clear_in_flight(&self, events: &[EventId]) -> PortResult<()> {
        let events = events.to_vec();
        self.write("clear messages in flight", move |tx| {
            let mut delete = tx.conn.prepare_cached(CLEAR_IN_FLIGHT)?;
            for event in &events {
                delete.execute(params![event])?;
            }
            Ok(())
        })
        .await
    }

    async fn count_lost(&self, now: DateTime<Utc>) -> PortResult<Vec<(Slug, u64)>> {
        self.write("count lost messages", move |tx| {
            let mut counts: BTreeMap<Slug, u64> = BTreeMap::new();
            for world in tx.rows(LOSE, params![now], decode)? {
                *counts.entry(world).or_default() += 1;
            }
            for (world, count) in &counts {
                tx.run(ADD_LOST, params![world, codec::integer(*count)])?;
            }
            Ok(counts.into_iter().collect())
        })
        .await
    }

    async fn lost(&self, worlds: &[Slug]) -> PortResult<u64> {
        let worlds = worlds.to_vec();
        self.read("read how many messages are lost", move |conn| {
            let lost = |world: &Slug| conn.one_row(LOST, [world.as_str()], decode::<u64>);
            worlds.iter().map(lost).sum()
        })
        .await
    }
}
