//! Connections with timeouts.
//!
//! When the server's machine loses power, or a failover drops its packets, the process never learns that no reply
//! will come, and sqlx sets neither keepalive nor a user timeout on its sockets. So every statement has a timeout
//! here, and so does returning a connection to the pool: a dead connection must not keep its slot.
//!
//! Behind a pooler that assigns server connections per transaction (`pooler`), a standalone statement is wrapped in
//! its own transaction. Functions that take `&mut PgConnection` must be called inside a transaction.

use futures::future::BoxFuture;
use futures::stream::{self, BoxStream};
use futures::{FutureExt, StreamExt, TryFutureExt, TryStreamExt};
use sqlx::pool::PoolConnection;
use sqlx::postgres::{
    PgConnection, PgQueryResult, PgRow, PgStatement, PgTransactionManager, PgTypeInfo,
};
use sqlx::{Connection, Either, Error, Execute, Executor, Postgres, SqlStr};
use sqlx_core::transaction::TransactionManager;
use std::io;
use std::ops::{Deref, DerefMut};
use std::task::Poll;
use std::time::Duration;

/// Timeout for a request that costs the server no work.
pub(crate) const PING_MAX: Duration = Duration::from_secs(2);

/// One item of a statement's result.
type Answer = Either<PgQueryResult, PgRow>;

/// A pooled connection on which every statement has a timeout, unless it goes through [`Self::without_timeout`].
#[derive(Debug)]
pub(crate) struct TimedConnection {
    connection: PoolConnection<Postgres>,
    answer_timeout: Duration,
    /// The SQL that begins a transaction, if every statement must run inside one.
    pooler_begin: Option<SqlStr>,
    /// True if it is unknown whether a transaction is open on the connection.
    is_state_unknown: bool,
}

impl TimedConnection {
    pub(crate) fn new(
        connection: PoolConnection<Postgres>,
        answer_timeout: Duration,
        begin: Option<SqlStr>,
    ) -> Self {
        Self {
            connection,
            answer_timeout,
            pooler_begin: begin,
            is_state_unknown: false,
        }
    }

    pub(crate) async fn ping(&mut self) -> Result<(), Error> {
        within(PING_MAX, self.connection.ping()).await
    }

    /// The connection without the timeout, for long-running work.
    pub(crate) fn without_timeout(&mut self) -> UntimedConnection<'_> {
        UntimedConnection(self)
    }

    /// True if every statement must run in a transaction, and none is open.
    fn needs_own_transaction(&self) -> bool {
        self.pooler_begin.is_some()
            && PgTransactionManager::get_transaction_depth(&self.connection) == 0
    }

    async fn begin(&mut self) -> Result<(), Error> {
        // The flag stays set if this fails or is cancelled, so that `drop` closes the connection.
        self.is_state_unknown = true;
        let began = PgTransactionManager::begin(&mut self.connection, self.pooler_begin.clone());
        within(PING_MAX, began).await?;
        self.is_state_unknown = false;
        Ok(())
    }

    /// Runs a statement in its own transaction.
    async fn run_in_own_transaction<'q, E>(&mut self, query: E) -> Result<Vec<Answer>, Error>
    where
        E: 'q + Execute<'q, Postgres>,
    {
        self.begin().await?;
        // The connection must not be reused until the end of the transaction is confirmed.
        self.is_state_unknown = true;
        let answered = self.connection.fetch_many(query).try_collect().await;
        match &answered {
            Ok(_) => PgTransactionManager::commit(&mut self.connection).await?,
            Err(Error::Database(_)) => PgTransactionManager::rollback(&mut self.connection).await?,
            Err(_) => return answered,
        }
        self.is_state_unknown = false;
        answered
    }
}

/// A connection without a timeout.
#[derive(Debug)]
pub(crate) struct UntimedConnection<'c>(&'c mut TimedConnection);

impl<'c> Executor<'c> for UntimedConnection<'c> {
    type Database = Postgres;

    fn fetch_many<'e, 'q: 'e, E>(self, query: E) -> BoxStream<'e, Result<Answer, Error>>
    where
        'c: 'e,
        E: 'q + Execute<'q, Postgres>,
    {
        if !self.0.needs_own_transaction() {
            return self.0.connection.fetch_many(query);
        }
        self.0
            .run_in_own_transaction(query)
            .map_ok(|all| stream::iter(all).map(Ok))
            .try_flatten_stream()
            .boxed()
    }

    fn fetch_optional<'e, 'q: 'e, E>(self, query: E) -> BoxFuture<'e, Result<Option<PgRow>, Error>>
    where
        'c: 'e,
        E: 'q + Execute<'q, Postgres>,
    {
        if !self.0.needs_own_transaction() {
            return self.0.connection.fetch_optional(query);
        }
        self.0
            .run_in_own_transaction(query)
            .map_ok(|all| all.into_iter().find_map(Either::right))
            .boxed()
    }

    fn prepare_with<'e>(
        self,
        sql: SqlStr,
        parameters: &'e [PgTypeInfo],
    ) -> BoxFuture<'e, Result<PgStatement, Error>>
    where
        'c: 'e,
    {
        self.0.connection.prepare_with(sql, parameters)
    }
}

