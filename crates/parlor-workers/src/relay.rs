//! Moves rows from the outbox to the bus.
//!
//! The committing process hands its rows to its [`RelayHandle`], which sends those that are due and holds the rest
//! until they are. This path never reads the table. The [`Relay`] service does: it finds rows that were put back (a
//! paused world) and rows whose process is gone. Events of chats in a world that has no inboxes for them stay in the
//! process (`local`).

mod local;

pub use local::{ChatInbox, LocalInboxes};

use crate::step::StepRunner;
use crate::step::spans::with_messaging_attributes;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::{Envelope, EventId, OutboxRow, Slug};
use parlor_ports::bus::{Bus, OutgoingEnvelope};
use parlor_ports::store::AbandonedFilter;
use parlor_ports::trace::{self, Span, SpanKind, Tracer};
use parlor_ports::{PortError, PortResult};
use parlor_telemetry::{exemplar, metric};
use parlor_world::{InboxKind, Origin, World};
use std::cmp::Reverse;
use std::collections::{BinaryHeap, HashMap};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;

/// Maximum number of rows held in memory until they are due; beyond that, committing blocks. A conversation has one
/// row in flight, so this is how many paced conversations one process can carry.
const WAITING_MAX: usize = 1_000_000;
/// Rows sent in one go.
const BATCH_MAX: usize = 512;
/// Maximum number of batches queued for the relay; further senders of delayed rows block.
const BATCHES_MAX: usize = 64;
/// How long a process may hold a due row before it is presumed dead. Sending a row twice is harmless, so this only
/// has to be longer than a busy process usually takes.
const IN_FLIGHT_MAX: Duration = Duration::from_secs(5);
/// How often the table is polled.
const SWEEP_EVERY: Duration = Duration::from_millis(250);
/// How often the table is searched for rows whose process is gone.
const SEARCH_EVERY: Duration = Duration::from_secs(1);
/// The same interval if rows stay in the table while their deliveries wait. It is longer because there may be very many
/// rows, and a previous process's rows exist only at startup.
const SEARCH_EVERY_WHERE_ROWS_STAY: Duration = Duration::from_secs(10);
/// A new process immediately takes over its predecessor's rows, and those that fall due within this time.
const TAKEOVER: Duration = Duration::from_secs(5);
/// How long the process that received a line has to answer it, before another process may take it from the outbox.
const LOCAL_ANSWER_MAX: Duration = Duration::from_secs(60);
/// How often sent rows are cleared when no commit clears them.
const TIDY_EVERY: Duration = Duration::from_millis(50);

/// Sends rows. Cheap to clone.
#[derive(Clone)]
pub struct RelayHandle {
    shared: Arc<RelayState>,
    /// Hands rows that are not due yet to the [`Relay`].
    delayed_rows: mpsc::Sender<Vec<OutboxRow>>,
}

struct RelayState {
    runner: Arc<StepRunner>,
    bus: Arc<dyn Bus>,
    local: LocalInboxes,
    /// Whether this process sweeps the outbox for rows that nobody is sending.
    sweeps_outbox: bool,
}

/// The service behind the handles of one process.
pub struct Relay {
    shared: Arc<RelayState>,
    delayed_rows: mpsc::Receiver<Vec<OutboxRow>>,
    /// The worlds of the latest sweep.
    swept_worlds: Vec<Slug>,
    /// Rows that a sweep took for the placeholder of a closed world, and that need the world itself.
    set_aside: HashMap<EventId, OutboxRow>,
    started: DateTime<Utc>,
    /// When the table was last searched for rows of processes that are gone.
    searched_at: DateTime<Utc>,
}

impl Relay {
    /// With `sweeps_outbox`, the outbox of the runner's worlds is swept for rows that nobody is sending.
    pub fn new(
        runner: Arc<StepRunner>,
        bus: Arc<dyn Bus>,
        sweeps_outbox: bool,
    ) -> (Self, RelayHandle) {
        let (sender, delayed_rows) = mpsc::channel(BATCHES_MAX);
        let started = runner.clock().now();
        let shared = Arc::new(RelayState {
            local: LocalInboxes::new(runner.clone()),
            runner,
            bus,
            sweeps_outbox,
        });
        let handle = RelayHandle {
            shared: shared.clone(),
            delayed_rows: sender,
        };
        let relay = Self {
            shared,
            delayed_rows,
            swept_worlds: Vec::new(),
            set_aside: HashMap::new(),
            started,
            searched_at: DateTime::UNIX_EPOCH,
        };
        (relay, handle)
    }

