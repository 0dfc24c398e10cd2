//! The worlds that were made on the page. Each is an ordinary world file in a directory of its own, inside the data
//! directory.

use super::WorldLocation;
use super::bundle::WorldBundle;
use super::drafting::DraftFile;
use super::watched::{self, FileStamps};
use chrono::{DateTime, Utc};
use parking_lot::Mutex;
use parlor_model::{Slug, World};
use parlor_os::private;
use std::collections::HashMap;
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The directory of these worlds, inside the data directory.
pub const OWN_WORLDS_DIR: &str = "own-worlds";
/// Where a world is written before it gets its name. No slug begins with a dot.
const UNFINISHED: &str = ".unfinished";
/// Holds the name of the unfinished world while its catalogue is being stored, and then a row with each character's name.
const IMPORTING: &str = ".importing";
/// Where the files of removed worlds are kept.
const REMOVED: &str = ".removed";
/// Where the drafts of worlds are kept.
const DRAFTS: &str = ".drafts";

/// A world, or why its files can't be used.
type LoadedWorld = Result<Arc<World>, String>;

pub struct OwnWorlds {
    dir: PathBuf,
    /// The latest reading of each world, so that listing them doesn't read every card again.
    readings: Mutex<HashMap<Slug, (FileStamps, LoadedWorld)>>,
}

impl OwnWorlds {
    pub fn in_data_dir(data_dir: &Path) -> Self {
        let dir = data_dir.join(OWN_WORLDS_DIR);
        Self {
            dir: std::path::absolute(&dir).unwrap_or(dir),
            readings: Mutex::default(),
        }
    }

    pub fn file_of(&self, name: &Slug) -> PathBuf {
        self.dir.join(name.as_str()).join(format!("{name}.toml"))
    }

    pub(crate) fn draft_of(&self, name: &Slug) -> DraftFile {
        DraftFile(self.dir.join(DRAFTS).join(format!("{name}.json")))
    }

    pub(crate) fn remove_draft(&self, name: &Slug) -> io::Result<()> {
        let draft = self.draft_of(name);
        if draft.exists() {
            fs::remove_file(draft.0)
        } else {
            Ok(())
        }
    }

    /// The names of all drafts, in order.
    pub(crate) fn draft_names(&self) -> Vec<Slug> {
        let entries = fs::read_dir(self.dir.join(DRAFTS))
            .into_iter()
            .flatten()
            .flatten();
        let names = entries
            .filter_map(|entry| Slug::new(entry.file_name().to_str()?.strip_suffix(".json")?).ok());
        let mut names: Vec<_> = names.collect();
        names.sort();
        names
    }

    pub(crate) fn has(&self, name: &Slug) -> bool {
        self.file_of(name).is_file()
    }

    /// True if a new world can't have this name, even if the directory holds no world. A removed world keeps its name,
    /// because its talks are stored under it.
    pub(crate) fn is_taken(&self, name: &Slug) -> bool {
        let removed = fs::read_dir(self.dir.join(REMOVED)).into_iter().flatten();
        let mut removed = removed.flatten().map(|entry| entry.file_name());
        self.dir.join(name.as_str()).exists()
            || self.draft_of(name).exists()
            || removed
                .any(|entry| entry.to_string_lossy().rsplitn(3, '-').nth(2) == Some(name.as_str()))
    }

    /// The names of all of them, in order.
    pub(crate) fn names(&self) -> Vec<Slug> {
        let entries = fs::read_dir(&self.dir).into_iter().flatten().flatten();
        let names = entries.filter_map(|entry| Slug::new(entry.file_name().to_str()?).ok());
        let mut names: Vec<_> = names.filter(|name| self.has(name)).collect();
        names.sort();
        names
    }

    /// Reads and checks one of them, unless its files are as they were last time.
    pub(crate) fn load(&self, name: &Slug) -> LoadedWorld {
        let known = self.readings.lock().get(name).cloned();
        if let Some((_, loaded)) = known.filter(|(stamps, _)| stamps.now() == *stamps) {
            return loaded;
        }

        let (stamps, loaded) = match watched::read(WorldLocation::File(self.file_of(name))) {
            Ok(reading) => (
                reading.stamps,
                check_name(&reading.world, name).map(|()| reading.world),
            ),
            Err(failed) => (failed.stamps, Err(format!("{:#}", failed.error))),
        };
        self.readings
            .lock()
            .insert(name.clone(), (stamps, loaded.clone()));
        loaded
    }

    /// Writes the files of a new world, which stays hidden until it is [published](Self::publish). Only one world may be
    /// unfinished at a time.
    pub(crate) fn write_unfinished(
        &self,
        name: &Slug,
        bundle: &WorldBundle,
        characters: &[String],
    ) -> io::Result<()> {
        let unfinished = self.dir.join(UNFINISHED);
        let world_file = format!("{name}.toml");
        let files = bundle
            .files
            .iter()
            .map(|(path, bytes)| (path, bytes.as_slice()));
        for (path, bytes) in files.chain([(&world_file, bundle.text.as_bytes())]) {
            let failed =
                |error: io::Error| io::Error::new(error.kind(), format!("'{path}': {error}"));
            let path = unfinished.join(path);
            path.parent().map_or(Ok(()), private::create_dir)?;
            // Where case doesn't count, two names may be the same file.
            let mut file = private::open(&path, fs::File::options().write(true).create_new(true))
                .map_err(failed)?;
            file.write_all(bytes)?;
            file.sync_all()?;
        }

        let mut mark = private::create(&self.dir.join(IMPORTING))?;
        write!(mark, "{name}\n{}", characters.join("\n"))?;
        mark.sync_all()
    }

    pub(crate) fn publish(&self, name: &Slug) -> io::Result<()> {
        parlor_os::files::rename(&self.dir.join(UNFINISHED), &self.dir.join(name.as_str()))
    }

    /// A world that was never published, and the names of the characters that it may have put into the store.
    pub(crate) fn unfinished_import(&self) -> Option<(Slug, Vec<String>)> {
        let mark = fs::read_to_string(self.dir.join(IMPORTING)).ok()?;
        let (name, characters) = mark.split_once('\n')?;
        let name = Slug::new(name).ok().filter(|name| !self.has(name))?;
        Some((name, characters.lines().map(str::to_owned).collect()))
    }

    pub(crate) fn remove_unfinished_files(&self) -> io::Result<()> {
        unless_missing(fs::remove_dir_all(self.dir.join(UNFINISHED)))
    }

    pub(crate) fn forget_unfinished_name(&self) -> io::Result<()> {
        unless_missing(fs::remove_file(self.dir.join(IMPORTING)))
    }

    /// Moves a world's files aside, where the operator can still find them.
    pub(crate) fn remove(&self, name: &Slug, now: DateTime<Utc>) -> io::Result<()> {
        let removed = self.dir.join(REMOVED);
        private::create_dir(&removed)?;
        self.readings.lock().remove(name);
        parlor_os::files::rename(
            &self.dir.join(name.as_str()),
            &removed.join(format!("{name}-{}", now.format("%Y%m%d-%H%M%S%.3f"))),
        )
    }
}

fn unless_missing(removed: io::Result<()>) -> io::Result<()> {
    match removed {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        other => other,
    }
}

/// Checks that a world has the name of its directory, under which its data is stored.
pub(crate) fn check_name(world: &World, name: &Slug) -> Result<(), String> {
    if world.name == *name {
        return Ok(());
    }
    Err(format!(
        "the file of '{name}' names another world: write name = \"{name}\" under [world]"
    ))
}
