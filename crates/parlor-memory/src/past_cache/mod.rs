//! A cache of indexes over the talks from which characters have recently recalled lines. There is one index for a
//! person's chats with a character, and one for each room.
//!
//! An index is built from the store when it is first needed, and checked against the store before each use, so it is
//! correct no matter which process has changed a talk. Only the changes are read again. Indexes are never stored, and count
//! against the process's budget for people's data.

mod chats;
mod known_lines;
mod limits;
mod reading;
mod room;
mod unembedded;

pub(crate) use self::known_lines::PastSnapshot;
pub(crate) use self::limits::RecallLimits;
pub(crate) use self::unembedded::UnembeddedLines;

use self::known_lines::{IndexUpdate, KnownLines};
use self::reading::READ_BYTES_MAX;
use self::unembedded::EmbeddingQueue;
use parking_lot::Mutex;
use parlor_crisis::CrisisHelp;
use parlor_model::process::cached::{Cached, CachedMap, DataCache};
use parlor_model::{ConversationId, Slug, TalkKind};
use parlor_ports::memories::Acquaintance;
use parlor_ports::store::PersonMemoryStore;
use parlor_ports::{PortError, PortResult};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::{Mutex as AsyncMutex, OwnedMutexGuard};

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
    /// The index's entry in the cache, through which its size is accounted for.
    cache_entry: Arc<Cached<CachedIndex>>,
    index: Arc<CachedIndex>,
}

struct CachedIndex {
    known: Arc<AsyncMutex<KnownLines>>,
    used_at: Mutex<Instant>,
}

impl PastSource {
    /// Returns the current index. Hold the snapshot only briefly: while it exists, any change copies the whole index.
    pub async fn snapshot(&self) -> PastSnapshot {
        self.index.known.lock().await.snapshot()
    }

    fn record_size(&self, known: &KnownLines) {
        self.cache_entry
            .set(&self.index, EMPTY_BYTES + known.bytes());
    }

    fn kind(&self) -> TalkKind {
        match self.key {
            PastKey::Chats(_) => TalkKind::Chat,
            PastKey::Room(_) => TalkKind::Room,
        }
    }
}

pub struct PastCache {
    pub(crate) limits: RecallLimits,
    indexes: CachedMap<PastKey, CachedIndex>,
    pub(crate) to_embed: EmbeddingQueue,
}

impl PastCache {
    pub(crate) fn new(cache: &DataCache) -> Self {
        Self {
            limits: RecallLimits::new(cache),
            indexes: cache.new_map(),
            to_embed: EmbeddingQueue::default(),
        }
    }

    /// Returns the index of a person's chats with a character. `current` is a chat that has probably changed.
    pub(crate) async fn chats(
        &self,
        store: &Arc<dyn PersonMemoryStore>,
        phrases: &Arc<CrisisHelp>,
        acquaintance: &Acquaintance,
        current: Option<ConversationId>,
    ) -> PortResult<PastSource> {
        let source = self.source(PastKey::Chats(acquaintance.clone()));
        let mut known = source.index.known.clone().lock_owned().await;
        let store = store.clone();
        let limits = self.limits.clone();
        let phrases = phrases.clone();
        let acquaintance = acquaintance.clone();
        Self::update(source, async move {
            known.classify_with(phrases);
            // An index that has grown too large is emptied, and the second round fills it again.
            while known
                .refresh_chats(&*store, &limits, &acquaintance, current)
                .await?
                == IndexUpdate::StartedOver
            {}
            Ok(known)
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
        let mut known = source.index.known.clone().lock_owned().await;
        known.classify_with(phrases.clone());
        if known.has_revision(revision) {
            return Ok(source);
        }
        let store = store.clone();
        let limits = self.limits.clone();
        Self::update(source, async move {
            // An index that has grown too large is emptied, and the second round fills it again.
            while known.refresh_room(&*store, &limits, id).await? == IndexUpdate::StartedOver {}
            Ok(known)
        })
        .await
    }

    /// Returns the indexes of rooms, which are given with their revisions, the latest first. Together they take about as much
    /// memory as one index may, so the oldest are left out, except for `current`.
    pub(crate) async fn rooms(
        &self,
        store: &Arc<dyn PersonMemoryStore>,
        phrases: &Arc<CrisisHelp>,
        rooms: Vec<(ConversationId, u32)>,
        current: Option<ConversationId>,
    ) -> PortResult<Vec<PastSource>> {
        let mut sources = Vec::new();
        let mut bytes = 0;
        for (id, revision) in rooms {
            if bytes < READ_BYTES_MAX / 2 || Some(id) == current {
                let source = self.room(store, phrases, id, revision).await?;
                bytes += source.snapshot().await.index.bytes_without_embeddings();
                sources.push(source);
            }
        }
        Ok(sources)
    }

    /// Loads the embeddings that an index lacks, and queues the lines for which the store has none either. Talks for
    /// which `is_recalled` returns false are left out.
    pub(crate) async fn add_embeddings(
        &self,
        store: &Arc<dyn PersonMemoryStore>,
        world: &Slug,
        source: &PastSource,
        model: &str,
        dimensions: usize,
        is_recalled: impl Fn(ConversationId) -> bool,
    ) -> PortResult<()> {
        let mut known = source.index.known.lock().await;
        let lacking = known
            .read_embeddings(&**store, model, dimensions, is_recalled)
            .await?;
        for range in lacking {
            self.to_embed.add(UnembeddedLines {
                world: world.clone(),
                kind: source.kind(),
                range,
            });
        }
        source.record_size(&known);
        Ok(())
    }

    pub(crate) fn drop_idle(&self) {
        self.indexes
            .retain(|index| index.used_at.lock().elapsed() < IDLE_MAX);
    }

    /// The cached index for `key`, or a new, empty one. It is not brought up to date.
    fn source(&self, key: PastKey) -> PastSource {
        let cache_entry = self.indexes.slot(key.clone());
        let index = cache_entry.get_or_insert_with(|| {
            let empty = CachedIndex {
                known: Arc::default(),
                used_at: Mutex::new(Instant::now()),
            };
            (empty, EMPTY_BYTES)
        });
        *index.used_at.lock() = Instant::now();
        PastSource {
            key,
            cache_entry,
            index,
        }
    }

    /// Runs `change` on its own task, so that it finishes even if the answer is cancelled and the next answer does not
    /// have to start over.
    async fn update(
        source: PastSource,
        change: impl Future<Output = PortResult<OwnedMutexGuard<KnownLines>>> + Send + 'static,
    ) -> PortResult<PastSource> {
        tokio::spawn(async move {
            let known = change.await?;
            source.record_size(&known);
            Ok(source)
        })
        .await
        .map_err(|error| PortError::terminal("can't read past talks", error))?
    }
}
