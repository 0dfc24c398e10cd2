//! How everything that one kind of store keeps gets into the other kind: table by table, as PostgreSQL has them, in
//! the text format of its `COPY`.

use crate::error::PortResult;
use tokio::sync::mpsc::Receiver;

/// A table that is to be filled.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TableShape {
    /// Its name.
    pub name: String,
    /// Name and type (`uuid`, `text[]`, ..) of each column, in the order in which rows have them.
    pub columns: Vec<(String, String)>,
}

/// Has the rows of a whole store.
pub trait TableSource: Send + Sync {
    /// The rows of one table, in pieces. An error is the last piece.
    fn rows(&self, table: &TableShape) -> Receiver<PortResult<Vec<u8>>>;
}
