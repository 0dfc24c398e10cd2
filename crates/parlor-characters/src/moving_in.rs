//! Adds the cards of another program's folder, which may be imported again after they have been edited here.

use crate::cards::private_copy;
use crate::{AddedCharacter, CardOwner, CharacterEdit, CharacterError, Characters, SavedCharacter};
use parlor_cards::{Card, Lorebook};
use parlor_model::Slug;
use parlor_model::talks::session::character_id;
use parlor_ports::imports::ImportDigest;
use serde_json::{Map, Value};
use uuid::Uuid;

impl Characters {
    /// Like [`Self::add_card`], but also recognises a card whose character has been changed since this method added it.
    /// `lorebook` is the one that the card names, and replaces any that it holds.
    pub async fn add_card_once(
        &self,
        owner: CardOwner,
        card: Card,
        lorebook: Option<Lorebook>,
    ) -> Result<AddedCharacter, CharacterError> {
        let picture = card.picture().map(|picture| picture.bytes());
        let digest = card
            .essence()
            .iter()
            .fold(ImportDigest::of("card"), ImportDigest::and)
            .and(picture.unwrap_or_default());
        if let Some(id) = self.imports.imported_as(owner.account, digest).await?
            && let Some(saved) = self.own_character(owner.account, id).await
        {
            return Ok(AddedCharacter::existing(saved));
        }

        let added = match lorebook {
            Some(book) => self.add_with_lorebook(owner, card, book).await?,
            None => self.add_card(owner, None, card).await?,
        };
        // If the server is killed before this, the next import finds the character by its content.
        let id = character_id(&added.saved.world.name, &added.saved.character.slug);
        self.imports
            .record_import(owner.account, digest, id)
            .await?;
        Ok(added)
    }

    async fn own_character(&self, owner: Uuid, id: Uuid) -> Option<SavedCharacter> {
        self.refresh_casts().await;
        let slug = Slug::from(id);
        self.worlds
            .with_placeholders()
            .into_iter()
            .find_map(|world| {
                let character = world.character(&slug)?.clone();
                let is_at_home = character.owner == Some(owner) && !world.is_guest(&character);
                is_at_home.then_some(SavedCharacter {
                    world,
                    character,
                    dropped_versions: 0,
                })
            })
    }

    /// Adds a card with `book` as its only lorebook. If the owner has that card already, it gets the book only if the
    /// card has none of its own.
    async fn add_with_lorebook(
        &self,
        owner: CardOwner,
        card: Card,
        book: Lorebook,
    ) -> Result<AddedCharacter, CharacterError> {
        let (plain, with_book) = tokio::task::spawn_blocking(move || {
            (
                private_copy(card.clone(), owner.account),
                card.with_only_lorebook(&book),
            )
        })
        .await
        .map_err(|_| CharacterError::Damaged)?;
        let plain = plain?;
        let with_book = with_book.map_err(CharacterError::InvalidCard)?;

        // The card may have been added by itself before. Then only its lorebook can be missing.
        self.refresh_casts().await;
        let home = self.home_for(owner, None)?;
        match self.find_twin(&home, owner.account, &plain).await? {
            None => self.add_card(owner, None, with_book).await,
            Some(twin) if plain.has_book() => Ok(AddedCharacter::existing(twin)),
            Some(twin) => {
                let edit = lorebook_edit(&with_book)?;
                let changed = self
                    .change(owner, twin.world, &twin.character, edit)
                    .await?;
                Ok(AddedCharacter::existing(changed))
            }
        }
    }
}

/// An edit that gives a character the lorebook of this card.
fn lorebook_edit(card: &Card) -> Result<CharacterEdit, CharacterError> {
    let mut json: Value =
        serde_json::from_str(&card.to_v3_json()).map_err(|_| CharacterError::Damaged)?;
    let book = json["data"]["character_book"].take();
    Ok(CharacterEdit {
        card: Some(Map::from_iter([("character_book".to_owned(), book)])),
        ..CharacterEdit::default()
    })
}

impl AddedCharacter {
    fn existing(saved: SavedCharacter) -> Self {
        Self {
            saved,
            is_new: false,
            warnings: Vec::new(),
        }
    }
}
