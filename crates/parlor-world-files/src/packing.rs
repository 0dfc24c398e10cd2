//! Puts a world and its catalogue into a [`WorldBundle`], and takes them out of one.

use super::bundle::{BundledCharacter, WorldBundle, is_plain};
use super::{WorldLocation, load_with_files_at};
use anyhow::{Context, bail};
use parlor_cards::{Card, Picture};
use parlor_characters::Requester;
use parlor_characters::importer::{
    CardImportError, CardImporter, ImportOptions, ImportedCharacter, SlugChoice, tell_apart,
};
use parlor_import::card::from_json;
use parlor_model::{Clock, Slug, SystemClock};
use parlor_ports::catalogue::{Catalogue, CatalogueListing};
use parlor_runtime::ids::random_id;
use parlor_world::{Character, World};
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Reads a world, and returns it with a bundle of its files.
pub fn bundle_of(location: &WorldLocation) -> anyhow::Result<(Arc<World>, WorldBundle)> {
    let source = load_with_files_at(location)?;
    if let Some(path) = source.files.keys().find(|path| !is_plain(path)) {
        bail!(
            "'{path}' can't be packed: name it by a path without parts that begin with a dot or are \
             called parlor.toml"
        );
    }

    let bundle = WorldBundle {
        text: source.text,
        files: source.files,
        catalogue: BTreeMap::new(),
    };
    Ok((source.world, bundle))
}

/// How many of people's own characters were packed, and how many were left out.
#[derive(Default)]
pub struct PackedCharacters {
    pub peoples: usize,
    pub left_out: usize,
}

/// Adds a world's catalogue to its bundle. People's own characters are only added `with_peoples`.
pub async fn add_catalogue(
    bundle: &mut WorldBundle,
    store: &dyn Catalogue,
    world: &World,
    with_peoples: bool,
) -> anyhow::Result<PackedCharacters> {
    let mut listings = store.catalogue(&world.name).await?;
    let mut packed = PackedCharacters::default();
    // Public characters come first and keep their names; people's own may have the same ones.
    listings.sort_by_key(|listed| (listed.owner.is_some(), listed.is_owner_scoped));
    let mut taken_names = world.taken_names();

    for listed in listings {
        if listed.owner.is_some() && !with_peoples {
            packed.left_out += 1;
            continue;
        }
        // A character has no card if it was removed from the catalogue in the meantime.
        let Some(stored) = store.kept_card(&world.name, &listed.slug).await? else {
            continue;
        };
        let picture = store.kept_picture(&world.name, &listed.slug).await?;

        let as_listed = Character::new(listed.address.clone(), listed.name.clone());
        let keeps_name =
            listed.owner.is_none() && taken_names.objection(world, &as_listed).is_none();
        let (character, card) = if keeps_name {
            (as_listed, stored.card)
        } else {
            // The card must lose its owner's id and may need another name. That can't be done if it is unreadable.
            let Ok(card) = Card::from_json(stored.card.as_bytes()) else {
                packed.left_out += 1;
                continue;
            };
            if listed.owner.is_some() {
                packed.peoples += 1;
            }
            let character = tell_apart(world, &taken_names, as_listed);
            let card = card.for_everybody().renamed_to(&character.name);
            (character, card.to_v3_json())
        };

        taken_names.add(world, &character);
        let card = card.into_bytes();
        bundle
            .catalogue
            .insert(character.slug, BundledCharacter { card, picture });
    }
    Ok(packed)
}

/// Checks that a bundle has no files besides those that its world has `named`.
pub fn check_all_named(bundle: &WorldBundle, named: &BTreeSet<String>) -> anyhow::Result<()> {
    match bundle.files.keys().find(|path| !named.contains(*path)) {
        Some(path) => bail!(
            "it has a file '{path}', which its world doesn't name; pack the world again with 'parlor world export'"
        ),
        None => Ok(()),
    }
}

/// The cards of a bundle's catalogue, with their pictures.
pub fn cards_of(bundle: &WorldBundle) -> anyhow::Result<Vec<(Slug, Card)>> {
    let mut cards = Vec::new();
    for (slug, character) in &bundle.catalogue {
        let card = from_json(&character.card).with_context(|| format!("'{slug}'"))?;
        let picture = character
            .picture
            .as_deref()
            .map(Picture::stored)
            .transpose()
            .map_err(|why| anyhow::anyhow!("the picture of '{slug}' {why}"))?;
        cards.push((slug.clone(), card.with_picture(picture.map(Arc::new))));
    }
    Ok(cards)
}

/// Whether the catalogue already has a byte-identical copy of this character.
async fn is_in_catalogue(
    store: &dyn Catalogue,
    world: &World,
    existing: &[CatalogueListing],
    slug: &Slug,
    card: &Card,
) -> anyhow::Result<bool> {
    for listed in existing.iter().filter(|listed| listed.address == *slug) {
        let stored = store.kept_card(&world.name, &listed.slug).await?;
        if stored.is_some_and(|stored| stored.card == card.to_v3_json()) {
            let picture = store.kept_picture(&world.name, &listed.slug).await?;
            if picture.as_deref() == card.picture().map(|picture| picture.bytes()) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// What became of a character of a bundle.
pub struct UnpackedCharacter {
    pub slug: Slug,
    /// `Ok(None)` if the catalogue already had the same character.
    pub outcome: Result<Option<ImportedCharacter>, CardImportError>,
}

/// Imports a bundle's characters into a world's catalogue, preferring their original slugs. Stops if the store fails.
pub async fn import_catalogue(
    store: &dyn Catalogue,
    world: &World,
    cards: Vec<(Slug, Card)>,
    may_replace: bool,
) -> anyhow::Result<Vec<UnpackedCharacter>> {
    let existing = store.catalogue(&world.name).await?;
    let mut importer = CardImporter::new(store, world);
    let mut unpacked = Vec::new();
    for (slug, card) in cards {
        let mut outcome = Ok(None);
        if !is_in_catalogue(store, world, &existing, &slug, &card).await? {
            let options = ImportOptions {
                slug: SlugChoice::Preferred(slug.clone()),
                may_replace,
                requester: Requester::Operator,
                id: random_id(),
            };
            outcome = importer
                .import(&card, &options, SystemClock.now())
                .await
                .map(Some);
        }
        if let Err(CardImportError::Store(error)) = outcome {
            return Err(error.into());
        }
        unpacked.push(UnpackedCharacter { slug, outcome });
    }
    Ok(unpacked)
}
