//! Adds the catalogue's characters to the casts of their worlds, at startup and while the server runs.

use crate::process::stored_cards::CatalogueReader;
use anyhow::Context;
use chrono::{DateTime, Utc};
use parlor_model::process::cached::DataCache;
use parlor_model::{ConversationStatus, Slug};
use parlor_ports::PortResult;
use parlor_ports::catalogue::CatalogueListing;
use parlor_ports::directory::BOTS_AT_ONCE_MAX;
use parlor_ports::store::{ConversationFilter, Store};
use parlor_world::{Character, World};
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

/// How many of a departed character's conversations are closed per page.
const CONVERSATIONS_PER_PAGE: u32 = 200;

/// What a process knows of the catalogue of one world.
pub(super) struct CatalogueState {
    /// The world as defined in its file.
    world: Arc<World>,
    reader: CatalogueReader,
    /// The catalogue's characters that belong to the cast, by slug.
    cards: BTreeMap<Slug, Arc<Character>>,
    /// True if a change has not been reported yet, or could not be applied.
    has_changed: bool,
    /// The version of the directory that has been read, or 0 if none has.
    directory_version: u64,
    /// Bots of the directory, by name.
    bots: BTreeMap<Slug, DirectoryBot>,
    /// Whether some bots were left out because their lease had expired. Renewing it before the sweep creates no new
    /// version.
    has_lapsed_bots: bool,
}

#[derive(Clone)]
struct DirectoryBot {
    /// The dialect that the bot named when it registered.
    dialect: Option<String>,
    character: Arc<Character>,
}

/// The versions of all catalogues and directories in the store.
pub(super) struct CastVersions {
    pub(super) catalogues: HashMap<Slug, u64>,
    directories: HashMap<Slug, u64>,
}

impl CastVersions {
    /// Reads the versions. Those of directories are only read for a process that `has_bots`.
    pub(super) async fn read(store: &dyn Store, has_bots: bool) -> PortResult<Self> {
        let catalogues = store.catalogue_versions().await?.into_iter().collect();
        let mut directories = HashMap::new();
        if has_bots {
            directories.extend(store.directory_versions().await?);
        }
        Ok(Self {
            catalogues,
            directories,
        })
    }
}

impl CatalogueState {
    /// Starts from the world as defined in its file. Its cards, and those of the catalogue, will use `cache`.
    pub(super) fn new(world: Arc<World>, cache: &DataCache) -> Self {
        for card in world
            .cast
            .iter()
            .filter_map(|character| character.card.as_ref())
        {
            card.use_cache(cache);
        }
        Self {
            world,
            reader: CatalogueReader::new(cache),
            cards: BTreeMap::new(),
            has_changed: false,
            directory_version: 0,
            bots: BTreeMap::new(),
            has_lapsed_bots: false,
        }
    }

    /// The world as defined in its file.
    pub(super) fn file(&self) -> &Arc<World> {
        &self.world
    }

    /// Makes the next [`Self::follow`] report a change, because the last one could not be applied.
    pub(super) fn mark_changed(&mut self) {
        self.has_changed = true;
    }

    /// Reads the changes to the catalogue and the directory. Returns the world if its cast has changed.
    ///
    /// # Errors
    /// Fails if the store is unavailable; the change is then reported by the next call.
    pub(super) async fn follow(
        &mut self,
        store: &dyn Store,
        versions: &CastVersions,
        now: DateTime<Utc>,
    ) -> anyhow::Result<Option<Arc<World>>> {
        let name = self.world.name.clone();
        let catalogue_version = versions.catalogues.get(&name).copied().unwrap_or(0);
        let directory_version = versions.directories.get(&name).copied().unwrap_or(0);

        // A concurrent change creates a later version, which is read next time.
        self.read_catalogue(store, catalogue_version)
            .await
            .with_context(|| format!("the catalogue of '{name}'"))?;

        let bots_changed = directory_version != self.directory_version
            || (self.has_lapsed_bots && !self.has_all_bots(store, now).await?);
        if bots_changed {
            self.read_directory(store, now)
                .await
                .with_context(|| format!("the directory of '{name}'"))?;
            // Counting at the epoch includes the bots whose lease has expired.
            self.has_lapsed_bots = !self.has_all_bots(store, DateTime::UNIX_EPOCH).await?;
        }

        self.directory_version = directory_version;
        let cards_changed = std::mem::take(&mut self.has_changed);
        Ok((cards_changed || bots_changed).then(|| self.world_with_full_cast()))
    }

