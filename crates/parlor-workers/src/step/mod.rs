//! The step and its I/O: load scenes, decide, speak, settle, commit. A whole batch is loaded with one query and
//! written in one transaction.

mod background;
mod batch;
mod bot_departures;
mod cancellation;
mod casting;
mod chain;
mod commit;
mod cover;
mod decide;
mod load;
mod local_cast;
mod partners;
mod payer;
mod place_cache;
mod requeue;
mod reservations;
pub mod root_span;
mod settle;
pub mod spans;
pub mod speak;
mod timing;
mod travel;

pub(crate) use self::batch::StepBatch;
use self::bot_departures::BotDepartures;
pub use self::casting::Casting;
use self::commit::DecidedBatch;
pub use self::local_cast::LocalCast;
pub(crate) use self::partners::RecordedConfidants;
use self::spans::StepSpans;
use self::timing::EventTimer;
use self::travel::{ArrivalStep, PendingDecision};
use crate::activity::ActivityLog;
use crate::served_inboxes::ServedInboxes;
use crate::traffic::Traffic;
use futures::future::join_all;
use parking_lot::{Mutex, RwLock};
use parlor_engine::plan::WordSource;
use parlor_engine::plot::FactMind;
use parlor_engine::{Decision, Engine, Plan, Scene};
use parlor_model::conversations::pace::Pace;
use parlor_model::{Clock, Effects, Envelope, EventId, LatencyBreakdown, OutboxRow, Slug};
use parlor_ports::PortResult;
use parlor_ports::store::Store;
use parlor_runtime::{ProcessRuntime, RunningWorld, WorldRuntime};
use parlor_services::decision::DecisionModel;
use parlor_services::dialect::Utterance;
use parlor_services::worlds::Worlds;
use parlor_world::World;
use std::collections::HashMap;
use std::ops::ControlFlow::{Break, Continue};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::Duration;
use uuid::Uuid;

/// The outcome of one event.
#[derive(Debug, Clone, PartialEq)]
pub enum StepResult {
    /// The step was written; these rows must be sent.
    Done(Vec<OutboxRow>),
    /// The event was already handled, or there is nothing to do.
    Nothing,
    /// The world is paused: the event is back in the outbox and will be redelivered.
    Parked,
    /// No words are available for now: the event is back in the outbox as this row, and is redelivered when due.
    Waits(OutboxRow),
    /// The event can never be handled.
    Refused(String),
}

/// The outcome of one event in a batch whose slow lines are left to the caller.
pub enum BatchItem {
    /// The step is over.
    Over(StepResult),
    /// Generating the step's words is slow: pass it to [`StepRunner::speak`].
    Slow(Box<DeferredStep>),
}

/// A slow step: it still needs its words, or a model's decision.
pub struct DeferredStep(DeferredWork);

enum DeferredWork {
    /// Lines whose words are still to be generated.
    Lines(DecidedStep),
    /// An arrival for which a model decides who travels on.
    Arrival(PendingDecision),
}

/// A step that has been decided and needs its words.
struct DecidedStep {
    /// The envelope as delivered, which may be a redelivery.
    delivered: Arc<Envelope>,
    /// The world as it was when the step was decided.
    running: RunningWorld,
    scene: Scene,
    plan: Plan,
    timer: EventTimer,
}

/// A step with the result of generating its words.
struct SpokenStep {
    lines: DecidedStep,
    spoken: PortResult<Vec<Utterance>>,
    latency: LatencyBreakdown,
    spans: Option<Box<StepSpans>>,
}

/// A step that only needs to be written.
pub struct PreparedStep {
    effects: Effects,
    /// The result that the step will have once it is written.
    pending_result: PendingResult,
    /// The world, if the step says something.
    world: Option<Arc<World>>,
    /// The trace that the event belongs to.
    trace: Uuid,
    /// The step's spans, if its trace is sampled.
    spans: Option<Box<StepSpans>>,
    /// True if a chain has handled the envelope of its line, which is therefore not sent.
    skips_bus: bool,
}

