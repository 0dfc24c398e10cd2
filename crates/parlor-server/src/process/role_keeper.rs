//! Keeps the tasks of a process's roles in step with its worlds, as those are opened, changed and closed.

use crate::process::lifecycle::Lifecycle;
use crate::process::server::Server;
use crate::process::world_roles::{TaskKey, WorldRole};
use futures::future::join_all;
use parlor_engine::settings::rooms::has_talks;
use parlor_model::Slug;
use parlor_world::World;
use std::collections::HashMap;
use std::sync::Arc;
use tokio::sync::Mutex;

pub(super) struct RoleKeeper {
    server: Server,
    roles: Vec<WorldRole>,
    state: Mutex<KeeperState>,
}

struct KeeperState {
    worlds: HashMap<Slug, ServedWorld>,
    /// True until the webhooks are started, in a process that sends them once a world has talks.
    owes_webhooks: bool,
}

#[derive(Default)]
struct ServedWorld {
    /// The edition of the world that the tasks were chosen for.
    edition: Option<u64>,
    tasks: Vec<RoleTasks>,
}

struct RoleTasks {
    /// The index of the role.
    role: usize,
    key: TaskKey,
    lifecycle: Lifecycle,
}

impl RoleKeeper {
    pub(super) fn new(server: &Server, roles: Vec<WorldRole>, sends_webhooks: bool) -> Arc<Self> {
        Arc::new(Self {
            server: server.with_lifecycle(server.lifecycle.clone()),
            roles,
            state: Mutex::new(KeeperState {
                worlds: HashMap::new(),
                owes_webhooks: sends_webhooks,
            }),
        })
    }

    /// Starts the roles in all running worlds, and follows their changes until shutdown.
    pub(super) async fn start(self: &Arc<Self>) -> anyhow::Result<()> {
        let worlds = self.server.parts.registry.worlds();
        let mut changes = worlds.changes();
        for world in worlds.with_placeholders() {
            self.serve(&world.name).await?;
        }

        let keeper = self.clone();
        let shutdown = self.server.shutdown();
        self.server.lifecycle.helper(async move {
            while let Some(Ok(())) = shutdown.run_until_cancelled(changes.changed()).await {
                keeper.follow().await;
            }
        });
        Ok(())
    }

    /// Starts and ends tasks until they are those that the current version of a world needs.
    pub(super) async fn serve(&self, name: &Slug) -> anyhow::Result<()> {
        let mut state = self.state.lock().await;
        state.worlds.entry(name.clone()).or_default();
        self.adjust_tasks(&mut state, name).await
    }

    /// Ends a world's tasks, and then removes it from the registry.
    pub(super) async fn close(&self, name: &Slug) {
        let mut state = self.state.lock().await;
        let served = state.worlds.remove(name).unwrap_or_default();
        join_all(served.tasks.iter().map(|tasks| tasks.lifecycle.end_part())).await;
        self.server.parts.registry.close(name).await;
    }

    /// Adjusts the tasks of all worlds after a change, and begins to serve new placeholders.
    async fn follow(&self) {
        let mut state = self.state.lock().await;
        let worlds = self.server.parts.registry.worlds().with_placeholders();
        for placeholder in worlds.iter().filter(|world| world.is_placeholder()) {
            state.worlds.entry(placeholder.name.clone()).or_default();
        }

        for name in Vec::from_iter(state.worlds.keys().cloned()) {
            if let Err(error) = self.adjust_tasks(&mut state, &name).await {
                tracing::warn!(world.name = %name, error = format!("{error:#}"),
                    "this process can't take all of its roles in the world's new version");
            }
        }
    }

    /// Ends the tasks that a world's current edition no longer needs, and starts the missing ones.
    async fn adjust_tasks(&self, state: &mut KeeperState, name: &Slug) -> anyhow::Result<()> {
        let world = self.server.parts.registry.worlds().get(name);
        let (Some(world), Some(served)) = (world, state.worlds.get_mut(name)) else {
            return Ok(());
        };
        let previous_edition = served.edition.replace(world.edition.number);
        if previous_edition == Some(world.edition.number) {
            return Ok(());
        }

        if state.owes_webhooks && has_talks(&world) {
            state.owes_webhooks = false;
            self.server.start_webhooks();
        }

        for (index, role) in self.roles.iter().enumerate() {
            self.adjust_role(&mut served.tasks, &world, index, role)
                .await?;
        }
        Ok(())
    }

    /// Adjusts a world's `running` tasks for the one `role` that has this `index`. Outdated tasks have ended before the
    /// new ones start.
    async fn adjust_role(
        &self,
        running: &mut Vec<RoleTasks>,
        world: &Arc<World>,
        index: usize,
        role: &WorldRole,
    ) -> anyhow::Result<()> {
        let needed = role.tasks(&self.server, world)?;
        let outdated: Vec<_> = running
            .extract_if(.., |tasks| {
                tasks.role == index && !needed.contains(&tasks.key) && !role.drains_inboxes()
            })
            .collect();
        join_all(outdated.iter().map(|tasks| tasks.lifecycle.end_part())).await;

        for key in needed {
            let is_running = running
                .iter()
                .any(|tasks| tasks.role == index && tasks.key == key);
            if is_running {
                continue;
            }
            // The tasks get a lifecycle of their own, so that they can be ended without the rest.
            let server = self.server.with_lifecycle(self.server.lifecycle.part());
            let replaces = !outdated.is_empty();
            role.start(&server, world, &key, replaces)?;
            running.push(RoleTasks {
                role: index,
                key,
                lifecycle: server.lifecycle,
            });
        }
        Ok(())
    }
}
