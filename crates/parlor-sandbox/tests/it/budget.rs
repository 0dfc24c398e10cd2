//! A world's daily budget holds with several processes on one store, across kills and restarts, and
//! when calls are retried.

use async_trait::async_trait;
use chrono::{DateTime, TimeDelta, Utc};
use futures::future::join_all;
use parlor_llm::UsageMeter;
use parlor_llm::model::{
    CallKind, CallRank, Completion, Model, ModelError, ModelFault, ModelHabits, ModelRequest,
    ReasoningBudget, ReplySink,
};
use parlor_model::{Clock, ManualClock, TokenCount};
use parlor_ports::store::{Store, StoreAdmin};
use parlor_ports::usage::{BudgetDay, DailyLimits, Usage, UsageAmount};
use parlor_sandbox::Scenario;
use parlor_store_sqlite::{SqliteOptions, SqliteStore};
use parlor_world::{Llm, World};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

const NAME: &str = "openai:stub";

/// A provider that counts what reaches it. Every `fails_each`-th call fails on all its attempts.
#[derive(Default)]
struct Provider {
    requests: AtomicU64,
    calls: AtomicU64,
    /// The reasoning budget of the latest call.
    reasoning_budget: AtomicU64,
    fails_each: u64,
    hangs: bool,
    is_local: bool,
}

impl Provider {
    fn requests(&self) -> u64 {
        self.requests.load(Ordering::SeqCst)
    }
}

#[async_trait]
impl Model for Provider {
    fn name(&self) -> &str {
        NAME
    }

    fn attempts_max(&self) -> u32 {
        3
    }

    fn habits(&self) -> ModelHabits {
        ModelHabits {
            is_local: self.is_local,
            ..ModelHabits::default()
        }
    }

    async fn complete(
        &self,
        request: &ModelRequest,
        _: Option<&mut dyn ReplySink>,
    ) -> Result<Completion, ModelError> {
        let number = self.calls.fetch_add(1, Ordering::SeqCst) + 1;
        self.reasoning_budget
            .store(request.reasoning_budget.tokens.into(), Ordering::SeqCst);
        if self.hangs {
            self.requests.fetch_add(1, Ordering::SeqCst);
            std::future::pending::<()>().await;
        }
        if self.fails_each > 0 && number.is_multiple_of(self.fails_each) {
            let attempts = request.attempts_max.unwrap_or(3);
            self.requests.fetch_add(attempts.into(), Ordering::SeqCst);
            let mut error = ModelError::new(ModelFault::ServerError, "down");
            error.requests = attempts;
            return Err(error);
        }
        self.requests.fetch_add(1, Ordering::SeqCst);
        Ok(Completion {
            embeddings: Vec::new(),
            calls: Vec::new(),
            text: "So.".to_owned(),
            is_cut: false,
            next_reasoning_budget: None,
            version: None,
            sent: None,
            tokens: TokenCount::new(20, 5),
            spent: TokenCount::new(20, 5),
            attempts: 1,
            elapsed: Duration::from_millis(120),
        })
    }
}

fn world(calls: Option<u64>, tokens: Option<u64>) -> World {
    let bundled = Scenario::bundled("friends").unwrap().world().unwrap();
    let mut world = World::clone(&bundled);
    world.llm = Llm {
        calls_per_day_max: calls,
        tokens_per_day_max: tokens,
        ..Llm::default()
    };
    world
}

fn morning() -> Arc<ManualClock> {
    let start: DateTime<Utc> = "2026-05-01T08:00:00Z".parse().unwrap();
    Arc::new(ManualClock::new(start))
}

async fn open(path: &Path, clock: &Arc<ManualClock>) -> Arc<dyn Store> {
    let clock: Arc<dyn Clock> = clock.clone();
    let store = SqliteStore::open(SqliteOptions::file(path), clock).await;
    let store = store.unwrap();
    store.migrate().await.unwrap();
    Arc::new(store)
}

