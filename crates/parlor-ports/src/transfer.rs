//! Copies a store's entire contents to the other kind of store: table by table, in PostgreSQL's schema and the text
//! format of its `COPY`.

use crate::error::PortResult;
use tokio::sync::mpsc::Receiver;

/// A table to fill.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TableShape {
    pub name: String,
    /// Name and type (`uuid`, `text[]`, ..) of each column, in row order.
    pub columns: Vec<(String, String)>,
}

/// Has the rows of a whole store.
pub trait TableSource: Send + Sync {
    /// Streams the rows of one table in chunks. An error ends the stream.
    fn rows(&self, table: &TableShape) -> Receiver<PortResult<Vec<u8>>>;
}
