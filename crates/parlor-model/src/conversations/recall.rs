//! Decides which older lines are recalled. The rules are pure and the same for every store.
//!
//! A store finds candidates with its full-text index. This module decides which words are worth querying and which
//! candidates fit best:
//!
//! ```text
//! score     = relevance * (1 + recency) * (1 + feeling)
//! relevance = BM25 over the words asked for, as a part of what a perfect line would have (0 to 1)
//! recency   = 2 ^ (-age / HALF_LIFE)
//! feeling   = |sentiment|
//! ```
//!
//! So a furious line of last week (`r * 1.5 * 2`) comes before a dull one of today (`r * 2 * 1`).

use crate::conversations::conversation::Message;
use crate::id::MessageId;
use crate::text::name::{Name, Slug};
use crate::text::words::{self, is_filler};
use chrono::{DateTime, TimeDelta, Utc};
use std::collections::HashSet;

/// The age at which a line's recency has halved.
pub const HALF_LIFE: TimeDelta = TimeDelta::days(7);
/// Maximum number of words considered from what is being said.
const CONSIDERED_MAX: usize = 24;
/// How many of the rarest words are queried.
pub const QUERY_WORDS_MAX: usize = 4;
/// How many of the newest lines are examined for each queried word.
pub const CANDIDATES_MAX: u32 = 12;
/// A word is common if more lines than this contain it. Common words do not trigger recall, and a search for only
/// common words scans a part of the lines at a time, so neither gets slower as the number of lines grows.
pub const COMMON_LINES: u64 = 10_000;
/// Maximum number of names from a reminder's company in a store query; with more, the results are filtered instead.
const COMPANY_MAX: usize = 32;
/// Once there are many lines, a word is ignored if more than one line in this many contains it.
const FREQUENT_SHARE: u64 = 4;
/// The line count from which `FREQUENT_SHARE` applies.
const MANY_LINES: u64 = 100;
/// BM25's constants (Robertson and Zaragoza, "The Probabilistic Relevance Framework", 2009).
const K1: f64 = 1.2;
const B: f64 = 0.75;

/// A query for the lines that somebody may recall.
#[derive(Debug, Clone, PartialEq)]
pub struct Reminder {
    pub world: Slug,
    /// Who is recalling (display name): only lines they said, heard or overheard qualify.
    pub viewer: Name,
    /// Who is with them (display names): only lines that one of these said, or that the viewer said to one of them,
    /// qualify.
    pub company: Vec<Name>,
    /// The distinct words of what is being said that may indicate its subject.
    pub words: Vec<String>,
    /// Lines that they already remember.
    pub remembered_ids: Vec<MessageId>,
    /// The current time: later lines do not qualify.
    pub at: DateTime<Utc>,
    pub limit: u32,
}

impl Reminder {
    /// The informative words of `text`: no fillers, and no names of those present, since nearly every line contains
    /// them.
    pub fn informative_words(text: &str, present_names: &[&str]) -> Vec<String> {
        let names: HashSet<_> = present_names
            .iter()
            .flat_map(|name| words::query_terms(name))
            .collect();
        words::query_terms(text)
            .into_iter()
            .filter(|word| !is_filler(word) && !names.contains(word))
            .take(CONSIDERED_MAX)
            .collect()
    }

    /// The index marks to search for: every line that qualifies has one of them.
    pub fn index_marks(&self) -> Vec<String> {
        let world = self.world.as_str();
        if self.company.len() > COMPANY_MAX {
            return vec![words::witness_mark(world, &self.viewer)];
        }
        self.company
            .iter()
            .map(|name| words::bond_mark(world, &self.viewer, name))
            .collect()
    }