/// The result that a step will have once it is written.
enum PendingResult {
    /// Determined by the step's effects.
    Step,
    /// [`StepResult::Parked`].
    Parked,
    /// [`StepResult::Waits`].
    Waits(OutboxRow),
    /// An arrival; the result is determined by the step's effects.
    Arrived(Box<ArrivalStep>),
    /// No result yet: a model has decided on an arrival.
    Decided(Box<ArrivalStep>),
}

impl PreparedStep {
    fn new(effects: Effects, trace: Uuid) -> Self {
        Self {
            effects,
            pending_result: PendingResult::Step,
            world: None,
            trace,
            spans: None,
            skips_bus: false,
        }
    }

    /// Attaches the spans to record for the step.
    pub fn tracked(self, spans: Option<Box<StepSpans>>) -> Self {
        Self { spans, ..self }
    }
}

/// Takes events through the step.
pub struct StepRunner {
    pub process: Arc<ProcessRuntime>,
    /// The models that decide where a world's characters go; in other worlds the rules decide.
    travel_models: RwLock<HashMap<Slug, Arc<dyn DecisionModel>>>,
    /// The characters that those models are currently choosing from.
    reservations: reservations::Reservations,
    /// The characters leaving on moves that are being written.
    leaving: reservations::Reservations,
    /// The places whose arrivals this process decides.
    place_cache: place_cache::PlaceCache,
    /// Each world's places that are down, if a [`crate::travel::PlaceWatch`] tracks them.
    places_down: RwLock<HashMap<Slug, Arc<[Slug]>>>,
    /// Finds characters that have joined a cast.
    casting: OnceLock<Arc<dyn Casting>>,
    /// Set if this runner replays a recording.
    pub(crate) recorded_confidants: OnceLock<RecordedConfidants>,
    /// The characters and places that were removed from each world's file while this process ran.
    departed: RwLock<HashMap<Slug, casting::FormerCast>>,
    /// True if the bus is not durable, so an event's outbox row is deleted when its step commits.
    clears_own_row: bool,
    /// Outbox rows that were sent. The next commit deletes them.
    sent_rows: Mutex<Vec<EventId>>,
    /// Whether a commit has cleared some of those rows since the last check.
    cleared_by_commit: AtomicBool,
    pub traffic: Traffic,
    /// Reports what this process settles.
    pub activity: ActivityLog,
    /// The inboxes of conversations that this process consumes.
    pub(crate) served: ServedInboxes,
    /// The characters for whom this process acts.
    pub local_cast: LocalCast,
    pub bot_departures: BotDepartures,
    /// Held from sweeping bots out of the directory until their inboxes are deleted.
    pub(crate) sweeping: tokio::sync::Mutex<()>,
}

/// The state of an event in a batch: finished, ready to commit, or deferred to the slow path.
#[expect(
    clippy::large_enum_variant,
    reason = "one for each event, moved at once; most are the large one"
)]
enum Progress {
    Over(StepResult),
    Commit(PreparedStep),
    Slow(Box<DeferredStep>),
}

/// Leaves the slow part of a step to the caller.
fn defer(work: DeferredWork) -> Progress {
    Progress::Slow(Box::new(DeferredStep(work)))
}

/// Ends the step of an event that can never be handled.
fn refuse(reason: String) -> Progress {
    Progress::Over(StepResult::Refused(reason))
}

/// Why an event for a world that this server doesn't run is refused.
fn unknown_world(event: &Envelope) -> String {
    format!("there is no world '{}' on this server", event.world)
}

/// Why an event for somebody who is not in its world is refused.
pub fn unknown_character(event: &Envelope) -> String {
    let who = &event.recipient;
    let world = &event.world;
    format!("there is no character '{who}' in '{world}'")
}

impl StepRunner {
    /// A runner for `runtimes`. `bus_is_durable` says whether the bus keeps what it accepted: if
    /// not, the outbox row of an event stays until the event's step is committed.
    pub fn new(
        runtimes: Vec<WorldRuntime>,
        store: Arc<dyn Store>,
        clock: Arc<dyn Clock>,
        bus_is_durable: bool,
    ) -> Self {
        Self::of_process(ProcessRuntime::new(runtimes, store, clock), bus_is_durable)
    }

