//! What one clause means.

use super::caution::{is_about_person, is_dark, is_personal, is_plain_rest};
use super::clauses::{TypedClause, TypedWord};
use super::english::{ClauseForm, ClauseKind, ENGLISH};
use crate::grammar::is_stop_word;
use parlor_model::text::name::NAME_CHARS_MAX;

/// A clause of more words says more than its opener does: "hey, the roof is leaking".
pub(super) const PASSING_WORDS_MAX: usize = 2;
/// A statement that goes on for more words after a form says something else as well, unless the form has a limit of
/// its own.
const REST_WORDS_MAX: usize = 3;
/// The same for the words up to the end of the form, which may begin anywhere in a clause.
const FORM_WORDS_MAX: usize = 9;
/// The questions whose answers are plain enough for whatever follows the form.
const OPEN_ENDED: [&str; 3] = ["decision", "listening", "remembered"];
const NAME_WORDS_MAX: usize = 2;
const TOPIC_WORDS_MAX: usize = 3;
/// Words that can't be the name of a thing: "do you like to dance", "do you like my hat".
#[rustfmt::skip] // one word a line would be half a page
const NOT_IN_TOPICS: [&str; 20] = [
    "i", "me", "my", "you", "your", "it", "that", "this", "them", "him", "her", "to", "or", "is", "are", "when", "what",
    "where", "how", "here",
];
const ADJECTIVE_ENDINGS: [&str; 9] = [
    "ing", "ed", "ful", "ous", "ish", "ive", "less", "ble", "ent",
];

pub(super) struct ClauseMeaning {
    pub(super) form: &'static ClauseForm,
    /// The name that the person gives.
    pub(super) name: Option<String>,
    /// The thing whose liking is asked about.
    pub(super) topic: Option<Vec<TypedWord>>,
    /// How many words of the clause the form has matched or passed over.
    pub(super) form_words: usize,
}

impl ClauseMeaning {
    fn of(form: &'static ClauseForm) -> Self {
        Self {
            form,
            name: None,
            topic: None,
            form_words: 0,
        }
    }
}

/// The first form that a clause has, among those that are `wanted`.
pub(super) fn meaning(
    clause: &TypedClause,
    wanted: impl Fn(&ClauseForm) -> bool,
) -> Option<ClauseMeaning> {
    let forms = ENGLISH.forms.iter().filter(|form| wanted(form));
    let by_words = forms
        .clone()
        .filter(|form| form.when.is_none_or(|kind| kind == clause.kind))
        .find_map(|form| meaning_in_form(clause, form));

    let is_passing = match clause.kind {
        ClauseKind::Asked => clause.words.is_empty(),
        ClauseKind::Stated => clause.words.len() <= PASSING_WORDS_MAX,
    };
    if by_words.is_some() || !is_passing {
        return by_words;
    }

    // The clause has hardly any words of its own, so its openers carry the meaning: "oh hi".
    forms
        .filter(|form| form.when != Some(ClauseKind::Asked) || clause.kind == ClauseKind::Asked)
        .find(|form| {
            clause
                .openers
                .iter()
                .any(|opener| form.patterns.is_match(opener))
        })
        .map(ClauseMeaning::of)
}

/// What a clause means if its words have this form, and say little more.
fn meaning_in_form(clause: &TypedClause, form: &'static ClauseForm) -> Option<ClauseMeaning> {
    let end = form.patterns.end_in(&clause.text)?;
    let form_word_count = clause.text[..end].split_whitespace().count();
    let rest = clause.words.get(form_word_count..)?;

    let is_stated = clause.kind == ClauseKind::Stated;
    // "Will you miss me when I am gone?" asks more than "Will you miss me?"
    let may_say_more =
        is_stated || (is_about_person(clause) && !OPEN_ENDED.contains(&form.means.as_str()));
    let says_more = form
        .rest_max
        .or(may_say_more.then_some(REST_WORDS_MAX))
        .is_some_and(|words_max| !is_plain_rest(rest, words_max));
    let is_lead_too_long = is_stated && form_word_count > FORM_WORDS_MAX;
    if (says_more && (is_stated || is_personal(clause))) || is_lead_too_long {
        return None;
    }

    let mut meant = ClauseMeaning::of(form);
    meant.form_words = form_word_count;
    match form.means.as_str() {
        "introduced" if form.is_unsure => {
            let is_greeting = clause.follows_greeting && clause.text.starts_with("i am ");
            meant.name = Some(likely_name(rest, is_greeting)?);
        }
        "introduced" => meant.name = Some(name_in(rest)?),
        "taste" | "favourite" => meant.topic = Some(topic_in(rest)?),
        _ => {}
    }
    Some(meant)
}

/// The rest of a clause, if it is the name of a thing.
fn topic_in(words: &[TypedWord]) -> Option<Vec<TypedWord>> {
    let is_short = (1..=TOPIC_WORDS_MAX).contains(&words.len());
    (is_short
        && words
            .iter()
            .all(|word| !NOT_IN_TOPICS.contains(&word.plain.as_str())))
    .then(|| words.to_vec())
}

/// The name that `words` begin with, where one is expected.
pub(super) fn name_in(words: &[TypedWord]) -> Option<String> {
    let (first, rest) = words.split_first()?;
    if !first.plain.starts_with(char::is_alphabetic) || matches!(&*first.plain, "not" | "a" | "the")
    {
        return None;
    }
    let mut letters = first.written.chars();
    let mut name: String = letters.next()?.to_uppercase().chain(letters).collect();
    let more = rest.iter().take(NAME_WORDS_MAX - 1);
    for word in more.take_while(|word| has_capital(word) && !is_stop_word(&word.plain)) {
        name = format!("{name} {}", word.written);
    }
    (name.chars().count() <= NAME_CHARS_MAX).then_some(name)
}

/// The name that `words` begin with, after words that more often lead to something else: "I am", "this is".
/// A word without a capital counts only if it ends a greeting: "hi im nora".
fn likely_name(words: &[TypedWord], is_greeting: bool) -> Option<String> {
    let first = words.first()?;
    let is_adjective = ADJECTIVE_ENDINGS
        .iter()
        .any(|end| first.plain.ends_with(end));
    let is_alone = is_greeting && words.len() == 1 && !is_adjective;
    // A word in "-ing" is taken for a verb, unless it is as short as the name Ming.
    let is_other_word = ENGLISH.not_names.contains(&first.plain)
        || is_dark(first)
        || (first.plain.ends_with("ing") && first.plain.len() > "Ming".len())
        || (!has_capital(first) && is_stop_word(&first.plain));
    if is_other_word || !(has_capital(first) || is_alone) {
        return None;
    }
    name_in(words)
}

/// True for a word that is capitalised like a name. A word that is all in capitals is not.
pub(super) fn has_capital(word: &TypedWord) -> bool {
    word.written.starts_with(char::is_uppercase) && word.written.contains(char::is_lowercase)
}
