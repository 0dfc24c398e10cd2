//! The write side of the hot path: the effects of steps.

use crate::codec::{self, first};
use crate::core::arrivals::{self, EncodedMove};
use crate::core::happenings::{CLOSED, INSERT_HAPPENING, OPENED};
use crate::core::outbox::{CLEAR, EncodedRow};
use crate::decode::decode;
use crate::fault::{Fault, Result};
use crate::parameter::params;
use crate::statements::Statements;
use crate::writer::{Tx, find_world};
use chrono::{DateTime, Utc};
use parlor_model::{
    Conversation, ConversationId, ConversationStatus, Effects, EventId, Guard, Message, Name,
    NewMessage,
};
use parlor_ports::store::CommitOutcome;
use parlor_store_sql::decode_fields;
use parlor_store_sql::recent_messages::{CommittedMessage, RecentMessages};
use rusqlite::{CachedStatement, Connection, OptionalExtension};
use std::sync::Arc;

pub(crate) const FIND: &str =
    "SELECT seq, world, status, exchanges, carried, asides FROM conversations WHERE id = ?1";
pub(crate) const ADVANCE: &str = "UPDATE conversations SET exchanges = ?2 WHERE seq = ?1";
pub(crate) const CLOSE: &str = "UPDATE conversations SET status = 1, ended_at = ?2 WHERE seq = ?1";
const COUNT_ASIDE: &str =
    "UPDATE conversations SET asides = asides + 1 WHERE seq = ?1 RETURNING asides";
/// Kind 0 is an ordinary line. The condition is that of a partial index.
pub(crate) const FIND_ASIDE: &str = "SELECT 1 FROM messages WHERE id = ?1 AND kind <> 0";
const FIND_MESSAGE: &str = "SELECT 1 FROM messages WHERE conversation = ?1 AND id = ?2";
/// The new `seq` is above all that exist or were removed.
const INSERT_CONVERSATION: &str = "INSERT INTO conversations (seq, id, world, kind, status, exchanges, \
     carried, asides, parent, participants, topic, created_at, ended_at) \
     VALUES ((SELECT max(conversation, ifnull((SELECT max(seq) FROM conversations), 0)) + 1 FROM removed_positions), \
     ?1, ?2, ?3, ?4, ?5, ?6, 0, ?7, ?8, ?9, ?10, ?11) ON CONFLICT (id) DO NOTHING";
const INSERT_MESSAGE: &str = "INSERT INTO messages (seq, conversation, world, id, kind, ord, role, \
     fallback, sentiment, created_at, speaker, addressees, audience, heard_from, text, legs, quarrel) \
     VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11, ?12, ?13, ?14, ?15, ?16, ?17)";
const INSERT_SENDING: &str = "INSERT OR REPLACE INTO outbox (id, world, due_at, taken_at, inbox, \
     conversation, recipient, sent_at, traceparent, kind, data) \
     VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9, ?10, ?11)";

/// The effects of one step. The caller has already done all the work that needs no database.
pub(crate) struct EncodedStep {
    guard: Guard,
    /// The step was decided on top of the one before it in the batch, and is stale if that one is.
    depends_on_previous: bool,
    /// The conversations that the step opens, each with its participants joined.
    opened: Vec<(Conversation, String)>,
    messages: Vec<EncodedMessage>,
    moves: Vec<EncodedMove>,
    sends: Vec<EncodedRow>,
    clears: Vec<EventId>,
}

/// A message and its lists of names, joined.
struct EncodedMessage {
    message: Arc<Message>,
    to: String,
    audience: String,
    audience_names: Arc<[Name]>,
    heard_from: String,
    latency: Option<i64>,
}

