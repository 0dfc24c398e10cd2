//! Finds the files of the worlds that a store has data for.

use super::identity::{WorldPast, has_conversations};
use super::own::{OWN_WORLDS_DIR, OwnWorlds};
use super::{bundled_names, located, read_text};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::store::WorldFileStore;
use parlor_ports::world_records::WorldOutline;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use uuid::Uuid;

/// Where a restore puts the world files that a server was started with, inside the data directory.
pub const RESTORED_WORLDS_DIR: &str = "restored-worlds";

/// The file that a server was last started with for this world, unless the world was made on the page.
pub fn started_file<'a>(name: &Slug, outline: &'a WorldOutline) -> Option<&'a Path> {
    let file = outline.file.as_deref()?;
    // A file at this path belongs to a world that was made on the page. Slashes are compared loosely, because the store
    // may have moved between Windows and Unix.
    let own_world_path = format!("/{OWN_WORLDS_DIR}/{name}/{name}.toml");
    (!file.replace('\\', "/").ends_with(&own_world_path)).then(|| Path::new(file))
}

/// The file of a world on this machine: where it last ran, in the working directory, or in the data directory.
pub fn file_of(data_dir: &Path, name: &Slug, outline: Option<&WorldOutline>) -> Option<PathBuf> {
    let file_name = PathBuf::from(format!("{name}.toml"));
    let own_world_file = OwnWorlds::in_data_dir(data_dir).file_of(name);
    let restored = data_dir
        .join(RESTORED_WORLDS_DIR)
        .join(name.as_str())
        .join(&file_name);
    let started = outline.and_then(|outline| started_file(name, outline));
    // An outline without a started file belongs to a world that was made on the page, so that file is the likeliest.
    let candidates = match (started, outline) {
        (Some(started), _) => vec![started.to_owned(), file_name, own_world_file, restored],
        (None, Some(_)) => vec![own_world_file, file_name],
        (None, None) => vec![file_name, own_world_file],
    };
    candidates
        .into_iter()
        .find(|file| is_file_of(file, name, outline))
}

/// True if a file holds this world, even with mistakes.
pub fn is_file_of(file: &Path, name: &Slug, outline: Option<&WorldOutline>) -> bool {
    let Ok(text) = read_text(file) else {
        return false;
    };
    let document = located::readable_part(&text);
    let uid = document["world"]["uid"]
        .as_str()
        .and_then(|uid| uid.parse::<Uuid>().ok());
    // The uids can only be compared if both the store and the file have one.
    let uids = outline.and_then(|outline| outline.uid).zip(uid);
    let has_same_uid = uids.is_none_or(|(stored, in_file)| stored == in_file);
    document["world"]["name"] == name.as_str() && has_same_uid
}

/// A world that has data in a store, but no file on this machine.
#[derive(Debug)]
pub struct MissingWorld {
    pub name: Slug,
    pub past: WorldPast,
    /// Where its file was when it last ran, if that is known.
    pub last_file: Option<String>,
}

impl MissingWorld {
    /// All such worlds in which people have something to lose. Those that the operator has removed on the page are left
    /// out.
    pub async fn all(store: &dyn WorldFileStore, data_dir: &Path) -> PortResult<Vec<Self>> {
        let stakes = store.world_stakes().await?;
        let outlines = store.world_outlines().await?;
        let mut names: BTreeSet<_> = stakes.keys().cloned().collect();
        names.extend(store.worlds().await?);

        let own_worlds = OwnWorlds::in_data_dir(data_dir);
        let mut missing = Vec::new();
        for name in names {
            let outline = outlines.get(&name);
            if bundled_names().contains(&name.as_str())
                || name.as_str() == crate::BUILT_IN_HOME
                || own_worlds.was_removed(&name)
                || file_of(data_dir, &name, outline).is_some()
            {
                continue;
            }

            let past = WorldPast {
                stakes: stakes.get(&name).copied().unwrap_or_default(),
                has_conversations: has_conversations(store, &name).await?,
            };
            if !past.is_empty() {
                let last_file = outline.and_then(|outline| outline.file.clone());
                missing.push(Self {
                    name,
                    past,
                    last_file,
                });
            }
        }
        Ok(missing)
    }

    pub fn problem(&self) -> String {
        let last_path = self
            .last_file
            .as_ref()
            .map_or_else(String::new, |file| format!(" (it was {file})"));
        format!(
            "the file of the world '{}' can't be found{last_path}, and the store has {} for it",
            self.name, self.past
        )
    }

    pub fn remedy(&self) -> String {
        format!(
            "start the server with that file, copy '{OWN_WORLDS_DIR}/{}' from the earlier data directory, or upload \
             the world under 'New world' and let it take its place",
            self.name
        )
    }
}
