//! What a script remembers of a person: their name, home, job and the name of a pet. It is collected from the lines of
//! each prompt, and each of those lines is analysed only once.
//!
//! Only values of a known kind are kept, so that giving one back can't repeat anything grave.

use super::caution::{is_dark, is_personal};
use super::clauses::{TypedClause, TypedWord};
use super::english::{ClauseForm, ClauseKind, ENGLISH};
use super::meaning::{PASSING_WORDS_MAX, has_capital, meaning, name_in};
use crate::grammar::is_stop_word;
use foldhash::quality::FixedState;
use parlor_world::answers::TOLD_SYMBOL;
use std::hash::BuildHasher;

/// Words of a question that are about the asking, not about what is asked for.
const ASKING_WORDS: [&str; 7] = [
    "remember", "recall", "name", "named", "called", "earlier", "far",
];
/// About what a detail takes in memory besides its text.
const DETAIL_BYTES: usize = 512;

#[derive(Clone)]
struct PersonDetail {
    subject: &'static str,
    /// In the second person: "you live in Lisbon".
    wording: String,
    /// The words by which a later line refers to it, besides those of its subject.
    stems: Vec<String>,
    /// The hashes of those words, and of the words of its subject.
    cues: Vec<u64>,
    /// True once a line that was not understood has touched on it.
    is_in_doubt: bool,
}

impl PersonDetail {
    fn new(subject: &'static str, wording: String, stems: Vec<String>) -> Self {
        let of_subject = ENGLISH.subject_words.get(subject).into_iter().flatten();
        Self {
            subject,
            wording,
            cues: of_subject.chain(&stems).map(|word| hash(word)).collect(),
            stems,
            is_in_doubt: false,
        }
    }
}

fn hash(word: &str) -> u64 {
    FixedState::default().hash_one(word)
}

/// What a statement tells about the person.
enum ToldByClause {
    Name(String),
    Detail(Box<PersonDetail>),
    /// Nothing that is remembered.
    Other {
        /// The sorted hashes of its words.
        words: Box<[u64]>,
        /// False for a passing word, such as a greeting.
        may_tell: bool,
    },
}

impl ToldByClause {
    /// Nothing is learned from a painful line, but it can still put a detail in doubt.
    fn of(clause: &TypedClause, is_harmless: bool) -> Self {
        if is_harmless
            && let Some(meant) = meaning(clause, |form| form.when == Some(ClauseKind::Stated))
        {
            if let Some(name) = meant.name {
                return Self::Name(name);
            }
            if meant.form.means == TOLD_SYMBOL
                && let Some(detail) = detail_in(meant.form, clause, meant.form_words)
            {
                return Self::Detail(Box::new(detail));
            }
        }

        let mut words: Vec<_> = clause
            .words
            .iter()
            .map(|word| word.plain.as_str())
            .chain(stems(&clause.words))
            .map(hash)
            .collect();
        words.sort_unstable();
        words.dedup();
        Self::Other {
            words: words.into(),
            may_tell: is_personal(clause) || clause.words.len() > PASSING_WORDS_MAX,
        }
    }
}

/// What one line tells about the person, whatever was said before it.
pub(super) struct ToldByLine {
    statements: Vec<ToldByClause>,
    /// Its only word, if that could be the answer to "What is your name?"
    bare_name: Option<String>,
}

impl ToldByLine {
    /// Collects what the statements of one line tell. A harmless line of one unknown word may be a bare name.
    pub(super) fn of(clauses: &[TypedClause], is_harmless: bool) -> Self {
        let bare_name = match clauses {
            [only] if is_harmless && only.words.len() == 1 && only.kind == ClauseKind::Stated => {
                let is_other_word = is_dark(&only.words[0]) || meaning(only, |_| true).is_some();
                if is_other_word {
                    None
                } else {
                    name_in(&only.words)
                }
            }
            _ => None,
        };

        let stated = clauses
            .iter()
            .filter(|clause| clause.kind == ClauseKind::Stated);
        Self {
            statements: stated
                .map(|clause| ToldByClause::of(clause, is_harmless))
                .collect(),
            bare_name,
        }
    }

