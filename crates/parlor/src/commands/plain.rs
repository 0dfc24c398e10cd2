//! The commands that need no settings and no server: `schema`, `openapi`, `new` and `completions`.

use crate::args::SchemaKind;
use anyhow::Context;
use parlor_console::ExitStatus;
use parlor_console::output::{create, say};
use parlor_model::Slug;
use parlor_model::world::check;
use parlor_server::{bundled, worlds};
use std::io::Write;
use std::path::PathBuf;

pub(crate) fn schema(what: SchemaKind) -> anyhow::Result<ExitStatus> {
    let schema = match what {
        SchemaKind::World => check::schema(&worlds::vocabulary()),
        SchemaKind::Experiment => parlor_experiments::schema(),
    };
    say(&serde_json::to_string_pretty(&schema)?)?;
    Ok(ExitStatus::Success)
}

/// Prints the OpenAPI document of a gateway that shows these worlds.
pub(crate) fn openapi(names: &[String]) -> anyhow::Result<ExitStatus> {
    let document = parlor_gateway::document(&worlds::load_all(names)?);
    say(&serde_json::to_string_pretty(&document)?)?;
    Ok(ExitStatus::Success)
}

/// Writes a small world.
pub(crate) fn new(name: &str, for_chat: bool, force: bool) -> anyhow::Result<ExitStatus> {
    let slug = match Slug::new(name) {
        Ok(slug) => slug,
        Err(error) => {
            let derived = Slug::of_name(name).and_then(|_| Slug::candidates(name).next());
            derived.ok_or(error)?
        }
    };

    let template = if for_chat {
        "new-chat.toml.template"
    } else {
        "new.toml.template"
    };
    let template = bundled::text(template).context("the template is missing from this program")?;
    let title = if slug.as_str() == name {
        title_of(name)
    } else {
        name.to_owned()
    };
    let title = title
        .replace(['"', '\\'], "'")
        .replace(char::is_control, "");
    let text = template
        .replace("{{name}}", slug.as_str())
        .replace("{{title}}", &title);

    let path = PathBuf::from(format!("{slug}.toml"));
    create(&path, force)?.write_all(text.as_bytes())?;
    let file = path.display();

    let next = if for_chat {
        format!("  run it:     parlor up {file}, and open the address that it prints")
    } else {
        format!("  listen in:  parlor play {file}\n  run it:     parlor up {file}")
    };
    say(&format!(
        "wrote {file}\n  check it:   parlor check {file}\n{next}\n  a model:    add --llm ollama:MODEL, \
         --llm gemini:MODEL or --llm openai:MODEL@http://HOST/v1"
    ))?;
    Ok(ExitStatus::Success)
}

fn title_of(slug: &str) -> String {
    let words = slug.replace('-', " ");
    let mut chars = words.chars();
    chars.next().map_or_else(String::new, |first| {
        first.to_uppercase().chain(chars).collect()
    })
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
