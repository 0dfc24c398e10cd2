//! The JSON types of responses and live events, with their schemas. The model's conversations and messages are sent
//! as they are: [`Conversation`] and [`Message`] only describe them (a test keeps the two in sync).

use self::mystery::MysteryShape;
use crate::access::Viewer;
mod mystery;
mod own_life;

use self::own_life::OwnLifeState;
use crate::described::ToSchema;
use chrono::{DateTime, Utc};
use parlor_engine::settings::rooms::Rooms;
use parlor_model as model;
use parlor_model::Name;
use parlor_model::conversations::pace::Pace;
use parlor_model::steps::topology::ExchangeKind;
use parlor_ports::page::Page;
use parlor_ports::stored_enum::StoredEnum;
use parlor_services::model_connector::ModelConnector;
use parlor_world::{Access, InboxKind};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use uuid::Uuid;

/// One page of a list.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct List<T> {
    /// The items.
    pub items: Vec<T>,
    /// Pass it as `cursor` to get the next page; null on the last page.
    #[schema(required = true)]
    pub next_cursor: Option<String>,
}

impl<T> List<T> {
    /// A complete list, with no next page.
    pub fn whole(items: Vec<T>) -> Self {
        Self {
            items,
            next_cursor: None,
        }
    }

    pub fn of<U: Into<T>>(page: Page<U>) -> Self {
        Self::mapped(page, Into::into)
    }

    pub(crate) fn mapped<U>(page: Page<U>, convert: impl FnMut(U) -> T) -> Self {
        Self {
            items: page.items.into_iter().map(convert).collect(),
            next_cursor: page.next.map(|cursor| cursor.to_string()),
        }
    }
}

impl<T> FromIterator<T> for List<T> {
    fn from_iter<I: IntoIterator<Item = T>>(items: I) -> Self {
        Self::whole(items.into_iter().collect())
    }
}

/// The kind of a conversation: two characters (`duet`), gossip behind somebody's back (`side`), several characters
/// (`group`), events at a place (`scene`), public posts (`feed`), or a person and a character (`session`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum ConversationKind {
    Duet,
    Side,
    Group,
    Scene,
    Feed,
    Session,
}

/// Whether a conversation is still going on.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "UPPERCASE")]
pub enum ConversationStatus {
    Active,
    Closed,
}

/// Said to the others (`line`), a comment from outside (`aside`), or an event at a place (`scene`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum MessageKind {
    Line,
    Aside,
    Scene,
}

/// A character or a person.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum SpeakerRole {
    Ai,
    User,
}

/// A conversation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({
    "id": "5b0e2f3c-6b1e-5c53-9d0b-0d7c1a2f9f10", "world": "friends", "kind": "duet",
    "parentId": null, "status": "ACTIVE", "participants": ["Ross", "Rachel"],
    "topic": "the dinosaur exhibit", "exchanges": 3,
    "createdAt": "2026-01-31T18:00:00Z", "endedAt": null
}))]
pub struct Conversation {
    /// Its id.
    pub id: Uuid,
    /// The world's slug.
    pub world: String,
    /// Its kind.
    pub kind: ConversationKind,
    /// The conversation that a side thread branched off from.
    #[schema(required = true)]
    pub parent_id: Option<Uuid>,
    /// Active or closed.
    pub status: ConversationStatus,
    /// Display names, the one who opened it first.
    pub participants: Vec<String>,
    /// What it is about.
    #[schema(required = true)]
    pub topic: Option<String>,
    /// Exchanges so far; a side thread continues its parent's count.
    pub exchanges: u32,
    /// When it was opened.
    pub created_at: DateTime<Utc>,
    /// When it was closed.
    #[schema(required = true)]
    pub ended_at: Option<DateTime<Utc>>,
}

