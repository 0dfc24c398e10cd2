//! Beginning runs, splitting them into batches, claiming batches and finishing runs; also leases.

use super::households::households;
use super::rows::parse_name;
use super::seed::seed;
use crate::connection::TimedConnection;
use crate::parameter::{bind, query};
use crate::row::{count, first, slug};
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::{AccountId, Slug};
use parlor_ports::PortResult;
use parlor_ports::companions::{
    BatchResult, BulkOutcome, ClaimedBatch, CompanionRunStore, GenerationRun, NewCompanion,
    NewCompanionRun, RunTotals,
};
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{Error, Row};
use uuid::Uuid;

/// $1 world.
const LOCK_SQL: &str =
    "SELECT pg_advisory_xact_lock(hashtextextended('parlor generation ' || $1, 0))";
const ORDINAL_SQL: &str =
    "SELECT coalesce(max(ordinal), 0) + 1 FROM generation_runs WHERE world = $1";
const DUE_SQL: &str = "SELECT id FROM generation_runs WHERE world = $1 AND due_at = $2";
const BEGIN_SQL: &str = "
INSERT INTO generation_runs (id, world, ordinal, seed, at, due_at, percent, planned, status)
VALUES ($1, $2, $3, $4, $5, $6, $7, 0, 'running')";
/// $1 run, $2 world, $3 people per batch, $4 maximum number of people, $5 only this owner.
const CREATE_BATCHES_SQL: &str = "
WITH people AS (
    SELECT owner, (row_number() OVER (ORDER BY owner) - 1) / $3 AS number
    FROM households WHERE world = $2 AND ($5::uuid IS NULL OR owner = $5)
    ORDER BY owner LIMIT $4
), cut AS (
    INSERT INTO generation_batches (run_id, number, first_owner, last_owner)
    SELECT $1, number, (array_agg(owner ORDER BY owner))[1],
        (array_agg(owner ORDER BY owner DESC))[1]
    FROM people GROUP BY number
)
UPDATE generation_runs SET planned = (SELECT count(*) FROM people) WHERE id = $1";
const RUN_SQL: &str = "
SELECT id, world, ordinal, seed, at, due_at, ended_at, percent, planned, status
FROM generation_runs WHERE id = $1";
const RUNS_SQL: &str = "
SELECT id, world, ordinal, seed, at, due_at, ended_at, percent, planned, status
FROM generation_runs WHERE world = $1 ORDER BY ordinal DESC LIMIT $2";
const UNFINISHED_SQL: &str = "
SELECT id, world, ordinal, seed, at, due_at, ended_at, percent, planned, status
FROM generation_runs WHERE world = $1 AND status = 'running' ORDER BY ordinal LIMIT 1";
/// An unfinished run that covers at least as many people. $1 world, $2 maximum number of people, $3 only this owner.
const RUNNING_SQL: &str = "
SELECT id FROM generation_runs WHERE world = $1 AND status = 'running' AND planned >= (
    SELECT count(*) FROM (SELECT FROM households
        WHERE world = $1 AND ($3::uuid IS NULL OR owner = $3) LIMIT $2) people
) ORDER BY ordinal LIMIT 1";
/// $1 world, $2 since. The `LIMIT` keeps each owner an index lookup: a join might read all conversations.
const NEWCOMERS_WHO_TALKED_SQL: &str = "
SELECT n.owner FROM (SELECT DISTINCT owner FROM companions WHERE world = $1 AND added_at >= $2) n, LATERAL (
    SELECT FROM conversations c WHERE c.owner = n.owner AND c.created_at >= $2 AND c.world = $1
    ORDER BY c.owner, c.created_at DESC LIMIT 1
) talked";
const TALLIES_SQL: &str = "
SELECT tally, tries FROM generation_batches WHERE run_id = $1";
const CLAIM_SQL: &str = "
WITH free AS MATERIALIZED (
    SELECT run_id, number FROM generation_batches
    WHERE run_id = $1 AND tally IS NULL AND (claimed_until IS NULL OR claimed_until < $2)
    ORDER BY number LIMIT $4 FOR UPDATE SKIP LOCKED
)
UPDATE generation_batches b SET claimed_until = $3, tries = b.tries + 1
FROM free WHERE b.run_id = free.run_id AND b.number = free.number
RETURNING b.number, b.first_owner, b.last_owner";
const FINISH_SQL: &str = "
UPDATE generation_runs r SET status = 'done', ended_at = coalesce(r.ended_at, $2)
WHERE r.id = $1 AND r.status <> 'done'
    AND NOT EXISTS (SELECT FROM generation_batches WHERE run_id = $1 AND tally IS NULL)";
