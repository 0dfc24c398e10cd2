//! The format of a world file: the tables and keys that people write. The doc comments here become the JSON Schema
//! descriptions that editors show, so they address authors of worlds.
//!
//! Everything has a default, even what the schema requires: a file is first checked against the schema and its
//! invalid values are removed, so that the rest can still be read and checked.

#![expect(
    rustdoc::broken_intra_doc_links,
    reason = "editors show these comments, and brackets name a table"
)]

use super::answers::AnswersTable;
use super::{Access, DialectKind, InboxKind, Llm, TriggerStart, WhenWatched, WorldStage};
use crate::plot::tables::{FactTable, MysteryTable, ValueTable, WorldActionTable};
use parlor_cards::Style;
use parlor_model::Sampling;
use parlor_model::conversations::topic::Topic;
use parlor_model::steps::topology::ExchangeKind;
use parlor_model::talks::plot::FACTS_MAX;
use parlor_model::text::name::NAME_CHARS_MAX;
use schemars::JsonSchema;
use serde::Deserialize;
use serde_json::Value;
use std::collections::BTreeMap;

/// The maximum size of a cast.
pub const CHARACTERS_MAX: usize = 100_000;
/// Maximum number of places.
pub const PLACES_MAX: usize = 1_000;
/// Name of the dialect used by a world that defines none.
pub const DEFAULT_DIALECT: &str = "small-talk";
/// The maximum size of a dialect's file, in bytes.
pub const DIALECT_BYTES_MAX: usize = 64 << 20;
/// `$id` of the schema.
pub const SCHEMA_ID: &str = "urn:parlor:world.schema.json";

/// A world of characters that talk to each other. Only [world] with a name and two [[characters]]
/// with a name each are required; everything else has a default.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(title = "A Parlor world")]
#[schemars(extend("$id" = SCHEMA_ID, "required" = ["world", "characters"]))]
pub struct WorldFile {
    /// The world's name, and who may enter.
    pub world: WorldTable,
    /// What starts a conversation.
    pub trigger: Trigger,
    /// The names of the exchange, queues and keys on the message bus.
    pub routing: RoutingTable,
    /// What a character remembers of a conversation.
    pub memory: Memory,
    /// The rules that are switched on, one table each ([mechanics.gossip]).
    pub mechanics: BTreeMap<String, Value>,
    /// How characters talk, one table for each dialect ([dialects.banter]). Without any, everybody speaks seeded
    /// nonsense.
    #[schemars(extend("maxProperties" = 1000))]
    pub dialects: BTreeMap<String, DialectTable>,
    /// What everybody answers a person when no language model speaks, unless they have an answer of their own.
    pub answers: AnswersTable,
    /// Questions of your own, each with the words and phrases by which it is recognised (bus = ["bus", "how long"]). If
    /// the name is that of a built-in question, the phrases are added to that question.
    #[schemars(extend("maxProperties" = 1000))]
    pub questions: BTreeMap<String, Vec<String>>,
    /// The cast: at least two, or one in a world in which people talk with characters.
    #[schemars(length(min = 1, max = CHARACTERS_MAX))]
    pub characters: Vec<CharacterTable>,
    /// Where characters can be.
    #[schemars(length(max = PLACES_MAX))]
    pub places: Vec<PlaceTable>,
    /// Facts about the world, and who knows them.
    #[schemars(length(max = FACTS_MAX))]
    pub facts: Vec<FactTable>,
    /// Numbers and flags that each playthrough keeps track of, by name (coins = { start = 6, min = 0 }).
    #[schemars(extend("maxProperties" = 64))]
    pub values: BTreeMap<String, ValueTable>,
    /// What characters can do besides speaking.
    #[schemars(length(max = 64))]
    pub actions: Vec<WorldActionTable>,
    /// A case for people to solve.
    #[schemars(with = "MysteryTable")]
    pub mystery: Option<MysteryTable>,
    /// Things to talk about.
    #[schemars(with = "Vec<Topic>")]
    pub topics: Vec<Value>,
    /// The language model behind dialects of kind "llm".
    pub llm: Llm,
    /// What happens when a person speaks of a danger, such as suicide, poisoning or violence.
    pub crisis: CrisisTable,
    /// When a world with start = "cron" starts conversations.
    #[schemars(with = "ScheduleTable")]
    pub schedule: Option<ScheduleTable>,
    /// Faults to inject, if the server was started with --faults.
    #[schemars(length(max = 100))]
    pub faults: Vec<parlor_model::steps::injected_fault::FaultTable>,
}

