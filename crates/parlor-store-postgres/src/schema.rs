//! The schema: creating it, comparing it with this program's migrations, and repairing it after a restore.

use crate::migration_locks::{LOCK_RETRIES_MAX, apply_migrations, is_lock_conflict};
use crate::store::PostgresStore;
use include_dir::{Dir, File, include_dir};
use parlor_ports::{PortError, PortResult};
use sqlx::migrate::{MigrateError, Migration, MigrationType, Migrator};
use sqlx::{Connection, PgConnection, SqlStr};
use std::collections::HashMap;
use std::sync::LazyLock;

const READING: &str = "can't read the schema version";

static FILES: Dir<'static> = include_dir!("$CARGO_MANIFEST_DIR/migrations");
static MIGRATIONS: LazyLock<Migrator> = LazyLock::new(migrator);

fn migrator() -> Migrator {
    Migrator::with_migrations(FILES.files().map(migration).collect())
}

/// Reads a file as `sqlx::migrate!` would. Using that macro would compile the whole PostgreSQL client a second time,
/// for the proc macro.
fn migration(file: &'static File<'static>) -> Migration {
    let name = file.path().to_string_lossy();
    let (version, description) = name
        .strip_suffix(".sql")
        .and_then(|name| name.split_once('_'))
        .expect("migrations are called NUMBER_WHAT_THEY_DO.sql");
    let sql = std::str::from_utf8(file.contents()).expect("migrations are text");
    Migration::new(
        version.parse().expect("migrations begin with a number"),
        description.replace('_', " ").into(),
        MigrationType::Simple,
        SqlStr::from_static(sql),
        sql.starts_with("-- no-transaction"),
    )
}

/// The number of the latest migration that this program has.
pub fn schema_version() -> i64 {
    MIGRATIONS
        .iter()
        .map(|migration| migration.version)
        .max()
        .unwrap_or_default()
}

/// The tables that the migrations create, in order of creation.
pub(crate) fn tables() -> Vec<&'static str> {
    let mut migrations: Vec<_> = MIGRATIONS.iter().collect();
    migrations.sort_by_key(|migration| migration.version);
    migrations
        .into_iter()
        .flat_map(|migration| migration.sql.as_str().lines())
        .filter_map(|line| line.strip_prefix("CREATE TABLE ")?.split(' ').next())
        .collect()
}

/// True if any of these applied migrations is Parlor's. Other programs record theirs in a table of the same name.
pub(crate) fn has_own_migration(applied: &HashMap<i64, Vec<u8>>) -> bool {
    MIGRATIONS.iter().any(|known| {
        applied
            .get(&known.version)
            .is_some_and(|sum| **sum == *known.checksum)
    })
}

/// True if these migrations include all of the first release's. No server has run on a store with fewer.
pub(crate) fn may_have_data(applied: &HashMap<i64, Vec<u8>>) -> bool {
    const LAST_OF_FIRST_RELEASE: i64 = 25;
    applied.contains_key(&LAST_OF_FIRST_RELEASE) && has_own_migration(applied)
}

/// The SQL of the migrations that are not among these.
pub(crate) fn pending_sql(applied: &HashMap<i64, Vec<u8>>) -> impl Iterator<Item = &'static str> {
    MIGRATIONS
        .iter()
        .filter(|known| !applied.contains_key(&known.version))
        .map(|known| known.sql.as_str())
}

/// The SQL of these applied migrations, given by version with their checksums. Fails if one is not this program's.
pub(crate) fn sql_of(applied: &HashMap<i64, Vec<u8>>) -> PortResult<Vec<&'static str>> {
    let mut versions = applied.keys();
    if let Some(version) = versions.find(|version| !MIGRATIONS.version_exists(**version)) {
        return Err(newer_schema_error(READING, *version));
    }

    let mut applied_sql = Vec::new();
    for known in MIGRATIONS.iter() {
        match applied.get(&known.version) {
            Some(sum) if **sum != *known.checksum => {
                return Err(edited_migration_error(READING, known.version));
            }
            Some(_) => applied_sql.push(known.sql.as_str()),
            None => {}
        }
    }
    Ok(applied_sql)
}

/// After a restore into another server, the log may carry transaction ids that this server has not reached, and
/// would hide everything until it does. This makes those changes the oldest instead. Nothing committed on this
/// server is at or above the snapshot's upper bound.
const RESTORED_LOG_SQL: [&str; 2] = [
    "UPDATE messages SET xact = '1' WHERE xact >= pg_snapshot_xmax(pg_current_snapshot())",
    "UPDATE happenings SET xact = '1' WHERE xact >= pg_snapshot_xmax(pg_current_snapshot())",
];
const RESTORED_WHEREABOUTS_SQL: &str =
    "UPDATE whereabouts SET xact = '1' WHERE xact >= pg_snapshot_xmax(pg_current_snapshot())";
const RESTORED_CONVERSATIONS_SQL: &str =
    "UPDATE conversations SET xact = '1' WHERE xact >= pg_snapshot_xmax(pg_current_snapshot())";

/// Makes the word index go through the adopted log from the start. Indexed lines are not indexed again.
const RESTORED_WORDS_SQL: &str = "UPDATE words_done SET xact = '0', seq = 0 WHERE xact >= pg_snapshot_xmax(pg_current_snapshot())";

