//! `parlor config`: prints the effective settings and where each comes from.

use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_llm::Provider;
use parlor_server::config::{Config, connected_model};

/// Prints the settings, with secrets redacted.
pub(crate) fn run(config: &Config, json: bool) -> anyhow::Result<ExitStatus> {
    let mut rows = config.origins()?;
    rows.push(llm_key_row(config)?);

    if json {
        let items: Vec<_> = rows
            .iter()
            .map(|(key, value, origin)| serde_json::json!({ "key": key, "value": value, "from": origin }))
            .collect();
        say(&serde_json::to_string_pretty(&items)?)?;
        return Ok(ExitStatus::Success);
    }

    let key_width = rows.iter().map(|(key, ..)| key.len()).max().unwrap_or(0);
    let value_width = rows
        .iter()
        .map(|(_, value, _)| value.len())
        .max()
        .unwrap_or(0);
    for (key, value, origin) in &rows {
        say(format!("{key:key_width$}  {value:value_width$}  {origin}").trim_end())?;
    }
    Ok(ExitStatus::Success)
}

/// The row (setting, value, origin) that says which language model keys are set, and where. It never has their values.
fn llm_key_row(config: &Config) -> anyhow::Result<(String, String, String)> {
    let keys = config.keys()?;
    let mut origins: Vec<String> = Provider::ALL
        .into_iter()
        .filter_map(|provider| keys.origin(provider))
        .map(|variable| format!("{variable} in {}", config.origin_of(variable)))
        .collect();
    let unused = Provider::ALL
        .into_iter()
        .filter(|provider| keys.origin(*provider).is_none())
        .filter_map(|provider| config.exported_key_variable(provider))
        .collect::<Vec<_>>()
        .join(", ");
    if config
        .connected_model()
        .is_some_and(|model| model.key.is_some())
    {
        origins.push(connected_model::ORIGIN.to_owned());
    }

    let variables = Provider::ALL.map(Provider::key_variable).join(", ");
    Ok(if origins.is_empty() && !unused.is_empty() {
        let origin =
            format!("{unused} in the environment, which needs llm set to its provider or to auto");
        ("llm key".into(), "not used".into(), origin)
    } else if origins.is_empty() {
        let origin = format!("none of {variables}, nor one of them with _FILE");
        ("llm key".into(), "not set".into(), origin)
    } else {
        ("llm key".into(), "set".into(), origins.join(", "))
    })
}
