//! Beginning runs, splitting them into batches, claiming batches and finishing runs; also leases.

use super::bulk;
use super::seed::seed;
use crate::codec::{self, first};
use crate::decode::{decode, decode_at};
use crate::fault::{Fault, Result};
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::Tx;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::{AccountId, Household, PastConversation, Slug, Tie};
use parlor_ports::PortResult;
use parlor_ports::companions::{
    BatchResult, BulkOutcome, ClaimedBatch, CompanionRunStore, GenerationRun, NewCompanion,
    NewCompanionRun, RunTotals,
};
use rusqlite::{Connection, Params, Row};
use std::sync::Arc;
use uuid::Uuid;

const DUE: &str = "SELECT id FROM generation_runs WHERE world = ?1 AND due_at = ?2";
const ORDINAL: &str = "SELECT ifnull(max(ordinal), 0) + 1 FROM generation_runs WHERE world = ?1";
const BEGIN: &str = "INSERT INTO generation_runs (id, world, ordinal, seed, at, due_at, percent, \
     planned, status) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, 'running')";
/// The owners of up to ?2 households. If ?3 is not null, only that owner.
const PEOPLE: &str = "SELECT owner FROM households WHERE world = ?1 AND (?3 IS NULL OR owner = ?3) \
     ORDER BY owner LIMIT ?2";
/// The oldest unfinished run that covers at least as many people as [`PEOPLE`] gives for ?2 and ?3.
const RUNNING: &str = "SELECT id FROM generation_runs WHERE world = ?1 AND status = 'running' \
     AND planned >= (SELECT count(*) FROM (SELECT 1 FROM households \
        WHERE world = ?1 AND (?3 IS NULL OR owner = ?3) LIMIT ?2)) \
     ORDER BY ordinal LIMIT 1";
const BATCH: &str = "INSERT INTO generation_batches (run, number, first_owner, last_owner) \
     VALUES (?1, ?2, ?3, ?4)";
const RUN: &str = "SELECT r.id, w.name, r.ordinal, r.seed, r.at, r.due_at, r.ended_at, r.percent, \
     r.planned, r.status FROM generation_runs AS r JOIN worlds AS w ON w.id = r.world ";
/// The people who got a companion from ?2 on, and have had a conversation since ?2.
const NEWCOMERS_WHO_TALKED: &str = "SELECT n.owner \
     FROM (SELECT DISTINCT owner FROM companions WHERE world = ?1 AND added_at >= ?2) AS n \
     WHERE EXISTS (SELECT 1 FROM conversations AS c INDEXED BY conversations_of_owner \
        WHERE c.owner = n.owner AND c.created_at >= ?2 AND c.world = ?1)";
const TALLIES: &str = "SELECT tally, tries FROM generation_batches WHERE run = ?1";
/// Up to ?3 unfinished batches that are unclaimed, or whose claim ended before ?2.
pub(crate) const FREE: &str = "SELECT number, first_owner, last_owner FROM generation_batches \
     WHERE run = ?1 AND tally IS NULL AND (claimed_until IS NULL OR claimed_until < ?2) \
     ORDER BY number LIMIT ?3";
const CLAIM: &str = "UPDATE generation_batches SET claimed_until = ?3, tries = tries + 1 \
     WHERE run = ?1 AND number = ?2";
const RELEASE: &str = "UPDATE generation_batches SET claimed_until = NULL \
     WHERE run = ?1 AND number = ?2 AND tally IS NULL";
const FINISH: &str = "UPDATE generation_runs SET status = 'done', ended_at = ifnull(ended_at, ?2) \
     WHERE id = ?1 AND NOT EXISTS \
     (SELECT 1 FROM generation_batches WHERE run = ?1 AND tally IS NULL)";
/// Changes no row while another holder's lease lasts until ?3 or later.
const LEASE: &str = "INSERT INTO leases (name, holder, held_until) VALUES (?1, ?2, ?4) \
     ON CONFLICT (name) DO UPDATE SET holder = excluded.holder, held_until = excluded.held_until \
     WHERE holder = excluded.holder OR held_until < ?3";

/// The columns of a companion; the table is `c`.
pub(super) const COMPANION: &str = "c.id, c.character, c.name, c.number, c.mood, c.unhappy_count, \
     c.activity, c.busy_until, c.team_slot, c.version, c.added_at";

/// Households between two owners, with their companions, in order.
pub(crate) fn households_query() -> String {
    format!(
        "SELECT h.owner, h.seen_at, h.ties, h.talks, c.id IS NOT NULL, {COMPANION} FROM households AS h
         LEFT JOIN companions AS c ON c.world = h.world AND c.owner = h.owner
         WHERE h.world = ?1 AND h.owner >= ?2 AND h.owner <= ?3 ORDER BY h.owner, c.number"
    )
}

/// A claimed batch: its number, and its first and last owner.
type BatchRange = (u32, Uuid, Uuid);

