//! Counts what a retention would delete.

use crate::PortResult;
use crate::archive::{HistoryFilter, HistoryKind};
use crate::store::ExpiryStore;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::retention::{Retention, RetentionScope};
use std::fmt;
use uuid::Uuid;

/// A preview counts no more items of one kind than this, so that it is quick in a large store.
const COUNTED_MAX: u32 = 100_000;
/// No data is dated this far ahead, even by a wrong clock.
const FAR_AHEAD: TimeDelta = TimeDelta::days(36_500);

pub const CHATS: &str = "chats";
pub const ROOMS: &str = "rooms";
pub const NOTEBOOK_ENTRIES: &str = "notebook entries";

pub fn noun_for(kind: HistoryKind) -> &'static str {
    match kind {
        HistoryKind::Happenings => "live events",
        other => other.as_str(),
    }
}

/// How many items of each kind have expired or would expire.
#[derive(Debug, Default)]
pub struct ExpiryCounts {
    counts: Vec<(&'static str, u64)>,
    /// The number at which counting stopped.
    limit: Option<u64>,
}

impl ExpiryCounts {
    /// What `retention` would delete at the time `at`.
    pub async fn preview(
        store: &dyn ExpiryStore,
        scope: &RetentionScope,
        retention: Retention,
        at: DateTime<Utc>,
    ) -> PortResult<Self> {
        match retention.cutoff(at) {
            Some(before) => count_expired(store, scope, before, COUNTED_MAX).await,
            None => Ok(Self::default()),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.counts.is_empty()
    }

    pub fn merge(&mut self, other: Self) {
        self.limit = self.limit.or(other.limit);
        for (noun, count) in other.counts {
            self.add(noun, count);
        }
    }

    pub fn add(&mut self, noun: &'static str, added: u64) {
        match self
            .counts
            .iter_mut()
            .find(|(counted_noun, _)| *counted_noun == noun)
        {
            Some((_, count)) => *count += added,
            None if added > 0 => self.counts.push((noun, added)),
            None => {}
        }
    }
}

impl fmt::Display for ExpiryCounts {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_empty() {
            return f.write_str("nothing");
        }
        let kinds = self.counts.iter().map(|(noun, count)| {
            let suffix = if self.limit.is_some_and(|limit| *count >= limit) {
                " or more"
            } else {
                ""
            };
            format!("{noun}: {count}{suffix}")
        });
        f.write_str(&kinds.collect::<Vec<_>>().join(", "))
    }
}

/// True if the store has nothing that any retention could delete from this scope.
pub async fn is_empty(
    store: &dyn ExpiryStore,
    scope: &RetentionScope,
    now: DateTime<Utc>,
) -> PortResult<bool> {
    Ok(count_expired(store, scope, now + FAR_AHEAD, 1)
        .await?
        .is_empty())
}

/// Counts the items that are older than `before`, up to `limit` of each kind.
async fn count_expired(
    store: &dyn ExpiryStore,
    scope: &RetentionScope,
    before: DateTime<Utc>,
    limit: u32,
) -> PortResult<ExpiryCounts> {
    let mut counts = ExpiryCounts {
        limit: Some(limit.into()),
        ..ExpiryCounts::default()
    };

    match scope {
        RetentionScope::World(world) => {
            for kind in HistoryKind::ALL {
                let filter = HistoryFilter {
                    world: world.clone(),
                    kind,
                    before,
                };
                counts.add(noun_for(kind), store.count_history(&filter, limit).await?);
            }
        }
        RetentionScope::Talks => {
            let chats = store.idle_chats(before, Uuid::nil(), limit).await?;
            counts.add(CHATS, chats.len() as u64);
            let rooms = store.idle_rooms(before, Uuid::nil(), limit).await?;
            counts.add(ROOMS, rooms.len() as u64);
            let entries = store.count_idle_notebook_entries(before).await?;
            counts.add(NOTEBOOK_ENTRIES, entries);
        }
    }
    Ok(counts)
}
