//! The times at which a world starts by itself.

use super::World;
use chrono::{DateTime, TimeDelta, Utc};
use chrono_tz::Tz;
use croner::Cron;
use croner::parser::{CronParser, Seconds, Year};
use parlor_model::people::companion::DEFAULT_BATCH;

/// Number of fields in a cron expression.
const CRON_FIELDS: usize = 5;
/// Maximum length of a cron expression.
const CRON_BYTES_MAX: usize = 500;

/// A world's schedule, in a time zone.
///
/// If daylight saving skips a fixed time ("0 2 * * *"), it fires at the first moment after the gap; if the clocks go
/// back, it fires once.
#[derive(Debug, Clone)]
pub struct Schedule {
    times: Vec<Cron>,
    zone: Tz,
    /// How many conversations are started in one batch.
    pub batch: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ScheduleError {
    /// The time at this index is invalid.
    Time(usize),
    Zone,
}

impl Schedule {
    /// True for a valid cron expression: minute, hour, day of month, month, day of week.
    pub fn is_valid_cron(time: &str) -> bool {
        parse_cron(time).is_some()
    }

    /// Parses the times and the zone.
    ///
    /// # Errors
    /// If one of them is invalid.
    pub fn new(times: &[String], zone: &str, batch: u32) -> Result<Self, ScheduleError> {
        let times = times
            .iter()
            .enumerate()
            .map(|(index, time)| parse_cron(time).ok_or(ScheduleError::Time(index)));
        Ok(Self {
            times: times.collect::<Result<_, _>>()?,
            zone: zone.parse().map_err(|_| ScheduleError::Zone)?,
            batch,
        })
    }

    /// The first time after `now`; `None` if there are no more.
    pub fn next_after(&self, now: DateTime<Utc>) -> Option<DateTime<Utc>> {
        let now = now.with_timezone(&self.zone);
        self.times
            .iter()
            .filter_map(|time| time.find_next_occurrence(&now, false).ok())
            .min()
            .map(|next| next.to_utc())
    }

    /// When the day of `due_at` began in the schedule's zone, provided that `due_at` is the first of several
    /// scheduled times of that day.
    pub fn day_opened_by(&self, due_at: DateTime<Utc>) -> Option<DateTime<Utc>> {
        let day = due_at.with_timezone(&self.zone).date_naive();
        // In some zones daylight saving skips midnight.
        let day_start = (0..24).find_map(|hour| {
            let time = day.and_hms_opt(hour, 0, 0)?;
            Some(time.and_local_timezone(self.zone).earliest()?.to_utc())
        })?;
        let is_first = self.next_after(day_start - TimeDelta::seconds(1)) == Some(due_at);
        let has_more = self
            .next_after(due_at)
            .is_some_and(|next| next.with_timezone(&self.zone).date_naive() == day);
        (is_first && has_more).then_some(day_start)
    }

    pub fn zone(&self) -> &'static str {
        self.zone.name()
    }
}

fn parse_cron(time: &str) -> Option<Cron> {
    if time.len() > CRON_BYTES_MAX || time.split_ascii_whitespace().count() != CRON_FIELDS {
        return None;
    }
    let parser = CronParser::builder()
        .seconds(Seconds::Disallowed)
        .year(Year::Disallowed);
    parser.build().parse(time).ok()
}

impl World {
    /// How many people's companions talk in one batch of a run.
    pub fn run_batch(&self) -> u32 {
        self.schedule
            .as_ref()
            .map_or(DEFAULT_BATCH, |schedule| schedule.batch)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn schedule(times: &[&str], zone: &str) -> Schedule {
        let times: Vec<String> = times.iter().map(|time| (*time).to_owned()).collect();
        Schedule::new(&times, zone, 100).unwrap()
    }

    fn utc(text: &str) -> DateTime<Utc> {
        DateTime::parse_from_rfc3339(text).unwrap().to_utc()
    }

    #[test]
    fn two_daily_times_alternate() {
        let schedule = schedule(&["0 6 * * *", "0 18 * * *"], "UTC");
        let mut now = utc("2026-03-01T05:59:59Z");
        let mut seen = Vec::new();
        for _ in 0..3 {
            now = schedule.next_after(now).unwrap();
            seen.push(now);
        }
        let expected = [
            "2026-03-01T06:00:00Z",
            "2026-03-01T18:00:00Z",
            "2026-03-02T06:00:00Z",
        ];
        assert_eq!(seen, expected.map(utc));
    }

    #[test]
    fn the_first_of_several_times_opens_the_day_in_the_schedules_zone() {
        let twice = ["0 6 * * *", "0 18 * * *"];
        let began = |times: &[&str], zone, due_at| schedule(times, zone).day_opened_by(utc(due_at));
        let midnight = Some(utc("2026-01-09T23:00:00Z"));
        assert_eq!(
            began(&twice, "Europe/Berlin", "2026-01-10T05:00:00Z"),
            midnight
        );
        assert_eq!(began(&twice, "Europe/Berlin", "2026-01-10T17:00:00Z"), None);
        assert_eq!(
            began(&twice[..1], "Europe/Berlin", "2026-01-10T05:00:00Z"),
            None
        );
        // On this day the clocks there go from 0:00 to 1:00.
        let one = Some(utc("2026-09-06T04:00:00Z"));
        assert_eq!(
            began(&twice, "America/Santiago", "2026-09-06T09:00:00Z"),
            one
        );
    }

    #[test]
    fn a_local_time_follows_daylight_saving() {
        let schedule = schedule(&["0 6 * * *"], "Europe/Berlin");
        let next = |now| schedule.next_after(utc(now)).unwrap();
        assert_eq!(next("2026-03-28T12:00:00Z"), utc("2026-03-29T04:00:00Z"));
        assert_eq!(next("2026-03-27T12:00:00Z"), utc("2026-03-28T05:00:00Z"));
        assert_eq!(next("2026-10-24T12:00:00Z"), utc("2026-10-25T05:00:00Z"));
    }

    #[test]
    fn a_skipped_time_fires_after_the_gap_and_a_repeated_one_fires_once() {
        let schedule = schedule(&["30 2 * * *"], "Europe/Berlin");
        let next = |now| schedule.next_after(now).unwrap();
        // Clocks go from 2:00 to 3:00 at 1:00 UTC.
        let spring = next(utc("2026-03-28T12:00:00Z"));
        assert_eq!(spring, utc("2026-03-29T01:00:00Z"));
        assert_eq!(next(spring), utc("2026-03-30T00:30:00Z"));
        // And from 3:00 to 2:00 at 1:00 UTC.
        let autumn = next(utc("2026-10-24T12:00:00Z"));
        assert_eq!(autumn, utc("2026-10-25T00:30:00Z"));
        assert_eq!(next(autumn), utc("2026-10-26T01:30:00Z"));
    }

    #[test]
    fn an_error_names_the_invalid_time_or_the_zone() {
        let wrong = |times: &[&str], zone: &str| {
            let times: Vec<String> = times.iter().map(|time| (*time).to_owned()).collect();
            Schedule::new(&times, zone, 100).unwrap_err()
        };
        assert_eq!(
            wrong(&["0 6 * * *", "0 25 * * *"], "UTC"),
            ScheduleError::Time(1)
        );
        assert_eq!(wrong(&["0 0 6 * * *"], "UTC"), ScheduleError::Time(0));
        assert_eq!(wrong(&["0 6 * * *"], "Mars/Olympus"), ScheduleError::Zone);
    }
}
