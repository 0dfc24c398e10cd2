//! Usage accounting for language models: every call is counted, and made only if its world can pay for it.
//!
//! Each process has one [`UsageMeter`], and [`UsageMeter::metered`] wraps a model with it for one world. The counts
//! are written to the store in one batch about once a second.

use super::budget::{Ticket, WorldBudget};
use super::model::ModelFault::{Garbage, Refused, Timeout};
use super::model::{Completion, Model, ModelError, ModelHabits, ModelRequest, ReplySink};
use super::people::{PersonCall, PersonLedger, SpendingRules};
use super::tokens::estimate;
use async_trait::async_trait;
use metrics::counter;
use parking_lot::Mutex;
use parlor_model::{Clock, Slug, World};
use parlor_ports::PortError;
use parlor_ports::metric;
use parlor_ports::usage::{BudgetDay, DailyLimits, Usage, UsageEntry, UsageStore};
use std::collections::{BTreeMap, HashMap};
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::task::JoinHandle;
use tokio_util::sync::CancellationToken;

/// How often the counts are written to the store.
const FLUSH_EVERY: Duration = Duration::from_secs(1);
/// Caps the tokens that one call is counted as reading or writing, whatever the provider reports.
const TOKENS_MAX: u64 = 10_000_000;
/// Maximum number of usage entries waiting to be written. Further entries are dropped.
const COUNTS_MAX: usize = 10_000;

/// How long an answer waits for its person's usage to be written.
const COUNTED_WITHIN: Duration = Duration::from_millis(500);

type UsageCounts = HashMap<(BudgetDay, String), Usage>;

pub struct UsageMeter {
    store: Arc<dyn UsageStore>,
    clock: Arc<dyn Clock>,
    budgets: Mutex<BTreeMap<Slug, Arc<WorldBudget>>>,
    counts: Mutex<UsageCounts>,
    people: Arc<PersonLedger>,
}

impl UsageMeter {
    pub fn new(store: Arc<dyn UsageStore>, clock: Arc<dyn Clock>) -> Arc<Self> {
        Self::with_rules(store, clock, SpendingRules::default())
    }

    /// Like `new`, with prices and a budget for each person.
    pub fn with_rules(
        store: Arc<dyn UsageStore>,
        clock: Arc<dyn Clock>,
        rules: SpendingRules,
    ) -> Arc<Self> {
        Arc::new(Self {
            people: PersonLedger::new(store.clone(), clock.clone(), rules),
            store,
            clock,
            budgets: Mutex::default(),
            counts: Mutex::default(),
        })
    }

    /// Wraps `model` so that its calls count against the budget of `world`, which all its models share.
    pub fn metered(self: &Arc<Self>, model: Arc<dyn Model>, world: &World) -> Arc<dyn Model> {
        let limits = DailyLimits {
            calls_max: world.llm.calls_per_day_max,
            tokens_max: world.llm.tokens_per_day_max,
        };
        let new = || {
            let (store, clock) = (self.store.clone(), self.clock.clone());
            Arc::new(WorldBudget::new(world.name.clone(), limits, store, clock))
        };
        let mut budgets = self.budgets.lock();
        let budget = budgets.entry(world.name.clone()).or_insert_with(new);
        Arc::new(MeteredModel {
            model,
            world: world.name.clone(),
            budget: budget.clone(),
            meter: self.clone(),
        })
    }

    /// Flushes to the store about once a second. When cancelled, flushes once more and returns the reserved budget.
    pub async fn run(self: Arc<Self>, cancel: CancellationToken) {
        while !cancel.is_cancelled() {
            tokio::select! {
                () = cancel.cancelled() => {}
                () = tokio::time::sleep(FLUSH_EVERY) => self.flush_or_warn(false).await,
            }
        }
        self.close().await;
    }

    /// Writes all counts to the store and returns the reserved budget.
    pub async fn close(&self) {
        self.flush_or_warn(true).await;
    }

    async fn flush_or_warn(&self, all: bool) {
        if let Err(error) = self.flush(all).await {
            tracing::warn!(%error, "the usage of language models can't be written, trying again");
        }
    }

    async fn flush(&self, all: bool) -> Result<(), PortError> {
        let budgets: Vec<_> = self.budgets.lock().values().cloned().collect();
        for budget in budgets {
            budget.flush(all).await?;
        }
        let counts = std::mem::take(&mut *self.counts.lock());
        if counts.is_empty() {
            return Ok(());
        }
        let entries: Vec<_> = counts
            .into_iter()
            .map(|((of, model), usage)| UsageEntry { of, model, usage })
            .collect();
        let written = self.store.add_usage(&entries).await;
        if written.is_err() {
            for entry in entries {
                self.count(entry.of, &entry.model, |usage| usage.add(&entry.usage));
            }
        }
        written
    }