#[async_trait]
impl CompanionRunStore for SqliteStore {
    async fn seed_households(
        &self,
        world: &Slug,
        people: &[(AccountId, Vec<NewCompanion>)],
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let world = world.clone();
        let people = people.to_vec();
        self.write("create trial accounts", move |tx| {
            seed(tx, &world, &people, now)
        })
        .await
    }

    async fn begin_run(&self, run: &NewCompanionRun) -> PortResult<GenerationRun> {
        let run = run.clone();
        self.write("begin a run", move |tx| begin(tx, &run)).await
    }

    async fn newcomers_who_talked(
        &self,
        world: &Slug,
        since: DateTime<Utc>,
    ) -> PortResult<Vec<AccountId>> {
        self.read_in(world, "look for newcomers", move |conn, world| {
            conn.rows(NEWCOMERS_WHO_TALKED, params![world, since], decode)
        })
        .await
    }

    async fn runs(&self, world: &Slug, limit: u32) -> PortResult<Vec<GenerationRun>> {
        self.read_in(world, "list runs", move |conn, world| {
            let latest = "WHERE r.world = ?1 ORDER BY r.ordinal DESC LIMIT ?2";
            select_runs(conn, latest, params![world, limit])
        })
        .await
    }

    async fn unfinished_run(&self, world: &Slug) -> PortResult<Option<GenerationRun>> {
        self.read_in(world, "look for an unfinished run", |conn, world| {
            let oldest = "WHERE r.world = ?1 AND r.status = 'running' ORDER BY r.ordinal LIMIT 1";
            Ok(select_runs(conn, oldest, params![world])?.pop())
        })
        .await
    }

