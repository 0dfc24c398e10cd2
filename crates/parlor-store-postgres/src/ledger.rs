//! Works out the result of a batch of steps: evaluates every guard and assigns every number. Pure; the conversations
//! passed in are locked, so its decisions hold until they are written.

use chrono::{DateTime, Utc};
use parlor_model::{
    Conversation, ConversationId, ConversationStatus, Effects, EventId, Guard, LatencyBreakdown,
    Message, MessageId, MessageKind, Name, NewMessage, OutboxRow,
};
use parlor_ports::store::CommitOutcome;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::sync::Arc;

/// A conversation with the counters that only the store knows.
#[derive(Debug, Clone)]
pub(crate) struct LedgerEntry {
    pub(crate) conversation: Conversation,
    /// Number of messages stored, which is also the position of the latest.
    pub(crate) messages: i64,
    pub(crate) asides: i64,
    /// A lower bound on the times of its messages.
    pub(crate) since: DateTime<Utc>,
    /// An upper bound on the times of its messages.
    pub(crate) until: DateTime<Utc>,
    /// The state before the batch.
    pub(crate) prior: PriorState,
}

/// A conversation's state before a batch. The write is expressed as increments to it, so the counters need not be
/// known unless something uses them.
#[derive(Debug, Clone, Copy)]
pub(crate) struct PriorState {
    pub(crate) exchanges: u32,
    pub(crate) status: ConversationStatus,
    pub(crate) messages: i64,
    pub(crate) asides: i64,
}

impl LedgerEntry {
    /// An entry for a conversation whose counters are known.
    pub(crate) fn new(
        conversation: Conversation,
        (messages, asides): (i64, i64),
        (since, until): (DateTime<Utc>, DateTime<Utc>),
    ) -> Self {
        let prior = PriorState {
            exchanges: conversation.exchanges,
            status: conversation.status,
            messages,
            asides,
        };
        Self {
            conversation,
            messages,
            asides,
            since,
            until,
            prior,
        }
    }

    /// An entry for a conversation whose counters were not read. They start at zero; the batch's increments are
    /// still correct.
    pub(crate) fn uncounted(conversation: Conversation) -> Self {
        let at = conversation.created_at;
        Self::new(conversation, (0, 0), (at, at))
    }
}

/// The kind of write a conversation needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum WriteKind {
    Unchanged,
    Changed,
    /// A new conversation, with the position of its opening among the batch's changes.
    Opened(i64),
}

/// A message to be written.
#[derive(Debug)]
pub(crate) struct LedgerMessage<'a> {
    pub(crate) message: &'a Arc<Message>,
    pub(crate) audience: &'a Arc<[Name]>,
    pub(crate) latency: Option<LatencyBreakdown>,
    /// The message's own order, or the one assigned here.
    pub(crate) order: i64,
    /// Its position among the messages the batch adds to the conversation, from 1.
    pub(crate) offset: i64,
    /// Its position among the batch's changes.
    pub(crate) change_number: i64,
}

/// An opening or closing to be logged.
#[derive(Debug)]
pub(crate) struct LoggedChange {
    /// `opened` or `closed`.
    pub(crate) what: &'static str,
    pub(crate) conversation: Conversation,
    /// Its position among the batch's changes.
    pub(crate) change_number: i64,
}

/// Accumulates the result of a batch, one step at a time.
#[derive(Debug, Default)]
pub(crate) struct Ledger<'a> {
    entries: HashMap<ConversationId, (LedgerEntry, WriteKind)>,
    /// Messages that are stored or about to be. Includes only stored messages that were looked up.
    stored_messages: HashSet<MessageId>,
    /// The messages that the batch adds.
    pub(crate) said: Vec<LedgerMessage<'a>>,
    /// The openings and closings that the batch logs.
    pub(crate) happened: Vec<LoggedChange>,
    /// Ordered by id, so that all batches write rows in the same order.
    pub(crate) sends: BTreeMap<EventId, &'a OutboxRow>,
    pub(crate) clears: BTreeSet<EventId>,
    /// How many changes the batch logs.
    changes: i64,
    /// True if the step that was applied last is stale.
    is_stale: bool,
}

