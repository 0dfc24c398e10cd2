//! `parlor doctor`: checks everything that a server needs, and prints a line for each check, with a
//! remedy if it fails.

mod disk;
mod models;
mod people;
mod roles;
mod storage;
mod webhooks;
mod world_files;

use super::store_reader::{self, StoreAccess};
use crate::running_worlds::{DEFAULT_WORLD, RunningWorlds};
use parlor_console::ExitStatus;
use parlor_console::http::client_for;
use parlor_console::output::say;
use parlor_console::render::{Terminal, minute};
use parlor_model::process::cached::DataCache;
use parlor_model::text::server_url::redact;
use parlor_model::{Clock, SystemClock};
use parlor_ports::PortResult;
use parlor_ports::bus::{Bus, InboxStatus, Ownership};
use parlor_ports::recall::Recall;
use parlor_ports::server::ServerReport;
use parlor_ports::store::{OutboxStore, Store, StoreIdentity};
use parlor_server::config::{Config, Settings};
use parlor_server::flags::ServerArgs;
use parlor_server::process::{resolve, store_note};
use parlor_world::{InboxKind, World};
use serde::Serialize;
use std::sync::Arc;
use std::time::Duration;

/// The check of a backing server's version and configuration. Parlor still runs if it fails.
const SERVER: &str = "server";
/// If the outbox has this many rows, the relay is probably not sending them.
const OUTBOX_MANY: u64 = 10_000;
/// If the full-text index is this far behind, no indexer is running.
const WORDS_BEHIND_SECONDS: i64 = 600;
/// The maximum number of dead letters that are counted per world.
const DEAD_LETTERS_MAX: usize = 100;
/// How long the gateway may take to answer.
const ANSWER_WITHIN: Duration = Duration::from_secs(3);

#[derive(Debug, clap::Args)]
pub(crate) struct DoctorArgs {
    /// World files, or names of bundled worlds [default: the worlds that run]
    #[arg(long = "world", value_name = "WORLD")]
    worlds: Vec<String>,
    #[command(flatten)]
    pub(crate) server: ServerArgs,
    /// Address of the role chat-ws, if it runs as a separate process
    #[arg(long, value_name = "URL")]
    chat_url: Option<String>,
    /// An access token: check that it is valid and that chat-ws accepts it
    #[arg(
        long,
        value_name = "TOKEN",
        env = "PARLOR_TOKEN",
        hide_env_values = true
    )]
    token: Option<String>,
    /// Print as JSON
    #[arg(long)]
    json: bool,
}

#[derive(Debug, Serialize)]
struct Finding {
    check: &'static str,
    ok: bool,
    detail: String,
    /// How to fix the problem; empty if the check passed.
    remedy: String,
}

impl Finding {
    fn good(check: &'static str, detail: impl ToString) -> Self {
        Self {
            check,
            ok: true,
            detail: detail.to_string(),
            remedy: String::new(),
        }
    }

    /// A check that got no answer. `question` completes "couldn't find out".
    fn undecided(check: &'static str, question: &str, reason: impl std::fmt::Display) -> Self {
        Self::bad(
            check,
            format!("couldn't find out {question}: {reason}"),
            "check the store and the bus, and run this again",
        )
    }

    fn bad(check: &'static str, detail: impl ToString, remedy: impl Into<String>) -> Self {
        Self {
            check,
            ok: false,
            detail: detail.to_string(),
            remedy: remedy.into(),
        }
    }
}

