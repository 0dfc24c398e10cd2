//! A card's own text as JSON, for editors.

use crate::described::ToSchema;
use parlor_cards::{CardText, LoreEntryOptions, LoreEntryText};
use serde::{Deserialize, Serialize};

/// The texts of a card as its author wrote them, with macros such as `{{user}}`.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
#[schema(example = json!({"nickname": "", "description": "A lighthouse keeper.", "personality": "", "scenario": "",
    "examples": "", "instructions": "", "closing_instructions": "", "creator_notes": "", "greeting": "Sit down.",
    "alternate_greetings": [], "group_greetings": [], "tags": ["sea"], "lore": []}))]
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
    /// Words by which its owner finds it. If they are left out, they stay as they are.
    tags: Option<Vec<String>>,
    /// The card's note, which stands among the latest lines. If it is left out, it stays as it is.
    note: Option<String>,
    /// Who made the card. If it is left out, it stays as it is.
    creator: Option<String>,
    /// What visitors and the other characters at a table know of them. If it is left out, it stays as it is.
    about: Option<String>,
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
    /// When and where it is used. If they are left out, they stay as they are.
    options: Option<LoreOptionsShape>,
    /// Its other settings. Send them back unchanged, and leave them empty in a new entry.
    settings: String,
}

/// The settings of a lorebook's entry, in SillyTavern's terms.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct LoreOptionsShape {
    /// Further keys, of which `logic` says how they must occur.
    secondary_keys: Vec<String>,
    /// Which of them must occur: 0 any, 1 not all, 2 none, 3 all.
    logic: u32,
    /// Lower values come earlier in the prompt, and are dropped first.
    order: f64,
    /// 0 and 1 are before and after the description, 2 and 3 at the author's note, 4 at `depth`, 5 and 6 at the
    /// examples, and 7 at an outlet.
    position: u32,
    /// For position 4: how many lines before the end.
    depth: u32,
    /// The chance that it is used when its keys occur, in percent.
    probability: f64,
    /// True if keys must match in upper and lower case.
    case_sensitive: bool,
    /// True if keys don't match inside longer words.
    whole_words: bool,
    /// How many of the latest lines are searched, if not as many as for the whole book.
    scan_depth: Option<u32>,
    /// For how many lines it stays in use.
    sticky: u32,
    /// For how many lines it rests after that.
    cooldown: u32,
    /// How many lines must have been said before it is used.
    delay: u32,
    /// Only one of the entries of a group is used at a time.
    group: String,
    /// True if other entries can't bring it up.
    exclude_recursion: bool,
    /// True if it brings up no other entries.
    prevent_recursion: bool,
}

/// Converts in both directions between a shape and its type, which have these fields in common. The field after `;` is
/// a list whose items are converted too.
macro_rules! same_fields {
    ($shape:ident, $model:ident: $($field:ident),+ $(; $lore:ident)?) => {
        same_fields!(@from $model => $shape: $($field),+ $(; $lore)?);
        same_fields!(@from $shape => $model: $($field),+ $(; $lore)?);
    };
    (@from $from:ident => $to:ident: $($field:ident),+ $(; $lore:ident)?) => {
        impl From<$from> for $to {
            fn from(text: $from) -> Self {
                Self {
                    $($field: text.$field,)+
                    $($lore: text.$lore.into_iter().map(Into::into).collect(),)?
                }
            }
        }
    };
}

same_fields! {
    CardTextShape, CardText: nickname, description, personality, scenario, examples, instructions,
        closing_instructions, creator_notes, greeting, alternate_greetings, group_greetings, tags, note, creator, about; lore
}

same_fields! {
    LoreOptionsShape, LoreEntryOptions: secondary_keys, logic, order, position, depth, probability, case_sensitive,
        whole_words, scan_depth, sticky, cooldown, delay, group, exclude_recursion, prevent_recursion
}

impl From<LoreEntryText> for LoreEntryShape {
    fn from(entry: LoreEntryText) -> Self {
        Self {
            name: entry.name,
            keys: entry.keys,
            content: entry.content,
            enabled: entry.is_enabled,
            constant: entry.is_constant,
            options: entry.options.map(Into::into),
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
            options: entry.options.map(Into::into),
            settings: entry.settings,
        }
    }
}
