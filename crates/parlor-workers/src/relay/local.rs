//! In-process inboxes for chats, used in a world that names no chat inboxes on the bus. An event is handled by the
//! process that wrote its outbox row, or whose sweep found that row. The row stays in the outbox until the event has
//! been handled, so nothing is lost if the process is killed.

use crate::step::StepRunner;
use async_trait::async_trait;
use parking_lot::Mutex;
use parlor_model::{Envelope, EventBody, EventId, OutboxRow, Slug};
use parlor_ports::PortResult;
use parlor_ports::bus::{Delivery, DeliveryToken, Settler, Subscription, Verdict};
use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use tokio::sync::Notify;

/// Maximum number of unsettled events in one inbox; further events wait in the outbox.
const HELD_MAX: usize = 100_000;
/// What logs and traces call these inboxes.
const INBOX: &str = "in-process";
/// Local deliveries are identified by the id of their event, so they need no token.
const NO_TOKEN: DeliveryToken = DeliveryToken {
    epoch: 0,
    tag: 0,
    lane: 0,
};

/// The two inboxes that the chats of a world need.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum ChatInbox {
    /// People's lines, and tasks for characters.
    Lines,
    Answers,
}

pub struct LocalInboxes {
    runner: Arc<StepRunner>,
    inboxes: Mutex<HashMap<(Slug, ChatInbox), Arc<LocalInbox>>>,
}

struct LocalInbox {
    runner: Arc<StepRunner>,
    events: Mutex<HeldEvents>,
    arrival: Notify,
}

#[derive(Default)]
struct HeldEvents {
    /// All unsettled events, by id, so that an event is not queued twice when a sweep finds its row again.
    unsettled: HashMap<EventId, Arc<Envelope>>,
    /// The events that have not been delivered yet, oldest first.
    ready: VecDeque<Arc<Envelope>>,
}

impl LocalInboxes {
    pub(super) fn new(runner: Arc<StepRunner>) -> Self {
        Self {
            runner,
            inboxes: Mutex::default(),
        }
    }

    /// True for an event that does not take the bus, whatever inbox its row names.
    pub(super) fn is_local(&self, envelope: &Envelope) -> bool {
        envelope.body.session_event().is_some()
            && self
                .runner
                .worlds()
                .get(&envelope.world)
                .is_some_and(|world| !world.has_chat_inboxes())
    }

    /// Takes the rows that belong here, and returns those for the bus.
    pub fn take_own(&self, mut rows: Vec<OutboxRow>) -> Vec<OutboxRow> {
        for row in rows.extract_if(.., |row| self.is_local(&row.envelope)) {
            let kind = match row.envelope.original_event().body {
                EventBody::Answered(_) => ChatInbox::Answers,
                _ => ChatInbox::Lines,
            };
            self.inbox(&row.envelope.world, kind).add(row.envelope);
        }
        rows
    }

    /// An inbox has one consumer at a time.
    pub fn subscribe(&self, world: &Slug, kind: ChatInbox) -> Box<dyn Subscription> {
        Box::new(LocalSubscription(self.inbox(world, kind)))
    }

    fn inbox(&self, world: &Slug, kind: ChatInbox) -> Arc<LocalInbox> {
        let mut inboxes = self.inboxes.lock();
        let inbox = inboxes.entry((world.clone(), kind)).or_insert_with(|| {
            Arc::new(LocalInbox {
                runner: self.runner.clone(),
                events: Mutex::default(),
                arrival: Notify::new(),
            })
        });
        inbox.clone()
    }
}

impl LocalInbox {
    fn add(&self, envelope: Arc<Envelope>) {
        let mut events = self.events.lock();
        if events.unsettled.len() >= HELD_MAX {
            tracing::warn!(event = %envelope.id, "too many lines wait for an answer; this one waits in the outbox");
            return;
        }
        let is_new = events
            .unsettled
            .insert(envelope.id, envelope.clone())
            .is_none();
        if is_new {
            events.ready.push_back(envelope);
            self.arrival.notify_one();
        }
    }

    fn hand_out(&self, max: usize) -> Vec<Delivery> {
        let ready = &mut self.events.lock().ready;
        let count = max.min(ready.len());
        ready
            .drain(..count)
            .map(|envelope| Delivery {
                token: NO_TOKEN,
                inbox: INBOX.to_owned(),
                content: Ok(envelope),
                is_redelivered: false,
            })
            .collect()
    }
}

#[async_trait]
impl Settler for LocalInbox {
    async fn settle(&self, verdicts: Vec<(Delivery, Verdict)>) -> PortResult<()> {
        for (delivery, verdict) in verdicts {
            let Ok(envelope) = delivery.content else {
                continue;
            };
            self.events.lock().unsettled.remove(&envelope.id);
            match verdict {
                Verdict::Release => self.add(envelope),
                // The commit that handled the event has already deleted its row.
                Verdict::Ack if self.runner.outbox_is_the_durability() => {}
                // A dead letter needs no copy: the line is in its chat, where an answer can be asked for again.
                Verdict::Ack | Verdict::DeadLetter(_) => self.runner.mark_sent([envelope.id]),
            }
        }
        Ok(())
    }
}

struct LocalSubscription(Arc<LocalInbox>);

#[async_trait]
impl Subscription for LocalSubscription {
    async fn next(&mut self, max: usize) -> PortResult<Vec<Delivery>> {
        loop {
            let deliveries = self.0.hand_out(max.max(1));
            if !deliveries.is_empty() {
                return Ok(deliveries);
            }
            self.0.arrival.notified().await;
        }
    }

    fn settler(&self) -> Arc<dyn Settler> {
        self.0.clone()
    }
}

impl Drop for LocalSubscription {
    /// Requeues the unsettled events, because a closed world may be opened again.
    fn drop(&mut self) {
        let mut events = self.0.events.lock();
        let mut unsettled: Vec<_> = events.unsettled.values().cloned().collect();
        unsettled.sort_by_key(|envelope| envelope.time);
        events.ready = unsettled.into();
    }
}