impl EncodedStep {
    /// # Errors
    /// Fails if a name can't be stored.
    pub(crate) fn encode(effects: &Effects) -> Result<Self> {
        let opened = effects
            .opened
            .iter()
            .map(|conversation| {
                codec::join(&conversation.participants).map(|names| (conversation.clone(), names))
            })
            .collect::<Result<_>>()?;
        let messages = effects
            .messages
            .iter()
            .map(EncodedMessage::encode)
            .collect::<Result<_>>()?;

        Ok(Self {
            guard: effects.guard.clone(),
            depends_on_previous: effects.depends_on_previous,
            opened,
            messages,
            moves: effects.moves.iter().map(EncodedMove::encode).collect(),
            sends: effects.sends.iter().map(EncodedRow::encode).collect(),
            clears: effects.clears.clone(),
        })
    }
}

impl EncodedMessage {
    fn encode(new: &NewMessage) -> Result<Self> {
        Ok(Self {
            to: codec::join(&new.message.to)?,
            audience: codec::join(&new.audience)?,
            audience_names: Arc::clone(&new.audience),
            heard_from: codec::join(&new.message.heard_from)?,
            latency: new.latency.map(|latency| latency.pack()),
            message: Arc::clone(&new.message),
        })
    }
}

/// A conversation as the writer needs it.
#[derive(Clone, Copy)]
struct ConversationState {
    seq: i64,
    world: i64,
    status: ConversationStatus,
    exchanges: u32,
    /// The count of exchanges with which it began: 0, or its parent's when it branched off.
    carried: u32,
    asides: i64,
}

decode_fields! {
    ConversationState: seq, world, status, exchanges, carried, asides;
}

impl ConversationState {
    fn is_active(&self) -> bool {
        self.status == ConversationStatus::Active
    }

    /// How many messages it has.
    fn message_count(&self) -> i64 {
        count_messages(self.exchanges, self.carried, self.asides)
    }
}

/// How many messages a conversation has, of every kind.
pub(crate) fn count_messages(exchanges: u32, carried: u32, asides: i64) -> i64 {
    i64::from(exchanges.saturating_sub(carried)) + asides
}

pub(crate) struct WriteResult {
    pub(crate) outcomes: Vec<CommitOutcome>,
    /// The messages written, in order.
    lines: Vec<MessagePosition>,
}

/// The position assigned to a message.
struct MessagePosition {
    /// Index of the step in the batch, and of the message in the step.
    step: usize,
    message: usize,
    /// The message's number, which for an aside is assigned by the writer.
    order: u32,
    /// Its position among the conversation's messages, or `None` if the writer doesn't know it.
    position: Option<i64>,
}

impl WriteResult {
    /// Adds the written messages to the cache.
    pub(crate) fn update_cache(&self, steps: &[EncodedStep], recent: &RecentMessages) {
        // A message without a known position would leave a gap in the cached tail, so its conversation is dropped.
        for line in self.lines.iter().filter(|line| line.position.is_none()) {
            if let Some((_, encoded)) = message_at(steps, line) {
                recent.forget(encoded.message.conversation_id);
            }
        }
        recent.note(self.lines.iter().filter_map(|line| {
            let (step, encoded) = message_at(steps, line)?;
            let position = line.position?;
            let id = encoded.message.conversation_id;
            let mut opened = step.opened.iter().map(|(conversation, _)| conversation);
            let closes_conversation = matches!(
                step.guard,
                Guard::Advance {
                    conversation,
                    close_at: Some(_),
                    ..
                } if conversation == id
            );
            Some(CommittedMessage {
                conversation: opened.find(|conversation| conversation.id == id),
                message: encoded.message.with_order(line.order),
                audience: Arc::clone(&encoded.audience_names),
                position,
                ends_conversation: closes_conversation,
            })
        }));
    }
}

fn message_at<'s>(
    steps: &'s [EncodedStep],
    line: &MessagePosition,
) -> Option<(&'s EncodedStep, &'s EncodedMessage)> {
    let step = steps.get(line.step)?;
    Some((step, step.messages.get(line.message)?))
}

/// The statements of a step, prepared once for all steps of a batch.
struct CommitStatements<'c> {
    find: CachedStatement<'c>,
    advance: CachedStatement<'c>,
    message: CachedStatement<'c>,
    sending: CachedStatement<'c>,
    clear: CachedStatement<'c>,
}

