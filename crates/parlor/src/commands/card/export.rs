//! `parlor card export`: writes a character as a card for other programs.

use super::stored::{StoredCard, StoredCards};
use super::{CardExportArgs, read_file, read_with};
use crate::commands::read_store_if_any;
use crate::running_worlds::DEFAULT_WORLD;
use anyhow::{Context, bail};
use parlor_cards::{Card, Media, Picture, into_png, plain_picture};
use parlor_console::ExitStatus;
use parlor_console::output::{say, unreadable, unwritable};
use parlor_server::config::Config;
use std::io::{ErrorKind, Write};
use std::path::Path;
use std::sync::Arc;

pub(super) async fn run(config: &Config, args: &CardExportArgs) -> anyhow::Result<ExitStatus> {
    let card = find_card(config, &args.who, args.world.as_deref()).await?;
    match &args.form.png {
        Some(picture) => {
            let png = with_picture(&card, picture)?;
            let out = args.out.as_deref().unwrap_or(picture);
            write(out, &png)?;
            eprintln!("{} is in {}", card.name(), out.display());
        }
        None if let Some(out) = &args.out => write(out, card.to_v3_json().as_bytes())?,
        None => say(&card.to_v3_json())?,
    }
    Ok(ExitStatus::Success)
}

/// Finds the card in a file, in the cast, or in the catalogue.
async fn find_card(config: &Config, who: &str, world: Option<&str>) -> anyhow::Result<Arc<Card>> {
    let path = Path::new(who);
    if path.extension().is_some() && path.is_file() {
        return read_with(path, parlor_import::card::read_card).map(Arc::new);
    }
    // The file of a world may be gone, and the built-in home has none.
    let loaded_world = parlor_world_files::load(world.unwrap_or(DEFAULT_WORLD));
    if let Some(character) = loaded_world
        .as_ref()
        .ok()
        .and_then(|world| world.find_character(who))
    {
        return Ok(character.to_card());
    }
    if let Some(card) = from_catalogue(config, who, world).await? {
        return Ok(card);
    }

    let loaded_world =
        loaded_world.with_context(|| format!("there is no '{who}' in the catalogue"))?;
    let cast = parlor_world_files::cast_list(&loaded_world);
    bail!(
        "there is no '{who}' in the world '{}'; its cast: {cast}",
        loaded_world.name
    )
}

/// The card of a stored character, with its picture. `None` if there is no store, or no such character in it.
async fn from_catalogue(
    config: &Config,
    who: &str,
    world: Option<&str>,
) -> anyhow::Result<Option<Arc<Card>>> {
    let Some(store) = read_store_if_any(config).await? else {
        return Ok(None);
    };
    let stored = StoredCards::read(&*store, world).await?;
    let Some(StoredCard {
        world,
        listed: listing,
    }) = stored.pick(who)?
    else {
        store.close().await;
        return Ok(None);
    };

    let stored_card = store.kept_card(world, &listing.slug).await?;
    let picture = store.kept_picture(world, &listing.slug).await?;
    store.close().await;
    let Some(stored_card) = stored_card else {
        return Ok(None);
    };

    let mut card = Card::from_json(stored_card.card.as_bytes())?;
    if listing.owner.is_some() {
        // The owner's id has no meaning on another server.
        card = card.for_everybody();
    }
    let picture = picture.and_then(|bytes| Picture::stored(&bytes).ok());
    Ok(Some(Arc::new(card.with_picture(picture.map(Arc::new)))))
}

/// Embeds the card in the picture at `path` or, if there is none, in the character's own picture.
fn with_picture(card: &Card, path: &Path) -> anyhow::Result<Vec<u8>> {
    parlor_os::files::check_name(path)?;
    let exists = path.try_exists().with_context(|| unreadable(path))?;
    if exists {
        let picture = read_file(path)?;
        return into_png(&picture, card).with_context(|| format!("'{}'", path.display()));
    }
    let picture = card
        .picture()
        .filter(|picture| picture.media() == Media::Png)
        .map_or_else(plain_picture, |picture| picture.bytes().to_vec());
    Ok(into_png(&picture, card)?)
}

/// Writes a file atomically: on failure the existing file is unchanged.
fn write(path: &Path, bytes: &[u8]) -> anyhow::Result<()> {
    let name = path
        .file_name()
        .with_context(|| unwritable(path))?
        .to_string_lossy();
    let temp_path = path.with_file_name(format!(".{name}.{}.part", std::process::id()));
    let write_result = parlor_os::files::check_name(path)
        .and_then(|()| std::fs::File::create_new(&temp_path))
        .and_then(|mut file| file.write_all(bytes).and_then(|()| file.sync_all()))
        .and_then(|()| parlor_os::files::rename(&temp_path, path));
    if let Err(error) = write_result {
        // A temporary file that existed already is not ours to delete.
        if error.kind() != ErrorKind::AlreadyExists {
            // The temporary file may never have been created, and the first error is the one to report.
            let _ = std::fs::remove_file(&temp_path);
        }
        return Err(error).with_context(|| unwritable(path));
    }
    Ok(())
}
