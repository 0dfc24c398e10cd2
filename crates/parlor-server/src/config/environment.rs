//! Reads the variables of `.env` and of the process, and says which of them are meant as settings.

use super::dotenv;
use std::collections::BTreeMap;

/// Settings that are addresses, each with the variable that holds its password separately. With the suffix `_FILE`,
/// the variable names a file that holds the password.
pub(super) const PASSWORDS: [(&str, &str); 3] = [
    ("bus", "PARLOR_BUS_PASSWORD"),
    ("cache", "PARLOR_CACHE_PASSWORD"),
    ("store", "PARLOR_STORE_PASSWORD"),
];

/// Parlor's variables that are not settings.
pub(super) const NOT_SETTINGS: [&str; 13] = [
    "PARLOR_API_KEY",
    "PARLOR_BENCH_PEERS",
    "PARLOR_BINARY",
    "PARLOR_CHAT_PORT",
    "PARLOR_CONFIG",
    "PARLOR_IMAGE",
    "PARLOR_INSTALL_TOOLS",
    "PARLOR_LESSON",
    "PARLOR_PACKAGE_PROFILE",
    "PARLOR_PORT",
    "PARLOR_TOKEN",
    "PARLOR_URL",
    "PARLOR_WEB_DIR",
];

/// Prefixes of variables that the project's tests and scripts use.
const NOT_SETTINGS_PREFIX: [&str; 2] = ["PARLOR_TEST_", "PARLOR_SERVICES_"];

/// The variables of `.env` and of the environment, by name.
pub(super) type Environment = BTreeMap<String, EnvironmentValue>;

#[derive(Clone)]
pub(super) struct EnvironmentValue {
    pub(super) value: String,
    /// Where the variable was set, as messages name it.
    pub(super) origin: &'static str,
}

/// The origin of the process's own variables.
pub(super) const EXPORTED: &str = "the environment";

/// The variables of `.env` in the working directory; an empty one counts as unset.
pub(super) fn dotenv_variables() -> anyhow::Result<Environment> {
    let mut env = Environment::new();
    for (name, value) in dotenv::read()? {
        set(&mut env, name, value, ".env");
    }
    Ok(env)
}

/// Adds the process's environment to `env`, overriding it.
pub(super) fn with_process_environment(mut env: Environment) -> Environment {
    for (name, value) in std::env::vars_os() {
        if let (Ok(name), Ok(value)) = (name.into_string(), value.into_string()) {
            set(&mut env, name, value, EXPORTED);
        }
    }
    env
}

/// Sets a variable, or unsets it if the value is empty. Parlor's own names may be written in any case.
fn set(env: &mut Environment, name: String, value: String, origin: &'static str) {
    let name = match name.to_ascii_uppercase() {
        upper if upper.starts_with("PARLOR_") => upper,
        _ => parlor_os::process::variable_name(name),
    };
    if value.is_empty() {
        env.remove(&name);
    } else {
        env.insert(name, EnvironmentValue { value, origin });
    }
}

/// The key of the setting that a variable sets: `limits.body_bytes` for `PARLOR_LIMITS__BODY_BYTES`. Returns `None` for
/// a variable that is not meant to be a setting.
pub(super) fn setting_of(variable: &str) -> Option<String> {
    let has_other_purpose = NOT_SETTINGS.contains(&variable)
        || PASSWORDS
            .iter()
            .any(|(_, name)| variable.trim_end_matches("_FILE") == *name)
        || NOT_SETTINGS_PREFIX.iter().any(|p| variable.starts_with(p));
    if has_other_purpose {
        return None;
    }

    let key = variable.strip_prefix("PARLOR_")?;
    Some(key.to_lowercase().replace("__", "."))
}