/// Runs and reports the checks, with the gateway at `url`. The exit status shows problems if any check fails.
pub(crate) async fn run(
    config: &Config,
    args: &DoctorArgs,
    url: &str,
) -> anyhow::Result<ExitStatus> {
    let named_worlds = parlor_world_files::load_all(&args.worlds)?;
    let mut findings = cache_findings(config).await;
    if let Err(error) = store_note::check(config) {
        findings.push(Finding::bad(
            "store",
            error,
            "run this with the server's settings",
        ));
        return report(&findings, args.json);
    }
    findings.extend(disk::finding(&config.settings));
    findings.extend(disk::integrity(&config.settings));

    let gateway = gateway_finding(url).await;
    // Before a server's first start, only the models can be checked.
    if !gateway.ok && args.server.url.is_none() && disk::is_new(&config.settings) {
        findings.extend(models::findings(config, &or_default_world(named_worlds)?, None).await);
        findings.push(Finding::good(
            "store",
            "no server has run with these settings yet: `parlor up` makes what it needs",
        ));
        return report(&findings, args.json);
    }

    // If the server uses another store than these settings name, the remaining checks would mislead.
    if gateway.ok
        && let Some(finding) = disk::foreign_store(&config.settings, url)
    {
        findings.extend([finding, gateway]);
        return report(&findings, args.json);
    }

    let clock: Arc<dyn Clock> = Arc::new(SystemClock);
    let store = match store_reader::check(config, StoreAccess::Read) {
        Ok(()) => resolve::store(&config.settings, clock.clone()).await,
        Err(error) => Err(error),
    };
    let worlds = if named_worlds.is_empty() {
        worlds_to_examine(store.as_deref().ok(), url, &mut findings).await?
    } else {
        named_worlds
    };
    let worlds = config.settings.bus_prefix.on(worlds);

    let usable_store = match store {
        Ok(store) => {
            let roles =
                examine_store_and_bus(config, &store, &clock, &worlds, url, &mut findings).await;
            roles.map(|roles| (store, roles))
        }
        Err(error) => {
            let remedy = "start the database, or check --store (the user, the password, the database's name)";
            findings.push(Finding::bad("store", format!("{error:#}"), remedy));
            findings.extend(broker_finding_without_store(config).await);
            None
        }
    };

    let roles = usable_store.as_ref().map(|(_, roles)| roles);
    findings.extend(models::findings(config, &worlds, roles).await);

    // A server that avoids disk writes keeps its roles' heartbeats in memory.
    let may_hide_roles = gateway.ok && config.settings.store.starts_with("sqlite");
    findings.push(gateway);
    let usable_store = usable_store
        .as_ref()
        .map(|(store, roles)| (&**store, roles));
    if let Some((store, roles)) = usable_store
        && store.is_shared()
        && (roles.up().next().is_some() || !may_hide_roles)
    {
        findings.extend(role_findings(roles, &worlds, &config.settings));
    }

    findings.extend(people::findings(config, usable_store, &worlds, args, url, clock.now()).await);
    report(&findings, args.json)
}

/// Adds the findings about the store and the bus, and about the store's contents if it can be read. Returns the running
/// roles that it lists, or `None` if it can't be read.
async fn examine_store_and_bus(
    config: &Config,
    store: &Arc<dyn Store>,
    clock: &Arc<dyn Clock>,
    worlds: &[Arc<World>],
    url: &str,
    findings: &mut Vec<Finding>,
) -> Option<roles::RunningRoles> {
    let store_checks = store_findings(&**store, worlds).await;
    // A failure of one of these three checks doesn't keep the store from being read.
    let is_store_usable = store_checks
        .iter()
        .all(|finding| finding.ok || ["outbox", "words", SERVER].contains(&finding.check));
    findings.extend(store_checks);
    findings.extend(bus_findings(config, store, clock.clone(), worlds).await);
    if !is_store_usable {
        return None;
    }

    let store = &**store;
    let data_dir = &config.settings.data_dir;
    findings.extend(storage::findings(store, clock.now()).await);
    findings.extend(world_files::findings(store, data_dir, worlds, url, clock.now()).await);
    findings.extend(webhooks::findings(store, clock.now()).await);
    findings.extend(people::issuer(config, store).await);
    match roles::RunningRoles::read(store, clock.now()).await {
        Ok(roles) => Some(roles),
        Err(finding) => {
            findings.push(finding);
            None
        }
    }
}