/// One line said in a conversation.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({
    "id": "0c4ff4d1-6f7b-5b5c-8a51-2f6a3d1c9e55",
    "conversationId": "5b0e2f3c-6b1e-5c53-9d0b-0d7c1a2f9f10", "parentId": null,
    "conversationKind": "duet", "order": 1, "from": "Ross", "to": ["Rachel"],
    "text": "Did you know that it had feathers?", "kind": "line", "role": "ai",
    "sentiment": 0.2, "heardFrom": [], "fallback": false, "createdAt": "2026-01-31T18:00:01Z"
}))]
pub struct Message {
    /// Its id.
    pub id: Uuid,
    /// The conversation.
    pub conversation_id: Uuid,
    /// The conversation's parent, for a side thread.
    #[schema(required = true)]
    pub parent_id: Option<Uuid>,
    /// The conversation's kind.
    pub conversation_kind: ConversationKind,
    /// 1..n over the lines of the conversation; asides have a count of their own.
    #[schema(minimum = 1)]
    pub order: u32,
    /// Who said it (display name).
    pub from: String,
    /// To whom (display names).
    pub to: Vec<String>,
    /// The words.
    pub text: String,
    /// Line, aside or scene.
    pub kind: MessageKind,
    /// A character or a person.
    pub role: SpeakerRole,
    /// VADER compound score.
    #[schema(minimum = -1.0, maximum = 1.0)]
    pub sentiment: f64,
    /// For hearsay: who told it, then who told them, back to who said it first.
    pub heard_from: Vec<String>,
    /// True if a fallback dialect wrote it instead of the requested one.
    pub fallback: bool,
    /// When it was said.
    pub created_at: DateTime<Utc>,
}

/// A world.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[schema(example = json!({
    "name": "friends", "title": "Central Perk", "about": "Friends who can't let a remark go.",
    "access": "open", "paused": false, "pace": "1s", "characters": ["ross", "rachel"],
    "mechanics": ["exchange_limit", "gossip"], "stage": "table", "guests": true, "talk": "room",
    "routing": {
        "inbox": "character", "exchange": {"name": "friends-exchange", "type": "direct"},
        "queue": "q-{Name}", "key": "{Name}", "answers": null
    },
    "aliases": ["/start-convo-bro"], "model": null, "takesModel": true, "ownLife": null,
    "mayOperate": true, "mayOperateServer": true, "lineBytesMax": 10000
}))]
pub struct World {
    /// Its slug.
    pub name: String,
    /// Its display name.
    pub title: String,
    /// One sentence about it.
    pub about: String,
    /// Who may enter: anybody (`open`) or signed-in people (`session`).
    #[schema(value_type = crate::word_sets::WorldAccessName)]
    pub access: Access,
    /// Nothing is said while it is paused.
    pub paused: bool,
    /// The pause between lines: `0`, `500ms`, `1s`, ..
    pub pace: String,
    /// Slugs of the characters that the caller may see.
    pub characters: Vec<String>,
    /// Names of the mechanics that are switched on.
    pub mechanics: Vec<String>,
    /// Signed-in people may make rooms in it, and join in.
    pub rooms: bool,
    /// How the page draws it.
    pub stage: Stage,
    /// Omitted if it is no mystery.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub mystery: Option<MysteryShape>,
    /// True if it shows its players values, which `GET /me/playthroughs/{world}` has; omitted otherwise.
    #[serde(
        rename = "hasValues",
        default,
        skip_serializing_if = "std::ops::Not::not"
    )]
    #[schema(required = false)]
    pub has_values: bool,
    /// True if a player's own token can only begin talks, speak and read; omitted otherwise.
    #[serde(
        rename = "playersOnlyPlay",
        default,
        skip_serializing_if = "std::ops::Not::not"
    )]
    #[schema(required = false)]
    pub players_only_play: bool,
    /// The first lines of a talk need no account: see `POST /guests`.
    pub guests: bool,
    /// How people talk with its characters; null if they can't.
    #[schema(required = true)]
    pub talk: Option<TalkKind>,
    /// Its names on the bus.
    pub routing: Routing,
    /// `GET` paths that start a conversation.
    pub aliases: Vec<String>,
    /// The language models that characters speak through (`gemini:gemini-3.5-flash-lite`); null if everybody speaks
    /// scripted lines.
    #[schema(required = true)]
    pub model: Option<String>,
    /// Somebody in it would speak through a model, if the server had one.
    #[serde(rename = "takesModel")]
    pub takes_model: bool,
    /// Null if its characters do nothing among themselves, or there is no model for that.
    #[serde(rename = "ownLife")]
    #[schema(required = true)]
    pub own_life: Option<OwnLifeState>,
    /// The caller may pause it, set its pace and close its conversations.
    #[serde(rename = "mayOperate")]
    pub may_operate: bool,
    /// The caller may operate the server, for example to connect a model or open worlds, even if they may not enter
    /// this world.
    #[serde(rename = "mayOperateServer")]
    pub may_operate_server: bool,
    /// True if it was opened while the server ran, and false if the server was started with it.
    pub opened: bool,
    /// The longest line that a person may say, in bytes of UTF-8.
    #[serde(rename = "lineBytesMax")]
    pub line_bytes_max: usize,
}

