//! Keeps a process's rooms up to date with other processes' changes and with who is still connected.

use super::RoomHost;
use super::local::LocalRoom;
use chrono::{DateTime, TimeDelta, Utc};
use futures::StreamExt;
use parlor_engine::rooms::RoomRules;
use parlor_model::talks::talk::{Talk, TalkMember};
use parlor_model::{ConversationId, Slug};
use parlor_ports::PortResult;
use parlor_services::talk::error::TalkError;
use std::collections::hash_map::Entry;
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
/// A chat is polled once its answer has not arrived for this long, because the news may have been lost.
const ANSWER_OVERDUE_AFTER: TimeDelta = TimeDelta::seconds(1);
/// How long a world's pause is remembered, so that the store is not asked for every turn.
const PAUSE_KEPT_FOR: Duration = Duration::from_millis(50);
/// Most rooms reloaded concurrently.
const REFRESHING_MAX: usize = 8;

impl RoomHost {
    pub(super) fn held_room(&self, id: ConversationId) -> Option<Arc<LocalRoom>> {
        self.local_rooms.lock().get(&id).cloned()
    }

    /// The room with this id, which this process holds from now on.
    pub(super) async fn local_room(&self, id: ConversationId) -> Result<Arc<LocalRoom>, TalkError> {
        match self.held_room(id) {
            Some(local) => Ok(local),
            None => self.current_room(id).await,
        }
    }

    /// Like [`Self::local_room`], with all changes that were committed before this call.
    pub(crate) async fn current_room(
        &self,
        id: ConversationId,
    ) -> Result<Arc<LocalRoom>, TalkError> {
        let local = match self.held_room(id) {
            Some(local) => local,
            None => {
                let room = self.batches.read(&self.parts, id).await?;
                let room = room.ok_or(TalkError::UnknownRoom)?;

                match self.local_rooms.lock().entry(id) {
                    Entry::Vacant(entry) => {
                        return Ok(entry.insert(Arc::new(LocalRoom::new(room))).clone());
                    }
                    Entry::Occupied(entry) => entry.get().clone(),
                }
            }
        };

        local.lock(self).await.refresh().await?;

        Ok(local)
    }

    /// Whether a world is paused. One task asks the store, and the others wait for its result.
    pub(crate) async fn is_paused(&self, world: &Slug) -> PortResult<bool> {
        let mut pauses = self.paused.lock().await;
        if let Some((is_paused, read_at)) = pauses.get(world)
            && read_at.elapsed() < PAUSE_KEPT_FOR
        {
            return Ok(*is_paused);
        }

        let asked_at = Instant::now();
        let is_paused = self.store().is_paused(world).await?;
        pauses.insert(world.clone(), (is_paused, asked_at));

        Ok(is_paused)
    }

    /// Runs the loops concurrently, so that people still get the status `slow` while the store is unresponsive.
    pub(super) async fn watch(self: &Arc<Self>) {
        tokio::join!(
            self.keep_following(),
            self.keep_lease(),
            self.keep_talk_leases(),
            self.keep_closing_chats(),
            self.keep_checking_waits()
        );
    }

    async fn keep_lease(&self) {
        self.lease
            .keep(&**self.parts.clock(), |renewal| async move {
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
                    self.check_turns(&room, now);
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
            let polled = self.rooms_to_poll();
            let mut result = self.follow_changes(&polled).await;

            if tidied_at.elapsed() >= TIDY_EVERY {
                tidied_at = Instant::now();
                result = result.and(self.record_connections_in_rooms(&polled).await);
            }

            if let Err(error) = result {
                tracing::warn!(%error, "rooms can't be refreshed yet");
                sleep(POLL_UNSHARED_EVERY).await;
            }
        }
    }

    /// Drops the rooms with nobody connected here, once they record that. Returns those of the rest whose changes must
    /// not be missed for long. An idle chat is left to announcements and to the renewal of its lease.
    fn rooms_to_poll(&self) -> Vec<Arc<LocalRoom>> {
        let overdue_before = self.parts.clock().now() - ANSWER_OVERDUE_AFTER;
        let mut polled = Vec::new();

        self.local_rooms.lock().retain(|id, local| {
            let room = local.room();
            let is_used = Arc::strong_count(local) > 1
                || self.has_listeners(*id)
                || room
                    .as_ref()
                    .is_ok_and(|room| has_host(&room.members, self.id));

            let is_polled = room.is_ok_and(|room| {
                let is_overdue = room
                    .state
                    .turns
                    .iter()
                    .any(|turn| turn.due_at < overdue_before);
                !room.is_chat()
                    || is_overdue
                    || local.is_stale()
                    || Arc::strong_count(&local.speaking) > 1
            });
            if is_used && is_polled {
                polled.push(local.clone());
            }

            is_used
        });

        polled
    }

    /// Reads the rooms that have changed elsewhere.
    pub(super) async fn follow_changes(
        self: &Arc<Self>,
        local_rooms: &[Arc<LocalRoom>],
    ) -> PortResult<()> {
        let store = self.store();
        let ids: Vec<_> = local_rooms.iter().map(|local| local.id).collect();
        let revisions: HashMap<_, _> = store.room_revisions(&ids).await?.into_iter().collect();

        let mut catch_ups = Vec::new();
        for local in local_rooms {
            let Ok(room) = local.room() else { continue };
            let stored = revisions.get(&local.id);
            // A room without a stored revision was deleted, which catching up finds out.
            if stored.is_none_or(|revision| *revision > room.revision) {
                catch_ups.push(self.clone().catch_up(local.clone()));
            }
        }
        let caught_up: Vec<_> = futures::stream::iter(catch_ups)
            .buffer_unordered(REFRESHING_MAX)
            .collect()
            .await;

        caught_up.into_iter().collect()
    }

    pub(super) async fn catch_up(self: Arc<Self>, local: Arc<LocalRoom>) -> PortResult<()> {
        let locked = local.lock(&self).await;
        let was_chat = local.room().is_ok_and(|room| room.is_chat());
        locked.refresh().await?;

        // A chat that has become a table must learn who is connected to it. If this fails, the next tidying does it.
        if was_chat
            && self.has_listeners(local.id)
            && local.room().is_ok_and(|room| !room.is_chat())
        {
            self.register_as_holder(&[local.id]).await;
            let _ = locked.update(|room| self.note_connections(room)).await;
        }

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
        if rooms.is_empty() {
            return Ok(());
        }

        let dead = self.dead_hosts(&rooms).await?;
        for local in local_rooms {
            let locked = local.lock(self).await;
            let noted = locked.update(|room| self.note_hosts(room, &dead)).await;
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
    pub(super) fn note_hosts(&self, room: &mut Talk, dead: &[Uuid]) {
        let now = self.parts.clock().now();
        self.note_connections(room);
        RoomRules::end_old_lapses(room, now);
        let connected = room
            .members
            .iter()
            .filter(|member| !member.hosts.is_empty());
        for seat in connected.map(|member| member.seat).collect::<Vec<_>>() {
            RoomRules::strike_off(room, seat, |host| dead.contains(&host), now);
        }
        if has_host(&room.members, self.id) {
            let hosts: Vec<_> = room
                .members
                .iter()
                .flat_map(|member| member.hosts.clone())
                .collect();
            self.take_over_turns(room, |turn| !hosts.contains(&turn.host));
        }
    }
}

/// Whether any of these members is connected to the process `host`.
fn has_host(members: &[TalkMember], host: Uuid) -> bool {
    members.iter().any(|member| member.hosts.contains(&host))
}
