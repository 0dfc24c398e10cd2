//! Bots, as the directory shows them.

use crate::described::ToSchema;
use chrono::{DateTime, Utc};
use parlor_ports::directory::BotRecord;
use parlor_world::World;
use serde::Serialize;

/// A bot.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({
    "name": "abc123", "world": "chatter", "since": "2026-11-27T10:00:00Z",
    "lastSeen": "2026-11-27T10:05:03Z", "inbox": "chatter.abc123", "dialect": "gibberish",
    "busy": 1, "foreign": false
}))]
pub(crate) struct Bot {
    /// Its name.
    pub(crate) name: String,
    /// Slug of its world.
    pub(crate) world: String,
    /// When it came.
    pub(crate) since: DateTime<Utc>,
    /// When its holder was last heard from.
    pub(crate) last_seen: DateTime<Utc>,
    /// The queue or topic where it is reached.
    pub(crate) inbox: String,
    /// Its dialect; null for an external program, which writes its own lines.
    #[schema(required = true)]
    pub(crate) dialect: Option<String>,
    /// How many conversations it is in.
    pub(crate) busy: u32,
    /// True if an external program speaks for it.
    pub(crate) foreign: bool,
}

impl Bot {
    pub(crate) fn of(world: &World, bot: BotRecord, busy: u32) -> Self {
        let foreign = bot.is_foreign();
        let character = world.bot_of(bot.name.clone(), bot.dialect.as_deref(), foreign);
        Self {
            inbox: world.inbox_of(&character),
            name: bot.name.to_string(),
            world: world.name.to_string(),
            since: bot.since,
            last_seen: bot.last_seen,
            dialect: (!foreign).then_some(character.dialect),
            busy,
            foreign,
        }
    }
}

/// One page of the directory.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct BotList {
    /// Bots, by name.
    pub(crate) items: Vec<Bot>,
    /// Pass it as `cursor` to get the next page; null on the last page.
    #[schema(required = true)]
    pub(crate) next_cursor: Option<String>,
    /// How many there are in all.
    pub(crate) count: u64,
}
