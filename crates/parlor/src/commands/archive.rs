//! `parlor archive`: moves old months of the worlds' history into compressed JSON Lines, and back.
//!
//! Items are removed from the store only after they have been read back from a complete file on
//! disk. If a run is killed, the remaining items stay in the store, and the next run writes them to
//! a new file.

mod file;
mod restore;

use super::{open_or_create_store, open_store};
use anyhow::{Context, bail, ensure};
use chrono::{DateTime, NaiveDate, NaiveTime, Utc};
use clap::Args;
use file::{ArchiveReader, ArchiveWriter, BATCH_MAX, ItemCounts};
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_model::{Clock, SystemClock};
use parlor_os::private;
use parlor_ports::PortResult;
use parlor_ports::archive::{HistoryChange, HistoryFilter, HistoryItem, HistoryKind, Month};
use parlor_ports::store::{IDEMPOTENCY_KEY_LIFETIME, Store};
use parlor_server::config::Config;
use std::collections::VecDeque;
use std::path::{Path, PathBuf};
use std::time::Instant;

#[derive(Debug, Args)]
pub(crate) struct ArchiveArgs {
    /// Archive the months that ended before this day (UTC)
    #[arg(
        long,
        value_name = "YYYY-MM-DD",
        required_unless_present = "restore",
        conflicts_with = "restore"
    )]
    before: Option<NaiveDate>,
    /// Where the files go
    #[arg(long, value_name = "DIR", default_value = ".")]
    dir: PathBuf,
    /// Restore an archive; items that are already in the store are not changed
    #[arg(long, value_name = "FILE")]
    restore: Option<PathBuf>,
}

pub(crate) async fn run(config: &Config, args: ArchiveArgs) -> anyhow::Result<ExitStatus> {
    let store = match args.restore {
        Some(_) => open_or_create_store(config).await?,
        None => open_store(config).await?,
    };
    match (&args.restore, args.before) {
        (Some(file), _) => restore::run(&*store, file).await?,
        (None, Some(before)) => archive(&*store, before, &args.dir).await?,
        (None, None) => bail!("give --before DATE or --restore FILE"),
    }
    store.close().await;
    Ok(ExitStatus::Success)
}

/// The old items of one world and kind, oldest first.
struct HistoryQueue {
    filter: HistoryFilter,
    /// The items that were read ahead. Empty only when there are no more.
    page: VecDeque<HistoryItem>,
}

impl HistoryQueue {
    async fn of_all_worlds(store: &dyn Store, before: DateTime<Utc>) -> PortResult<Vec<Self>> {
        let mut queues = Vec::new();
        for world in store.worlds().await? {
            for kind in HistoryKind::ALL {
                let filter = HistoryFilter {
                    world: world.clone(),
                    kind,
                    before,
                };
                // One item is enough to tell which month the queue begins with.
                let page = store.history(&filter, None, 1).await?.into();
                queues.push(Self { filter, page });
            }
        }
        Ok(queues)
    }

    /// The month of the oldest item, or `None` if the queue is exhausted.
    fn month(&self) -> Option<Month> {
        self.page.front().map(|item| Month::of(item.at))
    }

    /// Takes the oldest item if it belongs to `month`, and reads the next page when this one is used up.
    async fn next_in_month(
        &mut self,
        store: &dyn Store,
        month: Month,
    ) -> PortResult<Option<HistoryItem>> {
        if self.month() != Some(month) {
            return Ok(None);
        }
        let item = self.page.pop_front();
        if self.page.is_empty() {
            self.page = store
                .history(&self.filter, item.as_ref(), BATCH_MAX)
                .await?
                .into();
        }
        Ok(item)
    }
}

/// Moves each month that ended before `day` into a file of its own in `dir`, the oldest first.
async fn archive(store: &dyn Store, day: NaiveDate, dir: &Path) -> anyhow::Result<()> {
    let now = SystemClock.now();
    ensure!(
        day <= now.date_naive(),
        "--before {day} is in the future: name a day in the past"
    );

    let mut before = Month::of(day.and_time(NaiveTime::MIN).and_utc()).begins();
    // Items whose idempotency keys are still valid stay in the store.
    if before > now - IDEMPOTENCY_KEY_LIFETIME {
        before = now - IDEMPOTENCY_KEY_LIFETIME;
        say(
            "the last 24 hours stay, since requests may still be repeated: run this again tomorrow",
        )?;
    }

    private::create_dir(dir).with_context(|| format!("'{}' can't be made", dir.display()))?;
    let mut queues = HistoryQueue::of_all_worlds(store, before).await?;
    if queues.iter().all(|queue| queue.page.is_empty()) {
        return say(&format!("the store has no month that ended before {day}"));
    }

    let bytes_before = store.size().await?.bytes;
    while let Some(month) = queues.iter().filter_map(HistoryQueue::month).min() {
        let mut file = ArchiveWriter::create(store, month, dir).await?;
        for queue in &mut queues {
            while let Some(item) = queue.next_in_month(store, month).await? {
                file.add(&queue.filter, item)?;
            }
        }
        remove_archived_items(store, &file.finish()?).await?;
    }

    store.reclaim_space(HistoryChange::Archived).await?;
    say(&format!(
        "the store had {bytes_before} bytes, and has {}",
        store.size().await?.bytes
    ))
}

/// Removes the items of this archive from the store.
async fn remove_archived_items(store: &dyn Store, path: &Path) -> anyhow::Result<()> {
    let mut file = ArchiveReader::open(path)?;
    let mut removed = ItemCounts::default();
    while let Some(batch) = file.next_batch()? {
        let began = Instant::now();
        let removal = store
            .remove_archived(&batch.world, batch.kind, &batch.items)
            .await?;
        removed.add(&batch, removal);
        // Pause for as long as the batch took, so that a running server can use the store too.
        tokio::time::sleep(began.elapsed()).await;
    }

    let bytes = std::fs::metadata(path)?.len();
    say(&format!(
        "{}: {removed} of {}, {bytes} bytes",
        path.display(),
        file.header.month
    ))?;
    if removed.skipped > 0 {
        say(&format!(
            "{} more have changed or expired meanwhile: run this again for those that are left",
            removed.skipped
        ))?;
    }
    Ok(())
}
