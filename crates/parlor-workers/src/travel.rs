//! Keeps journeys going when places run as separate processes: nobody travels to a place that is down, and a group
//! whose move is waiting for one continues from elsewhere. The waiting characters arrive when the place is back.
//!
//! A process is alive while it keeps sending heartbeats, which are its [lease](parlor_runtime::lease). That is judged by this
//! process's clock alone, so other machines' clocks may differ.

use crate::relay::RelayHandle;
use crate::step::StepRunner;
use chrono::{DateTime, Utc};
use parlor_engine::travel;
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::presence::{BEAT_EVERY, RoleRecord};
use parlor_runtime::lease::LeaseTerm;
use parlor_world::World;
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::MissedTickBehavior;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

/// Maximum number of roles read per check.
const ROLES_MAX: u32 = 10_000;
/// Checks are delayed by one second for every this many roles, because every place runs the check.
const ROLES_PER_SECOND: usize = 64;
/// Maximum number of groups rerouted per check.
const GROUPS_MAX: u32 = 1_000;

/// The service of one process, for one world.
pub struct PlaceWatch {
    world: Slug,
    runner: Arc<StepRunner>,
    relay: RelayHandle,
    /// When watching began.
    since: DateTime<Utc>,
    /// The latest heartbeat of each process, by its id.
    heartbeats: HashMap<Uuid, ObservedHeartbeat>,
}

#[derive(Clone, Copy)]
struct ObservedHeartbeat {
    /// The time that the store has for the heartbeat. It only serves to tell one heartbeat from the next.
    beat_at: Option<DateTime<Utc>>,
    /// When this process first saw the heartbeat, by its own clock.
    noticed_at: DateTime<Utc>,
}

impl PlaceWatch {
    /// Watches the places of a world on behalf of the places that run on `runner`.
    pub fn new(world: Slug, runner: Arc<StepRunner>, relay: RelayHandle) -> Self {
        Self {
            since: runner.clock().now(),
            heartbeats: HashMap::new(),
            world,
            runner,
            relay,
        }
    }

    pub async fn run(mut self, cancel: CancellationToken) {
        let mut beat = tokio::time::interval(BEAT_EVERY);
        beat.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                () = cancel.cancelled() => return,
                _ = beat.tick() => {}
            }
            if let Err(error) = self.look().await {
                tracing::debug!(%error, "can't check which places are down");
            }
            let pause = Duration::from_secs((self.heartbeats.len() / ROLES_PER_SECOND) as u64);
            tokio::select! {
                () = cancel.cancelled() => return,
                () = tokio::time::sleep(pause) => {}
            }
        }
    }

    /// Checks once which places are down, and reroutes the groups that are waiting for them.
    pub async fn look(&mut self) -> PortResult<()> {
        let Some(world) = self.runner.worlds().get(&self.world) else {
            return Ok(());
        };
        let roles = self.runner.store().roles(ROLES_MAX).await?;
        let now = self.runner.clock().now();
        let living_roles: Vec<_> = self.living(&roles, now);
        // A watcher that has just started has not seen any heartbeats yet.
        if now <= LeaseTerm::PLACE.until(self.since) {
            return Ok(());
        }

        // Soon after an outage of the store, a place may be marked as back but not as down: even the row of a running
        // place may have been deleted.
        let expired_before = self
            .runner
            .process
            .contact
            .expired_before(LeaseTerm::PLACE, now);
        let may_mark_as_down = expired_before == now;
        let were_down = self.runner.places_down(&self.world);
        // A place is down if no living process serves it.
        let down: Arc<[Slug]> = world
            .places
            .iter()
            .map(|place| &place.slug)
            .filter(|place| may_mark_as_down || were_down.contains(place))
            .filter(|place| {
                !living_roles
                    .iter()
                    .any(|role| role.report.serves(&self.world, place))
            })
            .cloned()
            .collect();

        self.log_changes(&down);
        self.runner.set_places_down(&self.world, down.clone());
        if down.is_empty() {
            return Ok(());
        }
        self.reroute_waiting_groups(&world, &down).await
    }

    /// Records the latest heartbeats, and returns the roles that are still sending them.
    fn living<'r>(&mut self, roles: &'r [RoleRecord], now: DateTime<Utc>) -> Vec<&'r RoleRecord> {
        let previous_heartbeats = std::mem::take(&mut self.heartbeats);
        let mut living = Vec::new();
        for role in roles {
            let heartbeat = match previous_heartbeats.get(&role.id) {
                Some(previous) if previous.beat_at == role.seen_at => *previous,
                _ => ObservedHeartbeat {
                    beat_at: role.seen_at,
                    noticed_at: now,
                },
            };
            self.heartbeats.insert(role.id, heartbeat);
            if !role.has_ended && now <= LeaseTerm::PLACE.until(heartbeat.noticed_at) {
                living.push(role);
            }
        }
        living
    }

    fn log_changes(&self, down: &[Slug]) {
        let before = self.runner.places_down(&self.world);
        for place in down.iter().filter(|place| !before.contains(place)) {
            tracing::warn!(world.name = %self.world, %place,
                "this place is down: nobody goes there until it is back");
        }
        for place in before.iter().filter(|place| !down.contains(place)) {
            tracing::info!(world.name = %self.world, %place, "this place is back");
        }
    }

    /// Lets each group whose move waits for one of the places in `down` continue from a place that is up.
    async fn reroute_waiting_groups(&self, world: &World, down: &[Slug]) -> PortResult<()> {
        let store = self.runner.store();
        let waiting = store.waiting_groups(&self.world, down, GROUPS_MAX).await?;
        if waiting.is_empty() {
            return Ok(());
        }
        let Some(runtime) = self.runner.runtime(&self.world) else {
            return Ok(());
        };

        let engine = &runtime.engine;
        let pace = self.runner.pace_now(engine).await?;
        let mut crowds_at_live_places: Vec<_> = store
            .crowds(&self.world, 1)
            .await?
            .into_iter()
            .filter(|crowd| !down.contains(&crowd.place))
            .map(|crowd| (crowd.place, crowd.here))
            .collect();
        let group_max = engine.travel().map_or(1, |travel| travel.group_max);

        for waiting_move in waiting {
            let now = self.runner.clock().now();
            let Some(restart_move) = travel::relief(
                world,
                &waiting_move,
                &mut crowds_at_live_places,
                group_max,
                now,
            ) else {
                continue;
            };
            let row = travel::arrival_row(&restart_move, pace);
            let store = store.clone();
            let sends = row.clone();
            let write = async move { store.relieve(waiting_move.id, restart_move, sends).await };
            self.relay.write_and_send(vec![row], write).await?;
        }
        Ok(())
    }
}
