//! `parlor archive --restore`. It is safe to run again, even after it was killed.

use super::file::{
    ArchiveBatch, ArchiveHeader, ArchiveReader, BATCH_MAX, ItemCounts, count_lines, damaged,
};
use anyhow::{Context, bail, ensure};
use parlor_console::output::say;
use parlor_model::Slug;
use parlor_model::retention::{Retention, RetentionScope};
use parlor_ports::PortResult;
use parlor_ports::archive::{HistoryKind, Month};
use parlor_ports::store::Store;
use parlor_store_sqlite::{item_for_postgres, item_for_sqlite};
use std::collections::BTreeSet;
use std::path::Path;
use std::time::Instant;

const SQLITE: &str = "sqlite";

/// How the store has changed since an archive was made.
#[derive(Clone, Copy, PartialEq, Eq)]
enum StoreChange {
    None,
    /// It has moved to the other kind of store and back.
    ThereAndBack,
    ToPostgres,
    ToSqlite,
}

impl StoreChange {
    /// Fails if the archive can't be restored into this store.
    async fn since(header: &ArchiveHeader, store: &dyn Store) -> anyhow::Result<Self> {
        let store_id = store.identity().await?.id;
        ensure!(
            header.store_id.is_none_or(|id| id == store_id),
            "it comes from another store: restore it into that one or a backup of it, or read it with zcat"
        );
        let moves = store.store_moves().await?;
        ensure!(
            header.store_moves <= moves,
            "it was made after the store had moved, and this is the store from before that: check --store"
        );

        let has_moved = header.store_moves < moves;
        if header.store == store.name() {
            return Ok(if has_moved {
                Self::ThereAndBack
            } else {
                Self::None
            });
        }

        ensure!(
            header.messages.is_none(),
            "it is from an early version, whose archives fit only a {} store: move the store back to restore it",
            header.store
        );
        match (header.store.as_str(), has_moved) {
            (SQLITE, _) => Ok(Self::ToPostgres),
            (_, true) => Ok(Self::ToSqlite),
            (_, false) => bail!(
                "an earlier version has moved this store to SQLite, and left no room for archives: move it to \
                 PostgreSQL with this version, and restore the archive there"
            ),
        }
    }

    /// Converts the items from the archive's kind of store to the current one.
    fn convert(self, batch: &mut ArchiveBatch) -> PortResult<()> {
        for item in &mut batch.items {
            match self {
                Self::None | Self::ThereAndBack => {}
                Self::ToPostgres => *item = item_for_postgres(&batch.world, batch.kind, item)?,
                Self::ToSqlite => *item = item_for_sqlite(batch.kind, item)?,
            }
        }
        Ok(())
    }
}

/// Puts the items of the archive at `path` back into the store, and says how many.
pub(super) async fn run(store: &dyn Store, path: &Path) -> anyhow::Result<()> {
    let mut file = ArchiveReader::open(path)?;
    let change = StoreChange::since(&file.header, store)
        .await
        .with_context(|| format!("'{}' can't be restored", path.display()))?;
    let month: Month = file.header.month.parse()?;
    let line_count = count_lines(path)?;

    // Only an archive in the first version of the format has a count of messages.
    if let Some(messages) = file.header.messages {
        ensure!(line_count == messages, damaged(path));
        let restored = restore_messages(store, month, file).await?;
        return say(&format!(
            "{restored} of {messages} messages of {month} were put back"
        ));
    }

    let mut restored = ItemCounts::default();
    let mut worlds = BTreeSet::new();
    let mut skipped_live_events = 0;
    while let Some(mut batch) = file.next_batch()? {
        // Live events refer to other rows by numbers that change when the store is moved.
        if batch.kind == HistoryKind::Happenings && change != StoreChange::None {
            skipped_live_events += batch.items.len();
            continue;
        }

        let began = Instant::now();
        change.convert(&mut batch)?;
        let count = store
            .restore_history(&batch.world, batch.kind, &batch.items)
            .await?;
        restored.add(&batch, count);
        worlds.insert(batch.world);
        // Pause for as long as the batch took, so that a running server can use the store too.
        tokio::time::sleep(began.elapsed()).await;
    }

    report_restored(&restored, month, skipped_live_events)?;
    warn_of_retention(store, worlds).await
}

/// Says how many items of `month` were put back, and why others were not.
fn report_restored(
    restored: &ItemCounts,
    month: Month,
    skipped_live_events: usize,
) -> anyhow::Result<()> {
    say(&format!("{restored} of {month} were put back"))?;
    if restored.skipped > 0 {
        say(&format!(
            "{} more were there already, or belong to deleted accounts",
            restored.skipped
        ))?;
    }
    if skipped_live_events > 0 {
        say(&format!(
            "{skipped_live_events} live events were left out, because the store has moved: they only repeat that these began or ended"
        ))?;
    }
    Ok(())
}

async fn warn_of_retention(store: &dyn Store, worlds: BTreeSet<Slug>) -> anyhow::Result<()> {
    let (state, _) = store.retention_state().await?;
    for world in worlds {
        let scope = RetentionScope::World(world);
        let retention = state.in_force(&scope);
        if retention != Retention::Keep {
            say(&format!(
                "{scope} has a retention of {retention}, so a server deletes again what is older: to prevent that, start it \
                 with PARLOR_RETENTION=keep, and then restore the archive"
            ))?;
        }
    }
    Ok(())
}

/// Restores an archive in the first version of the format, and returns the number of messages that were put back.
async fn restore_messages(
    store: &dyn Store,
    month: Month,
    mut file: ArchiveReader,
) -> anyhow::Result<u64> {
    let mut restored = 0;
    loop {
        let rows: Vec<_> = file
            .lines
            .by_ref()
            .take(BATCH_MAX as usize)
            .collect::<Result<_, _>>()?;
        if rows.is_empty() {
            return Ok(restored);
        }
        restored += store.restore_messages(month, &rows).await?;
    }
}
