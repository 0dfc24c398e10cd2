//! The faults that a server's worlds have planned.

use crate::server::lifecycle::Lifecycle;
use parlor_model::World;
use parlor_ports::bus::Bus;
use std::sync::Arc;

/// Schedules the planned faults, counted from now, if the server was started with faults enabled. All of them end at
/// shutdown, so that none delays it.
pub(crate) fn begin(lifecycle: &Lifecycle, bus: &Arc<dyn Bus>, worlds: &[Arc<World>]) {
    let Some(switches) = bus.faults() else {
        for world in worlds.iter().filter(|world| !world.faults.is_empty()) {
            tracing::warn!(world.name = %world.name, "the world's [[faults]] stay off: they need parlor up --faults");
        }
        return;
    };
    for fault in worlds.iter().flat_map(|world| &world.faults) {
        switches.plan(*fault);
    }
    let (bus, shutdown) = (bus.clone(), lifecycle.shutdown.clone());
    lifecycle.helper(async move {
        shutdown.cancelled().await;
        if let Some(switches) = bus.faults() {
            switches.switch_off(None);
        }
    });
}
