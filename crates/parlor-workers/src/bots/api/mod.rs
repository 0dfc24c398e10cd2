//! The API for bots whose programs run elsewhere, and the role that serves it on the bus.

mod bus;
mod posts;

pub use self::bus::BotApiRole;
use crate::bots::feeds::FeedService;
use crate::bots::{directory, expired_before, lease, try_later};
use crate::relay::RelayHandle;
use crate::step::{StepResult, StepRunner};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_engine::mechanics::bots::Bots;
use parlor_macros::outlined;
use parlor_model::{ConversationId, Dice, Envelope, MessageId, Name, Slug};
use parlor_ports::PortError;
use parlor_ports::bus::Bus;
use parlor_ports::directory::{BotRecord, NewBot};
use parlor_ports::feeds::PostFilter;
use parlor_runtime::lease::LeaseTerm;
use parlor_services::bots::{
    BotApi, BotError, BotRegistration, BotReply, BotRequest, KeyHolder, LISTED_MAX, ListedBot,
    ListedInbox,
};
use parlor_services::director::{Director, DirectorError, StartRequest};
use parlor_world::{Character, Origin, World};
use sha2::{Digest, Sha256};
use std::sync::Arc;
use uuid::Uuid;

/// Outside programs can't register once a world has this many bots.
const FOREIGN_MAX: u64 = 100_000;
/// Longest line, in bytes.
const TEXT_BYTES_MAX: usize = 10_000;
/// How many random names are tried for a bot that didn't ask for one.
const DRAWS_MAX: usize = 20;

/// Carries out the requests of bots, for the worlds on `runner`.
pub struct BotService {
    pub runner: Arc<StepRunner>,
    pub bus: Arc<dyn Bus>,
    pub relay: RelayHandle,
    pub director: Arc<dyn Director>,
    /// Must be random, because keys are built from them.
    pub ids: Arc<dyn Fn() -> Uuid + Send + Sync>,
}

impl BotService {
    /// Finds a world and its rules for bots. Fails if it has no bots.
    fn world_with_bots(&self, name: &Slug) -> Result<(Arc<World>, Bots), BotError> {
        let found = self.runner.runtime(name).and_then(|runtime| {
            let bots = runtime.engine.bots()?.clone();
            Some((runtime.engine.world().clone(), bots))
        });
        found.ok_or_else(|| BotError::refused("no_bots", format!("the world '{name}' has no bots")))
    }

    /// Registers a bot whose program runs elsewhere, under the requested `name` or else a drawn one, and creates its
    /// inbox. The reply has the key for its further requests, of which only a digest is stored.
    async fn register(&self, world: &Slug, name: Option<String>) -> Result<BotReply, BotError> {
        let (world, bots) = self.world_with_bots(world)?;
        let expired_before = self.expired_before(self.runner.clock().now());
        let store = self.runner.store();
        if store.bots_count(&world.name, expired_before).await? >= FOREIGN_MAX {
            return Err(BotError::refused("full", "the directory is full"));
        }

        let requested_name = name.as_deref().map(parse_slug).transpose()?;
        // The bot is its own host, so its lease lapses independently of all others.
        let host = (self.ids)();
        let secret = format!("{}{}", (self.ids)().simple(), (self.ids)().simple());
        let mut roll = Dice::new(0, (self.ids)()).roll("name");

        // A drawn name may be taken, so several are tried. A requested name gets one try.
        for _ in 0..DRAWS_MAX {
            let name = requested_name
                .clone()
                .unwrap_or_else(|| bots.names.draw(&mut roll));
            let key = format!("{}.{name}.{secret}", world.name);
            let bot = NewBot {
                name: name.clone(),
                dialect: None,
                key_digest: Some(digest(&key)),
            };

            let character = world.foreign_bot(&name);
            let namesake = world.character_named(character.name.as_str());
            if namesake.is_some_and(|other| other.origin == Origin::World) {
                return Err(name_taken(&name));
            }

            let topology = world.topology_of(character.clone());
            self.bus.declare(&topology).await?;
            let lease = lease(&self.runner, host, bots.lease_seconds);
            let registered = store.register_bots(&world.name, lease, &[bot]).await?;
            // The store answers for each bot whether its name was free.
            if registered == [true] {
                self.runner.look_for_newcomers(&world.name).await;
                return Ok(BotReply::Registered(BotRegistration {
                    inbox: world.inbox_of(&character),
                    name: name.to_string(),
                    world: world.name.to_string(),
                    key,
                    exchange: world.routing.exchange.clone(),
                    directory: world.inbox_of_directory(),
                    lease_seconds: bots.lease_seconds,
                }));
            }
            if requested_name.is_some() {
                return Err(name_taken(&name));
            }
        }
        Err(BotError::refused("full", "no name is free"))
    }