    /// Holds delayed rows until they are due and sends them, sweeps the outbox, and clears rows that were sent. Runs
    /// until cancelled. Rows still waiting in memory are also in the table, for the next relay.
    pub async fn run(mut self, cancel: CancellationToken) {
        let runner = self.shared.runner.clone();
        let mut waiting = BinaryHeap::new();
        let mut sweep = tokio::time::interval(SWEEP_EVERY);
        sweep.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let mut tidy = tokio::time::interval(TIDY_EVERY);
        tidy.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);

        loop {
            let wait = self.until_due(&waiting);
            tokio::select! {
                () = cancel.cancelled() => break,
                rows = self.delayed_rows.recv(), if waiting.len() < WAITING_MAX => match rows {
                    Some(rows) => {
                        hold(&mut waiting, rows);
                        while let Ok(rows) = self.delayed_rows.try_recv() {
                            hold(&mut waiting, rows);
                        }
                    }
                    None => break,
                },
                () = tokio::time::sleep(wait), if !waiting.is_empty() => {
                    self.send_due(&mut waiting).await;
                }
                _ = sweep.tick(), if self.shared.sweeps_outbox => {
                    self.sweep().await;
                    // With a slow store the next sweep is due at once, and would win every time.
                    self.send_due(&mut waiting).await;
                }
                _ = tidy.tick() => warn_if_not_cleared(runner.clear_sent_if_idle().await),
            }
        }
        warn_if_not_cleared(runner.clear_sent().await);
    }

    /// The time until the earliest waiting row is due.
    fn until_due(&self, waiting: &BinaryHeap<Reverse<ByDue>>) -> Duration {
        let now = self.shared.runner.clock().now();
        match waiting.peek() {
            Some(Reverse(ByDue(row))) => (row.due_at - now).to_std().unwrap_or(Duration::ZERO),
            None => Duration::MAX,
        }
    }

    async fn send_due(&self, waiting: &mut BinaryHeap<Reverse<ByDue>>) {
        let now = self.shared.runner.clock().now();
        let is_due = |Reverse(ByDue(row)): &Reverse<ByDue>| row.due_at <= now;
        while waiting.peek().is_some_and(is_due) {
            let mut batch = Vec::new();
            while batch.len() < BATCH_MAX && waiting.peek().is_some_and(is_due) {
                if let Some(Reverse(ByDue(row))) = waiting.pop() {
                    batch.push(row);
                }
            }
            self.shared.publish(batch).await;
        }
    }

    /// Sends rows that nobody else is sending: parked rows on every sweep, and rows of dead processes whenever a
    /// search is due.
    async fn sweep(&mut self) {
        let runner = self.shared.runner.clone();
        let now = runner.clock().now();
        let running = runner.worlds().with_placeholders();
        let worlds: Vec<_> = running.iter().map(|world| world.name.clone()).collect();
        if worlds != self.swept_worlds {
            // A world that was just opened may have rows from an earlier process.
            self.searched_at = DateTime::UNIX_EPOCH;
            self.swept_worlds = worlds;
        }

        let set_aside = std::mem::take(&mut self.set_aside);
        self.send_swept(set_aside.into_values().collect()).await;

        let abandoned = if self.begin_search_if_due(now) {
            Some(self.abandoned(now))
        } else {
            None
        };
        let store = runner.store();
        let limit = BATCH_MAX as u32;
        loop {
            match store
                .take_outbox(&self.swept_worlds, now, abandoned, limit)
                .await
            {
                Ok(rows) if rows.is_empty() => return,
                Ok(rows) => {
                    metrics::counter!(metric::RELAYED).increment(rows.len() as u64);
                    let messages = rows.len();
                    tracing::info!(messages, "sending messages that waited in the outbox");
                    self.send_swept(rows).await;
                }
                Err(error) => {
                    // In an idle world, this is the only sign that the store is failing.
                    metrics::counter!(metric::RETRIES, "kind" => "outbox").increment(1);
                    tracing::warn!(%error, "the outbox can't be read, trying again");
                    return;
                }
            }
        }
    }

    /// Sends rows that a sweep has taken, except for those that have to wait until their world is open again.
    async fn send_swept(&mut self, mut rows: Vec<OutboxRow>) {
        let worlds = self.shared.runner.worlds();
        let waiting = rows.extract_if(.., |row| {
            let event = &row.envelope;
            worlds.get(&event.world).is_some_and(|world| {
                let is_for_chat = event.body.session_event().is_some()
                    && world.character(&event.recipient).is_some();
                world.is_closed() && !is_for_chat
            })
        });
        self.set_aside
            .extend(waiting.map(|row| (row.envelope.id, row)));

        let rows = self.shared.local.take_own(rows);
        if !rows.is_empty() {
            self.shared.publish(rows).await;
        }
    }

    /// Whether it is time to search for abandoned rows. If it is, `now` is recorded as the time of the latest search.
    fn begin_search_if_due(&mut self, now: DateTime<Utc>) -> bool {
        let pause = if now - self.started < TimeDelta::from_std(TAKEOVER).unwrap_or_default() {
            Duration::ZERO
        } else if self.shared.runner.outbox_is_the_durability() {
            SEARCH_EVERY_WHERE_ROWS_STAY
        } else {
            SEARCH_EVERY
        };

        let due = (now - self.searched_at)
            .to_std()
            .is_ok_and(|since| since >= pause);
        if due {
            self.searched_at = now;
        }
        due
    }

    /// Selects the abandoned rows. With a non-durable bus a row stays in the table while its delivery waits, so only
    /// rows from before this process started count as abandoned, as soon as they are due.
    fn abandoned(&self, now: DateTime<Utc>) -> AbandonedFilter {
        if self.shared.runner.outbox_is_the_durability() {
            AbandonedFilter {
                taken_before: self.started,
                due_before: now,
            }
        } else {
            AbandonedFilter::older_than(IN_FLIGHT_MAX, now)
        }
    }
}

