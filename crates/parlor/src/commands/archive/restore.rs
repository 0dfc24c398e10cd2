//! `parlor archive --restore`. It can be repeated, also after it was killed.

use super::file::{ArchiveReader, BATCH_MAX, ItemCounts, count_lines, damaged};
use anyhow::ensure;
use parlor_console::output::say;
use parlor_ports::archive::Month;
use parlor_ports::store::Store;
use std::path::Path;
use std::time::Instant;

pub(super) async fn run(store: &dyn Store, path: &Path) -> anyhow::Result<()> {
    let mut file = ArchiveReader::open(path)?;
    let header = &file.header;
    ensure!(
        header.store == store.name(),
        "'{}' comes from a {} store, and this one is {}",
        path.display(),
        header.store,
        store.name()
    );
    let own = store.identity().await?.id;
    ensure!(
        header.store_id.is_none_or(|id| id == own),
        "'{}' comes from another store: restore it into that one or a backup of it, or read it with zcat",
        path.display()
    );
    let month: Month = header.month.parse()?;
    let lines = count_lines(path)?;
    if let Some(messages) = header.messages {
        ensure!(lines == messages, damaged(path));
        let restored = restore_messages(store, month, file).await?;
        return say(&format!(
            "{restored} of {messages} messages of {month} were put back"
        ));
    }
    let mut restored = ItemCounts::default();
    while let Some(batch) = file.next_batch()? {
        let began = Instant::now();
        restored.add(
            &batch,
            store
                .restore_history(&batch.world, batch.kind, &batch.items)
                .await?,
        );
        // A running server gets its turn.
        tokio::time::sleep(began.elapsed()).await;
    }
    say(&format!("{restored} of {month} were put back"))?;
    if restored.skipped > 0 {
        say(&format!(
            "{} more were there already, or belong to deleted accounts",
            restored.skipped
        ))?;
    }
    say(
        "a server deletes them again if they are older than their world's retention: PARLOR_RETENTION=keep prevents that",
    )
}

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
