//! Adds the catalogue's characters to the casts of their worlds, at startup and while the server runs.

use crate::process::inboxes;
use anyhow::Context;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::card::Card;
use parlor_model::world::InboxKind;
use parlor_model::{Character, Clock, ConversationStatus, Origin, Slug, World};
use parlor_ports::PortResult;
use parlor_ports::bus::Bus;
use parlor_ports::directory::BOTS_AT_ONCE_MAX;
use parlor_ports::store::{ConversationFilter, Store};
use parlor_workers::{Casting, StepRunner, WorldRuntime, bots};
use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::Mutex;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

/// How often a process checks the catalogues for changes.
const CHECK_EVERY: Duration = Duration::from_secs(1);
/// The pause after a check is at least this multiple of the check's duration.
const PAUSE_FACTOR: u32 = 4;
/// How many of a departed character's conversations are closed per page.
const CLOSED_AT_ONCE: u32 = 200;

/// What a process knows of the catalogue of one world.
struct CatalogueState {
    /// The world as defined in its file.
    world: Arc<World>,
    /// The version of the catalogue that has been read; 0: none yet.
    version: u64,
    /// The characters whose cards have been read, by slug, each with the catalogue version of its last change.
    /// `None` for a card that can't be parsed.
    cards: BTreeMap<Slug, (u64, Option<Arc<Character>>)>,
    /// The version of the directory that has been read; 0: none yet.
    directory: u64,
    /// Bots of the directory, by name, with the dialect that they named.
    bots: BTreeMap<Slug, (Option<String>, Arc<Character>)>,
    /// Whether some bots were left out because their lease had expired. Renewing it before the sweep creates no new
    /// version.
    has_lapsed_bots: bool,
}

/// The casts of worlds, including the characters who have joined them.
pub struct Casts(Vec<CatalogueState>);

impl Casts {
    /// Starts from the worlds as defined in their files.
    pub fn of(worlds: Vec<Arc<World>>) -> Self {
        let known = worlds.into_iter().map(|world| CatalogueState {
            world,
            version: 0,
            cards: BTreeMap::new(),
            directory: 0,
            bots: BTreeMap::new(),
            has_lapsed_bots: false,
        });
        Self(known.collect())
    }

    /// Reads the changes to the catalogues and directories. Returns the worlds whose casts have changed.
    ///
    /// # Errors
    /// Fails if the store is unavailable; whatever was read before that is kept.
    pub async fn read(
        &mut self,
        store: &dyn Store,
        now: DateTime<Utc>,
    ) -> anyhow::Result<Vec<Arc<World>>> {
        let versions: HashMap<_, _> = store.catalogue_versions().await?.into_iter().collect();
        let mut directories = HashMap::new();
        if self.0.iter().any(|known| known.world.has_bots()) {
            directories.extend(store.directory_versions().await?);
        }

        let mut changed = Vec::new();
        for known in &mut self.0 {
            let name = &known.world.name;
            let version = versions.get(name).copied().unwrap_or(0);
            let directory = directories.get(name).copied().unwrap_or(0);
            let is_new = version != known.version;

            // A concurrent change creates a later version, which is read next time.
            if is_new {
                known
                    .read(store)
                    .await
                    .with_context(|| format!("the catalogue of '{}'", known.world.name))?;
                known.version = version;
            }

            let bots_changed = directory != known.directory
                || (known.has_lapsed_bots && !known.has_all_bots(store, now).await?);
            if bots_changed {
                known
                    .read_directory(store, now)
                    .await
                    .with_context(|| format!("the directory of '{}'", known.world.name))?;
                known.has_lapsed_bots = !known.has_all_bots(store, DateTime::UNIX_EPOCH).await?;
                known.directory = directory;
            }

            if is_new || bots_changed {
                changed.push(known.joined());
            }
        }
        Ok(changed)
    }
}

