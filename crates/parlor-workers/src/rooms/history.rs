//! The lines of its own room that a character answers from.

use super::forgetting::Forgetting;
use super::turn::TurnContext;
use crate::chat::limits::HISTORY_BYTES_MAX;
use parlor_model::World;
use parlor_model::room::RoomLine;
use parlor_ports::PortResult;
use parlor_ports::memories::HeardLineFilter;
use parlor_ports::store::Store;

/// Most lines read for a model. Those older than the last two or three blocks are only recalled when relevant.
const MODEL_LINES_MAX: u32 = 2_000;
/// The start of a model's history advances in blocks of this many lines, so that its provider can cache the prompt.
const BLOCK_LINES: u32 = 100;
/// The same where lines are so long that those blocks exceed the bytes.
const LONG_BLOCK_LINES: u32 = 20;
/// The fewest lines of history that are read for a scripted dialect, which knows a person only from these.
const SCRIPTED_LINES_MIN: u32 = 60;

pub(super) struct RoomHistory {
    /// The latest lines, oldest first, and then the one to answer.
    pub(super) lines: Vec<RoomLine>,
    /// All that was read, oldest first: also older lines, and gossip about those who listen.
    pub(super) heard: Vec<RoomLine>,
}

impl RoomHistory {
    /// What the character heard before the line with the order `before`.
    pub(super) async fn load(
        store: &dyn Store,
        world: &World,
        context: &TurnContext<'_>,
        before: u32,
        has_model: bool,
    ) -> PortResult<Self> {
        let mut filter = HeardLineFilter {
            room: context.room.id,
            character: context.turn.speaker,
            listeners: Vec::new(),
            gossip_about: Vec::new(),
            before,
            lines_max: MODEL_LINES_MAX,
            bytes_max: HISTORY_BYTES_MAX,
        };
        if has_model {
            filter.gossip_about = context.listeners();
        } else {
            // A scripted dialect can't keep a secret.
            filter.listeners = context.people.iter().map(|one| one.seat).collect();
            filter.lines_max = world.memory.window.max(SCRIPTED_LINES_MIN);
        }
        let mut heard = store.heard_lines(&filter).await?;
        let after = if has_model { start(&heard, before) } else { 0 };
        heard.retain(|line| context.is_own_memory(line));
        let latest = heard.iter().filter(|line| {
            line.order > after && line.passes_on.is_none() && line.id != context.turn.cause
        });
        let mut lines: Vec<_> = latest.cloned().collect();
        // As in a chat, a talk that a person continues still has their own latest lines.
        let asker = context.account_at(context.turn.asker);
        let people = lines.iter().filter_map(|line| line.account);
        let others = people.filter(|person| Some(*person) != asker).collect();
        let forgetting = Forgetting::load(store, context, others).await?;
        lines.retain(|line| !forgetting.covers(line.account, line.at));
        // Dialects answer the last line.
        lines.push(context.cause.clone());
        Ok(Self { lines, heard })
    }
}

/// The order after which a model's history starts.
fn start(heard: &[RoomLine], before: u32) -> u32 {
    let by_lines = ((before - 1) / BLOCK_LINES).saturating_sub(2) * BLOCK_LINES;
    let bytes: usize = heard.iter().map(|line| line.text.len()).sum();
    match heard.first() {
        Some(oldest) if bytes >= HISTORY_BYTES_MAX as usize => {
            by_lines.max(oldest.order.next_multiple_of(LONG_BLOCK_LINES))
        }
        _ => by_lines,
    }
}
