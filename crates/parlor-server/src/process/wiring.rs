//! Puts a server together: worlds, store, bus, step runner, relay, director.

use crate::config::{Config, Settings};
use crate::ids::random_id;
use crate::process::capabilities::fits;
use crate::process::catalogue::{Casts, CatalogueFollower, Recast, declare};
use crate::process::model_slot::ModelSlot;
use crate::process::steps::StepParts;
use crate::process::strangers;
use crate::process::{models, ownership, recording, resolve};
use crate::{data_dir, telemetry, worlds};
use anyhow::{Context, bail};
use parlor_bus::faulty::FaultyBus;
use parlor_dialect::llm::{Models, UsageMeter};
use parlor_dialect::registry::{self, BuiltDialects};
use parlor_engine::Engine;
use parlor_gateway::auth::SignUp;
use parlor_gateway::auth::issuer_addresses::describe_change;
use parlor_model::private;
use parlor_model::world::Access;
use parlor_model::world::Pace;
use parlor_model::{Clock, Place, Slug, SystemClock, World};
use parlor_ports::bus::Bus;
use parlor_ports::cache::Cache;
use parlor_ports::decision::DecisionModel;
use parlor_ports::director::Director;
use parlor_ports::faults::FaultSwitches;
use parlor_ports::model_connector::ConnectObstacle;
use parlor_ports::store::Store;
use parlor_workers::replay::Recorder;
use parlor_workers::retention::RetentionPolicy;
use parlor_workers::talk::hub::ConnectionCounter;
use parlor_workers::{Relay, RelayHandle, StepRunner, WorldRuntime};
use prometheus_client::registry::Registry;
use std::collections::{BTreeMap, HashMap};
use std::fs::File;
use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use tokio::net::TcpListener;
use tokio::sync::Mutex;

/// The default pause between lines: slow enough to follow.
pub(crate) const PACE_DEFAULT: Duration = Duration::from_secs(1);

/// The parts of a server process.
pub struct ServerParts {
    /// Counts the connections to chats and rooms together.
    pub connections: ConnectionCounter,
    pub settings: Settings,
    pub worlds: Vec<Arc<World>>,
    /// The absolute paths of the worlds that were read from files.
    pub world_files: BTreeMap<Slug, String>,
    pub seeds: Vec<u64>,
    pub clock: Arc<dyn Clock>,
    pub store: Arc<dyn Store>,
    pub bus: Arc<dyn Bus>,
    pub cache: Arc<dyn Cache>,
    pub runner: Arc<StepRunner>,
    /// Taken by the task that runs it.
    pub relay: Option<Relay>,
    pub relay_handle: RelayHandle,
    pub director: Arc<dyn Director>,
    pub models: Arc<ModelSlot>,
    /// The follower that rebuilds the worlds when a model is connected, or the reason why none can be connected.
    pub model_follower: Result<Arc<CatalogueFollower>, ConnectObstacle>,
    /// Records the usage of language models.
    pub meter: Arc<UsageMeter>,
    pub recorder: Option<Recorder>,
    /// Adds the catalogue's characters to the casts; absent in a recorded run.
    pub follower: Option<Arc<CatalogueFollower>>,
    pub metrics: Arc<Registry>,
    pub retention: RetentionPolicy,
    /// Held while the process lives.
    pub _lock: Option<File>,
}

