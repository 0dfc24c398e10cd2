//! Metering of a single call by the [`UsageMeter`]. The call is admitted by the budgets of its world, the server and
//! its payer, and is charged to all of them however it ends.

use super::budget::BudgetShare;
use super::budget_shares::{BudgetShares, CallTickets};
use super::meter::UsageMeter;
use super::model::{
    Completion, Model, ModelError, ModelFault, ModelHabits, ModelPrice, ModelRequest, ReplySink,
};
use super::people::{PersonCall, priced};
use super::token_metrics;
use super::tokens::estimate;
use async_trait::async_trait;
use chrono::NaiveDate;
use metrics::counter;
use parlor_model::{Slug, TokenCount, TokenPrice};
use parlor_ports::usage::{BudgetDay, BudgetPart, Usage};
use parlor_services::daily_limits::limits_of;
use parlor_telemetry::metric;
use parlor_world::World;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::task::JoinHandle;

/// Caps the tokens that one call is counted as reading or writing, whatever the provider reports.
const TOKENS_MAX: u64 = 10_000_000;
/// How long an answer waits for its person's usage to be written.
const USAGE_WRITE_WAIT: Duration = Duration::from_millis(500);

impl UsageMeter {
    /// Wraps `model` so that its calls count against the budget of `world`.
    pub fn metered(self: &Arc<Self>, model: Arc<dyn Model>, world: &World) -> Arc<dyn Model> {
        Arc::new(MeteredModel {
            has_world_limit: !limits_of(world).is_unlimited(),
            model,
            world: world.name.clone(),
            budget: self.budget_of(world),
            meter: self.clone(),
        })
    }
}

/// A model whose calls are counted and limited by a budget.
struct MeteredModel {
    model: Arc<dyn Model>,
    world: Slug,
    budget: Arc<BudgetShares>,
    /// True if the world sets a daily limit, which replaces the default one for hosted models.
    has_world_limit: bool,
    meter: Arc<UsageMeter>,
}

/// A call that the budgets allow.
struct AdmittedCall<'a> {
    /// The request, with its attempts, reply length and reasoning budget limited to what is left of the daily budget.
    request: ModelRequest,
    ticket: CallTickets<'a>,
    person: Option<PersonCall>,
}

impl MeteredModel {
    fn today(&self) -> NaiveDate {
        self.meter.clock.now().date_naive()
    }

    fn count(&self, day: NaiveDate, change: impl FnOnce(&mut Usage)) {
        let budget_day = BudgetDay {
            world: self.world.clone(),
            day,
        };
        self.meter.count(budget_day, self.model.name(), change);
    }

    /// Admits a call if the person's, the world's and the server's budgets allow it. The returned request may have a
    /// shorter reply, less reasoning and fewer attempts than the given one, so that they can pay for it.
    async fn admit(
        &self,
        request: &ModelRequest,
        tokens_in: u64,
    ) -> Result<AdmittedCall<'_>, ModelError> {
        let people = &self.meter.people;
        let mut request = request.clone();
        let worst_case_tokens = TokenCount::new(tokens_in, request.written_tokens_max().into());
        let worst_case = people.rules.spending_max(self.name(), worst_case_tokens);
        let share = BudgetShare::of(&request);
        // Summaries and embeddings are admitted by a rule of their own, and are never shortened.
        let is_for_memory = share.part() != BudgetPart::Lines;
        let person = match request.payer {
            Some(account) if is_for_memory => {
                Some(people.admit_for_memory(account, self.today()).await?)
            }
            Some(account) => Some(people.admit(account, self.today(), worst_case).await?),
            None => None,
        };

        // Shorten the reply to what the person can afford, unless it is JSON, which is useless when truncated.
        if !is_for_memory && let Some(person) = &person {
            let affordable_tokens =
                people
                    .rules
                    .reply_tokens_max(self.name(), person.taken, tokens_in);
            if request.schema.is_none() {
                request.tokens_out_max = request.tokens_out_max.min(affordable_tokens);
            }
            request.reasoning_budget = request
                .reasoning_budget
                .reduced_to(affordable_tokens.saturating_sub(request.tokens_out_max));
        }

