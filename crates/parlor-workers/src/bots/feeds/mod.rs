//! Feeds: posting, reading, and trends.
//!
//! Nothing is copied to followers. A timeline is assembled on read, from the latest posts of the authors the reader
//! follows and, when ordered by interest, of anybody (docs/decisions/bots-and-feeds.md).

mod habits;

pub(crate) use self::habits::Habits;

use super::try_later;
use crate::step::StepRunner;
use chrono::TimeDelta;
use foldhash::{HashSet, HashSetExt};
use parlor_engine::feeds::tastes::ReaderTastes;
use parlor_engine::feeds::trends::{Trend, trends};
use parlor_engine::settings::feed::{By, CandidatePost, Feed};
use parlor_model::steps::feed::{NewPost, Post, feed_id};
use parlor_model::{MessageId, Slug};
use parlor_ports::feeds::{FOLLOWING_MAX, PostFilter, PostResult};
use parlor_ports::page::{Cursor, Page};
use parlor_ports::stored_enum::StoredEnum;
use parlor_runtime::WorldRuntime;
use parlor_services::bots::{BotError, BotProfile, TIES_MAX};
use parlor_telemetry::metric;
use parlor_world::Character;
use std::sync::Arc;
use uuid::Uuid;

/// The recommender chooses from this many posts by followed authors, plus this many by anybody.
const CANDIDATES_MAX: u32 = 200;
/// How many recent posts are counted to find trends; the baseline uses as many again.
const COUNTED_MAX: u32 = 2_000;
/// The length of the baseline period, as a multiple of the trend period.
const BASELINE_PERIODS: i32 = 7;

/// The feeds of a world.
#[derive(Clone)]
pub(crate) struct FeedService {
    runner: Arc<StepRunner>,
    runtime: Arc<WorldRuntime>,
    pub(crate) rules: Feed,
}

impl FeedService {
    /// The feeds of a world on `runner`; `no_feeds` if it has none.
    pub(crate) fn of(runner: &Arc<StepRunner>, world: &Slug) -> Result<Self, BotError> {
        let no_feeds = || {
            let detail =
                format!("there are no feeds in '{world}': its file has no [mechanics.feed]");
            BotError::refused("no_feeds", detail)
        };
        let runtime = runner.runtime(world).ok_or_else(no_feeds)?;
        let rules = runtime.engine.feed().cloned().ok_or_else(no_feeds)?;
        Ok(Self {
            runner: runner.clone(),
            runtime,
            rules,
        })
    }

    fn world(&self) -> &Slug {
        &self.runtime.engine.world().name
    }

    /// Adds a post, or a reply to another post, to `author`'s feed. The same `key` posts only once.
    pub(crate) async fn post(
        &self,
        author: &Character,
        key: Uuid,
        text: String,
        about: Option<&Post>,
    ) -> Result<Uuid, BotError> {
        self.check_running().await?;
        let feed = feed_id(self.world(), &author.slug);
        let id = MessageId::derive(feed.0, &key.simple().to_string());
        let now = self.runner.clock().now();
        let engine = &self.runtime.engine;
        self.store_post(engine.post(author, id, text, about, now))
            .await
    }

    /// Reposts a post to `author`'s followers. Reposting it again has no effect.
    pub(crate) async fn repost(&self, author: &Character, about: &Post) -> Result<Uuid, BotError> {
        self.check_running().await?;
        let now = self.runner.clock().now();
        self.store_post(self.runtime.engine.repost(author, about, now))
            .await
    }

    async fn store_post(&self, post: NewPost) -> Result<Uuid, BotError> {
        let id = post.message.id.0;
        let kind = post.kind.word();
        match self.runner.store().put_post(post).await? {
            PostResult::Posted => metrics::counter!(metric::POSTS, "kind" => kind).increment(1),
            PostResult::Duplicate => {}
            PostResult::Closed => {
                return Err(BotError::refused("refused", "this feed was closed"));
            }
        }
        Ok(id)
    }

    /// Records that `who` likes a post. Liking a repost likes the original.
    pub(crate) async fn like(&self, who: &Slug, post: &Post) -> Result<(), BotError> {
        let now = self.runner.clock().now();
        let store = self.runner.store();
        let world = self.world();
        store.like_post(world, who, post.original_id(), now).await?;
        Ok(())
    }

    /// Makes `who` follow or unfollow `whom`.
    pub(crate) async fn follow(
        &self,
        who: &Slug,
        whom: &Slug,
        follows: bool,
    ) -> Result<(), BotError> {
        if who == whom {
            return Err(BotError::refused("refused", "nobody follows themselves"));
        }
        let store = self.runner.store();
        let world = self.world();
        if follows {
            self.check_known(whom).await?;
        }
        let now = self.runner.clock().now();
        let changed = store.set_follows(world, who, whom, follows, now).await?;
        let whom = std::slice::from_ref(whom);
        // Nothing changes if `who` already follows `whom`, or is at the limit. Only the limit is an error.
        if follows && !changed && store.follows(world, who, whom).await?.is_empty() {
            let detail = format!("nobody follows more than {FOLLOWING_MAX}: unfollow somebody");
            return Err(BotError::refused("refused", detail));
        }
        Ok(())
    }

    /// A post of this world.
    pub(crate) async fn find(&self, id: Uuid) -> Result<Post, BotError> {
        let store = self.runner.store();
        if let Some(post) = store.find_post(self.world(), MessageId(id)).await? {
            return Ok(post);
        }
        Err(match store.archived_in(id).await? {
            Some((world, month)) if world == *self.world() => BotError::refused(
                "archived",
                month.archive_notice(format_args!("post '{id}'")),
            ),
            _ => BotError::refused("unknown_post", format!("there is no post '{id}'")),
        })
    }

