//! A minimal world for trying out a dialect's file.

use anyhow::{Context, bail};
use clap::ValueEnum;
use futures::executor::block_on;
use parlor_dialect::{markov, registry, template};
use parlor_model::process::dice::Dice;
use parlor_world::{Prompt, Purpose, World};
use std::cell::Cell;
use std::sync::Arc;
use uuid::Uuid;

/// The dialect's name in the world.
pub const NAME: &str = "it";

/// Kinds that have a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum TryKind {
    /// A chain of words
    Markov,
    /// A Tracery grammar
    Grammar,
    /// Opinion templates
    Template,
    /// Lines of an export
    Replay,
}

/// Generates `count` opening lines of a dialect for each of `topics`. The result is deterministic. An empty string
/// stands for no topic.
pub fn openings(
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

    let opening = |topic_index: usize, number: usize| {
        let dice = Dice::new(topic_index as u64, Uuid::from_u128(number as u128));
        let prompt = Prompt {
            to: vec!["everybody".into()],
            topic: Some(topics[topic_index].clone()).filter(|topic| !topic.is_empty()),
            ..Prompt::new(Arc::clone(&world.cast[0]), Purpose::Open, dice)
        };
        Ok(block_on(dialect.speak(&prompt))?.text.into())
    };

    (0..topics.len())
        .map(|topic| (0..count).map(|number| opening(topic, number)).collect())
        .collect()
}

/// Guesses a dialect's kind from the contents of its file.
pub fn kind_of(bytes: &[u8]) -> anyhow::Result<TryKind> {
    if markov::is_model(bytes) {
        return Ok(TryKind::Markov);
    }
    let text = parlor_model::files::encoding::skim(bytes);
    if template::looks_like_templates(&text) {
        return Ok(TryKind::Template);
    }
    // The first 64 KiB are enough to recognise a chat export.
    if parlor_import::chat::detect(bytes.get(..64 << 10).unwrap_or(bytes)).is_ok() {
        return Ok(TryKind::Replay);
    }
    if text.trim_start().starts_with('{') {
        return Ok(TryKind::Grammar);
    }
    bail!("the kind of this dialect file can't be recognised: name its kind with --kind")
}

/// A world with two characters who speak the dialect in `bytes`. `file` names it in errors, and `who` is the dialect's
/// setting of that name.
pub fn world(
    file: &str,
    who: Option<&String>,
    kind: TryKind,
    bytes: Vec<u8>,
) -> anyhow::Result<World> {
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
    parlor_check::load(&source, file, &parlor_world_files::vocabulary(), &read).map_err(
        |problems| {
            let messages: Vec<_> = problems
                .0
                .into_iter()
                .map(|problem| problem.message)
                .collect();
            anyhow::anyhow!("{file}: {}", messages.join("; "))
        },
    )
}
