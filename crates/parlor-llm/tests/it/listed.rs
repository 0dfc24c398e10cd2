//! What a server says about a model, apart from its replies.

use parlor_fake_provider::FakeProvider;
use parlor_llm::{ClientOptions, Provider};
use parlor_model::SystemClock;
use serde_json::{Value, json};
use std::sync::Arc;

use super::support::{client, client_of, options};

#[tokio::test]
async fn a_temperature_is_ignored_if_google_or_the_servers_list_says_so() {
    let provider = FakeProvider::start().await;
    let list = json!({"data": [
        {"id": "fixed", "supported_parameters": ["tools"]},
        {"id": "free", "supported_parameters": ["tools", "temperature"]},
        {"id": "auto", "supported_parameters": []},
        {"id": "plain"},
        {"id": "google/gemini-4-neon", "supported_parameters": ["temperature"]},
    ]});
    provider.describe("/v1/models", list);

    for (api, name, is_ignored) in [
        (Provider::OpenAi, "fixed", true),
        (Provider::OpenAi, "free", false),
        (Provider::OpenAi, "auto", false),
        (Provider::OpenAi, "plain", false),
        (Provider::OpenAi, "unlisted", false),
        (Provider::OpenAi, "google/gemini-4-neon", true),
        (Provider::Gemini, "gemini-3.5-flash-lite", true),
        (Provider::Gemini, "gemini-3.5-flash", false),
        (Provider::Anthropic, "fixed", false),
    ] {
        let spec = provider.spec(api, name);
        let model = client_of(&spec, &provider.keys(), &options(), Arc::new(SystemClock));

        assert_eq!(model.ignores_temperature().await, is_ignored, "{spec}");
    }
    assert_eq!(provider.count(), 0);
}

/// A router of llama.cpp, whose model is not loaded yet and has no place for tools.
async fn router() -> FakeProvider {
    let provider = FakeProvider::start().await;
    let entry =
        json!({"id": "test-model", "owned_by": "llamacpp", "status": {"value": "unloaded"}});
    provider.describe("/v1/models", json!({"data": [{"id": "other"}, entry]}));
    let own = json!({"role": "router", "default_generation_settings": {"n_ctx": 0}});
    provider.describe("/props", own);
    let props = json!({"default_generation_settings": {"n_ctx": 2_048},
        "chat_template_caps": {"supports_tools": false}});
    provider.describe("/props?model=test-model", props);
    provider.describe("/props?model=test-model&autoload=false", Value::Null);
    provider
}

#[tokio::test]
async fn llama_cpps_router_is_asked_about_the_model_by_name() {
    let provider = router().await;
    let model = client(&provider, Provider::OpenAi, &options());

    assert_eq!(model.context_tokens().await, Some(2_048));
    assert!(model.habits().ignores_tools);
}

#[tokio::test]
async fn a_model_that_may_never_be_used_is_not_loaded_to_learn_its_size() {
    let provider = router().await;
    let options = ClientOptions {
        loads_models: false,
        ..options()
    };
    let model = client(&provider, Provider::OpenAi, &options);

    assert_eq!(model.context_tokens().await, None);
}
