//! Statements, from taking a connection to reporting what went wrong.
//!
//! Everything here takes `what` ("can't list bots"), with which the error begins. What runs inside ends in a plain
//! `.await?`.

use crate::connection::{TimedConnection, Transaction};
use crate::store::PostgresStore;
use parlor_ports::PortResult;
use sqlx::postgres::{PgArguments, PgRow};
use sqlx::query::Query;
use sqlx::{Error, Postgres};

type Statement<'q> = Query<'q, Postgres, PgArguments>;

impl PostgresStore {
    /// Runs `work` on a connection of the pool.
    pub(crate) async fn with_connection<T, F: Future<Output = Result<T, Error>>>(
        &self,
        what: &str,
        work: impl FnOnce(Box<TimedConnection>) -> F,
    ) -> PortResult<T> {
        let connection = self.connection(what).await?;
        let done = work(connection).await;
        done.map_err(|error| self.failed(what, &error))
    }

    /// Runs `work` in a transaction, which `work` has to end. After an error it is rolled back.
    pub(crate) async fn with_transaction<T, F: Future<Output = Result<T, Error>>>(
        &self,
        what: &str,
        work: impl FnOnce(Transaction) -> F,
    ) -> PortResult<T> {
        let transaction = self.begin(what).await?;
        let done = work(transaction).await;
        done.map_err(|error| self.failed(what, &error))
    }

    /// The rows of a statement, each as `read` makes it.
    pub(crate) async fn rows<T>(
        &self,
        what: &str,
        statement: Statement<'_>,
        read: impl Fn(&PgRow) -> Result<T, Error>,
    ) -> PortResult<Vec<T>> {
        let rows = self.raw_rows(what, statement).await?;
        let read: Result<_, _> = rows.iter().map(read).collect();
        read.map_err(|error| self.failed(what, &error))
    }

    /// The row of a statement that gives at most one.
    pub(crate) async fn row<T>(
        &self,
        what: &str,
        statement: Statement<'_>,
        read: impl Fn(&PgRow) -> Result<T, Error>,
    ) -> PortResult<Option<T>> {
        Ok(self.rows(what, statement, read).await?.pop())
    }

    /// The row of a statement that always gives one.
    pub(crate) async fn one_row<T>(
        &self,
        what: &str,
        statement: Statement<'_>,
        read: impl Fn(&PgRow) -> Result<T, Error>,
    ) -> PortResult<T> {
        let row = self.row(what, statement, read).await?;
        row.ok_or_else(|| self.failed(what, &Error::RowNotFound))
    }

    /// Not generic, so that it is compiled once.
    async fn raw_rows(&self, what: &str, statement: Statement<'_>) -> PortResult<Vec<PgRow>> {
        self.with_connection(what, |mut connection| async move {
            statement.fetch_all(&mut *connection).await
        })
        .await
    }

    /// How many rows a statement has changed.
    pub(crate) async fn count_changed(
        &self,
        what: &str,
        statement: Statement<'_>,
    ) -> PortResult<u64> {
        self.with_connection(what, |mut connection| async move {
            Ok(statement.execute(&mut *connection).await?.rows_affected())
        })
        .await
    }

    /// Runs a statement and returns whether it changed a row.
    pub(crate) async fn changed(&self, what: &str, statement: Statement<'_>) -> PortResult<bool> {
        Ok(self.count_changed(what, statement).await? > 0)
    }

    /// Runs a statement whose result does not matter.
    pub(crate) async fn execute(&self, what: &str, statement: Statement<'_>) -> PortResult<()> {
        self.count_changed(what, statement).await.map(drop)
    }
}
