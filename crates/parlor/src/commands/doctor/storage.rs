//! How large is the store, how long will its room last, what does it keep, and does anything hold it up?

use super::Finding;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::World;
use parlor_ports::PortResult;
use parlor_ports::housekeeping::StoreGrowth;
use parlor_ports::store::{LIVE_VIEW_PATIENCE, Store};
use parlor_server::config::Settings;
use parlor_server::worlds;
use std::sync::Arc;

const DAYS_LEFT_MIN: f64 = 7.0;
/// A rate from a shorter time is shown, but fails no check.
const TRUSTED_SPAN: TimeDelta = TimeDelta::hours(1);

pub(super) async fn findings(
    settings: &Settings,
    store: &dyn Store,
    worlds: &[Arc<World>],
    now: DateTime<Utc>,
) -> Vec<Finding> {
    if !store.keeps_lines() {
        return Vec::new();
    }
    let look = async {
        let growth = StoreGrowth::of(store.size().await?, &store.size_samples().await?, now);
        let mut findings = vec![size(&growth), retention(settings, store, worlds).await?];
        let delay = store.live_view_delay(LIVE_VIEW_PATIENCE).await?;
        findings.extend(delay.map(|delay| Finding::bad("live", delay.what, delay.remedy)));
        PortResult::Ok(findings)
    };
    look.await
        .unwrap_or_else(|error| vec![Finding::bad("size", error, "check the store")])
}

/// Of the worlds that are named, and of the bundled ones that the store has seen.
async fn retention(
    settings: &Settings,
    store: &dyn Store,
    named: &[Arc<World>],
) -> PortResult<Finding> {
    let mut known = named.to_vec();
    let mut others = Vec::new();
    for name in store.worlds().await? {
        if named.iter().all(|world| world.name != name) {
            match worlds::load_bundled(name.as_str()) {
                Ok(world) => known.push(world),
                Err(_) => others.push(name.to_string()),
            }
        }
    }
    let policy = settings.retention_policy(store).await?;
    let mut detail = format!("keeps {}", policy.in_words(known.iter().map(Arc::as_ref)));
    if !others.is_empty() {
        detail += &format!("; unknown without --world FILE: {}", others.join(", "));
    }
    Ok(Finding::good("retention", detail))
}

fn size(growth: &StoreGrowth) -> Finding {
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
        let remedy =
            "shorten the setting 'retention', move old months out (`parlor archive`), or make room";
        return Finding::bad("size", detail, remedy);
    }
    Finding::good("size", detail)
}
