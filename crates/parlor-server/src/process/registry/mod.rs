//! The registry of a process's running worlds. Every world enters, changes and leaves through it; everything else
//! reads the list that it publishes ([`Worlds`]).

mod outlines;
mod people;
mod reloading;

use crate::process::admission::{self, WorldAdmission};
use crate::process::catalogue::{CastVersions, CatalogueState, close_conversations_of};
use crate::process::model_slot::ModelSlot;
use crate::process::{agreement, inboxes, models, ownership, resolve, runtime, strangers};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_dialect::registry::BuiltDialects;
use parlor_macros::outlined;
use parlor_model::Slug;
use parlor_ports::bus::Bus;
use parlor_ports::store::Store;
use parlor_ports::world_records::WorldOutline;
use parlor_runtime::WorldRuntime;
use parlor_services::worlds::Worlds;
use parlor_workers::first_lines::FirstLines;
use parlor_workers::retention::RetentionPolicy;
use parlor_workers::{Casting, StepRunner, bots};
use parlor_world::{Character, Origin, OwnedCast, World, WorldEdition, WorldStanding};
use parlor_world_files::WorldLocation;
use parlor_world_files::watched::{FileStamps, WorldReading};
use people::PeopleState;
use std::collections::HashMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};
use tokio::sync::Mutex;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

/// How often a process checks the files and the catalogues for changes.
pub(crate) const CHECK_EVERY: Duration = Duration::from_secs(1);
/// The pause after a check is at least this multiple of the check's duration.
const PAUSE_FACTOR: u32 = 4;

/// The changes that a process follows. A recorded run can't follow all of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum FollowedChanges {
    None,
    /// Characters and bots that join or leave.
    Casts,
    /// The worlds' files as well.
    All,
}

pub(crate) struct RegistryOptions {
    pub(crate) admission: WorldAdmission,
    pub(crate) bus: Arc<dyn Bus>,
    pub(crate) runner: Arc<StepRunner>,
    pub(crate) models: Arc<ModelSlot>,
    /// Dialects that replace the worlds' dialects of the same names.
    pub(crate) own_dialects: BuiltDialects,
    /// Set if the process begins with a conversation for somebody to read.
    pub(crate) first_lines: Option<FirstLines>,
    pub(crate) retention: RetentionPolicy,
    /// Whether this process closes the conversations of characters who leave; one process per store is enough.
    pub(crate) closes_conversations: bool,
    pub(crate) follows: FollowedChanges,
    /// Whether this process holds people's own characters.
    pub(crate) serves_people: bool,
}

pub struct WorldRegistry {
    options: RegistryOptions,
    /// Held during every change, so that no world is replaced by an older version.
    entries: Mutex<Vec<RegistryEntry>>,
    /// Locked after the entries.
    people: Mutex<PeopleState>,
    /// People's characters as they were last read.
    owned: parking_lot::Mutex<OwnedCast>,
    /// The worlds that the process was started with, once they all run.
    started: OnceLock<Vec<Slug>>,
    /// The seeds of worlds for which neither the settings nor the file give one.
    drawn_seeds: parking_lot::Mutex<HashMap<Slug, u64>>,
    /// The seed of a recorded run that is continued, which overrides all others.
    kept_seed: parking_lot::Mutex<Option<(Slug, u64)>>,
    next_edition_number: AtomicU64,
}

struct RegistryEntry {
    catalogue: CatalogueState,
    file: RunningFile,
    /// The state of the files when the running version was read.
    running_stamps: FileStamps,
    /// Their state at the latest reading, which may have failed.
    seen_stamps: FileStamps,
    /// The outline of this version, until the store has it.
    unrecorded_outline: Option<WorldOutline>,
}

/// The file that a running world comes from.
#[derive(Clone)]
pub(crate) struct RunningFile {
    pub(crate) location: WorldLocation,
    /// The text of the version that runs.
    pub(crate) text: Arc<str>,
    /// Why the file as it is now doesn't run, if it doesn't.
    pub(crate) problem: Option<String>,
}

impl RegistryEntry {
    fn name(&self) -> &Slug {
        &self.catalogue.file().name
    }
}

impl WorldRegistry {
    pub(crate) fn new(options: RegistryOptions) -> Arc<Self> {
        let registry = Arc::new(Self {
            people: Mutex::new(PeopleState::new(&options.runner.process.data_cache)),
            options,
            entries: Mutex::default(),
            owned: parking_lot::Mutex::default(),
            started: OnceLock::new(),
            drawn_seeds: parking_lot::Mutex::default(),
            kept_seed: parking_lot::Mutex::default(),
            next_edition_number: AtomicU64::new(1),
        });
        if registry.options.follows != FollowedChanges::None {
            registry.runner().ask_for_newcomers(registry.clone());
        }
        registry
    }

