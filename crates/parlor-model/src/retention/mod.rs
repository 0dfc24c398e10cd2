//! How long something is kept, as people write it: `keep`, `36h`, `7d`, `8w`, `1y`.

mod clock;
mod state;

pub use clock::{ClockJump, ClockRecord};
pub use state::{
    NOTICE_PERIOD, RetentionNotice, RetentionRequest, RetentionRule, RetentionScope, RetentionState,
};

use chrono::{DateTime, TimeDelta, Utc};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::ops::RangeInclusive;
use std::str::FromStr;

const HOURS_PER_DAY: u32 = 24;
const HOURS_BY_UNIT: [(char, u32); 4] = [
    ('h', 1),
    ('d', HOURS_PER_DAY),
    ('w', 7 * HOURS_PER_DAY),
    ('y', 365 * HOURS_PER_DAY),
];
/// The minimum is a day, because a repeated request is recognised for that long by the data that the first one stored.
const ALLOWED_HOURS: RangeInclusive<u32> = HOURS_PER_DAY..=100 * 365 * HOURS_PER_DAY;

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum Retention {
    #[default]
    Keep,
    Hours(u32),
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("'{0}' is not a retention: write keep, 36h, 7d, 8w or 1y (from a day to 100 years)")]
pub struct InvalidRetention(String);

impl Retention {
    pub fn is_shorter_than(self, other: Self) -> bool {
        match (self, other) {
            (Self::Keep, _) => false,
            (Self::Hours(_), Self::Keep) => true,
            (Self::Hours(hours), Self::Hours(other_hours)) => hours < other_hours,
        }
    }

    /// The time before which data has expired; `None` if everything is kept.
    pub fn cutoff(self, now: DateTime<Utc>) -> Option<DateTime<Utc>> {
        match self {
            Self::Keep => None,
            Self::Hours(hours) => now.checked_sub_signed(TimeDelta::hours(hours.into())),
        }
    }
}

impl FromStr for Retention {
    type Err = InvalidRetention;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text = text.trim();
        if text == "keep" {
            return Ok(Self::Keep);
        }
        let hours = HOURS_BY_UNIT.into_iter().find_map(|(unit, hours)| {
            let number: u32 = text.strip_suffix(unit)?.trim().parse().ok()?;
            number.checked_mul(hours)
        });
        hours
            .filter(|hours| ALLOWED_HOURS.contains(hours))
            .map(Self::Hours)
            .ok_or_else(|| InvalidRetention(text.chars().take(40).collect()))
    }
}

impl fmt::Display for Retention {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match *self {
            Self::Keep => f.write_str("keep"),
            Self::Hours(hours) if hours.is_multiple_of(HOURS_PER_DAY) => {
                write!(f, "{}d", hours / HOURS_PER_DAY)
            }
            Self::Hours(hours) => write!(f, "{hours}h"),
        }
    }
}

impl TryFrom<String> for Retention {
    type Error = InvalidRetention;
    fn try_from(text: String) -> Result<Self, Self::Error> {
        text.parse()
    }
}

impl From<Retention> for String {
    fn from(retention: Retention) -> Self {
        retention.to_string()
    }
}

/// The operator's setting for how long the conversations among the worlds' characters are kept.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "String", into = "String")]
pub enum RetentionSetting {
    /// As each world's file says, in any store.
    World,
    All(Retention),
}

impl TryFrom<String> for RetentionSetting {
    type Error = String;
    fn try_from(text: String) -> Result<Self, String> {
        if text == "world" {
            return Ok(Self::World);
        }
        text.parse()
            .map(Self::All)
            .map_err(|invalid| format!("{invalid}, or world for what each world's file says"))
    }
}

impl From<RetentionSetting> for String {
    fn from(setting: RetentionSetting) -> Self {
        match setting {
            RetentionSetting::World => "world".to_owned(),
            RetentionSetting::All(retention) => retention.into(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_ambiguous_or_invalid_retention_is_refused() {
        for (text, read) in [
            ("keep", "keep"),
            ("36h", "36h"),
            ("2 w", "14d"),
            ("1y", "365d"),
        ] {
            assert_eq!(text.parse::<Retention>().unwrap().to_string(), read);
        }
        for text in [
            "",
            "0",
            "7",
            "0d",
            "23h",
            "3m",
            "-1d",
            "1.5d",
            "4294967295y",
        ] {
            assert!(text.parse::<Retention>().is_err(), "{text}");
        }
    }
}