impl<'c> CommitStatements<'c> {
    fn prepare(conn: &'c Connection) -> Result<Self> {
        Ok(Self {
            find: conn.prepare_cached(FIND)?,
            advance: conn.prepare_cached(ADVANCE)?,
            message: conn.prepare_cached(INSERT_MESSAGE)?,
            sending: conn.prepare_cached(INSERT_SENDING)?,
            clear: conn.prepare_cached(CLEAR)?,
        })
    }

    fn find(&mut self, id: ConversationId) -> Result<Option<ConversationState>> {
        Ok(self.find.query_row(params![id], decode).optional()?)
    }
}

/// Writes a batch and returns the outcome of each step.
pub(crate) fn commit(tx: &mut Tx<'_>, steps: &[EncodedStep]) -> Result<WriteResult> {
    let mut statements = CommitStatements::prepare(tx.conn)?;
    let mut lines = Vec::new();
    let mut outcomes = Vec::with_capacity(steps.len());
    for (step_index, step) in steps.iter().enumerate() {
        let follows_stale_step =
            step.depends_on_previous && outcomes.last() == Some(&CommitOutcome::Stale);
        outcomes.push(if follows_stale_step {
            CommitOutcome::Stale
        } else {
            write_step(tx, &mut statements, (step_index, step), &mut lines)?
        });
    }
    Ok(WriteResult { outcomes, lines })
}

/// Writes a step if its guard holds, and adds the positions of its messages to `lines`.
fn write_step(
    tx: &mut Tx<'_>,
    statements: &mut CommitStatements<'_>,
    (step_index, step): (usize, &EncodedStep),
    lines: &mut Vec<MessagePosition>,
) -> Result<CommitOutcome> {
    // The outbox rows that the step clears are removed even if the step turns out to be stale.
    for id in &step.clears {
        statements.clear.execute(params![id])?;
    }
    let Some(passed_guard) = check_guard(statements, tx, step)? else {
        return Ok(CommitOutcome::Stale);
    };

    let created_closed = open_conversations(tx, step)?;

    for (message_index, encoded) in step.messages.iter().enumerate() {
        if let Some((order, position)) =
            insert_message(tx, statements, step, encoded, passed_guard)?
        {
            lines.push(MessagePosition {
                step: step_index,
                message: message_index,
                order,
                position,
            });
        }
    }

    if let PassedGuard::Advance {
        id,
        state,
        close_at,
    } = passed_guard
    {
        advance_conversation(tx, statements, id, state, close_at)?;
    }

    // Close the conversations that were created closed, because their first line is also their last.
    for closing in created_closed {
        close(
            tx,
            closing.seq,
            closing.world,
            closing.exchanges,
            closing.ended_at,
        )?;
    }

    if let Guard::Travel {
        world,
        run,
        arrives,
        at,
    } = &step.guard
    {
        let world = tx.world(world.as_str())?;
        arrivals::write(tx, world, *run, arrives.as_ref(), *at, &step.moves)?;
    }

    for sending in &step.sends {
        insert_outbox_row(tx, &mut statements.sending, sending)?;
    }
    Ok(CommitOutcome::Applied)
}

/// A new conversation that has already ended. Its end is logged after its messages.
struct PendingClose {
    seq: i64,
    world: i64,
    exchanges: u32,
    ended_at: DateTime<Utc>,
}

/// Inserts those of the step's conversations that don't exist yet, and returns the ones that have already ended.
fn open_conversations(tx: &mut Tx<'_>, step: &EncodedStep) -> Result<Vec<PendingClose>> {
    let mut created_closed = Vec::new();
    for (conversation, participants) in &step.opened {
        let inserted = insert_conversation(tx, conversation, participants)?;
        if let Some((seq, world)) = inserted
            && let Some(ended_at) = conversation.ended_at
        {
            created_closed.push(PendingClose {
                seq,
                world,
                exchanges: conversation.exchanges,
                ended_at,
            });
        }
    }
    Ok(created_closed)
}

