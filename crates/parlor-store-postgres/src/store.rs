//! The store itself: its options, its pool of connections, and how it recovers from a lost one.

use crate::bundle::Bundles;
use crate::connection::{PING_MAX, TimedConnection, Transaction, within};
use crate::error::{is_disconnect, port_error};
use crate::pooler::{self, Connector};
use crate::recent::Recent;
use crate::spare::SpareConnections;
use crate::url_options::{WHAT, plain_options};
use chrono::{DateTime, Utc};
use parking_lot::Mutex;
use parlor_model::Clock;
use parlor_ports::batcher::Batcher;
use parlor_ports::faults::FaultSwitches;
use parlor_ports::store::Store;
use parlor_ports::{PortError, PortResult};
use sqlx::postgres::{PgConnectOptions, PgConnection, PgPool, PgPoolOptions};
use sqlx::{Connection, SqlStr};
use std::sync::Arc;
use std::sync::atomic::AtomicI64;
use std::time::{Duration, Instant};
use tokio::sync::watch;

/// A connection that has been idle this long is pinged before reuse.
const IDLE_TRUSTED: Duration = Duration::from_secs(5);
/// How long the disk counts as full after a statement has failed for lack of space.
const DISK_FULL_FOR: Duration = Duration::from_secs(30);
/// Longest schema name that PostgreSQL does not shorten, in bytes.
const SCHEMA_BYTES_MAX: usize = 63;

/// Settings for our connections, unless the URL sets them (`?options[jit]=on`). Every statement here looks rows up
/// by arrays of keys, whose values never affect the plan. The plan is kept for the life of the connection, and must
/// stay good even if the tables were empty when it was made. JIT compilation would take longer than any statement
/// runs. A process that stalls in the middle of a transaction (stopped, or on a sleeping machine) must not hold back
/// the log of changes for everybody.
const SETTINGS: [(&str, &str); 4] = [
    ("idle_in_transaction_session_timeout", "30s"),
    ("jit", "off"),
    ("plan_cache_mode", "force_generic_plan"),
    ("enable_seqscan", "off"),
];

/// Options for using a PostgreSQL server.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PostgresOptions {
    /// At most this many connections at once.
    pub connections_max: u32,
    /// Timeout for getting a free connection. An unavailable server is retried during this time.
    pub acquire_timeout: Duration,
    /// Timeout for a statement, after which the server is presumed dead. Longer than a stalled process can block
    /// others. Long-running work has no timeout.
    pub answer_timeout: Duration,
    /// The schema to use, created by `migrate`. `None`: the first in the user's search path.
    pub schema: Option<String>,
}

impl Default for PostgresOptions {
    fn default() -> Self {
        Self {
            connections_max: 8,
            acquire_timeout: Duration::from_secs(10),
            answer_timeout: Duration::from_secs(40),
            schema: None,
        }
    }
}

/// A request's use of an idempotency key.
pub(crate) struct KeyUse {
    pub(crate) key: String,
    pub(crate) digest: String,
    pub(crate) at: DateTime<Utc>,
}

/// A store in PostgreSQL (13 or later). Cheap to clone: the clones share their connections.
#[derive(Clone)]
pub struct PostgresStore {
    pool: PgPool,
    pub(crate) clock: Arc<dyn Clock>,
    /// Counts this process's commits, to wake the readers of the log of changes.
    pub(crate) commits: Arc<watch::Sender<u64>>,
    /// The start (in seconds since 1970) of the month for which partitions were last checked.
    pub(crate) month_ready: Arc<AtomicI64>,
    pub(crate) schema: Option<Arc<str>>,
    pub(crate) recent: Arc<Recent>,
    pub(crate) bundles: Arc<Bundles>,
    pub(crate) key_uses: Arc<Batcher<KeyUse, String>>,
    pub(crate) faults: Option<Arc<FaultSwitches>>,
    answer_timeout: Duration,
    connector: Arc<Connector>,
    spare: Arc<SpareConnections>,
    /// `host:port/database`, for messages.
    address: Arc<str>,
    /// When a connection was last found broken: older ones are suspect.
    broken_at: Arc<Mutex<Option<Instant>>>,
    disk_full_at: Arc<Mutex<Option<Instant>>>,
}

impl Store for PostgresStore {}

