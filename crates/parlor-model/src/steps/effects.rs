//! The effects of a step, written to the store in one transaction.

use crate::conversations::conversation::{Conversation, Message};
use crate::conversations::travel::{Move, Traveller};
use crate::id::{ConversationId, EventId, RunId};
use crate::steps::envelope::Envelope;
use crate::steps::latency::LatencyBreakdown;
use crate::text::name::{Name, Slug};
use chrono::{DateTime, Utc};
use std::sync::Arc;

/// The condition under which effects are written. It makes a redelivered event harmless: the
/// second time the condition no longer holds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Guard {
    None,
    /// The conversation is active and has exactly this many exchanges; they become `exchanges + 1`,
    /// and it is closed at `close_at` if given.
    Advance {
        conversation: ConversationId,
        /// The number of exchanges that it must have.
        exchanges: u32,
        /// If set, this line closes the conversation.
        close_at: Option<DateTime<Utc>>,
    },
    /// The conversation is active and holds no message with the id of the (one) message of these
    /// effects, an aside. The store numbers it: one more than the conversation's asides so far.
    Aside {
        conversation: ConversationId,
        /// Allows a closed conversation, since its last line can get an aside too.
        allows_closed: bool,
    },
    /// The (one) opened conversation does not exist yet.
    Open,
    /// The move `arrives` is under way in this run, and is marked as arrived at `at`. After that, everybody who
    /// leaves by a move of these effects must have arrived, in this run, at the place they are leaving, and their
    /// destination must have space for them.
    Travel {
        world: Slug,
        run: RunId,
        /// The move that arrives; `None` if somebody is sent manually.
        arrives: Option<EventId>,
        at: DateTime<Utc>,
    },
}

#[derive(Debug, Clone, PartialEq)]
pub struct NewMessage {
    pub message: Arc<Message>,
    /// Everybody who said, heard or overheard it (display names). Nobody else's memory holds it.
    pub audience: Arc<[Name]>,
    /// Its latency, if measured. The store keeps it for operators; nothing depends on it.
    pub latency: Option<LatencyBreakdown>,
}

/// An envelope to be sent: a row of the outbox. Its key is the envelope's id, and writing a row with an existing id
/// replaces it (which is how a delivery is requeued).
#[derive(Debug, Clone, PartialEq)]
pub struct OutboxRow {
    /// The queue or topic that it goes to.
    pub inbox: String,
    pub envelope: Arc<Envelope>,
    /// Not before this time (the world's pace).
    pub due_at: DateTime<Utc>,
    /// If false, the committing process holds the row and sends it. If true, the row waits in the table until a relay
    /// finds that it is due.
    pub is_parked: bool,
}

/// What one step writes, all or nothing.
#[derive(Debug, Clone, PartialEq)]
pub struct Effects {
    /// The event that caused them.
    pub event: EventId,
    pub guard: Guard,
    /// True when this step was decided on top of the one before it in the batch, before that was written. It is stale
    /// if that one is, whatever its own guard says.
    pub depends_on_previous: bool,
    /// New conversations; already closed if their first line is also their last.
    pub opened: Vec<Conversation>,
    pub messages: Vec<NewMessage>,
    /// Moves that begin; only under [`Guard::Travel`].
    pub moves: Vec<NewMove>,
    pub sends: Vec<OutboxRow>,
    /// Outbox rows that this process held and has finished with; cleared even if the guard fails. Never an id that
    /// is also in `sends`. A row that has been parked (requeued) in the meantime is kept.
    pub clears: Vec<EventId>,
}

impl Effects {
    pub fn none(event: EventId) -> Self {
        Self {
            event,
            guard: Guard::None,
            depends_on_previous: false,
            opened: Vec::new(),
            messages: Vec::new(),
            moves: Vec::new(),
            sends: Vec::new(),
            clears: Vec::new(),
        }
    }

    /// True when somebody arrives or leaves.
    pub fn is_travel(&self) -> bool {
        matches!(self.guard, Guard::Travel { .. })
    }

    /// True when there is nothing to write.
    pub fn is_empty(&self) -> bool {
        self.opened.is_empty()
            && self.messages.is_empty()
            && self.moves.is_empty()
            && self.sends.is_empty()
            && self.clears.is_empty()
            && self.guard == Guard::None
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewMove {
    /// The move, which has not arrived yet.
    pub journey: Move,
    /// The travellers in [`Move::characters`], in the same order.
    pub travellers: Vec<Traveller>,
    /// The destination's capacity, counting those on their way to it; `None`: unlimited.
    pub capacity: Option<u32>,
}

/// A run of a world's travel.
#[derive(Debug, Clone, PartialEq)]
pub struct NewTravelRun {
    pub id: RunId,
    pub world: Slug,
    pub at: DateTime<Utc>,
    /// Everybody (slugs), each with the place where they begin.
    pub cast: Vec<(Slug, Slug)>,
    /// Where groups begin ([`crate::MovedBy::Start`]).
    pub starts: Vec<Move>,
    /// Their envelopes.
    pub sends: Vec<OutboxRow>,
}
