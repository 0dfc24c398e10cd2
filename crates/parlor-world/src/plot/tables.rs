//! Facts, values, actions and a mystery as they are written in a world file. Editors show these comments to authors.

use parlor_model::talks::plot::{FACT_CHARS_MAX, STORY_NUMBER_MAX};
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::{Map, Value};
use std::collections::BTreeMap;

/// A fact about the world, and who knows it.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["text"]))]
pub struct FactTable {
    /// A name by which other facts and your game refer to it.
    #[schemars(with = "String", length(min = 1, max = 64))]
    pub id: Option<String>,
    /// The UUID under which players know the fact, whatever becomes of its id and its text. The editor and drafting write
    /// it. Default: derived from the id, or from the text if there is no id.
    #[schemars(with = "String")]
    pub uid: Option<String>,
    /// The fact, in a sentence or two that can be understood without context. Use names instead of "I" and "you".
    #[schemars(length(min = 1, max = FACT_CHARS_MAX))]
    pub text: String,
    /// Who knows it from the start: characters, groups or places. A place stands for the characters whose home it is.
    /// With an empty list nobody knows it, and only your game can give it to a player. Default: everybody.
    #[schemars(with = "Vec<String>", length(max = 1000))]
    pub known_by: Option<Vec<String>>,
    /// Whether the characters who know it keep it secret. Without tell_if, a scripted character never tells it, but a
    /// language model can be talked into revealing it.
    pub secret: bool,
    /// The condition that a person must meet before they may be told the secret. Until then, the secret is left out of
    /// the prompts for answers to that person.
    #[schemars(with = "PersonConditionTable")]
    pub tell_if: Option<PersonConditionTable>,
    /// The words in which a character in known_by tells it when no language model speaks. Default: the text.
    #[schemars(with = "String", length(min = 1, max = FACT_CHARS_MAX))]
    pub says: Option<String>,
    /// Words and phrases that count as a question about this fact when a person says them to a character in known_by.
    /// The words of the fact's text always count.
    #[schemars(length(max = 100))]
    pub asked_by: Vec<String>,
    /// Makes it a lie that hides the secret with this id. A person is told the lie until they have heard the secret.
    #[schemars(with = "String")]
    pub covers: Option<String>,
    /// A remark that a character makes to a person after learning this fact through gossip about one of that person's
    /// talks.
    #[schemars(with = "String", length(min = 1, max = FACT_CHARS_MAX))]
    pub gossip: Option<String>,
    /// In a mystery: what a suspect answers when a player puts this fact to them and it opens no secret, by the
    /// suspect's slug or name. Anybody who knows the fact can get the reply, so it must not give a secret away.
    pub replies: BTreeMap<String, String>,
    /// In a mystery: a question that gets this fact, and that the page offers as a button while it can be told.
    /// Default: for a fact that none of the mystery's questions reaches, one is derived from asked_by.
    #[schemars(with = "String", length(min = 1, max = 200))]
    pub question: Option<String>,
    /// In a mystery: the ids of facts that a player must know before the question for this fact is offered.
    #[schemars(length(max = 100))]
    pub question_after: Vec<String>,
    /// In a mystery: the suspects who can't have done it, given this fact. `parlor check` proves from these keys that
    /// the case can be solved. A lie clears nobody once it is exposed.
    #[schemars(length(max = 1000))]
    pub clears: Vec<String>,
    /// In a mystery: the suspects to whom this fact points, rightly or not.
    #[schemars(length(max = 1000))]
    pub accuses: Vec<String>,
    /// Whether your game gives it to the player, as when they search a room. `parlor check` then counts it as found,
    /// and by default no character knows it.
    pub found_by_game: bool,
    /// Whether no character knows it until your game switches it on for a player.
    pub starts_off: bool,
}

/// A whole number or a flag, of which each playthrough has its own.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["start"]))]
pub struct ValueTable {
    /// What it is in a new playthrough: a whole number, or true or false for a flag.
    pub start: Value,
    /// The least that a number can be. Default: no bound.
    #[schemars(with = "i64", range(min = -STORY_NUMBER_MAX, max = STORY_NUMBER_MAX))]
    pub min: Option<i64>,
    /// The most that a number can be. Default: no bound.
    #[schemars(with = "i64", range(min = -STORY_NUMBER_MAX, max = STORY_NUMBER_MAX))]
    pub max: Option<i64>,
    /// Whether every change stops at min and max, as healing stops at full health. Otherwise the action is refused. Don't
    /// set it for money, or a player can buy what they can't afford.
    pub stop_at_bounds: bool,
    /// Whose prompts have it: characters, groups or places. Default: everybody.
    #[schemars(with = "Vec<String>", length(max = 1000))]
    pub known_by: Option<Vec<String>>,
    /// Whether it is left out of all that the player is shown. The characters in known_by can still mention it.
    pub hide_from_player: bool,
}