/// [world]: its name, its title and who may enter.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["name"]))]
pub struct WorldTable {
    /// The world's slug, used in routes and data: lower-case letters, digits and single hyphens inside, at most 64
    /// characters.
    #[schemars(length(min = 1))]
    pub name: String,
    /// A UUID that tells this world from others of the same name. A server doesn't give it the talks of a world with
    /// another uid. The editor and drafting write it; leave it out of a copy that is meant to be another world.
    #[schemars(with = "String")]
    pub uid: Option<String>,
    /// The display name. Default: the slug.
    #[schemars(with = "String", length(min = 1, max = 200))]
    pub title: Option<String>,
    /// One sentence about the world.
    #[schemars(length(max = 2000))]
    pub about: String,
    /// What a language model is told about the world. Set it if `about` is written for visitors and not for the
    /// characters; "" tells the model nothing. Default: the text of `about`.
    #[schemars(with = "String", length(max = 2000))]
    pub background: Option<String>,
    /// The date in the story, which characters are told when they talk with people: a day ("1931-11-14"), words of the
    /// story's own ("the third day of Frost"), or "none". Default: "real", which is the server's date.
    #[schemars(with = "String")]
    pub date: Option<String>,
    /// How the characters talk who name no dialect: a name under [dialects]. Default: the world's only dialect.
    #[schemars(with = "String")]
    pub dialect: Option<String>,
    /// Whether players can only begin talks, speak and read. Edits, notes, narration, saves and the like then need a token
    /// that your game's backend requests with `may_edit`.
    pub players_only_play: bool,
    /// Whether only your game's backend may write and load the `data` of a save, although players may do everything else.
    pub reserve_save_data: bool,
    /// Seed of the dice: the same seed gives the same conversations. Default: a new one each run,
    /// printed at start.
    #[schemars(with = "u64")]
    pub seed: Option<u64>,
    /// Who may enter: "open" (anybody who reaches the server) or "session" (a signed-in person). With players_only_play, it
    /// is always "session".
    pub access: Access,
    /// Whether somebody without an account may say their first ten lines to the characters.
    pub guests: bool,
    /// How the page draws the world: "table", "map", "nest", "street" (of posts), "wall" (of portraits) or "case".
    /// Default: whichever suits its mechanics.
    #[schemars(with = "WorldStage")]
    pub stage: Option<WorldStage>,
    /// A directory with pictures of the cast, each named after a slug (ross.svg; or .png, .jpg, .webp) and at most
    /// 1 MiB: a path relative to this file, inside its directory. A character without a picture gets a generated
    /// one.
    #[schemars(with = "String", length(min = 1, max = 1000))]
    pub faces: Option<String>,
    /// Pause between lines: "0", "30ms", "1s", "2.5s" or "1m", at most a day. Default: the server's setting.
    #[schemars(with = "String")]
    pub pace: Option<String>,
    /// How long a server keeps the world's own life (ended conversations, posts, moves): "36h", "7d", "8w" or "1y", at
    /// least a day. People's talks are not affected. Default: "keep".
    #[schemars(with = "String")]
    pub retention: Option<String>,
}

/// [trigger]: what starts a conversation.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "TriggerTable")]
pub struct Trigger {
    /// "http" (on request), "always" (a new conversation whenever none is going on) or "cron" (at
    /// the times of [schedule]).
    pub start: TriggerStart,
    /// What happens while somebody is watching and nobody talks: "scripted" (a conversation starts without a
    /// language model), "model" (one starts as it would on request) or "replay" (the last one is shown again).
    pub when_watched: WhenWatched,
    /// Extra paths that start a conversation (in a world with travel, a run) when they are opened. Each begins with
    /// a slash ("/start-convo-bro").
    #[schemars(length(max = 20))]
    pub aliases: Vec<String>,
    /// An extra TCP port on which the server listens, if it is free.
    #[schemars(with = "u16", range(min = 1, max = 65535))]
    pub port: Option<u16>,
}

