//! Today's available topics, prepared for many random draws.

use super::Generator;
use crate::settings::tastes::Taste;
use chrono::NaiveDate;
use parlor_model::world::Topic;
use parlor_model::{Companion, Roll};

/// A day's topics, by category and weight. A draw picks a category, then a topic within it.
#[derive(Debug, Clone)]
pub struct Agenda {
    topics: Vec<Topic>,
    categories: Vec<Category>,
    /// Each cast member's taste for each category.
    tastes: Vec<Vec<Taste>>,
}

#[derive(Debug, Clone)]
struct Category {
    /// The sum of the topics' weights.
    total: f64,
    /// Each topic's index in `topics`, and the cumulative weight up to and including it.
    topics: Vec<(usize, f64)>,
}

impl Agenda {
    /// Collects the topics that have not expired by `day` and, if the world uses seasons, are in season.
    #[must_use]
    pub fn new(generator: &Generator, topics: &[Topic], day: NaiveDate) -> Self {
        let mut agenda = Self {
            topics: Vec::new(),
            categories: Vec::new(),
            tastes: vec![Vec::new(); generator.cast.len()],
        };
        let mut names: Vec<Option<String>> = Vec::new();
        for topic in topics {
            let weight = weight(generator, topic, day);
            if weight <= 0.0 {
                continue;
            }
            let known = names.iter().position(|name| *name == topic.category);
            let place = known.unwrap_or_else(|| {
                names.push(topic.category.clone());
                agenda.add_category(generator, topic.category.as_deref())
            });
            let category = &mut agenda.categories[place];
            category.total += weight;
            category.topics.push((agenda.topics.len(), category.total));
            agenda.topics.push(topic.clone());
        }
        agenda
    }

    fn add_category(&mut self, generator: &Generator, name: Option<&str>) -> usize {
        for (member, tastes) in generator.cast.iter().zip(&mut self.tastes) {
            tastes.push(Taste::of(&member.character, name));
        }
        self.categories.push(Category {
            total: 0.0,
            topics: Vec::new(),
        });
        self.categories.len() - 1
    }

    #[must_use]
    pub fn len(&self) -> usize {
        self.topics.len()
    }

    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.topics.is_empty()
    }

    /// A topic for these participants, by weight.
    pub(super) fn draw<'c>(
        &self,
        generator: &Generator,
        participants: impl Iterator<Item = &'c Companion> + Clone,
        roll: &mut Roll,
    ) -> Option<&Topic> {
        let likes = |companion: &Companion, category: usize| {
            let member = generator.by_slug.get(&companion.character);
            member.is_some_and(|at| self.tastes[*at][category] == Taste::Liked)
        };
        let weight = |place: usize| {
            let pull = generator.rules.tastes.as_ref().map_or(1.0, |tastes| {
                tastes.pull(participants.clone().filter(|c| likes(c, place)).count())
            });
            self.categories[place].total * pull
        };
        let total: f64 = (0..self.categories.len()).map(weight).sum();
        let mut at = roll.unit() * total;
        let mut chosen = self.categories.last()?;
        for (place, category) in self.categories.iter().enumerate() {
            let weight = weight(place);
            if at < weight {
                chosen = category;
                break;
            }
            at -= weight;
        }
        let at = roll.unit() * chosen.total;
        let place = chosen.topics.partition_point(|(_, up_to)| *up_to <= at);
        let (topic, _) = chosen.topics.get(place).or(chosen.topics.last())?;
        self.topics.get(*topic)
    }
}

/// A topic's relative frequency; 0 if it has expired or is out of season.
fn weight(generator: &Generator, topic: &Topic, day: NaiveDate) -> f64 {
    let until = topic.until.as_deref();
    let until = until.and_then(|until| NaiveDate::parse_from_str(until, "%Y-%m-%d").ok());
    if until.is_some_and(|until| until < day) {
        return 0.0;
    }
    let season = match (&generator.rules.seasons, topic.season.as_deref()) {
        (Some(seasons), Some(season)) => seasons.weight(season, day),
        _ => 1.0,
    };
    season * generator.rules.pool.weight(topic.category.as_deref())
}
