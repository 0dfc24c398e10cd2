//! The date in a story, which characters are told in place of the real one.

use chrono::{DateTime, FixedOffset, NaiveDate, TimeDelta, Utc};
use chrono_tz::Tz;
use serde::{Deserialize, Serialize};
use std::fmt;

pub const STORY_DATE_CHARS_MAX: usize = 80;

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum StoryDate {
    /// The story is set in the present, and follows the server's clock.
    #[default]
    Real,
    /// Characters are told no date.
    None,
    Day(NaiveDate),
    /// A date in the story's own calendar, such as "the third day of Frost".
    Words(String),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error(
    "'date' must be a day that exists, such as \"1931-11-14\", one line of at most {STORY_DATE_CHARS_MAX} characters, \
     \"none\" or \"real\""
)]
pub struct InvalidStoryDate;

impl StoryDate {
    /// The time that macros show when the clock says `now`; `None` if this date is not one of our calendar.
    pub fn time_at(&self, now: DateTime<Utc>, zone: Option<Tz>) -> Option<DateTime<FixedOffset>> {
        let now = now.with_timezone(&zone.unwrap_or(Tz::UTC)).fixed_offset();
        match self {
            Self::Real => Some(now),
            Self::Day(day) => day
                .and_time(now.time())
                .and_local_timezone(*now.offset())
                .single(),
            Self::None | Self::Words(_) => None,
        }
    }

    /// Reads a date as authors and games write it.
    pub fn parse(text: &str) -> Result<Self, InvalidStoryDate> {
        let text = text.trim();
        let is_short = (1..=STORY_DATE_CHARS_MAX).contains(&text.chars().count());
        if !is_short || text.contains(char::is_control) {
            return Err(InvalidStoryDate);
        }

        let parts: Vec<_> = text.split('-').collect();
        // Only `year-month-day` is read as a day. A text such as `3-4-5` counts as words.
        if parts.len() == 3 && parts[0].len() > 2 && parts.iter().copied().all(is_number) {
            return text.parse().map(Self::Day).map_err(|_| InvalidStoryDate);
        }

        Ok(match text.to_lowercase().as_str() {
            "real" => Self::Real,
            "none" => Self::None,
            _ => Self::Words(text.to_owned()),
        })
    }
}

fn is_number(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

impl fmt::Display for StoryDate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Real => f.write_str("real"),
            Self::None => f.write_str("none"),
            Self::Day(day) => day.fmt(f),
            Self::Words(words) => f.write_str(words),
        }
    }
}

/// Records that a game has set the story's date.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct DateChange {
    /// The real time of the change.
    pub at: DateTime<Utc>,
    pub date: StoryDate,
}

/// A date that the owner of a talk has chosen for it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TalkDate {
    /// It holds for the lines after this time, or from the talk's beginning if this is `None`.
    pub after: Option<DateTime<Utc>>,
    /// `None` goes back to the world's date.
    pub date: Option<StoryDate>,
}

/// The story's date at each moment of real time, by which memories are dated.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct StoryCalendar {
    /// The world's date, which holds until the first change.
    pub first: StoryDate,
    /// Oldest first.
    pub changes: Vec<DateChange>,
    /// True if nobody has chosen `first`, and characters are told it only through a macro.
    pub begins_undated: bool,
    /// True if it has dates that were made up for one talk, and say nothing about the others.
    pub is_of_one_talk: bool,
}

impl StoryCalendar {
    /// How many changes had been made by this real time.
    pub fn period_at(&self, at: DateTime<Utc>) -> usize {
        self.changes.partition_point(|change| change.at <= at)
    }

    /// The date after the first `period` changes.
    pub fn date_in_period(&self, period: usize) -> &StoryDate {
        let change = self.changes[..period].last();
        let first = if self.begins_undated {
            &StoryDate::None
        } else {
            &self.first
        };
        change.map_or(first, |change| &change.date)
    }

    /// The time that macros show when the clock says `now`.
    pub fn time_at(&self, now: DateTime<Utc>, zone: Option<Tz>) -> Option<DateTime<FixedOffset>> {
        match self.changes.last() {
            Some(change) => change.date.time_at(now, zone),
            None => self.first.time_at(now, zone),
        }
    }

    /// Lets the dates that were chosen for a talk override this calendar.
    pub fn apply_talk_dates(&mut self, dates: &[TalkDate]) {
        let world_calendar = self.clone();
        for chosen in dates {
            let starts_at = chosen.after.map_or(DateTime::<Utc>::MIN_UTC, |after| {
                after + TimeDelta::microseconds(1)
            });
            let period = world_calendar.period_at(starts_at);
            let date = chosen
                .date
                .as_ref()
                .unwrap_or(world_calendar.date_in_period(period))
                .clone();

            self.is_of_one_talk |= chosen
                .date
                .as_ref()
                .is_some_and(|date| *date != StoryDate::Real);
            self.changes.retain(|change| change.at < starts_at);
            self.changes.push(DateChange {
                at: starts_at,
                date,
            });
            // The talk has gone back to the world's date, so the world's later changes apply again.
            if chosen.date.is_none() {
                self.changes
                    .extend_from_slice(&world_calendar.changes[period..]);
            }
        }
    }

    pub fn date_at(&self, at: DateTime<Utc>) -> &StoryDate {
        self.date_in_period(self.period_at(at))
    }

    pub fn today(&self) -> &StoryDate {
        self.date_in_period(self.changes.len())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_date_is_a_day_or_words_or_none() {
        let day = NaiveDate::from_ymd_opt(1931, 11, 14).unwrap();
        assert_eq!(StoryDate::parse(" 1931-11-14 "), Ok(StoryDate::Day(day)));
        assert_eq!(StoryDate::parse("None"), Ok(StoryDate::None));
        let words = StoryDate::Words("the 3rd of Frost".to_owned());
        assert_eq!(StoryDate::parse("the 3rd of Frost"), Ok(words));
    }

    #[test]
    fn a_date_set_in_a_talk_overrides_the_game_date_until_it_is_removed() {
        let at = |second| DateTime::from_timestamp(second, 0).unwrap();
        let words = |text: &str| StoryDate::Words(text.to_owned());
        let changes = [(20, "spring"), (40, "summer")].map(|(second, date)| DateChange {
            at: at(second),
            date: words(date),
        });
        let mut calendar = StoryCalendar {
            changes: changes.into(),
            ..StoryCalendar::default()
        };

        let chosen = TalkDate {
            after: None,
            date: Some(words("Yule")),
        };
        let removed = TalkDate {
            after: Some(at(30)),
            date: None,
        };
        calendar.apply_talk_dates(&[chosen, removed]);

        let dates = [10, 30, 31, 40].map(|second| calendar.date_at(at(second)).to_string());
        assert_eq!(dates, ["Yule", "Yule", "spring", "summer"]);
    }

    #[test]
    fn a_day_that_does_not_exist_is_not_taken_for_words() {
        for text in ["1931-02-30", "", "one\ntwo", &"x".repeat(81)] {
            assert_eq!(StoryDate::parse(text), Err(InvalidStoryDate), "{text}");
        }
    }
}
