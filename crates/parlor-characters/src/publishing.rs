//! The name and the address that a character needs in order to be public, and how an operator takes it off the lists.

use crate::edit::parse_stored_card;
use crate::entry::is_owner_scoped;
use crate::importer::CardImporter;
use crate::{CharacterError, Characters};
use parlor_cards::{Card, Visibility};
use parlor_model::Slug;
use parlor_model::text::likeness::NameLook;
use parlor_ports::catalogue::Catalogue;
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
        let visibility = card.parlor_extension().visibility;
        let becomes_public =
            visibility == Visibility::Public && before.parlor_extension().visibility != visibility;
        let stays_apart = is_owner_scoped(world, card.parlor_extension().owner, visibility);
        if stays_apart || (!becomes_public && card.name() == before.name()) {
            return Ok(address);
        }

        check_likeness(world, card, Some(slug))?;
        let importer = CardImporter::new(&*self.store, world);
        Ok(importer.address_of(slug, &address, card).await?)
    }

    /// See [`unlist`].
    pub async fn unlist(&self, world: &World, slug: &Slug) -> Result<(), CharacterError> {
        unlist(&*self.store, &world.name, slug).await?;
        self.director.look_for_newcomers(&world.name).await;
        Ok(())
    }
}

/// Makes a person's public character unlisted. Its owner keeps it, and so do those who have its link. A character that is
/// not public stays as it is.
pub async fn unlist<C: Catalogue + ?Sized>(
    catalogue: &C,
    world: &Slug,
    slug: &Slug,
) -> Result<(), CharacterError> {
    let record = catalogue
        .kept_card(world, slug)
        .await?
        .ok_or_else(|| CharacterError::UnknownCharacter(slug.clone()))?;
    let card = parse_stored_card(&record.card)?;
    let parlor_fields = card.parlor_extension();
    let owner = parlor_fields.owner.ok_or(CharacterError::Ownerless)?;
    if parlor_fields.visibility != Visibility::Public {
        return Ok(());
    }

    let card = card.owned_by(owner, Visibility::Unlisted).to_v3_json();
    let is_unlisted = catalogue
        .unlist_character(world, slug, record.version, card)
        .await?;
    if !is_unlisted {
        let why = "the character has just been changed: try again";
        return Err(CharacterError::Busy(why.to_owned()));
    }
    Ok(())
}

/// Refuses a public character whose name can pass for that of another public one. `own_slug` is the character's own
/// slug, if it exists already.
pub(crate) fn check_likeness(
    world: &World,
    card: &Card,
    own_slug: Option<&Slug>,
) -> Result<(), CharacterError> {
    let look = NameLook::of(&card.name());
    let mut others = world
        .public_cast()
        .filter(|other| Some(&other.slug) != own_slug);
    let is_public = card.parlor_extension().visibility == Visibility::Public;
    if is_public && others.any(|other| look.is_like(&NameLook::of(&other.name))) {
        return Err(CharacterError::NameTaken);
    }
    Ok(())
}
