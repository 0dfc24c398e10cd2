//! A statement that is run once: taken from the connection's cache, run and read in one call. One that runs in a loop
//! is better prepared before it.

use crate::fault::Result;
use rusqlite::{Connection, OptionalExtension, Params, Row};

/// What the queries of this crate ask of a connection or a transaction.
pub(crate) trait Statements {
    fn connection(&self) -> &Connection;

    /// Runs a statement and returns how many rows it changed.
    fn run(&self, sql: &str, values: impl Params) -> Result<usize> {
        Ok(self.connection().prepare_cached(sql)?.execute(values)?)
    }

    /// True when it gives a row.
    fn exists(&self, sql: &str, values: impl Params) -> Result<bool> {
        Ok(self.connection().prepare_cached(sql)?.exists(values)?)
    }

    /// Its rows, each as `read` makes it.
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

    /// Its first row, if it gives one.
    fn row<T>(
        &self,
        sql: &str,
        values: impl Params,
        read: impl FnOnce(&Row<'_>) -> rusqlite::Result<T>,
    ) -> Result<Option<T>> {
        let mut statement = self.connection().prepare_cached(sql)?;
        Ok(statement.query_row(values, read).optional()?)
    }

    /// The first row of a statement that always gives one.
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
