//! Travel history: a character's journey, and the latest moves around a place.

use super::{read_move, this_run};
use crate::connection::TimedConnection;
use crate::parameter::{array, query};
use crate::row::first;
use parlor_model::{Move, Slug};
use parlor_ports::page::{Cursor, Page};
use parlor_ports::travel::{PastRequest, RunFilter, within_run};
use sqlx::postgres::PgRow;
use sqlx::{Error, Row};
use std::collections::BTreeMap;

const LATEST_SQL: &str = "SELECT coalesce(max(number), 0) FROM journey_runs WHERE world = $1";
const JOURNEY_SQL: &str = "
SELECT m.data, m.state, m.arrived_at, r.number, t.nth FROM journey_runs r
JOIN travellers t ON t.run = r.id AND t.character = $2
JOIN moves m ON m.id = t.move
WHERE r.world = $1 AND r.number >= $3 AND (r.number > $3 OR t.nth > $4)
ORDER BY r.number, t.nth LIMIT $5";
/// Scans the world's latest 1,000 moves, as no index finds those that left a place.
const LEFT_SQL: &str = concat!(
    "SELECT m.data, m.state, m.arrived_at FROM (
        SELECT * FROM moves WHERE world = $1 ORDER BY sent_at DESC LIMIT 1000
    ) m WHERE m.from_place = $2 AND m.run = ",
    this_run!(),
    " ORDER BY m.sent_at DESC LIMIT $3"
);
const OWN_SQL: &str = concat!(
    "SELECT m.data, m.state, m.arrived_at FROM unnest($2::text[]) AS p (character),
    LATERAL (SELECT t.move FROM travellers t WHERE t.character = p.character AND t.run = ",
    this_run!(),
    " ORDER BY t.nth DESC LIMIT $3) t JOIN moves m ON m.id = t.move"
);

/// A page of a character's moves. A cursor is the run's number and the move's number within it.
pub(super) async fn journey(
    connection: &mut TimedConnection,
    (world, character): (&Slug, &Slug),
    runs: RunFilter,
    after: Option<Cursor>,
    limit: u32,
) -> Result<Page<Move>, Error> {
    let mut after = after.unwrap_or(Cursor::START);
    if runs == RunFilter::Latest {
        let latest: i64 = connection.one_row(query!(LATEST_SQL, world), first).await?;
        after = within_run(after, latest);
    }

    let Cursor { major, minor } = after;
    let one_more = i64::from(limit) + 1;
    let list = query!(JOURNEY_SQL, world, character, major, minor, one_more);
    let placed = |row: &PgRow| {
        let major = row.try_get(3)?;
        let minor = row.try_get(4)?;
        Ok((Cursor { major, minor }, read_move(row)?))
    };
    Ok(Page::of_items(connection.rows(list, placed).await?, limit))
}

/// Moves that left the place or involved one of the people, oldest first, without duplicates.
pub(super) async fn recent_moves(
    connection: &mut TimedConnection,
    request: &PastRequest,
) -> Result<Vec<Move>, Error> {
    let limit = i64::from(request.limit);
    let list = query!(LEFT_SQL, &request.world, &request.place, limit);
    let left = connection.rows(list, read_move).await?;
    let list = query!(OWN_SQL, &request.world, array(&request.people), limit);
    let own = connection.rows(list, read_move).await?;

    let mut found = BTreeMap::new();
    for made in left.into_iter().chain(own) {
        found.insert((made.sent_at, made.id), made);
    }
    Ok(found.into_values().collect())
}
