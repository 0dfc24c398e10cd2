//! Travel: where each character is, and how they got there.

mod past;
mod relief;

use crate::connection::TimedConnection;
use crate::core::step::EarlierWrites;
use crate::decode::{decode, decode_at};
use crate::parameter::{array, query};
use crate::row::{first, json_text, pace_from_micros, request_index, stored_enum};
use crate::store::PostgresStore;
use async_trait::async_trait;
use parlor_model::conversations::travel::{OCCUPANTS_MAX, PlaceRecord};
use parlor_model::{Effects, EventId, Move, NewTravelRun, OutboxRow, Slug};
use parlor_ports::PortResult;
use parlor_ports::travel::{PastRequest, PlaceRequest, TravelStore};
use sqlx::postgres::PgRow;
use sqlx::{Error, Row};
use std::collections::{BTreeSet, HashMap};

/// One row per request: pause, pace, run, the move's state, and whether its group continued elsewhere.
const PLACES_SQL: &str = "
SELECT coalesce(w.paused, false), w.pace, run.id, m.state,
    m.state IS NOT DISTINCT FROM 'sent' AND EXISTS (SELECT FROM moves o WHERE o.id = r.onward)
FROM unnest($1::text[], $2::uuid[], $3::uuid[]) WITH ORDINALITY AS r (world, move, onward, n)
LEFT JOIN worlds w ON w.slug = r.world
LEFT JOIN LATERAL (
    SELECT id FROM journey_runs WHERE world = r.world ORDER BY number DESC LIMIT 1
) run ON true
LEFT JOIN moves m ON m.id = r.move
ORDER BY r.n";

/// The characters at a place, including those arriving with the move.
const HERE_SQL: &str = "
SELECT r.n, h.character, h.tired, h.since, h.arriving
FROM unnest($1::text[], $2::text[], $3::uuid[], $4::uuid[]) WITH ORDINALITY
    AS r (world, place, run, move, n),
LATERAL (
    (SELECT w.character, w.tired, w.since, false AS arriving FROM whereabouts w
    WHERE w.world = r.world AND w.place = r.place AND w.state = 'arrived' AND w.run = r.run
    ORDER BY w.since LIMIT $5)
    UNION ALL
    (SELECT w.character, w.tired, w.since, true FROM moves m,
        jsonb_array_elements(m.data::jsonb -> 'characters') c, whereabouts w
    WHERE m.id = r.move AND m.state = 'sent' AND w.world = r.world AND w.character = c ->> 'slug'
        AND w.move = r.move AND w.state = 'sent' AND w.run = r.run)
) h
ORDER BY r.n, h.since, h.character";

const CROWD_SQL: &str = "
SELECT (SELECT count(*) FROM whereabouts w
    WHERE w.world = r.world AND w.place = r.place AND w.run = r.run)
FROM unnest($1::text[], $2::text[], $3::uuid[]) WITH ORDINALITY AS r (world, place, run, n)
ORDER BY r.n";

/// The world's current run, for the statements below: $1 is the world.
macro_rules! this_run {
    () => {
        "(SELECT id FROM journey_runs WHERE world = $1 ORDER BY number DESC LIMIT 1)"
    };
}
use this_run;

/// Waits for any other transaction that is beginning a run of this world.
const LOCK_RUNS_SQL: &str = "SELECT pg_advisory_xact_lock(hashtextextended($1, 9))";
const INSERT_RUN_SQL: &str = "
INSERT INTO journey_runs (world, number, id, began_at)
SELECT $1, 1 + coalesce(max(number), 0), $2, $3 FROM journey_runs WHERE world = $1
ON CONFLICT (id) DO NOTHING";
const LOCK_CAST_SQL: &str = "
SELECT xact::text::bigint FROM whereabouts WHERE world = $1 ORDER BY character FOR UPDATE";
const EMPTY_SQL: &str = "DELETE FROM whereabouts WHERE world = $1";
const PLACE_ALL_SQL: &str = "
INSERT INTO whereabouts (world, character, run, place, state, move, moves, tired, since, xact)
SELECT $1, u.character, $2, u.place, 'arrived', NULL, 0, 0, $3,
    GREATEST(pg_current_xact_id(), $6::text::xid8)
