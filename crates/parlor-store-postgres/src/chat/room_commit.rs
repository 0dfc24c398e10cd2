//! Writes the next revision of a room.

use super::consequences::{queue_deliveries, void_summaries};
use crate::connection::TimedConnection;
use crate::parameter::{Query, array, query};
use parlor_model::room::{Room, RoomLine, RoomMember};
use sqlx::Error;
use sqlx::types::Json;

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
            CASE WHEN (l #>> '{changes,deleted}')::boolean THEN 'deleted' WHEN l #>> '{changes,revision}' <> '0' THEN 'changed' END,
            (l ->> 'id')::uuid, (l ->> 'order')::bigint, CASE WHEN l #>> '{changes,revision}' <> '0' THEN now() ELSE (l ->> 'at')::timestamptz END
         FROM room, jsonb_array_elements($9) l"
    ),
    ") SELECT id FROM room"
);
/// Those that the characters of the room $1 in the world $2 have of the person $3, for a line that was said at $4.
const VOID_SUMMARIES_SQL: &str = void_summaries!(
    "SELECT $3::uuid, $2::text, member #>> '{character,slug}' FROM room_members WHERE room_id = $1",
    "$4"
);

/// Voids the summaries that cover those of the lines that have changed.
pub(super) async fn void_summaries_of(
    connection: &mut TimedConnection,
    room: &Room,
    lines: &[RoomLine],
) -> Result<(), Error> {
    for line in lines {
        if !line.changes.is_none() {
            let void = query!(
                VOID_SUMMARIES_SQL,
                room.id,
                &room.world,
                line.account,
                line.at
            );
            connection.run(void).await?;
        }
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
