//! Lets groups that are waiting for an unavailable place continue from elsewhere.

use super::{MOVE, read_move};
use crate::codec::to_json;
use crate::core::arrivals::{insert_move, log_move, move_exists, travel_guard_holds};
use crate::core::commit::add_to_outbox;
use crate::core::outbox::EncodedRow;
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::writer::Tx;
use parlor_model::{EventId, Move, MovedBy, RunId, Slug};
use rusqlite::Connection;

/// Moves in transit to these places whose groups have not continued from elsewhere, oldest first.
pub(super) fn waiting(
    conn: &Connection,
    (world, run): (i64, RunId),
    places: &[Slug],
) -> Result<Vec<Move>> {
    // A group's first move is not in `whereabouts`, so the starts in transit (state 0) are read separately.
    let starts =
        format!("{MOVE} FROM moves AS m WHERE m.run = ?1 AND m.made_by = ?2 AND m.state = 0");
    let mut in_transit = conn.rows(&starts, params![run, MovedBy::Start], read_move)?;
    in_transit.retain(|made| places.contains(&made.to.slug));

    let coming = format!(
        "{MOVE} FROM moves AS m WHERE m.id IN (SELECT move FROM whereabouts
         WHERE world = ?1 AND place = ?2 AND state = 0 AND run = ?3)"
    );
    for place in places {
        in_transit.extend(conn.rows(&coming, params![world, place, run], read_move)?);
    }

    in_transit.sort_by_key(|made| (made.sent_at, made.id));
    in_transit.dedup_by_key(|made| made.id);
    let mut groups = Vec::with_capacity(in_transit.len());
    for made in in_transit.into_iter().filter(Move::group_continues) {
        if !move_exists(conn, &Move::onward_id(made.id))? {
            groups.push(made);
        }
    }
    Ok(groups)
}

/// Sends a group on with the move `start`, instead of the move that it waits on. Returns false if that is no longer in
/// transit, or `start` exists. See [`parlor_ports::travel::TravelStore::relieve`].
pub(super) fn relieve(
    tx: &mut Tx<'_>,
    waiting_move: &EventId,
    start: &Move,
    sending: &EncodedRow,
) -> Result<bool> {
    let world = tx.world(start.world.as_str())?;
    if !travel_guard_holds(tx.conn, world, start.run, Some(waiting_move), &[])?
        || move_exists(tx.conn, &start.id)?
    {
        return Ok(false);
    }
    let json = to_json(start);
    insert_move(tx, world, start, &json)?;
    log_move(tx, world, start.sent_at, start.id, start.state)?;
    add_to_outbox(tx, sending)?;
    Ok(true)
}
