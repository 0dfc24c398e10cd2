//! The person who stores a character of their own.

use super::GalleryCharacter;
use crate::auth::{NamedPerson, Person};
use crate::problem::Problem;
use crate::state::AppState;
use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use parlor_characters::{CardOwner, Requester, SavedCharacter};

/// A signed-in person, with their quota.
pub(crate) struct CardAuthor {
    pub(super) person: Person,
    pub(super) app: AppState,
    pub(super) owner: CardOwner,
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
        let account = person.account.0;
        Ok(Self {
            person,
            app: app.clone(),
            owner: CardOwner { account, requester },
        })
    }
}

impl CardAuthor {
    pub(super) async fn shape_of(
        &self,
        saved: &SavedCharacter,
    ) -> Result<GalleryCharacter, Problem> {
        let shape = GalleryCharacter::seen_by(
            &self.app,
            Some(&self.person),
            &saved.world,
            &saved.character,
        )
        .await?;
        Ok(GalleryCharacter {
            dropped_versions: Some(saved.dropped_versions).filter(|count| *count > 0),
            ..shape
        })
    }
}
