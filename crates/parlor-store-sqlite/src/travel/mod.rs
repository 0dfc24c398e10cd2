//! Travel: where each character is, and how they got there.

mod past;
mod relief;

use crate::codec::{self, first, to_json};
use crate::core::arrivals::{CROWD, current_run, insert_move, log_move, move_exists};
use crate::core::commit::add_to_outbox;
use crate::core::outbox::EncodedRow;
use crate::core::pacing;
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::Tx;
use async_trait::async_trait;
use parlor_model::conversations::travel::{OCCUPANTS_MAX, Occupant, PlaceRecord};
use parlor_model::{EventId, Move, MoveState, NewTravelRun, OutboxRow, RunId, Slug};
use parlor_ports::PortResult;
use parlor_ports::travel::{PastRequest, PlaceRequest, TravelStore};
use rusqlite::{Connection, OptionalExtension, Row};

/// Puts a character at its starting place, as having arrived (state 1).
const PLACE_ALL: &str = "INSERT INTO whereabouts \
     (world, character, run, place, state, move, moves, tired, since) \
     VALUES (?1, ?2, ?3, ?4, 1, NULL, 0, 0, ?5) ON CONFLICT (world, character) DO UPDATE SET \
     run = ?3, place = ?4, state = 1, move = NULL, moves = 0, tired = 0, since = ?5";
pub(crate) const HERE: &str = "SELECT character, tired, since FROM whereabouts \
     WHERE world = ?1 AND place = ?2 AND state = 1 AND run = ?3 ORDER BY since LIMIT ?4";
const ARRIVING: &str = "SELECT character, tired, since FROM whereabouts \
     WHERE world = ?1 AND character = ?2 AND move = ?3 AND state = 0";
/// The columns that [`read_move`] reads.
const MOVE: &str = "SELECT m.id, m.data, m.state, m.arrived_at";

#[async_trait]
impl TravelStore for SqliteStore {
    async fn places(&self, requests: &[PlaceRequest]) -> PortResult<Vec<PlaceRecord>> {
        let requests = requests.to_vec();
        self.read("read places", move |conn| {
            requests
                .iter()
                .map(|request| read_place(conn, request))
                .collect()
        })
        .await
    }

    async fn begin_travel(&self, run: NewTravelRun) -> PortResult<bool> {
        let sends: Vec<_> = run.sends.iter().map(EncodedRow::encode).collect();
        self.write("begin a run", move |tx| begin(tx, &run, &sends))
            .await
    }

    async fn recent_moves(&self, request: &PastRequest) -> PortResult<Vec<Move>> {
        let world = &request.world;
        let request = request.clone();
        self.read_run(world, "list recent moves", move |conn, _, run| {
            past::recent_moves(conn, run, &request)
        })
        .await
    }

    async fn waiting_groups(
        &self,
        world: &Slug,
        places: &[Slug],
        limit: u32,
    ) -> PortResult<Vec<Move>> {
        let places = places.to_vec();
        let doing = "look for groups that wait";
        self.read_run(world, doing, move |conn, world, run| {
            let mut groups = relief::waiting(conn, (world, run), &places)?;
            groups.truncate(limit as usize);
            Ok(groups)
        })
        .await
    }

    async fn relieve(&self, waits: EventId, start: Move, sends: OutboxRow) -> PortResult<bool> {
        let sending = EncodedRow::encode(&sends);
        self.write("relieve a group", move |tx| {
            relief::relieve(tx, &waits, &start, &sending)
        })
        .await
    }
}

impl SqliteStore {
    /// Runs `work` on a world's current run. Returns the default if the world has no run.
    async fn read_run<T: Default + Send + 'static>(
        &self,
        world: &Slug,
        doing: &str,
        work: impl Fn(&Connection, i64, RunId) -> Result<T> + Send + 'static,
    ) -> PortResult<T> {
        self.read_in(world, doing, move |conn, id| match current_run(conn, id)? {
            Some((run, ..)) => work(conn, id, run),
            None => Ok(T::default()),
        })
        .await
    }
}

