//! A cache of this process's recent messages ([`RecentMessages`]), and of the conversations whose scenes are being
//! answered.

use crate::ledger::Ledger;
use parlor_model::{Conversation, ConversationId, ConversationStatus};
use parlor_ports::recent_messages::{CachedScene, CommittedMessage, RecentMessages};
use parlor_ports::store::SceneRequest;
use std::collections::HashMap;
use std::sync::{Arc, Mutex};

/// Maximum number of cached conversations whose scene was loaded but not yet committed. Beyond it the cache is
/// cleared, and commits read what they need.
const ON_STAGE_MAX: usize = 16_384;

/// Cached state that saves database reads.
#[derive(Debug, Default)]
pub(crate) struct Recent {
    tails: RecentMessages,
    /// Conversations as loaded for the scenes being answered. A commit that finds them unchanged need not read them
    /// first.
    on_stage: Mutex<HashMap<ConversationId, Conversation>>,
}

impl Recent {
    /// See [`RecentMessages::recall`].
    pub(crate) fn recall(&self, request: &SceneRequest) -> Option<CachedScene> {
        self.tails.recall(request)
    }

    /// Caches the conversations of loaded scenes.
    pub(crate) fn put_on_stage<'a>(&self, scenes: impl Iterator<Item = &'a Conversation>) {
        let Ok(mut on_stage) = self.on_stage.lock() else {
            return;
        };
        if on_stage.len() > ON_STAGE_MAX {
            on_stage.clear();
        }
        on_stage.extend(scenes.map(|conversation| (conversation.id, conversation.clone())));
    }

    /// Removes and returns the conversations of the scenes being committed; `None` unless all are cached.
    pub(crate) fn leave_stage(&self, ids: &[ConversationId]) -> Option<Vec<Conversation>> {
        let mut on_stage = self.on_stage.lock().ok()?;
        let left: Vec<_> = ids.iter().filter_map(|id| on_stage.remove(id)).collect();
        (left.len() == ids.len()).then_some(left)
    }

    /// Caches the committed messages. `before` is each changed conversation's previous message count.
    pub(crate) fn note(&self, ledger: &Ledger<'_>, before: &HashMap<ConversationId, i64>) {
        self.tails.note(ledger.said.iter().map(|said| {
            let id = said.message.conversation_id;
            let conversation = ledger.conversation(&id);
            CommittedMessage {
                conversation,
                message: said
                    .message
                    .numbered(u32::try_from(said.order).unwrap_or(u32::MAX)),
                audience: Arc::clone(said.audience),
                position: before.get(&id).copied().unwrap_or(0) + said.offset,
                ends: conversation.is_some_and(|known| known.status == ConversationStatus::Closed),
            }
        }));
    }
}
