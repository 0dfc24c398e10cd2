//! State shared by all parts of the bus: the clients, the declared topics and the shutdown signal.

use super::config::{ANSWER_MAX, KafkaSettings};
use super::fault;
use super::routes::Topics;
use parking_lot::Mutex;
use parlor_model::Clock;
use parlor_ports::{PortError, PortResult};
use rdkafka::ClientContext;
use rdkafka::admin::AdminClient;
use rdkafka::client::DefaultClientContext;
use rdkafka::config::RDKafkaLogLevel;
use rdkafka::consumer::{BaseConsumer, Consumer};
use rdkafka::error::{KafkaError, KafkaResult, RDKafkaErrorCode};
use rdkafka::producer::{FutureProducer, Producer};
use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// How long `connect` looks for a broker.
const CONNECT_MAX: Duration = Duration::from_secs(10);
/// How long a send waits through an outage before it fails.
pub(super) const SEND_MAX: Duration = Duration::from_secs(10);

pub(super) struct KafkaState {
    pub(super) settings: KafkaSettings,
    pub(super) clock: Arc<dyn Clock>,
    /// The current producer; see [`KafkaState::replace_failed_producer`].
    producer: Mutex<FutureProducer<Watcher>>,
    pub(super) admin: AdminClient<DefaultClientContext>,
    /// Queries metadata, offsets and groups; consumes nothing.
    pub(super) inspector: Arc<BaseConsumer>,
    pub(super) topics: Mutex<Topics>,
    pub(super) closing: CancellationToken,
    /// Tracks the subscriptions' threads, through one waiting task each.
    pub(super) consuming: TaskTracker,
    watcher: Watcher,
    pub(super) reading_dead_letters: tokio::sync::Mutex<()>,
    /// One client per group: Kafka returns a group's offsets only to a client with that group id.
    pub(super) observers: Mutex<HashMap<String, Arc<BaseConsumer>>>,
    epochs: AtomicU64,
}

/// Receives a client's error and log callbacks.
#[derive(Clone, Default)]
pub(super) struct Watcher {
    /// The last authentication or certificate error.
    refusal: Arc<Mutex<Option<String>>>,
}

impl ClientContext for Watcher {
    fn error(&self, error: KafkaError, reason: &str) {
        use RDKafkaErrorCode as Code;
        if matches!(
            error.rdkafka_error_code(),
            Some(Code::Authentication | Code::SaslAuthenticationFailed | Code::SSL)
        ) {
            *self.refusal.lock() = Some(reason.to_owned());
        }
        tracing::debug!(bus = "kafka", %error, reason, "the client library reports");
    }

    fn log(&self, level: RDKafkaLogLevel, facility: &str, message: &str) {
        tracing::debug!(bus = "kafka", ?level, facility, message);
    }
}

fn create_producer(
    settings: &KafkaSettings,
    watcher: Watcher,
) -> KafkaResult<FutureProducer<Watcher>> {
    let config = settings.producer(SEND_MAX);
    config.create_with_context(watcher)
}

impl KafkaState {
    pub(super) fn new(url: &str, clock: Arc<dyn Clock>) -> PortResult<Self> {
        let settings = KafkaSettings::parse(url)?;
        let watcher = Watcher::default();
        let producer =
            create_producer(&settings, watcher.clone()).map_err(|error| fault::creating(&error))?;
        let admin = settings
            .admin()
            .create()
            .map_err(|error| fault::creating(&error))?;
        let inspector = settings
            .reader()
            .create()
            .map_err(|error| fault::creating(&error))?;
        Ok(Self {
            settings,
            clock,
            producer: Mutex::new(producer),
            admin,
            inspector: Arc::new(inspector),
            topics: Mutex::new(Topics::default()),
            closing: CancellationToken::new(),
            consuming: TaskTracker::new(),
            watcher,
            reading_dead_letters: tokio::sync::Mutex::new(()),
            observers: Mutex::default(),
            epochs: AtomicU64::new(0),
        })
    }

