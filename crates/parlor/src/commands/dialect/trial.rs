//! `parlor dialect try`: prints sample lines from a dialect's file, using a temporary world.

use super::TryArgs;
use anyhow::Context;
use futures::executor::block_on;
use parlor_console::ExitStatus;
use parlor_console::output::say;
use parlor_dialect::registry;
use parlor_model::MessageKind;
use parlor_model::process::dice::Dice;
use parlor_runtime::ids::random_id;
use parlor_server::trial_world::{NAME, kind_of, world};
use parlor_world::{Prompt, PromptLine, Purpose};
use std::sync::Arc;
use uuid::Uuid;

/// How many lines the two speakers remember.
const WINDOW: usize = 5;

/// Prints sample lines of the dialect.
pub(super) fn run(args: &TryArgs, seed: Option<u64>) -> anyhow::Result<ExitStatus> {
    let bytes = parlor_world_files::read_bytes(&args.file)?;
    let kind = match args.kind {
        Some(kind) => kind,
        None => kind_of(&bytes).with_context(|| args.file.display().to_string())?,
    };
    let world = world(
        &args.file.display().to_string(),
        args.who.as_ref(),
        kind,
        bytes,
    )?;

    let dialects = registry::build(&world, None)?;
    let dialect = dialects.get(NAME).context("the dialect was built")?;
    let seed = seed.unwrap_or_else(|| random_id().as_u64_pair().0);

    // The world's two characters take turns. Each answers the lines so far, or always the line that `--heard` gives.
    let mut memory: Vec<PromptLine> = Vec::new();
    for line_index in 0..args.lines {
        let speaker_index = (line_index % 2) as usize;
        let speaker = &world.cast[speaker_index];
        let other = &world.cast[1 - speaker_index];
        let dice = Dice::new(seed, Uuid::from_u128(line_index.into()));

        let memory_now = match &args.heard {
            Some(text) => vec![prompt_line(&other.name, text)],
            None => memory.clone(),
        };
        let purpose = if memory_now.is_empty() {
            Purpose::Open
        } else {
            Purpose::Reply
        };
        let prompt = Prompt {
            to: vec![other.name.clone()],
            topic: args.topic.clone(),
            memory: memory_now,
            order: line_index + 1,
            ..Prompt::new(Arc::clone(speaker), purpose, dice)
        };

        let text = block_on(dialect.speak(&prompt))?.text;
        say(&text)?;
        memory.push(prompt_line(&speaker.name, &text));
        memory.drain(..memory.len().saturating_sub(WINDOW));
    }
    Ok(ExitStatus::Success)
}

fn prompt_line(from: &str, text: &str) -> PromptLine {
    PromptLine {
        from: from.into(),
        text: text.to_owned(),
        kind: MessageKind::Line,
        sentiment: 0.0,
    }
}