impl PostgresStore {
    /// Connects with a URL that names no schema.
    pub(crate) async fn connect_without_url_schema(
        url: &str,
        options: PostgresOptions,
        clock: Arc<dyn Clock>,
    ) -> PortResult<Self> {
        let connect = connect_options(url, &options)?;
        let bare = plain_options(&pooler::without_settings(url))?;
        let address: Arc<str> = address_of(&connect).into();
        let connector = Connector::detect(connect, bare, &address).await?;
        let broken_at = Arc::new(Mutex::new(None));
        let pool = pool_options(&options, &connector, Arc::clone(&broken_at))
            .connect_lazy_with(connector.options.clone());
        Ok(Self {
            pool,
            clock,
            commits: Arc::new(watch::Sender::new(0)),
            month_ready: Arc::new(AtomicI64::new(i64::MIN)),
            schema: options.schema.map(Into::into),
            recent: Arc::default(),
            bundles: Arc::default(),
            key_uses: Arc::default(),
            faults: None,
            answer_timeout: options.answer_timeout,
            connector: Arc::new(connector),
            spare: Arc::default(),
            address,
            broken_at,
            disk_full_at: Arc::default(),
        })
    }

    /// The same store, but refusing to commit steps while these switches simulate a full disk.
    #[must_use]
    pub fn with_faults(self, faults: Option<Arc<FaultSwitches>>) -> Self {
        Self { faults, ..self }
    }

    /// Opens a dedicated connection, outside the pool.
    pub(crate) async fn private_connection(&self, what: &str) -> PortResult<PgConnection> {
        self.connector
            .connect()
            .await
            .map_err(|error| self.failed(what, &error))
    }

    /// The SQL that begins a transaction, behind a pooler in transaction mode.
    pub(crate) fn pooler_begin(&self) -> Option<SqlStr> {
        self.connector.begin.clone()
    }

    /// The SQL that begins a transaction on a private connection.
    pub(crate) fn begin_sql(&self) -> SqlStr {
        self.pooler_begin().unwrap_or(SqlStr::from_static("BEGIN"))
    }

    /// A human-readable description of the pooler's mode, if there is a pooler.
    pub(crate) fn pooler(&self) -> Option<&'static str> {
        match (&self.connector.begin, &self.connector.setup_sql) {
            (Some(_), _) => Some("behind a pooler that lends connections by transaction"),
            (None, Some(_)) => Some("behind a pooler that lends connections by session"),
            (None, None) => None,
        }
    }

    /// A pooled connection. Boxed, so that `&mut *connection` is the wrapper with the timeout.
    pub(crate) async fn connection(&self, what: &str) -> PortResult<Box<TimedConnection>> {
        let acquired = self.acquire().await.map(Box::new);
        acquired.map_err(|error| self.failed(what, &error))
    }

    /// Keeps a connection for the next statement, unless others may be waiting for one. Its last statement must have
    /// been answered in full, outside a transaction.
    pub(crate) fn keep_warm(&self, connection: TimedConnection) {
        let pool = &self.pool;
        let pool_has_more =
            pool.num_idle() > 0 || pool.size() < pool.options().get_max_connections();
        if pool_has_more && !pool.is_closed() {
            self.spare.keep(connection);
        }
    }

    pub(crate) async fn close_connections(&self) {
        self.spare.return_to_pool();
        self.pool.close().await;
    }

    async fn acquire(&self) -> Result<TimedConnection, sqlx::Error> {
        if let Some(connection) = self.spare.take() {
            return Ok(connection);
        }

        let connection = self.pool.acquire().await?;
        let begin = self.pooler_begin();
        Ok(TimedConnection::new(connection, self.answer_timeout, begin))
    }

    /// Begins a transaction. Retries on another connection if the first is dead, as nothing has run on it yet.
    pub(crate) async fn begin(&self, what: &str) -> PortResult<Transaction> {
        let mut begun = self.try_begin().await;
        if begun.as_ref().is_err_and(is_disconnect) {
            self.suspect_connections();
            begun = self.try_begin().await;
        }
        begun.map_err(|error| self.failed(what, &error))
    }

    async fn try_begin(&self) -> Result<Transaction, sqlx::Error> {
        Transaction::begin(self.acquire().await?).await
    }

    /// Rolls back a transaction before the caller continues. A transaction that is only dropped keeps its locks, and
    /// holds back the log of changes for everybody, until its connection is next serviced.
    pub(crate) async fn roll_back(&self, what: &str, transaction: Transaction) -> PortResult<()> {
        transaction
            .rollback()
            .await
            .map_err(|error| self.failed(what, &error))
    }

    /// Converts `error`, met while doing `what` ("can't .."), to a port error.
    pub(crate) fn failed(&self, what: &str, error: &sqlx::Error) -> PortError {
        if is_disconnect(error) {
            self.suspect_connections();
        }
        let error = port_error(&format!("{what} (PostgreSQL at {})", self.address), error);
        if error.is_disk_full() {
            *self.disk_full_at.lock() = Some(Instant::now());
        }
        error
    }

    /// Fails if a statement has recently found the disk full. A client has no other way to see the server's disk.
    pub(crate) fn check_disk(&self) -> PortResult<()> {
        if self
            .disk_full_at
            .lock()
            .is_some_and(|at| at.elapsed() < DISK_FULL_FOR)
        {
            return Err(PortError::disk_full(&format!(
                "PostgreSQL at {}",
                self.address
            )));
        }
        Ok(())
    }

    /// Notifies readers in this process of a new commit.
    pub(crate) fn announce_commit(&self) {
        self.commits
            .send_modify(|count| *count = count.wrapping_add(1));
    }

    /// Makes the pool ping every existing connection before its next use.
    fn suspect_connections(&self) {
        *self.broken_at.lock() = Some(Instant::now());
        self.spare.return_to_pool();
    }
}

