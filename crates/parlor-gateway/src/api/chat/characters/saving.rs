//! Checks a person's own character against names and quotas, and stores it.

use super::draft::{CharacterDraft, PictureChange, check_fit, stored};
use super::versions::earlier_card;
use super::{FoundCharacter, GalleryCharacter, unknown};
use crate::api::pictures::thumbnail_file;
use crate::auth::{NamedPerson, Person};
use crate::problem::Problem;
use crate::state::AppState;
use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use parlor_accounts::invalid_token;
use parlor_characters::importer::{CardImportError, CardImporter, ImportOptions, SlugChoice};
use parlor_characters::{Requester, entry_of};
use parlor_model::card::{Card, Visibility};
use parlor_model::likeness::NameLook;
use parlor_model::{Character, Slug, World};
use parlor_ports::catalogue::{CatalogueEntry, EarlierCard, PutResult, ReplacePolicy};
use std::sync::Arc;

/// Maximum attempts at an edit that keeps losing to concurrent edits.
const CHANGE_TRIES_MAX: usize = 10;

/// A signed-in person who stores a character of their own.
pub(crate) struct CardAuthor {
    pub(super) person: Person,
    pub(super) app: AppState,
    requester: Requester,
}

impl FromRequestParts<AppState> for CardAuthor {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, app: &AppState) -> Result<Self, Problem> {
        let NamedPerson(person) = NamedPerson::from_request_parts(parts, app).await?;
        let requester = if app.viewer(parts).await.has_no_quota() {
            Requester::OperatingOwner
        } else {
            Requester::Owner(app.limits.characters)
        };
        Ok(Self {
            person,
            app: app.clone(),
            requester,
        })
    }
}

impl CardAuthor {
    /// Stores a new character.
    pub(super) async fn add(
        &self,
        world: &World,
        card: &Arc<Card>,
    ) -> Result<GalleryCharacter, Problem> {
        let app = &self.app;
        check_likeness(world, card, None)?;

        let options = ImportOptions {
            slug: SlugChoice::FromName,
            replace: false,
            requester: self.requester,
            id: (app.ids)(),
        };
        let made = CardImporter::new(&*app.store, world)
            .import(card, &options, app.clock.now())
            .await
            .map_err(refused)?;
        tracing::info!(world.name = %world.name, "somebody made a character");

        self.saved(world, world.newcomer(made.slug, made.address, card))
            .await
    }

    /// Applies the requested changes. Everything else keeps its value from the store, because another server may have just
    /// changed it.
    pub(super) async fn change(
        &self,
        (world, character): FoundCharacter,
        draft: &CharacterDraft,
        picture: &PictureChange,
    ) -> Result<GalleryCharacter, Problem> {
        for _ in 0..CHANGE_TRIES_MAX {
            if let Some(changed) = self
                .try_change(&world, &character.slug, draft, picture)
                .await?
            {
                return self.saved(&world, changed).await;
            }
        }
        Err(Problem::unavailable(
            "other requests keep changing the character: try again in a moment",
        ))
    }

    /// Returns `None` if the character has changed in the meantime.
    async fn try_change(
        &self,
        world: &World,
        who: &Slug,
        draft: &CharacterDraft,
        picture: &PictureChange,
    ) -> Result<Option<Character>, Problem> {
        let store = &*self.app.store;
        let kept = store
            .kept_card(&world.name, who)
            .await?
            .ok_or_else(|| unknown(who.as_str()))?;
        let before = stored(&kept.card)?;
        if before.own().owner != Some(self.person.account.0) {
            return Err(unknown(who.as_str()));
        }
        if draft.version.is_some_and(|version| version != kept.version) {
            let detail = "the character has been saved elsewhere since you opened it: read it again, and repeat your changes";
            return Err(Problem::conflict("changed_meanwhile", detail));
        }

        let base = match draft.restore {
            Some(version) => {
                self.restored(world, who, version, before.own().visibility)
                    .await?
            }
            None => EarlierCard {
                card: kept.card,
                picture: store.kept_picture(&world.name, who).await?,
            },
        };
        let card = draft.applied_to(&base.card)?;
        let picture = match picture {
            PictureChange::Keep => base.picture,
            PictureChange::Remove => None,
            PictureChange::Replace(picture) => Some(picture.bytes().to_vec()),
        };
        check_fit(
            &self.app,
            world,
            &card,
            Some(&Arc::new(stored(&base.card)?)),
        )
        .await?;

        let visibility = card.own().visibility;
        let becomes_public =
            visibility == Visibility::Public && before.own().visibility != visibility;
        let address = if becomes_public || card.name() != before.name() {
            check_likeness(world, &card, Some(who))?;
            CardImporter::new(store, world)
                .address_of(who, &kept.address, &card)
                .await
                .map_err(refused)?
        } else {
            kept.address
        };

        let changed = Character {
            picture: picture.is_some(),
            // Its new version is at least this.
            card_version: kept.version + 1,
            ..world.newcomer(who.clone(), address.clone(), &card)
        };
        let entry = CatalogueEntry {
            picture,
            ..entry_of(world, who.clone(), address, &card).map_err(|why| too_large(&why))?
        };
        let over = ReplacePolicy::Version(kept.version);
        match store
            .put_character(&entry, over, Arc::new(self.requester), self.app.clock.now())
            .await?
        {
            PutResult::Added | PutResult::Replaced => Ok(Some(changed)),
            PutResult::NameTaken(_) | PutResult::NotTheirs => Err(taken()),
            PutResult::Full(why) => Err(full(&why)),
            PutResult::NoAccount | PutResult::SlugTaken => Ok(None),
        }
    }

