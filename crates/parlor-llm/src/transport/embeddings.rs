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
    pub(super) async fn embed(
        &self,
        request: &ModelRequest,
        left: Duration,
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

        let asking = self
            .http
            .post(format!("{}/{path}", self.model.base()))
            .json(&body);
        let response = asking
            .timeout(left.min(self.options.timeout))
            .send()
            .await
            .map_err(|error| *errors.connection(&error).error)?;

        let status = response.status();
        let headers = response.headers().clone();
        let body = http::body(response, EMBEDDINGS_BYTES_MAX)
            .await
            .map_err(|error| *errors.connection(&error).error)?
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
        let what = "sent no embedding for each text; is it an embedding model?";
        let embeddings = in_order(reply.embeddings).filter(|all| all.len() == texts.len());
        Ok(Reply {
            text: String::new(),
            calls: Vec::new(),
            embeddings: embeddings.ok_or_else(|| errors.error(ModelFault::Garbage, what))?,
            is_cut: false,
            next_reasoning_budget: None,
            version: None,
            sent: None,
            tokens: TokenCount::new(reported.unwrap_or(request.tokens() as u64), 0),
        })
    }
}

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
        .map(|(place, entry)| match entry {
            EmbeddingEntry::Bare(values) => (place, values),
            EmbeddingEntry::Labelled { embedding, index } => (index.unwrap_or(place), embedding),
        })
        .collect();
    numbered.sort_by_key(|(number, _)| *number);

    let dimensions = numbered.first()?.1.len();
    numbered
        .iter()
        .map(|(_, values)| Embedding::of(values).filter(|_| values.len() == dimensions))
        .collect()
}
