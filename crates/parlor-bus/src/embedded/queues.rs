//! The queues of the embedded bus: plain data behind one lock. Nothing here blocks or awaits.

use crate::texts::{closed, undeclared};
use foldhash::{HashMap, HashMapExt, HashSet};
use parlor_model::steps::topology::Topology;
use parlor_model::{Envelope, EventId, Slug};
use parlor_ports::bus::{Delivery, DeliveryToken, InboxStatus};
use parlor_ports::{PortError, PortResult};
use std::collections::VecDeque;
use std::sync::Arc;
use tokio::sync::Notify;

/// Maximum number of envelopes queued across all inboxes. Reaching it means that nobody is consuming; the excess
/// stays in the outbox.
const WAITING_MAX: usize = 1_000_000;
/// An inbox with a larger capacity than this frees its buffer when it becomes empty.
const IDLE_CAPACITY_MAX: usize = 64;

/// An envelope in an inbox. `seq` is its position in publish order.
#[derive(Debug, Clone)]
pub(super) struct QueuedEnvelope {
    seq: u64,
    is_redelivered: bool,
    envelope: Arc<Envelope>,
}

#[derive(Debug)]
struct InboxQueue {
    name: Arc<str>,
    world: Slug,
    waiting: VecDeque<QueuedEnvelope>,
    consumers: Vec<InboxConsumer>,
    /// The number of unsettled deliveries.
    unsettled: usize,
    /// The inbox was removed. Its slot is freed once all its deliveries are settled.
    is_removed: bool,
}

#[derive(Debug)]
struct InboxConsumer {
    consumer: u64,
    /// The inbox is in the consumer's ready list.
    is_listed: bool,
}

/// The state of one subscription.
#[derive(Debug)]
struct Consumer {
    inboxes: Vec<usize>,
    prefetch: usize,
    /// Inboxes that may have messages, each listed at most once.
    ready: VecDeque<usize>,
    /// Unsettled deliveries by tag, each with the slot of its inbox.
    unsettled: HashMap<u64, (usize, QueuedEnvelope)>,
    wake: Arc<Notify>,
}

/// All inboxes and consumers.
#[derive(Debug, Default)]
pub(super) struct Queues {
    /// The slot in `inboxes` of each inbox, by name.
    slots_by_name: HashMap<Arc<str>, usize>,
    inboxes: Vec<InboxQueue>,
    /// Unused slots in `inboxes`.
    free: Vec<usize>,
    consumers: HashMap<u64, Consumer>,
    /// The number of envelopes queued in all inboxes.
    waiting: usize,
    /// Next `seq`, tag or consumer number.
    counter: u64,
    is_closed: bool,
}

impl Queues {
    fn next_number(&mut self) -> u64 {
        self.counter += 1;
        self.counter
    }

    pub(super) fn check_open(&self) -> PortResult<()> {
        if self.is_closed {
            return Err(closed("embedded bus"));
        }
        Ok(())
    }

    fn index_of(&self, inbox: &str) -> PortResult<usize> {
        self.slots_by_name
            .get(inbox)
            .copied()
            .ok_or_else(|| undeclared(inbox))
    }

    /// Creates the missing inboxes. If one belongs to another world, creates nothing.
    pub(super) fn declare(&mut self, topology: &Topology) -> PortResult<()> {
        let ours = &topology.world;
        let foreign_slot = topology
            .inboxes
            .iter()
            .filter_map(|binding| self.slots_by_name.get(binding.inbox.as_str()))
            .find(|slot| self.inboxes[**slot].world != *ours);
        if let Some(slot) = foreign_slot {
            let InboxQueue { name, world, .. } = &self.inboxes[*slot];
            let context = format!("can't declare inbox '{name}' of world '{ours}'");
            let remedy = "give one of them another queue template";
            let why = format!("world '{world}' has an inbox of that name: {remedy}");
            return Err(PortError::terminal(&context, why));
        }

        for binding in &topology.inboxes {
            if self.slots_by_name.contains_key(binding.inbox.as_str()) {
                continue;
            }
            let name: Arc<str> = binding.inbox.as_str().into();
            let inbox = InboxQueue {
                name: Arc::clone(&name),
                world: topology.world.clone(),
                waiting: VecDeque::new(),
                consumers: Vec::new(),
                unsettled: 0,
                is_removed: false,
            };
            let slot = self.store_in_free_slot(inbox);
            self.slots_by_name.insert(name, slot);
        }
        Ok(())
    }

    /// Puts an inbox into the slot of a removed one, or else into a new slot. Returns the slot.
    fn store_in_free_slot(&mut self, inbox: InboxQueue) -> usize {
        if let Some(slot) = self.free.pop() {
            self.inboxes[slot] = inbox;
            return slot;
        }
        self.inboxes.push(inbox);
        self.inboxes.len() - 1
    }

