//! Writes the next revision of a room.

use super::deliveries::{self, QUEUE};
use super::fragments::IN_ROOM;
use super::summaries::VOID_OF_ROOM_LINE;
use crate::parameter::{AsJson, each};
use crate::query::{Query, query};
use crate::statement::{SKIP, statements};
use crate::transaction::SqlTransaction;
use parlor_model::ConversationId;
use parlor_model::talks::talk::{Talk, TalkLine, TalkMember};

/// The value by which members and lines refer to the room $1: its id in PostgreSQL, and its `seq` in SQLite.
const ROOM_KEY: &str = "{$1|(SELECT seq FROM rooms WHERE id = $1)}";
const NEXT_REVISION: &str = "UPDATE rooms SET revision = $2, updated_at = $3, state = $4 WHERE id = $1 AND revision = $2 - 1";

statements! {
    CREATE = "INSERT INTO rooms (id, revision, updated_at, state, world, owner, created_at)
        VALUES ($1, $2, $3, $4, $5, $6, $7) ON CONFLICT (id) DO NOTHING";
    CHANGE = NEXT_REVISION;
    KNOWN_LINES = "SELECT 1 FROM room_lines WHERE", IN_ROOM, "AND id = ANY ($2)";
    /// Finds a row if this revision overwrites the room's note. It is only run to make SQLite erase the old note.
    REPLACES_NOTE = SKIP => sqlite: "SELECT 1 FROM rooms
        WHERE id = $1 AND revision = $2 - 1 AND state ->> '$.options.note' NOT IN ('', $3)";
    /// In this and the next, SQLite needs `WHERE true` to parse the `ON CONFLICT`.
    WRITE_MEMBERS = "INSERT INTO room_members ({room_id|room}, seat, account, member)
        SELECT", ROOM_KEY, ", m.* FROM unnest($2, $3, $4) AS m (seat, account, member) WHERE true
        ON CONFLICT ({room_id|room}, seat) DO UPDATE SET member = excluded.member";
    /// SQLite has the audience and the mark of gossip in columns as well.
    WRITE_LINES = "INSERT INTO room_lines ({room_id, line_order|room, ord}, id, account, line {|, audience, is_gossip})
        SELECT", ROOM_KEY, ", l.* {|, $6, $7} FROM unnest($2, $3, $4, $5) AS l (number, id, account, line) WHERE true
        ON CONFLICT ({room_id|room}, id) DO UPDATE SET line = excluded.line {|, audience = $6}";
    /// All of the above in one round trip. Gives a row if the room has the next revision, and otherwise writes nothing.
    APPEND_AT_ONCE = "WITH said AS (
            SELECT (line ->> 'order')::bigint AS number, (line ->> 'id')::uuid AS id, (line ->> 'account')::uuid, line
            FROM jsonb_array_elements($6) line
        ), room AS (", NEXT_REVISION, "
            AND NOT EXISTS (SELECT FROM room_lines WHERE room_id = $1 AND id = ANY (ARRAY(SELECT id FROM said)))
            RETURNING id, world
        ), members AS (
            INSERT INTO room_members (room_id, seat, account, member)
            SELECT room.id, (m ->> 'seat')::bigint, (m ->> 'account')::uuid, m FROM room, jsonb_array_elements($5) m
            ON CONFLICT (room_id, seat) DO UPDATE SET member = excluded.member
        ), lines AS (
            INSERT INTO room_lines (room_id, line_order, id, account, line) SELECT room.id, said.* FROM room, said
        ), e (talk, in_room, world, kind, change, line_id, line_order, at) AS (
            SELECT room.id, true, world, 'line', NULL, said.id, number, (line ->> 'at')::timestamptz FROM room, said
        ), queued AS (", QUEUE, ") SELECT id FROM room"
        => sqlite: SKIP;
}

