//! Items of one world and kind that leave or come back in one transaction. Only our own names are put into its SQL.

use super::shape::ItemTables;
use crate::connection::TimedConnection;
use crate::core::words;
use crate::decode::decode;
use crate::parameter::{Query, array, bind, query};
use crate::row::first;
use parlor_model::Slug;
use parlor_ports::archive::{HistoryChange, HistoryItem, HistoryKind, Month};
use sqlx::{AssertSqlSafe, Error};

const COUNT_MONTH_SQL: &str = "
INSERT INTO removed_months AS m (world, kind, month, removed, archived)
VALUES ($1, $2, $3, GREATEST($4, 0), GREATEST($5, 0))
ON CONFLICT (world, kind, month) DO UPDATE
SET removed = GREATEST(m.removed + $4, 0), archived = GREATEST(m.archived + $5, 0)";
const COUNT_MOVES_SQL: &str = "
INSERT INTO removed_moves AS m (run, made_by, moves)
SELECT run, made_by, count(*) * $5 FROM chosen GROUP BY run, made_by
ON CONFLICT (run, made_by) DO UPDATE SET moves = m.moves + excluded.moves";
const REMEMBER_IDS_SQL: &str = "
INSERT INTO archived_ids (id, world, month)
SELECT id, world, to_char(created_at AT TIME ZONE 'UTC', 'YYYY-MM') FROM chosen
ON CONFLICT (id) DO UPDATE SET month = excluded.month";
const FORGET_IDS_SQL: &str = "DELETE FROM archived_ids WHERE id = ANY ($4::text[]::uuid[])";
/// The keys of the items $5 whose owner is gone. The others' owners stay until the transaction ends.
const OWNERLESS_SQL: &str = "
SELECT u.key FROM unnest($4::text[], $5::text[]) AS u (key, item),
    CAST(u.item::json #>> '{conversations,0,owner}' AS uuid) AS owner
WHERE owner IS NOT NULL AND NOT EXISTS (SELECT FROM accounts WHERE id = owner FOR KEY SHARE)";
/// True for a row whose transaction id this server has not reached, because the archive comes from another server.
const IS_AHEAD: &str = "xact > pg_current_xact_id()";

pub(super) struct HistoryBatch<'a> {
    world: &'a Slug,
    kind: HistoryKind,
    tables: ItemTables,
    items: Vec<&'a HistoryItem>,
}

impl<'a> HistoryBatch<'a> {
    pub(super) fn new(world: &'a Slug, kind: HistoryKind, items: &'a [HistoryItem]) -> Self {
        Self {
            world,
            kind,
            tables: ItemTables::of(kind),
            items: items.iter().collect(),
        }
    }