    /// Selects the best of `candidates`, best first. Each is a line with its audience. Skips lines that are already
    /// remembered, lines that do not qualify, and duplicate texts.
    pub fn select_best(
        &self,
        scale: &Scale,
        candidates: Vec<(Message, Vec<Name>)>,
    ) -> Vec<Message> {
        let mut seen: HashSet<MessageId> = self.remembered_ids.iter().copied().collect();
        let mut ranked: Vec<(f64, Message)> = Vec::new();
        for (message, audience) in candidates {
            if !self.admits(&message, &audience) {
                continue;
            }
            let is_new = seen.insert(message.id);
            if !is_new {
                continue;
            }
            let score = scale.score(&message);
            if score > 0.0 {
                ranked.push((score, message));
            }
        }

        ranked.sort_by(|(score_a, a), (score_b, b)| {
            let newer_first = (b.created_at, b.id).cmp(&(a.created_at, a.id));
            score_b.total_cmp(score_a).then(newer_first)
        });

        // Of several lines with the same text, only the best stays.
        let mut texts = HashSet::new();
        ranked.retain(|(_, message)| texts.insert(message.text.clone()));
        ranked.truncate(usize::try_from(self.limit).unwrap_or(usize::MAX));
        ranked.into_iter().map(|(_, message)| message).collect()
    }

    /// True if the viewer witnessed the line by now, and it was said by, or by the viewer to, somebody who is with
    /// them.
    fn admits(&self, message: &Message, audience: &[Name]) -> bool {
        audience.contains(&self.viewer)
            && self.company.iter().any(|name| {
                message.from == *name || (message.from == self.viewer && message.to.contains(name))
            })
            && message.created_at <= self.at
    }
}

/// The amount of indexed text in a world.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Volume {
    pub lines: u64,
    /// Words in them.
    pub words: u64,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct QueryWord {
    pub word: String,
    /// Number of lines that contain it.
    pub lines: u64,
}

/// The words worth querying, rarest first: those that occur in some lines but not in most.
pub fn distinctive_words(mut candidates: Vec<QueryWord>, volume: Volume) -> Vec<QueryWord> {
    candidates.retain(|word| {
        let is_frequent = volume.lines >= MANY_LINES && word.lines * FREQUENT_SHARE > volume.lines;
        (1..=COMMON_LINES).contains(&word.lines) && !is_frequent
    });
    candidates.sort_by(|a, b| a.lines.cmp(&b.lines).then_with(|| a.word.cmp(&b.word)));
    candidates.truncate(QUERY_WORDS_MAX);
    candidates
}

/// Scores how relevant lines are.
#[derive(Debug, Clone)]
pub struct Scale {
    /// Each query word with its weight, which is higher for rarer words.
    weights: Vec<(String, f64)>,
    mean_words_per_line: f64,
    /// The time from which the ages of lines are counted.
    at: DateTime<Utc>,
}

impl Scale {
    /// A scale for a query that is made at time `at`.
    pub fn new(query_words: &[QueryWord], volume: Volume, at: DateTime<Utc>) -> Self {
        let lines = volume.lines.max(1) as f64;
        let weights = query_words
            .iter()
            .map(|query_word| {
                // This is the inverse document frequency of BM25.
                let lines_with_word = (query_word.lines as f64).min(lines);
                let weight =
                    libm::log(1.0 + (lines - lines_with_word + 0.5) / (lines_with_word + 0.5));
                (query_word.word.clone(), weight)
            })
            .collect();

        Self {
            weights,
            mean_words_per_line: (volume.words as f64 / lines).max(1.0),
            at,
        }
    }

    /// From 0 (contains none of the words) to 4 (consists of them, is furious and was just said).
    pub fn score(&self, message: &Message) -> f64 {
        let age = (self.at - message.created_at).max(TimeDelta::zero());
        self.relevance(&message.text)
            * (1.0 + recency(age, HALF_LIFE))
            * (1.0 + message.sentiment.abs().min(1.0))
    }

    /// The text's BM25 score, as a fraction of the highest possible one.
    fn relevance(&self, text: &str) -> f64 {
        let words = words::words(text);
        let length_factor = 1.0 - B + B * words.len() as f64 / self.mean_words_per_line;
        let mut score = 0.0;
        let mut score_max = 0.0;
        for (word, weight) in &self.weights {
            let occurrences = words.iter().filter(|w| w.text == *word).count() as f64;
            score += weight * occurrences * (K1 + 1.0) / (occurrences + K1 * length_factor);
            score_max += weight * (K1 + 1.0);
        }
        if score_max > 0.0 {
            score / score_max
        } else {
            0.0
        }
    }
}