    fn count(&self, of: BudgetDay, model: &str, change: impl FnOnce(&mut Usage)) {
        let mut counts = self.counts.lock();
        let key = (of, model.to_owned());
        if counts.len() < COUNTS_MAX || counts.contains_key(&key) {
            change(counts.entry(key).or_default());
        }
    }
}

/// A model whose calls are counted and limited by a budget.
struct MeteredModel {
    model: Arc<dyn Model>,
    world: Slug,
    budget: Arc<WorldBudget>,
    meter: Arc<UsageMeter>,
}

impl MeteredModel {
    fn today(&self) -> chrono::NaiveDate {
        self.meter.clock.now().date_naive()
    }

    fn count(&self, day: chrono::NaiveDate, change: impl FnOnce(&mut Usage)) {
        let of = BudgetDay {
            world: self.world.clone(),
            day,
        };
        self.meter.count(of, self.model.name(), change);
    }

    /// Admits a call if the person's and the world's budgets allow it.
    async fn admit(
        &self,
        request: &ModelRequest,
        calls: u32,
        tokens_in: u64,
    ) -> Result<(Ticket, Option<PersonCall>), ModelError> {
        let (people, day) = (&self.meter.people, self.today());
        let tokens_out = u64::from(request.tokens_out_max);
        let most = people.rules.spending(self.name(), 1, tokens_in, tokens_out);
        let person = match request.payer {
            Some(account) => Some(people.admit(account, day, most).await?),
            None => None,
        };
        let tokens = tokens_in + tokens_out;
        Ok((self.budget.admit(calls.into(), tokens).await?, person))
    }

    fn failed(&self, day: chrono::NaiveDate, kind: &str, calls: u64) {
        self.count(day, |usage| {
            usage.calls += calls;
            *usage.failures.entry(kind.to_owned()).or_default() += 1;
        });
    }
}

#[async_trait]
impl Model for MeteredModel {
    fn name(&self) -> &str {
        self.model.name()
    }

    fn attempts_max(&self) -> u32 {
        self.model.attempts_max()
    }

    fn habits(&self) -> ModelHabits {
        self.model.habits()
    }

    async fn context_tokens(&self) -> Option<u32> {
        self.model.context_tokens().await
    }

    async fn complete(
        &self,
        request: &ModelRequest,
        sink: Option<&mut dyn ReplySink>,
    ) -> Result<Completion, ModelError> {
        let tokens_in = request.tokens() as u64;
        let own_max = self.model.attempts_max();
        let wanted = request.attempts_max.unwrap_or(own_max);
        let calls = wanted.clamp(1, own_max.max(1));
        let count_refusal = |error: &ModelError| self.failed(self.today(), error.kind.as_str(), 0);
        let admitted = self.admit(request, calls, tokens_in).await;
        let (ticket, person) = admitted.inspect_err(count_refusal)?;
        let request = ModelRequest {
            attempts_max: Some(u32::try_from(ticket.calls).unwrap_or(calls)),
            ..request.clone()
        };
        let progress = PartialReply::default();
        let mut call = MeteredCall {
            metered: self,
            ticket: Some(ticket),
            person,
            counting: None,
            tokens_in,
            progress: sink.is_some().then_some(&progress),
        };
        let asking = async {
            match sink {
                Some(sink) => {
                    let progress = &progress;
                    let mut counting = CountingSink { sink, progress };
                    self.model.complete(&request, Some(&mut counting)).await
                }
                None => self.model.complete(&request, None).await,
            }
        };
        let result = match &call.person {
            Some(person) => tokio::select! {
                result = asking => result,
                never = person.keep_reserved() => match never {},
            },
            None => asking.await,
        };
        call.settle(&result);
        if let Some(counting) = call.counting.take() {
            // Wait so that the person's usage includes this answer, but not long if the store is unavailable.
            let _ = tokio::time::timeout(COUNTED_WITHIN, counting).await;
        }
        result
    }

    fn fell_back(&self) {
        self.count(self.today(), |usage| usage.fallbacks += 1);
        counter!(metric::MODEL_FALLBACKS, "world" => self.world.to_string()).increment(1);
    }
}

/// A call's progress so far.
#[derive(Default)]
struct PartialReply {
    /// Requests after the first.
    retries: AtomicU64,
    /// The estimated tokens received.
    tokens: AtomicU64,
}

