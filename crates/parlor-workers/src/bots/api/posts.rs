//! The feed requests of the bot API.

use super::{BotService, character_of, check_length, parse_slug};
use crate::bots::feeds::FeedService;
use parlor_model::Slug;
use parlor_ports::page::Cursor;
use parlor_services::bots::{BotError, BotReply, LISTED_MAX, ListedTrend};
use parlor_world::Character;
use uuid::Uuid;

/// The default number of trending words to list.
const TRENDS_LISTED: u32 = 10;

impl BotService {
    /// The bot that a key belongs to, and its world's feeds.
    async fn poster(&self, key: &str) -> Result<(FeedService, Character), BotError> {
        let (world, _, bot) = self.authenticate(key).await?;
        let feeds = FeedService::of(&self.runner, &world.name)?;
        Ok((feeds, character_of(&world, &bot)))
    }

    /// Adds a post to the bot's feed. With `about`, it is a reply to that post.
    pub(super) async fn post(
        &self,
        key: &str,
        text: String,
        id: Option<Uuid>,
        about: Option<Uuid>,
    ) -> Result<BotReply, BotError> {
        let (feeds, character) = self.poster(key).await?;
        check_length("post", &text)?;
        let about = match about {
            Some(about) => Some(feeds.find(about).await?),
            None => None,
        };
        let id = id.unwrap_or_else(|| (self.ids)());
        let post = feeds.post(&character, id, text, about.as_ref()).await?;
        Ok(BotReply::Posted { post })
    }

    pub(super) async fn repost(&self, key: &str, post: Uuid) -> Result<BotReply, BotError> {
        let (feeds, character) = self.poster(key).await?;
        let post = feeds.find(post).await?;
        let post = feeds.repost(&character, &post).await?;
        Ok(BotReply::Posted { post })
    }

    pub(super) async fn like(&self, key: &str, post: Uuid) -> Result<BotReply, BotError> {
        let (feeds, character) = self.poster(key).await?;
        let liked = feeds.find(post).await?;
        feeds.like(&character.slug, &liked).await?;
        let post = liked.original_id().0;
        Ok(BotReply::Liked { post })
    }

    pub(super) async fn follow(
        &self,
        key: &str,
        name: String,
        follows: bool,
    ) -> Result<BotReply, BotError> {
        let (feeds, character) = self.poster(key).await?;
        feeds
            .follow(&character.slug, &parse_slug(&name)?, follows)
            .await?;
        Ok(BotReply::Follows { name, follows })
    }

    /// A world's feeds, with the cursor and the limit of the page that a request asks for.
    pub(super) fn feed_page_request(
        &self,
        world: &Slug,
        after: Option<String>,
        limit: Option<u32>,
    ) -> Result<(FeedService, Option<Cursor>, u32), BotError> {
        let after = after
            .map(|after| after.parse::<Cursor>())
            .transpose()
            .map_err(|error| BotError::refused("invalid_cursor", error))?;
        let limit = limit.unwrap_or(LISTED_MAX).clamp(1, LISTED_MAX);
        Ok((FeedService::of(&self.runner, world)?, after, limit))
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
