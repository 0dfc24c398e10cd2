//! `parlor dialect try`: some lines of a dialect's file, in a world made for it.

use super::{TryArgs, TryKind};
use crate::ids::random_id;
use crate::output::say;
use crate::{ExitStatus, worlds};
use anyhow::{Context, bail};
use clap::ValueEnum;
use futures::executor::block_on;
use parlor_dialect::registry;
use parlor_dialect::{markov, template};
use parlor_model::dice::Dice;
use parlor_model::world::check;
use parlor_model::{MessageKind, Prompt, PromptLine, Purpose, World};
use std::cell::Cell;
use std::sync::Arc;
use uuid::Uuid;

/// How many lines the two speakers remember.
const WINDOW: usize = 5;
/// The dialect's name in the world.
const NAME: &str = "it";

/// Prints sample lines of the dialect.
pub(super) fn run(args: &TryArgs, seed: Option<u64>) -> anyhow::Result<ExitStatus> {
    let bytes = worlds::read_bytes(&args.file)?;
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
    let mut memory: Vec<PromptLine> = Vec::new();
    for n in 0..args.lines {
        let me = (n % 2) as usize;
        let (speaker, other) = (&world.cast[me], &world.cast[1 - me]);
        let dice = Dice::new(seed, Uuid::from_u128(n.into()));
        let heard = args.heard.as_ref().map(|text| line(&other.name, text));
        let memory_now = heard.map_or_else(|| memory.clone(), |heard| vec![heard]);
        let purpose = if memory_now.is_empty() {
            Purpose::Open
        } else {
            Purpose::Reply
        };
        let prompt = Prompt {
            to: vec![other.name.clone()],
            topic: args.topic.clone(),
            memory: memory_now,
            order: n + 1,
            ..Prompt::new(Arc::clone(speaker), purpose, dice)
        };
        let said = block_on(dialect.speak(&prompt))?.text;
        say(&said)?;
        memory.push(line(&speaker.name, &said));
        memory.drain(..memory.len().saturating_sub(WINDOW));
    }
    Ok(ExitStatus::Well)
}

/// `count` lines with which a dialect opens each of `topics`, always the same. An empty topic is none.
pub(crate) fn openings(
    file: &str,
    bytes: Vec<u8>,
    topics: &[String],
    count: usize,
) -> anyhow::Result<Vec<Vec<Arc<str>>>> {
    let kind = kind_of(&bytes)
        .ok()
        .context("this is no dialect: make one with 'parlor dialect train'")?;
    let world = world(file, None, kind, bytes)?;
    let dialects = registry::build(&world, None)?;
    let dialect = dialects.get(NAME).context("the dialect was built")?;
    let opening = |topic: usize, number: usize| {
        let dice = Dice::new(topic as u64, Uuid::from_u128(number as u128));
        let prompt = Prompt {
            to: vec!["everybody".into()],
            topic: Some(topics[topic].clone()).filter(|topic| !topic.is_empty()),
            ..Prompt::new(Arc::clone(&world.cast[0]), Purpose::Open, dice)
        };
        Ok(block_on(dialect.speak(&prompt))?.text.into())
    };
    (0..topics.len())
        .map(|topic| (0..count).map(|number| opening(topic, number)).collect())
        .collect()
}

fn line(from: &str, text: &str) -> PromptLine {
    PromptLine {
        from: from.into(),
        text: text.to_owned(),
        kind: MessageKind::Line,
        sentiment: 0.0,
    }
}

/// Guesses a dialect's kind from the contents of its file.
fn kind_of(bytes: &[u8]) -> anyhow::Result<TryKind> {
    if markov::is_model(bytes) {
        return Ok(TryKind::Markov);
    }
    let text = std::str::from_utf8(bytes).unwrap_or_default();
    if template::looks_like_templates(text) {
        return Ok(TryKind::Template);
    }
    if parlor_import::chat::detect(bytes.get(..64 << 10).unwrap_or(bytes)).is_ok() {
        return Ok(TryKind::Replay);
    }
    let start = text.trim_start_matches('\u{feff}').trim_start();
    if start.starts_with('{') {
        return Ok(TryKind::Grammar);
    }
    bail!("the kind of this dialect file can't be recognised: name its kind with --kind")
}

/// A world with two characters who speak the dialect.
fn world(file: &str, who: Option<&String>, kind: TryKind, bytes: Vec<u8>) -> anyhow::Result<World> {
    let value = kind.to_possible_value().context("every kind has a name")?;
    let kind = value.get_name();
    let who = who.map_or_else(String::new, |who| {
        format!("who = {}\n", toml::Value::String(who.clone()))
    });
    let source = format!(
        "[world]\nname = \"trial\"\n[dialects.{NAME}]\nkind = \"{kind}\"\nfile = \"it\"\n{who}\
         [[characters]]\nname = \"Ann\"\n[[characters]]\nname = \"Ben\"\n"
    );
    // The file is read only once, and copying a large one would be noticeably slow.
    let bytes = Cell::new(Some(bytes));
    let read = |_: &str| bytes.take().ok_or_else(|| "it is read already".to_owned());
    check::load(&source, file, &worlds::vocabulary(), &read).map_err(|problems| {
        let messages: Vec<_> = problems.0.into_iter().map(|one| one.message).collect();
        anyhow::anyhow!("{file}: {}", messages.join("; "))
    })
}
