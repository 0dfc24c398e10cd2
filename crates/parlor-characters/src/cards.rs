//! Brings a card's file in as somebody's own character, and writes one back out.

use crate::edit::parse_stored_card;
use crate::{CardOwner, CharacterError, Characters, SavedCharacter};
use parlor_cards::{Card, Picture, Visibility};
use parlor_import::card::CardFile;
use parlor_model::Slug;
use parlor_world::{Character, Llm, World};
use std::sync::Arc;
use uuid::Uuid;

/// The result of adding a card to one's own characters.
#[derive(Debug)]
pub struct AddedCharacter {
    pub saved: SavedCharacter,
    /// False if its owner already had exactly this card.
    pub is_new: bool,
    /// Which parts of the card are not used, and why.
    pub warnings: Vec<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CardExport {
    /// A PNG if the picture is one, a CHARX if there is another picture, and otherwise JSON.
    ByPicture,
    Png,
    Json,
    /// Only the lorebook.
    Lorebook,
}

/// Says which parts of a card are not used if a person adds it in this world.
pub fn card_warnings(world: &World, card: &Card) -> Vec<String> {
    let mut warnings = card.left_out(world.llm.context_tokens_max.unwrap_or(Llm::TALK_TOKENS));
    if card.parlor_extension().dialect.is_some() {
        warnings.push("its dialect is left out: only the operator chooses one".to_owned());
    }
    warnings
}

impl Characters {
    /// Makes a card a private character. Nothing is added if its owner has one with the same texts and picture, so an
    /// import can be repeated. See [`Self::home_for`] for `world`.
    pub async fn add_card(
        &self,
        owner: CardOwner,
        world: Option<&str>,
        card: Card,
    ) -> Result<AddedCharacter, CharacterError> {
        // The cast must have the cards of this person's earlier uploads.
        self.refresh_casts().await;
        let is_world_named = world.is_some();
        let world = self.home_for(owner, world)?;

        let mut warnings = card_warnings(&world, &card);
        let card = tokio::task::spawn_blocking(move || private_copy(card, owner.account))
            .await
            .map_err(|_| CharacterError::Damaged)??;
        if let Some(overflow) = self.overflow_of(&world, &card).await {
            warnings.push(format!(
                "the card has about {} tokens, and the connected model has room for {}, so it reads only a part",
                overflow.tokens, overflow.tokens_max
            ));
        }

        let twin = self
            .find_twin(&world, owner.account, &card)
            .await?
            .filter(|twin| !is_world_named || twin.world.name == world.name);
        let is_new = twin.is_none();
        let saved = match twin {
            Some(twin) => twin,
            None => self.add(owner, world, &card).await?,
        };
        if saved.dropped_versions > 0 {
            warnings.push(format!(
                "to make room, the oldest earlier versions of your cards were deleted: {}",
                saved.dropped_versions
            ));
        }
        Ok(AddedCharacter {
            saved,
            is_new,
            warnings,
        })
    }

    /// The character of the same owner that has the same content and picture. Those of `world` come first.
    pub(crate) async fn find_twin(
        &self,
        world: &World,
        owner: Uuid,
        card: &Card,
    ) -> Result<Option<SavedCharacter>, CharacterError> {
        let mut namesakes = Vec::from_iter(world.owned.namesakes(owner, &card.name()));
        // `false` sorts first.
        namesakes.sort_by_key(|(home, _)| **home != world.name);

        for (home, other) in namesakes {
            if self.is_twin(home, other, card).await?
                && let Some(world) = self.worlds.get(home)
            {
                return Ok(Some(SavedCharacter {
                    world,
                    character: other.clone(),
                    dropped_versions: 0,
                }));
            }
        }
        Ok(None)
    }

    /// True if the character `other` of the world `home` has the same texts and picture as `card`.
    async fn is_twin(
        &self,
        home: &Slug,
        other: &Character,
        card: &Card,
    ) -> Result<bool, CharacterError> {
        // Most namesakes differ in their description, which needs no query.
        let is_described_alike =
            |other_card: &Arc<Card>| other_card.fields().description == card.fields().description;
        if !other.card.as_ref().is_some_and(is_described_alike) {
            return Ok(false);
        }
        let Some(record) = self.store.kept_card(home, &other.slug).await? else {
            return Ok(false);
        };
        if !parse_stored_card(&record.card)?.has_content_of(card) {
            return Ok(false);
        }

        let picture = self.store.kept_picture(home, &other.slug).await?;
        let uploaded = card.picture().map(|picture| picture.bytes());
        // A card that was downloaded as a PNG comes back with its picture converted, so both forms are compared.
        if picture.as_deref() == uploaded {
            return Ok(true);
        }
        let converted = self.converter.png_of(picture).await;
        Ok(converted.is_ok_and(|png| Some(png.bytes()) == uploaded))
    }

    /// A character's address, and its card as a file that names no owner.
    pub async fn export(
        &self,
        world: &World,
        slug: &Slug,
        format: CardExport,
    ) -> Result<(Slug, CardFile), CharacterError> {
        let record = self.kept_card(world, slug).await?;
        let card = parse_stored_card(&record.card)?;
        if format == CardExport::Lorebook {
            let book = card.lorebook().ok_or(CharacterError::NoLorebook)?;
            let file = CardFile {
                ending: "lorebook.json",
                bytes: book.to_json().into_bytes(),
            };
            return Ok((record.address, file));
        }

        let picture = self.store.kept_picture(&world.name, slug).await?;
        let picture = match format {
            CardExport::ByPicture => picture.and_then(|bytes| Picture::stored(&bytes).ok()),
            CardExport::Png => Some(self.converter.png_of(picture).await?),
            CardExport::Json | CardExport::Lorebook => None,
        };
        let file = CardFile::of(&card.for_everybody().with_picture(picture.map(Arc::new)));
        Ok((record.address, file.map_err(|_| CharacterError::Damaged)?))
    }
}

/// The card as it is stored for its new owner. A picture that was embedded in its text is kept beside the text instead.
pub(crate) fn private_copy(card: Card, owner: Uuid) -> Result<Arc<Card>, CharacterError> {
    let picture = card.picture().cloned();
    let members = card
        .owned_by(owner, Visibility::Private)
        .into_v3_without_picture();
    let card = Card::from_members(members).map_err(CharacterError::InvalidCard)?;
    Ok(Arc::new(card.with_picture(picture)))
}