    async fn claim_batches(
        &self,
        run: &GenerationRun,
        now: DateTime<Utc>,
        until: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<ClaimedBatch>> {
        let id = run.id;
        let claimed = self
            .write("claim a batch", move |tx| {
                let free_batches: Vec<BatchRange> =
                    tx.rows(FREE, params![id, now, limit], decode)?;
                for (number, ..) in &free_batches {
                    tx.run(CLAIM, params![id, number, until])?;
                }
                Ok(free_batches)
            })
            .await?;
        self.read_in(&run.world, "read a batch", move |conn, world| {
            claimed
                .iter()
                .map(|&(number, first, last)| {
                    let households = households(conn, world, first, last)?;
                    Ok(ClaimedBatch { number, households })
                })
                .collect()
        })
        .await
    }

    async fn commit_batches(
        &self,
        run: &GenerationRun,
        batches: Vec<BatchResult>,
    ) -> PortResult<BulkOutcome> {
        let run = Arc::new(run.clone());
        let batches = Arc::new(batches);
        let run_to_write = Arc::clone(&run);
        let batches_to_write = Arc::clone(&batches);
        let applied = self
            .write("write a part of a run", move |tx| {
                bulk::write_or_undo(tx, &run_to_write, &batches_to_write)
            })
            .await?;
        if let Some(numbers) = applied {
            return Ok(BulkOutcome::Applied(numbers));
        }

        // The batches were computed from data that has changed. Releasing them lets them be claimed again.
        self.write("give up a claim", move |tx| {
            for batch in batches.iter() {
                tx.run(RELEASE, params![run.id, batch.number])?;
            }
            Ok(())
        })
        .await?;
        Ok(BulkOutcome::Stale)
    }

    async fn finish_run(&self, run: Uuid, now: DateTime<Utc>) -> PortResult<Option<GenerationRun>> {
        self.write("finish a run", move |tx| {
            tx.run(FINISH, params![run, now])?;
            find_run(tx.conn, run)
        })
        .await
    }

    async fn take_lease(
        &self,
        name: &str,
        holder: Uuid,
        now: DateTime<Utc>,
        until: DateTime<Utc>,
    ) -> PortResult<bool> {
        let name = name.to_owned();
        self.write("take a lease", move |tx| {
            Ok(tx.run(LEASE, params![name, holder, now, until])? > 0)
        })
        .await
    }
}

/// Begins a run. Returns an existing one instead if it has the same due time or, with `unless_running`, if it is
/// unfinished and covers as many people.
fn begin(tx: &mut Tx<'_>, run: &NewCompanionRun) -> Result<GenerationRun> {
    let world = tx.world(run.world.as_str())?;
    let conn = tx.conn;
    let mut existing_id = conn.row(DUE, params![world, run.due_at], decode)?;
    if existing_id.is_none() && run.unless_running {
        existing_id = conn.row(
            RUNNING,
            params![world, people_max(run), run.only_account],
            decode,
        )?;
    }
    if let Some(id) = existing_id {
        return require_run(conn, id);
    }

    let ordinal: i64 = conn.one_row(ORDINAL, params![world], first)?;
    let id = run.id(ordinal.unsigned_abs());
    let household_count = create_batches(conn, world, id, run)?;
    let values = params![
        id,
        world,
        ordinal,
        run.seed.cast_signed(),
        run.at,
        run.due_at,
        run.percent,
        household_count,
    ];
    conn.run(BEGIN, values)?;
    require_run(conn, id)
}

/// The maximum number of people in a run, as a `LIMIT`, for which -1 means none.
fn people_max(run: &NewCompanionRun) -> i64 {
    run.accounts_max
        .map_or(-1, |people_max| i64::try_from(people_max).unwrap_or(-1))
}

/// Splits the households into batches and returns the number of households.
fn create_batches(conn: &Connection, world: i64, id: Uuid, run: &NewCompanionRun) -> Result<i64> {
    let mut people = conn.prepare_cached(PEOPLE)?;
    let mut insert_batch = conn.prepare_cached(BATCH)?;
    let mut household_count = 0_i64;
    let mut batch_number = 0_i64;
    let mut batch_size = 0_u32;
    // The first and the last owner of the batch that is being filled.
    let mut bounds: Option<(Uuid, Uuid)> = None;

    let mut rows = people.query(params![world, people_max(run), run.only_account])?;
    while let Some(row) = rows.next()? {
        let owner = codec::uuid(row, 0)?;
        let first_owner = bounds.map_or(owner, |(first, _)| first);
        bounds = Some((first_owner, owner));
        batch_size += 1;
        household_count += 1;
        if batch_size == run.batch_size.max(1)
            && let Some((first, last)) = bounds.take()
        {
            insert_batch.execute(params![id, batch_number, first, last])?;
            batch_number += 1;
            batch_size = 0;
        }
    }

    if let Some((first, last)) = bounds {
        insert_batch.execute(params![id, batch_number, first, last])?;
    }
    Ok(household_count)
}

/// The households of the owners from `first` to `last`, with their companions.
pub(super) fn households(
    conn: &Connection,
    world: i64,
    first: Uuid,
    last: Uuid,
) -> Result<Vec<Household>> {
    let mut statement = conn.prepare_cached(&households_query())?;
    let mut rows = statement.query(params![world, first, last])?;
    let mut households: Vec<Household> = Vec::new();
    // There is a row for each companion, and one for a household without any.
    while let Some(row) = rows.next()? {
        let owner = AccountId(codec::uuid(row, 0)?);
        let is_new_household = households
            .last()
            .is_none_or(|previous| previous.owner != owner);
        if is_new_household {
            let ties: Vec<u8> = row.get(2)?;
            let past_conversations: Vec<u8> = row.get(3)?;
            households.push(Household {
                owner,
                seen_at: codec::optional_time(row, 1)?,
                ties: Tie::from_bytes(&ties),
                past_conversations: PastConversation::from_bytes(&past_conversations),
                companions: Vec::new(),
            });
        }

        let has_companion: bool = row.get(4)?;
        if has_companion && let Some(household) = households.last_mut() {
            let companion = decode_at(row, 5)?;
            household.companions.push(companion);
        }
    }
    Ok(households)
}

fn find_run(conn: &Connection, id: Uuid) -> Result<Option<GenerationRun>> {
    Ok(select_runs(conn, "WHERE r.id = ?1", params![id])?.pop())
}

/// The runs that match a clause, with their totals.
fn select_runs(conn: &Connection, clause: &str, values: impl Params) -> Result<Vec<GenerationRun>> {
    let runs = conn.rows(&format!("{RUN} {clause}"), values, read_run)?;
    runs.into_iter().map(|run| with_totals(conn, run)).collect()
}

/// Reads a run that is known to exist.
fn require_run(conn: &Connection, id: Uuid) -> Result<GenerationRun> {
    find_run(conn, id)?
        .ok_or_else(|| Fault::Refused("the run disappeared while it was starting".to_owned()))
}

/// Reads a row of [`RUN`]. The totals are left empty.
fn read_run(row: &Row<'_>) -> rusqlite::Result<GenerationRun> {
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
        status: codec::parsed(row, 9)?,
        totals: RunTotals::default(),
    })
}

/// Adds up the tallies of a run's finished batches. Each try of a batch after its first counts as an error.
fn with_totals(conn: &Connection, mut run: GenerationRun) -> Result<GenerationRun> {
    let mut tallies = conn.prepare_cached(TALLIES)?;
    let mut rows = tallies.query(params![run.id])?;
    while let Some(row) = rows.next()? {
        let tries = row.get::<_, i64>(1)?.unsigned_abs();
        run.totals.errors += tries.saturating_sub(1);
        let is_finished = !matches!(row.get_ref(0)?, rusqlite::types::ValueRef::Null);
        if is_finished {
            let batch_totals: RunTotals = codec::json(row, 0)?;
            run.totals.add(&batch_totals);
        }
    }
    Ok(run)
}
