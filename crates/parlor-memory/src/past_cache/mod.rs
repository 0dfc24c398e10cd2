//! A cache of indexes over the talks from which characters have recently recalled lines. There is one index for a
//! person's chats with a character, and one for each room.
//!
//! An index is built from the store when it is first needed, and checked against the store before each use, so it is
//! correct no matter which process has changed a talk. Only the changes are read again. Indexes are never stored.

mod chats;
mod known_lines;
mod reading;
mod room;
mod unembedded;

pub(crate) use self::known_lines::{PastSnapshot, off_thread};
pub(crate) use self::unembedded::UnembeddedLines;

use self::known_lines::KnownLines;
use self::unembedded::EmbeddingQueue;
use parking_lot::Mutex;
use parlor_model::crisis::CrisisHelp;
use parlor_model::{ConversationId, Slug};
use parlor_ports::memories::Acquaintance;
use parlor_ports::past_lines::TalkTablesKind;
use parlor_ports::store::PersonMemoryStore;
use parlor_ports::{PortError, PortResult};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::Mutex as AsyncMutex;

/// Above this size, the least recently used indexes are dropped until the cache is at three quarters of it.
const CACHED_BYTES_MAX: usize = 160 << 20;
/// The size of an index that has no lines.
const EMPTY_BYTES: usize = 2 << 10;
/// An index that is not used for this long is dropped.
const IDLE_MAX: Duration = Duration::from_secs(3_600);

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
enum PastKey {
    Chats(Acquaintance),
    Room(ConversationId),
}

/// An index that was up to date a moment ago.
#[derive(Clone)]
pub struct PastSource {
    key: PastKey,
    known: Arc<AsyncMutex<KnownLines>>,
}

impl PastSource {
    /// Returns the current index. Hold the snapshot only briefly: while it exists, any change copies the whole index.
    pub async fn snapshot(&self) -> PastSnapshot {
        self.known.lock().await.snapshot()
    }

    fn kind(&self) -> TalkTablesKind {
        match self.key {
            PastKey::Chats(_) => TalkTablesKind::Chats,
            PastKey::Room(_) => TalkTablesKind::Rooms,
        }
    }
}

#[derive(Default)]
pub struct PastCache {
    sources: Mutex<CachedSources>,
    pub(crate) to_embed: EmbeddingQueue,
}

#[derive(Default)]
struct CachedSources {
    by_key: HashMap<PastKey, CachedSource>,
    bytes: usize,
}

struct CachedSource {
    known: Arc<AsyncMutex<KnownLines>>,
    used_at: Instant,
    bytes: usize,
}

impl PastCache {
    /// Returns the index of a person's chats with a character. `current` is a chat that has probably changed.
    pub(crate) async fn chats(
        &self,
        store: &Arc<dyn PersonMemoryStore>,
        phrases: &Arc<CrisisHelp>,
        of: &Acquaintance,
        current: Option<ConversationId>,
    ) -> PortResult<PastSource> {
        let source = self.source(PastKey::Chats(of.clone()));
        let mut known = source.known.clone().lock_owned().await;
        let store = store.clone();
        let phrases = phrases.clone();
        let of = of.clone();
        self.update(source, async move {
            known.start_over_if_needed(phrases);
            known.refresh_chats(&*store, &of, current).await?;
            Ok(known.bytes())
        })
        .await
    }

    /// Returns the index of a room, at this revision or a later one.
    pub async fn room(
        &self,
        store: &Arc<dyn PersonMemoryStore>,
        phrases: &Arc<CrisisHelp>,
        id: ConversationId,
        revision: u32,
    ) -> PortResult<PastSource> {
        let source = self.source(PastKey::Room(id));
        let mut known = source.known.clone().lock_owned().await;
        known.start_over_if_needed(phrases.clone());
        if known.has_revision(revision) {
            return Ok(source);
        }
        let store = store.clone();
        self.update(source, async move {
            known.refresh_room(&*store, id).await?;
            Ok(known.bytes())
        })
        .await
    }

    /// Loads the embeddings that an index lacks, and queues the lines for which the store has none either.
    pub(crate) async fn add_embeddings(
        &self,
        store: &Arc<dyn PersonMemoryStore>,
        world: &Slug,
        source: &PastSource,
        model: &str,
        dimensions: usize,
    ) -> PortResult<()> {
        let mut known = source.known.lock().await;
        let lacking = known.read_embeddings(&**store, model, dimensions).await?;
        for range in lacking {
            self.to_embed.add(UnembeddedLines {
                world: world.clone(),
                kind: source.kind(),
                range,
            });
        }
        self.sources.lock().record_size(&source.key, known.bytes());
        Ok(())
    }

    pub(crate) fn drop_idle(&self) {
        let mut sources = self.sources.lock();
        sources
            .by_key
            .retain(|_, one| one.used_at.elapsed() < IDLE_MAX);
        sources.bytes = sources.by_key.values().map(|one| one.bytes).sum();
    }

    fn source(&self, key: PastKey) -> PastSource {
        let mut sources = self.sources.lock();
        let new = || CachedSource {
            known: Arc::default(),
            used_at: Instant::now(),
            bytes: 0,
        };
        let cached = sources.by_key.entry(key.clone()).or_insert_with(new);
        cached.used_at = Instant::now();
        let known = cached.known.clone();
        PastSource { key, known }
    }

    /// Runs `change` on its own task, so that it finishes even if the answer is cancelled and the next answer does not
    /// have to start over.
    async fn update(
        &self,
        source: PastSource,
        change: impl Future<Output = PortResult<usize>> + Send + 'static,
    ) -> PortResult<PastSource> {
        let bytes = tokio::spawn(change).await;
        let bytes =
            bytes.map_err(|error| PortError::terminal("can't read past talks", error))??;
        self.sources.lock().record_size(&source.key, bytes);
        Ok(source)
    }
}

impl CachedSources {
    /// Records the size of an index, and evicts other indexes if the cache is too large.
    fn record_size(&mut self, key: &PastKey, bytes: usize) {
        if let Some(cached) = self.by_key.get_mut(key) {
            self.bytes -= std::mem::replace(&mut cached.bytes, EMPTY_BYTES + bytes);
            self.bytes += cached.bytes;
        }
        if self.bytes <= CACHED_BYTES_MAX {
            return;
        }

        let others = self.by_key.iter().filter(|(other, _)| *other != key);
        let mut by_age: Vec<_> = others
            .map(|(key, one)| (one.used_at, key.clone()))
            .collect();
        by_age.sort_by_key(|(used_at, _)| *used_at);
        for (_, oldest) in by_age {
            if self.bytes <= CACHED_BYTES_MAX / 4 * 3 {
                break;
            }
            self.bytes -= self.by_key.remove(&oldest).map_or(0, |gone| gone.bytes);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use uuid::Uuid;

    #[test]
    fn least_recently_used_indexes_are_evicted_but_not_the_one_in_use() {
        let cache = PastCache::default();
        let key = |number| PastKey::Room(ConversationId(Uuid::from_u128(number)));
        let add = |number, bytes| {
            cache.source(key(number));
            let mut sources = cache.sources.lock();
            sources.record_size(&key(number), bytes);
            (0..5)
                .filter(|one| sources.by_key.contains_key(&key(*one)))
                .collect::<Vec<_>>()
        };
        let third = CACHED_BYTES_MAX / 10 * 3;
        add(0, third);
        add(1, third);
        add(2, third);
        assert_eq!(add(0, third), [0, 1, 2]);
        assert_eq!(add(3, third), [0, 3]);
        assert_eq!(add(4, 2 * CACHED_BYTES_MAX), [4]);
    }
}
