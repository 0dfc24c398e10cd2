//! The pool of topics: refreshed from its source when due, and cached in memory between runs.

use super::Producer;
use async_trait::async_trait;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::conversations::topic::Topic;
use parlor_ports::PortResult;
use parlor_ports::companions::TopicStore;
use std::sync::atomic::{AtomicBool, Ordering};
use tokio::sync::Mutex;

/// Delay before retrying a source that failed.
const RETRY_SOURCE: TimeDelta = TimeDelta::minutes(15);

/// After this long the pool is reread even if it has not been refreshed.
const CACHE_TTL: TimeDelta = TimeDelta::hours(6);

#[async_trait]
pub trait TopicSource: Send + Sync {
    /// Fetches the current topics. An error is a sentence that explains the failure.
    async fn fetch(&self) -> Result<Vec<Topic>, String>;
}

/// This process's cached view of the pool.
#[derive(Default)]
pub(super) struct TopicCache {
    topics: Mutex<Option<CachedTopics>>,
    /// Whether the world's own topics have been published to the store.
    published: AtomicBool,
}

struct CachedTopics {
    /// The run time for which the topics were read.
    at: DateTime<Utc>,
    /// The pool's last refresh as of that read.
    refreshed_at: Option<DateTime<Utc>>,
    topics: Vec<Topic>,
}

impl Producer {
    /// If a refresh is due, fetches topics from the source and stores them. A failed fetch leaves the pool
    /// unchanged.
    pub async fn refresh_pool(
        &self,
        store: &dyn TopicStore,
        source: &dyn TopicSource,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let world = &self.world().name;
        match self.fetch_if_due(store, source, now).await? {
            None => {}
            Some(Ok(topics)) => {
                let days = self.generator().rules().pool.expire_days;
                let expires_at = now + TimeDelta::days(i64::from(days));
                store.refresh_pool(world, &topics, now, expires_at).await?;
                tracing::info!(%world, topics = topics.len(), "refreshed the topics");
            }
            Some(Err(reason)) => {
                tracing::warn!(%world, %reason, "the topics stay as they are");
                store.pool_failed(world, &reason, now).await?;
            }
        }
        Ok(())
    }

    /// The topics that the pool would hold after a refresh, if one is due.
    pub async fn pool_after_refresh(
        &self,
        store: &dyn TopicStore,
        source: Option<&dyn TopicSource>,
        now: DateTime<Utc>,
    ) -> PortResult<Vec<Topic>> {
        let mut topics = store.pooled_topics(&self.world().name, now).await?;
        if let Some(source) = source
            && let Some(Ok(fetched)) = self.fetch_if_due(store, source, now).await?
        {
            topics.retain(|topic| !fetched.iter().any(|new| new.text == topic.text));
            topics.extend(fetched);
        }
        Ok(sorted_by_text(topics))
    }

    /// Fetches the source's topics if a refresh is due. Returns `None` if it is not; the inner error is the source's.
    async fn fetch_if_due(
        &self,
        store: &dyn TopicStore,
        source: &dyn TopicSource,
        now: DateTime<Utc>,
    ) -> PortResult<Option<Result<Vec<Topic>, String>>> {
        let state = store.pool_state(&self.world().name).await?;
        let pool = &self.generator().rules().pool;
        let every = TimeDelta::hours(i64::from(pool.refresh_hours));
        let wait = match state.error {
            Some(_) => RETRY_SOURCE.min(every),
            None => every,
        };
        if state.asked_at.is_some_and(|asked_at| now < asked_at + wait) {
            return Ok(None);
        }
        let topics = source.fetch().await;
        Ok(Some(topics.map(|topics| pool.part(topics, now))))
    }

    /// Publishes the world's own topics to the store, once, so that other tools can see them.
    pub async fn publish_topics(
        &self,
        store: &dyn TopicStore,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        if !self.topic_cache.published.load(Ordering::Relaxed) {
            let world = self.world();
            store
                .publish_topics(&world.name, &world.topics, now)
                .await?;
            self.topic_cache.published.store(true, Ordering::Relaxed);
        }
        Ok(())
    }

    /// The pool's topics for a run at `at`. They are cached for six hours, unless any process refreshes the pool in
    /// the meantime.
    pub async fn pooled(
        &self,
        store: &dyn TopicStore,
        at: DateTime<Utc>,
    ) -> PortResult<Vec<Topic>> {
        let world = &self.world().name;
        let refreshed_at = store.pool_state(world).await?.refreshed_at;
        let mut cached = self.topic_cache.topics.lock().await;
        let fresh = cached.as_ref().filter(|cached| {
            cached.refreshed_at == refreshed_at && (at - cached.at).abs() < CACHE_TTL
        });
        if let Some(cached) = fresh {
            return Ok(cached.topics.clone());
        }

        let topics = sorted_by_text(store.pooled_topics(world, at).await?);
        *cached = Some(CachedTopics {
            at,
            refreshed_at,
            topics: topics.clone(),
        });
        Ok(topics)
    }
}

/// Sorts topics, because the dice pick by index and stores return topics in different orders.
fn sorted_by_text(mut topics: Vec<Topic>) -> Vec<Topic> {
    topics.sort_by(|a, b| a.text.cmp(&b.text));
    topics
}
