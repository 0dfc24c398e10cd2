//! `parlor config`: prints the effective settings and where each comes from.

use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_llm::Provider;
use parlor_server::config::{Config, connected_model};

/// Prints the settings, with secrets redacted.
pub(crate) fn run(config: &Config, json: bool) -> anyhow::Result<ExitStatus> {
    let mut rows = config.origins()?;
    rows.push(keys(config)?);

    if json {
        let items: Vec<_> = rows
            .iter()
            .map(|(key, value, origin)| serde_json::json!({ "key": key, "value": value, "from": origin }))
            .collect();
        say(&serde_json::to_string_pretty(&items)?)?;
        return Ok(ExitStatus::Success);
    }

    let width =
        |pick: fn(&(String, String, String)) -> usize| rows.iter().map(pick).max().unwrap_or(0);
    let keys = width(|r| r.0.len());
    let values = width(|r| r.1.len());
    for (key, value, origin) in &rows {
        say(format!("{key:keys$}  {value:values$}  {origin}").trim_end())?;
    }
    Ok(ExitStatus::Success)
}

/// Which language model keys are set, and where. Never shows their values.
fn keys(config: &Config) -> anyhow::Result<(String, String, String)> {
    let keys = config.keys()?;
    let mut set: Vec<String> = Provider::ALL
        .into_iter()
        .filter_map(|provider| keys.origin(provider))
        .map(|variable| format!("{variable} in {}", config.origin_of(variable)))
        .collect();
    if config
        .connected_model()
        .is_some_and(|model| model.key.is_some())
    {
        set.push(connected_model::ORIGIN.to_owned());
    }

    let variables = Provider::ALL.map(Provider::key_variable).join(", ");
    Ok(if set.is_empty() {
        let origin = format!("none of {variables}, nor one of them with _FILE");
        ("llm key".into(), "not set".into(), origin)
    } else {
        ("llm key".into(), "set".into(), set.join(", "))
    })
}
