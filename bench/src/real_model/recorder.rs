//! Passes requests on to a model, and counts what a cache that holds one prompt would have to read anew.

use anyhow::Context;
use axum::Router;
use axum::body::{Body, Bytes};
use axum::http::header::{ACCEPT_ENCODING, CONTENT_TYPE, HOST};
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use axum::response::IntoResponse;
use parking_lot::Mutex;
use parlor_llm::NamedModel;
use parlor_llm::tokens::estimate;
use serde_json::Value;
use std::sync::Arc;
use tokio::task::JoinSet;

/// The fields in which the providers' requests have their prompt, in the order in which a model reads them.
const PROMPT_FIELDS: [&str; 5] = [
    "tools",
    "system",
    "systemInstruction",
    "messages",
    "contents",
];

/// The tokens of one request, by Parlor's estimate.
#[derive(Debug, Clone, Copy)]
pub(super) struct CountedCall {
    pub(super) tokens: usize,
    pub(super) anew: usize,
}

pub(super) struct CallRecorder {
    /// The model, at the recorder's address.
    pub(super) model: NamedModel,
    cache: Arc<Mutex<OnePromptCache>>,
    _serving: JoinSet<std::io::Result<()>>,
}

impl CallRecorder {
    pub(super) async fn start(real: &NamedModel) -> anyhow::Result<Self> {
        let cache = Arc::<Mutex<OnePromptCache>>::default();
        let base: reqwest::Url = real.base().parse()?;
        let origin = base.origin().ascii_serialization();
        let client = reqwest::Client::new();

        let counting = cache.clone();
        let app = Router::new().fallback(
            move |method: Method, uri: Uri, mut headers: HeaderMap, body: Bytes| async move {
                counting
                    .lock()
                    .read(&serde_json::from_slice(&body).unwrap_or_default());
                headers.remove(HOST);
                headers.remove(ACCEPT_ENCODING);
                let request = client
                    .request(method, format!("{origin}{uri}"))
                    .headers(headers)
                    .body(body);
                let Ok(reply) = request.send().await else {
                    return StatusCode::BAD_GATEWAY.into_response();
                };

                let mut headers = HeaderMap::new();
                headers.extend(
                    reply
                        .headers()
                        .get(CONTENT_TYPE)
                        .map(|kind| (CONTENT_TYPE, kind.clone())),
                );
                (
                    reply.status(),
                    headers,
                    Body::from_stream(reply.bytes_stream()),
                )
                    .into_response()
            },
        );

        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await?;
        let address = format!(
            "http://{}{}",
            listener.local_addr()?,
            base.path().trim_end_matches('/')
        );
        let model = NamedModel::new(real.provider().as_str(), real.model(), Some(&address))
            .context("the model can't be named at the recorder's address")?;
        let mut serving = JoinSet::new();
        serving.spawn(axum::serve(listener, app).into_future());
        Ok(Self {
            model,
            cache,
            _serving: serving,
        })
    }

    /// The calls since this was last asked.
    pub(super) fn take_calls(&self) -> Vec<CountedCall> {
        std::mem::take(&mut self.cache.lock().calls)
    }
}

#[derive(Default)]
struct OnePromptCache {
    /// The turns of the latest prompt.
    held: Vec<String>,
    calls: Vec<CountedCall>,
}

impl OnePromptCache {
    fn read(&mut self, request: &Value) {
        let parts = PROMPT_FIELDS.iter().filter_map(|field| request.get(field));
        let turns: Vec<_> = parts
            .flat_map(|part| {
                part.as_array()
                    .map_or(std::slice::from_ref(part), Vec::as_slice)
            })
            .map(text_of)
            .collect();
        if turns.is_empty() {
            return;
        }

        let whole = turns.concat();
        let cached = if !self.held.is_empty()
            && turns.len() > self.held.len()
            && turns.starts_with(&self.held)
        {
            // The turn that follows is the reply, which the model has cached while it wrote.
            turns[..=self.held.len()].concat().len()
        } else {
            whole
                .bytes()
                .zip(self.held.concat().bytes())
                .take_while(|(one, other)| one == other)
                .count()
        };
        self.calls.push(CountedCall {
            tokens: estimate(&whole),
            anew: estimate(&whole[whole.floor_char_boundary(cached)..]),
        });
        self.held = turns;
    }
}

/// All the text of a turn or a tool, without the fields that only label it.
fn text_of(part: &Value) -> String {
    match part {
        Value::String(text) => text.clone(),
        Value::Array(items) => items.iter().map(text_of).collect(),
        Value::Object(fields) => fields
            .iter()
            .filter(|(key, _)| !matches!(key.as_str(), "role" | "type" | "cache_control"))
            .map(|(_, value)| text_of(value))
            .collect(),
        _ => String::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn only_what_follows_the_last_prompt_and_its_reply_is_read_anew() {
        let mut cache = OnePromptCache::default();
        let talk = [
            "You are Ines.",
            "Hello there.",
            "Good evening to you.",
            "Is it cold?",
        ];
        for turns in [&talk[..2], &talk, &["Answer yes or no."], &talk] {
            cache.read(&json!({ "messages": Vec::from_iter(turns.iter().map(|text| json!({ "content": text }))) }));
        }
        assert_eq!(cache.calls[1].anew, estimate("Is it cold?"));
        assert_eq!(cache.calls[3].anew, cache.calls[3].tokens);
    }
}
