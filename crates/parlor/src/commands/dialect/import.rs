//! `parlor dialect import`: what is in chat exports, and dialects made of them.

use super::output::{size, usage};
use super::train::{self, explain};
use super::{DialectImportArgs, FormatArg, ImportKind};
use crate::ExitStatus;
use crate::output::{create_private, say, unreadable, unwritable};
use crate::render::plural;
use anyhow::{Context, bail};
use parlor_dialect::markov::{Trainer, pack};
use parlor_import::chat::{
    ChatFormat, Collection, Messages, Pseudonyms, ReadOptions, slack_users, written_name,
};
use parlor_model::text::grouped;
use parlor_model::world::file::DIALECT_BYTES_MAX;
use serde_json::json;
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
    let (mut collection, files) = read(args)?;
    if collection.is_empty() {
        bail!("there are no messages in it: export a chat in which somebody writes");
    }
    let who = args.learning.who.as_deref();
    let who = who.map(|who| find(&collection, who)).transpose()?;
    let pseudonyms = args.pseudonyms.then(|| {
        let people = collection.people().iter();
        let names = people.map(|person| person.name.as_str());
        Pseudonyms::new(names, &args.me)
    });
    let shown = |name: &str| match &pseudonyms {
        Some(pseudonyms) => pseudonyms.name(name),
        None => name.to_owned(),
    };
    let report = ImportReport {
        args,
        files: &files,
        collection: &collection,
        shown: &shown,
    };
    if args.json {
        say(&serde_json::to_string_pretty(&report.json())?)?;
    } else {
        report.print()?;
    }
    let Some((kind, out)) = args.kind.zip(args.out.as_ref()) else {
        return Ok(ExitStatus::Well);
    };
    let who = who.map(|who| shown(&who));
    if pseudonyms.is_some() || args.redact {
        collection = collection.concealed(pseudonyms.as_ref(), args.redact)?;
    }
    match kind {
        ImportKind::Replay => replay(collection, who.as_deref(), out, args),
        ImportKind::Markov => markov(collection, who.as_deref(), out, args),
    }?;
    Ok(ExitStatus::Well)
}

struct ReadFile {
    path: PathBuf,
    format: ChatFormat,
    notes: Vec<String>,
}

fn read(args: &DialectImportArgs) -> anyhow::Result<(Collection, Vec<ReadFile>)> {
    let mut collection = Collection::default();
    let mut files = Vec::new();
    let is_users = |path: &&PathBuf| path.file_name().is_some_and(|name| name == SLACK_USERS);
    let (users, chats): (Vec<&PathBuf>, Vec<&PathBuf>) = args.files.iter().partition(is_users);
    let options = ReadOptions {
        format: args.format.format(),
        me: args.me.clone(),
        names: names(&users)?,
    };
    for path in chats {
        let file = File::open(path).with_context(|| unreadable(path))?;
        let mut messages = Messages::open(file, &options).map_err(|error| explain(path, error))?;
        for message in &mut messages {
            collection.add(&message.map_err(|error| explain(path, error))?)?;
        }
        collection.end_file(messages.format(), &messages.skips());
        files.push(ReadFile {
            path: path.clone(),
            format: messages.format(),
            notes: messages.notes(),
        });
    }
    Ok((collection, files))
}

/// People's names, keyed by the ids that Slack uses in messages.
fn names(users: &[&PathBuf]) -> anyhow::Result<HashMap<String, String>> {
    let mut names = HashMap::new();
    for path in users {
        let file = path.display();
        let context = || format!("'{file}' is not a list of people as Slack exports it");
        let bytes = fs::read(path).with_context(|| unreadable(path))?;
        names.extend(slack_users(&bytes).with_context(context)?);
    }
    Ok(names)
}

/// Finds a name case-insensitively, and returns it as the export spells it.
fn find(collection: &Collection, who: &str) -> anyhow::Result<String> {
    let lower = who.to_lowercase();
    let mut people = collection.people().iter();
    match people.find(|person| person.name.to_lowercase() == lower) {
        Some(person) => Ok(person.name.clone()),
        None => {
            let names = collection.people().iter().take(PEOPLE_LISTED);
            let names: Vec<&str> = names.map(|person| person.name.as_str()).collect();
            bail!("nobody is called '{who}' (there are {})", names.join(", "))
        }
    }
}

