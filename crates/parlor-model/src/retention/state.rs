//! The retention that is in force, as the store keeps it, and the rules by which it changes.
//!
//! A longer retention applies at once. A shorter one is announced, and applies after a day or when the operator
//! confirms it.

use super::clock::{ClockRecord, RECORD_EVERY, is_without_jump};
use super::{Retention, RetentionSetting};
use crate::Slug;
use chrono::{DateTime, TimeDelta, Utc};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fmt;

/// How long a shorter retention is announced before it takes effect.
pub const NOTICE_PERIOD: TimeDelta = TimeDelta::days(1);

/// What a retention applies to.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub enum RetentionScope {
    /// A world's own life.
    World(Slug),
    /// People's chats, rooms and notebooks.
    Talks,
}

impl fmt::Display for RetentionScope {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::World(name) => write!(f, "{name}"),
            Self::Talks => f.write_str("people's talks"),
        }
    }
}

/// The retention that a process asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetentionRequest {
    pub retention: Retention,
    /// False if it is the value in the world's file.
    pub overrides_file: bool,
    /// True if the process has a setting for it.
    pub is_explicit: bool,
}

/// A shorter retention that is not in force yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetentionNotice {
    pub request: RetentionRequest,
    /// When its day of notice begins.
    announced_at: DateTime<Utc>,
    /// When a process last asked for it. It lapses if none does, so a mistake that was undone has no later effect.
    renewed_at: DateTime<Utc>,
}