fn warn_if_not_cleared(cleared: PortResult<()>) {
    if let Err(error) = cleared {
        tracing::warn!(%error, "rows that were sent can't be cleared yet");
    }
}

impl RelayHandle {
    pub fn local(&self) -> &LocalInboxes {
        &self.shared.local
    }

    /// Postpones the row of a local event, if another process sweeps the outbox. A model may take longer than
    /// [`IN_FLIGHT_MAX`] to answer, and that process must not ask it again in the meantime.
    pub fn reserved(&self, mut row: OutboxRow) -> OutboxRow {
        if !self.shared.sweeps_outbox && self.local().is_local(&row.envelope) {
            row.due_at += LOCAL_ANSWER_MAX;
        }
        row
    }

    /// Sends due rows before returning, and the others when they fall due. Rows that can't be sent now stay in the
    /// table and are sent later.
    pub async fn send(&self, rows: Vec<OutboxRow>) {
        let rows = self.local().take_own(rows);
        let now = self.shared.runner.clock().now();
        let (due, later): (Vec<_>, Vec<_>) = rows.into_iter().partition(|row| row.due_at <= now);
        if !due.is_empty() {
            self.shared.publish(due).await;
        }
        if !later.is_empty() {
            // If the relay has ended, the rows stay in the table for the next one.
            let _ = self.delayed_rows.send(later).await;
        }
    }

    /// Runs `write` and sends the rows if it wrote them, even if the caller is cancelled first: with a non-durable
    /// bus, a row that is on disk but unsent would wait for the next start. Returns true if the rows were written;
    /// does not wait for the bus.
    pub async fn write_and_send(
        &self,
        rows: Vec<OutboxRow>,
        write: impl Future<Output = PortResult<bool>> + Send + 'static,
    ) -> PortResult<bool> {
        let relay = self.clone();
        tokio::spawn(async move {
            let is_written = write.await?;
            if is_written {
                tokio::spawn(async move { relay.send(rows).await });
            }
            Ok(is_written)
        })
        .await
        .unwrap_or_else(|error| Err(PortError::terminal("a write to the store failed", error)))
    }

    /// Sends rows that are not in the outbox and returns a result for each, in order. Only for a durable bus: rows
    /// that it did not accept remain the caller's responsibility.
    pub async fn send_unwritten(&self, rows: Vec<OutboxRow>) -> Vec<PortResult<()>> {
        self.shared.send(&outgoing(rows)).await
    }
}

