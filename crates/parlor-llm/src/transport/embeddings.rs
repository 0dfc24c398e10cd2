//! Asks for embeddings in each provider's form.

use super::{Reply, Transport};
use crate::fault::{ErrorContext, NOT_JSON};
use crate::http;
use crate::model::{ModelError, ModelFault, ModelRequest};
use crate::spec::{NamedModel, Provider};
use chrono::{DateTime, Utc};
use parlor_model::TokenCount;
use parlor_ranking::Embedding;
use serde::Deserialize;
use serde_json::{Value, json};
use std::time::Duration;

const EMBEDDINGS_BYTES_MAX: usize = 32 << 20;

#[derive(Deserialize)]
struct EmbeddingsReply {
    #[serde(alias = "data")]
    embeddings: Vec<EmbeddingEntry>,
    /// OpenAI's count, and Ollama's.
    #[serde(default)]
    usage: Value,
    prompt_eval_count: Option<u64>,
}

#[derive(Deserialize)]
#[serde(untagged)]
enum EmbeddingEntry {
    Bare(Vec<f32>),
    Labelled {
        #[serde(alias = "values")]
        embedding: Vec<f32>,
        index: Option<usize>,
    },
}

impl Transport {
    /// Asks for an embedding of the text of each turn in `request`. The reply has them in the same order, and no text.
    pub(super) async fn embed(
        &self,
        request: &ModelRequest,
        time_left: Duration,
        now: DateTime<Utc>,
    ) -> Result<Reply, ModelError> {
        let errors = ErrorContext {
            request: Some(request),
            ..self.errors(now)
        };
        let texts: Vec<_> = request
            .turns
            .iter()
            .map(|turn| turn.text.as_str())
            .collect();
        let (path, body) = path_and_body(&self.model, &texts);

        let response = self
            .http
            .post(format!("{}/{path}", self.model.base()))
            .json(&body)
            .timeout(time_left.min(self.options.timeout))
            .send()
            .await
            .map_err(|error| *errors.connection_failure(&error).error)?;

        let status = response.status();
        let headers = response.headers().clone();
        let body = http::read_body(response, EMBEDDINGS_BYTES_MAX)
            .await
            .map_err(|error| *errors.connection_failure(&error).error)?
            .ok_or_else(|| errors.error(ModelFault::Garbage, "sent too long a reply"))?;
        if !status.is_success() {
            return Err(*errors
                .rejection(status, &String::from_utf8_lossy(&body), &headers)
                .error);
        }

        let reply: EmbeddingsReply = serde_json::from_slice(&body)
            .map_err(|_| errors.error(ModelFault::Garbage, NOT_JSON))?;
        let reported = reply
            .prompt_eval_count
            .or(reply.usage["prompt_tokens"].as_u64());
        let embeddings = in_order(reply.embeddings)
            .filter(|embeddings| embeddings.len() == texts.len())
            .ok_or_else(|| {
                let problem = "sent no embedding for each text; is it an embedding model?";
                errors.error(ModelFault::Garbage, problem)
            })?;
        Ok(Reply {
            text: String::new(),
            calls: Vec::new(),
            embeddings,
            is_cut: false,
            next_reasoning_budget: None,
            version: None,
            sent: None,
            tokens: TokenCount::new(reported.unwrap_or(request.tokens() as u64), 0),
        })
    }
}

/// The path below the provider's base address, and the body, of a request to embed `texts`.
fn path_and_body(named: &NamedModel, texts: &[&str]) -> (String, Value) {
    let model = named.model();
    match named.provider() {
        Provider::OpenAi | Provider::Anthropic => (
            "embeddings".to_owned(),
            json!({"model": model, "input": texts}),
        ),
        Provider::Ollama => (
            "api/embed".to_owned(),
            json!({"model": model, "input": texts}),
        ),
        Provider::Gemini => {
            let model = format!("models/{model}");
            let requests: Vec<_> = texts
                .iter()
                .map(|text| json!({"model": model, "content": {"parts": [{"text": text}]}}))
                .collect();
            (
                format!("models/{}:batchEmbedContents", named.model_in_path()),
                json!({ "requests": requests }),
            )
        }
    }
}

/// Sorts the embeddings by index. Returns `None` unless all are usable and have the same dimensions.
fn in_order(entries: Vec<EmbeddingEntry>) -> Option<Vec<Embedding>> {
    let mut numbered: Vec<_> = entries
        .into_iter()
        .enumerate()
        .map(|(position, entry)| match entry {
            EmbeddingEntry::Bare(values) => (position, values),
            EmbeddingEntry::Labelled { embedding, index } => (index.unwrap_or(position), embedding),
        })
        .collect();
    numbered.sort_by_key(|(number, _)| *number);

    let (_, first) = numbered.first()?;
    if numbered
        .iter()
        .any(|(_, values)| values.len() != first.len())
    {
        return None;
    }
    numbered
        .iter()
        .map(|(_, values)| Embedding::of(values))
        .collect()
}
