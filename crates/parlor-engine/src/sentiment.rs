//! A line's sentiment: the compound score of VADER (Hutto & Gilbert, "VADER: A Parsimonious Rule-based Model for
//! Sentiment Analysis of Social Media Text", ICWSM 2014). Whether the line is aimed at someone is a separate
//! question: [`crate::treatment`].

use crate::rating_cache::RatingCache;
use std::sync::OnceLock;
use vader_sentimental::SentimentIntensityAnalyzer;

/// At most this many bytes of a line are scored: VADER's cost grows with the text, and a mood shows
/// early.
const SCORED_BYTES_MAX: usize = 2_000;
/// A score is rounded to one of this many steps on each side of zero.
const STEPS: f64 = 10_000.0;
const SIGN_BIT: u16 = 1 << 15;

/// -1.0 (all words negative) to 1.0, to four decimals as the paper's tool gives it. 0 for words
/// that VADER's lexicon (English) doesn't know.
pub fn score(text: &str) -> f64 {
    static CACHE: RatingCache = RatingCache::new();
    let text = &text[..text.floor_char_boundary(SCORED_BYTES_MAX)];
    from_bits(CACHE.get_or_compute(text, || to_bits(compound(text))))
}

fn compound(text: &str) -> f64 {
    static ANALYZER: OnceLock<SentimentIntensityAnalyzer<'static>> = OnceLock::new();
    let analyzer = ANALYZER.get_or_init(SentimentIntensityAnalyzer::new);
    let compound = analyzer.polarity_scores(text).compound;
    if compound.is_finite() {
        compound.clamp(-1.0, 1.0)
    } else {
        0.0
    }
}

/// Rounds a score. The sign has a bit of its own, because stored lines tell -0.0 from 0.0.
fn to_bits(score: f64) -> u16 {
    let steps = (score.abs() * STEPS).round() as u16;
    if score.is_sign_negative() {
        steps | SIGN_BIT
    } else {
        steps
    }
}

fn from_bits(bits: u16) -> f64 {
    let magnitude = f64::from(bits & !SIGN_BIT) / STEPS;
    if bits & SIGN_BIT == 0 {
        magnitude
    } else {
        -magnitude
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn angry_kind_and_plain_lines_are_told_apart() {
        assert!(score("I hate you, you are a horrible, disgusting liar!") < -0.5);
        assert!(score("I love this, you are wonderful!") > 0.5);
        assert!(score("The table has four legs.").abs() < 0.1);
        assert_eq!(score(""), 0.0);
    }

    proptest::proptest! {
        #[test]
        fn a_cached_score_has_four_decimals_and_keeps_its_sign(score in proptest::prop_oneof![-1.0..=1.0, -1e-4..1e-4]) {
            let score: f64 = score;
            let rounded = (score * 10_000.0).round() / 10_000.0;
            proptest::prop_assert_eq!(from_bits(to_bits(score)).to_bits(), rounded.to_bits());
        }

        #[test]
        fn any_text_has_a_score_in_range(text in "\\PC{0,3000}") {
            let score = score(&text);
            proptest::prop_assert!((-1.0..=1.0).contains(&score));
        }
    }
}