/// Counts one more exchange in a conversation, and closes it if `close_at` is given.
fn advance_conversation(
    tx: &mut Tx<'_>,
    statements: &mut CommitStatements<'_>,
    id: ConversationId,
    state: ConversationState,
    close_at: Option<DateTime<Utc>>,
) -> Result<()> {
    let exchanges = state.exchanges + 1;
    statements.advance.execute(params![state.seq, exchanges])?;
    if let Some(time) = close_at {
        close(tx, state.seq, state.world, exchanges, time)?;
        tracing::trace!(conversation.id = %id, "closed by its last line");
    }
    Ok(())
}

/// A guard that held, with the state of its conversation before the step.
#[derive(Clone, Copy)]
enum PassedGuard {
    /// The guard names no conversation to advance or to add an aside to.
    Free,
    Advance {
        id: ConversationId,
        state: ConversationState,
        close_at: Option<DateTime<Utc>>,
    },
    Aside {
        id: ConversationId,
        state: ConversationState,
    },
}

/// Checks a step's guard, and returns what the check has read for the writes that follow. `None` if it does not hold.
fn check_guard(
    statements: &mut CommitStatements<'_>,
    tx: &Tx<'_>,
    step: &EncodedStep,
) -> Result<Option<PassedGuard>> {
    match step.guard {
        Guard::None => Ok(Some(PassedGuard::Free)),

        Guard::Open => {
            for (conversation, _) in &step.opened {
                if statements.find(conversation.id)?.is_some() {
                    return Ok(None);
                }
            }
            Ok(Some(PassedGuard::Free))
        }

        Guard::Advance {
            conversation: id,
            exchanges,
            close_at,
        } => Ok(statements
            .find(id)?
            .filter(|state| state.is_active() && state.exchanges == exchanges)
            .map(|state| PassedGuard::Advance {
                id,
                state,
                close_at,
            })),

        Guard::Travel {
            ref world,
            run,
            arrives,
            ..
        } => {
            let Some(world) = find_world(tx.conn, world.as_str())? else {
                return Ok(None);
            };
            let holds =
                arrivals::travel_guard_holds(tx.conn, world, run, arrives.as_ref(), &step.moves)?;
            Ok(holds.then_some(PassedGuard::Free))
        }

        Guard::Aside {
            conversation: id,
            allows_closed,
        } => {
            let state = statements.find(id)?;
            let Some(state) = state.filter(|state| allows_closed || state.is_active()) else {
                return Ok(None);
            };
            for encoded in &step.messages {
                if tx.exists(FIND_ASIDE, params![encoded.message.id])? {
                    return Ok(None);
                }
            }
            Ok(Some(PassedGuard::Aside { id, state }))
        }
    }
}

/// Inserts a conversation. Returns its `seq` and its world's id, or `None` if it already exists.
fn insert_conversation(
    tx: &mut Tx<'_>,
    conversation: &Conversation,
    participants: &str,
) -> Result<Option<(i64, i64)>> {
    let world = tx.world(conversation.world.as_str())?;
    let values = params![
        conversation.id,
        world,
        conversation.kind,
        conversation.status,
        conversation.exchanges,
        conversation.inherited_exchanges,
        conversation.parent_id,
        participants,
        conversation.topic,
        conversation.created_at,
        conversation.ended_at,
    ];
    if tx.run(INSERT_CONVERSATION, values)? == 0 {
        return Ok(None);
    }

    let seq = tx.conn.last_insert_rowid();
    let at = conversation.created_at;
    log_happening(tx, OPENED, world, Some(seq), conversation.exchanges, at)?;
    Ok(Some((seq, world)))
}

/// Closes a conversation and logs the closing.
pub(crate) fn close(
    tx: &mut Tx<'_>,
    seq: i64,
    world: i64,
    exchanges: u32,
    time: DateTime<Utc>,
) -> Result<()> {
    tx.run(CLOSE, params![seq, time])?;
    log_happening(tx, CLOSED, world, Some(seq), exchanges, time)
}

