//! What a store provides, and how the queries of this crate call it.

use crate::any_result::AnyResult;
use crate::decode::DecodeRow;
use crate::error::{SqlError, SqlResult};
use crate::query::{Query, QueryOutput};
use crate::transaction::{SqlTransaction, TransactionBody};
use crate::translate::DatabaseKind;
use async_trait::async_trait;
use parlor_ports::{PortError, PortResult};

/// Runs the shared queries. `doing` ("store a key") goes into the error message.
#[async_trait]
pub trait Database: Send + Sync + 'static {
    fn kind(&self) -> DatabaseKind;

    /// Runs queries in order and returns the output of the last. Each is atomic, but together they need not be.
    async fn run_queries(&self, doing: &str, queries: Vec<Query>) -> PortResult<QueryOutput>;

    async fn run_transaction(&self, doing: &str, body: TransactionBody) -> PortResult<AnyResult>;
}

impl dyn Database {
    /// Runs queries that need no transaction. No lock is held between them, so a process that stalls blocks no other.
    pub(crate) async fn execute_each(&self, doing: &str, queries: Vec<Query>) -> PortResult<()> {
        self.output(doing, queries).await.map(drop)
    }

    pub(crate) async fn execute(&self, doing: &str, query: Query) -> PortResult<()> {
        self.execute_each(doing, vec![query]).await
    }

    /// Runs a query and returns how many rows it changed.
    pub(crate) async fn count_changed(&self, doing: &str, query: Query) -> PortResult<u64> {
        Ok(self.output(doing, vec![query]).await?.count)
    }

    /// Runs a query and returns whether it changed a row.
    pub(crate) async fn changed_any_row(&self, doing: &str, query: Query) -> PortResult<bool> {
        Ok(self.count_changed(doing, query).await? > 0)
    }

    pub(crate) async fn rows<T: DecodeRow>(&self, doing: &str, query: Query) -> PortResult<Vec<T>> {
        let output = self.output(doing, vec![query]).await?;
        output.decode().map_err(|error| port_error(doing, &error))
    }

    /// Runs a query and decodes its first row, if it has one.
    pub(crate) async fn row<T: DecodeRow>(
        &self,
        doing: &str,
        query: Query,
    ) -> PortResult<Option<T>> {
        let output = self.output(doing, vec![query]).await?;
        output
            .decode_first()
            .map_err(|error| port_error(doing, &error))
    }

    /// The row of a query that always gives one.
    pub(crate) async fn one_row<T: DecodeRow>(&self, doing: &str, query: Query) -> PortResult<T> {
        self.row(doing, query)
            .await?
            .ok_or_else(|| port_error(doing, &SqlError::NoRow))
    }

    /// Runs `body` in a transaction, which is committed unless `body` fails. The body may run twice and on another
    /// thread, so it must own what it uses. It may await nothing but its own queries, one at a time.
    pub(crate) async fn transaction<T, F>(
        &self,
        doing: &str,
        body: impl FnOnce(SqlTransaction) -> F + Clone + Send + 'static,
    ) -> PortResult<T>
    where
        T: Send + 'static,
        F: Future<Output = SqlResult<T>> + Send + 'static,
    {
        let body = TransactionBody::new(move |tx| {
            let running = body.clone()(tx);
            Box::pin(async move { running.await.map(AnyResult::new) })
        });
        self.run_transaction(doing, body).await.map(AnyResult::take)
    }

    /// Runs queries in one transaction, and returns whether the last changed a row.
    pub(crate) async fn atomically(&self, doing: &str, queries: Vec<Query>) -> PortResult<bool> {
        self.transaction(doing, move |tx| async move {
            let mut changed_by_last = 0;
            for query in queries {
                changed_by_last = tx.run(query).await;
            }
            Ok(changed_by_last > 0)
        })
        .await
    }

    /// Runs the queries that have something to do on this database, and returns the output of the last of those.
    async fn output(&self, doing: &str, mut queries: Vec<Query>) -> PortResult<QueryOutput> {
        queries.retain(|query| !query.is_needless(self.kind()));
        if queries.is_empty() {
            return Ok(QueryOutput::default());
        }
        self.run_queries(doing, queries).await
    }
}

fn port_error(doing: &str, error: &SqlError) -> PortError {
    PortError::terminal(&format!("can't {doing}"), error)
}
