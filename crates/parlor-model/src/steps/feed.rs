//! Public posts on feeds.

use crate::conversations::conversation::{Conversation, Message};
use crate::id::{ConversationId, EventId, MessageId};
use crate::steps::effects::{Effects, Guard, NewMessage};
use crate::text::name::Slug;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use uuid::Uuid;

/// How posts are ordered for a reader.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum By {
    /// Newest first, from the accounts that the reader follows.
    Time,
    /// Ranked by the recommender, from any account.
    #[default]
    Interest,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum PostKind {
    Post,
    Reply,
    /// Shares another post verbatim.
    Repost,
}

/// A post to be stored: a message on its author's feed, which is a conversation of kind `feed`.
#[derive(Debug, Clone, PartialEq)]
pub struct NewPost {
    /// The feed in its empty state; it is opened if it does not exist yet.
    pub feed: Conversation,
    /// Whose feed that is.
    pub author: Slug,
    /// The message. The store assigns its order.
    pub message: Message,
    pub kind: PostKind,
    /// The post that it replies to or reposts, which is never itself a repost.
    pub target: Option<MessageId>,
}

impl NewPost {
    /// The effects that store this post. `post_count` is the feed's post count, or `None` if there is no feed yet.
    pub fn effects(&self, post_count: Option<u32>) -> Vec<Effects> {
        let event = EventId(self.message.id.0);
        let mut effects = Vec::with_capacity(2);
        if post_count.is_none() {
            effects.push(Effects {
                guard: Guard::Open,
                opened: vec![self.feed.clone()],
                ..Effects::none(event)
            });
        }

        let exchanges = post_count.unwrap_or(0);
        let message = Message {
            order: exchanges + 1,
            ..self.message.clone()
        };
        effects.push(Effects {
            guard: Guard::Advance {
                conversation: self.feed.id,
                exchanges,
                close_at: None,
            },
            messages: vec![NewMessage {
                audience: [message.from.clone()].into(),
                message: Arc::new(message),
                latency: None,
            }],
            ..Effects::none(event)
        });
        effects
    }
}

/// A post with its reaction counts.
#[derive(Debug, Clone, PartialEq)]
pub struct Post {
    /// Whose feed it is on.
    pub author: Slug,
    /// The message; a repost has the original's text, and its author in `heard_from`.
    pub message: Arc<Message>,
    pub kind: PostKind,
    /// The post that it replies to or reposts.
    pub target: Option<MessageId>,
    /// Number of likes. For a repost, this and the following counts are the original's.
    pub likes: u32,
    pub replies: u32,
    pub reposts: u32,
}

impl Post {
    /// The id of the original if this is a repost, otherwise this post's id.
    pub fn original_id(&self) -> MessageId {
        match (self.kind, self.target) {
            (PostKind::Repost, Some(original)) => original,
            _ => self.message.id,
        }
    }
}

/// The feed for this name in a world. It belongs to the name, so a returning author continues it.
pub fn feed_id(world: &Slug, name: &Slug) -> ConversationId {
    ConversationId::derive(Uuid::nil(), &format!("feed {world}/{name}"))
}
