//! Resumes conversations after a restore.
//!
//! The store and the bus are then from different moments: events that were in flight during the
//! backup are gone, and those on the bus belong to a history that no longer exists. So the next
//! event of each active conversation is put into the outbox again. It keeps its id, so a duplicate
//! delivery has no effect.

use parlor_engine::Engine;
use parlor_model::{
    Clock, Conversation, ConversationStatus, Effects, Envelope, MessageKind, OutboxRow,
};
use parlor_ports::store::{ConversationFilter, ConversationStore, MessageCursor, Store};
use parlor_world::World;
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

/// Rows read per query.
const PAGE: u32 = 500;
/// The maximum depth of a side thread below its root conversation.
const PARENTS_MAX: usize = 64;

/// Requeues the active conversations of a world and returns how many.
pub(super) async fn active_conversations(
    store: &dyn Store,
    world: &Arc<World>,
    clock: &dyn Clock,
) -> anyhow::Result<u64> {
    // The engine is needed only to rebuild openings, so it gets no particular seed and no pace.
    let engine = Engine::new(world.clone(), 0, Duration::ZERO)?;
    let filter = ConversationFilter {
        world: Some(world.name.clone()),
        status: Some(ConversationStatus::Active),
        ..ConversationFilter::default()
    };

    let mut after = None;
    let mut requeued = 0;
    loop {
        let page = store.conversations(&filter, after, PAGE).await?;
        let mut batch = Vec::new();
        for conversation in page.items {
            if let Some(mut row) = next_event(store, &engine, world, conversation).await? {
                row.is_parked = true;
                row.due_at = clock.now();
                let mut effects = Effects::none(row.envelope.id);
                effects.sends.push(row);
                batch.push(effects);
            }
        }

        requeued += batch.len() as u64;
        store.commit(&batch).await?;
        after = page.next;
        if after.is_none() {
            return Ok(requeued);
        }
    }
}

/// The event that the conversation is waiting for: its opening, or the delivery of its last line. `None` if the opening
/// can't be rebuilt, or if that line's hearer is not in the world.
async fn next_event(
    store: &dyn Store,
    engine: &Engine,
    world: &World,
    conversation: Conversation,
) -> anyhow::Result<Option<OutboxRow>> {
    let trace_id = root_id(store, &conversation).await?;

    let Some(last_line) = last_line_of(store, &conversation).await? else {
        let opening = engine.reopen(conversation, None);
        return Ok(opening.and_then(|effects| effects.sends.into_iter().next()));
    };

    let Some(hearer) = last_line
        .to
        .first()
        .and_then(|name| world.character_named(name))
    else {
        return Ok(None);
    };
    let due_at = last_line.created_at;
    let envelope = Envelope::said(&world.name, &Arc::new(last_line), &hearer.slug, trace_id);
    Ok(Some(OutboxRow {
        inbox: world.inbox_in(&conversation, hearer),
        due_at,
        envelope: Arc::new(envelope),
        is_parked: true,
    }))
}

/// The last line of a conversation, not counting asides and scenes.
async fn last_line_of(
    store: &dyn Store,
    conversation: &Conversation,
) -> anyhow::Result<Option<parlor_model::Message>> {
    let mut last_line = None;
    let mut after = MessageCursor::Start;
    loop {
        let page = store.messages(conversation.id, after, PAGE).await?;
        let mut lines = page.items.into_iter();
        last_line = lines
            .rfind(|message| message.kind == MessageKind::Line)
            .or(last_line);
        match page.next {
            Some(cursor) => after = MessageCursor::Cursor(cursor),
            None => return Ok(last_line),
        }
    }
}

/// The id of the root conversation, which is also the trace's id.
async fn root_id(store: &dyn Store, conversation: &Conversation) -> anyhow::Result<Uuid> {
    let mut id = conversation.id;
    let mut parent = conversation.parent_id;
    for _ in 0..PARENTS_MAX {
        let Some(parent_id) = parent else { break };
        id = parent_id;
        parent = ConversationStore::conversation(store, parent_id)
            .await?
            .and_then(|ancestor| ancestor.parent_id);
    }
    Ok(id.0)
}