/// How the page draws a world: a table, a map, the nest of companions, a street of posts, a wall of portraits, the
/// case of a mystery.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Stage {
    Table,
    Map,
    Nest,
    Street,
    Wall,
    Case,
}

impl Stage {
    /// The stage named in the world's file, or else the one that fits its mechanics.
    pub(crate) fn of(world: &parlor_world::World) -> Self {
        match world.visiting.stage {
            Some(stage) => stage.into(),
            None if world.plot.mystery.is_some() => Self::Case,
            None if world.mechanics.contains_key("travel") => Self::Map,
            None if world.mechanics.contains_key("group") => Self::Nest,
            None if world.mechanics.contains_key("feed") => Self::Street,
            None if world.has_chat() => Self::Wall,
            None => Self::Table,
        }
    }
}

/// How people talk with characters: `chat` (`/me/sessions`) or `room` (`/me/rooms`).
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum TalkKind {
    Chat,
    Room,
}

impl TalkKind {
    pub(crate) fn of(world: &parlor_world::World) -> Option<Self> {
        if world.has_chat() {
            return Some(Self::Chat);
        }
        matches!(Rooms::of(world), Ok(Some(_))).then_some(Self::Room)
    }
}

/// A world's names on the bus.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Routing {
    /// What has an inbox: `character`, `conversation`, `place` or `shared`.
    #[schema(value_type = crate::word_sets::InboxKindName)]
    pub inbox: InboxKind,
    /// The exchange.
    pub exchange: Exchange,
    /// Template of the queue or topic.
    pub queue: String,
    /// Template of the routing key.
    pub key: String,
    /// The inbox for characters' answers to people; null in a world without chats.
    #[schema(required = true)]
    pub answers: Option<String>,
}

/// An exchange of the bus.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct Exchange {
    /// Its name.
    pub name: String,
    /// `direct`, `topic` or `fanout`.
    #[serde(rename = "type")]
    #[schema(value_type = crate::word_sets::ExchangeTypeName)]
    pub kind: ExchangeKind,
}

/// A character of the cast.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({
    "slug": "ross", "name": "Ross", "persona": "A palaeontologist who corrects people.",
    "traits": {"openness": 0.6}, "likes": ["science"], "catchphrases": ["We were on a break!"],
    "about": "A palaeontologist who corrects people.", "id": null, "dialect": "banter", "present": true
}))]
pub struct Character {
    /// For URLs.
    pub slug: String,
    /// Display name.
    pub name: String,
    /// Who they are, for a language model. Only their owner gets it, or an operator if they have none.
    #[schema(required = true)]
    pub persona: Option<String>,
    /// Who they are, for visitors.
    #[schema(required = true)]
    pub about: Option<String>,
    /// The id to use with `/me/sessions`; null in a world without chats.
    #[schema(required = true)]
    pub id: Option<Uuid>,
    /// Big Five traits, each 0 to 1.
    pub traits: BTreeMap<String, f64>,
    /// What they like to talk about.
    pub likes: Vec<String>,
    /// Their catchphrases.
    pub catchphrases: Vec<String>,
    /// The text generator that speaks for them.
    pub dialect: String,
    /// Where they come from.
    pub origin: Origin,
    /// False if somebody other than an operator has published them. The world's front page leaves those out.
    pub featured: bool,
    /// There is a picture of them, at `/api/worlds/{world}/characters/{slug}/picture`.
    pub picture: bool,
    /// True if a running role acts for them.
    pub present: bool,
}

