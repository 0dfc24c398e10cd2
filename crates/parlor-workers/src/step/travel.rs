//! Arrivals at places: load the place, decide, narrate what happens, write. If another process or a person changed
//! the place first, it is reloaded.

use super::place_cache::{Arrival, CachedPlace};
use super::reservations::{PlaceKey, Reservation};
use super::spans::StepSpans;
use super::{
    BatchItem, DeferredWork, PendingResult, PreparedStep, Progress, StepResult, StepRunner, defer,
    refuse, unknown_world,
};
use chrono::{DateTime, Utc};
use parlor_engine::settings::travel::Travel;
use parlor_engine::travel::{self, ArrivalOutcome, Departure, Stop, TravelChoice, TravelQuestion};
use parlor_model::conversations::pace::Pace;
use parlor_model::conversations::travel::PlaceRecord;
use parlor_model::{Dice, Effects, Envelope, EventId, Incident, MovedBy};
use parlor_ports::store::CommitOutcome;
use parlor_ports::stored_enum::StoredEnum;
use parlor_ports::travel::{PastRequest, PlaceRequest};
use parlor_runtime::{RunningWorld, witnessed};
use parlor_services::decision::{DecisionModel, DecisionRequest};
use parlor_telemetry::metric;
use parlor_world::{Place, World};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// How often a place is reloaded after a lost race. After that, the arrival goes back into the outbox.
const ATTEMPTS_MAX: u32 = 8;
/// How long the arrival then waits.
const BUSY_WAIT: Duration = Duration::from_millis(50);
/// How often a model may be asked about one arrival. Everyone it chooses may have left by the time it answers.
const ASKED_MAX: u32 = 2;
/// How long a group waits before retrying when nobody is there, or no place has space.
const NOBODY_WAIT: Duration = Duration::from_secs(1);
/// How long an arrival waits in a world that rests. Travel resumes at most this long after somebody looks.
const RESTING_WAIT: Duration = Duration::from_secs(5);
/// Maximum number of recent scenes shown to a model, for the place and for each occupant.
const REMEMBERED_MAX: u32 = 20;

/// An arrival on its way through the step.
#[derive(Clone)]
pub(super) struct ArrivalStep {
    /// The envelope as delivered, which may be a redelivery.
    pub(super) delivered: Arc<Envelope>,
    event: Arc<Envelope>,
    /// What a model chose.
    choice: Option<TravelChoice>,
    /// The move of a storyline for which the model was asked to tell the scene.
    storyline: Option<Arc<(Departure, Incident)>>,
    /// How often a model was asked.
    times_asked: u32,
    /// The model returned nothing usable.
    model_failed: bool,
    /// Reserves the characters that the model chose from until the move is written.
    _reservation: Option<Arc<Reservation>>,
    /// The step's spans, if its trace is sampled.
    spans: Option<Box<StepSpans>>,
}

/// What is asked of a model about an arrival.
pub(super) struct PendingDecision {
    pub(super) arrival: ArrivalStep,
    question: TravelQuestion,
    /// Selects the history to load, of the place and its occupants.
    past: PastRequest,
    decision_model: Arc<dyn DecisionModel>,
}

impl ArrivalStep {
    /// Starts the step for an event received at `taken_at`, if it is an arrival.
    pub(super) fn of(delivered: &Arc<Envelope>, taken_at: DateTime<Utc>) -> Option<Self> {
        let made = delivered.arriving_move()?;
        Some(Self {
            delivered: delivered.clone(),
            event: delivered.original_event(),
            choice: None,
            storyline: None,
            times_asked: 0,
            model_failed: false,
            _reservation: None,
            spans: StepSpans::begin(delivered, || made.inbox.clone(), taken_at),
        })
    }

    /// Runs `work` as a part of the arrival's trace.
    async fn during<T>(&mut self, name: &str, work: impl Future<Output = T>) -> T {
        StepSpans::during(&mut self.spans, &self.delivered, name, work).await
    }

