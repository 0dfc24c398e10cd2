//! Finds stored lines that are similar to a heard one: BM25 over an inverted index.
//!
//! A term is a lower-case word, or two adjacent characters of a script written without spaces. The formula is from
//! S. Robertson, H. Zaragoza, "The Probabilistic Relevance Framework: BM25 and Beyond" (2009). A term counts once
//! per line, since lines are short.

use parlor_model::process::dice::Roll;
use parlor_model::text::tail;
use std::collections::HashMap;
use unicode_segmentation::UnicodeSegmentation;

/// BM25's saturation and length normalization parameters.
const K1: f32 = 1.2;
const B: f32 = 0.75;
/// Maximum number of terms looked up per heard line, and indexed per stored line.
const TERMS_MAX: usize = 32;
/// How many bytes at the end of a heard line are analyzed.
const HEARD_BYTES_MAX: usize = 500;
/// Only this many of a heard line's terms are scored: the rarest, which best indicate its subject.
const RAREST_TERMS_MAX: usize = 8;
/// Maximum number of lines scored against a heard one.
const CANDIDATES_MAX: usize = 256;
const FOUND_MAX: usize = 64;

#[derive(Debug, Default)]
pub(super) struct ReplayIndex {
    terms: HashMap<Box<str>, u32>,
    /// Where each term's list starts in `lines`. The next term's list follows directly.
    starts: Vec<u32>,
    /// Line numbers, ascending within each term.
    lines: Vec<u32>,
    /// The term count of each line, by line number. 0 for a line that is not indexed.
    lengths: Vec<u8>,
    mean_length: f32,
    /// How many lines are indexed.
    count: u32,
}

impl ReplayIndex {
    /// Indexes lines, which must come in ascending order of number.
    pub(super) fn new<'a>(lines: impl Iterator<Item = (u32, &'a str)>) -> Self {
        let mut index = Self::default();
        // The terms of each line, one line after the other.
        let mut terms: Vec<u32> = Vec::new();
        for (number, text) in lines {
            let start = terms.len();
            each_term(text, &mut |term| {
                let id = index.intern(term);
                if !terms[start..].contains(&id) {
                    terms.push(id);
                }
            });
            index.lengths.resize(number as usize, 0);
            index.lengths.push((terms.len() - start) as u8);
            index.count += 1;
        }
        index.mean_length = terms.len() as f32 / index.count.max(1) as f32;
        index.group_lines_by_term(&terms);
        index
    }

    fn intern(&mut self, term: &str) -> u32 {
        if let Some(id) = self.terms.get(term) {
            return *id;
        }
        let next = self.terms.len() as u32;
        self.terms.insert(term.into(), next);
        next
    }

    /// Counting sort by term. It is stable, so each term's lines stay in order.
    fn group_lines_by_term(&mut self, terms: &[u32]) {
        let mut starts = vec![0u32; self.terms.len() + 1];
        for term in terms {
            starts[*term as usize + 1] += 1;
        }
        for at in 1..starts.len() {
            starts[at] += starts[at - 1];
        }
        let mut next = starts.clone();
        self.lines = vec![0; terms.len()];
        let mut rest = terms;
        for (line, length) in (0..).zip(&self.lengths) {
            let (of_line, others) = rest.split_at(usize::from(*length));
            for term in of_line {
                let at = &mut next[*term as usize];
                self.lines[*at as usize] = line;
                *at += 1;
            }
            rest = others;
        }
        self.starts = starts;
    }

    fn lines_with(&self, term: u32) -> &[u32] {
        let at = term as usize;
        &self.lines[self.starts[at] as usize..self.starts[at + 1] as usize]
    }

    /// The lines most similar to `heard`, best first, with their scores.
    pub(super) fn find(&self, heard: &str, roll: &mut Roll) -> Vec<(f32, u32)> {
        let mut lists = self.posting_lists(heard);
        lists.sort_by_key(|lines| lines.len());
        lists.truncate(RAREST_TERMS_MAX);
        let weights: Vec<f32> = lists.iter().map(|lines| self.rarity(lines.len())).collect();

        let scored = candidates(&lists, roll).into_iter().map(|line| {
            let shared_weight: f32 = lists
                .iter()
                .zip(&weights)
                .filter(|(lines, _)| lines.binary_search(&line).is_ok())
                .map(|(_, weight)| weight)
                .sum();
            (shared_weight * self.saturation(line), line)
        });
        best(scored)
    }

    /// For each known term in `heard`, the lines that contain it.
    fn posting_lists(&self, heard: &str) -> Vec<&[u32]> {
        let mut terms = Vec::new();
        each_term(tail(heard, HEARD_BYTES_MAX), &mut |term| {
            if let Some(id) = self.terms.get(term)
                && !terms.contains(id)
            {
                terms.push(*id);
            }
        });
        terms
            .into_iter()
            .map(|term| self.lines_with(term))
            .collect()
    }

    /// BM25's weight for a term that occurs in this many lines.
    fn rarity(&self, lines: usize) -> f32 {
        let all_lines = self.count as f32;
        let lines_with_term = lines as f32;
        libm::logf(1.0 + (all_lines - lines_with_term + 0.5) / (lines_with_term + 0.5))
    }

    /// BM25's factor for a term that occurs once in this line, given the line's length.
    fn saturation(&self, line: u32) -> f32 {
        let length = self.lengths.get(line as usize).copied().unwrap_or(1);
        let relative = f32::from(length) / self.mean_length.max(1.0);
        (K1 + 1.0) / (1.0 + K1 * (1.0 - B + B * relative))
    }
}

