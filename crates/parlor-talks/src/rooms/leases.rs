//! Keeps the talks that somebody is connected to here in the cache's registry, and their chats active.

use super::RoomHost;
use super::local::LocalRoom;
use parlor_model::ConversationId;
use parlor_ports::PortResult;
use parlor_runtime::lease::{HeldLease, LeaseRenewal};
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;

/// Talks are renewed in this many groups, in turn: a line waits while its chat's lease is written, and larger writes
/// take longer.
const RENEW_GROUPS: u32 = 30;
/// Maximum number of leases written at once.
const RENEW_MAX: usize = 200;
/// How often to look for chats whose lease has expired, and how many are closed at a time.
const CLOSE_EVERY: Duration = Duration::from_secs(5);
const CLOSE_MAX: u32 = 1_000;

impl RoomHost {
    pub(super) async fn keep_talk_leases(self: &Arc<Self>) {
        let term = self.options.session_lease;
        let lease = HeldLease::new(term.renewed_every(term.renew_every / RENEW_GROUPS));
        let mut groups = (0..RENEW_GROUPS).cycle();

        lease
            .keep(&**self.parts.clock(), |renewal| {
                self.renew_group(groups.next().unwrap_or_default(), renewal)
            })
            .await;
    }

    /// Renews the talks in this group, and reads the changes that were not announced. After a lapse, all are renewed at
    /// once, which reopens the chats that were closed. Returns true, which says that the lease is in use.
    async fn renew_group(self: &Arc<Self>, group: u32, renewal: LeaseRenewal) -> PortResult<bool> {
        let rooms: Vec<Arc<LocalRoom>> = (self.local_rooms.lock().values())
            .filter(|local| {
                renewal.has_lapsed
                    || local.id.0.as_u128() % u128::from(RENEW_GROUPS) == u128::from(group)
            })
            .filter(|local| self.has_listeners(local.id))
            .cloned()
            .collect();

        for rooms in rooms.chunks(RENEW_MAX) {
            let ids: Vec<_> = rooms.iter().map(|local| local.id).collect();
            self.register_as_holder(&ids).await;

            let opened_at = None;
            self.store()
                .lease_chats(&ids, opened_at, renewal.until)
                .await?;
            self.follow_changes(rooms).await?;
        }

        Ok(true)
    }

    /// Tells the cache that news of these talks is to be pushed here. If that fails, which the cache logs, it comes
    /// through the store until the next renewal.
    pub(super) async fn register_as_holder(&self, talks: &[ConversationId]) {
        let length = self.options.session_lease.length;
        let _ = self.cache.hold(&self.here, talks, length).await;
    }

    pub(super) async fn keep_closing_chats(&self) {
        loop {
            let now = self.parts.clock().now();
            let contact = &self.parts.process.contact;
            let expired_before = contact.expired_before(self.options.session_lease, now);

            match self
                .store()
                .close_ended_chats(expired_before, CLOSE_MAX)
                .await
            {
                Ok(0) => {}
                Ok(sessions) => tracing::info!(sessions, "closed sessions whose lease expired"),
                Err(error) => tracing::warn!(%error, "sessions can't be closed yet"),
            }

            sleep(CLOSE_EVERY).await;
        }
    }
}
