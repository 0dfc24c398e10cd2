//! The directory of bots, which join and leave at run time.

use crate::database::Database;
use crate::decode_fields;
use crate::parameter::each;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::{EventId, Slug};
use parlor_ports::PortResult;
use parlor_ports::directory::{BotRecord, Directory, Lease, NewBot};
use std::collections::{BTreeMap, BTreeSet, HashSet};
use uuid::Uuid;

const COLUMNS: &str = "name, host, since, dialect, key_digest";
/// The bots of the world $1 whose lease lasts until $2.
const LIVING: &str = "FROM bots JOIN bot_hosts h ON h.id = host WHERE world = $1 AND h.until >= $2";

decode_fields! {
    BotRecord: name, host, since, dialect, key_digest, last_seen;
}

statements! {
    /// Creates or renews the lease of the host $1.
    HOLD = "INSERT INTO bot_hosts (id, seen_at, until) VALUES ($1, $2, $3)
        ON CONFLICT (id) DO UPDATE SET seen_at = $2, until = $3";
    RENEW = "UPDATE bot_hosts SET seen_at = $2, until = $3 WHERE id = $1 AND EXISTS (SELECT 1 FROM bots WHERE host = $1)";
    /// Also serves as the lock for changes to a world's directory.
    NEXT_VERSION = "INSERT INTO directory_versions AS v (world, version) VALUES ($1, 1)
        ON CONFLICT (world) DO UPDATE SET version = v.version + 1";
    /// A name is free if nobody has it or its host's lease ended before $7. Rows are inserted in name order, so two
    /// transactions that register the same names can't deadlock.
    REGISTER = "INSERT INTO bots (world,", COLUMNS, ")
        SELECT $1, name, $2, $3, dialect, key_digest FROM unnest($4, $5, $6) AS u (name, dialect, key_digest) ORDER BY name
        ON CONFLICT (world, name) DO UPDATE SET since = CASE WHEN bots.host = $2 THEN bots.since ELSE $3 END,
            host = $2, dialect = excluded.dialect, key_digest = excluded.key_digest
        WHERE bots.host = $2 OR NOT EXISTS (SELECT 1 FROM bot_hosts h WHERE h.id = bots.host AND h.until >= $7)
        RETURNING name";
    REMOVE = "DELETE FROM bots WHERE world = $1 AND host = $2 AND name = ANY ($3)";
    FORGET_HOST = "DELETE FROM bot_hosts WHERE id = $1 AND NOT EXISTS (SELECT 1 FROM bots WHERE host = $1)";
    LOCK_EXPIRED_HOSTS = "SELECT id FROM bot_hosts WHERE until < $1 FOR UPDATE";
    REMOVE_OF_HOSTS = "DELETE FROM bots WHERE host = ANY ($1)
        RETURNING world,", COLUMNS, ", (SELECT seen_at FROM bot_hosts h WHERE h.id = bots.host)";
    FORGET_HOSTS = "DELETE FROM bot_hosts WHERE id = ANY ($1)";

    VERSIONS = "SELECT world, version FROM directory_versions";
    LIST = "SELECT", COLUMNS, ", h.seen_at", LIVING, "AND name > $3 ORDER BY name LIMIT $4";
    FIND = "SELECT", COLUMNS, ", h.seen_at", LIVING, "AND name = $3";
    COUNT = "SELECT count(*)", LIVING;

    /// `in_hand` has the events that hosts are processing. SQLite needs `WHERE true` to parse the `ON CONFLICT`.
    RECORD_IN_FLIGHT = "INSERT INTO in_hand (event, world, host)
        SELECT event, $1, $2 FROM unnest($3) AS u (event) WHERE true ON CONFLICT DO NOTHING";
    CLEAR_IN_FLIGHT = "DELETE FROM in_hand WHERE event = ANY ($1)";
    /// Deletes the events in flight whose host has no lease at $1, and returns the world of each.
    TAKE_LOST = "DELETE FROM in_hand
        WHERE NOT EXISTS (SELECT 1 FROM bot_hosts h WHERE h.id = in_hand.host AND h.until >= $1) RETURNING world";
    ADD_LOST = "INSERT INTO losses AS l (world, messages) VALUES ($1, $2)
        ON CONFLICT (world) DO UPDATE SET messages = l.messages + $2";
    LOST = "SELECT messages FROM losses WHERE world = ANY ($1)";
}

