//! The archive port: exports the messages of a long-past month from the store as JSON Lines, and restores them.
//!
//! Each line is a message in the store's own representation, so an archive is restored into the same kind of store.
//! Conversations stay in the store, and still report how many messages they had.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Datelike, Months, NaiveDate, Utc};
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

    /// Its first moment.
    pub fn begins(self) -> DateTime<Utc> {
        self.0.and_time(chrono::NaiveTime::MIN).and_utc()
    }

    /// The first moment after it.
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

/// Not `YYYY-MM`.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("not a month such as 2026-01")]
pub struct NoMonth;

impl FromStr for Month {
    type Err = NoMonth;
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let day = NaiveDate::parse_from_str(&format!("{text}-01"), "%Y-%m-%d");
        day.map(Self).map_err(|_| NoMonth)
    }
}

/// A message as a store keeps it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ArchivedRow {
    /// The cursor for continuing after this row.
    pub place: String,
    /// A JSON object in one line.
    pub json: String,
}

/// Exports months from the store and restores them.
#[async_trait]
pub trait Archive: Send + Sync {
    /// The months that are over by `before` and still have messages of ended conversations, with their message
    /// counts; oldest first.
    async fn months_before(&self, before: DateTime<Utc>) -> PortResult<Vec<(Month, u64)>>;

    /// A month's messages from ended conversations, in a stable order, starting after `after`.
    ///
    /// # Errors
    /// Terminal if `after` is not a cursor of this store.
    async fn month_rows(
        &self,
        month: Month,
        after: Option<&str>,
        limit: u32,
    ) -> PortResult<Vec<ArchivedRow>>;

    /// Deletes a month's [`Self::month_rows`] in one transaction. Returns false and deletes nothing if there are no
    /// longer exactly `rows` messages.
    ///
    /// # Errors
    /// Retryable if the store is unavailable, or if a long read of the month is in progress.
    async fn drop_month(&self, month: Month, rows: u64) -> PortResult<bool>;

    /// Restores a month's messages, leaving existing ones unchanged, and returns how many were inserted. They are
    /// not added to the log of changes.
    ///
    /// # Errors
    /// Terminal if the rows come from another kind of store, or their
    /// conversations do not exist.
    async fn put_rows(&self, month: Month, rows: &[String]) -> PortResult<u64>;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_month_has_a_name_and_two_ends() {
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
