//! The read side of the hot path: loads the scene for each event of a batch.

use crate::codec::{
    self, CONVERSATION, CONVERSATION_COLUMNS, MESSAGE, MESSAGE_AUDIENCE, MESSAGE_ID, MessageContext,
};
use crate::core::commit::{self, EncodedStep};
use crate::core::pacing;
use crate::core::recall;
use crate::decode::{decode, decode_at};
use crate::fault::Result;
use crate::parameter::params;
use crate::store::SqliteStore;
use async_trait::async_trait;
use parlor_model::{Conversation, Effects, Message, MessageId};
use parlor_ports::PortResult;
use parlor_ports::recall::reminder;
use parlor_ports::store::{CommitOutcome, SceneRecord, SceneRequest, StepStore};
use parlor_store_sql::recent_messages::{CachedScene, RecentMessages};
use rusqlite::{CachedStatement, Connection, OptionalExtension};
use std::sync::Arc;

/// One conversation, by id.
pub(crate) fn conversation_query() -> String {
    format!(
        "SELECT {CONVERSATION}, w.paused, w.pace FROM conversations AS c JOIN worlds AS w ON w.id = c.world
         WHERE c.id = ?1"
    )
}

/// The fields of a conversation that change, by id.
pub(crate) const STATE: &str = "SELECT c.status, c.exchanges, c.carried, c.asides, c.ended_at, \
     w.paused, w.pace FROM conversations AS c JOIN worlds AS w ON w.id = c.world WHERE c.id = ?1";

/// A conversation's messages, newest first; read only as far as needed.
pub(crate) fn newest_query() -> String {
    format!("SELECT {MESSAGE} FROM messages AS m WHERE m.conversation = ?1 ORDER BY m.seq DESC")
}

#[async_trait]
impl StepStore for SqliteStore {
    async fn scenes(&self, requests: &[SceneRequest]) -> PortResult<Vec<Option<SceneRecord>>> {
        if requests.is_empty() {
            return Ok(Vec::new());
        }
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.scenes(requests));
        }
        let requests = requests.to_vec();
        let recent = Arc::clone(&self.recent);
        self.read("load scenes", move |conn| scenes(conn, &recent, &requests))
            .await
    }

    async fn commit(&self, steps: &[Effects]) -> PortResult<Vec<CommitOutcome>> {
        const DOING: &str = "commit";
        if steps.is_empty() {
            return Ok(Vec::new());
        }
        if let Some(ephemeral) = &self.ephemeral {
            self.check_disk_space()?;
            return ephemeral.commit(steps);
        }
        let steps: Vec<_> = steps
            .iter()
            .map(EncodedStep::encode)
            .collect::<Result<_>>()
            .map_err(|fault| fault.to_port_error(DOING))?;
        let steps = Arc::new(steps);
        let steps_to_write = Arc::clone(&steps);
        let result = self
            .write(DOING, move |tx| commit::commit(tx, &steps_to_write))
            .await?;
        result.update_cache(&steps, &self.recent);
        Ok(result.outcomes)
    }
}

/// Loads each request's scene, from the cache if possible, with the older lines that its viewer recalls. A scene is
/// `None` if its conversation doesn't exist.
fn scenes(
    conn: &Connection,
    recent: &RecentMessages,
    requests: &[SceneRequest],
) -> Result<Vec<Option<SceneRecord>>> {
    let mut state_statement = conn.prepare_cached(STATE)?;
    let mut conversation_statement = conn.prepare_cached(&conversation_query())?;
    let mut messages_statement = conn.prepare_cached(&newest_query())?;
    requests
        .iter()
        .map(|request| {
            let mut record = match recent.recall(request) {
                Some(cached) => scene_from_cache(&mut state_statement, cached)?,
                None => None,
            };
            if record.is_none() {
                record = scene_from_database(
                    &mut conversation_statement,
                    &mut messages_statement,
                    recent,
                    request,
                )?;
            }
            if let Some(record) = &mut record
                && let Some(reminder) = reminder(request, record)
            {
                record.recalled = recall::remind(conn, &reminder)?;
            }
            Ok(record)
        })
        .collect()
}