FROM unnest($4::text[], $5::text[]) AS u (character, place)";
const STARTS_SQL: &str = "
WITH batch AS MATERIALIZED (SELECT nextval('change_batches') * 65536 AS base),
logged AS (
    INSERT INTO happenings (xact, seq, world, what, carried, logged_at, move, is_arrival)
    SELECT GREATEST(pg_current_xact_id(), $6::text::xid8), batch.base + u.n, $1, 'moved', 0, $3,
        u.id, false
    FROM batch, unnest($4::uuid[]) WITH ORDINALITY AS u (id, n)
)
INSERT INTO moves (id, world, run, from_place, to_place, state, made_by, scene, sent_at, data)
SELECT u.id, $1, $2, NULL, u.data::json -> 'to' ->> 'slug', 'sent', 'start', '', $3, u.data
FROM unnest($4::uuid[], $5::text[]) AS u (id, data)";

#[async_trait]
impl TravelStore for PostgresStore {
    async fn places(&self, requests: &[PlaceRequest]) -> PortResult<Vec<PlaceRecord>> {
        if requests.is_empty() {
            return Ok(Vec::new());
        }
        self.with_connection("can't read places", |mut connection| async move {
            let places = read_places(&mut connection, requests).await?;
            self.keep_warm(*connection);
            Ok(places)
        })
        .await
    }

    async fn begin_travel(&self, run: NewTravelRun) -> PortResult<bool> {
        const WHAT: &str = "can't begin a run";
        let mut transaction = self.begin(WHAT).await?;
        let is_new = insert_run(&mut transaction, &run)
            .await
            .map_err(|error| self.failed(WHAT, &error))?;
        if !is_new {
            self.roll_back(WHAT, transaction).await?;
            return Ok(false);
        }

        let mut send_step = Effects::none(EventId(run.id.0));
        send_step.sends = run.sends;
        self.write_and_commit(transaction, &[send_step], EarlierWrites::Present)
            .await?;
        self.announce_commit();
        Ok(true)
    }

    async fn recent_moves(&self, request: &PastRequest) -> PortResult<Vec<Move>> {
        const WHAT: &str = "can't list recent moves";
        self.with_connection(WHAT, |mut connection| async move {
            past::recent_moves(&mut connection, request).await
        })
        .await
    }

    async fn waiting_groups(
        &self,
        world: &Slug,
        places: &[Slug],
        limit: u32,
    ) -> PortResult<Vec<Move>> {
        const WHAT: &str = "can't look for groups that wait";
        self.with_connection(WHAT, |mut connection| async move {
            relief::waiting(&mut connection, world, places, limit).await
        })
        .await
    }

    async fn relieve(
        &self,
        waiting_move: EventId,
        start: Move,
        sends: OutboxRow,
    ) -> PortResult<bool> {
        const WHAT: &str = "can't relieve a group";
        let mut transaction = self.begin(WHAT).await?;
        let relieved = relief::relieve(&mut transaction, waiting_move, &start).await;
        if !relieved.map_err(|error| self.failed(WHAT, &error))? {
            self.roll_back(WHAT, transaction).await?;
            return Ok(false);
        }

        let mut send_step = Effects::none(start.id);
        send_step.sends = vec![sends];
        self.write_and_commit(transaction, &[send_step], EarlierWrites::Present)
            .await?;
        self.announce_commit();
        Ok(true)
    }
}

