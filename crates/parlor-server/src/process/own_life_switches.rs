//! Records in which worlds the operator lets characters use the model among themselves, and stores that in a file.

use crate::config::Config;
use crate::data_dir::{OWN_LIFE_FILE, replace_file};
use anyhow::Context;
use parking_lot::RwLock;
use parlor_model::Slug;
use parlor_services::model_connector::OwnLifeMode;
use parlor_world::WhenWatched;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;
use std::sync::atomic::AtomicBool;
use std::{fs, io};

pub(crate) struct OwnLifeSwitches {
    path: PathBuf,
    /// The operator's choices, by the name of the world.
    choices: RwLock<BTreeMap<String, OwnLifeChoice>>,
    /// The worlds that were opened on the page.
    opened: RwLock<BTreeSet<Slug>>,
    /// True if the server was told to begin one conversation after the other.
    pub(super) keeps_going: AtomicBool,
}

#[derive(Clone, PartialEq, Serialize, Deserialize)]
struct OwnLifeChoice {
    /// The choice applies only to this model, because another may have a different price.
    model: String,
    uses_model: bool,
}

impl OwnLifeSwitches {
    pub(super) fn load(config: &Config) -> Self {
        let path = config.settings.data_dir.join(OWN_LIFE_FILE);
        let choices = match fs::read(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(BTreeMap::new()),
            bytes => bytes.and_then(|bytes| Ok(serde_json::from_slice(&bytes)?)),
        };
        let choices = choices.unwrap_or_else(|error| {
            tracing::warn!(path = %path.display(), %error, "which worlds use the model can't be read: switch them again");
            BTreeMap::new()
        });
        Self {
            path,
            choices: RwLock::new(choices),
            opened: RwLock::default(),
            keeps_going: AtomicBool::new(false),
        }
    }

    /// The operator's choice. Without one, a world makes no model calls by itself if it was opened, or the model was
    /// connected, on the page.
    pub(super) fn mode(&self, world: &Slug, config: &Config) -> OwnLifeMode {
        let choices = self.choices.read();
        let choice = choices
            .get(world.as_str())
            .filter(|choice| choice.model == model_of(config));
        let was_set_up_on_page =
            config.connected_model().is_some() || self.opened.read().contains(world);
        match choice {
            Some(choice) if choice.uses_model => OwnLifeMode::Model,
            None if config.settings.when_watched == Some(WhenWatched::Model) => OwnLifeMode::Model,
            None if !was_set_up_on_page => OwnLifeMode::AsStarted,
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
        self.change(|choices| drop(choices.insert(world.to_string(), choice)))
    }

    pub(super) fn forget(&self, world: &str) -> anyhow::Result<()> {
        self.change(|choices| drop(choices.remove(world)))
    }

    pub(super) fn forget_all(&self) -> anyhow::Result<()> {
        self.change(BTreeMap::clear)
    }

    /// Applies a change and saves it. If saving fails, nothing changes.
    fn change(
        &self,
        change: impl FnOnce(&mut BTreeMap<String, OwnLifeChoice>),
    ) -> anyhow::Result<()> {
        let mut choices = self.choices.write();
        let mut next = choices.clone();
        change(&mut next);
        if next != *choices {
            let saved = replace_file(&self.path, &serde_json::to_string_pretty(&next)?);
            let path = self.path.display();
            saved.with_context(|| {
                format!("'{path}' can't be written: make it writable, or set --data-dir")
            })?;
            *choices = next;
        }
        Ok(())
    }
}

/// Identifies the model that a choice applies to. A model named on the command line counts as different from the same
/// model connected on the page, so that an earlier choice doesn't override the command.
fn model_of(config: &Config) -> String {
    let origin = config.connected_model().map_or("set", |_| "connected");
    format!("{} ({origin})", config.settings.llm_or_auto())
}