    /// A statement with the parameters of [`ItemTables::chosen_condition`], in which `chosen` has the items' own rows.
    fn query(&self, sql: &str) -> Query<'_> {
        let sql = format!(
            "WITH chosen AS MATERIALIZED (SELECT * FROM {}) {sql}",
            self.own_rows()
        );
        let times = self.items.iter().map(|item| item.at);
        let keys = array(self.items.iter().map(|item| &item.key));
        query!(
            AssertSqlSafe(sql),
            self.world,
            times.clone().min(),
            times.max(),
            keys
        )
    }

    /// Like [`Self::query`], with the items' JSON as $5.
    fn query_with_rows(&self, sql: &str) -> Query<'_> {
        bind!(
            self.query(sql),
            array(self.items.iter().map(|item| &item.rows))
        )
    }

    /// The `FROM` and `WHERE` part that selects the items' rows in their main table.
    fn own_rows(&self) -> String {
        format!(
            "{} r WHERE {}",
            self.tables.table,
            self.tables.chosen_condition()
        )
    }

    /// Selects the items' messages as the word index reads them. `rows` is the condition that joins them to the items.
    fn lines(&self, rows: &str) -> Query<'_> {
        self.query(&format!(
            "SELECT {} FROM chosen r, messages t WHERE {rows}",
            words::LINE_COLUMNS
        ))
    }

    /// Locks the items that are in the store, and returns their keys.
    async fn lock(&self, connection: &mut TimedConnection) -> Result<Vec<String>, Error> {
        let key = self.tables.key;
        let sql = format!(
            "SELECT r.{key}::text FROM {} ORDER BY r.{key} FOR UPDATE",
            self.own_rows()
        );
        connection.rows(self.query(&sql), first).await
    }

    /// Locks the items, and drops from the batch those that differ from what is stored.
    pub(super) async fn keep_unchanged(
        &mut self,
        connection: &mut TimedConnection,
    ) -> Result<(), Error> {
        self.lock(connection).await?;
        let sql = self
            .tables
            .items_sql("SELECT * FROM chosen", &self.tables.json_sql());
        let stored: Vec<HistoryItem> = connection.rows(self.query(&sql), decode).await?;
        self.items.retain(|item| stored.contains(item));
        Ok(())
    }

    /// Drops from the batch the items that are already in the store, and those whose owner is gone.
    pub(super) async fn retain_missing(
        &mut self,
        connection: &mut TimedConnection,
    ) -> Result<(), Error> {
        let stored_keys = self.lock(connection).await?;
        let ownerless: Vec<String> = connection
            .rows(self.query_with_rows(OWNERLESS_SQL), first)
            .await?;
        self.items
            .retain(|item| !stored_keys.contains(&item.key) && !ownerless.contains(&item.key));
        Ok(())
    }

    /// Deletes the items with all their parts, and returns how many there were. The items must be locked.
    pub(super) async fn remove(
        &self,
        connection: &mut TimedConnection,
        change: HistoryChange,
    ) -> Result<usize, Error> {
        if let Some(rows) = self.tables.messages_condition() {
            words::forget(connection, self.lines(rows)).await?;
        }
        self.record(connection, change).await?;
        for (table, rows) in self.tables.parts {
            let delete = format!("DELETE FROM {table} t USING chosen r WHERE {rows}");
            connection.run(self.query(&delete)).await?;
        }
        let delete = format!("DELETE FROM {}", self.own_rows());
        connection.run(self.query(&delete)).await?;
        Ok(self.items.len())
    }

    /// Inserts the items with all their parts, and returns how many there were.
    pub(super) async fn restore(&self, connection: &mut TimedConnection) -> Result<usize, Error> {
        let own = self.tables.table;
        self.insert(connection, own).await?;
        for (table, _) in self.tables.parts {
            self.insert(connection, table).await?;
        }
        // Rows with a transaction id from the future would be hidden from the log, so they become its oldest entries.
        if matches!(
            self.kind,
            HistoryKind::Happenings | HistoryKind::Conversations
        ) {
            let adopt = format!(
                "UPDATE {own} r SET xact = '1' WHERE {} AND r.{IS_AHEAD}",
                self.tables.chosen_condition()
            );
            connection.run(self.query(&adopt)).await?;
        }
        if let Some(rows) = self.tables.messages_condition() {
            let adopt = format!(
                "UPDATE messages t SET xact = '1' FROM chosen r WHERE {rows} AND t.{IS_AHEAD}"
            );
            connection.run(self.query(&adopt)).await?;
            words::restore(connection, self.lines(rows)).await?;
        }
        self.record(connection, HistoryChange::Restored).await?;
        Ok(self.items.len())
    }

    /// Inserts the items' rows of one table. Payers whose accounts are gone are left out.
    async fn insert(&self, connection: &mut TimedConnection, table: &str) -> Result<(), Error> {
        let is_wanted = match table {
            "conversation_payers" => "EXISTS (SELECT FROM accounts WHERE id = t.account)",
            _ => "true",
        };
        let insert = format!(
            "INSERT INTO {table} OVERRIDING SYSTEM VALUE SELECT t.* FROM unnest($5::text[]) AS item,
                 json_populate_recordset(NULL::{table}, item::json -> '{table}') t WHERE {is_wanted}"
        );
        connection
            .run(self.query_with_rows(&insert))
            .await
            .map(drop)
    }

    /// Updates the counts of removed items and the archived ids. It must run while the items' rows are in the store.
    async fn record(
        &self,
        connection: &mut TimedConnection,
        change: HistoryChange,
    ) -> Result<(), Error> {
        let months = Month::count_by_month(self.items.iter().map(|item| item.at));
        for (month, count) in months {
            let add = query!(
                COUNT_MONTH_SQL,
                self.world,
                self.kind.as_str(),
                month.to_string(),
                count * change.removed_delta(),
                count * change.archived_delta()
            );
            connection.run(add).await?;
        }
        if self.kind == HistoryKind::Moves {
            connection
                .run(bind!(self.query(COUNT_MOVES_SQL), change.removed_delta()))
                .await?;
        } else if self.kind.is_requested_by_id() && change == HistoryChange::Archived {
            connection.run(self.query(REMEMBER_IDS_SQL)).await?;
        } else if self.kind.is_requested_by_id() {
            connection.run(self.query(FORGET_IDS_SQL)).await?;
        }
        Ok(())
    }
}
