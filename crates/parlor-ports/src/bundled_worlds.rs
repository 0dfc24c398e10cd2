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

/// Opens and closes bundled worlds. Both are idempotent, and last over a restart.
#[async_trait]
pub trait BundledWorlds: Send + Sync {
    /// All of them, by name.
    async fn list(&self) -> Vec<(Arc<World>, BundledState)>;

    /// When this returns, the world is among the process's worlds and its roles run.
    async fn open(&self, name: &str) -> Result<(), BundledWorldError>;

    /// Ends a world's roles. What it has stored stays, and what is on its way waits until it is opened again.
    async fn close(&self, name: &str) -> Result<(), BundledWorldError>;
}
