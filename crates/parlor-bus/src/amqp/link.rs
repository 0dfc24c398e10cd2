//! The bus's shared state, and the supervisor that connects, monitors and reconnects.

use super::connection::{AmqpConnection, PUBLISHERS_MAX};
use super::fault;
use super::owner;
use super::stalled::StalledConsumers;
use super::topology::{self, Topologies};
use super::wire::short;
use futures::StreamExt;
use lapin::uri::AMQPUri;
use lapin::{Connection, ConnectionProperties, Event};
use parking_lot::Mutex;
use parlor_model::Clock;
use parlor_model::text::server_url::ServerUrl;
use parlor_ports::backoff::Backoff;
use parlor_ports::bus::Ownership;
use parlor_ports::store::StoreIdentity;
use parlor_ports::{PortError, PortResult};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout, timeout_at};
use tokio_util::sync::CancellationToken;

/// Heartbeat interval in seconds. A connection that is silent for twice as long counts as lost.
const HEARTBEAT_S: u16 = 10;
/// How long one attempt to connect, and the first connection as a whole, may take.
const CONNECT_MAX: Duration = Duration::from_secs(10);
/// How long a call waits for a lost connection to come back before it fails.
const OUTAGE_MAX: Duration = Duration::from_secs(5);
/// How often the connection's status is polled, in case its events miss a loss.
const POLL_EVERY: Duration = Duration::from_secs(1);

/// State shared by all parts of one bus.
pub(super) struct AmqpState {
    pub(super) uri: AMQPUri,
    /// The URL without user and password.
    address: String,
    pub(super) clock: Arc<dyn Clock>,
    pub(super) topologies: Mutex<Topologies>,
    /// This bus's claims, keyed by mark. They are renewed after a reconnect.
    pub(super) claims: Mutex<BTreeMap<String, StoreIdentity>>,
    pub(super) closing: CancellationToken,
    pub(super) stalled: StalledConsumers,
    /// Serializes access to the dead letters, because a reader briefly holds them unacknowledged.
    pub(super) reading_dead_letters: tokio::sync::Mutex<()>,
    connection_state: watch::Sender<ConnectionState>,
    epochs: AtomicU64,
}

#[derive(Clone)]
enum ConnectionState {
    Up(Arc<AmqpConnection>),
    /// Disconnected, with the reason.
    Down(Arc<str>),
}

/// Parses a URL whose parameters the client library obeys. It would ignore any other, such as `verify` or `cacertfile`.
fn parse_url(url: &str) -> PortResult<AMQPUri> {
    const OBEYED: [&str; 5] = [
        "auth_mechanism",
        "channel_max",
        "connection_timeout",
        "frame_max",
        "heartbeat",
    ];
    let refused = |why: String| {
        let form = "expected amqp://user:password@host:5672/vhost, or amqps://.. for TLS";
        PortError::terminal("the RabbitMQ URL can't be read", format!("{why}; {form}"))
    };
    ServerUrl::parse(url)
        .map_err(|error| error.to_string())
        .and_then(|parts| parts.check_parameters(&OBEYED))
        .map_err(refused)?;
    // The library's error may quote the password.
    url.parse()
        .map_err(|_| refused("a part of it is invalid".to_owned()))
}

impl AmqpState {
    /// Parses the URL; no connection yet.
    pub(super) fn new(url: &str, clock: Arc<dyn Clock>) -> PortResult<Self> {
        let mut uri = parse_url(url)?;
        if uri.vhost.is_empty() {
            // Most clients read `amqp://host/` as the default vhost.
            uri.vhost = "/".to_owned();
        }
        uri.query.heartbeat.get_or_insert(HEARTBEAT_S);

        let authority = &uri.authority;
        let address = format!(
            "{}://{}:{} (vhost {})",
            uri.scheme, authority.host, authority.port, uri.vhost
        );
        Ok(Self {
            address,
            clock,
            topologies: Mutex::default(),
            claims: Mutex::default(),
            closing: CancellationToken::new(),
            stalled: StalledConsumers::default(),
            reading_dead_letters: tokio::sync::Mutex::new(()),
            connection_state: watch::Sender::new(ConnectionState::Down("not connected yet".into())),
            epochs: AtomicU64::new(0),
            uri,
        })
    }

    /// Returns a number that is unique among this bus's subscriptions and consuming channels.
    pub(super) fn next_epoch(&self) -> u64 {
        self.epochs.fetch_add(1, Ordering::Relaxed) + 1
    }

