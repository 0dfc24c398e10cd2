//! Imports cards into a catalogue: chooses the slug, the name, and which character to replace.

use crate::Requester;
use crate::entry::{entry_of, is_owner_scoped};
use chrono::{DateTime, Utc};
use parlor_cards::Card;
use parlor_model::Slug;
use parlor_ports::PortError;
use parlor_ports::catalogue::{
    CATALOGUE_MAX, Catalogue, CatalogueListing, KeptCard, PutResult, ReplacePolicy,
};
use parlor_world::{Character, NAMESAKES_MAX, Objection, Origin, TakenNames, World, numbered_name};
use std::sync::Arc;
use uuid::Uuid;

/// Maximum number of attempts when somebody else changes the catalogue concurrently.
const TRIES_MAX: usize = 20;

/// How to choose a character's address.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub enum SlugChoice {
    /// A free address derived from the name.
    #[default]
    FromName,
    /// This address, from the card's original catalogue; if it is taken, one derived from the name.
    Preferred(Slug),
    /// Exactly this address. If the card's name is taken, a number is appended to the name.
    Given(Slug),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ImportOptions {
    pub slug: SlugChoice,
    /// Whether it may replace the character with the given address or, if none is given, with its name.
    pub may_replace: bool,
    pub requester: Requester,
    /// A new random id, which becomes the slug of a new character in a chat world.
    pub id: Uuid,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ImportedCharacter {
    /// Its key in the world and the store.
    pub slug: Slug,
    /// The slug by which people find it.
    pub address: Slug,
    /// Its display name.
    pub name: String,
    /// True if it replaced an existing character.
    pub has_replaced: bool,
    /// True if its owner has no account here, so it was made public.
    pub was_owned: bool,
    /// How many of its owner's earlier versions were deleted to make space.
    pub dropped_versions: usize,
}

/// Why a card was not imported. The catalogue is unchanged.
#[derive(Debug, thiserror::Error)]
pub enum CardImportError {
    /// A catalogue character has the same name, and replacing was not requested.
    #[error("'{name}' is in the catalogue already, by the slug '{slug}'")]
    NameTaken {
        name: String,
        /// That character's address.
        slug: Slug,
    },
    /// A catalogue character has the given address, and replacing was not requested.
    #[error("somebody in the catalogue has the slug '{0}' already")]
    SlugTaken(Slug),
    /// A character in the world's file has the name, or the bus can't accept it.
    #[error(transparent)]
    Objection(Objection),
    /// The character to be replaced belongs to an account.
    #[error("'{0}' belongs to the account that created it")]
    NotTheirs(Slug),
    /// The card can't be stored, regardless of what is in the catalogue.
    #[error("{0}")]
    TooLarge(String),
    #[error("{0}")]
    Full(String),
    #[error("its owner has no account")]
    NoAccount,
    /// Concurrent changes to the catalogue defeated every attempt.
    #[error("the catalogue keeps changing: try again in a moment")]
    Busy,
    /// The store is unavailable.
    #[error(transparent)]
    Store(#[from] PortError),
}

/// Imports cards into a world's catalogue, one at a time.
#[derive(Debug)]
pub struct CardImporter<'a, C: ?Sized> {
    catalogue: &'a C,
    world: &'a World,
    /// The names in the file and the catalogue that an ownerless character must not clash with; `None` if they need
    /// to be loaded (again).
    taken: Option<TakenNames>,
}

impl<'a, C: Catalogue + ?Sized> CardImporter<'a, C> {
    pub fn new(catalogue: &'a C, world: &'a World) -> Self {
        Self {
            catalogue,
            world,
            taken: None,
        }
    }

    /// Imports a card. It never replaces a character unless asked to, even under concurrent imports. If an operator
    /// imports a card whose owner has no account here, the character becomes public.
    pub async fn import(
        &mut self,
        card: &Card,
        options: &ImportOptions,
        now: DateTime<Utc>,
    ) -> Result<ImportedCharacter, CardImportError> {
        match self.import_with_retries(card, options, now).await {
            Err(CardImportError::NoAccount) if options.requester == Requester::Operator => {
                let card = card.for_everybody();
                let imported = self.import_with_retries(&card, options, now).await?;
                Ok(ImportedCharacter {
                    was_owned: true,
                    ..imported
                })
            }
            done => done,
        }
    }

    /// The address that a catalogue character will have with this card. It stays the same, unless the card makes the
    /// character public and another character has that address.
    ///
    /// # Errors
    /// Fails if the name is taken.
    pub async fn address_of(
        &self,
        slug: &Slug,
        address: &Slug,
        card: &Card,
    ) -> Result<Slug, CardImportError> {
        let taken = self.taken_names(card, Some(slug)).await?;
        let choice = SlugChoice::Preferred(address.clone());
        let candidates = candidates(&card.name(), &choice, None);
        let character = self.first_free(&taken, Some(slug), candidates)?;
        Ok(character.address().clone())
    }

    async fn import_with_retries(
        &mut self,
        card: &Card,
        options: &ImportOptions,
        now: DateTime<Utc>,
    ) -> Result<ImportedCharacter, CardImportError> {
        for _ in 0..TRIES_MAX {
            if let Some(imported) = self.try_import(card, options, now).await? {
                return Ok(imported);
            }
            self.taken = None;
        }
        Err(CardImportError::Busy)
    }

    /// Makes one attempt to store the card, as a new character or in place of the one that `options` selects. Returns
    /// `None` if the catalogue changed in the meantime, so that the caller should try again.
    async fn try_import(
        &mut self,
        card: &Card,
        options: &ImportOptions,
        now: DateTime<Utc>,
    ) -> Result<Option<ImportedCharacter>, CardImportError> {
        let is_ownerless = card.parlor_extension().owner.is_none();
        let mut taken = self.names_to_avoid(card, options).await?;

        let mut policy = ReplacePolicy::Nobody;
        let replaced_slug = self.slug_to_replace(&taken, card, options);
        let mut address = None;
        if let Some(slug) = &replaced_slug {
            let kept = match self.replaceable_card(slug, card, options).await {
                Ok(Some(kept)) => kept,
                Ok(None) => return Ok(None),
                Err(refusal) => {
                    // Nothing was stored, so the names stay valid for the next card.
                    self.taken = is_ownerless.then_some(taken);
                    return Err(refusal);
                }
            };
            policy = ReplacePolicy::Version(kept.version);
            address = Some(kept.address);
            // The character that is replaced doesn't clash with its successor.
            taken = self.taken_names(card, replaced_slug.as_ref()).await?;
        }

        // Choose a free name and address, and store the card under them.
        let id = Slug::from(options.id);
        // A new character gets a random slug in a chat world. Elsewhere its address is its slug.
        let slug = replaced_slug.or_else(|| self.world.has_chat().then_some(id));
        let candidates = candidates(&card.name(), &options.slug, address);
        let character = self.first_free(&taken, slug.as_ref(), candidates)?;
        let card = &card.renamed_to(&character.name);
        let slug = character.slug.clone();
        let address = character.address().clone();
        let entry = entry_of(self.world, slug, address, card).map_err(CardImportError::TooLarge)?;

        let put = self
            .catalogue
            .put_character(&entry, policy, Arc::new(options.requester), now)
            .await?;
        let (is_replaced, dropped_versions) = match put {
            PutResult::Added { dropped } => (false, dropped),
            PutResult::Replaced { dropped } => (true, dropped),
            PutResult::Full(why) => return Err(CardImportError::Full(why)),
            PutResult::NotTheirs => return Err(CardImportError::NotTheirs(entry.address)),
            PutResult::StaleOrNoAccount if policy == ReplacePolicy::Nobody => {
                return Err(CardImportError::NoAccount);
            }
            PutResult::StaleOrNoAccount | PutResult::NameTaken(_) | PutResult::SlugTaken => {
                return Ok(None);
            }
        };

        // Cache the names, including the new one, for the next ownerless card.
        if is_ownerless {
            taken.add(self.world, &character);
            self.taken = Some(taken);
        }
        Ok(Some(ImportedCharacter {
            slug: entry.slug,
            address: entry.address,
            name: entry.name,
            has_replaced: is_replaced,
            was_owned: false,
            dropped_versions,
        }))
    }

    /// The names that the card's character must not get. This empties the cache of names in `self.taken`.
    async fn names_to_avoid(
        &mut self,
        card: &Card,
        options: &ImportOptions,
    ) -> Result<TakenNames, PortError> {
        let parlor_fields = card.parlor_extension();
        let is_plain_addition = options.slug == SlugChoice::FromName
            && options.requester != Requester::Operator
            && is_owner_scoped(self.world, parlor_fields.owner, parlor_fields.visibility);
        match (self.taken.take(), parlor_fields.owner) {
            // The cached names are only valid for an ownerless card.
            (Some(cached), None) => Ok(cached),
            (_, Some(owner)) if is_plain_addition => self.own_addresses(owner, card).await,
            _ => self.taken_names(card, None).await,
        }
    }

    /// The names that this card's character must not clash with, ignoring the catalogue character `without`.
    async fn taken_names(
        &self,
        card: &Card,
        without: Option<&Slug>,
    ) -> Result<TakenNames, PortError> {
        let parlor_fields = card.parlor_extension();
        let is_owner_scoped =
            is_owner_scoped(self.world, parlor_fields.owner, parlor_fields.visibility);
        let mut taken = if is_owner_scoped {
            TakenNames::default()
        } else {
            self.world.taken_names()
        };

        let can_clash = |listed: &CatalogueListing| {
            !self.world.has_chat()
                || listed.blocks_address_for(parlor_fields.owner, is_owner_scoped)
        };
        for listed in self.catalogue.catalogue(&self.world.name).await? {
            if Some(&listed.slug) == without || !can_clash(&listed) {
                continue;
            }
            if self.world.has_chat() && (is_owner_scoped || listed.is_owner_scoped) {
                taken.add_address(listed.slug, listed.address);
            } else {
                let character = self.stub_character(listed.slug, listed.address, &listed.name);
                taken.add(self.world, &character);
            }
        }
        Ok(taken)
    }

    /// Like [`Self::taken_names`] for a new character that is apart, but reads only as many addresses as it takes to
    /// find a free one.
    async fn own_addresses(&self, owner: Uuid, card: &Card) -> Result<TakenNames, PortError> {
        let mut taken = TakenNames::default();
        let mut wanted = candidates(&card.name(), &SlugChoice::FromName, None);
        let mut batch_size = 1;
        loop {
            let batch: Vec<_> = wanted
                .by_ref()
                .take(batch_size)
                .map(|(address, _)| address)
                .collect();
            let found = self
                .catalogue
                .own_addresses(&self.world.name, owner, &batch)
                .await?;
            for (slug, address) in found {
                taken.add_address(slug, address);
            }

            let has_free_address = batch
                .iter()
                .any(|address| taken.slug_at_address(address).is_none());
            if batch.is_empty() || has_free_address {
                return Ok(taken);
            }
            batch_size *= 4;
        }
    }

    /// The character that a card would replace: the one at the given address, or else the one with its name. A character
    /// that is apart may have namesakes, so only its address identifies it, and its owner always adds a new one.
    fn slug_to_replace(
        &self,
        taken: &TakenNames,
        card: &Card,
        options: &ImportOptions,
    ) -> Option<Slug> {
        let parlor_fields = card.parlor_extension();
        match &options.slug {
            SlugChoice::Given(address) => taken.slug_at_address(address),
            _ if !is_owner_scoped(self.world, parlor_fields.owner, parlor_fields.visibility) => {
                taken.owner_of(&card.name())
            }
            _ if options.requester != Requester::Operator => None,
            SlugChoice::Preferred(address) => taken.slug_at_address(address),
            SlugChoice::FromName => taken.slug_at_address(&card.slug()),
        }
        .cloned()
    }

    /// The card of the character with `slug`, if this card may replace it; `None` if it has since been removed.
    async fn replaceable_card(
        &self,
        slug: &Slug,
        card: &Card,
        options: &ImportOptions,
    ) -> Result<Option<KeptCard>, CardImportError> {
        let is_given = matches!(options.slug, SlugChoice::Given(_));
        let world = self.world.name.clone();
        let name = card.name();
        let existing = self.world.character(slug);
        if existing.is_some_and(|character| character.origin == Origin::World) {
            return Err(CardImportError::Objection(if is_given {
                let slug = slug.clone();
                Objection::Slug { world, slug }
            } else {
                Objection::Name { world, name }
            }));
        }

        let kept = self.catalogue.kept_card(&world, slug).await?;
        match kept {
            Some(kept) if !options.may_replace => Err(if is_given {
                CardImportError::SlugTaken(kept.address)
            } else {
                let slug = kept.address;
                CardImportError::NameTaken { name, slug }
            }),
            kept => Ok(kept),
        }
    }

    /// Returns a character with the first free name and address in `candidates`. Without a `slug`, the address is also
    /// the slug.
    fn first_free(
        &self,
        taken: &TakenNames,
        slug: Option<&Slug>,
        candidates: impl Iterator<Item = (Slug, String)>,
    ) -> Result<Character, CardImportError> {
        let mut objection = None;
        for (address, name) in candidates {
            let slug = slug.unwrap_or(&address).clone();
            let character = self.stub_character(slug, address, &name);
            objection = taken.objection(self.world, &character);
            if objection.is_none() {
                return Ok(character);
            }
        }
        Err(objection.map_or(CardImportError::Busy, CardImportError::Objection))
    }

    /// A bare character that has only what the check for name clashes needs.
    fn stub_character(&self, slug: Slug, address: Slug, name: &str) -> Character {
        Character {
            origin: Origin::Catalogue,
            address: self.world.has_chat().then_some(address),
            ..Character::new(slug, name)
        }
    }
}

/// Resolves name clashes: returns the character with its own slug and name if they are free, otherwise with unused
/// ones.
pub fn tell_apart(world: &World, taken: &TakenNames, character: Character) -> Character {
    if taken.objection(world, &character).is_none() {
        return character;
    }
    (1..=NAMESAKES_MAX)
        .map(|number| numbered_name(&character.name, number))
        .flat_map(|name| {
            Slug::candidates(&name).map(move |slug| Character::new(slug, name.clone()))
        })
        .find(|namesake| taken.objection(world, namesake).is_none())
        .unwrap_or(character)
}

/// Candidate addresses and names for a character, best first. A replaced character keeps its address.
fn candidates(
    name: &str,
    choice: &SlugChoice,
    replaced_address: Option<Slug>,
) -> Box<dyn Iterator<Item = (Slug, String)> + Send> {
    let name = name.to_owned();
    let stem = name.clone();
    let numbered = (2..=CATALOGUE_MAX as usize)
        .filter_map(move |number| Slug::candidates(&numbered_name(&stem, number)).next());
    let addresses = Slug::candidates(&name).chain(numbered);
    match (choice, replaced_address) {
        (SlugChoice::Given(address), _) => {
            let address = address.clone();
            let numbers = 1..=NAMESAKES_MAX;
            Box::new(numbers.map(move |number| (address.clone(), numbered_name(&name, number))))
        }
        (_, Some(address)) => Box::new(std::iter::once((address, name))),
        (SlugChoice::Preferred(address), None) => {
            let addresses = std::iter::once(address.clone()).chain(addresses);
            Box::new(addresses.map(move |address| (address, name.clone())))
        }
        (SlugChoice::FromName, None) => {
            Box::new(addresses.map(move |address| (address, name.clone())))
        }
    }
}
