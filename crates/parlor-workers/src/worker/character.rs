//! The character role takes events from inboxes, runs them through the step, sends the results and acknowledges the
//! deliveries. One role may act for one character or for a whole cast.

use crate::relay::RelayHandle;
use crate::step::{
    BatchItem, DeferredStep, PreparedStep, StepBatch, StepResult, StepRunner, unknown_character,
};
use crate::worker::gathering::{BatchGuard, Gathering};
use crate::worker::slow::SlowPath;
use parlor_model::{Envelope, EventId, OutboxRow, Slug};
use parlor_ports::bus::{Bus, Delivery, Settler, SubscribeOptions, Subscription, Verdict};
use parlor_ports::{PortError, PortResult};
use parlor_runtime::retry;
use parlor_telemetry::metric;
use parlor_world::{InboxKind, World};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{Semaphore, mpsc};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use uuid::Uuid;

/// How many deliveries a role works on at the same time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Concurrency {
    /// Maximum number of unsettled deliveries. It should be enough to keep every lane full.
    pub prefetch: u16,
    /// Maximum number of deliveries in one batch, which takes whatever is waiting. Larger batches cost less per message
    /// but make the first one wait longer.
    pub batch_max: usize,
    /// Batches in flight at once: while a full one waits for its commit, another loads.
    pub lanes: usize,
    /// Maximum number of slow lines (a language model's) that are generated concurrently. A world with a slow dialect
    /// may have this many additional unsettled deliveries.
    pub slow_max: u16,
    /// Minimum time between the starts of two batches; deliveries that arrive meanwhile are handled together. Zero
    /// if batches have little overhead.
    pub batch_interval: Duration,
    /// Lines of a conversation that may be said in a row without the bus; 1 sends every line.
    pub chain: u16,
    /// How long a role keeps trying to subscribe while the bus is unavailable.
    pub subscribe_wait: Duration,
}

impl Default for Concurrency {
    fn default() -> Self {
        Self {
            prefetch: 1024,
            batch_max: 128,
            lanes: 8,
            slow_max: 1024,
            batch_interval: Duration::ZERO,
            chain: 1,
            subscribe_wait: Duration::ZERO,
        }
    }
}

/// When a delivery is acknowledged.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum AckMode {
    /// When its step is committed: nothing is lost.
    #[default]
    AfterCommit,
    /// As soon as this host has received it. If the host dies the message is lost, and the store counts it.
    OnReceipt(Uuid),
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Handling {
    pub ack: AckMode,
    /// The minimum time that each message takes; if set, messages are handled one at a time.
    pub effort: Duration,
}

/// Makes roles for the inboxes of a world, as they appear.
#[derive(Clone)]
pub struct RoleFactory {
    pub(crate) runner: Arc<StepRunner>,
    pub(crate) bus: Arc<dyn Bus>,
    pub(crate) relay: RelayHandle,
    /// The limits of each role.
    pub(crate) load: Concurrency,
    pub(crate) handling: Handling,
}

pub struct CharacterRole {
    factory: RoleFactory,
    world: Arc<World>,
    inboxes: Vec<String>,
    /// Name of the consumer.
    pub group: String,
    /// The result of [`CharacterRole::listen`].
    listening: Option<PortResult<Box<dyn Subscription>>>,
}

/// Handles a batch of deliveries, from receipt to acknowledgement.
#[derive(Clone)]
pub struct Lane {
    world: Arc<World>,
    pub runner: Arc<StepRunner>,
    relay: RelayHandle,
    settler: Arc<dyn Settler>,
    handling: Handling,
    /// See [`Concurrency::chain`].
    chain: u16,
}

impl RoleFactory {
    pub fn new(
        runner: Arc<StepRunner>,
        bus: Arc<dyn Bus>,
        relay: RelayHandle,
        load: Concurrency,
    ) -> Self {
        Self {
            runner,
            bus,
            relay,
            load,
            handling: Handling::default(),
        }
    }

