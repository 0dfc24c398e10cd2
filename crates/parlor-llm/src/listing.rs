//! Asks a provider which models it has, and what it says about them.

mod chat_models;
mod loaded;
mod temperature;

pub(super) use loaded::are_loaded;
pub use temperature::is_known_to_ignore_temperature;
pub(super) use temperature::{FLASH_ALIASES, gemini_version, ignores_temperature};

use super::fault::{ErrorContext, NOT_JSON};
use super::http;
use super::list_entry::{LIST_BYTES_MAX, remote_host};
use super::model::{ModelError, ModelFault};
use super::spec::{NamedModel, Provider};
use super::transport::Transport;
use chrono::{DateTime, Utc};
use serde_json::Value;

/// If an endpoint has several embedding models, this one is preferred, because it costs least.
const PREFERRED_EMBEDDING_MODEL: &str = "text-embedding-3-small";

/// Takes an entry of a model list and the model's name, and returns whether the model is wanted.
type EntryFilter<'a> = &'a (dyn Fn(&Value, &str) -> bool + Sync);

/// Which models of an endpoint are listed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ListScope {
    All,
    /// Those that the endpoint runs itself, without those whose prompts Ollama forwards to another host.
    NotForwarded,
}

/// Returns the names of the models for chat at the transport's endpoint, in the provider's order.
pub(super) async fn chat_model_names(
    transport: &Transport,
    scope: ListScope,
    now: DateTime<Utc>,
) -> Result<Vec<String>, ModelError> {
    let provider = transport.model.provider();
    let is_wanted = |entry: &Value, name: &str| {
        chat_models::is_offered(entry, name, provider, now.date_naive())
            && (scope == ListScope::All || remote_host(entry).is_none())
    };
    fetch_names(transport, list_address(&transport.model), &is_wanted, now).await
}

/// The host to which the endpoint forwards the prompts for the transport's model, if its list names one.
pub(super) async fn forwarding_host(transport: &Transport) -> Option<String> {
    let model = &transport.model;
    if model.provider() != Provider::Ollama {
        return None;
    }

    let request = transport.http.get(list_address(model));
    let list: Value = http::fetch_json(request.timeout(transport.options.timeout), LIST_BYTES_MAX)
        .await
        .ok()?;
    let tagged = format!("{}:latest", model.model());
    let entry = list["models"]
        .as_array()?
        .iter()
        .find(|entry| entry["name"] == model.model() || entry["name"] == tagged)?;
    let address = remote_host(entry)?;
    let url = reqwest::Url::parse(address).ok();
    let host = url.as_ref().and_then(reqwest::Url::host_str);
    Some(host.unwrap_or(address).to_owned())
}

/// Returns the name of an embedding model that the transport's endpoint runs itself, if it lists one.
pub(super) async fn embedding_model(transport: &Transport, now: DateTime<Utc>) -> Option<String> {
    let endpoint = &transport.model;
    let embeds = |entry: &Value, name: &str| {
        chat_models::embeds(entry, name, now.date_naive()) && remote_host(entry).is_none()
    };
    let mut names = fetch_names(transport, list_address(endpoint), &embeds, now)
        .await
        .ok()?;
    if names.is_empty() && endpoint.provider() == Provider::OpenAi {
        // OpenRouter lists its embedding models at an address of their own.
        let embeddings_address = format!("{}/embeddings/models", endpoint.base());
        names = fetch_names(transport, embeddings_address, &embeds, now)
            .await
            .ok()?;
    }

    names
        .iter()
        .find(|name| name.ends_with(PREFERRED_EMBEDDING_MODEL))
        .or(names.first())
        .cloned()
}

/// Fetches the model list at `address`, and returns the names that `is_wanted` accepts.
async fn fetch_names(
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
        .map_err(|error| *errors.connection_failure(&error).error)?;
    let status = response.status();
    let headers = response.headers().clone();
    let body = http::read_body(response, LIST_BYTES_MAX)
        .await
        .map_err(|error| *errors.connection_failure(&error).error)?
        .ok_or_else(|| errors.error(ModelFault::Garbage, "sent too long a list"))?;
    let body = String::from_utf8_lossy(&body);

    let no_list = || {
        let problem = "has no list of models; is it the right address?";
        errors.error(ModelFault::BadRequest, problem)
    };
    if !status.is_success() {
        let error = errors.rejection(status, &body, &headers).error;
        return Err(match error.kind {
            // No model was named, so what the provider hasn't found is the list itself.
            ModelFault::UnknownModel => no_list(),
            _ => *error,
        });
    }

    let list =
        serde_json::from_str(&body).map_err(|_| errors.error(ModelFault::Garbage, NOT_JSON))?;
    let mut names = names_in(&list, transport.model.provider(), is_wanted).ok_or_else(no_list)?;
    // The names are shown to people, so drop those that are no valid model names or that echo the key.
    names.retain(|name| {
        transport.model.with_model_name(name).is_some()
            && !errors.key.is_some_and(|key| key.is_in(name))
    });
    Ok(names)
}

fn list_address(endpoint: &NamedModel) -> String {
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