/// Reads the state of the request's world, who is at or arriving at its place, and the crowd sizes that it asks for.
/// The record stays incomplete if the world is unknown or has no run.
fn read_place(conn: &Connection, request: &PlaceRequest) -> Result<PlaceRecord> {
    let mut record = PlaceRecord::default();
    let world_row = conn.row(
        "SELECT id, paused, pace FROM worlds WHERE name = ?1",
        params![request.world],
        |row| {
            let world: i64 = row.get(0)?;
            let paused = row.get(1)?;
            let pace = pacing::pace(row, 2)?;
            Ok((world, paused, pace))
        },
    )?;
    let Some((world, paused, pace)) = world_row else {
        return Ok(record);
    };
    record.is_paused = paused;
    record.pace = pace;
    let Some((run, ..)) = current_run(conn, world)? else {
        return Ok(record);
    };
    record.run = Some(run);

    if let Some(id) = &request.arrival {
        read_arrival(conn, world, id, &mut record)?;
    }

    let values = params![world, request.place, run, OCCUPANTS_MAX];
    let present = conn.rows(HERE, values, read_occupant)?;
    record.occupants.extend(present);
    record
        .occupants
        .sort_by(|a, b| (a.since, &a.slug).cmp(&(b.since, &b.slug)));

    let mut crowd = conn.prepare_cached(CROWD)?;
    for place in &request.crowds {
        let values = params![world, place, run];
        record.crowd_sizes.push(crowd.query_row(values, first)?);
    }
    Ok(record)
}

/// Adds the state of the arriving move `id` to `record`. If it is still in transit, its travellers join the occupants.
fn read_arrival(
    conn: &Connection,
    world: i64,
    id: &EventId,
    record: &mut PlaceRecord,
) -> Result<()> {
    let arriving_move = conn.row(
        "SELECT id, data, state, arrived_at FROM moves WHERE id = ?1",
        params![id],
        read_move,
    )?;
    record.arrival = arriving_move.as_ref().map(|made| made.state);
    // The group may have gone on from elsewhere while this move was still in transit.
    record.group_has_moved_on =
        record.arrival == Some(MoveState::Sent) && move_exists(conn, &Move::onward_id(*id))?;

    let in_transit = arriving_move.filter(|made| made.state == MoveState::Sent);
    let mut arriving = conn.prepare_cached(ARRIVING)?;
    for character in in_transit.iter().flat_map(|made| &made.characters) {
        let values = params![world, character.slug, id];
        let occupant = arriving.query_row(values, |row| {
            Ok(Occupant {
                is_arriving: true,
                ..read_occupant(row)?
            })
        });
        record.occupants.extend(occupant.optional()?);
    }
    Ok(())
}

/// Reads a row of [`HERE`] or [`ARRIVING`], as somebody who is already at the place.
fn read_occupant(row: &Row<'_>) -> rusqlite::Result<Occupant> {
    Ok(Occupant {
        slug: codec::slug(row, 0)?,
        tired: row.get(1)?,
        since: codec::time(row, 2)?,
        is_arriving: false,
    })
}

/// Reads a row of [`MOVE`]. The columns have the move's current state, which overrides the one in its JSON.
fn read_move(row: &Row<'_>) -> rusqlite::Result<Move> {
    let stored_move: Move = codec::json(row, 1)?;
    let arrived_micros: Option<i64> = row.get(3)?;
    Ok(Move {
        state: codec::variant(row, 2)?,
        arrived_at: arrived_micros.and_then(chrono::DateTime::from_timestamp_micros),
        ..stored_move
    })
}

/// Begins a run of travel and places the cast. Returns false and writes nothing if a run with its id exists.
fn begin(tx: &mut Tx<'_>, run: &NewTravelRun, sends: &[EncodedRow]) -> Result<bool> {
    let world = tx.world(run.world.as_str())?;
    let at = run.at;
    let number = current_run(tx.conn, world)?.map_or(1, |(_, number, _)| number + 1);
    let inserted = tx.run(
        "INSERT INTO journey_runs (world, number, id, at) VALUES (?1, ?2, ?3, ?4)
         ON CONFLICT (id) DO NOTHING",
        params![world, number, run.id, at],
    )?;
    if inserted == 0 {
        return Ok(false);
    }

    // Characters who have left the cast no longer have a location.
    tx.run("DELETE FROM whereabouts WHERE world = ?1", params![world])?;
    for (character, place) in &run.cast {
        tx.run(PLACE_ALL, params![world, character, run.id, place, at])?;
    }
    for start in &run.starts {
        let json = to_json(start);
        insert_move(tx, world, start, &json)?;
        log_move(tx, world, at, start.id, start.state)?;
    }
    for sending in sends {
        add_to_outbox(tx, sending)?;
    }
    Ok(true)
}
