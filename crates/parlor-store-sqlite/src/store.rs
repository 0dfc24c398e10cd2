//! The store: one writer, a few readers.

use crate::connect;
use crate::fault::Result;
use crate::options::{LineRetention, Location, SqliteOptions};
use crate::readers::{ReadWork, Readers};
use crate::writer::{Tx, Writer, find_world};
use parlor_model::{Clock, Slug};
use parlor_ports::faults::FaultSwitches;
use parlor_ports::store::{Store, StoreAdmin};
use parlor_ports::{PortError, PortResult};
use parlor_store_memory::EphemeralStore;
use parlor_store_sql::AnyResult;
use parlor_store_sql::recent_messages::RecentMessages;
use rusqlite::Connection;
use std::sync::Arc;

/// A store in SQLite. Cheap to clone; all clones are the same store.
#[derive(Clone)]
pub struct SqliteStore {
    pub(crate) writer: Writer,
    /// `None` for an in-memory store, where the writer's connection also reads.
    readers: Option<Readers>,
    /// A cache of the messages that this process wrote recently.
    pub(crate) recent: Arc<RecentMessages>,
    /// The in-memory store for lines, if they are ephemeral.
    pub(crate) ephemeral: Option<Arc<EphemeralStore>>,
    /// A separate in-memory store for role status reports, if the disk is to be spared.
    roles: Option<Arc<Self>>,
    faults: Option<Arc<FaultSwitches>>,
}

impl Store for SqliteStore {}

impl SqliteStore {
    /// Opens the store, creating the file and directory if missing, and starts the writer thread. Does not migrate.
    /// The clock records when outbox rows are taken.
    ///
    /// # Errors
    /// Retryable if another process currently holds the file or it can't be opened; terminal if the file is not a
    /// database.
    pub async fn open(options: SqliteOptions, clock: Arc<dyn Clock>) -> PortResult<Self> {
        let doing = match &options.location {
            Location::Memory => "open in memory".to_owned(),
            Location::File(path) => format!("open '{}'", path.display()),
        };

        let roles = if options.spares_disk {
            let roles = Box::pin(Self::open(SqliteOptions::memory(), clock.clone())).await?;
            roles.migrate().await?;
            Some(Arc::new(roles))
        } else {
            None
        };

        let is_ephemeral = options.lines == LineRetention::Passing;
        let ephemeral = is_ephemeral.then(|| Arc::new(EphemeralStore::new(clock.clone())));
        let readers = match &options.location {
            Location::Memory => None,
            Location::File(path) => Some(Readers::new(path.clone())),
        };

        let started = tokio::task::spawn_blocking(move || {
            Writer::start(connect::writer(&options)?, clock, options.spares_disk)
        })
        .await
        .map_err(|error| PortError::terminal(&doing, error))?;
        Ok(Self {
            writer: started.map_err(|fault| fault.to_port_error(&doing))?,
            readers,
            recent: Arc::default(),
            ephemeral,
            roles,
            faults: None,
        })
    }

    /// The same store, but refusing to write while these switches simulate a full disk.
    #[must_use]
    pub fn with_faults(self, faults: Option<Arc<FaultSwitches>>) -> Self {
        Self { faults, ..self }
    }

    /// Fails while a full disk is being simulated.
    pub(crate) fn check_disk_space(&self) -> PortResult<()> {
        self.faults
            .as_ref()
            .map_or(Ok(()), |faults| faults.check_disk())
    }

    /// The store that holds role status reports.
    pub(crate) fn presence_store(&self) -> &Self {
        self.roles.as_deref().unwrap_or(self)
    }

    /// True if the database is in a file.
    pub(crate) fn is_file(&self) -> bool {
        self.readers.is_some()
    }

    /// Runs `work` in one snapshot. `doing` is used in the error message.
    pub(crate) async fn read<T: Send + 'static>(
        &self,
        doing: &str,
        work: impl Fn(&Connection) -> Result<T> + Send + 'static,
    ) -> PortResult<T> {
        let work = Box::new(move |conn: &Connection| work(conn).map(AnyResult::new));
        self.read_any(doing, work).await.map(AnyResult::take)
    }

    /// Runs `work` in one snapshot, with a world's numeric id. Returns the default if the world has no id yet.
    pub(crate) async fn read_in<T: Default + Send + 'static>(
        &self,
        world: &Slug,
        doing: &str,
        work: impl Fn(&Connection, i64) -> Result<T> + Send + 'static,
    ) -> PortResult<T> {
        let world = world.clone();
        self.read(doing, move |conn| match find_world(conn, world.as_str())? {
            Some(world_id) => work(conn, world_id),
            None => Ok(T::default()),
        })
        .await
    }

    /// The part of `read` that is not generic.
    async fn read_any(&self, doing: &str, work: ReadWork) -> PortResult<AnyResult> {
        let result = match &self.readers {
            Some(readers) => readers.read(work).await,
            None => self.writer.write(Box::new(move |tx| work(tx.conn))).await,
        };
        result.map_err(|fault| fault.to_port_error(doing))
    }

    /// Writes, possibly batched with other requests; `work` may run twice. `doing` is used in the error message.
    pub(crate) async fn write<T: Send + 'static>(
        &self,
        doing: &str,
        mut work: impl FnMut(&mut Tx<'_>) -> Result<T> + Send + 'static,
    ) -> PortResult<T> {
        self.check_disk_space()?;
        let work = Box::new(move |tx: &mut Tx<'_>| work(tx).map(AnyResult::new));
        let result = self.writer.write(work).await;
        result
            .map(AnyResult::take)
            .map_err(|fault| fault.to_port_error(doing))
    }

    /// Stops the writer, then the readers.
    pub(crate) async fn shut_down(&self) {
        self.writer.stop().await;
        if let Some(readers) = &self.readers {
            readers.close().await;
        }
    }
}
