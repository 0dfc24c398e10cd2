//! Lists a person's talks.

use super::fragments::{IN_ROOM, ROOMS_WITH_SEAT};
use super::rooms::COLUMNS;
use crate::database::Database;
use crate::parameter::each;
use crate::query::query;
use crate::statement::statements;
use chrono::DateTime;
use parlor_model::ConversationId;
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_ports::PortResult;
use parlor_ports::page::{Cursor, Page};
use parlor_ports::talks::TalkSelection;
use std::collections::HashMap;
use uuid::Uuid;

statements! {
    /// Up to $4 talks before the time $2 and the place $3, only tables if $5 is true, and only those that seat
    /// the character $7 of the world $6 if these are given. Only the page is read whole.
    BY_TIME = "SELECT", COLUMNS, ", r.{place|seq} FROM (
            SELECT r.id FROM rooms r WHERE", ROOMS_WITH_SEAT, "AND (r.character IS NULL OR NOT $5)
                AND ($2 IS NULL OR (r.updated_at, r.{place|seq}) < ($2, $3))
                AND ($6 IS NULL OR (r.world = $6 AND EXISTS (SELECT 1 FROM room_members WHERE {room_id = r.id|room = r.seq}
                    AND member -> 'character' ->> 'slug' = $7 AND member ->> 'standing' IN ('seated', 'away'))))
            ORDER BY r.updated_at DESC, r.{place|seq} DESC LIMIT $4
        ) page CROSS JOIN rooms r WHERE r.id = page.id ORDER BY r.updated_at DESC, r.{place|seq} DESC";
    CHATS = "SELECT", COLUMNS, ", r.{place|seq} FROM rooms r
        WHERE owner = $1 AND {place|seq} < $2 AND character IS NOT NULL AND ($3 IS NULL OR (world = $3 AND character = $4))
        ORDER BY {place|seq} DESC LIMIT $5";
    /// The beginning of the last line that the seat $2 heard in the talk $1, among those after the order $3.
    LAST_LINES = "SELECT t.id, jsonb_set(line #- '{changes,versions}', '{text}', to_jsonb(left(line ->> 'text', 1000)))
        FROM unnest($1, $2, $3) AS t (id, seat, after), LATERAL (
            SELECT line FROM room_lines WHERE room_id = t.id AND line_order > t.after
                AND line -> 'audience' @> to_jsonb(t.seat) AND (line -> 'changes' ->> 'deleted')::boolean IS NOT TRUE
            ORDER BY line_order DESC LIMIT 1) l"
        => sqlite: "SELECT $1, json_set(json_remove(line, '$.changes.versions'), '$.text', substr(line ->> 'text', 1, 1000))
        FROM room_lines WHERE", IN_ROOM, "AND ord > $3
            AND instr(audience, ' ' || $2 || ' ') > 0 AND line ->> '$.changes.deleted' IS NOT TRUE
        ORDER BY ord DESC LIMIT 1";
}

/// How many of a talk's latest lines are searched for a preview.
const LAST_LINE_CANDIDATES: u32 = 200;

/// See [`parlor_ports::room_store::RoomStore::talks`].
pub(super) async fn page(
    database: &(dyn Database + 'static),
    person: Uuid,
    selection: &TalkSelection,
    after: Option<Cursor>,
    limit: u32,
) -> PortResult<Page<Talk>> {
    let place = after.map_or(i64::MAX, |cursor| cursor.minor);
    let time = after.and_then(|cursor| DateTime::from_timestamp_micros(cursor.major));
    let any = None::<&str>;
    let list = match selection {
        TalkSelection::All => query!(BY_TIME, person, time, place, limit, false, any, any),
        TalkSelection::Rooms => query!(BY_TIME, person, time, place, limit, true, any, any),
        TalkSelection::Seating {
            world,
            character,
            includes_chats,
        } => {
            query!(
                BY_TIME,
                person,
                time,
                place,
                limit,
                !includes_chats,
                world,
                character
            )
        }
        TalkSelection::Chats => query!(CHATS, person, place, any, any, limit),
        TalkSelection::ChatsWith { world, character } => {
            query!(CHATS, person, place, world, character, limit)
        }
    };

    let rows: Vec<(Talk, i64)> = database.rows("list somebody's talks", list).await?;
    let last = rows.last().filter(|_| rows.len() == limit as usize);

    Ok(Page {
        next: last.map(|(talk, place)| Cursor {
            major: talk.updated_at.timestamp_micros(),
            minor: *place,
        }),
        items: rows.into_iter().map(|(talk, _)| talk).collect(),
    })
}

/// See [`parlor_ports::room_store::RoomStore::last_lines`].
pub(super) async fn last_lines(
    database: &(dyn Database + 'static),
    talks: &[Talk],
    person: Uuid,
) -> PortResult<Vec<Option<TalkLine>>> {
    let list = query!(
        LAST_LINES,
        each(talks.iter().map(|talk| talk.id)),
        each(talks.iter().map(|talk| talk.seat_of(person))),
        each(
            talks
                .iter()
                .map(|talk| talk.state.lines.saturating_sub(LAST_LINE_CANDIDATES))
        )
    );

    let rows = database.rows("read the last words of talks", list).await?;
    let mut lines: HashMap<ConversationId, TalkLine> = rows.into_iter().collect();

    Ok(talks.iter().map(|talk| lines.remove(&talk.id)).collect())
}
