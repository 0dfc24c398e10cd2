//! Puts a server together: worlds, store, bus, step runner, relay, director.

pub use crate::process::runtime::{pace_of, runtime, seed_of};

use crate::config::{Config, Settings};
use crate::process::admission::WorldAdmission;
use crate::process::model_slot::ModelSlot;
use crate::process::own_key::trust_only_own_key;
use crate::process::registry::{FollowedChanges, RegistryOptions, WorldRegistry};
use crate::process::steps::StepParts;
use crate::process::{recording, resolve, store_note};
use crate::{data_dir, telemetry};
use anyhow::{Context, bail};
use parlor_accounts::issuer_addresses::describe_change;
use parlor_bus::faulty::FaultyBus;
use parlor_dialect::registry::BuiltDialects;
use parlor_llm::UsageMeter;
use parlor_model::process::cached::DataCache;
use parlor_model::{Clock, Slug, SystemClock};
use parlor_os::private;
use parlor_ports::bus::Bus;
use parlor_ports::cache::Cache;
use parlor_ports::faults::FaultSwitches;
use parlor_ports::store::Store;
use parlor_runtime::ProcessRuntime;
use parlor_services::director::Director;
use parlor_services::model_connector::ConnectObstacle;
use parlor_services::worlds::WorldList;
use parlor_talks::talk::hub::ConnectionCounter;
use parlor_talks::talk::parts::TalkParts;
use parlor_workers::first_lines::FirstLines;
use parlor_workers::replay::Recorder;
use parlor_workers::retention::RetentionPolicy;
use parlor_workers::{Relay, RelayHandle, StepRunner};
use parlor_world::{Place, World};
use parlor_world_files::watched;
use prometheus_client::registry::Registry;
use std::fs::File;
use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use std::sync::Arc;
use tokio::net::TcpListener;

/// The parts of a server process.
pub struct ServerParts {
    /// Counts the connections to chats and rooms together.
    pub connections: ConnectionCounter,
    pub settings: Settings,
    /// Holds the running worlds.
    pub registry: Arc<WorldRegistry>,
    /// The names of the worlds that the process was started with.
    pub started: Vec<Slug>,
    pub clock: Arc<dyn Clock>,
    pub store: Arc<dyn Store>,
    pub bus: Arc<dyn Bus>,
    pub cache: Arc<dyn Cache>,
    pub runner: Arc<StepRunner>,
    pub talks: Arc<TalkParts>,
    /// Taken by the task that runs it.
    pub relay: Option<Relay>,
    pub relay_handle: RelayHandle,
    pub director: Arc<dyn Director>,
    pub models: Arc<ModelSlot>,
    /// The reason why no model can be connected while the process runs, if there is one.
    pub model_obstacle: Option<ConnectObstacle>,
    /// Records the usage of language models.
    pub meter: Arc<UsageMeter>,
    pub recorder: Option<Recorder>,
    pub metrics: Arc<Registry>,
    pub retention: RetentionPolicy,
    /// The locks of the data directory and of its own store, held while the process lives.
    pub _locks: [Option<File>; 2],
}

impl ServerParts {
    /// The running worlds as they are now, beginning with those that the process was started with.
    pub fn worlds(&self) -> WorldList {
        self.registry.worlds().all()
    }

    /// The seed of the first world.
    pub fn first_seed(&self) -> u64 {
        self.started
            .first()
            .and_then(|name| self.runner.runtime(name))
            .map_or(0, |runtime| runtime.engine.seed())
    }

    /// Clones the shared parts, leaving out those that exist only once per process.
    pub(crate) fn handles(&self) -> Self {
        Self {
            connections: self.connections.clone(),
            settings: self.settings.clone(),
            registry: self.registry.clone(),
            started: self.started.clone(),
            clock: self.clock.clone(),
            store: self.store.clone(),
            bus: self.bus.clone(),
            cache: self.cache.clone(),
            runner: self.runner.clone(),
            talks: self.talks.clone(),
            relay: None,
            relay_handle: self.relay_handle.clone(),
            director: self.director.clone(),
            models: self.models.clone(),
            model_obstacle: self.model_obstacle.clone(),
            meter: self.meter.clone(),
            recorder: None,
            metrics: self.metrics.clone(),
            retention: self.retention.clone(),
            _locks: [None, None],
        }
    }
}

/// RabbitMQ's default address, for bots that are not given a bus.
const USUAL_BROKER: &str = "amqp://guest:guest@localhost:5672";