impl RetentionNotice {
    pub fn takes_effect_at(&self) -> DateTime<Utc> {
        self.announced_at + NOTICE_PERIOD
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetentionRule {
    pub in_force: Retention,
    /// True if a setting chose it, so that the world's file doesn't change it.
    pub overrides_file: bool,
    pub notice: Option<RetentionNotice>,
}

impl RetentionRule {
    fn adopt(&mut self, request: RetentionRequest) {
        self.in_force = request.retention;
        self.overrides_file = request.overrides_file;
    }

    /// Adopts a retention that is not shorter. Announces a shorter one, and adopts it once its notice has run out.
    fn request(&mut self, request: RetentionRequest, now: DateTime<Utc>, clock: ClockRecord) {
        // A process without the setting leaves alone what another process has announced with it.
        let may_change_notice =
            request.is_explicit || self.notice.is_none_or(|notice| !notice.request.is_explicit);

        if !request.retention.is_shorter_than(self.in_force) {
            self.adopt(request);
            self.notice.take_if(|_| may_change_notice);
            return;
        }
        if !may_change_notice {
            return;
        }

        let trusts_clock = clock.jump.is_none();
        match &mut self.notice {
            Some(notice) if notice.request == request => {
                if trusts_clock {
                    // A notice that was dated ahead while the clock was in doubt begins now at the latest.
                    notice.announced_at = notice.announced_at.min(now);
                }
                if trusts_clock && notice.takes_effect_at() <= now {
                    self.confirm();
                } else if now - notice.renewed_at >= RECORD_EVERY {
                    notice.renewed_at = now;
                }
            }
            _ => {
                // Correcting a clock that is behind must not use up the day of notice.
                let postponed_to = clock.waits_until().filter(|_| clock.is_behind());
                self.notice = Some(RetentionNotice {
                    request,
                    announced_at: postponed_to.unwrap_or(now),
                    renewed_at: now,
                });
            }
        }
    }

    /// Puts the announced retention into force, if there is one.
    fn confirm(&mut self) {
        if let Some(notice) = self.notice.take() {
            self.adopt(notice.request);
        }
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RetentionState {
    /// The last value of the setting `retention` that came into force. It also applies to worlds that run later.
    pub setting: Option<RetentionSetting>,
    worlds: BTreeMap<Slug, RetentionRule>,
    talks: Option<RetentionRule>,
    /// `None` until a server has run.
    pub clock: Option<ClockRecord>,
}

impl RetentionState {
    pub fn rule(&self, scope: &RetentionScope) -> Option<RetentionRule> {
        match scope {
            RetentionScope::World(name) => self.worlds.get(name).copied(),
            RetentionScope::Talks => self.talks,
        }
    }

    pub fn in_force(&self, scope: &RetentionScope) -> Retention {
        self.rule(scope).unwrap_or_default().in_force
    }

    /// All rules, with the one for talks last.
    pub fn rules(&self) -> impl Iterator<Item = (RetentionScope, RetentionRule)> {
        self.worlds
            .iter()
            .map(|(name, rule)| (RetentionScope::World(name.clone()), *rule))
            .chain(self.talks.map(|rule| (RetentionScope::Talks, rule)))
    }

    pub fn notices(&self) -> impl Iterator<Item = (RetentionScope, RetentionNotice)> {
        self.rules()
            .filter_map(|(scope, rule)| Some((scope, rule.notice?)))
    }

    /// The record of the clock, if a jump holds up a retention that is in force or announced.
    pub fn clock_in_doubt(&self) -> Option<ClockRecord> {
        let deletes_data =
            |rule: RetentionRule| rule.in_force != Retention::Keep || rule.notice.is_some();
        let is_affected = self.rules().any(|(_, rule)| deletes_data(rule));
        self.clock
            .filter(|clock| clock.jump.is_some() && is_affected)
    }

    /// True if deletion waits for something that the operator may confirm.
    pub fn is_waiting(&self) -> bool {
        self.notices().next().is_some() || self.clock_in_doubt().is_some()
    }

    /// Records the time, and drops the notices that no process has renewed.
    pub fn observe_clock(&mut self, now: DateTime<Utc>) {
        self.clock
            .get_or_insert(ClockRecord::trusting(now))
            .observe(now);
        self.drop_lapsed_notices(now);
    }

    pub fn drop_lapsed_notices(&mut self, now: DateTime<Utc>) {
        for rule in self.rules_mut() {
            rule.notice
                .take_if(|notice| !is_without_jump(notice.renewed_at, now));
        }
    }

    /// Applies or announces what a process asks for. A scope without a rule has kept everything so far.
    pub fn request(
        &mut self,
        scope: &RetentionScope,
        request: RetentionRequest,
        now: DateTime<Utc>,
    ) {
        let clock = self.clock.unwrap_or(ClockRecord::trusting(now));
        self.rule_mut(scope).request(request, now, clock);
    }

    /// Applies the harmless part of a setting to a world that the process doesn't run: a longer retention takes effect,
    /// and notices of other values are withdrawn.
    pub fn extend_setting_to(&mut self, world: &Slug, setting: RetentionSetting) {
        let Some(rule) = self.worlds.get_mut(world) else {
            return;
        };

        let RetentionSetting::All(retention) = setting else {
            rule.overrides_file = false;
            rule.notice.take_if(|notice| notice.request.overrides_file);
            return;
        };
        rule.notice
            .take_if(|notice| notice.request.retention != retention);
        if !retention.is_shorter_than(rule.in_force) {
            rule.in_force = retention;
            rule.overrides_file = true;
        }
    }

    /// Applies a request without notice, which is safe for a scope that has no data yet.
    pub fn adopt(&mut self, scope: &RetentionScope, request: RetentionRequest) {
        self.rule_mut(scope).adopt(request);
    }

    /// Puts the announced retention of a scope into force.
    pub fn confirm(&mut self, scope: &RetentionScope) {
        self.rule_mut(scope).confirm();
    }

    fn rule_mut(&mut self, scope: &RetentionScope) -> &mut RetentionRule {
        match scope {
            RetentionScope::World(name) => self.worlds.entry(name.clone()).or_default(),
            RetentionScope::Talks => self.talks.get_or_insert_default(),
        }
    }

    fn rules_mut(&mut self) -> impl Iterator<Item = &mut RetentionRule> {
        self.worlds.values_mut().chain(&mut self.talks)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SCOPE: RetentionScope = RetentionScope::Talks;

    /// Runs a process at each of these hours with a setting, or with a file (`file 7d`), or with neither (an empty
    /// text). Returns what is in force and what is announced.
    fn after(runs: &[(i64, &str)]) -> (String, Option<String>) {
        let mut state = RetentionState::default();
        for (hour, text) in runs {
            let now = DateTime::UNIX_EPOCH + TimeDelta::hours(*hour);
            state.observe_clock(now);
            if let Ok(retention) = text.trim_start_matches("file ").parse() {
                let is_explicit = !text.starts_with("file ");
                let request = RetentionRequest {
                    retention,
                    overrides_file: is_explicit,
                    is_explicit,
                };
                state.request(&SCOPE, request, now);
            }
        }
        let announced = state.notices().next();
        (
            state.in_force(&SCOPE).to_string(),
            announced.map(|(_, notice)| notice.request.retention.to_string()),
        )
    }

    fn pair(in_force: &str, announced: Option<&str>) -> (String, Option<String>) {
        (in_force.to_owned(), announced.map(str::to_owned))
    }

    #[test]
    fn a_shorter_retention_takes_effect_a_day_after_it_is_announced() {
        assert_eq!(after(&[(0, "7d"), (23, "7d")]), pair("keep", Some("7d")));
        assert_eq!(after(&[(0, "7d"), (24, "7d")]), pair("7d", None));
    }

    #[test]
    fn a_longer_retention_takes_effect_at_once_and_withdraws_the_notice() {
        let runs = [(0, "7d"), (24, "7d"), (25, "1d"), (26, "30d")];
        assert_eq!(after(&runs), pair("30d", None));
    }

    #[test]
    fn a_different_retention_gets_its_own_notice() {
        let runs = [(0, "30d"), (23, "1d"), (24, "1d")];
        assert_eq!(after(&runs), pair("keep", Some("1d")));
    }

    #[test]
    fn a_notice_lapses_when_no_process_asks_for_it_any_more() {
        assert_eq!(after(&[(0, "7d"), (25, "")]), pair("keep", Some("7d")));
        assert_eq!(after(&[(0, "7d"), (25, ""), (27, "")]), pair("keep", None));
        let asked_again = [(0, "7d"), (25, ""), (50, "7d")];
        assert_eq!(after(&asked_again), pair("keep", Some("7d")));
    }

    #[test]
    fn a_process_without_the_setting_leaves_the_settings_notice_alone() {
        for file in ["file keep", "file 30d"] {
            let runs = [(0, "7d"), (1, file), (24, "7d")];
            assert_eq!(after(&runs), pair("7d", None), "{file}");
        }
    }

    #[test]
    fn correcting_a_clock_that_is_behind_does_not_shorten_the_notice() {
        for behind in [1, 20, 25] {
            let runs = [(0, "keep"), (-behind, "1d"), (0, "1d"), (23, "1d")];
            assert_eq!(after(&runs), pair("keep", Some("1d")), "{behind}");
            let later = [&runs[..], &[(47, "1d")]].concat();
            assert_eq!(after(&later), pair("1d", None), "{behind}");
        }
    }

    #[test]
    fn a_setting_never_leaves_a_shorter_notice_for_a_world_that_does_not_run() {
        let world: Slug = "hogwarts".parse().unwrap();
        let scope = RetentionScope::World(world.clone());
        let from_file = |text: &str| RetentionRequest {
            retention: text.parse().unwrap(),
            overrides_file: false,
            is_explicit: false,
        };

        for (setting, in_force) in [("keep", "keep"), ("100d", "100d"), ("1d", "30d")] {
            let mut state = RetentionState::default();
            state.adopt(&scope, from_file("30d"));
            state.request(&scope, from_file("7d"), DateTime::UNIX_EPOCH);

            state.extend_setting_to(&world, setting.to_owned().try_into().unwrap());
            assert_eq!(state.in_force(&scope).to_string(), in_force);
            assert_eq!(state.notices().count(), 0, "{setting}");
        }
    }

    #[test]
    fn a_jump_of_the_clock_does_not_count_as_the_day_of_notice() {
        let runs = [(0, "7d"), (9_000, "7d"), (9_001, "7d")];
        assert_eq!(after(&runs), pair("keep", Some("7d")));
    }
}