    async fn read_catalogue(&mut self, store: &dyn Store, version: u64) -> PortResult<()> {
        // In a world for chats, people's other characters are only in `World::owned`, so that saving one leaves the cast alone.
        let has_chat = self.world.has_chat();
        let changes = self
            .reader
            .changes(
                store,
                &self.world.name,
                version,
                |listed: &CatalogueListing| {
                    !(has_chat && (listed.is_owner_scoped || listed.is_owner_suspended))
                },
            )
            .await?;

        for (slug, character) in changes {
            match character {
                Some(character) => self
                    .cards
                    .insert(slug, Arc::new(self.world.adopt(character))),
                None => self.cards.remove(&slug),
            };
            self.has_changed = true;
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
        // The known bots are replaced only at the end, because the store may fail at any page.
        let mut bots = BTreeMap::new();
        let mut after = None;
        loop {
            let page = store
                .bots(&self.world.name, now, after.as_ref(), BOTS_AT_ONCE_MAX)
                .await?;
            let Some(last) = page.last() else {
                self.bots = bots;
                return Ok(());
            };
            after = Some(last.name.clone());

            for bot in page {
                let is_foreign = bot.is_foreign();
                // The character of an unchanged bot is reused.
                let entry = match self.bots.get(&bot.name) {
                    Some(known)
                        if known.dialect == bot.dialect
                            && known.character.inbox
                                == self.world.foreign_inbox(&bot.name, is_foreign) =>
                    {
                        known.clone()
                    }
                    _ => {
                        let dialect = bot.dialect.clone();
                        let name = bot.name.clone();
                        let character =
                            Arc::new(self.world.bot_of(name, dialect.as_deref(), is_foreign));
                        DirectoryBot { dialect, character }
                    }
                };
                bots.insert(bot.name, entry);
            }
        }
    }

    /// The world, with all of the catalogue's characters and the bots that can join its cast.
    fn world_with_full_cast(&self) -> Arc<World> {
        let mut newcomers: Vec<_> = self.cards.values().cloned().collect();
        newcomers.sort_by(|a, b| (a.address(), &a.slug).cmp(&(b.address(), &b.slug)));
        let newcomers = newcomers
            .into_iter()
            .chain(self.bots.values().map(|bot| bot.character.clone()));

        let (grown, refused) = self.world.with_newcomers(newcomers);
        for (slug, why) in refused {
            tracing::warn!(world.name = %grown.name, character.slug = %slug, %why,
                "a character of the catalogue stays out of the cast: import the card again with --as SLUG");
        }
        Arc::new(grown)
    }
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
        let page = store
            .conversations(&filter, after, CONVERSATIONS_PER_PAGE)
            .await?;
        let begun_before = page
            .items
            .iter()
            .filter(|conversation| conversation.created_at < until);
        for conversation in begun_before {
            store.close_conversation(conversation.id, now).await?;
        }
        after = page.next;
        if after.is_none() {
            return Ok(());
        }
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
        let world = parlor_world_files::load("chatter").unwrap();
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

        let mut state = CatalogueState::new(world, &DataCache::default());
        let later = start + TimeDelta::seconds(3);
        let mut follow = async || {
            let versions = CastVersions::read(&store, true).await.unwrap();
            state.follow(&store, &versions, later).await.unwrap()
        };
        assert!(follow().await.unwrap().character(&name).is_none());
        assert!(follow().await.is_none());

        assert_eq!(store.renew_lease(lease(later)).await, Ok(true));
        assert!(follow().await.unwrap().character(&name).is_some());
        assert!(follow().await.is_none());
    }
}
