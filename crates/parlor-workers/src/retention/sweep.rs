//! Deletes what has expired in one scope, and logs what went.
//!
//! Each step is a transaction that finds what it deletes, so a sweep needs no lease: it may be killed at any point, and
//! of several that run, one gets each item.

use super::describe::format_minute;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_model::retention::{Retention, RetentionScope};
use parlor_ports::PortResult;
use parlor_ports::archive::{HistoryFilter, HistoryKind};
use parlor_ports::expiry::{CHATS, ExpiryCounts, NOTEBOOK_ENTRIES, ROOMS, noun_for};
use parlor_ports::store::ExpiryStore;
use parlor_telemetry::metric;
use std::time::{Duration, Instant};
use tokio::time::sleep;
use uuid::Uuid;

/// Items in one step.
const STEP_MAX: u32 = 100;
/// The pause after a step is this many times as long as the step, up to a limit.
const PAUSE_FACTOR: u32 = 2;
const PAUSE_MAX: Duration = Duration::from_secs(1);
/// A long sweep logs this often, so that little goes unreported if its process is killed.
const LOG_EVERY: Duration = Duration::from_secs(5);

pub(super) struct RetentionSweep<'a> {
    store: &'a dyn ExpiryStore,
    scope: RetentionScope,
    retention: Retention,
    /// What is older than this has expired.
    cutoff: DateTime<Utc>,
    unlogged: ExpiryCounts,
    logged_at: Instant,
    has_deleted: bool,
}

impl<'a> RetentionSweep<'a> {
    /// `None` if this retention keeps everything.
    pub(super) fn new(
        store: &'a dyn ExpiryStore,
        scope: RetentionScope,
        retention: Retention,
        now: DateTime<Utc>,
    ) -> Option<Self> {
        Some(Self {
            store,
            scope,
            retention,
            cutoff: retention.cutoff(now)?,
            unlogged: ExpiryCounts::default(),
            logged_at: Instant::now(),
            has_deleted: false,
        })
    }

    /// Returns whether anything was deleted.
    pub(super) async fn run(mut self) -> PortResult<bool> {
        match self.scope.clone() {
            RetentionScope::World(world) => {
                for kind in HistoryKind::ALL {
                    self.expire_history(world.clone(), kind).await?;
                }
            }
            RetentionScope::Talks => {
                self.expire_chats().await?;
                self.expire_rooms().await?;
                self.expire_notebooks().await?;
            }
        }
        Ok(self.has_deleted)
    }

    /// False once another process has changed the retention or noticed a jump of the clock.
    async fn may_continue(&self) -> PortResult<bool> {
        let (state, _) = self.store.retention_state().await?;
        Ok(state.in_force(&self.scope) == self.retention && state.clock_in_doubt().is_none())
    }

    async fn expire_history(&mut self, world: Slug, kind: HistoryKind) -> PortResult<()> {
        let filter = HistoryFilter {
            world,
            kind,
            before: self.cutoff,
        };
        while self.may_continue().await? {
            let began = Instant::now();
            let deleted = self.store.expire_history(&filter, STEP_MAX).await? as u64;
            self.end_step(began, kind.as_str(), noun_for(kind), deleted)
                .await;
            if deleted < STEP_MAX.into() {
                break;
            }
        }
        Ok(())
    }

    /// Deletes chats as if their owners had, so summaries go too and webhooks are notified.
    async fn expire_chats(&mut self) -> PortResult<()> {
        let mut after = Uuid::nil();
        while self.may_continue().await? {
            let idle = self.store.idle_chats(self.cutoff, after, STEP_MAX).await?;
            let Some(last) = idle.last() else {
                break;
            };
            after = last.id.0;

            for talk in idle {
                // Its owner may have come back meanwhile.
                if self.store.is_idle(talk.id, self.cutoff).await? {
                    let began = Instant::now();
                    let is_deleted = self.store.delete_session(talk.id, talk.owner).await?;
                    self.end_step(began, "talks", CHATS, is_deleted.into())
                        .await;
                }
            }
        }
        Ok(())
    }

    /// Deletes the rooms that have been idle since the cutoff, page by page, unless somebody is still connected to
    /// them.
    async fn expire_rooms(&mut self) -> PortResult<()> {
        let mut after = Uuid::nil();
        while self.may_continue().await? {
            let idle = self.store.idle_rooms(self.cutoff, after, STEP_MAX).await?;
            let Some(last) = idle.last() else {
                break;
            };
            after = last.id.0;

            // A host is a process that holds a member's connection. One that was killed stays listed in its rooms until
            // somebody opens them, so only hosts that have been alive since the cutoff count.
            let live_hosts = self.store.room_hosts_since(self.cutoff).await?;
            for talk in idle {
                let Some(room) = self.store.room(talk.id).await? else {
                    continue;
                };
                let is_visited = room
                    .members
                    .iter()
                    .flat_map(|member| &member.hosts)
                    .any(|host| live_hosts.contains(host));
                if !is_visited && self.store.is_idle(talk.id, self.cutoff).await? {
                    let began = Instant::now();
                    self.store.delete_room(talk.id).await?;
                    self.end_step(began, "talks", ROOMS, 1).await;
                }
            }
        }
        Ok(())
    }

    async fn expire_notebooks(&mut self) -> PortResult<()> {
        while self.may_continue().await? {
            let began = Instant::now();
            let deleted = self.store.expire_notebooks(self.cutoff, STEP_MAX).await?;
            self.end_step(began, "notebooks", NOTEBOOK_ENTRIES, deleted)
                .await;
            if deleted == 0 {
                break;
            }
        }
        Ok(())
    }

    /// Counts what a step has deleted, then leaves the store to others for a while. `label` names the kind of data in
    /// the metric, and `noun` names it in the log.
    async fn end_step(
        &mut self,
        began: Instant,
        label: &'static str,
        noun: &'static str,
        deleted: u64,
    ) {
        metrics::counter!(metric::EXPIRED, "kind" => label).increment(deleted);
        self.unlogged.add(noun, deleted);
        self.has_deleted |= deleted > 0;
        if self.logged_at.elapsed() >= LOG_EVERY {
            self.log();
        }
        sleep((began.elapsed() * PAUSE_FACTOR).min(PAUSE_MAX)).await;
    }

    fn log(&mut self) {
        let deleted = std::mem::take(&mut self.unlogged);
        self.logged_at = Instant::now();
        if !deleted.is_empty() {
            tracing::info!(
                "the retention of {} for {} has deleted what was older than {} ({deleted})",
                self.retention,
                self.scope,
                format_minute(self.cutoff)
            );
        }
    }
}

/// A sweep that fails or is cancelled also logs what it has deleted.
impl Drop for RetentionSweep<'_> {
    fn drop(&mut self) {
        self.log();
    }
}
