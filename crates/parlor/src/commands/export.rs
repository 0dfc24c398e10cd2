//! `parlor export`: writes a conversation or a world to standard output. Reads the store, so it
//! works with and without a running server.

use super::read_store;
use crate::args::ExportFormat;
use crate::{known_world, short_id};
use anyhow::bail;
use parlor_console::{ExitStatus, render};
use parlor_model::{Conversation, ConversationId, Message, Name, Slug};
use parlor_ports::archive::HistoryKind;
use parlor_ports::page::Cursor;
use parlor_ports::store::{ConversationFilter, MessageCursor, Store};
use parlor_server::config::Config;
use serde::Serialize;
use std::collections::HashMap;
use std::io::{BufWriter, Write};

/// The number of items read per query.
const PAGE: u32 = 200;

#[derive(Debug, clap::Args)]
pub(crate) struct ExportArgs {
    /// A conversation's id or a prefix of it, or a world
    conversation: Option<String>,
    /// All conversations of a world
    #[arg(long, conflicts_with = "conversation")]
    world: Option<String>,
    /// Export format
    #[arg(long, value_enum, default_value = "jsonl")]
    format: ExportFormat,
    /// Give each line its `audience`: everybody who said, heard or overheard it
    #[arg(long)]
    audience: bool,
}

#[derive(Serialize)]
struct ExportedMessage<'a> {
    #[serde(flatten)]
    message: &'a Message,
    /// Everybody who said, heard or overheard it.
    #[serde(skip_serializing_if = "Option::is_none")]
    audience: Option<Vec<Name>>,
}

/// Writes a conversation, or a world (newest conversation first).
pub(crate) async fn run(config: &Config, args: ExportArgs) -> anyhow::Result<ExitStatus> {
    if args.audience && args.format != ExportFormat::Jsonl {
        bail!("--audience adds a field to JSON Lines: leave out --format");
    }
    let store = read_store(config).await?;
    if !store.keeps_lines() {
        bail!("this store does not keep what is said, so there is nothing to export: see --store");
    }

    let mut out = BufWriter::new(std::io::stdout().lock());
    match (&args.conversation, &args.world) {
        (Some(id), _) if short_id::could_be_id(id) => {
            let conversation = short_id::conversation(&*store, id).await?;
            write_conversation(&*store, &conversation, &args, &mut out).await?;
        }
        (Some(world), _) | (None, Some(world)) => {
            let world = known_world::find(&*store, world).await?.name;
            let has_gaps = report_gaps(&*store, &world).await?;
            let conversation_count = write_world(&*store, &world, &args, &mut out).await?;
            if conversation_count == 0 && !has_gaps {
                eprintln!(
                    "the characters of {world} have said nothing among themselves yet: the export is empty. \
                     People's chats are not part of it: each is downloaded from the talk's menu on the page"
                );
            }
        }
        (None, None) => bail!("say what to export: a conversation's id, or --world NAME"),
    }

    out.flush()?;
    Ok(ExitStatus::Success)
}

/// Reports the months that were removed from the store, and returns whether there are any.
async fn report_gaps(store: &dyn Store, world: &Slug) -> anyhow::Result<bool> {
    let mut has_gaps = false;
    for kind in [HistoryKind::Conversations, HistoryKind::Posts] {
        for gap in store.removed_months(world, kind).await? {
            eprintln!(
                "{} {} of {} have left the store; {} of them are archived (`parlor archive --restore`)",
                gap.removed,
                kind.as_str(),
                gap.month,
                gap.archived
            );
            has_gaps = true;
        }
    }
    Ok(has_gaps)
}

/// Writes all conversations of a world and returns their number.
async fn write_world(
    store: &dyn Store,
    world: &Slug,
    args: &ExportArgs,
    out: &mut impl Write,
) -> anyhow::Result<usize> {
    if args.format == ExportFormat::Markdown {
        writeln!(out, "# {world}\n")?;
    }

    let filter = ConversationFilter {
        world: Some(world.clone()),
        ..ConversationFilter::default()
    };
    let mut after: Option<Cursor> = None;
    let mut count = 0;
    loop {
        let page = store.conversations(&filter, after, PAGE).await?;
        count += page.items.len();
        for conversation in &page.items {
            write_conversation(store, conversation, args, out).await?;
        }
        after = page.next;
        if after.is_none() {
            return Ok(count);
        }
    }
}

async fn write_conversation(
    store: &dyn Store,
    conversation: &Conversation,
    args: &ExportArgs,
    out: &mut impl Write,
) -> anyhow::Result<()> {
    let messages = all_messages(store, conversation.id).await?;
    match args.format {
        ExportFormat::Markdown => write!(out, "{}", render::markdown(conversation, &messages))?,
        ExportFormat::Jsonl => {
            let mut audiences = if args.audience {
                store.audiences(conversation.id).await?
            } else {
                HashMap::new()
            };
            for message in &messages {
                let audience = audiences.remove(&message.id);
                let line = serde_json::to_string(&ExportedMessage { message, audience })?;
                writeln!(out, "{line}")?;
            }
        }
    }
    Ok(())
}

async fn all_messages(store: &dyn Store, id: ConversationId) -> anyhow::Result<Vec<Message>> {
    let mut messages = Vec::new();
    let mut after = MessageCursor::Start;
    loop {
        let page = store.messages(id, after, PAGE).await?;
        messages.extend(page.items);
        match page.next {
            Some(next) => after = MessageCursor::Cursor(next),
            None => return Ok(messages),
        }
    }
}