impl Deref for TimedConnection {
    type Target = PgConnection;

    fn deref(&self) -> &PgConnection {
        &self.connection
    }
}

impl DerefMut for TimedConnection {
    fn deref_mut(&mut self) -> &mut PgConnection {
        &mut self.connection
    }
}

impl Drop for TimedConnection {
    /// The pool pings a connection before taking it back, and would wait forever on a dead one.
    fn drop(&mut self) {
        if self.is_state_unknown {
            self.connection.close_on_drop();
            return;
        }
        let returned = self.connection.return_to_pool();
        tokio::spawn(tokio::time::timeout(PING_MAX, returned));
    }
}

impl<'c> Executor<'c> for &'c mut TimedConnection {
    type Database = Postgres;

    fn fetch_many<'e, 'q: 'e, E>(self, query: E) -> BoxStream<'e, Result<Answer, Error>>
    where
        'c: 'e,
        E: 'q + Execute<'q, Postgres>,
    {
        let limit = self.answer_timeout;
        let mut deadline = Box::pin(tokio::time::sleep(limit));
        let mut answer = self.without_timeout().fetch_many(query);
        stream::poll_fn(move |context| match answer.poll_next_unpin(context) {
            Poll::Pending => deadline
                .poll_unpin(context)
                .map(|()| Some(Err(no_answer(limit)))),
            ready => ready,
        })
        .boxed()
    }

    fn fetch_optional<'e, 'q: 'e, E>(self, query: E) -> BoxFuture<'e, Result<Option<PgRow>, Error>>
    where
        'c: 'e,
        E: 'q + Execute<'q, Postgres>,
    {
        within(
            self.answer_timeout,
            self.without_timeout().fetch_optional(query),
        )
        .boxed()
    }

    fn prepare_with<'e>(
        self,
        sql: SqlStr,
        parameters: &'e [PgTypeInfo],
    ) -> BoxFuture<'e, Result<PgStatement, Error>>
    where
        'c: 'e,
    {
        let prepared = self.connection.prepare_with(sql, parameters);
        within(self.answer_timeout, prepared).boxed()
    }
}

/// A transaction on a [`TimedConnection`]. It is rolled back when dropped.
#[derive(Debug)]
pub(crate) struct Transaction(TimedConnection);

impl Transaction {
    pub(crate) async fn begin(mut connection: TimedConnection) -> Result<Self, Error> {
        connection.begin().await?;
        Ok(Self(connection))
    }

    pub(crate) async fn commit(mut self) -> Result<(), Error> {
        let limit = self.0.answer_timeout;
        within(limit, PgTransactionManager::commit(&mut self.0.connection)).await
    }

    /// Commits when there is something to keep, and rolls back otherwise.
    pub(crate) async fn commit_if(self, keep: bool) -> Result<(), Error> {
        if keep {
            self.commit().await
        } else {
            self.rollback().await
        }
    }

    pub(crate) async fn rollback(mut self) -> Result<(), Error> {
        let limit = self.0.answer_timeout;
        let rollback = PgTransactionManager::rollback(&mut self.0.connection);
        within(limit, rollback).await
    }
}

impl Deref for Transaction {
    type Target = TimedConnection;

    fn deref(&self) -> &TimedConnection {
        &self.0
    }
}

impl DerefMut for Transaction {
    fn deref_mut(&mut self) -> &mut TimedConnection {
        &mut self.0
    }
}

impl Drop for Transaction {
    /// Does nothing if the transaction has already ended.
    fn drop(&mut self) {
        PgTransactionManager::start_rollback(&mut self.0.connection);
    }
}

/// Awaits `answer`, or fails with a lost-connection error after `limit`.
pub(crate) async fn within<T>(
    limit: Duration,
    answer: impl Future<Output = Result<T, Error>>,
) -> Result<T, Error> {
    tokio::time::timeout(limit, answer)
        .await
        .unwrap_or_else(|_| Err(no_answer(limit)))
}

fn no_answer(limit: Duration) -> Error {
    let message = format!("no answer in {limit:?}");
    Error::Io(io::Error::new(io::ErrorKind::TimedOut, message))
}
