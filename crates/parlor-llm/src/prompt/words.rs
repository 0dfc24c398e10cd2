//! Describes numbers in words, because a model understands "you are furious" better than -0.8.

use chrono::{DateTime, NaiveDate, NaiveTime, Utc};
use parlor_model::Mood;

/// Describes a mood from -1 to 1. `None` for a neutral one, which might contradict the persona.
pub(super) fn mood(mood: f64) -> Option<&'static str> {
    match mood {
        m if m <= -0.6 => Some("You are furious and close to losing your temper."),
        m if m <= -0.25 => Some("You are annoyed."),
        m if m < 0.25 => None,
        m if m < 0.6 => Some("You are in a good mood."),
        _ => Some("You are delighted."),
    }
}

/// Describes a companion's mood, which lasts from one of its conversations to the next. `None` for a neutral one.
pub(super) fn companion_mood(mood: Mood) -> Option<&'static str> {
    match mood {
        Mood::Happy => Some("You are happy these days."),
        Mood::Neutral => None,
        Mood::Unhappy => Some("You are unhappy these days, and it shows."),
    }
}

/// Describes a bond with `whom`, from -1 to 1. `None` if it is neutral.
pub(super) fn bond(bond: f64, whom: &str) -> Option<String> {
    match bond {
        b if b <= -0.6 => Some(format!("You hold a grudge against {whom}.")),
        b if b <= -0.25 => Some(format!("Things are tense between you and {whom}.")),
        b if b < 0.25 => None,
        b if b < 0.6 => Some(format!("You like {whom}.")),
        _ => Some(format!("{whom} is dear to you.")),
    }
}

/// What [`ago`] returns for less than a minute.
pub(super) const JUST_NOW: &str = "just now";

/// How long before `now` something was: "3 days ago".
pub(super) fn ago(then: DateTime<Utc>, now: DateTime<Utc>) -> String {
    const MINUTE: i64 = 60;
    const HOUR: i64 = 60 * MINUTE;
    const DAY: i64 = 24 * HOUR;
    let seconds = (now - then).num_seconds();
    let (count, unit) = match seconds {
        ..MINUTE => return JUST_NOW.to_owned(),
        s if s < HOUR => (s / MINUTE, "minute"),
        s if s < DAY => (s / HOUR, "hour"),
        s if s < 14 * DAY => (s / DAY, "day"),
        s if s < 60 * DAY => (s / (7 * DAY), "week"),
        s if s < 730 * DAY => (s / (30 * DAY), "month"),
        s => (s / (365 * DAY), "year"),
    };
    let plural = if count == 1 { "" } else { "s" };
    format!("{count} {unit}{plural} ago")
}

/// How long before `today` a day was.
pub(super) fn days_ago(day: NaiveDate, today: NaiveDate) -> String {
    match (today - day).num_days() {
        ..=0 => "earlier today".to_owned(),
        1 => "yesterday".to_owned(),
        _ => ago(midnight(day), midnight(today)),
    }
}

fn midnight(day: NaiveDate) -> DateTime<Utc> {
    day.and_time(NaiveTime::MIN).and_utc()
}

/// Names in a sentence: "Ross, Rachel and Joey".
pub(super) fn list(names: &[String]) -> String {
    match names {
        [] => String::new(),
        [only] => only.clone(),
        [first @ .., last] => format!("{} and {last}", first.join(", ")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use chrono::TimeDelta;

    #[test]
    fn elapsed_time_is_given_in_the_largest_unit_that_fits() {
        let now = DateTime::from_timestamp(1_800_000_000, 0).unwrap();
        let told = |seconds| ago(now - TimeDelta::seconds(seconds), now);
        for (seconds, words) in [
            (-5, "just now"),
            (59, "just now"),
            (60, "1 minute ago"),
            (7_200, "2 hours ago"),
            (86_400 * 7, "7 days ago"),
            (86_400 * 14, "2 weeks ago"),
            (86_400 * 61, "2 months ago"),
            (86_400 * 800, "2 years ago"),
        ] {
            assert_eq!(told(seconds), words);
        }
    }
}
