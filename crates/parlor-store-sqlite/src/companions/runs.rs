//! Beginning runs, splitting them into batches, claiming batches and finishing runs; also leases.

use super::rows::{COMPANION, bytes, companion, named};
use crate::codec;
use crate::fault::{Fault, Result};
use crate::statements::Statements;
use crate::writer::{Tx, find_world};
use parlor_model::{AccountId, Household, PastTalk, Slug, Tie};
use parlor_ports::companions::{ClaimedBatch, GenerationRun, NewCompanionRun, RunTotals};
use rusqlite::{Connection, Row, params};
use uuid::Uuid;

const DUE: &str = "SELECT id FROM generation_runs WHERE world = ?1 AND due_at = ?2";
const ORDINAL: &str = "SELECT ifnull(max(ordinal), 0) + 1 FROM generation_runs WHERE world = ?1";
const BEGIN: &str = "INSERT INTO generation_runs (id, world, ordinal, seed, at, due_at, percent, \
     planned, status) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, 'running')";
/// ?3: only this owner, or null for everybody.
const PEOPLE: &str = "SELECT owner FROM households WHERE world = ?1 AND (?3 IS NULL OR owner = ?3) \
     ORDER BY owner LIMIT ?2";
/// An unfinished run that covers at least as many people; ?2 and ?3 as in [`PEOPLE`].
const RUNNING: &str = "SELECT id FROM generation_runs WHERE world = ?1 AND status = 'running' \
     AND planned >= (SELECT count(*) FROM (SELECT 1 FROM households \
        WHERE world = ?1 AND (?3 IS NULL OR owner = ?3) LIMIT ?2)) \
     ORDER BY ordinal LIMIT 1";
const BATCH: &str = "INSERT INTO generation_batches (run, number, first_owner, last_owner) \
     VALUES (?1, ?2, ?3, ?4)";
const RUN: &str = "SELECT r.id, w.name, r.ordinal, r.seed, r.at, r.due_at, r.ended_at, r.percent, \
     r.planned, r.status FROM generation_runs AS r JOIN worlds AS w ON w.id = r.world ";
const TALLIES: &str = "SELECT tally, tries FROM generation_batches WHERE run = ?1";
pub(crate) const FREE: &str = "SELECT number, first_owner, last_owner FROM generation_batches \
     WHERE run = ?1 AND tally IS NULL AND (claimed_until IS NULL OR claimed_until < ?2) \
     ORDER BY number LIMIT ?3";
const CLAIM: &str = "UPDATE generation_batches SET claimed_until = ?3, tries = tries + 1 \
     WHERE run = ?1 AND number = ?2";
/// If ?1 is the first or last owner of a batch, replaces it with the next or previous owner, or with the nil id if
/// there is no other.
const FORGET_OWNER: &str = "UPDATE generation_batches AS b SET
     first_owner = CASE WHEN first_owner <> ?1 THEN first_owner ELSE ifnull(
         (SELECT min(h.owner) FROM generation_runs AS r JOIN households AS h ON h.world = r.world
          WHERE r.id = b.run AND h.owner > ?1 AND h.owner <= b.last_owner), zeroblob(16)) END,
     last_owner = CASE WHEN last_owner <> ?1 THEN last_owner ELSE ifnull(
         (SELECT max(h.owner) FROM generation_runs AS r JOIN households AS h ON h.world = r.world
          WHERE r.id = b.run AND h.owner < ?1 AND h.owner >= b.first_owner), zeroblob(16)) END
     WHERE tally IS NULL AND (first_owner = ?1 OR last_owner = ?1)";
const RELEASE: &str = "UPDATE generation_batches SET claimed_until = NULL \
     WHERE run = ?1 AND number = ?2 AND tally IS NULL";
const FINISH: &str = "UPDATE generation_runs SET status = 'done', ended_at = ifnull(ended_at, ?2) \
     WHERE id = ?1 AND NOT EXISTS \
     (SELECT 1 FROM generation_batches WHERE run = ?1 AND tally IS NULL)";
const LEASE: &str = "INSERT INTO leases (name, holder, held_until) VALUES (?1, ?2, ?4) \
     ON CONFLICT (name) DO UPDATE SET holder = excluded.holder, held_until = excluded.held_until \
     WHERE holder = excluded.holder OR held_until < ?3";

