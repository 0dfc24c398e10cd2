//! Lines that this process has seen without embeddings.

use parking_lot::Mutex;
use parlor_model::{ConversationId, Slug, TalkKind};
use parlor_ports::past_lines::LineRange;
use std::collections::HashMap;

/// Maximum number of queued talks. A talk that does not fit is queued again when its embeddings are next needed.
const TALKS_MAX: usize = 10_000;

#[derive(Debug, Clone)]
pub(crate) struct UnembeddedLines {
    pub(crate) world: Slug,
    pub(crate) kind: TalkKind,
    pub(crate) range: LineRange,
}

#[derive(Default)]
pub(crate) struct EmbeddingQueue(Mutex<HashMap<ConversationId, UnembeddedLines>>);

impl EmbeddingQueue {
    pub(crate) fn add(&self, lines: UnembeddedLines) {
        let mut talks = self.0.lock();
        if let Some(queued) = talks.get_mut(&lines.range.talk) {
            queued.kind = lines.kind;
            queued.range.after = queued.range.after.min(lines.range.after);
            queued.range.through = queued.range.through.max(lines.range.through);
        } else if talks.len() < TALKS_MAX {
            talks.insert(lines.range.talk, lines);
        }
    }

    pub(crate) fn take(&self) -> Vec<UnembeddedLines> {
        std::mem::take(&mut *self.0.lock()).into_values().collect()
    }
}