/// $1 name, $2 holder, $3 now, $4 until. Returns no row if somebody else holds a lease that has not expired.
const LEASE_SQL: &str = "
INSERT INTO leases AS l (name, holder, held_until) VALUES ($1, $2, $4)
ON CONFLICT (name) DO UPDATE SET holder = excluded.holder, held_until = excluded.held_until
WHERE l.holder = excluded.holder OR l.held_until < $3
RETURNING true";

#[async_trait]
impl CompanionRunStore for PostgresStore {
    async fn seed_households(
        &self,
        world: &Slug,
        people: &[(AccountId, Vec<NewCompanion>)],
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        const WHAT: &str = "can't create trial accounts";
        self.with_transaction(WHAT, |mut transaction| async move {
            seed(&mut transaction, world, people, now).await?;
            transaction.commit().await
        })
        .await
    }

    async fn begin_run(&self, run: &NewCompanionRun) -> PortResult<GenerationRun> {
        const WHAT: &str = "can't begin a run";
        let id = self
            .with_transaction(WHAT, |mut transaction| async move {
                let id = create_run(&mut transaction, run).await?;
                transaction.commit().await?;
                Ok(id)
            })
            .await?;
        self.with_connection(WHAT, |mut connection| async move {
            find_run(&mut connection, id)
                .await?
                .ok_or(Error::RowNotFound)
        })
        .await
    }

    async fn newcomers_who_talked(
        &self,
        world: &Slug,
        since: DateTime<Utc>,
    ) -> PortResult<Vec<AccountId>> {
        const WHAT: &str = "can't look for newcomers";
        self.with_connection(WHAT, |mut connection| async move {
            let find = query!(NEWCOMERS_WHO_TALKED_SQL, world, since);
            let rows = find.fetch_all(connection.without_timeout()).await?;
            rows.iter()
                .map(|row| row.try_get(0).map(AccountId))
                .collect()
        })
        .await
    }

    async fn runs(&self, world: &Slug, limit: u32) -> PortResult<Vec<GenerationRun>> {
        const WHAT: &str = "can't list runs";
        self.with_connection(WHAT, |mut connection| async move {
            let find = query!(RUNS_SQL, world, limit);
            let rows = find.fetch_all(&mut *connection).await?;
            let mut runs = Vec::with_capacity(rows.len());
            for row in &rows {
                runs.push(read_run(&mut connection, row).await?);
            }
            Ok(runs)
        })
        .await
    }

