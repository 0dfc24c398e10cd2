//! Cuts a long story into passages that fit into a call, and finds what it says about a person.

use parlor_llm::tokens::{estimate, head};
use parlor_model::text::words::ends_sentence;

/// A text up to this size is given to the model as it is. A longer one is summarised first.
const IDEA_TOKENS_MAX: usize = 300;
const PASSAGE_TOKENS_MAX: usize = 1_300;
pub(crate) const PASSAGES_MAX: usize = 12;

/// The passages of a text, each ending with a sentence if possible. A short text has none.
pub(crate) fn passages(text: &str) -> Vec<&str> {
    if estimate(text) <= IDEA_TOKENS_MAX {
        return Vec::new();
    }

    let mut passages = Vec::new();
    let mut rest = text;
    while !rest.is_empty() {
        let fitting = head(rest, PASSAGE_TOKENS_MAX);
        let sentences = whole_sentences(fitting);
        // A passage is cut back to the end of a sentence, unless it is the last one or would lose a quarter of its
        // text.
        let is_last = fitting.len() >= rest.len();
        let passage = if !is_last && sentences.len() > fitting.len() * 3 / 4 {
            sentences
        } else {
            fitting
        };
        passages.push(passage);
        rest = rest[passage.len()..].trim_start();
    }
    passages
}

/// The text up to the end of its last complete sentence.
pub(crate) fn whole_sentences(text: &str) -> &str {
    text.trim_end_matches(|c| !ends_sentence(c))
}

/// The sentences of a story that contain any of these words.
pub(crate) fn sentences_with(story: &str, words: &[String]) -> String {
    story
        .split_inclusive(ends_sentence)
        .filter(|sentence| {
            let sentence = sentence.to_lowercase();
            words.iter().any(|word| sentence.contains(word))
        })
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn passages_hold_the_whole_story_and_end_with_sentences() {
        assert!(passages("Three keepers.").is_empty());

        let story = "The lamp went out at midnight, and nobody had touched it. ".repeat(200);
        let cut = passages(story.trim());
        assert!(cut.len() > 1 && cut.iter().all(|passage| passage.ends_with("it.")));
        assert_eq!(cut.join(" "), story.trim());

        let unbroken = "灯".repeat(2_000);
        assert_eq!(passages(&unbroken).concat(), unbroken);
    }
}
