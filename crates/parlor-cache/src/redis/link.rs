//! The connection: opened on demand and discarded when it fails.
//!
//! Callers must not wait for an unavailable server. A call returns within [`CALL_TIME_MAX`], and after a failure all
//! calls fail immediately for [`FAIL_FAST_FOR`].

use super::server::{RedisAddress, RedisConnection};
use parking_lot::Mutex;
use parlor_ports::cache::CALL_TIME_MAX;
use parlor_ports::{PortError, PortResult};
use redis::{Cmd, ErrorKind, FromRedisValue, Pipeline, RedisError, RedisResult, ScriptInvocation};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::time::timeout;

/// How long calls fail immediately after a failure.
const FAIL_FAST_FOR: Duration = Duration::from_millis(250);
/// Timeout for connecting. The caller gives up sooner, but later calls can use the connection.
const CONNECT_TIME_MAX: Duration = Duration::from_secs(5);
/// Maximum length of the cause in an error message.
const CAUSE_CHARS_MAX: usize = 300;
/// Maximum sessions per request: all other clients wait while the server executes it.
const SESSIONS_MAX: usize = 500;

pub(super) struct RedisLink {
    server: RedisAddress,
    state: Arc<Mutex<LinkState>>,
    /// Held by the task that is connecting.
    connecting: Arc<tokio::sync::Mutex<()>>,
}

#[derive(Default)]
struct LinkState {
    connection: Option<RedisConnection>,
    /// Numbers the connections, so that a failure on an old one does not discard its successor.
    epoch: u64,
    fail_fast_until: Option<Instant>,
    /// Whether the current outage has already been logged.
    is_down: bool,
}

impl RedisLink {
    pub(super) fn new(server: RedisAddress) -> Self {
        Self {
            server,
            state: Arc::default(),
            connecting: Arc::default(),
        }
    }

    /// How many sessions one request may cover. In a cluster each may be on a different node.
    pub(super) async fn batch_size(&self, what: &str) -> PortResult<usize> {
        // Only a connection shows whether the server is a cluster.
        if self.connected().is_none() {
            self.call::<()>(what, &redis::cmd("PING")).await?;
        }
        Ok(match self.connected() {
            Some((RedisConnection::One(_), _)) => SESSIONS_MAX,
            _ => 1,
        })
    }

    /// Makes a call within the time limit, and records whether the server answered. `what` names the call in errors.
    pub(super) async fn call<T: FromRedisValue + Send>(
        &self,
        what: &str,
        call: &impl RedisRequest,
    ) -> PortResult<T> {
        if self.is_failing_fast() {
            return Err(call_failed(what, "it was unavailable a moment ago"));
        }

        let mut used_epoch = None;
        let result = timeout(CALL_TIME_MAX, async {
            let (mut connection, epoch) = self.connection().await?;
            used_epoch = Some(epoch);
            call.on(&mut connection).await
        })
        .await;

        let error = match result {
            Ok(Ok(value)) => {
                self.note_success();
                return Ok(value);
            }
            // The server is up but refused: it is loading, full or read-only.
            Ok(Err(error)) if is_an_answer(&error) => return Err(call_failed(what, error)),
            Ok(Err(error)) => call_failed(what, error),
            Err(_) => call_failed(what, "it does not answer"),
        };
        self.note_failure(used_epoch, &error);
        Err(error)
    }

    /// The connection, and its number.
    async fn connection(&self) -> Result<(RedisConnection, u64), RedisError> {
        if let Some(connected) = self.connected() {
            return Ok(connected);
        }
        let guard = Arc::clone(&self.connecting).lock_owned().await;
        // The task that held the lock before may have connected.
        if let Some(connected) = self.connected() {
            return Ok(connected);
        }

        let server = self.server.clone();
        let state = Arc::clone(&self.state);
        // Spawned, so that connecting continues after the caller times out.
        let task = tokio::spawn(async move {
            let _guard = guard;
            let connection = timeout(CONNECT_TIME_MAX, server.connect())
                .await
                .map_err(|_| failure("no connection in time"))??;
            let mut state = state.lock();
            state.epoch += 1;
            state.connection = Some(connection.clone());
            Ok((connection, state.epoch))
        });
        task.await
            .unwrap_or_else(|_| Err(failure("connecting was cut short")))
    }

    fn connected(&self) -> Option<(RedisConnection, u64)> {
        let state = self.state.lock();
        Some((state.connection.clone()?, state.epoch))
    }

    fn is_failing_fast(&self) -> bool {
        let fail_fast_until = self.state.lock().fail_fast_until;
        fail_fast_until.is_some_and(|until| Instant::now() < until)
    }

    /// Handles a failure of the connection with this epoch. `None` means that connecting itself failed.
    fn note_failure(&self, used_epoch: Option<u64>, error: &PortError) {
        let mut state = self.state.lock();
        if used_epoch.is_some_and(|used| used != state.epoch) {
            return;
        }
        state.connection = None;
        state.fail_fast_until = Some(Instant::now() + FAIL_FAST_FOR);
        let was_down = std::mem::replace(&mut state.is_down, true);
        if !was_down {
            tracing::warn!(%error, "the cache is unavailable; using the store instead");
        }
    }

    fn note_success(&self) {
        let mut state = self.state.lock();
        let was_down = std::mem::replace(&mut state.is_down, false);
        if was_down {
            tracing::info!("the cache is back");
        }
    }
}

fn call_failed(what: &str, cause: impl std::fmt::Display) -> PortError {
    // Truncated, because a pipeline reports one error per command.
    let cause: String = cause.to_string().chars().take(CAUSE_CHARS_MAX).collect();
    PortError::retryable(&format!("the cache can't {what}"), cause)
}

fn failure(what: &'static str) -> RedisError {
    RedisError::from((ErrorKind::Io, what))
}

/// A request to the server: a command, a pipeline or a script.
pub(super) trait RedisRequest: Sync {
    fn on<T: FromRedisValue + Send>(
        &self,
        connection: &mut RedisConnection,
    ) -> impl Future<Output = RedisResult<T>> + Send;
}

impl RedisRequest for Cmd {
    async fn on<T: FromRedisValue + Send>(
        &self,
        connection: &mut RedisConnection,
    ) -> RedisResult<T> {
        self.query_async(connection).await
    }
}

impl RedisRequest for Pipeline {
    async fn on<T: FromRedisValue + Send>(
        &self,
        connection: &mut RedisConnection,
    ) -> RedisResult<T> {
        self.query_async(connection).await
    }
}

impl RedisRequest for ScriptInvocation<'_> {
    async fn on<T: FromRedisValue + Send>(
        &self,
        connection: &mut RedisConnection,
    ) -> RedisResult<T> {
        self.invoke_async(connection).await
    }
}

/// True if the error is a reply from the server itself.
fn is_an_answer(error: &RedisError) -> bool {
    error.code().is_some() && !error.is_unrecoverable_error()
}
