//! The worlds that come with the program, which a server can open and close while it runs.

use async_trait::async_trait;
use parlor_model::World;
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

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum BundledWorldError {
    #[error("no world of this name comes with Parlor")]
    Unknown,
    #[error(
        "the server was started with this world: to close it, start the server without its name"
    )]
    Fixed,
    /// The reason, with its remedy. Nothing has changed.
    #[error("{0}")]
    Refused(String),
}

/// Opens and closes bundled worlds. Both operations are idempotent and persist across restarts.
#[async_trait]
pub trait BundledWorlds: Send + Sync {
    /// All bundled worlds, ordered by name.
    async fn list(&self) -> Vec<(Arc<World>, BundledState)>;

    /// When this returns, the world is among the process's worlds and its roles run.
    async fn open(&self, name: &str) -> Result<(), BundledWorldError>;

    /// Stops a world's roles. Its stored data is kept, and its messages in transit wait until it is opened again.
    async fn close(&self, name: &str) -> Result<(), BundledWorldError>;
}
