//! Apache Kafka.
//!
//! - An inbox is a topic, created on demand. A record's key is its conversation (or its inbox, with `key=inbox`), so
//!   the records of one conversation stay in order.
//! - Publishing: an idempotent producer that waits for all replicas.
//! - Consuming: a member of the subscription's group, with cooperative rebalancing. Settled records are committed
//!   shortly afterwards, and a commit never covers an unsettled record. Records settled out of order are listed in
//!   the commit's metadata, so they are not redelivered. A [`parlor_ports::bus::DeliveryToken`] identifies the
//!   subscription, the partition assignment and the offset: a token from an assignment that has ended settles
//!   nothing.
//! - Depth: the group's lag. Consumers: its members.
//! - Dead letters: the compacted topic named in the world's topology.
//! - On the wire: CloudEvents in binary mode (`ce_id`, ..), `traceparent`, and a JSON value.
//!
//! The client library, librdkafka, reconnects by itself.

mod assignments;
mod config;
mod consume;
mod core;
mod dead;
mod fault;
mod offsets;
mod owner;
mod publish;
mod routes;
mod scan;
mod topics;
mod watch;
mod wire;

use self::core::KafkaState;
use crate::broker::DeadLetterAction;
use async_trait::async_trait;
use bytes::Bytes;
use consume::KafkaSubscription;
use parlor_macros::outlined;
use parlor_model::steps::topology::Topology;
use parlor_model::{Clock, Slug};
use parlor_ports::PortResult;
use parlor_ports::bus::{
    Bus, BusCapabilities, DeadLetter, InboxStatus, OutgoingEnvelope, Ownership, SubscribeOptions,
    Subscription,
};
use parlor_ports::store::StoreIdentity;
use std::sync::Arc;

pub struct KafkaBus {
    core: Arc<KafkaState>,
}

impl KafkaBus {
    /// Connects to a broker of `kafka://host:port,host:port?partitions=3&replication=3` and stays connected. Any
    /// other setting is passed to librdkafka (`security.protocol`, ..).
    ///
    /// # Errors
    /// Terminal if the URL can't be parsed or the brokers refuse the user or certificate; retryable if no broker
    /// answers within ten seconds. Errors never contain the password.
    pub async fn connect(url: &str, clock: Arc<dyn Clock>) -> PortResult<Self> {
        let core = Arc::new(KafkaState::new(url, clock)?);
        core.check_reachable().await?;
        Ok(Self { core })
    }
}

impl Drop for KafkaBus {
    fn drop(&mut self) {
        // Stops the consumers. `close` is the graceful way to shut down.
        self.core.closing.cancel();
    }
}

#[async_trait]
#[outlined]
impl Bus for KafkaBus {
    fn capabilities(&self) -> BusCapabilities {
        BusCapabilities {
            name: "kafka",
            is_durable: true,
            is_shared: true,
            has_transient_inboxes: false,
        }
    }

    async fn declare(&self, topology: &Topology) -> PortResult<()> {
        topics::declare(&self.core, topology).await
    }

    async fn add_routes(&self, topology: &Topology) -> PortResult<()> {
        self.core.topics.lock().remember_transient(topology);
        Ok(())
    }

    async fn claim(&self, mark: &str, store: &StoreIdentity) -> PortResult<Ownership> {
        owner::claim(&self.core, mark, store).await
    }

    async fn owner(&self, mark: &str, store: &StoreIdentity) -> PortResult<Ownership> {
        owner::owner(&self.core, mark, store).await
    }

    async fn disown(&self, mark: &str) -> PortResult<()> {
        owner::disown(&self.core, mark).await
    }

    async fn remove(&self, world: &Slug, inboxes: &[String]) -> PortResult<()> {
        topics::remove(&self.core, world, inboxes).await
    }

    fn forget(&self, world: &Slug, inboxes: &[String]) {
        self.core.topics.lock().forget(world, inboxes);
    }

    async fn publish(&self, batch: &[OutgoingEnvelope]) -> Vec<PortResult<()>> {
        publish::publish(&self.core, batch).await
    }

    async fn note(&self, to: &str, correlation: Option<&str>, body: Bytes) -> PortResult<()> {
        publish::send_one(&self.core, to, wire::note(correlation, body)).await
    }

    async fn subscribe(&self, options: SubscribeOptions) -> PortResult<Box<dyn Subscription>> {
        Ok(Box::new(KafkaSubscription::open(&self.core, options)?))
    }

    async fn inboxes(&self, names: &[String]) -> PortResult<Vec<InboxStatus>> {
        watch::inboxes(&self.core, names).await
    }

    async fn ping(&self) -> PortResult<()> {
        self.core.ping().await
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
