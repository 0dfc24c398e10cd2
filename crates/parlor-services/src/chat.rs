//! What people ask of chats.

use crate::dialect::SummaryCost;
use parlor_model::talks::talk::TalkSetup;
use parlor_model::{ConversationId, MessageId};

/// Which chat somebody wants to join.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum SessionChoice {
    /// A new chat with this id.
    New(ConversationId, Box<TalkSetup>),
    /// A chat that the person already has.
    Resume {
        session: ConversationId,
        /// The last line that they have seen; `None`: they will fetch the lines some other way.
        after: Option<MessageId>,
    },
}

/// What the summaries of an imported chat will take.
#[derive(Debug, Clone, Copy, Default, PartialEq)]
pub struct ImportCost {
    /// The cost of summarizing what its characters know of the person, which is brought up to date in any talk with
    /// them.
    pub memory: SummaryCost,
    /// The cost of summarizing its story so far, which happens only if the imported talk is continued.
    pub recap: SummaryCost,
}