#[async_trait]
impl Directory for dyn Database {
    async fn register_bots(
        &self,
        world: &Slug,
        lease: Lease,
        bots: &[NewBot],
    ) -> PortResult<Vec<bool>> {
        let next_version = query!(NEXT_VERSION, world);
        let register = query!(
            REGISTER,
            world,
            lease.host,
            lease.now,
            each(bots.iter().map(|bot| &bot.name)),
            each(bots.iter().map(|bot| &bot.dialect)),
            each(bots.iter().map(|bot| &bot.key_digest)),
            lease.expired_before
        );
        let registration = self.transaction("register bots", move |tx| async move {
            tx.run(next_version).await;
            tx.run(query!(HOLD, lease.host, lease.now, lease.until))
                .await;
            tx.rows::<Slug>(register).await
        });
        let registered_names: HashSet<Slug> = registration.await?.into_iter().collect();
        Ok(bots
            .iter()
            .map(|bot| registered_names.contains(&bot.name))
            .collect())
    }

    async fn renew_lease(&self, lease: Lease) -> PortResult<bool> {
        let renew = query!(RENEW, lease.host, lease.now, lease.until);
        self.changed_any_row("renew a lease of bots", renew).await
    }

    async fn remove_bots(&self, world: &Slug, host: Uuid, names: &[Slug]) -> PortResult<u64> {
        let next_version = query!(NEXT_VERSION, world);
        let remove = query!(REMOVE, world, host, each(names));
        self.transaction("remove bots", move |tx| async move {
            tx.run(next_version).await;
            let removed = tx.run(remove).await;
            tx.run(query!(FORGET_HOST, host)).await;
            Ok(removed)
        })
        .await
    }

    async fn sweep_directory(&self, now: DateTime<Utc>) -> PortResult<Vec<(Slug, BotRecord)>> {
        self.transaction("sweep the directory", move |tx| async move {
            let hosts: Vec<Uuid> = tx.rows(query!(LOCK_EXPIRED_HOSTS, now)).await?;
            let removed_bots: Vec<(Slug, BotRecord)> =
                tx.rows(query!(REMOVE_OF_HOSTS, each(&hosts))).await?;
            tx.run(query!(FORGET_HOSTS, each(&hosts))).await;

            // The set is sorted, so the directories are always locked in the same order.
            let worlds: BTreeSet<&Slug> = removed_bots.iter().map(|(world, _)| world).collect();
            for world in worlds {
                tx.run(query!(NEXT_VERSION, world)).await;
            }
            Ok(removed_bots)
        })
        .await
    }

    async fn directory_versions(&self) -> PortResult<Vec<(Slug, u64)>> {
        let list = query!(VERSIONS);
        self.rows("read versions of directories", list).await
    }

    async fn bots(
        &self,
        world: &Slug,
        expired_before: DateTime<Utc>,
        after: Option<&Slug>,
        limit: u32,
    ) -> PortResult<Vec<BotRecord>> {
        // The empty text sorts before every name.
        let list = query!(
            LIST,
            world,
            expired_before,
            after.map_or("", Slug::as_str),
            limit
        );
        self.rows("list bots", list).await
    }

    async fn bot(
        &self,
        world: &Slug,
        name: &Slug,
        expired_before: DateTime<Utc>,
    ) -> PortResult<Option<BotRecord>> {
        let find = query!(FIND, world, expired_before, name);
        self.row("look for a bot", find).await
    }

    async fn bots_count(&self, world: &Slug, expired_before: DateTime<Utc>) -> PortResult<u64> {
        self.one_row("count bots", query!(COUNT, world, expired_before))
            .await
    }

    async fn record_in_flight(
        &self,
        world: &Slug,
        host: Uuid,
        events: &[EventId],
    ) -> PortResult<()> {
        let record = query!(RECORD_IN_FLIGHT, world, host, each(events));
        self.execute("record messages in flight", record).await
    }

    async fn clear_in_flight(&self, events: &[EventId]) -> PortResult<()> {
        let clear = query!(CLEAR_IN_FLIGHT, each(events));
        self.execute("clear messages in flight", clear).await
    }

    async fn count_lost(&self, now: DateTime<Utc>) -> PortResult<Vec<(Slug, u64)>> {
        self.transaction("count lost messages", move |tx| async move {
            let mut counts: BTreeMap<Slug, u64> = BTreeMap::new();
            for world in tx.rows(query!(TAKE_LOST, now)).await? {
                *counts.entry(world).or_default() += 1;
            }
            for (world, count) in &counts {
                tx.run(query!(ADD_LOST, world, count)).await;
            }
            Ok(counts.into_iter().collect())
        })
        .await
    }

    async fn lost(&self, worlds: &[Slug]) -> PortResult<u64> {
        let list = query!(LOST, each(worlds));
        let counts: Vec<u64> = self.rows("read how many messages are lost", list).await?;
        Ok(counts.iter().sum())
    }
}
