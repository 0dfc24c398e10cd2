//! What all requests to other people's servers have in common.

use chrono::{DateTime, Utc};
use std::time::Duration;

/// Sent with every request, because common firewalls refuse requests without a user agent.
pub const USER_AGENT: &str = concat!("parlor/", env!("CARGO_PKG_VERSION"));

/// Parses a `Retry-After` value: seconds or a date (RFC 9110, 10.2.3).
pub fn retry_after(value: &str, now: DateTime<Utc>) -> Option<Duration> {
    parse_wait_seconds(value).or_else(|| {
        let date = DateTime::parse_from_rfc2822(value.trim()).ok()?;
        Some((date.to_utc() - now).to_std().unwrap_or_default())
    })
}

/// Parses a whole or fractional number of seconds, up to a year.
pub fn parse_wait_seconds(text: &str) -> Option<Duration> {
    let seconds: f64 = text.trim().parse().ok()?;
    if (0.0..31_536_000.0).contains(&seconds) {
        Some(Duration::from_secs_f64(seconds))
    } else {
        None
    }
}
