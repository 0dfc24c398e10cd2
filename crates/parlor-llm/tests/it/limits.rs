//! Slots, breaker, deadline and size: what a client never exceeds.

use std::sync::Arc;
use std::time::Duration;

use chrono::DateTime;
use futures::future::join_all;
use parlor_fake_provider::{FakeProvider, Fault};
use parlor_llm::model::{ModelFault, ModelRequest};
use parlor_llm::{
    BreakerOptions, ClientBuildError, ClientOptions, Clients, ModelSpec, Provider, ProviderKeys,
};
use parlor_model::{Dice, ManualClock, SystemClock};
use uuid::Uuid;

use super::support::{ask, client, client_of, options, until, watch};

#[tokio::test]
async fn no_more_calls_run_than_there_are_slots() {
    let provider = FakeProvider::start().await;
    provider.set_latency(Duration::from_millis(20));
    let options = ClientOptions {
        concurrency_max: 4,
        ..options()
    };
    let model = client(&provider, Provider::OpenAi, &options);

    let results = join_all((0..40).map(|_| ask(&*model))).await;

    assert!(results.iter().all(Result::is_ok));
    assert_eq!(provider.concurrent_max(), 4);
}

#[tokio::test]
async fn waiting_for_a_slot_does_not_count_towards_the_deadline() {
    let provider = FakeProvider::start().await;
    provider.fail_next([Some(Fault::Silence)]);
    let options = ClientOptions {
        concurrency_max: 1,
        timeout: Duration::from_secs(60),
        deadline: Duration::from_secs(1),
        ..options()
    };
    let model = client(&provider, Provider::OpenAi, &options);

    let (first, second) = futures::join!(ask(&*model), ask(&*model));

    assert_eq!(first.unwrap_err().kind, ModelFault::Timeout);
    second.unwrap();
}

#[tokio::test]
async fn a_local_model_is_waited_for_once_and_the_error_names_the_setting() {
    let provider = FakeProvider::start().await;
    provider.fail_where(|_| Some(Fault::Silence));
    let options = ClientOptions {
        local_timeout: Some(Duration::from_millis(200)),
        attempts_max: 3,
        ..options()
    };
    for of in Provider::ALL {
        let error = watch(&*client(&provider, of, &options))
            .await
            .0
            .unwrap_err();

        assert_eq!(error.requests, 1, "{of}");
        assert!(error.message.contains("llm_timeout"), "{error}");
    }
}

#[tokio::test]
async fn an_abandoned_call_frees_its_slot_and_its_connection() {
    let provider = FakeProvider::start().await;
    provider.fail_next([Some(Fault::Silence)]);
    let options = ClientOptions {
        concurrency_max: 1,
        ..options()
    };
    let model = client(&provider, Provider::OpenAi, &options);

    let call = {
        let model = Arc::clone(&model);
        tokio::spawn(async move { ask(&*model).await })
    };
    until("the call is on its way", || provider.running() == 1).await;
    call.abort();
    until("the provider is left alone", || provider.running() == 0).await;

    assert!(ask(&*model).await.is_ok());
}

#[tokio::test]
async fn the_breaker_opens_after_failures_and_closes_after_a_success() {
    let provider = FakeProvider::start().await;
    let clock = Arc::new(ManualClock::new(DateTime::UNIX_EPOCH));
    let options = ClientOptions {
        breaker: BreakerOptions {
            failing_for: Duration::ZERO,
            failures: 3,
            open_for: Duration::from_secs(15),
        },
        ..options()
    };
    let spec = provider.spec(Provider::OpenAi, "m");
    let model = client_of(&spec, &provider.keys(), &options, clock.clone());
    provider.fail_next(vec![Some(Fault::Status(500)); 3]);
    for _ in 0..3 {
        ask(&*model).await.unwrap_err();
    }

    let shut = ask(&*model).await.unwrap_err();
    assert_eq!(shut.kind, ModelFault::BreakerOpen);
    assert_eq!(shut.retry_after, Some(Duration::from_secs(15)));
    assert_eq!(provider.count(), 3, "nobody was sent there");

    clock.advance(Duration::from_secs(15));
    ask(&*model).await.unwrap();
    ask(&*model).await.unwrap();
}

