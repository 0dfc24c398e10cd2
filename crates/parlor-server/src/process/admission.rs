//! Decides whether this process can run a world, and applies the settings that override the world's file. The same
//! rules hold at startup, when a world is opened, and when its file changes.

use crate::config::Settings;
use crate::process::runtime;
use anyhow::bail;
use parlor_accounts::SignUp;
use parlor_dialect::registry;
use parlor_engine::companions::CompanionRules;
use parlor_ports::bus::{Bus, BusCapabilities};
use parlor_ports::store::Store;
use parlor_workers::companions::Producer;
use parlor_world::{Access, InboxKind, TriggerStart, World};
use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

/// What a process knows about itself that decides how it runs a world.
pub(crate) struct WorldAdmission {
    pub(super) settings: Settings,
    bus: BusCapabilities,
    keeps_lines: bool,
    /// The store was made before there were guests.
    keeps_guests_out: bool,
}

/// Why a running world can't be replaced by a new version of its file.
#[derive(Debug, thiserror::Error)]
#[error("{part_name} can't change while the world runs")]
pub(crate) struct FixedWhileRunning {
    /// The JSON pointer of the part of the file.
    pub(crate) pointer: &'static str,
    part_name: &'static str,
}

impl WorldAdmission {
    pub(super) async fn new(
        settings: &Settings,
        store: &dyn Store,
        bus: &dyn Bus,
    ) -> anyhow::Result<Self> {
        Ok(Self {
            settings: settings.clone(),
            bus: bus.capabilities(),
            keeps_lines: store.keeps_lines(),
            keeps_guests_out: store.keeps_guests_out().await?,
        })
    }

    /// Checks that the store and the bus support a world, and returns it with the settings applied.
    pub(crate) fn admit(&self, world: Arc<World>, is_bundled: bool) -> anyhow::Result<World> {
        if !self.keeps_lines {
            check_needs_no_lines(&world)?;
        }
        check_fits_bus(&world, self.bus)?;

        let settings = &self.settings;
        let mut world = Arc::unwrap_or_clone(settings.bus_prefix.on_one(world));

        let may_admit_guests = !(self.keeps_guests_out && is_bundled);
        let guests = settings
            .guests
            .unwrap_or(world.visiting.admits_guests && may_admit_guests);
        world.visiting.admits_guests = settings.sign_up == SignUp::Open && guests;
        if settings.require_sign_in {
            world.access = Access::Session;
        }

        // The lower limit applies, if both are set.
        let limits = [world.memory.tokens_max, settings.memory_tokens_max];
        world.memory.tokens_max = limits.into_iter().flatten().min();
        world.memory.lore_scan_depth = world.memory.lore_scan_depth.or(settings.lore_scan_depth);
        world.seed = settings.seed.or(world.seed);
        world.trigger.when_watched = settings.when_watched.unwrap_or(world.trigger.when_watched);
        Ok(world.indexed())
    }
}

/// Checks that a running world can be replaced by `next`. Messages are on their way under the old names, and the roles
/// that run apart were chosen for the old kind of world.
pub(crate) fn check_replaces(next: &World, running: &World) -> Result<(), FixedWhileRunning> {
    let (pointer, part_name) = if next.name != running.name {
        ("/world/name", "the world's name")
    } else if next.routing != running.routing {
        ("/routing", "[routing]")
    } else if next.has_bots() != running.has_bots() {
        ("/mechanics/bots", "whether there are bots")
    } else {
        return Ok(());
    };
    Err(FixedWhileRunning { pointer, part_name })
}

/// Checks that every role of a world can be started, without touching anything that runs.
pub(crate) fn check_startable(world: &Arc<World>) -> anyhow::Result<()> {
    // The parts are built only to see whether that fails.
    runtime::runtime(world.clone(), 0, Duration::ZERO, None)?;
    if companion_rules(world)?.is_some() {
        producer(world)?;
    }
    Ok(())
}

/// The rules of a world's companions, if it has any.
///
/// # Errors
/// Fails if the world has a schedule, but no companions whom it could start.
pub(super) fn companion_rules(world: &Arc<World>) -> anyhow::Result<Option<CompanionRules>> {
    let rules = CompanionRules::of(world)?;
    if rules.is_none() && world.trigger.start == TriggerStart::Cron {
        bail!(
            "world '{}' starts by [schedule], which lets companions talk: add \
             [mechanics.group], or set [trigger] start to \"http\" or \"always\"",
            world.name
        );
    }
    Ok(rules)
}

/// The producer that decides a world's conversations and puts them into words.
///
/// # Errors
/// Fails if the world has no companions, or a character has no template dialect.
pub fn producer(world: &Arc<World>) -> anyhow::Result<Producer> {
    let phrase_books = registry::phrasing(world)?;
    Ok(Producer::new(Arc::clone(world), &phrase_books)?)
}

/// Checks that `world` takes no inbox of the `others`, which would make them consume each other's messages.
pub(super) fn check_own_inboxes<'a>(
    world: &World,
    others: impl Iterator<Item = &'a Arc<World>>,
) -> anyhow::Result<()> {
    let own_inboxes: HashSet<String> = inbox_names(world).collect();
    for other in others.filter(|other| other.name != world.name) {
        if let Some(inbox) = inbox_names(other).find(|inbox| own_inboxes.contains(inbox)) {
            bail!(
                "'{}' and '{}' both use the queue '{inbox}': put {{world}} into the queue under [routing] of one \
                 of them, or close the other world",
                world.name,
                other.name
            );
        }
    }
    Ok(())
}

fn inbox_names(world: &World) -> impl Iterator<Item = String> {
    world
        .topology()
        .inboxes
        .into_iter()
        .map(|binding| binding.inbox)
}

/// Refuses a world whose routing the bus doesn't support.
fn check_fits_bus(world: &World, bus: BusCapabilities) -> anyhow::Result<()> {
    let name = &world.name;
    let bus_name = bus.name;
    if world.routing.inbox == InboxKind::Conversation && !bus.has_transient_inboxes {
        bail!(
            "'{name}' gives every conversation an inbox of its own, and on {bus_name} inboxes can't come and go \
             so quickly: set --bus amqp://.. (RabbitMQ) or embedded, or inbox = \"character\" or \"shared\" \
             in its [routing]"
        );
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
