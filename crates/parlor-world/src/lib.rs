//! A world: cast, routing, memory, mechanics, dialects. [`World`] is the validated form that the rest of Parlor
//! works with; [`file`](mod@file) is the form that people write. A [`Prompt`] is what one of its characters
//! knows when it speaks.

pub mod answers;
mod bots;
mod cards;
pub mod cast_search;
mod description;
pub mod file;
mod greeting;
mod index;
mod llm;
mod newcomers;
mod owned;
mod place;
pub mod plot;
pub mod prompt;
mod remarks;
pub mod route;
pub mod schedule;
mod stories;
mod taken_names;
mod visiting;
pub mod vocabulary;

pub use description::DescribedTo;
pub use file::{Memory, PeopleMemory, Trigger};
pub use greeting::{GreetingMoment, greeting_without_world};
pub use index::CastIndex;
pub use llm::{Llm, ModelTask, ModelUser, OnFailure};
pub use owned::OwnedCast;
pub use parlor_cards::Style;
pub use place::Place;
pub use prompt::{ChatPrompt, Prompt, PromptLine, Purpose, Quote, Recollection};
pub use route::{InboxKind, Routing, Template, TemplateError};
pub use schedule::Schedule;
pub use taken_names::{NAMESAKES_MAX, Objection, TakenNames, numbered_name};
pub use visiting::{Face, Visiting, WhenWatched, WorldStage};

use crate::plot::WorldPlot;
use chrono::{DateTime, Utc};
use parlor_cards::{Card, Visibility};
use parlor_crisis::{CrisisHelp, Pain};
use parlor_model::Sampling;
use parlor_model::conversations::pace::Pace;
use parlor_model::conversations::topic::Topic;
use parlor_model::retention::Retention;
use parlor_model::steps::injected_fault::InjectedFault;
use parlor_model::steps::topology::{Binding, Topology};
use parlor_model::talks::talk::TalkLine;
use parlor_model::text::name::{Name, Slug};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;
use uuid::Uuid;

/// A validated scenario: every name that it uses exists, and every number is in range.
#[derive(Debug, Clone)]
pub struct World {
    /// The slug; routes and data use it.
    pub name: Slug,
    /// Tells it from other worlds of the same name, if its file has one.
    pub uid: Option<Uuid>,
    pub title: String,
    pub about: String,
    /// What prompts say about the world instead of `about`.
    pub background: Option<String>,
    /// Seed of the dice; `None` = a new one each run.
    pub seed: Option<u64>,
    pub access: Access,
    pub visiting: Visiting,
    /// Pause between lines; `None` = the server's default.
    pub pace: Option<Pace>,
    /// The retention that its file requests; a server's setting may override it.
    pub retention: Retention,
    pub trigger: Trigger,
    /// The times at which it starts, if its trigger uses a schedule.
    pub schedule: Option<Schedule>,
    /// Faults to inject, if the server allows it.
    pub faults: Vec<InjectedFault>,
    pub routing: Routing,
    pub memory: Memory,
    /// Settings of the mechanics that are switched on, by name; the engine reads them.
    pub mechanics: BTreeMap<String, serde_json::Value>,
    /// Text generators by name.
    pub dialects: BTreeMap<String, DialectSpec>,
    /// The dialect of those who name none, if the file sets one.
    pub dialect: Option<String>,
    /// The language model behind dialects of kind `llm`.
    pub llm: Llm,
    /// Help for people who speak of killing or harming themselves; `None` if turned off.
    pub crisis: Option<Arc<CrisisHelp>>,
    /// The crisis phrases, which are present even if help is turned off. They decide which lines
    /// are never recalled.
    pub crisis_phrases: Arc<CrisisHelp>,
    pub danger_check: file::DangerCheck,
    /// The cast, in the file's order. In a world for chats, it has only the public ones of people's characters.
    pub cast: Vec<Arc<Character>>,
    /// People's characters, of this world and all others. The server sets them in worlds for chats.
    pub owned: OwnedCast,
    /// Where they can be, in the file's order.
    pub places: Vec<Arc<Place>>,
    pub topics: Vec<Topic>,
    pub plot: Arc<WorldPlot>,
    /// Set by the server that runs the world.
    pub edition: WorldEdition,
    /// Filled by [`World::indexed`], as is `setting`.
    pub index: CastIndex,
    pub setting: Arc<Setting>,
}

