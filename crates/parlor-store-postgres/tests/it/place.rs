//! Gives each test its own schema on the test server.

use parlor_model::SystemClock;
use parlor_store_postgres::{PostgresOptions, PostgresStore};
use sqlx::{AssertSqlSafe, Connection, PgConnection};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The server that `tests/services` started.
pub(crate) fn server_url() -> String {
    std::env::var("PARLOR_TEST_POSTGRES_URL").unwrap_or_else(|_| {
        panic!(
            "PARLOR_TEST_POSTGRES_URL is not set: these tests need a PostgreSQL server. \
             Run: tests/services up postgres && eval \"$(tests/services env postgres)\""
        )
    })
}

/// The directory that lists migrated schemas which were emptied after a test and can be reused, because creating all
/// tables takes longer than most tests do. Each schema is a file name, since nextest runs every test in its own
/// process.
fn emptied_schemas() -> PathBuf {
    let run = std::env::var("NEXTEST_RUN_ID").unwrap_or_else(|_| std::process::id().to_string());
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR"))
        .join("emptied-schemas")
        .join(run);
    fs::create_dir_all(&folder).unwrap();
    folder
}

/// Restores the state after the migrations: ignores keys and triggers, and restarts counters.
const EMPTY_SQL: &str = "
SET session_replication_role = replica;
DO $$ DECLARE name text; BEGIN
    FOR name IN SELECT tablename FROM pg_tables WHERE schemaname = current_schema()
        AND tablename NOT IN ('_sqlx_migrations', 'identity', 'words_done')
    LOOP EXECUTE format('DELETE FROM %I', name); END LOOP;
END $$;
UPDATE words_done SET xact = '0', seq = 0;
SELECT setval(format('%I.%I', schemaname, sequencename)::regclass, start_value, false)
    FROM pg_sequences WHERE schemaname = current_schema();";

/// A schema with a random name, dropped afterwards unless it is kept for the next test.
pub(crate) struct Place {
    pub(crate) url: String,
    pub(crate) schema: String,
    is_kept: bool,
}

impl Place {
    /// A schema that may already be migrated, for tests that don't examine the schema itself.
    pub(crate) fn emptied() -> Self {
        let mut files = fs::read_dir(emptied_schemas()).unwrap().flatten();
        // Only one test can succeed in removing a file, and that test gets the schema.
        let taken = files.find(|file| fs::remove_file(file.path()).is_ok());
        let schema = taken.map(|file| file.file_name().into_string().unwrap());
        let mut place = Self::new();
        place.schema = schema.unwrap_or(place.schema.clone());
        place.is_kept = true;
        place
    }

    pub(crate) fn new() -> Self {
        Self::on(server_url())
    }

    pub(crate) fn on(url: String) -> Self {
        #[expect(
            clippy::disallowed_methods,
            reason = "a test's schema must differ from every other's"
        )]
        let id = uuid::Uuid::new_v4();
        Self {
            url,
            schema: format!("test_{}", id.simple()),
            is_kept: false,
        }
    }

    pub(crate) fn options(&self) -> PostgresOptions {
        PostgresOptions {
            schema: Some(self.schema.clone()),
            ..PostgresOptions::default()
        }
    }

    /// Opens a store in this schema, without migrating it.
    pub(crate) async fn store(&self) -> PostgresStore {
        self.store_at(&self.url).await
    }

    /// The same, through another URL.
    pub(crate) async fn store_at(&self, url: &str) -> PostgresStore {
        PostgresStore::connect(url, self.options(), Arc::new(SystemClock))
            .await
            .expect("the test server answers")
    }

    /// A plain connection that sees this schema.
    pub(crate) async fn connection(&self) -> PgConnection {
        let mut connection = PgConnection::connect(&self.url)
            .await
            .expect("the test server answers");
        let sql = format!("SET search_path = {}", self.schema);
        sqlx::raw_sql(AssertSqlSafe(sql))
            .execute(&mut connection)
            .await
            .expect("the search path can be set");
        connection
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        if self.is_kept && !std::thread::panicking() {
            let sql = format!(
                "SET lock_timeout = '5s'; SET search_path = {}; {EMPTY_SQL}",
                self.schema
            );
            if run_blocking(self.url.clone(), sql).is_ok() {
                return fs::write(emptied_schemas().join(&self.schema), "").unwrap();
            }
        }
        let sql = format!(
            "SET lock_timeout = '5s'; DROP SCHEMA IF EXISTS {} CASCADE",
            self.schema
        );
        if let Err(error) = run_blocking(self.url.clone(), sql) {
            eprintln!("a test's schema was left behind: {error}");
        }
    }
}

/// Runs SQL to completion on a thread with its own runtime, because `drop` can't wait on the test's runtime.
fn run_blocking(url: String, sql: String) -> Result<(), sqlx::Error> {
    let thread = std::thread::spawn(move || {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_all()
            .build()?;
        runtime.block_on(async {
            let mut connection = PgConnection::connect(&url).await?;
            // Tests that end at the same time wait for each other's locks and may deadlock, so retry. If a test has
            // left a transaction open, the lock is never released, and its schema is left behind.
            let mut last = Ok(());
            for _ in 0..6 {
                match sqlx::raw_sql(AssertSqlSafe(sql.clone()))
                    .execute(&mut connection)
                    .await
                {
                    Err(error) if error.as_database_error().is_some() => last = Err(error),
                    other => return other.map(drop),
                }
            }
            last
        })
    });
    thread.join().expect("nothing in there panics")
}
