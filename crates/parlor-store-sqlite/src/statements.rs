//! Helpers that take a statement from the connection's cache, run it and read its rows in one call. A statement that
//! runs in a loop should be prepared before the loop instead.

use crate::fault::Result;
use rusqlite::{Connection, OptionalExtension, Params, Row};

/// What the queries of this crate ask of a connection or a transaction.
pub(crate) trait Statements {
    fn connection(&self) -> &Connection;

    /// Runs a statement and returns how many rows it changed.
    fn run(&self, sql: &str, values: impl Params) -> Result<usize> {
        Ok(self.connection().prepare_cached(sql)?.execute(values)?)
    }

    /// Returns true if the statement returns a row.
    fn exists(&self, sql: &str, values: impl Params) -> Result<bool> {
        Ok(self.connection().prepare_cached(sql)?.exists(values)?)
    }

    /// Runs a statement and converts each row with `read`.
    fn rows<T>(
        &self,
        sql: &str,
        values: impl Params,
        read: impl FnMut(&Row<'_>) -> rusqlite::Result<T>,
    ) -> Result<Vec<T>> {
        let mut statement = self.connection().prepare_cached(sql)?;
        let rows = statement.query_map(values, read)?;
        Ok(rows.collect::<rusqlite::Result<_>>()?)
    }

    /// Runs a statement and converts its first row, if there is one.
    fn row<T>(
        &self,
        sql: &str,
        values: impl Params,
        read: impl FnOnce(&Row<'_>) -> rusqlite::Result<T>,
    ) -> Result<Option<T>> {
        let mut statement = self.connection().prepare_cached(sql)?;
        Ok(statement.query_row(values, read).optional()?)
    }

    /// Like `row`, for a statement that always returns a row.
    fn one_row<T>(
        &self,
        sql: &str,
        values: impl Params,
        read: impl FnOnce(&Row<'_>) -> rusqlite::Result<T>,
    ) -> Result<T> {
        let mut statement = self.connection().prepare_cached(sql)?;
        Ok(statement.query_row(values, read)?)
    }
}

impl Statements for Connection {
    fn connection(&self) -> &Connection {
        self
    }
}
