//! Taking a world's own life out of the store, and putting it back.

mod batch;
mod first_form;
mod shape;
mod space;

use crate::core::words;
use crate::decode::decode;
use crate::parameter::{Query, query};
use crate::store::PostgresStore;
use async_trait::async_trait;
use batch::HistoryBatch;
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::archive::{
    Archive, HistoryChange, HistoryFilter, HistoryItem, HistoryKind, Month,
};
use shape::ItemTables;
use sqlx::AssertSqlSafe;

/// These tables go from full to empty and back, so each statement is planned for what is there now, and looks rows up.
const PLANNING_SQL: &str = "SELECT set_config('plan_cache_mode', 'force_custom_plan', true),
    set_config('enable_hashjoin', 'off', true), set_config('enable_mergejoin', 'off', true)";

#[async_trait]
impl Archive for PostgresStore {
    async fn expire_history(&self, filter: &HistoryFilter, limit: u32) -> PortResult<usize> {
        // Checking first avoids locking the word index when nothing has expired.
        if self.history(filter, None, 1).await?.is_empty() {
            return Ok(0);
        }
        self.with_transaction(
            "can't delete what has expired",
            |mut transaction| async move {
                transaction.run(query!(PLANNING_SQL)).await?;
                words::lock(&mut transaction).await?;
                let tables = ItemTables::of(filter.kind);
                // The items are only deleted, so their content is left empty.
                let sql = tables.items_sql(
                    &format!("{} FOR UPDATE SKIP LOCKED", tables.old_rows_sql()),
                    "''",
                );
                let items = transaction
                    .rows(old_items(sql, filter, None, limit), decode)
                    .await?;
                let batch = HistoryBatch::new(&filter.world, filter.kind, &items);
                let removed = batch
                    .remove(&mut transaction, HistoryChange::Expired)
                    .await?;
                transaction.commit().await?;
                Ok(removed)
            },
        )
        .await
    }

    async fn count_history(&self, filter: &HistoryFilter, limit: u32) -> PortResult<u64> {
        self.with_transaction("can't count what is old", |mut transaction| async move {
            transaction.run(query!(PLANNING_SQL)).await?;
            let old = ItemTables::of(filter.kind).old_rows_sql();
            let sql = format!("SELECT count(*) FROM ({old}) old");
            let count = transaction
                .row(old_items(sql, filter, None, limit), decode)
                .await?;
            transaction.rollback().await?;
            Ok(count.unwrap_or(0))
        })
        .await
    }

    async fn history(
        &self,
        filter: &HistoryFilter,
        after: Option<&HistoryItem>,
        limit: u32,
    ) -> PortResult<Vec<HistoryItem>> {
        self.with_transaction("can't read what is old", |mut transaction| async move {
            transaction.run(query!(PLANNING_SQL)).await?;
            let tables = ItemTables::of(filter.kind);
            let sql = tables.items_sql(&tables.old_rows_sql(), &tables.json_sql());
            let items = transaction
                .rows(old_items(sql, filter, after, limit), decode)
                .await?;
            transaction.rollback().await?;
            Ok(items)
        })
        .await
    }

    async fn remove_archived(
        &self,
        world: &Slug,
        kind: HistoryKind,
        items: &[HistoryItem],
    ) -> PortResult<usize> {
        self.with_transaction(
            "can't remove what is archived",
            |mut transaction| async move {
                transaction.run(query!(PLANNING_SQL)).await?;
                words::lock(&mut transaction).await?;
                let mut batch = HistoryBatch::new(world, kind, items);
                batch.keep_unchanged(&mut transaction).await?;
                let removed = batch
                    .remove(&mut transaction, HistoryChange::Archived)
                    .await?;
                transaction.commit().await?;
                Ok(removed)
            },
        )
        .await
    }

    async fn restore_history(
        &self,
        world: &Slug,
        kind: HistoryKind,
        items: &[HistoryItem],
    ) -> PortResult<usize> {
        if ItemTables::of(kind).messages_condition().is_some() {
            for month in Month::count_by_month(items.iter().map(|item| item.at)).into_keys() {
                self.ensure_partition(month).await?;
            }
        }
        self.with_transaction("can't restore an archive", |mut transaction| async move {
            transaction.run(query!(PLANNING_SQL)).await?;
            words::lock(&mut transaction).await?;
            let mut batch = HistoryBatch::new(world, kind, items);
            batch.retain_missing(&mut transaction).await?;
            let restored = batch.restore(&mut transaction).await?;
            transaction.commit().await?;
            Ok(restored)
        })
        .await
    }

    async fn restore_messages(&self, month: Month, rows: &[String]) -> PortResult<u64> {
        self.put_messages(month, rows).await
    }

    async fn reclaim_space(&self, _: HistoryChange) -> PortResult<()> {
        self.shrink_tables().await
    }
}

/// Binds the parameters of [`ItemTables::old_rows_sql`].
fn old_items<'q>(
    sql: String,
    filter: &'q HistoryFilter,
    after: Option<&'q HistoryItem>,
    limit: u32,
) -> Query<'q> {
    let at = after.map(|item| item.at);
    let key = after.map(|item| &item.key);
    query!(
        AssertSqlSafe(sql),
        &filter.world,
        filter.before,
        at,
        key,
        limit
    )
}
