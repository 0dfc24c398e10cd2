//! Dates lines and memories, by the real calendar or by the story's.

use super::ChatLayout;
use crate::prompt::{data, words};
use chrono::{DateTime, NaiveDate, Utc};
use parlor_model::talks::story_date::StoryDate;
use parlor_world::prompt::RecalledLine;

/// The memories that share a heading.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct MemoryGroup {
    /// `None` for other talks, if the story's dates don't apply to them.
    day: Option<MemoryDay>,
    is_from_here: bool,
}

/// A day of the story. Earlier days sort first, even if the story has gone back in time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct MemoryDay {
    /// How often the story's date had been changed by then.
    period: usize,
    /// `None` if the story had no day of the calendar then.
    day: Option<NaiveDate>,
}

impl ChatLayout<'_> {
    pub(super) fn day_of(&self, at: DateTime<Utc>) -> MemoryDay {
        let calendar = &self.chat.calendar;
        let period = calendar.period_at(at);
        let day = match calendar.date_in_period(period) {
            StoryDate::Day(day) => Some(*day),
            // Once a story has its own date, no real one may appear in it.
            StoryDate::Real if *calendar.today() == StoryDate::Real => {
                Some(self.chat.memories.day_of(at))
            }
            StoryDate::Real | StoryDate::None | StoryDate::Words(_) => None,
        };
        MemoryDay { period, day }
    }

    /// Says how the date has changed between the line before the one with this index and that one, if it has. The index
    /// after the last line stands for now.
    pub(super) fn date_change_before(&self, index: usize) -> Option<String> {
        let times = &self.chat.times;
        let before = self.day_of(*times.get(&index.checked_sub(1)?)?);
        let after = self.day_of(times.get(&index).copied().or(self.prompt.at)?);
        if before == after {
            return None;
        }

        let now = self.date_in_words(after)?;
        match self.date_in_words(before) {
            Some(then) if then == now => None,
            Some(then) => Some(format!(
                "Up to here the date was {then}. From here on it is {now}."
            )),
            None => Some(format!("From here on the date is {now}.")),
        }
    }

    fn date_in_words(&self, day: MemoryDay) -> Option<String> {
        match self.chat.calendar.date_in_period(day.period) {
            StoryDate::Words(words) => Some(data::quoted(words, &self.names)),
            _ => Some(day.day?.format("%-d %B %Y").to_string()),
        }
    }

    pub(super) fn group_of(&self, line: &RecalledLine) -> MemoryGroup {
        let calendar = &self.chat.calendar;
        // The story's dates don't apply to another talk if they belong to this talk alone, or if the line is older than
        // they are.
        let is_undated = calendar.is_of_one_talk
            || (calendar.begins_undated && calendar.period_at(line.at) == 0);
        MemoryGroup {
            day: (line.is_from_here || !is_undated).then(|| self.day_of(line.at)),
            is_from_here: line.is_from_here,
        }
    }

    pub(super) fn heading_of(&self, group: MemoryGroup) -> String {
        match group.day {
            None => "Outside this talk:".to_owned(),
            Some(day) if group.is_from_here => format!("In this talk. {}", self.day_heading(day)),
            Some(day) => self.day_heading(day),
        }
    }

    /// The heading above one day's memories: its date, and how long ago that was. The latter is left out if the story has
    /// since moved to an earlier date.
    fn day_heading(&self, remembered: MemoryDay) -> String {
        let calendar = &self.chat.calendar;
        let today = match calendar.today() {
            StoryDate::Real => self
                .prompt
                .at
                .map(|now| self.chat.memories.day_of(now))
                .or(remembered.day),
            StoryDate::Day(today) => Some(*today),
            StoryDate::None | StoryDate::Words(_) => None,
        };

        match (remembered.day, calendar.date_in_period(remembered.period)) {
            (Some(day), _) => {
                let date = day.format("%-d %b %Y");
                let is_flashback =
                    |today: &NaiveDate| *today < day && *calendar.today() != StoryDate::Real;
                match today.filter(|today| !is_flashback(today)) {
                    Some(today) => format!("{date}, {}:", words::days_ago(day, today)),
                    None => format!("{date}:"),
                }
            }
            (None, date @ StoryDate::Words(words)) => {
                let today = if date == calendar.today() {
                    ", today"
                } else {
                    ""
                };
                format!("{}{today}:", data::quoted(words, &self.names))
            }
            (None, _) => "Earlier:".to_owned(),
        }
    }
}
