//! The model that the operator connected on the page, stored in a private file in the data
//! directory. Every other source of the setting `llm` overrides it.

use crate::data_dir::{MODEL_FILE, replace_file};
use anyhow::{Context, anyhow};
use parlor_llm::{ModelSpec, NamedModel, ProviderKey, WorkspaceId};
use parlor_os::private;
use serde::{Deserialize, Serialize};
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

/// How the origin of such a model and its key is shown to people.
pub const ORIGIN: &str = "connected on the page";

/// A model, and the key and workspace that were given for its address.
#[derive(Debug, Clone)]
pub struct ConnectedModel {
    pub model: NamedModel,
    pub key: Option<ProviderKey>,
    pub workspace: Option<WorkspaceId>,
    /// True if it comes from a backup, which has left out its key.
    pub awaits_key: bool,
}

#[derive(Serialize, Deserialize)]
struct ModelFile {
    llm: ModelSpec,
    key: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    workspace: Option<String>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    awaits_key: bool,
}

impl ConnectedModel {
    pub fn path(data_dir: &Path) -> PathBuf {
        data_dir.join(MODEL_FILE)
    }

    /// # Errors
    /// Fails if there is a file that can't be read. The message never quotes it.
    pub fn load(data_dir: &Path) -> anyhow::Result<Option<Self>> {
        let path = Self::path(data_dir);
        if !path.is_file() {
            return Ok(None);
        }

        private::open(&path, File::options().read(true))
            .and_then(io::read_to_string)
            .with_context(|| unreadable_message(&path))
            .and_then(|text| Self::parse(&text).ok_or_else(|| anyhow!(unreadable_message(&path))))
            .map(Some)
    }

    fn parse(text: &str) -> Option<Self> {
        let file: ModelFile = serde_json::from_str(text).ok()?;
        let key = file.key.as_deref().map(ProviderKey::new);
        let workspace = file.workspace.as_deref().map(WorkspaceId::new);
        Some(Self {
            model: file.llm.named()?.clone(),
            key: key.transpose().ok()?,
            workspace: workspace.transpose().ok()?,
            awaits_key: file.awaits_key,
        })
    }

    /// The model as a backup has it.
    #[must_use]
    pub fn without_key(self) -> Self {
        Self {
            awaits_key: self.awaits_key || self.key.is_some(),
            key: None,
            ..self
        }
    }

    pub fn save(&self, data_dir: &Path) -> io::Result<()> {
        replace_file(&Self::path(data_dir), &self.to_json()?)
    }

    pub(crate) fn to_json(&self) -> serde_json::Result<String> {
        serde_json::to_string_pretty(&ModelFile {
            llm: ModelSpec::Named(self.model.clone()),
            key: self.key.as_ref().map(|key| key.expose().to_owned()),
            workspace: self.workspace.as_ref().map(|id| id.as_str().to_owned()),
            awaits_key: self.awaits_key,
        })
    }

    pub fn remove(data_dir: &Path) -> io::Result<()> {
        match fs::remove_file(Self::path(data_dir)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
            removed => removed,
        }
    }
}

fn unreadable_message(path: &Path) -> String {
    format!(
        "the model that was {ORIGIN} can't be read from '{}': delete that file, and connect it again",
        path.display()
    )
}
