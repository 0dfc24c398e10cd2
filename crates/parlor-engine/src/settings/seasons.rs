//! **Seasons** (`[mechanics.seasons]`): topics that belong to a time of the year. A topic with a `season` is
//! talked about only while that lasts, and then more often than others. A season is one of those that have a
//! name, or [days](crate::settings::calendar) themselves: `season = "easter"`, `season = "12-06"`.

use super::MechanicSettings;
use crate::settings::calendar::Days;
use chrono::NaiveDate;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// Built-in seasons and holidays, which a world need not define.
const BUILT_IN: [(&str, &str); 12] = [
    ("spring", "03-01..05-31"),
    ("summer", "06-01..08-31"),
    ("autumn", "09-01..11-30"),
    ("winter", "12-01..02-29"),
    ("new-year", "12-30..01-02"),
    ("valentines", "02-12..02-14"),
    ("carnival", "easter-52..easter-47"),
    ("april-fools", "04-01"),
    ("easter", "easter-7..easter+1"),
    ("halloween", "10-25..10-31"),
    ("saint-nicholas", "12-05..12-06"),
    ("christmas", "12-18..12-26"),
];

/// A season of at most this many days is a holiday.
const HOLIDAY_DAYS_MAX: i64 = 14;

/// Topics of the season.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Seasons {
    /// Seasons and holidays by name. They are added to the built-in ones, and replace any of the same name. Write the
    /// days as "12-01..02-28", "10-31", "easter-2..easter+1" (counted from Easter Sunday), "2027-02-06..2027-02-08"
    /// (that year alone), or several of these with commas between.
    #[schemars(extend("additionalProperties" = { "type": "string", "pattern": crate::settings::calendar::PATTERN }))]
    pub days: BTreeMap<String, String>,
    /// How many times likelier a topic of the season is.
    #[schemars(range(min = 1.0, max = 1000.0))]
    pub draw: f64,
    /// The same factor for a season that lasts two weeks or less. Default: the value of `draw`.
    #[schemars(with = "f64", range(min = 1.0, max = 1000.0))]
    pub holiday_draw: Option<f64>,
}

impl Default for Seasons {
    fn default() -> Self {
        Self {
            days: BUILT_IN
                .map(|(name, days)| (name.to_owned(), days.to_owned()))
                .into(),
            draw: 3.0,
            holiday_draw: None,
        }
    }
}

impl MechanicSettings for Seasons {
    const NAME: &'static str = "seasons";
}

impl Seasons {
    /// The weight of this season's topics on this day: 0 if it is out of season or the season is unknown.
    pub fn weight(&self, season: &str, day: NaiveDate) -> f64 {
        let days = self.days_of(season);
        match days.and_then(|days| days.length_around(day)) {
            None => 0.0,
            Some(length) if length <= HOLIDAY_DAYS_MAX => self.holiday_draw.unwrap_or(self.draw),
            Some(_) => self.draw,
        }
    }

    /// The days of a season that the world or [`BUILT_IN`] names. Any other `season` is read as days itself.
    fn days_of(&self, season: &str) -> Option<Days> {
        let days = self.days.get(season).map(String::as_str).or_else(|| {
            BUILT_IN
                .iter()
                .find(|(name, _)| *name == season)
                .map(|(_, days)| *days)
        });
        Days::parse(days.unwrap_or(season))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn day(year: i32, month: u32, day: u32) -> NaiveDate {
        NaiveDate::from_ymd_opt(year, month, day).unwrap()
    }

    fn lasts(seasons: &Seasons, season: &str, on: NaiveDate) -> bool {
        seasons.weight(season, on) > 0.0
    }

    #[test]
    fn a_season_lasts_from_its_first_to_its_last_day() {
        let seasons = Seasons::default();
        let lasts = |season, month, at| lasts(&seasons, season, day(2028, month, at));
        assert!(lasts("spring", 3, 1) && lasts("spring", 5, 31));
        assert!(!lasts("spring", 2, 29) && !lasts("spring", 6, 1));
        assert!(lasts("winter", 12, 1) && lasts("winter", 1, 15) && lasts("winter", 2, 29));
        assert!(!lasts("winter", 3, 1) && !lasts("winter", 11, 30));
        assert!(!lasts("mud", 3, 1));
    }

    #[test]
    fn a_world_can_add_seasons_and_override_the_built_in_ones() {
        let json =
            serde_json::json!({ "days": { "mud": "11-10..11-20", "summer": "12-01..02-28" } });
        let seasons: Seasons = serde_json::from_value(json).unwrap();
        assert!(lasts(&seasons, "mud", day(2027, 11, 10)));
        assert!(lasts(&seasons, "winter", day(2027, 12, 24)));
        assert!(lasts(&seasons, "christmas", day(2027, 12, 24)));
        assert!(lasts(&seasons, "summer", day(2027, 12, 24)), "down under");
        assert!(!lasts(&seasons, "summer", day(2027, 7, 24)));
    }

    #[test]
    fn a_topic_can_have_a_date_of_its_own() {
        let seasons = Seasons::default();
        assert!(lasts(&seasons, "12-06", day(2027, 12, 6)));
        assert!(!lasts(&seasons, "12-06", day(2027, 12, 7)));
        assert!(lasts(&seasons, "easter+39", day(2027, 5, 6)));
    }

    #[test]
    fn a_holiday_is_talked_about_more_than_a_season() {
        let seasons = Seasons {
            holiday_draw: Some(20.0),
            ..Seasons::default()
        };
        let on = day(2027, 12, 24);
        assert_eq!(seasons.weight("christmas", on), 20.0);
        assert_eq!(seasons.weight("winter", on), 3.0);
        assert_eq!(Seasons::default().weight("christmas", on), 3.0);
    }
}
