//! Adds, changes and removes characters.

use crate::edit::{incomplete_error, parse_stored_card};
use crate::entry::entry_of;
use crate::importer::{
    CardImportError, CardImporter, ImportOptions, ImportedCharacter, SlugChoice,
};
use crate::publishing::check_likeness;
use crate::{CharacterEdit, CharacterError, Characters, PictureChange, Requester};
use parlor_cards::{Card, Visibility};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::catalogue::{CatalogueEntry, EarlierCard, PutResult, ReplacePolicy};
use parlor_world::{Character, World};
use serde_json::json;
use std::sync::Arc;
use uuid::Uuid;

/// Maximum attempts at an edit that keeps losing to concurrent edits.
const CHANGE_TRIES_MAX: usize = 10;

/// A person who stores a character of their own.
#[derive(Debug, Clone, Copy)]
pub struct CardOwner {
    pub account: Uuid,
    /// Says which quota they have.
    pub requester: Requester,
}

/// A character as it is in the cast, where its name may have a number.
#[derive(Debug, Clone)]
pub struct SavedCharacter {
    pub world: Arc<World>,
    pub character: Arc<Character>,
    /// How many of its owner's earlier versions were deleted to make space.
    pub dropped_versions: usize,
}

impl Characters {
    /// Makes a new character, which is private unless the edit says otherwise. See [`Self::home_for`] for `world`.
    pub async fn create(
        &self,
        owner: CardOwner,
        world: Option<&str>,
        edit: CharacterEdit,
    ) -> Result<SavedCharacter, CharacterError> {
        edit.check()?;
        if !edit.is_complete() {
            return Err(incomplete_error());
        }
        let world = self.home_for(owner, world)?;

        let parlor_fields =
            json!({ "likes": [], "owner": owner.account, "visibility": Visibility::Private });
        let data = json!({ "first_mes": "", "extensions": { "parlor": parlor_fields } });
        let blank = json!({ "spec": "chara_card_v3", "spec_version": "3.0", "data": data });
        let mut card = edit.applied_to(&blank.to_string())?;
        if let PictureChange::Replace(picture) = edit.picture {
            card = Arc::new(Arc::unwrap_or_clone(card).with_picture(Some(Arc::new(picture))));
        }

        self.check_fit(&world, &card, None).await?;
        self.add(owner, world, &card).await
    }

    /// Stores a card as a new character of `world`, and adds that character to its cast.
    pub(crate) async fn add(
        &self,
        owner: CardOwner,
        world: Arc<World>,
        card: &Arc<Card>,
    ) -> Result<SavedCharacter, CharacterError> {
        check_likeness(&world, card, None)?;

        let options = ImportOptions {
            slug: SlugChoice::FromName,
            may_replace: false,
            requester: owner.requester,
            id: (self.ids)(),
        };
        let imported = CardImporter::new(&*self.store, &world)
            .import(card, &options, self.clock.now())
            .await?;
        tracing::info!(world.name = %world.name, "somebody made a character");

        let character = world.newcomer(imported.slug, imported.address, card);
        Ok(self
            .join_cast(world, character, imported.dropped_versions)
            .await)
    }

    /// Imports an operator's card into any world. It replaces a character only if `may_replace` is set.
    pub async fn import(
        &self,
        world: &World,
        card: &Card,
        slug: SlugChoice,
        may_replace: bool,
    ) -> Result<ImportedCharacter, CardImportError> {
        let options = ImportOptions {
            slug,
            may_replace,
            requester: Requester::Operator,
            id: (self.ids)(),
        };
        let mut importer = CardImporter::new(&*self.store, world);
        let imported = importer.import(card, &options, self.clock.now()).await?;
        self.director.look_for_newcomers(&world.name).await;
        Ok(imported)
    }

    /// Applies an edit. Everything else keeps its value from the store, because another server may have just changed it.
    pub async fn change(
        &self,
        owner: CardOwner,
        world: Arc<World>,
        character: &Character,
        mut edit: CharacterEdit,
    ) -> Result<SavedCharacter, CharacterError> {
        edit.check()?;
        // The card may spell the same name differently, and that is not a change.
        let is_same_name = edit
            .name
            .as_ref()
            .is_some_and(|name| name.trim() == character.name);
        if is_same_name && edit.restore.is_none() {
            edit.name = None;
        }

        for _ in 0..CHANGE_TRIES_MAX {
            if let Some((changed, dropped)) = self
                .try_change(owner, &world, &character.slug, &edit)
                .await?
            {
                return Ok(self.join_cast(world, changed, dropped).await);
            }
        }
        let why = "other requests keep changing the character: try again in a moment";
        Err(CharacterError::Busy(why.to_owned()))
    }

