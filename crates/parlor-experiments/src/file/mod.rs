//! The format of an experiment file: its tables and keys. The doc comments here become the descriptions in the JSON
//! Schema that editors show, so they address authors of experiments.

mod behaviour;
mod questions;
mod words;

pub(super) use behaviour::{Behaviour, OpinionRules, SharingRule};
pub(super) use questions::{
    AccountState, ParticipantsTable, QuestionTable, SurveyTable, ThinkingTable,
};
pub(super) use words::{ReplyReach, WordsTable};

use crate::inputs::network::{ACCOUNTS_MAX, ColumnChoice, RowLayout, WeightChoice};
use parlor_engine::settings::feed::Feed;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// `$id` of the schema.
const SCHEMA_ID: &str = "urn:parlor:experiment.schema.json";

/// The pattern for names in a file. They are used in result file names and in paths in [sweep].
const NAME_PATTERN: &str = "^[a-z0-9]+(-[a-z0-9]+)*$";

/// A crowd of simulated people who read, like, reply and pass on, and what is done to it. Only [experiment]
/// with a name is required; everything else has a default.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(title = "A Parlor experiment")]
#[schemars(extend("$id" = SCHEMA_ID, "required" = ["experiment"]))]
pub(super) struct ExperimentFile {
    /// Its name, its seed, how long it is and how often it is repeated.
    pub(super) experiment: AboutTable,
    /// How many there are, or who they are.
    pub(super) population: PopulationTable,
    /// The kinds of people. Default: one group with no particular interests.
    #[schemars(length(max = 50))]
    pub(super) groups: Vec<GroupTable>,
    /// Who follows whom.
    pub(super) follows: FollowsTable,
    /// How people post, read and react: the settings of [mechanics.feed] of a world.
    pub(super) feed: Feed,
    /// Thresholds, repeated exposure, and opinions that move.
    pub(super) behaviour: Behaviour,
    /// What accounts that follow the rules write, and who reads replies.
    pub(super) words: WordsTable,
    /// The accounts for which a language model decides and writes.
    #[schemars(with = "ThinkingTable")]
    pub(super) thinking: Option<ThinkingTable>,
    /// Accounts that are reserved for people, who take part on a page.
    #[schemars(with = "ParticipantsTable")]
    pub(super) participants: Option<ParticipantsTable>,
    /// Questionnaires that are put to a sample at given times.
    #[schemars(length(max = 50))]
    pub(super) survey: Vec<SurveyTable>,
    /// Posts whose spread through the crowd is tracked.
    #[schemars(length(max = 200))]
    pub(super) posts: Vec<PostTable>,
    /// What is done at given times, or when a condition is met.
    #[schemars(length(max = 200))]
    pub(super) interventions: Vec<InterventionTable>,
    /// Settings that are tried one after the other, each with the list of its values: "follows.degree" =
    /// [4, 8, 16]. Entries of lists are addressed by name: "interventions.correction.at" = ["2h", "12h"]. Every
    /// combination is repeated as often as [experiment] says, with the same seeds.
    #[schemars(extend("maxProperties" = 10))]
    pub(super) sweep: BTreeMap<String, Vec<Value>>,
}

/// [experiment]: name, seed, length.
#[derive(Debug, Clone, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["name"]))]
pub(super) struct AboutTable {
    /// What it is called: lower-case letters, digits and single hyphens inside, at most 64.
    #[schemars(length(min = 1))]
    pub(super) name: String,
    /// The research question.
    #[schemars(length(max = 2000))]
    pub(super) about: String,
    /// The measure that the report opens with: { about = "rumour", measure = "scale" }. Default: the first survey
    /// question at its last time, else the first post's reach, else the spread of opinions.
    #[schemars(with = "Measure")]
    pub(super) outcome: Option<Measure>,
    /// Seed of the dice: the same file and seed give the same results, to the byte.
    pub(super) seed: u64,
    /// How often it is run, each time with dice of its own.
    #[schemars(range(min = 1, max = 10_000))]
    pub(super) repeats: u32,
    /// How many hours of the crowd's life are simulated.
    #[schemars(range(min = 1, max = 8_760))]
    pub(super) hours: u32,
    /// How often the spread of posts is measured: "10m", "1h", "1d".
    pub(super) every: String,
    /// Whether the events have a row for each time that somebody sees a tracked post.
    pub(super) record_exposure: bool,
}

impl Default for AboutTable {
    fn default() -> Self {
        Self {
            name: String::new(),
            about: String::new(),
            outcome: None,
            seed: 1,
            repeats: 1,
            hours: 48,
            every: "1h".to_owned(),
            record_exposure: true,
        }
    }
}

