//! Warns when sign-up is restricted, but people without an account can still use the language model.

use crate::config::Config;
use crate::process::models;
use parlor_accounts::SignUp;
use parlor_world::{Access, World};
use std::sync::Arc;

/// What the operator can do about it.
pub const REMEDY: &str = "set require_sign_in = true, or run only worlds with access = \"session\"";

/// Says in which of the `worlds` strangers can use a model although they can't sign up. `None` if there is no such world.
pub fn risk(worlds: &[Arc<World>], config: &Config) -> Option<String> {
    let settings = &config.settings;
    if settings.sign_up == SignUp::Open || settings.require_sign_in {
        return None;
    }

    let keys = config.keys().ok()?;
    let names: Vec<_> = worlds
        .iter()
        .filter(|world| {
            world.access == Access::Open && models::serves_own_life(world, settings, &keys)
        })
        .map(|world| world.name.as_str())
        .collect();
    if names.is_empty() {
        return None;
    }
    Some(format!(
        "sign-up is restricted, but anybody who reaches this server can use its language model without signing in, in {}",
        names.join(", ")
    ))
}

/// The risk, followed by its remedy.
pub fn warning(worlds: &[Arc<World>], config: &Config) -> Option<String> {
    risk(worlds, config).map(|risk| format!("{risk}: {REMEDY}"))
}

/// Logs the warning, if there is one.
pub(super) fn warn(worlds: &[Arc<World>], config: &Config) {
    if let Some(warning) = warning(worlds, config) {
        tracing::warn!("{warning}");
    }
}
