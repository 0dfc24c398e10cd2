//! The archive port: removes what a world's characters did among themselves from the store, either permanently or into
//! an archive, and restores it.
//!
//! Items are processed one by one, each together with its dependent rows, so a process may die between any two calls,
//! and several processes may make calls at once. Current state is never removed: who is where, counts, feeds, and the
//! positions that were already assigned.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Datelike, Months, NaiveDate, Utc};
use parlor_macros::delegable;
use parlor_model::Slug;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;
use std::str::FromStr;

/// A calendar month, in UTC.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Month(NaiveDate);

impl Month {
    pub fn of(time: DateTime<Utc>) -> Self {
        let day = time.date_naive();
        Self(day.with_day(1).unwrap_or(day))
    }

    /// How many of these times are in each month.
    pub fn count_by_month(times: impl IntoIterator<Item = DateTime<Utc>>) -> BTreeMap<Self, i64> {
        let mut counts = BTreeMap::new();
        for time in times {
            *counts.entry(Self::of(time)).or_default() += 1;
        }
        counts
    }

    /// The message for somebody who requests `what`, which is in this month's archive.
    pub fn archive_notice(self, what: impl fmt::Display) -> String {
        format!(
            "{what} was archived with {self}: `parlor archive --restore messages-{self}.jsonl.gz` puts it back"
        )
    }

    /// The first instant of the month.
    pub fn begins(self) -> DateTime<Utc> {
        self.0.and_time(chrono::NaiveTime::MIN).and_utc()
    }

    /// The first instant after the month.
    pub fn ends(self) -> DateTime<Utc> {
        self.next().begins()
    }

    #[must_use]
    pub fn next(self) -> Self {
        let next = self.0.checked_add_months(Months::new(1));
        Self(next.unwrap_or(NaiveDate::MAX))
    }
}

impl fmt::Display for Month {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0.format("%Y-%m"))
    }
}

/// The error for a text that is not of the form `YYYY-MM`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("not a month such as 2026-01")]
pub struct NoMonth;

impl FromStr for Month {
    type Err = NoMonth;
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        NaiveDate::parse_from_str(&format!("{text}-01"), "%Y-%m-%d")
            .map(Self)
            .map_err(|_| NoMonth)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum HistoryKind {
    /// Entries of the log of changes that are not messages.
    Happenings,
    /// Conversations with their messages. A conversation is kept while it or one of its side threads is active, or
    /// while the outbox has a row for it.
    Conversations,
    /// Posts with their messages and likes.
    Posts,
    /// Two kinds of move in the current run are kept: those in transit, and the starts of groups, which prevent a group
    /// from continuing twice.
    Moves,
}

impl HistoryKind {
    /// In the order of removal: happenings refer to the others.
    pub const ALL: [Self; 4] = [
        Self::Happenings,
        Self::Conversations,
        Self::Posts,
        Self::Moves,
    ];

    pub fn as_str(self) -> &'static str {
        match self {
            Self::Happenings => "happenings",
            Self::Conversations => "conversations",
            Self::Posts => "posts",
            Self::Moves => "moves",
        }
    }

    /// True if people request such items by id, so that the id of an archived item is remembered.
    pub fn is_requested_by_id(self) -> bool {
        matches!(self, Self::Conversations | Self::Posts)
    }
}

/// Selects the items that have ended and have no message at or after `before`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HistoryFilter {
    pub world: Slug,
    pub kind: HistoryKind,
    pub before: DateTime<Utc>,
}

/// One conversation, post, move or happening, as the store keeps it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HistoryItem {
    /// The time that determines its month.
    pub at: DateTime<Utc>,
    /// A key that only the store interprets.
    pub key: String,
    /// Its rows, grouped by table, as a JSON object on one line.
    pub rows: String,
}

/// What is done with history items.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HistoryChange {
    Expired,
    Archived,
    Restored,
}

impl HistoryChange {
    /// How much each item adds to the number of items that have been removed from the store.
    pub fn removed_delta(self) -> i64 {
        if self == Self::Restored { -1 } else { 1 }
    }

    /// How much each item adds to the number of items that are in archives.
    pub fn archived_delta(self) -> i64 {
        if self == Self::Expired {
            0
        } else {
            self.removed_delta()
        }
    }
}

/// Removes and restores history. Each call is one transaction, which also updates the word index.
#[async_trait]
#[delegable]
pub trait Archive: Send + Sync {
    /// Deletes up to `limit` items, oldest first, and returns how many. Writes nothing if there are none.
    async fn expire_history(&self, filter: &HistoryFilter, limit: u32) -> PortResult<usize>;

    /// How many items there are, counting no further than `limit`.
    async fn count_history(&self, filter: &HistoryFilter, limit: u32) -> PortResult<u64>;

    /// Up to `limit` items, oldest first.
    async fn history(
        &self,
        filter: &HistoryFilter,
        after: Option<&HistoryItem>,
        limit: u32,
    ) -> PortResult<Vec<HistoryItem>>;

    /// Deletes the given items if they are unchanged since [`Self::history`] returned them. Returns how many were
    /// deleted.
    async fn remove_archived(
        &self,
        world: &Slug,
        kind: HistoryKind,
        items: &[HistoryItem],
    ) -> PortResult<usize>;

    /// Restores items to their old positions, and returns how many. Skips items that already exist, and those of
    /// deleted accounts.
    ///
    /// # Errors
    /// Terminal if they do not fit this store.
    async fn restore_history(
        &self,
        world: &Slug,
        kind: HistoryKind,
        items: &[HistoryItem],
    ) -> PortResult<usize>;

    /// Restores lines from an archive in the original format, which has only messages. Returns how many were missing
    /// from the store.
    ///
    /// # Errors
    /// Terminal if the rows come from another kind of store.
    async fn restore_messages(&self, month: Month, rows: &[String]) -> PortResult<u64>;

    /// Frees the space that removed items still occupy, in separate short transactions. After archiving, SQLite's file
    /// also shrinks; after expiry, the space is reused for new data.
    async fn reclaim_space(&self, after: HistoryChange) -> PortResult<()>;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_month_is_parsed_and_has_a_start_and_an_end() {
        let month: Month = "2025-12".parse().unwrap();
        assert_eq!(month.to_string(), "2025-12");
        assert_eq!(month.begins().to_rfc3339(), "2025-12-01T00:00:00+00:00");
        assert_eq!(month.ends().to_rfc3339(), "2026-01-01T00:00:00+00:00");
        assert_eq!(
            Month::of(month.ends() - chrono::TimeDelta::seconds(1)),
            month
        );
        assert!("2025-13".parse::<Month>().is_err() && "12-2025".parse::<Month>().is_err());
    }
}