/// Builds the scene from this process's cache, unless another process has added a message since.
fn scene_from_cache(
    state_statement: &mut CachedStatement<'_>,
    cached: CachedScene,
) -> Result<Option<SceneRecord>> {
    let id = cached.conversation.id;
    let found = state_statement.query_row(params![id], |row| {
        let (status, exchanges, (carried, asides)) = decode(row)?;
        if commit::count_messages(exchanges, carried, asides) != cached.position {
            return Ok(None);
        }
        Ok(Some(SceneRecord {
            conversation: Arc::new(Conversation {
                status,
                exchanges,
                ended_at: decode_at(row, 4)?,
                ..cached.conversation
            }),
            message: cached.message,
            memory: cached.memory,
            recalled: Vec::new(),
            is_paused: row.get(5)?,
            pace: pacing::pace(row, 6)?,
        }))
    });
    Ok(found.optional()?.flatten())
}

/// Builds the scene from the database. Returns `None` if there is no such conversation.
fn scene_from_database(
    conversation_statement: &mut CachedStatement<'_>,
    messages_statement: &mut CachedStatement<'_>,
    recent: &RecentMessages,
    request: &SceneRequest,
) -> Result<Option<SceneRecord>> {
    let found = conversation_statement.query_row(params![request.conversation], |row| {
        let (seq, conversation, paused): (i64, Conversation, bool) = decode(row)?;
        let pace = pacing::pace(row, CONVERSATION_COLUMNS + 1)?;
        Ok((seq, conversation, paused, pace))
    });
    let Some((seq, conversation, paused, pace)) = found.optional()? else {
        return Ok(None);
    };
    if conversation.line_count() == 0 && request.message.is_none() {
        // This lets the cache keep the conversation's messages from the first one on.
        recent.begin(&conversation);
    }

    let context = MessageContext::of(&conversation);
    let (mut message, mut memory) =
        read_memory(messages_statement, seq, context, request, request.message)?;
    if message.is_none() && request.message.is_some() {
        // The requested message isn't there, so the memory ends at the newest message instead.
        (message, memory) = read_memory(messages_statement, seq, context, request, None)?;
    }
    Ok(Some(SceneRecord {
        conversation: Arc::new(conversation),
        message,
        memory,
        recalled: Vec::new(),
        is_paused: paused,
        pace,
    }))
}

/// The message that an event is about, and the memory up to it.
type MessageAndMemory = (Option<Arc<Message>>, Vec<Arc<Message>>);

/// Scans back from the newest message to the `wanted` one, if there is one, then continues until the memory is full.
/// The wanted message is nearly always among the newest few.
fn read_memory(
    messages_statement: &mut CachedStatement<'_>,
    conversation_seq: i64,
    context: MessageContext,
    request: &SceneRequest,
    wanted: Option<MessageId>,
) -> Result<MessageAndMemory> {
    let window = usize::try_from(request.window).unwrap_or(usize::MAX);
    let mut message = None;
    let mut memory = Vec::new();
    let mut rows = messages_statement.query(params![conversation_seq])?;

    while memory.len() < window || (wanted.is_some() && message.is_none()) {
        let Some(row) = rows.next()? else { break };
        let is_wanted = wanted.is_some() && message.is_none();
        // Messages newer than the wanted one are skipped. Any row that gets past this with `is_wanted` is that message.
        if is_wanted && Some(decode_at(row, MESSAGE_ID)?) != wanted {
            continue;
        }
        let is_for_memory = memory.len() < window
            && codec::contains_name(codec::text(row, MESSAGE_AUDIENCE)?, &request.viewer);
        if !is_wanted && !is_for_memory {
            continue;
        }
        let decoded = Arc::new(codec::message(row, context)?);
        if is_wanted {
            message = Some(Arc::clone(&decoded));
        }
        if is_for_memory {
            memory.push(decoded);
        }
    }
    memory.reverse();
    Ok((message, memory))
}