/// Counts the pieces that it forwards.
struct CountingSink<'a> {
    sink: &'a mut dyn ReplySink,
    progress: &'a PartialReply,
}

impl ReplySink for CountingSink<'_> {
    fn take(&mut self, piece: &str) -> ControlFlow<()> {
        let tokens = estimate(piece) as u64;
        self.progress.tokens.fetch_add(tokens, Ordering::Relaxed);
        self.sink.take(piece)
    }

    fn restart(&mut self) -> bool {
        let goes_on = self.sink.restart();
        self.progress
            .retries
            .fetch_add(goes_on.into(), Ordering::Relaxed);
        goes_on
    }
}

/// A call in progress. If it is abandoned, it is charged for what has arrived so far. Without a sink it is charged
/// its full reservation, because the provider may have received every request.
struct MeteredCall<'a> {
    metered: &'a MeteredModel,
    ticket: Option<Ticket>,
    person: Option<PersonCall>,
    /// The task that writes the person's usage.
    counting: Option<JoinHandle<()>>,
    tokens_in: u64,
    progress: Option<&'a PartialReply>,
}

impl MeteredCall<'_> {
    fn settle(&mut self, result: &Result<Completion, ModelError>) {
        let Some(ticket) = self.ticket.take() else {
            return;
        };
        let (calls, tokens) = match result {
            Ok(completion) => self.answered(&ticket, completion),
            Err(error) => {
                let calls = u64::from(error.requests).min(ticket.calls);
                self.metered.failed(ticket.day, error.kind.as_str(), calls);
                // A request that the provider rejected costs no tokens.
                let tokens_out = self
                    .progress
                    .map_or(0, |progress| progress.tokens.load(Ordering::Relaxed));
                if tokens_out > 0 || matches!(error.kind, Timeout | Garbage | Refused) {
                    let tokens_in = self.tokens_in * calls;
                    self.charge_person(calls, tokens_in, tokens_out);
                    (calls, tokens_in + tokens_out)
                } else {
                    (calls, 0)
                }
            }
        };
        self.metered.budget.settle(&ticket, calls, tokens);
    }

    fn answered(&mut self, ticket: &Ticket, completion: &Completion) -> (u64, u64) {
        let calls = u64::from(completion.attempts).max(1);
        let tokens_in = completion.spent.read.min(TOKENS_MAX);
        let tokens_out = completion.spent.written.min(TOKENS_MAX);
        self.spend(ticket, calls, tokens_in, tokens_out);
        self.metered
            .count(ticket.day, |usage| usage.latency.record(completion.elapsed));
        (calls, tokens_in + tokens_out)
    }

    /// Records the tokens read and written, for the world and for the person.
    fn spend(&mut self, ticket: &Ticket, calls: u64, tokens_in: u64, tokens_out: u64) {
        let model = self.metered.name();
        let rules = &self.metered.meter.people.rules;
        let spent = rules.spending(model, calls, tokens_in, tokens_out);
        self.metered.count(ticket.day, |usage| {
            usage.calls += calls;
            usage.tokens_in += tokens_in;
            usage.tokens_out += tokens_out;
            usage.cost_micros += spent.cost_micros;
        });
        self.charge_person(calls, tokens_in, tokens_out);
    }

    fn charge_person(&mut self, calls: u64, tokens_in: u64, tokens_out: u64) {
        let model = self.metered.name();
        let rules = &self.metered.meter.people.rules;
        let spent = rules.spending(model, calls, tokens_in, tokens_out);
        if let (Some(person), Ok(runtime)) = (self.person.take(), Handle::try_current())
            && calls > 0
        {
            self.counting = Some(runtime.spawn(person.count(model.to_owned(), spent)));
        }
    }
}

impl Drop for MeteredCall<'_> {
    fn drop(&mut self) {
        let Some(ticket) = self.ticket.take() else {
            return;
        };
        let (calls, tokens_out) = self.progress.map_or((1, 0), |progress| {
            let retries = progress.retries.load(Ordering::Relaxed);
            (1 + retries, progress.tokens.load(Ordering::Relaxed))
        });
        let tokens_in = self.tokens_in * calls;
        let (spent_calls, spent_tokens) = match self.progress {
            Some(_) => (calls, tokens_in + tokens_out),
            None => (ticket.reserved.calls.max(1), ticket.reserved.tokens),
        };
        let budget = &self.metered.budget;
        budget.settle(&ticket, spent_calls, spent_tokens);
        self.spend(&ticket, calls, tokens_in, tokens_out);
        self.metered.failed(ticket.day, "given_up", 0);
    }
}