    pub fn worlds(&self) -> &Worlds {
        self.runner().worlds()
    }

    pub(crate) fn runner(&self) -> &Arc<StepRunner> {
        &self.options.runner
    }

    pub(crate) fn admission(&self) -> &WorldAdmission {
        &self.options.admission
    }

    /// True if a changed file takes effect.
    pub(crate) fn follows_files(&self) -> bool {
        self.options.follows == FollowedChanges::All
    }

    fn store(&self) -> &dyn Store {
        &**self.runner().store()
    }

    /// The file of the running world of this name.
    pub(crate) async fn file_of(&self, name: &Slug) -> Option<RunningFile> {
        let entries = self.entries.lock().await;
        let entry = entries.iter().find(|entry| entry.name() == name)?;
        Some(entry.file.clone())
    }

    /// Keeps all worlds as they are until the returned guard is dropped.
    pub(crate) async fn hold(&self) -> impl Send + Sync + use<'_> {
        self.entries.lock().await
    }

    /// Adds the worlds that the process is started with.
    pub(crate) async fn start_with(&self, readings: Vec<WorldReading>) -> anyhow::Result<()> {
        let files = readings
            .iter()
            .map(|reading| self.admit(reading))
            .collect::<anyhow::Result<Vec<_>>>()?;
        let wait = self.admission().settings.wait.duration();
        resolve::waiting(wait, || self.claim(&files)).await?;
        self.record_retention(&files).await;

        let mut entries = self.entries.lock().await;
        for (reading, file) in readings.into_iter().zip(files) {
            entries
                .push(resolve::waiting(wait, || self.enter(reading.clone(), file.clone())).await?);
        }
        self.started.get_or_init(|| self.worlds().names());

        if self.options.serves_people {
            resolve::waiting(wait, || async {
                let has_bots = false;
                self.follow_people(&CastVersions::read(self.store(), has_bots).await?)
                    .await
            })
            .await?;
        }
        self.renew_travel_models()
    }

    /// Adds a world to a running process.
    pub(crate) async fn open(&self, reading: WorldReading) -> anyhow::Result<()> {
        let file = self.admit(&reading)?;
        let files = std::slice::from_ref(&file);
        self.claim(files).await?;

        let mut entries = self.entries.lock().await;
        admission::check_own_inboxes(&file, entries.iter().map(|entry| entry.catalogue.file()))?;
        strangers::warn(files, &self.options.models.current().config);
        self.record_retention(files).await;
        self.options.models.switches.note_opened(&file.name);

        entries.push(self.enter(reading, file.clone()).await?);
        if let Err(error) = self.renew_travel_models() {
            entries.pop();
            self.withdraw(&file.name).await;
            return Err(error);
        }
        Ok(())
    }

    /// Checks that this process may use the worlds' names on a broker, and claims them for its store.
    async fn claim(&self, worlds: &[Arc<World>]) -> anyhow::Result<()> {
        let bus = &*self.options.bus;
        if bus.capabilities().is_shared {
            agreement::check_routing(self.store(), &**self.runner().clock(), worlds).await?;
        }
        ownership::claim(bus, self.store(), worlds).await
    }

    /// Stops running the world of this name. End its roles first.
    pub(crate) async fn close(&self, name: &Slug) {
        let mut entries = self.entries.lock().await;
        entries.retain(|entry| entry.name() != name);
        self.worlds().note_openable(name.clone(), true);
        self.withdraw(name).await;
    }

    /// Checks for changes periodically until shutdown.
    pub async fn run(self: Arc<Self>, shutdown: CancellationToken) {
        if self.options.follows == FollowedChanges::None {
            return;
        }

        let mut pause = Duration::ZERO;
        while let Some(()) = shutdown.run_until_cancelled(sleep(pause)).await {
            let began = Instant::now();
            self.follow_changes(None).await;
            // Reading a large cast is slow, and in a large cast someone is always joining or leaving.
            pause = CHECK_EVERY.max(began.elapsed() * PAUSE_FACTOR);
        }
    }

    /// Builds a world's runtime with the current models and people's current characters.
    pub(crate) fn runtime_of(&self, world: Arc<World>) -> anyhow::Result<WorldRuntime> {
        let world = world.with_owned(&self.owned.lock());
        let seed = self.seed_of(&world);
        if world.is_placeholder() {
            return self.placeholder_runtime(world, seed);
        }

        let pace = runtime::pace_of(&self.options.admission.settings, &world);
        let has_opening_conversation =
            !(world.has_chat() || world.has_bots() || world.has_travel());
        let mut runtime = runtime::runtime(world, seed, pace, self.options.models.models())?;
        if has_opening_conversation && let Some(first_lines) = &self.options.first_lines {
            runtime = first_lines.avoid_in(runtime);
        }
        runtime.dialects.extend(self.options.own_dialects.clone());
        Ok(runtime)
    }

    /// Rebuilds the running worlds with the current models. The caller [holds](Self::hold) them.
    pub(crate) fn rebuild(&self) -> anyhow::Result<()> {
        for world in self.worlds().with_placeholders() {
            self.runner().process.recast(self.runtime_of(world)?);
        }
        Ok(())
    }

    /// Makes a world's runtimes use this seed from now on.
    pub(crate) fn pin_seed(&self, world: &Slug, seed: u64) {
        *self.kept_seed.lock() = Some((world.clone(), seed));
    }

    /// The seed of a continued recording, or else the setting, or else the world's, or else one that is drawn once.
    fn seed_of(&self, world: &World) -> u64 {
        let settings = &self.options.admission.settings;
        let recorded_seed = self
            .kept_seed
            .lock()
            .clone()
            .filter(|(name, _)| *name == world.name);
        recorded_seed
            .map(|(_, seed)| seed)
            .or(settings.seed)
            .or(world.seed)
            .unwrap_or_else(|| {
                let mut drawn = self.drawn_seeds.lock();
                *drawn
                    .entry(world.name.clone())
                    .or_insert_with(|| runtime::seed_of(settings, world))
            })
    }

    /// The world as this process would run it, before anybody joins its cast.
    fn admit(&self, reading: &WorldReading) -> anyhow::Result<Arc<World>> {
        let path = reading.location.path();
        let is_bundled = path.is_none();
        let mut world = self.admission().admit(reading.world.clone(), is_bundled)?;
        world.edition = WorldEdition {
            number: self.next_edition(),
            file: path.map(|path| path.display().to_string()),
            standing: match self.started.get() {
                Some(started) if !started.contains(&world.name) => WorldStanding::Opened,
                _ => WorldStanding::Started,
            },
        };
        Ok(Arc::new(world))
    }

    fn next_edition(&self) -> u64 {
        self.next_edition_number.fetch_add(1, Ordering::Relaxed)
    }

    /// Starts running an admitted world.
    async fn enter(
        &self,
        reading: WorldReading,
        file: Arc<World>,
    ) -> anyhow::Result<RegistryEntry> {
        let (mut entry, world) = self.prepare(reading, file).await?;
        self.runner().process.add_world(self.runtime_of(world)?);
        self.record_outline(&mut entry).await;
        Ok(entry)
    }

    /// Reads who has joined a world, and declares its inboxes. Returns its entry, and the world with its whole cast.
    async fn prepare(
        &self,
        reading: WorldReading,
        file: Arc<World>,
    ) -> anyhow::Result<(RegistryEntry, Arc<World>)> {
        let (file, unrecorded_outline) = self.recognise(file, &reading.text).await?;
        let mut catalogue = CatalogueState::new(file.clone(), &self.runner().process.data_cache);
        let mut world = file.clone();
        if self.options.follows != FollowedChanges::None {
            let versions = CastVersions::read(self.store(), file.has_bots()).await?;
            world = catalogue
                .follow(self.store(), &versions, self.runner().clock().now())
                .await?
                .unwrap_or(world);
        }

        models::check_prices(
            std::slice::from_ref(&world),
            &self.options.models.current().config,
        )?;
        inboxes::declare(&*self.options.bus, &mut world, &file).await?;

        let entry = RegistryEntry {
            catalogue,
            file: RunningFile {
                location: reading.location,
                text: reading.text,
                problem: None,
            },
            running_stamps: reading.stamps.clone(),
            seen_stamps: reading.stamps,
            unrecorded_outline,
        };
        Ok((entry, world))
    }

    /// Records the retention that this process asks for, before its worlds write anything. A failure doesn't stop the
    /// process, because the retention role retries before it deletes anything.
    async fn record_retention(&self, worlds: &[Arc<World>]) {
        let now = self.runner().clock().now();
        if let Err(error) = self
            .options
            .retention
            .record_start(self.store(), worlds, now)
            .await
        {
            tracing::warn!(%error, "the retention that this process asks for is not recorded yet");
        }
    }

    fn renew_travel_models(&self) -> anyhow::Result<()> {
        let travel_models =
            runtime::travel_models(&self.worlds().all(), self.options.models.models())?;
        self.runner().set_travel_models(travel_models);
        Ok(())
    }

    /// Passes any changes of files, catalogues and directories to the runner. Returns false if the store can't be read,
    /// or if the new cast of the world `wanted` can't be applied. Failures are logged, and retried by the next call.
    async fn follow_changes(&self, wanted: Option<&Slug>) -> bool {
        let mut entries = self.entries.lock().await;
        if self.follows_files() {
            self.reload_changed(&mut entries).await;
        }

        let has_bots = entries
            .iter()
            .any(|entry| entry.catalogue.file().has_bots());
        let versions = match CastVersions::read(self.store(), has_bots).await {
            Ok(versions) => versions,
            Err(error) => return report_unchecked(&error.into()),
        };

        if let Err(error) = self.follow_people(&versions).await {
            return report_unchecked(&error);
        }

        let expired_before = bots::expired_before(self.runner(), self.runner().clock().now());
        let mut is_up_to_date = true;
        for entry in entries.iter_mut() {
            let changed_world = entry
                .catalogue
                .follow(self.store(), &versions, expired_before)
                .await;
            let world = match changed_world {
                Ok(Some(world)) => world,
                Ok(None) => continue,
                Err(error) => return report_unchecked(&error),
            };
            if let Err(error) = self.change_cast(world).await {
                tracing::warn!(world.name = %entry.name(), error = format!("{error:#}"),
                    "the cast can't be changed, will try again");
                if wanted == Some(entry.name()) {
                    is_up_to_date = false;
                }
                entry.catalogue.mark_changed();
            }
        }
        is_up_to_date
    }

    async fn change_cast(&self, world: Arc<World>) -> anyhow::Result<()> {
        let Some(before) = self.worlds().get(&world.name) else {
            return Ok(());
        };
        let newcomers = inboxes::missing_from(&before, &world);
        inboxes::declare_newcomers(&*self.options.bus, &world, &newcomers).await?;

        self.runner()
            .process
            .recast(self.runtime_of(world.clone())?);
        tracing::info!(world.name = %world.name, cast = world.cast.len(), "the cast has changed");
        self.clean_up_after(&before, &world).await
    }

    /// Closes the conversations of the characters that have left, and forgets the inboxes of such bots.
    async fn clean_up_after(&self, before: &World, world: &World) -> anyhow::Result<()> {
        let (departed_bots, departed_characters): (Vec<_>, Vec<_>) =
            departed(before, world).partition(|who| who.origin == Origin::Registered);
        let now = self.runner().clock().now();
        if !departed_bots.is_empty() {
            let slugs = departed_bots.iter().map(|bot| bot.slug.clone());
            self.runner().bot_departures.record(&world.name, slugs, now);
            // Their inboxes are deleted by the process that hosted them or swept them out.
            self.options
                .bus
                .forget(&world.name, &inboxes::unused_inboxes(before, world));
        }
        if !self.options.closes_conversations || world.has_chat() {
            return Ok(());
        }

        for character in departed_characters {
            // Another character may have taken the name by now. Conversations that began after that stay open.
            let until = world
                .character_named(&character.name)
                .and_then(|next| next.since.max(next.named_at))
                .unwrap_or(DateTime::<Utc>::MAX_UTC);
            close_conversations_of(self.store(), (&world.name, &character.name), until, now)
                .await?;
        }
        Ok(())
    }
}

/// The characters of `before` that `world` no longer has. A conversation knows its participants by name, so a character
/// that was renamed counts too.
fn departed<'a>(before: &'a World, world: &World) -> impl Iterator<Item = &'a Arc<Character>> {
    before.cast.iter().filter(|who| {
        let current = world.character(&who.slug);
        !current.is_some_and(|current| current.since == who.since && current.name == who.name)
    })
}

/// Logs that the casts can't be checked, and returns false.
fn report_unchecked(error: &anyhow::Error) -> bool {
    // Only a debug message: the parts that need the store report its outage.
    tracing::debug!(
        error = format!("{error:#}"),
        "the casts can't be checked for changes"
    );
    false
}

#[async_trait]
#[outlined]
impl Casting for WorldRegistry {
    async fn look(&self, world: &Slug) -> bool {
        self.follow_changes(Some(world)).await
    }
}
