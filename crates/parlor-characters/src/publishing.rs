//! The name and the address that a character needs in order to be public, and how an operator takes it off the lists.

use crate::edit::stored;
use crate::entry::is_apart;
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
        let visibility = card.own().visibility;
        let becomes_public =
            visibility == Visibility::Public && before.own().visibility != visibility;
        let stays_apart = is_apart(world, card.own().owner, visibility);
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
    let kept = catalogue
        .kept_card(world, slug)
        .await?
        .ok_or_else(|| CharacterError::UnknownCharacter(slug.clone()))?;
    let card = stored(&kept.card)?;
    let own = card.own();
    let owner = own.owner.ok_or(CharacterError::Ownerless)?;
    if own.visibility != Visibility::Public {
        return Ok(());
    }

    let card = card.owned_by(owner, Visibility::Unlisted).to_v3_json();
    if !catalogue
        .unlist_character(world, slug, kept.version, card)
        .await?
    {
        let why = "the character has just been changed: try again";
        return Err(CharacterError::Busy(why.to_owned()));
    }
    Ok(())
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
