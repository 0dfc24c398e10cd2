//! Making connections, directly or through a pooler such as PgBouncer.
//!
//! A pooler refuses or drops settings sent in the startup message. In session mode, where we keep one server
//! connection for as long as ours lasts, they are set after connecting. In transaction mode they last for one
//! transaction only, so every statement runs in a transaction that begins by setting them. In that mode, prepared
//! statements are reused only if the pooler tracks them (PgBouncer 1.21 and later, unless configured otherwise). The
//! mode is detected on the first connection.

use crate::connection::{PING_MAX, within};
use crate::error::port_error;
use parlor_ports::{PortError, PortResult};
use sqlx::postgres::{PgConnectOptions, PgConnection};
use sqlx::{AssertSqlSafe, ConnectOptions, Connection, Error, SqlStr};
use std::fmt::Write;
use std::sync::Arc;
use std::time::Duration;

/// Timeout for the first connection.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// How many times two connections are compared before concluding that each has its own server connection. One round
/// is enough unless other clients are using the pooler at that moment.
const ROUNDS: u32 = 10;
/// Identifies the server process behind a connection.
const BACKEND_SQL: &str = "SELECT pg_backend_pid()";
/// The server's name for this very statement. PgBouncer assigns its own names if it tracks statements.
const OWN_NAME_SQL: &str =
    "SELECT name FROM pg_prepared_statements WHERE statement LIKE '%who named this one?%'";
const NAMED_BY_POOLER: &str = "PGBOUNCER_";

/// Makes connections to a server.
#[derive(Debug, Clone)]
pub(crate) struct Connector {
    pub(crate) options: PgConnectOptions,
    /// SQL run on each new connection to apply the settings, if they can't go in the startup message.
    pub(crate) setup_sql: Option<SqlStr>,
    /// The SQL that begins a transaction, behind a pooler in transaction mode.
    pub(crate) begin: Option<SqlStr>,
}

impl Connector {
    /// Connects with `options` and detects whether there is a pooler. `bare` is the same options without any
    /// settings. Makes one connection outside the pool, because its error gives the cause, whereas the pool would
    /// only report a timeout.
    pub(crate) async fn detect(
        options: PgConnectOptions,
        bare: PgConnectOptions,
        address: &str,
    ) -> PortResult<Self> {
        let what = format!("can't connect to PostgreSQL at {address}");
        let settings = settings_of(options.get_options().unwrap_or_default());
        let detection = tokio::time::timeout(CONNECT_TIMEOUT, async {
            match options.connect().await {
                Ok(mut connection) => {
                    let took_effect = settings_apply(&mut connection, &settings).await?;
                    connection.close().await?;
                    if took_effect {
                        return Ok(Self::direct(options));
                    }
                }
                Err(error) if is_refused_setting(&error) => {}
                Err(error) => return Err(error),
            }
            Self::through_pooler(bare, &settings).await
        });

        let detected = detection.await.map_err(|_| {
            PortError::retryable(&what, format!("no answer in {CONNECT_TIMEOUT:?}"))
        })?;
        detected.map_err(|error| port_error(&what, &error))
    }

    fn direct(options: PgConnectOptions) -> Self {
        Self {
            options,
            setup_sql: None,
            begin: None,
        }
    }

    /// The connector for a pooler. Opens one connection with `bare`, the options without settings, to detect its mode.
    async fn through_pooler(
        bare: PgConnectOptions,
        settings: &[(String, String)],
    ) -> Result<Self, Error> {
        let mut options = bare.extra_float_digits(None);
        let mut first = options.connect().await?;
        let is_per_transaction = is_transaction_mode(&options, &mut first).await?;
        if !is_per_transaction {
            first.close().await?;
            tracing::info!("PostgreSQL is behind a pooler that lends connections by session");
            return Ok(Self {
                setup_sql: set_config_sql(settings, false).map(sql),
                ..Self::direct(options)
            });
        }

        let begin = set_config_sql(settings, true)
            .map_or_else(|| "BEGIN".to_owned(), |set| format!("BEGIN; {set}"));
        let can_reuse_statements = tracks_statements(&mut first).await?;
        first.close().await?;
        tracing::info!(
            prepared_statements = can_reuse_statements,
            "PostgreSQL is behind a pooler that lends connections by transaction"
        );

        if !can_reuse_statements {
            options = options.statement_cache_capacity(0);
        }
        Ok(Self {
            begin: Some(sql(begin)),
            ..Self::direct(options)
        })
    }

    /// A connection outside of any pool.
    pub(crate) async fn connect(&self) -> Result<PgConnection, Error> {
        let mut connection = self.options.connect().await?;
        if let Some(greeting) = &self.setup_sql {
            apply_settings(&mut connection, greeting.clone()).await?;
        }
        Ok(connection)
    }
}

/// Applies the settings to a new connection.
pub(crate) async fn apply_settings(
    connection: &mut PgConnection,
    setup_sql: SqlStr,
) -> Result<(), Error> {
    let applying = sqlx::raw_sql(setup_sql).execute(connection);
    within(CONNECT_TIMEOUT, applying).await.map(|_| ())
}

fn sql(text: String) -> SqlStr {
    let shared: Arc<str> = text.into();
    sqlx::SqlSafeStr::into_sql_str(AssertSqlSafe(shared))
}

/// True if a pooler refused the connection because of a setting it doesn't know.
fn is_refused_setting(error: &Error) -> bool {
    error
        .as_database_error()
        .is_some_and(|cause| cause.message().contains("unsupported startup parameter"))
}

