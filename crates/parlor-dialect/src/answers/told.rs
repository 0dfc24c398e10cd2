//! What a person has plainly said about themselves, read anew from the lines of each prompt.

use super::clauses::{TypedClause, TypedWord};
use super::english::{ClauseForm, ClauseKind, ENGLISH};
use super::meaning::meaning;
use crate::grammar::is_stop_word;
use parlor_model::world::answers::TOLD;
use std::ops::RangeInclusive;

/// How many words a statement has that is short enough to be said back.
const STATEMENT_WORDS: RangeInclusive<usize> = 3..=14;
/// How many statements answer "What do you know about me?".
const SAID_BACK_MAX: usize = 3;
/// Words of a question that are about the asking, not about what is asked for.
const ASKING_WORDS: [&str; 7] = [
    "remember", "recall", "name", "named", "called", "earlier", "far",
];

struct PersonStatement {
    subject: Option<&'static str>,
    /// In the second person: "you live in Lisbon".
    said_back: String,
    stems: Vec<String>,
}

#[derive(Default)]
pub(super) struct ToldSoFar {
    pub(super) name: Option<String>,
    /// Oldest first.
    statements: Vec<PersonStatement>,
}

impl ToldSoFar {
    /// Adds what the clauses of one line tell.
    pub(super) fn add(&mut self, clauses: &[TypedClause]) {
        let tells = |form: &ClauseForm| form.when == Some(ClauseKind::Stated);
        for clause in clauses.iter().filter(|it| it.kind == ClauseKind::Stated) {
            let meant = meaning(clause, tells);
            let form = meant.as_ref().map(|meant| meant.form);
            if let Some(name) = meant.and_then(|meant| meant.name) {
                self.name = Some(name);
            } else if let Some(fact) = form.filter(|form| form.means == TOLD)
                && let Some(said_back) = said_back(clause)
            {
                self.statements.push(PersonStatement {
                    subject: fact.subjects.first().map(|it| &**it),
                    said_back,
                    stems: stems(&clause.words).map(str::to_owned).collect(),
                });
            }
        }
    }

    /// What answers a question about the person, in the second person; empty if they have not said it.
    pub(super) fn recall(&self, form: &ClauseForm, question: &TypedClause) -> Vec<String> {
        let latest = || self.statements.iter().rev();
        let said_back = |statement: &PersonStatement| statement.said_back.clone();
        let name = self.name.iter().map(|name| format!("your name is {name}"));
        if form.subjects == ["name"] {
            return name.collect();
        }
        if !form.subjects.is_empty() {
            let about = |subject: &String| latest().find(|it| it.subject == Some(subject.as_str()));
            let found = form.subjects.iter().find_map(about);
            return found.map(said_back).into_iter().collect();
        }
        let wanted: Vec<_> = stems(&question.words).collect();
        if wanted.is_empty() {
            let mut all: Vec<_> = latest().take(SAID_BACK_MAX).map(said_back).collect();
            all.reverse();
            return name.chain(all).collect();
        }
        let has = |it: &PersonStatement, stem: &str| it.stems.iter().any(|own| own == stem);
        let found = latest().find(|it| wanted.iter().all(|stem| has(it, stem)));
        found.map(said_back).into_iter().collect()
    }
}

/// The words that say what a clause is about, without a plural or possessive ending, and the same for synonyms.
pub(super) fn stems(words: &[TypedWord]) -> impl Iterator<Item = &str> {
    let plain = words.iter().map(|word| word.plain.as_str());
    plain
        .filter(|word| !is_stop_word(word) && !ASKING_WORDS.contains(word))
        .map(|word| word.strip_suffix('s').unwrap_or(word))
        .map(|word| ENGLISH.same.get(word).map_or(word, String::as_str))
}

/// A statement about the person, as their listener would put it. `None` for any other clause.
pub(super) fn said_back(clause: &TypedClause) -> Option<String> {
    let words = &clause.words;
    let is_about_them = matches!(&*words.first()?.plain, "i" | "my" | "we");
    let is_listener = |word: &TypedWord| word.plain.starts_with("you") && word.plain != "young";
    if !is_about_them || !STATEMENT_WORDS.contains(&words.len()) || words.iter().any(is_listener) {
        return None;
    }
    let turned = words.iter().enumerate().map(|(at, word)| {
        let follows_i = at > 0 && words[at - 1].plain == "i";
        match word.plain.as_str() {
            "i" | "me" | "we" => "you",
            "us" if word.written == "us" => "you",
            "my" | "our" => "your",
            "mine" => "yours",
            "myself" => "yourself",
            "am" if follows_i => "are",
            "was" if follows_i => "were",
            _ => word.written.as_str(),
        }
    });
    Some(turned.collect::<Vec<_>>().join(" "))
}
