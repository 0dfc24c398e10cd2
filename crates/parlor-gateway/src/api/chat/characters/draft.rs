//! Validates a person's draft of their own character and turns it into a card.

use super::text::CardTextShape;
use crate::auth::Person;
use crate::described::ToSchema;
use crate::problem::Problem;
use crate::state::AppState;
use crate::uploads::{EDITED_CARD_LIMIT, UploadTurn, receive_json};
use axum::extract::Request;
use base64::Engine as _;
use parlor_model::World;
use parlor_model::card::{BASE64, Card, CardError, Picture, Visibility};
use parlor_model::world::Style;
use parlor_services::dialect::PersonaOverflow;
use serde::Deserialize;
use serde_json::{Map, Value, json};
use std::sync::Arc;

const NAME_CHARS_MAX: usize = 60;
const PROMPT_CHARS_MAX: usize = 20_000;
const GREETING_CHARS_MAX: usize = 20_000;
const LIKES_MAX: usize = 20;
const LIKE_CHARS_MAX: usize = 80;

/// The fields copied from an uploaded card. None of them can set the character's owner or its model.
const CARD_FIELDS: [&str; 7] = [
    "personality",
    "scenario",
    "mes_example",
    "system_prompt",
    "post_history_instructions",
    "alternate_greetings",
    "character_book",
];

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
    pub(super) name: Option<String>,
    /// Who they are and how they talk, for a language model; at most 20,000 characters.
    system_prompt: Option<String>,
    /// What they say first; at most 20,000 characters.
    greeting: Option<String>,
    /// What they like to talk about; at most 20 of at most 80 characters.
    likes: Option<Vec<String>>,
    /// Who may see and talk with them: `public`, `unlisted` or `private`. Defaults to `private`.
    #[schema(value_type = Option<String>, example = "private")]
    visibility: Option<Visibility>,
    /// How a language model writes for them: `roleplay` (with paragraphs and *actions*) or `line` (about one spoken
    /// line). Defaults to `roleplay`.
    #[schema(value_type = Option<String>, example = "roleplay")]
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
    pub(super) version: Option<u64>,
    /// In a change: an earlier version whose card and picture come back, before the other fields are applied. The
    /// visibility stays as it is.
    pub(super) restore: Option<u64>,
    /// Slug of the world. Defaults to the first world with chats.
    pub(super) world: Option<String>,
}

pub(super) enum PictureChange {
    Keep,
    Remove,
    Replace(Picture),
}

impl PictureChange {
    pub(super) fn to(file: &[u8]) -> Result<Self, Problem> {
        Picture::new(file)
            .map(Self::Replace)
            .map_err(|why| invalid_picture(&why))
    }
}

fn invalid_picture(why: &str) -> Problem {
    Problem::refused("invalid_picture", format!("the picture {why}"))
}

impl CharacterDraft {
    /// Receives a draft as an upload, because it may hold a whole lorebook and a picture.
    pub(super) async fn receive(
        request: Request,
        person: &Person,
    ) -> Result<(UploadTurn, Self), Problem> {
        let (turn, draft): (_, Self) = receive_json(request, person, EDITED_CARD_LIMIT).await?;
        draft.check()?;
        Ok((turn, draft))
    }

    pub(super) fn take_picture(&mut self) -> Result<PictureChange, Problem> {
        match self.picture.take().as_deref() {
            None => Ok(PictureChange::Keep),
            Some("") => Ok(PictureChange::Remove),
            Some(encoded) => PictureChange::to(
                &BASE64
                    .decode(encoded)
                    .map_err(|_| invalid_picture("is not in base64"))?,
            ),
        }
    }

    /// True if it has all that a new character needs.
    pub(super) fn is_complete(&self) -> bool {
        let says_who =
            self.system_prompt.is_some() || self.whole_card.is_some() || self.text.is_some();
        self.name.is_some() && says_who
    }

    /// The card with this JSON after the requested changes. If there are none, it stays the same byte for byte.
    pub(super) fn applied_to(&self, json: &str) -> Result<Arc<Card>, Problem> {
        let before: Value = serde_json::from_str(json).map_err(|_| Problem::internal())?;
        let mut after = before.clone();
        self.write(&mut after);
        let card = if after == before {
            read(json)?
        } else {
            read(&after.to_string())?
        };

        let Some(text) = self.text.clone() else {
            return Ok(card);
        };
        card.with_text(&text.into()).map(Arc::new).map_err(invalid)
    }

