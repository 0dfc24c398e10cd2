//! `parlor world import`.

use super::WorldImportArgs;
use crate::commands::card::made_public_note;
use crate::commands::open_or_create_store;
use anyhow::{Context, bail};
use parlor_characters::importer::CardImportError;
use parlor_console::ExitStatus;
use parlor_console::output::{as_argument, create, say, unwritable};
use parlor_server::config::Config;
use parlor_world::World;
use parlor_world_files::bundle::{BUNDLE_BYTES_MAX, WorldBundle};
use parlor_world_files::identity::pins;
use parlor_world_files::packing::{self, UnpackedCharacter};
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};

/// Unpacks the world. Nothing is written until all of it has been validated.
pub(super) async fn run(config: &Config, args: &WorldImportArgs) -> anyhow::Result<ExitStatus> {
    let file_name = args.file.display();
    let bytes = parlor_world_files::read_at_most(&args.file, BUNDLE_BYTES_MAX)?;
    let context = || format!("'{file_name}' can't be imported");
    let bundle = WorldBundle::read(&bytes).with_context(context)?;
    drop(bytes);

    let (world, named_files) =
        parlor_world_files::load_from("world.toml", &bundle.text, &bundle.files)?;
    packing::check_all_named(&bundle, &named_files).with_context(context)?;
    let cards = packing::cards_of(&bundle).with_context(context)?;

    let file = write(&args.dir, &world, &bundle, args.force)?;

    let mut status = ExitStatus::Success;
    let mut imported_count = 0;
    if !args.no_catalogue && !cards.is_empty() {
        let store = open_or_create_store(config).await?;
        for character in packing::import_catalogue(&*store, &world, cards, args.force).await? {
            let was_imported = report(character);
            if was_imported {
                imported_count += 1;
            } else {
                status = ExitStatus::FoundProblems;
            }
        }
        store.close().await;
    }

    say(&format!(
        "{} is in {}, {imported_count} characters are in its catalogue: parlor up {}",
        world.title,
        file.parent().unwrap_or(Path::new(".")).display(),
        as_argument(&file)
    ))?;
    Ok(status)
}

/// Prints what the user should know about a character's import. Returns true if it is in the catalogue.
fn report(UnpackedCharacter { slug, outcome }: UnpackedCharacter) -> bool {
    match &outcome {
        Ok(None) => {}
        Ok(Some(imported)) => {
            if imported.address != slug {
                eprintln!(
                    "note: {} has the slug '{}' here: somebody else has '{slug}'",
                    imported.name, imported.address
                );
            }
            if imported.was_owned {
                eprintln!("{}", made_public_note(&imported.name));
            }
        }
        Err(error) => {
            let remedy = match error {
                CardImportError::NameTaken { .. } => ": --force replaces that one",
                CardImportError::NotTheirs(_) | CardImportError::Full(_) => {
                    ": 'parlor card remove' takes characters out"
                }
                _ => "",
            };
            eprintln!("parlor: '{slug}' was not added to the catalogue: {error}{remedy}");
        }
    }
    outcome.is_ok()
}

/// Writes the world into a directory named after it, below `parent`. Returns the world file's path.
pub(crate) fn write(
    parent: &Path,
    world: &World,
    bundle: &WorldBundle,
    force: bool,
) -> anyhow::Result<PathBuf> {
    let dir = parent.join(world.name.as_str());
    let world_file = dir.join(format!("{}.toml", world.name));
    let text = pins::text_with_slugs(world, &bundle.text);
    let mut files = vec![(world_file.clone(), text.as_bytes())];
    for (path, bytes) in &bundle.files {
        files.push((dir.join(path), bytes));
    }

    for (path, _) in &files {
        parlor_os::files::check_name(path).with_context(|| unwritable(path))?;
    }
    let existing = files.iter().find(|(path, _)| path.exists());
    if let Some((path, _)) = existing
        && !force
    {
        bail!(
            "'{}' is there already: choose another --dir, or replace it with --force",
            path.display()
        );
    }

    for (path, bytes) in files {
        if let Some(parent) = path.parent() {
            fs::create_dir_all(parent).with_context(|| unwritable(&path))?;
        }
        create(&path, force)?
            .write_all(bytes)
            .with_context(|| unwritable(&path))?;
    }
    Ok(world_file)
}