    fn place_key(&self) -> PlaceKey {
        (self.event.world.clone(), self.event.recipient.clone())
    }
}

/// True for an event that is for a place.
pub(super) fn is_arrival(event: &Arc<Envelope>) -> bool {
    event.arriving_move().is_some()
}

impl StepRunner {
    /// Runs arrivals through the step, both new ones and those that a model has decided. Returns their results in
    /// order.
    pub(super) async fn receive_arrivals(&self, arrivals: Vec<ArrivalStep>) -> Vec<BatchItem> {
        let mut results: Vec<_> = (0..arrivals.len())
            .map(|_| BatchItem::Over(StepResult::Nothing))
            .collect();
        let mut unhandled: Vec<_> = arrivals.into_iter().enumerate().collect();
        // The arrivals are handled place by place.
        while let Some((_, first)) = unhandled.first() {
            let place_key = first.place_key();
            let mut at_place: Vec<_> = unhandled
                .extract_if(.., |(_, arrival)| arrival.place_key() == place_key)
                .collect();

            let mut attempts = 0;
            while !at_place.is_empty() {
                attempts += 1;
                let outcomes = self.attempt(&place_key, &at_place, attempts).await;
                let attempted = std::mem::take(&mut at_place);
                for ((index, arrival), outcome) in attempted.into_iter().zip(outcomes) {
                    match outcome {
                        Some(result) => results[index] = result,
                        None => at_place.push((index, arrival)),
                    }
                }
            }
        }
        results
    }

    /// Makes one attempt at these arrivals: loads the place, decides each, and commits them together. `attempts` counts
    /// from 1. Returns a result for each arrival, in order. It is `None` for an arrival that must be retried, because
    /// it lost a race or the cached place was not enough.
    async fn attempt(
        &self,
        place_key: &PlaceKey,
        arrivals: &[(usize, ArrivalStep)],
        attempts: u32,
    ) -> Vec<Option<BatchItem>> {
        let (world_name, _) = place_key;
        let world = self.worlds().get(world_name);
        let places = world.as_ref().map_or(&[][..], |world| &world.places);
        let began = self.clock().now();
        let started = Instant::now();
        let mut cached = self.place_cache.lock(place_key).await;
        let LoadedArrivals {
            incoming,
            is_from_store,
        } = self
            .load_place(&mut cached, place_key, arrivals, attempts)
            .await;
        let took = started.elapsed();

        // Decide the arrivals in turn. Each move is applied to the cached place, so that the next arrival sees it.
        let mut results: Vec<Option<BatchItem>> = Vec::with_capacity(arrivals.len());
        let mut prepared = Vec::new();
        let mut prepared_indexes = Vec::new();
        let mut leaving_reservations = Vec::new();
        for (index, ((_, arrival), group)) in arrivals.iter().zip(incoming).enumerate() {
            cached.receive(group);
            let mut arrival = arrival.clone();
            if let Some(spans) = &mut arrival.spans {
                spans.add_part("load", began, took);
            }
            // A prepared step gets `None` for now, and its result after the commit below.
            let result = match self.decide_arrival(arrival, cached.record()).await {
                Progress::Commit(step) if step.effects.is_travel() => {
                    let moves = step.effects.moves.iter();
                    let travellers = moves
                        .flat_map(|new| &new.travellers)
                        .map(|traveller| &traveller.slug);
                    leaving_reservations.push(self.leaving.reserve(place_key, travellers));
                    cached.apply(&step.effects, places);
                    prepared.push(step);
                    prepared_indexes.push(index);
                    None
                }
                // Only a move is checked by a guard, so any other outcome is decided again from the store's record.
                _ if !is_from_store => None,
                Progress::Commit(step) => {
                    prepared.push(step);
                    prepared_indexes.push(index);
                    None
                }
                Progress::Over(step) => Some(BatchItem::Over(step)),
                Progress::Slow(deferred) => Some(BatchItem::Slow(deferred)),
            };
            results.push(result);
            cached.drop_arriving();
        }
        let newcomers = cached.take_newcomers();
        // The place is unlocked during the write, so that the next batch can be decided meanwhile.
        drop(cached);

        let is_last_attempt = attempts > ATTEMPTS_MAX;
        let written = self.write_moves(prepared, is_last_attempt).await;
        // If a step has lost a race, the cached place holds a move that never happened.
        let mut cached = self.place_cache.lock(place_key).await;
        if written.iter().all(Option::is_some) {
            cached.add_newcomers(newcomers);
        } else {
            cached.invalidate();
        }
        drop((cached, leaving_reservations));

        for (index, step) in prepared_indexes.into_iter().zip(written) {
            results[index] = step.map(BatchItem::Over);
        }
        results
    }

