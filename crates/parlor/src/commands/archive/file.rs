//! Reads and writes archive files, which have a header line and then a line for each item.

use crate::commands::backup::ScratchFile;
use anyhow::{Context, ensure};
use chrono::{DateTime, Utc};
use flate2::Compression;
use flate2::read::MultiGzDecoder;
use flate2::write::GzEncoder;
use parlor_console::output::{unreadable, unwritable};
use parlor_model::Slug;
use parlor_os::files::DirectoryLock;
use parlor_os::private;
use parlor_ports::archive::{HistoryFilter, HistoryItem, HistoryKind, Month};
use parlor_ports::store::Store;
use serde::{Deserialize, Serialize};
use serde_json::value::RawValue;
use std::collections::BTreeMap;
use std::fmt;
use std::fs::File;
use std::io::{BufRead, BufReader, BufWriter, Lines, Write};
use std::path::{Path, PathBuf};
use uuid::Uuid;

/// The maximum number of items in one transaction.
pub(super) const BATCH_MAX: u32 = 200;
/// The maximum number of archives of one month in one directory.
const PARTS_MAX: u32 = 1_000;
const FORMAT_VERSION: u32 = 2;

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct ArchiveHeader {
    /// The version of the format. The field's name also marks the file as an archive.
    parlor_archive: u32,
    /// The kind of store.
    pub(super) store: String,
    pub(super) store_id: Option<Uuid>,
    /// How often the store had moved between SQLite and PostgreSQL.
    #[serde(default)]
    pub(super) store_moves: u32,
    pub(super) month: String,
    /// The number of messages. Only set in the first version of the format, whose lines are
    /// messages.
    #[serde(skip_serializing)]
    pub(super) messages: Option<u64>,
}

#[derive(Serialize, Deserialize)]
struct ArchiveLine {
    world: Slug,
    kind: HistoryKind,
    at: DateTime<Utc>,
    key: String,
    rows: Box<RawValue>,
}

pub(super) struct ArchiveWriter {
    out: BufWriter<GzEncoder<File>>,
    /// The temporary file that is written to until the archive is complete.
    partial_file: ScratchFile,
    path: PathBuf,
    /// The directory, which is locked so that no other run uses the same file names.
    dir: DirectoryLock,
    line_count: u64,
}

impl ArchiveWriter {
    /// Begins an archive of `month` in `dir`, and locks that directory. The file has a temporary name until it is
    /// finished.
    pub(super) async fn create(
        store: &dyn Store,
        month: Month,
        dir: &Path,
    ) -> anyhow::Result<Self> {
        let header = ArchiveHeader {
            parlor_archive: FORMAT_VERSION,
            store: store.name().to_owned(),
            store_id: Some(store.identity().await?.id),
            store_moves: store.store_moves().await?,
            month: month.to_string(),
            messages: None,
        };

        let dir_lock = DirectoryLock::take(dir)
            .with_context(|| unreadable(dir))?
            .with_context(|| {
                format!(
                    "another `parlor archive` is writing to '{}': wait for it",
                    dir.display()
                )
            })?;

        let path = free_name(dir, month)?;
        let partial_file = ScratchFile::create(path.with_extension("gz.part"))?;
        let file =
            private::create(&partial_file.path).with_context(|| unwritable(&partial_file.path))?;
        let mut out = BufWriter::new(GzEncoder::new(file, Compression::default()));
        writeln!(out, "{}", serde_json::to_string(&header)?)?;

        Ok(Self {
            out,
            partial_file,
            path,
            dir: dir_lock,
            line_count: 0,
        })
    }

    pub(super) fn add(&mut self, filter: &HistoryFilter, item: HistoryItem) -> anyhow::Result<()> {
        let line = ArchiveLine {
            world: filter.world.clone(),
            kind: filter.kind,
            at: item.at,
            key: item.key,
            rows: RawValue::from_string(item.rows)?,
        };
        self.line_count += 1;
        writeln!(self.out, "{}", serde_json::to_string(&line)?)
            .with_context(|| unwritable(&self.partial_file.path))
    }

    /// Syncs the file to disk, verifies it by reading it back, and gives it its final name.
    pub(super) fn finish(self) -> anyhow::Result<PathBuf> {
        self.out
            .into_inner()
            .map_err(|error| error.into_error())
            .and_then(|gzip| gzip.finish()?.sync_all())
            .with_context(|| unwritable(&self.partial_file.path))?;
        ensure!(
            count_lines(&self.partial_file.path)? == self.line_count,
            damaged(&self.partial_file.path)
        );

        self.partial_file.rename_to(&self.path)?;
        self.dir.sync()?;
        Ok(self.path)
    }
}

