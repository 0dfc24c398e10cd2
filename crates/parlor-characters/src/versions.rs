//! Reads the present and the earlier versions of a character's card. They come from the store, because the cast may be a
//! moment behind it.

use crate::edit::parse_stored_card;
use crate::{CharacterError, Characters};
use chrono::{DateTime, Utc};
use parlor_cards::Card;
use parlor_model::Slug;
use parlor_ports::catalogue::{EarlierCard, KeptCard};
use parlor_world::World;

/// One version of a card, and the versions that there are.
#[derive(Debug)]
pub struct CardVersions {
    pub card: Card,
    /// True if `card` is an earlier version whose picture differs from the present one.
    pub has_other_picture: bool,
    pub present: u64,
    /// The versions that can be brought back, newest first, each with the time at which it was saved.
    pub earlier: Vec<(u64, DateTime<Utc>)>,
}

impl Characters {
    /// The present card, without its picture.
    pub async fn card(&self, world: &World, slug: &Slug) -> Result<Card, CharacterError> {
        parse_stored_card(&self.kept_card(world, slug).await?.card)
    }

    /// The `wanted` earlier version of a card, or else the present one.
    pub async fn versions(
        &self,
        world: &World,
        slug: &Slug,
        wanted: Option<u64>,
    ) -> Result<CardVersions, CharacterError> {
        let record = self.kept_card(world, slug).await?;
        let earlier = self.store.earlier_card_versions(&world.name, slug).await?;

        let mut json = record.card;
        let mut has_other_picture = false;
        if let Some(version) = wanted {
            let wanted = self.earlier_card(world, slug, version).await?;
            has_other_picture =
                wanted.picture != self.store.kept_picture(&world.name, slug).await?;
            json = wanted.card;
        }

        Ok(CardVersions {
            card: parse_stored_card(&json)?,
            has_other_picture,
            present: record.version,
            earlier,
        })
    }

    pub(crate) async fn kept_card(
        &self,
        world: &World,
        slug: &Slug,
    ) -> Result<KeptCard, CharacterError> {
        let kept = self.store.kept_card(&world.name, slug).await?;
        kept.ok_or_else(|| CharacterError::UnknownCharacter(slug.clone()))
    }

    pub(crate) async fn earlier_card(
        &self,
        world: &World,
        slug: &Slug,
        version: u64,
    ) -> Result<EarlierCard, CharacterError> {
        let earlier = self.store.earlier_card(&world.name, slug, version).await?;
        earlier.ok_or(CharacterError::UnknownVersion)
    }
}