    /// Removes inboxes of a world and returns the ids of the envelopes queued in them.
    pub(super) fn remove(&mut self, world: &Slug, names: &[String]) -> Vec<EventId> {
        let mut dropped = Vec::new();
        let mut removed = Vec::new();
        let mut lost_slots_by_consumer: HashMap<u64, HashSet<usize>> = HashMap::new();
        for name in names {
            let Some(slot) = self.slots_by_name.get(name.as_str()).copied() else {
                continue;
            };
            if self.inboxes[slot].world != *world {
                continue;
            }
            self.slots_by_name.remove(name.as_str());
            let inbox = &mut self.inboxes[slot];
            inbox.is_removed = true;
            removed.push(slot);
            let waiting = std::mem::take(&mut inbox.waiting);
            self.waiting -= waiting.len();
            dropped.extend(waiting.into_iter().map(|waiting| waiting.envelope.id));
            for attached in std::mem::take(&mut inbox.consumers) {
                lost_slots_by_consumer
                    .entry(attached.consumer)
                    .or_default()
                    .insert(slot);
            }
        }

        for (consumer_id, lost_slots) in &lost_slots_by_consumer {
            if let Some(consumer) = self.consumers.get_mut(consumer_id) {
                consumer.inboxes.retain(|inbox| !lost_slots.contains(inbox));
                consumer.ready.retain(|inbox| !lost_slots.contains(inbox));
            }
        }
        for slot in removed {
            self.vacate(slot);
        }
        dropped
    }

    /// Frees a removed inbox's slot once it has no unsettled deliveries.
    fn vacate(&mut self, slot: usize) {
        if self.inboxes[slot].is_removed && self.inboxes[slot].unsettled == 0 {
            self.free.push(slot);
        }
    }

    pub(super) fn push(&mut self, name: &str, envelope: Arc<Envelope>) -> PortResult<()> {
        self.check_open()?;
        let inbox = self.index_of(name)?;
        if self.waiting >= WAITING_MAX {
            let context = format!("can't publish to inbox '{name}'");
            let why = format!("{WAITING_MAX} envelopes are already waiting: is anybody consuming?");
            return Err(PortError::retryable(&context, why));
        }

        let seq = self.next_number();
        self.waiting += 1;
        self.inboxes[inbox].waiting.push_back(QueuedEnvelope {
            seq,
            is_redelivered: false,
            envelope,
        });
        self.announce(inbox);
        Ok(())
    }

    /// Adds the inbox to the ready list of each of its consumers, unless it is already there.
    fn announce(&mut self, inbox: usize) {
        let consumers = self.inboxes[inbox].consumers.iter_mut();
        for attached in consumers.filter(|attached| !attached.is_listed) {
            if let Some(consumer) = self.consumers.get_mut(&attached.consumer) {
                attached.is_listed = true;
                consumer.ready.push_back(inbox);
                consumer.wake.notify_one();
            }
        }
    }

    /// Attaches a consumer and returns its number.
    pub(super) fn attach(
        &mut self,
        names: &[String],
        prefetch: u16,
        wake: Arc<Notify>,
    ) -> PortResult<u64> {
        self.check_open()?;
        let mut inboxes = Vec::with_capacity(names.len());
        for name in names {
            inboxes.push(self.index_of(name)?);
        }
        inboxes.sort_unstable();
        inboxes.dedup();

        let id = self.next_number();
        let consumer = Consumer {
            inboxes: inboxes.clone(),
            prefetch: usize::from(prefetch.max(1)),
            ready: VecDeque::new(),
            unsettled: HashMap::new(),
            wake,
        };
        self.consumers.insert(id, consumer);

        for inbox in inboxes {
            // Nearly every inbox has one consumer, and there may be a million of them.
            self.inboxes[inbox].consumers.reserve_exact(1);
            self.inboxes[inbox].consumers.push(InboxConsumer {
                consumer: id,
                is_listed: false,
            });
            if !self.inboxes[inbox].waiting.is_empty() {
                self.announce(inbox);
            }
        }
        Ok(id)
    }

    /// Removes a consumer and requeues its unsettled deliveries in their original order.
    pub(super) fn detach(&mut self, id: u64) {
        let Some(consumer) = self.consumers.remove(&id) else {
            return;
        };
        for inbox in consumer.inboxes {
            self.inboxes[inbox]
                .consumers
                .retain(|attached| attached.consumer != id);
        }

        let mut unsettled: Vec<_> = consumer.unsettled.into_values().collect();
        unsettled.sort_unstable_by_key(|(_, waiting)| std::cmp::Reverse(waiting.seq));
        for (inbox, waiting) in unsettled {
            self.inboxes[inbox].unsettled -= 1;
            self.put_back(inbox, waiting);
        }
    }