    /// Creates a role for `inboxes`. It always joins the consumer group of the whole cast, even if it consumes only
    /// some of the inboxes, because on Kafka a group with another name would receive all messages again.
    pub fn role(&self, world: Arc<World>, inboxes: Vec<String>) -> CharacterRole {
        let mut factory = self.clone();
        if !self.handling.effort.is_zero() {
            // One message at a time.
            let load = &mut factory.load;
            load.prefetch = 1;
            load.batch_max = 1;
            load.lanes = 1;
        }
        CharacterRole {
            factory,
            group: world.topology_of_all(&[]).cast_group,
            world,
            inboxes,
            listening: None,
        }
    }
}

impl CharacterRole {
    /// Subscribes early, once, for callers that can't wait for [`CharacterRole::run`] to do it. Any error is
    /// returned by `run`.
    pub async fn listen(&mut self) {
        self.listening = Some(self.subscribe().await);
    }

    async fn subscribe(&mut self) -> PortResult<Box<dyn Subscription>> {
        let options = SubscribeOptions {
            group: self.group.clone(),
            // Moved, not cloned: there may be a million of them, and they aren't needed again.
            inboxes: std::mem::take(&mut self.inboxes),
            prefetch: self.factory.load.prefetch.saturating_add(self.slow_max()),
        };
        retry::subscribe(
            &*self.factory.bus,
            options,
            self.factory.load.subscribe_wait,
        )
        .await
    }

    /// How many extra deliveries to prefetch for slow lines.
    fn slow_max(&self) -> u16 {
        let RoleFactory { runner, load, .. } = &self.factory;
        let is_slow = runner.is_slow(&self.world.name);
        if is_slow { load.slow_max } else { 0 }
    }

    /// Runs until cancelled, finishing the batches in flight first. Slow lines get a grace period; any not spoken by
    /// then are abandoned and redelivered.
    ///
    /// # Errors
    /// Fails if the bus permanently refuses the subscription.
    pub async fn run(mut self, cancel: CancellationToken) -> Result<(), PortError> {
        let mut subscription = match self.listening.take() {
            Some(listening) => listening?,
            None => match cancel.run_until_cancelled(self.subscribe()).await {
                Some(subscribed) => subscribed?,
                None => return Ok(()),
            },
        };
        let load = self.factory.load;
        let lane = Lane {
            world: self.world,
            runner: self.factory.runner,
            relay: self.factory.relay,
            settler: subscription.settler(),
            handling: self.factory.handling,
            chain: load.chain,
        };

        let batch_max = load.batch_max.max(1);
        // Every world gets a slow path, even without a slow dialect, because a model may be connected later.
        let (slow_path, spoken) =
            SlowPath::new(lane.runner.clone(), load.slow_max.into(), batch_max);
        let weak_slow_path = slow_path.downgrade();
        // The writer commits the lines that the slow path has spoken. A step that is deferred again goes back to the
        // slow path, if that still exists.
        let writer = tokio::spawn(lane.clone().write_spoken(
            spoken,
            batch_max,
            move |delivery, deferred| {
                if let Some(slow) = weak_slow_path.upgrade() {
                    slow.start(delivery, deferred);
                }
            },
        ));
        let _abandon_on_drop = slow_path.abandon_on_drop();

        let ended = dispatch_batches(&mut *subscription, load, lane, &slow_path, &cancel).await;
        slow_path.end().await;
        if let Err(error) = writer.await {
            tracing::error!(%error, "the writer of slow lines failed; they will be redelivered");
        }
        ended
    }
}

/// Takes batches of deliveries from the subscription and handles each in a task, at most `load.lanes` at once. When
/// cancelled, or when the subscription fails, it waits for those in flight.
async fn dispatch_batches(
    subscription: &mut dyn Subscription,
    load: Concurrency,
    lane: Lane,
    slow: &SlowPath,
    cancel: &CancellationToken,
) -> Result<(), PortError> {
    let free_lanes = Arc::new(Semaphore::new(load.lanes.max(1)));
    let tasks = TaskTracker::new();
    let mut next_batch_at = Instant::now();
    let mut gathering = Gathering::default();

    let ended = loop {
        // A batch is fetched only once a lane is free for it.
        let permit = tokio::select! {
            () = cancel.cancelled() => break Ok(()),
            permit = free_lanes.clone().acquire_owned() => permit.expect("never closed"),
        };
        let deliveries = tokio::select! {
            () = cancel.cancelled() => break Ok(()),
            deliveries = async {
                if !load.batch_interval.is_zero() {
                    tokio::time::sleep_until(next_batch_at).await;
                }
                gathering.wait().await;
                subscription.next(load.batch_max.max(1)).await
            } => deliveries,
        };
        next_batch_at = Instant::now() + load.batch_interval;

        match deliveries {
            Ok(deliveries) => {
                let guard = gathering.begin_batch(deliveries.len(), load.batch_max);
                let lane = lane.clone();
                let slow = slow.clone();
                tasks.spawn(async move {
                    lane.handle(deliveries, &slow, guard).await;
                    drop(permit);
                });
            }
            Err(_) if cancel.is_cancelled() => break Ok(()),
            Err(error) => break Err(error),
        }
    };

    tasks.close();
    tasks.wait().await;
    ended
}

