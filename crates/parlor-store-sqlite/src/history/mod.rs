//! Taking a world's own life out of the store, and putting it back.

mod first_form;
mod rows;
mod shape;

use crate::core::words;
use crate::decode::decode;
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::{FIRST_BULK, find_world};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::archive::{
    Archive, HistoryChange, HistoryFilter, HistoryItem, HistoryKind, Month,
};
use parlor_store_sql::decode_fields;
use rusqlite::Connection;
use shape::ItemShape;
use std::time::Instant;

/// Adds ?4 to a month's count of removed items and ?5 to that of archived ones. Both are negative for a restore.
const COUNT_MONTH: &str = "INSERT INTO removed_months (world, kind, month, removed, archived)
     VALUES (?1, ?2, ?3, max(?4, 0), max(?5, 0))
     ON CONFLICT DO UPDATE SET removed = max(removed + ?4, 0), archived = max(archived + ?5, 0)";
/// Adds ?2 to the count of removed moves, for the run and the cause of the move ?1.
const COUNT_MOVE: &str = "INSERT INTO removed_moves (run, made_by, moves)
     SELECT run, made_by, max(?2, 0) FROM moves WHERE seq = ?1
     ON CONFLICT DO UPDATE SET moves = max(moves + ?2, 0)";

/// Identifies an item of history, and orders it among the others.
#[derive(Clone, Copy)]
struct ItemKey {
    at: DateTime<Utc>,
    seq: i64,
}

decode_fields! {
    ItemKey: at, seq;
}

impl ItemKey {
    const START: Self = Self {
        at: DateTime::<Utc>::MIN_UTC,
        seq: 0,
    };

    fn of(item: &HistoryItem) -> Result<Self> {
        let seq = item.key.parse().map_err(|_| rows::misfit())?;
        Ok(Self { at: item.at, seq })
    }
}

#[async_trait]
impl Archive for SqliteStore {
    async fn expire_history(&self, filter: &HistoryFilter, limit: u32) -> PortResult<usize> {
        // A read finds out whether there is anything to do, without occupying the writer.
        if self.history(filter, None, 1).await?.is_empty() {
            return Ok(0);
        }
        let filter = filter.clone();
        self.write("delete what has expired", move |tx| {
            let keys = old_items(tx.conn, &filter, ItemKey::START, limit)?;
            remove_items(
                tx.conn,
                &filter.world,
                filter.kind,
                &keys,
                HistoryChange::Expired,
            )
        })
        .await
    }

    async fn count_history(&self, filter: &HistoryFilter, limit: u32) -> PortResult<u64> {
        let filter = filter.clone();
        self.read("count what is old", move |conn| {
            Ok(old_items(conn, &filter, ItemKey::START, limit)?.len() as u64)
        })
        .await
    }

    async fn history(
        &self,
        filter: &HistoryFilter,
        after: Option<&HistoryItem>,
        limit: u32,
    ) -> PortResult<Vec<HistoryItem>> {
        let filter = filter.clone();
        let after = after.cloned();
        self.read("read what is old", move |conn| {
            let after = after.as_ref().map_or(Ok(ItemKey::START), ItemKey::of)?;
            old_items(conn, &filter, after, limit)?
                .into_iter()
                .map(|ItemKey { at, seq }| {
                    let rows = rows::export(conn, &ItemShape::of(filter.kind), seq)?;
                    Ok(HistoryItem {
                        at,
                        key: seq.to_string(),
                        rows,
                    })
                })
                .collect()
        })
        .await
    }

    async fn remove_archived(
        &self,
        world: &Slug,
        kind: HistoryKind,
        items: &[HistoryItem],
    ) -> PortResult<usize> {
        let world = world.clone();
        let items = items.to_vec();
        self.write("remove what is archived", move |tx| {
            let mut unchanged = Vec::new();
            for item in &items {
                let key = ItemKey::of(item)?;
                if rows::export(tx.conn, &ItemShape::of(kind), key.seq)? == item.rows {
                    unchanged.push(key);
                }
            }
            remove_items(tx.conn, &world, kind, &unchanged, HistoryChange::Archived)
        })
        .await
    }

    async fn restore_history(
        &self,
        world: &Slug,
        kind: HistoryKind,
        items: &[HistoryItem],
    ) -> PortResult<usize> {
        let world = world.clone();
        let items = items.to_vec();
        self.write("restore an archive", move |tx| {
            let shape = ItemShape::of(kind);
            let world_id = tx.world(world.as_str())?;
            let mut restored = Vec::new();
            for item in &items {
                let seq = rows::import(tx.conn, &shape, (&world, world_id), &item.rows)?;
                restored.extend(seq.map(|seq| ItemKey { at: item.at, seq }));
            }
            words::restore(tx.conn, &messages_of(tx.conn, &shape, &restored)?)?;
            record_change(tx.conn, &world, kind, &restored, HistoryChange::Restored)?;
            Ok(restored.len())
        })
        .await
    }

