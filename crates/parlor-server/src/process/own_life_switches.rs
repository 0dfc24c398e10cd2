//! In which worlds the operator lets characters use the model among themselves, and the file that remembers it.

use crate::config::Config;
use crate::data_dir::replace_file;
use anyhow::Context;
use parking_lot::RwLock;
use parlor_model::Slug;
use parlor_model::world::WhenWatched;
use parlor_ports::model_connector::OwnLifeMode;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::{fs, io};

pub(crate) struct OwnLifeSwitches {
    path: PathBuf,
    chosen: RwLock<BTreeMap<String, OwnLifeChoice>>,
    /// The worlds that were opened on the page.
    opened: RwLock<BTreeSet<Slug>>,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct OwnLifeChoice {
    /// It holds for this model only: another may have another price.
    model: String,
    uses_model: bool,
}

impl OwnLifeSwitches {
    pub(super) fn load(config: &Config) -> Self {
        let path = config.settings.data_dir.join("own-life.json");
        let chosen = match fs::read(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(BTreeMap::new()),
            bytes => bytes.and_then(|bytes| Ok(serde_json::from_slice(&bytes)?)),
        };
        let chosen = chosen.unwrap_or_else(|error| {
            tracing::warn!(path = %path.display(), %error, "which worlds use the model can't be read: switch them again");
            BTreeMap::new()
        });
        Self {
            path,
            chosen: RwLock::new(chosen),
            opened: RwLock::default(),
        }
    }

    /// The operator's choice. Without one, nothing that a click has brought about spends by itself.
    pub(super) fn mode(&self, world: &Slug, config: &Config) -> OwnLifeMode {
        let chosen = self.chosen.read();
        let choice = chosen
            .get(world.as_str())
            .filter(|choice| choice.model == model_of(config));
        let is_clicked = config.connected_model().is_some() || self.opened.read().contains(world);
        match choice {
            Some(choice) if choice.uses_model => OwnLifeMode::Model,
            None if config.settings.when_watched == Some(WhenWatched::Model) => OwnLifeMode::Model,
            None if !is_clicked => OwnLifeMode::AsStarted,
            _ => OwnLifeMode::Scripted,
        }
    }

    pub(super) fn note_opened(&self, world: &Slug) {
        self.opened.write().insert(world.clone());
    }

    pub(super) fn set(
        &self,
        world: &Slug,
        uses_model: bool,
        config: &Config,
    ) -> anyhow::Result<()> {
        let choice = OwnLifeChoice {
            model: model_of(config),
            uses_model,
        };
        self.change(|chosen| drop(chosen.insert(world.to_string(), choice)))
    }

    pub(super) fn forget(&self, world: &str) -> anyhow::Result<()> {
        self.change(|chosen| drop(chosen.remove(world)))
    }

    pub(super) fn forget_all(&self) -> anyhow::Result<()> {
        self.change(BTreeMap::clear)
    }

    /// Nothing changes unless it is saved.
    fn change(
        &self,
        change: impl FnOnce(&mut BTreeMap<String, OwnLifeChoice>),
    ) -> anyhow::Result<()> {
        let mut chosen = self.chosen.write();
        let mut next = chosen.clone();
        change(&mut next);
        if next != *chosen {
            let saved = replace_file(&self.path, &serde_json::to_string_pretty(&next)?);
            let path = self.path.display();
            saved.with_context(|| {
                format!("'{path}' can't be written: make it writable, or set --data-dir")
            })?;
            *chosen = next;
        }
        Ok(())
    }
}

/// The same model counts as another when the command line names it, so that a command does what it says.
fn model_of(config: &Config) -> String {
    let origin = config.connected_model().map_or("set", |_| "connected");
    format!("{} ({origin})", config.settings.llm)
}