impl Lane {
    pub fn new(
        world: Arc<World>,
        runner: Arc<StepRunner>,
        relay: RelayHandle,
        settler: Arc<dyn Settler>,
    ) -> Self {
        Self {
            world,
            runner,
            relay,
            settler,
            handling: Handling::default(),
            chain: 1,
        }
    }

    pub fn count_received(&self, deliveries: &[Delivery]) {
        metrics::counter!(metric::DELIVERIES).increment(deliveries.len() as u64);
        let inboxes = deliveries.iter().map(|delivery| delivery.inbox.as_str());
        self.runner.traffic.delivered(inboxes);
    }

    /// Takes a batch of deliveries through the whole step. Slow lines are handed to the slow path after the commit.
    async fn handle(&self, deliveries: Vec<Delivery>, slow: &SlowPath, mut guard: BatchGuard) {
        let (events, unsettled) = self.consume(deliveries).await;
        let mut batch = StepBatch::load(&self.runner, &events, self.chain).await;
        while let Some(decided) = batch.decide().await {
            let spoken = batch.speak(decided).await;
            batch.settle(spoken).await;
        }
        let (rows, verdicts) = unsettled.finish(batch.commit().await, slow);
        guard.committed();

        self.relay.send(rows).await;
        self.acknowledge(verdicts).await;
    }

    /// Extracts the events from deliveries, and rejects deliveries that are not valid events for their inbox. One whose
    /// recipient has left is acknowledged instead. Returns the events, and all the deliveries, which are yet to be
    /// settled.
    async fn consume(
        &self,
        deliveries: Vec<Delivery>,
    ) -> (Vec<Arc<Envelope>>, UnsettledDeliveries) {
        self.count_received(&deliveries);
        let world = self.current_world(&deliveries).await;

        let mut verdicts = Vec::with_capacity(deliveries.len());
        let mut events = Vec::with_capacity(deliveries.len());
        let mut accepted = Vec::with_capacity(deliveries.len());
        let mut unheard = Vec::new();
        for delivery in deliveries {
            match event_of(&world, &delivery) {
                Ok(event) => {
                    events.push(event);
                    accepted.push(delivery);
                }
                Err(_) if self.recipient_has_left(&world, &delivery) => {
                    unheard.extend(delivery.content.as_ref().ok().cloned());
                    verdicts.push((delivery, Verdict::Ack));
                }
                Err(reason) => verdicts.push((delivery, Verdict::DeadLetter(reason))),
            }
        }

        if !unheard.is_empty() {
            self.runner.end_unheard(&unheard).await;
            self.runner
                .mark_sent(unheard.iter().map(|envelope| envelope.id));
        }
        if let AckMode::OnReceipt(host) = self.handling.ack {
            self.ack_on_receipt(host, &accepted).await;
        }
        // A world can give its bots an effort, which is a pause that simulates work.
        if !self.handling.effort.is_zero() && !events.is_empty() {
            tokio::time::sleep(self.handling.effort).await;
        }
        (events, UnsettledDeliveries { accepted, verdicts })
    }

    /// Whether the event is for a character that was free to leave and has left, or that the world's file has lost.
    fn recipient_has_left(&self, world: &World, delivery: &Delivery) -> bool {
        envelope_of(&world.name, delivery).is_ok_and(|envelope| {
            let was_bot =
                envelope.arriving_move().is_none() && world.may_have_left(&envelope.recipient);
            was_bot || self.runner.has_departed(envelope)
        })
    }