/// Households between two owners, with their companions, in order.
pub(crate) fn households_query() -> String {
    format!(
        "SELECT h.owner, h.seen_at, h.ties, h.talks, c.id IS NOT NULL, {COMPANION} FROM households AS h
         LEFT JOIN companions AS c ON c.world = h.world AND c.owner = h.owner
         WHERE h.world = ?1 AND h.owner >= ?2 AND h.owner <= ?3 ORDER BY h.owner, c.number"
    )
}

/// A claimed batch: its number, and its first and last owner.
pub(super) type Claimed = (u32, Uuid, Uuid);

pub(super) fn begin(tx: &mut Tx<'_>, run: &NewCompanionRun) -> Result<GenerationRun> {
    let world = tx.world(run.world.as_str())?;
    let conn = tx.conn;
    let due_at = run.due_at.map(codec::micros);
    let known = conn.row(DUE, params![world, due_at], |row| codec::uuid(row, 0))?;
    let running = || -> Result<Option<Uuid>> {
        let (most, only) = limits(run);
        conn.row(RUNNING, params![world, most, only], |row| {
            codec::uuid(row, 0)
        })
    };
    let known = match known {
        None if run.unless_running => running()?,
        known => known,
    };
    if let Some(id) = known {
        return found(conn, id);
    }
    let ordinal: i64 = conn.one_row(ORDINAL, params![world], |row| row.get(0))?;
    let id = run.id(ordinal.unsigned_abs());
    let planned = cut(conn, world, id, run)?;
    let values = params![
        bytes(id),
        world,
        ordinal,
        run.seed.cast_signed(),
        codec::micros(run.at),
        due_at,
        run.percent,
        planned,
    ];
    conn.run(BEGIN, values)?;
    found(conn, id)
}

/// The maximum number of people in a run, and the single owner it is restricted to, if any.
fn limits(run: &NewCompanionRun) -> (i64, Option<[u8; 16]>) {
    let most = run.accounts_max;
    let most = most.map_or(-1, |most| i64::try_from(most).unwrap_or(-1));
    (most, run.only.map(|owner| bytes(owner.0)))
}

/// Splits the households into batches and returns the number of households.
fn cut(conn: &Connection, world: i64, id: Uuid, run: &NewCompanionRun) -> Result<i64> {
    let mut people = conn.prepare_cached(PEOPLE)?;
    let mut add = conn.prepare_cached(BATCH)?;
    let (mut planned, mut number, mut held) = (0_i64, 0_i64, 0_u32);
    let mut bounds: Option<(Uuid, Uuid)> = None;
    let (most, only) = limits(run);
    let mut rows = people.query(params![world, most, only])?;
    while let Some(row) = rows.next()? {
        let owner = codec::uuid(row, 0)?;
        bounds = Some((bounds.map_or(owner, |(first, _)| first), owner));
        held += 1;
        planned += 1;
        if held == run.batch.max(1)
            && let Some((first, last)) = bounds.take()
        {
            add.execute(params![bytes(id), number, bytes(first), bytes(last)])?;
            (number, held) = (number + 1, 0);
        }
    }
    if let Some((first, last)) = bounds {
        add.execute(params![bytes(id), number, bytes(first), bytes(last)])?;
    }
    Ok(planned)
}

pub(super) fn list(conn: &Connection, world: &Slug, limit: u32) -> Result<Vec<GenerationRun>> {
    let Some(world) = find_world(conn, world.as_str())? else {
        return Ok(Vec::new());
    };
    let sql = format!("{RUN} WHERE r.world = ?1 ORDER BY r.ordinal DESC LIMIT ?2");
    let runs: Vec<GenerationRun> = conn.rows(&sql, params![world, limit], read)?;
    runs.into_iter().map(|run| tallied(conn, run)).collect()
}

pub(super) fn unfinished(conn: &Connection, world: &Slug) -> Result<Option<GenerationRun>> {
    let Some(world) = find_world(conn, world.as_str())? else {
        return Ok(None);
    };
    let sql =
        format!("{RUN} WHERE r.world = ?1 AND r.status = 'running' ORDER BY r.ordinal LIMIT 1");
    let run = conn.row(&sql, params![world], read)?;
    run.map(|run| tallied(conn, run)).transpose()
}

pub(super) fn claim(
    conn: &Connection,
    run: Uuid,
    now: i64,
    until: i64,
    limit: u32,
) -> Result<Vec<Claimed>> {
    let claimed: Vec<Claimed> = conn.rows(FREE, params![bytes(run), now, limit], |row| {
        Ok((row.get(0)?, codec::uuid(row, 1)?, codec::uuid(row, 2)?))
    })?;
    let mut claim = conn.prepare_cached(CLAIM)?;
    for (number, ..) in &claimed {
        claim.execute(params![bytes(run), number, until])?;
    }
    Ok(claimed)
}

