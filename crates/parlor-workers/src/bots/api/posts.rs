//! The feed requests of the bot API.

use super::{BotService, character_of, check_length, slug};
use crate::bots::feeds::FeedService;
use parlor_engine::settings::feed::By;
use parlor_model::{Character, Slug};
use parlor_ports::bots::{BotError, BotReply, LISTED_MAX, ListedPost, ListedTrend};
use parlor_ports::feeds::PostFilter;
use parlor_ports::page::Cursor;
use uuid::Uuid;

/// The default number of trending words to list.
const TRENDS_LISTED: u32 = 10;

/// The posts that a request lists.
pub(super) enum PostListing {
    All,
    /// This bot's own.
    Feed(String),
    /// The replies to this post; for a repost, the replies to the original.
    Replies(Uuid),
    /// This bot's timeline, in the world's default order unless one is given.
    Timeline(String, Option<By>),
}

impl BotService {
    /// The bot that a key belongs to, and its world's feeds.
    async fn poster(&self, key: &str) -> Result<(FeedService, Character), BotError> {
        let (world, _, bot) = self.bot_of(key).await?;
        let feeds = FeedService::of(&self.runner, &world.name)?;
        Ok((feeds, character_of(&world, &bot)))
    }

    pub(super) async fn post(
        &self,
        key: &str,
        text: String,
        id: Option<Uuid>,
        about: Option<Uuid>,
    ) -> Result<BotReply, BotError> {
        let (feeds, me) = self.poster(key).await?;
        check_length("post", &text)?;
        let about = match about {
            Some(about) => Some(feeds.find(about).await?),
            None => None,
        };
        let id = id.unwrap_or_else(|| (self.ids)());
        let post = feeds.post(&me, id, text, about.as_ref()).await?;
        Ok(BotReply::Posted { post })
    }

    pub(super) async fn repost(&self, key: &str, post: Uuid) -> Result<BotReply, BotError> {
        let (feeds, me) = self.poster(key).await?;
        let post = feeds.find(post).await?;
        let post = feeds.repost(&me, &post).await?;
        Ok(BotReply::Posted { post })
    }

    pub(super) async fn like(&self, key: &str, post: Uuid) -> Result<BotReply, BotError> {
        let (feeds, me) = self.poster(key).await?;
        let liked = feeds.find(post).await?;
        feeds.like(&me.slug, &liked).await?;
        Ok(BotReply::Liked {
            post: liked.original().0,
        })
    }

    pub(super) async fn follow(
        &self,
        key: &str,
        name: String,
        follows: bool,
    ) -> Result<BotReply, BotError> {
        let (feeds, me) = self.poster(key).await?;
        let whom = slug(&name)?;
        feeds.follow(&me.slug, &whom, follows).await?;
        Ok(BotReply::Follows { name, follows })
    }

    pub(super) async fn posts(
        &self,
        world: &Slug,
        listing: PostListing,
        after: Option<String>,
        limit: Option<u32>,
    ) -> Result<BotReply, BotError> {
        let after = after.map(|after| after.parse::<Cursor>()).transpose();
        let after = after.map_err(|error| BotError::refused("invalid_cursor", error))?;
        let limit = limit.unwrap_or(LISTED_MAX).clamp(1, LISTED_MAX);
        let feeds = FeedService::of(&self.runner, world)?;
        let page = match listing {
            PostListing::All => feeds.posts(PostFilter::All, after, limit).await?,
            PostListing::Feed(name) => feeds.feed(&slug(&name)?, after, limit).await?,
            PostListing::Replies(post) => {
                let replies = PostFilter::RepliesTo(feeds.find(post).await?.original());
                feeds.posts(replies, after, limit).await?
            }
            PostListing::Timeline(name, by) => {
                let by = by.unwrap_or(feeds.rules.by);
                feeds.timeline(&slug(&name)?, by, after, limit).await?
            }
        };
        Ok(BotReply::Posts {
            items: page.items.into_iter().map(ListedPost::from).collect(),
            next: page.next.map(|cursor| cursor.to_string()),
        })
    }

    pub(super) async fn profile(&self, world: &Slug, name: &str) -> Result<BotReply, BotError> {
        let feeds = FeedService::of(&self.runner, world)?;
        Ok(BotReply::Profile(feeds.profile(&slug(name)?).await?))
    }

    pub(super) async fn trends(
        &self,
        world: &Slug,
        limit: Option<u32>,
    ) -> Result<BotReply, BotError> {
        let limit = limit.unwrap_or(TRENDS_LISTED).clamp(1, LISTED_MAX);
        let feeds = FeedService::of(&self.runner, world)?;
        let trends = feeds.trends(limit as usize).await?;
        let items = trends.into_iter().map(|trend| ListedTrend {
            word: trend.word,
            posts: trend.texts,
            score: trend.score,
        });
        Ok(BotReply::Trends {
            items: items.collect(),
        })
    }
}