    /// Loads the arrivals at a place, and brings `cached` up to date. On the first attempt in a world without a model,
    /// the moves' own data is enough, and the place is only reloaded occasionally. Otherwise all is read from the
    /// store.
    async fn load_place(
        &self,
        cached: &mut CachedPlace,
        place_key: &PlaceKey,
        arrivals: &[(usize, ArrivalStep)],
        attempts: u32,
    ) -> LoadedArrivals {
        let now = self.clock().now();
        let (world_name, _) = place_key;
        if attempts == 1
            && self.decision_model(world_name).is_none()
            && let Some(incoming) = arrivals_from_moves(arrivals)
        {
            if !cached.is_reliable(now) {
                let place_alone = [None];
                let record = self.read_place(place_key, &place_alone).await.pop();
                cached.replace(place_key, record.unwrap_or_default(), &self.leaving, now);
            }
            // Even a record that was just read is not relied on if the world is paused or has no run.
            if cached.is_reliable(now) {
                return LoadedArrivals {
                    incoming,
                    is_from_store: false,
                };
            }
        }

        let ids: Vec<_> = arrivals
            .iter()
            .map(|(_, arrival)| Some(arrival.event.id))
            .collect();
        let records = self.read_place(place_key, &ids).await;
        let incoming = records.iter().map(Arrival::from_record).collect();
        let record = records.into_iter().next().unwrap_or_default();
        cached.replace(place_key, record, &self.leaving, now);
        LoadedArrivals {
            incoming,
            is_from_store: true,
        }
    }

    /// Reads a place from the store for each of these arrivals; `None` reads the place alone. Crowds are only counted
    /// at places with a capacity.
    async fn read_place(
        &self,
        place_key: &PlaceKey,
        arrivals: &[Option<EventId>],
    ) -> Vec<PlaceRecord> {
        let (world_name, place_slug) = place_key;
        let world = self.worlds().get(world_name);
        let places = world.as_ref().map_or(&[][..], |world| &world.places);
        let limited: Vec<_> = places
            .iter()
            .filter(|place| place.capacity.is_some())
            .map(|place| place.slug.clone())
            .collect();
        let requests: Vec<_> = arrivals
            .iter()
            .map(|arrival| PlaceRequest {
                world: world_name.clone(),
                place: place_slug.clone(),
                arrival: *arrival,
                crowds: limited.clone(),
            })
            .collect();
        let mut records = self
            .retry_forever("places", || self.store().places(&requests))
            .await;

        // The store has counted only the limited places, but a record needs a count for every place.
        for record in &mut records {
            let mut counted = std::mem::take(&mut record.crowd_sizes).into_iter();
            record.crowd_sizes = places
                .iter()
                .map(|place| place.capacity.and_then(|_| counted.next()).unwrap_or(0))
                .collect();
        }
        records
    }