/// [routing]: names on the message bus.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct RoutingTable {
    /// Who has an inbox of their own: "character", "conversation" (in a world with bots), "place", or "shared" (one
    /// for the whole world).
    pub inbox: InboxKind,
    /// The exchange (RabbitMQ).
    pub exchange: ExchangeTable,
    /// Template of an inbox's name (queue or topic), with {Name}, {slug}, {world}, {place}, {a}, {b}. Default:
    /// "{world}.{slug}"; "{a}-{b}" for inboxes of conversations, "{place}-messages" for those of places,
    /// "{world}.work" for a shared one.
    #[schemars(with = "String")]
    pub queue: Option<String>,
    /// Template of the routing key (RabbitMQ) or partition key (Kafka). Default: "{slug}"; "{place}" for inboxes of
    /// places, "work" for a shared one. A conversation's inbox uses its own name as the key.
    #[schemars(with = "String")]
    pub key: Option<String>,
    /// In a world where people talk with characters (access = "session"): the inbox for the characters' answers. What
    /// people write goes to the characters' inbox, so `inbox` must be "shared".
    #[schemars(with = "String", length(min = 1, max = 120))]
    pub answers: Option<String>,
    /// How many queues a shared inbox (inbox = "shared") is split into: "chatter.work.0", "chatter.work.1" and so
    /// on. The broker serves each queue with one thread, so several carry more messages.
    #[schemars(with = "u32", range(min = 1, max = 1000))]
    pub shards: Option<u32>,
}

/// The exchange of a world (RabbitMQ).
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct ExchangeTable {
    /// Its name, at most 120 bytes. Default: the world's name followed by "-exchange".
    #[schemars(with = "String", length(min = 1))]
    pub name: Option<String>,
    /// How it picks queues: "direct" (equal key), "topic" (key pattern) or "fanout" (all of them).
    #[serde(rename = "type")]
    pub kind: ExchangeKind,
}

/// [memory]: what a character remembers of a conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "MemoryTable")]
pub struct Memory {
    /// How many of the latest lines of a conversation its characters remember. A language model that talks with a
    /// person gets as many as fit into its context.
    #[schemars(range(min = 1, max = 1000))]
    pub window: u32,
    /// How many relevant older lines are recalled, from what the character said, heard or was told.
    #[schemars(range(min = 0, max = 1000))]
    pub recall: u32,
    /// How long a character remembers a person: "always", or only within one "session".
    pub people: PeopleMemory,
    /// The most tokens that memories take in a prompt for a person. Default: about 3,500, or all that the talk
    /// doesn't need if a context size is set.
    pub tokens_max: Option<u32>,
    /// How many of the latest lines are searched for a lorebook's keys, unless the entry says. Default: the server's
    /// setting, or 2.
    pub lore_scan_depth: Option<u32>,
}

/// How long a character remembers a person.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum PeopleMemory {
    /// From one session to the next, until the person deletes it.
    #[default]
    Always,
    /// Within one session.
    Session,
}

impl Default for Memory {
    fn default() -> Self {
        Self {
            window: 5,
            recall: 0,
            people: PeopleMemory::Always,
            tokens_max: None,
            lore_scan_depth: None,
        }
    }
}

/// A dialect: a way to talk.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["kind"]))]
pub struct DialectTable {
    /// What generates the lines: "gibberish", "markov", "grammar", "template", "replay" or "llm".
    #[schemars(with = "DialectKind")]
    pub kind: Option<DialectKind>,
    /// The file with its rules or lines: a path relative to this file, inside its directory; at most 64 MiB. Can't
    /// be combined with rules.
    #[schemars(with = "String", length(min = 1, max = 1000))]
    pub file: Option<String>,
    /// Its rules, written inline. Can't be combined with file.
    #[schemars(with = "BTreeMap<String, Value>")]
    pub rules: Option<Value>,
    /// The dialect that speaks when this one can't. An "llm" dialect needs one.
    #[schemars(with = "String")]
    pub fallback: Option<String>,
    /// For kind "llm": which model, as in [llm]. Default: the model in [llm].
    #[schemars(with = "String", length(min = 1, max = 200))]
    pub model: Option<String>,
    /// For kind "replay": whose lines it speaks, by the name in its file. Default: those of the person with the
    /// character's name, or everybody's if there is no such person.
    #[schemars(with = "String", length(min = 1, max = 200))]
    pub who: Option<String>,
}

