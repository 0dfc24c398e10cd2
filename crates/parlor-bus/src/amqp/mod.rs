//! RabbitMQ (AMQP 0-9-1).
//!
//! Each bus has one connection, supervised here: it reconnects with exponential backoff and jitter, redeclares
//! everything and restarts every subscription. The client library's own recovery is off.
//!
//! - Publishing: persistent messages through the world's exchange, with confirms. They are `mandatory`, so a missing
//!   queue is noticed and recreated, unless it comes and goes with its consumer ([`Bus::add_routes`]).
//! - Consuming: one channel per subscription, except that small subscriptions share channels (`shared`). A
//!   subscription's inboxes split its prefetch, because quorum queues have no channel-wide limit. A contiguous run
//!   of deliveries is acknowledged in one frame. A [`parlor_ports::bus::DeliveryToken`]'s epoch identifies the
//!   channel: a token from an older channel settles nothing.
//! - Dead letters: the queue `{world}-dead-letters`. Each letter keeps its headers and body and gains three headers:
//!   `x-parlor-reason`, `x-parlor-inbox`, `x-parlor-at`. While one process browses them, another sees fewer.
//! - On the wire: CloudEvents attributes as headers (`cloudEvents:id`, ..), `traceparent`, and a JSON body. The
//!   prefixes `ce-`, `ce_` and `cloudEvents_` are accepted too, case-insensitively.

mod connection;
mod consume;
mod dead;
mod dead_headers;
mod fault;
mod link;
mod look;
mod owner;
mod publish;
mod settle;
mod shared;
mod stalled;
mod topology;
mod version;
mod wire;

use crate::broker::DeadLetterAction;
use async_trait::async_trait;
use bytes::Bytes;
use consume::AmqpSubscription;
use lapin::options::BasicQosOptions;
use lapin::{Channel, Queue};
use link::AmqpState;
use parlor_macros::outlined;
use parlor_model::steps::topology::Topology;
use parlor_model::{Clock, Slug};
use parlor_ports::bus::{
    Bus, BusCapabilities, DeadLetter, InboxStatus, OutgoingEnvelope, Ownership, SubscribeOptions,
    Subscription,
};
use parlor_ports::server::ServerReport;
use parlor_ports::store::StoreIdentity;
use parlor_ports::{PortError, PortResult};
use publish::{OutgoingMessage, PublishResult};
use std::sync::Arc;
use std::time::Duration;
use wire::short;

/// The oldest server version that is tested.
const OLDEST_TESTED_VERSION: &str = "3.10";
const PING_MAX: Duration = Duration::from_secs(2);
const CANT_ASK: &str = "can't ask about an inbox";

pub struct AmqpBus {
    core: Arc<AmqpState>,
}

impl AmqpBus {
    /// Connects (`amqp://user:password@host:5672/vhost`, `amqps://..`) and maintains the connection from then on.
    ///
    /// # Errors
    /// Terminal if the URL can't be parsed or the broker refuses the user, password or virtual host; retryable if
    /// there is no connection within ten seconds. Errors never contain the password.
    pub async fn connect(url: &str, clock: Arc<dyn Clock>) -> PortResult<Self> {
        let core = Arc::new(AmqpState::new(url, clock)?);
        core.start().await?;
        Ok(Self { core })
    }

    /// Opens a channel for inspecting inboxes. Each missing inbox uses up a channel number, so a long list can exhaust
    /// a connection. This then waits for the connection that replaces it.
    async fn inspection_channel(&self) -> PortResult<Channel> {
        loop {
            let connection = self.core.connection().await?;
            match connection.channel().await {
                // The next pass waits for the replacement.
                Err(_) if connection.is_used_up() => {}
                opened => return opened.map_err(|error| PortError::retryable(CANT_ASK, error)),
            }
        }
    }
}

impl Drop for AmqpBus {
    fn drop(&mut self) {
        // Stops the supervisor. `close` is the graceful way to shut down.
        self.core.closing.cancel();
    }
}

#[async_trait]
#[outlined]
impl Bus for AmqpBus {
    fn capabilities(&self) -> BusCapabilities {
        BusCapabilities {
            name: "amqp",
            is_durable: true,
            is_shared: true,
            has_transient_inboxes: true,
        }
    }

    async fn declare(&self, topology: &Topology) -> PortResult<()> {
        let connection = self.core.connection().await?;
        topology::declare(&connection, topology).await?;
        self.core.topologies.lock().remember(topology);
        Ok(())
    }

    async fn add_routes(&self, topology: &Topology) -> PortResult<()> {
        self.core.topologies.lock().remember_transient(topology);
        Ok(())
    }

