//! `parlor up --split`: runs each role as a separate process, and collects their logs in one place.
//! A role that exits is restarted.

use super::banner::Banner;
use super::spent_calls;
use super::supervisor::{self, RoleChange, RoleProcess};
use crate::args::UpArgs;
use crate::commands::up::transcript::transcript;
use anyhow::Context;
use chrono::{DateTime, Utc};
use parlor_console::ExitStatus;
use parlor_model::Slug;
use parlor_runtime::ids::random_id;
use parlor_server::addresses::{USUAL, reached_at};
use parlor_server::config::{Config, Settings};
use parlor_server::flags::SettingsArgs;
use parlor_server::process::lifecycle::Lifecycle;
use parlor_server::process::presence::{self, RoleScope};
use parlor_server::process::wiring::{self, ProcessKind, ServerParts};
use parlor_server::process::workers::Starts;
use parlor_workers::StepRunner;
use parlor_world::{Character, InboxKind, Origin, Place, World};
use std::fmt::{Debug, Display};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use tokio::net::TcpSocket;
use tokio::sync::mpsc;
use uuid::Uuid;

/// The default port of the gateway.
const GATEWAY_PORT: u16 = USUAL.port();
const AUTH: RoleAddress = RoleAddress {
    port: 3001,
    role: "auth",
    variable: "PARLOR_AUTH_ADDR",
};
const CHARACTERS: RoleAddress = RoleAddress {
    port: 3000,
    role: "characters",
    variable: "PARLOR_CHARACTERS_ADDR",
};
const CHAT: RoleAddress = RoleAddress {
    port: 8004,
    role: "chat-ws",
    variable: "PARLOR_CHAT_ADDR",
};

/// How to reach a role to which the gateway forwards requests.
#[derive(Clone, Copy)]
struct RoleAddress {
    /// The role's default port.
    port: u16,
    role: &'static str,
    /// The environment variable that tells other processes the role's address.
    variable: &'static str,
}

/// The port at which others expect a role, or 0 (any) if nobody connects to it.
pub(crate) fn usual_port(role: &str) -> u16 {
    if role == "gateway" {
        return GATEWAY_PORT;
    }
    [AUTH, CHARACTERS, CHAT]
        .into_iter()
        .find(|address| address.role == role)
        .map_or(0, |address| address.port)
}

/// The largest cast in which everybody gets a process, unless `--workers` says otherwise.
const SEPARATE_CAST_MAX: usize = 32;

/// The flag of the process that acts for the characters of a catalogue.
const NEWCOMERS: &str = "--newcomers";

/// Runs all roles until stopped.
pub(crate) async fn run(
    config: &Config,
    flags: &SettingsArgs,
    args: UpArgs,
) -> anyhow::Result<ExitStatus> {
    let kind = ProcessKind {
        worlds: &args.worlds,
        has_separate_roles: true,
        no_migrate: args.no_migrate,
        ..ProcessKind::default()
    };
    let parts = wiring::assemble(config, kind).await?;
    let settings = &parts.settings;
    let seed = parts.first_seed();
    let worlds = parts.worlds();

    let program = std::env::current_exe().context("can't find the path of this program")?;
    let mut env = environment(settings, flags, &worlds, seed);
    // The roles read a connected model from the data directory, with its key; its name in the variable would hide both.
    env.extend(config.llm_setting().map(|llm| ("PARLOR_LLM", llm)));

    // Choose the addresses, and plan a process for each role.
    let (listen, _reserved) = reserve(settings.listen)?;
    let mut addresses = RoleAddresses::of(settings, &worlds, listen)?;
    env.append(&mut addresses.env);
    let mut spawner = RoleSpawner {
        program,
        env,
        restarts_roles: !args.no_restart,
        planned: Vec::new(),
        requested: settings.listen,
        gateway: listen,
        next_index: 0,
        taken_ports: addresses
            .local_roles
            .iter()
            .map(|(_, at)| at.port())
            .collect(),
    };
    let roles = spawner.plan_all(&args, &worlds, &addresses, parts.clock.now());

    let lifecycle = Lifecycle::new()?;
    print_banner(&parts, &args, roles.len(), listen).await?;
    start_printing(&lifecycle, &parts, &args).await?;

    // The supervisor starts the processes. When a world changes, the spawner tells it which to start or retire.
    let (change_sender, change_receiver) = mpsc::channel(1);
    supervisor::supervise_roles(
        &lifecycle,
        roles,
        change_receiver,
        &parts.store,
        parts.clock.clone(),
    );
    lifecycle.helper(parts.registry.clone().run(lifecycle.shutdown.clone()));
    let runner = parts.runner.clone();
    lifecycle.helper(async move { spawner.follow_worlds(&runner, &args, change_sender).await });

    lifecycle.until_stopped().await;
    parts.bus.close().await;
    parts.store.close().await;
    Ok(ExitStatus::Success)
}