/// Adds an entry that is not a message to the log of changes. `conversation` is a `seq`.
pub(crate) fn log_happening(
    tx: &mut Tx<'_>,
    kind: i64,
    world: i64,
    conversation: Option<i64>,
    exchanges: u32,
    at: DateTime<Utc>,
) -> Result<()> {
    let change = tx.next_change()?;
    let pace = None::<i64>;
    let values = params![change, kind, world, conversation, exchanges, at, pace];
    tx.run(INSERT_HAPPENING, values)?;
    Ok(())
}

/// Inserts a message. Returns its order and, if known, its position in the conversation. Returns `None` if the message
/// already exists.
fn insert_message(
    tx: &mut Tx<'_>,
    statements: &mut CommitStatements<'_>,
    step: &EncodedStep,
    encoded: &EncodedMessage,
    passed_guard: PassedGuard,
) -> Result<Option<(u32, Option<i64>)>> {
    let message = &encoded.message;
    let (state, order, position) = match passed_guard {
        PassedGuard::Advance { id, state, .. } if id == message.conversation_id => {
            (state, message.order, Some(state.message_count() + 1))
        }
        PassedGuard::Aside { id, state } if id == message.conversation_id => {
            let order = tx.one_row(COUNT_ASIDE, params![state.seq], first)?;
            (state, order, Some(state.message_count() + 1))
        }
        // No guard covers this message's conversation, so the message itself is checked for being a duplicate.
        _ => {
            let Some((state, position)) = check_unguarded(tx, statements, step, message)? else {
                return Ok(None);
            };
            (state, message.order, position)
        }
    };

    let change = tx.next_change()?;
    statements.message.execute(params![
        change,
        state.seq,
        state.world,
        message.id,
        message.kind,
        order,
        message.role,
        message.fallback,
        message.sentiment,
        message.created_at,
        message.from,
        encoded.to,
        encoded.audience,
        encoded.heard_from,
        message.text,
        encoded.latency,
        message.quarrel,
    ])?;
    Ok(Some((order, position)))
}

/// Looks up the conversation of a message that no guard covers. Also returns the message's position, which is known
/// only for the first line of a conversation that `step` opens. Returns `None` if the message already exists.
fn check_unguarded(
    tx: &Tx<'_>,
    statements: &mut CommitStatements<'_>,
    step: &EncodedStep,
    message: &Message,
) -> Result<Option<(ConversationState, Option<i64>)>> {
    let state = statements.find(message.conversation_id)?.ok_or_else(|| {
        Fault::Refused(format!(
            "message {} belongs to conversation {}, which was never opened",
            message.id, message.conversation_id
        ))
    })?;
    if tx.exists(FIND_MESSAGE, params![state.seq, message.id])? {
        return Ok(None);
    }

    // A new conversation's count already includes its first line.
    let opens_conversation = step
        .opened
        .iter()
        .any(|(conversation, _)| conversation.id == message.conversation_id);
    let position = (opens_conversation && state.message_count() == 1).then_some(1);
    Ok(Some((state, position)))
}

/// Puts a row into the outbox, as taken or parked according to the row.
pub(crate) fn add_to_outbox(tx: &mut Tx<'_>, sending: &EncodedRow) -> Result<()> {
    let mut statement = tx.conn.prepare_cached(INSERT_SENDING)?;
    insert_outbox_row(tx, &mut statement, sending)
}

/// Writes a row of the outbox.
fn insert_outbox_row(
    tx: &mut Tx<'_>,
    statement: &mut CachedStatement<'_>,
    sending: &EncodedRow,
) -> Result<()> {
    let row = &sending.row;
    let envelope = &sending.row.envelope;
    let world = tx.world(envelope.world.as_str())?;
    let taken_at = (!row.is_parked).then_some(tx.now);
    statement.execute(params![
        envelope.id,
        world,
        row.due_at,
        taken_at,
        row.inbox,
        envelope.conversation,
        envelope.recipient,
        envelope.time,
        envelope.traceparent.to_string(),
        codec::body_kind(&envelope.body),
        sending.data,
    ])?;
    Ok(())
}