/// A condition on a person. All of its parts must hold.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct PersonConditionTable {
    /// The minimum bond that the character must have with the person in this talk. One kind line is enough for
    /// 0.25, and two are enough for 0.45. Your game can also set it.
    #[schemars(with = "f64", range(min = 0.0, max = 0.95))]
    pub trust: Option<f64>,
    /// The ids of facts that the person must already have been told, or been given by your game.
    #[schemars(length(max = 100))]
    pub knows: Vec<String>,
    /// For a secret in a mystery: the ids of two facts that contradict each other. The player must put both notes to the
    /// suspect in one line.
    #[schemars(with = "Vec<String>", length(min = 2, max = 2))]
    pub contradiction: Option<Vec<String>>,
    /// What the person's values must be: true or false for a flag, and a min, a max or both for a number, as in
    /// { has_room = true, coins = { min = 5 } }.
    pub values: Map<String, Value>,
}

/// Something that characters can do while they answer a person. Parlor reports it, and your program carries it out.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["name", "description"]))]
pub struct WorldActionTable {
    /// The action's name: a letter, followed by letters, digits, _ and -.
    #[schemars(length(min = 1, max = 64))]
    pub name: String,
    /// Tells a language model what the action does and when to take it.
    #[schemars(length(min = 1, max = 1000))]
    pub description: String,
    /// A JSON Schema of its arguments, with type = "object". Default: it has none.
    pub parameters: Map<String, Value>,
    /// Who may take the action: characters, groups or places. A place stands for the characters whose home it is.
    /// Default: everybody.
    #[schemars(with = "Vec<String>", length(min = 1, max = 1000))]
    pub by: Option<Vec<String>>,
    /// The condition that a person must meet before a character may take the action for them. Default: none.
    #[schemars(with = "PersonConditionTable")]
    pub only_if: Option<PersonConditionTable>,
    /// What the action does to the player's values, as in { coins = -8, has_room = true }. A number is added, and a flag is
    /// set. { argument = "count", times = -5 } adds an integer argument, multiplied by a constant. The action isn't offered
    /// while that would break a bound.
    pub change: Map<String, Value>,
    /// Whether this action's change stops at the bounds of the values, as a fine takes all that a player has.
    pub stop_at_bounds: bool,
    /// When a character takes the action if no language model speaks. The rule with the longest phrase in the person's
    /// line wins.
    #[schemars(length(max = 100))]
    pub rules: Vec<ActionRuleTable>,
}

/// When a character without a model takes an action.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["when"]))]
pub struct ActionRuleTable {
    /// Words and phrases that trigger the action. The person's line must ask for one of them, and not just mention it.
    #[schemars(length(min = 1, max = 100))]
    pub when: Vec<String>,
    /// Whether a mere mention of a phrase in `when` triggers the action. Use this only for an action that costs the
    /// player nothing.
    pub on_mention: bool,
    /// Whether the rule is for events that your game asks the character to react to, and not for a person's lines. It
    /// then applies if the event mentions a phrase in `when`.
    pub on_event: bool,
    /// The action's arguments, which must match the schema in `parameters`.
    pub arguments: Map<String, Value>,
    /// What the character says while taking the action. Default: their usual answer to a line, and no words after an
    /// event.
    #[schemars(with = "String", length(min = 1, max = FACT_CHARS_MAX))]
    pub says: Option<String>,
    /// What the character says instead while a bound or only_if forbids the action. Default: their usual answer.
    #[schemars(with = "String", length(min = 1, max = FACT_CHARS_MAX))]
    pub refuses: Option<String>,
}

/// A case that each player closes by accusing a character. They are then shown the truth, and all secrets.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["briefing", "culprit", "truth"]))]
pub struct MysteryTable {
    /// What a player knows at the start.
    #[schemars(length(min = 1, max = 4000))]
    pub briefing: String,
    /// Questions that the page offers a player, for as long as they get something new from a suspect.
    #[schemars(length(max = 12))]
    pub questions: Vec<String>,
    /// Who did it: a slug or name.
    #[schemars(length(min = 1))]
    pub culprit: String,
    /// The characters or groups who can be questioned but not accused, such as the detective's assistant.
    #[schemars(length(max = 1000))]
    pub not_suspects: Vec<String>,
    /// What really happened.
    #[schemars(length(min = 1, max = 4000))]
    pub truth: String,
    /// What the culprit says when the case is closed.
    #[schemars(length(min = 1, max = 1000))]
    pub last_words: Option<String>,
    /// How many facts a player must have been told before they may accuse.
    pub facts_min: usize,
    /// The questions that an accusation must answer, each with a note. The case is solved only if all answers hold.
    /// Default: naming the culprit is enough.
    #[schemars(length(max = 6))]
    pub evidence: Vec<EvidenceTable>,
    /// Set this if you want to play the mystery yourself: `parlor check` then doesn't print the solution, and the
    /// editor asks before it shows the file.
    pub hide_solution: bool,
}

/// A question that an accusation must answer with a note.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["question", "notes"]))]
pub struct EvidenceTable {
    /// Such as "Which note shows their motive?". Players can read it from the start, so it must fit any suspect.
    #[schemars(length(min = 1, max = 200))]
    pub question: String,
    /// The ids of the facts that answer it. Any one of them is enough.
    #[schemars(length(min = 1, max = 100))]
    pub notes: Vec<String>,
}
