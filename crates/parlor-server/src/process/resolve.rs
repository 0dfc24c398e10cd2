//! Turns URLs into adapters: the one place that names them.

mod servers;

use crate::config::{Settings, redact};
use anyhow::bail;
use parlor_bus::embedded::EmbeddedBus;
use parlor_cache::MemoryCache;
use parlor_model::Clock;
use parlor_model::process::cached::DataCache;
use parlor_ports::PortError;
use parlor_ports::bus::Bus;
use parlor_ports::cache::Cache;
use parlor_ports::faults::FaultSwitches;
use parlor_ports::store::Store;
use parlor_store_sqlite::{LineRetention, Location, SqliteOptions, SqliteStore};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The store's file in the data directory.
pub(crate) const DATABASE_FILE: &str = "parlor.db";
/// How often a server that is not up yet is retried.
const TRY_EVERY: Duration = Duration::from_secs(1);

/// Opens the store.
///
/// # Errors
/// It can't be reached or opened; the message never holds a password.
pub async fn store(settings: &Settings, clock: Arc<dyn Clock>) -> anyhow::Result<Arc<dyn Store>> {
    let settings = Settings {
        spare_disk: false,
        ..settings.clone()
    };
    store_of_server(&settings, clock, None).await
}

/// Opens the store for a long-running process, which may minimise disk writes and inject faults.
pub(crate) async fn store_of_server(
    settings: &Settings,
    clock: Arc<dyn Clock>,
    faults: Option<Arc<FaultSwitches>>,
) -> anyhow::Result<Arc<dyn Store>> {
    if let Some(mut options) = sqlite(settings)? {
        options.spares_disk = settings.spare_disk && options.location != Location::Memory;
        let store = SqliteStore::open(options, clock).await?;
        return Ok(Arc::new(store.with_faults(faults)));
    }
    servers::postgres(settings, clock, faults).await
}

/// Retries a step of the start for at most `wait_max` while a server is unavailable. The step must be safe to repeat.
///
/// # Errors
/// Returns the error of the last attempt.
pub async fn waiting<T, E: Into<anyhow::Error>, F: Future<Output = Result<T, E>>>(
    wait_max: Duration,
    step: impl Fn() -> F,
) -> anyhow::Result<T> {
    let began = Instant::now();
    let mut has_warned = false;
    loop {
        let result: anyhow::Result<T> = step().await.map_err(Into::into);
        match result {
            Err(error)
                if began.elapsed() < wait_max
                    && error.downcast_ref().is_some_and(PortError::is_retryable) =>
            {
                if !has_warned {
                    has_warned = true;
                    tracing::warn!(%error, seconds = wait_max.as_secs(), "waits for a server");
                }
                tokio::time::sleep(TRY_EVERY).await;
            }
            ended => return ended,
        }
    }
}

/// The options for opening the store if it is SQLite; `None` if it is PostgreSQL.
pub fn sqlite(settings: &Settings) -> anyhow::Result<Option<SqliteOptions>> {
    let options = match settings.store.as_str() {
        "sqlite" => SqliteOptions::file(settings.data_dir.join(DATABASE_FILE)),
        "memory" => SqliteOptions {
            lines: LineRetention::Passing,
            ..SqliteOptions::memory()
        },
        url if url.starts_with("sqlite:") => url.parse().map_err(anyhow::Error::msg)?,
        url if url.starts_with("postgres://") || url.starts_with("postgresql://") => {
            return Ok(None);
        }
        url => bail!(
            "store '{}' is not known: use sqlite, sqlite:FILE, memory or postgres://user@host/database",
            redact(url)
        ),
    };
    Ok(Some(options))
}

/// The store's file, if it has one.
pub fn store_file(settings: &Settings) -> Option<PathBuf> {
    match sqlite(settings).ok()??.location {
        Location::File(path) => Some(std::path::absolute(&path).unwrap_or(path)),
        Location::Memory => None,
    }
}

/// Names the store in a message: by the full path of its file, or else by its address without a password.
pub fn store_name(settings: &Settings) -> String {
    store_file(settings).map_or_else(
        || redact(&settings.store),
        |file| file.display().to_string(),
    )
}

/// Connects the bus. The embedded one keeps its dead letters in the store.
///
/// # Errors
/// It can't be reached; the message never holds a password.
pub async fn bus(
    settings: &Settings,
    store: &Arc<dyn Store>,
    clock: Arc<dyn Clock>,
) -> anyhow::Result<Arc<dyn Bus>> {
    match settings.bus.as_str() {
        "embedded" => Ok(Arc::new(EmbeddedBus::new(store.clone(), clock))),
        url => broker(url, clock).await,
    }
}

/// Connects to a bus that is a server of its own.
pub async fn broker(url: &str, clock: Arc<dyn Clock>) -> anyhow::Result<Arc<dyn Bus>> {
    match url {
        url if url.starts_with("amqp://") || url.starts_with("amqps://") => {
            servers::rabbitmq(url, clock).await
        }
        url if url.starts_with("kafka://") => servers::kafka(url, clock).await,
        other => bail!(
            "bus '{}' is not known: use embedded, amqp://user@host or kafka://host:9092",
            redact(other)
        ),
    }
}

/// Creates the cache without connecting: an unavailable cache makes a server slower, not wrong.
///
/// # Errors
/// Fails if the address can't be parsed. The message never contains a password.
pub fn cache(settings: &Settings, data_cache: &DataCache) -> anyhow::Result<Arc<dyn Cache>> {
    match settings.cache.as_str() {
        "memory" => Ok(Arc::new(MemoryCache::new(data_cache))),
        url if url.starts_with("redis://") || url.starts_with("rediss://") => servers::redis(url),
        other => bail!(
            "cache '{}' is not known: use memory, redis://host:6379 or rediss://host:6379",
            redact(other)
        ),
    }
}
