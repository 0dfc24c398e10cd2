//! The latest moves around a place.

use super::{MOVE, read_move};
use crate::fault::Result;
use crate::parameter::params;
use parlor_model::{Move, RunId};
use parlor_ports::travel::PastRequest;
use rusqlite::Connection;
use std::collections::BTreeMap;

/// How many of the latest moves are scanned for those of one place.
const LOOKED_THROUGH: u32 = 1_000;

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
