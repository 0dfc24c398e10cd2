//! Lets groups that are waiting for an unavailable place continue from elsewhere.

use super::{STARTS_SQL, read_move, this_run};
use crate::connection::TimedConnection;
use crate::parameter::{array, query};
use crate::row::{first, json_text};
use parlor_model::{EventId, Move, Slug};
use sqlx::Error;
use std::collections::HashSet;
use uuid::Uuid;

const WAITING_SQL: &str = concat!(
    "SELECT m.data, m.state, m.arrived_at FROM (
        SELECT s.id FROM moves s WHERE s.made_by = 'start' AND s.state = 'sent' AND s.to_place = ANY ($2)
            AND s.run = ",
    this_run!(),
    " UNION
        SELECT w.move FROM whereabouts w WHERE w.world = $1 AND w.place = ANY ($2) AND w.state = 'sent'
            AND w.run = ",
    this_run!(),
    "
    ) waiting JOIN moves m ON m.id = waiting.id ORDER BY m.sent_at, m.id"
);
/// Which of these moves exist.
const MADE_SQL: &str = "SELECT id FROM moves WHERE id = ANY ($1)";
/// Locks the move, so that this and a concurrent arrival run one after the other.
const HOLDS_SQL: &str = concat!(
    "SELECT 1 FROM moves m WHERE m.id = $2 AND m.state = 'sent' AND m.run = $3 AND m.run = ",
    this_run!(),
    " FOR NO KEY UPDATE OF m"
);

/// Moves in transit to these places whose groups have not continued from elsewhere, oldest first.
pub(super) async fn waiting(
    connection: &mut TimedConnection,
    world: &Slug,
    places: &[Slug],
    limit: u32,
) -> Result<Vec<Move>, Error> {
    let list = query!(WAITING_SQL, world, array(places));
    let mut moves = connection.rows(list, read_move).await?;
    moves.retain(Move::group_continues);

    let onward = moves.iter().map(|made| Move::onward_id(made.id).0);
    let find = query!(MADE_SQL, array(onward));
    let found: Vec<Uuid> = connection.rows(find, first).await?;
    let made_onward: HashSet<_> = found.into_iter().collect();
    moves.retain(|waiting| !made_onward.contains(&Move::onward_id(waiting.id).0));
    moves.truncate(limit as usize);
    Ok(moves)
}

/// Writes the starting move with which a waiting group continues. Returns false if it may not continue.
pub(super) async fn relieve(
    connection: &mut TimedConnection,
    waiting_move: EventId,
    start: &Move,
) -> Result<bool, Error> {
    let find = query!(HOLDS_SQL, &start.world, waiting_move, start.run);
    let waiting: Option<i32> = connection.row(find, first).await?;
    if waiting.is_none() {
        return Ok(false);
    }

    let find = query!(MADE_SQL, array([start.id]));
    let has_continued = connection.row(find, first::<Uuid>).await?.is_some();
    if has_continued {
        return Ok(false);
    }

    let starts = query!(
        STARTS_SQL,
        &start.world,
        start.run,
        start.sent_at,
        array([start.id]),
        array([json_text(start)]),
        // No earlier transaction has to be followed in the log.
        "0",
    );
    connection.run(starts).await?;
    Ok(true)
}