/// For each world, whether the roles that it needs are running, and with a broker whether they agree on its routing.
fn role_findings(
    running_roles: &roles::RunningRoles,
    worlds: &[Arc<World>],
    settings: &Settings,
) -> Vec<Finding> {
    let mut findings = Vec::new();
    for world in worlds {
        if settings.has_broker() {
            findings.extend(roles::routing(running_roles, world));
        }
        findings.push(roles::finding(running_roles, world, settings));
    }
    findings
}

/// The worlds to examine when none is named: those that run, or else those in the store, or else the default one.
/// Adds a finding that says which they are.
async fn worlds_to_examine(
    store: Option<&dyn Store>,
    url: &str,
    findings: &mut Vec<Finding>,
) -> anyhow::Result<Vec<Arc<World>>> {
    let mut source = "running";
    let mut worlds = RunningWorlds::find(store, Some(url), SystemClock.now()).await;
    if worlds.is_empty()
        && let Some(store) = store
    {
        source = "none runs; in the store";
        worlds = RunningWorlds::stored(store).await;
    }
    if worlds.is_empty() {
        let fallback_note = format!("so {DEFAULT_WORLD} is examined; --world names another");
        findings.push(match store {
            Some(_) => Finding::good("worlds", format!("none runs, {fallback_note}")),
            None => Finding::undecided(
                "worlds",
                "which run",
                format!("the store can't be opened, {fallback_note}"),
            ),
        });
        return or_default_world(Vec::new());
    }

    if !worlds.loaded.is_empty() {
        let names: Vec<_> = worlds
            .loaded
            .iter()
            .map(|world| world.name.as_str())
            .collect();
        findings.push(Finding::good(
            "worlds",
            format!("{source}: {}", names.join(", ")),
        ));
    }
    for name in &worlds.unreadable {
        let detail =
            format!("{source}: {name}, which is not examined without its file: add --world FILE");
        findings.push(Finding::good("worlds", detail));
    }
    Ok(worlds.loaded)
}

fn or_default_world(worlds: Vec<Arc<World>>) -> anyhow::Result<Vec<Arc<World>>> {
    if worlds.is_empty() {
        return Ok(vec![parlor_world_files::load(DEFAULT_WORLD)?]);
    }
    Ok(worlds)
}

async fn cache_findings(config: &Config) -> Vec<Finding> {
    let cache = match resolve::cache(&config.settings, &DataCache::default()) {
        Ok(cache) => cache,
        Err(error) => return vec![Finding::bad("cache", format!("{error:#}"), "see --cache")],
    };
    if !cache.capabilities().is_shared {
        return vec![Finding::good("cache", "memory, in each process")];
    }
    if let Err(error) = cache.ping().await {
        let remedy = "start it, or check --cache; meanwhile servers run, but slower";
        return vec![Finding::bad("cache", error, remedy)];
    }
    let report = cache.server_report().await;
    reachable_findings("cache", cache.capabilities().name, report)
}

/// The findings for a server that answers: its version and any warnings.
fn reachable_findings(
    check: &'static str,
    name: &str,
    report: PortResult<ServerReport>,
) -> Vec<Finding> {
    let report = match report {
        Ok(report) => report,
        Err(error) => {
            let detail = format!(
                "{name} answers, but its version and settings couldn't be checked: {error}"
            );
            return vec![Finding::good(check, detail)];
        }
    };
    let detail = if report.version.is_empty() {
        format!("{name} answers")
    } else {
        format!("{name} answers: {}", report.version)
    };
    let mut findings = vec![Finding::good(check, detail)];
    for warning in report.warnings {
        findings.push(Finding::bad(SERVER, warning.problem, warning.remedy));
    }
    findings
}

