//! Bytes that wait for a reader. Large ones are in the process's cache, so readers of the same bytes share one copy, and
//! those that read nothing soon hold no memory.

use axum::body::Bytes;
use futures::{Stream, stream};
use parking_lot::Mutex;
use parlor_model::process::cached::Cached;
use ring::digest::{SHA256, digest};
use std::collections::BTreeMap;
use std::io;
use std::sync::{Arc, Weak};

/// A reader may hold this many bytes of its own.
pub(super) const SMALL_BYTES_MAX: usize = 128 << 10;
/// The HTTP server queues up to 16 frames for a connection, so their size decides what a stalled one holds.
const FRAME_BYTES: usize = 8 << 10;

/// The places of the bytes that are being read, by their digest.
static PLACES: Mutex<BTreeMap<Vec<u8>, Weak<Cached<Bytes>>>> = Mutex::new(BTreeMap::new());

pub(super) struct HeldBytes {
    place: HeldPlace,
    length: usize,
}

enum HeldPlace {
    Own(Bytes),
    Shared(Arc<Cached<Bytes>>),
}

impl HeldBytes {
    pub(super) fn new(bytes: Bytes) -> Self {
        let length = bytes.len();
        let place = if length <= SMALL_BYTES_MAX {
            HeldPlace::Own(bytes)
        } else {
            HeldPlace::Shared(share(bytes))
        };
        Self { place, length }
    }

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
        stream::try_unfold((self, remake, 0), |(held, remake, start)| async move {
            if start == held.length {
                return Ok(None);
            }

            let frame = loop {
                if let Some(frame) = held.frame_at(start) {
                    break frame;
                }
                let again = remake();
                if !again.await.is_some_and(|bytes| held.take_again(bytes)) {
                    return Err(io::Error::other("the response changed while it was read"));
                }
            };
            let end = start + frame.len();
            Ok(Some((frame, (held, remake, end))))
        })
    }

    fn frame_at(&self, start: usize) -> Option<Bytes> {
        let range = start..self.length.min(start + FRAME_BYTES);
        match &self.place {
            HeldPlace::Own(bytes) => Some(bytes.slice(range)),
            // A slice would keep all of them in memory.
            HeldPlace::Shared(place) => Some(Bytes::copy_from_slice(&place.get()?[range])),
        }
    }

    /// Puts the bytes back into the cache. Returns false if they are not the same.
    fn take_again(&self, bytes: Bytes) -> bool {
        matches!(&self.place, HeldPlace::Shared(place) if Arc::ptr_eq(place, &share(bytes)))
    }
}

/// Puts bytes into the cache, unless they are there. They are freed at the latest when their place is dropped.
fn share(bytes: Bytes) -> Arc<Cached<Bytes>> {
    let digest = digest(&SHA256, &bytes).as_ref().to_vec();
    let place = {
        let mut places = PLACES.lock();
        places.retain(|_, place| place.strong_count() > 0);
        let known = places.entry(digest).or_default();
        let place = known.upgrade().unwrap_or_default();
        *known = Arc::downgrade(&place);
        place
    };

    let length = bytes.len();
    place.get_or(|| (bytes, length));
    place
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
        match &held.place {
            HeldPlace::Shared(place) => place.clone(),
            HeldPlace::Own(_) => panic!("the bytes are small"),
        }
    }

    /// Reads one frame, lets the cache drop the bytes, and reads the rest.
    async fn read_across_an_eviction(bytes: Bytes, remade: Bytes) -> io::Result<Vec<u8>> {
        let held = HeldBytes::new(bytes);
        let place = place_of(&held);
        let mut frames = Box::pin(held.into_frames(|| ready(Some(remade.clone()))));

        let mut read = Vec::from_iter(frames.try_next().await?);
        place.clear();
        read.extend(frames.try_collect::<Vec<_>>().await?);
        Ok(read.concat())
    }

    #[test]
    fn readers_of_the_same_bytes_share_one_copy_until_the_last_is_done() {
        let readers = [1, 1].map(|seed| HeldBytes::new(large(seed)));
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
