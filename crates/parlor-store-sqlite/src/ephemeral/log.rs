//! The most recent part of the log of changes.

use super::WorldId;
use super::talks::SharedLine;
use parlor_model::{Conversation, ConversationStatus};
use parlor_ports::store::Happening;
use std::collections::VecDeque;
use std::sync::Arc;

/// Maximum number of changes kept. A reader that falls further behind misses some.
const CHANGES_MAX: usize = 65_536;

/// A change and the world it belongs to.
pub(super) struct LogEntry {
    pub(super) seq: u64,
    pub(super) world: WorldId,
    pub(super) what: LogEvent,
}

pub(super) enum LogEvent {
    Said(Arc<SharedLine>),
    Other(Box<Happening>),
}

/// The latest changes. Positions start at 1.
#[derive(Default)]
pub(super) struct ChangeLog {
    entries: VecDeque<LogEntry>,
    latest: u64,
}

impl ChangeLog {
    /// The position of the latest change; 0 if there is none.
    pub(super) fn latest(&self) -> u64 {
        self.latest
    }

    /// The position that the next change will get.
    pub(super) fn next(&self) -> u64 {
        self.latest + 1
    }

    /// The retained entries after this position, in order.
    pub(super) fn after(&self, seq: u64) -> impl DoubleEndedIterator<Item = &LogEntry> {
        let first = self.entries.partition_point(|entry| entry.seq <= seq);
        self.entries.range(first..)
    }

    /// The retained entries before this position, in order.
    pub(super) fn before(&self, seq: u64) -> impl DoubleEndedIterator<Item = &LogEntry> {
        let end = self.entries.partition_point(|entry| entry.seq < seq);
        self.entries.range(..end)
    }

    pub(super) fn said(&mut self, world: WorldId, said: Arc<SharedLine>) {
        self.push(world, LogEvent::Said(said));
    }

    pub(super) fn happened(&mut self, world: WorldId, what: Happening) {
        self.push(world, LogEvent::Other(Box::new(what)));
    }

    /// Logs the opening of a conversation, which always starts out active. Returns the entry's position.
    pub(super) fn opened(&mut self, world: WorldId, conversation: &Conversation) -> u64 {
        let then = Conversation {
            status: ConversationStatus::Active,
            ended_at: None,
            ..conversation.clone()
        };
        self.happened(world, Happening::Opened(then));
        self.latest
    }

    fn push(&mut self, world: WorldId, what: LogEvent) {
        self.latest += 1;
        if self.entries.len() == CHANGES_MAX {
            self.entries.pop_front();
        }
        let seq = self.latest;
        self.entries.push_back(LogEntry { seq, world, what });
    }
}