fn meter(store: &Arc<dyn Store>, clock: &Arc<ManualClock>) -> Arc<UsageMeter> {
    let clock: Arc<dyn Clock> = clock.clone();
    UsageMeter::new(store.clone(), clock)
}

fn request() -> ModelRequest {
    ModelRequest {
        system: "You are Ross.".to_owned(),
        tokens_out_max: 20,
        ..ModelRequest::default()
    }
}

#[expect(clippy::result_large_err, reason = "it is the result of the model")]
async fn ask(model: &Arc<dyn Model>) -> Result<Completion, ModelError> {
    model.complete(&request(), None).await
}

async fn spent(store: &Arc<dyn Store>, world: &World, clock: &ManualClock) -> UsageAmount {
    let of = BudgetDay {
        world: world.name.clone(),
        day: clock.now().date_naive(),
    };
    store.spent(&of.into()).await.unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn processes_that_share_a_store_never_exceed_the_call_limit() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("parlor.db");
    let clock = morning();
    let world = world(Some(1_000), None);
    let provider = Arc::new(Provider {
        fails_each: 7,
        ..Provider::default()
    });
    let mut meters = Vec::new();
    let mut calls = Vec::new();
    for _ in 0..3 {
        let store = open(&path, &clock).await;
        let meter = meter(&store, &clock);
        let model = meter.metered(provider.clone(), &world);
        meters.push((meter, store));
        calls.extend((0..500).map(|_| {
            let model = model.clone();
            tokio::spawn(async move { ask(&model).await })
        }));
    }
    let answers = join_all(calls).await;

    let refused = answers
        .iter()
        .filter(|a| matches!(a, Ok(Err(e)) if e.kind == ModelFault::BudgetSpent));
    assert!(refused.count() > 0, "1,500 calls and more are not allowed");
    assert!(provider.requests() <= 1_000, "{}", provider.requests());
    assert!(provider.requests() > 900, "{}", provider.requests());
    for (meter, _) in &meters {
        meter.close().await;
    }
    let store = &meters[0].1;
    assert_eq!(
        spent(store, &world, &clock).await.calls,
        provider.requests()
    );
}

#[tokio::test]
async fn a_budget_survives_restarts_and_kills_and_begins_anew_at_midnight() {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("parlor.db");
    let clock = morning();
    let world = world(Some(50), None);
    let provider = Arc::new(Provider::default());
    // Each process makes some calls and is killed: nobody tells the store that it ended.
    for _ in 0..20 {
        let store = open(&path, &clock).await;
        let model = meter(&store, &clock).metered(provider.clone(), &world);
        for _ in 0..5 {
            let _ = ask(&model).await;
        }
        store.close().await;
    }
    assert!(provider.requests() <= 50, "{}", provider.requests());
    assert!(provider.requests() >= 40, "{}", provider.requests());

    let store = open(&path, &clock).await;
    let meter = meter(&store, &clock);
    let model = meter.metered(provider.clone(), &world);
    let error = ask(&model).await.unwrap_err();
    assert_eq!(error.kind, ModelFault::BudgetSpent);
    assert!(error.is_retryable() && error.retry_after.is_some());
    let before = provider.requests();
    clock.advance(Duration::from_secs(16 * 3_600));
    assert!(ask(&model).await.is_ok(), "a new day");
    assert_eq!(provider.requests(), before + 1);
}

#[tokio::test]
async fn a_small_budget_is_spent_to_the_last_call() {
    let dir = tempfile::tempdir().unwrap();
    let clock = morning();
    let store = open(&dir.path().join("parlor.db"), &clock).await;
    for (calls, tokens) in [(Some(3), None), (Some(3), Some(100_000))] {
        clock.advance(Duration::from_secs(24 * 3_600));
        let world = world(calls, tokens);
        let provider = Arc::new(Provider::default());
        let model = meter(&store, &clock).metered(provider.clone(), &world);
        while ask(&model).await.is_ok() {}
        assert_eq!(provider.requests(), 3, "{tokens:?}");
    }
}

