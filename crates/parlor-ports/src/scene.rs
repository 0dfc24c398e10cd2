//! What a step asks the store for, and what it gets.

use parlor_model::world::Pace;
use parlor_model::{Conversation, ConversationId, Message, MessageId, Name};
use std::sync::Arc;

/// What a worker needs to know for one event.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SceneRequest {
    /// The conversation.
    pub conversation: ConversationId,
    /// The message that the event is about; `None` for an opening.
    pub message: Option<MessageId>,
    /// Who looks (display name): only what they said, heard or overheard is remembered.
    pub viewer: Name,
    /// At most this many remembered messages.
    pub window: u32,
    /// At most this many older lines that fit what is being said. 0 costs nothing.
    pub recall: u32,
}

/// What the store knows for one event.
#[derive(Debug, Clone, PartialEq)]
pub struct SceneRecord {
    /// The conversation as it stands.
    pub conversation: Arc<Conversation>,
    /// The message that the event is about, as stored; `None` when the request named none or the
    /// store has no such message in this conversation.
    pub message: Option<Arc<Message>>,
    /// The viewer's memory up to and including that message, oldest first: the latest `window`
    /// messages of the conversation whose audience holds the viewer. Lines after the message are
    /// left out. For an opening: whatever there is.
    pub memory: Vec<Arc<Message>>,
    /// Older lines that fit what is being said (the message, for an opening the topic), best first:
    /// of this and other conversations, only such as the viewer said, heard or overheard, said by or
    /// to somebody of the conversation, and none that is in `memory`. Found by the index of
    /// [`crate::recall::Recall`], put in order by [`parlor_model::recall`].
    pub recalled: Vec<Message>,
    /// The world is paused.
    pub paused: bool,
    /// The pace that somebody set; `None`: the world's own.
    pub pace: Option<Pace>,
}
