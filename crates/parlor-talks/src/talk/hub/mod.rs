//! The hub tracks which of this process's connections are in which talk. All updates reach them through it.

mod connections;
mod listener;
mod listeners;
#[cfg(test)]
mod tests;
mod wait;

pub(crate) use connections::{ConnectionCounter, ConnectionLimits, ConnectionPermit};
pub(crate) use listener::NewListener;
pub(crate) use listeners::TalkListeners;
pub(crate) use wait::SLOW_AFTER;

use parking_lot::Mutex;
use parlor_model::ConversationId;
use parlor_services::talk::connection::{TalkSlot, TalkUpdate};
use std::collections::HashMap;
use tokio::sync::mpsc;

/// Most missed lines sent on reconnecting; earlier ones are available in the list of lines.
pub(crate) const MISSED_MAX: u32 = 500;
/// Talks are spread over this many locks, so that iterating over all of them blocks only a few at a time.
const SHARDS: usize = 32;

type TalkShard = Mutex<HashMap<ConversationId, TalkListeners>>;

/// The talks in which somebody is connected to this process.
#[derive(Default)]
pub(crate) struct TalkHub {
    shards: [TalkShard; SHARDS],
    pub(crate) connections: ConnectionCounter,
}

impl TalkHub {
    fn shard(&self, talk: ConversationId) -> &TalkShard {
        // The last byte is random in every kind of id.
        &self.shards[usize::from(talk.0.as_bytes()[15]) % SHARDS]
    }

    /// Adds a connection to a talk, and returns its updates.
    pub(crate) fn listen(&self, listener: NewListener) -> mpsc::Receiver<TalkUpdate> {
        let talk = listener.slot.talk;

        self.shard(talk)
            .lock()
            .entry(talk)
            .or_default()
            .add(listener)
    }

    /// Acts on a talk's connections; `None` if nobody is in it. `act` runs under a lock, and must not call the hub.
    pub(crate) fn with<R>(
        &self,
        talk: ConversationId,
        act: impl FnOnce(&mut TalkListeners) -> R,
    ) -> Option<R> {
        self.shard(talk).lock().get_mut(&talk).map(act)
    }

    /// Ends a connection. Returns true if it was this process's last in its talk.
    pub(crate) fn leave(&self, slot: TalkSlot) -> bool {
        let mut shard = self.shard(slot.talk).lock();
        let was_last = shard.get_mut(&slot.talk).is_some_and(|listeners| {
            listeners.remove(slot);
            listeners.is_empty()
        });
        if was_last {
            shard.remove(&slot.talk);
        }
        was_last
    }

    /// Tells everybody in a talk that it is gone, and forgets them.
    pub(crate) fn close(&self, talk: ConversationId) {
        let closed = self.shard(talk).lock().remove(&talk);
        if let Some(mut listeners) = closed {
            listeners.tell_all(&TalkUpdate::Gone);
        }
    }
}