/// The URL's options, with Parlor's default settings where the URL has none, and with the schema as the search path.
fn connect_options(url: &str, options: &PostgresOptions) -> PortResult<PgConnectOptions> {
    let connect = plain_options(url)?;
    let url_settings = pooler::settings_of(connect.get_options().unwrap_or_default());
    let default_settings = SETTINGS
        .into_iter()
        .filter(|(name, _)| !url_settings.iter().any(|(set, _)| set == name));
    let connect = connect.options(default_settings);

    let Some(schema) = &options.schema else {
        return Ok(connect);
    };

    if !is_valid_schema_name(schema) {
        return Err(PortError::terminal(
            WHAT,
            format_args!(
                "'{schema}' is not a valid schema name: use up to {SCHEMA_BYTES_MAX} lower-case letters, digits and underscores"
            ),
        ));
    }
    Ok(connect.options([("search_path", schema)]))
}

fn is_valid_schema_name(name: &str) -> bool {
    name.len() <= SCHEMA_BYTES_MAX
        && name.starts_with(|c: char| c.is_ascii_lowercase() || c == '_')
        && name
            .chars()
            .all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_')
}

fn address_of(connect: &PgConnectOptions) -> String {
    let database = connect
        .get_database()
        .unwrap_or_else(|| connect.get_username());
    format!("{}:{}/{database}", connect.get_host(), connect.get_port())
}

fn pool_options(
    options: &PostgresOptions,
    connector: &Connector,
    broken_at: Arc<Mutex<Option<Instant>>>,
) -> PgPoolOptions {
    let setup_sql = connector.setup_sql.clone();
    PgPoolOptions::new()
        .after_connect(move |connection, _| {
            let setup_sql = setup_sql.clone();
            Box::pin(async move {
                match setup_sql {
                    Some(setup_sql) => pooler::apply_settings(connection, setup_sql).await,
                    None => Ok(()),
                }
            })
        })
        .max_connections(options.connections_max.max(1))
        .acquire_timeout(options.acquire_timeout)
        // The pool would log a warning for every slow wait, which means thousands when many people connect at once. A
        // wait that fails is still logged.
        .acquire_slow_threshold(Duration::MAX)
        // A round trip before every statement would double the latency, so only ping connections that have been idle
        // for long or predate the last disconnect.
        .test_before_acquire(false)
        .before_acquire(move |connection, meta| {
            let predates_disconnect = broken_at.lock().is_some_and(|at| meta.age >= at.elapsed());
            Box::pin(async move {
                if predates_disconnect || meta.idle_for > IDLE_TRUSTED {
                    return Ok(within(PING_MAX, connection.ping()).await.is_ok());
                }
                Ok(true)
            })
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn values_of_jit(url: &str) -> Vec<String> {
        let connect = connect_options(url, &PostgresOptions::default()).unwrap();
        let settings = pooler::settings_of(connect.get_options().unwrap());
        let jit = settings.into_iter().filter(|(name, _)| name == "jit");
        jit.map(|(_, value)| value).collect()
    }

    #[test]
    fn a_url_overrides_only_the_setting_that_it_names() {
        for (options, jit) in [
            ("options[jit_above_cost]=500", "off"),
            ("options[search_path]=jitney", "off"),
            ("options[jit]=on", "on"),
            ("options=-c%20jit%3Don", "on"),
        ] {
            let url = format!("postgres://ross:secret@localhost/parlor?{options}");
            assert_eq!(values_of_jit(&url), [jit], "{options}");
        }
    }
}
