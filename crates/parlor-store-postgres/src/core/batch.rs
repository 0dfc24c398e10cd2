//! Writes what a [`Ledger`] holds, with one statement.

use crate::bundle::{ClearingRows, OutboxBundle};
use crate::connection::TimedConnection;
use crate::decode::decode;
use crate::ledger::{Ledger, LedgerEntry, LoggedChange};
use crate::parameter::{Query, array, bind, query};
use crate::row::{array_text, envelope_data, json_text};
use chrono::{DateTime, Utc};
use parlor_model::{EventId, OutboxRow};
use sqlx::Error;

/// Maximum number of changes one batch may log. A change's `seq` is the batch's number times this, plus its position
/// in the batch.
pub(crate) const CHANGES_MAX: i64 = 65_536;

/// The part of a write that every line needs: $1 to $36.
macro_rules! lines {
    () => {
        "
WITH found AS MATERIALIZED (
    SELECT c.id, c.message_count, c.xact
    FROM unnest($1::uuid[], $2::bigint[], $3::text[]) AS u (id, exchanges, status)
    JOIN conversations c ON c.id = u.id
    WHERE c.exchanges = u.exchanges AND c.status = u.status
    ORDER BY c.id FOR NO KEY UPDATE OF c
), batch AS MATERIALIZED (
    SELECT nextval('change_batches') * 65536 AS base, GREATEST(pg_current_xact_id(),
        (SELECT xact FROM found ORDER BY xact DESC LIMIT 1)) AS xact
    WHERE (SELECT count(*) FROM found) = cardinality($1::uuid[])
), changed AS (
    UPDATE conversations AS c
    SET exchanges = u.exchanges, status = u.status, ended_at = u.ended_at,
        message_count = c.message_count + u.messages, aside_count = c.aside_count + u.asides,
        messages_since = LEAST(c.messages_since, u.since),
        messages_until = GREATEST(c.messages_until, u.until), xact = batch.xact
    FROM batch, unnest($1::uuid[], $4::bigint[], $5::text[], $6::timestamptz[], $7::bigint[],
        $8::bigint[], $9::timestamptz[], $10::timestamptz[])
        AS u (id, exchanges, status, ended_at, messages, asides, since, until)
    WHERE c.id = u.id
), said AS (
    INSERT INTO messages (conversation_id, position, created_at, id, seq, xact, world, parent_id,
        conversation_kind, line_order, sender, recipients, body, kind, role, sentiment, heard_from,
        fallback, audience, legs, quarrel)
    SELECT u.conversation_id, coalesce(found.message_count, 0) + u.place_in, u.created_at, u.id,
        batch.base + u.place, batch.xact, u.world, u.parent_id, u.conversation_kind, u.line_order,
        u.sender, u.recipients::text[], u.body, u.kind, u.role, u.sentiment, u.heard_from::text[],
        u.fallback, u.audience::text[], u.legs, u.quarrel
    FROM batch, unnest($11::uuid[], $12::bigint[], $13::timestamptz[], $14::uuid[], $15::bigint[],
        $16::text[], $17::uuid[], $18::text[], $19::bigint[], $20::text[], $21::text[], $22::text[],
        $23::text[], $24::text[], $25::float8[], $26::text[], $27::bool[], $28::text[],
        $29::bigint[], $30::text[])
        AS u (conversation_id, place_in, created_at, id, place, world, parent_id,
            conversation_kind, line_order, sender, recipients, body, kind, role, sentiment,
            heard_from, fallback, audience, legs, quarrel)
        LEFT JOIN found ON found.id = u.conversation_id
), bundled AS (
    INSERT INTO outbox_bundles (id, world, due_at, taken_at, size, rows)
    SELECT batch.base + u.n - 1, u.world, u.due_at, $31, u.size, u.rows
    FROM batch, unnest($32::text[], $33::timestamptz[], $34::bigint[], $35::text[])
        WITH ORDINALITY AS u (world, due_at, size, rows, n)
), emptied AS (
    DELETE FROM outbox_bundles b USING batch WHERE b.id = ANY ($36::bigint[])
)"
    };
}