/// Says which reading of its file a running world comes from.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct WorldEdition {
    /// A process gives each reading a new number. It stays the same when characters join from the catalogue.
    pub number: u64,
    /// The absolute path of the file. A bundled world has none.
    pub file: Option<String>,
    pub standing: WorldStanding,
}

/// Why a process runs a world.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum WorldStanding {
    /// The process was started with it.
    #[default]
    Started,
    /// An operator opened it later.
    Opened,
    /// It is the home of those characters of people that have no other.
    BuiltIn,
    /// It is closed or gone, but people's characters are at home in it.
    Closed,
}

#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Character {
    /// For URLs and files; the id if the character has its own [`address`](Self::address).
    pub slug: Slug,
    /// The slug by which people find the character, if it differs from `slug`. That happens in chat worlds: a
    /// character from the catalogue gets a never-used slug, so the next holder of the address inherits nothing.
    #[serde(skip)]
    pub address: Option<Slug>,
    /// For texts and queue names.
    pub name: Name,
    /// Who they are according to the world's file; empty for a character of the catalogue. See [`Self::description`].
    pub persona: String,
    /// Who they are, for visitors; may be empty.
    #[serde(skip)]
    pub about: String,
    /// Their goal, which only their language model is told; may be empty.
    #[serde(skip)]
    pub wants: String,
    /// What their scripted answers say of their life, in brief. May be empty.
    pub life: String,
    /// The names of their groups, in lower case.
    #[serde(skip)]
    pub groups: Vec<String>,
    /// Big Five traits, each 0..=1, by their usual names.
    pub traits: BTreeMap<String, f64>,
    pub likes: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub dislikes: Vec<String>,
    pub catchphrases: Vec<String>,
    /// Key into [`World::dialects`]. A person's character may name none: see [`World::dialect_of`].
    pub dialect: String,
    /// For a dialect of kind `llm`: which model, instead of the dialect's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub model: Option<String>,
    /// How a language model writes for the character in talks with people.
    #[serde(skip)]
    pub style: Style,
    #[serde(skip)]
    pub sampling: Sampling,
    pub origin: Origin,
    /// When the character joined the catalogue. Anything older belongs to an earlier holder of the name.
    #[serde(skip)]
    pub since: Option<DateTime<Utc>>,
    /// When a character of the file took a name that another had before. The older conversations under that name are the
    /// other's, while its talks with people remain its own.
    #[serde(skip)]
    pub named_at: Option<DateTime<Utc>>,
    /// The card that the character was made from.
    #[serde(skip)]
    pub card: Option<Arc<Card>>,
    /// The version of its card in the catalogue; 0 for other characters.
    #[serde(skip)]
    pub card_version: u64,
    /// The account that created the character; `None` for the world operator's characters.
    #[serde(skip)]
    pub owner: Option<Uuid>,
    #[serde(skip)]
    pub visibility: Visibility,
    /// False for a character that a person without an operator's rights has made. It is kept off the world's front page.
    #[serde(skip)]
    pub is_featured: bool,
    pub picture: bool,
    /// Where the character is at home: a slug of [`World::places`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub place: Option<Slug>,
    /// Places that the character likes to go to.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub haunts: Vec<Slug>,
    /// Whom the character likes to travel with.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub friends: Vec<Slug>,
    /// A dedicated inbox that overrides the world's routing; used for external programs.
    #[serde(skip)]
    pub inbox: Option<String>,
}

impl Character {
    /// True if the character has an inbox outside the world's routing, from which an external program reads.
    pub fn has_dedicated_inbox(&self) -> bool {
        self.inbox.is_some()
    }

