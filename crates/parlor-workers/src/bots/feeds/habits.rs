//! What bots do with feeds on their own: now and then they post, and read others' posts.

use super::FeedService;
use crate::step::StepRunner;
use parking_lot::Mutex;
use parlor_engine::settings::feed::{By, Reaction, reading_dice};
use parlor_model::process::dice::Roll;
use parlor_model::steps::feed::Post;
use parlor_model::{Dice, MessageId, Slug};
use parlor_services::bots::BotError;
use parlor_world::Character;
use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Semaphore;
use uuid::Uuid;

/// Maximum number of bots posting or reading at the same time.
const ACTING_MAX: usize = 16;
/// How many seen posts a bot remembers.
const SEEN_MAX: usize = 64;
/// Maximum number of bots whose seen posts are tracked.
const READERS_MAX: usize = 10_000;

/// The habits of the bots that one role holds.
pub(crate) struct Habits {
    runner: Arc<StepRunner>,
    world: Slug,
    keys: Arc<dyn Fn() -> Uuid + Send + Sync>,
    slots: Arc<Semaphore>,
    seen: Arc<Mutex<SeenPosts>>,
}

#[derive(Clone, Copy)]
enum FeedAction {
    Post,
    Read,
}

impl Habits {
    /// The habits of a world's bots on `runner`. `keys` generates post keys.
    pub(crate) fn new(
        runner: Arc<StepRunner>,
        world: Slug,
        keys: Arc<dyn Fn() -> Uuid + Send + Sync>,
    ) -> Self {
        Self {
            runner,
            world,
            keys,
            slots: Arc::new(Semaphore::new(ACTING_MAX)),
            seen: Arc::default(),
        }
    }

    /// Has as many of `bots` post and read as would do so within `span`. Doesn't wait for them. Once the concurrency
    /// limit is reached, the rest skip this turn.
    pub(crate) fn act(&self, bots: &[Slug], span: Duration, roll: &mut Roll) {
        let Ok(feeds) = FeedService::of(&self.runner, &self.world) else {
            return;
        };
        for (action, per_hour) in feeds.rates() {
            for _ in 0..how_many(bots.len(), per_hour, span, roll) {
                let Some(bot) = roll.pick(bots) else { return };
                let Ok(slot) = self.slots.clone().try_acquire_owned() else {
                    return;
                };
                let Some(character) = feeds.runtime.engine.world().character(bot).cloned() else {
                    continue;
                };

                let feeds = feeds.clone();
                let seen = self.seen.clone();
                let key = (self.keys)();
                tokio::spawn(async move {
                    feeds.act(action, &character, key, &seen).await;
                    drop(slot);
                });
            }
        }
    }

    /// Like [`Habits::act`], but the bots act one at a time and none is skipped, so only the dice determine the result.
    pub(crate) async fn act_in_order(&self, bots: &[Slug], span: Duration, roll: &mut Roll) {
        let Ok(feeds) = FeedService::of(&self.runner, &self.world) else {
            return;
        };
        let world = feeds.runtime.engine.world();
        for (action, per_hour) in feeds.rates() {
            for _ in 0..how_many(bots.len(), per_hour, span, roll) {
                if let Some(character) = roll.pick(bots).and_then(|bot| world.character(bot)) {
                    feeds
                        .act(action, character, (self.keys)(), &self.seen)
                        .await;
                }
            }
        }
    }
}

/// How many of a crowd act within `span`, if each acts `per_hour` times an hour: the mean, rounded up or down by the
/// dice. Rolling for each bot would cost more than the actions themselves.
fn how_many(crowd: usize, per_hour: f64, span: Duration, roll: &mut Roll) -> usize {
    let mean = crowd as f64 * per_hour * span.as_secs_f64() / 3_600.0;
    let extra = usize::from(roll.chance(mean.fract()));
    (mean as usize).saturating_add(extra)
}

impl FeedService {
    /// How often a bot does each thing in an hour.
    fn rates(&self) -> [(FeedAction, f64); 2] {
        [
            (FeedAction::Post, self.rules.posts_per_hour),
            (FeedAction::Read, self.rules.reads_per_hour),
        ]
    }

    async fn act(
        &self,
        action: FeedAction,
        character: &Arc<Character>,
        key: Uuid,
        seen: &Mutex<SeenPosts>,
    ) {
        let done = match action {
            FeedAction::Post => self.say_something(character, key).await,
            FeedAction::Read => self.read(character, seen).await,
        };
        if let Err(error) = done {
            tracing::debug!(character = %character.slug, %error, "a bot could not post or read");
        }
    }

