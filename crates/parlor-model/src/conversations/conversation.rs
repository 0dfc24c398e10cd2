//! Conversations and messages. The API, live events, envelopes and JSON Lines all use these shapes.

use crate::id::{ConversationId, MessageId};
use crate::text::name::{Name, Slug};
use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};
use std::sync::Arc;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum ConversationKind {
    /// A conversation between two.
    Duet,
    /// Gossip behind somebody's back; has a parent.
    Side,
    /// A conversation among several.
    Group,
    /// What happens at a place.
    Scene,
    /// Public posts.
    Feed,
    /// A person talks with a character.
    Session,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "UPPERCASE")]
pub enum ConversationStatus {
    Active,
    Closed,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Conversation {
    pub id: ConversationId,
    pub world: Slug,
    pub kind: ConversationKind,
    /// The conversation that a side thread branched off from.
    pub parent_id: Option<ConversationId>,
    pub status: ConversationStatus,
    /// Display names, starting with the participant who opened it.
    pub participants: Vec<Name>,
    pub topic: Option<String>,
    /// Exchanges so far. Each message is an exchange; a side thread continues from its parent's count, so this is
    /// [`Self::inherited_exchanges`] plus the lines said here.
    pub exchanges: u32,
    /// The count that it began with: 0, or the parent's at the moment it branched off. Kept by the
    /// store, not shown.
    #[serde(skip)]
    pub inherited_exchanges: u32,
    pub created_at: DateTime<Utc>,
    pub ended_at: Option<DateTime<Utc>>,
}

impl Conversation {
    /// Lines said here (asides don't count): the order of the latest line.
    pub fn line_count(&self) -> u32 {
        self.exchanges.saturating_sub(self.inherited_exchanges)
    }

    pub fn is_active(&self) -> bool {
        self.status == ConversationStatus::Active
    }

    pub fn has_participant(&self, name: &str) -> bool {
        self.participants.iter().any(|p| p == name)
    }

    /// Everybody but `name`.
    pub fn others(&self, name: &str) -> Vec<Name> {
        self.participants
            .iter()
            .filter(|p| *p != name)
            .cloned()
            .collect()
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum MessageKind {
    /// Said to the others; an exchange.
    Line,
    /// A comment from outside; never answered, never counted.
    Aside,
    /// What happened at a place.
    Scene,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum SpeakerRole {
    /// A character.
    Ai,
    /// A person.
    User,
}

/// What a line does to the quarrel between its speaker and its addressee. It is decided when the line is said, and stored
/// with it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum QuarrelEffect {
    Neutral,
    /// The speaker wrongs the addressee, who then holds a grudge.
    Insult,
    /// The speaker flares up over something that the addressee has done, and holds a grudge for it.
    Accusation,
    /// It ends their quarrel, if they have one.
    Apology,
}

/// One line said in a conversation.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Message {
    /// Its id, derived from the event that caused it.
    pub id: MessageId,
    pub conversation_id: ConversationId,
    /// The conversation's parent, for a side thread.
    pub parent_id: Option<ConversationId>,
    pub conversation_kind: ConversationKind,
    /// 1..n over the lines of the conversation; asides have a count of their own.
    pub order: u32,
    /// Who said it (display name).
    pub from: Name,
    /// To whom (display names).
    pub to: Vec<Name>,
    pub text: String,
    pub kind: MessageKind,
    pub role: SpeakerRole,
    /// VADER compound score, -1.0 (furious) to 1.0 (delighted).
    pub sentiment: f64,
    /// For hearsay: the chain of sources, from the latest back to the original speaker (`["Ross", "Rachel"]`: Ross
    /// heard it from Rachel). Empty otherwise.
    pub heard_from: Vec<Name>,
    /// True if the requested dialect failed and another one spoke instead.
    pub fallback: bool,
    /// `None` in a world without grudges, and for a line from before data format 26. Only the store has it.
    #[serde(skip)]
    pub quarrel: Option<QuarrelEffect>,
    pub created_at: DateTime<Utc>,
}

impl Message {
    /// This message with the given `order`; cloned only if its order differs.
    pub fn with_order(self: &Arc<Self>, order: u32) -> Arc<Self> {
        let mut message = Arc::clone(self);
        if message.order != order {
            Arc::make_mut(&mut message).order = order;
        }
        message
    }
}
