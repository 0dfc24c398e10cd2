//! Adds the files to a backup of the store.

use super::{DATA, FOOTER_PREFIX, MARKER, ModifiedTimes, STARTED, TIMES, data_entries};
use crate::config::connected_model::ConnectedModel;
use crate::data_dir::MODEL_FILE;
use anyhow::{Context, anyhow, ensure};
use parlor_console::output::unreadable;
use parlor_model::Slug;
use parlor_ports::world_records::WorldOutline;
use parlor_world_files::own::{IMPORTING, OwnWorlds, UNFINISHED};
use parlor_world_files::whereabouts::{is_file_of, started_file};
use parlor_world_files::{WorldLocation, packing};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io::{self, Seek, SeekFrom, Write};
use std::path::Path;
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipWriter};

/// Limits the recursion, because directories are followed through links, which may form a loop.
const DEPTH_MAX: usize = 32;
/// Only these files are compressed. Pictures and most cards are compressed already.
const TEXT_EXTENSIONS: [&str; 3] = ["toml", "json", "txt"];

/// What a backup holds besides the store.
#[derive(Debug, Default)]
pub struct PackedFiles {
    /// The worlds whose files it has.
    pub worlds: Vec<Slug>,
    /// The files and folders of the data directory that it has.
    pub data_entries: Vec<&'static str>,
    /// What was left out, and why.
    pub notes: Vec<String>,
}

struct BackupZip {
    zip: ZipWriter<File>,
    times: ModifiedTimes,
}

/// Appends the files of a data directory, and those of the worlds with these `outlines`, to a file that holds a store.
pub fn append(
    backup: &Path,
    data_dir: &Path,
    outlines: &BTreeMap<Slug, WorldOutline>,
) -> anyhow::Result<PackedFiles> {
    let mut file = File::options().read(true).write(true).open(backup)?;
    let store_bytes = file.seek(SeekFrom::End(0))?;
    file.write_all(MARKER)?;
    let mut zip = BackupZip {
        zip: ZipWriter::new(file),
        times: ModifiedTimes::new(),
    };
    let mut packed = PackedFiles {
        worlds: OwnWorlds::in_data_dir(data_dir).names(),
        data_entries: data_entries()
            .filter(|entry| data_dir.join(entry).exists())
            .collect(),
        notes: Vec::new(),
    };

    // The model's file is added separately below, without its key.
    for entry in data_entries().filter(|entry| *entry != MODEL_FILE) {
        let depth = 0;
        zip.add_tree(&data_dir.join(entry), &format!("{DATA}/{entry}"), depth)?;
    }
    match ConnectedModel::load(data_dir) {
        Ok(None) => {}
        Ok(Some(model)) => {
            let text = model.without_key().to_json()?;
            zip.add(&format!("{DATA}/{MODEL_FILE}"), text.as_bytes())?;
        }
        Err(error) => {
            packed.data_entries.retain(|entry| *entry != MODEL_FILE);
            packed.notes.push(format!("{error:#}"));
        }
    }

    for (name, outline) in outlines {
        let file = started_file(name, outline).filter(|file| is_file_of(file, name, Some(outline)));
        if let Some(file) = file {
            zip.add_started_world(name, file, &mut packed)?;
        }
    }

    zip.finish(store_bytes)?;
    packed.worlds.sort();
    packed.worlds.dedup();
    Ok(packed)
}

impl BackupZip {
    fn add(&mut self, name: &str, mut contents: impl io::Read) -> anyhow::Result<()> {
        let extension = name.rsplit('.').next().unwrap_or_default();
        let method = if TEXT_EXTENSIONS.contains(&extension) {
            CompressionMethod::Deflated
        } else {
            CompressionMethod::Stored
        };
        self.zip.start_file(
            name,
            SimpleFileOptions::default().compression_method(method),
        )?;
        io::copy(&mut contents, &mut self.zip)?;
        Ok(())
    }

    /// Adds a file, or a directory with all that is finished in it. A running server may remove any of it meanwhile.
    fn add_tree(&mut self, path: &Path, name: &str, depth: usize) -> anyhow::Result<()> {
        ensure!(
            depth <= DEPTH_MAX,
            "'{}' is nested too deeply: remove the link that leads back",
            path.display()
        );
        let Some(metadata) = unless_gone(fs::metadata(path), path)? else {
            return Ok(());
        };

        if metadata.is_file() {
            if let Some(file) = unless_gone(File::open(path), path)? {
                self.add(name, file)?;
                if let Ok(modified_at) = metadata.modified() {
                    self.times.insert(name.to_owned(), modified_at.into());
                }
            }
            return Ok(());
        }

        let entries = unless_gone(fs::read_dir(path), path)?.into_iter().flatten();
        for entry in entries {
            let path = entry.with_context(|| unreadable(path))?.path();
            let child = path
                .file_name()
                .and_then(|child| child.to_str())
                .ok_or_else(|| {
                    anyhow!("the name of '{}' is not text: rename it", path.display())
                })?;
            let is_partial = path
                .extension()
                .is_some_and(|extension| extension == "part");
            if !is_partial && ![UNFINISHED, IMPORTING].contains(&child) {
                self.add_tree(&path, &format!("{name}/{child}"), depth + 1)?;
            }
        }
        Ok(())
    }

    /// Adds a world file that the server was started with, and the files that it names. `packed` gets the world's name,
    /// or a note for the operator if the world can't be read.
    fn add_started_world(
        &mut self,
        name: &Slug,
        file: &Path,
        packed: &mut PackedFiles,
    ) -> anyhow::Result<()> {
        match packing::bundle_of(&WorldLocation::File(file.to_owned())) {
            Ok((_, mut bundle)) => {
                bundle
                    .files
                    .insert(format!("{name}.toml"), bundle.text.into_bytes());
                for (path, bytes) in bundle.files {
                    self.add(&format!("{STARTED}/{name}/{path}"), bytes.as_slice())?;
                }
                packed.worlds.push(name.clone());
            }
            Err(error) => packed.notes.push(format!(
                "'{}' is not in the backup, so save it separately: {error:#}",
                file.display()
            )),
        }
        Ok(())
    }

    fn finish(mut self, store_bytes: u64) -> anyhow::Result<()> {
        let times = serde_json::to_vec(&self.times)?;
        self.add(TIMES, times.as_slice())?;
        self.zip
            .set_comment(format!("{FOOTER_PREFIX}{store_bytes:020}"))?;
        self.zip.finish()?;
        Ok(())
    }
}

/// Turns the error "not found" into `None`.
fn unless_gone<T>(result: io::Result<T>, path: &Path) -> anyhow::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        other => other.map(Some).with_context(|| unreadable(path)),
    }
}