/// Starts the tasks that print while the roles run: the notices of spent calls, and the transcript unless `--quiet`.
async fn start_printing(
    lifecycle: &Lifecycle,
    parts: &wiring::ServerParts,
    args: &UpArgs,
) -> anyhow::Result<()> {
    lifecycle.helper(spent_calls::announce(parts, lifecycle.shutdown.clone()));
    if !args.quiet {
        let transcript_start = parts.store.latest_change().await?;
        lifecycle.helper(transcript(
            parts.store.clone(),
            parts.started.to_vec(),
            transcript_start,
            lifecycle.shutdown.clone(),
        ));
    }
    Ok(())
}

/// Prints where the server listens, what it runs on, and what to do next.
async fn print_banner(
    parts: &ServerParts,
    args: &UpArgs,
    role_count: usize,
    listen: SocketAddr,
) -> anyhow::Result<()> {
    let mut banner = Banner::new(&format!("{role_count} roles, each a process of its own"));
    banner.add_address(listen, &parts.settings);
    let starts = Starts::of(!args.no_start, args.keep_going);
    banner.add_model(parts, starts).await;
    banner.add_operation(parts).await;

    banner.add(
        "next",
        parts.worlds().first().map(|world| starts.in_words(world)),
    );
    banner.add("try", ["kill one by hand and watch the others go on"]);
    banner.print()
}

/// The effective settings as environment variables, so that addresses with passwords stay out of the process list.
fn environment(
    settings: &Settings,
    flags: &SettingsArgs,
    worlds: &[Arc<World>],
    seed: u64,
) -> Vec<(&'static str, String)> {
    let limits = &settings.limits;
    let tuning = &settings.tuning;
    let mut env = Vec::new();
    let mut set = |variable, value: &dyn Display| env.push((variable, value.to_string()));

    set("PARLOR_BUS", &settings.bus);
    set(
        "PARLOR_BUS_PREFIX",
        &String::from(settings.bus_prefix.clone()),
    );
    set("PARLOR_STORE", &settings.store);
    set("PARLOR_CACHE", &settings.cache);
    set("PARLOR_LLM_ATTEMPTS_MAX", &settings.llm_attempts_max);
    set("PARLOR_LLM_ENDPOINTS", &settings.llm_endpoints.join(","));
    set("PARLOR_DATA_DIR", &settings.data_dir.display());
    set("PARLOR_LOG", &settings.log);
    set("PARLOR_LOG_FORMAT", &variant_name(&settings.log_format));
    set("PARLOR_ALLOWED_HOSTS", &settings.allowed_hosts.join(","));
    set(
        "PARLOR_ALLOWED_ORIGINS",
        &settings.allowed_origins.join(","),
    );
    set(
        "PARLOR_TRUSTED_PROXIES",
        &settings.trusted_proxies.join(","),
    );
    set("PARLOR_ROOMS_BY_MIND", &settings.rooms_by_mind);
    set("PARLOR_WEB", &settings.web);
    set("PARLOR_OPS", &variant_name(&settings.ops));
    set("PARLOR_LIMITS__MESSAGE_BYTES", &limits.message_bytes);
    set("PARLOR_LIMITS__BODY_BYTES", &limits.body_bytes);
    set("PARLOR_LIMITS__LINES_PER_MINUTE", &limits.lines_per_minute);
    set(
        "PARLOR_LIMITS__CONNECTIONS_PER_PERSON",
        &limits.connections_per_person,
    );
    set("PARLOR_TUNING__PREFETCH", &tuning.prefetch);
    set("PARLOR_TUNING__BATCH", &tuning.batch);
    set("PARLOR_TUNING__LANES", &tuning.lanes);
    set("PARLOR_TUNING__CHAIN", &settings.chain());
    set(
        "PARLOR_TUNING__STORE_CONNECTIONS",
        &tuning.store_connections,
    );

    if let Some(pace) = settings.pace {
        set("PARLOR_PACE", &pace);
    }
    // Every process must roll the same dice; a world's own seed is in its file.
    if settings.seed.is_some() || worlds.iter().any(|w| w.seed.is_none()) {
        set("PARLOR_SEED", &seed);
    }
    if let Some(file) = &flags.config {
        set("PARLOR_CONFIG", &file.display());
    }
    env
}