/// A quantity for which each run yields one number, named as in the table 'summary'.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Measure {
    /// A post, "(crowd)", or a survey question at a given time: "trust.believes@12h".
    pub about: String,
    /// Such as "reached", "opinion_sd", "mean" or "share:yes".
    #[serde(rename = "measure")]
    pub name: String,
}

/// [population]: how many, and how much they differ.
#[derive(Debug, Clone, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(super) struct PopulationTable {
    /// How many accounts. With profiles or follows from a file, the file decides.
    #[schemars(range(min = 2, max = ACCOUNTS_MAX))]
    pub(super) accounts: u32,
    /// How far an account's interest in a topic is from that of its group, at most, up or down.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub(super) spread: f64,
    /// A file beside this one with a profile for each account: CSV, JSON Lines or a JSON list, with name,
    /// persona, group, interests, activity, opinion and threshold. The profiles of OASIS are read as they are.
    #[schemars(with = "String", length(min = 1, max = 1_000))]
    pub(super) file: Option<String>,
    /// The column of the profiles that holds the names which the network uses, by heading or by number from 1.
    /// "position-from-0" and "position-from-1" join by the order of the rows instead. With this setting, accounts
    /// without a profile are left out. Default: the column whose values fit, which is printed.
    #[schemars(with = "Value", extend("type" = ["string", "integer"], "minimum" = 1))]
    pub(super) id_column: Option<ColumnChoice>,
    /// The headings of the profiles' columns that a model is told beside the persona: ["age", "party"]. Default: age,
    /// gender, country, profession, occupation and mbti, as far as the file has them.
    #[schemars(with = "Vec<String>", length(max = 100))]
    pub(super) facts: Option<Vec<String>>,
}

impl Default for PopulationTable {
    fn default() -> Self {
        Self {
            accounts: 1_000,
            spread: 0.3,
            file: None,
            id_column: None,
            facts: None,
        }
    }
}

/// [[groups]]: a kind of people.
#[derive(Debug, Clone, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["name"]))]
pub(super) struct GroupTable {
    /// What the group is called: lower-case letters, digits and single hyphens inside.
    #[schemars(length(max = 60), extend("pattern" = NAME_PATTERN))]
    pub(super) name: String,
    /// How many belong to it, compared with the other groups: 2 is twice as many as 1.
    #[schemars(range(min = 0.0, max = 1_000_000.0))]
    pub(super) share: f64,
    /// How often they post and read, compared with what [feed] says.
    #[schemars(range(min = 0.0, max = 100.0))]
    pub(super) activity: f64,
    /// How much a topic interests them: from -1 (can't stand it) to 1 (love it). Other topics count as 0.
    #[schemars(extend("maxProperties" = 50))]
    #[schemars(extend("additionalProperties" = json!({ "type": "number", "minimum": -1, "maximum": 1 })))]
    pub(super) interests: BTreeMap<String, f64>,
    /// What a language model is told about members who have no persona of their own.
    #[schemars(length(max = 2000))]
    pub(super) persona: String,
    /// With [behaviour.opinion]: the opinion around which they begin, from -1 (against) to 1 (for).
    #[schemars(range(min = -1.0, max = 1.0))]
    pub(super) opinion: f64,
    /// With rule = "threshold": their threshold. Default: that of [behaviour].
    #[schemars(with = "f64", range(min = 0.0, max = 1.0))]
    pub(super) threshold: Option<f64>,
}

impl Default for GroupTable {
    fn default() -> Self {
        Self {
            name: "everybody".to_owned(),
            share: 1.0,
            activity: 1.0,
            interests: BTreeMap::new(),
            persona: String::new(),
            opinion: 0.0,
            threshold: None,
        }
    }
}

/// How it is decided who follows whom.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum GraphKind {
    /// Every pair is equally likely to be tied (Erdős and Rényi).
    Random,
    /// Accounts with many followers get more (Barabási and Albert).
    #[default]
    ScaleFree,
    /// Neighbours on a ring, and a few who are far away (Watts and Strogatz).
    SmallWorld,
    /// As a file says.
    Edges,
}