/// Whether the startup settings took effect: a pooler may be configured to drop them. Checks the last setting.
async fn settings_apply(
    connection: &mut PgConnection,
    settings: &[(String, String)],
) -> Result<bool, Error> {
    let Some((name, value)) = settings.last() else {
        return Ok(true);
    };
    let current_value: Option<String> = sqlx::query_scalar("SELECT current_setting($1, true)")
        .bind(name)
        .persistent(false)
        .fetch_one(connection)
        .await?;
    Ok(current_value.as_deref() == Some(value))
}

/// Whether two of our connections share a server connection, or one switches between server connections.
async fn is_transaction_mode(
    options: &PgConnectOptions,
    first: &mut PgConnection,
) -> Result<bool, Error> {
    let first_pid = backend_pid(first).await?;
    // If a pooler in session mode has only one connection for us, the second one times out.
    let Ok(mut second) = within(PING_MAX, options.connect()).await else {
        return Ok(false);
    };

    for _ in 0..ROUNDS {
        let Ok(second_pid) = within(PING_MAX, backend_pid(&mut second)).await else {
            return Ok(false);
        };
        if second_pid == first_pid || backend_pid(first).await? != first_pid {
            second.close().await?;
            return Ok(true);
        }
    }
    second.close().await?;
    Ok(false)
}

async fn backend_pid(connection: &mut PgConnection) -> Result<i32, Error> {
    let row = sqlx::raw_sql(BACKEND_SQL).fetch_one(connection).await?;
    sqlx::Row::try_get(&row, 0)
}

/// Whether the pooler makes a prepared statement available on every server connection it assigns.
async fn tracks_statements(connection: &mut PgConnection) -> Result<bool, Error> {
    let mut transaction = connection.begin().await?;
    let name_result: Result<String, Error> = sqlx::query_scalar(OWN_NAME_SQL)
        .fetch_one(&mut *transaction)
        .await;
    let name = match name_result {
        Ok(name) => name,
        // Another client's statement already has that name on the server.
        Err(Error::Database(_)) => return transaction.rollback().await.map(|()| false),
        Err(error) => return Err(error),
    };

    let is_tracked = name.starts_with(NAMED_BY_POOLER);
    if !is_tracked {
        // The statement would get in the way of the next client on this server connection.
        let forget = format!("DEALLOCATE \"{}\"", name.replace('"', "\"\""));
        sqlx::raw_sql(sql(forget))
            .execute(&mut *transaction)
            .await?;
    }
    transaction.commit().await?;
    Ok(is_tracked)
}

/// The SQL that applies all settings, for the session or for the transaction.
fn set_config_sql(settings: &[(String, String)], is_local: bool) -> Option<String> {
    let mut statement = String::new();
    for (name, value) in settings {
        let before = if statement.is_empty() { "SELECT" } else { "," };
        let name = name.replace('\'', "''");
        let value = value.replace('\'', "''");
        let _ = write!(
            statement,
            "{before} set_config('{name}', '{value}', {is_local})"
        );
    }
    (!statement.is_empty()).then_some(statement)
}

/// Parses startup options: `-c name=value` or `--name=value`. A backslash escapes the next character.
pub(crate) fn settings_of(options: &str) -> Vec<(String, String)> {
    let mut words = vec![String::new()];
    let mut letters = options.chars();
    while let Some(letter) = letters.next() {
        let letter = match letter {
            ' ' => {
                words.push(String::new());
                continue;
            }
            '\\' => letters.next(),
            other => Some(other),
        };
        if let Some(word) = words.last_mut() {
            word.extend(letter);
        }
    }

    words
        .iter()
        .filter_map(|word| parse_setting(word))
        .collect()
}

/// Parses `-cname=value`, `--name=value` or `name=value`.
fn parse_setting(word: &str) -> Option<(String, String)> {
    let word = word.strip_prefix("-c").unwrap_or(word);
    let (name, value) = word.trim_start_matches('-').split_once('=')?;
    Some((name.replace('-', "_"), value.to_owned()))
}

/// A URL without the settings in it.
pub(crate) fn without_settings(url: &str) -> String {
    let Some((start, query)) = url.split_once('?') else {
        return url.to_owned();
    };
    let kept: Vec<&str> = query
        .split('&')
        .filter(|pair| !pair.starts_with("options"))
        .collect();
    format!("{start}?{}", kept.join("&"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_are_applied_as_the_startup_message_would_have() {
        let options =
            PgConnectOptions::new().options([("jit", "off"), ("search_path", r"o'neil, a\b")]);
        let given = format!("--work-mem=8MB {}", options.get_options().unwrap());
        assert_eq!(
            set_config_sql(&settings_of(&given), true).unwrap(),
            r"SELECT set_config('work_mem', '8MB', true), set_config('jit', 'off', true), set_config('search_path', 'o''neil, a\b', true)"
        );
        assert_eq!(set_config_sql(&settings_of(""), false), None);
    }

    #[test]
    fn only_the_settings_are_removed_from_a_url() {
        let url = "postgres://h/db?sslmode=require&options[jit]=on&options=-c%20a%3Db&user=ross";
        assert_eq!(
            without_settings(url),
            "postgres://h/db?sslmode=require&user=ross"
        );
        assert_eq!(without_settings("postgres://h/db"), "postgres://h/db");
    }
}