/// Converts rows into the form in which the bus takes them.
fn outgoing(rows: Vec<OutboxRow>) -> Vec<OutgoingEnvelope> {
    rows.into_iter()
        .map(|row| OutgoingEnvelope {
            inbox: row.inbox,
            envelope: row.envelope,
        })
        .collect()
}

impl RelayState {
    /// Sends rows of the outbox, and remembers which of them may be cleared.
    async fn publish(&self, rows: Vec<OutboxRow>) {
        let mut batch = outgoing(rows);
        let mut results = self.deliver(&batch).await;
        self.deliver_renamed(&mut batch, &mut results).await;

        let durable = self.bus.capabilities().is_durable;
        let mut clearable = Vec::with_capacity(batch.len());
        for (outgoing, result) in batch.iter().zip(results) {
            match result {
                // A bus that isn't durable may still lose the envelope, so its row is not cleared here.
                Ok(()) if durable => clearable.push(outgoing.envelope.id),
                Ok(()) => {}
                // The recipient has left, and their inbox is gone.
                Err(error)
                    if !error.is_retryable() && self.recipient_has_left(&outgoing.envelope) =>
                {
                    clearable.push(outgoing.envelope.id);
                }
                // A bot joins the cast shortly before its inbox is created, and leaves shortly after it is deleted.
                Err(error) if !error.is_retryable() && self.is_for_bot(&outgoing.envelope) => {
                    tracing::debug!(inbox = %outgoing.inbox, %error, "not sent yet; it waits in the outbox");
                }
                Err(error) => tracing::warn!(
                    event = %outgoing.envelope.id,
                    conversation = %outgoing.envelope.conversation,
                    trace_id = %outgoing.envelope.trace_id().simple(),
                    inbox = %outgoing.inbox,
                    %error,
                    "not sent yet; it waits in the outbox",
                ),
            }
        }
        self.runner.mark_sent(clearable);
    }

    /// Delivers rows written before the prefix of bus names changed, whose inbox matches no current name.
    async fn deliver_renamed(
        &self,
        batch: &mut [OutgoingEnvelope],
        results: &mut [PortResult<()>],
    ) {
        for (outgoing, result) in batch.iter_mut().zip(results) {
            let envelope = &outgoing.envelope;
            if matches!(result, Err(error) if !error.is_retryable())
                && let Some(world) = self.runner.worlds().get(&envelope.world)
                && let Some(inbox) = world.renamed_inbox(&outgoing.inbox, &envelope.recipient)
            {
                outgoing.inbox = inbox;
                *result = self.send_one(outgoing).await;
            }
        }
    }

    async fn send_one(&self, outgoing: &OutgoingEnvelope) -> PortResult<()> {
        let sent = self.send(std::slice::from_ref(outgoing)).await;
        sent.into_iter().next().unwrap_or(Ok(()))
    }

    /// Publishes a batch on the bus, and records its metrics and spans. Returns a result for each envelope, in order.
    async fn send(&self, batch: &[OutgoingEnvelope]) -> Vec<PortResult<()>> {
        let tracing_start = trace::tracer().map(|tracer| (tracer, self.runner.clock().now()));
        let started = Instant::now();
        let results = self.bus.publish(batch).await;
        let took = started.elapsed();

        let first_trace = batch.first().map(|outgoing| outgoing.envelope.trace_id());
        exemplar::of(first_trace, || {
            metrics::histogram!(metric::PUBLISH_SECONDS).record(took);
        });
        if let Some((tracer, began)) = tracing_start {
            self.record_send_spans(tracer, batch, &results, began, took);
        }

        let inboxes = batch
            .iter()
            .zip(&results)
            .filter(|(_, sent)| sent.is_ok())
            .map(|(outgoing, _)| outgoing.inbox.as_str());
        self.runner.traffic.published(inboxes);
        self.record_publish_counts(&results);
        results
    }

    /// Sends a batch. Envelopes for a conversation inbox that another process consumes are sent one by one.
    async fn deliver(&self, batch: &[OutgoingEnvelope]) -> Vec<PortResult<()>> {
        let worlds = self.runner.worlds();
        let mut sent_singly = Vec::new();
        for (index, outgoing) in batch.iter().enumerate() {
            if let Some(world) = worlds.get(&outgoing.envelope.world)
                && world.routing.inbox == InboxKind::Conversation
                && !self.runner.served.has(&outgoing.inbox).await
            {
                sent_singly.push((index, world));
            }
        }
        if sent_singly.is_empty() {
            return self.send(batch).await;
        }

        let together: Vec<_> = (0..batch.len())
            .filter(|index| sent_singly.iter().all(|(other, _)| other != index))
            .map(|index| batch[index].clone())
            .collect();
        let mut results = self.send(&together).await;
        // The indexes ascend, so each insertion puts a result at the position of its envelope.
        for (index, world) in sent_singly {
            results.insert(
                index,
                self.send_to_conversation(&world, &batch[index]).await,
            );
        }
        results
    }

