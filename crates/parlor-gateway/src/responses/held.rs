//! Bytes that wait for a reader. Large ones are in the server's cache, so readers of the same bytes share one copy, and
//! those that read nothing soon hold no memory.

use axum::body::Bytes;
use futures::{Stream, stream};
use parking_lot::Mutex;
use parlor_model::process::cached::{Cached, DataCache};
use ring::digest::{Digest, SHA256, digest};
use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Weak};

/// A reader may hold this many bytes of its own.
pub(super) const SMALL_BYTES_MAX: usize = 128 << 10;
/// The HTTP server queues up to 16 frames for a connection, so their size decides what a stalled one holds.
const FRAME_BYTES: usize = 8 << 10;

/// The large responses that a server is sending.
pub(super) struct HeldResponses {
    cache: DataCache,
    /// The cache slots of the bytes that are being read, by their digest.
    slots: Mutex<BTreeMap<Vec<u8>, Weak<Cached<Bytes>>>>,
}

pub(super) struct HeldBytes {
    storage: HeldStorage,
    length: usize,
}

enum HeldStorage {
    /// Small bytes, which the reader holds itself.
    Own(Bytes),
    /// Large bytes in the cache, which may drop them at any time.
    Shared(Arc<Cached<Bytes>>, Digest),
}

impl HeldResponses {
    pub(super) fn new(cache: &DataCache) -> Self {
        Self {
            cache: cache.clone(),
            slots: Mutex::default(),
        }
    }

    /// Puts large bytes into the cache, unless they are there. They are freed at the latest when their last reader is done.
    pub(super) fn hold(&self, bytes: Bytes) -> HeldBytes {
        let length = bytes.len();
        if length <= SMALL_BYTES_MAX {
            let storage = HeldStorage::Own(bytes);
            return HeldBytes { storage, length };
        }

        let digest = digest(&SHA256, &bytes);
        let shared = self.slot_for(digest);
        shared.get_or_insert_with(|| (bytes, length));
        let storage = HeldStorage::Shared(shared, digest);
        HeldBytes { storage, length }
    }

    fn slot_for(&self, digest: Digest) -> Arc<Cached<Bytes>> {
        let mut slots = self.slots.lock();
        slots.retain(|_, slot| slot.strong_count() > 0);

        let weak_slot = slots.entry(digest.as_ref().to_vec()).or_default();
        let slot = weak_slot
            .upgrade()
            .unwrap_or_else(|| Arc::new(self.cache.new_slot()));
        *weak_slot = Arc::downgrade(&slot);
        slot
    }
}

impl HeldBytes {
    pub(super) fn is_empty(&self) -> bool {
        self.length == 0
    }

    /// The bytes in frames. Whenever the cache has dropped them, `remake` is called. The stream fails if that gives other
    /// bytes or none, so that a reader never gets a mixture of two versions.
    pub(super) fn into_frames<F>(
        self,
        remake: impl Fn() -> F + Send,
    ) -> impl Stream<Item = io::Result<Bytes>> + Send
    where
        F: Future<Output = Option<Bytes>> + Send,
    {
        // The stream's state has the offset at which the next frame starts.
        stream::try_unfold((self, remake, 0), |(held, remake, start)| async move {
            if start == held.length {
                return Ok(None);
            }

            let frame = loop {
                if let Some(frame) = held.frame_at(start) {
                    break frame;
                }
                let is_restored = match remake().await {
                    Some(bytes) => held.restore(bytes),
                    None => false,
                };
                if !is_restored {
                    return Err(io::Error::other("the response changed while it was read"));
                }
            };
            let end = start + frame.len();
            Ok(Some((frame, (held, remake, end))))
        })
    }

    /// The frame that begins at this offset, or `None` if the cache has dropped the bytes.
    fn frame_at(&self, start: usize) -> Option<Bytes> {
        let range = start..self.length.min(start + FRAME_BYTES);
        match &self.storage {
            HeldStorage::Own(bytes) => Some(bytes.slice(range)),
            // The frame is copied, because a slice would keep all the bytes in memory.
            HeldStorage::Shared(slot, _) => Some(Bytes::copy_from_slice(&slot.get()?[range])),
        }
    }

    /// Puts the bytes back into the cache. Returns false if they are not the same.
    fn restore(&self, bytes: Bytes) -> bool {
        let HeldStorage::Shared(slot, original_digest) = &self.storage else {
            return false;
        };
        let is_same = digest(&SHA256, &bytes).as_ref() == original_digest.as_ref();
        if is_same {
            slot.get_or_insert_with(|| (bytes, self.length));
        }
        is_same
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::TryStreamExt;
    use futures::future::ready;

    fn large(seed: u8) -> Bytes {
        let bytes = (0..=250).cycle().take(3 * SMALL_BYTES_MAX);
        bytes.map(|byte| byte ^ seed).collect()
    }

    fn place_of(held: &HeldBytes) -> Arc<Cached<Bytes>> {
        match &held.storage {
            HeldStorage::Shared(place, _) => place.clone(),
            HeldStorage::Own(_) => panic!("the bytes are small"),
        }
    }

    /// Reads one frame, lets the cache drop the bytes, and reads the rest.
    async fn read_across_an_eviction(bytes: Bytes, remade: Bytes) -> io::Result<Vec<u8>> {
        let held = HeldResponses::new(&DataCache::default()).hold(bytes);
        let place = place_of(&held);
        let mut frames = Box::pin(held.into_frames(|| ready(Some(remade.clone()))));

        let mut read = Vec::from_iter(frames.try_next().await?);
        place.clear();
        read.extend(frames.try_collect::<Vec<_>>().await?);
        Ok(read.concat())
    }

    #[test]
    fn readers_of_the_same_bytes_share_one_copy_until_the_last_is_done() {
        let responses = HeldResponses::new(&DataCache::default());
        let readers = [1, 1].map(|seed| responses.hold(large(seed)));
        let copies = readers
            .each_ref()
            .map(|held| Arc::downgrade(&place_of(held).get().unwrap()));
        assert!(copies[0].ptr_eq(&copies[1]));

        drop(readers);
        assert!(copies[0].upgrade().is_none());
    }

    #[tokio::test]
    async fn a_download_resumes_at_its_offset_after_its_bytes_are_evicted() {
        let read = read_across_an_eviction(large(2), large(2)).await;
        assert!(read.unwrap() == large(2));
    }

    #[tokio::test]
    async fn a_reader_never_gets_the_rest_of_another_version() {
        assert!(read_across_an_eviction(large(3), large(4)).await.is_err());
    }
}
