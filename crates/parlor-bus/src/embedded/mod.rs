//! The in-process bus: queues in memory.
//!
//! Nothing in it survives a restart. Durability comes from the outbox: an envelope's row stays in the store until
//! its delivery is settled. Dead letters are kept in the store too.

mod queues;

use crate::texts::listed_body;
use async_trait::async_trait;
use bytes::Bytes;
use parking_lot::Mutex;
use parlor_model::steps::topology::Topology;
use parlor_model::{Clock, OutboxRow, Slug};
use parlor_ports::bus::{
    Bus, BusCapabilities, DeadLetter, Delivery, InboxStatus, OutgoingEnvelope, Settler,
    SubscribeOptions, Subscription, Verdict, dead_letter_id,
};
use parlor_ports::store::OutboxStore;
use parlor_ports::{PortError, PortResult};
use queues::Queues;
use std::sync::Arc;
use tokio::sync::Notify;

/// Fast, lightweight queues for running everything in one process.
///
/// Idle inboxes add no per-message cost: a subscription only visits inboxes that have messages, so it can listen to
/// hundreds of thousands.
pub struct EmbeddedBus {
    core: Arc<EmbeddedState>,
}

/// Shared by the bus and its subscriptions, whose deliveries it settles.
struct EmbeddedState {
    queues: Mutex<Queues>,
    store: Arc<dyn OutboxStore>,
    clock: Arc<dyn Clock>,
}

impl EmbeddedBus {
    /// Creates an empty bus that keeps its dead letters in `store`.
    pub fn new(store: Arc<dyn OutboxStore>, clock: Arc<dyn Clock>) -> Self {
        let core = Arc::new(EmbeddedState {
            queues: Mutex::default(),
            store,
            clock,
        });
        Self { core }
    }
}

#[async_trait]
impl Bus for EmbeddedBus {
    fn capabilities(&self) -> BusCapabilities {
        BusCapabilities {
            name: "embedded",
            is_durable: false,
            is_shared: false,
            has_transient_inboxes: true,
        }
    }

    async fn declare(&self, topology: &Topology) -> PortResult<()> {
        self.core.queues.lock().declare(topology)
    }

    async fn remove(&self, world: &Slug, inboxes: &[String]) -> PortResult<()> {
        let dropped = self.core.queues.lock().remove(world, inboxes);
        // Otherwise their outbox rows would be resent after a restart.
        self.core.store.clear_outbox(&dropped).await
    }

    fn forget(&self, _world: &Slug, _inboxes: &[String]) {
        // Nothing to forget: there is only one process, and it never reconnects.
    }

    async fn publish(&self, batch: &[OutgoingEnvelope]) -> Vec<PortResult<()>> {
        let mut queues = self.core.queues.lock();
        batch
            .iter()
            .map(|outgoing| queues.push(&outgoing.inbox, Arc::clone(&outgoing.envelope)))
            .collect()
    }

    async fn note(&self, to: &str, _correlation: Option<&str>, _body: Bytes) -> PortResult<()> {
        let remedy =
            "the embedded bus takes no requests from other programs: use HTTP or a WebSocket";
        Err(PortError::terminal(&format!("no reply to '{to}'"), remedy))
    }

    async fn subscribe(&self, options: SubscribeOptions) -> PortResult<Box<dyn Subscription>> {
        let wake = Arc::new(Notify::new());
        let mut queues = self.core.queues.lock();
        let consumer = queues.attach(&options.inboxes, options.prefetch, Arc::clone(&wake))?;
        Ok(Box::new(EmbeddedSubscription {
            consumer,
            wake,
            core: Arc::clone(&self.core),
        }))
    }

    async fn inboxes(&self, names: &[String]) -> PortResult<Vec<InboxStatus>> {
        let queues = self.core.queues.lock();
        Ok(names.iter().map(|name| queues.status(name)).collect())
    }

    async fn ping(&self) -> PortResult<()> {
        self.core.queues.lock().check_open()
    }