/// [follows]: who follows whom.
#[derive(Debug, Clone, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(super) struct FollowsTable {
    /// "random" (Erdős–Rényi), "scale-free" (Barabási–Albert), "small-world" (Watts–Strogatz) or "edges"
    /// (a file). Default: "edges" where a file is named or the profiles say whom they follow, else "scale-free".
    #[schemars(with = "GraphKind")]
    pub(super) kind: Option<GraphKind>,
    /// How many others an account is tied to, on average. Even, except with "random".
    #[schemars(range(min = 1, max = 1_000))]
    pub(super) degree: u32,
    /// The chance that two who are tied follow each other. Otherwise only one follows the other: the newer
    /// account the older one in a "scale-free" graph, otherwise at random.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub(super) mutual: f64,
    /// In a "small-world" graph: the chance that a tie leads to somebody far away.
    #[schemars(range(min = 0.0, max = 1.0))]
    pub(super) rewire: f64,
    /// With "edges": a file beside this one, a table with who follows and who is followed in each line, or a graph
    /// as a matrix, GraphML, GEXF, GML, Matrix Market or Pajek's .net. It may be an .xlsx, or compressed as .gz.
    #[schemars(with = "String", length(min = 1, max = 1_000))]
    pub(super) file: Option<String>,
    /// With a file: false makes each tie a follow both ways. Default: what the file says, else true.
    #[schemars(with = "bool")]
    pub(super) directed: Option<bool>,
    /// With a table: the column of who follows and that of who is followed, by heading or by number from 1:
    /// ["fan", "star"], [2, 3]. Further columns name more who are followed. Default: a guess, which is printed.
    #[schemars(with = "Vec<Value>", length(min = 2, max = 1_000))]
    #[schemars(extend("items" = json!({ "type": ["string", "integer"], "minimum": 1 })))]
    pub(super) columns: Option<Vec<ColumnChoice>>,
    /// With a table: whether its first row holds headings. Default: a guess, which is printed.
    #[schemars(with = "bool")]
    pub(super) headings: Option<bool>,
    /// With a table: "pairs" if each row is one tie, "lists" if it is an account and all whom it follows, "matrix" for
    /// an adjacency matrix. Default: a guess, which is printed.
    #[schemars(with = "String", extend("enum" = ["pairs", "lists", "matrix"]))]
    pub(super) layout: Option<RowLayout>,
    /// With a file: the column of weights, by heading or by number from 1. A weight of 0 is no tie; false keeps such
    /// ties. Default: the file's own weights, or a guess, which is printed.
    #[schemars(with = "Value", extend("type" = ["boolean", "string", "integer"], "minimum" = 1))]
    pub(super) weights: Option<WeightChoice>,
}

impl Default for FollowsTable {
    fn default() -> Self {
        Self {
            kind: None,
            degree: 10,
            mutual: 1.0,
            rewire: 0.1,
            directed: None,
            columns: None,
            headings: None,
            layout: None,
            weights: None,
            file: None,
        }
    }
}

/// [[posts]]: a post that is tracked through the crowd.
#[derive(Debug, Clone, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["name"]))]
pub(super) struct PostTable {
    /// What it is called in the results: lower-case letters, digits and single hyphens inside.
    #[schemars(length(max = 60), extend("pattern" = NAME_PATTERN))]
    pub(super) name: String,
    /// When it is posted: "30m", "12h", "2d"; "never" leaves it out.
    pub(super) at: String,
    /// Who posts it: "random", "most-followed", "least-followed" (of those who have followers), or an account's
    /// name.
    #[schemars(length(min = 1, max = 200))]
    pub(super) who: String,
    /// The group that its author must belong to.
    #[schemars(with = "String")]
    pub(super) group: Option<String>,
    /// What it is about, one of the interests of the groups or profiles.
    #[schemars(length(max = 60))]
    pub(super) topic: String,
    /// What it says.
    #[schemars(length(max = 2000))]
    pub(super) text: String,
    /// How much more (or less) it interests everybody than its topic does.
    #[schemars(range(min = -2.0, max = 2.0))]
    pub(super) appeal: f64,
    /// With [behaviour.opinion]: the opinion it expresses, -1 to 1. Default: that of its author.
    #[schemars(with = "f64", range(min = -1.0, max = 1.0))]
    pub(super) stance: Option<f64>,
    /// How many others, picked as the author is, pass it on at once.
    #[schemars(range(max = ACCOUNTS_MAX))]
    pub(super) seeds: u32,
    /// The seeds are drawn from the author's followers instead.
    pub(super) seeds_follow: bool,
}

impl Default for PostTable {
    fn default() -> Self {
        Self {
            name: String::new(),
            at: "0".to_owned(),
            who: "random".to_owned(),
            group: None,
            topic: String::new(),
            text: String::new(),
            appeal: 0.0,
            stance: None,
            seeds: 0,
            seeds_follow: false,
        }
    }
}

/// What can be done to a crowd.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub(super) enum What {
    /// Nobody sees a post any more.
    #[default]
    Hide,
    /// Passing on gets harder.
    Slow,
    /// Nobody sees what some accounts post and pass on.
    Mute,
    /// Some accounts get more followers.
    Follow,
    /// Some accounts lose followers.
    Unfollow,
    /// The rules of the feed change.
    Feed,
    /// Somebody posts a correction.
    Correct,
}

