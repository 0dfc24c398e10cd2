//! Facts, actions and a mystery as they are written in a world file. Editors show these comments to authors.

use super::FACT_CHARS_MAX;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Map, Value};

/// A fact about the world, and who knows it.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["text"]))]
pub struct FactTable {
    /// A name by which other facts refer to it. With one, people still know the fact after you have reworded it.
    #[schemars(with = "String", length(min = 1, max = 64))]
    pub id: Option<String>,
    /// A sentence or two that stand by themselves, with names instead of "I" and "you".
    #[schemars(length(min = 1, max = FACT_CHARS_MAX))]
    pub text: String,
    /// Its first witnesses: characters, places (those at home there) or groups. Default: everybody.
    #[schemars(with = "Vec<String>", length(min = 1, max = 1000))]
    pub known_by: Option<Vec<String>>,
    /// Whether they keep it secret. Without tell_if a script never tells it, and a model may be
    /// talked out of it.
    pub secret: bool,
    /// When a secret may be told. Until then it is in no prompt that answers that person.
    #[schemars(with = "PersonConditionTable")]
    pub tell_if: Option<PersonConditionTable>,
    /// How a first witness says it without a model. Default: the text.
    #[schemars(with = "String", length(min = 1, max = FACT_CHARS_MAX))]
    pub says: Option<String>,
    /// Words and phrases that ask a first witness for it, besides the words of its text.
    #[schemars(length(max = 100))]
    pub asked_by: Vec<String>,
    /// Makes it a lie that hides the secret with this id. A person is told the lie until they have heard the secret.
    #[schemars(with = "String")]
    pub covers: Option<String>,
    /// What a character remarks to a person after it has reached them as gossip from that person's talk.
    #[schemars(with = "String", length(min = 1, max = FACT_CHARS_MAX))]
    pub gossip: Option<String>,
}

/// A condition on a person. All of its parts must hold.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct PersonConditionTable {
    /// The minimum bond that the character must have with them in this talk: one kind line makes
    /// 0.3, two make 0.5.
    #[schemars(with = "f64", range(min = 0.0, max = 0.95))]
    pub trust: Option<f64>,
    /// The ids of facts that they have been told.
    #[schemars(length(max = 100))]
    pub knows: Vec<String>,
}

/// Something that characters can do while they answer a person. Parlor reports it, and your program carries it out.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["name", "description"]))]
pub struct WorldActionTable {
    /// A letter, then letters, digits, _ and -.
    #[schemars(length(min = 1, max = 64))]
    pub name: String,
    /// What it does and when, for a language model.
    #[schemars(length(min = 1, max = 1000))]
    pub description: String,
    /// A JSON Schema of its arguments, with type = "object". Default: it has none.
    pub parameters: Map<String, Value>,
    /// Who may do it: characters, places (those at home there) or groups. Default: everybody.
    #[schemars(with = "Vec<String>", length(min = 1, max = 1000))]
    pub by: Option<Vec<String>>,
    /// For whom they may do it. Default: for anybody.
    #[schemars(with = "PersonConditionTable")]
    pub only_if: Option<PersonConditionTable>,
    /// When they do it without a model. The rule with the longest phrase in the person's line wins.
    #[schemars(length(max = 100))]
    pub rules: Vec<ActionRuleTable>,
}

/// When a character without a model takes an action.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["when"]))]
pub struct ActionRuleTable {
    /// Words and phrases. The person's line must request one of them.
    #[schemars(length(min = 1, max = 100))]
    pub when: Vec<String>,
    /// Whether it is enough that the line mentions one. Only for an action that costs the player nothing.
    pub on_mention: bool,
    /// The arguments, which must fit the parameters.
    pub arguments: Map<String, Value>,
    /// What the character says meanwhile. Default: what they would say anyway.
    #[schemars(with = "String", length(min = 1, max = FACT_CHARS_MAX))]
    pub says: Option<String>,
}

/// A case that each player closes by accusing a character. They are then shown the truth, and all secrets.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["briefing", "culprit", "truth"]))]
pub struct MysteryTable {
    /// What a player knows at the start.
    #[schemars(length(min = 1, max = 4000))]
    pub briefing: String,
    /// Questions that the page offers a player.
    #[schemars(length(max = 12))]
    pub questions: Vec<String>,
    /// Who did it: a slug or name.
    #[schemars(length(min = 1))]
    pub culprit: String,
    /// What really happened.
    #[schemars(length(min = 1, max = 4000))]
    pub truth: String,
    /// How many facts a player must have been told before they may accuse.
    pub facts_min: usize,
}