/// Where a character comes from.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum Origin {
    /// The world's file.
    World,
    /// Brought in as a card.
    Catalogue,
    /// Somebody's program, which registered itself.
    Registered,
}

/// A conversation was started.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({
    "status": "started", "conversationId": "5b0e2f3c-6b1e-5c53-9d0b-0d7c1a2f9f10",
    "with": "Rachel"
}))]
pub struct Started {
    /// Always `started`.
    #[schema(value_type = String)]
    pub status: &'static str,
    /// The conversation.
    pub conversation_id: Uuid,
    /// Display name of the one who is spoken to.
    pub with: String,
}

impl Started {
    pub fn of(started: parlor_services::director::StartResult) -> Self {
        Self {
            status: "started",
            conversation_id: started.conversation.id.0,
            with: started.with,
        }
    }
}

/// A message as `/api/sync` shows it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({
    "conversationId": "5b0e2f3c-6b1e-5c53-9d0b-0d7c1a2f9f10", "from": "Ross", "to": "Rachel",
    "message": "Did you know that it had feathers?", "step": 1,
    "createdAt": "2026-01-31T18:00:01Z"
}))]
pub struct SyncLine {
    /// The conversation.
    pub conversation_id: Uuid,
    /// Who said it.
    pub from: String,
    /// To whom; several are separated by a comma.
    pub to: String,
    /// The words.
    pub message: String,
    /// Its order in the conversation.
    pub step: u32,
    /// When it was said.
    pub created_at: DateTime<Utc>,
}

/// A world was paused or resumed: the data of `world.paused` and `world.resumed`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct WorldPaused {
    /// The world's slug.
    pub world: String,
    /// Whether it is paused now.
    pub paused: bool,
}

/// A world's pace was set: the data of `world.changed`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[schema(example = json!({"world": "friends", "pace": "500ms"}))]
pub struct WorldChanged {
    /// The world's slug.
    pub world: String,
    /// The pause between lines from now on: `0`, `500ms`, `1s`, ..
    pub pace: String,
}

/// Converts between two enums whose variants have the same names.
macro_rules! same_variants {
    ($from:ty => $to:ty: $($variant:ident),+) => {
        impl From<$from> for $to {
            fn from(value: $from) -> Self {
                match value {
                    $(<$from>::$variant => Self::$variant,)+
                }
            }
        }
    };
}
pub(crate) use same_variants;

same_variants!(ConversationKind => model::ConversationKind: Duet, Side, Group, Scene, Feed, Session);
same_variants!(ConversationStatus => model::ConversationStatus: Active, Closed);
same_variants!(parlor_world::Origin => Origin: World, Catalogue, Registered);
same_variants!(parlor_world::WorldStage => Stage: Table, Map, Nest, Street, Wall, Case);

impl From<model::Message> for SyncLine {
    fn from(message: model::Message) -> Self {
        Self {
            conversation_id: message.conversation_id.0,
            from: message.from.into(),
            to: message.to.join(", "),
            message: message.text,
            step: message.order,
            created_at: message.created_at,
        }
    }
}