/// The conditions to wait for. All of them must be met.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(super) struct WhenTable {
    /// The post that is counted. Default: the one that the intervention is about.
    #[schemars(with = "String")]
    pub(super) post: Option<String>,
    /// At least this many have passed it on, not counting the author.
    #[schemars(with = "u32", range(min = 1, max = ACCOUNTS_MAX))]
    pub(super) passed_on: Option<u32>,
    /// At least this many have seen it.
    #[schemars(with = "u32", range(min = 1, max = ACCOUNTS_MAX))]
    pub(super) reached: Option<u32>,
    /// At least this many like it.
    #[schemars(with = "u32", range(min = 1, max = ACCOUNTS_MAX))]
    pub(super) likes: Option<u32>,
    /// It has gone at least this many steps from its author.
    #[schemars(with = "u32", range(min = 1, max = ACCOUNTS_MAX))]
    pub(super) depth: Option<u32>,
    /// The mean opinion is above this.
    #[schemars(with = "f64", range(min = -1.0, max = 1.0))]
    pub(super) opinion_above: Option<f64>,
    /// The mean opinion is below this.
    #[schemars(with = "f64", range(min = -1.0, max = 1.0))]
    pub(super) opinion_below: Option<f64>,
    /// The delay after the conditions are met: "30m", "2h". Default: none.
    #[schemars(with = "String")]
    pub(super) delay: Option<String>,
}

/// [[interventions]]: something that is done at a given time, or when a condition is met.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["name", "what"]))]
pub(super) struct InterventionTable {
    /// What it is called in the results: lower-case letters, digits and single hyphens inside.
    #[schemars(length(max = 60), extend("pattern" = NAME_PATTERN))]
    pub(super) name: String,
    /// When: "30m", "12h", "2d"; "never" leaves it out, to compare with and without. With `when`: the earliest time.
    #[schemars(with = "String")]
    pub(super) at: Option<String>,
    /// It is done once, as soon as these conditions are met: { post = "rumour", passed_on = 100 }.
    #[schemars(with = "WhenTable")]
    pub(super) when: Option<WhenTable>,
    /// "hide" (`post`: nobody sees it any more), "slow" (`chance`: how often a repost still goes through; of
    /// `post`, or of all), "mute" (`who`: nobody sees what they post), "follow" and "unfollow" (`who` gets or
    /// loses `followers`), "feed" (`feed`: other rules) or "correct" (`who` posts a correction of `post`).
    pub(super) what: What,
    /// The name of the post that it is about.
    #[schemars(with = "String")]
    pub(super) post: Option<String>,
    /// "random", "most-followed", "least-followed", or an account's name.
    #[schemars(with = "String", length(min = 1, max = 200))]
    pub(super) who: Option<String>,
    /// The group that they must belong to.
    #[schemars(with = "String")]
    pub(super) group: Option<String>,
    /// How many accounts. Default: 1.
    #[schemars(with = "u32", range(min = 1, max = ACCOUNTS_MAX))]
    pub(super) count: Option<u32>,
    /// How many followers each of them gets or loses.
    #[schemars(with = "u32", range(min = 1, max = ACCOUNTS_MAX))]
    pub(super) followers: Option<u32>,
    /// With "slow": how often a repost still goes through. With "correct": how often somebody who has seen the
    /// correction takes it to heart, and neither likes nor passes on what it corrects. Default: 1.
    #[schemars(with = "f64", range(min = 0.0, max = 1.0))]
    pub(super) chance: Option<f64>,
    /// With "feed": the settings of [feed] that change.
    #[schemars(with = "Feed")]
    pub(super) feed: Option<Value>,
    /// With "correct": what it says.
    #[schemars(with = "String", length(max = 2000))]
    pub(super) text: Option<String>,
    /// With "correct": how much more (or less) it interests everybody than its topic does, which is that of the
    /// post that it corrects.
    #[schemars(with = "f64", range(min = -2.0, max = 2.0))]
    pub(super) appeal: Option<f64>,
    /// With "correct" and [behaviour.opinion]: the opinion it expresses. Default: that of its author.
    #[schemars(with = "f64", range(min = -1.0, max = 1.0))]
    pub(super) stance: Option<f64>,
}

/// Defaults for `[feed]`: people are slower than bots, and neither follow nor unfollow on their own.
pub(super) fn feed_defaults() -> Value {
    json!({ "posts_per_hour": 0.05, "reads_per_hour": 0.5, "follow": 0.0, "unfollow": 0.0 })
}
