//! The baseline: textbook BM25 over single lines, each prefixed with its speaker's name, without
//! stemming.

use super::past::PastTalks;
use parlor_llm::tokens::estimate;
use std::collections::HashMap;

const K1: f64 = 1.2;
const B: f64 = 0.75;

pub(super) struct PlainSearch {
    rows: Vec<(String, Vec<String>)>,
    rows_with: HashMap<String, f64>,
}

impl PlainSearch {
    pub(super) fn of(past: &PastTalks) -> Self {
        let mut search = Self {
            rows: Vec::new(),
            rows_with: HashMap::new(),
        };
        for line in past.lines() {
            let speaker = if line.is_by_person {
                &past.person
            } else {
                &past.character
            };
            let row = format!("{speaker}: {}\n", line.text);
            let words = sorted_words(&row);
            for same in words.chunk_by(String::eq) {
                *search.rows_with.entry(same[0].clone()).or_default() += 1.0;
            }
            search.rows.push((row, words));
        }
        search
    }

    /// Returns the best lines, as many as fit in `tokens`.
    pub(super) fn find(&self, question: &str, mut tokens: usize) -> String {
        let asked = sorted_words(question);
        let count = self.rows.len() as f64;
        let average = self
            .rows
            .iter()
            .map(|(_, words)| words.len() as f64)
            .sum::<f64>()
            / count;

        let score = |words: &[String]| {
            let damping = K1 * (1.0 - B + B * words.len() as f64 / average);
            let shared = words
                .chunk_by(String::eq)
                .filter(|same| asked.contains(&same[0]));
            let scores = shared.map(|same| {
                let with = self.rows_with[&same[0]];
                let rarity = libm::log(1.0 + (count - with + 0.5) / (with + 0.5));
                rarity * same.len() as f64 / (same.len() as f64 + damping)
            });
            scores.sum::<f64>()
        };

        let mut scored: Vec<_> = self
            .rows
            .iter()
            .map(|(row, words)| (score(words), row.as_str()))
            .collect();
        scored.sort_by(|one, other| other.0.total_cmp(&one.0));
        let fitting = scored.into_iter().map_while(|(_, row)| {
            tokens = tokens.checked_sub(estimate(row))?;
            Some(row)
        });
        fitting.collect()
    }
}

fn sorted_words(text: &str) -> Vec<String> {
    let words = text
        .split(|letter: char| !letter.is_alphanumeric())
        .filter(|word| !word.is_empty());
    let mut words: Vec<_> = words.map(str::to_lowercase).collect();
    words.sort();
    words
}
