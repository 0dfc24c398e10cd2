//! Deletes what is older than its retention.
//!
//! Each step is a transaction that finds what it deletes, so the role needs neither a lease nor a memory: it may die
//! at any point, and of several that run, one gets each item. An idle server only reads.

mod policy;

pub use policy::{RetentionPolicy, RetentionSetting};

use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::{Clock, ConversationStatus, World};
use parlor_ports::PortResult;
use parlor_ports::archive::{HistoryChange, HistoryFilter, HistoryKind};
use parlor_ports::store::Store;
use parlor_ports::worlds::Worlds;
use parlor_telemetry::metric;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use uuid::Uuid;

const ROUND_EVERY: Duration = Duration::from_secs(60);
/// No index finds idle talks, since every line would have to update it.
const TALKS_EVERY: TimeDelta = TimeDelta::hours(1);
const RECLAIM_EVERY: TimeDelta = TimeDelta::days(1);
/// Items in one step.
const STEP_MAX: u32 = 100;
/// The pause after a step is this many times as long as the step, up to a limit.
const PAUSE_FACTOR: u32 = 2;
const PAUSE_MAX: Duration = Duration::from_secs(1);

pub struct RetentionRole {
    store: Arc<dyn Store>,
    clock: Arc<dyn Clock>,
    policy: RetentionPolicy,
    talks_due_at: DateTime<Utc>,
    reclaim_due_at: DateTime<Utc>,
    has_room_to_reclaim: bool,
}

impl RetentionRole {
    pub fn new(store: Arc<dyn Store>, clock: Arc<dyn Clock>, policy: RetentionPolicy) -> Self {
        let now = clock.now();
        Self {
            store,
            clock,
            policy,
            talks_due_at: now,
            reclaim_due_at: now,
            has_room_to_reclaim: false,
        }
    }

    pub async fn run(mut self, worlds: Worlds, cancel: CancellationToken) {
        while let Some(done) = cancel.run_until_cancelled(self.round(&worlds.all())).await {
            if let Err(error) = done {
                tracing::warn!(%error, "what has expired can't be deleted, trying again in a minute");
            }
            cancel.run_until_cancelled(sleep(ROUND_EVERY)).await;
        }
    }

    /// Deletes all that has expired by now.
    pub async fn round(&mut self, worlds: &[Arc<World>]) -> PortResult<()> {
        let now = self.clock.now();
        for world in worlds {
            let Some(before) = self.policy.of(world).cutoff(now) else {
                continue;
            };
            for kind in HistoryKind::ALL {
                self.expire(&HistoryFilter {
                    world: world.name.clone(),
                    kind,
                    before,
                })
                .await?;
            }
        }
        if let Some(before) = self.policy.talks.cutoff(now)
            && self.talks_due_at <= now
        {
            self.expire_chats(before).await?;
            self.expire_rooms(before).await?;
            while gently(self.store.expire_notebooks(before, STEP_MAX)).await? {}
            self.talks_due_at = now + TALKS_EVERY;
        }
        if self.has_room_to_reclaim && self.reclaim_due_at <= now {
            self.reclaim_due_at = now + RECLAIM_EVERY;
            self.store.reclaim_space(HistoryChange::Expired).await?;
            self.has_room_to_reclaim = false;
        }
        Ok(())
    }

    async fn expire(&mut self, filter: &HistoryFilter) -> PortResult<()> {
        loop {
            let deleted = gently(self.store.expire_history(filter, STEP_MAX)).await?;
            count(filter.kind.as_str(), deleted);
            self.has_room_to_reclaim |= deleted > 0;
            if deleted < STEP_MAX as usize {
                return Ok(());
            }
        }
    }

    /// As if their owners deleted them, so summaries go too and webhooks are told.
    async fn expire_chats(&self, before: DateTime<Utc>) -> PortResult<()> {
        let mut after = Uuid::nil();
        loop {
            let idle = self.store.idle_chats(before, after, STEP_MAX).await?;
            let Some(last) = idle.last() else {
                return Ok(());
            };
            after = last.id.0;
            for talk in idle {
                // Its owner may have come back meanwhile.
                let chat = self.store.session(talk.id).await?;
                if chat.is_some_and(|chat| {
                    chat.status == ConversationStatus::Closed && chat.updated_at < before
                }) {
                    let is_deleted = gently(self.store.delete_session(talk.id, talk.owner)).await?;
                    count("talks", is_deleted.into());
                }
            }
        }
    }

    async fn expire_rooms(&self, before: DateTime<Utc>) -> PortResult<()> {
        let mut after = Uuid::nil();
        loop {
            let idle = self.store.idle_rooms(before, after, STEP_MAX).await?;
            let Some(last) = idle.last() else {
                return Ok(());
            };
            after = last.id.0;
            // A host that was killed stays in its rooms until somebody opens them.
            let hosts = self.store.room_hosts_since(before).await?;
            for talk in idle {
                let Some(room) = self.store.room(talk.id).await? else {
                    continue;
                };
                let is_visited = room
                    .members
                    .iter()
                    .flat_map(|member| &member.hosts)
                    .any(|host| hosts.contains(host));
                if room.updated_at < before && !is_visited {
                    gently(self.store.delete_room(talk.id)).await?;
                    count("talks", 1);
                }
            }
        }
    }
}

/// Takes a step, then leaves the store to the others for a while.
async fn gently<T>(step: impl Future<Output = T>) -> T {
    let began = Instant::now();
    let result = step.await;
    sleep((began.elapsed() * PAUSE_FACTOR).min(PAUSE_MAX)).await;
    result
}

fn count(kind: &'static str, deleted: usize) {
    metrics::counter!(metric::EXPIRED, "kind" => kind).increment(deleted as u64);
}
