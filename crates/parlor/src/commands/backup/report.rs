//! Tells the operator what a backup holds, and what a restored server still needs.

use parlor_console::output::{as_argument, say};
use parlor_console::render::plural;
use parlor_model::Slug;
use parlor_ports::store::Store;
use parlor_ports::world_records::{PeopleCounts, WorldOutline};
use parlor_server::backup_files::PackedFiles;
use parlor_server::config::Settings;
use parlor_server::process::{opened_file, store_note};
use parlor_world_files::whereabouts::{self, MissingWorld};
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

const SIGNING_KEY: &str = "signing-key.pem";

pub(super) fn notes(notes: &[String]) {
    for note in notes {
        eprintln!("note: {note}");
    }
}

pub(super) fn counts(counts: Option<PeopleCounts>) -> anyhow::Result<()> {
    let Some(PeopleCounts { accounts, talks }) = counts else {
        eprintln!(
            "note: its accounts and talks can't be counted, because the store is from another version of Parlor"
        );
        return Ok(());
    };
    say(&format!(
        "with {accounts} account{} and {talks} talk{}",
        plural(accounts as usize),
        plural(talks as usize)
    ))
}

/// Names the worlds whose files are in a new backup, and says what it lacks.
pub(super) fn backed_up(
    settings: &Settings,
    packed: &PackedFiles,
    missing: &[MissingWorld],
) -> anyhow::Result<()> {
    if !packed.worlds.is_empty() {
        let names: Vec<_> = packed.worlds.iter().map(Slug::as_str).collect();
        say(&format!(
            "with the files of these worlds: {}",
            names.join(", ")
        ))?;
    }

    let data_dir = settings.data_dir.display();
    if !packed.data_entries.is_empty() {
        let entries = packed.data_entries.join(", ");
        say(&format!("with these from {data_dir}: {entries}"))?;
    }

    notes(&packed.notes);
    if !store_note::has_served_store(settings) {
        eprintln!(
            "warning: {data_dir} is not known as the data directory of this store's server, so the backup may lack the \
             worlds and settings from its page: back up again with the server's --data-dir"
        );
    }
    for world in missing {
        eprintln!(
            "warning: {}. The backup has that data, but not the file: put it back or check --data-dir, and back up again",
            world.problem()
        );
    }
    eprintln!(
        "note: the backup holds accounts and API keys. It has neither a model's key, nor parlor.toml and .env, nor the key \
         that signs tokens (usually {}), without which people's tokens must be renewed",
        settings.data_dir.join(SIGNING_KEY).display()
    );
    Ok(())
}

pub(super) fn keys_left_out(data_dir: &Path) {
    let token_advice = if data_dir.join(SIGNING_KEY).exists() {
        String::new()
    } else {
        format!(". Without the earlier {SIGNING_KEY}, people's tokens must be renewed")
    };
    eprintln!("note: a backup has no keys of models, and no parlor.toml or .env{token_advice}");
}

/// Says how to start the server, and names the worlds whose files are missing. `files` holds the world files that it was
/// started with, as they are called here.
pub(super) async fn restored_worlds(
    store: &dyn Store,
    settings: &Settings,
    outlines: &BTreeMap<Slug, WorldOutline>,
    files: &BTreeMap<Slug, PathBuf>,
) -> anyhow::Result<()> {
    let data_dir = &settings.data_dir;
    let starts = start_commands(data_dir, files);

    // The address of a store may hold a password, so it is not repeated.
    let store_flag = if settings.store == "sqlite" {
        ""
    } else {
        " with the same --store"
    };

    if starts.len() > 1 {
        say(
            "the server was started in several ways, each with its own open worlds: choose one, and open others on the page",
        )?;
    }
    for (started_worlds, opened_worlds) in starts {
        let arguments: Vec<_> = started_worlds
            .split(' ')
            .map(|name| match world_file(name, data_dir, outlines, files) {
                Some(file) => as_argument(&file),
                None => name.to_owned(),
            })
            .collect();
        let command = format!(
            "parlor up {} --data-dir {}",
            arguments.join(" "),
            as_argument(data_dir)
        );
        say(&if opened_worlds.is_empty() {
            format!("start the server{store_flag}:  {command}")
        } else {
            format!(
                "start the server{store_flag}, and {} will be open again:  {command}",
                opened_worlds.join(", ")
            )
        })?;
    }

    for missing in MissingWorld::all(store, data_dir).await? {
        if !files.contains_key(&missing.name) {
            eprintln!("warning: {}: {}", missing.problem(), missing.remedy());
        }
    }
    Ok(())
}

/// The ways in which the server has been started. Each key lists the worlds of one command line, separated by spaces,
/// and its value those that were then opened on the page. Worlds in `files` that no key lists get a command of their
/// own.
fn start_commands(
    data_dir: &Path,
    files: &BTreeMap<Slug, PathBuf>,
) -> BTreeMap<String, Vec<String>> {
    let mut starts = opened_file::read_all(data_dir);
    let started_names: Vec<_> = starts
        .keys()
        .flat_map(|started| started.split(' '))
        .collect();
    let other_names: Vec<_> = files
        .keys()
        .map(Slug::as_str)
        .filter(|name| !started_names.contains(name))
        .collect();
    if !other_names.is_empty() {
        starts.insert(other_names.join(" "), Vec::new());
    }
    starts
}

/// The file to start a world with. `None` if the store has no outline of the world.
fn world_file(
    name: &str,
    data_dir: &Path,
    outlines: &BTreeMap<Slug, WorldOutline>,
    files: &BTreeMap<Slug, PathBuf>,
) -> Option<PathBuf> {
    let name = Slug::new(name).ok()?;
    let outline = outlines.get(&name)?;
    let file = files
        .get(&name)
        .cloned()
        .or_else(|| whereabouts::file_of(data_dir, &name, Some(outline)))
        .unwrap_or_else(|| format!("{name}.toml").into());
    Some(file)
}
