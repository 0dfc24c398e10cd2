//! Trends: words that are used more often now than usual.

use parlor_model::{Slug, words};
use std::collections::HashMap;

/// The most times that one author counts toward a word, so that nobody can start a trend by repetition.
const TIMES_EACH_MAX: u32 = 3;
/// Shorter words carry no meaning.
const CHARS_MIN: usize = 2;

#[derive(Debug, Clone, PartialEq)]
pub struct Trend {
    /// The word, folded: lower case, without accents.
    pub word: String,
    /// How many current texts contain it, counting each author at most three times.
    pub texts: u32,
    /// How far above usual that is. See [`trends`].
    pub score: f64,
}

/// Up to `limit` words of `now` that stand out most against `usual` (both authors with their texts), strongest first,
/// ties alphabetically. Fillers ("the", "you"), single characters and words used by only one author are excluded.
///
/// A word that was in `b` of the `m` usual texts is expected in `e = n · b / m` of the `n` current texts. If it is
/// in `o` of them, its score is `(o - e) / √(e + 1)`: Pearson's residual for a count, with one added so that a new
/// word's score stays finite. A word used less than usual is not a trend. Only proportions matter, so both sides may
/// be samples, and a busy hour does not create trends by itself.
pub fn trends(now: &[(Slug, String)], usual: &[(Slug, String)], limit: usize) -> Vec<Trend> {
    let (now, usual) = (WordCounts::of(now), WordCounts::of(usual));
    let ratio = f64::from(now.texts) / f64::from(usual.texts.max(1));
    let mut trends: Vec<Trend> = now
        .words
        .into_iter()
        .filter(|(_, said)| said.by.len() > 1)
        .map(|(word, said)| {
            let before = usual.words.get(&word).map_or(0, |said| said.texts);
            let expected = ratio * f64::from(before);
            let score = (f64::from(said.texts) - expected) / (expected + 1.0).sqrt();
            Trend {
                word,
                texts: said.texts,
                score,
            }
        })
        .filter(|trend| trend.score > 0.0)
        .collect();
    trends.sort_by(|one, other| {
        let strength = other.score.total_cmp(&one.score);
        strength.then_with(|| one.word.cmp(&other.word))
    });
    trends.truncate(limit);
    trends
}

#[derive(Default)]
struct WordCounts<'a> {
    texts: u32,
    words: HashMap<String, WordCount<'a>>,
}

#[derive(Default)]
struct WordCount<'a> {
    texts: u32,
    by: HashMap<&'a Slug, u32>,
}

impl<'a> WordCounts<'a> {
    fn of(texts: &'a [(Slug, String)]) -> Self {
        let mut count = Self::default();
        for (author, text) in texts {
            count.texts = count.texts.saturating_add(1);
            for word in words::query(text) {
                if words::is_filler(&word) || word.chars().nth(CHARS_MIN - 1).is_none() {
                    continue;
                }
                let said = count.words.entry(word).or_default();
                let times = said.by.entry(author).or_default();
                if *times < TIMES_EACH_MAX {
                    *times += 1;
                    said.texts += 1;
                }
            }
        }
        count
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(said: &[(&str, &str)]) -> Vec<(Slug, String)> {
        let text = |&(from, text): &(&str, &str)| (Slug::new(from).unwrap(), text.to_owned());
        said.iter().map(text).collect()
    }

    fn words_of(trends: &[Trend]) -> Vec<&str> {
        trends.iter().map(|trend| trend.word.as_str()).collect()
    }

    #[test]
    fn what_is_said_more_than_usual_is_a_trend_rc9() {
        let usual = [
            ("ann", "The weather is fine"),
            ("bob", "weather again"),
            ("cid", "what weather"),
            ("ann", "cheese"),
        ];
        let now = [
            ("ann", "An outage! The weather is fine"),
            ("bob", "another OUTAGE, and weather"),
            ("cid", "outage?"),
            ("dan", "weather"),
        ];
        let found = trends(&texts(&now), &texts(&usual), 10);
        assert_eq!(words_of(&found), ["outage"]);
        assert_eq!(found[0].texts, 3);
        assert!((found[0].score - 3.0).abs() < 1e-9);
        // Three of four usual texts have it: three are expected, and two are there.
        let less = [
            ("ann", "weather"),
            ("bob", "weather"),
            ("cid", "cheese"),
            ("dan", "soup"),
        ];
        assert_eq!(
            words_of(&trends(&texts(&less), &texts(&usual), 10)),
            [""; 0]
        );
    }

    #[test]
    fn nobody_makes_a_trend_alone() {
        let alone = vec![("ann", "buy soap"); 500];
        assert!(trends(&texts(&alone), &texts(&[]), 10).is_empty());
        let with_help: Vec<_> = alone.into_iter().chain([("bob", "soap")]).collect();
        let found = trends(&texts(&with_help), &texts(&[]), 10);
        assert_eq!((words_of(&found), found[0].texts), (vec!["soap"], 4));
    }

    #[test]
    fn equals_come_in_the_order_of_the_alphabet() {
        let now = [
            ("ann", "pear apple"),
            ("bob", "apple pear fig"),
            ("cid", "fig"),
        ];
        let found = trends(&texts(&now), &texts(&[]), 2);
        assert_eq!(words_of(&found), ["apple", "fig"]);
    }
}
