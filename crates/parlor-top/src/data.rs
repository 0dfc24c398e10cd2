//! The parts of the server's responses that are shown.

use chrono::{DateTime, Utc};
use serde::Deserialize;
use std::collections::{HashMap, VecDeque};
use std::sync::Arc;

/// Why something can't be shown, in the server's words.
pub(super) type RefusalReason = String;

/// A page of a list.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(super) struct RowList<T> {
    pub(super) items: Vec<T>,
    pub(super) next_cursor: Option<String>,
    /// How many there are in all, where the server counts them.
    pub(super) count: Option<usize>,
}

#[derive(Debug, Clone, Default, Deserialize)]
pub(super) struct WorldRow {
    pub(super) name: String,
    pub(super) title: String,
    pub(super) access: String,
    pub(super) paused: bool,
    pub(super) pace: String,
    pub(super) mechanics: Vec<String>,
}

impl WorldRow {
    /// Whether bots come and go in this world, so that the directory lists who is there.
    pub(super) fn has_bots(&self) -> bool {
        self.mechanics.iter().any(|name| name == "bots")
    }

    /// True where everybody may look at who is there and what is said.
    pub(super) fn is_open(&self) -> bool {
        self.access == "open"
    }
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct StatsRow {
    pub(super) messages_per_second: f64,
    pub(super) conversations_closed: u64,
    pub(super) outbox_depth: u64,
    pub(super) live_viewers: u64,
    /// Messages that the broker delivered but that were never handled, in a world that acknowledges automatically.
    pub(super) messages_lost: u64,
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct InboxRow {
    pub(super) name: String,
    pub(super) character: Option<String>,
    pub(super) ready: u64,
    pub(super) unacked: u64,
    pub(super) consumers: u64,
    pub(super) published_per_second: f64,
    pub(super) delivered_per_second: f64,
}

/// A resident of a world: a bot in its directory, or a member of its cast.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct ResidentRow {
    pub(super) name: String,
    pub(super) since: Option<DateTime<Utc>>,
    pub(super) last_seen: Option<DateTime<Utc>>,
    pub(super) inbox: Option<String>,
    pub(super) dialect: Option<String>,
    /// The number of active conversations that the resident is in.
    pub(super) busy: usize,
    pub(super) foreign: bool,
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(default)]
pub(super) struct CharacterRow {
    pub(super) slug: String,
    pub(super) name: String,
    pub(super) dialect: String,
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct ConversationRow {
    pub(super) id: String,
    pub(super) kind: String,
    pub(super) status: String,
    pub(super) participants: Vec<String>,
    pub(super) topic: Option<String>,
    pub(super) exchanges: u64,
    pub(super) created_at: DateTime<Utc>,
}

impl ConversationRow {
    pub(super) fn is_active(&self) -> bool {
        self.status == "ACTIVE"
    }
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct RoleRow {
    pub(super) role: String,
    pub(super) worlds: Vec<String>,
    pub(super) names: Vec<String>,
    pub(super) pid: Option<u32>,
    pub(super) host: String,
    pub(super) started_at: DateTime<Utc>,
    pub(super) last_seen: Option<DateTime<Utc>>,
    pub(super) status: String,
}

impl RoleRow {
    fn acts_for(&self, world: &str, character: &str) -> bool {
        matches!(self.role.as_str(), "character" | "all")
            && self.worlds.iter().any(|name| name == world)
            && (self.names.is_empty() || self.names.iter().any(|name| name == character))
    }
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub(super) struct MessageRow {
    pub(super) id: String,
    pub(super) from: String,
    pub(super) text: String,
    pub(super) kind: String,
}

/// The rows of a pane.
#[derive(Debug, Clone)]
pub(super) struct PaneRows<T> {
    pub(super) items: Vec<T>,
    /// The total count; more than `items` if only the first ones were requested.
    pub(super) count: usize,
    /// Whether `count` is only a lower bound.
    pub(super) has_more: bool,
}

/// A pane's rows, or why the server refuses them. `None` if they were not requested.
pub(super) type PaneResult<T> = Option<Result<Arc<PaneRows<T>>, RefusalReason>>;

/// A world as the server reported it at one moment. A `None` field was not requested.
#[derive(Debug, Clone, Default)]
pub(super) struct WorldSnapshot {
    pub(super) world: WorldRow,
    /// All worlds of the server, in its order.
    pub(super) worlds: Vec<String>,
    pub(super) stats: Option<StatsRow>,
    pub(super) inboxes: PaneResult<InboxRow>,
    pub(super) people: PaneResult<ResidentRow>,
    pub(super) conversations: PaneResult<ConversationRow>,
    pub(super) roles: PaneResult<RoleRow>,
}

/// Lists the cast of a world without bots as residents: since when a role has acted for each, and how many
/// conversations each is in.
pub(super) fn cast_as_residents(
    world: &str,
    characters: Vec<CharacterRow>,
    inboxes: &[InboxRow],
    conversations: &[ConversationRow],
    roles: &[RoleRow],
) -> Vec<ResidentRow> {
    let inbox_by_character: HashMap<&str, &String> = inboxes
        .iter()
        .filter_map(|inbox| Some((inbox.character.as_deref()?, &inbox.name)))
        .collect();

    let conversation_counts = count_active_conversations(conversations);

    characters
        .into_iter()
        .map(|character| {
            let role = roles
                .iter()
                .find(|role| role.acts_for(world, &character.slug));
            ResidentRow {
                since: role.map(|role| role.started_at),
                last_seen: role.and_then(|role| role.last_seen),
                inbox: inbox_by_character
                    .get(character.slug.as_str())
                    .copied()
                    .cloned(),
                busy: conversation_counts
                    .get(character.name.as_str())
                    .copied()
                    .unwrap_or(0),
                dialect: Some(character.dialect),
                name: character.name,
                foreign: false,
            }
        })
        .collect()
}

/// How many active conversations each participant is in, by name.
fn count_active_conversations(conversations: &[ConversationRow]) -> HashMap<&str, usize> {
    let mut counts: HashMap<&str, usize> = HashMap::new();
    for conversation in conversations
        .iter()
        .filter(|conversation| conversation.is_active())
    {
        for name in &conversation.participants {
            *counts.entry(name).or_default() += 1;
        }
    }
    counts
}

/// The server's data on the screen, as opposed to the user's view state.
#[derive(Debug, Clone, Default)]
pub(super) struct ScreenData {
    pub(super) figures: WorldSnapshot,
    /// Depth of each inbox, oldest first.
    pub(super) depths: Arc<HashMap<String, VecDeque<u64>>>,
    /// Lines said per second, oldest first.
    pub(super) rates: VecDeque<u64>,
    /// When the figures arrived.
    pub(super) received_at: DateTime<Utc>,
}
