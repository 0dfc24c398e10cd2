//! Keeps a process's rooms up to date with other processes' changes and with who is still connected.

use super::RoomHost;
use super::local::LocalRoom;
use chrono::{DateTime, Utc};
use futures::StreamExt;
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::talk::{Talk, TalkMember};
use parlor_model::{ConversationId, Slug};
use parlor_ports::PortResult;
use parlor_services::talk::error::TalkError;
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{Instant, sleep};
use uuid::Uuid;

/// How often the store is polled for changes: when other servers share it, and when only commands do.
const POLL_EVERY: Duration = Duration::from_millis(150);
const POLL_UNSHARED_EVERY: Duration = Duration::from_secs(1);
/// How often each room's list of connections is checked.
const TIDY_EVERY: Duration = Duration::from_secs(5);
/// How often to check for answers that have become slow.
const CHECK_WAITS_EVERY: Duration = Duration::from_millis(250);
/// Most rooms reloaded concurrently.
const REFRESHING_MAX: usize = 8;

impl RoomHost {
    /// The room with this id, which this process holds from now on.
    pub(super) async fn local_room(&self, id: ConversationId) -> Result<Arc<LocalRoom>, TalkError> {
        if let Some(local) = self.local_rooms.lock().get(&id) {
            return Ok(local.clone());
        }

        let room = self.store().room(id).await?.ok_or(TalkError::UnknownRoom)?;
        let mut local_rooms = self.local_rooms.lock();
        Ok(local_rooms
            .entry(id)
            .or_insert_with(|| {
                Arc::new(LocalRoom::new(&self.parts, self.hub.clone(), room, self.id))
            })
            .clone())
    }

    /// Runs the three loops concurrently, so that people still get the status `slow` while the store is unresponsive.
    pub(super) async fn watch(self: &Arc<Self>) {
        tokio::join!(
            self.keep_following(),
            self.keep_lease(),
            self.keep_checking_waits()
        );
    }

    async fn keep_lease(&self) {
        self.lease
            .keep(&**self.parts.clock(), |renewal| async move {
                if self.local_rooms.lock().is_empty() {
                    return Ok(false);
                }
                self.renew(renewal.until).await.map(|_| true)
            })
            .await;
    }

    /// Renews this process's lease. Returns the processes that must be presumed alive.
    async fn renew(&self, until: DateTime<Utc>) -> PortResult<Vec<Uuid>> {
        let now = self.parts.clock().now();
        let expired_before = self
            .parts
            .process
            .contact
            .expired_before(self.options.room_lease, now);
        self.store()
            .renew_room_host(self.id, expired_before, until)
            .await
    }

    async fn keep_checking_waits(&self) {
        loop {
            sleep(CHECK_WAITS_EVERY).await;
            let now = self.parts.clock().now();
            let local_rooms: Vec<_> = self.local_rooms.lock().values().cloned().collect();
            for local in local_rooms {
                if let Ok(room) = local.room() {
                    self.hub.check_turns(&room, now);
                }
            }
        }
    }

    /// Polls the store forever for changes to the rooms in use. Every `TIDY_EVERY`, it also records who is connected to
    /// them.
    async fn keep_following(self: &Arc<Self>) {
        // Only other servers change a room often. Commands do so rarely.
        let interval = if self.store().is_shared() {
            POLL_EVERY
        } else {
            POLL_UNSHARED_EVERY
        };
        let mut tidied_at = Instant::now();
        loop {
            sleep(interval).await;
            let local_rooms = self.rooms_in_use();
            if local_rooms.is_empty() {
                continue;
            }

            let mut result = self.follow_changes(&local_rooms).await;
            if tidied_at.elapsed() >= TIDY_EVERY {
                tidied_at = Instant::now();
                result = result.and(self.record_connections_in_rooms(&local_rooms).await);
            }
            if let Err(error) = result {
                tracing::warn!(%error, "rooms can't be refreshed yet");
                sleep(POLL_UNSHARED_EVERY).await;
            }
        }
    }

    /// Drops rooms with nobody connected here, once the room records that, and returns the rest.
    fn rooms_in_use(&self) -> Vec<Arc<LocalRoom>> {
        let mut local_rooms = self.local_rooms.lock();
        local_rooms.retain(|_, local| {
            let is_used_elsewhere = Arc::strong_count(local) > 1;
            is_used_elsewhere
                || local.has_listeners()
                || local
                    .room()
                    .is_ok_and(|room| has_host(&room.members, self.id))
        });
        local_rooms.values().cloned().collect()
    }