/// What kind of process to assemble.
#[derive(Default)]
pub struct ProcessKind<'a> {
    pub worlds: &'a [String],
    /// Roles run apart, so bus and store must be shared.
    pub has_separate_roles: bool,
    /// Looks for RabbitMQ on this machine if no bus is set.
    pub tries_usual_broker: bool,
    /// Sweeps the outbox.
    pub sweeps_outbox: bool,
    pub no_migrate: bool,
    /// Records the run of its only world.
    pub record: Option<&'a Path>,
    /// Begins with a conversation, in which nobody is to repeat a line.
    pub has_opening: bool,
    /// Lets faults be switched on.
    pub has_faults: bool,
    /// Its role never deals with people's own characters, so it doesn't read them.
    pub ignores_people: bool,
    /// Dialects that replace the worlds' dialects of the same names.
    pub own_dialects: BuiltDialects,
}

/// Assembles a process: everything is reachable, migrated and declared when it returns.
pub async fn assemble(config: &Config, kind: ProcessKind<'_>) -> anyhow::Result<ServerParts> {
    let mut settings = config.settings.clone();
    if kind.tries_usual_broker && !config.is_set("bus") {
        USUAL_BROKER.clone_into(&mut settings.bus);
    }

    // What can be checked without the store and the bus is checked first.
    let data_cache = DataCache::new(settings.tuning.data_cache_mib);
    let cache = resolve::cache(&settings, &data_cache)?;
    parlor_world_files::conversion::convert_own_worlds(&settings.data_dir);
    let readings = watched::read_all(kind.worlds)?;
    let worlds: Vec<_> = readings
        .iter()
        .map(|reading| reading.world.clone())
        .collect();
    check_own_dialects(&kind.own_dialects, &worlds)?;
    if kind.record.is_some() {
        check_recordable(&worlds)?;
    }

    // Connect to the store and the bus.
    let metrics = telemetry::metrics();
    let clock: Arc<dyn Clock> = Arc::new(SystemClock);
    let lock = lock(&settings)?;
    let faults = kind
        .has_faults
        .then(|| Arc::new(FaultSwitches::new(clock.clone())));
    let store = open_store(&settings, &clock, faults.as_ref()).await?;
    let bus = connect_bus(&settings, &store, &clock, faults).await?;
    if kind.has_faults {
        // A fault can only affect a line that is sent over the bus.
        settings.tuning.chain.get_or_insert(1);
    }
    check_backends(
        kind.has_separate_roles,
        &settings,
        &worlds,
        &*bus,
        &*store,
        &*cache,
    )?;

    // Migrations come after the checks, so that a store that is refused has not been upgraded.
    prepare_store(&settings, &*store, kind.no_migrate).await?;
    let wait = settings.wait.duration();
    let retention = resolve::waiting(wait, || config.retention_policy(&*store)).await?;
    resolve::waiting(wait, || warn_of_changed_issuer(&settings, &*store)).await?;

    // Build the step runner without worlds. The registry then adds them.
    let meter = UsageMeter::with_rules(store.clone(), clock.clone(), settings.spending_rules()?);
    let models = ModelSlot::new(config, meter.clone(), clock.clone())?;
    let mut process = ProcessRuntime::new(Vec::new(), store.clone(), clock.clone());
    process.data_cache = data_cache;
    let steps = StepParts::of_process(process, bus.clone(), kind.sweeps_outbox);

    let follows = changes_to_follow(kind.record.is_some(), &worlds);
    let registry = WorldRegistry::new(RegistryOptions {
        admission: resolve::waiting(wait, || WorldAdmission::new(&settings, &*store, &*bus))
            .await?,
        bus: bus.clone(),
        runner: steps.runner.clone(),
        models: models.clone(),
        own_dialects: kind.own_dialects,
        first_lines: kind.has_opening.then(FirstLines::default),
        retention: retention.clone(),
        closes_conversations: kind.sweeps_outbox,
        follows,
        serves_people: !kind.ignores_people
            && store.keeps_lines()
            && follows != FollowedChanges::None,
    });
    registry.start_with(readings).await?;

    let mut recorder = None;
    let mut model_obstacle = kind
        .has_separate_roles
        .then_some(ConnectObstacle::RolesApart);
    if let Some(path) = kind.record {
        recorder = Some(begin_recording(path, kind.worlds, &registry, &settings).await?);
        model_obstacle = Some(ConnectObstacle::Recording);
    }

    // This comes last, so that a start that fails doesn't count as a server.
    let store_lock = store_note::write(config);
    let quota_bytes = Some(settings.storage_quota_bytes());
    Ok(ServerParts {
        connections: ConnectionCounter::default(),
        settings,
        started: registry.worlds().names(),
        registry,
        clock,
        store,
        bus,
        cache,
        talks: TalkParts::with_quota(steps.runner.process.clone(), quota_bytes),
        runner: steps.runner,
        relay: Some(steps.relay),
        relay_handle: steps.relay_handle,
        director: steps.director,
        models,
        model_obstacle,
        meter,
        recorder,
        metrics,
        retention,
        _locks: [lock, store_lock],
    })
}

