//! The data that Parlor itself writes into a card, under `extensions.parlor`.

use super::{Card, Members};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

const PARLOR: &str = "parlor";
/// Maximum number of entries read from a list.
const ENTRIES_MAX: usize = 100;
/// The Big Five, as named in cards and world files.
pub const TRAITS: [&str; 5] = [
    "openness",
    "conscientiousness",
    "extraversion",
    "agreeableness",
    "neuroticism",
];

/// How a language model writes a character's lines in chats with people.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Style {
    /// Asked to be brief, in spoken words.
    Line,
    /// As the character's author wants it: paragraphs, *actions*, any length.
    Roleplay,
}

/// Who may see and talk with a character.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Visibility {
    /// Everybody; the character is listed.
    #[default]
    Public,
    /// Anyone who knows the id; the character is listed only for its owner.
    Unlisted,
    /// Only the owner.
    Private,
}

impl Visibility {
    /// Ignores case and surrounding space. An unknown value counts as private, so that a typo never publishes a
    /// character.
    fn read(extension: &Members) -> Self {
        match extension
            .text("visibility")
            .trim()
            .to_ascii_lowercase()
            .as_str()
        {
            // A missing value is the default. A list or an object also reads as empty text, but is invalid.
            "" if !extension.has_items("visibility") => Self::default(),
            "public" => Self::Public,
            "unlisted" => Self::Unlisted,
            _ => Self::Private,
        }
    }
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct ParlorExtension {
    /// Who the character is, for visitors and for the others in a room; may be empty.
    pub about: String,
    /// Big Five traits, each 0..=1.
    pub traits: BTreeMap<String, f64>,
    pub likes: Vec<String>,
    pub catchphrases: Vec<String>,
    /// The dialect that the character spoke in its original world.
    pub dialect: Option<String>,
    /// The account that created the character.
    pub owner: Option<Uuid>,
    pub visibility: Visibility,
}

impl Card {
    /// A copy of the card without its owner and visibility, so that it is public.
    #[must_use]
    pub fn for_everybody(&self) -> Self {
        let mut card = self.clone();
        let extensions = card.data.object("extensions");
        let own = extensions.as_ref().and_then(|all| all.object(PARLOR));
        if let (Some(mut extensions), Some(mut own)) = (extensions, own) {
            own.remove("owner");
            own.remove("visibility");
            extensions.put(PARLOR, &own);
            card.data.put("extensions", &extensions);
        }
        card
    }

    /// The card as a person's own. It loses its dialect, because only the operator chooses one.
    #[must_use]
    pub fn owned_by(mut self, owner: Uuid, visibility: Visibility) -> Self {
        self.edit_parlor_extension(|own| {
            own.remove("dialect");
            own.put("owner", &owner);
            own.put("visibility", &visibility);
        });
        self
    }

    pub(super) fn edit_parlor_extension(&mut self, change: impl FnOnce(&mut Members)) {
        let mut own = self.parlor_members();
        change(&mut own);
        let mut extensions = self.data.object("extensions").unwrap_or_default();
        extensions.put(PARLOR, &own);
        self.data.put("extensions", &extensions);
    }

    /// How its character writes to people: role-play, unless the card says otherwise.
    pub fn style(&self) -> Style {
        self.parlor_members()
            .get("style")
            .unwrap_or(Style::Roleplay)
    }

    fn parlor_members(&self) -> Members {
        let extensions = self.data.object("extensions").unwrap_or_default();
        extensions.object(PARLOR).unwrap_or_default()
    }

    /// The card's Parlor-specific data; missing or invalid values are left out, except for an invalid
    /// visibility, which is private.
    pub fn parlor_extension(&self) -> ParlorExtension {
        let extension = self.parlor_members();
        let mut traits: BTreeMap<String, f64> = extension.get("traits").unwrap_or_default();
        traits.retain(|name, value| TRAITS.contains(&name.as_str()) && (0.0..=1.0).contains(value));
        let dialect = extension.text("dialect");
        ParlorExtension {
            about: extension.text("about"),
            traits,
            likes: extension.texts("likes", ENTRIES_MAX),
            catchphrases: extension.texts("catchphrases", ENTRIES_MAX),
            dialect: (!dialect.is_empty()).then_some(dialect),
            owner: extension.get("owner"),
            visibility: Visibility::read(&extension),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn visibility_of(own: &Value) -> Visibility {
        let card = json!({ "name": "Ada", "extensions": { "parlor": own } });
        let card = Card::from_json(card.to_string().as_bytes()).unwrap();
        card.parlor_extension().visibility
    }

    #[test]
    fn visibility_ignores_case_and_space() {
        for (written, expected) in [
            ("Private", Visibility::Private),
            (" PRIVATE ", Visibility::Private),
            ("Unlisted", Visibility::Unlisted),
            ("PUBLIC", Visibility::Public),
        ] {
            let own = json!({ "visibility": written });
            assert_eq!(visibility_of(&own), expected, "{written}");
        }
    }

    #[test]
    fn an_unknown_visibility_is_private() {
        for written in [json!("privat"), json!(false), json!(["private"])] {
            let own = json!({ "visibility": written });
            assert_eq!(visibility_of(&own), Visibility::Private, "{written}");
        }
    }

    #[test]
    fn a_card_without_a_visibility_is_public() {
        for own in [json!({}), json!({ "visibility": null })] {
            assert_eq!(visibility_of(&own), Visibility::Public, "{own}");
        }
    }
}
