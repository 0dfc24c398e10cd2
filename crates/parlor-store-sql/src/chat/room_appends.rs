//! The hot path of talks: writes the next revisions of many rooms at once, each with its line and its event.

use super::deliveries::QUEUE;
use super::room_commit::RoomRevision;
use crate::database::Database;
use crate::parameter::{AsJson, each};
use crate::query::{Query, query};
use crate::statement::{SKIP, statements};
use crate::translate::DatabaseKind;
use parlor_model::{Envelope, EventBody, OutboxRow};
use parlor_ports::PortResult;
use parlor_ports::room_store::RoomAppend;

const DOING: &str = "store lines of talks";

/// Selects the appends whose room has the previous revision and lacks the new line, and writes both. The rooms are locked
/// in the order of the lists. Ends with the webhooks' events, of which a `mood` follows from each line of a person in a chat.
const ROOMS_AND_LINES: &str = "WITH next AS MATERIALIZED (
        SELECT n.*, l.world FROM unnest($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18,
                $19, $20, $21)
            AS n (item, id, revision, updated_at, state, lines, changes, turn_host, is_chat, members, line_id, account,
                line, event, inbox, due_at, kind, recipient, occurred_at, traceparent, data),
            LATERAL (SELECT world FROM rooms WHERE id = n.id AND revision = n.revision - 1 FOR NO KEY UPDATE) l
        WHERE NOT EXISTS (SELECT FROM room_lines WHERE room_id = n.id AND id = n.line_id OFFSET 0)
    ), room AS (
        UPDATE rooms r SET revision = n.revision, updated_at = greatest(r.updated_at, n.updated_at), state = n.state,
            lines = n.lines, changes = n.changes, turn_host = n.turn_host
        FROM next n WHERE r.id = n.id AND r.id = ANY ($2)
    ), said AS (
        INSERT INTO room_lines (room_id, line_order, id, account, line)
        SELECT id, lines, line_id, account, line FROM next WHERE line_id IS NOT NULL
    ), e (talk, in_room, world, kind, change, line_id, line_order, at) AS (
        SELECT id, NOT is_chat, world, k.kind, NULL, line_id, lines, (line ->> 'at')::timestamptz
        FROM next, (VALUES ('line'), ('mood')) k (kind)
        WHERE line_id IS NOT NULL AND (k.kind = 'line' OR (is_chat AND line ->> 'role' = 'user'))
    ), queued AS (";
const MEMBERS: &str = "), members AS (
    INSERT INTO room_members (room_id, seat, account, member)
    SELECT n.id, (m ->> 'seat')::bigint, (m ->> 'account')::uuid, m FROM next n, jsonb_array_elements(n.members) m
    WHERE n.members IS NOT NULL ON CONFLICT (room_id, seat) DO UPDATE SET member = excluded.member";
const EVENTS: &str = "), events AS (
    INSERT INTO outbox (id, world, inbox, due_at, parked, taken_at, kind, conversation_id, recipient, occurred_at,
        traceparent, data)
    SELECT event, world, inbox, due_at, false, now(), kind, id, recipient, occurred_at, traceparent, data
    FROM next WHERE event IS NOT NULL ON CONFLICT (id) DO NOTHING";
const WRITTEN: &str = ") SELECT item FROM next";

// A table costs a statement some time even if it gets no row, so the usual batches leave out what they don't need.
statements! {
    PLAIN = ROOMS_AND_LINES, QUEUE, WRITTEN => sqlite: SKIP;
    WITH_EVENTS = ROOMS_AND_LINES, QUEUE, EVENTS, WRITTEN => sqlite: SKIP;
    WITH_MEMBERS = ROOMS_AND_LINES, QUEUE, EVENTS, MEMBERS, WRITTEN => sqlite: SKIP;

    ADD_WORLD = SKIP => sqlite: "INSERT INTO worlds (name) VALUES ($1) ON CONFLICT (name) DO NOTHING";
    ADD_EVENT = SKIP => sqlite: "INSERT OR REPLACE INTO outbox
            (id, world, due_at, taken_at, inbox, conversation, recipient, sent_at, traceparent, kind, data)
        VALUES ($1, (SELECT id FROM worlds WHERE name = $2), $3, now(), $4, $5, $6, $7, $8, $9, $10)";
}

/// See [`parlor_ports::room_store::RoomStore::append_to_rooms`].
pub(super) async fn append(
    database: &(dyn Database + 'static),
    appends: &[RoomAppend],
) -> PortResult<Vec<bool>> {
    if database.kind() == DatabaseKind::Sqlite {
        return append_in_turn(database, appends).await;
    }

    // Rooms are locked in id order, so that two batches can't deadlock. Only one revision of a room can be its next.
    let mut by_id: Vec<_> = (0_u32..).zip(appends).collect();
    by_id.sort_by_key(|(_, append)| append.room.id);
    by_id.dedup_by_key(|(_, append)| append.room.id);

    let mut results = vec![false; appends.len()];
    for item in database.rows::<u32>(DOING, at_once(&by_id)).await? {
        results[item as usize] = true;
    }

    Ok(results)
}

fn at_once(appends: &[(u32, &RoomAppend)]) -> Query {
    let items = appends.iter().map(|(item, _)| *item);
    let appends = appends.iter().map(|(_, append)| *append);
    let rooms = appends.clone().map(|append| &*append.room);
    let members = appends.clone().map(|append| &append.members);
    let lines = appends.clone().map(|append| append.line.as_ref());
    let rows = appends.map(|append| append.event.as_ref());
    let events = rows.clone().map(|row| Some(&*row?.envelope));

    let statement = if members.clone().any(|members| !members.is_empty()) {
        &WITH_MEMBERS
    } else if rows.clone().any(|row| row.is_some()) {
        &WITH_EVENTS
    } else {
        &PLAIN
    };

    query!(
        *statement,
        each(items),
        each(rooms.clone().map(|room| room.id)),
        each(rooms.clone().map(|room| room.revision)),
        each(rooms.clone().map(|room| room.updated_at)),
        each(rooms.clone().map(|room| AsJson(&room.state))),
        each(rooms.clone().map(|room| room.state.lines)),
        each(rooms.clone().map(|room| room.state.changes)),
        each(rooms.clone().map(|room| room.turn_host())),
        each(rooms.map(|room| room.is_chat())),
        each(members.map(|members| (!members.is_empty()).then_some(AsJson(members)))),
        each(lines.clone().map(|line| Some(line?.id))),
        each(lines.clone().map(|line| line?.account)),
        each(lines.map(|line| line.map(AsJson))),
        each(events.clone().map(|event| Some(event?.id))),
        each(rows.clone().map(|row| Some(&row?.inbox))),
        each(rows.map(|row| Some(row?.due_at))),
        each(events.clone().map(|event| Some(event?.kind()))),
        each(events.clone().map(|event| Some(&event?.recipient))),
        each(events.clone().map(|event| Some(event?.time))),
        each(
            events
                .clone()
                .map(|event| Some(event?.traceparent.to_string()))
        ),
        each(events.map(|event| event.map(data_of)))
    )
}

/// SQLite has no round trips to save, so it writes one room after the other.
async fn append_in_turn(
    database: &(dyn Database + 'static),
    appends: &[RoomAppend],
) -> PortResult<Vec<bool>> {
    let writes: Vec<_> = appends
        .iter()
        .map(|append| {
            let revision = RoomRevision::new(&append.room, &append.members, append.line.as_slice());
            (revision, append.event.as_ref().map(add_event))
        })
        .collect();

    database
        .transaction(DOING, move |tx| async move {
            let mut results = Vec::with_capacity(writes.len());
            for (revision, event) in writes {
                let is_written = revision.write(&tx).await;
                if is_written {
                    for query in event.into_iter().flatten() {
                        tx.run(query).await;
                    }
                }
                results.push(is_written);
            }

            Ok(results)
        })
        .await
}

fn add_event(row: &OutboxRow) -> [Query; 2] {
    let event = &row.envelope;
    let add = query!(
        ADD_EVENT,
        event.id,
        event.world,
        row.due_at,
        row.inbox,
        event.conversation,
        event.recipient,
        event.time,
        event.traceparent.to_string(),
        event_number(&event.body),
        data_of(event)
    );

    [query!(ADD_WORLD, event.world), add]
}

fn data_of(event: &Envelope) -> String {
    String::from_utf8(event.full_data()).expect("JSON is UTF-8")
}

/// The number by which SQLite's outbox knows the type of an event.
pub fn event_number(body: &EventBody) -> i64 {
    match body {
        EventBody::Opening(_) => 0,
        EventBody::Said(_) => 1,
        EventBody::Overheard(_) => 2,
        EventBody::Again(_) => 3,
        EventBody::Wrote(_) => 4,
        EventBody::Answered(_) => 5,
        EventBody::Arrival(_) => 6,
        EventBody::TurnDue(_) => 7,
        EventBody::TurnWritten(_) => 8,
    }
}