        // Every attempt counts as a call, so the request may make only as many as could be reserved.
        let model_attempts_max = self.model.attempts_max().max(1);
        let calls = request
            .attempts_max
            .unwrap_or(model_attempts_max)
            .clamp(1, model_attempts_max);
        let ticket = self.reserve(&mut request, calls, tokens_in).await?;
        request.attempts_max = Some(u32::try_from(ticket.calls).unwrap_or(calls));
        Ok(AdmittedCall {
            request,
            ticket,
            person,
        })
    }

    /// Reserves a call in the world's and the server's budgets. If they are nearly spent, it gets only the reasoning
    /// budget that it is expected to need.
    async fn reserve(
        &self,
        request: &mut ModelRequest,
        calls: u32,
        tokens_in: u64,
    ) -> Result<CallTickets<'_>, ModelError> {
        let share = BudgetShare::of(request);
        // That a local server forwards a model to a hosted one is learnt only when the model is first used.
        let needs_default_limit = !self.has_world_limit && !self.model.habits().is_local;
        let budgets: Vec<_> = std::iter::once(&*self.budget)
            .chain(self.meter.server_budget(needs_default_limit))
            .flat_map(|budgets| budgets.paying_for(share))
            .collect();
        // This runs at most twice: with the full reasoning budget, and then with the smallest.
        loop {
            let tokens = tokens_in + u64::from(request.written_tokens_max());
            let smallest_reasoning = request.reasoning_budget.reduced_to(0);
            match CallTickets::admit(&budgets, calls.into(), tokens).await {
                Err(error)
                    if error.kind == ModelFault::BudgetSpent
                        && smallest_reasoning != request.reasoning_budget =>
                {
                    request.reasoning_budget = smallest_reasoning;
                }
                admitted => return admitted,
            }
        }
    }

    fn count_failure(&self, day: NaiveDate, kind: &str) {
        self.count(day, |usage| {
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

    async fn ignores_temperature(&self) -> bool {
        self.model.ignores_temperature().await
    }

    async fn price(&self) -> Option<ModelPrice> {
        ModelPrice::of(&*self.model, &self.meter.people.rules.prices).await
    }

    /// Admits the call, passes it to the wrapped model, and charges the budgets for what it has used.
    async fn complete(
        &self,
        request: &ModelRequest,
        sink: Option<&mut dyn ReplySink>,
    ) -> Result<Completion, ModelError> {
        let price = self.price().await.map(|price| price.tokens);
        let tokens_in = request.tokens() as u64;
        let AdmittedCall {
            request,
            ticket,
            person,
        } = self
            .admit(request, tokens_in)
            .await
            .inspect_err(|error| match error.kind {
                ModelFault::BudgetSpent => self.count(self.today(), |usage| usage.over_budget += 1),
                kind => self.count_failure(self.today(), kind.as_str()),
            })?;

        // The streamed text is counted as it arrives, so that a call that is abandoned can be charged too.
        let progress = PartialReply::default();
        let mut call = MeteredCall {
            metered: self,
            ticket: Some(ticket),
            person,
            usage_write: None,
            price,
            tokens_in,
            usual_reasoning: request.reasoning_budget.needed.into(),
            progress: sink.is_some().then_some(&progress),
        };

        let completion = async {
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
            // The person's reservation would expire during a long call, so it is renewed until the call ends.
            Some(person) => tokio::select! {
                result = completion => result,
                never = person.keep_reserved() => match never {},
            },
            None => completion.await,
        };

        call.settle(&result);
        if let Some(usage_write) = call.usage_write.take() {
            // Wait so that the person's usage includes this answer, but not long if the store is unavailable.
            let _ = tokio::time::timeout(USAGE_WRITE_WAIT, usage_write).await;
        }
        result
    }

    fn discarded(&self) {
        self.count(self.today(), |usage| usage.discarded += 1);
    }

    fn fell_back(&self) {
        self.count(self.today(), |usage| usage.fallbacks += 1);
        counter!(metric::MODEL_FALLBACKS, "world" => self.world.to_string()).increment(1);
    }
}

/// A call's progress so far.
#[derive(Default)]
struct PartialReply {
    /// Requests that have left the queue.
    requests: AtomicU64,
    /// The estimated tokens received.
    tokens: AtomicU64,
}

/// Counts the pieces that it forwards.
struct CountingSink<'a> {
    sink: &'a mut dyn ReplySink,
    progress: &'a PartialReply,
}

impl ReplySink for CountingSink<'_> {
    fn receive(&mut self, piece: &str) -> ControlFlow<()> {
        let tokens = estimate(piece) as u64;
        self.progress.tokens.fetch_add(tokens, Ordering::Relaxed);
        self.sink.receive(piece)
    }

    fn restart(&mut self) -> bool {
        self.sink.restart()
    }

    fn sent(&mut self) {
        self.progress.requests.fetch_add(1, Ordering::Relaxed);
    }
}