    /// Writes spoken steps, batching whatever is waiting. Steps that need to be spoken again go to `speak_again`; any
    /// that it drops stay unsettled and are redelivered.
    pub async fn write_spoken(
        self,
        mut spoken: mpsc::Receiver<(Delivery, PreparedStep)>,
        batch_max: usize,
        speak_again: impl Fn(Delivery, Box<DeferredStep>),
    ) {
        let mut batch = Vec::with_capacity(batch_max);
        while spoken.recv_many(&mut batch, batch_max).await > 0 {
            let (deliveries, prepared): (Vec<_>, Vec<_>) = batch.drain(..).unzip();
            let mut steps = Vec::with_capacity(deliveries.len());
            let written = self.runner.write_spoken(prepared).await;
            for (delivery, item) in deliveries.into_iter().zip(written) {
                match item {
                    BatchItem::Over(step) => steps.push((delivery, step)),
                    BatchItem::Slow(deferred) => speak_again(delivery, deferred),
                }
            }
            self.end(steps, Vec::new()).await;
        }
    }

    /// Sends the steps' outbox rows, and settles their deliveries together with `verdicts`.
    async fn end(
        &self,
        steps: impl IntoIterator<Item = (Delivery, StepResult)>,
        verdicts: Vec<(Delivery, Verdict)>,
    ) {
        let (rows, verdicts) = rows_and_verdicts(steps, verdicts);
        self.relay.send(rows).await;
        self.acknowledge(verdicts).await;
    }

    /// Acknowledges these deliveries early: from now on they exist only in this process.
    async fn ack_on_receipt(&self, host: Uuid, deliveries: &[Delivery]) {
        let ids = event_ids(deliveries);
        if ids.is_empty() {
            return;
        }

        let store = self.runner.store();
        if let Err(error) = store.record_in_flight(&self.world.name, host, &ids).await {
            // Without the record, a loss could not be counted, so the deliveries are not acknowledged early.
            tracing::warn!(%error, "the bus keeps these messages until they are done");
            return;
        }

        self.runner.mark_sent(ids);
        let acks = deliveries
            .iter()
            .map(|delivery| (delivery.clone(), Verdict::Ack));
        if let Err(error) = self.settler.settle(acks.collect()).await {
            tracing::warn!(%error, "some deliveries could not be settled and will be redelivered");
        }
    }

    /// The current world, refreshed if a delivery is for a character that it doesn't know yet.
    async fn current_world(&self, deliveries: &[Delivery]) -> Arc<World> {
        let worlds = self.runner.worlds();
        let world = worlds
            .get(&self.world.name)
            .unwrap_or_else(|| self.world.clone());
        let has_unknown_recipient = deliveries
            .iter()
            .filter_map(|delivery| delivery.content.as_ref().ok())
            .any(|envelope| {
                envelope.world == world.name
                    && envelope.arriving_move().is_none()
                    && world.character(&envelope.recipient).is_none()
            });
        if !has_unknown_recipient {
            return world;
        }

        self.runner.refresh_cast_until_known(&world.name).await;
        self.runner.worlds().get(&self.world.name).unwrap_or(world)
    }

    /// Reports the verdict on each delivery to the bus.
    pub async fn acknowledge(&self, verdicts: Vec<(Delivery, Verdict)>) {
        let inboxes = verdicts.iter().map(|(delivery, _)| delivery.inbox.as_str());
        self.runner.traffic.settled(inboxes);
        for (delivery, verdict) in &verdicts {
            if let Verdict::DeadLetter(reason) = verdict {
                report_dead_letter(delivery, reason);
            }
        }

        let in_flight = match self.handling.ack {
            AckMode::OnReceipt(_) => event_ids(verdicts.iter().map(|(delivery, _)| delivery)),
            AckMode::AfterCommit => Vec::new(),
        };
        if let Err(error) = self.settler.settle(verdicts).await {
            tracing::warn!(%error, "some deliveries could not be settled and will be redelivered");
        }
        if !in_flight.is_empty()
            && let Err(error) = self.runner.store().clear_in_flight(&in_flight).await
        {
            tracing::warn!(%error, "messages that are done will count as lost");
        }
    }
}

