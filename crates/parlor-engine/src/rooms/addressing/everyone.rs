//! Recognises a clause that turns to everyone in the room.

use super::plain_words::{is_among, only_greets};
use parlor_model::text::words::Word;

/// These phrases mean everyone in the room, wherever they stand in a clause. They are folded as [`Word::text`] is.
const EVERYONE: [&str; 13] = [
    "everyone",
    "everybody",
    "yall",
    "you all",
    "you both",
    "you two",
    "you three",
    "you guys",
    "all of you",
    "both of you",
    "each of you",
    "ihr alle",
    "tout le monde",
];
/// These phrases mean everyone only as a call: "hi all", but not "that is all".
const CALLS: [&str; 12] = [
    "all",
    "guys",
    "folks",
    "alle",
    "leute",
    "zusammen",
    "todos",
    "tous",
    "tutti",
    "все",
    "ребята",
    "всем привет",
];
/// Calls to everyone in scripts without spaces, where they begin the clause.
const DENSE_CALLS: [&str; 6] = ["大家", "各位", "みんな", "みなさん", "皆さん", "여러분"];
/// The maximum number of characters that may follow one of the [`DENSE_CALLS`], as in 大家好.
const AFTER_DENSE_CHARS_MAX: usize = 2;
/// A clause with one of these asks for something.
const REQUESTS: &str = "please yourself yourselves";
/// A clause in which one of these follows "everyone" asks for something.
const IMPERATIVES: &str =
    "to answer come describe give introduce listen look name pick say share speak take tell";

/// How a clause turns to everyone in the room. "Everyone knows that" doesn't.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum ToEveryone {
    /// "What does everyone think?"
    Asked,
    /// "Good morning everyone", "@all".
    Called,
}

impl ToEveryone {
    /// Recognises a clause that calls on everyone or asks them something. `clause_words` holds the words of the clause,
    /// and `is_name` tells whether a word is part of a member's name.
    pub(super) fn of(
        clause: &str,
        clause_words: &[Word],
        is_question: bool,
        is_name: impl Fn(&str) -> bool,
    ) -> Option<Self> {
        let is_call = find_phrases(clause_words, &EVERYONE)
            .chain(find_phrases(clause_words, &CALLS))
            .any(|(start, end)| {
                let is_tagged = clause[..clause_words[start].start].ends_with('@');
                is_tagged
                    || (end == clause_words.len() && only_greets(&clause_words[..start], &is_name))
            });
        if is_call || is_dense_call(clause) {
            return Some(Self::Called);
        }

        let is_asked = find_phrases(clause_words, &EVERYONE).any(|(_, end)| {
            is_question
                || clause_words
                    .get(end)
                    .is_some_and(|next| is_among(IMPERATIVES, next))
                || clause_words.iter().any(|word| is_among(REQUESTS, word))
        });
        is_asked.then_some(Self::Asked)
    }
}

/// Finds these phrases in `clause_words`. Yields the index of each match's first word, and the index after its last.
fn find_phrases<'a>(
    clause_words: &'a [Word],
    phrases: &'a [&str],
) -> impl Iterator<Item = (usize, usize)> {
    phrases.iter().flat_map(move |phrase| {
        let length = phrase.split(' ').count();
        clause_words
            .windows(length)
            .enumerate()
            .filter(move |(_, words)| words.iter().map(|word| &*word.text).eq(phrase.split(' ')))
            .map(move |(start, _)| (start, start + length))
    })
}

fn is_dense_call(clause: &str) -> bool {
    DENSE_CALLS
        .iter()
        .filter_map(|call| clause.trim().strip_prefix(call))
        .any(|rest| rest.chars().count() <= AFTER_DENSE_CHARS_MAX)
}
