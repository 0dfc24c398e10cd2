//! Asks a provider which models it has, and what it says about them.

mod chat_models;
mod loaded;
mod temperature;

pub(super) use loaded::are_loaded;
pub use temperature::is_known_to_ignore_temperature;
pub(super) use temperature::{FLASH_ALIASES, gemini_version, ignores_temperature};

use super::fault::{ErrorContext, NOT_JSON};
use super::http;
use super::list_entry::LIST_BYTES_MAX;
use super::model::{ModelError, ModelFault};
use super::spec::{NamedModel, Provider};
use super::transport::Transport;
use chrono::{DateTime, Utc};
use serde_json::Value;

/// Of several embedding models, this one is offered if it is there, because it costs least.
const USUAL_EMBEDDINGS: &str = "text-embedding-3-small";

/// Says whether a list's entry, which has this name, is wanted.
type EntryFilter<'a> = &'a (dyn Fn(&Value, &str) -> bool + Sync);

/// Returns the names of the models for chat at the transport's endpoint, in the provider's order.
pub(super) async fn names(
    transport: &Transport,
    now: DateTime<Utc>,
) -> Result<Vec<String>, ModelError> {
    let provider = transport.model.provider();
    listed(
        transport,
        address(&transport.model),
        &|entry, name| chat_models::is_offered(entry, name, provider, now.date_naive()),
        now,
    )
    .await
}

/// Returns the name of an embedding model at the transport's endpoint, if it lists one.
pub(super) async fn embedding_model(transport: &Transport, now: DateTime<Utc>) -> Option<String> {
    let endpoint = &transport.model;
    let embeds = |entry: &Value, name: &str| chat_models::embeds(entry, name, now.date_naive());
    let mut names = listed(transport, address(endpoint), &embeds, now)
        .await
        .ok()?;
    if names.is_empty() && endpoint.provider() == Provider::OpenAi {
        // OpenRouter has a list of its own for them.
        let apart = format!("{}/embeddings/models", endpoint.base());
        names = listed(transport, apart, &embeds, now).await.ok()?;
    }

    names
        .iter()
        .find(|name| name.ends_with(USUAL_EMBEDDINGS))
        .or(names.first())
        .cloned()
}

async fn listed(
    transport: &Transport,
    address: String,
    is_wanted: EntryFilter<'_>,
    now: DateTime<Utc>,
) -> Result<Vec<String>, ModelError> {
    let errors = ErrorContext {
        name: "the provider",
        ..transport.errors(now)
    };

    let request = transport.http.get(address);
    let response = request
        .timeout(transport.options.timeout)
        .send()
        .await
        .map_err(|error| *errors.connection(&error).error)?;
    let status = response.status();
    let headers = response.headers().clone();
    let body = http::body(response, LIST_BYTES_MAX)
        .await
        .map_err(|error| *errors.connection(&error).error)?
        .ok_or_else(|| errors.error(ModelFault::Garbage, "sent too long a list"))?;
    let body = String::from_utf8_lossy(&body);

    let no_list = || {
        let what = "has no list of models; is it the right address?";
        errors.error(ModelFault::BadRequest, what)
    };
    if !status.is_success() {
        let error = errors.rejection(status, &body, &headers).error;
        return Err(match error.kind {
            ModelFault::UnknownModel => no_list(),
            _ => *error,
        });
    }

    let list =
        serde_json::from_str(&body).map_err(|_| errors.error(ModelFault::Garbage, NOT_JSON))?;
    let mut names = names_in(&list, transport.model.provider(), is_wanted).ok_or_else(no_list)?;
    names.retain(|name| {
        transport.model.renamed(name).is_some() && !errors.key.is_some_and(|key| key.is_in(name))
    });
    Ok(names)
}

fn address(endpoint: &NamedModel) -> String {
    let path = match endpoint.provider() {
        Provider::OpenAi => "models",
        Provider::Anthropic => "models?limit=1000",
        Provider::Gemini => "models?pageSize=1000",
        Provider::Ollama => "api/tags",
    };
    format!("{}/{path}", endpoint.base())
}

/// Returns `None` if `list` is not in the provider's list format.
fn names_in(list: &Value, provider: Provider, is_wanted: EntryFilter<'_>) -> Option<Vec<String>> {
    let (entries, field) = match provider {
        Provider::OpenAi | Provider::Anthropic => (list.get("data").unwrap_or(list), "id"),
        Provider::Gemini | Provider::Ollama => (list.get("models")?, "name"),
    };
    let names = entries.as_array()?.iter().filter_map(|entry| {
        let name = entry[field].as_str()?;
        let name = match provider {
            Provider::Gemini => name.strip_prefix("models/").unwrap_or(name),
            _ => name,
        };
        is_wanted(entry, name).then(|| name.to_owned())
    });
    Some(names.collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn every_form_of_a_list_is_read() {
        let today = chrono::NaiveDate::default();
        let gemini = json!({"models": [
            {"name": "models/a", "supportedGenerationMethods": ["generateContent"]},
            {"name": "models/b", "supportedGenerationMethods": ["embedContent"]},
        ]});
        for (provider, list) in [
            (Provider::Gemini, gemini),
            (Provider::OpenAi, json!({"data": [{"id": "a"}]})),
            (
                Provider::OpenAi,
                json!([{"id": "nomic-embed-text"}, {"id": "a"}]),
            ),
            (Provider::Anthropic, json!({"data": [{"id": "a"}]})),
            (Provider::Ollama, json!({"models": [{"name": "a"}]})),
        ] {
            let chats =
                |entry: &Value, name: &str| chat_models::is_offered(entry, name, provider, today);
            assert_eq!(
                names_in(&list, provider, &chats),
                Some(vec!["a".to_owned()])
            );
            assert_eq!(names_in(&json!({"hello": 1}), provider, &chats), None);
        }
    }
}
