//! The topics that were declared, and the world and consumer group of each.

use crate::texts::undeclared;
use parlor_model::Slug;
use parlor_model::steps::topology::Topology;
use parlor_ports::PortResult;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;

/// Where an inbox belongs.
#[derive(Debug, Clone)]
pub(super) struct TopicRoute {
    pub(super) world: Slug,
    pub(super) dead_letters: Arc<str>,
    cast_group: Arc<str>,
    /// The consumer group with which this bus consumes the inbox, if any.
    group: Option<String>,
}

/// The topics declared through this bus.
#[derive(Debug, Default)]
pub(super) struct Topics {
    routes: HashMap<String, TopicRoute>,
    worlds: BTreeMap<Slug, Topology>,
    /// The inboxes that come and go with their consumers. Another process may have deleted one on purpose.
    transient: HashSet<String>,
}

impl Topics {
    /// Records a route for each inbox of a topology, and adds the inboxes to those that are known of its world.
    pub(super) fn remember(&mut self, topology: &Topology) {
        let dead_letters: Arc<str> = topology.dead_letters.as_str().into();
        let cast_group: Arc<str> = topology.cast_group.as_str().into();
        for binding in &topology.inboxes {
            let previous_route = self.routes.remove(&binding.inbox);
            let route = TopicRoute {
                world: topology.world.clone(),
                dead_letters: Arc::clone(&dead_letters),
                cast_group: Arc::clone(&cast_group),
                group: previous_route.and_then(|route| route.group),
            };
            self.routes.insert(binding.inbox.clone(), route);
        }

        match self.worlds.get_mut(&topology.world) {
            Some(known) => {
                let known_inboxes: HashSet<&str> = known
                    .inboxes
                    .iter()
                    .map(|binding| binding.inbox.as_str())
                    .collect();
                let new_bindings: Vec<_> = topology
                    .inboxes
                    .iter()
                    .filter(|binding| !known_inboxes.contains(binding.inbox.as_str()))
                    .cloned()
                    .collect();
                known.inboxes.extend(new_bindings);
            }
            None => {
                self.worlds.insert(topology.world.clone(), topology.clone());
            }
        }
    }

    pub(super) fn remember_transient(&mut self, topology: &Topology) {
        let inboxes = topology.inboxes.iter().map(|binding| binding.inbox.clone());
        self.transient.extend(inboxes);
        self.remember(topology);
    }

    pub(super) fn is_transient(&self, inbox: &str) -> bool {
        self.transient.contains(inbox)
    }

    pub(super) fn forget(&mut self, world: &Slug, inboxes: &[String]) {
        for inbox in inboxes {
            self.transient.remove(inbox);
            self.routes.remove(inbox);
        }
        let gone: HashSet<&String> = inboxes.iter().collect();
        if let Some(known) = self.worlds.get_mut(world) {
            known
                .inboxes
                .retain(|binding| !gone.contains(&binding.inbox));
        }
    }

    pub(super) fn route(&self, inbox: &str) -> Option<&TopicRoute> {
        self.routes.get(inbox)
    }

    /// The topology of the world that an inbox belongs to, without its transient inboxes.
    pub(super) fn topology_of(&self, inbox: &str) -> Option<Topology> {
        let topology = self.worlds.get(&self.route(inbox)?.world)?;
        Some(self.to_redeclare(topology, None))
    }

    /// A copy of `topology` that contains a transient inbox only if `group` consumes it here.
    fn to_redeclare(&self, topology: &Topology, group: Option<&str>) -> Topology {
        let mut topology = topology.clone();
        topology.inboxes.retain(|binding| {
            let consumer = self
                .route(&binding.inbox)
                .and_then(|route| route.group.as_deref());
            !self.is_transient(&binding.inbox) || (group.is_some() && consumer == group)
        });
        topology
    }

    /// Records which group consumes these inboxes.
    pub(super) fn record_consumer_group(
        &mut self,
        inboxes: &[String],
        group: &str,
    ) -> PortResult<()> {
        if let Some(unknown) = inboxes
            .iter()
            .find(|inbox| !self.routes.contains_key(*inbox))
        {
            return Err(undeclared(unknown));
        }
        for inbox in inboxes {
            if let Some(route) = self.routes.get_mut(inbox) {
                route.group = Some(group.to_owned());
            }
        }
        Ok(())
    }

    /// The topologies of the worlds in which this group consumes an inbox, without the transient inboxes of others.
    pub(super) fn topologies_consumed_by(&self, group: &str) -> Vec<Topology> {
        self.worlds
            .iter()
            .filter(|(world, _)| self.is_consumed_by(world, group))
            .map(|(_, topology)| self.to_redeclare(topology, Some(group)))
            .collect()
    }

    fn is_consumed_by(&self, world: &Slug, group: &str) -> bool {
        self.routes
            .values()
            .any(|route| route.world == *world && route.group.as_deref() == Some(group))
    }

    /// The group that consumes an inbox: ours, or else the one that other processes use by convention.
    pub(super) fn group_of(&self, inbox: &str) -> Option<String> {
        let route = self.routes.get(inbox);
        if let Some(group) = route.and_then(|route| route.group.clone()) {
            return Some(group);
        }
        let place_group = inbox
            .strip_suffix("-messages")
            .map(|place| format!("{place}-group"));
        let cast_group = route.map(|route| route.cast_group.to_string());
        place_group.or(cast_group)
    }

    /// The dead-letter topic of a world, even one that was not declared through this bus.
    pub(super) fn dead_letters_of(&self, world: &Slug) -> String {
        match self.worlds.get(world) {
            Some(topology) => topology.dead_letters.clone(),
            None => format!("{world}-dead-letters"),
        }
    }
}