impl CatalogueState {
    async fn read(&mut self, store: &dyn Store) -> anyhow::Result<()> {
        let listed = store.catalogue(&self.world.name).await?;
        let listed_slugs: HashSet<_> = listed.iter().map(|listed| &listed.slug).collect();
        self.cards.retain(|slug, _| listed_slugs.contains(slug));

        for listed in &listed {
            let slug = &listed.slug;
            if self.cards.get(slug).map(|(version, _)| *version) == Some(listed.version) {
                continue;
            }
            // A card may have been removed in the meantime; the next check will see that.
            let Some(kept) = store.kept_card(&self.world.name, slug).await? else {
                continue;
            };

            let card = Card::from_json(kept.card.as_bytes()).inspect_err(|error| {
                tracing::warn!(world.name = %self.world.name, character.slug = %slug, %error,
                    "a card of the catalogue can't be read");
            });
            let character = card.ok().map(|card| {
                let card = Arc::new(card);
                Arc::new(Character {
                    picture: kept.picture,
                    since: Some(listed.added_at),
                    ..self.world.newcomer(slug.clone(), kept.address, &card)
                })
            });

            self.cards.insert(slug.clone(), (kept.version, character));
        }
        Ok(())
    }

    /// Whether the number of known bots equals the number whose lease lasts until `at`.
    async fn has_all_bots(&self, store: &dyn Store, at: DateTime<Utc>) -> PortResult<bool> {
        Ok(store.bots_count(&self.world.name, at).await? == self.bots.len() as u64)
    }

    async fn read_directory(
        &mut self,
        store: &dyn Store,
        now: DateTime<Utc>,
    ) -> anyhow::Result<()> {
        let mut known = std::mem::take(&mut self.bots);
        let mut after = None;
        loop {
            let page = store
                .bots(&self.world.name, now, after.as_ref(), BOTS_AT_ONCE_MAX)
                .await?;
            let Some(last) = page.last() else {
                return Ok(());
            };
            after = Some(last.name.clone());

            for bot in page {
                let before = known.remove(&bot.name);
                let foreign = bot.is_foreign();
                let own = |(dialect, who): &(Option<String>, Arc<Character>)| {
                    *dialect == bot.dialect
                        && who.inbox == self.world.foreign_inbox(&bot.name, foreign)
                };
                let kept = before.filter(own).unwrap_or_else(|| {
                    let dialect = bot.dialect.clone();
                    let name = bot.name.clone();
                    let character = self.world.bot_of(name, dialect.as_deref(), foreign);
                    (dialect, Arc::new(character))
                });
                self.bots.insert(bot.name, kept);
            }
        }
    }

    /// The world, with all of the catalogue's characters and the bots that can join its cast.
    fn joined(&self) -> Arc<World> {
        let newcomers = self.cards.values().filter_map(|(_, who)| who.clone());
        let mut newcomers: Vec<_> = newcomers.collect();
        newcomers.sort_by(|a, b| (a.address(), &a.slug).cmp(&(b.address(), &b.slug)));
        let newcomers = newcomers
            .into_iter()
            .chain(self.bots.values().map(|(_, bot)| bot.clone()));

        let (grown, refused) = self.world.with_newcomers(newcomers);
        for (slug, why) in refused {
            tracing::warn!(world.name = %grown.name, character.slug = %slug, %why,
                "a character of the catalogue stays out of the cast: import the card again with --as SLUG");
        }
        Arc::new(grown)
    }
}

/// Builds the runtime of a world whose cast has changed.
pub type Recast = Box<dyn Fn(Arc<World>) -> anyhow::Result<WorldRuntime> + Send + Sync>;

/// Follows the catalogues while a process runs.
pub struct CatalogueFollower {
    pub store: Arc<dyn Store>,
    pub bus: Arc<dyn Bus>,
    pub clock: Arc<dyn Clock>,
    pub runner: Arc<StepRunner>,
    pub recast: Recast,
    /// Whether this process closes the conversations of characters who leave; one process per store is enough.
    pub closes: bool,
    pub casts: Mutex<Casts>,
}

impl CatalogueFollower {
    /// Checks periodically until shutdown.
    pub async fn run(self: Arc<Self>, shutdown: CancellationToken) {
        let mut pause = Duration::ZERO;
        while let Some(()) = shutdown.run_until_cancelled(sleep(pause)).await {
            let began = Instant::now();
            self.look(None).await;
            // Reading a large cast is slow, and in a large cast someone is always joining or leaving.
            pause = CHECK_EVERY.max(began.elapsed() * PAUSE_FACTOR);
        }
    }

