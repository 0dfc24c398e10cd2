//! `parlor dialect import`: reports the contents of chat exports, and makes dialects from them.

use super::output::{size, usage};
use super::{DialectImportArgs, FormatArg, ImportKind, train};
use anyhow::{Context, bail};
use parlor_console::ExitStatus;
use parlor_console::output::{create_private, say, unreadable, unwritable};
use parlor_console::render::plural;
use parlor_dialect::markov::{Trainer, pack};
use parlor_import::chat::{
    ChatPeople, Collection, Messages, Pseudonyms, ReadOptions, Skips, slack_users, written_name,
};
use parlor_model::text::with_thousands_separators;
use parlor_world::file::DIALECT_BYTES_MAX;
use serde::Serialize;
use serde_json::{Value, json};
use std::collections::HashMap;
use std::fs::{self, File};
use std::io::{BufWriter, Write};
use std::path::{Path, PathBuf};

/// The file with the people's names in a Slack export.
const SLACK_USERS: &str = "users.json";
const PEOPLE_LISTED: usize = 20;

/// Reads the exports, reports what they hold, and writes the dialect if one was requested.
pub(super) fn run(args: &DialectImportArgs) -> anyhow::Result<ExitStatus> {
    if args.format == FormatArg::Text {
        bail!("a text has no messages: 'parlor dialect train' learns from it");
    }

    let people = ChatPeople::default();
    let (mut collection, files) = read_exports(args, &people)?;
    if collection.is_empty() {
        bail!("there are no messages in it: export a chat in which somebody writes");
    }

    let who = args
        .learning
        .who
        .as_deref()
        .map(|who| find_person(&collection, who))
        .transpose()?;

    // Pseudonyms are given to everybody whom the exports name, whether or not they have written anything.
    let other_names = people.names();
    let names = collection
        .people()
        .map(|(name, _)| name)
        .chain(other_names.iter().map(String::as_str));
    let pseudonyms = args.pseudonyms.then(|| Pseudonyms::new(names, &args.me));
    let shown_name = |name: &str| match &pseudonyms {
        Some(pseudonyms) => pseudonyms.name(name),
        None => name.to_owned(),
    };

    if args.json {
        let report = json_report(&files, &collection, &shown_name, args.out.as_deref());
        say(&serde_json::to_string_pretty(&report)?)?;
    } else {
        print_summary(&files, &collection, &shown_name)?;
    }

    let Some((kind, out)) = args.kind.zip(args.out.as_ref()) else {
        return Ok(ExitStatus::Success);
    };
    let chosen_name = who.map(|name| shown_name(&name));
    if pseudonyms.is_some() || args.redact {
        collection = collection.concealed(pseudonyms.as_ref(), args.redact)?;
    }

    match kind {
        ImportKind::Replay => write_replay(collection, chosen_name.as_deref(), out, args),
        ImportKind::Markov => write_markov(collection, chosen_name.as_deref(), out, args),
    }?;
    Ok(ExitStatus::Success)
}

#[derive(Serialize)]
struct ReadFile {
    file: String,
    format: String,
    notes: Vec<String>,
}

/// Maps a person's name to the one used in the dialect.
type ShownName<'a> = dyn Fn(&str) -> String + 'a;

/// Reads the messages of all exports into one collection. Slack's list of users is no chat: it supplies the names.
fn read_exports(
    args: &DialectImportArgs,
    people: &ChatPeople,
) -> anyhow::Result<(Collection, Vec<ReadFile>)> {
    let mut collection = Collection::default();
    let mut files = Vec::new();
    let (user_lists, chats): (Vec<&PathBuf>, Vec<&PathBuf>) = args
        .files
        .iter()
        .partition(|path| path.file_name().is_some_and(|name| name == SLACK_USERS));

    let options = ReadOptions {
        format: args.format.format(),
        me: args.me.clone(),
        names: slack_names(&user_lists, people)?,
        people: people.clone(),
    };

    for path in chats {
        let file = File::open(path).with_context(|| unreadable(path))?;
        let name = path.display().to_string();
        let mut messages = Messages::open(file, &options).with_context(|| name.clone())?;
        for message in &mut messages {
            collection.add(&message.with_context(|| name.clone())?)?;
        }
        collection.end_file(messages.format(), &messages.skips());
        files.push(ReadFile {
            file: name,
            format: messages.format().to_string(),
            notes: [messages.notes(), people.take_notes()].concat(),
        });
    }

    Ok((collection, files))
}

/// People's names, keyed by the ids that Slack uses in messages.
fn slack_names(
    user_lists: &[&PathBuf],
    people: &ChatPeople,
) -> anyhow::Result<HashMap<String, String>> {
    let mut names = HashMap::new();
    for path in user_lists {
        let file = path.display();
        let bytes = fs::read(path).with_context(|| unreadable(path))?;
        names
            .extend(slack_users(&bytes, people).with_context(|| {
                format!("'{file}' is not a list of people as Slack exports it")
            })?);
    }
    Ok(names)
}

/// Finds a name case-insensitively, and returns it as the export spells it.
fn find_person(collection: &Collection, who: &str) -> anyhow::Result<String> {
    let lower = who.to_lowercase();
    let found = collection
        .people()
        .find(|(name, _)| name.to_lowercase() == lower);
    if let Some((name, _)) = found {
        return Ok(name.to_owned());
    }

    let names: Vec<&str> = collection
        .people()
        .map(|(name, _)| name)
        .take(PEOPLE_LISTED)
        .collect();
    bail!("nobody is called '{who}' (there are {})", names.join(", "))
}

