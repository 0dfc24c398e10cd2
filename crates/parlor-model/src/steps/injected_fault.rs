//! Faults that are injected on purpose, to see how a server handles them.

#![expect(
    rustdoc::broken_intra_doc_links,
    reason = "editors show these comments, and brackets name a table"
)]

use crate::conversations::pace::Pace;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Default duration of a fault.
const DURATION_DEFAULT: Duration = Duration::from_secs(30);
const DURATION_MAX: Duration = Duration::from_hours(1);
/// Longest time for which a message is held.
const HOLD_MAX: Duration = Duration::from_mins(1);

/// What goes wrong.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum FaultKind {
    /// Messages arrive late.
    #[default]
    Delay,
    /// Messages arrive twice.
    Double,
    /// Some messages are overtaken by later ones.
    Reorder,
    /// Messages get lost on their way to a consumer, until the broker hands them out again.
    Lose,
    /// The network to the broker is cut: no answer, and no error.
    Cut,
    /// The disk is full: nothing can be stored.
    DiskFull,
    /// Consumers handle one message at a time, with a delay for each.
    Slow,
    /// The broker is gone, and refuses everything.
    BrokerAway,
}

impl FaultKind {
    pub const ALL: [Self; 8] = [
        Self::Delay,
        Self::Double,
        Self::Reorder,
        Self::Lose,
        Self::Cut,
        Self::DiskFull,
        Self::Slow,
        Self::BrokerAway,
    ];

    /// Its name in files, commands and routes.
    pub fn name(self) -> &'static str {
        match self {
            Self::Delay => "delay",
            Self::Double => "double",
            Self::Reorder => "reorder",
            Self::Lose => "lose",
            Self::Cut => "cut",
            Self::DiskFull => "disk-full",
            Self::Slow => "slow",
            Self::BrokerAway => "broker-away",
        }
    }

    pub fn description(self) -> &'static str {
        match self {
            Self::Delay => "messages arrive late",
            Self::Double => "messages arrive twice",
            Self::Reorder => "some messages are overtaken by later ones",
            Self::Lose => "messages get lost on their way, until the broker hands them out again",
            Self::Cut => "the network to the broker is cut: no answer, and no error",
            Self::DiskFull => "the disk is full: nothing can be stored",
            Self::Slow => "consumers take one message at a time, and take their time",
            Self::BrokerAway => "the broker is gone, and refuses everything",
        }
    }

    /// Looks up a kind by name. The error suggests valid names.
    pub fn from_name(name: &str) -> Result<Self, String> {
        let found = Self::ALL.into_iter().find(|kind| kind.name() == name);
        found.ok_or_else(|| {
            let hint =
                crate::text::spelling::suggest(name, "the faults", Self::ALL.map(Self::name));
            format!("there is no such fault: {}", hint.unwrap_or_default())
        })
    }

    /// The default time for which it holds a message, and the default share of messages affected; `None` if that
    /// does not apply to this kind.
    fn defaults(self) -> (Option<Duration>, Option<f64>) {
        match self {
            Self::Delay => (Some(Duration::from_secs(2)), Some(1.0)),
            Self::Double => (None, Some(1.0)),
            Self::Reorder => (Some(Duration::from_secs(2)), Some(0.5)),
            Self::Lose => (Some(Duration::from_secs(5)), Some(0.25)),
            Self::Slow => (Some(Duration::from_millis(500)), None),
            Self::Cut | Self::DiskFull | Self::BrokerAway => (None, None),
        }
    }
}

/// A validated fault.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct InjectedFault {
    pub kind: FaultKind,
    /// The delay between the request and the start of the fault.
    pub starts_after: Duration,
    /// How long until it ends by itself.
    pub duration: Duration,
    /// How long it holds a message, for kinds that do.
    pub hold_time: Option<Duration>,
    /// The share of messages affected, for kinds that can affect only some.
    pub share: Option<f64>,
}