impl PostgresStore {
    /// The checksums of the applied migrations, by version.
    pub(crate) async fn applied_migrations(&self) -> PortResult<HashMap<i64, Vec<u8>>> {
        self.with_transaction(READING, |mut transaction| async move {
            let applied = read_applied_migrations(&mut transaction).await?;
            transaction.rollback().await?;
            Ok(applied)
        })
        .await
    }

    /// Names of the migrations that are not applied.
    pub(crate) async fn schema_pending(&self) -> PortResult<Vec<String>> {
        self.check_names_are_free().await?;
        let applied = self.applied_migrations().await?;
        // This fails if the schema is newer than this program, or one of its migrations differs.
        sql_of(&applied)?;
        Ok(MIGRATIONS
            .iter()
            .filter(|known| !applied.contains_key(&known.version))
            .map(|known| format!("{:04}_{}", known.version, known.description))
            .collect())
    }

    /// Applies pending migrations. Uses a dedicated connection, so that the lock that keeps other processes from
    /// migrating is released when it closes, whatever happens.
    pub(crate) async fn schema_migrate(&self) -> PortResult<()> {
        const WHAT: &str = "can't migrate the schema";
        self.check_names_are_free().await?;

        let mut connection = self.private_connection(WHAT).await?;
        let mut migrator = migrator();
        // Even with IF NOT EXISTS, creating a schema takes a right that the owner of an existing one may lack.
        if let Some(schema) = &self.schema
            && !self.has_schema().await?
        {
            migrator.create_schema(format!("\"{schema}\""));
        }

        apply_migrations(&mut connection, migrator, self.pooler_begin())
            .await
            .map_err(|error| self.migration_failed(WHAT, error))?;

        let failed = |error| self.failed(WHAT, &error);
        let adopted = adopt_log(&mut connection, self.begin_sql())
            .await
            .map_err(failed)?;
        if adopted > 0 {
            tracing::info!(
                changes = adopted,
                "adopted the log of changes of a restored database"
            );
        }
        connection.close().await.map_err(failed)
    }

    async fn has_schema(&self) -> PortResult<bool> {
        self.with_connection(READING, |mut connection| async move {
            sqlx::query_scalar("SELECT current_schema() IS NOT NULL")
                .fetch_one(&mut *connection)
                .await
        })
        .await
    }

    fn migration_failed(&self, what: &str, error: MigrateError) -> PortError {
        match error {
            error if is_lock_conflict(&error) => PortError::retryable(
                what,
                format!(
                    "another session has kept a table locked for {} seconds: wait for a running backup to finish, or \
                     end the long transaction that pg_stat_activity shows, and migrate again",
                    LOCK_RETRIES_MAX.as_secs()
                ),
            ),
            MigrateError::VersionMissing(version) => newer_schema_error(what, version),
            MigrateError::VersionMismatch(version) => edited_migration_error(what, version),
            MigrateError::Execute(error) => self.failed(what, &error),
            MigrateError::ExecuteMigration(error, version) => {
                self.failed(&format!("{what}: migration {version}"), &error)
            }
            other => PortError::terminal(what, other),
        }
    }
}

/// See [`RESTORED_LOG_SQL`]. Returns the number of changes repaired.
async fn adopt_log(connection: &mut PgConnection, begin: SqlStr) -> Result<u64, sqlx::Error> {
    let mut transaction = connection.begin_with(begin).await?;
    let mut adopted = 0;
    for sql in RESTORED_LOG_SQL {
        let done = sqlx::query(sql).execute(&mut *transaction).await?;
        adopted += done.rows_affected();
    }
    if adopted > 0 {
        sqlx::query(RESTORED_CONVERSATIONS_SQL)
            .execute(&mut *transaction)
            .await?;
    }
    for sql in [RESTORED_WHEREABOUTS_SQL, RESTORED_WORDS_SQL] {
        sqlx::query(sql).execute(&mut *transaction).await?;
    }
    transaction.commit().await?;
    Ok(adopted)
}

async fn read_applied_migrations(
    connection: &mut PgConnection,
) -> Result<HashMap<i64, Vec<u8>>, sqlx::Error> {
    let exists: bool = sqlx::query_scalar("SELECT to_regclass('_sqlx_migrations') IS NOT NULL")
        .fetch_one(&mut *connection)
        .await?;
    if !exists {
        return Ok(HashMap::new());
    }
    let rows: Vec<(i64, Vec<u8>)> =
        sqlx::query_as("SELECT version, checksum FROM _sqlx_migrations WHERE success")
            .fetch_all(connection)
            .await?;
    Ok(rows.into_iter().collect())
}

fn newer_schema_error(what: &str, version: i64) -> PortError {
    let cause = format!(
        "the schema is newer than this program (it has migration {version}), so {}; update the program",
        parlor_ports::data_format::too_new_message()
    );
    PortError::terminal(what, cause)
}

fn edited_migration_error(what: &str, version: i64) -> PortError {
    let cause = format!(
        "migration {version} was applied by a build of this program that had another one of that \
         number; use that build, or an empty database"
    );
    PortError::terminal(what, cause)
}
