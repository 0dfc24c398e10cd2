//! Monitors the store: measures its growth, refreshes its query plans, and warns if something delays the live view.

use chrono::TimeDelta;
use parlor_model::Clock;
use parlor_ports::PortResult;
use parlor_ports::store::{LIVE_VIEW_PATIENCE, Store};
use parlor_ports::store_size::{SizeSample, StoreGrowth};
use parlor_telemetry::metric;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

const MEASURE_EVERY: Duration = Duration::from_secs(30);
const SAMPLE_EVERY: TimeDelta = TimeDelta::hours(1);
const DELAY_POLL_EVERY: Duration = Duration::from_secs(5);
const PLANS_EVERY: Duration = Duration::from_secs(2);
const WARN_EVERY: Duration = Duration::from_secs(60);
/// Stands for "never" in the metric.
const DAYS_MAX: f64 = 36_500.0;

pub struct StoreWatch {
    pub store: Arc<dyn Store>,
    pub clock: Arc<dyn Clock>,
    /// The disk space that the operator has given the store.
    pub capacity_bytes: Option<u64>,
}

impl StoreWatch {
    /// Runs until cancelled. It does not warn of an outage, because the roles that need the store already do.
    pub async fn run(self, cancel: CancellationToken) {
        tokio::select! {
            () = cancel.cancelled() => {}
            () = self.watch_size() => {}
            () = self.watch_plans() => {}
            () = self.watch_live_view() => {}
        }
    }

    async fn watch_size(&self) {
        loop {
            if let Err(error) = self.measure().await {
                tracing::debug!(%error, "the store's size is not known");
            }
            sleep(MEASURE_EVERY).await;
        }
    }

    /// Reports the store's size and growth as metrics, and stores the size as a sample if one is due.
    async fn measure(&self) -> PortResult<()> {
        let size = self.store.size().await?;
        let mut samples = self.store.size_samples().await?;
        let sample = SizeSample {
            at: self.clock.now(),
            bytes: size.bytes,
            capacity_bytes: self.capacity_bytes,
        };
        // The absolute difference also covers a clock that was set back.
        let is_due = samples.last().is_none_or(|last| {
            (sample.at - last.at).abs() >= SAMPLE_EVERY
                || last.capacity_bytes != sample.capacity_bytes
        });
        samples.push(sample);

        let growth = StoreGrowth::of(size, &samples, sample.at);
        metrics::gauge!(metric::STORE_BYTES).set(size.bytes as f64);
        metrics::gauge!(metric::STORE_GROWTH).set(growth.bytes_per_day.unwrap_or_default());
        if growth.size.free_bytes.is_some() {
            metrics::gauge!(metric::STORE_DAYS_LEFT)
                .set(growth.days_until_full().unwrap_or(DAYS_MAX).min(DAYS_MAX));
        }

        if is_due {
            self.store.add_size_sample(sample).await?;
        }
        Ok(())
    }

    async fn watch_plans(&self) {
        loop {
            sleep(PLANS_EVERY).await;
            if let Err(error) = self.store.refresh_plans().await {
                tracing::debug!(%error, "the store's plans stay as they are");
            }
        }
    }

    async fn watch_live_view(&self) {
        loop {
            sleep(DELAY_POLL_EVERY).await;
            if let Ok(Some(delay)) = self.store.live_view_delay(LIVE_VIEW_PATIENCE).await {
                tracing::warn!("{}: {}", delay.problem, delay.remedy);
                sleep(WARN_EVERY).await;
            }
        }
    }
}
