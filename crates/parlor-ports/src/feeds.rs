//! Feeds: public posts, and who follows whom.
//!
//! A post is a message on its author's feed, a conversation of kind `feed`, so it is in the log of changes like
//! every other message. Messages of other conversations are on no feed. Nothing is copied to followers: a reader
//! queries the latest posts of those they follow, so a post costs the same however many follow its author
//! (docs/decisions/bots-and-feeds.md).

use crate::error::PortResult;
use crate::page::{Cursor, Page};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::steps::feed::{NewPost, Post};
use parlor_model::{MessageId, Slug};

/// Maximum number of feeds that one may follow; the cost of reading a timeline grows with it.
pub const FOLLOWING_MAX: u32 = 1_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PostResult {
    /// It is on the feed.
    Posted,
    /// It was there already.
    Duplicate,
    /// Somebody closed the feed.
    Closed,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PostFilter {
    /// On this feed.
    ByAuthor(Slug),
    /// By everybody that this one follows.
    FollowedBy(Slug),
    /// By anybody.
    All,
    /// Replies to this one.
    RepliesTo(MessageId),
}

/// Somebody's follow and post counts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct FeedCounts {
    pub following: u32,
    pub followers: u32,
    /// What is on their feed: posts, replies and reposts.
    pub posts: u32,
}

/// Somebody's follow relationships, latest first.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Ties {
    pub follows: Vec<Slug>,
    pub followed_by: Vec<Slug>,
}

/// A post's author and words.
pub type Words = (Slug, String);

/// Public posts. A change is on disk when its call returns, and repeating it has no effect.
#[async_trait]
#[delegable]
pub trait Feeds: Send + Sync {
    /// Appends a post to its author's feed, and adds it to the counts of the post it refers to. Identified by the
    /// message's id.
    async fn put_post(&self, post: NewPost) -> PortResult<PostResult>;

    /// One post of a world.
    async fn find_post(&self, world: &Slug, id: MessageId) -> PortResult<Option<Post>>;

    /// Posts of a world, newest first.
    async fn posts(
        &self,
        world: &Slug,
        which: &PostFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Post>>;

    /// The text of up to `limit` posts and replies of a world, newest first, posted at or after `from` and before
    /// `until`. Reposts only repeat earlier text and are left out.
    async fn posted_words(
        &self,
        world: &Slug,
        from: DateTime<Utc>,
        until: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<Words>>;

    /// Records that `who` likes a post. Returns false if they already did, or the world has no such post.
    async fn like_post(
        &self,
        world: &Slug,
        who: &Slug,
        post: MessageId,
        now: DateTime<Utc>,
    ) -> PortResult<bool>;

    /// Somebody's follow and post counts; all 0 for an unknown name.
    async fn standing(&self, world: &Slug, name: &Slug) -> PortResult<FeedCounts>;
}

/// Who follows whom.
#[async_trait]
#[delegable]
pub trait FollowStore: Send + Sync {
    /// Makes `who` follow or unfollow `whom`. Returns false if that changes nothing, or if `who` already follows
    /// [`FOLLOWING_MAX`].
    async fn set_follows(
        &self,
        world: &Slug,
        who: &Slug,
        whom: &Slug,
        follows: bool,
        now: DateTime<Utc>,
    ) -> PortResult<bool>;

    /// Those of `whom` that `who` follows, in no particular order.
    async fn follows(&self, world: &Slug, who: &Slug, whom: &[Slug]) -> PortResult<Vec<Slug>>;

    /// Whom somebody follows, and who follows them: up to `limit` each.
    async fn ties(&self, world: &Slug, name: &Slug, limit: u32) -> PortResult<Ties>;
}