/// A message whose conversation was never opened: (message, conversation).
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct OrphanMessage(pub(crate) MessageId, pub(crate) ConversationId);

impl<'a> Ledger<'a> {
    /// Creates a ledger from the existing conversations and the ids of messages that are already stored.
    pub(crate) fn new(
        conversations: Vec<LedgerEntry>,
        stored_messages: HashSet<MessageId>,
    ) -> Self {
        let entries = conversations
            .into_iter()
            .map(|e| (e.conversation.id, (e, WriteKind::Unchanged)))
            .collect();
        Self {
            entries,
            stored_messages,
            ..Self::default()
        }
    }

    /// Adds a step to the batch if its guard holds. Its outbox clears apply even if the step is stale.
    pub(crate) fn apply(&mut self, step: &'a Effects) -> Result<CommitOutcome, OrphanMessage> {
        for id in &step.clears {
            // A row that was put back must survive its sender's clear.
            if self.sends.get(id).is_none_or(|row| !row.is_parked) {
                self.sends.remove(id);
                self.clears.insert(*id);
            }
        }

        // A step that follows a stale one in a chain is stale too.
        self.is_stale = (step.depends_on_previous && self.is_stale) || !self.guard_holds(step);
        if self.is_stale {
            return Ok(CommitOutcome::Stale);
        }

        let mut opened_as_closed = Vec::new();
        for conversation in &step.opened {
            let is_new = self.open(conversation);
            if is_new && !conversation.is_active() {
                opened_as_closed.push(conversation);
            }
        }
        for new in &step.messages {
            self.add_message(new, &step.guard)?;
        }
        self.advance(&step.guard);
        for conversation in opened_as_closed {
            self.log("closed", conversation.clone());
        }

        for row in &step.sends {
            self.clears.remove(&row.envelope.id);
            self.sends.insert(row.envelope.id, row);
        }
        Ok(CommitOutcome::Applied)
    }

    /// Whether the step's guard holds after the steps that are already in the batch.
    fn guard_holds(&self, step: &Effects) -> bool {
        match &step.guard {
            Guard::None => true,
            // Moves are decided by the database (`travel`) and never reach this point.
            Guard::Travel { .. } => false,
            Guard::Advance {
                conversation,
                exchanges,
                ..
            } => self
                .conversation(conversation)
                .is_some_and(|found| found.is_active() && found.exchanges == *exchanges),
            Guard::Aside {
                conversation,
                allows_closed,
            } => {
                let takes_asides = self
                    .conversation(conversation)
                    .is_some_and(|found| *allows_closed || found.is_active());
                let is_stored = |new: &NewMessage| self.has_message(&new.message.id);
                takes_asides && !step.messages.iter().any(is_stored)
            }
            Guard::Open => step
                .opened
                .iter()
                .all(|opened| !self.entries.contains_key(&opened.id)),
        }
    }

    /// A conversation that the batch touches.
    pub(crate) fn conversation(&self, id: &ConversationId) -> Option<&Conversation> {
        self.entries.get(id).map(|(entry, _)| &entry.conversation)
    }

    /// Opens a conversation; returns false if it already exists. It may be created closed, when its first line is
    /// also its last: it is then logged as opened and, after that line, as closed.
    fn open(&mut self, conversation: &Conversation) -> bool {
        if self.entries.contains_key(&conversation.id) {
            return false;
        }
        let active = Conversation {
            status: ConversationStatus::Active,
            ended_at: None,
            ..conversation.clone()
        };
        let change_number = self.log("opened", active);
        let entry = LedgerEntry::uncounted(conversation.clone());
        self.entries
            .insert(conversation.id, (entry, WriteKind::Opened(change_number)));
        true
    }

