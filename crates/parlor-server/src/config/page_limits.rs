//! The limits and the embedding model that the operator chose in "Connect a model", stored in a file in the data directory. Every other source
//! of these settings overrides them.

use super::{Config, Settings, is_default, layer_name};
use crate::data_dir::{LIMITS_FILE, replace_file};
use anyhow::Context;
use parlor_llm::ModelSpec;
use parlor_services::model_connector::ModelLimits;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

/// The fields of [`ModelLimits`]. Their settings have the prefix `llm_`.
const NAMES: [&str; 6] = [
    "context_tokens_max",
    "reply_tokens_max",
    "temperature",
    "calls_per_day_max",
    "tokens_per_day_max",
    "check_every_line",
];

/// Which options Parlor has switched on by itself, without the operator. It decides those anew for the next model.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Preselected {
    pub(crate) check_every_line: bool,
    pub(crate) embeddings: bool,
}

#[derive(Serialize, Deserialize)]
struct LimitsFile {
    #[serde(flatten)]
    limits: ModelLimits,
    #[serde(skip_serializing_if = "Option::is_none")]
    embeddings: Option<ModelSpec>,
    #[serde(default)]
    preselected: Preselected,
}

fn path(data_dir: &Path) -> PathBuf {
    data_dir.join(LIMITS_FILE)
}

impl Settings {
    /// The limits in force.
    pub(crate) fn model_limits(&self) -> ModelLimits {
        ModelLimits {
            context_tokens_max: self.llm_context_tokens_max,
            reply_tokens_max: self.llm_reply_tokens_max,
            temperature: self.llm_temperature,
            calls_per_day_max: self.llm_calls_per_day_max,
            tokens_per_day_max: self.llm_tokens_per_day_max,
            check_every_line: self.llm_check_every_line,
        }
    }
}

impl Config {
    /// Applies the stored limits, if there are any. An unreadable file is an error, because it may hold a daily cap.
    pub(super) fn with_stored_limits(self) -> anyhow::Result<Self> {
        let path = path(&self.settings.data_dir);
        if !path.is_file() {
            return Ok(self);
        }

        self.with_limits_from(&path).with_context(|| {
            format!(
                "the limits that were set on the page can't be read from '{}' (delete that file, and set them again)",
                path.display()
            )
        })
    }

    fn with_limits_from(self, path: &Path) -> anyhow::Result<Self> {
        let file: LimitsFile = serde_json::from_slice(&std::fs::read(path)?)?;
        let mut config = self.with_page_limits(file.limits)?;
        config.page_embeddings = file.embeddings;
        config.preselected = file.preselected;
        Ok(config)
    }

    /// Returns a copy with these limits, apart from those that another source sets.
    ///
    /// # Errors
    /// Fails if a value is out of range.
    pub(crate) fn with_page_limits(&self, limits: ModelLimits) -> anyhow::Result<Self> {
        let fixed = self.fixed_limits();
        let in_force = serde_json::to_value(self.settings.model_limits())?;
        let mut entered = serde_json::to_value(limits)?;
        let mut merged = entered.clone();
        // A limit that another source sets keeps its value, and is not recorded as the page's.
        for name in fixed.into_keys() {
            merged[name] = in_force[name].clone();
            entered[name] = Value::Null;
        }
        let merged: ModelLimits = serde_json::from_value(merged)?;

        let mut config = self.clone();
        config.page_limits = serde_json::from_value(entered)?;
        // Once the operator changes the option, it no longer counts as preselected.
        if config.page_limits.check_every_line != self.page_limits.check_every_line {
            config.preselected.check_every_line = false;
        }

        let settings = &mut config.settings;
        settings.llm_context_tokens_max = merged.context_tokens_max;
        settings.llm_reply_tokens_max = merged.reply_tokens_max;
        settings.llm_temperature = merged.temperature;
        settings.llm_calls_per_day_max = merged.calls_per_day_max;
        settings.llm_tokens_per_day_max = merged.tokens_per_day_max;
        settings.llm_check_every_line = merged.check_every_line;
        settings.check_sampling()?;
        Ok(config)
    }

    pub(crate) fn save_page_limits(&self) -> anyhow::Result<()> {
        let path = path(&self.settings.data_dir);
        let text = serde_json::to_string_pretty(&LimitsFile {
            limits: self.page_limits,
            embeddings: self.page_embeddings.clone(),
            preselected: self.preselected,
        })?;
        replace_file(&path, &text).with_context(|| {
            format!(
                "'{}' can't be written (let the server write there, or put the limits into parlor.toml)",
                path.display()
            )
        })
    }

    /// The limits that a variable or the settings file sets, each with that source.
    pub(crate) fn fixed_limits(&self) -> BTreeMap<&'static str, String> {
        NAMES
            .into_iter()
            .filter_map(|name| {
                let metadata = self.figment.find_metadata(format!("llm_{name}"));
                let source = metadata.filter(|metadata| !is_default(metadata))?;
                Some((name, layer_name(source)))
            })
            .collect()
    }

    /// The setting, value and origin of each limit that comes from the page.
    pub(super) fn page_limit_origins(&self) -> anyhow::Result<Vec<(String, String, String)>> {
        let origin = format!(
            "set on the page ({})",
            path(&self.settings.data_dir).display()
        );
        let values = serde_json::to_value(self.page_limits)?;
        Ok(NAMES
            .into_iter()
            .filter(|name| !values[name].is_null())
            .map(|name| {
                (
                    format!("llm_{name}"),
                    values[name].to_string(),
                    origin.clone(),
                )
            })
            .collect())
    }
}
