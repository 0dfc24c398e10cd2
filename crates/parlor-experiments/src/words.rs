//! The texts that rule-driven accounts post. The rules never read them; only models and people do.

use crate::file::WordsTable;
use parlor_model::process::dice::Roll;
use serde::Serialize;
use std::collections::BTreeMap;
use std::sync::Arc;

/// A text may be this much farther from a post's stance than the nearest one is.
const STANCE_SLACK: f64 = 0.1;

#[derive(Debug, Clone, Default, Serialize)]
pub struct CrowdWords {
    #[serde(flatten)]
    pub settings: WordsTable,
    /// The texts by topic. Those under `None` fit any topic.
    #[serde(skip)]
    stock: BTreeMap<Option<usize>, TopicTexts>,
}

#[derive(Debug, Clone, Default)]
struct TopicTexts {
    all: Vec<Arc<str>>,
    /// Those that have a stance, sorted by it.
    by_stance: Vec<(f64, Arc<str>)>,
}

impl CrowdWords {
    /// Adds texts, each with its topic and stance.
    pub fn add(&mut self, texts: impl IntoIterator<Item = (Arc<str>, Option<usize>, Option<f64>)>) {
        for (text, topic, stance) in texts {
            let texts = self.stock.entry(topic).or_default();
            texts
                .by_stance
                .extend(stance.map(|stance| (stance, Arc::clone(&text))));
            texts.all.push(text);
        }
        for texts in self.stock.values_mut() {
            texts
                .by_stance
                .sort_by(|(stance, _), (other_stance, _)| stance.total_cmp(other_stance));
        }
    }

    /// How many texts there are, and one of them; `None` without any.
    pub fn summary(&self) -> Option<String> {
        let sample = parlor_model::text::shorten(self.stock.values().next()?.all.first()?, 60);
        let count: usize = self.stock.values().map(|texts| texts.all.len()).sum();
        let stances: usize = self.stock.values().map(|texts| texts.by_stance.len()).sum();
        Some(format!(
            "{count} texts, {stances} with a stance, such as {sample:?}"
        ))
    }

    fn texts_on(&self, topic: usize) -> Option<&TopicTexts> {
        self.stock
            .get(&Some(topic))
            .or_else(|| self.stock.get(&None))
    }

    /// Whether rule-driven accounts have texts to post on this topic.
    pub(crate) fn covers(&self, topic: usize) -> bool {
        self.settings.dialect.is_some() || self.texts_on(topic).is_some()
    }

    /// Draws a text near the post's stance if possible, otherwise one of the `author_texts`, and otherwise any text on
    /// the topic.
    pub(crate) fn draw(
        &self,
        author_texts: &[Arc<str>],
        topic: usize,
        stance: Option<f64>,
        roll: impl FnOnce() -> Roll,
    ) -> Option<Arc<str>> {
        let texts = self.texts_on(topic);
        if let Some(near) = texts
            .zip(stance)
            .and_then(|(texts, stance)| texts.near(stance))
        {
            return roll().pick(near).map(|(_, text)| Arc::clone(text));
        }
        let candidates = if self.settings.profiles && !author_texts.is_empty() {
            author_texts
        } else {
            &texts?.all
        };
        roll().pick(candidates).cloned()
    }
}

impl TopicTexts {
    /// The texts whose stance is nearest to `stance`, give or take [`STANCE_SLACK`]. `None` if no text has a stance.
    fn near(&self, stance: f64) -> Option<&[(f64, Arc<str>)]> {
        // The nearest text is the last one below `stance` or the one after it.
        let neighbours = self.by_stance[self.count_below(stance).saturating_sub(1)..]
            .iter()
            .take(2);
        let distance_max = neighbours
            .map(|(neighbour, _)| (neighbour - stance).abs())
            .reduce(f64::min)?
            + STANCE_SLACK;
        Some(
            &self.by_stance
                [self.count_below(stance - distance_max)..self.count_below(stance + distance_max)],
        )
    }

    fn count_below(&self, limit: f64) -> usize {
        self.by_stance
            .partition_point(|(stance, _)| *stance < limit)
    }
}