    async fn claim(&self, mark: &str, store: &StoreIdentity) -> PortResult<Ownership> {
        let connection = self.core.connection().await?;
        let claimed = owner::claim(&connection, mark, store).await?;
        if claimed == Ownership::Ours {
            self.core.claims.lock().insert(mark.to_owned(), *store);
        }
        Ok(claimed)
    }

    async fn owner(&self, mark: &str, store: &StoreIdentity) -> PortResult<Ownership> {
        let connection = self.core.connection().await?;
        owner::ask(&connection, mark, store).await
    }

    async fn disown(&self, mark: &str) -> PortResult<()> {
        self.core.claims.lock().remove(mark);
        let connection = self.core.connection().await?;
        owner::disown(&connection, mark).await
    }

    async fn remove(&self, world: &Slug, inboxes: &[String]) -> PortResult<()> {
        self.core.topologies.lock().forget(world, inboxes);
        let connection = self.core.connection().await?;
        topology::delete(&connection, inboxes).await
    }

    async fn tear_down(&self, topology: &Topology) -> PortResult<()> {
        self.remove(&topology.world, &parlor_ports::bus::queues_of(topology))
            .await?;
        let connection = self.core.connection().await?;
        topology::delete_exchange(&connection, &topology.exchange).await
    }

    fn forget(&self, world: &Slug, inboxes: &[String]) {
        self.core.topologies.lock().forget(world, inboxes);
    }

    async fn publish(&self, batch: &[OutgoingEnvelope]) -> Vec<PortResult<()>> {
        publish::publish(&self.core, batch).await
    }

    async fn note(&self, to: &str, correlation: Option<&str>, body: Bytes) -> PortResult<()> {
        let connection = self.core.connection().await?;
        let outgoing = OutgoingMessage::to_queue(short(to), wire::note(correlation, body));
        match publish::send(&connection, &[outgoing]).await.pop() {
            Some(PublishResult::Failed(error)) => Err(error),
            // Unroutable means the requester is gone.
            Some(PublishResult::Confirmed | PublishResult::Unroutable) | None => Ok(()),
        }
    }

    async fn subscribe(&self, options: SubscribeOptions) -> PortResult<Box<dyn Subscription>> {
        Ok(Box::new(AmqpSubscription::open(&self.core, options).await?))
    }

    async fn inboxes(&self, names: &[String]) -> PortResult<Vec<InboxStatus>> {
        let mut statuses = Vec::with_capacity(names.len());
        let mut channel: Option<Channel> = None;
        for name in names {
            let open_channel = match channel.take() {
                Some(channel) => channel,
                None => self.inspection_channel().await?,
            };
            let queue = match topology::inspect(&open_channel, short(name)).await {
                Ok(queue) => {
                    channel = Some(open_channel);
                    Some(queue)
                }
                // The broker closes the channel on this answer.
                Err(error) if fault::code(&error) == Some(fault::NOT_FOUND) => None,
                Err(error) => return Err(PortError::retryable(CANT_ASK, error)),
            };
            statuses.push(InboxStatus {
                name: name.clone(),
                exists: queue.is_some(),
                ready: queue.as_ref().map_or(0, Queue::message_count).into(),
                consumers: queue.as_ref().map_or(0, Queue::consumer_count).into(),
            });
        }
        Ok(statuses)
    }

    async fn ping(&self) -> PortResult<()> {
        let connection = self.core.connection_within(Some(PING_MAX)).await?;
        let context = "RabbitMQ does not answer";
        // Needs no permissions, and has no effect on a channel without consumers.
        let options = BasicQosOptions::default();
        let request = connection.ping_channel.basic_qos(1, options);
        match tokio::time::timeout(PING_MAX, request).await {
            Ok(answer) => answer.map_err(|error| PortError::retryable(context, error))?,
            Err(elapsed) => return Err(PortError::retryable(context, elapsed)),
        }
        // The bus is not ready while one of its subscriptions can't consume.
        match self.core.stalled.first() {
            Some(error) => Err(error),
            None => Ok(()),
        }
    }

    async fn server_report(&self) -> PortResult<ServerReport> {
        Ok(match version::ask(&self.core.uri).await {
            Some(version) => ServerReport::of("RabbitMQ", &version, OLDEST_TESTED_VERSION),
            None => ServerReport::default(),
        })
    }

    async fn dead_letters(&self, world: &Slug, limit: usize) -> PortResult<Vec<DeadLetter>> {
        dead::list(&self.core, world, limit).await
    }

    async fn replay_dead_letters(&self, world: &Slug, ids: &[String]) -> PortResult<u64> {
        dead::take_out(&self.core, world, ids, DeadLetterAction::Replay).await
    }

    async fn drop_dead_letters(&self, world: &Slug, ids: &[String]) -> PortResult<u64> {
        dead::take_out(&self.core, world, ids, DeadLetterAction::Drop).await
    }

    async fn close(&self) {
        self.core.close().await;
    }
}
