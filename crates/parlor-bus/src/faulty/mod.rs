//! A bus wrapper that simulates the faults that are switched on. The real broker and its other clients are
//! unaffected. The port's guarantee still holds: an accepted message is delivered at least once.

mod subscription;

use self::subscription::FaultySubscription;
use async_trait::async_trait;
use bytes::Bytes;
use parlor_model::Slug;
use parlor_model::steps::injected_fault::FaultKind;
use parlor_model::steps::topology::Topology;
use parlor_ports::bus::{
    Bus, BusCapabilities, DeadLetter, InboxStatus, OutgoingEnvelope, Ownership, SubscribeOptions,
    Subscription,
};
use parlor_ports::faults::FaultSwitches;
use parlor_ports::server::ServerReport;
use parlor_ports::store::StoreIdentity;
use parlor_ports::{PortError, PortResult};
use std::sync::Arc;
use std::time::Duration;

/// How often a call that waits for a fault to end polls the switches.
const POLL_EVERY: Duration = Duration::from_millis(50);

/// A bus that fails on request.
pub struct FaultyBus {
    inner: Arc<dyn Bus>,
    link: BrokerLink,
}

/// The simulated link to the broker, controlled by the switches.
#[derive(Clone)]
struct BrokerLink {
    switches: Arc<FaultSwitches>,
}

impl BrokerLink {
    fn is_on(&self, kind: FaultKind) -> bool {
        self.switches.active_fault(kind).is_some()
    }

    fn is_down(&self) -> bool {
        self.is_on(FaultKind::Cut) || self.is_on(FaultKind::BrokerAway)
    }

    async fn wait_until(&self, is_over: impl Fn() -> bool) {
        while !is_over() {
            tokio::time::sleep(POLL_EVERY).await;
        }
    }

    /// Runs before each call: waits while the network is cut, and fails while the broker is unavailable.
    async fn reach(&self) -> PortResult<()> {
        self.wait_until(|| !self.is_on(FaultKind::Cut)).await;
        if self.is_on(FaultKind::BrokerAway) {
            return Err(PortError::retryable(
                "the broker is away",
                "the fault 'broker-away' is switched on",
            ));
        }
        Ok(())
    }
}

impl FaultyBus {
    pub fn new(inner: Arc<dyn Bus>, switches: Arc<FaultSwitches>) -> Self {
        Self {
            inner,
            link: BrokerLink { switches },
        }
    }

    /// Nothing retries a publish that a non-durable bus refused, so the batch is accepted and sent when the broker
    /// is back. Until then it is safe in the outbox.
    fn publish_later(&self, batch: Vec<OutgoingEnvelope>) {
        let inner = self.inner.clone();
        let link = self.link.clone();
        tokio::spawn(async move {
            link.wait_until(|| !link.is_down()).await;
            inner.publish(&batch).await
        });
    }
}

#[async_trait]
impl Bus for FaultyBus {
    async fn publish(&self, batch: &[OutgoingEnvelope]) -> Vec<PortResult<()>> {
        if let Err(error) = self.link.reach().await {
            if self.inner.capabilities().is_durable {
                return vec![Err(error); batch.len()];
            }
            self.publish_later(batch.to_vec());
            return vec![Ok(()); batch.len()];
        }

        let results = self.inner.publish(batch).await;
        // The fault `Double` sends some envelopes a second time. The results of the duplicates are ignored.
        let doubled: Vec<_> = batch
            .iter()
            .filter(|_| {
                self.link
                    .switches
                    .hit_next_message(FaultKind::Double)
                    .is_some()
            })
            .cloned()
            .collect();
        if !doubled.is_empty() {
            self.inner.publish(&doubled).await;
        }
        results
    }

    async fn subscribe(&self, options: SubscribeOptions) -> PortResult<Box<dyn Subscription>> {
        let inner = self.inner.subscribe(options).await?;
        Ok(Box::new(FaultySubscription::new(inner, self.link.clone())))
    }

    async fn ping(&self) -> PortResult<()> {
        self.link.reach().await?;
        self.inner.ping().await
    }

    fn faults(&self) -> Option<&FaultSwitches> {
        Some(&self.link.switches)
    }

    // The remaining calls pass straight through, so the inboxes can be inspected during a fault.

    fn capabilities(&self) -> BusCapabilities {
        self.inner.capabilities()
    }

    async fn declare(&self, topology: &Topology) -> PortResult<()> {
        self.inner.declare(topology).await
    }

    async fn add_routes(&self, topology: &Topology) -> PortResult<()> {
        self.inner.add_routes(topology).await
    }

    async fn claim(&self, mark: &str, store: &StoreIdentity) -> PortResult<Ownership> {
        self.inner.claim(mark, store).await
    }

    async fn owner(&self, mark: &str, store: &StoreIdentity) -> PortResult<Ownership> {
        self.inner.owner(mark, store).await
    }

    async fn disown(&self, mark: &str) -> PortResult<()> {
        self.inner.disown(mark).await
    }

    async fn remove(&self, world: &Slug, inboxes: &[String]) -> PortResult<()> {
        self.inner.remove(world, inboxes).await
    }

    async fn tear_down(&self, topology: &Topology) -> PortResult<()> {
        self.inner.tear_down(topology).await
    }

    fn forget(&self, world: &Slug, inboxes: &[String]) {
        self.inner.forget(world, inboxes);
    }

    async fn note(&self, to: &str, correlation: Option<&str>, body: Bytes) -> PortResult<()> {
        self.inner.note(to, correlation, body).await
    }

    async fn inboxes(&self, names: &[String]) -> PortResult<Vec<InboxStatus>> {
        self.inner.inboxes(names).await
    }

    async fn server_report(&self) -> PortResult<ServerReport> {
        self.inner.server_report().await
    }

    async fn dead_letters(&self, world: &Slug, limit: usize) -> PortResult<Vec<DeadLetter>> {
        self.inner.dead_letters(world, limit).await
    }

    async fn replay_dead_letters(&self, world: &Slug, ids: &[String]) -> PortResult<u64> {
        self.inner.replay_dead_letters(world, ids).await
    }

    async fn drop_dead_letters(&self, world: &Slug, ids: &[String]) -> PortResult<u64> {
        self.inner.drop_dead_letters(world, ids).await
    }

    async fn close(&self) {
        self.inner.close().await;
    }
}
