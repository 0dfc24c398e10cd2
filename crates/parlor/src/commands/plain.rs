//! The commands that need no settings and no server: `schema`, `openapi` and `completions`.

use crate::args::SchemaKind;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use std::io::Write;

pub(crate) fn schema(kind: SchemaKind) -> anyhow::Result<ExitStatus> {
    let schema = match kind {
        SchemaKind::World => parlor_check::schema(&parlor_world_files::vocabulary()),
        SchemaKind::Experiment => parlor_experiments::schema(),
    };
    say(&serde_json::to_string_pretty(&schema)?)?;
    Ok(ExitStatus::Success)
}

/// Prints the OpenAPI document of a gateway that shows these worlds.
pub(crate) fn openapi(names: &[String]) -> anyhow::Result<ExitStatus> {
    let document = parlor_gateway::document(&parlor_world_files::load_all(names)?);
    say(&serde_json::to_string_pretty(&document)?)?;
    Ok(ExitStatus::Success)
}

pub(crate) fn completions(
    shell: clap_complete::Shell,
    mut command: clap::Command,
) -> anyhow::Result<ExitStatus> {
    let mut script = Vec::new();
    clap_complete::generate(shell, &mut command, "parlor", &mut script);
    std::io::stdout().lock().write_all(&script)?;
    Ok(ExitStatus::Success)
}