    /// Like [`Self::new`], for the worlds of `process`.
    pub fn of_process(process: ProcessRuntime, bus_is_durable: bool) -> Self {
        Self {
            process: Arc::new(process),
            travel_models: RwLock::default(),
            reservations: reservations::Reservations::default(),
            leaving: reservations::Reservations::default(),
            place_cache: place_cache::PlaceCache::default(),
            places_down: RwLock::default(),
            casting: OnceLock::new(),
            recorded_confidants: OnceLock::new(),
            departed: RwLock::default(),
            clears_own_row: !bus_is_durable,
            sent_rows: Mutex::new(Vec::new()),
            cleared_by_commit: AtomicBool::new(false),
            sweeping: tokio::sync::Mutex::new(()),
            traffic: Traffic::default(),
            activity: ActivityLog::default(),
            served: ServedInboxes::default(),
            local_cast: LocalCast::default(),
            bot_departures: BotDepartures::default(),
        }
    }

    pub fn worlds(&self) -> &Worlds {
        self.process.worlds()
    }

    /// A world with its rules and dialects, as it is now.
    pub fn runtime(&self, world: &Slug) -> Option<Arc<WorldRuntime>> {
        self.process.runtime(world)
    }

    /// True when a world has a dialect, or a decision model, that is slow.
    pub fn is_slow(&self, world: &Slug) -> bool {
        self.decision_model(world).is_some()
            || self
                .process
                .running(world)
                .is_some_and(|running| running.is_slow)
    }

    /// Sets the models that decide where the characters of these worlds go. In all other worlds the rules decide.
    pub fn set_travel_models(&self, travel_models: HashMap<Slug, Arc<dyn DecisionModel>>) {
        *self.travel_models.write() = travel_models;
    }

    fn decision_model(&self, world: &Slug) -> Option<Arc<dyn DecisionModel>> {
        self.travel_models.read().get(world).cloned()
    }

    /// A world's current pace: the pause between lines, and before a move arrives.
    pub(crate) async fn pace_now(&self, engine: &Engine) -> PortResult<Duration> {
        let stored_pace = self.store().pace(&engine.world().name).await?;
        Ok(stored_pace.map_or(engine.pace(), Pace::duration))
    }

    /// Marks these places of a world (by slug) as down, so that nobody travels to them.
    pub(crate) fn set_places_down(&self, world: &Slug, places: Arc<[Slug]>) {
        self.places_down.write().insert(world.clone(), places);
    }

    /// A world's places that are down, which nobody travels to.
    pub(crate) fn places_down(&self, world: &Slug) -> Arc<[Slug]> {
        self.places_down
            .read()
            .get(world)
            .cloned()
            .unwrap_or_default()
    }

    pub fn store(&self) -> &Arc<dyn Store> {
        self.process.store()
    }

    pub fn clock(&self) -> &Arc<dyn Clock> {
        self.process.clock()
    }

    /// True if the bus loses its messages on a restart.
    pub fn outbox_is_the_durability(&self) -> bool {
        self.clears_own_row
    }

    /// Remembers rows that were sent; the next commit clears them.
    pub fn mark_sent(&self, ids: impl IntoIterator<Item = EventId>) {
        self.sent_rows.lock().extend(ids);
    }

    /// Clears sent rows, unless commits have been clearing them, in which case the next commit will.
    pub async fn clear_sent_if_idle(&self) -> PortResult<()> {
        if self.cleared_by_commit.swap(false, Ordering::Relaxed) {
            return Ok(());
        }
        self.clear_sent().await
    }

    /// Clears sent rows that no commit has cleared. If that fails, they are kept for the next try.
    pub async fn clear_sent(&self) -> PortResult<()> {
        let ids = std::mem::take(&mut *self.sent_rows.lock());
        if ids.is_empty() {
            return Ok(());
        }
        self.store()
            .clear_outbox(&ids)
            .await
            .inspect_err(|_| self.mark_sent(ids))
    }

