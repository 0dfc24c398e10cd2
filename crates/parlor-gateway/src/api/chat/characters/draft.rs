//! A person's own character as they send it.

use super::text::CardTextShape;
use crate::auth::Person;
use crate::described::ToSchema;
use crate::problem::Problem;
use crate::uploads::{EDITED_CARD_LIMIT, UploadPermit, receive_json};
use axum::extract::Request;
use base64::Engine as _;
use parlor_cards::{BASE64, Visibility};
use parlor_characters::{CharacterEdit, CharacterError, PictureChange};
use parlor_world::Style;
use serde::Deserialize;
use serde_json::{Map, Value};

/// The definition of a character. In a change, omitted fields keep their values.
#[derive(Debug, Default, Clone, Deserialize, ToSchema)]
#[serde(deny_unknown_fields, default)]
#[schema(example = json!({"name": "Marla Quince",
    "system_prompt": "A retired lighthouse keeper who answers every question with weather.",
    "greeting": "Wind from the west. Sit down.", "visibility": "private"}))]
// Generated clients know it by this name.
#[schema(as = Wanted)]
pub(crate) struct CharacterDraft {
    /// Display name, at most 60 characters. A character who is renamed keeps their id and their slug.
    #[schema(max_length = 60)]
    name: Option<String>,
    /// Who they are and how they talk, for a language model; at most 20,000 characters.
    system_prompt: Option<String>,
    /// What they say first; at most 20,000 characters.
    greeting: Option<String>,
    /// What they like to talk about; at most 20 of at most 80 characters.
    likes: Option<Vec<String>>,
    /// Who may see and talk with them: `public`, `unlisted` or `private`. Defaults to `private`.
    #[schema(value_type = Option<crate::word_sets::VisibilityName>)]
    visibility: Option<Visibility>,
    /// How a language model writes for them: `roleplay` (with paragraphs and *actions*) or `line` (about one spoken
    /// line). Defaults to `roleplay`.
    #[schema(value_type = Option<crate::word_sets::StyleName>)]
    style: Option<Style>,
    /// More fields of a character card, by their names there: `personality`, `scenario`, `mes_example`,
    /// `system_prompt`, `post_history_instructions`, `alternate_greetings`, `character_book`. Others are ignored.
    #[schema(value_type = Option<HashMap<String, Value>>)]
    card: Option<Map<String, Value>>,
    /// A whole card of version 3, as `POST /api/characters/read-card` gives it. It replaces the character's card, and
    /// the other fields are applied to it. Its name, likes, owner, visibility and dialect are not taken.
    #[schema(value_type = Option<HashMap<String, Value>>)]
    whole_card: Option<Map<String, Value>>,
    /// The card's texts, as `GET /api/characters/id/{id}/text` gives them. They are applied last, and only those that
    /// differ are written.
    text: Option<CardTextShape>,
    /// A PNG, JPEG or WebP file in base64. An empty string removes the picture.
    picture: Option<String>,
    /// In a change: the `version` that was edited. If the character has been saved since, nothing is changed.
    version: Option<u64>,
    /// In a change: an earlier version whose card and picture come back, before the other fields are applied. The
    /// visibility stays as it is.
    restore: Option<u64>,
    /// Slug of the world. Defaults to the first world with chats.
    pub(super) world: Option<String>,
}

impl CharacterDraft {
    /// Receives a draft as an upload, because it may hold a whole lorebook and a picture.
    pub(super) async fn receive(
        request: Request,
        person: &Person,
    ) -> Result<(UploadPermit, Self), Problem> {
        receive_json(request, person, EDITED_CARD_LIMIT).await
    }

    /// Converts the draft to an edit. A missing picture keeps the present one, and an empty one removes it.
    pub(super) fn into_edit(self) -> Result<CharacterEdit, CharacterError> {
        let picture = match self.picture.as_deref() {
            None => PictureChange::Keep,
            Some("") => PictureChange::Remove,
            Some(encoded) => PictureChange::to(
                &BASE64
                    .decode(encoded)
                    .map_err(|_| CharacterError::InvalidPicture("is not in base64".to_owned()))?,
            )?,
        };

        Ok(CharacterEdit {
            name: self.name,
            system_prompt: self.system_prompt,
            greeting: self.greeting,
            likes: self.likes,
            visibility: self.visibility,
            style: self.style,
            card: self.card,
            whole_card: self.whole_card,
            text: self.text.map(Into::into),
            picture,
            version: self.version,
            restore: self.restore,
        })
    }
}