    /// Makes one attempt to apply an edit to the stored card. Returns the character, and how many earlier versions were
    /// deleted; `None` if the card has changed in the meantime, so that the caller should try again.
    async fn try_change(
        &self,
        owner: CardOwner,
        world: &World,
        slug: &Slug,
        edit: &CharacterEdit,
    ) -> Result<Option<(Character, usize)>, CharacterError> {
        let record = self.kept_card(world, slug).await?;
        let before = parse_stored_card(&record.card)?;
        if before.parlor_extension().owner != Some(owner.account) {
            return Err(CharacterError::UnknownCharacter(slug.clone()));
        }
        if edit
            .version
            .is_some_and(|version| version != record.version)
        {
            return Err(CharacterError::ChangedMeanwhile);
        }

        // The edit applies to the earlier version that it restores, or else to the stored card.
        let base = match edit.restore {
            Some(version) => {
                self.card_to_restore(owner, world, slug, version, &before)
                    .await?
            }
            None => EarlierCard {
                card: record.card,
                picture: self.store.kept_picture(&world.name, slug).await?,
            },
        };
        let card = edit.applied_to(&base.card)?;
        let picture = match &edit.picture {
            PictureChange::Keep => base.picture,
            PictureChange::Remove => None,
            PictureChange::Replace(picture) => Some(picture.bytes().to_vec()),
        };
        self.check_fit(
            world,
            &card,
            Some(&Arc::new(parse_stored_card(&base.card)?)),
        )
        .await?;

        let address = self
            .address_after(world, (slug, record.address), &before, &card)
            .await?;
        let changed = Character {
            picture: picture.is_some(),
            // Its new version is at least this.
            card_version: record.version + 1,
            ..world.newcomer(slug.clone(), address.clone(), &card)
        };
        let entry = CatalogueEntry {
            picture,
            ..entry_of(world, slug.clone(), address, &card).map_err(CharacterError::TooLarge)?
        };

        // The store accepts the entry only if the card still has the version that was read above.
        let policy = ReplacePolicy::Version(record.version);
        let put = self
            .store
            .put_character(&entry, policy, Arc::new(owner.requester), self.clock.now())
            .await?;
        match put {
            PutResult::Added { dropped } | PutResult::Replaced { dropped } => {
                Ok(Some((changed, dropped)))
            }
            PutResult::NameTaken(_) | PutResult::NotTheirs => Err(CharacterError::NameTaken),
            PutResult::Full(why) => Err(CharacterError::Full(why)),
            PutResult::StaleOrNoAccount | PutResult::SlugTaken => Ok(None),
        }
    }

    /// An earlier version of a character's card, with the visibility of the `present` one, so that bringing a version
    /// back never publishes a character.
    async fn card_to_restore(
        &self,
        owner: CardOwner,
        world: &World,
        slug: &Slug,
        version: u64,
        present: &Card,
    ) -> Result<EarlierCard, CharacterError> {
        let earlier = self.earlier_card(world, slug, version).await?;
        let card = parse_stored_card(&earlier.card)?
            .owned_by(owner.account, present.parlor_extension().visibility);
        Ok(EarlierCard {
            card: card.to_v3_json(),
            ..earlier
        })
    }

    /// Lets a stored character join the cast. If the cast is behind the store, it is returned as it was stored.
    async fn join_cast(
        &self,
        world: Arc<World>,
        stored: Character,
        dropped_versions: usize,
    ) -> SavedCharacter {
        self.director.look_for_newcomers(&world.name).await;

        let world = self.worlds.get(&world.name).unwrap_or(world);
        let character = world
            .character(&stored.slug)
            .filter(|joined| joined.card_version >= stored.card_version)
            .cloned()
            .unwrap_or_else(|| Arc::new(stored));
        if character.picture {
            // Make the thumbnail now, since the next list of characters needs it. If this fails, that request makes it.
            self.thumbnail(&world, &character).await.ok();
        }
        SavedCharacter {
            world,
            character,
            dropped_versions,
        }
    }

    /// Removes a character from the catalogue and the cast; if `owner` is given, only a character of theirs. Returns false
    /// if there was none.
    pub async fn remove(
        &self,
        world: &World,
        slug: &Slug,
        owner: Option<Uuid>,
    ) -> PortResult<bool> {
        let is_removed = self
            .store
            .remove_character(&world.name, slug, owner)
            .await?;
        self.director.look_for_newcomers(&world.name).await;
        Ok(is_removed)
    }
}
