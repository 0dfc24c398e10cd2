//! The name and the address that a character needs in order to be public.

use crate::importer::CardImporter;
use crate::{CharacterError, Characters};
use parlor_cards::{Card, Visibility};
use parlor_model::Slug;
use parlor_model::text::likeness::NameLook;
use parlor_world::World;

impl Characters {
    /// The address that a character has after a change from the card `before`. It may get another when it is renamed or
    /// becomes public.
    pub(crate) async fn address_after(
        &self,
        world: &World,
        (slug, address): (&Slug, Slug),
        before: &Card,
        card: &Card,
    ) -> Result<Slug, CharacterError> {
        let visibility = card.own().visibility;
        let becomes_public =
            visibility == Visibility::Public && before.own().visibility != visibility;
        if !becomes_public && card.name() == before.name() {
            return Ok(address);
        }

        check_likeness(world, card, Some(slug))?;
        let importer = CardImporter::new(&*self.store, world);
        Ok(importer.address_of(slug, &address, card).await?)
    }
}

/// Refuses a public character whose name can pass for that of another than `own`.
pub(crate) fn check_likeness(
    world: &World,
    card: &Card,
    own: Option<&Slug>,
) -> Result<(), CharacterError> {
    let look = NameLook::of(&card.name());
    let mut others = world.public_cast().filter(|other| Some(&other.slug) != own);
    let is_public = card.own().visibility == Visibility::Public;
    if is_public && others.any(|other| look.is_like(&NameLook::of(&other.name))) {
        return Err(CharacterError::NameTaken);
    }
    Ok(())
}