/// Writes a ledger. If a conversation has changed since the ledger read it, writes nothing and returns null in the
/// first column. The other columns are the number of conversations opened, and each changed conversation's previous
/// message count, ordered by id. If fewer were opened than the ledger has, another transaction was faster and the
/// caller must roll back.
///
/// Every writer locks conversations in id order. The batch's number is drawn after locking, so it is greater than
/// that of every batch this one waited for.
const WRITE: &str = concat!(
    lines!(),
    ", opened AS (
    INSERT INTO conversations (id, seq, world, kind, parent_id, status, participants, topic,
        exchanges, carried, message_count, aside_count, messages_since, messages_until, xact,
        created_at, ended_at)
    SELECT u.id, batch.base + u.place, u.world, u.kind, u.parent_id, u.status,
        u.participants::text[], u.topic, u.exchanges, u.carried, u.message_count, u.aside_count,
        u.messages_since, u.messages_until, batch.xact, u.created_at, u.ended_at
    FROM batch, unnest($37::uuid[], $38::bigint[], $39::text[], $40::text[], $41::uuid[],
        $42::text[], $43::text[], $44::text[], $45::bigint[], $46::bigint[], $47::bigint[],
        $48::bigint[], $49::timestamptz[], $50::timestamptz[], $51::timestamptz[],
        $52::timestamptz[])
        AS u (id, place, world, kind, parent_id, status, participants, topic, exchanges, carried,
            message_count, aside_count, messages_since, messages_until, created_at, ended_at)
    ON CONFLICT (id) DO NOTHING
    RETURNING 1
), happened AS (
    INSERT INTO happenings (xact, seq, world, what, conversation_id, conversation, carried,
        logged_at)
    SELECT batch.xact, batch.base + u.place, u.world, u.what, u.id, u.conversation::json,
        u.carried, $31
    FROM batch, unnest($53::bigint[], $54::text[], $55::text[], $56::uuid[], $57::text[],
        $58::bigint[]) AS u (place, world, what, id, conversation, carried)
), parked AS (
    INSERT INTO outbox (id, world, inbox, due_at, parked, taken_at, kind, conversation_id,
        recipient, occurred_at, traceparent, data)
    SELECT u.id, u.world, u.inbox, u.due_at, true, $31, u.kind, u.conversation_id, u.recipient,
        u.occurred_at, u.traceparent, u.data
    FROM batch, unnest($59::uuid[], $60::text[], $61::text[], $62::timestamptz[], $63::text[],
        $64::uuid[], $65::text[], $66::timestamptz[], $67::text[], $68::text[])
        AS u (id, world, inbox, due_at, kind, conversation_id, recipient, occurred_at, traceparent,
            data)
    ON CONFLICT (id) DO UPDATE SET inbox = excluded.inbox, due_at = excluded.due_at,
        parked = excluded.parked, taken_at = excluded.taken_at
), cleared AS (
    DELETE FROM outbox USING batch WHERE id = ANY ($69::uuid[]) AND NOT parked
), replaced AS (
    DELETE FROM outbox USING batch WHERE id = ANY ($70::uuid[])
)
SELECT (SELECT base FROM batch), (SELECT count(*) FROM opened),
    (SELECT coalesce(array_agg(message_count ORDER BY id), '{}') FROM found)"
);

/// [`WRITE`] for a ledger with only lines: starting the unused parts would take as long as writing a line.
const WRITE_LINES: &str = concat!(
    lines!(),
    "
SELECT (SELECT base FROM batch), 0::bigint,
    (SELECT coalesce(array_agg(message_count ORDER BY id), '{}') FROM found)"
);

pub(crate) struct WriteResult {
    /// The batch's number times 65536.
    pub(crate) base: i64,
    /// How many conversations were opened.
    pub(crate) opened: i64,
    /// Each changed conversation's previous message count, ordered by id.
    pub(crate) prior_message_counts: Vec<i64>,
}