/// A move: one message that takes characters from one place to another. Also the data of `characters.moved`.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Move {
    /// Its id.
    pub(crate) id: Uuid,
    /// The world's slug.
    pub(crate) world: String,
    /// The run that it belongs to.
    pub(crate) run: Uuid,
    /// Its group within the run.
    pub(crate) group: Uuid,
    /// From where (display name); null at the start of a group.
    #[schema(required = true)]
    pub(crate) from: Option<String>,
    /// To where (display name).
    pub(crate) to: String,
    /// Slug of `from`.
    #[schema(required = true)]
    pub(crate) from_slug: Option<String>,
    /// Slug of `to`.
    pub(crate) to_slug: String,
    /// The place that they are bound for (display name), where `to` is only on the way there; else null.
    #[schema(required = true)]
    pub(crate) bound_for: Option<String>,
    /// The queue or topic that it is sent to.
    pub(crate) queue: String,
    /// Who goes (display names). Nobody at the start of a group.
    pub(crate) characters: Vec<String>,
    /// Their slugs, in the same order.
    pub(crate) slugs: Vec<String>,
    /// `sent` (on the way) or `arrived`.
    #[schema(value_type = crate::word_sets::MoveStateName)]
    pub(crate) state: model::MoveState,
    /// What happened where they set out: one sentence of at most 20 words.
    pub(crate) scene: String,
    /// Who took part in it (display names).
    pub(crate) took_part: Vec<String>,
    /// The outcome.
    pub(crate) consequence: String,
    /// The storyline of which the scene is a part; left out if it stands alone.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(nullable = false)]
    pub(crate) storyline: Option<StorylinePart>,
    /// Who decided: `start`, `script`, `model` or `hand`.
    #[schema(value_type = crate::word_sets::MoverName)]
    pub(crate) by: String,
    /// When they set out.
    pub(crate) at: DateTime<Utc>,
    /// When the other place received them.
    #[schema(required = true)]
    pub(crate) arrived_at: Option<DateTime<Utc>>,
}

/// Where a scene stands in a storyline. All its parts have the same `group`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub(crate) struct StorylinePart {
    /// The storyline's title.
    pub(crate) title: String,
    /// The number of this part, from 1.
    pub(crate) part: u32,
    /// How many parts the storyline has.
    pub(crate) parts: u32,
}

impl From<model::Move> for Move {
    fn from(movement: model::Move) -> Self {
        let storyline = movement
            .incident
            .current_storyline()
            .map(|storyline| StorylinePart {
                title: storyline.title.clone(),
                part: storyline.part,
                parts: storyline.parts,
            });
        Self {
            id: movement.id.0,
            world: movement.world.to_string(),
            run: movement.run.0,
            group: movement.group.0,
            from: movement.from.as_ref().map(|place| place.name.clone()),
            to: movement.to.name.clone(),
            from_slug: movement.from.as_ref().map(|place| place.slug.to_string()),
            to_slug: movement.to.slug.to_string(),
            bound_for: movement.bound_for.map(|place| place.name),
            queue: movement.inbox,
            characters: movement
                .characters
                .iter()
                .map(|character| character.name.clone())
                .collect(),
            slugs: movement
                .characters
                .iter()
                .map(|character| character.slug.to_string())
                .collect(),
            state: movement.state,
            scene: movement.incident.text,
            took_part: strings(movement.incident.took_part),
            consequence: movement.incident.consequence,
            storyline,
            by: movement.by.word().to_owned(),
            at: movement.sent_at,
            arrived_at: movement.arrived_at,
        }
    }
}

/// How busy the server is.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({
    "messagesPerSecond": 42.0, "messagesPerSecondOver10s": 40.5, "messagesPerSecondOver60s": 12.2,
    "conversationsActive": 12, "conversationsClosed": 4810, "conversationsAtLeast": false,
    "outboxDepth": 12, "messagesLost": 0, "liveViewers": 2
}))]
pub(crate) struct Stats {
    /// Messages stored in the last second, as reported by the roles.
    pub(crate) messages_per_second: f64,
    /// The mean of the last ten seconds.
    #[serde(rename = "messagesPerSecondOver10s")]
    pub(crate) messages_per_second_over_10s: f64,
    /// The mean of the last minute.
    #[serde(rename = "messagesPerSecondOver60s")]
    pub(crate) messages_per_second_over_60s: f64,
    /// Active conversations.
    pub(crate) conversations_active: u32,
    /// Closed conversations.
    pub(crate) conversations_closed: u32,
    /// True if there are more than these: counting stops at 100,000.
    pub(crate) conversations_at_least: bool,
    /// Envelopes that are still to be sent, or in transit on a bus that stores nothing.
    pub(crate) outbox_depth: u64,
    /// Messages that were lost with the process that was handling them.
    pub(crate) messages_lost: u64,
    /// Live-event readers of this gateway.
    pub(crate) live_viewers: usize,
}