/// The distinct lines that contain the rarest terms. For a term with too many lines, takes a random slice.
fn candidates(lists: &[&[u32]], roll: &mut Roll) -> Vec<u32> {
    let mut candidates: Vec<u32> = Vec::with_capacity(CANDIDATES_MAX);
    for lines in lists {
        let free_slots = CANDIDATES_MAX - candidates.len();
        if free_slots == 0 {
            break;
        }
        let start = match lines.len().checked_sub(free_slots) {
            Some(surplus) => roll.below(surplus + 1),
            None => 0,
        };
        candidates.extend(lines[start..].iter().take(free_slots));
    }
    candidates.sort_unstable();
    candidates.dedup();
    candidates
}

/// The best matches, in a deterministic order.
fn best(likeness: impl Iterator<Item = (f32, u32)>) -> Vec<(f32, u32)> {
    let mut found: Vec<(f32, u32)> = likeness.collect();
    if found.len() > FOUND_MAX {
        found.select_nth_unstable_by(FOUND_MAX, best_first);
        found.truncate(FOUND_MAX);
    }
    found.sort_unstable_by(best_first);
    found
}

fn best_first(
    (score_a, line_a): &(f32, u32),
    (score_b, line_b): &(f32, u32),
) -> std::cmp::Ordering {
    score_b.total_cmp(score_a).then(line_a.cmp(line_b))
}

/// Calls `visit` with the first [`TERMS_MAX`] terms of a text.
fn each_term(text: &str, visit: &mut dyn FnMut(&str)) {
    let mut lower = String::new();
    if text.is_ascii() {
        // Unicode segmentation gives about the same result, and takes ten times as long.
        let words = text.split(|c: char| !c.is_ascii_alphanumeric() && c != '\'');
        for word in words.filter(|word| !word.is_empty()).take(TERMS_MAX) {
            lower.clear();
            lower.push_str(word);
            lower.make_ascii_lowercase();
            visit(&lower);
        }
        return;
    }
    // In a script without spaces each character is a word, and two adjacent ones make a term. This holds the end
    // offset and the character of the previous word, if it was such a character.
    let mut previous_single: Option<(usize, char)> = None;
    for (at, word) in text.unicode_word_indices().take(TERMS_MAX) {
        let mut chars = word.chars();
        let single = match (chars.next(), chars.next()) {
            (Some(only), None) => Some(only),
            _ => None,
        };
        lower.clear();
        if let Some(c) = single.filter(|c| !c.is_ascii()) {
            if let Some((end, last)) = previous_single
                && end == at
            {
                lower.extend([last, c]);
                visit(&lower);
            }
            previous_single = Some((at + word.len(), c));
            continue;
        }
        previous_single = None;
        lower.extend(word.chars().flat_map(char::to_lowercase));
        visit(&lower);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use parlor_model::process::dice::Dice;
    use uuid::Uuid;

    fn best_of(lines: &[&str], heard: &str) -> Option<u32> {
        let index = ReplayIndex::new((0..).zip(lines.iter().copied()));
        let mut roll = Dice::new(7, Uuid::nil()).roll("test");
        index.find(heard, &mut roll).first().map(|(_, line)| *line)
    }

    #[test]
    fn the_line_that_shares_rare_words_is_the_best_match() {
        let lines = [
            "are you coming to the party",
            "who ate the sandwich",
            "the dog ate the homework of the boy",
        ];
        assert_eq!(best_of(&lines, "Somebody ate my SANDWICH!"), Some(1));
        assert_eq!(best_of(&lines, "the homework"), Some(2));
        assert_eq!(best_of(&lines, "nothing known"), None);
    }

    #[test]
    fn chinese_is_matched_by_pairs_of_adjacent_characters() {
        let lines = ["我今天很高兴", "你吃饭了吗", "明天见"];
        assert_eq!(best_of(&lines, "你今天吃饭了没有"), Some(1));
    }

    #[test]
    fn a_word_that_occurs_in_every_line_still_gives_a_match() {
        let lines = vec!["well well"; 5_000];
        assert!(best_of(&lines, "well").is_some());
    }
}