    pub(super) fn producer(&self) -> FutureProducer<Watcher> {
        self.producer.lock().clone()
    }

    /// Replaces a producer that has hit a fatal error. The library raises one when broker and producer disagree
    /// about what was sent last, which can happen when a broker crashes; the producer then refuses every send.
    /// Senders retry, and consumers detect the duplicates.
    pub(super) fn replace_failed_producer(&self, dead: &FutureProducer<Watcher>) {
        let Some((code, reason)) = dead.client().fatal_error() else {
            return;
        };
        let mut current = self.producer.lock();
        // Another task may have replaced it already.
        if current.client().fatal_error().is_none() {
            return;
        }
        match create_producer(&self.settings, self.watcher.clone()) {
            Ok(next) => {
                tracing::warn!(bus = "kafka", %code, reason, "the producer failed: using a new one");
                *current = next;
            }
            Err(error) => {
                tracing::error!(bus = "kafka", %error, "can't create a new producer");
            }
        }
    }

    /// Returns a number that is unique among this bus's subscriptions.
    pub(super) fn next_epoch(&self) -> u64 {
        self.epochs.fetch_add(1, Ordering::Relaxed) + 1
    }

    pub(super) fn check_open(&self) -> PortResult<()> {
        if self.closing.is_cancelled() {
            return Err(fault::closed());
        }
        Ok(())
    }

    /// Checks that a broker can be reached.
    pub(super) async fn check_reachable(&self) -> PortResult<()> {
        let Err(error) = self.probe(CONNECT_MAX).await else {
            return Ok(());
        };
        let context = format!("can't connect to Kafka at {}", self.settings.brokers);
        if let Some(reason) = self.watcher.refusal.lock().clone() {
            let hint = "check user, password and security.protocol in the URL";
            return Err(PortError::terminal(&context, format!("{reason}: {hint}")));
        }
        let hint = "check that it runs and that hosts and ports are right";
        Err(PortError::retryable(&context, format!("{error}: {hint}")))
    }

    pub(super) async fn ping(&self) -> PortResult<()> {
        const PING_MAX: Duration = Duration::from_secs(2);
        self.check_open()?;
        self.probe(PING_MAX)
            .await
            .map_err(|error| fault::from_error("Kafka does not answer", &error))
    }

    /// Asks for a topic that exists on any cluster with a consumer, since listing all topics is expensive.
    async fn probe(&self, patience: Duration) -> KafkaResult<()> {
        let inspector = Arc::clone(&self.inspector);
        let topic = Some("__consumer_offsets");
        blocking(move || inspector.client().fetch_metadata(topic, patience).map(drop)).await
    }

    /// Runs `read` on the blocking thread pool, with a new client that can scan a topic.
    pub(super) async fn with_reader<T: Send + 'static>(
        &self,
        read: impl FnOnce(&BaseConsumer) -> KafkaResult<T> + Send + 'static,
    ) -> KafkaResult<T> {
        let config = self.settings.reader();
        blocking(move || read(&config.create()?)).await
    }

    pub(super) async fn close(&self) {
        self.closing.cancel();
        self.consuming.close();
        let stopped = tokio::time::timeout(ANSWER_MAX, self.consuming.wait()).await;
        if stopped.is_err() {
            tracing::warn!(
                bus = "kafka",
                "a consumer did not stop in time: its group will notice later"
            );
        }
        let producer = self.producer();
        let flushed = tokio::task::spawn_blocking(move || producer.flush(ANSWER_MAX)).await;
        if let Ok(Err(error)) = flushed {
            tracing::warn!(bus = "kafka", %error, "some records were not confirmed before closing");
        }
    }
}

/// Runs a request on the blocking thread pool.
pub(super) async fn blocking<T: Send + 'static>(
    request: impl FnOnce() -> KafkaResult<T> + Send + 'static,
) -> KafkaResult<T> {
    tokio::task::spawn_blocking(request)
        .await
        .unwrap_or(Err(KafkaError::Canceled))
}