/// Checks that the store answers and is migrated, and then its outbox and its index of words.
async fn store_findings(store: &dyn Store, worlds: &[Arc<World>]) -> Vec<Finding> {
    if let Err(error) = store.ping().await {
        let remedy = if error.is_disk_full() {
            "make room, and run this again"
        } else {
            "start the database, or check --store"
        };
        return vec![Finding::bad("store", error, remedy)];
    }
    let mut findings = reachable_findings("store", store.name(), store.server_report().await);
    findings.push(match store.pending_migrations().await {
        Ok(pending) if pending.is_empty() => Finding::good("migrations", "all applied"),
        Ok(pending) => Finding::bad(
            "migrations",
            format!("pending: {}", pending.join(", ")),
            "start a server without --no-migrate: it applies them",
        ),
        Err(error) => Finding::bad(
            "migrations",
            error,
            "no server can start on this store until that is resolved",
        ),
    });
    // These checks read tables, so they need the last check, that of the migrations, to have passed.
    if findings.last().is_some_and(|f| f.ok) {
        findings.push(outbox_finding(store, worlds).await);
        findings.push(word_index_finding(store).await);
    }
    findings
}

async fn outbox_finding(store: &dyn Store, worlds: &[Arc<World>]) -> Finding {
    let names: Vec<_> = worlds.iter().map(|w| w.name.clone()).collect();
    match OutboxStore::outbox_depth(store, &names).await {
        Ok(depth) if depth < OUTBOX_MANY => {
            Finding::good("outbox", format!("{depth} on their way"))
        }
        Ok(depth) => Finding::bad(
            "outbox",
            format!("{depth} on their way"),
            "check that a relay is running (`parlor run relay`) and that no world is paused",
        ),
        Err(error) => Finding::bad("outbox", error, "check the store"),
    }
}

/// Checks how far the full-text index lags behind the stored lines.
async fn word_index_finding(store: &dyn Store) -> Finding {
    let lag_seconds = match Recall::unindexed_since(store).await {
        Ok(since) => since.map_or(0, |since| (SystemClock.now() - since).num_seconds()),
        Err(error) => return Finding::bad("words", error, "check the store"),
    };
    if lag_seconds <= WORDS_BEHIND_SECONDS {
        let detail =
            format!("what was said up to {lag_seconds} s ago can be searched and recalled");
        return Finding::good("words", detail);
    }
    Finding::bad(
        "words",
        format!("what was said in the last {lag_seconds} s can't be searched or recalled yet"),
        "check that a server or a relay is running (`parlor run relay`); under load it catches up later",
    )
}

/// Checks the broker, if there is one, when the store can't be opened.
async fn broker_finding_without_store(config: &Config) -> Option<Finding> {
    if !config.settings.has_broker() {
        return None;
    }
    Some(
        match resolve::broker(&config.settings.bus, Arc::new(SystemClock)).await {
            Ok(bus) => {
                bus.close().await;
                Finding::good(
                    "bus",
                    format!(
                        "{} answers; its inboxes are not examined without the store",
                        bus.capabilities().name
                    ),
                )
            }
            Err(error) => Finding::bad(
                "bus",
                format!("{error:#}"),
                "start the broker, or check --bus",
            ),
        },
    )
}

/// Checks that the bus answers, and for each world its owner, its inboxes and its dead letters.
async fn bus_findings(
    config: &Config,
    store: &Arc<dyn Store>,
    clock: Arc<dyn Clock>,
    worlds: &[Arc<World>],
) -> Vec<Finding> {
    let bus = match resolve::bus(&config.settings, store, clock).await {
        Ok(bus) => bus,
        Err(error) => {
            let remedy = "start the broker, or check --bus (host, user, password, virtual host)";
            return vec![Finding::bad("bus", format!("{error:#}"), remedy)];
        }
    };

    if !bus.capabilities().is_shared {
        return embedded_bus_findings(&*bus, &**store, worlds).await;
    }

    let mut findings = match bus.ping().await {
        Ok(()) => reachable_findings("bus", bus.capabilities().name, bus.server_report().await),
        Err(error) => {
            let remedy = "start the broker, or check --bus";
            let question = "who owns the worlds, and what waits in their inboxes";
            return vec![
                Finding::bad("bus", error, remedy),
                Finding::undecided("owner", question, "the bus doesn't answer"),
            ];
        }
    };

    let identity = store.identity().await;
    for world in worlds {
        match &identity {
            Ok(identity) => findings.extend(owner_finding(&*bus, identity, world).await),
            Err(error) => findings.push(Finding::undecided(
                "owner",
                &format!("who owns {}", world.name),
                error,
            )),
        }
        findings.extend(inbox_findings(&*bus, world).await);
        findings.push(dead_letter_finding(&*bus, world).await);
    }

    bus.close().await;
    findings
}