/// The name of an enum's variant, in lower case.
fn variant_name(variant: &dyn Debug) -> String {
    format!("{variant:?}").to_lowercase()
}

/// The addresses of the roles that receive forwarded requests, which all processes need to know.
#[derive(Default)]
struct RoleAddresses {
    /// The roles that are to be started here.
    local_roles: Vec<(&'static str, SocketAddr)>,
    env: Vec<(&'static str, String)>,
    /// Sockets that keep their ports reserved.
    reserved: Vec<Option<TcpSocket>>,
    /// A role leaves its default port to a place whose world file names it.
    ports_of_places: Vec<u16>,
}

impl RoleAddresses {
    /// Chooses the addresses of the roles to which the gateway forwards requests for these worlds.
    fn of(settings: &Settings, worlds: &[Arc<World>], gateway: SocketAddr) -> anyhow::Result<Self> {
        let places = worlds.iter().flat_map(|world| &world.places);
        let mut addresses = Self {
            ports_of_places: places.filter_map(|place| place.port).collect(),
            ..Self::default()
        };

        addresses.add(AUTH, settings.auth_addr.as_ref(), gateway)?;
        if worlds.iter().any(|world| world.has_chat()) {
            addresses.add(CHARACTERS, settings.characters_addr.as_ref(), gateway)?;
            addresses.add(CHAT, settings.chat_addr.as_ref(), gateway)?;
        }
        Ok(addresses)
    }

    /// Adds a role to start alongside the gateway, unless the settings give its address.
    fn add(
        &mut self,
        RoleAddress {
            port,
            role,
            variable,
        }: RoleAddress,
        configured: Option<&String>,
        gateway: SocketAddr,
    ) -> anyhow::Result<()> {
        if let Some(address) = configured {
            self.env.push((variable, address.clone()));
            return Ok(());
        }
        // Use the role's default port if the gateway uses its own default, and otherwise any port.
        let is_usual = gateway.port() == GATEWAY_PORT && !self.ports_of_places.contains(&port);
        let port = if is_usual { port } else { 0 };
        let (address, reserved) = reserve(SocketAddr::new(gateway.ip(), port))?;
        self.local_roles.push((role, address));
        self.reserved.push(reserved);
        self.env.push((variable, reached_at(address).to_string()));
        Ok(())
    }
}

/// Turns role plans into processes.
struct RoleSpawner {
    program: PathBuf,
    env: Vec<(&'static str, String)>,
    restarts_roles: bool,
    /// The processes that serve a single world, each with its id.
    planned: Vec<(RolePlan, Uuid)>,
    /// The gateway's requested address, whose port may be 0.
    requested: SocketAddr,
    /// The gateway's actual address.
    gateway: SocketAddr,
    /// The index of the next process whose port follows the gateway's.
    next_index: u16,
    /// The ports of the roles that others connect to.
    taken_ports: Vec<u16>,
}

impl RoleSpawner {
    /// Chooses the role's address and builds its command line. It doesn't start the process.
    fn plan_process(
        &mut self,
        plan: RolePlan,
        worlds: &[Arc<World>],
        now: DateTime<Utc>,
    ) -> RoleProcess {
        let listen = match plan.listen {
            Some(listen) => listen,
            None => self.choose_address(&plan),
        };

        let id = random_id();
        let mut args = vec!["run".to_owned()];
        args.extend(plan.args.iter().cloned());
        args.extend([
            "--until-stdin-closes".to_owned(),
            format!("--place={id}"),
            format!("--listen={listen}"),
        ]);
        let process = RoleProcess {
            id,
            program: self.program.clone(),
            env: self.env.clone(),
            is_restarted: self.restarts_roles,
            report: presence::report(plan.role, &plan.scope(worlds), now),
            args,
            name: plan.name.clone(),
        };

        // Only the roles of a single world can become unneeded, so only they are kept for `replan`.
        if plan.world.is_some() {
            self.planned.push((plan, id));
        }
        process
    }

    /// Plans the processes to start with: those that the worlds need, and those whose `addresses` are fixed already.
    fn plan_all(
        &mut self,
        args: &UpArgs,
        worlds: &[Arc<World>],
        addresses: &RoleAddresses,
        now: DateTime<Utc>,
    ) -> Vec<RoleProcess> {
        let mut plans = RolePlan::all(args, worlds);
        plans.extend(addresses.local_roles.iter().map(|(role, listen)| RolePlan {
            listen: Some(*listen),
            ..RolePlan::for_all_worlds(role, args)
        }));
        plans
            .into_iter()
            .map(|plan| self.plan_process(plan, worlds, now))
            .collect()
    }

    /// Chooses where a role listens: at its place's own port if that is free, and otherwise at the next port in the
    /// sequence that begins with the gateway's.
    fn choose_address(&mut self, plan: &RolePlan) -> SocketAddr {
        // Binding only finds out whether the place's port is free. The listener is dropped at once.
        let place_listener = plan
            .place
            .as_ref()
            .filter(|_| self.requested.port() != 0)
            .and_then(|place| wiring::bind_place(place, self.requested.ip()));
        if let Some(place_address) = place_listener.and_then(|listener| listener.local_addr().ok())
            && !self.taken_ports.contains(&place_address.port())
        {
            self.taken_ports.push(place_address.port());
            return place_address;
        }

        let mut index = self.next_index;
        let mut candidate = nth_address(self.requested, self.gateway, index);
        while candidate.port() != 0 && self.taken_ports.contains(&candidate.port()) {
            index = index.saturating_add(1);
            candidate = nth_address(self.requested, self.gateway, index);
        }
        self.next_index = index.saturating_add(1);
        candidate
    }

    /// Starts and retires processes as characters and places join or leave the worlds. Ends when the receiver is gone.
    async fn follow_worlds(
        mut self,
        runner: &StepRunner,
        args: &UpArgs,
        supervisor: mpsc::Sender<RoleChange>,
    ) {
        let mut changes = runner.worlds().changes();
        loop {
            let worlds = changes.borrow_and_update().clone();
            for change in self.replan(args, &worlds, runner.clock().now()) {
                if supervisor.send(change).await.is_err() {
                    return;
                }
            }

            tokio::select! {
                () = supervisor.closed() => return,
                changed = changes.changed() => if changed.is_err() { return },
            }
        }
    }

    /// The changes that turn the current processes into those that `worlds` need.
    fn replan(
        &mut self,
        args: &UpArgs,
        worlds: &[Arc<World>],
        now: DateTime<Utc>,
    ) -> Vec<RoleChange> {
        // Every process counts as unneeded until a plan for the current worlds matches it.
        let mut unneeded = std::mem::take(&mut self.planned);
        let mut starts = Vec::new();
        for plan in RolePlan::all(args, worlds)
            .into_iter()
            .filter(|plan| plan.world.is_some())
        {
            let is_same =
                |(other, _): &(RolePlan, Uuid)| other.name == plan.name && other.args == plan.args;
            match unneeded.iter().position(is_same) {
                Some(index) => self.planned.push(unneeded.swap_remove(index)),
                None => starts.push(RoleChange::Start(Box::new(
                    self.plan_process(plan, worlds, now),
                ))),
            }
        }

        // The process for newcomers stays, to empty the inboxes of those who have left.
        self.planned.extend(
            unneeded.extract_if(.., |(plan, _)| plan.args.iter().any(|arg| arg == NEWCOMERS)),
        );
        unneeded
            .into_iter()
            .map(|(_, id)| RoleChange::Retire(id))
            .chain(starts)
            .collect()
    }
}

/// The plan for one role.
#[derive(Clone, Default)]
struct RolePlan {
    /// The name shown to people.
    name: String,
    role: &'static str,
    /// The characters that it acts for. Empty if it acts for none, or for the whole cast.
    characters: Vec<String>,
    /// The index of the world that it serves, or `None` for all.
    world: Option<usize>,
    args: Vec<String>,
    /// Where the role listens, if others are told its address.
    listen: Option<SocketAddr>,
    /// The place that it serves, which may have a port of its own.
    place: Option<Arc<Place>>,
}

impl RolePlan {
    /// Plans the roles of these worlds. The gateway comes first, so that it gets the configured
    /// port.
    fn all(args: &UpArgs, worlds: &[Arc<World>]) -> Vec<Self> {
        let mut plans = vec![
            Self::for_all_worlds("gateway", args),
            Self::for_all_worlds("relay", args),
        ];
        if !args.no_start {
            let mut jobs = Self::for_all_worlds("jobs", args);
            let starts = if args.keep_going {
                "--keep-going"
            } else {
                "--start-once"
            };
            jobs.args.push(starts.to_owned());
            plans.push(jobs);
        }
        if worlds.iter().any(|world| world.has_chat()) {
            plans.extend(["mind", "dispatcher"].map(|role| Self::for_all_worlds(role, args)));
        }

        for (world_index, (world, file)) in worlds.iter().zip(&args.worlds).enumerate() {
            if !world.has_chat() {
                plans.extend(Self::for_inhabitants(args, world, world_index, file));
            }
        }
        plans
    }

    /// Plans the roles of one world's bots, places and characters. The world is the one at `world_index` on the command
    /// line, where it is called `file`.
    fn for_inhabitants(args: &UpArgs, world: &World, world_index: usize, file: &str) -> Vec<Self> {
        let mut plans = Vec::new();
        if world.has_bots() {
            plans.push(Self::for_world("directory", world_index, file, &[]));
            let default_count = world.mechanics["bots"]["count"].as_u64().unwrap_or(20);
            let count = args.bots.map_or(default_count, u64::from);
            plans.extend(Self::bots(
                world_index,
                file,
                count,
                args.workers.unwrap_or(1),
            ));
        }
        plans.extend(world.places.iter().map(|place| Self {
            place: Some(place.clone()),
            ..Self::for_member("place", world_index, file, &place.slug)
        }));

        // The characters share a number of workers, or else each has a process of its own.
        if let Some(workers) = workers_of(args, world) {
            plans.extend((1..=workers).map(|i| Self {
                name: format!("{}-{i}", world.name),
                ..Self::for_world("character", world_index, file, &[])
            }));
            return plans;
        }
        let cast = characters_with_inboxes(world);
        plans.extend(
            cast.map(|character| Self::for_member("character", world_index, file, &character.slug)),
        );

        // Where places have the inboxes, newcomers need no process.
        let has_newcomers = world
            .cast
            .iter()
            .any(|character| character.origin == Origin::Catalogue);
        if has_newcomers && world.routing.inbox != InboxKind::Place {
            plans.push(Self::newcomers(world, world_index, file));
        }
        plans
    }

    /// Processes that share `count` bots; none is started without a bot.
    fn bots(
        world_index: usize,
        file: &str,
        count: u64,
        processes: u32,
    ) -> impl Iterator<Item = Self> {
        let processes = u64::from(processes);
        // The shares differ by at most one, and add up to `count`.
        (0..processes)
            .map(move |i| (count + i) / processes)
            .filter(|share| *share > 0)
            .map(move |share| {
                Self::for_world("bot", world_index, file, &["--count", &share.to_string()])
            })
    }

    /// One process for all newcomers of a world, because there may be thousands, and they come and
    /// go.
    fn newcomers(world: &World, world_index: usize, file: &str) -> Self {
        Self {
            name: format!("{}-catalogue", world.name),
            ..Self::for_world("character", world_index, file, &[NEWCOMERS])
        }
    }

    /// A role for one character or place.
    fn for_member(role: &'static str, world_index: usize, file: &str, slug: &Slug) -> Self {
        Self {
            name: slug.to_string(),
            characters: vec![slug.to_string()],
            ..Self::for_world(role, world_index, file, &["--name", slug.as_str()])
        }
    }

    /// A role for the world at `world_index`.
    fn for_world(role: &'static str, world_index: usize, file: &str, flags: &[&str]) -> Self {
        let args = [&[role, "--world", file], flags].concat();
        Self {
            name: role.to_owned(),
            role,
            world: Some(world_index),
            args: args.into_iter().map(str::to_owned).collect(),
            ..Self::default()
        }
    }

    /// A role for all worlds.
    fn for_all_worlds(role: &'static str, args: &UpArgs) -> Self {
        let worlds = args
            .worlds
            .iter()
            .flat_map(|world| ["--world".to_owned(), world.clone()]);
        Self {
            name: role.to_owned(),
            role,
            args: std::iter::once(role.to_owned()).chain(worlds).collect(),
            ..Self::default()
        }
    }

    /// The worlds and the characters that the role reports as its own.
    fn scope<'a>(&'a self, worlds: &'a [Arc<World>]) -> RoleScope<'a> {
        RoleScope {
            worlds: self.world.map_or(worlds, |n| &worlds[n..=n]),
            names: &self.characters,
        }
    }
}

/// The characters of a world's file who have inboxes.
fn characters_with_inboxes(world: &World) -> impl Iterator<Item = &Arc<Character>> {
    let has_inbox = world.routing.inbox != InboxKind::Place;
    world
        .cast
        .iter()
        .filter(move |character| has_inbox && character.origin == Origin::World)
}

/// How many processes act for the whole cast of a world; `None` where each character has its own.
fn workers_of(args: &UpArgs, world: &World) -> Option<u32> {
    if world.has_chat() {
        return None;
    }
    let processors = std::thread::available_parallelism().map_or(1, usize::from);
    match characters_with_inboxes(world).count() {
        0 => None,
        1..=SEPARATE_CAST_MAX => args.workers,
        _ => args.workers.or(u32::try_from(processors.min(8)).ok()),
    }
}

/// Where the `n`-th role listens: the first at the gateway's port, and the others at the following ports, or at any
/// port if the gateway's was 0.
fn nth_address(requested: SocketAddr, gateway: SocketAddr, n: u16) -> SocketAddr {
    let port = match (n, requested.port()) {
        (0, _) => gateway.port(),
        (_, 0) => 0,
        (n, port) => port.saturating_add(n),
    };
    SocketAddr::new(requested.ip(), port)
}

/// Picks a port if none was given, because a restarted gateway must come back at the same port. While the socket is
/// held, nobody else is assigned the port. It is only held on Linux, where that doesn't stop our own process from
/// listening there.
fn reserve(address: SocketAddr) -> anyhow::Result<(SocketAddr, Option<TcpSocket>)> {
    if address.port() != 0 {
        return Ok((address, None));
    }

    let (chosen, socket) =
        bind_socket(address).with_context(|| format!("no free port at {}", address.ip()))?;
    Ok((chosen, cfg!(target_os = "linux").then_some(socket)))
}

/// Binds a socket without listening on it, and also returns the address that it got.
fn bind_socket(address: SocketAddr) -> std::io::Result<(SocketAddr, TcpSocket)> {
    let socket = match address {
        SocketAddr::V4(_) => TcpSocket::new_v4(),
        SocketAddr::V6(_) => TcpSocket::new_v6(),
    }?;
    socket.set_reuseaddr(true)?;
    socket.bind(address)?;
    Ok((socket.local_addr()?, socket))
}