    /// Requeues an envelope at its position in publish order, unless its inbox was removed.
    fn put_back(&mut self, inbox: usize, mut waiting: QueuedEnvelope) {
        if self.inboxes[inbox].is_removed {
            return self.vacate(inbox);
        }
        let queue = &mut self.inboxes[inbox].waiting;
        let position = queue.partition_point(|other| other.seq < waiting.seq);
        waiting.is_redelivered = true;
        queue.insert(position, waiting);
        self.waiting += 1;
        self.announce(inbox);
    }

    /// Takes up to `max` deliveries, within the prefetch limit. Costs O(deliveries returned): each inbox in the
    /// ready list yields one and moves to the back.
    pub(super) fn take(&mut self, id: u64, max: usize) -> Vec<Delivery> {
        let Some(consumer) = self.consumers.get_mut(&id) else {
            return Vec::new();
        };
        let free_slots = consumer
            .prefetch
            .saturating_sub(consumer.unsettled.len())
            .min(max);

        let mut deliveries = Vec::with_capacity(free_slots.min(consumer.ready.len()));
        while deliveries.len() < free_slots {
            let Some(slot) = consumer.ready.pop_front() else {
                break;
            };
            let inbox = &mut self.inboxes[slot];
            let next = inbox.waiting.pop_front();
            let has_more = !inbox.waiting.is_empty();
            if has_more {
                consumer.ready.push_back(slot);
            } else {
                inbox.went_empty(id);
            }

            // Another consumer of the inbox may have emptied it.
            let Some(next) = next else { continue };
            inbox.unsettled += 1;
            self.waiting -= 1;
            self.counter += 1;
            deliveries.push(Delivery {
                token: DeliveryToken {
                    epoch: id,
                    tag: self.counter,
                    lane: 0,
                },
                inbox: inbox.name.as_ref().to_owned(),
                content: Ok(Arc::clone(&next.envelope)),
                is_redelivered: next.is_redelivered,
            });
            consumer.unsettled.insert(self.counter, (slot, next));
        }
        deliveries
    }

    /// The world of an unsettled delivery's inbox.
    pub(super) fn world_of(&self, token: DeliveryToken) -> Option<Slug> {
        let consumer = self.consumers.get(&token.epoch)?;
        let (inbox, _) = consumer.unsettled.get(&token.tag)?;
        Some(self.inboxes[*inbox].world.clone())
    }

    /// Settles a delivery for good. Unknown tokens are ignored.
    pub(super) fn acknowledge(&mut self, token: DeliveryToken) {
        if let Some((inbox, _)) = self.take_unsettled(token) {
            self.vacate(inbox);
        }
    }

    /// Requeues a delivery. Unknown tokens are ignored.
    pub(super) fn release(&mut self, token: DeliveryToken) {
        if let Some((inbox, envelope)) = self.take_unsettled(token) {
            self.put_back(inbox, envelope);
        }
    }

    /// Removes a delivery from the unsettled ones, and returns the slot of its inbox and its envelope.
    fn take_unsettled(&mut self, token: DeliveryToken) -> Option<(usize, QueuedEnvelope)> {
        let consumer = self.consumers.get_mut(&token.epoch)?;
        let was_at_prefetch_limit = consumer.unsettled.len() >= consumer.prefetch;
        let (inbox, envelope) = consumer.unsettled.remove(&token.tag)?;
        if was_at_prefetch_limit && !consumer.ready.is_empty() {
            consumer.wake.notify_one();
        }

        self.inboxes[inbox].unsettled -= 1;
        Some((inbox, envelope))
    }

    pub(super) fn status(&self, name: &str) -> InboxStatus {
        let inbox = self
            .slots_by_name
            .get(name)
            .map(|slot| &self.inboxes[*slot]);
        InboxStatus {
            name: name.to_owned(),
            exists: inbox.is_some(),
            ready: inbox.map_or(0, |inbox| inbox.waiting.len() as u64),
            consumers: inbox.map_or(0, |inbox| inbox.consumers.len() as u64),
        }
    }

    /// Stops accepting envelopes and wakes all consumers.
    pub(super) fn close(&mut self) {
        self.is_closed = true;
        for consumer in self.consumers.values() {
            consumer.wake.notify_one();
        }
    }
}

impl InboxQueue {
    /// Notes that the inbox has left this consumer's ready list, and frees a large buffer.
    fn went_empty(&mut self, consumer: u64) {
        if let Some(attached) = self
            .consumers
            .iter_mut()
            .find(|attached| attached.consumer == consumer)
        {
            attached.is_listed = false;
        }
        if self.waiting.capacity() > IDLE_CAPACITY_MAX {
            self.waiting = VecDeque::new();
        }
    }
}
