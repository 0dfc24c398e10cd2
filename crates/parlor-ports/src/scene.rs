//! What a step asks the store for, and what it gets.

use parlor_model::conversations::pace::Pace;
use parlor_model::{Conversation, ConversationId, Message, MessageId, Name};
use std::sync::Arc;

/// What a worker needs to know for one event.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SceneRequest {
    pub conversation: ConversationId,
    /// The message that the event is about; `None` for an opening.
    pub message: Option<MessageId>,
    /// The viewer (display name): only what they said, heard or overheard is remembered.
    pub viewer: Name,
    /// At most this many remembered messages.
    pub window: u32,
    /// At most this many older lines relevant to what is being said. 0 costs nothing.
    pub recall: u32,
}

/// What the store knows for one event.
#[derive(Debug, Clone, PartialEq)]
pub struct SceneRecord {
    pub conversation: Arc<Conversation>,
    /// The message that the event is about, as stored; `None` when the request named none or the
    /// store has no such message in this conversation.
    pub message: Option<Arc<Message>>,
    /// The viewer's memory up to and including that message, oldest first: the latest `window`
    /// messages of the conversation whose audience holds the viewer. Lines after the message are
    /// left out. For an opening: whatever there is.
    pub memory: Vec<Arc<Message>>,
    /// Older lines relevant to what is being said (the message or, for an opening, the topic), best first. They come
    /// from this and other conversations, were witnessed by the viewer, were said by or to a participant, and are
    /// not in `memory`. Found by the index of [`crate::recall::Recall`] and ranked by [`parlor_model::conversations::recall`].
    pub recalled: Vec<Message>,
    pub is_paused: bool,
    /// The pace, if overridden; `None`: the world's own.
    pub pace: Option<Pace>,
}