    async fn dead_letters(&self, world: &Slug, limit: usize) -> PortResult<Vec<DeadLetter>> {
        let limit = u32::try_from(limit).unwrap_or(u32::MAX);
        self.core.store.dead_letters(world, limit).await
    }

    async fn replay_dead_letters(&self, world: &Slug, ids: &[String]) -> PortResult<u64> {
        let store = &self.core.store;
        let now = self.core.clock.now();
        let should_replay = true;
        store
            .take_dead_letters(world, ids, should_replay, now)
            .await
    }

    async fn drop_dead_letters(&self, world: &Slug, ids: &[String]) -> PortResult<u64> {
        let store = &self.core.store;
        let now = self.core.clock.now();
        let should_replay = false;
        store
            .take_dead_letters(world, ids, should_replay, now)
            .await
    }

    async fn close(&self) {
        self.core.queues.lock().close();
    }
}

struct EmbeddedSubscription {
    consumer: u64,
    wake: Arc<Notify>,
    core: Arc<EmbeddedState>,
}

#[async_trait]
impl Subscription for EmbeddedSubscription {
    async fn next(&mut self, max: usize) -> PortResult<Vec<Delivery>> {
        loop {
            {
                let mut queues = self.core.queues.lock();
                queues.check_open()?;
                let deliveries = queues.take(self.consumer, max.max(1));
                if !deliveries.is_empty() {
                    return Ok(deliveries);
                }
            }
            // `Notify` remembers a wake-up between the check above and this wait, so none is lost.
            self.wake.notified().await;
        }
    }

    fn settler(&self) -> Arc<dyn Settler> {
        Arc::clone(&self.core) as Arc<dyn Settler>
    }
}

impl Drop for EmbeddedSubscription {
    fn drop(&mut self) {
        self.core.queues.lock().detach(self.consumer);
    }
}

#[async_trait]
impl Settler for EmbeddedState {
    async fn settle(&self, verdicts: Vec<(Delivery, Verdict)>) -> PortResult<()> {
        let mut dead = Vec::new();
        {
            let mut queues = self.queues.lock();
            for (delivery, verdict) in verdicts {
                match verdict {
                    Verdict::Ack => queues.acknowledge(delivery.token),
                    Verdict::Release => queues.release(delivery.token),
                    Verdict::DeadLetter(reason) => {
                        if let Some(world) = queues.world_of(delivery.token) {
                            dead.push((world, delivery, reason));
                        }
                    }
                }
            }
        }

        let mut outcome = Ok(());
        for (world, delivery, reason) in dead {
            let token = delivery.token;
            let stored = self.store_dead_letter(world, delivery, reason).await;
            // A letter that could not be stored is delivered again.
            match stored {
                Ok(()) => self.queues.lock().acknowledge(token),
                Err(_) => self.queues.lock().release(token),
            }
            outcome = outcome.and(stored);
        }
        outcome
    }
}

impl EmbeddedState {
    /// Stores a rejected delivery as a dead letter, with the outbox row by which it can be replayed.
    async fn store_dead_letter(
        &self,
        world: Slug,
        delivery: Delivery,
        reason: String,
    ) -> PortResult<()> {
        let Ok(envelope) = &delivery.content else {
            // Only envelopes can be published here.
            return Ok(());
        };

        let mut headers: Vec<_> = envelope
            .attributes()
            .into_iter()
            .map(|(name, value)| (name.to_owned(), value))
            .collect();
        headers.push(("traceparent".to_owned(), envelope.traceparent.to_string()));

        let now = self.clock.now();
        let letter = DeadLetter {
            id: dead_letter_id(&delivery.content).to_string(),
            world,
            inbox: delivery.inbox.clone(),
            reason,
            at: now,
            headers,
            body: listed_body(&envelope.data()),
        };
        let envelope = Arc::clone(envelope);
        let row = OutboxRow {
            inbox: delivery.inbox,
            envelope,
            due_at: now,
            is_parked: true,
        };
        self.store.save_dead_letter(letter, Some(row)).await
    }
}
