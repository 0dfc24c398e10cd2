//! A process that has all roles: `parlor up`, or Parlor inside another program.

use crate::process::opening::WorldOpener;
use crate::process::role_keeper::RoleKeeper;
use crate::process::server::{ProcessAnnouncement, Server};
use crate::process::workers::Starts;
use crate::process::world_roles::WorldRole;
use crate::process::{faults, leftovers};
use parlor_characters::Characters;
use parlor_talks::Talks;
use parlor_talks::chat::ChatParts;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use tokio::net::TcpListener;

/// The roles of a process that has them all, before they are started.
pub struct AllRoles {
    chat: ChatParts,
    keeper: Arc<RoleKeeper>,
}

impl AllRoles {
    /// Returns what opens and closes worlds for these roles.
    pub fn opener(&self, server: &Server) -> WorldOpener {
        WorldOpener::new(server, self.keeper.clone())
    }
}

impl Server {
    /// Starts what must run before any world does.
    pub async fn prepare_all_roles(
        &mut self,
        address: SocketAddr,
        bots: Option<u32>,
        starts: Starts,
    ) -> anyhow::Result<AllRoles> {
        faults::schedule(self);
        self.parts
            .models
            .switches
            .keeps_going
            .store(starts == Starts::Endless, Ordering::Relaxed);

        // A store that delays its writes in order to batch them would hold up the shutdown.
        let store = self.parts.store.clone();
        let ending = self.shutdown().cancelled_owned();
        self.lifecycle.helper(async move {
            ending.await;
            store.hurry();
        });

        self.start(ProcessAnnouncement {
            role: "all",
            ..ProcessAnnouncement::default()
        });
        start_recording(self).await?;
        self.start_upkeep();

        let chat = self.chat_parts(address.to_string(), None);
        let sends_webhooks = true;
        let keeper = RoleKeeper::new(self, WorldRole::all(&chat, bots, starts), sends_webhooks);
        Ok(AllRoles { chat, keeper })
    }

    /// Starts the gateway and the worlds. With an `opener`, worlds can be opened and edited on the page. Returns the
    /// gateway's service for talks, which must be dropped before the process can finish.
    pub async fn start_all_roles(
        &self,
        listener: TcpListener,
        roles: &AllRoles,
        opener: Option<WorldOpener>,
    ) -> anyhow::Result<(Talks, Characters)> {
        if let Some(opener) = &opener {
            leftovers::remove_all(&opener.own_worlds(), &self.parts).await;
        }

        let services = self.start_whole_gateway(listener, roles.chat.clone(), opener)?;
        roles.keeper.start().await?;
        Ok(services)
    }
}

/// Records the run if a recording was requested, starting where the existing recording ends, or else from now.
async fn start_recording(server: &mut Server) -> anyhow::Result<()> {
    let parts = &mut server.parts;
    let (Some(recorder), Some(world)) = (parts.recorder.take(), parts.started.first()) else {
        return Ok(());
    };

    let store = parts.store.clone();
    let world = world.clone();
    let from = match recorder.last() {
        Some(last) => last,
        None => store.latest_change().await?,
    };

    let recording = recorder.run(store, world, from, server.shutdown());
    server.lifecycle.helper(recording);
    Ok(())
}
