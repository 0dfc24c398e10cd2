//! The worlds that were made on the page. Each is an ordinary world file in a directory of its own, inside the data
//! directory.

use super::WorldLocation;
use super::bundle::WorldBundle;
use super::watched::{self, FileStamps};
use chrono::{DateTime, Utc};
use parking_lot::Mutex;
use parlor_model::Slug;
use parlor_os::private;
use parlor_world::World;
use sha2::{Digest, Sha256};
use std::collections::HashMap;
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The directory of these worlds, inside the data directory.
pub const OWN_WORLDS_DIR: &str = "own-worlds";
/// The directory for the earlier versions of other world files, inside the data directory.
pub const EARLIER_WORLDS_DIR: &str = "earlier-worlds";
/// The directory for the earlier versions of one of these worlds, inside its own.
pub const OWN_HISTORY_DIR: &str = ".earlier";
/// Where a world is written before it gets its name. No slug begins with a dot.
pub const UNFINISHED: &str = ".unfinished";
/// Holds the name of the unfinished world while its catalogue is being stored, and then a row with each character's name.
pub const IMPORTING: &str = ".importing";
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

    pub fn draft_of(&self, name: &Slug) -> PathBuf {
        self.dir.join(DRAFTS).join(format!("{name}.json"))
    }

    pub fn remove_draft(&self, name: &Slug) -> io::Result<()> {
        let draft = self.draft_of(name);
        if draft.exists() {
            fs::remove_file(draft)
        } else {
            Ok(())
        }
    }

    /// The names of all drafts, in order.
    pub fn draft_names(&self) -> Vec<Slug> {
        let mut names: Vec<_> = readable_entries(&self.dir.join(DRAFTS))
            .filter_map(|entry| Slug::new(entry.file_name().to_str()?.strip_suffix(".json")?).ok())
            .collect();
        names.sort();
        names
    }

    pub fn has(&self, name: &Slug) -> bool {
        self.file_of(name).is_file()
    }

    /// True if a new world can't have this name, even if the directory holds no world. A removed world keeps its name,
    /// because its talks are stored under it.
    pub fn is_taken(&self, name: &Slug) -> bool {
        self.dir.join(name.as_str()).exists()
            || self.draft_of(name).exists()
            || self.was_removed(name)
    }

    pub fn was_removed(&self, name: &Slug) -> bool {
        !self.removed_dirs(name).is_empty()
    }

    /// The directories into which worlds of this name were moved aside, the latest last.
    fn removed_dirs(&self, name: &Slug) -> Vec<PathBuf> {
        let mut dirs: Vec<_> = readable_entries(&self.dir.join(REMOVED))
            // The directories are called `NAME-DATE-TIME`, and the name may have hyphens of its own.
            .filter(|entry| {
                entry.file_name().to_string_lossy().rsplitn(3, '-').nth(2) == Some(name.as_str())
            })
            .map(|entry| entry.path())
            .collect();
        dirs.sort();
        dirs
    }

    /// Makes what was removed under this name part of the `history` of the world that has taken its place, which then no
    /// longer counts as removed. Returns the text that was removed last.
    pub fn take_back_removed(&self, name: &Slug, history: &Path) -> io::Result<Option<String>> {
        let removed = self.removed_dirs(name);
        let Some(latest) = removed.last() else {
            return Ok(None);
        };
        let text = super::read_text(&latest.join(format!("{name}.toml"))).ok();
        ignore_not_found(parlor_os::files::rename(
            &latest.join(OWN_HISTORY_DIR),
            history,
        ))?;

        private::create_dir(history)?;
        for dir in removed {
            parlor_os::files::rename(&dir, &history.join(dir.file_name().unwrap_or_default()))?;
        }
        Ok(text)
    }

    /// The names of all of them, in order.
    pub fn names(&self) -> Vec<Slug> {
        let mut names: Vec<_> = readable_entries(&self.dir)
            .filter_map(|entry| Slug::new(entry.file_name().to_str()?).ok())
            .filter(|name| self.has(name))
            .collect();
        names.sort();
        names
    }

    /// Reads and checks one of them, unless its files are as they were last time.
    pub fn load(&self, name: &Slug) -> LoadedWorld {
        let cached = self.readings.lock().get(name).cloned();
        if let Some((_, loaded)) = cached.filter(|(stamps, _)| stamps.now() == *stamps) {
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
    pub fn write_unfinished(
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
            let with_path =
                |error: io::Error| io::Error::new(error.kind(), format!("'{path}': {error}"));
            let path = unfinished.join(path);
            if let Some(parent) = path.parent() {
                private::create_dir(parent)?;
            }
            // On a file system that ignores case, two names may be the same file. `create_new` makes that an error.
            let mut file = private::open(&path, fs::File::options().write(true).create_new(true))
                .map_err(with_path)?;
            file.write_all(bytes)?;
            file.sync_all()?;
        }

        // With this mark, a later start can remove the characters from the store if the import is interrupted.
        let mut mark = private::create(&self.dir.join(IMPORTING))?;
        write!(mark, "{name}\n{}", characters.join("\n"))?;
        mark.sync_all()
    }

    /// Gives the unfinished world its name. What is left there of a world whose file was lost is moved aside.
    pub fn publish(&self, name: &Slug, now: DateTime<Utc>) -> io::Result<()> {
        let dir = self.dir.join(name.as_str());
        if dir.is_dir() && !self.has(name) {
            self.remove(name, now)?;
        }
        parlor_os::files::rename(&self.dir.join(UNFINISHED), &dir)
    }

    /// A world that was never published, and the names of the characters that it may have put into the store.
    pub fn unfinished_import(&self) -> Option<(Slug, Vec<String>)> {
        let mark = fs::read_to_string(self.dir.join(IMPORTING)).ok()?;
        let (name, characters) = mark.split_once('\n')?;
        let name = Slug::new(name).ok().filter(|name| !self.has(name))?;
        Some((name, characters.lines().map(str::to_owned).collect()))
    }

    pub fn remove_unfinished_files(&self) -> io::Result<()> {
        ignore_not_found(fs::remove_dir_all(self.dir.join(UNFINISHED)))
    }

    pub fn forget_unfinished_name(&self) -> io::Result<()> {
        ignore_not_found(fs::remove_file(self.dir.join(IMPORTING)))
    }

    /// Moves a world's files aside, where the operator can still find them.
    pub fn remove(&self, name: &Slug, now: DateTime<Utc>) -> io::Result<()> {
        let removed = self.dir.join(REMOVED);
        private::create_dir(&removed)?;
        self.readings.lock().remove(name);
        parlor_os::files::rename(
            &self.dir.join(name.as_str()),
            &removed.join(format!("{name}-{}", now.format("%Y%m%d-%H%M%S%.3f"))),
        )
    }
}

/// The directory for the earlier versions of a world file that a server was started with.
pub fn history_of_started(data_dir: &Path, name: &Slug, file: &Path) -> PathBuf {
    // Files in different directories may hold worlds of the same name.
    let key = parlor_os::files::fold_case(file);
    let path_hash = hex::encode(&Sha256::digest(key.as_os_str().as_encoded_bytes())[..4]);
    data_dir
        .join(EARLIER_WORLDS_DIR)
        .join(format!("{name}-{path_hash}"))
}

/// Counts it as success if the file that was to be moved or removed doesn't exist.
fn ignore_not_found(result: io::Result<()>) -> io::Result<()> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        other => other,
    }
}

/// The entries of a directory that can be read. A directory that doesn't exist yet has none.
fn readable_entries(dir: &Path) -> impl Iterator<Item = fs::DirEntry> + use<> {
    fs::read_dir(dir).into_iter().flatten().flatten()
}

/// Checks that a world has the name of its directory, under which its data is stored.
pub fn check_name(world: &World, name: &Slug) -> Result<(), String> {
    if world.name == *name {
        return Ok(());
    }
    Err(format!(
        "the file of '{name}' names another world: write name = \"{name}\" under [world]"
    ))
}
