//! Trends: a world's topics, and other words, that come up more often now than usual.

use parlor_model::Slug;
use parlor_model::text::words;
use parlor_model::text::words::ends_sentence;
use std::collections::{HashMap, HashSet};

/// The most times that one author counts toward a word, so that nobody can start a trend by repetition.
const TIMES_EACH_MAX: u32 = 3;
/// Shorter words carry no meaning.
const CHARS_MIN: usize = 2;

#[derive(Debug, Clone, PartialEq)]
pub struct Trend {
    /// A topic as the world writes it, or a word, folded: lower case, without accents.
    pub word: String,
    /// How many current texts contain it, counting each author at most three times.
    pub texts: u32,
    /// How far above usual that is. See [`trends`].
    pub score: f64,
}

/// Returns up to `limit` subjects that stand out most in `now` compared with `usual`, strongest first, with ties in
/// alphabetical order. Both lists hold pairs of an author and a text. A text that names one of `topics` counts for that
/// topic; any other text counts for each of its words.
///
/// Words that name no subject ("the", "twice"), single characters, the authors' names and subjects that only one author
/// used are excluded. If any current text names a topic, a word must also appear in more than one wording, which
/// excludes the words of stock phrases.
///
/// A word that was in `b` of the `m` usual texts is expected in `e = n · b / m` of the `n` current texts. If it is
/// in `o` of them, its score is `(o - e) / √(e + 1)`: Pearson's residual for a count, with one added so that a new
/// word's score stays finite. A word used less than usual is not a trend. Only proportions matter, so both sides may
/// be samples, and a busy hour does not create trends by itself.
pub fn trends(
    now: &[(Slug, String)],
    usual: &[(Slug, String)],
    topics: &[&str],
    limit: usize,
) -> Vec<Trend> {
    let topics: Vec<_> = topics.iter().copied().map(TopicPhrase::of).collect();
    let now = WordCounts::of(now, &topics);
    let usual = WordCounts::of(usual, &topics);
    let has_topics = now.words.values().any(|count| count.is_topic);
    let size_ratio = f64::from(now.texts) / f64::from(usual.texts.max(1));

    let mut trends: Vec<Trend> = now
        .words
        .into_iter()
        .filter(|(_, count)| count.texts_by_author.len() > 1)
        .filter(|(_, count)| !has_topics || count.is_topic || count.wordings.len() > 1)
        .map(|(word, count)| {
            let usual_texts = usual
                .words
                .get(&word)
                .map_or(0, |usual_count| usual_count.texts);
            let expected = size_ratio * f64::from(usual_texts);
            let score = (f64::from(count.texts) - expected) / (expected + 1.0).sqrt();
            Trend {
                word,
                texts: count.texts,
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
    /// How many texts contain the word, with each author counted at most [`TIMES_EACH_MAX`] times.
    texts: u32,
    texts_by_author: HashMap<&'a Slug, u32>,
    is_topic: bool,
    /// Each distinct combination of the word and its neighbours.
    wordings: HashSet<String>,
}

impl<'a> WordCount<'a> {
    fn add(&mut self, author: &'a Slug) {
        let times = self.texts_by_author.entry(author).or_default();
        if *times < TIMES_EACH_MAX {
            *times += 1;
            self.texts += 1;
        }
    }
}

impl<'a> WordCounts<'a> {
    fn of(texts: &'a [(Slug, String)], topics: &[TopicPhrase<'_>]) -> Self {
        let authors: HashSet<_> = texts.iter().map(|(author, _)| author.as_str()).collect();
        let mut counts = Self::default();
        for (author, text) in texts {
            counts.texts = counts.texts.saturating_add(1);
            let names_topic = counts.add_topics(author, text, topics);
            if !names_topic {
                counts.add_words(author, text, &authors);
            }
        }
        counts
    }

    /// Counts the topics that `text` names. False if it names none.
    fn add_topics(&mut self, author: &'a Slug, text: &str, topics: &[TopicPhrase<'_>]) -> bool {
        let words = folded_words(text);
        let named: Vec<_> = topics.iter().filter(|topic| topic.is_in(&words)).collect();
        for topic in &named {
            let count = self.words.entry(topic.text.to_owned()).or_default();
            count.is_topic = true;
            count.add(author);
        }
        !named.is_empty()
    }

    fn add_words(&mut self, author: &'a Slug, text: &str, authors: &HashSet<&str>) {
        for word in words::query_terms(text) {
            if is_subject(&word) && !authors.contains(word.as_str()) {
                self.words.entry(word).or_default().add(author);
            }
        }

        // Record the wording of each counted word: the word with its two neighbours.
        for sentence in text.split(ends_sentence) {
            let mut words = folded_words(sentence);
            words.retain(|word| !authors.contains(word.as_str()));
            for (index, word) in words.iter().enumerate() {
                if let Some(count) = self.words.get_mut(word) {
                    let around = &words[index.saturating_sub(1)..words.len().min(index + 2)];
                    count.wordings.insert(around.join(" "));
                }
            }
        }
    }
}

/// A topic, and the words by which it is found in a text.
struct TopicPhrase<'a> {
    text: &'a str,
    words: Vec<String>,
}

