//! `parlor world import`.

use super::WorldImportArgs;
use super::bundle::{BUNDLE_BYTES_MAX, BundledCharacter, WorldBundle};
use crate::commands::card::for_everybody;
use crate::commands::open_store;
use anyhow::{Context, bail};
use parlor_console::ExitStatus;
use parlor_console::output::{create, say, unwritable};
use parlor_import::card::from_json;
use parlor_import::catalogue::{CardImportError, CardImporter, ImportOptions, SlugChoice};
use parlor_model::card::{Card, Picture};
use parlor_model::{Clock, Slug, SystemClock, World};
use parlor_ports::catalogue::{CatalogueListing, Requester};
use parlor_ports::store::Store;
use parlor_server::config::Config;
use parlor_server::ids::random_id;
use parlor_server::worlds;
use std::collections::BTreeMap;
use std::fs;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Unpacks the world. Nothing is written until all of it has been validated.
pub(super) async fn run(config: &Config, args: &WorldImportArgs) -> anyhow::Result<ExitStatus> {
    let shown = args.file.display();
    let bytes = worlds::read_at_most(&args.file, BUNDLE_BYTES_MAX)?;
    let context = || format!("'{shown}' can't be imported");
    let bundle = WorldBundle::read(&bytes).with_context(context)?;
    drop(bytes);

    let (world, named) = worlds::load_from("world.toml", &bundle.text, &bundle.files)?;
    if let Some(path) = bundle.files.keys().find(|path| !named.contains(*path)) {
        bail!(
            "'{shown}' can't be imported: it has a file '{path}', which its world doesn't name; \
             pack the world again with 'parlor world export'"
        );
    }
    let cards = cards(&bundle.catalogue).with_context(context)?;

    let file = write(args, &world, &bundle)?;

    let mut status = ExitStatus::Success;
    let mut imported = 0;
    if !args.no_catalogue && !cards.is_empty() {
        let store = open_store(config).await?;
        let existing = store.catalogue(&world.name).await?;
        let mut importer = CardImporter::new(&*store, &world);
        for (slug, card) in cards {
            if is_in_catalogue(&*store, &world, &existing, slug, &card).await? {
                imported += 1;
                continue;
            }
            match import(&mut importer, slug, &card, args.force).await {
                Ok(()) => imported += 1,
                Err(error) => {
                    eprintln!("parlor: '{slug}' was not added to the catalogue: {error:#}");
                    status = ExitStatus::FoundProblems;
                }
            }
        }
        store.close().await;
    }

    say(&format!(
        "{} is in {}, {imported} characters are in its catalogue: parlor up {}",
        world.title,
        file.parent().unwrap_or(Path::new(".")).display(),
        file.display()
    ))?;
    Ok(status)
}

/// The cards of a catalogue, with their pictures.
fn cards(catalogue: &BTreeMap<Slug, BundledCharacter>) -> anyhow::Result<Vec<(&Slug, Card)>> {
    let mut cards = Vec::new();
    for (slug, kept) in catalogue {
        let card = from_json(&kept.card).with_context(|| format!("'{slug}'"))?;
        let picture = kept.picture.as_deref().map(Picture::stored).transpose();
        let picture = picture.map_err(|why| anyhow::anyhow!("the picture of '{slug}' {why}"))?;
        cards.push((slug, card.with_picture(picture.map(Arc::new))));
    }
    Ok(cards)
}

/// Whether the catalogue already has a byte-identical copy of this character.
async fn is_in_catalogue(
    store: &dyn Store,
    world: &World,
    existing: &[CatalogueListing],
    slug: &Slug,
    card: &Card,
) -> anyhow::Result<bool> {
    for listed in existing.iter().filter(|listed| listed.address == *slug) {
        let kept = store.kept_card(&world.name, &listed.slug).await?;
        if kept.is_some_and(|kept| kept.card == card.to_v3_json()) {
            let picture = store.kept_picture(&world.name, &listed.slug).await?;
            if picture.as_deref() == card.picture().map(|picture| picture.bytes()) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// Imports a character into the catalogue, preferring its original slug.
async fn import(
    importer: &mut CardImporter<'_, dyn Store>,
    slug: &Slug,
    card: &Card,
    force: bool,
) -> anyhow::Result<()> {
    let options = ImportOptions {
        slug: SlugChoice::Preferred(slug.clone()),
        replace: force,
        requester: Requester::Operator,
        id: random_id(),
    };
    let imported = importer.import(card, &options, SystemClock.now()).await;
    let imported = imported.map_err(|error| match error {
        CardImportError::NameTaken { .. } => anyhow::anyhow!("{error}: --force replaces that one"),
        CardImportError::NotTheirs(_) | CardImportError::Full(_) => {
            anyhow::anyhow!("{error}: 'parlor card remove' takes characters out")
        }
        _ => error.into(),
    })?;

    if imported.address != *slug {
        eprintln!(
            "note: {} has the slug '{}' here: somebody else has '{slug}'",
            imported.name, imported.address
        );
    }
    if imported.was_owned {
        eprintln!("{}", for_everybody(&imported.name));
    }
    Ok(())
}

/// Writes the world into a directory named after it. Returns the world file's path.
fn write(args: &WorldImportArgs, world: &World, bundle: &WorldBundle) -> anyhow::Result<PathBuf> {
    let dir = args.dir.join(world.name.as_str());
    let world_file = dir.join(format!("{}.toml", world.name));
    let mut files = vec![(world_file.clone(), bundle.text.as_bytes())];
    for (path, bytes) in &bundle.files {
        files.push((dir.join(path), bytes));
    }

    let existing = files.iter().find(|(path, _)| path.exists());
    if let (Some((path, _)), false) = (existing, args.force) {
        bail!(
            "'{}' is there already: choose another --dir, or replace it with --force",
            path.display()
        );
    }

    for (path, bytes) in files {
        let context = || unwritable(&path);
        if let Some(parent) = path.parent() {
            fs::create_dir_all(parent).with_context(context)?;
        }
        create(&path, args.force)?
            .write_all(bytes)
            .with_context(context)?;
    }
    Ok(world_file)
}
