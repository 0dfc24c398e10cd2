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
        expired_before: DateTime<Utc>,
    ) -> anyhow::Result<Option<Arc<World>>> {
        let name = self.world.name.clone();
        let catalogue_version = versions.catalogues.get(&name).copied().unwrap_or(0);
        let directory_version = versions.directories.get(&name).copied().unwrap_or(0);

        // A concurrent change creates a later version, which is read next time.
        self.read_catalogue(store, catalogue_version)
            .await
            .with_context(|| format!("the catalogue of '{name}'"))?;

        // A bot can come back by renewing a lease that had expired, so in that case the bots are counted too.
        let bots_changed = directory_version != self.directory_version
            || (self.has_lapsed_bots && !self.has_all_bots(store, expired_before).await?);
        if bots_changed {
            self.read_directory(store, expired_before)
                .await
                .with_context(|| format!("the directory of '{name}'"))?;
            // Counting at the epoch includes the bots whose lease has expired.
            self.has_lapsed_bots = !self.has_all_bots(store, DateTime::UNIX_EPOCH).await?;
        }

        self.directory_version = directory_version;
        let cards_changed = std::mem::take(&mut self.has_changed);
        Ok((cards_changed || bots_changed).then(|| self.world_with_full_cast()))
    }

    /// Applies the changes up to this `version` of the catalogue to `cards`, and notes whether there were any.
    async fn read_catalogue(&mut self, store: &dyn Store, version: u64) -> PortResult<()> {
        // In a world for chats, people's other characters are only in `World::owned`, so that saving one leaves the
        // cast alone.
        let has_chat = self.world.has_chat();
        let belongs_to_cast = |listed: &CatalogueListing| {
            !(has_chat && (listed.is_owner_scoped || listed.is_owner_suspended))
        };
        let changes = self
            .reader
            .changes(store, &self.world.name, version, belongs_to_cast)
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

    /// Whether the number of known bots equals the number whose lease lasts until `expired_before`.
    async fn has_all_bots(
        &self,
        store: &dyn Store,
        expired_before: DateTime<Utc>,
    ) -> PortResult<bool> {
        Ok(store.bots_count(&self.world.name, expired_before).await? == self.bots.len() as u64)
    }

    /// Replaces `bots` with those in the world's directory whose lease did not end before `expired_before`.
    async fn read_directory(
        &mut self,
        store: &dyn Store,
        expired_before: DateTime<Utc>,
    ) -> anyhow::Result<()> {
        // The known bots are replaced only at the end, because the store may fail at any page.
        let mut bots = BTreeMap::new();
        let mut after = None;
        loop {
            let page = store
                .bots(
                    &self.world.name,
                    expired_before,
                    after.as_ref(),
                    BOTS_AT_ONCE_MAX,
                )
                .await?;
            let Some(last) = page.last() else {
                self.bots = bots;
                return Ok(());
            };
            after = Some(last.name.clone());

            for bot in page {
                let entry = self.directory_bot(&bot.name, bot.dialect.as_deref(), bot.is_foreign());
                bots.insert(bot.name, entry);
            }
        }
    }

    /// The entry for a registered bot. That of an unchanged bot is reused, so that its character is not built again.
    fn directory_bot(&self, name: &Slug, dialect: Option<&str>, is_foreign: bool) -> DirectoryBot {
        if let Some(known) = self.bots.get(name)
            && known.dialect.as_deref() == dialect
            && known.character.inbox == self.world.foreign_inbox(name, is_foreign)
        {
            return known.clone();
        }
        DirectoryBot {
            dialect: dialect.map(str::to_owned),
            character: Arc::new(self.world.bot_of(name.clone(), dialect, is_foreign)),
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
