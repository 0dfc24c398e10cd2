//! Writes the next revision of a room.

use super::consequences::{queue_deliveries, void_summaries};
use crate::connection::TimedConnection;
use crate::decode::decode;
use crate::parameter::{Query, array, query};
use parlor_model::room::{Room, RoomLine, RoomMember};
use parlor_ports::room_store::is_taken_back;
use sqlx::Error;
use sqlx::types::Json;
use uuid::Uuid;

pub(super) const LINE_SQL: &str = "SELECT line FROM room_lines WHERE room_id = $1 AND id = $2";
const COMMIT_SQL: &str = concat!(
    "WITH made AS (
    INSERT INTO rooms (id, revision, updated_at, state, world, owner, created_at)
    SELECT $1, $2, $3, $4, $5, $6, $7 WHERE $2 = 1 ON CONFLICT DO NOTHING RETURNING id
), changed AS (
    UPDATE rooms SET revision = $2, updated_at = $3, state = $4
    WHERE id = $1 AND revision = $2 - 1 AND NOT EXISTS (SELECT FROM room_lines WHERE room_id = $1 AND id = ANY ($10))
    RETURNING id
), room AS (
    SELECT id FROM made UNION ALL SELECT id FROM changed
), members AS (
    INSERT INTO room_members (room_id, seat, account, member)
    SELECT room.id, (m ->> 'seat')::bigint, (m ->> 'account')::uuid, m FROM room, jsonb_array_elements($8) m
    ON CONFLICT (room_id, seat) DO UPDATE SET member = excluded.member
), lines AS (
    INSERT INTO room_lines (room_id, line_order, id, account, line)
    SELECT room.id, (l ->> 'order')::bigint, (l ->> 'id')::uuid, (l ->> 'account')::uuid, l
    FROM room, jsonb_array_elements($9) l
    ON CONFLICT (room_id, id) DO UPDATE SET line = excluded.line
), told AS (",
    queue_deliveries!(
        "SELECT room.id, true, $5::text, 'line',
            CASE WHEN (l #>> '{changes,deleted}')::boolean THEN 'deleted' WHEN l ? 'changes' THEN 'changed' END,
            (l ->> 'id')::uuid, (l ->> 'order')::bigint, CASE WHEN l ? 'changes' THEN now() ELSE (l ->> 'at')::timestamptz END
         FROM room, jsonb_array_elements($9) l"
    ),
    ") SELECT id FROM room"
);
/// Those that the characters of the room $1 in the world $2 have of the people $3.
const VOID_SUMMARIES_SQL: &str = void_summaries!(
    "SELECT person, $2::text, member #>> '{character,slug}' FROM room_members, unnest($3::uuid[]) person WHERE room_id = $1"
);

/// The accounts of those lines that take their stored words back.
pub(super) async fn taken_back_from(
    connection: &mut TimedConnection,
    room: &Room,
    lines: &[RoomLine],
) -> Result<Vec<Uuid>, Error> {
    let mut people = Vec::new();
    for line in lines {
        if line.changes.is_none() {
            continue;
        }
        let find = query!(LINE_SQL, room.id, line.id);
        let before = connection.row(find, decode::<RoomLine>).await?;
        if before.is_some_and(|before| is_taken_back(&before, line)) {
            people.extend(line.account);
        }
    }
    Ok(people)
}

pub(super) async fn void_summaries_of(
    connection: &mut TimedConnection,
    room: &Room,
    people: &[Uuid],
) -> Result<(), Error> {
    if !people.is_empty() {
        let void = query!(VOID_SUMMARIES_SQL, room.id, &room.world, array(people));
        connection.run(void).await?;
    }
    Ok(())
}

/// The statement gives one row if the room has the next revision, and otherwise writes nothing.
pub(super) fn commit<'q>(room: &Room, members: &[&RoomMember], lines: &[RoomLine]) -> Query<'q> {
    let new = lines.iter().filter(|line| line.changes.is_none());
    query!(
        COMMIT_SQL,
        room.id,
        room.revision,
        room.updated_at,
        Json(&room.state),
        &room.world,
        room.owner,
        room.created_at,
        Json(members),
        Json(lines),
        array(new.map(|line| line.id)),
    )
}
