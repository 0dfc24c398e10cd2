//! Days of the year, as written in a world file:
//!
//! | days | |
//! | --- | --- |
//! | `10-31` | a day of every year |
//! | `12-01..02-29` | an inclusive range, which may span the end of the year |
//! | `easter-2..easter+1` | relative to Easter Sunday |
//! | `2027-02-06..2027-02-08` | in that year only |
//! | `2027-02-06, 2028-01-26` | a list |

use chrono::{Datelike, NaiveDate, TimeDelta};

/// The syntax of days, as a regular expression.
pub const PATTERN: &str = concat!(
    r"^((\d{4}-)?(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])|easter([+-]\d{1,3})?)",
    r"(\.\.((\d{4}-)?(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])|easter([+-]\d{1,3})?))?",
    r"(, ?((\d{4}-)?(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])|easter([+-]\d{1,3})?)",
    r"(\.\.((\d{4}-)?(0[1-9]|1[0-2])-(0[1-9]|[12]\d|3[01])|easter([+-]\d{1,3})?))?)*$",
);

/// Days of the year.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Days(Vec<Period>);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Period {
    from: Day,
    to: Day,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Day {
    /// Month and day.
    Yearly(u32, u32),
    /// This many days after Easter Sunday.
    Easter(i64),
    /// A date in a specific year.
    Dated(NaiveDate),
}

impl Days {
    /// Parses days. `None` if the text is invalid.
    pub fn parse(text: &str) -> Option<Self> {
        text.split(',')
            .map(Period::parse)
            .collect::<Option<_>>()
            .map(Self)
    }

    /// The length in days of the period that includes `day`, or `None` if there is no such period.
    pub fn length_around(&self, day: NaiveDate) -> Option<i64> {
        self.0.iter().find_map(|period| period.length_around(day))
    }
}

impl Period {
    fn parse(text: &str) -> Option<Self> {
        let (from, to) = text.split_once("..").unwrap_or((text, text));
        Some(Self {
            from: Day::parse(from.trim())?,
            to: Day::parse(to.trim())?,
        })
    }

    fn length_around(self, day: NaiveDate) -> Option<i64> {
        // A period that includes `day` may have begun in the year before.
        let years = [day.year() - 1, day.year()];
        let (from, to) = years
            .into_iter()
            .filter_map(|year| self.begun_in(year))
            .find(|(from, to)| (*from..=*to).contains(&day))?;
        Some((to - from).num_days() + 1)
    }

    /// The period's first and last day, if it starts in `year`.
    fn begun_in(self, year: i32) -> Option<(NaiveDate, NaiveDate)> {
        let from = self.from.of_year(year)?;
        // If the end comes before the start in the same year, the period runs into the next year.
        let to = match self.to {
            Day::Dated(to) => to,
            to => to
                .of_year(year)
                .filter(|to| *to >= from)
                .or_else(|| to.of_year(year + 1))?,
        };
        Some((from, to))
    }
}

impl Day {
    fn parse(text: &str) -> Option<Self> {
        if let Some(offset) = text.strip_prefix("easter") {
            let days = if offset.is_empty() { "0" } else { offset };
            return days.parse().ok().map(Self::Easter);
        }
        if let Ok(date) = text.parse::<NaiveDate>() {
            return Some(Self::Dated(date));
        }
        let (month, day) = text.split_once('-')?;
        let month = month.parse().ok()?;
        let day = day.parse().ok()?;
        ((1..=12).contains(&month) && (1..=31).contains(&day)).then_some(Self::Yearly(month, day))
    }

    /// The date in `year`, or `None` if it is fixed to another year. A day past the end of its month means the
    /// month's last day.
    fn of_year(self, year: i32) -> Option<NaiveDate> {
        match self {
            Self::Yearly(month, day) => (1..=day)
                .rev()
                .find_map(|day| NaiveDate::from_ymd_opt(year, month, day)),
            Self::Easter(offset) => easter(year)?.checked_add_signed(TimeDelta::try_days(offset)?),
            Self::Dated(date) => (date.year() == year).then_some(date),
        }
    }
}

/// Easter Sunday by the Gregorian calendar (the anonymous algorithm).
fn easter(year: i32) -> Option<NaiveDate> {
    let golden = year % 19;
    let century = year / 100;
    let year_of_century = year % 100;
    let leaps = century / 4;
    let moon = (century - (century + 8) / 25 + 1) / 3;
    let epact = (19 * golden + century - leaps - moon + 15) % 30;
    let weekday =
        (32 + 2 * (century % 4) + 2 * (year_of_century / 4) - epact - year_of_century % 4) % 7;
    let late = (golden + 11 * epact + 22 * weekday) / 451;
    let month_and_day = epact + weekday - 7 * late + 114;
    let month = u32::try_from(month_and_day / 31);
    let day = u32::try_from(month_and_day % 31 + 1);
    NaiveDate::from_ymd_opt(year, month.ok()?, day.ok()?)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn date(text: &str) -> NaiveDate {
        text.parse().unwrap()
    }

    fn length(days: &str, on: &str) -> Option<i64> {
        Days::parse(days).unwrap().length_around(date(on))
    }

    #[test]
    fn easter_falls_on_the_known_dates() {
        let sundays = [
            "1961-04-02",
            "2000-04-23",
            "2008-03-23",
            "2024-03-31",
            "2025-04-20",
            "2026-04-05",
            "2027-03-28",
            "2028-04-16",
            "2038-04-25",
        ];
        for sunday in sundays.map(date) {
            assert_eq!(easter(sunday.year()), Some(sunday));
        }
    }

    #[test]
    fn a_range_includes_its_first_and_last_day() {
        assert_eq!(length("10-31", "2027-10-31"), Some(1));
        assert_eq!(length("10-31", "2027-10-30"), None);
        assert_eq!(length("12-30..01-02", "2027-12-31"), Some(4));
        assert_eq!(length("12-30..01-02", "2028-01-02"), Some(4));
        assert_eq!(length("12-30..01-02", "2028-01-03"), None);
        assert_eq!(length("12-01..02-29", "2027-02-28"), Some(90));
        assert_eq!(length("12-01..02-29", "2028-02-29"), Some(91));
    }

    #[test]
    fn days_can_be_relative_to_easter_or_fixed_to_one_year() {
        let long_weekend = "easter-2..easter+1";
        assert_eq!(length(long_weekend, "2027-03-26"), Some(4));
        assert_eq!(length(long_weekend, "2026-03-26"), None);
        let lunar = "2027-02-06..2027-02-08, 2028-01-26";
        assert_eq!(length(lunar, "2027-02-07"), Some(3));
        assert_eq!(length(lunar, "2028-01-26"), Some(1));
        assert_eq!(length(lunar, "2028-02-07"), None);
        assert_eq!(length("2027-12-30..2028-01-02", "2028-01-01"), Some(4));
    }

    #[test]
    fn invalid_days_are_rejected() {
        for text in ["", "mud", "13-01", "02-32", "easter+x", "10-31..", "10-31,"] {
            assert_eq!(Days::parse(text), None, "{text}");
        }
    }
}