    /// An estimate of its size in memory, for the cache.
    pub(super) fn bytes(&self) -> usize {
        let bytes = self.statements.iter().map(|statement| match statement {
            ToldByClause::Name(name) => name.len(),
            ToldByClause::Detail(detail) => DETAIL_BYTES + 2 * detail.wording.len(),
            ToldByClause::Other { words, .. } => size_of_val(&**words),
        });
        size_of::<Self>() + size_of_val(&*self.statements) + bytes.sum::<usize>()
    }
}

/// The answer to a question that a person asks about themselves.
pub(super) enum RememberedDetail {
    /// In the second person.
    Known(String),
    InDoubt,
    NotTold,
}

#[derive(Default)]
pub(super) struct ToldSoFar {
    pub(super) name: Option<String>,
    /// Oldest first.
    details: Vec<PersonDetail>,
    /// True once the person has stated something that is not among the details.
    may_have_missed: bool,
}

impl ToldSoFar {
    /// Adds the person's next line. Returns their name, if they were asked for it and the line is nothing else.
    pub(super) fn add(&mut self, line: &ToldByLine, is_name_wanted: bool) -> Option<String> {
        for statement in &line.statements {
            match statement {
                ToldByClause::Name(name) => self.set_name(name.clone()),
                ToldByClause::Detail(detail) => self.store_detail(PersonDetail::clone(detail)),
                ToldByClause::Other { words, may_tell } => {
                    self.doubt_what_is_touched(words);
                    self.may_have_missed |= may_tell;
                }
            }
        }

        if !is_name_wanted {
            return None;
        }
        let name = line.bare_name.as_ref()?;
        self.set_name(name.clone());
        Some(name.clone())
    }

    pub(super) fn set_name(&mut self, name: String) {
        let wording = format!("your name is {name}");
        self.store_detail(PersonDetail::new("name", wording, Vec::new()));
        self.name = Some(name);
    }

    /// A detail replaces the earlier one of its subject. A person may have pets of several kinds.
    fn store_detail(&mut self, detail: PersonDetail) {
        self.details.retain(|old| {
            let is_other_pet = old.subject == "pets" && old.stems.first() != detail.stems.first();
            old.subject != detail.subject || is_other_pet
        });
        self.details.push(detail);
    }

    /// Puts in doubt each detail that has a cue among `words`, which are sorted hashes.
    fn doubt_what_is_touched(&mut self, words: &[u64]) {
        for detail in &mut self.details {
            let mut cues = detail.cues.iter();
            detail.is_in_doubt |= cues.any(|cue| words.binary_search(cue).is_ok());
        }
    }

    /// What answers a question about the person.
    pub(super) fn recall(&self, form: &ClauseForm, question: &TypedClause) -> RememberedDetail {
        let wanted: Vec<_> = stems(&question.words).collect();

        // A question asks for a subject, for everything that is known, or for whatever has its words.
        let matching = if !form.subjects.is_empty() {
            Vec::from_iter(form.subjects.iter().find_map(|subject| {
                self.details
                    .iter()
                    .rfind(|detail| detail.subject == subject)
            }))
        } else if wanted.is_empty() {
            self.details
                .iter()
                .filter(|detail| !detail.is_in_doubt)
                .collect()
        } else {
            Vec::from_iter(
                self.details
                    .iter()
                    .rfind(|detail| wanted.iter().all(|stem| is_about(detail, stem))),
            )
        };

        // A missing name never counts as in doubt, because its answer only asks for the name and claims nothing.
        if matching.is_empty() && (!self.may_have_missed || form.subjects == ["name"]) {
            RememberedDetail::NotTold
        } else if matching.is_empty() || matching.iter().any(|detail| detail.is_in_doubt) {
            RememberedDetail::InDoubt
        } else {
            let wordings: Vec<_> = matching
                .iter()
                .map(|detail| detail.wording.as_str())
                .collect();
            RememberedDetail::Known(wordings.join(" and "))
        }
    }
}