impl World {
    /// A world as `viewer` may see it, with its current paused state, `pace` and language model.
    pub(crate) fn seen_by(
        viewer: &Viewer,
        world: &parlor_world::World,
        is_paused: bool,
        pace: Pace,
        models: &dyn ModelConnector,
        line_bytes_max: usize,
    ) -> Self {
        let routing = &world.routing;
        Self {
            name: world.name.to_string(),
            title: world.title.clone(),
            about: world.about.clone(),
            access: world.access,
            paused: is_paused,
            pace: pace.to_string(),
            characters: viewer
                .cast(world)
                .map(|character| character.address().to_string())
                .collect(),
            mechanics: world.mechanics.keys().cloned().collect(),
            stage: Stage::of(world),
            guests: world.visiting.admits_guests,
            talk: TalkKind::of(world),
            mystery: MysteryShape::of(world),
            players_only_play: world.plot.players_only_play,
            has_values: world.plot.shows_values(),
            rooms: matches!(Rooms::of(world), Ok(Some(_))),
            routing: Routing {
                inbox: routing.inbox,
                exchange: Exchange {
                    name: routing.exchange.clone(),
                    kind: routing.exchange_kind,
                },
                queue: routing.queue.to_string(),
                key: routing.key.to_string(),
                answers: routing.answers.clone(),
            },
            aliases: world.trigger.aliases.clone(),
            model: models.model_of(world),
            takes_model: world.takes_model(),
            own_life: models
                .own_life(world, pace.duration())
                .map(|life| OwnLifeState::of(life, world, models.model_of(world))),
            may_operate: viewer.may_enter(world) && viewer.require_operator().is_ok(),
            may_operate_server: viewer.require_operator().is_ok(),
            opened: world.edition.standing == parlor_world::WorldStanding::Opened,
            line_bytes_max,
        }
    }
}

impl Character {
    /// A character as `viewer` may see it. `present` is true if a live role acts for it.
    pub(crate) fn seen_by(
        viewer: &Viewer,
        world: &parlor_world::World,
        character: &parlor_world::Character,
        present: bool,
    ) -> Self {
        Self {
            persona: viewer
                .may_read_persona(world, character)
                .then(|| character.description().into_owned()),
            ..Self::without_persona(viewer, world, character, present)
        }
    }

    /// The words that introduce a character to `viewer`.
    pub(crate) fn about(
        viewer: &Viewer,
        world: &parlor_world::World,
        character: &parlor_world::Character,
    ) -> Option<String> {
        let about = character.about.trim();
        if !about.is_empty() {
            return Some(about.to_owned());
        }

        // A persona is for the model and may give the story away, but the notes of a card's creator are for people.
        let card = character.card.as_ref()?;
        viewer
            .may_read_notes(world, character)
            .then(|| card.blurb())
            .filter(|notes| !notes.is_empty())
    }

    /// A character without its description. `present` says whether a running role acts for it.
    pub(crate) fn without_persona(
        viewer: &Viewer,
        world: &parlor_world::World,
        character: &parlor_world::Character,
        present: bool,
    ) -> Self {
        Self {
            about: Self::about(viewer, world, character),
            id: world
                .has_chat()
                .then(|| model::talks::session::character_id(&world.name, &character.slug)),
            slug: character.address().to_string(),
            name: character.name.to_string(),
            persona: None,
            traits: character.traits.clone(),
            likes: character.likes.clone(),
            catchphrases: character.catchphrases.clone(),
            dialect: world.dialect_of(character).to_owned(),
            featured: character.is_featured,
            origin: character.origin.into(),
            picture: character.picture,
            present,
        }
    }
}

pub(crate) fn strings(names: Vec<Name>) -> Vec<String> {
    names.into_iter().map(Into::into).collect()
}

/// The model's enums are sent as they are. These conversions stop compiling when one gains a variant that the schema
/// lacks.
#[cfg(test)]
mod tests {
    use super::*;

    same_variants!(model::ConversationKind => ConversationKind: Duet, Side, Group, Scene, Feed, Session);
    same_variants!(model::ConversationStatus => ConversationStatus: Active, Closed);
    same_variants!(model::MessageKind => MessageKind: Line, Aside, Scene);
    same_variants!(model::SpeakerRole => SpeakerRole: Ai, User);
}
