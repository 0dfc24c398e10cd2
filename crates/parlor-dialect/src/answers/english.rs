//! The ways in which people ask and tell things, read from `english.toml`.

use foldhash::{HashMap, HashSet};
use regex::Regex;
use serde::{Deserialize, Deserializer};
use std::sync::LazyLock;

/// Read when the first person speaks, so that it does not delay a start.
pub(super) static ENGLISH: LazyLock<English> =
    LazyLock::new(|| toml::from_str(include_str!("english.toml")).expect("a test reads it"));

/// What stands for another character's name in the text that patterns see.
pub(super) const SOMEBODY: &str = "SOMEBODY";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct English {
    pub(super) fillers: HashSet<String>,
    pub(super) greetings: HashSet<String>,
    pub(super) openers: HashSet<String>,
    pub(super) not_names: HashSet<String>,
    #[serde(deserialize_with = "one_pattern")]
    pub(super) asks: Regex,
    pub(super) spellings: HashMap<String, String>,
    pub(super) same: HashMap<String, String>,
    pub(super) forms: Vec<ClauseForm>,
}

/// The ways to say one thing.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct ClauseForm {
    /// A shared question, or `and-you`.
    pub(super) means: String,
    /// `None`: as a question or as a statement.
    pub(super) when: Option<ClauseKind>,
    /// What about the person is told or asked for.
    #[serde(default)]
    pub(super) subjects: Vec<String>,
    /// True if what follows the match is often not a name.
    #[serde(default)]
    pub(super) is_unsure: bool,
    #[serde(deserialize_with = "any_pattern")]
    pub(super) patterns: Regex,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum ClauseKind {
    Asked,
    Stated,
}

fn one_pattern<'de, D: Deserializer<'de>>(from: D) -> Result<Regex, D::Error> {
    let pattern = String::deserialize(from)?.replace(r"\b", r"(?-u:\b)");
    Regex::new(&pattern).map_err(serde::de::Error::custom)
}

fn any_pattern<'de, D: Deserializer<'de>>(from: D) -> Result<Regex, D::Error> {
    let any = Vec::<String>::deserialize(from)?.join("|");
    Regex::new(&format!(r"(?-u:\b)(?:{any})(?: |$)")).map_err(serde::de::Error::custom)
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::world::answers::SHARED_QUESTIONS;

    #[test]
    fn every_form_means_a_question_that_a_world_can_answer() {
        for form in &ENGLISH.forms {
            let is_shared = SHARED_QUESTIONS.iter().any(|(name, _)| *name == form.means);
            assert!(is_shared || form.means == "and-you", "{}", form.means);
        }
    }
}