/// [[faults]]: a fault to inject, if the server was started with --faults. It affects all worlds on that server.
#[derive(Debug, Clone, Default, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(extend("required" = ["kind"]))]
pub struct FaultTable {
    /// What goes wrong.
    pub kind: FaultKind,
    /// How long after the server's start it begins ("10s"). Default: immediately.
    #[schemars(with = "String")]
    pub after: Option<String>,
    /// How long it lasts, at most "60m". Default: "30s".
    #[serde(rename = "for")]
    #[schemars(with = "String")]
    pub lasts: Option<String>,
    /// How long "delay", "reorder", "lose" and "slow" hold a message, at most "1m".
    #[schemars(with = "String")]
    pub by: Option<String>,
    /// The share of messages that "delay", "double", "reorder" and "lose" affect: above 0, up to 1.
    #[schemars(with = "f64")]
    pub share: Option<f64>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("'{key}' {problem}")]
pub struct InvalidFault {
    pub key: &'static str,
    problem: String,
}

impl FaultTable {
    /// The fault that the table describes, unless a value is out of range or does not apply to its kind.
    pub fn checked(&self) -> Result<InjectedFault, InvalidFault> {
        let (default_hold, default_share) = self.kind.defaults();
        let inapplicable_key = if self.by.is_some() && default_hold.is_none() {
            Some("by")
        } else if self.share.is_some() && default_share.is_none() {
            Some("share")
        } else {
            None
        };
        if let Some(key) = inapplicable_key {
            let kind = self.kind.name();
            let problem = format!("does not apply to the fault '{kind}': leave it out");
            return Err(InvalidFault { key, problem });
        }

        let is_share_valid = self.share.is_none_or(|share| share > 0.0 && share <= 1.0);
        if !is_share_valid {
            return Err(InvalidFault {
                key: "share",
                problem: "must be above 0 and at most 1: 0.25 is every fourth message".to_owned(),
            });
        }

        Ok(InjectedFault {
            kind: self.kind,
            starts_after: parse_duration("after", self.after.as_deref(), DURATION_MAX)?
                .unwrap_or_default(),
            duration: parse_duration("for", self.lasts.as_deref(), DURATION_MAX)?
                .unwrap_or(DURATION_DEFAULT),
            hold_time: parse_duration("by", self.by.as_deref(), HOLD_MAX)?.or(default_hold),
            share: self.share.or(default_share),
        })
    }
}

/// Parses the value of `key`, if the table has one.
fn parse_duration(
    key: &'static str,
    text: Option<&str>,
    max: Duration,
) -> Result<Option<Duration>, InvalidFault> {
    let Some(text) = text else {
        return Ok(None);
    };
    match text.parse().map(Pace::duration) {
        Ok(time) if time <= max => Ok(Some(time)),
        _ => {
            let minutes = max.as_secs() / 60;
            let problem = format!(
                "must be a duration with a unit, such as 500ms or 20s, and at most {minutes}m"
            );
            Err(InvalidFault { key, problem })
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fault_kind_has_the_same_name_in_json_and_when_parsed() {
        for kind in FaultKind::ALL {
            assert_eq!(serde_json::json!(kind), kind.name());
            assert_eq!(FaultKind::from_name(kind.name()), Ok(kind));
        }
        assert!(
            FaultKind::from_name("duble")
                .unwrap_err()
                .contains("'double'")
        );
    }

    #[test]
    fn an_invalid_fault_is_reported_with_its_key() {
        for (fault, key) in [
            ("kind = 'cut'\nshare = 0.5", "share"),
            ("kind = 'lose'\nshare = 25", "share"),
            ("kind = 'double'\nby = '1s'", "by"),
            ("kind = 'slow'\nfor = '61m'", "for"),
            ("kind = 'slow'\nafter = '10'", "after"),
        ] {
            assert_eq!(
                toml::from_str::<FaultTable>(fault)
                    .unwrap()
                    .checked()
                    .unwrap_err()
                    .key,
                key
            );
        }
    }
}
