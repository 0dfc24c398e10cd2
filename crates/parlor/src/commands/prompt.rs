//! `parlor prompt`: shows the prompt that a language model would get for a line. Reads the store, calls no model,
//! and works alongside a running server.

use super::read_store;
use anyhow::Context;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_console::render::Terminal;
use parlor_engine::Engine;
use parlor_llm::model::{PromptTurn, TurnRole};
use parlor_llm::prompt::{FittedRequest, PromptLimits, PromptSize, build};
use parlor_model::Conversation;
use parlor_server::config::Config;
use parlor_server::process::{models, wiring};
use parlor_workers::prompt_preview::{LineChoice, PromptPreview, rehearse};
use parlor_world::{Character, World};
use serde_json::json;
use std::sync::Arc;

#[derive(Debug, clap::Args)]
pub(crate) struct PromptArgs {
    /// A conversation's id, or a prefix of it
    conversation: String,
    /// Who would speak (slug or name) [default: whose turn it is]
    #[arg(long = "for", value_name = "CHARACTER")]
    speaker: Option<String>,
    /// The line, from 1 [default: the next, or the last of a conversation that is over]
    #[arg(long, value_name = "ORDER")]
    line: Option<u32>,
    /// The world's file [default: the bundled world of that name]
    #[arg(long, value_name = "WORLD")]
    world: Option<String>,
    /// Print as JSON
    #[arg(long)]
    json: bool,
}

/// Rebuilds the prompt of a conversation's line, or of its next one, fits it to the world's limits, and prints it.
pub(crate) async fn run(config: &Config, args: PromptArgs) -> anyhow::Result<ExitStatus> {
    let store = read_store(config).await?;
    let conversation = crate::short_id::conversation(&*store, &args.conversation).await?;
    let world = world_of(&conversation, args.world.as_deref())?;

    let speaker = args
        .speaker
        .as_deref()
        .map(|name| find_in_cast(&world, name))
        .transpose()?;
    let seed = wiring::seed_of(&config.settings, &world);
    let pace = wiring::pace_of(&config.settings, &world);
    let engine = Engine::new(world.clone(), seed, pace)?;
    let line_choice = LineChoice {
        conversation: conversation.id,
        line: args.line,
        speaker,
    };
    let preview = rehearse(&engine, &*store, line_choice).await?;
    store.close().await;

    let fitted = build(&preview.prompt, &PromptLimits::from(&world.llm));
    let model = model_of(config, &world, &preview.prompt.speaker)?;
    let print = if args.json { print_json } else { print_text };
    print(&conversation, &preview, &fitted, &world, model.as_deref())?;
    Ok(ExitStatus::Success)
}

fn world_of(conversation: &Conversation, file: Option<&str>) -> anyhow::Result<Arc<World>> {
    let name = conversation.world.as_str();
    parlor_world_files::load(file.unwrap_or(name)).with_context(|| {
        format!("the conversation belongs to the world '{name}': name its file with --world FILE")
    })
}

fn find_in_cast(world: &World, name: &str) -> anyhow::Result<Arc<Character>> {
    world.find_character(name).cloned().with_context(|| {
        let cast = parlor_world_files::cast_list(world);
        format!("there is no character '{name}'; the cast: {cast}")
    })
}

/// The model that would be asked; `None` if none is configured, or the dialect doesn't use one.
fn model_of(config: &Config, world: &World, speaker: &Character) -> anyhow::Result<Option<String>> {
    let dialect = world.dialects.get(&speaker.dialect);
    let Some(dialect) = dialect.filter(|dialect| dialect.takes_model()) else {
        return Ok(None);
    };
    let default = models::spec(&config.settings, &config.keys()?)?;
    if models::is_off(&config.settings) {
        return Ok(None);
    }
    let by_precedence = [&speaker.model, &dialect.model, &world.llm.model];
    Ok(by_precedence
        .into_iter()
        .flatten()
        .next()
        .cloned()
        .or_else(|| default.named().map(ToString::to_string)))
}