#[tokio::test]
async fn deliberate_rejections_do_not_open_the_breaker() {
    let provider = FakeProvider::start().await;
    let options = ClientOptions {
        breaker: BreakerOptions {
            failures: 2,
            failing_for: Duration::ZERO,
            ..BreakerOptions::default()
        },
        ..options()
    };
    let model = client(&provider, Provider::OpenAi, &options);
    let limited = Some(Fault::RateLimited(None));
    provider.fail_next([
        limited.clone(),
        limited,
        Some(Fault::Html),
        Some(Fault::Html),
    ]);
    for _ in 0..4 {
        ask(&*model).await.unwrap_err();
    }

    assert!(ask(&*model).await.is_ok());
}

#[tokio::test]
async fn models_behind_one_endpoint_share_its_breaker() {
    let provider = FakeProvider::start().await;
    let options = ClientOptions {
        breaker: BreakerOptions {
            failures: 1,
            failing_for: Duration::ZERO,
            ..BreakerOptions::default()
        },
        ..options()
    };
    let dice = Dice::new(7, Uuid::nil());
    let clients = Clients::new(provider.keys(), options, Arc::new(SystemClock), dice);
    let of = |of, model| clients.get(&provider.spec(of, model)).unwrap();
    provider.fail_next([Some(Fault::Status(500))]);
    ask(&*of(Provider::OpenAi, "a")).await.unwrap_err();

    let neighbour = ask(&*of(Provider::OpenAi, "b")).await.unwrap_err();
    let stranger = ask(&*of(Provider::Gemini, "b")).await;

    assert_eq!(neighbour.kind, ModelFault::BreakerOpen);
    assert!(stranger.is_ok());
    assert!(Arc::ptr_eq(
        &of(Provider::OpenAi, "a"),
        &of(Provider::OpenAi, "a")
    ));
}

#[tokio::test]
async fn an_endless_reply_is_cut_off_at_the_size_limit() {
    let provider = FakeProvider::start().await;
    let options = ClientOptions {
        reply_bytes_max: 16 * 1024,
        ..options()
    };
    for of in Provider::ALL {
        let model = client(&provider, of, &options);
        provider.fail_next([Some(Fault::Endless)]);

        let (result, pieces) = watch(&*model).await;

        assert_eq!(result.unwrap_err().kind, ModelFault::Garbage, "{of}");
        let shown: usize = pieces.iter().map(String::len).sum();
        assert!(shown <= options.reply_bytes_max + 1_024, "{of}: {shown}");
        until("the provider is left alone", || provider.running() == 0).await;
    }
}

#[tokio::test]
async fn an_official_endpoint_needs_a_key_and_the_error_names_its_variable() {
    let clock = Arc::new(SystemClock);
    let dice = Dice::new(7, Uuid::nil());
    let clients = Clients::new(ProviderKeys::default(), options(), clock, dice);
    let error = |text: &str| {
        let spec: ModelSpec = text.parse().unwrap();
        clients.get(&spec).err()
    };

    let missing = error("gemini:gemini-3.5-flash-lite").unwrap().to_string();

    assert!(missing.contains("GEMINI_API_KEY"), "{missing}");
    assert_eq!(error("none"), Some(ClientBuildError::NoModel));
    assert_eq!(error("ollama:llama3.2"), None);
}

#[tokio::test]
async fn an_empty_request_is_not_sent() {
    let provider = FakeProvider::start().await;
    let model = client(&provider, Provider::OpenAi, &options());

    let error = model
        .complete(&ModelRequest::default(), None)
        .await
        .unwrap_err();

    assert_eq!(error.kind, ModelFault::BadRequest);
    assert_eq!(provider.count(), 0);
}