    /// Sends to a conversation's inbox, creating the inbox if needed. If the conversation is over, nobody is waiting
    /// for the envelope and it counts as sent.
    async fn send_to_conversation(
        &self,
        world: &World,
        outgoing: &OutgoingEnvelope,
    ) -> PortResult<()> {
        let conversation = outgoing.envelope.conversation;
        let Some(stored) = self.runner.store().conversation(conversation).await? else {
            return Ok(());
        };
        if world.inbox_between(&stored.participants) != outgoing.inbox {
            // The hearer has an inbox of its own.
            return self.send_one(outgoing).await;
        }
        if !stored.is_active() {
            return Ok(());
        }

        let topology = world.topology_of_conversations(std::slice::from_ref(&outgoing.inbox));
        let served = &self.runner.served;
        let send = self.send_one(outgoing);
        served.while_declared(&self.bus, &topology, send).await?
    }

    fn recipient_has_left(&self, envelope: &Envelope) -> bool {
        self.runner
            .worlds()
            .get(&envelope.world)
            .is_some_and(|world| world.may_have_left(&envelope.recipient))
    }

    fn is_for_bot(&self, envelope: &Envelope) -> bool {
        self.runner
            .worlds()
            .get(&envelope.world)
            .is_some_and(|world| {
                world
                    .character(&envelope.recipient)
                    .is_some_and(|who| who.origin == Origin::Registered)
            })
    }

    fn record_publish_counts(&self, results: &[PortResult<()>]) {
        let bus = self.bus.capabilities().name;
        let ok = results.iter().filter(|result| result.is_ok()).count();
        let failed = results.len() - ok;
        metrics::counter!(metric::PUBLISHED, "bus" => bus, "outcome" => "ok").increment(ok as u64);
        if failed > 0 {
            metrics::counter!(metric::PUBLISHED, "bus" => bus, "outcome" => "failed")
                .increment(failed as u64);
        }
    }

    /// Records a span for each envelope that was sent.
    fn record_send_spans(
        &self,
        tracer: &dyn Tracer,
        batch: &[OutgoingEnvelope],
        results: &[PortResult<()>],
        began: DateTime<Utc>,
        took: Duration,
    ) {
        for (OutgoingEnvelope { inbox, envelope }, result) in batch.iter().zip(results) {
            let parent = envelope.traceparent;
            if !tracer.wants(parent.trace) {
                continue;
            }

            // An envelope may be sent more than once, so the span's id includes the time.
            let began_micros = began.timestamp_micros().unsigned_abs();
            let id = trace::child_span_id(trace::creation_span_id(envelope.id), began_micros);
            let span = Span::new(parent, id, SpanKind::Client, format!("send {inbox}"))
                .with_timing(began, took);
            let mut span = with_messaging_attributes(span, "send", envelope, inbox);
            if let Err(error) = result {
                span = span.failed_with(error);
            }
            tracer.record(span);
        }
    }
}

fn hold(waiting: &mut BinaryHeap<Reverse<ByDue>>, rows: Vec<OutboxRow>) {
    waiting.extend(rows.into_iter().map(|row| Reverse(ByDue(row))));
}

/// A row, ordered by when it is due.
struct ByDue(OutboxRow);

impl PartialEq for ByDue {
    fn eq(&self, other: &Self) -> bool {
        self.cmp(other).is_eq()
    }
}

impl Eq for ByDue {}

impl PartialOrd for ByDue {
    fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
        Some(self.cmp(other))
    }
}

impl Ord for ByDue {
    fn cmp(&self, other: &Self) -> std::cmp::Ordering {
        // The envelopes are elsewhere in memory, so they are only read to break a tie.
        let by_due_time = self.0.due_at.cmp(&other.0.due_at);
        by_due_time.then_with(|| self.0.envelope.id.cmp(&other.0.envelope.id))
    }
}