/// The findings about the built-in bus. It keeps its dead letters in the store, and only those can be checked from
/// here.
async fn embedded_bus_findings(
    bus: &dyn Bus,
    store: &dyn Store,
    worlds: &[Arc<World>],
) -> Vec<Finding> {
    let detail = "embedded: it lives in the server's process, see gateway";
    let mut findings = vec![Finding::good("bus", detail)];
    let is_store_migrated = store
        .pending_migrations()
        .await
        .is_ok_and(|pending| pending.is_empty());
    if !is_store_migrated {
        findings.push(Finding::undecided(
            "letters",
            "whether there are dead letters",
            "the store can't be used",
        ));
        return findings;
    }

    for world in worlds {
        findings.push(dead_letter_finding(bus, world).await);
    }
    findings
}

/// Checks that the world's queues belong to this store. Returns `None` for an in-memory store,
/// because this process can't see the server's.
async fn owner_finding(bus: &dyn Bus, store: &StoreIdentity, world: &World) -> Option<Finding> {
    if store.is_ephemeral {
        return None;
    }
    let name = &world.name;
    Some(match bus.owner(&world.owner_mark(), store).await {
        Ok(Ownership::Ours) => Finding::good("owner", format!("{name} belongs to this store")),
        Ok(Ownership::Nobodys) => {
            Finding::good("owner", format!("no server has run {name} here yet"))
        }
        Ok(Ownership::Theirs) => Finding::bad(
            "owner",
            format!("what {name} has on the bus belongs to another store"),
            format!(
                "see --store; or set --bus-prefix; or, if the other store is gone for good: parlor migrate \
                 --take-over --world {name}"
            ),
        ),
        Ok(Ownership::Unknown(why)) => Finding::good(
            "owner",
            format!("the bus does not say who owns {name}: {why}"),
        ),
        Err(error) => Finding::undecided("owner", &format!("who owns {name}"), error),
    })
}

/// Checks that a world has no dead letters. At most [`DEAD_LETTERS_MAX`] are counted.
async fn dead_letter_finding(bus: &dyn Bus, world: &World) -> Finding {
    // This tells the bus the name of the world's dead-letter queue, without creating anything.
    let mut topology = world.topology();
    topology.inboxes.clear();

    let name = &world.name;
    let reading = async {
        bus.add_routes(&topology).await?;
        bus.dead_letters(name, DEAD_LETTERS_MAX).await
    };
    let letters = match reading.await {
        Ok(letters) => letters,
        Err(error) => {
            return Finding::undecided(
                "letters",
                &format!("whether {name} has dead letters"),
                error,
            );
        }
    };

    let Some(oldest) = letters.first() else {
        let detail = format!("{name} has no dead letters");
        return Finding::good("letters", detail);
    };
    let more = if letters.len() == DEAD_LETTERS_MAX {
        " or more"
    } else {
        ""
    };
    Finding::bad(
        "letters",
        format!(
            "dead letters of {name}: {}{more}, the oldest from {}",
            letters.len(),
            minute(oldest.at)
        ),
        format!("`parlor dead-letters list --world {name}` says why; then `replay` or `drop` them"),
    )
}