/// The deliveries of a batch whose events are going through the step.
struct UnsettledDeliveries {
    /// One for each event.
    accepted: Vec<Delivery>,
    /// The deliveries that were rejected before the step, with their verdicts.
    verdicts: Vec<(Delivery, Verdict)>,
}

impl UnsettledDeliveries {
    /// Returns the rows to send and the verdicts to report. Slow steps are handed to `slow`, with their deliveries.
    fn finish(
        self,
        results: Vec<BatchItem>,
        slow: &SlowPath,
    ) -> (Vec<OutboxRow>, Vec<(Delivery, Verdict)>) {
        let mut steps = Vec::with_capacity(results.len());
        for (delivery, result) in self.accepted.into_iter().zip(results) {
            match result {
                BatchItem::Over(step) => steps.push((delivery, step)),
                BatchItem::Slow(deferred) => slow.start(delivery, deferred),
            }
        }
        rows_and_verdicts(steps, self.verdicts)
    }
}

/// Returns the rows that `steps` send, and `verdicts` extended by the verdicts on their deliveries.
fn rows_and_verdicts(
    steps: impl IntoIterator<Item = (Delivery, StepResult)>,
    mut verdicts: Vec<(Delivery, Verdict)>,
) -> (Vec<OutboxRow>, Vec<(Delivery, Verdict)>) {
    let mut rows = Vec::new();
    for (delivery, step) in steps {
        let verdict = match step {
            StepResult::Done(sends) => {
                rows.extend(sends);
                Verdict::Ack
            }
            StepResult::Nothing | StepResult::Parked | StepResult::Waits(_) => Verdict::Ack,
            StepResult::Refused(reason) => Verdict::DeadLetter(reason),
        };
        verdicts.push((delivery, verdict));
    }
    (rows, verdicts)
}

fn report_dead_letter(delivery: &Delivery, reason: &str) {
    metrics::counter!(metric::DEAD_LETTERS).increment(1);
    let envelope = delivery.content.as_ref().ok();
    let trace_id = envelope.map(|envelope| envelope.trace_id().simple().to_string());
    let conversation = envelope.map(|envelope| envelope.conversation.to_string());
    tracing::warn!(inbox = %delivery.inbox, conversation, trace_id, %reason,
        "put aside as a dead letter");
}

fn event_ids<'a>(deliveries: impl IntoIterator<Item = &'a Delivery>) -> Vec<EventId> {
    deliveries
        .into_iter()
        .filter_map(|delivery| Some(delivery.content.as_ref().ok()?.id))
        .collect()
}

/// The envelope in a delivery, or the reason it is not an event of this world.
pub fn envelope_of<'a>(world: &Slug, delivery: &'a Delivery) -> Result<&'a Arc<Envelope>, String> {
    match &delivery.content {
        Ok(envelope) if envelope.world == *world => Ok(envelope),
        Ok(envelope) => Err(format!(
            "it belongs to the world '{}', not '{world}'",
            envelope.world
        )),
        Err(foreign) => Err(foreign.reason.clone()),
    }
}

/// The event in a delivery, or the reason it is invalid for this inbox.
fn event_of(world: &World, delivery: &Delivery) -> Result<Arc<Envelope>, String> {
    let envelope = envelope_of(&world.name, delivery)?;
    let wrong_inbox = |inbox: String| {
        let who = &envelope.recipient;
        let found = &delivery.inbox;
        format!("it is for '{who}', whose inbox is '{inbox}', not '{found}'")
    };

    if envelope.arriving_move().is_some() {
        let who = &envelope.recipient;
        let place = world
            .place(who)
            .ok_or_else(|| format!("there is no place '{who}' in '{}'", world.name))?;
        let inbox = world.inbox_of_place(place);
        if inbox != delivery.inbox {
            return Err(wrong_inbox(inbox));
        }
    } else {
        let recipient = world
            .character(&envelope.recipient)
            .ok_or_else(|| unknown_character(envelope))?;
        // Only the store can confirm an inbox that depends on the conversation.
        let can_check_inbox =
            world.routing.inbox != InboxKind::Conversation || recipient.has_dedicated_inbox();
        if can_check_inbox && !world.is_inbox_of(recipient, &delivery.inbox) {
            return Err(wrong_inbox(world.inbox_of(recipient)));
        }
    }
    Ok(envelope.clone())
}
