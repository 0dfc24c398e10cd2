//! **Pool** (`[mechanics.pool]`): the topics that everyone talks about. It starts with the world's `[[topics]]`, and
//! an optional source refreshes it: a file, or a feed by URL. Topics from a source are used until they expire. If
//! the source fails, the pool stays as it is.

#![expect(
    rustdoc::broken_intra_doc_links,
    reason = "editors show these comments, and brackets name a table"
)]

use super::MechanicSettings;
use chrono::{DateTime, Utc};
use parlor_model::conversations::topic::Topic;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// The topics, where they come from, and how often each sort comes up.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub struct Pool {
    /// Where new topics come from: an http(s) URL of a feed (RSS, Atom or JSON Feed), a file beside the world file
    /// or among those that come with the program (TOML with [[topics]], or a feed), or "llm": the language model
    /// of the world's first dialect of that kind. Default: only the world's own topics are used.
    #[schemars(with = "String", length(min = 1, max = 2000))]
    pub source: Option<String>,
    /// How many of the source's topics are used at a time. Each refresh takes different ones. Topics with a season are
    /// always used, and don't count. Default: all of them.
    #[schemars(with = "u32", range(min = 1, max = 1000))]
    pub at_once: Option<u32>,
    /// The category of a feed's topics, if the feed gives none.
    #[schemars(with = "String", length(min = 1, max = 60))]
    pub category: Option<String>,
    /// Hours after which the source is fetched again. A week by default.
    #[schemars(range(min = 1, max = 8760))]
    pub refresh_hours: u32,
    /// Days after which a source's topics are no longer talked about.
    #[schemars(range(min = 1, max = 3650))]
    pub expire_days: u32,
    /// How often topics of a category come up, by weight; 1 for a category that is not listed, 0 never.
    pub weights: BTreeMap<String, f64>,
}

impl Default for Pool {
    fn default() -> Self {
        Self {
            source: None,
            at_once: None,
            category: None,
            refresh_hours: 168,
            expire_days: 14,
            weights: BTreeMap::new(),
        }
    }
}

impl MechanicSettings for Pool {
    const NAME: &'static str = "pool";
}

impl Pool {
    /// The relative frequency of a category's topics: 1 unless the world sets another.
    pub fn weight(&self, category: Option<&str>) -> f64 {
        category
            .and_then(|category| self.weights.get(category))
            .copied()
            .unwrap_or(1.0)
            .max(0.0)
    }

    /// The subset of a source's topics to use when it is fetched at `now`.
    pub fn part(&self, topics: Vec<Topic>, now: DateTime<Utc>) -> Vec<Topic> {
        let Some(at_once) = self.at_once else {
            return topics;
        };
        let (mut selected, mut others): (Vec<_>, Vec<_>) =
            topics.into_iter().partition(|topic| topic.season.is_some());
        let at_once = at_once as usize;
        if others.len() > at_once {
            // Sort by hash, so that each subset is a mix whatever the source's order.
            others.sort_by_cached_key(|topic| (hash(&topic.text), topic.text.clone()));
            let period_seconds = i64::from(self.refresh_hours.max(1)) * 3_600;
            // Each refresh takes the next `at_once` topics, wrapping around at the end.
            let refresh_number = usize::try_from(now.timestamp() / period_seconds).unwrap_or(0);
            let start = refresh_number % others.len() * at_once % others.len();
            others.rotate_left(start);
            others.truncate(at_once);
        }
        selected.append(&mut others);
        selected
    }
}

/// FNV-1a.
fn hash(text: &str) -> u64 {
    text.bytes().fold(0xcbf2_9ce4_8422_2325, |hash, byte| {
        (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3)
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use chrono::TimeDelta;
    use std::collections::BTreeSet;

    #[test]
    fn a_category_that_is_not_listed_weighs_one() {
        let pool = Pool {
            weights: [("food".to_owned(), 3.0), ("sport".to_owned(), -1.0)].into(),
            ..Pool::default()
        };
        let weights = [Some("food"), Some("sport"), Some("art"), None];
        assert_eq!(
            weights.map(|category| pool.weight(category)),
            [3.0, 0.0, 1.0, 1.0]
        );
    }

    fn topic(number: u32, season: Option<&str>) -> Topic {
        Topic {
            text: format!("topic {number}"),
            category: None,
            sentiment: 0.0,
            season: season.map(str::to_owned),
            until: None,
        }
    }

    #[test]
    fn each_week_gets_different_topics_until_all_have_been_used() {
        let pool = Pool {
            at_once: Some(10),
            ..Pool::default()
        };
        let all = || (0..40).map(|number| topic(number, None)).collect();
        let begun = DateTime::from_timestamp(1_790_000_000, 0).unwrap();
        let week = |weeks: i64| -> BTreeSet<String> {
            let part = pool.part(all(), begun + TimeDelta::weeks(weeks));
            part.into_iter().map(|topic| topic.text).collect()
        };
        assert!((0..4).all(|weeks| week(weeks).len() == 10));
        let seen: BTreeSet<String> = (0..4).flat_map(week).collect();
        assert_eq!(seen.len(), 40);
        assert_eq!(week(4), week(0));
    }

    #[test]
    fn seasonal_topics_are_always_included() {
        let pool = Pool {
            at_once: Some(2),
            ..Pool::default()
        };
        let mut all = vec![topic(0, Some("winter")), topic(1, Some("12-06"))];
        all.extend((2..9).map(|number| topic(number, None)));
        let part = pool.part(all.clone(), DateTime::UNIX_EPOCH);
        assert_eq!(part.len(), 4);
        assert_eq!(part[..2], all[..2]);
        assert_eq!(Pool::default().part(all.clone(), DateTime::UNIX_EPOCH), all);
    }
}