/// A call in progress. If it is abandoned, it is charged for what has arrived so far. Without a sink it is charged
/// its full reservation, because the provider may have received every request.
struct MeteredCall<'a> {
    metered: &'a MeteredModel,
    /// `None` once the call has been settled.
    ticket: Option<CallTickets<'a>>,
    person: Option<PersonCall>,
    /// The task that writes the person's usage.
    usage_write: Option<JoinHandle<()>>,
    /// The price when the call began.
    price: Option<TokenPrice>,
    tokens_in: u64,
    /// What the model is expected to spend on reasoning, which an abandoned call is charged for.
    usual_reasoning: u64,
    /// `None` if the reply is not streamed, so that nothing is known of its progress.
    progress: Option<&'a PartialReply>,
}

impl MeteredCall<'_> {
    /// Charges a call that has run to its end.
    fn settle(&mut self, result: &Result<Completion, ModelError>) {
        let Some(ticket) = self.ticket.take() else {
            return;
        };
        let metered = self.metered;
        let (calls, spent) = match result {
            Ok(completion) => {
                metered.count(ticket.day, |usage| usage.latency.record(completion.elapsed));
                (u64::from(completion.attempts).max(1), completion.spent)
            }
            Err(error) => {
                // The call will be repeated with a larger reasoning budget, so the operator is not told of a failure.
                if error.next_reasoning_budget.is_some() {
                    metered.discarded();
                } else {
                    metered.count_failure(ticket.day, error.kind.as_str());
                    metered.meter.note_failure(metered.name(), error);
                }
                let calls = u64::from(error.requests).min(ticket.calls);
                (calls, error.spent)
            }
        };

        let spent = capped(spent);
        self.charge(ticket.day, calls, spent);
        ticket.settle(calls, spent.total());
    }

    /// Records requests, tokens and cost, the same for the world and for the person.
    fn charge(&mut self, day: NaiveDate, calls: u64, tokens: TokenCount) {
        let model = self.metered.name();
        // The model may have been replaced by its successor during the call, so the operator's price is looked up
        // again.
        let operators_price = self.metered.meter.people.rules.prices.get(model);
        let price = operators_price.copied().or(self.price);
        let spent = priced(price, calls, tokens);
        self.metered.count(day, |usage| {
            usage.calls += spent.calls;
            if TokenPrice::charged_micros(price, tokens).is_some() {
                usage.priced_calls += spent.calls;
            }
            usage.tokens += spent.tokens;
            usage.cost_micros += spent.cost_micros;
        });

        // This is also called from `drop`, which can't wait and may run outside a runtime.
        if let (Some(person), Ok(runtime)) = (self.person.take(), Handle::try_current())
            && (calls > 0 || tokens.total() > 0)
        {
            self.usage_write = Some(runtime.spawn(person.record_spending(model.to_owned(), spent)));
        }
    }
}

impl Drop for MeteredCall<'_> {
    fn drop(&mut self) {
        let Some(ticket) = self.ticket.take() else {
            return;
        };

        let (calls, tokens_out) = match self.progress {
            Some(progress) => (
                progress.requests.load(Ordering::Relaxed),
                progress.tokens.load(Ordering::Relaxed),
            ),
            // Without a sink, assume that one request was sent and that nothing has arrived.
            None => (1, 0),
        };
        let reasoning = self.usual_reasoning * calls;
        let tokens = TokenCount {
            reasoning,
            ..TokenCount::new(self.tokens_in * calls, tokens_out + reasoning)
        };
        self.charge(ticket.day, calls, tokens);
        self.metered.count_failure(ticket.day, "given_up");
        match self.progress {
            Some(_) => ticket.settle(calls, tokens.total()),
            None => ticket.forfeit(tokens.total()),
        }
        // The client records metrics only for calls that run to their end.
        token_metrics::count(self.metered.name(), tokens);
    }
}

/// Caps each count at [`TOKENS_MAX`], and each partial count at the total that it is part of.
fn capped(tokens: TokenCount) -> TokenCount {
    let read = tokens.input.min(TOKENS_MAX);
    let written = tokens.output.min(TOKENS_MAX);
    let cached = tokens.cached.min(read);
    TokenCount {
        input: read,
        cached,
        cache_written: tokens.cache_written.min(read - cached),
        output: written,
        reasoning: tokens.reasoning.min(written),
        ..tokens
    }
}
