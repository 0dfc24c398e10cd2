//! Helpers that run a statement, from taking a connection to converting its error.
//!
//! The store's methods take `what` ("can't list bots"), which becomes the start of the error message. The code that
//! they run can therefore use a plain `.await?`.

use crate::connection::{TimedConnection, Transaction};
use crate::parameter::Query;
use crate::store::PostgresStore;
use parlor_ports::PortResult;
use sqlx::Error;
use sqlx::postgres::PgRow;

impl PostgresStore {
    /// Runs `work` on a connection of the pool.
    pub(crate) async fn with_connection<T, F: Future<Output = Result<T, Error>>>(
        &self,
        what: &str,
        work: impl FnOnce(Box<TimedConnection>) -> F,
    ) -> PortResult<T> {
        let connection = self.connection(what).await?;
        work(connection)
            .await
            .map_err(|error| self.failed(what, &error))
    }

    /// Runs `work` in a transaction, which `work` has to end. After an error it is rolled back.
    pub(crate) async fn with_transaction<T, F: Future<Output = Result<T, Error>>>(
        &self,
        what: &str,
        work: impl FnOnce(Transaction) -> F,
    ) -> PortResult<T> {
        let transaction = self.begin(what).await?;
        work(transaction)
            .await
            .map_err(|error| self.failed(what, &error))
    }

    /// Runs a statement and converts each row with `read`.
    pub(crate) async fn rows<T>(
        &self,
        what: &str,
        statement: Query<'_>,
        read: impl Fn(&PgRow) -> Result<T, Error>,
    ) -> PortResult<Vec<T>> {
        let rows = self.raw_rows(what, statement).await?;
        let read: Result<_, _> = rows.iter().map(read).collect();
        read.map_err(|error| self.failed(what, &error))
    }

    /// Runs a statement that returns at most one row.
    pub(crate) async fn row<T>(
        &self,
        what: &str,
        statement: Query<'_>,
        read: impl Fn(&PgRow) -> Result<T, Error>,
    ) -> PortResult<Option<T>> {
        Ok(self.rows(what, statement, read).await?.pop())
    }

    /// Runs a statement that always returns one row.
    pub(crate) async fn one_row<T>(
        &self,
        what: &str,
        statement: Query<'_>,
        read: impl Fn(&PgRow) -> Result<T, Error>,
    ) -> PortResult<T> {
        let row = self.row(what, statement, read).await?;
        row.ok_or_else(|| self.failed(what, &Error::RowNotFound))
    }

    /// Runs a statement and returns its rows undecoded. It is not generic, so that it is compiled once.
    async fn raw_rows(&self, what: &str, statement: Query<'_>) -> PortResult<Vec<PgRow>> {
        self.with_connection(what, |mut connection| async move {
            let rows = statement.fetch_all(&mut *connection).await?;
            self.keep_warm(*connection);
            Ok(rows)
        })
        .await
    }

    /// How many rows a statement has changed.
    pub(crate) async fn count_changed(&self, what: &str, statement: Query<'_>) -> PortResult<u64> {
        self.with_connection(what, |mut connection| async move {
            let count = connection.run(statement).await?;
            self.keep_warm(*connection);
            Ok(count)
        })
        .await
    }

    /// Runs a statement and returns whether it changed a row.
    pub(crate) async fn changes_a_row(&self, what: &str, statement: Query<'_>) -> PortResult<bool> {
        Ok(self.count_changed(what, statement).await? > 0)
    }

    /// Runs a statement whose result does not matter.
    pub(crate) async fn execute(&self, what: &str, statement: Query<'_>) -> PortResult<()> {
        self.count_changed(what, statement).await.map(drop)
    }
}

impl TimedConnection {
    /// Runs a statement and returns how many rows it changed.
    pub(crate) async fn run(&mut self, statement: Query<'_>) -> Result<u64, Error> {
        Ok(statement.execute(self).await?.rows_affected())
    }

    pub(crate) async fn rows<T>(
        &mut self,
        statement: Query<'_>,
        read: impl Fn(&PgRow) -> Result<T, Error>,
    ) -> Result<Vec<T>, Error> {
        statement.fetch_all(self).await?.iter().map(read).collect()
    }

    pub(crate) async fn row<T>(
        &mut self,
        statement: Query<'_>,
        read: impl Fn(&PgRow) -> Result<T, Error>,
    ) -> Result<Option<T>, Error> {
        let row = statement.fetch_optional(self).await?;
        row.as_ref().map(read).transpose()
    }

    pub(crate) async fn one_row<T>(
        &mut self,
        statement: Query<'_>,
        read: impl Fn(&PgRow) -> Result<T, Error>,
    ) -> Result<T, Error> {
        let row = statement.fetch_one(self).await?;
        read(&row)
    }
}
