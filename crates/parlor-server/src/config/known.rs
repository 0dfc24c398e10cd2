//! Lists the known settings, and words the warning about a variable that is not one of them.

use super::people::IssuerSettings;
use super::{Environment, NOT_SETTINGS, PASSWORDS, Settings};
use parlor_model::spelling::nearest;
use serde_json::Value;

const PREFIX: &str = "PARLOR_";
/// The table whose keys are chosen by the operator.
const PRICES: &str = "prices.";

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
                Value::Object(table) => keys.extend(table.keys().map(|own| format!("{key}.{own}"))),
                _ => keys.push(key.clone()),
            }
        }
        Ok(Self(keys))
    }

    pub(super) fn has(&self, key: &str) -> bool {
        key.starts_with(PRICES) || self.0.iter().any(|known| known == key)
    }

    /// The warning about an unknown variable. It never quotes the value, which may be a secret
    /// under a misspelt name.
    pub(super) fn warning(&self, variable: &str, origin: &str) -> String {
        let settings = self.0.iter();
        let settings: Vec<_> = settings
            .map(|key| key.to_uppercase().replace('.', "__"))
            .collect();
        let others = NOT_SETTINGS
            .into_iter()
            .chain(PASSWORDS.map(|(_, name)| name));
        let others = others.map(|name| name.trim_start_matches(PREFIX));
        let names = settings.iter().map(String::as_str).chain(others);

        // Compare without the prefix, which would make all names look similar.
        let name = variable.trim_start_matches(PREFIX);
        let in_table = format!("__{name}");
        let meant = names.clone().find(|known| known.ends_with(&in_table));
        let remedy = match meant.or_else(|| nearest(name, names)) {
            Some(near) => format!("did you mean {PREFIX}{near}?"),
            None => "`parlor config` lists the settings".to_owned(),
        };
        format!("{variable} in {origin} is not a setting and has no effect: {remedy}")
    }
}
