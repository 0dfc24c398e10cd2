//! Validates what a person writes about their own character, and applies it to a card.

use crate::CharacterError;
use parlor_cards::{Card, CardError, CardText, Picture, Style, Visibility};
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

/// A new character, or a change to one. What is `None` keeps its value.
#[derive(Debug, Default)]
pub struct CharacterEdit {
    pub name: Option<String>,
    /// The card's description.
    pub system_prompt: Option<String>,
    pub greeting: Option<String>,
    pub likes: Option<Vec<String>>,
    pub visibility: Option<Visibility>,
    pub style: Option<Style>,
    /// More fields of a card, by their names there. Only a few of them are taken.
    pub card: Option<Map<String, Value>>,
    /// A card of version 3 that replaces the present one, before the other fields are applied.
    pub whole_card: Option<Map<String, Value>>,
    /// The card's texts, which are applied last.
    pub text: Option<CardText>,
    pub picture: PictureChange,
    /// The version that was edited. If the character has been saved since, nothing is changed.
    pub version: Option<u64>,
    /// An earlier version that comes back, before the other fields are applied.
    pub restore: Option<u64>,
}

#[derive(Debug, Default)]
pub enum PictureChange {
    #[default]
    Keep,
    Remove,
    Replace(Picture),
}

impl PictureChange {
    /// The change to the picture in this file.
    pub fn to(file: &[u8]) -> Result<Self, CharacterError> {
        Picture::new(file)
            .map(Self::Replace)
            .map_err(CharacterError::InvalidPicture)
    }
}

impl CharacterEdit {
    /// True if it has all that a new character needs.
    pub(crate) fn is_complete(&self) -> bool {
        let has_description =
            self.system_prompt.is_some() || self.whole_card.is_some() || self.text.is_some();
        self.name.is_some() && has_description
    }

    /// The card with this JSON after the requested changes. If there are none, it stays the same byte for byte.
    pub(crate) fn applied_to(&self, json: &str) -> Result<Arc<Card>, CharacterError> {
        let before: Value = serde_json::from_str(json).map_err(|_| CharacterError::Damaged)?;
        let mut after = before.clone();
        self.write_into(&mut after);
        let card = if after == before {
            parse_card(json)?
        } else {
            parse_card(&after.to_string())?
        };

        let Some(text) = &self.text else {
            return Ok(card);
        };
        card.with_text(text).map(Arc::new).map_err(invalid_edit)
    }

    /// Refuses an edit that is too long, or that would leave the character without a name or a description.
    pub(crate) fn check(&self) -> Result<(), CharacterError> {
        let likes = self.likes.as_deref().unwrap_or_default();
        let likes_fit = likes.len() <= LIKES_MAX
            && likes
                .iter()
                .all(|like| like.chars().count() <= LIKE_CHARS_MAX);
        let too_long = |field| Err(CharacterError::TooLong { field });
        if !fits(self.name.as_deref(), NAME_CHARS_MAX) {
            return too_long("name");
        }
        if !fits(self.system_prompt.as_deref(), PROMPT_CHARS_MAX) {
            return too_long("system_prompt");
        }
        if !fits(self.greeting.as_deref(), GREETING_CHARS_MAX) {
            return too_long("greeting");
        }
        if !likes_fit {
            return too_long("likes");
        }

        if let Some(whole) = &self.whole_card
            && !whole.get("data").is_some_and(Value::is_object)
        {
            let detail =
                "'whole_card' has no 'data': send what POST /api/characters/read-card gives";
            return Err(CharacterError::InvalidEdit(detail.to_owned()));
        }

        // A whole card may describe the character in its other fields.
        let lacks_description = is_blank(&self.system_prompt) && self.whole_card.is_none();
        if is_blank(&self.name) || lacks_description {
            return Err(incomplete_error());
        }
        Ok(())
    }

    /// Writes the requested fields into a card's JSON, leaving omitted fields unchanged.
    fn write_into(&self, card: &mut Value) {
        if let Some(whole) = &self.whole_card {
            replace_card(card, whole);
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

        let parlor_fields = &mut data["extensions"]["parlor"];
        if let Some(style) = self.style {
            parlor_fields["style"] = json!(style);
        }
        if let Some(likes) = &self.likes {
            parlor_fields["likes"] = json!(likes);
        }
        if let Some(visibility) = self.visibility {
            parlor_fields["visibility"] = json!(visibility);
        }
    }
}

fn fits(text: Option<&str>, chars_max: usize) -> bool {
    text.is_none_or(|text| text.chars().count() <= chars_max)
}

/// Replaces a card with `whole`. It keeps its name and Parlor's own fields, such as the owner, of which an uploaded
/// card may set only the style, the traits and the catchphrases.
fn replace_card(card: &mut Value, whole: &Map<String, Value>) {
    let before = std::mem::replace(card, Value::Object(whole.clone()));
    let data = &mut card["data"];
    data["name"] = before["data"]["name"].clone();
    if !data["extensions"].is_object() {
        data["extensions"] = json!({});
    }
    let mut parlor_fields = before["data"]["extensions"]["parlor"].clone();
    for key in ["style", "traits", "catchphrases"] {
        if let Some(value) = data["extensions"]["parlor"].get(key) {
            parlor_fields[key] = value.clone();
        }
    }
    data["extensions"]["parlor"] = parlor_fields;
}

/// True for a text that is given, but has only whitespace.
fn is_blank(text: &Option<String>) -> bool {
    text.as_ref().is_some_and(|text| text.trim().is_empty())
}

pub(crate) fn incomplete_error() -> CharacterError {
    CharacterError::InvalidEdit("a character needs a 'name' and a 'system_prompt'".to_owned())
}

/// Reads a card that was checked when it was stored. Its lorebook is not compiled.
pub(crate) fn parse_stored_card(json: &str) -> Result<Card, CharacterError> {
    Card::from_stored(json).map_err(invalid_edit)
}

fn parse_card(json: &str) -> Result<Arc<Card>, CharacterError> {
    parlor_import::card::from_json(json.as_bytes())
        .map(Arc::new)
        .map_err(invalid_edit)
}

#[expect(clippy::needless_pass_by_value, reason = "it is passed to `map_err`")]
fn invalid_edit(error: CardError) -> CharacterError {
    CharacterError::InvalidEdit(error.to_string())
}
