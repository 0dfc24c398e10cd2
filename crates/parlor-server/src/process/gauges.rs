//! Gauges that have to be polled, such as the depths of queues. One process of a server polls them periodically and
//! exposes them with its metrics.

use parlor_ports::bus::Bus;
use parlor_ports::store::{OutboxStore, Store};
use parlor_services::worlds::Worlds;
use parlor_telemetry::metric;
use parlor_world::World;
use std::sync::Arc;
use std::time::Duration;
use tokio_util::sync::CancellationToken;

const POLL_EVERY: Duration = Duration::from_secs(5);

/// Only the inboxes of a cast's first members are reported, up to this number: each is a separate series for the
/// metrics collector, and there may be a million bots.
const REPORTED_CHARACTERS_MAX: usize = 1_000;

/// Exposes this process's role and version as a metric.
pub(crate) fn expose_info(role: &str) {
    let version = env!("CARGO_PKG_VERSION");
    metrics::gauge!(metric::INFO, "role" => role.to_owned(), "version" => version).set(1.0);
}

/// Polls until cancelled.
pub async fn poll(
    worlds: Worlds,
    bus: Arc<dyn Bus>,
    store: Arc<dyn Store>,
    shutdown: CancellationToken,
) {
    let mut ticker = tokio::time::interval(POLL_EVERY);
    ticker.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    while shutdown.run_until_cancelled(ticker.tick()).await.is_some() {
        for world in worlds.all().iter() {
            poll_world(world, &*bus, &*store).await;
        }
        poll_webhooks(&*store).await;
    }
}

async fn poll_webhooks(store: &dyn Store) {
    if let Ok(backlogs) = store.webhook_backlogs().await {
        let waiting: u64 = backlogs.iter().map(|backlog| backlog.waiting).sum();
        let given_up: u64 = backlogs.iter().map(|backlog| backlog.given_up).sum();
        metrics::gauge!(metric::WEBHOOK_WAITING).set(waiting as f64);
        metrics::gauge!(metric::WEBHOOK_GIVEN_UP).set(given_up as f64);
    }
}

/// A gauge that can't be polled keeps its last value: the bus and the store report their own failures.
async fn poll_world(world: &World, bus: &dyn Bus, store: &dyn Store) {
    let name = world.name.to_string();
    let reported = world
        .cast
        .get(..REPORTED_CHARACTERS_MAX)
        .unwrap_or(&world.cast);
    let names: Vec<_> = world
        .topology_with_cast(reported)
        .inboxes
        .into_iter()
        .map(|binding| binding.inbox)
        .collect();
    for inbox in bus.inboxes(&names).await.unwrap_or_default() {
        let labels = [("world", name.clone()), ("inbox", inbox.name)];
        metrics::gauge!(metric::INBOX_WAITING, &labels).set(inbox.ready as f64);
        metrics::gauge!(metric::INBOX_CONSUMERS, &labels).set(inbox.consumers as f64);
    }
    if let Ok(rows) = OutboxStore::outbox_depth(store, std::slice::from_ref(&world.name)).await {
        metrics::gauge!(metric::OUTBOX_ROWS, "world" => name).set(rows as f64);
    }
}
