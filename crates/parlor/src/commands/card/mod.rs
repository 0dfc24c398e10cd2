//! `parlor card`: shows, imports and exports character cards.

mod catalogue;
mod export;
mod folders;
mod show;
mod stored;

pub(crate) use catalogue::made_public_note;
pub(crate) use show::printable_note;

use crate::running_worlds::DEFAULT_WORLD;
use anyhow::Context;
use clap::{Args, Subcommand};
use parlor_cards::{Card, CardError};
use parlor_console::ExitStatus;
use parlor_model::Slug;
use parlor_server::config::Config;
use parlor_world_files::read_at_most;
use std::path::{Path, PathBuf};

#[derive(Debug, Subcommand)]
pub(crate) enum CardCommand {
    /// Show what card files hold
    #[command(
        after_help = "Examples:\n  parlor card show marla.png\n  parlor card show *.charx --json"
    )]
    Show(ShowArgs),
    /// Import characters into a world's catalogue
    #[command(
        after_help = "Examples:\n  parlor card import marla.png\n  parlor card import characters/\n  parlor card import *.charx --world coast.toml\n  parlor card import marla-again.png --replace\n  parlor card import another-marla.png --as marla-of-the-hills\n  parlor card import marla.png --lorebook harbour.json"
    )]
    Import(CardImportArgs),
    /// Show who is in a world's catalogue, and who owns them
    List(ListArgs),
    /// Take somebody's public character off all lists
    #[command(after_help = "Example:\n  parlor card unlist marla-quince")]
    Unlist(ChosenCardArgs),
    /// Remove a character from a world's catalogue
    #[command(after_help = "Example:\n  parlor card remove marla-quince")]
    Remove(ChosenCardArgs),
    /// Write a character as a card
    #[command(
        after_help = "Examples:\n  parlor card export marla-quince --json > marla.json\n  parlor card export ross --png picture.png\n  parlor card export marla.charx --png picture.png --out marla.png\n\nThe card is embedded in the picture, replacing any card in it. If the picture does not exist, the\ncharacter's own picture is written there."
    )]
    Export(CardExportArgs),
}

#[derive(Debug, Args)]
pub(crate) struct ShowArgs {
    /// Card files: JSON, PNG or CHARX; also lorebooks
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// Print as JSON Lines
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct CardImportArgs {
    /// Card files (JSON, PNG or CHARX), or folders of them
    #[arg(required = true, value_name = "FILE")]
    files: Vec<PathBuf>,
    /// The world: a world file, or the name of a bundled world
    #[arg(long, default_value = DEFAULT_WORLD)]
    world: String,
    /// Use this slug instead of one derived from the name, so that a second character of the same
    /// name can be imported
    #[arg(long = "as", value_name = "SLUG")]
    slug: Option<Slug>,
    /// A lorebook to add to the card's own, in any program's JSON; may be given several times
    #[arg(long = "lorebook", value_name = "FILE")]
    lorebooks: Vec<PathBuf>,
    /// Replace the character who has the card's name, or the slug given by --as
    #[arg(long)]
    replace: bool,
}

#[derive(Debug, Args)]
pub(crate) struct ListArgs {
    /// The world: a world file, or a world's name [default: friends, and people's characters in all worlds]
    #[arg(long)]
    world: Option<String>,
    /// Print as JSON Lines
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Args)]
pub(crate) struct ChosenCardArgs {
    /// The character's slug, name or id, as the list shows them
    #[arg(value_name = "SLUG")]
    who: String,
    /// The world: a world file, or a world's name [default: friends, and people's characters in all worlds]
    #[arg(long)]
    world: Option<String>,
}

#[derive(Debug, Args)]
pub(crate) struct CardExportArgs {
    /// The slug or name of a character in the cast or the catalogue, or a card file
    #[arg(value_name = "SLUG")]
    who: String,
    /// The character's world: a world file, or a world's name [default: friends, and people's characters in all worlds]
    #[arg(long)]
    world: Option<String>,
    #[command(flatten)]
    form: CardFormat,
    /// Write here [default: standard output for JSON, the picture itself for PNG]
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
struct CardFormat {
    /// As a PNG picture, with versions 2 and 3 of the card in it
    #[arg(long, value_name = "PICTURE")]
    png: Option<PathBuf>,
    /// As JSON of version 3
    #[arg(long)]
    json: bool,
}

pub(crate) async fn run(config: &Config, command: CardCommand) -> anyhow::Result<ExitStatus> {
    match command {
        CardCommand::Show(args) => show::run(&args.files, args.json),
        CardCommand::Import(args) => catalogue::import(config, &args).await,
        CardCommand::List(args) => stored::list(config, &args).await,
        CardCommand::Unlist(args) => stored::unlist(config, &args).await,
        CardCommand::Remove(args) => stored::remove(config, &args).await,
        CardCommand::Export(args) => export::run(config, &args).await,
    }
}

/// Reads a file with one of the readers of `parlor_import`; an error names the file.
fn read_with<T>(path: &Path, reader: fn(&[u8]) -> Result<T, CardError>) -> anyhow::Result<T> {
    reader(&read_file(path)?).with_context(|| format!("'{}'", path.display()))
}

/// The cards in a file (a single card or a list), each with its label for messages.
fn read_cards(path: &Path) -> anyhow::Result<Vec<(String, Result<Card, CardError>)>> {
    let cards = read_with(path, parlor_import::card::read_cards)?;
    let path_text = path.display();
    let count = cards.len();
    Ok((1..)
        .map(|number| match count {
            1 => format!("'{path_text}'"),
            _ => format!("'{path_text}', number {number}"),
        })
        .zip(cards)
        .collect())
}

/// Reads a file, refusing one that is larger than a card may be.
fn read_file(path: &Path) -> anyhow::Result<Vec<u8>> {
    read_at_most(path, parlor_import::card::ARCHIVE_BYTES_MAX as u64)
}
