//! The worlds that a server can open and close while it runs: those that come with the program, and those that were
//! made on its page.

use async_trait::async_trait;
use parlor_world::World;
use std::sync::Arc;

/// Whether a bundled world runs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BundledState {
    Closed,
    /// It was opened, and can be closed.
    Open,
    /// The server was started with a world of this name, which stays open.
    Fixed,
}

#[derive(Debug, Clone)]
pub struct OpenableWorld {
    pub world: Arc<World>,
    pub state: BundledState,
    /// True if it was made on the page.
    pub is_own: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BundledWorldError {
    #[error("no world of this name comes with Parlor or was made on this server")]
    Unknown,
    #[error(
        "the server was started with this world: to close it, start the server without its name"
    )]
    Fixed,
    /// The reason, with its remedy. Nothing has changed.
    #[error("{0}")]
    Refused(String),
}

/// Opens and closes worlds. Both operations are idempotent and persist across restarts.
#[async_trait]
pub trait BundledWorlds: Send + Sync {
    /// The bundled worlds, and then those made on the page whose files can be read. Each group is ordered by name.
    async fn list(&self) -> Vec<OpenableWorld>;

    /// When this returns, the world is among the process's worlds and its roles run.
    async fn open(&self, name: &str) -> Result<(), BundledWorldError>;

    /// Stops a world's roles. Its stored data is kept, and its messages in transit wait until it is opened again.
    async fn close(&self, name: &str) -> Result<(), BundledWorldError>;
}
