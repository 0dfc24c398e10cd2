//! Checks the store's size and growth, its retention, and whether anything delays the live view.

use super::Finding;
use crate::commands::retention;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_ports::PortResult;
use parlor_ports::store::{LIVE_VIEW_PATIENCE, Store};
use parlor_ports::store_size::StoreGrowth;

const DAYS_LEFT_MIN: f64 = 7.0;
/// A growth rate that was measured over a shorter time is shown, but never fails the check.
const TRUSTED_SPAN: TimeDelta = TimeDelta::hours(1);

pub(super) async fn findings(store: &dyn Store, now: DateTime<Utc>) -> Vec<Finding> {
    if !store.keeps_lines() {
        return Vec::new();
    }
    let checks = async {
        let growth = StoreGrowth::of(store.size().await?, &store.size_samples().await?, now);
        let mut findings = vec![size_finding(&growth)];
        findings.extend(retention_findings(store, now).await?);
        let delay = store.live_view_delay(LIVE_VIEW_PATIENCE).await?;
        findings.extend(delay.map(|delay| Finding::bad("live", delay.problem, delay.remedy)));
        PortResult::Ok(findings)
    };
    checks
        .await
        .unwrap_or_else(|error| vec![Finding::bad("size", error, "check the store")])
}

/// Reports what the servers have recorded in the store, whatever this process's own settings are.
async fn retention_findings(store: &dyn Store, now: DateTime<Utc>) -> PortResult<Vec<Finding>> {
    let (retention_text, waits) = retention::status(store, now).await?;
    let mut findings = vec![Finding::good("retention", retention_text)];
    findings.extend(waits.into_iter().map(|wait| {
        if wait.needs_attention {
            Finding::bad("retention", wait.what, wait.remedy)
        } else {
            Finding::good("retention", wait.what)
        }
    }));
    Ok(findings)
}

fn size_finding(growth: &StoreGrowth) -> Finding {
    let rate = match growth.bytes_per_day {
        Some(rate) => format!("{:+.1} MB a day", rate / 1e6),
        None => "its growth is known once a server has run for a minute".to_owned(),
    };
    let days = growth.days_until_full();
    let outlook = match (days, growth.size.free_bytes) {
        (Some(days), _) => format!("; at that rate the disk is full in {days:.0} days"),
        (None, None) => {
            "; set store_capacity_bytes on the server to see the days until its disk is full"
                .to_owned()
        }
        (None, Some(_)) => String::new(),
    };
    let detail = format!("{:.1} MB, {rate}{outlook}", growth.size.bytes as f64 / 1e6);
    if growth.span >= TRUSTED_SPAN && days.is_some_and(|days| days < DAYS_LEFT_MIN) {
        let remedy = "shorten the setting 'retention' and run `parlor retention --confirm`, move old months to another disk \
             (`parlor archive --dir DIR`), or make room";
        return Finding::bad("size", detail, remedy);
    }
    Finding::good("size", detail)
}