impl WriteResult {
    /// A batch that touched no conversation.
    pub(crate) fn without_conversations(base: i64) -> Self {
        Self {
            base,
            opened: 0,
            prior_message_counts: Vec::new(),
        }
    }
}

/// Runs [`WRITE`]. Returns `None` and writes nothing if a conversation has changed since the ledger read it.
pub(crate) async fn write(
    connection: &mut TimedConnection,
    ledger: &Ledger<'_>,
    outbox: &OutboxPart,
    now: DateTime<Utc>,
) -> Result<Option<WriteResult>, Error> {
    let parked: Vec<&OutboxRow> = ledger
        .sends
        .values()
        .copied()
        .filter(|row| row.is_parked)
        .collect();
    let opened = ledger.opened();
    let changed = ledger.changed();
    // Most batches only add lines to conversations. Those use a shorter statement, with only the first parameters.
    let only_lines = opened.is_empty()
        && parked.is_empty()
        && ledger.happened.is_empty()
        && outbox.clearing.unbundled.is_empty()
        && outbox.replaces.is_empty();

    let sql = if only_lines { WRITE_LINES } else { WRITE };
    // Parameters are numbered in the order in which they are bound.
    let query = bind_changed(query!(sql), &changed);
    let query = bind_said(query, ledger).bind(now);
    let mut query = bind_bundles(query, outbox);
    if !only_lines {
        query = bind_opened(query, &opened);
        query = bind_happened(query, &ledger.happened);
        query = bind_parked(query, &parked);
        query = bind!(
            query,
            array(&outbox.clearing.unbundled),
            array(&outbox.replaces)
        );
    }

    let (base, opened, prior_message_counts): (Option<i64>, _, _) =
        connection.one_row(query, decode).await?;
    Ok(base.map(|base| WriteResult {
        base,
        opened,
        prior_message_counts,
    }))
}

/// What a batch does to the outbox besides parking rows.
#[derive(Debug, Default)]
pub(crate) struct OutboxPart {
    pub(crate) bundles: Vec<OutboxBundle>,
    /// The rows that the batch clears.
    pub(crate) clearing: ClearingRows,
    /// Rows that this process holds and that may also be in the table under the same id.
    pub(crate) replaces: Vec<EventId>,
}

/// Binds the conversations that the batch opens, for the part `opened` of [`WRITE`].
fn bind_opened<'q>(query: Query<'q>, opened: &[(&LedgerEntry, i64)]) -> Query<'q> {
    let conversations = opened.iter().map(|(entry, _)| &entry.conversation);
    bind!(
        query,
        array(conversations.clone().map(|c| c.id)),
        array(opened.iter().map(|(_, change_number)| *change_number)),
        array(conversations.clone().map(|c| &c.world)),
        array(conversations.clone().map(|c| c.kind)),
        array(conversations.clone().map(|c| c.parent_id)),
        array(conversations.clone().map(|c| c.status)),
        array(conversations.clone().map(|c| array_text(&c.participants))),
        array(conversations.clone().map(|c| c.topic.as_deref())),
        array(conversations.clone().map(|c| c.exchanges)),
        array(conversations.clone().map(|c| c.inherited_exchanges)),
        array(opened.iter().map(|(entry, _)| entry.messages)),
        array(opened.iter().map(|(entry, _)| entry.asides)),
        array(opened.iter().map(|(entry, _)| entry.since)),
        array(opened.iter().map(|(entry, _)| entry.until)),
        array(conversations.clone().map(|c| c.created_at)),
        array(conversations.map(|c| c.ended_at)),
    )
}