fn is_about(detail: &PersonDetail, stem: &str) -> bool {
    detail.stems.iter().any(|own| own == stem) || (stem == "pet" && detail.subject == "pets")
}

/// The subject of the detail that a clause tells, if it tells one that is remembered, and nothing else.
pub(super) fn detail_subject(clause: &TypedClause) -> Option<&'static str> {
    let meant = meaning(clause, |form| form.means == TOLD_SYMBOL)?;
    Some(detail_in(meant.form, clause, meant.form_words)?.subject)
}

/// The detail that a clause of this form tells, if its value is of a known kind. The value begins after `form_words`.
fn detail_in(
    form: &'static ClauseForm,
    clause: &TypedClause,
    form_words: usize,
) -> Option<PersonDetail> {
    let subject = form.subjects.first()?.as_str();
    let (lead, value) = clause.words.split_at(form_words);
    let last = value.last()?;
    // The article of a job, or the preposition of a workplace.
    let link = &lead.last()?.plain;
    let mut cues = Vec::new();

    let words = match subject {
        "pets" => {
            let kind = lead.iter().find_map(|word| pet_kind(&word.plain))?;
            cues.push(ENGLISH.same.get(kind).map_or(kind, String::as_str));
            format!("a {kind} called {}", name_in(value)?)
        }
        "work" if matches!(link.as_str(), "a" | "an") => {
            if !ENGLISH.jobs.contains(&last.plain) {
                return None;
            }
            format!("{link} {}", join_as_written(value))
        }
        "work" => {
            let is_workplace = ENGLISH.workplaces.contains(&last.plain) || is_proper_name(value);
            if !is_workplace {
                return None;
            }
            format!("{link} {}", join_as_written(value))
        }
        _ => {
            // Somebody who writes "i" does not capitalise their town either.
            let is_lowercase_name =
                value.len() == 1 && lead[0].written == "i" && !is_stop_word(&last.plain);
            if !is_proper_name(value) && !is_lowercase_name {
                return None;
            }
            join_as_written(value)
        }
    };

    cues.extend(stems(value));
    let wording = format!("{} {words}", form.given_as.as_ref()?);
    let stems = cues.into_iter().map(str::to_owned).collect();
    Some(PersonDetail::new(subject, wording, stems))
}

/// The kind of pet that a word names, also in the possessive.
pub(super) fn pet_kind(word: &str) -> Option<&'static str> {
    let pets = &ENGLISH.pets;
    pets.get(word)
        .or_else(|| pets.get(word.strip_suffix('s')?))
        .map(String::as_str)
}

fn is_proper_name(words: &[TypedWord]) -> bool {
    words.iter().all(|word| {
        word.plain == "the" || (has_capital(word) && !is_dark(word)) || is_abbreviation(word)
    })
}

fn is_abbreviation(word: &TypedWord) -> bool {
    word.written.len() <= 3 && word.written.chars().all(|c| c.is_ascii_uppercase())
}

fn join_as_written(words: &[TypedWord]) -> String {
    let words: Vec<_> = words.iter().map(|word| word.written.as_str()).collect();
    words.join(" ")
}

/// The words that say what a clause is about, without a plural or possessive ending, and the same for synonyms.
pub(super) fn stems(words: &[TypedWord]) -> impl Iterator<Item = &str> {
    words
        .iter()
        .map(|word| word.plain.as_str())
        .filter(|word| !is_stop_word(word) && !ASKING_WORDS.contains(word))
        .map(|word| word.strip_suffix('s').unwrap_or(word))
        .map(|word| ENGLISH.same.get(word).map_or(word, String::as_str))
}
