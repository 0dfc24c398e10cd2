//! Which inboxes of conversations this process listens to.

use parlor_model::steps::topology::Topology;
use parlor_ports::PortResult;
use parlor_ports::bus::Bus;
use std::collections::HashSet;
use std::sync::Arc;
use tokio::sync::Mutex;

/// The conversation inboxes that this process consumes.
#[derive(Debug, Default)]
pub(crate) struct ServedInboxes(pub(crate) Mutex<HashSet<String>>);

impl ServedInboxes {
    pub(crate) async fn has(&self, inbox: &str) -> bool {
        self.0.lock().await.contains(inbox)
    }

    /// Declares inboxes, awaits `send`, then forgets those that this process doesn't consume.
    pub(crate) async fn while_declared<T>(
        &self,
        bus: &Arc<dyn Bus>,
        topology: &Topology,
        send: impl Future<Output = T>,
    ) -> PortResult<T> {
        // The lock is held throughout, so that this process can't start or stop consuming an inbox meanwhile.
        let served = self.0.lock().await;
        bus.declare(topology).await?;
        let sent = send.await;
        let foreign = topology
            .inboxes
            .iter()
            .map(|binding| &binding.inbox)
            .filter(|inbox| !served.contains(*inbox));
        bus.forget(&topology.world, &foreign.cloned().collect::<Vec<_>>());
        Ok(sent)
    }
}