/// Migrates the store, and decides whose keys it trusts.
async fn prepare_store(
    settings: &Settings,
    store: &dyn Store,
    no_migrate: bool,
) -> anyhow::Result<()> {
    let wait = settings.wait.duration();
    resolve::waiting(wait, || migrate(store, no_migrate)).await?;
    if !settings.has_broker() {
        // Without a broker, no other server works on this store.
        resolve::waiting(wait, || trust_only_own_key(store, &settings.data_dir)).await?;
    }
    Ok(())
}

/// Which changes the running `worlds` take over. A process that records must stay with what its recording can replay.
fn changes_to_follow(is_recording: bool, worlds: &[Arc<World>]) -> FollowedChanges {
    if !is_recording {
        FollowedChanges::All
    } else if worlds.iter().all(|world| world.has_chat()) {
        // A recording holds its world's files, but neither the catalogue nor what people say to characters.
        FollowedChanges::Casts
    } else {
        FollowedChanges::None
    }
}

/// Opens the store, and waits for it if it can't be reached yet.
async fn open_store(
    settings: &Settings,
    clock: &Arc<dyn Clock>,
    faults: Option<&Arc<FaultSwitches>>,
) -> anyhow::Result<Arc<dyn Store>> {
    resolve::waiting(settings.wait.duration(), || {
        resolve::store_of_server(settings, clock.clone(), faults.cloned())
    })
    .await
}

/// Connects to the bus, and waits for it if it can't be reached yet.
async fn connect_bus(
    settings: &Settings,
    store: &Arc<dyn Store>,
    clock: &Arc<dyn Clock>,
    faults: Option<Arc<FaultSwitches>>,
) -> anyhow::Result<Arc<dyn Bus>> {
    let mut bus = resolve::waiting(settings.wait.duration(), || {
        resolve::bus(settings, store, clock.clone())
    })
    .await?;
    if let Some(switches) = faults {
        bus = Arc::new(FaultyBus::new(bus, switches));
    }
    Ok(bus)
}

/// Checks that processes can share the backends, if the roles run `has_separate_roles`.
fn check_backends(
    has_separate_roles: bool,
    settings: &Settings,
    worlds: &[Arc<World>],
    bus: &dyn Bus,
    store: &dyn Store,
    cache: &dyn Cache,
) -> anyhow::Result<()> {
    if has_separate_roles && settings.rooms_by_mind && settings.cache == "memory" {
        bail!(
            "with 'rooms_by_mind', roles that run apart find each other through Redis: give them all \
             --cache redis://host:6379"
        );
    }
    if has_separate_roles && !(bus.capabilities().is_shared && store.is_shared()) {
        bail!(
            "roles can only run apart on a bus and a store that processes share: set --bus amqp://.. \
             or kafka://.. and --store postgres://.. (now: {} and {})",
            bus.capabilities().name,
            store.name()
        );
    }

    let chat_world = worlds.iter().find(|world| world.has_chat());
    if let Some(world) = chat_world
        && has_separate_roles
        && !cache.capabilities().is_shared
    {
        bail!(
            "roles of '{}' can only run apart with a cache that processes share: set --cache \
             redis://.. (now: {})",
            world.name,
            cache.capabilities().name
        );
    }
    Ok(())
}

/// Refuses to record a world with bots.
fn check_recordable(worlds: &[Arc<World>]) -> anyhow::Result<()> {
    if let Some(world) = worlds.iter().find(|world| world.has_bots()) {
        bail!(
            "'{}' can't be recorded: its bots join and leave at any time",
            world.name
        );
    }
    Ok(())
}

/// Opens the recording of the only world in `names`, and makes that world's runtime note its prompts. If the file
/// already holds a run, the world continues with that run's seed and rules.
async fn begin_recording(
    path: &Path,
    names: &[String],
    registry: &WorldRegistry,
    settings: &Settings,
) -> anyhow::Result<Recorder> {
    let [name] = names else {
        bail!("--record takes one world: start a server of its own for each");
    };
    let mut world = registry
        .worlds()
        .all()
        .first()
        .cloned()
        .context("there is no world")?;
    if let Some(header) = recording::header_in(path)? {
        world = recording::as_recorded(world, header.recording);
        registry.pin_seed(&world.name, header.seed);
    }

    let runtime = registry.runtime_of(world)?;
    let files = parlor_world_files::load_with_files(name)?;
    let header = recording::header(
        "up",
        &files,
        runtime.engine.seed(),
        pace_of(settings, &files.world),
    );
    let (recorder, runtime) = recording::begin(path, &header, runtime)?;

    check_same_store(&recorder, path, &**registry.runner().store()).await?;
    registry.runner().process.recast(runtime);
    Ok(recorder)
}