    /// Finds the bot that a key belongs to, and renews its lease.
    async fn authenticate(&self, key: &str) -> Result<(Arc<World>, Bots, BotRecord), BotError> {
        // A key has the form `world.name.secret`.
        let mut parts = key.splitn(3, '.');
        let world = Slug::new(parts.next().unwrap_or_default()).map_err(|_| unknown_key())?;
        let name = Slug::new(parts.next().unwrap_or_default()).map_err(|_| unknown_key())?;
        let (world, bots) = self.world_with_bots(&world)?;

        let store = self.runner.store();
        let expired_before = self.expired_before(self.runner.clock().now());
        let bot = store
            .bot(&world.name, &name, expired_before)
            .await?
            .filter(|bot| {
                bot.key_digest
                    .as_deref()
                    .is_some_and(|stored| is_same_digest(stored, &digest(key)))
            })
            .ok_or_else(unknown_key)?;

        let lease = lease(&self.runner, bot.host, bots.lease_seconds);
        if !store.renew_lease(lease).await? {
            return Err(unknown_key());
        }
        Ok((world, bots, bot))
    }

    /// Returns the world, one page of its bots, and the cursor of the next page if there is one.
    async fn list(
        &self,
        world: &Slug,
        after: Option<String>,
        limit: Option<u32>,
    ) -> Result<(Arc<World>, Vec<BotRecord>, Option<String>), BotError> {
        let (world, _) = self.world_with_bots(world)?;
        let after = after.as_deref().map(parse_slug).transpose()?;
        let limit = limit.unwrap_or(LISTED_MAX).clamp(1, LISTED_MAX);

        let expired_before = self.expired_before(self.runner.clock().now());
        // One bot more than the limit is read, to learn whether there is a next page.
        let mut bots = self
            .runner
            .store()
            .bots(&world.name, expired_before, after.as_ref(), limit + 1)
            .await?;

        let has_next_page = bots.len() > limit as usize;
        bots.truncate(limit as usize);
        let next = match bots.last() {
            Some(last) if has_next_page => Some(last.name.to_string()),
            _ => None,
        };
        Ok((world, bots, next))
    }

    /// Lists the inboxes of one page of bots.
    async fn list_inboxes(
        &self,
        world: &Slug,
        after: Option<String>,
        limit: Option<u32>,
    ) -> Result<BotReply, BotError> {
        let (world, bots, next) = self.list(world, after, limit).await?;
        let mut names: Vec<_> = bots
            .iter()
            .map(|bot| world.inbox_of(&character_of(&world, bot)))
            .collect();
        names.sort_unstable();
        names.dedup();

        let statuses = self.bus.inboxes(&names).await?;
        let items = statuses
            .into_iter()
            .map(|status| ListedInbox {
                name: status.name,
                ready: status.ready,
                consumers: status.consumers,
            })
            .collect();
        Ok(BotReply::Inboxes { items, next })
    }

    /// Opens a conversation from the bot with this `key` to the character `to`, or to a partner who is picked for it.
    /// If `text` is given, it is said as the first line.
    async fn open(
        &self,
        key: &str,
        to: Option<String>,
        topic: Option<String>,
        text: Option<String>,
    ) -> Result<BotReply, BotError> {
        let (world, bots, bot) = self.authenticate(key).await?;
        if let Some(text) = &text {
            check_length("line", text)?;
        }

        self.runner.look_for_newcomers(&world.name).await;
        // The world is fetched again, because its cast may just have grown.
        let world = self.runner.worlds().get(&world.name).unwrap_or(world);
        let to = match to {
            Some(to) => to,
            None => self.pick_partner(&world, &bots, &bot.name).await?,
        };

        let request = StartRequest {
            from: Some(bot.name.to_string()),
            to: Some(to),
            topic,
            key: (self.ids)(),
            ..StartRequest::default()
        };
        let started = self
            .director
            .start(&world.name, request)
            .await
            .map_err(refusal)?;

        let id = started.conversation.id;
        if let Some(text) = text {
            let given_words = None;
            let event = Envelope::opening(&started.conversation, &bot.name, given_words);
            let is_last_line = false;
            self.say_line(event, text, is_last_line).await?;
        }
        Ok(BotReply::Opened {
            conversation: id.0,
            with: started.with,
        })
    }

    /// Picks a conversation partner by the world's rule.
    async fn pick_partner(
        &self,
        world: &World,
        bots: &Bots,
        speaker_slug: &Slug,
    ) -> Result<String, BotError> {
        let busy = self.runner.store().busy(&world.name).await?;
        let others: Vec<_> = world
            .registered()
            .filter(|other| other.slug != *speaker_slug)
            .cloned()
            .collect();
        let mut roll = Dice::new(0, (self.ids)()).roll("pick");
        let picked = bots.pick(&others, &busy, &mut roll);
        let detail = "nobody is free to talk: ask again later";
        let picked = picked.ok_or_else(|| try_later("nobody_is_free", detail))?;
        Ok(picked.slug.to_string())
    }