/// A character of the cast.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["name"]))]
pub struct CharacterTable {
    /// The name in texts and queue names, at most 60 characters, without braces.
    #[schemars(length(min = 1, max = NAME_CHARS_MAX))]
    pub name: String,
    /// The name in URLs: lower-case letters, digits and single hyphens inside. Default: derived from the name.
    #[schemars(with = "String")]
    pub slug: Option<String>,
    /// Who they are, for a language model. Only operators can read it. Default: what their card says, or else `about`.
    #[schemars(length(max = 20_000))]
    pub persona: String,
    /// Who they are, for visitors and for other characters.
    #[schemars(length(max = 2000))]
    pub about: String,
    /// What they want, in a sentence. It is shown only to their language model.
    #[schemars(length(max = 1000))]
    pub wants: String,
    /// Group names of your choice, by which facts and actions can refer to several characters.
    #[schemars(length(max = 100))]
    pub groups: Vec<String>,
    /// What they say first, instead of their card's greeting.
    #[schemars(length(max = 20_000))]
    pub greeting: String,
    /// A character card (JSON, PNG or CHARX) that says who they are: a path relative to this file, inside its
    /// directory; at most 32 MiB. Settings in this table override the card.
    #[schemars(with = "String", length(min = 1, max = 1000))]
    pub card: Option<String>,
    /// Lorebooks (JSON) that the character knows in addition to the one in the card: paths as for `card`.
    #[schemars(length(max = 20))]
    pub lorebooks: Vec<String>,
    /// The Big Five traits, each from 0 to 1.
    pub traits: TraitsTable,
    /// What they like to talk about.
    #[schemars(length(max = 1000))]
    pub likes: Vec<String>,
    /// What they would rather not talk about.
    #[schemars(length(max = 1000))]
    pub dislikes: Vec<String>,
    /// Things they often say.
    #[schemars(length(max = 1000))]
    pub catchphrases: Vec<String>,
    /// How they talk: a name under [dialects]. Default: the dialect under [world].
    #[schemars(with = "String")]
    pub dialect: Option<String>,
    /// For a dialect of kind "llm": which model speaks for this character, as in [llm]. Default: the
    /// dialect's.
    #[schemars(with = "String", length(min = 1, max = 200))]
    pub model: Option<String>,
    /// How a language model writes their lines to people: "line" (asked to be brief, in spoken words) or "roleplay" (with
    /// paragraphs and *actions*). Default: "roleplay" with a card, otherwise "line".
    #[schemars(with = "Style")]
    pub style: Option<Style>,
    /// How a language model writes for this character, instead of what [llm] says: `{ temperature = 1.2 }`.
    pub llm: Sampling,
    /// Their home, where they also start: the slug or name of a place. Required in a world with [mechanics.travel].
    #[schemars(with = "String")]
    pub place: Option<String>,
    /// Places that they like to go to: slugs or names.
    #[schemars(length(max = 100))]
    pub haunts: Vec<String>,
    /// Whom they like to travel with: slugs or names of characters.
    #[schemars(length(max = 100))]
    pub friends: Vec<String>,
    /// The facts of their life in brief, the most important line first. A language model is given this in place of their
    /// `answers`, which are longer, so keep the two in agreement.
    #[schemars(length(max = 20_000))]
    pub life: String,
    /// What they answer a person when no language model speaks for them.
    pub answers: AnswersTable,
}

/// The Big Five traits, each from 0 to 1.
#[derive(Debug, Clone, Copy, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct TraitsTable {
    /// Curious and inventive (1) or cautious (0).
    #[schemars(with = "f64", range(min = 0.0, max = 1.0))]
    pub openness: Option<f64>,
    /// Organised (1) or careless (0).
    #[schemars(with = "f64", range(min = 0.0, max = 1.0))]
    pub conscientiousness: Option<f64>,
    /// Outgoing (1) or reserved (0).
    #[schemars(with = "f64", range(min = 0.0, max = 1.0))]
    pub extraversion: Option<f64>,
    /// Friendly (1) or critical (0).
    #[schemars(with = "f64", range(min = 0.0, max = 1.0))]
    pub agreeableness: Option<f64>,
    /// Nervous (1) or calm (0).
    #[schemars(with = "f64", range(min = 0.0, max = 1.0))]
    pub neuroticism: Option<f64>,
}

