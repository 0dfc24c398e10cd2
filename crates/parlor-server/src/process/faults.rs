//! The faults that a server's worlds have planned.

use crate::process::server::Server;

/// Schedules the planned faults, counted from now, if the server was started with faults enabled. All of them end at
/// shutdown, so that none delays it.
pub fn schedule(server: &Server) {
    let bus = server.parts.bus.clone();
    let worlds = server.parts.worlds();
    let Some(switches) = bus.faults() else {
        for world in worlds.iter().filter(|world| !world.faults.is_empty()) {
            tracing::warn!(world.name = %world.name, "the world's [[faults]] stay off: they need parlor up --faults");
        }
        return;
    };

    for fault in worlds.iter().flat_map(|world| &world.faults) {
        switches.schedule(*fault);
    }

    let shutdown = server.shutdown();
    server.lifecycle.helper(async move {
        shutdown.cancelled().await;
        if let Some(switches) = bus.faults() {
            switches.switch_off(None);
        }
    });
}