    /// Makes the first connection, retrying for up to [`CONNECT_MAX`], then starts the supervisor.
    pub(super) async fn start(self: &Arc<Self>) -> PortResult<()> {
        let deadline = Instant::now() + CONNECT_MAX;
        let mut backoff = Backoff::default();
        let connection = loop {
            let error = match timeout_at(deadline, self.connect()).await {
                Ok(Ok(connection)) => break connection,
                Ok(Err(error)) => error,
                Err(_) => return Err(self.timeout_error()),
            };
            let wait = backoff.next_wait();
            if !error.is_retryable() || Instant::now() + 2 * wait > deadline {
                return Err(error);
            }
            self.pause(wait).await;
        };

        self.connection_state
            .send_replace(ConnectionState::Up(Arc::clone(&connection)));
        tokio::spawn(supervise(Arc::clone(self), connection));
        Ok(())
    }

    async fn connect(&self) -> PortResult<Arc<AmqpConnection>> {
        let name = format!("parlor {}", std::process::id());
        let properties = ConnectionProperties::default().with_connection_name(name.into());
        let connecting = Connection::connect_uri(self.uri.clone(), properties);
        let client = match timeout(CONNECT_MAX, connecting).await {
            Ok(connected) => connected.map_err(|e| fault::connecting(&self.address, &e))?,
            Err(_) => return Err(self.timeout_error()),
        };
        let ping_channel = timeout(CONNECT_MAX, client.create_channel())
            .await
            .map_err(|_| self.timeout_error())?
            .map_err(|e| fault::connecting(&self.address, &e))?;
        Ok(Arc::new(AmqpConnection::new(client, ping_channel)))
    }

    fn timeout_error(&self) -> PortError {
        let context = format!("can't connect to RabbitMQ at {}", self.address);
        let seconds = CONNECT_MAX.as_secs();
        let why = format!("no answer within {seconds} s: check that it runs and is reachable");
        PortError::retryable(&context, why)
    }

    /// Sleeps, unless the bus is closed meanwhile.
    pub(super) async fn pause(&self, wait: Duration) {
        tokio::select! {
            () = sleep(wait) => {}
            () = self.closing.cancelled() => {}
        }
    }

    /// Returns the connection, waiting through a short outage.
    pub(super) async fn connection(&self) -> PortResult<Arc<AmqpConnection>> {
        self.connection_within(Some(OUTAGE_MAX)).await
    }

    /// Returns the connection, waiting at most `patience` for it (`None`: indefinitely).
    pub(super) async fn connection_within(
        &self,
        patience: Option<Duration>,
    ) -> PortResult<Arc<AmqpConnection>> {
        let mut states = self.connection_state.subscribe();
        let usable = states.wait_for(
            |state| matches!(state, ConnectionState::Up(connection) if !connection.is_used_up()),
        );
        let wait = async {
            let state = match patience {
                Some(patience) => timeout(patience, usable).await.ok().and_then(Result::ok),
                None => usable.await.ok(),
            };
            state.map(|state| state.clone())
        };
        let usable_state = tokio::select! {
            biased;
            () = self.closing.cancelled() => return Err(fault::closed()),
            state = wait => state,
        };

        // After a timeout, the current state decides the result.
        match usable_state.unwrap_or_else(|| self.connection_state.borrow().clone()) {
            ConnectionState::Up(connection) => Ok(connection),
            ConnectionState::Down(reason) => {
                let context = format!("RabbitMQ at {} is unavailable", self.address);
                Err(PortError::retryable(&context, reason))
            }
        }
    }

    /// Renews our claims. The broker may have lost the marks, or another store may have taken them during the
    /// outage.
    async fn claim_again(&self, connection: &AmqpConnection) -> PortResult<()> {
        let claims = self.claims.lock().clone();
        for (mark, store) in &claims {
            if owner::claim(connection, mark, store).await? == Ownership::Theirs {
                let why = format!("'{mark}' shows that its queues now belong to another store");
                return Err(PortError::terminal("can't reconnect", why));
            }
        }
        Ok(())
    }