    fn check(&self) -> Result<(), Problem> {
        let fits = |text: &Option<String>, max: usize| {
            text.as_ref().is_none_or(|text| text.chars().count() <= max)
        };
        let likes = self.likes.as_deref().unwrap_or_default();
        let like_fits = |like: &String| like.chars().count() <= LIKE_CHARS_MAX;
        let likes_fit = likes.len() <= LIKES_MAX && likes.iter().all(like_fits);
        for (field, is_short_enough) in [
            ("name", fits(&self.name, NAME_CHARS_MAX)),
            ("system_prompt", fits(&self.system_prompt, PROMPT_CHARS_MAX)),
            ("greeting", fits(&self.greeting, GREETING_CHARS_MAX)),
            ("likes", likes_fit),
        ] {
            if !is_short_enough {
                let detail = format!("'{field}' is too long");
                return Err(Problem::refused("too_long", detail).with("field", field));
            }
        }
        if let Some(whole) = &self.whole_card
            && !whole.get("data").is_some_and(Value::is_object)
        {
            let detail =
                "'whole_card' has no 'data': send what POST /api/characters/read-card gives";
            return Err(Problem::refused("invalid_character", detail));
        }
        // A card may say who they are in its other fields.
        if is_blank(&self.name) || is_blank(&self.system_prompt) && self.whole_card.is_none() {
            return Err(nameless());
        }
        Ok(())
    }

    /// Writes the requested fields into a card's JSON, leaving omitted fields unchanged.
    fn write(&self, card: &mut Value) {
        if let Some(whole) = &self.whole_card {
            replace(card, whole);
        }
        let data = &mut card["data"];
        let texts = [
            ("name", &self.name),
            ("description", &self.system_prompt),
            ("first_mes", &self.greeting),
        ];
        for (key, text) in texts {
            if let Some(text) = text {
                data[key] = json!(text);
            }
        }
        for key in CARD_FIELDS {
            if let Some(value) = self.card.as_ref().and_then(|card| card.get(key)) {
                data[key] = value.clone();
            }
        }
        let own = &mut data["extensions"]["parlor"];
        if let Some(style) = self.style {
            own["style"] = json!(style);
        }
        if let Some(likes) = &self.likes {
            own["likes"] = json!(likes);
        }
        if let Some(visibility) = self.visibility {
            own["visibility"] = json!(visibility);
        }
    }
}

/// Replaces a card, except for what an uploaded one may not decide.
fn replace(card: &mut Value, whole: &Map<String, Value>) {
    let before = std::mem::replace(card, Value::Object(whole.clone()));
    let data = &mut card["data"];
    data["name"] = before["data"]["name"].clone();
    if !data["extensions"].is_object() {
        data["extensions"] = json!({});
    }
    let mut own = before["data"]["extensions"]["parlor"].clone();
    for key in ["style", "traits", "catchphrases"] {
        if let Some(value) = data["extensions"]["parlor"].get(key) {
            own[key] = value.clone();
        }
    }
    data["extensions"]["parlor"] = own;
}

fn is_blank(text: &Option<String>) -> bool {
    text.as_ref().is_some_and(|text| text.trim().is_empty())
}

pub(super) fn nameless() -> Problem {
    Problem::refused(
        "invalid_character",
        "a character needs a 'name' and a 'system_prompt'",
    )
}

/// Reads a card that was checked when it was stored. Its lorebook is not compiled.
pub(super) fn stored(json: &str) -> Result<Card, Problem> {
    Card::from_stored(json).map_err(invalid)
}

fn read(json: &str) -> Result<Arc<Card>, Problem> {
    parlor_import::card::from_json(json.as_bytes())
        .map(Arc::new)
        .map_err(invalid)
}

#[expect(clippy::needless_pass_by_value, reason = "it is passed to `map_err`")]
fn invalid(error: CardError) -> Problem {
    Problem::refused("invalid_character", error.to_string())
}

/// Says by how much a card would leave no room for a talk in the context of the world's model.
pub(super) async fn overflow_of(
    app: &AppState,
    world: &World,
    card: &Arc<Card>,
) -> Option<PersonaOverflow> {
    let character = Arc::new(world.newcomer(card.slug(), card.slug(), card));
    app.completion
        .persona_overflow(&world.name, character)
        .await
}

/// Refuses a card that has such an overflow, unless it is no longer than the one that it replaces.
pub(super) async fn check_fit(
    app: &AppState,
    world: &World,
    card: &Arc<Card>,
    replaced: Option<&Arc<Card>>,
) -> Result<(), Problem> {
    let Some(PersonaOverflow { tokens, tokens_max }) = overflow_of(app, world, card).await else {
        return Ok(());
    };
    if let Some(replaced) = replaced
        && overflow_of(app, world, replaced)
            .await
            .is_some_and(|before| before.tokens >= tokens)
    {
        return Ok(());
    }

    let detail = format!(
        "the character has about {tokens} tokens, and the model here has room for {tokens_max} beside a talk: \
         shorten their description, or ask whoever runs this server for a larger context size (llm_context_tokens_max)"
    );
    let problem = Problem::refused("too_long", detail).with("field", "system_prompt");
    Err(problem.with("limit", tokens_max))
}