    async fn restore_messages(&self, _: Month, rows: &[String]) -> PortResult<u64> {
        let rows = rows.to_vec();
        self.write("restore a month", move |tx| first_form::put(tx, &rows))
            .await
    }

    async fn reclaim_space(&self, after: HistoryChange) -> PortResult<()> {
        const DOING: &str = "free the room of what was removed";
        let mut pages = words::MERGE_BEGIN;
        loop {
            let began = Instant::now();
            let has_merged = self
                .write(DOING, move |tx| words::merge(tx.conn, pages))
                .await?;
            if !has_merged {
                break;
            }
            pages = words::MERGE_CONTINUE;
            // Pausing for as long as the step took lets the writers of other processes get the lock.
            tokio::time::sleep(began.elapsed()).await;
        }
        if after != HistoryChange::Archived {
            return Ok(());
        }
        self.write(DOING, |tx| {
            tx.erase();
            Ok(())
        })
        .await
    }
}

/// The keys of up to `limit` items that the filter selects, oldest first, from `after` on (excluded).
fn old_items(
    conn: &Connection,
    filter: &HistoryFilter,
    after: ItemKey,
    limit: u32,
) -> Result<Vec<ItemKey>> {
    let world = find_world(conn, filter.world.as_str())?;
    let old = ItemShape::of(filter.kind).old;
    let sql =
        format!("SELECT at, seq FROM ({old}) WHERE (at, seq) > (?3, ?4) ORDER BY at, seq LIMIT ?5");
    conn.rows(
        &sql,
        params![world, filter.before, after.at, after.seq, limit],
        decode,
    )
}

/// The positions of these items' messages, in order.
fn messages_of(conn: &Connection, shape: &ItemShape, keys: &[ItemKey]) -> Result<Vec<i64>> {
    let mut messages = Vec::new();
    if let Some(rows) = shape.messages() {
        let sql = format!("SELECT seq FROM messages WHERE {rows}");
        for key in keys {
            messages.extend(conn.rows(&sql, [key.seq], |row| row.get::<_, i64>(0))?);
        }
    }
    messages.sort_unstable();
    Ok(messages)
}

/// Deletes items with all their rows, and returns the number of items.
fn remove_items(
    conn: &Connection,
    world: &Slug,
    kind: HistoryKind,
    keys: &[ItemKey],
    change: HistoryChange,
) -> Result<usize> {
    let shape = ItemShape::of(kind);
    let messages = messages_of(conn, &shape, keys)?;
    words::forget(conn, &messages)?;

    // The greatest removed `seq` of each series is recorded, so that none is given out again. A null changes nothing.
    let (logged, bulk) = messages.split_at(messages.partition_point(|seq| *seq < FIRST_BULK));
    let last_item_seq = keys.iter().map(|key| &key.seq).max();
    for (series, last) in [
        ("change", logged.last()),
        ("bulk", bulk.last()),
        (shape.series, last_item_seq),
    ] {
        conn.run(
            &format!("UPDATE removed_positions SET {series} = ?1 WHERE {series} < ?1"),
            [last],
        )?;
    }
    record_change(conn, world, kind, keys, change)?;

    // The item's own row goes last, since the conditions of other parts refer to it.
    for (table, rows) in shape.parts.iter().rev() {
        let mut delete = conn.prepare_cached(&format!("DELETE FROM {table} WHERE {rows}"))?;
        for key in keys {
            delete.execute([key.seq])?;
        }
    }
    Ok(keys.len())
}

/// Updates the counts of removed items, and the list of archived ids. The items must be in the store during the call.
fn record_change(
    conn: &Connection,
    world: &Slug,
    kind: HistoryKind,
    keys: &[ItemKey],
    change: HistoryChange,
) -> Result<()> {
    for (month, count) in Month::count_by_month(keys.iter().map(|key| key.at)) {
        conn.run(
            COUNT_MONTH,
            params![
                world,
                kind.as_str(),
                month.to_string(),
                count * change.removed_delta(),
                count * change.archived_delta()
            ],
        )?;
    }
    let id = format!(
        "(SELECT id FROM {} WHERE seq = ?1)",
        ItemShape::of(kind).table()
    );
    let remember = format!("REPLACE INTO archived_ids (id, world, month) VALUES ({id}, ?2, ?3)");
    let forget = format!("DELETE FROM archived_ids WHERE id = {id}");
    for key in keys {
        if kind == HistoryKind::Moves {
            conn.run(COUNT_MOVE, [key.seq, change.removed_delta()])?;
        } else if kind.is_requested_by_id() && change == HistoryChange::Archived {
            conn.run(
                &remember,
                params![key.seq, world, Month::of(key.at).to_string()],
            )?;
        } else if kind.is_requested_by_id() {
            conn.run(&forget, [key.seq])?;
        }
    }
    Ok(())
}