    /// Adds a world, as its file defines it, and follows its catalogue. Returns the world with its whole cast.
    pub async fn add(&self, file: Arc<World>) -> anyhow::Result<Arc<World>> {
        let mut casts = self.casts.lock().await;
        let mut added = Casts::of(vec![file.clone()]);
        let mut grown = added.read(&*self.store, self.clock.now()).await?;
        let mut world = grown.pop().unwrap_or_else(|| file.clone());
        declare(&*self.bus, &mut world, &file).await?;
        self.runner.add_world((self.recast)(world.clone())?);
        casts.0.append(&mut added.0);
        Ok(world)
    }

    /// Stops running the world of this name.
    pub async fn remove(&self, name: &str) {
        let mut casts = self.casts.lock().await;
        let has_name = |known: &mut CatalogueState| known.world.name.as_str() == name;
        for known in casts.0.extract_if(.., has_name) {
            self.runner.remove_world(&known.world.name);
        }
    }

    /// Passes any changes to the runner. Returns false if that fails for `wanted`. Failures are logged and retried.
    async fn look(&self, wanted: Option<&Slug>) -> bool {
        let mut casts = self.casts.lock().await;
        let expired_before = bots::expired_before(&self.runner, self.clock.now());
        let changed = match casts.read(&*self.store, expired_before).await {
            Ok(changed) => changed,
            Err(error) => {
                // Only a debug message: the parts that need the store report its outage.
                tracing::debug!(
                    error = format!("{error:#}"),
                    "the casts can't be checked for changes"
                );
                return false;
            }
        };

        let mut is_known = true;
        for world in changed {
            let name = world.name.clone();
            if let Err(error) = self.apply(world).await {
                tracing::warn!(world.name = %name, error = format!("{error:#}"),
                    "the cast can't be changed, will try again");
                is_known &= wanted != Some(&name);
                let known = casts.0.iter_mut().find(|known| known.world.name == name);
                if let Some(known) = known {
                    (known.version, known.directory) = (0, 0);
                }
            }
        }
        is_known
    }

    async fn apply(&self, world: Arc<World>) -> anyhow::Result<()> {
        let before = self.runner.worlds().get(&world.name);
        let gone = match &before {
            Some(before) => {
                let newcomers = missing_from(before, &world);
                inboxes::declare_newcomers(&*self.bus, &world, &newcomers).await?;
                unused_inboxes(before, &world)
            }
            None => {
                inboxes::declare_world(&*self.bus, &world).await?;
                Vec::new()
            }
        };

        self.runner.recast((self.recast)(world.clone())?);
        tracing::info!(world.name = %world.name, cast = world.cast.len(), "the cast has changed");

        let left = before.iter().flat_map(|before| &before.cast);
        let stays = |who: &Character| {
            let now = world.character(&who.slug);
            now.is_some_and(|now| now.since == who.since)
        };
        let left = left.filter(|who| !stays(who));
        let (bots, left): (Vec<_>, Vec<_>) = left.partition(|c| c.origin == Origin::Registered);

        if !bots.is_empty() {
            // Their inboxes are deleted by the process that hosted them or swept them out.
            self.bus.forget(&world.name, &gone);
        }

        for character in left {
            if self.closes && !world.has_chat() {
                // Another character may have taken the name by now.
                let next = world.named(&character.name).and_then(|next| next.since);
                let until = next.unwrap_or(DateTime::<Utc>::MAX_UTC);
                let name = &character.name;
                let now = self.clock.now();
                close_conversations_of(&*self.store, (&world.name, name), until, now).await?;
            }
        }
        Ok(())
    }
}

/// Declares what a world needs on the bus. If the bus refuses that for the characters who joined its cast, the world
/// continues with the cast in its `file`.
pub(super) async fn declare(
    bus: &dyn Bus,
    world: &mut Arc<World>,
    file: &Arc<World>,
) -> anyhow::Result<()> {
    match inboxes::declare_world(bus, world).await {
        Err(error) if !error.is_retryable() && !Arc::ptr_eq(world, file) => {
            tracing::warn!(world.name = %file.name, %error,
                "the catalogue's characters are left out of the cast: remove those that the bus refuses from the catalogue");
            bus.declare(&file.topology()).await?;
            *world = file.clone();
        }
        declared => declared?,
    }
    Ok(())
}

