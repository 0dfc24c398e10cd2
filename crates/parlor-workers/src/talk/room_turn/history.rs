//! The lines of its own room that a character answers from.

use crate::memory::Forgetting;
use crate::step::WorldRuntime;
use crate::turn::{HISTORY_BYTES_MAX, TalkHistory, TurnContext, chat_model};
use parlor_engine::rooms::GENTLE_ROOM_LINES;
use parlor_model::LineCare;
use parlor_model::room::RoomLine;
use parlor_ports::PortResult;
use parlor_ports::memories::HeardLineFilter;
use parlor_ports::store::Store;

/// Most lines read for a model. Older ones are recalled.
const MODEL_LINES_MAX: u32 = 3 * BLOCK_LINES;
/// The start of a model's history advances in blocks of this many lines, so that its provider can cache the prompt.
const BLOCK_LINES: u32 = 100;
/// The same where lines are so long that those blocks exceed the bytes.
const LONG_BLOCK_LINES: u32 = 20;
/// The fewest lines of history that are read for a scripted dialect, which knows a person only from these.
const SCRIPTED_LINES_MIN: u32 = 60;

/// What the character heard before the line with the order `before`. It ends with `last`, since dialects answer or
/// continue the last line.
pub(super) async fn load_history(
    store: &dyn Store,
    runtime: &WorldRuntime,
    context: &TurnContext<'_>,
    before: u32,
    last: Vec<RoomLine>,
) -> PortResult<TalkHistory> {
    let mut filter = HeardLineFilter {
        room: context.room.id,
        character: context.turn.speaker,
        listeners: Vec::new(),
        gossip_about: Vec::new(),
        before,
        lines_max: MODEL_LINES_MAX,
        bytes_max: HISTORY_BYTES_MAX,
    };
    let has_model = chat_model(runtime, &context.me).is_some();
    if !has_model {
        // A scripted dialect can't keep a secret.
        let seats = context.audience.iter().copied();
        filter.listeners = seats
            .filter(|seat| context.account_at(*seat).is_some())
            .collect();
        filter.lines_max = runtime.engine.world().memory.window.max(SCRIPTED_LINES_MIN);
    }
    let mut heard = store.heard_lines(&filter).await?;
    let after = if has_model { start(&heard, before) } else { 0 };
    let is_whole = after == 0 && heard.first().map_or(before, |line| line.order) == 1;
    let care = care_owed(context, &heard, has_model);
    // What was said while the room was a chat, or in a crisis, is for those who heard it.
    let is_shared = |line: &RoomLine| {
        let mut missed = context
            .audience
            .iter()
            .filter(|seat| !line.audience.contains(seat));
        let is_private = context.room.is_from_chat(line) || line.crisis_care().is_some();
        !is_private || missed.next().is_none()
    };
    heard.retain(|line| {
        context.is_own_memory(line) && is_shared(line) && last.iter().all(|one| one.id != line.id)
    });
    let is_latest = |line: &RoomLine| line.order > after && line.passes_on.is_none();
    let mut lines: Vec<_> = heard.into_iter().filter(is_latest).collect();
    // A talk that a person continues still has their own latest lines.
    let asker = context.account_at(context.turn.asker);
    let people = lines.iter().filter_map(|line| line.account);
    let people = people.filter(|person| Some(*person) != asker).collect();
    let forgetting = Forgetting::load(store, &context.room.world, &context.me.slug, people).await?;
    lines.retain(|line| !forgetting.covers(line));
    lines.extend(last);
    Ok(TalkHistory {
        lines,
        answer: context.turn.rewrites.unwrap_or(context.turn.id),
        before,
        is_whole,
        care,
    })
}

/// The mark of the line that is answered. A model is also gentle with the others at the table; a script's gentle lines
/// would tell them that something is wrong.
fn care_owed(context: &TurnContext<'_>, heard: &[RoomLine], has_model: bool) -> Option<LineCare> {
    let recent = heard.iter().rev().take(GENTLE_ROOM_LINES as usize);
    let addressed = context.account_at(context.turn.to);
    let of_others = recent.filter(|line| has_model && line.account != addressed);
    of_others
        .map(|line| line.crisis_care().cloned())
        .fold(context.turn.care.clone(), LineCare::graver)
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