    /// Adds a message to the batch, unless it is already stored.
    fn add_message(&mut self, new: &'a NewMessage, guard: &Guard) -> Result<(), OrphanMessage> {
        let message = &new.message;
        if !self.stored_messages.insert(message.id) {
            return Ok(());
        }

        let change_number = self.next_change_number();
        let (entry, write_kind) = self
            .entries
            .get_mut(&message.conversation_id)
            .ok_or(OrphanMessage(message.id, message.conversation_id))?;
        mark_changed(write_kind);
        entry.messages += 1;
        entry.asides += i64::from(message.kind == MessageKind::Aside);
        entry.since = entry.since.min(message.created_at);
        entry.until = entry.until.max(message.created_at);

        // Asides are numbered by the store, separately from lines.
        let is_aside = matches!(guard, Guard::Aside { .. });
        self.said.push(LedgerMessage {
            message,
            audience: &new.audience,
            latency: new.latency,
            order: if is_aside {
                entry.asides
            } else {
                i64::from(message.order)
            },
            offset: entry.messages - entry.prior.messages,
            change_number,
        });
        Ok(())
    }

    fn advance(&mut self, guard: &Guard) {
        let Guard::Advance {
            conversation,
            close_at,
            ..
        } = guard
        else {
            return;
        };
        let Some((entry, write_kind)) = self.entries.get_mut(conversation) else {
            return;
        };
        mark_changed(write_kind);
        entry.conversation.exchanges += 1;
        if let Some(now) = *close_at {
            self.close(*conversation, now);
        }
    }

    /// Closes a conversation that is active.
    pub(crate) fn close(&mut self, id: ConversationId, now: DateTime<Utc>) {
        let Some((entry, write_kind)) = self.entries.get_mut(&id) else {
            return;
        };
        mark_changed(write_kind);
        entry.conversation.status = ConversationStatus::Closed;
        entry.conversation.ended_at = Some(now);
        let conversation = entry.conversation.clone();
        self.log("closed", conversation);
    }

    /// Logs an opening or a closing and returns its position.
    fn log(&mut self, what: &'static str, conversation: Conversation) -> i64 {
        let change_number = self.next_change_number();
        self.happened.push(LoggedChange {
            what,
            conversation,
            change_number,
        });
        change_number
    }

    fn next_change_number(&mut self) -> i64 {
        self.changes += 1;
        self.changes
    }

    /// How many changes the batch logs.
    pub(crate) fn changes(&self) -> i64 {
        self.changes
    }

    /// True when there is nothing to write.
    pub(crate) fn is_empty(&self) -> bool {
        let mut entries = self.entries.values();
        self.changes == 0
            && self.sends.is_empty()
            && self.clears.is_empty()
            && entries.all(|(_, mark)| *mark == WriteKind::Unchanged)
    }

    /// The world of a message's conversation.
    pub(crate) fn world_of(&self, said: &LedgerMessage<'_>) -> &str {
        self.conversation(&said.message.conversation_id)
            .map_or("", |c| c.world.as_str())
    }

    /// The opened conversations with the positions of their openings. Ordered by id, so that two batches opening the
    /// same conversations can't deadlock.
    pub(crate) fn opened(&self) -> Vec<(&LedgerEntry, i64)> {
        let mut opened = Vec::new();
        for (entry, write_kind) in self.entries.values() {
            if let WriteKind::Opened(change_number) = write_kind {
                opened.push((entry, *change_number));
            }
        }
        opened.sort_by_key(|(entry, _)| entry.conversation.id);
        opened
    }

    /// The existing conversations that the batch changed, ordered by id.
    pub(crate) fn changed(&self) -> Vec<&LedgerEntry> {
        let mut changed: Vec<_> = self
            .entries
            .values()
            .filter(|(_, mark)| *mark == WriteKind::Changed)
            .map(|(entry, _)| entry)
            .collect();
        changed.sort_by_key(|entry| entry.conversation.id);
        changed
    }

    /// True when a message of this id is stored or about to be.
    pub(crate) fn has_message(&self, message: &MessageId) -> bool {
        self.stored_messages.contains(message)
    }
}

fn mark_changed(write_kind: &mut WriteKind) {
    if *write_kind == WriteKind::Unchanged {
        *write_kind = WriteKind::Changed;
    }
}
