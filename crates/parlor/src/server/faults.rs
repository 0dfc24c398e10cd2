//! The faults that a server's worlds have planned.

use crate::server::lifecycle::Lifecycle;
use parlor_model::World;
use parlor_ports::bus::Bus;
use std::sync::Arc;

/// Lets them come, counted from now, where the server was started for faults. All end when it is told to stop, so
/// that none holds that up.
pub(crate) fn begin(lifecycle: &Lifecycle, bus: &Arc<dyn Bus>, worlds: &[Arc<World>]) {
    let Some(switches) = bus.faults() else {
        for world in worlds.iter().filter(|world| !world.faults.is_empty()) {
            tracing::warn!(world.name = %world.name, "its [[faults]] stay off: they come only with parlor up --faults");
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