fn replay(
    mut collection: Collection,
    who: Option<&str>,
    out: &Path,
    args: &DialectImportArgs,
) -> anyhow::Result<()> {
    collection.sort();
    if let Some(who) = who {
        collection.keep_only(who);
    }
    let failed = || unwritable(out);
    let mut file = BufWriter::new(create_private(out, args.learning.force)?);
    let written = collection
        .write_plain(&mut file, DIALECT_BYTES_MAX)
        .with_context(failed)?;
    file.flush().with_context(failed)?;
    let bytes = file.get_ref().metadata().with_context(failed)?.len();
    if args.json {
        return Ok(());
    }
    if written < collection.len() {
        say(&format!(
            "left out the {} oldest messages: a dialect's file has at most {}",
            grouped(collection.len() - written),
            size(DIALECT_BYTES_MAX as u64)
        ))?;
    }
    say(&format!(
        "wrote {} ({} messages, {})\n{}",
        out.display(),
        grouped(written),
        size(bytes),
        usage("replay", out, who.map(written_name).as_deref())
    ))
}

fn markov(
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
    drop(collection);
    let (bytes, learnt) = trainer.finish()?;
    if args.json {
        return Ok(create_private(out, args.learning.force)?.write_all(&pack(&bytes))?);
    }
    train::write(out, &bytes, &learnt, args.learning.force)
}

struct ImportReport<'a> {
    args: &'a DialectImportArgs,
    files: &'a [ReadFile],
    collection: &'a Collection,
    /// Maps a person's name to the one used in the dialect.
    shown: &'a dyn Fn(&str) -> String,
}

impl ImportReport<'_> {
    fn print(&self) -> anyhow::Result<()> {
        for file in self.files {
            say(&format!("{}: {}", file.path.display(), file.format))?;
            for note in &file.notes {
                eprintln!("note: {}: {note}", file.path.display());
            }
        }
        let people = self.collection.people();
        let dates = match self.collection.dates() {
            Some((first, last)) => format!(", {} to {}", first.date(), last.date()),
            None => String::new(),
        };
        say(&format!(
            "{} messages of {} people{dates}, {} conversation{}",
            grouped(self.collection.len()),
            grouped(people.len()),
            grouped(self.collection.threads()),
            plural(self.collection.threads() as usize)
        ))?;
        let mut order: Vec<_> = people.iter().collect();
        order.sort_by_key(|person| std::cmp::Reverse(person.messages));
        for person in order.iter().take(PEOPLE_LISTED) {
            let shown = (self.shown)(&person.name);
            let mut line = format!("  {:>10}  {}", grouped(person.messages), person.name);
            if shown != person.name {
                line += &format!("  (as {shown})");
            }
            say(&line)?;
        }
        let more = people.len().saturating_sub(PEOPLE_LISTED);
        if more > 0 {
            say(&format!("              and {} more", grouped(more)))?;
        }
        self.print_skips()
    }

    fn print_skips(&self) -> anyhow::Result<()> {
        let skips = self.collection.skips();
        let first = skips
            .malformed_line
            .map_or_else(String::new, |line| format!(" (the first in line {line})"));
        let parts = [
            (skips.system, "notices and drafts".to_owned()),
            (skips.media, "without words".to_owned()),
            (skips.malformed, format!("not understood{first}")),
            (skips.cut, "cut, as too long".to_owned()),
        ];
        let parts: Vec<String> = parts
            .into_iter()
            .filter(|(count, _)| *count > 0)
            .map(|(count, what)| format!("{} {what}", grouped(count)))
            .collect();
        if parts.is_empty() {
            return Ok(());
        }
        say(&format!("passed over: {}", parts.join(", ")))
    }

    fn json(&self) -> serde_json::Value {
        let people = self.collection.people().iter().map(|person| {
            json!({
                "name": person.name,
                "shown": (self.shown)(&person.name),
                "messages": person.messages,
            })
        });
        let files = self.files.iter().map(|file| {
            json!({
                "file": file.path.display().to_string(),
                "format": file.format.to_string(),
                "notes": file.notes,
            })
        });
        let dates = self.collection.dates();
        let skips = self.collection.skips();
        json!({
            "files": files.collect::<Vec<_>>(),
            "messages": self.collection.len(),
            "conversations": self.collection.threads(),
            "first": dates.map(|(first, _)| first.to_string()),
            "last": dates.map(|(_, last)| last.to_string()),
            "people": people.collect::<Vec<_>>(),
            "passedOver": {
                "system": skips.system,
                "withoutWords": skips.media,
                "malformed": skips.malformed,
                "malformedLine": skips.malformed_line,
                "cut": skips.cut,
            },
            "out": self.args.out.as_ref().map(|out| out.display().to_string()),
        })
    }
}
