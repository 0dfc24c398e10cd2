//! Applies migrations while servers are using the tables.
//!
//! A migration locks its tables in another order than a server's transactions do, so the two can deadlock. While it waits
//! for a lock, it also blocks everybody who asks for that table after it. So it waits only briefly, and starts over.

use sqlx::migrate::{Migrate, MigrateError, Migrator};
use sqlx::{Connection, PgConnection, SqlStr};
use std::time::Duration;
use tokio::time::{Instant, sleep};

/// How long successive attempts wait for a lock. The short waits end before PostgreSQL looks for a deadlock, which by
/// default it does after a second, and might then abort the server's transaction. Autovacuum yields only to a longer wait.
const LOCK_TIMEOUTS: [&str; 5] = ["100ms", "200ms", "400ms", "400ms", "1500ms"];
/// Lets the servers catch up between two attempts.
const RETRY_PAUSE: Duration = Duration::from_millis(300);
/// How long a migration is retried after it first failed to get a lock.
pub(crate) const LOCK_RETRIES_MAX: Duration = Duration::from_secs(120);
/// `lock_not_available` and `deadlock_detected`.
const LOCK_CONFLICT_CODES: [&str; 2] = ["55P03", "40P01"];

/// Lets only one process migrate at a time. A session caches that a schema is missing until it next locks a table.
/// Without the second statement, it would try to create the schema that the previous process has just created.
const LOCK_SQL: &str = "
SELECT pg_advisory_xact_lock(hashtextextended('parlor migrations', 0));
SELECT FROM pg_catalog.pg_namespace LIMIT 0";

/// Applies the pending migrations, and retries one that doesn't get its locks. Close the connection afterwards, since it
/// may still hold the lock that keeps other processes from migrating.
///
/// `pooler_begin` begins a transaction behind a pooler that may give each transaction a different connection. All
/// migrations then run in a single transaction.
///
/// # Errors
/// Fails if a migration does, or if a table stays locked for two minutes.
pub async fn apply_migrations(
    connection: &mut PgConnection,
    mut migrator: Migrator,
    pooler_begin: Option<SqlStr>,
) -> Result<(), MigrateError> {
    // Waiting for another process that migrates has no time limit, so that lock is taken before the limit is set.
    migrator.set_locking(false);
    if pooler_begin.is_none() {
        connection.lock().await?;
    }

    let mut first_conflict = None;
    let mut attempts = 0;
    loop {
        let timeout = LOCK_TIMEOUTS[attempts % LOCK_TIMEOUTS.len()];
        let error = match attempt(connection, &migrator, pooler_begin.clone(), timeout).await {
            Err(error) if is_lock_conflict(&error) => error,
            result => return result,
        };
        if first_conflict.get_or_insert_with(Instant::now).elapsed() > LOCK_RETRIES_MAX {
            return Err(error);
        }

        attempts += 1;
        if attempts == LOCK_TIMEOUTS.len() {
            tracing::warn!("the migration is waiting for a table that another session is using");
        }
        // This sends the rollback, which releases the locks that the attempt did get.
        connection.ping().await?;
        sleep(RETRY_PAUSE).await;
    }
}

/// Runs the pending migrations once, waiting at most `lock_timeout` for each lock on a table.
async fn attempt(
    connection: &mut PgConnection,
    migrator: &Migrator,
    pooler_begin: Option<SqlStr>,
    lock_timeout: &str,
) -> Result<(), MigrateError> {
    // Behind a pooler, the setting is local to the transaction.
    let set_timeout = sqlx::query("SELECT set_config('lock_timeout', $1, $2)")
        .bind(lock_timeout)
        .bind(pooler_begin.is_some());

    let Some(begin) = pooler_begin else {
        set_timeout.execute(&mut *connection).await?;
        migrator.run_direct(None, &mut *connection, false).await?;
        sqlx::raw_sql("RESET lock_timeout")
            .execute(connection)
            .await?;
        return Ok(());
    };

    let mut transaction = connection.begin_with(begin).await?;
    sqlx::raw_sql(LOCK_SQL).execute(&mut *transaction).await?;
    set_timeout.execute(&mut *transaction).await?;
    migrator.run_direct(None, &mut *transaction, false).await?;
    Ok(transaction.commit().await?)
}

pub(crate) fn is_lock_conflict(error: &MigrateError) -> bool {
    let (MigrateError::Execute(error) | MigrateError::ExecuteMigration(error, _)) = error else {
        return false;
    };
    error
        .as_database_error()
        .and_then(|error| error.code())
        .is_some_and(|code| LOCK_CONFLICT_CODES.contains(&&*code))
}
