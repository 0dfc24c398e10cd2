//! The hub tracks which of this process's connections are in which talk. All updates reach them through it.
//!
//! It is fed by sources, which know where a talk's lines are found: a chat's are pushed or read by their order
//! (`chat::source`), a room's follow its revisions (`rooms::source`).

mod connections;
mod listener;
mod listeners;
#[cfg(test)]
mod tests;
mod wait;

pub use connections::ConnectionCounter;
pub(crate) use connections::{ConnectionLimits, ConnectionPermit};
pub(crate) use listener::NewListener;
pub(crate) use listeners::TalkListeners;
pub(crate) use wait::SLOW_AFTER;

use parking_lot::Mutex;
use parlor_model::ConversationId;
use parlor_services::talk::connection::{TalkSlot, TalkUpdate};
use std::collections::HashMap;

/// Most missed lines sent on reconnecting; earlier ones are available in the list of lines.
pub(crate) const MISSED_MAX: u32 = 500;
/// Talks are spread over this many locks, so that iterating over all of them blocks only a few at a time.
const SHARDS: usize = 32;

type TalkShard<S> = Mutex<HashMap<ConversationId, OpenTalk<S>>>;

/// The talks of one source in which somebody is connected to this process. `S` is what the source keeps of each.
pub struct TalkHub<S> {
    shards: [TalkShard<S>; SHARDS],
    pub(crate) connections: ConnectionCounter,
}

/// A talk that somebody is in.
pub(crate) struct OpenTalk<S> {
    pub(crate) listeners: TalkListeners,
    pub(crate) source: S,
}

impl<S> TalkHub<S> {
    /// Creates a hub. `connections` is the process's single counter, shared by the hubs of all sources.
    pub fn new(connections: ConnectionCounter) -> Self {
        Self {
            shards: std::array::from_fn(|_| Mutex::default()),
            connections,
        }
    }

    fn shard(&self, talk: ConversationId) -> &TalkShard<S> {
        // The last byte is random in every kind of id.
        &self.shards[usize::from(talk.0.as_bytes()[15]) % SHARDS]
    }

    /// Like [`Self::with`], but opens the talk if nobody is in it. `join` must add a listener.
    pub(crate) fn open<R>(
        &self,
        talk: ConversationId,
        source: impl FnOnce() -> S,
        join: impl FnOnce(&mut OpenTalk<S>) -> R,
    ) -> R {
        let mut shard = self.shard(talk).lock();
        join(shard.entry(talk).or_insert_with(|| OpenTalk {
            listeners: TalkListeners::default(),
            source: source(),
        }))
    }

    /// Acts on a talk; `None` if nobody is in it. `act` runs under a lock, and must not call the hub.
    pub(crate) fn with<R>(
        &self,
        talk: ConversationId,
        act: impl FnOnce(&mut OpenTalk<S>) -> R,
    ) -> Option<R> {
        self.shard(talk).lock().get_mut(&talk).map(act)
    }

    /// Calls `act` for every talk, and collects the results.
    pub(crate) fn survey<R>(
        &self,
        mut act: impl FnMut(ConversationId, &mut OpenTalk<S>) -> Option<R>,
    ) -> Vec<R> {
        let mut found = Vec::new();
        for shard in &self.shards {
            let mut shard = shard.lock();
            found.extend(shard.iter_mut().filter_map(|(id, open)| act(*id, open)));
        }
        found
    }

    /// Ends a connection. Returns true if it was this process's last in its talk.
    pub(crate) fn leave(&self, slot: TalkSlot) -> bool {
        let mut shard = self.shard(slot.talk).lock();
        let was_last = shard.get_mut(&slot.talk).is_some_and(|open| {
            open.listeners.remove(slot);
            open.listeners.is_empty()
        });
        if was_last {
            shard.remove(&slot.talk);
        }
        was_last
    }

    /// Tells everybody in a talk that it is gone, and forgets them.
    pub(crate) fn close(&self, talk: ConversationId) {
        let closed = self.shard(talk).lock().remove(&talk);
        if let Some(mut open) = closed {
            open.listeners.tell_all(&TalkUpdate::Gone);
        }
    }
}