/// Closes a departed character's conversations that began before `until`, so that nobody waits for their answer.
pub async fn close_conversations_of(
    store: &dyn Store,
    (world, name): (&Slug, &str),
    until: DateTime<Utc>,
    now: DateTime<Utc>,
) -> PortResult<()> {
    let filter = ConversationFilter {
        world: Some(world.clone()),
        status: Some(ConversationStatus::Active),
        participant: Some(name.to_owned()),
        ..ConversationFilter::default()
    };
    let mut after = None;
    loop {
        let page = store.conversations(&filter, after, CLOSED_AT_ONCE).await?;
        let theirs = page.items.iter().filter(|talk| talk.created_at < until);
        for conversation in theirs {
            store.close_conversation(conversation.id, now).await?;
        }
        after = page.next;
        if after.is_none() {
            return Ok(());
        }
    }
}

/// The characters of `world` that `other` lacks, or has with a different inbox.
///
/// Unchanged characters are recognized by their address in memory, because a cast may have a million bots.
fn missing_from(other: &World, world: &World) -> Vec<Arc<Character>> {
    let is_missing = |character: &&Arc<Character>| {
        other.character(&character.slug).is_none_or(|same| {
            !Arc::ptr_eq(same, character) && other.inbox_of(same) != world.inbox_of(character)
        })
    };
    world.cast.iter().filter(is_missing).cloned().collect()
}

/// The inboxes that a world had `before` and no longer needs `now`.
fn unused_inboxes(before: &World, now: &World) -> Vec<String> {
    let of_departed = inboxes::topology_of(before, &missing_from(now, before)).inboxes;
    let gone = of_departed.into_iter().map(|binding| binding.inbox);
    if now.routing.inbox == InboxKind::Character {
        return gone.collect();
    }

    // A character that stays may share the inbox.
    let kept = now.topology().inboxes.into_iter();
    let kept: HashSet<_> = kept.map(|binding| binding.inbox).collect();
    gone.filter(|inbox| !kept.contains(inbox)).collect()
}

#[async_trait]
impl Casting for CatalogueFollower {
    async fn look(&self, world: &Slug) -> bool {
        CatalogueFollower::look(self, Some(world)).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use chrono::TimeDelta;
    use parlor_model::ManualClock;
    use parlor_ports::directory::{Directory, Lease, NewBot};
    use parlor_ports::store::StoreAdmin;
    use parlor_store_sqlite::{SqliteOptions, SqliteStore};
    use uuid::Uuid;

    #[tokio::test]
    async fn bots_whose_lease_is_renewed_late_join_the_cast() {
        let start = DateTime::from_timestamp(1_790_000_000, 0).unwrap();
        let clock = Arc::new(ManualClock::new(start));
        let store = SqliteStore::open(SqliteOptions::memory(), clock).await;
        let store = store.unwrap();
        store.migrate().await.unwrap();
        let world = crate::worlds::load("chatter").unwrap();
        let lease = |now| Lease {
            host: Uuid::from_u128(1),
            now,
            until: now + TimeDelta::seconds(2),
            expired_before: now,
        };
        let name = Slug::new("sleepy").unwrap();
        let bots = [NewBot {
            name: name.clone(),
            dialect: None,
            key_digest: None,
        }];
        let taken = store.register_bots(&world.name, lease(start), &bots).await;
        assert_eq!(taken, Ok(vec![true]));

        let mut casts = Casts::of(vec![world]);
        let later = start + TimeDelta::seconds(3);
        let changed = casts.read(&store, later).await.unwrap();
        assert!(changed[0].character(&name).is_none());
        assert!(casts.read(&store, later).await.unwrap().is_empty());

        assert_eq!(store.renew_lease(lease(later)).await, Ok(true));
        let changed = casts.read(&store, later).await.unwrap();
        assert!(changed[0].character(&name).is_some());
        assert!(casts.read(&store, later).await.unwrap().is_empty());
    }
}
