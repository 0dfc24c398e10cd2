//! A process that has all roles: `parlor up`, or Parlor inside another program.

use crate::process::faults;
use crate::process::server::Server;
use crate::process::workers::{Starts, WorldRoles};
use parlor_ports::bundled_worlds::BundledWorlds;
use parlor_talks::Talks;
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::net::TcpListener;

impl Server {
    /// Starts what must run before any world does.
    pub async fn prepare_all_roles(
        &mut self,
        address: SocketAddr,
        bots: Option<u32>,
        starts: Starts,
    ) -> anyhow::Result<WorldRoles> {
        faults::begin(self);

        let store = self.parts.store.clone();
        let ending = self.shutdown().cancelled_owned();
        self.lifecycle.helper(async move {
            ending.await;
            store.hurry();
        });

        self.start("all", &[], None, None);
        record(self).await?;
        self.start_upkeep();
        if self.has_talks() {
            self.start_webhooks();
        }

        let chat = self.chat_parts(address.to_string(), None);
        Ok(WorldRoles { chat, bots, starts })
    }

    /// Starts the gateway and the worlds. With `bundled`, more of them can be opened on the page. Returns the
    /// gateway's service for talks, which must be dropped before the process can finish.
    pub fn start_all_roles(
        &self,
        listener: TcpListener,
        roles: &WorldRoles,
        bundled: Option<Arc<dyn BundledWorlds>>,
    ) -> anyhow::Result<Talks> {
        let talks = self.start_whole_gateway(listener, roles.chat.clone(), bundled)?;
        self.start_worlds(roles)?;
        Ok(talks)
    }
}

/// Records the run if a recording was requested, starting where the existing recording ends, or else from now.
async fn record(server: &mut Server) -> anyhow::Result<()> {
    let parts = &mut server.parts;
    let (Some(recorder), Some(world)) = (parts.recorder.take(), parts.worlds.first()) else {
        return Ok(());
    };

    let store = parts.store.clone();
    let world = world.name.clone();
    let from = match recorder.last() {
        Some(last) => last,
        None => store.latest_change().await?,
    };

    let recording = recorder.run(store, world, from, server.shutdown());
    server.lifecycle.helper(recording);
    Ok(())
}
