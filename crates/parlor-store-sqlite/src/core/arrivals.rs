//! The part of a commit that writes travel: an arrival, the moves that it leads to, and their guard.

use crate::codec::{self, first, to_json};
use crate::core::happenings::MOVED;
use crate::decode::decode;
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::writer::Tx;
use chrono::{DateTime, Utc};
use parlor_model::{EventId, Move, MoveState, NewMove, RunId};
use rusqlite::Connection;

const RUN: &str = "SELECT id, number, at FROM journey_runs WHERE world = ?1 \
     ORDER BY number DESC LIMIT 1";
const STATE: &str = "SELECT state, run FROM moves WHERE id = ?1";
/// Whether the character ?2 is at the place ?4: it has arrived (state 1), or is arriving with the move ?5.
const IS_THERE: &str = "SELECT 1 FROM whereabouts WHERE world = ?1 AND character = ?2 AND run = ?3 \
     AND place = ?4 AND (state = 1 OR move = ?5)";
const ARRIVE: &str = "UPDATE moves SET state = 1, arrived_at = ?2 WHERE id = ?1 RETURNING data";
const RECEIVE: &str = "UPDATE whereabouts SET state = 1, since = ?4 \
     WHERE world = ?1 AND character = ?2 AND move = ?3 AND state = 0";
/// The new `seq` is above all that exist or were removed.
const INSERT_MOVE: &str = "INSERT INTO moves (seq, id, world, run, state, made_by, data)
     VALUES ((SELECT max(move, ifnull((SELECT max(seq) FROM moves), 0)) + 1 FROM removed_positions),
         ?1, ?2, ?3, ?4, ?5, ?6)";
const LEAVE: &str = "UPDATE whereabouts SET place = ?3, state = 0, move = ?4, moves = moves + 1, \
     tired = ?5, since = ?6 WHERE world = ?1 AND character = ?2 RETURNING moves";
const INSERT_TRAVELLER: &str =
    "INSERT INTO travellers (run, character, nth, move) VALUES (?1, ?2, ?3, ?4)";
const LOG: &str = "INSERT INTO happenings (seq, kind, world, at, move, is_arrival) VALUES (?1, ?2, ?3, ?4, ?5, ?6)";
/// How many characters are at a place or on their way to it.
pub(crate) const CROWD: &str =
    "SELECT count(*) FROM whereabouts WHERE world = ?1 AND place = ?2 AND run = ?3";

/// A move with its JSON.
pub(crate) struct EncodedMove {
    new: NewMove,
    json: String,
}

impl EncodedMove {
    pub(crate) fn encode(new: &NewMove) -> Self {
        Self {
            json: to_json(&new.journey),
            new: new.clone(),
        }
    }
}

/// Checks the guard of a step of travel: `run` is the world's current run, the move `arrives` is in transit in it, none
/// of the new moves exists yet, every departing character is at the place, and each destination has space.
pub(crate) fn travel_guard_holds(
    conn: &Connection,
    world: i64,
    run: RunId,
    arrives: Option<&EventId>,
    moves: &[EncodedMove],
) -> Result<bool> {
    if current_run(conn, world)?.is_none_or(|(current_run_id, ..)| current_run_id != run) {
        return Ok(false);
    }

    if let Some(id) = arrives {
        let state_and_run = conn.row(STATE, params![id], decode)?;
        if state_and_run != Some((MoveState::Sent, run)) {
            return Ok(false);
        }
    }

    let mut is_there = conn.prepare_cached(IS_THERE)?;
    for (index, EncodedMove { new, .. }) in moves.iter().enumerate() {
        if move_exists(conn, &new.journey.id)? {
            return Ok(false);
        }
        if !has_space(conn, (world, run), new, &moves[..index])? {
            return Ok(false);
        }
        let from = new.journey.from.as_ref().map(|from| &from.slug);
        for traveller in &new.travellers {
            if !is_there.exists(params![world, traveller.slug, run, from, arrives])? {
                return Ok(false);
            }
        }
    }
    Ok(true)
}

/// True if a move with this id exists.
pub(crate) fn move_exists(conn: &Connection, id: &EventId) -> Result<bool> {
    conn.exists(STATE, params![id])
}

/// True if the move's destination has space, counting the earlier moves of the same step.
fn has_space(
    conn: &Connection,
    (world, run): (i64, RunId),
    new: &NewMove,
    earlier_moves: &[EncodedMove],
) -> Result<bool> {
    let Some(capacity) = new.capacity else {
        return Ok(true);
    };
    let destination = &new.journey.to.slug;
    let occupants: u32 = conn.one_row(CROWD, params![world, destination, run], first)?;
    let also_coming: usize = earlier_moves
        .iter()
        .filter(|other| other.new.journey.to.slug == *destination)
        .map(|other| other.new.travellers.len())
        .sum();
    let vacancies = usize::try_from(capacity.saturating_sub(occupants)).unwrap_or(usize::MAX);
    Ok(also_coming + new.travellers.len() <= vacancies)
}

/// Writes an arrival and the moves that it leads to. The caller must have checked the guard.
pub(crate) fn write(
    tx: &mut Tx<'_>,
    world: i64,
    run: RunId,
    arrives: Option<&EventId>,
    at: DateTime<Utc>,
    moves: &[EncodedMove],
) -> Result<()> {
    if let Some(id) = arrives {
        let arrived_move: Move = tx.one_row(ARRIVE, params![id, at], |row| codec::json(row, 0))?;
        let mut receive = tx.conn.prepare_cached(RECEIVE)?;
        for character in &arrived_move.characters {
            receive.execute(params![world, character.slug, id, at])?;
        }
        log_move(tx, world, at, *id, MoveState::Arrived)?;
    }
    for departure in moves {
        write_departure(tx, world, run, departure)?;
    }
    Ok(())
}

fn write_departure(tx: &mut Tx<'_>, world: i64, run: RunId, departure: &EncodedMove) -> Result<()> {
    let made = &departure.new.journey;
    let seq = insert_move(tx, world, made, &departure.json)?;
    let at = made.sent_at;
    for traveller in &departure.new.travellers {
        let character = &traveller.slug;
        let values = params![world, character, made.to.slug, made.id, traveller.tired, at];
        let move_number: i64 = tx.one_row(LEAVE, values, first)?;
        tx.run(INSERT_TRAVELLER, params![run, character, move_number, seq])?;
    }
    log_move(tx, world, at, made.id, MoveState::Sent)
}

/// Inserts a move and returns its `seq`.
pub(crate) fn insert_move(tx: &Tx<'_>, world: i64, made: &Move, json: &str) -> Result<i64> {
    let values = params![made.id, world, made.run, made.state, made.by, json];
    tx.run(INSERT_MOVE, values)?;
    Ok(tx.conn.last_insert_rowid())
}

/// Adds a departure or an arrival to the log of changes.
pub(crate) fn log_move(
    tx: &mut Tx<'_>,
    world: i64,
    at: DateTime<Utc>,
    id: EventId,
    state: MoveState,
) -> Result<()> {
    let change = tx.next_change()?;
    tx.run(
        LOG,
        params![change, MOVED, world, at, id, state == MoveState::Arrived],
    )?;
    Ok(())
}

/// The world's current run: id, number and start time.
pub(crate) fn current_run(
    conn: &Connection,
    world: i64,
) -> Result<Option<(RunId, i64, DateTime<Utc>)>> {
    conn.row(RUN, params![world], decode)
}
