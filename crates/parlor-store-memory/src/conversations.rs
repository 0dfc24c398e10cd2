//! Conversations, each with its latest lines.

use super::WorldId;
use chrono::{DateTime, Utc};
use foldhash::HashMap;
use parlor_model::{
    Conversation, ConversationId, ConversationStatus, LatencyBreakdown, Message, MessageKind, Name,
    NewMessage,
};
use std::collections::{BTreeMap, VecDeque};
use std::ops::RangeInclusive;
use std::sync::Arc;

/// How many of its latest lines each conversation keeps: the minimum when there are many conversations, up to the
/// maximum when there are few.
const LINES_EACH: RangeInclusive<usize> = 16..=64;
/// The budget of lines that conversations share when keeping more than the minimum. A larger one would scatter reads
/// and writes across memory and slow a crowd down.
const LINES_SHARED: usize = 1_000_000;
/// Maximum number of lines kept across all conversations.
const LINES_MAX: usize = 4_000_000;
/// Maximum number of active conversations.
const ACTIVE_MAX: usize = 1_000_000;
/// Maximum number of closed conversations that stay readable; the oldest are dropped.
const CLOSED_MAX: usize = 10_000;

/// A line, shared by its conversation and the log of changes.
pub(crate) struct SharedLine {
    /// Its position in the log.
    pub(crate) seq: u64,
    pub(crate) message: Arc<Message>,
    /// Who said, heard or overheard it.
    pub(crate) audience: Arc<[Name]>,
    pub(crate) latency: Option<LatencyBreakdown>,
}

pub(crate) struct EphemeralConversation {
    pub(crate) conversation: Arc<Conversation>,
    pub(crate) lines: VecDeque<Arc<SharedLine>>,
    pub(crate) world: WorldId,
    /// The position of its opening in the log.
    pub(crate) seq: u64,
    /// How many asides it has had.
    asides: u32,
}

/// How a line is added to its conversation.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum LinePlacement {
    /// As the next line of the conversation. The guard has already been checked.
    Next,
    /// As the next aside, whose number is assigned here.
    Numbered,
    /// Only if it is not there yet.
    Once,
}

/// All conversations in memory.
#[derive(Default)]
pub(crate) struct EphemeralConversations {
    by_id: HashMap<ConversationId, EphemeralConversation>,
    /// The ids by the log position of their opening.
    order: BTreeMap<u64, ConversationId>,
    /// The closed conversations, in closing order.
    closed: VecDeque<ConversationId>,
    /// Total number of lines kept.
    lines: usize,
}

impl EphemeralConversations {
    pub(crate) fn get(&self, id: ConversationId) -> Option<&EphemeralConversation> {
        self.by_id.get(&id)
    }

    pub(crate) fn get_mut(&mut self, id: ConversationId) -> Option<&mut EphemeralConversation> {
        self.by_id.get_mut(&id)
    }

    /// All conversations, in opening order.
    pub(crate) fn all(&self) -> impl DoubleEndedIterator<Item = &EphemeralConversation> {
        self.before(u64::MAX)
    }

    /// The conversations opened before this position, in opening order.
    pub(crate) fn before(
        &self,
        seq: u64,
    ) -> impl DoubleEndedIterator<Item = &EphemeralConversation> {
        self.order
            .range(..seq)
            .filter_map(|(_, id)| self.by_id.get(id))
    }

    /// Adds a conversation, which always starts out active.
    pub(crate) fn open(&mut self, world: WorldId, conversation: Conversation, seq: u64) {
        let id = conversation.id;
        self.order.insert(seq, id);
        let entry = EphemeralConversation {
            conversation: Arc::new(Conversation {
                status: ConversationStatus::Active,
                ended_at: None,
                ..conversation
            }),
            lines: VecDeque::new(),
            world,
            seq,
            asides: 0,
        };
        self.by_id.insert(id, entry);
    }

    /// Closes a conversation and returns its new state; `None` if it is unknown or already closed.
    pub(crate) fn close(
        &mut self,
        id: ConversationId,
        at: DateTime<Utc>,
    ) -> Option<(WorldId, Conversation)> {
        let entry = self.by_id.get_mut(&id)?;
        if !entry.conversation.is_active() {
            return None;
        }
        let conversation = Arc::make_mut(&mut entry.conversation);
        conversation.status = ConversationStatus::Closed;
        conversation.ended_at = Some(at);
        self.closed.push_back(id);
        Some((entry.world, conversation.clone()))
    }

    /// Adds a line at this log position. Returns `None` if its conversation is unknown, or if the placement is `Once`
    /// and the line is already there.
    pub(crate) fn add_line(
        &mut self,
        new: &NewMessage,
        placement: LinePlacement,
        seq: u64,
    ) -> Option<(WorldId, Arc<SharedLine>)> {
        let mut message = Arc::clone(&new.message);
        let fair_share = LINES_SHARED / self.by_id.len().max(1);
        let lines_max = fair_share.clamp(*LINES_EACH.start(), *LINES_EACH.end());
        let entry = self.by_id.get_mut(&message.conversation_id)?;
        if placement == LinePlacement::Once
            && entry.lines.iter().any(|line| line.message.id == message.id)
        {
            return None;
        }

        if placement == LinePlacement::Numbered {
            entry.asides += 1;
            Arc::make_mut(&mut message).order = entry.asides;
        }
        let line = Arc::new(SharedLine {
            seq,
            message,
            audience: Arc::clone(&new.audience),
            latency: new.latency,
        });

        entry.lines.push_back(Arc::clone(&line));
        self.lines += 1;
        while entry.lines.len() > lines_max {
            entry.lines.pop_front();
            self.lines -= 1;
        }
        Some((entry.world, line))
    }

    /// Evicts conversations until the limits hold: closed ones first, then the oldest. An event for an evicted
    /// conversation finds nothing and ends there.
    pub(crate) fn evict_to_limits(&mut self) {
        while self.is_over_limits() {
            let Some(id) = self.closed.pop_front().or_else(|| self.oldest_id()) else {
                return;
            };
            if let Some(entry) = self.by_id.remove(&id) {
                self.lines -= entry.lines.len();
                self.order.remove(&entry.seq);
            }
        }
    }

    fn is_over_limits(&self) -> bool {
        let active_count = self.by_id.len().saturating_sub(self.closed.len());
        self.closed.len() > CLOSED_MAX || self.lines > LINES_MAX || active_count > ACTIVE_MAX
    }

    fn oldest_id(&self) -> Option<ConversationId> {
        self.order.first_key_value().map(|(_, id)| *id)
    }
}

impl EphemeralConversation {
    /// Its latest lines, in order.
    pub(crate) fn latest_lines(&self) -> impl Iterator<Item = &SharedLine> {
        self.lines.iter().map(|line| &**line)
    }

    /// The first ordinary line after this log position. Asides and scenes don't count.
    pub(crate) fn answer_to(&self, seq: u64) -> Option<&SharedLine> {
        self.latest_lines()
            .filter(|line| line.seq > seq)
            .find(|line| line.message.kind == MessageKind::Line)
    }
}
