//! `parlor archive`: moves old months of messages into compressed JSON Lines, and back.
//!
//! A month is removed from the store once its file is complete, on disk, and has been read back.

use super::open_store;
use crate::ExitStatus;
use crate::config::Config;
use crate::output::{say, unreadable, unwritable};
use anyhow::{Context, bail, ensure};
use chrono::{DateTime, NaiveDate, NaiveTime, Utc};
use clap::Args;
use flate2::Compression;
use flate2::read::MultiGzDecoder;
use flate2::write::GzEncoder;
use parlor_model::{Clock, SystemClock};
use parlor_ports::archive::Month;
use parlor_ports::private;
use parlor_ports::store::Store;
use serde::{Deserialize, Serialize};
use std::fs::{self, File};
use std::io::{BufRead, BufReader, BufWriter, Lines, Write};
use std::path::{Path, PathBuf};

/// Messages read or inserted at a time.
const PAGE: u32 = 5_000;
/// Most archives of one month in one directory.
const PARTS_MAX: u32 = 1_000;
const FORMAT_VERSION: u32 = 1;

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
    /// Put the messages of an archive back; messages in the store stay as they are
    #[arg(long, value_name = "FILE")]
    restore: Option<PathBuf>,
}

/// The first line of an archive.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct ArchiveHeader {
    parlor_archive: u32,
    store: String,
    month: String,
    messages: u64,
}

pub(crate) async fn run(config: &Config, args: ArchiveArgs) -> anyhow::Result<ExitStatus> {
    let store = open_store(config).await?;
    match (&args.restore, args.before) {
        (Some(file), _) => restore(&*store, file).await?,
        (None, Some(before)) => archive(&*store, before, &args.dir).await?,
        (None, None) => bail!("give --before DATE or --restore FILE"),
    }
    store.close().await;
    Ok(ExitStatus::Well)
}

async fn archive(store: &dyn Store, before: NaiveDate, dir: &Path) -> anyhow::Result<()> {
    let before: DateTime<Utc> = before.and_time(NaiveTime::MIN).and_utc();
    if before > SystemClock.now() {
        bail!(
            "--before {} is in the future: name a day in the past",
            before.date_naive()
        );
    }
    private::create_dir(dir).with_context(|| format!("'{}' can't be made", dir.display()))?;
    let months = store.months_before(before).await?;
    if months.is_empty() {
        say(&format!(
            "the store has no month that ended before {}",
            before.date_naive()
        ))?;
    }
    for (month, messages) in months {
        let file = write(store, month, messages, dir).await?;
        ensure!(
            store.drop_month(month, messages).await?,
            "{month} changed while it was archived, so it stays in the store: delete {} and try again",
            file.display()
        );
        say(&format!(
            "{}: {messages} messages of {month}, {} bytes",
            file.display(),
            fs::metadata(&file)?.len()
        ))?;
    }
    Ok(())
}

/// Writes a month's archive atomically, and reads it back to verify it.
async fn write(
    store: &dyn Store,
    month: Month,
    messages: u64,
    dir: &Path,
) -> anyhow::Result<PathBuf> {
    let path = free_name(dir, month)?;
    let part = path.with_extension("gz.part");
    let file = private::create(&part).with_context(|| unwritable(&part))?;
    let mut out = BufWriter::new(GzEncoder::new(file, Compression::default()));
    let head = ArchiveHeader {
        parlor_archive: FORMAT_VERSION,
        store: store.name().to_owned(),
        month: month.to_string(),
        messages,
    };
    writeln!(out, "{}", serde_json::to_string(&head)?)?;
    let mut after: Option<String> = None;
    loop {
        let rows = store.month_rows(month, after.as_deref(), PAGE).await?;
        for row in &rows {
            writeln!(out, "{}", row.json)?;
        }
        let Some(last) = rows.last() else { break };
        after = Some(last.place.clone());
    }
    let gzip = out.into_inner().map_err(|error| error.into_error())?;
    gzip.finish()?.sync_all()?;
    let (_, mut lines) = open(&part)?;
    let written = lines.try_fold(0_u64, |count, line| line.map(|_| count + 1))?;
    ensure!(
        written == messages,
        "{month} changed while it was archived ({written} messages instead of {messages}), so it stays in \
         the store: try again"
    );
    fs::rename(&part, &path)?;
    File::open(dir)?.sync_all()?;
    Ok(path)
}

/// An unused file name: a month may be archived again, for conversations that ended later.
fn free_name(dir: &Path, month: Month) -> anyhow::Result<PathBuf> {
    let name = |part: u32| match part {
        1 => format!("messages-{month}.jsonl.gz"),
        _ => format!("messages-{month}.{part}.jsonl.gz"),
    };
    let mut paths = (1..=PARTS_MAX).map(|part| dir.join(name(part)));
    let free = paths.find(|path| !path.exists());
    free.with_context(|| format!("'{}' has too many archives of {month}", dir.display()))
}

type ArchiveLines = Lines<BufReader<MultiGzDecoder<BufReader<File>>>>;

fn open(path: &Path) -> anyhow::Result<(ArchiveHeader, ArchiveLines)> {
    let file = File::open(path).with_context(|| unreadable(path))?;
    let mut lines = BufReader::new(MultiGzDecoder::new(BufReader::new(file))).lines();
    let none = || format!("'{}' is not a Parlor archive", path.display());
    let first = lines.next().with_context(none)?.with_context(none)?;
    let head: ArchiveHeader = serde_json::from_str(&first).with_context(none)?;
    ensure!(
        head.parlor_archive == FORMAT_VERSION,
        "'{}' was written by a newer Parlor (form {})",
        path.display(),
        head.parlor_archive
    );
    Ok((head, lines))
}

async fn restore(store: &dyn Store, path: &Path) -> anyhow::Result<()> {
    let (head, lines) = open(path)?;
    ensure!(
        head.store == store.name(),
        "'{}' comes from a {} store, and this one is {}",
        path.display(),
        head.store,
        store.name()
    );
    let month: Month = head.month.parse()?;
    let (mut rows, mut put, mut all) = (Vec::new(), 0, 0);
    for line in lines {
        rows.push(line?);
        all += 1;
        if rows.len() >= PAGE as usize {
            put += store.put_rows(month, &rows).await?;
            rows.clear();
        }
    }
    put += store.put_rows(month, &rows).await?;
    ensure!(
        all == head.messages,
        "'{}' has {all} messages instead of {}: it is damaged",
        path.display(),
        head.messages
    );
    say(&format!("{put} of {all} messages of {month} were put back"))?;
    Ok(())
}
