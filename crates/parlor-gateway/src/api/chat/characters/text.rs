//! A card's own text as JSON, for editors.

use crate::described::ToSchema;
use parlor_model::card::{CardText, LoreEntryText};
use serde::{Deserialize, Serialize};

/// The texts of a card as its author wrote them, with macros such as `{{user}}`.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct CardTextShape {
    /// What `{{char}}` stands for; empty if that is the name.
    nickname: String,
    /// Who they are and how they talk.
    description: String,
    /// A short version of the description.
    personality: String,
    /// Where and how a talk takes place.
    scenario: String,
    /// Example dialogues, each after a line `<START>`.
    examples: String,
    /// The card's system prompt.
    instructions: String,
    /// The card's post-history instructions.
    closing_instructions: String,
    /// Notes for the card's users, which no model reads.
    creator_notes: String,
    /// What they say first.
    greeting: String,
    /// The other greetings that a talk can open with.
    alternate_greetings: Vec<String>,
    /// The greetings that are used only in groups.
    group_greetings: Vec<String>,
    /// The entries of the lorebook.
    lore: Vec<LoreEntryShape>,
}

/// An entry of a lorebook.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct LoreEntryShape {
    /// Its title, which no model reads.
    name: String,
    /// The words that bring it up.
    keys: Vec<String>,
    /// What the model is told then.
    content: String,
    /// False if it is never used.
    enabled: bool,
    /// True if it is used without any key.
    constant: bool,
    /// Its other settings. Send them back unchanged, and leave them empty in a new entry.
    settings: String,
}

/// Converts in both directions between a shape and its type, which have these fields in common.
macro_rules! same_fields {
    ($shape:ident, $model:ident: $($field:ident),+; $lore:ident) => {
        same_fields!(@from $model => $shape: $($field),+; $lore);
        same_fields!(@from $shape => $model: $($field),+; $lore);
    };
    (@from $from:ident => $to:ident: $($field:ident),+; $lore:ident) => {
        impl From<$from> for $to {
            fn from(text: $from) -> Self {
                Self {
                    $($field: text.$field,)+
                    $lore: text.$lore.into_iter().map(Into::into).collect(),
                }
            }
        }
    };
}

same_fields! {
    CardTextShape, CardText: nickname, description, personality, scenario, examples, instructions,
        closing_instructions, creator_notes, greeting, alternate_greetings, group_greetings; lore
}

impl From<LoreEntryText> for LoreEntryShape {
    fn from(entry: LoreEntryText) -> Self {
        Self {
            name: entry.name,
            keys: entry.keys,
            content: entry.content,
            enabled: entry.is_enabled,
            constant: entry.is_constant,
            settings: entry.settings,
        }
    }
}

impl From<LoreEntryShape> for LoreEntryText {
    fn from(entry: LoreEntryShape) -> Self {
        Self {
            name: entry.name,
            keys: entry.keys,
            content: entry.content,
            is_enabled: entry.enabled,
            is_constant: entry.constant,
            settings: entry.settings,
        }
    }
}
