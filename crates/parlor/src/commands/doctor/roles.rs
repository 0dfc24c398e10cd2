//! Checks that the roles that a world needs are running, using the heartbeats that they write to
//! the store.

use super::Finding;
use crate::running_worlds::ROLES_MAX;
use chrono::{DateTime, Utc};
use parlor_model::process::container;
use parlor_ports::presence::{Presence, RoleRecord, RoleStatus};
use parlor_ports::store::Store;
use parlor_server::config::Settings;
use parlor_server::process::agreement;
use parlor_world::{InboxKind, Origin, World};

/// The name of the role of a server that runs everything in one process.
const ALL: &str = "all";
/// The maximum number of names that are listed in one line.
const NAMES_MAX: usize = 20;

/// The current state of the roles that have sent heartbeats.
pub(super) struct RunningRoles {
    records: Vec<RoleRecord>,
    now: DateTime<Utc>,
}

impl RunningRoles {
    pub(super) async fn read(store: &dyn Store, now: DateTime<Utc>) -> Result<Self, Finding> {
        match Presence::roles(store, ROLES_MAX).await {
            Ok(records) => Ok(Self { records, now }),
            Err(error) => Err(Finding::bad("roles", error, "check the store")),
        }
    }

    /// The roles with a recent heartbeat.
    pub(super) fn up(&self) -> impl Iterator<Item = &RoleRecord> {
        self.records
            .iter()
            .filter(|record| record.status(self.now) == RoleStatus::Up)
    }

    /// Explains why a role is not up, from its last heartbeat. A role that stops cleanly removes
    /// its record.
    fn why_missing(&self, is_match: impl Fn(&RoleRecord) -> bool) -> String {
        let silences_in_seconds = self
            .records
            .iter()
            .filter(|record| is_match(record))
            .filter_map(|record| Some((self.now - record.seen_at?).num_seconds()));
        match silences_in_seconds.min() {
            Some(seconds) => format!("last heard of {seconds} s ago"),
            None => "stopped, or never started".to_owned(),
        }
    }
}

/// Reports a problem if the running roles have another routing than the world's file has now.
pub(super) fn routing(running_roles: &RunningRoles, world: &World) -> Option<Finding> {
    let refusal = running_roles
        .up()
        .find_map(|role| agreement::refusal(role, world))?;
    Some(Finding::bad(
        "routing",
        refusal,
        "resolve this first: no role can start, and the inboxes above are not those in use",
    ))
}

/// Checks the roles that a world needs in order to answer, and those to which the gateway is configured to forward
/// requests.
pub(super) fn finding(running_roles: &RunningRoles, world: &World, settings: &Settings) -> Finding {
    let missing = missing_roles(running_roles, world, settings);
    if missing.is_empty() {
        let running = running_roles
            .up()
            .filter(|record| record.report.worlds.contains(&world.name));
        return Finding::good("roles", format!("{}: {} run", world.name, running.count()));
    }

    let mut names = missing[..missing.len().min(NAMES_MAX)].join(", ");
    if missing.len() > NAMES_MAX {
        names += &format!(" and {} more", missing.len() - NAMES_MAX);
    }
    Finding::bad(
        "roles",
        format!("{}: nobody is {names}", world.name),
        format!(
            "start them ({}), or check their logs for why they ended",
            how_to_start(format!("`parlor run ROLE --world {}`", world.name))
        ),
    )
}

/// The roles that `world` needs and that no process is up for, each as its name and the reason in parentheses.
fn missing_roles(running_roles: &RunningRoles, world: &World, settings: &Settings) -> Vec<String> {
    let mut missing = Vec::new();
    let mut require = |name: &str, is_match: &dyn Fn(&RoleRecord) -> bool| {
        if !running_roles.up().any(is_match) {
            missing.push(format!("{name} ({})", running_roles.why_missing(is_match)));
        }
    };

    let roles = ["gateway", "relay"].into_iter();
    for role in roles.chain(world.has_bots().then_some("directory")) {
        require(role, &|record| runs_role(record, role, world));
    }
    if world.has_chat() {
        // The role `characters` is needed only if the gateway is configured to forward requests to it.
        let characters_role = settings.characters_addr.as_ref().map(|_| "characters");
        for role in ["chat-ws", "mind", "dispatcher"]
            .into_iter()
            .chain(characters_role)
        {
            require(role, &|record| runs_role(record, role, world));
        }
    } else if world.routing.inbox == InboxKind::Place {
        for place in &world.places {
            let name = format!("place {}", place.slug);
            require(&name, &|record| {
                record.report.serves(&world.name, &place.slug)
            });
        }
    } else {
        for character in world.cast.iter().filter(|c| c.origin == Origin::World) {
            let name = format!("character {}", character.slug);
            require(&name, &|record| {
                record.report.acts_for(&world.name, &character.slug)
            });
        }
    }

    missing
}

fn runs_role(record: &RoleRecord, role: &str, world: &World) -> bool {
    let report = &record.report;
    (report.role == role || report.role == ALL) && report.worlds.contains(&world.name)
}

/// Says how roles are started: with `command`, unless they run in containers like this process.
pub(super) fn how_to_start(command: String) -> String {
    if container::is_in_container() {
        return format!("the containers that run {command}");
    }
    command
}
