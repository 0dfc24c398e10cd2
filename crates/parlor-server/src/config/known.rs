//! Lists the known settings, and words what is said about a variable or a key that is not one of them.

use super::environment::{Environment, NOT_SETTINGS, PASSWORDS};
use super::issuer::IssuerSettings;
use super::settings::Settings;
use parlor_model::text::spelling::nearest;
use serde_json::Value;

const PREFIX: &str = "PARLOR_";
/// The remedy for a name that resembles no setting.
const LIST_HINT: &str = "`parlor config` lists the settings";
/// The table whose keys are chosen by the operator.
pub(super) const PRICES: &str = "prices.";

/// The dotted key of every setting, whether or not it has a value by default.
pub(super) struct KnownSettings(Vec<String>);

impl KnownSettings {
    pub(super) fn new() -> anyhow::Result<Self> {
        let all = Settings {
            issuer: Some(IssuerSettings::default()),
            ..Settings::defaults(&Environment::new())
        };
        let mut keys = Vec::new();
        let all = serde_json::to_value(all)?;
        for (key, value) in all.as_object().into_iter().flatten() {
            match value {
                Value::Object(table) => {
                    keys.extend(table.keys().map(|name| format!("{key}.{name}")))
                }
                _ => keys.push(key.clone()),
            }
        }
        Ok(Self(keys))
    }

    pub(super) fn has(&self, key: &str) -> bool {
        key.starts_with(PRICES) || is_parameter(key) || self.0.iter().any(|known| known == key)
    }

    /// True for a table of settings, such as `limits`.
    pub(super) fn is_table(&self, key: &str) -> bool {
        !key.is_empty() && self.0.iter().any(|known| split(known).0 == key)
    }

    /// The message about an unknown dotted key in the settings file, and its remedy.
    pub(super) fn unknown_key(&self, key: &str) -> (String, String) {
        let (table, name) = split(key);
        let escaped_name = name.escape_debug();
        let message = match table {
            "" => format!("unknown setting '{escaped_name}'"),
            _ => format!(
                "unknown setting '{escaped_name}' in [{}]",
                table.escape_debug()
            ),
        };

        let Some((right_table, right_name)) = self.likely_meant(table, name) else {
            // `parlor config` also fails while the file has a mistake, so the line must be removed first.
            return (message, format!("remove the line; after that, {LIST_HINT}"));
        };

        let location = match right_table {
            "" => "above the first table".to_owned(),
            _ => format!("below the line [{right_table}]"),
        };
        let remedy = if right_table == table {
            format!("did you mean '{right_name}'?")
        } else if right_name == name {
            format!("move it {location}")
        } else {
            format!("write '{right_name}' {location}")
        };
        (message, remedy)
    }

    /// The table and name of the setting that an unknown key was probably meant to be.
    fn likely_meant(&self, table: &str, name: &str) -> Option<(&str, &str)> {
        let settings: Vec<_> = self.0.iter().map(|known| split(known)).collect();
        let joined = format!("{table}_{name}");
        let ending = format!("_{name}");
        let nearest_name = nearest(name, settings.iter().map(|(_, name)| *name));

        // The same name in another table is preferred, then a similar spelling, then a longer name with this ending.
        settings
            .iter()
            .find(|(_, known)| *known == name || *known == joined)
            .or_else(|| {
                settings
                    .iter()
                    .find(|(_, known)| Some(*known) == nearest_name)
            })
            .or_else(|| settings.iter().find(|(_, known)| known.ends_with(&ending)))
            .copied()
    }

    /// The warning about an unknown variable. It never quotes the value, which may be a secret
    /// under a misspelt name.
    ///
    /// # Errors
    /// Fails if the name resembles a known one. Other names are tolerated, because Kubernetes makes some up from those
    /// of services, such as `PARLOR_CACHE_PORT`.
    pub(super) fn warning(&self, variable: &str, origin: &str) -> anyhow::Result<String> {
        let settings: Vec<_> = self
            .0
            .iter()
            .map(|key| key.to_uppercase().replace('.', "__"))
            .collect();
        let others = NOT_SETTINGS
            .into_iter()
            .chain(PASSWORDS.map(|(_, name)| name))
            .map(|name| name.trim_start_matches(PREFIX));
        let names = settings.iter().map(String::as_str).chain(others);

        // Compare without the prefix, which would make all names look similar.
        let name = variable.trim_start_matches(PREFIX);
        let table_suffix = format!("__{name}");
        let same_name_in_table = names.clone().find(|known| known.ends_with(&table_suffix));
        let problem = format!("{variable} in {origin} is not a setting");
        match same_name_in_table.or_else(|| nearest(name, names)) {
            Some(near) if !variable.ends_with("_PORT") => {
                anyhow::bail!("{problem}: did you mean {PREFIX}{near}?")
            }
            _ => Ok(format!("{problem} and has no effect: {LIST_HINT}")),
        }
    }
}

/// True for the table of a model's further parameters, and for any key in it.
pub(super) fn is_parameter(key: &str) -> bool {
    key.split('.').next() == Some("llm_parameters")
}

/// The table and the name of a dotted key. The table is empty for a setting at the top of the file.
fn split(key: &str) -> (&str, &str) {
    key.split_once('.').unwrap_or(("", key))
}