    async fn unfinished_run(&self, world: &Slug) -> PortResult<Option<GenerationRun>> {
        const WHAT: &str = "can't look for an unfinished run";
        self.with_connection(WHAT, |mut connection| async move {
            let find = query!(UNFINISHED_SQL, world);
            let row = find.fetch_optional(&mut *connection).await?;
            match row {
                Some(row) => read_run(&mut connection, &row).await.map(Some),
                None => Ok(None),
            }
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
        const WHAT: &str = "can't claim a batch";
        self.with_connection(WHAT, |mut connection| async move {
            let find = bind!(sqlx::query_as(CLAIM_SQL), run.id, now, until, limit);
            let mut claimed: Vec<(i64, Uuid, Uuid)> = find.fetch_all(&mut *connection).await?;
            claimed.sort_unstable_by_key(|(number, ..)| *number);

            let ranges: Vec<(Uuid, Uuid)> =
                claimed.iter().map(|(_, from, to)| (*from, *to)).collect();
            let people = households(&mut connection, &run.world, &ranges).await?;
            // Batches are cut in owner order, so each takes the next households.
            let mut people = people.into_iter().peekable();
            claimed
                .into_iter()
                .map(|(number, _, last)| {
                    let households = std::iter::from_fn(|| {
                        people.next_if(|household| household.owner.0 <= last)
                    });
                    Ok(ClaimedBatch {
                        number: count(number)?,
                        households: households.collect(),
                    })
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
        self.write_batches(run, batches).await
    }

    async fn finish_run(&self, run: Uuid, now: DateTime<Utc>) -> PortResult<Option<GenerationRun>> {
        const WHAT: &str = "can't finish a run";
        self.with_connection(WHAT, |mut connection| async move {
            connection.run(query!(FINISH_SQL, run, now)).await?;
            find_run(&mut connection, run).await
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
        let take = query!(LEASE_SQL, name, holder, now, until);
        let taken = self.row("can't take a lease", take, first::<bool>).await?;
        Ok(taken.is_some())
    }
}

/// Creates a run with its batches, and returns its id. If the run that is due at the same time exists, or
/// `unless_running` applies, returns that run's id instead.
async fn create_run(
    connection: &mut TimedConnection,
    run: &NewCompanionRun,
) -> Result<Uuid, Error> {
    let world = run.world.as_str();
    connection.run(query!(LOCK_SQL, world)).await?;
    if let Some(id) = existing_run(connection, run).await? {
        return Ok(id);
    }

    let ordinal: i64 = connection
        .one_row(query!(ORDINAL_SQL, world), first)
        .await?;
    let id = run.id(ordinal.unsigned_abs());
    let statement = query!(
        BEGIN_SQL,
        id,
        world,
        ordinal,
        run.seed.cast_signed(),
        run.at,
        run.due_at,
        run.percent
    );
    connection.run(statement).await?;

    let statement = query!(
        CREATE_BATCHES_SQL,
        id,
        world,
        i64::from(run.batch_size.max(1)),
        people_max(run),
        run.only_account.map(|owner| owner.0)
    );
    statement.execute(connection.without_timeout()).await?;
    Ok(id)
}

/// The run that makes `run` unnecessary: the one that is due at the same time or, with `unless_running`, an unfinished
/// one.
async fn existing_run(
    connection: &mut TimedConnection,
    run: &NewCompanionRun,
) -> Result<Option<Uuid>, Error> {
    let world = run.world.as_str();
    if let Some(due_at) = run.due_at {
        let find = query!(DUE_SQL, world, due_at);
        if let Some(id) = connection.row(find, first).await? {
            return Ok(Some(id));
        }
    }
    if !run.unless_running {
        return Ok(None);
    }
    let only_owner = run.only_account.map(|owner| owner.0);
    let find = query!(RUNNING_SQL, world, people_max(run), only_owner);
    connection.row(find, first).await
}

/// The run's limit on the number of people, as a `bigint`.
fn people_max(run: &NewCompanionRun) -> Option<i64> {
    run.accounts_max
        .map(|accounts_max| i64::try_from(accounts_max).unwrap_or(i64::MAX))
}

async fn find_run(
    connection: &mut TimedConnection,
    id: Uuid,
) -> Result<Option<GenerationRun>, Error> {
    let row = query!(RUN_SQL, id).fetch_optional(&mut *connection).await?;
    match row {
        Some(row) => read_run(connection, &row).await.map(Some),
        None => Ok(None),
    }
}

/// Reads a run from its row, and adds up the totals of its batches.
async fn read_run(connection: &mut TimedConnection, row: &PgRow) -> Result<GenerationRun, Error> {
    let id: Uuid = row.try_get(0)?;
    let find = bind!(sqlx::query_as(TALLIES_SQL), id);
    let batches: Vec<(Option<Json<RunTotals>>, i64)> = find.fetch_all(connection).await?;
    let mut tally = RunTotals::default();
    for (batch_tally, tries) in batches {
        // Every claim after the first counts as an error.
        tally.errors += (tries - 1).max(0).unsigned_abs();
        if let Some(Json(batch_tally)) = batch_tally {
            tally.add(&batch_tally);
        }
    }

    Ok(GenerationRun {
        id,
        world: slug(row.try_get(1)?)?,
        ordinal: row.try_get::<i64, _>(2)?.unsigned_abs(),
        seed: row.try_get::<i64, _>(3)?.cast_unsigned(),
        at: row.try_get(4)?,
        due_at: row.try_get(5)?,
        ended_at: row.try_get(6)?,
        percent: row.try_get(7)?,
        planned: row.try_get::<i64, _>(8)?.unsigned_abs(),
        status: parse_name(row.try_get(9)?)?,
        totals: tally,
    })
}