    /// Decides one arrival at the place that `record` describes: whether it has to wait, who travels on, and what
    /// happens. If a model is to choose, the arrival is deferred, and comes here again with the model's choice.
    async fn decide_arrival(&self, mut arrival: ArrivalStep, record: &PlaceRecord) -> Progress {
        let event = arrival.event.clone();
        let Some(running) = self.process.running(&event.world) else {
            return refuse(unknown_world(&event));
        };
        let engine = &running.runtime.engine;
        let world = engine.world();
        // The world's file may have changed since the arrival was taken from its inbox.
        if world.place(&event.recipient).is_none() && self.has_departed(&event) {
            return Progress::Commit(self.done_with(&arrival.delivered));
        }
        let (Some(travel), Some(place), Some(arriving_move)) = (
            engine.travel(),
            world.place(&event.recipient),
            event.arriving_move(),
        ) else {
            return refuse(format!(
                "nobody travels to '{}' in '{}'",
                event.recipient, world.name
            ));
        };

        // Nobody arrives while the world is paused or rests.
        if record.is_paused {
            let parked = self.park(&arrival.delivered, world.inbox_of_place(place));
            return Progress::Commit(parked.tracked(arrival.spans));
        }

        if self.worlds().watchers().is_resting(&world.name) {
            return Progress::Commit(self.retry_arrival(world, place, arrival, RESTING_WAIT));
        }

        // The rules decide first. `departure` is `None` if the travellers arrive and nobody goes on.
        let down = self.places_down(&world.name);
        let stop = Stop {
            world,
            place,
            arrival: arriving_move,
            record,
            down: &down,
            dice: Dice::new(engine.seed(), event.id.0),
        };
        let departure = match stop.decide(travel) {
            ArrivalOutcome::Refuse(reason) => return refuse(reason),
            ArrivalOutcome::Nothing if self.clears_own_row => {
                return Progress::Commit(self.done_with(&arrival.delivered));
            }
            ArrivalOutcome::Nothing => return Progress::Over(StepResult::Nothing),
            ArrivalOutcome::Stay => None,
            ArrivalOutcome::Wait => {
                let is_busy = self.leaving.has_any_at(&arrival.place_key());
                let wait = if is_busy { BUSY_WAIT } else { NOBODY_WAIT };
                return Progress::Commit(self.retry_arrival(world, place, arrival, wait));
            }
            ArrivalOutcome::Send(departure) => Some(departure),
        };

        // If the model has been asked, its choice is fitted to who is still here.
        let model_choice = arrival
            .choice
            .as_ref()
            .and_then(|choice| match &arrival.storyline {
                Some(storyline) => choice.in_storyline(&stop, travel, storyline),
                None => choice.apply_at(&stop, travel),
            });
        // Ask the model if somebody travels on and it has no choice that applies, unless it has failed or was asked
        // enough.
        let may_ask_model = !arrival.model_failed && arrival.times_asked < ASKED_MAX;
        if let (Some(_), Some(decision_model)) = (&departure, self.decision_model(&world.name))
            && model_choice.is_none()
            && may_ask_model
        {
            let pending = self.prepare_question(arrival, &stop, travel, decision_model);
            return defer(DeferredWork::Arrival(pending));
        }

        let onward = match (departure, model_choice) {
            (None, _) => None,
            // The model's choice wins over the rules, if any of it still applies.
            (Some(_), Some(model_choice)) => Some((model_choice, MovedBy::Model)),
            (Some(departure), None) => {
                let scripted =
                    scripted_departure(&running, &stop, travel, departure, &mut arrival).await;
                Some((scripted, MovedBy::Script))
            }
        };

        let pace = record.pace.map_or(engine.pace(), Pace::duration);
        let now = self.clock().now();
        let effects = match onward {
            Some(((departure, incident), by)) => {
                stop.settle(Some((&departure, incident, by)), now, pace)
            }
            None => stop.settle(None, now, pace),
        };
        Progress::Commit(self.prepare_arrival(world, arrival, effects))
    }