    pub fn new(slug: Slug, name: impl Into<Name>) -> Self {
        Self {
            slug,
            address: None,
            name: name.into(),
            persona: String::new(),
            about: String::new(),
            wants: String::new(),
            life: String::new(),
            groups: Vec::new(),
            traits: BTreeMap::new(),
            likes: Vec::new(),
            dislikes: Vec::new(),
            catchphrases: Vec::new(),
            dialect: String::new(),
            model: None,
            style: Style::Line,
            sampling: Sampling::default(),
            origin: Origin::World,
            since: None,
            named_at: None,
            card: None,
            card_version: 0,
            owner: None,
            visibility: Visibility::Public,
            is_featured: true,
            picture: false,
            place: None,
            haunts: Vec::new(),
            friends: Vec::new(),
            inbox: None,
        }
    }

    /// True if everybody may see the character and find it in lists.
    pub fn is_public(&self) -> bool {
        self.visibility == Visibility::Public
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Origin {
    /// The world file.
    #[default]
    World,
    /// Added while the server runs, from a card or manually.
    Catalogue,
    /// Somebody's program, which registered itself.
    Registered,
}

/// Who may enter a world.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum Access {
    /// Anybody who reaches the server.
    #[default]
    Open,
    /// A signed-in person.
    Session,
}

/// When a world starts conversations.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum TriggerStart {
    /// On request.
    #[default]
    Http,
    /// One at start, and a new one whenever none is going on.
    Always,
    /// At the times of `[schedule]`.
    Cron,
}

/// A text generator, as the world file names it.
#[derive(Debug, Clone, PartialEq)]
pub struct DialectSpec {
    pub kind: DialectKind,
    /// The contents of its file, read when the world was loaded; `None` if it has no file.
    pub source: Option<Arc<[u8]>>,
    /// Rules written in the world file itself.
    pub rules: Option<serde_json::Value>,
    /// The dialect that speaks when this one can't. Fallbacks do not chain: the fallback's own is ignored.
    pub fallback: Option<String>,
    /// For `llm`: which model.
    pub model: Option<String>,
    /// For `replay`: whose lines it speaks, by the name in its file.
    pub speaker: Option<String>,
    /// True for the dialect of a world that declares none. A model answers people in its place, if one is connected.
    pub is_built_in: bool,
}

impl DialectSpec {
    /// True if a model speaks in it, at least to people.
    pub fn takes_model(&self) -> bool {
        self.kind == DialectKind::Llm || self.is_built_in
    }

    pub fn new(kind: DialectKind) -> Self {
        Self {
            kind,
            source: None,
            rules: None,
            fallback: None,
            model: None,
            speaker: None,
            is_built_in: false,
        }
    }

    /// Its file as text; `None` without a file.
    ///
    /// # Errors
    /// Fails if the file is not text, with a sentence that says where.
    pub fn text(&self) -> Option<Result<std::borrow::Cow<'_, str>, String>> {
        let text = parlor_model::files::encoding::decode(self.source.as_deref()?);
        Some(text.map_err(|error| error.to_string()))
    }
}

/// The kinds of text generator.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum DialectKind {
    /// Seeded nonsense.
    Gibberish,
    /// Trained from text.
    Markov,
    /// A Tracery grammar.
    Grammar,
    /// Templates with variables.
    Template,
    /// Lines from an exported chat.
    Replay,
    /// A language model.
    Llm,
}

impl World {
    /// Whether a line is painful ([`CrisisHelp::pain`]), also in a world that shows no help.
    pub fn pain(&self, line: &TalkLine) -> Option<Pain> {
        self.crisis_phrases.for_line(line).pain(&line.text)
    }