    /// Says `text` for the bot with this `key`, as its answer to the line `message`. Without a `message`, it is the
    /// conversation's first line.
    async fn say(
        &self,
        key: &str,
        conversation: Uuid,
        message: Option<Uuid>,
        text: String,
        is_last_line: bool,
    ) -> Result<BotReply, BotError> {
        let (world, _, bot) = self.authenticate(key).await?;
        check_length("line", &text)?;

        let store = self.runner.store();
        let unknown =
            || BotError::refused("unknown_conversation", "there is no such line to answer");
        let conversation = store
            .conversation(ConversationId(conversation))
            .await?
            .filter(|conversation| {
                conversation.world == world.name
                    && conversation
                        .participants
                        .iter()
                        .any(|p| *p == *bot.name.as_str())
            })
            .ok_or_else(unknown)?;

        // A line is always the response to an event, so that event is built again here.
        let event = match message.map(MessageId) {
            None => Envelope::opening(&conversation, &bot.name, None),
            Some(id) => {
                let found = store.inspect(id, Some(conversation.id)).await?;
                let message = Arc::new(found.ok_or_else(unknown)?.message);
                // The event that delivered this line to the bot, as the step made it.
                Envelope::said(&world.name, &message, &bot.name, conversation.id.0)
            }
        };
        self.say_line(event, text, is_last_line).await?;
        Ok(BotReply::Said {
            conversation: conversation.id.0,
        })
    }

    /// Says `text` as the bot's answer to `event`, and sends what follows from it. Fails if the event has been answered
    /// already, the world is paused, or the step refuses the line.
    async fn say_line(
        &self,
        event: Envelope,
        text: String,
        is_last_line: bool,
    ) -> Result<(), BotError> {
        let runner = self.runner.clone();
        let relay = self.relay.clone();
        // Spawned so that it finishes even if the caller is gone: committed rows must be sent.
        let task = tokio::spawn(async move {
            let result = runner.say(&Arc::new(event), text, is_last_line).await;
            if let StepResult::Done(sends) = &result {
                relay.send(sends.clone()).await;
            }
            result
        });

        let result = task
            .await
            .map_err(|error| PortError::terminal("the line could not be said", error))?;
        match result {
            StepResult::Done(_) => Ok(()),
            StepResult::Nothing => Err(BotError::refused(
                "stale",
                "it was answered before, or the conversation is over",
            )),
            StepResult::Parked | StepResult::Waits(_) => Err(try_later(
                "paused",
                "the world is paused: the line is delivered again when it resumes",
            )),
            StepResult::Refused(reason) => Err(BotError::refused("refused", reason)),
        }
    }

    async fn leave(&self, key: &str) -> Result<BotReply, BotError> {
        let (world, _, bot) = self.authenticate(key).await?;
        let names = [bot.name.clone()];
        let store = self.runner.store();
        let now = self.runner.clock().now();
        directory::clean_up_after(&world, &names, &**store, &self.bus, now).await?;
        store.remove_bots(&world.name, bot.host, &names).await?;
        Ok(BotReply::Left)
    }
}

fn unknown_key() -> BotError {
    BotError::refused(
        "unknown_key",
        "this key belongs to no bot: the bot left or was silent for too long; register again",
    )
}