    /// Turns the effects of a decided arrival into a step that can be committed.
    fn prepare_arrival(
        &self,
        world: &Arc<World>,
        arrival: ArrivalStep,
        mut effects: Effects,
    ) -> PreparedStep {
        if self.clears_own_row {
            effects.clears.push(arrival.delivered.id);
        }
        PreparedStep {
            effects,
            world: Some(world.clone()),
            trace: arrival.event.trace_id(),
            spans: arrival.spans.clone(),
            skips_bus: false,
            pending_result: PendingResult::Arrived(Box::new(arrival)),
        }
    }

    /// Reserves the free occupants of the place, and prepares to ask the model which of them travel on.
    fn prepare_question(
        &self,
        arrival: ArrivalStep,
        stop: &Stop<'_>,
        travel: &Travel,
        decision_model: Arc<dyn DecisionModel>,
    ) -> PendingDecision {
        let (world, place) = (stop.world, stop.place);
        let present = stop.record;
        let (free, reservation) = self
            .reservations
            .reserve_free(&world.name, &place.slug, present);
        let stop = Stop {
            record: &free,
            ..*stop
        };

        let storyline = stop.storyline(travel);
        PendingDecision {
            question: travel::question_of(&stop, present, travel, storyline.as_ref()),
            arrival: ArrivalStep {
                choice: None,
                storyline: storyline.map(Arc::new),
                _reservation: Some(Arc::new(reservation)),
                ..arrival
            },
            past: PastRequest {
                world: world.name.clone(),
                place: place.slug.clone(),
                people: present
                    .occupants
                    .iter()
                    .map(|here| here.slug.clone())
                    .collect(),
                limit: world.memory.window.min(REMEMBERED_MAX),
            },
            decision_model,
        }
    }

    pub(super) async fn ask_model(&self, pending: PendingDecision) -> ArrivalStep {
        let mut arrival = pending.arrival;
        let history = self.history(&arrival, &pending.past).await;
        let request = decision_request(pending.question, &history);
        let decision = pending.decision_model.decide(&request);
        let decided = arrival.during("decide", decision).await;

        arrival.times_asked += 1;
        match decided.map(|answer| TravelChoice::read(&answer)) {
            Ok(Ok(choice)) => arrival.choice = Some(choice),
            Ok(Err(_)) => arrival.model_failed = true,
            Err(error) => {
                tracing::debug!(reason = %error.reason, "a place decides by its rules");
                arrival.model_failed = true;
            }
        }
        arrival
    }

    /// Describes what happened before an arrival. Empty on failure: a question without history is better than none.
    async fn history(&self, arrival: &ArrivalStep, past: &PastRequest) -> String {
        if past.limit == 0 {
            return String::new();
        }
        let Some(made) = arrival.event.arriving_move() else {
            return String::new();
        };
        let recent = witnessed::moves(&**self.store(), past)
            .await
            .unwrap_or_else(|error| {
                tracing::debug!(%error, "a place decides without what happened before");
                Vec::new()
            });
        travel::past(made, &recent, past.limit)
    }

    /// Writes moves. Returns `None` for those whose guard did not hold, which must be retried. On the last attempt
    /// such an arrival is put back into the outbox instead.
    async fn write_moves(
        &self,
        prepared: Vec<PreparedStep>,
        is_last_attempt: bool,
    ) -> Vec<Option<StepResult>> {
        let arrivals: Vec<_> = prepared
            .iter()
            .map(|step| match &step.pending_result {
                PendingResult::Arrived(arrival) => Some(ArrivalStep::clone(arrival)),
                _ => None,
            })
            .collect();
        let steps = self.write_guarded(prepared).await;

        let mut written = Vec::with_capacity(steps.len());
        for ((step, outcome), arrival) in steps.into_iter().zip(arrivals) {
            written.push(match (outcome, arrival) {
                (CommitOutcome::Applied, _) | (CommitOutcome::Stale, None) => Some(step),
                (CommitOutcome::Stale, Some(_)) if !is_last_attempt => None,
                (CommitOutcome::Stale, Some(arrival)) => Some(self.requeue_arrival(arrival).await),
            });
        }
        written
    }

