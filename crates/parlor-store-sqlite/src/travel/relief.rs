//! Lets groups that are waiting for an unavailable place continue from elsewhere.

use super::{MOVE, read_move};
use crate::codec::to_json;
use crate::core::arrivals::{holds, insert, is_made, log};
use crate::core::commit::send_one;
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
    let starts =
        format!("{MOVE} FROM moves AS m WHERE m.run = ?1 AND m.made_by = ?2 AND m.state = 0");
    let mut found = conn.rows(&starts, params![run, MovedBy::Start], read_move)?;
    found.retain(|made| places.contains(&made.to.slug));

    let coming = format!(
        "{MOVE} FROM moves AS m WHERE m.id IN (SELECT move FROM whereabouts
         WHERE world = ?1 AND place = ?2 AND state = 0 AND run = ?3)"
    );
    for place in places {
        found.extend(conn.rows(&coming, params![world, place, run], read_move)?);
    }

    found.sort_by_key(|made| (made.sent_at, made.id));
    found.dedup_by_key(|made| made.id);
    let mut groups = Vec::with_capacity(found.len());
    for made in found.into_iter().filter(Move::leads_on) {
        if !is_made(conn, &Move::onward_id(made.id))? {
            groups.push(made);
        }
    }
    Ok(groups)
}

/// See [`parlor_ports::travel::TravelStore::relieve`].
pub(super) fn relieve(
    tx: &mut Tx<'_>,
    waits: &EventId,
    start: &Move,
    sending: &EncodedRow,
) -> Result<bool> {
    let world = tx.world(start.world.as_str())?;
    if !holds(tx.conn, world, start.run, Some(waits), &[])? || is_made(tx.conn, &start.id)? {
        return Ok(false);
    }
    let json = to_json(start);
    insert(tx, world, start, &json)?;
    log(tx, world, start.sent_at, start.id, start.state)?;
    send_one(tx, sending)?;
    Ok(true)
}
