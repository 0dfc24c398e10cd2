//! Where a world's topics come from besides its file: a feed by URL, a file beside the world's or among those that
//! come with the program, or a language model.

use anyhow::{Context, bail, ensure};
use async_trait::async_trait;
use parlor_engine::settings::pool::Pool;
use parlor_model::conversations::topic::Topic;
use parlor_services::decision::DecisionRequest;
use parlor_workers::companions::{CurrentAuthors, TopicSource};
use parlor_world_files::bundled;
use parlor_world_files::topics::feed::{TOPICS_MAX, tidy, topics_of};
use parlor_world_files::topics::{MODEL, is_url};
use serde_json::{Value, json};
use std::sync::Arc;
use std::time::Duration;

/// Largest feed or file, in bytes.
const BYTES_MAX: usize = 4 << 20;
const TIMEOUT: Duration = Duration::from_secs(15);

/// How many topics a model is asked for.
const TOPICS_REQUESTED: usize = 20;

/// A feed or a file.
struct NamedSource {
    /// A URL or a path.
    source: String,
    /// The default category of a feed's topics.
    category: Option<String>,
}

/// The source that a world names, if it names one.
pub fn source(pool: &Pool, about: &str, authors: CurrentAuthors) -> Option<Arc<dyn TopicSource>> {
    let source = pool.source.clone()?;
    if source == MODEL {
        return Some(Arc::new(ModelSource {
            authors,
            about: about.to_owned(),
            categories: pool.weights.keys().cloned().collect(),
        }));
    }
    Some(Arc::new(NamedSource {
        source,
        category: pool.category.clone(),
    }))
}

/// Gets topics from one of the world's language models.
struct ModelSource {
    authors: CurrentAuthors,
    about: String,
    /// The categories that the world has weights for.
    categories: Vec<String>,
}

#[async_trait]
impl TopicSource for ModelSource {
    async fn fetch(&self) -> Result<Vec<Topic>, String> {
        let missing = "there is no language model to ask: set --llm, and a dialect of kind \"llm\"";
        let model = (self.authors)().into_values().next().ok_or(missing)?;
        let reply = model
            .decide(&self.question())
            .await
            .map_err(|undecided| undecided.reason)?;

        let topics: Vec<Topic> = reply["topics"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(parse_topic)
            .take(TOPICS_MAX)
            .collect();
        if topics.is_empty() {
            return Err("the language model named no topics".to_owned());
        }
        Ok(topics)
    }
}

fn parse_topic(topic: &Value) -> Option<Topic> {
    let category = topic["category"].as_str().and_then(tidy);
    Some(Topic {
        text: tidy(topic["text"].as_str()?)?,
        category: category.map(|name| name.to_lowercase()),
        sentiment: topic["sentiment"].as_f64().unwrap_or(0.0).clamp(-1.0, 1.0),
        season: None,
        until: None,
    })
}

impl ModelSource {
    /// The request that asks the model for topics, with the schema of its answer.
    fn question(&self) -> DecisionRequest {
        let categories_hint = match self.categories.as_slice() {
            [] => String::new(),
            categories => format!(" Categories that are known: {}.", categories.join(", ")),
        };
        let text = format!(
            "Name {TOPICS_REQUESTED} harmless topics of a few words each that everybody could have an opinion about \
             this week, each with a category of one word and how most people feel about it, from -1 to 1.{categories_hint}"
        );

        let schema = json!({
            "type": "object",
            "properties": { "topics": {
                "type": "array", "minItems": 1, "maxItems": 100,
                "items": {
                    "type": "object",
                    "properties": {
                        "text": { "type": "string", "minLength": 1 },
                        "category": { "type": "string", "minLength": 1 },
                        "sentiment": { "type": "number", "minimum": -1, "maximum": 1 },
                    },
                    "required": ["text", "category", "sentiment"],
                    "additionalProperties": false,
                },
            }},
            "required": ["topics"],
            "additionalProperties": false,
        });

        let setting = format!("You find what is talked about in a world. {}", self.about);
        DecisionRequest::new("topics", &setting, &text, schema)
    }
}

#[async_trait]
impl TopicSource for NamedSource {
    async fn fetch(&self) -> Result<Vec<Topic>, String> {
        self.topics().await.map_err(|error| format!("{error:#}"))
    }
}

impl NamedSource {
    /// Reads the topics from the source's URL or file. Fails if there are none.
    async fn topics(&self) -> anyhow::Result<Vec<Topic>> {
        let bytes = if is_url(&self.source) {
            download(&self.source).await?
        } else {
            self.read_file().await?
        };

        let topics = topics_of(&bytes, self.category.as_deref())?;
        if topics.is_empty() {
            // A URL may contain a secret, so only a path is named in the error.
            ensure!(!is_url(&self.source), "the feed has no topics");
            bail!("'{}' has no topics", self.source);
        }
        Ok(topics)
    }

    /// Reads the source as a file. A plain name is that of a bundled file, because loading a world gives the others
    /// their directory.
    async fn read_file(&self) -> anyhow::Result<Vec<u8>> {
        if let Some(text) = bundled::text(&self.source) {
            return Ok(text.into());
        }
        let bytes = tokio::fs::read(&self.source)
            .await
            .with_context(|| format!("'{}' can't be read", self.source))?;
        if bytes.len() > BYTES_MAX {
            bail!("'{}' is larger than 4 MiB", self.source);
        }
        Ok(bytes)
    }
}

/// Fetches a feed, and gives up as soon as it is larger than [`BYTES_MAX`].
async fn download(url: &str) -> anyhow::Result<Vec<u8>> {
    let client = reqwest::Client::builder()
        .user_agent(parlor_model::process::http::USER_AGENT)
        .timeout(TIMEOUT)
        .build()?;

    // The address may contain a secret, so it is removed from all errors.
    let mut response = client
        .get(url)
        .send()
        .await
        .and_then(reqwest::Response::error_for_status)
        .map_err(reqwest::Error::without_url)
        .context("the feed can't be fetched")?;

    let mut bytes = Vec::new();
    while let Some(chunk) = response
        .chunk()
        .await
        .map_err(reqwest::Error::without_url)
        .context("the download of the feed was interrupted")?
    {
        bytes.extend_from_slice(&chunk);
        ensure!(bytes.len() <= BYTES_MAX, "the feed is larger than 4 MiB");
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn bundled_topics_are_found_by_name() {
        let source = NamedSource {
            source: "chatlings.topics".to_owned(),
            category: None,
        };
        let topics = source.topics().await.unwrap();
        assert!(topics.len() > 150, "{}", topics.len());
        assert!(topics.iter().all(|topic| topic.category.is_some()));
    }
}
