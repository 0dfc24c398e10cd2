//! Reads a world together with what is needed to notice that one of its files has changed.

use super::{WorldLocation, directory_of, parse_with, read_file};
use anyhow::bail;
use parlor_world::World;
use std::cell::RefCell;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::SystemTime;

/// A file's time of modification and its size; `None` if there is no such file.
type FileStamp = Option<(SystemTime, u64)>;

fn stamp_of(path: &Path) -> FileStamp {
    let metadata = path.metadata().ok()?;
    Some((metadata.modified().ok()?, metadata.len()))
}

/// The state of a world's files just before they were read. It is empty for a bundled world.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct FileStamps {
    /// The files that the world file names.
    named: BTreeMap<PathBuf, FileStamp>,
    /// The world file itself, and the directories in which a file was missing. A large cast may lack very many pictures,
    /// so those are not listed one by one.
    others: BTreeMap<PathBuf, FileStamp>,
}

impl FileStamps {
    pub fn is_empty(&self) -> bool {
        self.others.is_empty()
    }

    /// The current state of the same files.
    pub fn now(&self) -> Self {
        Self {
            named: current_stamps(&self.named),
            others: current_stamps(&self.others),
        }
    }

    /// True if both readings found the same files beside the world file, unchanged.
    pub fn has_same_named_files(&self, other: &Self) -> bool {
        self.named == other.named
    }

    /// Notes a file that the world file names. If it is missing, its directory is watched instead.
    fn add_named(&mut self, path: PathBuf) {
        let stamp = stamp_of(&path);
        if stamp.is_some() {
            self.named.insert(path, stamp);
        } else {
            self.others
                .entry(directory_of(&path))
                .or_insert_with_key(|dir| stamp_of(dir));
        }
    }
}

fn current_stamps(stamps: &BTreeMap<PathBuf, FileStamp>) -> BTreeMap<PathBuf, FileStamp> {
    stamps
        .keys()
        .map(|path| (path.clone(), stamp_of(path)))
        .collect()
}

/// A world as it was read from its files.
#[derive(Clone)]
pub struct WorldReading {
    pub location: WorldLocation,
    pub world: Arc<World>,
    pub text: Arc<str>,
    pub stamps: FileStamps,
}

/// A reading that failed, with the state of the files that it got to.
pub struct FailedReading {
    pub error: anyhow::Error,
    pub stamps: FileStamps,
}

/// Reads and checks the world at `location`.
pub fn read(location: WorldLocation) -> Result<WorldReading, FailedReading> {
    let stamps = RefCell::new(FileStamps::default());
    if let Some(path) = location.path() {
        stamps
            .borrow_mut()
            .others
            .insert(absolute(path), stamp_of(path));
    }

    // Every file that the world names is stamped just before it is read.
    let parsed = location.source().and_then(|source| {
        let dir = source.dir.as_deref().map(absolute);
        let world = parse_with(&source, &|file| {
            if let Some(dir) = &dir {
                stamps.borrow_mut().add_named(dir.join(file));
            }
            read_file(&source, file)
        })?;
        Ok((world, source.text))
    });

    let stamps = stamps.into_inner();
    match parsed {
        Ok((world, text)) => Ok(WorldReading {
            location: location
                .path()
                .map(absolute)
                .map_or(location, WorldLocation::File),
            world: Arc::new(world),
            text: text.into(),
            stamps,
        }),
        Err(error) => Err(FailedReading { error, stamps }),
    }
}

/// Reads the worlds that are named on a command line.
pub fn read_all(names: &[String]) -> anyhow::Result<Vec<WorldReading>> {
    let mut readings: Vec<WorldReading> = Vec::with_capacity(names.len());
    for name in names {
        let reading = read(WorldLocation::of(name)).map_err(|failed| failed.error)?;
        let name = &reading.world.name;
        if readings.iter().any(|other| other.world.name == *name) {
            bail!("two worlds are called '{name}': give one of them another [world] name");
        }
        readings.push(reading);
    }
    Ok(readings)
}

fn absolute(path: &Path) -> PathBuf {
    std::path::absolute(path).unwrap_or_else(|_| path.to_owned())
}
