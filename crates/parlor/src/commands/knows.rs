//! `parlor knows`: who knows something, since when and from whom. Reads the store, so it works with and without a
//! running server.

use super::{open_store, read_store};
use crate::known_world;
use anyhow::{Context, anyhow, bail};
use parlor_console::ExitStatus;
use parlor_console::render::plain;
use parlor_gateway::{Knowledge, KnowledgeRequest, WitnessedLineShape};
use parlor_model::text::shorten;
use parlor_model::{Clock, SystemClock};
use parlor_ports::store::Store;
use parlor_server::config::Config;
use std::collections::HashMap;
use std::io::{self, BufWriter, Write};
use uuid::Uuid;

/// The name under which this command's searches are logged.
const SEARCHER: &str = "parlor knows";
const SEARCHES_MAX: u32 = 1_000;
/// The maximum number of characters of a line that the tree shows.
const SHOWN_CHARS_MAX: usize = 200;
const TIME: &str = "%Y-%m-%d %H:%M:%S";

#[derive(Debug, clap::Args)]
pub(crate) struct KnowsArgs {
    /// Words that must all appear in a line, in any order
    #[arg(required_unless_present = "searches", value_name = "TEXT")]
    text: Vec<String>,
    /// The world: its name or its file
    #[arg(long, required_unless_present = "searches")]
    world: Option<String>,
    /// Leave out what people said in chats and rooms; searches that include it are logged
    #[arg(long)]
    public: bool,
    /// List who has searched what people said, and when
    #[arg(long, conflicts_with_all = ["text", "world", "public", "format"])]
    searches: bool,
    /// Output format
    #[arg(long, value_enum, default_value = "text")]
    format: KnowsFormat,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
enum KnowsFormat {
    /// A table and a tree
    Text,
    /// One JSON object
    Json,
}

/// Searches a world's lines and facts for the given words, or with `--searches` lists the earlier searches.
pub(crate) async fn run(config: &Config, args: KnowsArgs) -> anyhow::Result<ExitStatus> {
    let mut out = BufWriter::new(io::stdout());
    if args.searches {
        list_searches(&*read_store(config).await?, &mut out).await?;
        out.flush()?;
        return Ok(ExitStatus::Success);
    }

    // A search is logged in the store, so it needs write access.
    let store = open_store(config).await?;
    if !store.keeps_lines() {
        bail!("this store does not keep what is said, so there is nothing to search: see --store");
    }
    let world = known_world::find(
        &*store,
        &args.world.context("name a world with --world NAME")?,
    )
    .await?;

    let text = args.text.join(" ");
    let request = KnowledgeRequest {
        text: &text,
        world: &world.name,
        file: world.file.as_deref(),
        // Only an administrator's search includes what people said.
        administrator: (!args.public).then(|| SEARCHER.to_owned()),
        now: SystemClock.now(),
    };
    let knowledge = Knowledge::find(&*store, request)
        .await
        .map_err(|problem| anyhow!("{}", problem.detail()))?;

    match args.format {
        KnowsFormat::Json => writeln!(out, "{}", serde_json::to_string(&knowledge)?)?,
        KnowsFormat::Text if knowledge.lines.is_empty() => writeln!(
            out,
            "Nobody in {} has heard a line with all of these words.",
            world.name
        )?,
        KnowsFormat::Text => print_knowledge(&knowledge, &mut out)?,
    }
    out.flush()?;

    if world.file.is_none() {
        eprintln!(
            "the facts in the world's file were not searched: give its path with --world FILE"
        );
    }
    if !knowledge.complete {
        eprintln!(
            "not all matching lines were read, so some may have known it earlier: add more words, or ask again"
        );
    }
    Ok(ExitStatus::Success)
}

async fn list_searches(store: &dyn Store, out: &mut impl Write) -> anyhow::Result<()> {
    let searches = store.private_searches(SEARCHES_MAX).await?;
    if searches.is_empty() {
        writeln!(out, "Nobody has searched what people said.")?;
    }
    for search in searches {
        let at = search.at.format(TIME);
        writeln!(out, "{at} UTC  {}  {}", search.world, search.searcher)?;
    }
    Ok(())
}

/// Prints who knows it, and then the lines by which it got around.
fn print_knowledge(knowledge: &Knowledge, out: &mut impl Write) -> anyhow::Result<()> {
    print_witnesses(knowledge, out)?;
    print_line_tree(knowledge, out)
}

/// Prints each witness, with since when and from whom they know it.
fn print_witnesses(knowledge: &Knowledge, out: &mut impl Write) -> anyhow::Result<()> {
    writeln!(out, "Who knows it, and since when (UTC):")?;
    for witness in &knowledge.witnesses {
        let source = match witness.heard_from.as_slice() {
            [] if witness.conversation_id.is_nil() => "witnessed it".to_owned(),
            [] => "said it".to_owned(),
            chain => format!("from {}", chain.join(", who has it from ")),
        };
        // The Unix epoch marks knowledge that the character has had from the start.
        let since = match witness.at.timestamp() {
            0 => "from the start".to_owned(),
            _ => witness.at.format(TIME).to_string(),
        };
        let name = plain(&witness.name);
        writeln!(out, "  {since}  {name}: {}", plain(&source))?;
    }
    Ok(())
}

/// Prints the matching lines as a tree, in which gossip stands below the line that it passes on.
fn print_line_tree(knowledge: &Knowledge, out: &mut impl Write) -> anyhow::Result<()> {
    writeln!(out, "\nHow it got around:")?;
    let mut children_by_cause: HashMap<Option<Uuid>, Vec<&WitnessedLineShape>> = HashMap::new();
    // The lines are reversed because the stack below reverses them again. A line whose cause is not among the results
    // becomes a root of the tree.
    for line in knowledge.lines.iter().rev() {
        let cause = line
            .passes_on
            .filter(|id| knowledge.lines.iter().any(|line| line.id == *id));
        children_by_cause.entry(cause).or_default().push(line);
    }

    let mut take_children = |cause, depth: usize| {
        let lines = children_by_cause.remove(&cause).unwrap_or_default();
        lines.into_iter().map(move |line| (line, depth))
    };
    let mut stack: Vec<_> = take_children(None, 0).collect();
    while let Some((line, depth)) = stack.pop() {
        print_line(line, depth, out)?;
        stack.extend(take_children(Some(line.id), depth + 1));
    }
    Ok(())
}

fn print_line(line: &WitnessedLineShape, depth: usize, out: &mut impl Write) -> io::Result<()> {
    let hearers: Vec<_> = line
        .audience
        .iter()
        .filter(|name| **name != line.from)
        .map(String::as_str)
        .collect();
    let from = plain(&line.from);
    let to = plain(&hearers.join(", "));
    let indent = "   ".repeat(depth.saturating_sub(1));
    let branch = if depth > 0 { "└─ " } else { "" };
    let location = match line.talk {
        "fact" | "scene" => format!("{} {}", line.talk, line.id),
        "world" => format!("conversation {}, line {}", line.conversation_id, line.order),
        talk => format!("{talk} {}, line {}", line.conversation_id, line.order),
    };
    writeln!(out, "  {indent}{branch}{from} → {to}  ({location})")?;
    let text = plain(&shorten(&line.text, SHOWN_CHARS_MAX));
    writeln!(out, "  {}  {text}", "   ".repeat(depth))
}
