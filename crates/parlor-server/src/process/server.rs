//! A running server process. The modules beside this one add the methods that start its roles.

use crate::process::lifecycle::Lifecycle;
use crate::process::presence::{self, RoleScope};
use crate::process::wiring::ServerParts;
use crate::process::{gauges, models};
use parlor_ports::presence::RoleReport;
use parlor_runtime::ids::random_id;
use parlor_services::model_connector::ConnectObstacle;
use parlor_workers::indexer;
use parlor_workers::retention::RetentionRole;
use parlor_workers::store_watch::StoreWatch;
use parlor_world::World;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// The parts of a process, and the tasks that run on them.
pub struct Server {
    pub parts: ServerParts,
    pub lifecycle: Lifecycle,
}

/// What a process tells the others about itself.
#[derive(Default)]
pub(super) struct ProcessAnnouncement<'a> {
    pub(super) role: &'a str,
    /// The characters or places that it acts for.
    pub(super) names: &'a [String],
    /// The id that a supervisor has given it.
    pub(super) supervised_as: Option<Uuid>,
    /// The address at which it receives updates from other processes.
    pub(super) deliveries: Option<String>,
}

impl Server {
    pub fn shutdown(&self) -> CancellationToken {
        self.lifecycle.shutdown.clone()
    }

    /// A handle on this process whose tasks belong to `lifecycle`.
    pub(super) fn with_lifecycle(&self, lifecycle: Lifecycle) -> Self {
        Self {
            parts: self.parts.handles(),
            lifecycle,
        }
    }

    /// True if other processes have the other roles.
    pub(super) fn runs_apart(&self) -> bool {
        matches!(self.parts.model_obstacle, Some(ConnectObstacle::RolesApart))
    }

    /// True if this process listens where other machines may reach it.
    pub(super) fn is_public(&self) -> bool {
        !self.parts.settings.listen.ip().is_loopback()
    }

    /// Announces this process to the others, and starts the tasks that every role needs.
    pub(super) fn start(&mut self, announcement: ProcessAnnouncement<'_>) {
        // The limit is raised because each person whom a model answers takes two files: their connection and the model
        // call.
        if let Err(error) = parlor_os::process::raise_open_files_limit() {
            tracing::warn!(%error, "the limit of open files stays as it is: for more people, raise 'ulimit -n'");
        }
        gauges::expose_info(announcement.role);

        self.start_presence_reports(announcement);
        self.start_background_tasks();
    }

    /// Starts the task that regularly tells the store that this process is alive, and what it runs.
    fn start_presence_reports(&self, announcement: ProcessAnnouncement<'_>) {
        let ProcessAnnouncement {
            role,
            names,
            supervised_as,
            deliveries,
        } = announcement;
        let worlds = &self.parts.worlds();
        let report = RoleReport {
            pid: Some(std::process::id()),
            deliveries,
            is_public: self.is_public(),
            ..presence::report(role, &RoleScope { worlds, names }, self.parts.clock.now())
        };
        let id = supervised_as.unwrap_or_else(random_id);
        let runner = self.parts.runner.clone();
        if self.parts.store.is_shared() {
            runner.process.contact.joined(self.parts.clock.now());
        }
        let models_of = self.models_to_report();
        let reporting =
            parlor_workers::presence::run(runner, id, report, models_of, self.shutdown());
        self.lifecycle.helper(reporting);
    }

    /// Starts the relay, the usage meter, the embedding of lines, and the registry's watch for changed worlds.
    fn start_background_tasks(&mut self) {
        if let Some(relay) = self.parts.relay.take() {
            self.lifecycle.helper(relay.run(self.shutdown()));
        }
        let meter = self.parts.meter.clone();
        self.lifecycle.helper(meter.run(self.shutdown()));
        let embedding = parlor_memory::embedding::run(
            self.parts.talks.memory.clone(),
            random_id(),
            self.shutdown(),
        );
        self.lifecycle.helper(embedding);
        self.lifecycle
            .helper(self.parts.registry.clone().run(self.shutdown()));
    }

    /// Names the models that this process calls for a world, so that a gateway with other settings can show them. A
    /// process with all roles reports none: it is its own gateway, and its model can change between two reports.
    fn models_to_report(&self) -> impl Fn(&World) -> Option<String> + use<> {
        let runs_apart = self.runs_apart();
        let configured = runs_apart.then(|| self.parts.models.current());
        move |world| {
            let configured = configured.as_ref()?;
            models::of_world(world, &configured.config.settings, &configured.keys)
        }
    }

    /// Starts the tasks that one process runs for the whole server: indexing words, retention, and polling gauges.
    pub(crate) fn start_upkeep(&self) {
        let store = self.parts.store.clone();
        let bus = self.parts.bus.clone();
        let indexing = indexer::run(store.clone(), self.parts.clock.clone(), self.shutdown());
        self.lifecycle.helper(indexing);

        let worlds = self.parts.runner.worlds().clone();
        let clock = self.parts.clock.clone();
        let retention =
            RetentionRole::new(store.clone(), clock.clone(), self.parts.retention.clone());
        self.lifecycle
            .helper(retention.run(worlds.clone(), self.shutdown()));

        let watch = StoreWatch {
            store: store.clone(),
            clock,
            capacity_bytes: self.parts.settings.store_capacity_bytes,
        };
        self.lifecycle.helper(watch.run(self.shutdown()));

        let polling = gauges::poll(worlds, bus, store, self.shutdown());
        self.lifecycle.helper(polling);
    }

    /// Waits until the process is stopped, then closes what it has open.
    pub async fn finish(self) -> anyhow::Result<()> {
        self.lifecycle.until_stopped().await;
        // Calls that were in flight have finished by now.
        self.parts.meter.close().await;
        self.parts.bus.close().await;
        self.parts.store.close().await;
        self.lifecycle.ended()
    }
}
