//! The membership of a host's bots: joining the directory, keeping the lease, and leaving.

use super::{AT_ONCE, BotsRole, DRAWS_MAX, directory, lease};
use crate::worker::character::Handling;
use parlor_model::Slug;
use parlor_ports::directory::NewBot;
use parlor_ports::{PortError, PortResult};
use parlor_telemetry::metric;
use parlor_world::InboxKind;
use std::collections::HashSet;
use std::time::{Duration, Instant};
use tokio_util::sync::CancellationToken;
use tokio_util::task::AbortOnDropHandle;

impl BotsRole {
    /// Handles all of this host's bots having been swept out of the directory.
    pub(super) fn handle_lost_lease(&mut self, cancel: &CancellationToken) {
        let name = &self.options.world;
        tracing::warn!(world.name = %name, "the lease of the bots expired; they will rejoin");
        // If the bots were already waiting to rejoin, that earlier list is the complete one.
        let earlier = self.returning.take().map(|(names, _)| names);
        let hosted = std::mem::take(&mut self.hosted);
        self.runner.local_cast.remove(name, &hosted);
        self.returning = Some((earlier.unwrap_or(hosted), Instant::now()));
        self.arriving.clear();

        // Their inboxes are being removed. Cancel the roles that consumed them and ignore their results.
        self.served.clear();
        self.groups.clear();
        self.stop_acting.cancel();
        self.acting.detach_all();
        self.stop_acting = cancel.child_token();
    }

    /// Registers swept-out bots again, once the sweeper has removed their inboxes. Otherwise the new inboxes, which
    /// have the same names, would be removed with the old. Returns false while still waiting.
    pub(super) async fn rejoin(&mut self) -> PortResult<bool> {
        let Some((names, since)) = &self.returning else {
            return Ok(true);
        };
        if self.bus.capabilities().is_shared {
            // A shared bus recreates an inbox for any consumer of it, so the wait has a time limit.
            let patience = Duration::from_secs(self.rules.lease_seconds.into());
            if since.elapsed() < patience && self.have_inboxes(names).await? {
                return Ok(false);
            }
        } else {
            // Only this process can remove an inbox, so just wait for its sweep to finish.
            drop(self.runner.sweeping.lock().await);
        }

        // `returning` is cleared last, so the bots keep their names if the store fails midway.
        let mut missing = names.clone();
        let hosted: HashSet<_> = self.hosted.iter().collect();
        missing.retain(|name| !hosted.contains(name));
        self.register_bots(&missing).await?;
        self.returning = None;
        Ok(true)
    }

