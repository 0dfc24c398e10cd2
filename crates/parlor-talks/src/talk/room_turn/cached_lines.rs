//! Finds the latest lines of a chat without asking the store.
//!
//! A process keeps the history that it has read for the last answer, and takes the lines since then from the shared cache.
//! Neither learns of edits, so this is only for chats in which no line was ever edited.

use crate::talk::history::HistorySpan;
use parlor_model::ConversationId;
use parlor_model::process::cached::{CachedMap, DataCache};
use parlor_model::talks::talk::{Talk, TalkLine};
use parlor_ports::cache::Cache;
use std::sync::Arc;

pub(crate) struct CachedLines(CachedMap<ConversationId, Vec<Arc<TalkLine>>>);

impl CachedLines {
    pub(crate) fn new(cache: &DataCache) -> Self {
        Self(cache.new_map())
    }

    /// All lines of the span, oldest first, or `None` if one is missing.
    pub(super) async fn read(
        &self,
        shared: &dyn Cache,
        chat: &Talk,
        span: HistorySpan,
    ) -> Option<Vec<TalkLine>> {
        let known = self.0.get(&chat.id).unwrap_or_default();
        let mut lines: Vec<_> = known
            .iter()
            .skip_while(|line| line.order != span.after + 1)
            .take(span.lines() as usize)
            .cloned()
            .collect();

        let missing = span.lines() - lines.len() as u32;
        let newer = shared.lines(chat.id, span.through, missing).await.ok()??;
        lines.extend(newer.into_iter().map(Arc::new));

        // A guest's chat may have gone to an account meanwhile.
        if lines
            .iter()
            .any(|line| line.account.is_some_and(|account| account != chat.owner))
        {
            self.0.remove(&chat.id);
            return None;
        }

        let history = lines.iter().map(|line| TalkLine::clone(line)).collect();
        let bytes = lines
            .iter()
            .map(|line| 2 * size_of::<TalkLine>() + line.text.len())
            .sum();
        self.0.slot(chat.id).set(&Arc::new(lines), bytes);

        Some(history)
    }
}
