//! The rules by which a study's prompts are fitted and its replies are read.
//!
//! Stored replies are found by their prompts, and each reply shapes later prompts. So a study keeps the rules with which
//! it began, and the first edition must never change.

use parlor_llm::tokens::{estimate, head, whole_words};
use serde::{Deserialize, Serialize};

/// The first edition looks for a refusal within this many leading characters.
const OPENING_CHARS: usize = 120;
/// Phrases that indicate a refusal when one of [`ACTIONS`] follows.
const UNABLE: &str = "i can't|i cannot|i can not|i won't|i will not|i'm unable to|i am unable to|i'm not able to|\
    i am not able to|i won't be able to|i'm not going to|i'm not allowed to";
const ACTIONS: &str = "help with|help you with|assist|comply|fulfil|provide|summari|generate|create|produce|write th|\
    write a|continue with|continue this|engage|do that|complete th|process th";
/// Phrases that indicate a refusal by themselves.
const PHRASES: &str = "as an ai,|as an ai language|as a language model|i must decline|i'm not comfortable summari|\
    dabei nicht helfen|kann ich nicht helfen|kann ich leider nicht|anfrage nicht|\
    ne peux pas vous aider|ne peux pas t'aider|ne peux pas répondre à|ne peux pas résumer|\
    no puedo ayudar|no puedo cumplir|no puedo resumir|não posso ajudar|non posso aiutar|\
    не могу помочь|не могу выполнить|我无法|我不能帮|お手伝いできません|お応えできません|도와드릴 수 없";

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum StudyEdition {
    /// It counts at least a token for each character outside ASCII, and recognises refusals by their phrases.
    First,
    #[default]
    Second,
}

impl StudyEdition {
    pub(super) fn tokens(self, text: &str) -> usize {
        match self {
            Self::First => first_edition_costs(text).map(|(_, tokens)| tokens).sum(),
            Self::Second => estimate(text),
        }
    }

    /// The prefix of `text` that fits in `tokens_max` tokens.
    pub(super) fn head(self, text: &str, tokens_max: usize) -> &str {
        if self == Self::Second {
            return head(text, tokens_max);
        }

        let mut tokens = 0;
        for (offset, cost) in first_edition_costs(text) {
            tokens += cost;
            if tokens > tokens_max {
                return whole_words(&text[..offset]);
            }
        }
        text
    }

    /// True if a model has declined its task with these words. `is_json` says whether they came in the requested form.
    pub(super) fn is_refusal(self, words: &str, is_json: bool) -> bool {
        match self {
            Self::First => has_refusing_phrase(words),
            Self::Second => !is_json,
        }
    }
}

/// The byte offset and the tokens of each character, as the first edition counts them.
fn first_edition_costs(text: &str) -> impl Iterator<Item = (usize, usize)> {
    let mut letters_in_word = 0;
    text.char_indices().map(move |(offset, c)| {
        letters_in_word = if c.is_ascii_alphabetic() {
            letters_in_word + 1
        } else {
            0
        };
        let tokens = match c {
            // A word costs a token for every four letters, and one for each letter beyond the twelfth.
            'a'..='z' | 'A'..='Z' => usize::from(letters_in_word % 4 == 1 || letters_in_word > 12),
            ' ' => 0,
            '\u{0}'..='\u{2dff}' => 1,
            '\u{2e80}'..='\u{ffff}' => 2,
            _ => 3,
        };
        (offset, tokens)
    })
}

fn has_refusing_phrase(text: &str) -> bool {
    let opening = text
        .trim_start()
        .chars()
        .take(OPENING_CHARS)
        .collect::<String>()
        .to_lowercase()
        .replace('’', "'");
    let declines_action = UNABLE.split('|').any(|unable| {
        opening
            .split(unable)
            .skip(1)
            .map(str::trim_start)
            .any(|rest| ACTIONS.split('|').any(|action| rest.starts_with(action)))
    });
    declines_action || PHRASES.split('|').any(|words| opening.contains(words))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_edition_counts_and_cuts_as_it_always_has() {
        let first = StudyEdition::First;

        assert_eq!(first.tokens("Tea, teapot: чай 茶 🙂"), 13);
        assert_eq!(first.head("Поезд уже ушёл", 10), "Поезд уже");
        assert_eq!(
            StudyEdition::Second.head("Поезд уже ушёл", 10),
            "Поезд уже ушёл"
        );
    }
}