    /// The part of a person's line that is not a note or a question of the world's mystery.
    pub fn own_words<'a>(&self, line: &'a str) -> &'a str {
        self.crisis_phrases.own_words(line)
    }

    /// Derives `index` and `setting` from the other fields, which the caller has checked (`parlor_check::load`).
    #[must_use]
    pub fn indexed(mut self) -> Self {
        self.index = CastIndex::of(&self.cast);
        self.setting = Arc::new(Setting {
            world: self.name.to_string(),
            title: self.title.clone(),
            about: self.background.as_ref().unwrap_or(&self.about).clone(),
            answers: self.visiting.answers.clone(),
            lore_scan_depth: self.memory.lore_scan_depth,
        });
        self
    }

    /// True if the world's only character has no other to talk with, not even a bot.
    pub fn has_lone_character(&self) -> bool {
        self.public_cast().take(2).count() == 1 && !self.has_bots()
    }

    /// The public characters, which are the ones that talk with each other in public.
    pub fn public_cast(&self) -> impl Iterator<Item = &Arc<Character>> {
        self.cast.iter().filter(|character| character.is_public())
    }

    /// The description of the world for prompts.
    pub fn setting(&self) -> Arc<Setting> {
        self.setting.clone()
    }

    /// The inbox of a character; if places have the inboxes, that of the character's home.
    pub fn inbox_of(&self, character: &Character) -> String {
        match self.home_of(character) {
            Some(home) if self.routing.inbox == InboxKind::Place => self.inbox_of_place(home),
            _ => self.routing.inbox_of(&self.name, character),
        }
    }

    /// True when this is the inbox of a character.
    pub fn is_inbox_of(&self, character: &Character, inbox: &str) -> bool {
        if self.routing.inbox == InboxKind::Place {
            return self.inbox_of(character) == inbox;
        }
        self.routing.is_inbox_of(&self.name, character, inbox)
    }

    /// The routing key of a character's inbox.
    pub fn routing_key_of(&self, character: &Character) -> String {
        match self.home_of(character) {
            Some(home) if self.routing.inbox == InboxKind::Place => {
                let (_inbox, key) = self.routing.inbox_and_key_of_place(&self.name, home);
                key
            }
            _ => self.routing.key_of(&self.name, character),
        }
    }

    /// A copy of the world with `prefix` added to all its names on the bus.
    #[must_use]
    pub fn with_bus_prefix(&self, prefix: &str) -> Self {
        Self {
            routing: self.routing.with_prefix(prefix),
            ..self.clone()
        }
    }

    /// The prefix of the world's own names on the bus: its dead letters and its groups.
    pub fn bus_name(&self) -> String {
        self.routing.prefixed_world_name(&self.name)
    }

    /// The current name of the inbox that was called `inbox` before the bus prefix changed. `None` if it is not an
    /// inbox that receives envelopes for `recipient`.
    pub fn renamed_inbox(&self, inbox: &str, recipient: &Slug) -> Option<String> {
        let recipient_inbox = self
            .character(recipient)
            .map(|character| self.inbox_of(character));
        let places = self.places.iter().map(|place| self.inbox_of_place(place));
        recipient_inbox.into_iter()
            .chain(places)
            .chain(self.routing.answers.clone())
            // The old prefix is unknown, so names are matched by their ends, and the longest match is the most specific.
            .filter(|current| {
                let unprefixed = current.strip_prefix(&self.routing.prefix);
                current != inbox && unprefixed.is_some_and(|suffix| inbox.ends_with(suffix))
            })
            .max_by_key(String::len)
    }

    /// The name on the bus that records which store holds this world's conversations.
    pub fn owner_mark(&self) -> String {
        format!("{}.store", self.bus_name())
    }

    /// Everything that must exist on the bus for this world.
    pub fn topology(&self) -> Topology {
        self.topology_with_cast(&self.cast)
    }

    /// Like `topology`, as if `cast` were the whole cast.
    pub fn topology_with_cast(&self, cast: &[Arc<Character>]) -> Topology {
        let mut topology = self.topology_of_all(cast);
        let places = self.places.iter().map(|place| {
            let inbox = self.inbox_of_place(place);
            let (_, key) = self.routing.inbox_and_key_of_place(&self.name, place);
            Binding { inbox, key }
        });
        topology.inboxes.extend(places);
        if self.has_bots() {
            topology.inboxes.push(Binding {
                inbox: self.inbox_of_directory(),
                key: format!("{}.directory", self.name),
            });
        }
        topology
    }
}

/// The world that a line is said in.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Setting {
    /// Its slug.
    pub world: String,
    pub title: String,
    pub about: String,
    /// The scripted answers, from which a language model learns about the characters' lives.
    pub answers: Arc<answers::ScriptedAnswers>,
    /// See [`Memory::lore_scan_depth`].
    pub lore_scan_depth: Option<u32>,
}
