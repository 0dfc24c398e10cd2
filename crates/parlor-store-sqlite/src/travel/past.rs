//! Travel history: a character's journey, and the latest moves around a place.

use super::{MOVE, read_move};
use crate::core::arrivals::current;
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use parlor_model::{Move, RunId, Slug};
use parlor_ports::page::{Cursor, Page};
use parlor_ports::travel::{PastRequest, RunFilter, within_run};
use rusqlite::{Connection, Row};
use std::collections::BTreeMap;

/// How many of the latest moves are scanned for those of one place.
const LOOKED_THROUGH: u32 = 1_000;

/// A page of a character's moves. A cursor is the run's number and the move's number within it.
pub(super) fn journey(
    conn: &Connection,
    (world, character): (i64, &Slug),
    runs: RunFilter,
    after: Option<Cursor>,
    limit: u32,
) -> Result<Page<Move>> {
    let after = after.unwrap_or(Cursor::START);
    let latest = current(conn, world)?.map_or(0, |(_, number, _)| number);
    let after = match runs {
        RunFilter::All => after,
        RunFilter::Latest => within_run(after, latest),
    };
    let placed = |row: &Row<'_>| {
        let major = row.get(4)?;
        let minor = row.get(0)?;
        Ok((Cursor { major, minor }, read_move(row)?))
    };
    let asked = params![world, character, after.major, after.minor, limit];
    let rows = conn.rows(
        "SELECT t.nth, m.data, m.state, m.arrived_at, r.number FROM journey_runs AS r
         JOIN travellers AS t ON t.run = r.id AND t.character = ?2
         JOIN moves AS m ON m.seq = t.move
         WHERE r.world = ?1 AND r.number >= ?3 AND (r.number > ?3 OR t.nth > ?4)
         ORDER BY r.number, t.nth LIMIT ?5 + 1",
        asked,
        placed,
    )?;
    Ok(Page::of_items(rows, limit))
}

/// Moves that left the place or involved one of the people, oldest first, without duplicates.
pub(super) fn recent_moves(
    conn: &Connection,
    run: RunId,
    request: &PastRequest,
) -> Result<Vec<Move>> {
    let mut found = BTreeMap::new();
    let mut add = |made: Move| found.insert((made.sent_at, made.id), made);
    let mut latest = conn.prepare_cached(&format!(
        "{MOVE} FROM moves AS m WHERE m.seq > (SELECT max(seq) FROM moves) - ?2 AND +m.run = ?1
         ORDER BY m.seq DESC"
    ))?;
    let moves = latest.query_map(params![run, LOOKED_THROUGH], read_move)?;
    let left = |made: &Move| {
        let from = made.from.as_ref();
        from.is_some_and(|from| from.slug == request.place)
    };
    let moves = moves.filter(|made| made.as_ref().map_or(true, left));
    for made in moves.take(request.limit as usize) {
        add(made?);
    }

    let mut own = conn.prepare_cached(&format!(
        "{MOVE} FROM travellers AS t JOIN moves AS m ON m.seq = t.move
         WHERE t.run = ?1 AND t.character = ?2 ORDER BY t.nth DESC LIMIT ?3"
    ))?;
    for who in &request.people {
        let asked = params![run, who, request.limit];
        for made in own.query_map(asked, read_move)? {
            add(made?);
        }
    }
    Ok(found.into_values().collect())
}
