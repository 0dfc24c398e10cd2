//! The most recent part of the log of changes.

use super::WorldId;
use super::conversations::SharedLine;
use parlor_model::{Conversation, ConversationStatus};
use parlor_ports::store::Happening;
use std::collections::VecDeque;
use std::sync::Arc;

/// Maximum number of changes kept. A reader that falls further behind misses some.
const CHANGES_MAX: usize = 65_536;

/// A change and the world it belongs to.
pub(crate) struct LogEntry {
    pub(crate) seq: u64,
    pub(crate) world: WorldId,
    pub(crate) what: LogEvent,
}

pub(crate) enum LogEvent {
    Said(Arc<SharedLine>),
    Other(Box<Happening>),
}

/// The latest changes. Positions start at 1.
#[derive(Default)]
pub(crate) struct ChangeLog {
    entries: VecDeque<LogEntry>,
    latest: u64,
}

impl ChangeLog {
    /// The position of the latest change; 0 if there is none.
    pub(crate) fn latest(&self) -> u64 {
        self.latest
    }

    /// The position that the next change will get.
    pub(crate) fn next(&self) -> u64 {
        self.latest + 1
    }

    /// The retained entries after this position, in order.
    pub(crate) fn after(&self, seq: u64) -> impl DoubleEndedIterator<Item = &LogEntry> {
        let first = self.entries.partition_point(|entry| entry.seq <= seq);
        self.entries.range(first..)
    }

    /// The retained entries before this position, in order.
    pub(crate) fn before(&self, seq: u64) -> impl DoubleEndedIterator<Item = &LogEntry> {
        let end = self.entries.partition_point(|entry| entry.seq < seq);
        self.entries.range(..end)
    }

    pub(crate) fn log_line(&mut self, world: WorldId, line: Arc<SharedLine>) {
        self.push(world, LogEvent::Said(line));
    }

    pub(crate) fn log_happening(&mut self, world: WorldId, happening: Happening) {
        self.push(world, LogEvent::Other(Box::new(happening)));
    }

    /// Logs the opening of a conversation, which always starts out active. Returns the entry's position.
    pub(crate) fn log_opening(&mut self, world: WorldId, conversation: &Conversation) -> u64 {
        let as_opened = Conversation {
            status: ConversationStatus::Active,
            ended_at: None,
            ..conversation.clone()
        };
        self.log_happening(world, Happening::Opened(as_opened));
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