    /// Reconnects, retrying indefinitely, and redeclares everything. `None` if the bus is closed meanwhile.
    async fn reconnect(&self) -> Option<Arc<AmqpConnection>> {
        let mut backoff = Backoff::default();
        let mut has_warned = false;
        loop {
            self.pause(backoff.next_wait()).await;
            if self.closing.is_cancelled() {
                return None;
            }

            let attempt = async {
                let connection = self.connect().await?;
                self.claim_again(&connection).await?;
                self.redeclare(&connection, &[]).await?;
                Ok::<_, PortError>(connection)
            };
            match attempt.await {
                Ok(connection) => return Some(connection),
                Err(error) => {
                    if error.is_retryable() || has_warned {
                        tracing::debug!(bus = "amqp", %error, "still no connection");
                    } else {
                        tracing::warn!(bus = "amqp", %error, "refused; trying again");
                        has_warned = true;
                    }
                    self.connection_state
                        .send_replace(ConnectionState::Down(error.to_string().into()));
                }
            }
        }
    }

    /// Redeclares all remembered topologies. One that the broker refuses is skipped: its users get the error and the
    /// others continue. A transient inbox is included only if it is among those that the caller has `consumed`.
    pub(super) async fn redeclare(
        &self,
        connection: &AmqpConnection,
        consumed: &[String],
    ) -> PortResult<()> {
        let topologies = self.topologies.lock().to_redeclare(consumed);
        for topology in &topologies {
            match topology::declare(connection, topology).await {
                Err(error) if error.is_retryable() => return Err(error),
                Err(error) => {
                    tracing::error!(bus = "amqp", world = %topology.world, %error, "can't redeclare the queues");
                }
                Ok(()) => {}
            }
        }
        Ok(())
    }

    /// Closes the connection once in-flight publishes are confirmed.
    pub(super) async fn close(&self) {
        self.closing.cancel();
        let state = self.connection_state.borrow().clone();
        let ConnectionState::Up(connection) = state else {
            return;
        };

        // Holding every permit means that no batch is being published.
        let all_permits = u32::try_from(PUBLISHERS_MAX).unwrap_or(u32::MAX);
        let idle = timeout(CONNECT_MAX, connection.publishing.acquire_many(all_permits)).await;
        if idle.is_err() {
            tracing::warn!(
                bus = "amqp",
                "closing while something is still being published"
            );
        }

        // 200 is AMQP's reply code for success.
        let closing = timeout(CONNECT_MAX, connection.client.close(200, short("bye"))).await;
        if let Ok(Err(error)) = closing {
            tracing::debug!(bus = "amqp", %error, "the connection was gone already");
        }
        self.connection_state
            .send_replace(ConnectionState::Down("closed".into()));
    }
}

/// Waits until the connection is lost and returns the reason.
async fn wait_for_loss(connection: &AmqpConnection) -> String {
    let mut events = std::pin::pin!(connection.client.events_listener());
    let mut reason = "the connection was lost".to_owned();
    while connection.is_connected() && !connection.lost.is_cancelled() {
        tokio::select! {
            () = connection.lost.cancelled() => reason = "the broker did not answer".to_owned(),
            () = sleep(POLL_EVERY) => {}
            event = events.next() => match event {
                Some(Event::Error(error)) => reason = error.to_string(),
                Some(Event::ConnectionBlocked(why)) => {
                    tracing::warn!(bus = "amqp", reason = %why, "the broker is blocking publishers");
                }
                Some(Event::ConnectionUnblocked) => {
                    tracing::info!(bus = "amqp", "the broker accepts messages again");
                }
                _ => {}
            },
        }
    }
    if connection.is_used_up() {
        reason = "its channel numbers are used up".to_owned();
    }
    reason
}

/// Keeps the bus connected until it is closed.
async fn supervise(core: Arc<AmqpState>, mut connection: Arc<AmqpConnection>) {
    loop {
        let reason = tokio::select! {
            biased;
            () = core.closing.cancelled() => return,
            reason = wait_for_loss(&connection) => reason,
        };

        tracing::warn!(bus = "amqp", address = %core.address, %reason, "connection lost");
        core.connection_state
            .send_replace(ConnectionState::Down(reason.into()));
        connection.give_up();
        // Close in the background: a half-open connection would block until its heartbeat times out.
        tokio::spawn(async move {
            let _ = timeout(CONNECT_MAX, connection.client.close(200, short("lost"))).await;
        });

        let Some(next) = core.reconnect().await else {
            return;
        };
        tracing::info!(bus = "amqp", address = %core.address, "connected again");
        core.connection_state
            .send_replace(ConnectionState::Up(Arc::clone(&next)));
        connection = next;
    }
}