impl TraitsTable {
    /// The traits that are given, by name.
    pub fn given(&self) -> BTreeMap<String, f64> {
        [
            ("openness", self.openness),
            ("conscientiousness", self.conscientiousness),
            ("extraversion", self.extraversion),
            ("agreeableness", self.agreeableness),
            ("neuroticism", self.neuroticism),
        ]
        .into_iter()
        .filter_map(|(name, value)| Some((name.to_owned(), value?)))
        .collect()
    }
}

/// A place where characters can be.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["name"]))]
pub struct PlaceTable {
    /// Its name, at most 60 characters, without braces.
    #[schemars(length(min = 1, max = NAME_CHARS_MAX))]
    pub name: String,
    /// The name in URLs and queue names: lower-case letters, digits and single hyphens inside. Default: derived
    /// from the name.
    #[schemars(with = "String")]
    pub slug: Option<String>,
    /// One sentence about it.
    #[schemars(length(max = 2000))]
    pub about: String,
    /// The name of its queue or topic. Default: derived from routing.queue.
    #[schemars(with = "String", length(min = 1, max = 120))]
    pub queue: Option<String>,
    /// How many characters it holds, including those on their way to it. Nobody goes to a full place.
    #[schemars(with = "u32", range(min = 1, max = CHARACTERS_MAX))]
    pub capacity: Option<u32>,
    /// TCP port of its own listener, when it runs as a process of its own.
    #[schemars(with = "u16", range(min = 1, max = 65535))]
    pub port: Option<u16>,
    /// Things to do at this place. It attracts characters who have one of them among their likes.
    #[schemars(length(max = 100))]
    pub draws: Vec<String>,
    /// The dialect that narrates what happens here: a name under [dialects]. Default: the dialect in
    /// [mechanics.travel].
    #[schemars(with = "String")]
    pub dialect: Option<String>,
    /// The place that characters pass through on the way here and back: its slug or name. They stop there first and
    /// then go on. Only characters who like something about that place make it their destination.
    #[schemars(with = "String")]
    pub via: Option<String>,
}

/// [schedule]: when a world with start = "cron" starts conversations.
#[derive(Debug, Clone, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["cron"]))]
pub struct ScheduleTable {
    /// Times, each as minute, hour, day of month, month, day of week ("0 6 * * *").
    #[schemars(length(min = 1, max = 100))]
    pub cron: Vec<String>,
    /// The time zone of these times (an IANA name such as "Europe/Berlin"). Default: "UTC".
    #[schemars(length(min = 1, max = 60))]
    pub zone: String,
    /// How many conversations are started in one batch.
    #[schemars(range(min = 1, max = 100_000))]
    pub batch: u32,
}

impl Default for ScheduleTable {
    fn default() -> Self {
        Self {
            cron: Vec::new(),
            zone: "UTC".to_owned(),
            batch: parlor_model::people::companion::DEFAULT_BATCH,
        }
    }
}

/// [crisis]: what happens when a person speaks of killing or harming themselves.
#[derive(Debug, Clone, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct CrisisTable {
    /// Whether they get a gentle answer and, separately from the character's words, a note on where to find help.
    pub help: bool,
    /// Files with help, answers and phrases of your own, one for each language: paths relative to this
    /// file, inside its directory; at most 1 MiB each.
    #[schemars(length(max = 100))]
    pub files: Vec<String>,
    /// Which lines the character's language model checks for signs that somebody is in danger. Each
    /// check is one short call.
    pub ask_model: DangerCheck,
    /// Whether talks begin as stories, whose deaths and dangers are fiction. Only an outright statement of a player's
    /// own danger then shows help by itself. Default: true in a world with [mystery].
    #[schemars(with = "bool")]
    pub story: Option<bool>,
}

/// Which lines a language model checks for signs that somebody is in danger.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub enum DangerCheck {
    /// No line is checked, and only Parlor's lists of phrases decide.
    Never,
    /// Lines are checked if they match a phrase that is ambiguous or speaks of pain.
    #[default]
    Doubtful,
    /// Every line is checked, unless a phrase already shows that it clearly states a danger.
    Always,
}

impl Default for CrisisTable {
    fn default() -> Self {
        Self {
            help: true,
            files: Vec::new(),
            ask_model: DangerCheck::default(),
            story: None,
        }
    }
}
