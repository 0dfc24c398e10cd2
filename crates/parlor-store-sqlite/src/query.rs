//! Requests that are a single statement. It takes copies of its parameters along to the thread that runs it.

use crate::parameter::{SqlParameter, SqlValue};
use crate::statements::Statements;
use crate::store::SqliteStore;
use parlor_ports::PortResult;
use rusqlite::{Params, Row, params_from_iter};

pub(crate) struct Query {
    pub(crate) sql: &'static str,
    pub(crate) values: Vec<Box<dyn SqlParameter + Send>>,
}

/// A statement with its parameters, from ?1 on.
macro_rules! query {
    ($sql:expr $(, $value:expr)* $(,)?) => {
        $crate::query::Query { sql: $sql, values: vec![$(Box::new($value.to_owned())),*] }
    };
}
pub(crate) use query;

impl Query {
    fn params(&self) -> impl Params {
        params_from_iter(self.values.iter().map(|value| SqlValue { of: &**value }))
    }
}

type RowDecoder<T> = fn(&Row<'_>) -> rusqlite::Result<T>;

impl SqliteStore {
    /// The rows of a statement that only reads.
    pub(crate) async fn rows<T: Send + 'static>(
        &self,
        doing: &str,
        query: Query,
        read: RowDecoder<T>,
    ) -> PortResult<Vec<T>> {
        self.read(doing, move |conn| {
            conn.rows(query.sql, query.params(), read)
        })
        .await
    }

    /// The first row of a statement that only reads.
    pub(crate) async fn row<T: Send + 'static>(
        &self,
        doing: &str,
        query: Query,
        read: RowDecoder<T>,
    ) -> PortResult<Option<T>> {
        self.read(doing, move |conn| conn.row(query.sql, query.params(), read))
            .await
    }

    /// Runs a statement that writes, and returns whether it changed a row.
    pub(crate) async fn changed(&self, doing: &str, query: Query) -> PortResult<bool> {
        self.write(doing, move |tx| Ok(tx.run(query.sql, query.params())? > 0))
            .await
    }

    pub(crate) async fn execute(&self, doing: &str, query: Query) -> PortResult<()> {
        self.changed(doing, query).await.map(drop)
    }
}