/// Builds the single statement with which PostgreSQL stores nearly every line. The room must exist, and no earlier line
/// may change.
pub(super) fn append_at_once(room: &Talk, members: &[&TalkMember], lines: &[TalkLine]) -> Query {
    query!(
        APPEND_AT_ONCE,
        room.id,
        room.revision,
        room.updated_at,
        AsJson(&room.state),
        AsJson(members),
        AsJson(lines)
    )
}

/// The queries that write a revision of a room.
#[derive(Clone)]
pub(super) struct RoomRevision {
    /// Finds those of the new lines that are already stored.
    known_lines: Query,
    /// Only for a revision without lines. See `REPLACES_NOTE`.
    replaces_note: Option<Query>,
    /// Creates the room's row, or moves it to this revision.
    head: Query,
    /// Write the members, the lines and their webhook deliveries.
    contents: [Query; 3],
}

impl RoomRevision {
    /// Prepares the queries that store `room` with these new or changed members and lines. Revision 1 creates the room.
    pub(super) fn new<'a>(
        room: &Talk,
        members: impl IntoIterator<Item = &'a TalkMember>,
        lines: &[TalkLine],
    ) -> Self {
        let members: Vec<_> = members.into_iter().collect();
        let new_lines = lines.iter().filter(|line| line.changes.is_unedited());
        let has_changed_lines = lines.iter().any(|line| !line.changes.is_unedited());
        let head = if room.revision == 1 { &CREATE } else { &CHANGE };
        let write_members = query!(
            WRITE_MEMBERS,
            room.id,
            each(members.iter().map(|member| member.seat)),
            each(members.iter().map(|member| member.account)),
            each(members.iter().map(AsJson))
        );
        Self {
            known_lines: query!(KNOWN_LINES, room.id, each(new_lines.map(|line| line.id))),
            replaces_note: lines.is_empty().then(|| {
                query!(
                    REPLACES_NOTE,
                    room.id,
                    room.revision,
                    room.state.options.note
                )
            }),
            head: query!(
                *head,
                room.id,
                room.revision,
                room.updated_at,
                AsJson(&room.state),
                room.world,
                room.owner,
                room.created_at
            ),
            contents: [
                write_members,
                write_lines(room.id, lines).erasing_if(has_changed_lines),
                deliveries::of_room_lines(room, lines),
            ],
        }
    }

    /// Writes the room, its members and its lines. Returns false and writes nothing if this is not the room's next
    /// revision, or if one of the new lines is already stored.
    pub(super) async fn write(self, tx: &SqlTransaction) -> bool {
        if let Some(replaces_note) = self.replaces_note {
            tx.run(replaces_note.erasing()).await;
        }
        let has_duplicate_line = tx.run(self.known_lines).await > 0;
        if has_duplicate_line {
            return false;
        }
        let is_next_revision = tx.run(self.head).await > 0;
        if !is_next_revision {
            return false;
        }

        for query in self.contents {
            tx.run(query).await;
        }
        true
    }
}

/// Builds the query that inserts or overwrites lines. It changes nothing else, such as the room or its deliveries.
pub(super) fn write_lines(room: ConversationId, lines: &[TalkLine]) -> Query {
    query!(
        WRITE_LINES,
        room,
        each(lines.iter().map(|line| line.order)),
        each(lines.iter().map(|line| line.id)),
        each(lines.iter().map(|line| line.account)),
        each(lines.iter().map(AsJson)),
        each(lines.iter().map(audience_text)),
        each(lines.iter().map(|line| line.passes_on.is_some()))
    )
}

/// The seats that hear a line, each with a space on both sides: ` 1 2 `.
fn audience_text(line: &TalkLine) -> String {
    let seats: Vec<_> = line.audience.iter().map(u32::to_string).collect();
    format!(" {} ", seats.join(" "))
}

/// Builds the queries that void the summaries which cover a changed line. There are none if all lines are new.
pub(super) fn void_summaries(room: ConversationId, lines: &[TalkLine]) -> Vec<Query> {
    lines
        .iter()
        .filter(|line| !line.changes.is_unedited())
        .map(|line| query!(VOID_OF_ROOM_LINE, room, line.at, line.account))
        .collect()
}