    /// Puts an arrival back into the outbox for a moment.
    async fn requeue_arrival(&self, arrival: ArrivalStep) -> StepResult {
        let Some(world) = self.worlds().get(&arrival.delivered.world) else {
            return StepResult::Nothing;
        };
        let Some(place) = world.place(&arrival.delivered.recipient) else {
            return StepResult::Nothing;
        };
        let prepared = self.retry_arrival(&world, place, arrival, BUSY_WAIT);
        self.write_guarded(vec![prepared])
            .await
            .pop()
            .map_or(StepResult::Nothing, |(step, _)| step)
    }

    /// Puts an arrival back into the outbox, to be redelivered after `wait`.
    fn retry_arrival(
        &self,
        world: &World,
        place: &Place,
        arrival: ArrivalStep,
        wait: Duration,
    ) -> PreparedStep {
        let delivered = &arrival.delivered;
        let inbox = world.inbox_of_place(place);
        let prepared = self.retry_later(delivered, inbox, delivered.tries(), wait);
        prepared.tracked(arrival.spans)
    }
}

struct LoadedArrivals {
    incoming: Vec<Arrival>,
    /// False if they were built from their events, and the place's record may be a cached one.
    is_from_store: bool,
}

/// The arrivals as their events describe them; `None` if one of the events doesn't have all the data.
fn arrivals_from_moves(arrivals: &[(usize, ArrivalStep)]) -> Option<Vec<Arrival>> {
    arrivals
        .iter()
        .map(|(_, arrival)| Arrival::from_move(arrival.event.arriving_move()?))
        .collect()
}

/// What happens without a model: a storyline goes on or begins, or else `departure` sets out after a single scene.
async fn scripted_departure(
    running: &RunningWorld,
    stop: &Stop<'_>,
    travel: &Travel,
    departure: Departure,
    arrival: &mut ArrivalStep,
) -> (Departure, Incident) {
    if let Some(storyline) = stop.storyline(travel) {
        return storyline;
    }
    let incident = match stop.written_incident(travel, &departure) {
        Some(written) => written,
        None => narrate(running, stop, travel, &departure, arrival).await,
    };
    (departure, incident)
}

/// Describes the incident at a place, using the place's dialect if it has one.
async fn narrate(
    running: &RunningWorld,
    stop: &Stop<'_>,
    travel: &Travel,
    departure: &Departure,
    arrival: &mut ArrivalStep,
) -> Incident {
    let place: &Place = stop.place;
    let dialect = place
        .dialect
        .as_ref()
        .or(travel.scenes.as_ref())
        .and_then(|name| Some((name, running.runtime.dialects.get(name)?)));
    let Some((name, dialect)) = dialect else {
        return travel::incident_of(place, departure, None);
    };

    let prompt = travel::prompt_of(stop.world, place, departure, name, stop.dice);
    let speaks = async {
        dialect.speak(&prompt).await.inspect_err(|error| {
            tracing::warn!(place = %place.slug, %error, "no words for what happens here");
        })
    };
    let said = arrival.during(&format!("speak {name}"), speaks).await;
    travel::incident_of(place, departure, said.ok().map(|said| said.text))
}

fn decision_request(question: TravelQuestion, history: &str) -> DecisionRequest {
    let text = question.text(history);
    DecisionRequest::new("next_move", &question.setting, &text, question.schema)
        .checked(|answer| TravelChoice::read(answer).map(|_| ()))
}

/// Counts the committed moves in the metrics.
pub(super) fn count_moves(effects: &Effects) {
    for new in &effects.moves {
        metrics::counter!(metric::MOVES, "by" => new.journey.by.word()).increment(1);
    }
}