/// For each request, reads the state of its world, who is at its place, and the crowd sizes that it asks for.
async fn read_places(
    connection: &mut TimedConnection,
    requests: &[PlaceRequest],
) -> Result<Vec<PlaceRecord>, Error> {
    let worlds = requests.iter().map(|r| r.world.as_str());
    let arrivals = requests.iter().map(|r| r.arrival);
    let onward = arrivals.clone().map(|id| id.map(Move::onward_id));
    let moves = array(arrivals.clone());
    let onward = array(onward);
    let list = query!(PLACES_SQL, array(worlds.clone()), moves, onward);

    let mut records = connection
        .rows(list, |row| {
            Ok(PlaceRecord {
                is_paused: row.try_get(0)?,
                pace: row.try_get::<Option<i64>, _>(1)?.and_then(pace_from_micros),
                run: decode_at(row, 2)?,
                arrival: decode_at(row, 3)?,
                group_has_moved_on: row.try_get(4)?,
                ..PlaceRecord::default()
            })
        })
        .await?;

    // The occupants need a second query, because it takes the runs that the first has found.
    let list = query!(
        HERE_SQL,
        array(worlds),
        array(requests.iter().map(|r| &r.place)),
        array(records.iter().map(|r| r.run)),
        array(arrivals),
        OCCUPANTS_MAX,
    );
    for row in &list.fetch_all(&mut *connection).await? {
        if let Some(record) = records.get_mut(request_index(row)?) {
            record.occupants.push(decode_at(row, 1)?);
        }
    }

    fill_crowds(connection, requests, &mut records).await?;
    Ok(records)
}

/// Fills in the requested crowd sizes, counting each place of a world once.
async fn fill_crowds(
    connection: &mut TimedConnection,
    requests: &[PlaceRequest],
    records: &mut [PlaceRecord],
) -> Result<(), Error> {
    let mut distinct_places = BTreeSet::new();
    for (request, record) in requests.iter().zip(records.iter()) {
        let Some(run) = record.run else { continue };
        distinct_places.extend(request.crowds.iter().map(|at| (&request.world, at, run.0)));
    }
    if distinct_places.is_empty() {
        return Ok(());
    }

    let find = query!(
        CROWD_SQL,
        array(distinct_places.iter().map(|(world, ..)| *world)),
        array(distinct_places.iter().map(|(_, place, _)| *place)),
        array(distinct_places.iter().map(|(.., run)| *run)),
    );
    let counts: Vec<u32> = connection.rows(find, decode).await?;
    let counts: HashMap<_, _> = distinct_places.into_iter().zip(counts).collect();

    for (request, record) in requests.iter().zip(records) {
        let Some(run) = record.run else { continue };
        record.crowd_sizes = request
            .crowds
            .iter()
            .map(|place| counts[&(&request.world, place, run.0)])
            .collect();
    }
    Ok(())
}

/// Inserts a run and puts the cast at their starting places. Returns false if the run already exists.
async fn insert_run(connection: &mut TimedConnection, run: &NewTravelRun) -> Result<bool, Error> {
    let world = run.world.as_str();
    connection.run(query!(LOCK_RUNS_SQL, world)).await?;
    let insert_run = query!(INSERT_RUN_SQL, world, run.id, run.at);
    if connection.run(insert_run).await? == 0 {
        return Ok(false);
    }

    // The run's changes are logged under the latest transaction that moved anybody, or a later one, to keep their
    // order.
    let xacts: Vec<i64> = connection.rows(query!(LOCK_CAST_SQL, world), first).await?;
    let latest_xact = xacts.into_iter().max().unwrap_or(0).to_string();
    connection.run(query!(EMPTY_SQL, world)).await?;
    let place_all = query!(
        PLACE_ALL_SQL,
        world,
        run.id,
        run.at,
        array(run.cast.iter().map(|(who, _)| who)),
        array(run.cast.iter().map(|(_, place)| place)),
        &latest_xact,
    );
    connection.run(place_all).await?;

    if !run.starts.is_empty() {
        let starts = query!(
            STARTS_SQL,
            world,
            run.id,
            run.at,
            array(run.starts.iter().map(|made| made.id)),
            array(run.starts.iter().map(json_text)),
            &latest_xact,
        );
        connection.run(starts).await?;
    }
    Ok(true)
}

/// A move from a row that begins with data, state and arrived_at.
fn read_move(row: &PgRow) -> Result<Move, Error> {
    let data: &str = row.try_get(0)?;
    let made: Move = serde_json::from_str(data).map_err(|error| Error::Decode(Box::new(error)))?;
    Ok(Move {
        state: stored_enum(row.try_get(1)?)?,
        arrived_at: row.try_get(2)?,
        ..made
    })
}
