//! What a script leaves alone. No list of phrases catches everybody who is in danger, so a statement is answered in
//! kind only if it is understood to its end.

use super::clauses::{TypedClause, TypedWord};
use super::english::ENGLISH;
use vader_sentimental::SentimentIntensityAnalyzer;

/// Of VADER's compound score. Milder words are often names, such as Mia.
const DARK_BELOW: f64 = -0.3;

/// True if a clause is about the person.
pub(super) fn is_about_person(clause: &TypedClause) -> bool {
    clause
        .words
        .iter()
        .any(|word| ENGLISH.own_words.contains(&word.plain))
}

/// True if a clause is about the person, or about what is to come.
pub(super) fn is_personal(clause: &TypedClause) -> bool {
    let mut words = clause.words.iter();
    is_about_person(clause) || words.any(|word| ENGLISH.plan_words.contains(&word.plain))
}

/// True if the words that a form leaves open are few, and speak neither of a plan nor of anything dark.
pub(super) fn is_plain_rest(rest: &[TypedWord], words_max: usize) -> bool {
    rest.len() <= words_max && rest.iter().all(is_plain_word)
}

fn is_plain_word(word: &TypedWord) -> bool {
    word.plain != "to" && !ENGLISH.plan_words.contains(&word.plain) && !is_dark(word)
}

/// True if the word has a clearly negative sentiment. It keeps "I live in fear" from being taken to name a home.
pub(super) fn is_dark(word: &TypedWord) -> bool {
    SentimentIntensityAnalyzer::new()
        .polarity_scores(&word.plain)
        .compound
        < DARK_BELOW
}
