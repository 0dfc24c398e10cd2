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

pub(crate) async fn run(config: &Config, args: PromptArgs) -> anyhow::Result<ExitStatus> {
    let store = read_store(config).await?;
    let conversation = crate::short_id::conversation(&*store, &args.conversation).await?;
    let world = world_of(&conversation, args.world.as_deref())?;

    let speaker = args
        .speaker
        .as_deref()
        .map(|name| in_cast(&world, name))
        .transpose()?;
    let seed = wiring::seed_of(&config.settings, &world);
    let pace = wiring::pace_of(&config.settings, &world);
    let engine = Engine::new(world.clone(), seed, pace)?;
    let wanted = LineChoice {
        conversation: conversation.id,
        line: args.line,
        speaker,
    };
    let preview = rehearse(&engine, &*store, wanted).await?;
    store.close().await;

    let built = build(&preview.prompt, &PromptLimits::from(&world.llm));
    let model = model_of(config, &world, &preview.prompt.speaker)?;
    let print = if args.json { print_json } else { print_text };
    print(&conversation, &preview, &built, &world, model.as_deref())?;
    Ok(ExitStatus::Success)
}

fn world_of(conversation: &Conversation, file: Option<&str>) -> anyhow::Result<Arc<World>> {
    let name = conversation.world.as_str();
    parlor_world_files::load(file.unwrap_or(name)).with_context(|| {
        format!("the conversation belongs to the world '{name}': name its file with --world FILE")
    })
}

fn in_cast(world: &World, name: &str) -> anyhow::Result<Arc<Character>> {
    world.find(name).cloned().with_context(|| {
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
    let named = [&speaker.model, &dialect.model, &world.llm.model];
    Ok(named
        .into_iter()
        .flatten()
        .next()
        .cloned()
        .or_else(|| default.named().map(ToString::to_string)))
}

fn print_json(
    conversation: &Conversation,
    preview: &PromptPreview,
    built: &FittedRequest,
    world: &World,
    model: Option<&str>,
) -> anyhow::Result<()> {
    let prompt = &preview.prompt;
    let turns: Vec<_> = built
        .request
        .turns
        .iter()
        .zip(&built.report.turn_tokens)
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
        "system": built.request.system,
        "turns": turns,
        "tokens": {
            "system": built.report.system_tokens,
            "total": built.report.tokens,
            "contextMax": world.llm.context_tokens(),
            "replyMax": built.request.tokens_out_max,
        },
        "dropped": {
            "lore": built.report.lore_dropped,
            "examples": built.report.examples_dropped,
            "recalled": built.report.recalled_dropped,
            "memory": built.report.memory_dropped,
            "personaCut": built.report.persona_cut,
            "heardCut": built.report.heard_cut,
        },
    }))?)
}

fn print_text(
    conversation: &Conversation,
    preview: &PromptPreview,
    built: &FittedRequest,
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
        model.map_or_else(|| scripted(prompt), str::to_owned)
    ))?;
    say(&format!(
        "  tokens    {} of {} (system {}, turns {}), reply up to {}",
        built.report.tokens,
        world.llm.context_tokens(),
        built.report.system_tokens,
        built.report.turn_tokens.iter().sum::<usize>(),
        built.request.tokens_out_max
    ))?;
    say(&format!("  left out  {}", left_out(&built.report)))?;

    say(&terminal.dim("\n── system"))?;
    say(built.request.system.trim_end())?;
    for PromptTurn { role, text, .. } in &built.request.turns {
        let role = match role {
            TurnRole::User => "user",
            TurnRole::Assistant => "assistant",
        };
        say(&terminal.dim(&format!("\n── {role}")))?;
        say(text)?;
    }
    Ok(())
}

fn scripted(prompt: &parlor_world::Prompt) -> String {
    format!(
        "none: the dialect '{}' uses no model; this is the prompt that one would get",
        prompt.speaker.dialect
    )
}

fn left_out(report: &PromptSize) -> String {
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
