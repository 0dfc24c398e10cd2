//! When a character may message a person first, if the person allows it.

use chrono::{DateTime, Days, NaiveTime, TimeDelta, Utc};
use chrono_tz::Tz;
use serde::{Deserialize, Serialize};

/// Maximum number of check-ins in seven days.
pub const PER_WEEK_MAX: u32 = 7;
/// Longest reason, in characters.
pub const REASON_CHARS_MAX: usize = 300;
/// A check-in later than this is skipped, so that an evening message never wakes anybody.
pub const LATE_MAX: TimeDelta = TimeDelta::hours(2);

/// The check-ins that a person allows a character to send.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckIn {
    /// What the check-in should be about, in the person's words.
    pub reason: String,
    pub time: NaiveTime,
    /// The IANA name of the time zone for `time`.
    pub zone: String,
    /// Maximum number in any seven days.
    pub per_week: u32,
    /// When the most recent check-ins were due, oldest first.
    pub sent: Vec<DateTime<Utc>>,
}

/// True for the IANA name of a time zone.
pub fn is_zone(name: &str) -> bool {
    name.parse::<Tz>().is_ok()
}

impl CheckIn {
    /// When the next check-in after `now` is due. They are spread over the week, at most one per day.
    pub fn next_after(&self, now: DateTime<Utc>) -> DateTime<Utc> {
        let zone = self.zone.parse().unwrap_or(Tz::UTC);
        let per_week = self.per_week.clamp(1, PER_WEEK_MAX);
        let days_apart = i64::from(PER_WEEK_MAX / per_week);

        let mut day = now.with_timezone(&zone).date_naive();
        loop {
            let days_ago = self
                .sent
                .iter()
                .map(|sent| (day - sent.with_timezone(&zone).date_naive()).num_days());
            let is_within_limits = days_ago.clone().all(|days| days >= days_apart)
                && days_ago.filter(|days| *days < 7).count() < per_week as usize;

            // If daylight saving skips this time, the check-in comes an hour later.
            let local = day.and_time(self.time);
            let due_at = [local, local + TimeDelta::hours(1)]
                .iter()
                .find_map(|local| local.and_local_timezone(zone).earliest());
            match due_at.map(|due_at| due_at.to_utc()) {
                Some(due_at) if due_at > now && is_within_limits => return due_at,
                _ => day = day + Days::new(1),
            }
        }
    }

    /// Records that the check-in due at `due_at` was sent.
    pub fn record_sent(&mut self, due_at: DateTime<Utc>) {
        self.sent.push(due_at);
        let excess = self.sent.len().saturating_sub(PER_WEEK_MAX as usize);
        self.sent.drain(..excess);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check_in(time: &str, per_week: u32) -> CheckIn {
        CheckIn {
            reason: String::new(),
            time: time.parse().unwrap(),
            zone: "Europe/Berlin".to_owned(),
            per_week,
            sent: Vec::new(),
        }
    }

    #[test]
    fn any_seven_days_have_the_allowed_number_of_check_ins() {
        for per_week in 1..=PER_WEEK_MAX {
            let mut allowed = check_in("19:00", per_week);
            let mut now: DateTime<Utc> = "2027-01-04T12:00:00Z".parse().unwrap();
            let mut all = Vec::new();
            for _ in 0..4 * per_week {
                now = allowed.next_after(now);
                allowed.record_sent(now);
                all.push(now);
            }
            for week in all.windows(per_week as usize + 1) {
                assert_eq!((week[per_week as usize] - week[0]).num_days(), 7);
            }
        }
    }

    #[test]
    fn check_ins_follow_local_time_across_daylight_saving_changes() {
        let next = |time, now: &str| {
            let next = check_in(time, 7).next_after(now.parse().unwrap());
            next.format("%m-%d %H:%M").to_string()
        };
        assert_eq!(next("19:00", "2027-01-04T18:00:00Z"), "01-05 18:00");
        assert_eq!(next("19:00", "2027-07-04T12:00:00Z"), "07-04 17:00");
        assert_eq!(next("02:30", "2027-03-27T12:00:00Z"), "03-28 01:30");
    }
}
