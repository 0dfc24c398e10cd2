//! Reads the present and the earlier versions of a character's card. They come from the store, because the cast may be a
//! moment behind it.

use crate::edit::stored;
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
    pub async fn card(&self, world: &World, who: &Slug) -> Result<Card, CharacterError> {
        stored(&self.kept_card(world, who).await?.card)
    }

    /// The `wanted` earlier version of a card, or else the present one.
    pub async fn versions(
        &self,
        world: &World,
        who: &Slug,
        wanted: Option<u64>,
    ) -> Result<CardVersions, CharacterError> {
        let kept = self.kept_card(world, who).await?;
        let earlier = self.store.earlier_card_versions(&world.name, who).await?;

        let mut json = kept.card;
        let mut has_other_picture = false;
        if let Some(version) = wanted {
            let wanted = self.earlier_card(world, who, version).await?;
            has_other_picture = wanted.picture != self.store.kept_picture(&world.name, who).await?;
            json = wanted.card;
        }

        Ok(CardVersions {
            card: stored(&json)?,
            has_other_picture,
            present: kept.version,
            earlier,
        })
    }

    pub(crate) async fn kept_card(
        &self,
        world: &World,
        who: &Slug,
    ) -> Result<KeptCard, CharacterError> {
        let kept = self.store.kept_card(&world.name, who).await?;
        kept.ok_or_else(|| CharacterError::UnknownCharacter(who.clone()))
    }

    pub(crate) async fn earlier_card(
        &self,
        world: &World,
        who: &Slug,
        version: u64,
    ) -> Result<EarlierCard, CharacterError> {
        let earlier = self.store.earlier_card(&world.name, who, version).await?;
        earlier.ok_or(CharacterError::UnknownVersion)
    }
}
