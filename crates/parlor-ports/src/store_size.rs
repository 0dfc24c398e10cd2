//! How large a store is, how fast it grows, and how much of it each account takes.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_macros::delegable;
use uuid::Uuid;

/// How long samples of the size are kept.
pub const SIZE_SAMPLES_FOR: TimeDelta = TimeDelta::hours(25);
/// The shortest period over which a growth rate is meaningful.
const GROWTH_SPAN_MIN: TimeDelta = TimeDelta::minutes(1);

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct StoreSize {
    /// The size of the tables and indexes.
    pub bytes: u64,
    /// By how much it can grow; `None` if the free space of its disk is unknown.
    pub free_bytes: Option<u64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SizeSample {
    pub at: DateTime<Utc>,
    pub bytes: u64,
    /// The capacity that the operator has configured for the store.
    pub capacity_bytes: Option<u64>,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub struct StoreGrowth {
    pub size: StoreSize,
    /// The period over which the rate was measured.
    pub span: TimeDelta,
    /// Negative if the store is shrinking; `None` until the samples cover a minute.
    pub bytes_per_day: Option<f64>,
}

impl StoreGrowth {
    /// `samples` are oldest first.
    pub fn of(mut size: StoreSize, samples: &[SizeSample], now: DateTime<Utc>) -> Self {
        let capacity_left = samples
            .last()
            .and_then(|latest| latest.capacity_bytes)
            .map(|capacity| capacity.saturating_sub(size.bytes));
        // The lower of the disk's free space and the remaining capacity counts.
        size.free_bytes = size.free_bytes.into_iter().chain(capacity_left).min();

        let span = samples
            .first()
            .map(|oldest| now - oldest.at)
            .unwrap_or_default();
        let days = span.as_seconds_f64() / TimeDelta::days(1).as_seconds_f64();
        let bytes_per_day = samples
            .first()
            .filter(|_| span >= GROWTH_SPAN_MIN)
            .map(|oldest| (size.bytes as f64 - oldest.bytes as f64) / days);

        Self {
            size,
            span,
            bytes_per_day,
        }
    }

    /// `None` if the store is not growing, or its free space is unknown.
    pub fn days_until_full(&self) -> Option<f64> {
        let free_bytes = self.size.free_bytes?;
        let bytes_per_day = self.bytes_per_day.filter(|rate| *rate > 0.0)?;
        Some(free_bytes as f64 / bytes_per_day)
    }
}

#[async_trait]
#[delegable]
pub trait SizeSamples: Send + Sync {
    /// The stored samples, oldest first.
    async fn size_samples(&self) -> PortResult<Vec<SizeSample>>;

    /// Adds a sample, and deletes those that are not within [`SIZE_SAMPLES_FOR`] before it.
    async fn add_size_sample(&self, sample: SizeSample) -> PortResult<()>;
}

#[async_trait]
#[delegable]
pub trait AccountSizes: Send + Sync {
    /// The bytes of an account's talks, saves, characters, personas and notes, without indexes and embeddings. In a
    /// room, a person's line counts for that person, and all others for the room's owner. It reads all of these rows.
    async fn stored_bytes(&self, account: Uuid) -> PortResult<u64>;
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn days_until_full_uses_the_smaller_of_free_disk_and_capacity() {
        let at = DateTime::UNIX_EPOCH;
        let days = |bytes, free_bytes, capacity_bytes, hours| {
            let samples = [SizeSample {
                at,
                bytes: 100,
                capacity_bytes,
            }];
            StoreGrowth::of(
                StoreSize { bytes, free_bytes },
                &samples,
                at + TimeDelta::hours(hours),
            )
            .days_until_full()
        };
        assert_eq!(days(150, Some(900), None, 12), Some(9.0));
        assert_eq!(days(150, Some(900), Some(350), 12), Some(2.0));
        assert_eq!(days(150, None, None, 12), None);
        assert_eq!(days(150, Some(900), None, 0), None);
        assert_eq!(days(90, Some(900), None, 12), None);
    }
}
