//! The latest moves around a place.

use super::{MOVE, read_move};
use crate::fault::Result;
use crate::parameter::params;
use parlor_model::{Move, RunId};
use parlor_ports::travel::PastRequest;
use rusqlite::Connection;
use std::collections::BTreeMap;

/// How many of the latest moves are scanned for those of one place.
const MOVES_SCANNED: u32 = 1_000;

/// Moves that left the place or involved one of the people, oldest first, without duplicates.
pub(super) fn recent_moves(
    conn: &Connection,
    run: RunId,
    request: &PastRequest,
) -> Result<Vec<Move>> {
    let mut moves_by_time = BTreeMap::new();
    // The `+` keeps SQLite from using an index on the run, so that it reads the latest moves by `seq`.
    let mut latest = conn.prepare_cached(&format!(
        "{MOVE} FROM moves AS m WHERE m.seq > (SELECT max(seq) FROM moves) - ?2 AND +m.run = ?1
         ORDER BY m.seq DESC"
    ))?;
    let departures = latest
        .query_map(params![run, MOVES_SCANNED], read_move)?
        .filter(|made| match made {
            Ok(made) => made
                .from
                .as_ref()
                .is_some_and(|from| from.slug == request.place),
            // An error is kept, so that the loop returns it.
            Err(_) => true,
        });
    for made in departures.take(request.limit as usize) {
        let made = made?;
        moves_by_time.insert((made.sent_at, made.id), made);
    }

    let mut of_character = conn.prepare_cached(&format!(
        "{MOVE} FROM travellers AS t JOIN moves AS m ON m.seq = t.move
         WHERE t.run = ?1 AND t.character = ?2 ORDER BY t.nth DESC LIMIT ?3"
    ))?;
    for character in &request.people {
        let values = params![run, character, request.limit];
        for made in of_character.query_map(values, read_move)? {
            let made = made?;
            moves_by_time.insert((made.sent_at, made.id), made);
        }
    }
    Ok(moves_by_time.into_values().collect())
}