#[tokio::test]
async fn a_changed_limit_counts_only_the_calls_that_were_made() {
    let dir = tempfile::tempdir().unwrap();
    let clock = morning();
    let store = open(&dir.path().join("parlor.db"), &clock).await;
    let meter = meter(&store, &clock);
    let model = meter.metered(Arc::new(Provider::default()), &world(None, None));
    let limits = |calls| DailyLimits {
        calls_max: Some(calls),
        tokens_max: None,
    };

    meter.limit_server(limits(1_000));
    ask(&model).await.unwrap();
    meter.limit_server(limits(3));

    ask(&model).await.unwrap();
    ask(&model).await.unwrap();
    assert!(ask(&model).await.is_err());
}

#[tokio::test]
async fn tokens_are_charged_as_the_provider_counts_them() {
    let dir = tempfile::tempdir().unwrap();
    let clock = morning();
    let store = open(&dir.path().join("parlor.db"), &clock).await;
    let world = world(None, Some(1_000));
    let provider = Arc::new(Provider::default());
    let meter = meter(&store, &clock);
    let model = meter.metered(provider.clone(), &world);
    while ask(&model).await.is_ok() {}

    assert!(provider.requests() * 25 <= 1_000);
    assert!(provider.requests() * 25 > 900, "{}", provider.requests());
    meter.close().await;
    let spent = spent(&store, &world, &clock).await;
    assert_eq!(spent.tokens, provider.requests() * 25);
}

#[tokio::test]
async fn an_abandoned_call_is_counted() {
    let dir = tempfile::tempdir().unwrap();
    let clock = morning();
    let store = open(&dir.path().join("parlor.db"), &clock).await;
    let world = world(Some(100), None);
    let provider = Arc::new(Provider {
        hangs: true,
        ..Provider::default()
    });
    let meter = meter(&store, &clock);
    let model = meter.metered(provider.clone(), &world);
    let call = tokio::time::timeout(Duration::from_millis(20), ask(&model)).await;
    assert!(call.is_err());
    meter.close().await;
    assert!(spent(&store, &world, &clock).await.calls >= provider.requests());
}

#[tokio::test]
async fn calls_tokens_latency_failures_and_fallbacks_are_recorded() {
    let dir = tempfile::tempdir().unwrap();
    let clock = morning();
    let store = open(&dir.path().join("parlor.db"), &clock).await;
    let world = world(None, None);
    let provider = Arc::new(Provider {
        fails_each: 2,
        ..Provider::default()
    });
    let meter = meter(&store, &clock);
    let model = meter.metered(provider.clone(), &world);
    assert!(ask(&model).await.is_ok());
    assert!(ask(&model).await.is_err());
    model.fell_back();
    meter.close().await;

    let from = clock.now().date_naive() - TimeDelta::days(1);
    let books = store.usage(Some(&world.name), from).await.unwrap();
    let mut expected = Usage {
        calls: 4,
        tokens: TokenCount::new(20, 5),
        fallbacks: 1,
        ..Usage::default()
    };
    expected.failures.insert("server_error".to_owned(), 1);
    expected.latency.record(Duration::from_millis(120));
    assert_eq!(books.len(), 1);
    assert_eq!(
        (books[0].model.as_str(), &books[0].usage),
        (NAME, &expected)
    );
    let spent = spent(&store, &world, &clock).await;
    assert_eq!((spent.calls, spent.tokens), (4, 25), "also without a limit");
}