#[async_trait]
#[outlined]
impl BotApi for BotService {
    async fn ask(&self, world: &Slug, request: BotRequest) -> Result<BotReply, BotError> {
        match request {
            BotRequest::Register { name } => self.register(world, name).await,
            BotRequest::List { after, limit } => {
                let (world, bots, next) = self.list(world, after, limit).await?;
                let busy = self.runner.store().busy(&world.name).await?;
                let items = bots
                    .iter()
                    .map(|bot| to_listed_bot(&world, bot, &busy))
                    .collect();
                Ok(BotReply::Bots { items, next })
            }
            BotRequest::Inboxes { after, limit } => self.list_inboxes(world, after, limit).await,
            BotRequest::Renew { key } => {
                let (_, Bots { lease_seconds, .. }, _) = self.authenticate(&key).await?;
                Ok(BotReply::Renewed { lease_seconds })
            }
            BotRequest::Leave { key } => self.leave(&key).await,
            BotRequest::Open {
                key,
                to,
                topic,
                text,
            } => self.open(&key, to, topic, text).await,
            BotRequest::Say {
                key,
                conversation,
                message,
                text,
                last,
            } => self.say(&key, conversation, message, text, last).await,
            BotRequest::Post { key, text, id } => {
                let replies_to = None;
                self.post(&key, text, id, replies_to).await
            }
            BotRequest::Reply {
                key,
                post,
                text,
                id,
            } => self.post(&key, text, id, Some(post)).await,
            BotRequest::Repost { key, post } => self.repost(&key, post).await,
            BotRequest::Like { key, post } => self.like(&key, post).await,
            BotRequest::Follow { key, name } => {
                let is_following = true;
                self.follow(&key, name, is_following).await
            }
            BotRequest::Unfollow { key, name } => {
                let is_following = false;
                self.follow(&key, name, is_following).await
            }
            BotRequest::Feed { name, after, limit } => {
                let (feeds, after, limit) = self.feed_page_request(world, after, limit)?;
                Ok(feeds.feed(&parse_slug(&name)?, after, limit).await?.into())
            }
            BotRequest::Posts { after, limit } => {
                let (feeds, after, limit) = self.feed_page_request(world, after, limit)?;
                Ok(feeds.posts(PostFilter::All, after, limit).await?.into())
            }
            BotRequest::Profile { name } => {
                let feeds = FeedService::of(&self.runner, world)?;
                Ok(BotReply::Profile(feeds.profile(&parse_slug(&name)?).await?))
            }
            BotRequest::Replies { post, after, limit } => {
                let (feeds, after, limit) = self.feed_page_request(world, after, limit)?;
                let replies = PostFilter::RepliesTo(feeds.find(post).await?.original_id());
                Ok(feeds.posts(replies, after, limit).await?.into())
            }
            BotRequest::Timeline {
                name,
                by,
                after,
                limit,
            } => {
                let (feeds, after, limit) = self.feed_page_request(world, after, limit)?;
                let name = parse_slug(&name)?;
                let by = by.unwrap_or(feeds.rules.by);
                Ok(feeds.timeline(&name, by, after, limit).await?.into())
            }
            BotRequest::Trends { limit } => self.trends(world, limit).await,
        }
    }

    async fn holder(&self, key: &str) -> Result<KeyHolder, BotError> {
        let (world, bots, bot) = self.authenticate(key).await?;
        // The bot may have registered through another process.
        let character = world.foreign_bot(&bot.name);
        let inbox = world.inbox_of(&character);
        self.bus.declare(&world.topology_of(character)).await?;
        let renew_every = LeaseTerm::of_bots(bots.lease_seconds).renew_every;
        Ok(KeyHolder {
            inbox,
            world: world.name.clone(),
            name: bot.name,
            renew_seconds: u32::try_from(renew_every.as_secs())
                .unwrap_or(u32::MAX)
                .max(1),
        })
    }

    fn expired_before(&self, now: DateTime<Utc>) -> DateTime<Utc> {
        expired_before(&self.runner, now)
    }
}

fn parse_slug(name: &str) -> Result<Slug, BotError> {
    Slug::new(name).map_err(|error| BotError::refused("invalid_name", error.to_string()))
}

/// Refuses a line or a post that is blank or too long.
fn check_length(what: &str, text: &str) -> Result<(), BotError> {
    if text.trim().is_empty() || text.len() > TEXT_BYTES_MAX {
        let detail = format!("a {what} must have 1 to {TEXT_BYTES_MAX} bytes");
        return Err(BotError::refused("invalid_text", detail));
    }
    Ok(())
}

fn character_of(world: &World, bot: &BotRecord) -> Character {
    world.bot_of(bot.name.clone(), bot.dialect.as_deref(), bot.is_foreign())
}

fn name_taken(name: &Slug) -> BotError {
    BotError::refused("name_taken", format!("somebody else is called '{name}'"))
}

fn refusal(error: DirectorError) -> BotError {
    match error {
        DirectorError::Port(error) => error.into(),
        DirectorError::UnknownCharacter { name, .. } => {
            BotError::refused("unknown_bot", format!("nobody is called '{name}'"))
        }
        other => BotError::refused("refused", other.to_string()),
    }
}

fn to_listed_bot(world: &World, bot: &BotRecord, busy: &foldhash::HashMap<Name, u32>) -> ListedBot {
    let character = character_of(world, bot);
    ListedBot {
        inbox: world.inbox_of(&character),
        busy: busy.get(bot.name.as_str()).copied().unwrap_or(0),
        name: bot.name.to_string(),
        since: bot.since,
        // The host's lease may have been last renewed before this bot joined.
        last_seen: bot.last_seen.max(bot.since),
        dialect: (!bot.is_foreign()).then_some(character.dialect),
    }
}

fn digest(key: &str) -> Vec<u8> {
    Sha256::digest(key.as_bytes()).to_vec()
}

/// Compares two digests in constant time.
fn is_same_digest(one: &[u8], other: &[u8]) -> bool {
    if one.len() != other.len() {
        return false;
    }
    let differing_bits = one.iter().zip(other).fold(0, |bits, (a, b)| bits | (a ^ b));
    differing_bits == 0
}