    /// The posts on one author's feed, newest first.
    pub(crate) async fn feed(
        &self,
        name: &Slug,
        after: Option<Cursor>,
        limit: u32,
    ) -> Result<Page<Post>, BotError> {
        let by_author = PostFilter::ByAuthor(name.clone());
        let page = self.posts(by_author, after, limit).await?;
        // An empty first page may mean that there is nobody of this name.
        if page.items.is_empty() && after.is_none() {
            self.check_known(name).await?;
        }
        Ok(page)
    }

    /// The world's posts that pass the filter, newest first.
    pub(crate) async fn posts(
        &self,
        filter: PostFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> Result<Page<Post>, BotError> {
        let store = self.runner.store();
        Ok(store.posts(self.world(), &filter, after, limit).await?)
    }

    /// A bot's profile: its counts, follows and followers.
    pub(crate) async fn profile(&self, name: &Slug) -> Result<BotProfile, BotError> {
        self.check_known(name).await?;
        let store = self.runner.store();
        let world = self.world();
        let standing = store.standing(world, name).await?;
        let ties = store.ties(world, name, TIES_MAX).await?;
        Ok(BotProfile {
            name: name.to_string(),
            posts: standing.posts,
            following: standing.following,
            followers: standing.followers,
            follows: ties.follows.iter().map(Slug::to_string).collect(),
            followed_by: ties.followed_by.iter().map(Slug::to_string).collect(),
        })
    }

    pub(crate) async fn timeline(
        &self,
        name: &Slug,
        by: By,
        after: Option<Cursor>,
        limit: u32,
    ) -> Result<Page<Post>, BotError> {
        let followed = PostFilter::FollowedBy(name.clone());
        let page = match by {
            By::Time => self.posts(followed, after, limit).await?,
            By::Interest => Page {
                items: self.recommended(name, limit).await?,
                next: None,
            },
        };
        // An empty first page may mean that there is nobody of this name.
        if page.items.is_empty() && after.is_none() {
            self.check_known(name).await?;
        }
        Ok(page)
    }

    /// The recommender's picks for a reader from the latest posts: each post once, however often it was reposted,
    /// and none of the reader's own.
    async fn recommended(&self, name: &Slug, limit: u32) -> Result<Vec<Post>, BotError> {
        let followed = PostFilter::FollowedBy(name.clone());
        let of_followed = self.posts(followed, None, CANDIDATES_MAX).await?.items;
        let of_anybody = self
            .posts(PostFilter::All, None, CANDIDATES_MAX)
            .await?
            .items;
        let followed_count = of_followed.len();
        let capacity = followed_count + of_anybody.len();

        let mut seen = HashSet::with_capacity(capacity);
        let now = self.runner.clock().now();
        let mut posts = Vec::with_capacity(capacity);
        let mut candidates = Vec::with_capacity(capacity);
        let tastes = self.tastes_of(name);
        // The posts of followed authors come first, so that those which are in both lists count as followed.
        for (index, post) in of_followed.into_iter().chain(of_anybody).enumerate() {
            if post.author == *name || !seen.insert(post.original_id()) {
                continue;
            }
            candidates.push(CandidatePost {
                age_seconds: (now - post.message.created_at).as_seconds_f64(),
                interest: tastes.interest(&post.message.text),
                likes: post.likes,
                replies: post.replies,
                reposts: post.reposts,
                is_author_followed: index < followed_count,
            });
            // The `Option` lets each post be moved out by its index below.
            posts.push(Some(post));
        }

        let order = self.rules.timeline(&candidates, By::Interest);
        Ok(order
            .into_iter()
            .filter_map(|index| posts[index].take())
            .take(limit as usize)
            .collect())
    }

    fn tastes_of(&self, reader: &Slug) -> ReaderTastes {
        ReaderTastes::of(self.runtime.engine.seed(), reader.as_str())
    }

    /// The current trends, strongest first.
    pub(crate) async fn trends(&self, limit: usize) -> Result<Vec<Trend>, BotError> {
        let store = self.runner.store();
        let world = self.world();
        let now = self.runner.clock().now();
        let span = TimeDelta::hours(self.rules.trends_hours.into());
        let trend_start = now - span;
        let baseline_start = now - span * (1 + BASELINE_PERIODS);
        // Include posts made at this very moment.
        let until = now + TimeDelta::seconds(1);

        let recent_words = store
            .posted_words(world, trend_start, until, COUNTED_MAX)
            .await?;
        let baseline_words = store
            .posted_words(world, baseline_start, trend_start, COUNTED_MAX)
            .await?;
        let topics: Vec<_> = self
            .runtime
            .engine
            .world()
            .topics
            .iter()
            .map(|topic| topic.text.as_str())
            .collect();
        Ok(trends(&recent_words, &baseline_words, &topics, limit))
    }

    /// Fails if the world is paused, since nothing is posted then.
    pub(crate) async fn check_running(&self) -> Result<(), BotError> {
        if !self.runner.store().is_paused(self.world()).await? {
            return Ok(());
        }
        let detail = "the world is paused: ask again when it goes on";
        Err(try_later("paused", detail))
    }

    /// Fails unless the name belongs to a current character or bot, or has posts or follows.
    async fn check_known(&self, name: &Slug) -> Result<(), BotError> {
        let store = self.runner.store();
        let world = self.runtime.engine.world();
        let expired_before = super::expired_before(&self.runner, self.runner.clock().now());
        let is_known = world.character(name).is_some()
            || store
                .bot(&world.name, name, expired_before)
                .await?
                .is_some()
            || store.standing(&world.name, name).await? != Default::default();
        if is_known {
            return Ok(());
        }
        let detail = format!("nobody in '{}' is called '{name}'", world.name);
        Err(BotError::refused("unknown_bot", detail))
    }
}