    /// Runs a batch of events through the step and returns their results in order. Waits for the store as long as it
    /// takes, so an outage never loses an event.
    pub async fn perform(&self, events: &[Arc<Envelope>]) -> Vec<StepResult> {
        let mut results = vec![StepResult::Nothing; events.len()];
        // A chain of 1 line means that no chains are formed.
        let mut pending: Vec<_> = self.take(events, 1).await.into_iter().enumerate().collect();
        // An arrival can come back as slow again, so this may take several rounds.
        while !pending.is_empty() {
            let mut slow_indexes = Vec::new();
            let mut slow_steps = Vec::new();
            for (index, item) in pending {
                match item {
                    BatchItem::Over(result) => results[index] = result,
                    BatchItem::Slow(deferred) => {
                        slow_indexes.push(index);
                        slow_steps.push(self.speak(*deferred));
                    }
                }
            }

            let items = self.write_spoken(join_all(slow_steps).await).await;
            pending = slow_indexes.into_iter().zip(items).collect();
        }
        results
    }

    /// As [`StepRunner::perform`], but does not wait for slow dialects: those steps are left to the
    /// caller. Each event may begin a chain of up to `chain` lines.
    pub async fn take(&self, events: &[Arc<Envelope>], chain: u16) -> Vec<BatchItem> {
        let mut batch = StepBatch::load(self, events, chain).await;
        while let Some(decided) = batch.decide().await {
            let spoken = batch.speak(decided).await;
            batch.settle(spoken).await;
        }
        batch.commit().await
    }

    /// Runs one event through the step with words supplied from outside. With `is_last`, the line ends its
    /// conversation.
    pub async fn say(&self, event: &Arc<Envelope>, text: String, is_last: bool) -> StepResult {
        let (records, timer) = self.load(std::slice::from_ref(event)).await;
        let record = records.into_iter().next().flatten();

        let given = Some(SuppliedWords { text, is_last });
        let mut decided = DecidedBatch::with_capacity(1);
        decided.push(match self.decide(event, record, &timer, given).await {
            Continue(lines) => Progress::Commit(self.settle(self.find_words(lines).await)),
            Break(over) => over,
        });

        match self.commit(decided).await.pop() {
            Some(BatchItem::Over(step)) => step,
            Some(BatchItem::Slow(_)) | None => StepResult::Nothing,
        }
    }

    /// Generates the words of a step that [`StepRunner::take`] deferred; the result must then be written. Dropping
    /// the future abandons the step without side effects.
    pub async fn speak(&self, deferred: DeferredStep) -> PreparedStep {
        let mut decided = match deferred.0 {
            DeferredWork::Lines(lines) => lines,
            DeferredWork::Arrival(pending) => {
                let arrival = self.ask_model(pending).await;
                let mut prepared = self.done_with(&arrival.delivered);
                prepared.pending_result = PendingResult::Decided(Box::new(arrival));
                return prepared;
            }
        };

        // A language model's prompts also need to name who pays, and to hold the facts that the speaker knows.
        payer::set_in_prompts(
            &mut decided.plan,
            &decided.scene.conversation,
            &**self.store(),
        )
        .await;
        let world = decided.running.runtime.engine.world();
        let posted = self.process.facts.of(world, &**self.store()).await;
        for line in &mut decided.plan.lines {
            if let WordSource::Prompt(prompt) = &mut line.words {
                FactMind::add_to_own_life(world, &posted, prompt);
            }
        }

        let delivered = decided.delivered.clone();
        // A late line is said even if its conversation is closed, so the end of the conversation must not cancel it.
        if decided.plan.lines.iter().any(|line| line.may_follow_end) {
            return self.settle(self.find_words(decided).await);
        }
        tokio::select! {
            spoken = self.find_words(decided) => self.settle(spoken),
            () = self.until_closed(delivered.conversation) => self.done_with(&delivered),
        }
    }
}

/// Words supplied from outside instead of by a dialect.
struct SuppliedWords {
    text: String,
    /// Whether the line ends its conversation.
    is_last: bool,
}

impl SuppliedWords {
    /// Replaces the words of the decision's first line.
    fn put_into(self, decision: &mut Decision) {
        let Decision::Speak(plan) = decision else {
            return;
        };
        if let Some(line) = plan.lines.first_mut() {
            line.words = WordSource::Given(self.text);
            if self.is_last {
                plan.exchanges_max = Some(line.exchange());
            }
        }
    }
}
