//! Lets groups that are waiting for an unavailable place continue from elsewhere.

use super::{STARTS_SQL, read_move, this_run};
use crate::connection::TimedConnection;
use crate::row::move_json;
use parlor_model::{EventId, Move, Slug};
use sqlx::Error;
use sqlx::postgres::PgBindIterExt;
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
    let rows = sqlx::query(WAITING_SQL)
        .bind(world.as_str())
        .bind(places.iter().map(Slug::as_str).bind_iter())
        .fetch_all(&mut *connection)
        .await?;
    let moves: Result<Vec<_>, Error> = rows.iter().map(|row| read_move(row, 0)).collect();
    let mut moves = moves?;
    moves.retain(Move::leads_on);
    let onward = moves.iter().map(|made| Move::onward_id(made.id).0);
    let made = made(connection, onward).await?;
    moves.retain(|waits| !made.contains(&Move::onward_id(waits.id).0));
    moves.truncate(usize::try_from(limit).unwrap_or(usize::MAX));
    Ok(moves)
}

/// Which of these moves exist.
async fn made(
    connection: &mut TimedConnection,
    ids: impl Iterator<Item = Uuid>,
) -> Result<HashSet<Uuid>, Error> {
    let ids: Vec<Uuid> = ids.collect();
    let made: Vec<Uuid> = sqlx::query_scalar(MADE_SQL)
        .bind(ids)
        .fetch_all(connection)
        .await?;
    Ok(made.into_iter().collect())
}

/// Writes the starting move with which a waiting group continues. Returns false if it may not continue.
pub(super) async fn relieve(
    connection: &mut TimedConnection,
    waits: EventId,
    start: &Move,
) -> Result<bool, Error> {
    let waiting: Option<i32> = sqlx::query_scalar(HOLDS_SQL)
        .bind(start.world.as_str())
        .bind(waits.0)
        .bind(start.run.0)
        .fetch_optional(&mut *connection)
        .await?;
    if waiting.is_none()
        || !made(connection, std::iter::once(start.id.0))
            .await?
            .is_empty()
    {
        return Ok(false);
    }
    sqlx::query(STARTS_SQL)
        .bind(start.world.as_str())
        .bind(start.run.0)
        .bind(start.sent_at)
        .bind(vec![start.id.0])
        .bind(vec![move_json(start)])
        .bind("0")
        .execute(connection)
        .await?;
    Ok(true)
}
