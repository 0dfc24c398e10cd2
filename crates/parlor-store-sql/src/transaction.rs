//! Transactions that are written once, as `async` code, and run by either store.
//!
//! PostgreSQL is awaited, while SQLite runs many callers' transactions back to back on a thread that must never wait.
//! So the code of a transaction holds no connection. At each `.await` it hands a query to the store and pauses; the
//! store runs the query in its own way and resumes the code with the output.

use crate::any_result::AnyResult;
use crate::decode::DecodeRow;
use crate::error::{SqlError, SqlResult};
use crate::query::{Query, QueryOutput, query};
use crate::statement::statements;
use crate::translate::DatabaseKind;
use parking_lot::Mutex;
use std::future::poll_fn;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

statements! {
    SAVEPOINT = "SAVEPOINT attempt";
    ROLL_BACK = "ROLLBACK TO attempt";
}

/// What passes between the code of a transaction and the store.
#[derive(Default)]
struct QueryExchange {
    query: Option<Query>,
    output: Option<QueryOutput>,
}

/// A transaction, as its code sees it. If the database fails, the code is dropped and the caller gets the error.
pub(crate) struct SqlTransaction {
    kind: DatabaseKind,
    exchange: Arc<Mutex<QueryExchange>>,
}

impl SqlTransaction {
    async fn output(&self, query: Query) -> QueryOutput {
        if query.is_needless(self.kind) {
            return QueryOutput::default();
        }
        self.exchange.lock().query = Some(query);
        // No waker is needed: the store polls the transaction again when it has put the output in the exchange.
        poll_fn(|_| match self.exchange.lock().output.take() {
            Some(output) => Poll::Ready(output),
            None => Poll::Pending,
        })
        .await
    }

    /// Runs a query and returns how many rows it changed or found.
    pub(crate) async fn run(&self, query: Query) -> u64 {
        self.output(query).await.count
    }

    pub(crate) async fn rows<T: DecodeRow>(&self, query: Query) -> SqlResult<Vec<T>> {
        self.output(query).await.decode()
    }

    pub(crate) async fn row<T: DecodeRow>(&self, query: Query) -> SqlResult<Option<T>> {
        self.output(query).await.decode_first()
    }

    /// The row of a query that always gives one.
    pub(crate) async fn one_row<T: DecodeRow>(&self, query: Query) -> SqlResult<T> {
        self.output(query)
            .await
            .decode_first()?
            .ok_or(SqlError::NoRow)
    }

    pub(crate) async fn savepoint(&self) {
        self.run(query!(SAVEPOINT)).await;
    }

    pub(crate) async fn roll_back_to_savepoint(&self) {
        self.run(query!(ROLL_BACK)).await;
    }
}

type TransactionFuture = Pin<Box<dyn Future<Output = SqlResult<AnyResult>> + Send>>;

/// The code of a transaction, as the store sees it.
pub struct TransactionBody {
    /// Makes a fresh future of the transaction's code, once for each attempt.
    begin: Box<dyn Fn(SqlTransaction) -> TransactionFuture + Send>,
    running: Option<TransactionFuture>,
    exchange: Arc<Mutex<QueryExchange>>,
}

/// What the store is to do next.
pub enum TransactionStep {
    /// Run this, and call [`TransactionBody::resume`].
    Run(Query),
    /// Commit, and give this to the caller.
    Commit(AnyResult),
    /// Roll back, and give this to the caller.
    Fail(SqlError),
}

impl TransactionBody {
    pub(crate) fn new(
        begin: impl Fn(SqlTransaction) -> TransactionFuture + Send + 'static,
    ) -> Self {
        Self {
            begin: Box::new(begin),
            running: None,
            exchange: Arc::default(),
        }
    }

    /// Runs the code from its beginning. May be called again after a rollback.
    pub fn start(&mut self, kind: DatabaseKind) -> TransactionStep {
        let exchange = Arc::clone(&self.exchange);
        self.running = Some((self.begin)(SqlTransaction { kind, exchange }));
        self.advance()
    }

    /// Hands the output of the last query to the code, and runs it on.
    pub fn resume(&mut self, output: QueryOutput) -> TransactionStep {
        self.exchange.lock().output = Some(output);
        self.advance()
    }

    /// Polls the code once, which runs it up to its next query or to its end.
    fn advance(&mut self) -> TransactionStep {
        let running = self
            .running
            .as_mut()
            .expect("a store starts what it resumes");
        match running
            .as_mut()
            .poll(&mut Context::from_waker(Waker::noop()))
        {
            Poll::Ready(Ok(result)) => TransactionStep::Commit(result),
            Poll::Ready(Err(error)) => TransactionStep::Fail(error),
            Poll::Pending => match self.exchange.lock().query.take() {
                Some(query) => TransactionStep::Run(query),
                None => TransactionStep::Fail(SqlError::Refused(
                    "a transaction may await only its own queries".to_owned(),
                )),
            },
        }
    }
}