/// Refuses to continue a recording that was made with another store.
async fn check_same_store(
    recorder: &Recorder,
    path: &Path,
    store: &dyn Store,
) -> anyhow::Result<()> {
    if !recorder.goes_on_in(store).await? {
        bail!(
            "'{}' holds a run of another store, or of this one before it was deleted or restored: \
             name another file, or start with the store of that run (--data-dir, --store)",
            path.display()
        );
    }
    Ok(())
}

async fn warn_of_changed_issuer(settings: &Settings, store: &dyn Store) -> anyhow::Result<()> {
    if let Some(url) = settings.issuer_url()
        && let Some((change, remedy)) = describe_change(&store.issuers().await?, Some(url))
    {
        tracing::warn!("{change}: {remedy}");
    }
    Ok(())
}

/// Rejects a custom dialect that no world declares.
fn check_own_dialects(own_dialects: &BuiltDialects, worlds: &[Arc<World>]) -> anyhow::Result<()> {
    for name in own_dialects.keys() {
        if !worlds.iter().any(|world| world.dialects.contains_key(name)) {
            bail!(
                "no world has the dialect '{name}': add [dialects.{name}] with kind = \"gibberish\" to its file"
            );
        }
    }
    Ok(())
}

/// Applies pending migrations or, with `only_check`, fails if there are any.
pub async fn migrate(store: &dyn Store, only_check: bool) -> anyhow::Result<()> {
    if !only_check {
        return Ok(store.migrate().await?);
    }
    let pending = store.pending_migrations().await?;
    if !pending.is_empty() {
        bail!(
            "the store lacks {} migration(s): {}; {}. Start once without --no-migrate",
            pending.len(),
            pending.join(", "),
            parlor_ports::data_format::too_old_message()
        );
    }
    Ok(())
}

/// Binds the address, or fails with the likely cause and a remedy.
pub async fn bind(address: SocketAddr) -> anyhow::Result<TcpListener> {
    TcpListener::bind(address).await.with_context(|| {
        format!(
            "can't listen on {address}: is a server running there? choose another with --listen"
        )
    })
}

/// Binds the port that the world file gives a place. Returns `None` if it has none or the port is taken. That is
/// harmless, because travellers arrive over the bus, so the place works on any port.
pub fn bind_place(place: &Place, ip: IpAddr) -> Option<TcpListener> {
    let address = SocketAddr::new(ip, place.port?);
    bind_nonblocking(address)
        .inspect_err(|error| {
            tracing::warn!(place.name = %place.slug, %address, %error,
                "the place listens at another port than its own: stop what uses that, or change `port` in the world file");
        })
        .ok()
}

fn bind_nonblocking(address: SocketAddr) -> std::io::Result<TcpListener> {
    let listener = std::net::TcpListener::bind(address)?;
    listener.set_nonblocking(true)?;
    TcpListener::from_std(listener)
}

#[derive(Debug, thiserror::Error)]
#[error("another server uses the data directory '{}': stop it, or set --data-dir", .0.display())]
pub struct DataDirInUse(pub std::path::PathBuf);

/// Locks the data directory, which only one server without a broker may use at a time. Commands may use it alongside.
/// With a broker there is no lock, and the result is `None`.
pub fn lock(settings: &Settings) -> anyhow::Result<Option<File>> {
    let dir = &settings.data_dir;
    if settings.has_broker() {
        return Ok(None);
    }

    data_dir::make(dir)?;
    let path = dir.join(data_dir::LOCK_FILE);
    // Windows refuses to truncate a file that another process has locked.
    let file = private::open(
        &path,
        File::options().write(true).create(true).truncate(false),
    );
    let file = file.with_context(|| format!("'{}' can't be made", path.display()))?;
    match file.try_lock() {
        Ok(()) => Ok(Some(file)),
        Err(std::fs::TryLockError::WouldBlock) => Err(DataDirInUse(dir.clone()).into()),
        Err(std::fs::TryLockError::Error(error)) => {
            Err(error).with_context(|| format!("'{}' can't be locked", path.display()))
        }
    }
}
