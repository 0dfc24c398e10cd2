//! Writes the next revision of a room.

use super::deliveries;
use super::fragments::IN_ROOM;
use super::summaries::VOID_OF_ROOM_LINE;
use crate::parameter::{AsJson, each};
use crate::query::{Query, query};
use crate::statement::{SKIP, statements};
use crate::transaction::SqlTransaction;
use parlor_model::ConversationId;
use parlor_model::talks::session::character_id;
use parlor_model::talks::talk::{Talk, TalkLine, TalkMember};

/// The value by which members and lines refer to the room $1: its id in PostgreSQL, and its `seq` in SQLite.
const ROOM_KEY: &str = "{$1|(SELECT seq FROM rooms WHERE id = $1)}";
statements! {
    /// Writes no row if the owner's account is gone.
    CREATE = "INSERT INTO rooms (id, revision, updated_at, state, lines, changes, turn_host, world, owner, created_at,
            character, address, username, ended_at {, character_id|})
        SELECT $1, $2, $3, $4, $5, $6, $7, $8, id, $10, $11, $12, $13, $14 {, $15|}
        FROM accounts WHERE id = $9 FOR KEY SHARE ON CONFLICT (id) DO NOTHING";
    CHANGE = "UPDATE rooms SET revision = $2, updated_at = greatest(updated_at, $3), state = $4, lines = $5, changes = $6,
        turn_host = $7 WHERE id = $1 AND revision = $2 - 1";
    DROP_MARK = "UPDATE rooms SET character = NULL, address = NULL, username = NULL, ended_at = NULL {, character_id = NULL|}
        WHERE id = $1 AND character IS NOT NULL";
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
    /// Write the members, the lines and their webhook deliveries, and take the mark from a chat that has become a table.
    contents: Vec<Query>,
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
        let write_members = query!(
            WRITE_MEMBERS,
            room.id,
            each(members.iter().map(|member| member.seat)),
            each(members.iter().map(|member| member.account)),
            each(members.iter().map(AsJson))
        );
        let mut contents = vec![
            write_members,
            write_lines(room.id, lines).erasing_if(has_changed_lines),
            deliveries::of_room_lines(room, lines),
        ];
        if room.state.was_chat && lines.is_empty() {
            contents.push(query!(DROP_MARK, room.id));
        }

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
            head: write_head(room),
            contents,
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

fn write_head(room: &Talk) -> Query {
    let statement = if room.revision == 1 { &CREATE } else { &CHANGE };
    let chat = room.chat.as_ref();

    query!(
        *statement,
        room.id,
        room.revision,
        room.updated_at,
        AsJson(&room.state),
        room.state.lines,
        room.state.changes,
        room.turn_host(),
        room.world,
        room.owner,
        room.created_at,
        room.partner(),
        chat.map(|chat| &chat.address),
        chat.map(|chat| &chat.username),
        chat.and_then(|chat| chat.ended_at),
        room.partner()
            .filter(|_| room.revision == 1)
            .map(|partner| character_id(&room.world, partner))
    )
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
