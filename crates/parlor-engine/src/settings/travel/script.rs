//! The incidents and storylines that a world file writes for its travellers, and the placeholders in their lines.

use parlor_world::{Character, Place};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// For each role, the slugs of the characters and the names of the groups that can play it.
pub type SceneRoles = BTreeMap<String, Vec<String>>;

/// Things that can happen to the same kind of characters at the same places, each in a single scene.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(extend("required" = ["who", "lines"]))]
pub struct IncidentTable {
    /// The slugs of the places where it can happen. Default: everywhere.
    #[schemars(length(max = 1000))]
    pub at: Vec<String>,
    /// One to four roles, each with the groups and the slugs of characters that can play it:
    /// `{ cook = ["adult"], pet = ["fang"] }`. Every role needs a different character who is at the place, and one of
    /// them must be leaving.
    pub who: SceneRoles,
    /// The scenes, each one sentence of at most 20 words. `{cook}` is the name of the character in that role, `{here}`
    /// is the place, and `{to}` is the next stop.
    #[schemars(length(min = 1, max = 1000))]
    pub lines: Vec<String>,
}

/// A story in several parts, one for each move. Its characters travel together until it ends.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(extend("required" = ["title", "who", "scenes"]))]
pub struct StorylineTable {
    /// The heading that is shown with each part, which no other storyline has. It can name roles, sides and the thing:
    /// "{owner} and the lost {thing}".
    #[schemars(length(min = 1, max = 120))]
    pub title: String,
    /// The chance that it begins when its characters are at a place where it can. A group that has told it lately
    /// has a quarter of that chance, and needs an opening line that it has not used.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub chance: f64,
    /// One to four roles, each with the groups and the slugs of characters that can play it.
    pub who: SceneRoles,
    /// One of these is drawn when the storyline begins, and is `{thing}` in all its parts.
    #[schemars(length(max = 1000))]
    pub things: Vec<String>,
    /// For a contest between two roles: the groups that can be its sides, spelled as they are to be shown. The two
    /// characters come from different ones, and `{role.side}` names a character's side. Default: each character is a
    /// side.
    #[schemars(length(max = 100))]
    pub sides: Vec<String>,
    /// What can happen in each part.
    #[schemars(length(min = 1, max = 1000))]
    pub scenes: Vec<PartTable>,
}

impl Default for StorylineTable {
    fn default() -> Self {
        Self {
            title: String::new(),
            chance: 0.2,
            who: SceneRoles::new(),
            things: Vec::new(),
            sides: Vec::new(),
            scenes: Vec::new(),
        }
    }
}

/// Scenes for one part of a storyline. Tables with the same part are alternatives.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, default)]
#[schemars(extend("required" = ["part", "lines"]))]
pub struct PartTable {
    /// The number of the part, counted from 1. The highest one ends the storyline.
    #[schemars(range(min = 1, max = 100))]
    pub part: u32,
    /// The slugs of the places where it can happen. The characters go to one of them after the part before. Default:
    /// everywhere.
    #[schemars(length(max = 1000))]
    pub at: Vec<String>,
    /// In a storyline with two roles: the points that one of them, chosen by the dice, wins in this scene. That one is
    /// `{scorer}`, and the other is `{rival}`.
    #[schemars(range(min = 0, max = 1_000_000))]
    pub points: u32,
    /// The scenes, with the placeholders of incidents. With two roles, `{score}` gives both sides and their points,
    /// and `{winner}` and `{loser}` say who is ahead and who is behind; a line that uses them is not told in a tie.
    #[schemars(length(min = 1, max = 1000))]
    pub lines: Vec<String>,
}

impl StorylineTable {
    /// The number of its last part.
    pub(crate) fn parts(&self) -> u32 {
        self.scenes
            .iter()
            .map(|scene| scene.part)
            .max()
            .unwrap_or(0)
    }

    /// The first of its sides to which a character belongs.
    pub(crate) fn side_of(&self, character: &Character) -> Option<&str> {
        self.sides
            .iter()
            .map(String::as_str)
            .find(|side| is_in_group(character, side))
    }
}

/// True if one of `words` is the character's slug or one of its groups.
pub(crate) fn can_play(character: &Character, words: &[String]) -> bool {
    words
        .iter()
        .any(|word| character.slug.as_str() == word || is_in_group(character, word))
}

pub(crate) fn is_in_group(character: &Character, group: &str) -> bool {
    // A character's groups are in lower case. This runs often, so it allocates only for names that are not ASCII.
    if group.is_ascii() {
        character
            .groups
            .iter()
            .any(|own_group| own_group.eq_ignore_ascii_case(group))
    } else {
        character.groups.contains(&group.to_lowercase())
    }
}

/// True if a table with this `at` can be used at the place.
pub(crate) fn happens_at(at: &[String], place: &Place) -> bool {
    at.is_empty() || at.iter().any(|slug| slug == place.slug.as_str())
}

/// Replaces each `{placeholder}` of a line by its value. Fails with the first one that has none, or with the rest of
/// the line if a brace is not closed.
pub(crate) fn fill_line<V: AsRef<str>>(
    line: &str,
    value_of: impl Fn(&str) -> Option<V>,
) -> Result<String, &str> {
    let mut text = String::with_capacity(line.len());
    let mut rest = line;
    while let Some((before, after_brace)) = rest.split_once('{') {
        let (name, after) = after_brace.split_once('}').ok_or(after_brace)?;
        text.push_str(before);
        text.push_str(value_of(name).ok_or(name)?.as_ref());
        rest = after;
    }
    text.push_str(rest);
    Ok(text)
}