/// An unused file name: a month may be archived again, for conversations that ended later.
fn free_name(dir: &Path, month: Month) -> anyhow::Result<PathBuf> {
    (1..=PARTS_MAX)
        .map(|part| dir.join(file_name(month, part)))
        .find(|path| !path.exists())
        .with_context(|| format!("'{}' has too many archives of {month}", dir.display()))
}

fn file_name(month: Month, part: u32) -> String {
    match part {
        1 => format!("messages-{month}.jsonl.gz"),
        _ => format!("messages-{month}.{part}.jsonl.gz"),
    }
}

/// Reads a whole archive, which verifies its checksum, and counts the lines after its header.
pub(super) fn count_lines(path: &Path) -> anyhow::Result<u64> {
    ArchiveReader::open(path)?
        .lines
        .try_fold(0, |count, line| line.map(|_| count + 1))
        .with_context(|| damaged(path))
}

pub(super) fn damaged(path: &Path) -> String {
    format!(
        "'{}' is damaged, so the store stays as it is",
        path.display()
    )
}

pub(super) struct ArchiveBatch {
    pub(super) world: Slug,
    pub(super) kind: HistoryKind,
    pub(super) items: Vec<HistoryItem>,
}

pub(super) struct ArchiveReader {
    pub(super) header: ArchiveHeader,
    pub(super) lines: Lines<BufReader<MultiGzDecoder<File>>>,
    /// The first line of the next batch.
    ahead: Option<ArchiveLine>,
}

impl ArchiveReader {
    pub(super) fn open(path: &Path) -> anyhow::Result<Self> {
        let file = File::open(path).with_context(|| unreadable(path))?;
        let mut lines = BufReader::new(MultiGzDecoder::new(file)).lines();

        let not_an_archive = || format!("'{}' is not a Parlor archive", path.display());
        let first = lines
            // The first context is for an empty file, and the second for one that can't be read as gzip.
            .next()
            .with_context(not_an_archive)?
            .with_context(not_an_archive)?;
        let header: ArchiveHeader = serde_json::from_str(&first).with_context(not_an_archive)?;
        ensure!(
            header.parlor_archive <= FORMAT_VERSION,
            "'{}' was written by a newer Parlor (form {})",
            path.display(),
            header.parlor_archive
        );

        Ok(Self {
            header,
            lines,
            ahead: None,
        })
    }

    /// Reads up to `BATCH_MAX` consecutive items of the same world and kind. Returns `None` at the end of the file.
    pub(super) fn next_batch(&mut self) -> anyhow::Result<Option<ArchiveBatch>> {
        let mut batch = None;
        while let Some(line) = self.next_line()? {
            let batch = batch.get_or_insert_with(|| ArchiveBatch {
                world: line.world.clone(),
                kind: line.kind,
                items: Vec::new(),
            });
            if batch.world != line.world
                || batch.kind != line.kind
                || batch.items.len() == BATCH_MAX as usize
            {
                self.ahead = Some(line);
                break;
            }
            batch.items.push(HistoryItem {
                at: line.at,
                key: line.key,
                rows: line.rows.get().to_owned(),
            });
        }
        Ok(batch)
    }

    fn next_line(&mut self) -> anyhow::Result<Option<ArchiveLine>> {
        if self.ahead.is_some() {
            return Ok(self.ahead.take());
        }
        let line = self.lines.next().transpose()?;
        line.map(|line| serde_json::from_str(&line))
            .transpose()
            .context("a line of the archive is not as Parlor wrote it")
    }
}

/// How many items were moved, by kind, and how many were not.
#[derive(Default)]
pub(super) struct ItemCounts {
    moved: BTreeMap<HistoryKind, usize>,
    pub(super) skipped: usize,
}

impl ItemCounts {
    pub(super) fn add(&mut self, batch: &ArchiveBatch, moved: usize) {
        *self.moved.entry(batch.kind).or_default() += moved;
        self.skipped += batch.items.len() - moved;
    }
}

impl fmt::Display for ItemCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let kinds: Vec<_> = self
            .moved
            .iter()
            .map(|(kind, count)| format!("{count} {}", kind.as_str()))
            .collect();
        if kinds.is_empty() {
            return f.write_str("0 items");
        }
        f.write_str(&kinds.join(", "))
    }
}
