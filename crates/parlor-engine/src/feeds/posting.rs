//! Creating posts: their feed and their words.

use crate::engine::Engine;
use crate::sentiment;
use crate::treatment::Treatment;
use chrono::{DateTime, Utc};
use parlor_model::steps::feed::{NewPost, Post, PostKind, feed_id};
use parlor_model::text::printable;
use parlor_model::{
    Conversation, ConversationKind, ConversationStatus, Dice, Message, MessageId, MessageKind,
    Name, SpeakerRole,
};
use parlor_world::{Character, Prompt, PromptLine, Purpose};
use std::sync::Arc;

/// The background note that a dialect gets for a post.
const NOTE: &str = "This is a public post for anybody who cares to read it.";

impl Engine {
    /// An original post by `author`, or a reply to `about`.
    pub fn post(
        &self,
        author: &Character,
        id: MessageId,
        text: String,
        about: Option<&Post>,
        now: DateTime<Utc>,
    ) -> NewPost {
        let text = printable(text);
        let sentiment = sentiment::score(&text);
        let mut post = self.plain_post(author, id, text, sentiment, now);
        if let Some(about) = about {
            post.kind = PostKind::Reply;
            post.target = Some(about.original_id());
            post.message.to = vec![original_author(about).clone()];
        }
        post
    }

    /// A repost of `about` by `author`. The id is derived from both, so an author reposts a post only once.
    pub fn repost(&self, author: &Character, about: &Post, now: DateTime<Utc>) -> NewPost {
        let original = about.original_id();
        let id = MessageId::derive(original.0, &format!("reposted by {}", author.slug));
        let message = &about.message;
        let mut post = self.plain_post(author, id, message.text.clone(), message.sentiment, now);
        post.kind = PostKind::Repost;
        post.target = Some(original);
        post.message.heard_from = vec![original_author(about).clone()];
        post.message.fallback = message.fallback;
        post
    }

    /// The prompt for a post by `author`, or for a reply to `about`.
    pub fn prompt_for_post(
        &self,
        author: &Arc<Character>,
        about: Option<&Post>,
        dice: Dice,
        now: DateTime<Utc>,
    ) -> Prompt {
        let world = self.world();
        let purpose = match about {
            Some(_) => Purpose::Reply,
            None => Purpose::Open,
        };
        let topic = dice.roll("feed.topic").pick(&world.topics).cloned();
        Prompt {
            setting: world.setting(),
            to: about.map(original_author).cloned().into_iter().collect(),
            topic: topic.filter(|_| about.is_none()).map(|topic| topic.text),
            note: Some(NOTE.to_owned()),
            memory: about.map(prompt_line_of_post).into_iter().collect(),
            at: Some(now),
            ..Prompt::new(author.clone(), purpose, dice)
        }
    }

    /// Builds a post that is neither a reply nor a repost, together with the author's feed, which is the conversation
    /// that holds their posts.
    fn plain_post(
        &self,
        author: &Character,
        id: MessageId,
        text: String,
        sentiment: f64,
        now: DateTime<Utc>,
    ) -> NewPost {
        let world = &self.world().name;
        let feed = Conversation {
            id: feed_id(world, &author.slug),
            world: world.clone(),
            kind: ConversationKind::Feed,
            parent_id: None,
            status: ConversationStatus::Active,
            participants: vec![author.name.clone()],
            topic: None,
            exchanges: 0,
            inherited_exchanges: 0,
            created_at: now,
            ended_at: None,
        };

        let message = Message {
            id,
            conversation_id: feed.id,
            parent_id: None,
            conversation_kind: feed.kind,
            // The store assigns a post's number.
            order: 0,
            from: author.name.clone(),
            to: Vec::new(),
            text,
            kind: MessageKind::Line,
            role: SpeakerRole::Ai,
            sentiment,
            heard_from: Vec::new(),
            fallback: false,
            quarrel: None,
            created_at: now,
        };

        NewPost {
            feed,
            author: author.slug.clone(),
            message,
            kind: PostKind::Post,
            target: None,
        }
    }
}

/// The display name of a post's author. For a repost, that is the original's author.
fn original_author(post: &Post) -> &Name {
    post.message.heard_from.last().unwrap_or(&post.message.from)
}

fn prompt_line_of_post(post: &Post) -> PromptLine {
    PromptLine {
        from: original_author(post).clone(),
        text: post.message.text.clone(),
        kind: MessageKind::Line,
        sentiment: Treatment::of_line(&post.message).map_or(0.0, Treatment::sentiment),
    }
}
