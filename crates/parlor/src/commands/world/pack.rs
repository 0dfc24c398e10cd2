//! `parlor world export`.

use super::WorldExportArgs;
use super::bundle::{BundledCharacter, WorldBundle, is_plain};
use crate::commands::read_store;
use anyhow::{Context, bail};
use parlor_console::ExitStatus;
use parlor_console::output::{create, say, unwritable};
use parlor_import::catalogue::tell_apart;
use parlor_model::card::Card;
use parlor_model::{Character, World};
use parlor_ports::store::Store;
use parlor_server::config::Config;
use parlor_server::worlds;
use std::collections::BTreeMap;
use std::fmt;
use std::io::BufWriter;
use std::path::PathBuf;

pub(super) async fn run(config: &Config, args: &WorldExportArgs) -> anyhow::Result<ExitStatus> {
    let source = worlds::load_with_files(&args.world)?;
    let world = source.world;
    if let Some(path) = source.files.keys().find(|path| !is_plain(path)) {
        bail!(
            "'{path}' can't be packed: name it by a path without parts that begin with a dot or are \
             called parlor.toml"
        );
    }

    let mut bundle = WorldBundle {
        text: source.text,
        files: source.files,
        catalogue: BTreeMap::new(),
    };
    let mut packed = PackedCharacters::default();
    if !args.no_catalogue {
        let store = read_store(config).await?;
        let with_peoples = args.with_peoples_characters;
        let filled = add_catalogue(&mut bundle, &*store, &world, with_peoples).await;
        store.close().await;
        packed = filled?;
    }

    let path = match &args.out {
        Some(path) => path.clone(),
        None => PathBuf::from(format!("{}.world.zip", world.name)),
    };
    let file = create(&path, args.force)?;
    let written = bundle.write(BufWriter::new(file));
    written.with_context(|| unwritable(&path))?;

    say(&format!(
        "{} is in {}: the world file, {} files that it names, {} characters of the catalogue{packed}",
        world.title,
        path.display(),
        bundle.files.len(),
        bundle.catalogue.len() - packed.peoples,
    ))?;
    Ok(ExitStatus::Success)
}

/// How many of people's own characters were packed or left out.
#[derive(Default)]
struct PackedCharacters {
    peoples: usize,
    left_out: usize,
}

impl fmt::Display for PackedCharacters {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.peoples > 0 {
            write!(
                f,
                ", and {} that people made for themselves: whoever imports the file lets everybody meet them",
                self.peoples
            )?;
        }
        if self.left_out > 0 {
            write!(
                f,
                "; left out: {} that people made for themselves (--with-peoples-characters packs them, too)",
                self.left_out
            )?;
        }
        Ok(())
    }
}

async fn add_catalogue(
    bundle: &mut WorldBundle,
    store: &dyn Store,
    world: &World,
    with_peoples: bool,
) -> anyhow::Result<PackedCharacters> {
    let mut listed = store.catalogue(&world.name).await?;
    let mut packed = PackedCharacters::default();
    // Public characters come first and keep their names; people's own may have the same ones.
    listed.sort_by_key(|listed| (listed.owner.is_some(), listed.is_apart));
    let mut taken = world.taken_names();

    for listed in listed {
        if listed.owner.is_some() && !with_peoples {
            packed.left_out += 1;
            continue;
        }
        // The character was removed from the catalogue in the meantime.
        let Some(kept) = store.kept_card(&world.name, &listed.slug).await? else {
            continue;
        };
        let picture = store.kept_picture(&world.name, &listed.slug).await?;

        let own = Character::new(listed.address.clone(), listed.name.clone());
        let (character, card) = if listed.owner.is_none() {
            (own, kept.card)
        } else {
            // The owner's id can't be stripped from an unreadable card.
            let Ok(card) = Card::from_json(kept.card.as_bytes()) else {
                packed.left_out += 1;
                continue;
            };
            packed.peoples += 1;
            let character = tell_apart(world, &taken, own);
            let card = card.for_everybody().called(&character.name);
            (character, card.to_v3_json())
        };

        taken.add(world, &character);
        let card = card.into_bytes();
        let kept = BundledCharacter { card, picture };
        bundle.catalogue.insert(character.slug, kept);
    }
    Ok(packed)
}
