//! What operators see of the calls.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use metrics_util::debugging::{DebugValue, DebuggingRecorder};
use parlor_fake_provider::{FakeProvider, Fault};
use parlor_llm::{BreakerOptions, ClientOptions, Provider};
use parlor_model::SystemClock;

use super::support::{ask, client_of, options};

#[test]
fn calls_tokens_retries_and_the_breaker_are_reported_as_metrics() {
    let recorder = DebuggingRecorder::new();
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .unwrap();

    metrics::with_local_recorder(&recorder, || runtime.block_on(a_good_call_and_a_bad_one()));

    let shown: HashMap<_, _> = recorder
        .snapshotter()
        .snapshot()
        .into_vec()
        .into_iter()
        .map(|(key, _, _, value)| (named(key.key()), value))
        .collect();
    for (name, count) in [
        ("parlor_model_calls_total openai m ok", 1),
        ("parlor_model_calls_total openai m server_error", 1),
        ("parlor_model_tokens_total openai m in", 6),
        ("parlor_model_tokens_total openai m out", 5),
        ("parlor_model_retries_total openai m server_error", 2),
    ] {
        let counted = DebugValue::Counter(count);
        assert_eq!(shown.get(name), Some(&counted), "{name} in {shown:#?}");
    }
    let DebugValue::Histogram(took) = &shown["parlor_model_call_seconds openai m"] else {
        panic!("{shown:#?}");
    };
    assert_eq!(took.len(), 2);
    let gauge = |name: &str| {
        let found = shown.iter().find(|(key, _)| key.starts_with(name));
        found.unwrap().1
    };
    let is = |value: f64| DebugValue::Gauge(value.into());
    assert_eq!(gauge("parlor_model_breaker_state "), &is(2.0));
    assert_eq!(gauge("parlor_model_attempts_in_flight "), &is(0.0));
}

/// The name of a metric and the values of its labels.
fn named(key: &metrics::Key) -> String {
    let labels = key.labels().map(metrics::Label::value);
    let words: Vec<_> = std::iter::once(key.name()).chain(labels).collect();
    words.join(" ")
}

async fn a_good_call_and_a_bad_one() {
    let provider = FakeProvider::start().await;
    let options = ClientOptions {
        attempts_max: 2,
        breaker: BreakerOptions {
            failures: 2,
            failing_for: Duration::ZERO,
            ..BreakerOptions::default()
        },
        ..options()
    };
    let spec = provider.spec(Provider::OpenAi, "m");
    let model = client_of(&spec, &provider.keys(), &options, Arc::new(SystemClock));
    let failure = Some(Fault::Status(500));
    provider.fail_next([failure.clone(), None, failure.clone(), failure]);
    ask(&*model).await.unwrap();
    ask(&*model).await.unwrap_err();
}
