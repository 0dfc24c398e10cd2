//! A line's sentiment: the compound score of VADER (Hutto & Gilbert, "VADER: A Parsimonious Rule-based Model for
//! Sentiment Analysis of Social Media Text", ICWSM 2014). Whether the line is aimed at someone is a separate
//! question: [`crate::treatment`].

use std::sync::OnceLock;
use vader_sentimental::SentimentIntensityAnalyzer;

/// At most this many bytes of a line are scored: VADER's cost grows with the text, and a mood shows
/// early.
const SCORED_BYTES_MAX: usize = 2_000;

/// -1.0 (all words negative) to 1.0, to four decimals as the paper's tool gives it. 0 for words
/// that VADER's lexicon (English) doesn't know.
pub fn score(text: &str) -> f64 {
    static ANALYZER: OnceLock<SentimentIntensityAnalyzer<'static>> = OnceLock::new();
    let analyzer = ANALYZER.get_or_init(SentimentIntensityAnalyzer::new);
    let end = text.floor_char_boundary(SCORED_BYTES_MAX);
    let compound = analyzer.polarity_scores(&text[..end]).compound;
    if compound.is_finite() {
        (compound.clamp(-1.0, 1.0) * 10_000.0).round() / 10_000.0
    } else {
        0.0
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
        fn any_text_has_a_score_in_range(text in "\\PC{0,3000}") {
            let score = score(&text);
            proptest::prop_assert!((-1.0..=1.0).contains(&score));
        }
    }
}