#[tokio::test]
async fn background_conversations_leave_the_last_quarter_of_the_budget_to_people() {
    let dir = tempfile::tempdir().unwrap();
    let clock = morning();
    let store = open(&dir.path().join("parlor.db"), &clock).await;
    let provider = Arc::new(Provider::default());
    let meter = meter(&store, &clock);
    let model = meter.metered(provider.clone(), &world(Some(40), None));
    for (rank, requests) in [(CallRank::World, 30), (CallRank::Person, 40)] {
        let request = ModelRequest { rank, ..request() };
        while model.complete(&request, None).await.is_ok() {}
        assert_eq!(provider.requests(), requests);
    }
    meter.close().await;

    let books = store.usage(None, clock.now().date_naive()).await.unwrap();
    let usage = &books[0].usage;
    assert_eq!(
        (usage.over_budget, usage.failed(), usage.unpriced_calls()),
        (2, 0, 40)
    );
}

#[tokio::test]
async fn the_default_limit_applies_only_to_hosted_models_in_worlds_without_one() {
    let dir = tempfile::tempdir().unwrap();
    let clock = morning();
    let store = open(&dir.path().join("parlor.db"), &clock).await;
    let meter = meter(&store, &clock);
    meter.limit_hosted_models();

    for (is_local, own_limit, allowed) in [
        (true, None, 2_010),
        (false, None, 2_000),
        (false, Some(100_000), 2_010),
    ] {
        let provider = Provider {
            is_local,
            ..Provider::default()
        };
        let model = meter.metered(Arc::new(provider), &world(own_limit, None));
        let mut answered = 0;
        for _ in 0..2_010 {
            answered += u32::from(model.complete(&request(), None).await.is_ok());
        }
        assert_eq!(answered, allowed);
        meter.close().await;
    }

    // The calls that the default has admitted count towards a limit that is set later.
    meter.limit_server(DailyLimits {
        calls_max: Some(2_001),
        tokens_max: None,
    });
    let model = meter.metered(Arc::new(Provider::default()), &world(None, None));
    assert!(model.complete(&request(), None).await.is_ok());
    assert!(model.complete(&request(), None).await.is_err());
}

#[tokio::test]
async fn lines_summaries_and_embeddings_each_have_their_own_share() {
    let dir = tempfile::tempdir().unwrap();
    let clock = morning();
    let store = open(&dir.path().join("parlor.db"), &clock).await;
    let meter = meter(&store, &clock);
    meter.limit_server(DailyLimits {
        calls_max: Some(20),
        tokens_max: None,
    });
    let model = meter.metered(Arc::new(Provider::default()), &world(Some(30), None));

    for (wants_embeddings, kind, allowed) in [
        (true, CallKind::Answer, 20),
        (false, CallKind::Summary, 2),
        (false, CallKind::Answer, 20),
    ] {
        let request = ModelRequest {
            wants_embeddings,
            kind,
            ..request()
        };
        let mut answered = 0;
        for _ in 0..25 {
            answered += u32::from(model.complete(&request, None).await.is_ok());
        }
        assert_eq!(answered, allowed);
    }

    // The calls that the server's budget refused have cost the world nothing.
    meter.close().await;
    assert_eq!(spent(&store, &world(None, None), &clock).await.calls, 20);
}

#[tokio::test]
async fn a_daily_budget_pays_for_reasoning_and_takes_away_only_what_is_not_needed() {
    let dir = tempfile::tempdir().unwrap();
    let clock = morning();
    let store = open(&dir.path().join("parlor.db"), &clock).await;
    let provider = Arc::new(Provider::default());
    let model = meter(&store, &clock).metered(provider.clone(), &world(None, Some(1_000)));

    // The call that is refused doesn't keep out the smaller one after it.
    for (tokens, needed, admitted) in [
        (2_000, 1_000, None),
        (800, 0, Some(800)),
        (2_000, 300, Some(300)),
    ] {
        let request = ModelRequest {
            reasoning_budget: ReasoningBudget { tokens, needed },
            ..request()
        };
        let result = model.complete(&request, None).await;
        let reasoning_budget = result.map(|_| provider.reasoning_budget.load(Ordering::SeqCst));
        assert_eq!(reasoning_budget.ok(), admitted, "{tokens}, {needed}");
    }
}