    /// Posts something in the bot's own words.
    async fn say_something(&self, character: &Arc<Character>, key: Uuid) -> Result<(), BotError> {
        let dice = Dice::new(self.runtime.engine.seed(), key);
        let text = self.generate_text(character, None, dice).await?;
        self.post(character, key, text, None).await?;
        Ok(())
    }

    /// Has a bot read the posts of its timeline that it has not `seen`. The dice for that reader and post decide
    /// whether it likes, reposts or answers each, and whether it follows the author afterwards.
    async fn read(
        &self,
        character: &Arc<Character>,
        seen: &Mutex<SeenPosts>,
    ) -> Result<(), BotError> {
        self.check_running().await?;
        // Enough posts are read that new ones remain after those that the bot has seen are dropped.
        let limit = self.rules.sees + u32::try_from(SEEN_MAX).unwrap_or(0);
        let name = &character.slug;
        let mut posts = self.timeline(name, self.rules.by, None, limit).await?.items;
        if posts.is_empty() && self.rules.by == By::Time {
            // A bot that follows nobody yet browses by interest.
            posts = self.timeline(name, By::Interest, None, limit).await?.items;
        }

        let unseen_posts = seen.lock().take_unseen(name, posts, self.rules.sees);
        let authors: Vec<_> = unseen_posts
            .iter()
            .map(|post| post.author.clone())
            .collect();
        let mut followed = self
            .runner
            .store()
            .follows(self.world(), name, &authors)
            .await?;
        for post in &unseen_posts {
            let dice = reading_dice(
                self.runtime.engine.seed(),
                name.as_str(),
                post.original_id().0,
            );
            let interest = self.tastes_of(name).interest(&post.message.text);
            match self.rules.react(dice, interest) {
                Reaction::Ignore => {}
                Reaction::Like => self.like(name, post).await?,
                Reaction::Repost => {
                    self.repost(character, post).await?;
                }
                Reaction::Reply => {
                    let text = self.generate_text(character, Some(post), dice).await?;
                    self.post(character, dice.event(), text, Some(post)).await?;
                }
            }

            let followed_before = followed.contains(&post.author);
            let follows_now = self.rules.follows_after(dice, interest, followed_before);
            if followed_before != follows_now {
                self.follow(name, &post.author, follows_now).await?;
                followed.retain(|author| *author != post.author);
                if follows_now {
                    followed.push(post.author.clone());
                }
            }
        }
        Ok(())
    }

    /// Generates the text of a bot's post or reply.
    async fn generate_text(
        &self,
        character: &Arc<Character>,
        about: Option<&Post>,
        dice: Dice,
    ) -> Result<String, BotError> {
        let now = self.runner.clock().now();
        let prompt = self
            .runtime
            .engine
            .prompt_for_post(character, about, dice, now);
        let Some(dialect) = self.runtime.dialects.get(&character.dialect) else {
            let detail = format!("there is no dialect '{}'", character.dialect);
            return Err(BotError::refused("refused", detail));
        };
        Ok(dialect.speak(&prompt).await?.text)
    }
}

/// The posts each bot has seen recently, so that it doesn't reread them. Forgetting is harmless: a reader always
/// reacts to a post the same way, and the reaction applies only once.
#[derive(Default)]
struct SeenPosts(HashMap<Slug, VecDeque<MessageId>>);

impl SeenPosts {
    /// Returns up to `limit` of these posts that `reader` has not seen, and marks them as seen.
    fn take_unseen(&mut self, reader: &Slug, posts: Vec<Post>, limit: u32) -> Vec<Post> {
        if self.0.len() >= READERS_MAX && !self.0.contains_key(reader) {
            self.0.clear();
        }
        let seen = self.0.entry(reader.clone()).or_default();
        let new: Vec<_> = posts
            .into_iter()
            .filter(|post| !seen.contains(&post.original_id()))
            .take(limit as usize)
            .collect();
        seen.extend(new.iter().map(Post::original_id));
        let surplus = seen.len().saturating_sub(SEEN_MAX);
        seen.drain(..surplus);
        new
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_number_of_bots_that_act_matches_their_rate() {
        let mut roll = Dice::new(7, Uuid::nil()).roll("habits");
        let tick = Duration::from_millis(250);
        // 20 bots, 36 times an hour each: 0.05 in a tick.
        let few: usize = (0..40_000)
            .map(|_| how_many(20, 36.0, tick, &mut roll))
            .sum();
        assert!((1_800..=2_200).contains(&few), "{few}");
        assert_eq!(how_many(20, 0.0, tick, &mut roll), 0);
        assert_eq!(how_many(0, 36.0, tick, &mut roll), 0);
        assert_eq!(how_many(144_000, 100.0, tick, &mut roll), 1_000);
    }
}