/// Binds the conversations that the batch changes, for the parts `found` and `changed`.
fn bind_changed<'q>(query: Query<'q>, changed: &[&LedgerEntry]) -> Query<'q> {
    let conversations = changed.iter().map(|entry| &entry.conversation);
    let prior = changed.iter().map(|entry| entry.prior);
    bind!(
        query,
        array(conversations.clone().map(|c| c.id)),
        array(prior.clone().map(|f| f.exchanges)),
        array(prior.map(|f| f.status)),
        array(conversations.clone().map(|c| c.exchanges)),
        array(conversations.clone().map(|c| c.status)),
        array(conversations.map(|c| c.ended_at)),
        array(changed.iter().map(|e| e.messages - e.prior.messages)),
        array(changed.iter().map(|e| e.asides - e.prior.asides)),
        array(changed.iter().map(|entry| entry.since)),
        array(changed.iter().map(|entry| entry.until)),
    )
}

/// Binds the new messages, for the part `said`.
fn bind_said<'q>(query: Query<'q>, ledger: &Ledger<'_>) -> Query<'q> {
    let said = &ledger.said;
    let messages = said.iter().map(|s| s.message);
    bind!(
        query,
        array(messages.clone().map(|m| m.conversation_id)),
        array(said.iter().map(|s| s.offset)),
        array(messages.clone().map(|m| m.created_at)),
        array(messages.clone().map(|m| m.id)),
        array(said.iter().map(|s| s.change_number)),
        array(said.iter().map(|s| ledger.world_of(s))),
        array(messages.clone().map(|m| m.parent_id)),
        array(messages.clone().map(|m| m.conversation_kind)),
        array(said.iter().map(|s| s.order)),
        array(messages.clone().map(|m| &m.from)),
        array(messages.clone().map(|m| array_text(&m.to))),
        array(messages.clone().map(|m| &m.text)),
        array(messages.clone().map(|m| m.kind)),
        array(messages.clone().map(|m| m.role)),
        array(messages.clone().map(|m| m.sentiment)),
        array(messages.clone().map(|m| array_text(&m.heard_from))),
        array(messages.clone().map(|m| m.fallback)),
        array(said.iter().map(|s| array_text(s.audience))),
        array(said.iter().map(|s| s.latency.map(|latency| latency.pack()))),
        array(messages.map(|m| m.quarrel)),
    )
}

/// Binds the entries of the log of changes, for the part `happened`.
fn bind_happened<'q>(query: Query<'q>, happened: &[LoggedChange]) -> Query<'q> {
    bind!(
        query,
        array(happened.iter().map(|h| h.change_number)),
        array(happened.iter().map(|h| &h.conversation.world)),
        array(happened.iter().map(|h| h.what)),
        array(happened.iter().map(|h| h.conversation.id)),
        array(happened.iter().map(|h| json_text(&h.conversation))),
        array(happened.iter().map(|h| h.conversation.inherited_exchanges)),
    )
}

/// Binds the outbox rows that wait for later, for the part `parked`.
fn bind_parked<'q>(query: Query<'q>, parked: &[&OutboxRow]) -> Query<'q> {
    let envelopes = parked.iter().map(|row| &*row.envelope);
    bind!(
        query,
        array(envelopes.clone().map(|e| e.id)),
        array(envelopes.clone().map(|e| &e.world)),
        array(parked.iter().map(|row| &row.inbox)),
        array(parked.iter().map(|row| row.due_at)),
        array(envelopes.clone().map(parlor_model::Envelope::kind)),
        array(envelopes.clone().map(|e| e.conversation)),
        array(envelopes.clone().map(|e| &e.recipient)),
        array(envelopes.clone().map(|e| e.time)),
        array(envelopes.clone().map(|e| e.traceparent.to_string())),
        array(envelopes.map(envelope_data)),
    )
}

/// Binds the outbox bundles to add and to delete, for the parts `bundled` and `emptied`.
fn bind_bundles<'q>(query: Query<'q>, outbox: &OutboxPart) -> Query<'q> {
    let bundles = &outbox.bundles;
    bind!(
        query,
        array(bundles.iter().map(|b| &b.world)),
        array(bundles.iter().map(|b| b.due_at)),
        array(bundles.iter().map(|b| b.ids.len() as i64)),
        array(bundles.iter().map(|b| &b.rows)),
        array(&outbox.clearing.emptied),
    )
}