/// Two findings about a world's inboxes: whether all are declared, and whether each has a consumer.
async fn inbox_findings(bus: &dyn Bus, world: &World) -> Vec<Finding> {
    let names: Vec<_> = world
        .topology()
        .inboxes
        .into_iter()
        .map(|binding| binding.inbox)
        .collect();
    let inboxes = match bus.inboxes(&names).await {
        Ok(inboxes) => inboxes,
        Err(error) => return vec![Finding::bad("inboxes", error, "check the bus")],
    };

    let missing = list_inboxes(&inboxes, |inbox| !inbox.exists);
    let idle = list_inboxes(&inboxes, |inbox| inbox.exists && inbox.consumers == 0);
    let waiting: u64 = inboxes.iter().map(|inbox| inbox.ready).sum();

    let inboxes_finding = if missing.is_empty() {
        let detail = format!("{} declared, {waiting} messages wait", inboxes.len());
        Finding::good("inboxes", detail)
    } else {
        let remedy = "start any role once: it declares and binds them";
        Finding::bad("inboxes", format!("missing: {missing}"), remedy)
    };

    let start_commands = consumer_commands(world);
    let consumers_finding = if missing.is_empty() && idle.is_empty() {
        Finding::good("consumers", "every inbox has one")
    } else if idle.is_empty() {
        let remedy = format!("start whoever reads them: `parlor up`, or {start_commands}");
        Finding::bad("consumers", "no inboxes", remedy)
    } else {
        let remedy = format!("start whoever reads them: {start_commands}");
        Finding::bad("consumers", format!("nobody reads {idle}"), remedy)
    };

    vec![inboxes_finding, consumers_finding]
}

fn list_inboxes(inboxes: &[InboxStatus], is_listed: fn(&InboxStatus) -> bool) -> String {
    let names: Vec<_> = inboxes
        .iter()
        .filter(|inbox| is_listed(inbox))
        .map(|inbox| inbox.name.as_str())
        .collect();
    names.join(", ")
}

/// The commands that start the consumers of a world's inboxes.
fn consumer_commands(world: &World) -> String {
    let roles = if world.has_chat() {
        "mind` and `parlor run dispatcher"
    } else if world.routing.inbox == InboxKind::Place {
        "place"
    } else {
        "character"
    };
    roles::how_to_start(format!("`parlor run {roles}` (--world {})", world.name))
}

async fn gateway_finding(url: &str) -> Finding {
    let ready_url = format!("{}/ready", url.trim_end_matches('/'));
    let client = client_for(url).timeout(ANSWER_WITHIN).build();
    match async { client?.get(&ready_url).send().await }.await {
        Ok(response) if response.status().is_success() => {
            Finding::good("gateway", format!("{url} is ready", url = redact(url)))
        }
        Ok(response) => Finding::bad(
            "gateway",
            format!("{url} answers {}", response.status(), url = redact(url)),
            format!(
                "see what it lacks: curl {ready_url}",
                ready_url = redact(&ready_url)
            ),
        ),
        Err(_) => Finding::bad(
            "gateway",
            format!("nobody answers at {url}", url = redact(url)),
            "start it (`parlor up` or `parlor run gateway`), or name its address with --url",
        ),
    }
}

/// Prints the findings. The exit status shows problems if any check failed.
fn report(findings: &[Finding], json: bool) -> anyhow::Result<ExitStatus> {
    let is_ok = findings.iter().all(|finding| finding.ok);
    let status = ExitStatus::success_if(is_ok);
    if json {
        return say(&serde_json::to_string_pretty(findings)?).map(|()| status);
    }

    let terminal = Terminal::stdout();
    for finding in findings {
        let mark = if finding.ok { "ok  " } else { "FAIL" };
        let mark = terminal.bold(mark);
        let check = finding.check;
        say(&format!("{mark} {check:<10} {}", finding.detail))?;
        if !finding.ok {
            say(&format!("      → {}", finding.remedy))?;
        }
    }
    Ok(status)
}