    /// An earlier version with the present visibility, so that bringing it back never publishes a character.
    async fn restored(
        &self,
        world: &World,
        who: &Slug,
        version: u64,
        visibility: Visibility,
    ) -> Result<EarlierCard, Problem> {
        let earlier = earlier_card(&self.app, world, who, version).await?;
        let card = stored(&earlier.card)?.owned_by(self.person.account.0, visibility);
        Ok(EarlierCard {
            card: card.to_v3_json(),
            ..earlier
        })
    }

    /// Lets a stored character join the cast, and returns it as it is there, where its name may have a number. If the cast
    /// is behind the store, it is returned as it was stored.
    async fn saved(&self, world: &World, stored: Character) -> Result<GalleryCharacter, Problem> {
        let app = &self.app;
        app.director.look_for_newcomers(&world.name).await;

        let current = app.worlds.get(&world.name);
        let world = current.as_deref().unwrap_or(world);
        let character = world
            .character(&stored.slug)
            .filter(|joined| joined.card_version >= stored.card_version)
            .map_or(&stored, Arc::as_ref);
        if character.picture {
            // The next list needs it. If this fails, that list's request makes it.
            thumbnail_file(app, world, character).await.ok();
        }
        GalleryCharacter::seen_by(app, Some(&self.person), world, character).await
    }
}

/// Refuses a public character whose name can pass for that of another than `own`.
fn check_likeness(world: &World, card: &Card, own: Option<&Slug>) -> Result<(), Problem> {
    let look = NameLook::of(&card.name());
    let mut others = world.public_cast().filter(|other| Some(&other.slug) != own);
    let is_public = card.own().visibility == Visibility::Public;
    if is_public && others.any(|other| look.is_like(&NameLook::of(&other.name))) {
        return Err(taken());
    }
    Ok(())
}

fn taken() -> Problem {
    let why = "somebody in this world has this name: keep the character private or unlisted, or choose another name";
    Problem::conflict("name_taken", why)
}

fn full(why: &str) -> Problem {
    if why.starts_with(parlor_characters::SERVER_IS_FULL) && crate::access_log::may_log() {
        tracing::warn!(
            told = why,
            "a person's character was refused for lack of room"
        );
    }
    Problem::conflict("catalogue_full", why)
}

fn too_large(why: &str) -> Problem {
    Problem::conflict(
        "catalogue_full",
        format!("the card can't be stored, because {why}"),
    )
}

/// Explains why a character can't be created, renamed or made public.
fn refused(error: CardImportError) -> Problem {
    match error {
        CardImportError::TooLarge(why) => too_large(&why),
        CardImportError::Full(why) => full(&why),
        // Their token has outlived their account.
        CardImportError::NoAccount => invalid_token(false),
        CardImportError::Busy => Problem::unavailable(error.to_string()),
        CardImportError::Store(error) => error.into(),
        CardImportError::NameTaken { .. }
        | CardImportError::SlugTaken(_)
        | CardImportError::Objection(_)
        | CardImportError::NotTheirs(_) => taken(),
    }
}