    /// True if any of these bots has its own inbox.
    async fn have_inboxes(&self, names: &[Slug]) -> PortResult<bool> {
        let Some(world) = self.runner.worlds().get(&self.options.world) else {
            return Ok(false);
        };
        for chunk in names.chunks(AT_ONCE) {
            let inboxes = self.bus.inboxes(&world.inboxes_of_bots(chunk)).await?;
            if inboxes.iter().any(|inbox| inbox.exists) {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Registers the bots with configured names, and then some with drawn names, towards a total of `wanted`. They join
    /// the cast in growing batches, because each batch rebuilds the cast, at a cost proportional to its full size.
    pub(super) async fn add_missing(&mut self, wanted: usize) -> PortResult<()> {
        let mut configured_names = self.options.names.clone();
        configured_names.retain(|name| !self.hosted.contains(name));
        let taken_names = self.register_bots(&configured_names).await?;
        if let Some(name) = taken_names.first() {
            let context = format!("bot '{name}'");
            let reason = "another living bot has this name";
            return Err(PortError::retryable(&context, reason));
        }

        // One call adds at most as many bots as are active already, or `AT_ONCE` if that is more.
        let active_count = self.hosted.len() - self.arriving.len();
        let target_count = wanted.min(self.hosted.len() + active_count.max(AT_ONCE));
        let mut failed_draws = 0;
        while self.hosted.len() < target_count {
            let missing = target_count - self.hosted.len();
            let mut names = HashSet::new();
            while names.len() < missing.min(AT_ONCE) {
                names.insert(self.rules.names.draw(&mut self.roll));
            }
            let names: Vec<_> = names.into_iter().collect();

            let before = self.hosted.len();
            // Drawn names that are taken are simply replaced in the next round of the loop.
            self.register_bots(&names).await?;
            let has_grown = self.hosted.len() > before;
            failed_draws = if has_grown { 0 } else { failed_draws + 1 };
            if failed_draws == DRAWS_MAX {
                let context = format!("bots of '{}'", self.options.world);
                return Err(PortError::retryable(&context, "no name is free"));
            }
        }
        self.start_arrivals().await
    }

    /// Registers these bots in the directory. Returns the names that were already taken.
    async fn register_bots(&mut self, names: &[Slug]) -> PortResult<Vec<Slug>> {
        let mut refused = Vec::new();
        for chunk in names.chunks(AT_ONCE) {
            let bots: Vec<_> = chunk
                .iter()
                .map(|name| NewBot {
                    name: name.clone(),
                    dialect: self.options.dialect.clone(),
                    key_digest: None,
                })
                .collect();
            let world = &self.options.world;
            let registered = self
                .runner
                .store()
                .register_bots(world, self.lease(), &bots)
                .await?;

            for (name, is_registered) in chunk.iter().zip(registered) {
                if is_registered {
                    self.hosted.push(name.clone());
                    self.arriving.push(name.clone());
                } else {
                    refused.push(name.clone());
                }
            }
        }
        Ok(refused)
    }

    /// Creates the inboxes of arriving bots, adds the bots to the cast, and starts acting for them. Failures are
    /// retried on the next round.
    pub(super) async fn start_arrivals(&mut self) -> PortResult<()> {
        if self.arriving.is_empty() {
            return Ok(());
        }
        let name = &self.options.world;
        let Some(world) = self.runner.worlds().get(name) else {
            return Err(PortError::terminal("no such world", name));
        };

        let topology = world.topology_of_bots(&self.arriving);
        self.bus.declare(&topology).await?;
        self.runner.look_for_newcomers(name).await;
        metrics::counter!(metric::BOTS_CAME).increment(self.arriving.len() as u64);

        let arrived = std::mem::take(&mut self.arriving);
        // Bots with their own settings for acknowledgement or effort get every message from the bus.
        if self.options.load.chain > 1 && self.factory.handling == Handling::default() {
            self.runner.local_cast.add(name, &arrived);
        }

        // Choose the inboxes to consume, and the token that stops their consumer. Bots that have their own inboxes and
        // may leave get a consumer group, with a token of its own.
        let has_own_inboxes = world.routing.inbox == InboxKind::Character;
        let (inboxes, stop) = if has_own_inboxes && self.rules.leaves_per_hour > 0.0 {
            let (consumer_group, stop) = self.groups.add(arrived, &self.stop_acting);
            (world.inboxes_of_bots(&consumer_group), stop)
        } else {
            let mut new_inboxes = Vec::new();
            for binding in topology.inboxes {
                // A bot's own inbox is new, but a shared one may be served already.
                let is_new = if has_own_inboxes {
                    true
                } else {
                    self.served.insert(binding.inbox.clone())
                };
                if is_new {
                    new_inboxes.push(binding.inbox);
                }
            }
            (new_inboxes, self.stop_acting.clone())
        };
        if inboxes.is_empty() {
            return Ok(());
        }

        let mut role = self.factory.role(world, inboxes);
        // Subscribe before any of them leaves: a removed inbox can't be subscribed to.
        role.listen().await;
        self.acting.spawn(role.run(stop));
        Ok(())
    }

    /// Renews the lease until the handle is dropped. This runs on its own task, because a round that registers many
    /// bots may take longer than the lease lasts.
    pub(super) fn keep_lease(&self) -> AbortOnDropHandle<()> {
        let runner = self.runner.clone();
        let held_lease = self.held_lease.clone();
        let host = self.options.host;
        let seconds = self.rules.lease_seconds;
        let keep = async move {
            held_lease
                .keep(&**runner.clock(), |_| {
                    runner.store().renew_lease(lease(&runner, host, seconds))
                })
                .await;
        };
        AbortOnDropHandle::new(tokio::spawn(keep))
    }

    /// Removes the leaving bots: closes their conversations, removes their inboxes and frees their names. Failures
    /// are retried on the next round.
    pub(super) async fn remove_bots(&mut self) -> PortResult<()> {
        if self.leaving.is_empty() {
            return Ok(());
        }
        let name = self.options.world.clone();
        let Some(world) = self.runner.worlds().get(&name) else {
            return Ok(());
        };

        let store = self.runner.store().clone();
        let host = self.options.host;
        let now = self.runner.clock().now();
        self.runner.local_cast.remove(&name, &self.leaving);
        directory::clean_up_after(&world, &self.leaving, &*store, &self.bus, now).await?;
        store.remove_bots(&name, host, &self.leaving).await?;

        for inbox in world.inboxes_of_bots(&self.leaving) {
            self.served.remove(&inbox);
        }
        self.groups.leave(&self.leaving);
        metrics::counter!(metric::BOTS_LEFT).increment(self.leaving.len() as u64);
        self.leaving.clear();
        self.runner.look_for_newcomers(&name).await;
        Ok(())
    }
}
