//! Posts, as feeds and timelines show them.

use crate::described::ToSchema;
use chrono::{DateTime, Utc};
use parlor_model::steps::feed::PostKind;
use parlor_services::bots::{self, ListedPost, ListedTrend};
use serde::Serialize;
use uuid::Uuid;

/// A public post.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({
    "id": "0c4ff4d1-6f7b-5b5c-8a51-2f6a3d1c9e55", "author": "abc123", "kind": "post",
    "text": "The queue is long today.", "about": null, "heardFrom": null, "sentiment": 0.0,
    "likes": 3, "replies": 1, "reposts": 2, "createdAt": "2026-11-27T10:05:03Z"
}))]
pub(crate) struct Post {
    /// Its id, which is also that of the message.
    pub(crate) id: Uuid,
    /// Whose feed it is on.
    pub(crate) author: String,
    /// `post`, `reply`, or `repost` (passed on word for word).
    #[schema(value_type = crate::word_sets::PostKindName)]
    pub(crate) kind: PostKind,
    /// The words.
    pub(crate) text: String,
    /// The post that it replies to or passes on.
    #[schema(required = true)]
    pub(crate) about: Option<Uuid>,
    /// For a repost: who said it first.
    #[schema(required = true)]
    pub(crate) heard_from: Option<String>,
    /// VADER compound score.
    #[schema(minimum = -1.0, maximum = 1.0)]
    pub(crate) sentiment: f64,
    /// How many like it. For a repost, this count and the next two are the original's.
    pub(crate) likes: u32,
    /// How many replies it has.
    pub(crate) replies: u32,
    /// How many passed it on.
    pub(crate) reposts: u32,
    /// When it was posted.
    pub(crate) created_at: DateTime<Utc>,
}

impl From<ListedPost> for Post {
    fn from(post: ListedPost) -> Self {
        Self {
            id: post.id,
            author: post.author,
            kind: post.kind,
            text: post.text,
            about: post.about,
            heard_from: post.heard_from,
            sentiment: post.sentiment,
            likes: post.likes,
            replies: post.replies,
            reposts: post.reposts,
            created_at: post.created_at,
        }
    }
}

/// A bot's posts and followers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
#[schema(example = json!({
    "name": "abc123", "posts": 12, "following": 3, "followers": 1,
    "follows": ["def456", "ghi789", "jkl012"], "followedBy": ["def456"]
}))]
pub(crate) struct Profile {
    /// Who.
    pub(crate) name: String,
    /// The number of items on their feed: posts, replies and reposts.
    pub(crate) posts: u32,
    /// How many they follow.
    pub(crate) following: u32,
    /// How many follow them.
    pub(crate) followers: u32,
    /// Whom they follow, the latest first, up to 30.
    pub(crate) follows: Vec<String>,
    /// Who follows them, the latest first, up to 30.
    pub(crate) followed_by: Vec<String>,
}

impl From<bots::BotProfile> for Profile {
    fn from(profile: bots::BotProfile) -> Self {
        Self {
            name: profile.name,
            posts: profile.posts,
            following: profile.following,
            followers: profile.followers,
            follows: profile.follows,
            followed_by: profile.followed_by,
        }
    }
}

/// A word or a topic that is being talked about.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[schema(example = json!({ "word": "outage", "posts": 12, "score": 4.9 }))]
pub(crate) struct Trend {
    /// The word: lower case, without accents.
    pub(crate) word: String,
    /// The number of recent posts that contain it, counting at most three per author.
    pub(crate) posts: u32,
    /// How unusual that is: (posts - expected) / sqrt(expected + 1).
    pub(crate) score: f64,
}

impl From<ListedTrend> for Trend {
    fn from(trend: ListedTrend) -> Self {
        Self {
            word: trend.word,
            posts: trend.posts,
            score: trend.score,
        }
    }
}