    /// Reads the rooms that have changed elsewhere, and which worlds are paused.
    async fn follow_changes(self: &Arc<Self>, local_rooms: &[Arc<LocalRoom>]) -> PortResult<()> {
        let store = self.store();
        let ids: Vec<_> = local_rooms.iter().map(|local| local.id).collect();
        let revisions: HashMap<_, _> = store.room_revisions(&ids).await?.into_iter().collect();

        let mut catch_ups = Vec::new();
        let mut worlds = HashSet::<Slug>::new();
        for local in local_rooms {
            let Ok(room) = local.room() else { continue };
            let stored = revisions.get(&local.id);
            // A room without a stored revision was deleted, which catching up finds out.
            if stored.is_none_or(|revision| *revision > room.revision) {
                catch_ups.push(self.clone().catch_up(local.clone()));
            }
            worlds.insert(room.world.clone());
        }
        let caught_up: Vec<_> = futures::stream::iter(catch_ups)
            .buffer_unordered(REFRESHING_MAX)
            .collect()
            .await;

        let mut paused = HashSet::new();
        for world in worlds {
            if store.is_paused(&world).await? {
                paused.insert(world);
            }
        }
        *self.paused.lock() = paused;
        // The first failure to catch up is returned only now, so that it doesn't keep the pauses from being read.
        caught_up.into_iter().collect()
    }

    async fn catch_up(self: Arc<Self>, local: Arc<LocalRoom>) -> PortResult<()> {
        local.lock().await.refresh().await?;
        self.start_speaking(&local);
        Ok(())
    }

    /// Records in each room who is connected.
    async fn record_connections_in_rooms(
        self: &Arc<Self>,
        local_rooms: &[Arc<LocalRoom>],
    ) -> PortResult<()> {
        let rooms: Vec<_> = local_rooms
            .iter()
            .filter_map(|local| local.room().ok())
            .collect();
        let dead = self.dead_hosts(&rooms).await?;
        for local in local_rooms {
            let locked = local.lock().await;
            let noted = locked
                .update(|room| self.note_hosts(local, room, &dead))
                .await;
            if let Err(error) = noted {
                tracing::debug!(%error, room = %local.id, "connections can't be recorded yet");
            }
            self.start_speaking(local);
        }
        Ok(())
    }

    /// The processes named in these rooms whose lease has expired. Also renews this process's lease, which it must
    /// hold before any room names it.
    pub(super) async fn dead_hosts(&self, rooms: &[Arc<Talk>]) -> PortResult<Vec<Uuid>> {
        let others: HashSet<_> = rooms
            .iter()
            .flat_map(|room| &room.members)
            .flat_map(|member| &member.hosts)
            .filter(|host| **host != self.id)
            .collect();
        let now = self.parts.clock().now();
        if others.is_empty() && !self.lease.is_due(now) {
            return Ok(Vec::new());
        }

        let living = self.renew(self.options.room_lease.until(now)).await?;
        self.lease.note_renewal(now, true);
        Ok(others
            .into_iter()
            .filter(|host| !living.contains(host))
            .copied()
            .collect())
    }

    /// Records who is connected here, removes the `dead` hosts, and takes over turns whose process has nobody left
    /// in the room.
    pub(super) fn note_hosts(&self, local: &LocalRoom, room: &mut Talk, dead: &[Uuid]) {
        let now = self.parts.clock().now();
        local.note_connections(room, self.id);
        RoomRules::end_old_lapses(room, now);
        let connected = room
            .members
            .iter()
            .filter(|member| !member.hosts.is_empty());
        for seat in connected.map(|member| member.seat).collect::<Vec<_>>() {
            RoomRules::strike_off(room, seat, |host| dead.contains(&host), now);
        }
        if has_host(&room.members, self.id) {
            for turn in &mut room.state.turns {
                if !has_host(&room.members, turn.host) {
                    turn.host = self.id;
                }
            }
        }
    }
}

/// Whether any of these members is connected to the process `host`.
fn has_host(members: &[TalkMember], host: Uuid) -> bool {
    members.iter().any(|member| member.hosts.contains(&host))
}