impl<'a> TopicPhrase<'a> {
    fn of(text: &'a str) -> Self {
        let words = folded_words(text);
        Self { text, words }
    }

    fn is_in(&self, words: &[String]) -> bool {
        !self.words.is_empty() && words.windows(self.words.len()).any(|run| run == self.words)
    }
}

fn folded_words(text: &str) -> Vec<String> {
    words::words(text)
        .into_iter()
        .map(|word| word.text)
        .collect()
}

/// True if a word can name what a text is about, unlike a contraction or a common word.
fn is_subject(word: &str) -> bool {
    let ending = word.rsplit_once(['\'', '’']).map(|(_, ending)| ending);
    let is_contraction = matches!(ending, Some("t" | "m" | "d" | "ll" | "re" | "ve"));
    word.chars().count() >= CHARS_MIN
        && !is_contraction
        && !words::is_common(word, words::Commonness::Number)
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
    fn a_word_used_more_than_usual_is_a_trend() {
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
        let found = trends(&texts(&now), &texts(&usual), &[], 10);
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
            words_of(&trends(&texts(&less), &texts(&usual), &[], 10)),
            [""; 0]
        );
    }

    #[test]
    fn posts_by_a_single_author_do_not_make_a_trend() {
        let alone = vec![("ann", "buy soap"); 500];
        assert!(trends(&texts(&alone), &texts(&[]), &[], 10).is_empty());
        let with_help: Vec<_> = alone.into_iter().chain([("bob", "soap")]).collect();
        let found = trends(&texts(&with_help), &texts(&[]), &[], 10);
        assert_eq!((words_of(&found), found[0].texts), (vec!["soap"], 4));
    }

    #[test]
    fn a_topic_counts_as_one_subject_and_stock_phrases_are_ignored() {
        let now = [
            ("ann", "Nobody warned me about messages that come twice."),
            ("bob", "Messages that come twice? Nobody minds."),
            ("ann", "How charming, bob. Three of us saw the outage."),
            ("cid", "How charming, ann. An outage, three times!"),
            ("bob", "Ask ann, or cid."),
        ];
        let topics = ["messages that come twice", "the dashboard"];
        let found = trends(&texts(&now), &[], &topics, 10);
        assert_eq!(words_of(&found), ["messages that come twice", "outage"]);
    }

    #[test]
    fn trends_with_equal_scores_are_sorted_alphabetically() {
        let now = [
            ("ann", "pear apple"),
            ("bob", "apple pear fig"),
            ("cid", "fig"),
        ];
        let found = trends(&texts(&now), &texts(&[]), &[], 2);
        assert_eq!(words_of(&found), ["apple", "fig"]);
    }
}