pub(super) fn batches(
    conn: &Connection,
    world: &Slug,
    claimed: &[Claimed],
) -> Result<Vec<ClaimedBatch>> {
    let batch = |(number, first, last): &Claimed| {
        Ok(ClaimedBatch {
            number: *number,
            households: households(conn, world, *first, *last)?,
        })
    };
    claimed.iter().map(batch).collect()
}

pub(super) fn release(
    conn: &Connection,
    run: Uuid,
    numbers: impl Iterator<Item = u32>,
) -> Result<()> {
    let mut release = conn.prepare_cached(RELEASE)?;
    for number in numbers {
        release.execute(params![bytes(run), number])?;
    }
    Ok(())
}

/// Removes a deleted owner from the bounds of unfinished batches. Finished batches name no owners.
pub(crate) fn forget_owner(conn: &Connection, owner: Uuid) -> Result<()> {
    conn.run(FORGET_OWNER, params![bytes(owner)])?;
    Ok(())
}

pub(super) fn finish(conn: &Connection, run: Uuid, now: i64) -> Result<Option<GenerationRun>> {
    conn.run(FINISH, params![bytes(run), now])?;
    one(conn, run)
}

pub(super) fn take_lease(
    conn: &Connection,
    name: &str,
    holder: Uuid,
    now: i64,
    until: i64,
) -> Result<bool> {
    let changed = conn.run(LEASE, params![name, bytes(holder), now, until])?;
    Ok(changed > 0)
}

pub(super) fn households(
    conn: &Connection,
    world: &Slug,
    first: Uuid,
    last: Uuid,
) -> Result<Vec<Household>> {
    let Some(world) = find_world(conn, world.as_str())? else {
        return Ok(Vec::new());
    };
    let mut all = conn.prepare_cached(&households_query())?;
    let mut rows = all.query(params![world, bytes(first), bytes(last)])?;
    let mut households: Vec<Household> = Vec::new();
    while let Some(row) = rows.next()? {
        let owner = AccountId(codec::uuid(row, 0)?);
        if households.last().is_none_or(|last| last.owner != owner) {
            let (bytes, talks): (Vec<u8>, Vec<u8>) = (row.get(2)?, row.get(3)?);
            households.push(Household {
                owner,
                seen_at: codec::optional_time(row, 1)?,
                ties: Tie::from_bytes(&bytes),
                talks: PastTalk::from_bytes(&talks),
                companions: Vec::new(),
            });
        }
        if row.get(4)?
            && let Some(household) = households.last_mut()
        {
            household.companions.push(companion(row, 5)?);
        }
    }
    Ok(households)
}

fn one(conn: &Connection, id: Uuid) -> Result<Option<GenerationRun>> {
    let run = conn.row(&format!("{RUN} WHERE r.id = ?1"), params![bytes(id)], read)?;
    run.map(|run| tallied(conn, run)).transpose()
}

fn found(conn: &Connection, id: Uuid) -> Result<GenerationRun> {
    one(conn, id)?.ok_or_else(|| Fault::Refused("the run is gone while it began".to_owned()))
}

fn read(row: &Row<'_>) -> rusqlite::Result<GenerationRun> {
    Ok(GenerationRun {
        id: codec::uuid(row, 0)?,
        world: codec::slug(row, 1)?,
        ordinal: row.get::<_, i64>(2)?.unsigned_abs(),
        seed: row.get::<_, i64>(3)?.cast_unsigned(),
        at: codec::time(row, 4)?,
        due_at: codec::optional_time(row, 5)?,
        ended_at: codec::optional_time(row, 6)?,
        percent: row.get(7)?,
        planned: row.get::<_, i64>(8)?.unsigned_abs(),
        status: named(row, 9)?,
        tally: RunTotals::default(),
    })
}

fn tallied(conn: &Connection, mut run: GenerationRun) -> Result<GenerationRun> {
    let mut tallies = conn.prepare_cached(TALLIES)?;
    let mut rows = tallies.query(params![bytes(run.id)])?;
    while let Some(row) = rows.next()? {
        let tries = row.get::<_, i64>(1)?.unsigned_abs();
        run.tally.errors += tries.saturating_sub(1);
        if !matches!(row.get_ref(0)?, rusqlite::types::ValueRef::Null) {
            run.tally.add(&codec::json::<RunTotals>(row, 0)?);
        }
    }
    Ok(run)
}
