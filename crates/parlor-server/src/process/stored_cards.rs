//! Follows the catalogues in the store, and reads only what has changed.

use futures::future::try_join_all;
use parlor_cards::{Card, Visibility};
use parlor_model::Slug;
use parlor_model::process::cached::DataCache;
use parlor_ports::PortResult;
use parlor_ports::catalogue::{CatalogueListing, KeptCard};
use parlor_ports::store::Store;
use parlor_world::{Character, OwnedCast};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;

const CARDS_READ_AT_ONCE: usize = 8;

/// What a process has read of one world's catalogue.
pub(super) struct CatalogueReader {
    cache: DataCache,
    /// The version that has been read; 0 if there is none yet.
    version: u64,
    /// The stamp of each card as it was last read.
    stamps: HashMap<Slug, CardStamp>,
}

/// The properties of a listing whose change makes it necessary to read its card again.
#[derive(PartialEq, Eq)]
struct CardStamp {
    version: u64,
    is_from_operator: bool,
    is_owner_suspended: bool,
}

impl CardStamp {
    fn of(listed: &CatalogueListing) -> Self {
        Self {
            version: listed.version,
            is_from_operator: listed.is_from_operator,
            is_owner_suspended: listed.is_owner_suspended,
        }
    }
}

/// A character's slug with its new state, which is `None` if it is gone, no longer wanted, or can't be parsed.
pub(super) type CardChange = (Slug, Option<Character>);

impl CatalogueReader {
    pub(super) fn new(cache: &DataCache) -> Self {
        Self {
            cache: cache.clone(),
            version: 0,
            stamps: HashMap::new(),
        }
    }

    /// Reads what has become of the wanted characters up to this version of the catalogue. If it fails, the next call
    /// reports the same changes.
    pub(super) async fn changes(
        &mut self,
        store: &dyn Store,
        world: &Slug,
        version: u64,
        is_wanted: impl Fn(&CatalogueListing) -> bool,
    ) -> PortResult<Vec<CardChange>> {
        if version == self.version {
            return Ok(Vec::new());
        }

        // An unwanted character counts as gone, and one whose stamp is unchanged need not be read.
        let (mut listed, mut gone) = self.listings(store, world, version).await?;
        let unwanted = listed.extract_if(.., |listed| !is_wanted(listed));
        gone.extend(unwanted.map(|listed| listed.slug));
        listed.retain(|listed| self.stamps.get(&listed.slug) != Some(&CardStamp::of(listed)));
        let mut changes = self.read_cards(store, world, &listed).await?;

        // Nothing can fail from here on, so the reader's state is updated.
        self.version = version;
        self.stamps.extend(
            listed
                .iter()
                .map(|listed| (listed.slug.clone(), CardStamp::of(listed))),
        );
        // Only the removal of a character that had been read is a change.
        gone.retain(|slug| self.stamps.remove(slug).is_some());
        changes.extend(gone.into_iter().map(|slug| (slug, None)));
        Ok(changes)
    }

    /// Reads the cards of the `listed` characters, in batches. A card that is gone or unreadable gives no character.
    async fn read_cards(
        &self,
        store: &dyn Store,
        world: &Slug,
        listed: &[CatalogueListing],
    ) -> PortResult<Vec<CardChange>> {
        let mut changes = Vec::new();
        for batch in listed.chunks(CARDS_READ_AT_ONCE) {
            let readings = batch
                .iter()
                .map(|listed| store.kept_card(world, &listed.slug));
            for (listed, stored_card) in batch.iter().zip(try_join_all(readings).await?) {
                let character = stored_card
                    .and_then(|stored_card| character_of(world, listed, stored_card, &self.cache));
                changes.push((listed.slug.clone(), character));
            }
        }
        Ok(changes)
    }

    /// The listings that may have changed, and the slugs of the known characters that have been removed.
    async fn listings(
        &self,
        store: &dyn Store,
        world: &Slug,
        version: u64,
    ) -> PortResult<(Vec<CatalogueListing>, Vec<Slug>)> {
        if self.version > 0 && self.version < version {
            let changed = store
                .catalogue_changes(world, self.version, version)
                .await?;
            // With fewer listings than versions, something else has happened too, such as a removal, so all is read.
            if changed.len() as u64 == version - self.version {
                return Ok((changed, Vec::new()));
            }
        }

        let listed = store.catalogue(world).await?;
        let slugs: HashSet<_> = listed.iter().map(|listed| &listed.slug).collect();
        let gone = self
            .stamps
            .keys()
            .filter(|slug| !slugs.contains(slug))
            .cloned()
            .collect();
        Ok((listed, gone))
    }
}

/// Builds a catalogue's character from its card. `None`, with a warning in the log, if the card can't be read.
fn character_of(
    world: &Slug,
    listed: &CatalogueListing,
    stored_card: KeptCard,
    cache: &DataCache,
) -> Option<Character> {
    let card = Card::from_stored(&stored_card.card).inspect_err(|error| {
        tracing::warn!(world.name = %world, character.slug = %listed.slug, %error,
            "a card of the catalogue can't be read");
    });
    let card = Arc::new(card.ok()?);

    let mut character = Character::of_catalogue(listed.slug.clone(), stored_card.address, &card);
    character.picture = stored_card.has_picture;
    character.card_version = stored_card.version;
    character.since = Some(listed.added_at);
    character.is_featured |= listed.is_from_operator;
    if listed.is_owner_suspended && character.is_public() {
        character.visibility = Visibility::Unlisted;
    }

    // With the character's reference gone, the card is trimmed without being copied.
    character.card = None;
    let card = Arc::unwrap_or_clone(card).without_unused_members();
    card.use_cache(cache);
    character.card = Some(Arc::new(card));
    Some(character)
}

/// What a process has read of people's characters, in the catalogues of all worlds.
pub(super) struct OwnedCastReader {
    cache: DataCache,
    catalogues: BTreeMap<Slug, CatalogueReader>,
    pub(super) cast: OwnedCast,
    /// True if the cast has changed since this was last reset.
    pub(super) has_changed: bool,
}

impl OwnedCastReader {
    pub(super) fn new(cache: &DataCache) -> Self {
        Self {
            cache: cache.clone(),
            catalogues: BTreeMap::new(),
            cast: OwnedCast::default(),
            has_changed: false,
        }
    }

    /// Reads the changes in the catalogues that have these `versions`, and applies them to the cast.
    pub(super) async fn follow(
        &mut self,
        store: &dyn Store,
        versions: &HashMap<Slug, u64>,
    ) -> PortResult<()> {
        for (home, version) in versions {
            let catalogue = self
                .catalogues
                .entry(home.clone())
                .or_insert_with(|| CatalogueReader::new(&self.cache));
            let changes = catalogue
                .changes(store, home, *version, |listed| listed.owner.is_some())
                .await?;
            for (slug, character) in changes {
                match character {
                    Some(character) => self.cast.insert(home, Arc::new(character)),
                    None => self.cast.remove(home, &slug),
                }
                self.has_changed = true;
            }
        }
        Ok(())
    }

    /// The worlds in which somebody's character is at home.
    pub(super) fn homes(&self) -> impl Iterator<Item = &Slug> {
        self.catalogues
            .iter()
            .filter(|(_, catalogue)| !catalogue.stamps.is_empty())
            .map(|(home, _)| home)
    }
}