/// Writes the messages of `who`, or of everybody, as a dialect that replays them. The oldest are left out if the file
/// would be too large.
fn write_replay(
    mut collection: Collection,
    who: Option<&str>,
    out: &Path,
    args: &DialectImportArgs,
) -> anyhow::Result<()> {
    collection.sort();
    if let Some(who) = who {
        collection.keep_only(who);
    }

    let mut file = BufWriter::new(create_private(out, args.learning.force)?);
    let written_count = collection
        .write_plain(&mut file, DIALECT_BYTES_MAX)
        .with_context(|| unwritable(out))?;
    file.flush().with_context(|| unwritable(out))?;
    let bytes = file
        .get_ref()
        .metadata()
        .with_context(|| unwritable(out))?
        .len();
    if args.json {
        return Ok(());
    }

    if written_count < collection.len() {
        say(&format!(
            "left out the {} oldest messages: a dialect's file has at most {}",
            with_thousands_separators(collection.len() - written_count),
            size(DIALECT_BYTES_MAX as u64)
        ))?;
    }
    say(&format!(
        "wrote {} ({} messages, {})\n{}",
        out.display(),
        with_thousands_separators(written_count),
        size(bytes),
        usage("replay", out, who.map(written_name).as_deref())
    ))
}

fn write_markov(
    collection: Collection,
    who: Option<&str>,
    out: &Path,
    args: &DialectImportArgs,
) -> anyhow::Result<()> {
    let mut trainer = Trainer::new(args.learning.order());
    for (name, text) in collection.iter() {
        if who.is_none_or(|who| who == name) {
            trainer.add(text);
        }
    }
    // The messages are freed before the model is built.
    drop(collection);
    let (bytes, stats) = trainer.finish()?;
    // `train::write` prints a summary, which must not follow the JSON.
    if args.json {
        return Ok(create_private(out, args.learning.force)?.write_all(&pack(&bytes))?);
    }
    train::write(out, &bytes, &stats, args.learning.force)
}

/// Prints the files, the totals, the people who wrote most, and what was skipped.
fn print_summary(
    files: &[ReadFile],
    collection: &Collection,
    shown_name: &ShownName<'_>,
) -> anyhow::Result<()> {
    for export in files {
        say(&format!("{}: {}", export.file, export.format))?;
        for note in &export.notes {
            eprintln!("note: {}: {note}", export.file);
        }
    }

    let mut people: Vec<_> = collection.people().collect();
    let dates = match collection.dates() {
        Some((first, last)) => format!(", {} to {}", first.date(), last.date()),
        None => String::new(),
    };
    say(&format!(
        "{} messages of {} people{dates}, {} conversation{}",
        with_thousands_separators(collection.len()),
        with_thousands_separators(people.len()),
        with_thousands_separators(collection.threads()),
        plural(collection.threads() as usize)
    ))?;

    people.sort_by_key(|(_, messages)| std::cmp::Reverse(*messages));
    for &(name, messages) in people.iter().take(PEOPLE_LISTED) {
        let dialect_name = shown_name(name);
        let mut line = format!("  {:>10}  {name}", with_thousands_separators(messages));
        if dialect_name != name {
            line += &format!("  (as {dialect_name})");
        }
        say(&line)?;
    }
    let unlisted_count = people.len().saturating_sub(PEOPLE_LISTED);
    if unlisted_count > 0 {
        say(&format!(
            "              and {} more",
            with_thousands_separators(unlisted_count)
        ))?;
    }

    print_skips(collection.skips())
}

fn print_skips(skips: Skips) -> anyhow::Result<()> {
    let first_line_note = skips
        .malformed_line
        .map_or_else(String::new, |line| format!(" (the first in line {line})"));
    let parts = [
        (skips.system, "notices and drafts"),
        (skips.media, "without words"),
        (skips.malformed, &format!("not understood{first_line_note}")),
        (skips.cut, "cut, as too long"),
    ];
    let parts: Vec<String> = parts
        .into_iter()
        .filter(|(count, _)| *count > 0)
        .map(|(count, what)| format!("{} {what}", with_thousands_separators(count)))
        .collect();
    if parts.is_empty() {
        return Ok(());
    }
    say(&format!("passed over: {}", parts.join(", ")))
}

fn json_report(
    files: &[ReadFile],
    collection: &Collection,
    shown_name: &ShownName<'_>,
    out: Option<&Path>,
) -> Value {
    let person =
        |(name, messages)| json!({ "name": name, "shown": shown_name(name), "messages": messages });
    let dates = collection.dates();
    let skips = collection.skips();
    json!({
        "files": files,
        "messages": collection.len(),
        "conversations": collection.threads(),
        "first": dates.map(|(first, _)| first.to_string()),
        "last": dates.map(|(_, last)| last.to_string()),
        "people": collection.people().map(person).collect::<Vec<_>>(),
        "passedOver": {
            "system": skips.system,
            "withoutWords": skips.media,
            "malformed": skips.malformed,
            "malformedLine": skips.malformed_line,
            "cut": skips.cut,
        },
        "out": out.map(|out| out.display().to_string()),
    })
}