/// 1 at age zero, halving with every half-life.
pub fn recency(age: TimeDelta, half_life: TimeDelta) -> f64 {
    let age = age.as_seconds_f64();
    let half_life = half_life.as_seconds_f64();
    libm::exp2(-(age / half_life)).clamp(0.0, 1.0)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::conversations::conversation::{ConversationKind, MessageKind, SpeakerRole};
    use crate::id::ConversationId;
    use uuid::Uuid;

    fn now() -> DateTime<Utc> {
        DateTime::from_timestamp(1_800_000_000, 0).unwrap()
    }

    fn line(n: u128, text: &str, sentiment: f64, days_ago: i64) -> (Message, Vec<Name>) {
        let message = Message {
            id: MessageId(Uuid::from_u128(n)),
            conversation_id: ConversationId(Uuid::from_u128(1)),
            parent_id: None,
            conversation_kind: ConversationKind::Duet,
            order: 1,
            from: "Rachel".into(),
            to: vec!["Ross".into()],
            text: text.to_owned(),
            kind: MessageKind::Line,
            role: SpeakerRole::Ai,
            sentiment,
            heard_from: Vec::new(),
            fallback: false,
            quarrel: None,
            created_at: now() - TimeDelta::days(days_ago),
        };
        (message, vec!["Rachel".into(), "Ross".into()])
    }

    fn reminder() -> Reminder {
        Reminder {
            world: Slug::new("friends").unwrap(),
            viewer: "Ross".into(),
            company: vec!["Rachel".into()],
            words: vec!["sandwich".to_owned()],
            remembered_ids: Vec::new(),
            at: now(),
            limit: 2,
        }
    }

    fn scale() -> Scale {
        let asked = [QueryWord {
            word: "sandwich".to_owned(),
            lines: 3,
        }];
        let volume = Volume {
            lines: 50,
            words: 250,
        };
        Scale::new(&asked, volume, now())
    }

    fn ids(messages: &[Message]) -> Vec<u128> {
        messages.iter().map(|m| m.id.0.as_u128()).collect()
    }

    #[test]
    fn a_furious_line_of_last_week_comes_before_a_dull_one_of_today() {
        let found = vec![
            line(1, "a sandwich for lunch today", 0.0, 0),
            line(2, "you ate my sandwich again", -1.0, 7),
            line(3, "the sandwich shop is shut", 0.0, 30),
            line(4, "nothing of the kind here", -1.0, 0),
        ];
        assert_eq!(ids(&reminder().select_best(&scale(), found)), [2, 1]);
    }

    #[test]
    fn known_unheard_unrelated_and_future_lines_are_not_recalled() {
        let mut overheard = line(2, "my sandwich!", -0.5, 1);
        overheard.1 = vec!["Rachel".into(), "Joey".into()];
        let mut by_joey = line(3, "my sandwich!", -0.5, 1);
        by_joey.0.from = "Joey".into();
        let found = vec![
            line(1, "my sandwich!", -0.5, 1),
            overheard,
            by_joey,
            line(4, "my sandwich!", -0.5, -1),
        ];
        let knowing = Reminder {
            remembered_ids: vec![MessageId(Uuid::from_u128(1))],
            ..reminder()
        };
        assert_eq!(ids(&knowing.select_best(&scale(), found)), [0u128; 0]);
    }

    #[test]
    fn identical_texts_are_recalled_once() {
        let found = vec![
            line(1, "my sandwich!", 0.0, 2),
            line(2, "my sandwich!", 0.0, 1),
        ];
        assert_eq!(ids(&reminder().select_best(&scale(), found)), [2]);
    }

    #[test]
    fn fillers_and_names_are_not_queried() {
        let words =
            Reminder::informative_words("Rachel, have you seen the Sandwich?", &["Ross", "Rachel"]);
        assert_eq!(words, ["seen", "sandwich"]);
    }

    #[test]
    fn rare_words_are_queried_and_common_ones_are_not() {
        let asked = |word: &str, lines| QueryWord {
            word: word.to_owned(),
            lines,
        };
        let counted = vec![
            asked("the", 900),
            asked("fossil", 3),
            asked("unheard", 0),
            asked("cat", 40),
        ];
        let volume = Volume {
            lines: 1_000,
            words: 9_000,
        };
        let words: Vec<_> = distinctive_words(counted, volume)
            .into_iter()
            .map(|a| a.word)
            .collect();
        assert_eq!(words, ["fossil", "cat"]);
    }
}