fn print_json(
    conversation: &Conversation,
    preview: &PromptPreview,
    fitted: &FittedRequest,
    world: &World,
    model: Option<&str>,
) -> anyhow::Result<()> {
    let prompt = &preview.prompt;
    let turns: Vec<_> = fitted
        .request
        .turns
        .iter()
        .zip(&fitted.report.turn_tokens)
        .map(|(turn, tokens)| json!({ "role": turn.role, "text": turn.text, "tokens": tokens }))
        .collect();

    say(&serde_json::to_string_pretty(&json!({
        "conversation": conversation.id,
        "world": conversation.world,
        "order": preview.order,
        "said": preview.is_past,
        "speaker": prompt.speaker.name,
        "to": prompt.to,
        "dialect": prompt.speaker.dialect,
        "model": model,
        "system": fitted.request.system,
        "turns": turns,
        "tokens": {
            "system": fitted.report.system_tokens,
            "total": fitted.report.tokens,
            "contextMax": world.llm.context_tokens(),
            "replyMax": fitted.request.tokens_out_max,
        },
        "dropped": {
            "lore": fitted.report.lore_dropped,
            "examples": fitted.report.examples_dropped,
            "recalled": fitted.report.recalled_dropped,
            "memory": fitted.report.memory_dropped,
            "personaCut": fitted.report.persona_cut,
            "heardCut": fitted.report.heard_cut,
        },
    }))?)
}

/// Prints a heading with the line, the model and the token counts, and then the request as the model would get it.
fn print_text(
    conversation: &Conversation,
    preview: &PromptPreview,
    fitted: &FittedRequest,
    world: &World,
    model: Option<&str>,
) -> anyhow::Result<()> {
    let terminal = Terminal::stdout();
    let prompt = &preview.prompt;
    let to = if prompt.to.is_empty() {
        "an aside".to_owned()
    } else {
        format!("to {}", prompt.to.join(", "))
    };
    let when = if preview.is_past { "said" } else { "next" };
    let line = format!(
        "line {} ({when}), {} {to}",
        preview.order, prompt.speaker.name
    );
    say(&terminal.bold(&format!("{} · {line}", conversation.id)))?;

    say(&format!(
        "  model     {}",
        model.map_or_else(|| no_model_note(prompt), str::to_owned)
    ))?;
    say(&format!(
        "  tokens    {} of {} (system {}, turns {}), reply up to {}",
        fitted.report.tokens,
        world.llm.context_tokens(),
        fitted.report.system_tokens,
        fitted.report.turn_tokens.iter().sum::<usize>(),
        fitted.request.tokens_out_max
    ))?;
    say(&format!(
        "  left out  {}",
        describe_left_out(&fitted.report)
    ))?;

    print_request(fitted, terminal)
}

/// Prints the system text and each turn, under the name of its role.
fn print_request(fitted: &FittedRequest, terminal: Terminal) -> anyhow::Result<()> {
    say(&terminal.dim("\n── system"))?;
    say(fitted.request.system.trim_end())?;
    for PromptTurn { role, text, .. } in &fitted.request.turns {
        let role = match role {
            TurnRole::User => "user",
            TurnRole::Assistant => "assistant",
        };
        say(&terminal.dim(&format!("\n── {role}")))?;
        say(text)?;
    }
    Ok(())
}

fn no_model_note(prompt: &parlor_world::Prompt) -> String {
    format!(
        "none: the dialect '{}' uses no model; this is the prompt that one would get",
        prompt.speaker.dialect
    )
}

fn describe_left_out(report: &PromptSize) -> String {
    let dropped = [
        (report.lore_dropped, "lore entries"),
        (report.examples_dropped, "example dialogues"),
        (report.recalled_dropped, "recalled lines"),
        (report.memory_dropped, "lines of the conversation"),
    ];
    let mut parts: Vec<_> = dropped
        .into_iter()
        .filter(|(count, _)| *count > 0)
        .map(|(count, what)| format!("{count} {what}"))
        .collect();
    if report.persona_cut {
        parts.push("the end of the persona".to_owned());
    }
    if report.heard_cut {
        parts.push("the end of the line to answer".to_owned());
    }

    if parts.is_empty() {
        "nothing".to_owned()
    } else {
        parts.join(", ")
    }
}