impl ServerParts {
    /// Clones the shared parts, leaving out those that exist only once per process.
    pub(crate) fn handles(&self) -> Self {
        Self {
            connections: self.connections.clone(),
            settings: self.settings.clone(),
            worlds: self.worlds.clone(),
            world_files: self.world_files.clone(),
            seeds: self.seeds.clone(),
            clock: self.clock.clone(),
            store: self.store.clone(),
            bus: self.bus.clone(),
            cache: self.cache.clone(),
            runner: self.runner.clone(),
            relay: None,
            relay_handle: self.relay_handle.clone(),
            director: self.director.clone(),
            models: self.models.clone(),
            model_follower: self.model_follower.clone(),
            meter: self.meter.clone(),
            recorder: None,
            follower: self.follower.clone(),
            metrics: self.metrics.clone(),
            retention: self.retention.clone(),
            _lock: None,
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
    pub apart: bool,
    /// Looks for RabbitMQ on this machine if no bus is set.
    pub tries_usual_broker: bool,
    /// Sweeps the outbox.
    pub sweeps: bool,
    pub no_migrate: bool,
    /// Records the run of its only world.
    pub record: Option<&'a Path>,
    /// Lets faults be switched on.
    pub has_faults: bool,
    /// Dialects that replace the worlds' dialects of the same names.
    pub own_dialects: BuiltDialects,
}

/// Assembles a process: everything is reachable, migrated and declared when it returns.
pub async fn assemble(config: &Config, purpose: ProcessKind<'_>) -> anyhow::Result<ServerParts> {
    let mut settings = config.settings.clone();
    if purpose.tries_usual_broker && !config.is_set("bus") {
        USUAL_BROKER.clone_into(&mut settings.bus);
    }

    let cache = resolve::cache(&settings)?;
    let mut files = settings.bus_prefix.on(worlds::load_all(purpose.worlds)?);
    check_own_dialects(&purpose.own_dialects, &files)?;
    let metrics = telemetry::metrics();
    let clock: Arc<dyn Clock> = Arc::new(SystemClock);
    let lock = lock(&settings)?;

    let faults = purpose
        .has_faults
        .then(|| Arc::new(FaultSwitches::new(clock.clone())));
    let store = open_store(&settings, &clock, faults.as_ref()).await?;
    migrate(&*store, purpose.no_migrate).await?;
    let retention = config.retention_policy(&*store).await?;

    prepare_all(&mut files, purpose.worlds, &settings, &*store).await?;
    record_retention(&retention, &*store, &files, &*clock).await;
    warn_of_changed_issuer(&settings, &*store).await?;

    if purpose.record.is_some() {
        check_recordable(&files)?;
    }

    let mut casts = Casts::of(files.clone());
    let mut worlds = files.clone();
    // A recording holds its world's files, but neither the catalogue nor what people say to characters.
    let grows = purpose.record.is_none() || files.iter().all(|world| world.has_chat());
    if grows {
        replace_worlds(&mut worlds, casts.read(&*store, clock.now()).await?);
    }

    let bus = connect_bus(&settings, &store, &clock, faults).await?;
    if purpose.has_faults {
        // A fault can only affect a line that is sent over the bus.
        settings.tuning.chain.get_or_insert(1);
    }
    check_backends(purpose.apart, &settings, &worlds, &*bus, &*store, &*cache)?;

    ownership::claim(&*bus, &*store, &worlds).await?;
    for (world, own) in worlds.iter_mut().zip(&files) {
        declare(&*bus, world, own).await?;
    }

    models::check_prices(&worlds, config)?;
    let meter = UsageMeter::with_rules(store.clone(), clock.clone(), settings.spending_rules()?);
    let models = ModelSlot::new(config, meter.clone(), clock.clone())?;

    let seeds = resume_or_seed(&mut worlds, &settings, purpose.record)?;
    let recast = recast(
        &settings,
        &worlds,
        &seeds,
        models.clone(),
        purpose.own_dialects,
    );
    let runtimes = worlds.iter().cloned().map(&recast);
    let mut runtimes = runtimes.collect::<anyhow::Result<Vec<_>>>()?;

    let mut recorder = None;
    if let Some(path) = purpose.record {
        let seed = seeds.first().copied().unwrap_or_default();
        let opened = begin_recording(path, purpose.worlds, &settings, seed, &mut runtimes)?;
        check_same_store(&opened, path, &*store).await?;
        recorder = Some(opened);
    }

    let StepParts {
        runner,
        relay,
        relay_handle,
        director,
    } = StepParts::new(
        runtimes,
        store.clone(),
        bus.clone(),
        clock.clone(),
        purpose.sweeps,
    );
    runner.let_decide(decision_models(&worlds, models.models())?);

    let follower = grows.then(|| {
        Arc::new(CatalogueFollower {
            store: store.clone(),
            bus: bus.clone(),
            clock: clock.clone(),
            runner: runner.clone(),
            recast,
            closes: purpose.sweeps,
            casts: Mutex::new(casts),
        })
    });
    if let Some(follower) = &follower {
        runner.ask_for_newcomers(follower.clone());
    }
    let model_follower = match &follower {
        _ if purpose.apart => Err(ConnectObstacle::RolesApart),
        Some(follower) if recorder.is_none() => Ok(follower.clone()),
        _ => Err(ConnectObstacle::Recording),
    };

    Ok(ServerParts {
        connections: ConnectionCounter::default(),
        settings,
        worlds,
        world_files: worlds::paths(&files, purpose.worlds),
        seeds,
        clock,
        store,
        bus,
        cache,
        runner,
        relay: Some(relay),
        relay_handle,
        director,
        models,
        model_follower,
        meter,
        recorder,
        follower,
        metrics,
        retention,
        _lock: lock,
    })
}

/// Opens the store, and waits for it if it can't be reached yet.
async fn open_store(
    settings: &Settings,
    clock: &Arc<dyn Clock>,
    faults: Option<&Arc<FaultSwitches>>,
) -> anyhow::Result<Arc<dyn Store>> {
    let open = || resolve::store_of_server(settings, clock.clone(), faults.cloned());
    resolve::waiting(settings.wait.duration(), open).await
}

/// Connects to the bus, and waits for it if it can't be reached yet.
async fn connect_bus(
    settings: &Settings,
    store: &Arc<dyn Store>,
    clock: &Arc<dyn Clock>,
    faults: Option<Arc<FaultSwitches>>,
) -> anyhow::Result<Arc<dyn Bus>> {
    let connect = || resolve::bus(settings, store, clock.clone());
    let mut bus = resolve::waiting(settings.wait.duration(), connect).await?;
    if let Some(switches) = faults {
        bus = Arc::new(FaultyBus::new(bus, switches));
    }
    Ok(bus)
}

/// Calls [`prepare`] for the worlds that a process starts with. `names` are the names or paths that they were loaded
/// by.
async fn prepare_all(
    worlds: &mut [Arc<World>],
    names: &[String],
    settings: &Settings,
    store: &dyn Store,
) -> anyhow::Result<()> {
    let is_old_store = store.predates_guests().await?;
    for (world, name) in worlds.iter_mut().zip(names) {
        // An upgrade brings new bundled worlds, and must not admit guests on its own.
        let may_invite = !(is_old_store && worlds::is_bundled(name));
        prepare(world, settings, store, may_invite)?;
    }
    Ok(())
}

/// Replaces each world by the one in `changed` that has its name, if there is one.
fn replace_worlds(worlds: &mut [Arc<World>], changed: Vec<Arc<World>>) {
    for new in changed {
        if let Some(world) = worlds.iter_mut().find(|world| world.name == new.name) {
            *world = new;
        }
    }
}

/// Checks that the bus supports the worlds and, if the roles run `apart`, that processes can share the backends.
fn check_backends(
    apart: bool,
    settings: &Settings,
    worlds: &[Arc<World>],
    bus: &dyn Bus,
    store: &dyn Store,
    cache: &dyn Cache,
) -> anyhow::Result<()> {
    if apart && settings.rooms_by_mind && settings.cache == "memory" {
        bail!(
            "with 'rooms_by_mind', roles that run apart find each other through Redis: give them all \
             --cache redis://host:6379"
        );
    }
    if apart && !(bus.capabilities().shared && store.is_shared()) {
        bail!(
            "roles can only run apart on a bus and a store that processes share: set --bus amqp://.. \
             or kafka://.. and --store postgres://.. (now: {} and {})",
            bus.capabilities().name,
            store.name()
        );
    }

    for world in worlds {
        fits(world, bus.capabilities())?;
    }

    let for_people = worlds.iter().find(|world| world.has_chat());
    if let Some(world) = for_people
        && apart
        && !cache.capabilities().shared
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

/// Returns each world's seed. If `record` already holds a run, the worlds continue with that run's seed and rules.
fn resume_or_seed(
    worlds: &mut [Arc<World>],
    settings: &Settings,
    record: Option<&Path>,
) -> anyhow::Result<Vec<u64>> {
    let Some(header) = record.map_or(Ok(None), recording::header_in)? else {
        return Ok(worlds.iter().map(|w| seed_of(settings, w)).collect());
    };
    for world in &mut *worlds {
        *world = recording::as_recorded(world.clone(), header.recording);
    }
    Ok(vec![header.seed; worlds.len()])
}

/// Opens the recording of the only world in `names`, and makes that world's runtime note its prompts.
fn begin_recording(
    path: &Path,
    names: &[String],
    settings: &Settings,
    seed: u64,
    runtimes: &mut Vec<WorldRuntime>,
) -> anyhow::Result<Recorder> {
    let [name] = names else {
        bail!("--record takes one world: start a server of its own for each");
    };
    let world = worlds::load_with_files(name)?;
    let header = recording::header("up", &world, seed, pace_of(settings, &world.world));

    let runtime = runtimes.pop().context("there is no world")?;
    let (recorder, runtime) = recording::begin(path, &header, runtime)?;
    runtimes.push(runtime);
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
        && let Some((what, remedy)) = describe_change(&store.issuers().await?, Some(url))
    {
        tracing::warn!("{what}: {remedy}");
    }
    Ok(())
}

/// Records the retention that this process asks for, before its worlds write anything. A failure doesn't stop the
/// process, because the retention role retries before it deletes anything.
async fn record_retention(
    policy: &RetentionPolicy,
    store: &dyn Store,
    worlds: &[Arc<World>],
    clock: &dyn Clock,
) {
    if let Err(error) = policy.record_start(store, worlds, clock.now()).await {
        tracing::warn!(%error, "the retention that this process asks for is not recorded yet");
    }
}

/// Adds a bundled world to a running process, with the same rules as at startup. Returns the parts for that world's
/// roles.
pub(crate) async fn add_world(parts: &ServerParts, name: &str) -> anyhow::Result<ServerParts> {
    let follower = parts.follower.as_ref().context("this run is recorded")?;
    let mut files = parts
        .settings
        .bus_prefix
        .on(vec![worlds::load_bundled(name)?]);

    let may_invite = !parts.store.predates_guests().await?;
    for file in &mut files {
        prepare(file, &parts.settings, &*parts.store, may_invite)?;
        fits(file, parts.bus.capabilities())?;
    }
    models::check_prices(&files, &parts.models.current().config)?;
    strangers::warn(&files, &parts.models.current().config);

    ownership::claim(&*parts.bus, &*parts.store, &files).await?;
    record_retention(&parts.retention, &*parts.store, &files, &*parts.clock).await;

    let mut worlds = Vec::new();
    for file in files {
        parts.models.switches.note_opened(&file.name);
        worlds.push(follower.add(file).await?);
    }

    // Held so that no other model is connected between reading the models and handing them over.
    let _casts = follower.casts.lock().await;
    let deciders = decision_models(&parts.runner.worlds().all(), parts.models.models())?;
    parts.runner.let_decide(deciders);
    Ok(ServerParts {
        worlds,
        ..parts.handles()
    })
}

/// Checks that the store supports a world, and applies the settings that override its file. Without `may_invite`, the
/// world admits guests only if a setting says so.
fn prepare(
    world: &mut Arc<World>,
    settings: &Settings,
    store: &dyn Store,
    may_invite: bool,
) -> anyhow::Result<()> {
    if !store.keeps_lines() {
        check_needs_no_lines(world)?;
    }

    let world = Arc::make_mut(world);
    let guests = settings
        .guests
        .unwrap_or(world.visiting.guests && may_invite);
    world.visiting.guests = settings.sign_up == SignUp::Open && guests;
    if settings.require_sign_in {
        world.access = Access::Session;
    }
    let limits = [world.memory.tokens_max, settings.memory_tokens_max];
    world.memory.tokens_max = limits.into_iter().flatten().min();
    world.trigger.when_watched = settings.when_watched.unwrap_or(world.trigger.when_watched);
    Ok(())
}

/// Returns the function that builds a world's runtime, at startup and whenever its cast or the model changes.
fn recast(
    settings: &Settings,
    worlds: &[Arc<World>],
    seeds: &[u64],
    models: Arc<ModelSlot>,
    own_dialects: BuiltDialects,
) -> Recast {
    let names = worlds.iter().map(|world| world.name.clone());
    let seeds: HashMap<Slug, u64> = names.zip(seeds.iter().copied()).collect();
    let seeds = parking_lot::Mutex::new(seeds);
    let settings = settings.clone();
    Box::new(move |world| {
        let new = || seed_of(&settings, &world);
        let seed = *seeds.lock().entry(world.name.clone()).or_insert_with(new);
        let pace = pace_of(&settings, &world);
        let mut runtime = runtime(world, seed, pace, models.models())?;
        runtime.dialects.extend(own_dialects.clone());
        Ok(runtime)
    })
}

/// A world, ready to run.
pub fn runtime(
    world: Arc<World>,
    seed: u64,
    pace: Duration,
    models: Option<Arc<Models>>,
) -> anyhow::Result<WorldRuntime> {
    let context = || format!("world '{}'", world.name);
    let dialects = registry::build(&world, models.as_deref()).with_context(context)?;
    let engine = Engine::new(world.clone(), seed, pace).with_context(context)?;
    Ok(WorldRuntime { engine, dialects })
}

/// The language models that decide where characters of these worlds go.
pub(crate) fn decision_models(
    worlds: &[Arc<World>],
    models: Option<Arc<Models>>,
) -> anyhow::Result<HashMap<Slug, Arc<dyn DecisionModel>>> {
    let mut decision_models = HashMap::new();
    for world in worlds {
        let travel = world.mechanics.get("travel");
        let Some(name) = travel.and_then(|travel| travel["mind"].as_str()) else {
            continue;
        };
        let mind = registry::mind(world, name, models.as_deref())
            .with_context(|| format!("world '{}'", world.name))?;
        decision_models.extend(mind.map(|mind| (world.name.clone(), mind)));
    }
    Ok(decision_models)
}

/// The seed to use: the setting, or else the world's, or else a random one.
pub fn seed_of(settings: &Settings, world: &World) -> u64 {
    settings
        .seed
        .or(world.seed)
        .unwrap_or_else(|| random_id().as_u64_pair().0 >> 12)
}

/// The pause between lines: the setting, or else the world's, or else one second.
pub fn pace_of(settings: &Settings, world: &World) -> Duration {
    settings
        .pace
        .or(world.pace)
        .map_or(PACE_DEFAULT, Pace::duration)
}

/// Rejects a custom dialect that no world declares.
fn check_own_dialects(own: &BuiltDialects, worlds: &[Arc<World>]) -> anyhow::Result<()> {
    for name in own.keys() {
        if !worlds.iter().any(|world| world.dialects.contains_key(name)) {
            bail!(
                "no world has the dialect '{name}': add [dialects.{name}] with kind = \"gibberish\" to its file"
            );
        }
    }
    Ok(())
}

/// For a store that keeps no lines: refuses a world that depends on them.
fn check_needs_no_lines(world: &World) -> anyhow::Result<()> {
    let needs = if !world.places.is_empty() {
        "places that people travel between"
    } else if world.mechanics.contains_key("group") {
        "companions"
    } else if world.has_chat() {
        "people who talk with its characters"
    } else {
        return Ok(());
    };
    bail!(
        "'{}' has {needs}, which needs a store that keeps what is said: set --store sqlite or \
         postgres://..",
        world.name
    )
}

/// Applies pending migrations or, with `refuse`, only checks that there are none.
pub async fn migrate(store: &dyn Store, refuse: bool) -> anyhow::Result<()> {
    if !refuse {
        return Ok(store.migrate().await?);
    }
    let pending = store.pending_migrations().await?;
    if !pending.is_empty() {
        bail!(
            "the store lacks {} migration(s): {}. Start once without --no-migrate",
            pending.len(),
            pending.join(", ")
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
    let bind = || {
        let listener = std::net::TcpListener::bind(address)?;
        listener.set_nonblocking(true)?;
        TcpListener::from_std(listener)
    };
    let warn = |error: &std::io::Error| {
        tracing::warn!(place.name = %place.slug, %address, %error,
            "the place listens at another port than its own: stop what uses that, or change `port` in the world file");
    };
    bind().inspect_err(warn).ok()
}

#[derive(Debug, thiserror::Error)]
#[error("another server uses the data directory '{}': stop it, or set --data-dir", .0.display())]
pub struct DataDirInUse(pub std::path::PathBuf);

/// Locks the embedded default's directory, which one server at a time may use. Commands may use it alongside.
pub fn lock(settings: &Settings) -> anyhow::Result<Option<File>> {
    let dir = &settings.data_dir;
    if settings.has_broker() {
        data_dir::mend(dir);
        return Ok(None);
    }

    data_dir::make(dir)?;
    let path = dir.join(data_dir::LOCK_FILE);
    let file =
        private::create(&path).with_context(|| format!("'{}' can't be made", path.display()))?;
    match file.try_lock() {
        Ok(()) => Ok(Some(file)),
        Err(std::fs::TryLockError::WouldBlock) => Err(DataDirInUse(dir.clone()).into()),
        Err(std::fs::TryLockError::Error(error)) => {
            Err(error).with_context(|| format!("'{}' can't be locked", path.display()))
        }
    }
}
