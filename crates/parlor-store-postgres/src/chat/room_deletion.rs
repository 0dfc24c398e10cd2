//! Deleting a room, and what rooms lose with an account.

use super::consequences::{queue_deliveries, tell_of_deletion, void_summaries};
use crate::connection::TimedConnection;
use crate::parameter::query;
use sqlx::Error;
use uuid::Uuid;

/// All parts of the statement see the members and lines that the deletion takes along.
macro_rules! delete_rooms {
    ($which:literal) => {
        concat!(
            "WITH gone AS (DELETE FROM rooms WHERE ",
            $which,
            " RETURNING id, true AS in_room, world, (state ->> 'lines')::bigint AS lines), ",
            tell_of_deletion!(),
            void_summaries!(
                "SELECT l.account, gone.world, c.member #>> '{character,slug}'
                 FROM gone JOIN room_members c ON c.room_id = gone.id AND c.account IS NULL,
                 LATERAL (SELECT DISTINCT account FROM room_lines WHERE room_id = gone.id) l"
            )
        )
    };
}
pub(super) const DELETE_SQL: &str = delete_rooms!("id = $1");
const DELETE_OWNED_SQL: &str = delete_rooms!("owner = $1");
const TELL_OF_LINES_SQL: &str = queue_deliveries!(
    "SELECT r.id, true, r.world, 'line', 'deleted', l.id, l.line_order, now()
     FROM room_lines l JOIN rooms r ON r.id = l.room_id
     WHERE l.account = $1 AND (l.line #>> '{changes,deleted}')::boolean IS NOT TRUE"
);

/// Call it in the transaction that then deletes the account, which takes its seats and lines along.
pub(super) async fn forget_account(
    connection: &mut TimedConnection,
    account: Uuid,
) -> Result<(), Error> {
    for sql in [DELETE_OWNED_SQL, TELL_OF_LINES_SQL] {
        query!(sql, account).execute(connection.patient()).await?;
    }
    Ok(())
}
