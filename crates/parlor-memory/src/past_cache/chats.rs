//! Keeps the index of a person's chats with a character up to date.

use super::known_lines::{IndexUpdate, KnownLines, TalkUpdateNeeded};
use super::limits::RecallLimits;
use parlor_model::{ConversationId, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_ports::past_lines::{ChatProgress, ChatTotals, LineRange};
use parlor_ports::store::PersonMemoryStore;
use std::collections::HashSet;

/// How many of the latest chats are checked for changes before all chats are listed.
const LATEST_CHATS: u32 = 8;

impl KnownLines {
    /// Updates the index from the store. All chats are listed only if changes in the latest ones do not explain the
    /// store's totals.
    pub(super) async fn refresh_chats(
        &mut self,
        store: &dyn PersonMemoryStore,
        limits: &RecallLimits,
        acquaintance: &Acquaintance,
        current: Option<ConversationId>,
    ) -> PortResult<IndexUpdate> {
        let (mut chats, totals) = tokio::try_join!(
            store.chat_progress(acquaintance, LATEST_CHATS, current),
            store.chat_totals(acquaintance)
        )?;
        let mut deleted_chats = Vec::new();
        if self.totals_with(&chats) != totals {
            let (limit, current) = (u32::MAX, None);
            chats = store.chat_progress(acquaintance, limit, current).await?;
            let listed: HashSet<_> = chats.iter().map(|chat| chat.id).collect();
            deleted_chats.extend(self.chats.keys().filter(|id| !listed.contains(id)));
        }

        // Only the chats that have changed need an update.
        chats.retain(|chat| self.chats.get(&chat.id) != Some(chat));
        // An empty range from 0 replaces all of a deleted chat's lines with none.
        let dropped = deleted_chats.iter().map(|&talk| TalkUpdateNeeded {
            range: LineRange {
                talk,
                after: 0,
                through: 0,
            },
            branched_from: Vec::new(),
        });
        let updates = chats
            .iter()
            .map(|chat| self.update_for(chat))
            .chain(dropped)
            .collect();
        if self.apply(store, limits, TalkKind::Chat, updates).await? == IndexUpdate::StartedOver {
            return Ok(IndexUpdate::StartedOver);
        }

        // Record the state of the store that the index now reflects.
        self.totals = self.totals_with(&chats);
        self.chats
            .extend(chats.into_iter().map(|chat| (chat.id, chat)));
        for id in &deleted_chats {
            if let Some(chat) = self.chats.remove(id) {
                subtract(&mut self.totals, &chat);
            }
        }
        Ok(IndexUpdate::Applied)
    }

    fn update_for(&self, chat: &ChatProgress) -> TalkUpdateNeeded {
        // What is indexed stays valid only if the chat has done nothing but grow.
        let indexed_progress = self.chats.get(&chat.id).filter(|indexed_progress| {
            indexed_progress.number == chat.number
                && indexed_progress.changes == chat.changes
                && indexed_progress.lines <= chat.lines
        });
        TalkUpdateNeeded {
            range: LineRange {
                talk: chat.id,
                after: indexed_progress.map_or(0, |known| known.lines),
                through: chat.lines,
            },
            branched_from: chat.branched_from.clone(),
        }
    }

    /// Computes the totals on the assumption that only these chats have changed.
    fn totals_with(&self, chats: &[ChatProgress]) -> ChatTotals {
        let mut totals = self.totals;
        for chat in chats {
            if let Some(known) = self.chats.get(&chat.id) {
                subtract(&mut totals, known);
            }
            totals.chats += 1;
            totals.numbers += chat.number;
            totals.lines += u64::from(chat.lines);
            totals.changes += u64::from(chat.changes);
        }
        totals
    }
}

fn subtract(totals: &mut ChatTotals, chat: &ChatProgress) {
    totals.chats -= 1;
    totals.numbers -= chat.number;
    totals.lines -= u64::from(chat.lines);
    totals.changes -= u64::from(chat.changes);
}
