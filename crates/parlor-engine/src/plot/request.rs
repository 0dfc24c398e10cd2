//! Whether a line requests something, or only mentions it.
//!
//! A scripted action may cost a player something, so a clause counts as a request only if all its words are accounted
//! for. A request that is missed costs no more than saying it again.

use super::asking::{Phrases, phrases};
use parlor_model::text::words::ends_sentence_or_row;
use parlor_ranking::TermRun;
use std::sync::LazyLock;

/// Maximum number of words in the object of a command: "open | the big door".
const OBJECT_WORDS_MAX: usize = 3;
const CLAUSE_ENDS: [char; 2] = [',', ';'];

static NEGATIONS: Phrases =
    LazyLock::new(|| phrases("not, never, don't, dont, won't, can't, cannot"));
/// Words that take a request back when they follow it.
static RETRACTIONS: Phrases =
    LazyLock::new(|| phrases("no, never mind, cancel, forget it, kidding"));
/// Words that change nothing about a request.
static COURTESIES: Phrases = LazyLock::new(|| {
    phrases(
        "please, thanks, thank you, then, now, just, yes, ok, okay, well, and, but, hello, hi, too, for me, up",
    )
});
static WISHES: Phrases = LazyLock::new(|| {
    phrases(
        "i want, i want to, i want you to, i need, i need you to, i would like, i'd like, i would like to, \
         i'd like to, i will, i'll, let me, let's",
    )
});
/// Only a question that begins like this is a request.
static POLITE_QUESTIONS: Phrases =
    LazyLock::new(|| phrases("can i, could i, may i, can you, could you, will you, would you"));
static TAKING: Phrases = LazyLock::new(|| {
    phrases("have, take, get, buy, give me, gimme, sell me, get me, bring me, hand me")
});
static DETERMINERS: Phrases =
    LazyLock::new(|| phrases("a, an, the, one, another, this, that, your"));

/// True if the line has the phrase, with no negation before it in its clause.
pub(super) fn is_mentioned(phrase: &TermRun, line: &str) -> bool {
    line.split(ends_sentence_or_row)
        .flat_map(|sentence| sentence.split(CLAUSE_ENDS))
        .any(|clause| {
            let clause = TermRun::of(clause);
            let Some(position) = clause.position(phrase) else {
                return false;
            };
            let (words_before, _) = clause.split_at(position);
            words_before.longest_of(&NEGATIONS).is_none()
        })
}

/// True if a clause of the line is a command or a wish for the phrase: "Open the door", "I'll take a pie", "One pie,
/// please". A request that the line retracts does not count.
pub(super) fn is_requested(phrase: &TermRun, line: &str) -> bool {
    let words = TermRun::of(line);
    if let Some(position) = words.position(phrase) {
        let (_, words_after) = words.split_at(position + phrase.word_count());
        if words_after.longest_of(&RETRACTIONS).is_some() {
            return false;
        }
    }

    line.split_inclusive(ends_sentence_or_row).any(|sentence| {
        let clauses: Vec<_> = sentence
            .split(CLAUSE_ENDS)
            .map(TermRun::of)
            .filter(|clause| !is_courtesy(clause))
            .collect();
        let is_question = sentence.ends_with('?');
        let is_polite = sentence.to_lowercase().contains("please");

        clauses.iter().any(|clause| match form_of(phrase, clause) {
            Some(RequestForm::PoliteQuestion) => true,
            Some(RequestForm::Command) => !is_question || is_polite,
            // "The pie, I hear, is awful" begins like an order for one.
            Some(RequestForm::BareThing) => is_polite || (!is_question && clauses.len() == 1),
            None => false,
        })
    })
}

enum RequestForm {
    /// "Could I have a pie"
    PoliteQuestion,
    /// "I want a pie", "open the door"
    Command,
    /// "A pie"
    BareThing,
}

/// How the clause requests the phrase. `None` if it lacks the phrase, or has words that are no part of a request.
fn form_of(phrase: &TermRun, clause: &TermRun) -> Option<RequestForm> {
    let (before, from_phrase) = clause.split_at(clause.position(phrase)?);
    let (_, after) = from_phrase.split_at(phrase.word_count());

    // The words before the phrase must be, each optional and in this order: courtesies, words of wanting or a polite
    // question, a verb of taking, and a determiner. They are stripped in turn, and nothing may remain.
    let before = without_courtesies(before);
    let after_question = before.strip_one_of(&POLITE_QUESTIONS);
    let after_wish = before.strip_one_of(&WISHES);
    let after_opening = after_question.clone().or(after_wish.clone());
    let before = without_courtesies(after_opening.unwrap_or(before));
    let after_verb = before.strip_one_of(&TAKING);
    let before = after_verb.clone().unwrap_or(before);
    let after_determiner = before.strip_one_of(&DETERMINERS);
    if after_determiner.as_ref().unwrap_or(&before).word_count() > 0 {
        return None;
    }

    // Only a command may go on with an object.
    let is_thing = after_determiner.is_some() || phrase.strip_one_of(&DETERMINERS).is_some();
    let after = without_courtesies(after);
    let is_object =
        after.word_count() <= OBJECT_WORDS_MAX && after.strip_one_of(&DETERMINERS).is_some();
    if after.word_count() > 0 && (is_thing || !is_object) {
        return None;
    }

    let is_one_word = phrase.word_count() == 1 && !is_object;
    Some(if after_question.is_some() {
        RequestForm::PoliteQuestion
    } else if (is_thing || is_one_word) && after_wish.is_none() && after_verb.is_none() {
        RequestForm::BareThing
    } else {
        RequestForm::Command
    })
}

fn without_courtesies(mut words: TermRun) -> TermRun {
    while let Some(rest) = words.strip_one_of(&COURTESIES) {
        words = rest;
    }
    words
}

fn is_courtesy(clause: &TermRun) -> bool {
    without_courtesies(clause.clone()).word_count() == 0
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_request_is_distinguished_from_a_mention() {
        let requests = [
            ("pie", "one pie please"),
            ("pie", "Odda, a pie, please."),
            ("pie", "Could I have the pie?"),
            ("a pie", "Hello. I'd like to buy a pie."),
            ("a pie", "A pie, then."),
            ("open", "Bram, open the door!"),
            ("a pie", "No lantern, but I'll take a pie."),
            ("open", "Open up."),
            ("let me in", "Will you let me in?"),
        ];
        for (phrase, line) in requests {
            assert!(is_requested(&TermRun::of(phrase), line), "{line}");
        }

        let mentions = [
            ("the pie", "How much is the pie?"),
            ("the pie", "The pie?"),
            ("the pie", "The pie smells awful."),
            ("the pie", "The pie, I hear, is awful."),
            ("pie", "I had a pie yesterday."),
            ("pie", "I want to know about the pie."),
            ("pie", "I'll take a pie if it is free."),
            ("a pie", "I want a pie. Actually no."),
            ("open", "When does the door open?"),
        ];
        for (phrase, line) in mentions {
            assert!(!is_requested(&TermRun::of(phrase), line), "{line}");
            assert!(is_mentioned(&TermRun::of(phrase), line), "{line}");
        }
        assert!(!is_requested(&TermRun::of("pie"), "I don't want a pie."));
    }
}
