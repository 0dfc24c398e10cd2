//! `parlor world`: packs a world and everything that belongs to it into one file, to move or share it.

mod pack;
pub(super) mod unpack;

use clap::{Args, Subcommand};
use parlor_console::ExitStatus;
use parlor_server::config::Config;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub(crate) enum WorldCommand {
    /// Pack a world into one file: its file, dialects, cards, pictures, and its catalogue
    #[command(
        after_help = "Examples:\n  parlor world export friends\n  parlor world export coast.toml --out coast.zip --no-catalogue"
    )]
    Export(WorldExportArgs),
    /// Unpack a world, and import its characters into the catalogue
    #[command(
        after_help = "Example:\n  parlor world import coast.world.zip && parlor up coast/coast.toml"
    )]
    Import(WorldImportArgs),
}

#[derive(Debug, Args)]
pub(crate) struct WorldExportArgs {
    /// A world file, or the name of a bundled world
    world: String,
    /// Write here [default: NAME.world.zip]
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    /// Leave out the characters of the catalogue
    #[arg(long)]
    no_catalogue: bool,
    /// Also pack the characters that people made for themselves, including private ones. Their
    /// owners' ids are removed, and they become public where the file is imported
    #[arg(long, conflicts_with = "no_catalogue")]
    with_peoples_characters: bool,
    /// Replace the file if it exists
    #[arg(long)]
    force: bool,
}

#[derive(Debug, Args)]
pub(crate) struct WorldImportArgs {
    /// A file written by `parlor world export`
    file: PathBuf,
    /// Create the world's directory here
    #[arg(long, value_name = "DIR", default_value = ".")]
    dir: PathBuf,
    /// Leave the catalogue as it is
    #[arg(long)]
    no_catalogue: bool,
    /// Replace existing files and characters
    #[arg(long)]
    force: bool,
}

pub(crate) async fn run(config: &Config, command: WorldCommand) -> anyhow::Result<ExitStatus> {
    match command {
        WorldCommand::Export(args) => pack::run(config, &args).await,
        WorldCommand::Import(args) => unpack::run(config, &args).await,
    }
}
