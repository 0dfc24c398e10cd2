//! A cache of this process's recent messages ([`RecentMessages`]), and of the conversations whose scenes are being
//! answered.

use crate::ledger::Ledger;
use parking_lot::Mutex;
use parlor_model::{Conversation, ConversationId, ConversationStatus};
use parlor_store_sql::recent_messages::{CommittedMessage, RecentMessages};
use std::collections::HashMap;
use std::sync::Arc;

/// Maximum number of cached conversations whose scene was loaded but not yet committed. Beyond it the cache is
/// cleared, and commits read what they need.
const LOADED_MAX: usize = 16_384;

/// Cached state that saves database reads.
#[derive(Debug, Default)]
pub(crate) struct Recent {
    pub(crate) messages: RecentMessages,
    /// Conversations as loaded for the scenes being answered. A commit that finds them unchanged need not read them
    /// first.
    loaded: Mutex<HashMap<ConversationId, Conversation>>,
}

impl Recent {
    /// Caches the conversations of loaded scenes.
    pub(crate) fn cache_loaded<'a>(&self, scenes: impl Iterator<Item = &'a Conversation>) {
        let mut loaded = self.loaded.lock();
        if loaded.len() > LOADED_MAX {
            loaded.clear();
        }
        loaded.extend(scenes.map(|conversation| (conversation.id, conversation.clone())));
    }

    /// Removes and returns the conversations of the scenes being committed; `None` unless all are cached.
    pub(crate) fn take_loaded(&self, ids: &[ConversationId]) -> Option<Vec<Conversation>> {
        let mut loaded = self.loaded.lock();
        let cached: Vec<_> = ids.iter().filter_map(|id| loaded.remove(id)).collect();
        (cached.len() == ids.len()).then_some(cached)
    }

    /// Caches the committed messages. `prior_counts` has each changed conversation's previous message count.
    pub(crate) fn cache_committed(
        &self,
        ledger: &Ledger<'_>,
        prior_counts: &HashMap<ConversationId, i64>,
    ) {
        self.messages.note(ledger.said.iter().map(|said| {
            let id = said.message.conversation_id;
            let conversation = ledger.conversation(&id);
            let order = u32::try_from(said.order).unwrap_or(u32::MAX);
            CommittedMessage {
                conversation,
                message: said.message.with_order(order),
                audience: Arc::clone(said.audience),
                position: prior_counts.get(&id).copied().unwrap_or(0) + said.offset,
                ends_conversation: conversation
                    .is_some_and(|known| known.status == ConversationStatus::Closed),
            }
        }));
    }
}
