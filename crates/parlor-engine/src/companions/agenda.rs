//! Today's available topics, prepared for many random draws.

use super::Generator;
use crate::settings::tastes::Taste;
use chrono::NaiveDate;
use parlor_model::conversations::topic::Topic;
use parlor_model::process::dice::weighted_index;
use parlor_model::{Companion, Roll};

/// A day's topics, by category and weight. A draw picks a category, then a topic within it.
#[derive(Debug, Clone)]
pub struct Agenda {
    categories: Vec<Category>,
}

#[derive(Debug, Clone)]
struct Category {
    name: Option<String>,
    /// Whether each member of the cast likes it.
    is_liked_by_member: Vec<bool>,
    /// The sum of the topics' weights.
    total_weight: f64,
    /// Each topic, with the cumulative weight up to and including it. Never empty.
    topics: Vec<(Topic, f64)>,
}

impl Category {
    fn new(generator: &Generator, name: Option<&str>) -> Self {
        let liked = generator
            .cast
            .iter()
            .map(|member| Taste::of(&member.character, name) == Taste::Liked);
        Self {
            name: name.map(str::to_owned),
            is_liked_by_member: liked.collect(),
            total_weight: 0.0,
            topics: Vec::new(),
        }
    }
}

impl Agenda {
    /// Collects the topics that have not expired by `day` and, if the world uses seasons, are in season.
    pub fn new(generator: &Generator, topics: &[Topic], day: NaiveDate) -> Self {
        let mut categories: Vec<Category> = Vec::new();
        for topic in topics {
            let weight = topic_weight(generator, topic, day);
            if weight <= 0.0 {
                continue;
            }
            let index = categories
                .iter()
                .position(|category| category.name == topic.category)
                .unwrap_or_else(|| {
                    categories.push(Category::new(generator, topic.category.as_deref()));
                    categories.len() - 1
                });
            let category = &mut categories[index];
            category.total_weight += weight;
            category.topics.push((topic.clone(), category.total_weight));
        }
        Self { categories }
    }

    /// Draws a topic for these participants: first a category, which weighs more the more of them like it, and then one
    /// of its topics by weight. Returns `None` if the agenda is empty.
    pub(super) fn draw<'c>(
        &self,
        generator: &Generator,
        participants: impl Iterator<Item = &'c Companion> + Clone,
        roll: &mut Roll,
    ) -> Option<&Topic> {
        let weights = self.categories.iter().map(|category| {
            let fans = participants.clone().filter(|companion| {
                generator
                    .cast_index_by_slug
                    .get(&companion.character)
                    .is_some_and(|member_index| category.is_liked_by_member[*member_index])
            });
            let taste_factor = generator
                .rules
                .tastes
                .as_ref()
                .map(|tastes| tastes.pull(fans.count()));
            category.total_weight * taste_factor.unwrap_or(1.0)
        });
        let category_draw = roll.unit() * weights.clone().sum::<f64>();
        let chosen = match weighted_index(category_draw, weights) {
            Some(index) => self.categories.get(index)?,
            // Rounding can put a draw past the last weight.
            None => self.categories.last()?,
        };

        // The topics are stored with running totals of their weights, so a binary search finds the drawn one.
        let topic_draw = roll.unit() * chosen.total_weight;
        let index = chosen
            .topics
            .partition_point(|(_, cumulative_weight)| *cumulative_weight <= topic_draw);
        let (topic, _) = chosen.topics.get(index).or(chosen.topics.last())?;
        Some(topic)
    }
}

/// A topic's relative frequency; 0 if it has expired or is out of season.
fn topic_weight(generator: &Generator, topic: &Topic, day: NaiveDate) -> f64 {
    let until = topic
        .until
        .as_deref()
        .and_then(|until| NaiveDate::parse_from_str(until, "%Y-%m-%d").ok());
    if until.is_some_and(|until| until < day) {
        return 0.0;
    }
    let season_weight = match (&generator.rules.seasons, topic.season.as_deref()) {
        (Some(seasons), Some(season)) => seasons.weight(season, day),
        _ => 1.0,
    };
    season_weight * generator.rules.pool.weight(topic.category.as_deref())
}
