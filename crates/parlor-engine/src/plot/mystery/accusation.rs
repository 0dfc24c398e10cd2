//! Recognises a typed accusation. It only leads to the question whether the player means it, and closes nothing.

use crate::plot::asking::{Phrases, phrases};
use crate::plot::names::{SuspectNames, TITLES};
use parlor_model::text::words::{self, ends_sentence_or_row, is_filler};
use parlor_ranking::TermRun;
use parlor_world::{Character, World};
use std::sync::LazyLock;

/// A sentence with one of these denies, supposes or reports.
static DOUBTS: Phrases = LazyLock::new(|| {
    phrases(
        "not, never, don't, didn't, can't, isn't, wasn't, if, unless, whether, maybe, perhaps, suppose, says, said, \
         doubt, or",
    )
});
/// Words that may come before an accusation.
static OPENINGS: Phrases = LazyLock::new(|| {
    phrases(
        "i think, i know, i believe, i am sure, i'm sure, i put it to you, that, so, and, but, then, now, well, \
         clearly, obviously, admit, admit it, confess",
    )
});
/// These are followed by the accused.
static CHARGES: Phrases = LazyLock::new(|| {
    phrases(
        "i accuse, i hereby accuse, i am accusing, i'm accusing, i want to accuse, i would like to accuse, \
         i'd like to accuse, accuse, i arrest, i hereby arrest, i am arresting, i'm arresting, arrest, i charge, \
         i am charging, i'm charging, the murderer is, the murderer was, the killer is, the killer was, \
         the culprit is, the culprit was, it was, it must be, it must have been, it has to be",
    )
});
static CRIMES: Phrases =
    LazyLock::new(|| phrases("murder, killing, death, crime, theft, did it, all along, poisoning"));
static YOU: Phrases = LazyLock::new(|| phrases("you, you're"));
static LINKS: Phrases = LazyLock::new(|| {
    phrases("is, are, was, were, must be, must have, have, has, the one who, the, a, our, my")
});
/// These follow the accused, and end the clause.
static VERDICTS: Phrases = LazyLock::new(|| {
    phrases("did it, done it, murderer, murderess, killer, culprit, thief, guilty, under arrest")
});
/// These follow the accused, and are followed by the victim.
static DEEDS: Phrases = LazyLock::new(|| {
    phrases(
        "killed, murdered, poisoned, stabbed, shot, strangled, drowned, hit, struck, pushed, committed, stole",
    )
});
static BEFORE_VICTIM: Phrases = LazyLock::new(|| phrases("the, your, his, own, poor, old"));
static VICTIMS: Phrases = LazyLock::new(|| {
    phrases("him, her, them, victim, man, woman, husband, wife, uncle, aunt, murder, crime")
});
/// A statement that ends with one of these is no question.
const TAGS: [&str; 8] = [
    ", didn't you?",
    ", did you not?",
    ", aren't you?",
    ", wasn't it?",
    ", didn't he?",
    ", didn't she?",
    ", isn't he?",
    ", isn't she?",
];

#[derive(Debug, Clone, Copy)]
pub enum LineAccusation<'a> {
    /// "You killed him."
    Addressee,
    /// "Quill did it."
    Named(&'a Character),
}

impl<'a> LineAccusation<'a> {
    /// Returns `None` for any other line, which includes questions, denials and the notes of the mystery.
    pub fn of(world: &'a World, line: &str) -> Option<Self> {
        let mystery = world.plot.mystery.as_ref()?;
        let line = without_stops_after_titles(world.own_words(line)).replace('’', "'");
        let line = TAGS.iter().fold(line, |line, tag| line.replace(tag, "."));
        // Only the clauses of sentences that neither ask nor doubt can accuse.
        let clauses: Vec<_> = line
            .split_inclusive(ends_sentence_or_row)
            .filter(|sentence| {
                !sentence.ends_with('?') && TermRun::of(sentence).longest_of(&DOUBTS).is_none()
            })
            .flat_map(|sentence| sentence.split([',', ';', ':', '—']))
            .map(|clause| without_leading(TermRun::of(clause), &OPENINGS))
            .filter(may_accuse)
            .collect();
        if clauses.is_empty() {
            return None;
        }

        // The accused is the first character whom a clause accuses by name, or else the one who is addressed as "you".
        let is_accused = |names: &[TermRun]| {
            clauses
                .iter()
                .any(|clause| accuses(clause, names, &mystery.briefing))
        };
        for suspect in world.public_cast() {
            let SuspectNames(names) = SuspectNames::of(world, suspect);
            if is_accused(&names) {
                return Some(Self::Named(suspect));
            }
        }
        is_accused(&YOU[..]).then_some(Self::Addressee)
    }
}

/// A quick test that spares most lines the work of collecting the suspects' names.
fn may_accuse(clause: &TermRun) -> bool {
    [&CHARGES, &VERDICTS, &DEEDS]
        .into_iter()
        .any(|list| clause.longest_of(list).is_some())
}

/// True if the clause accuses somebody who goes by one of these names.
fn accuses(clause: &TermRun, names: &[TermRun], briefing: &str) -> bool {
    // "I accuse you of lying" is about something else.
    let is_about_crime =
        |rest: &TermRun| rest.word_count() == 0 || rest.longest_of(&CRIMES).is_some();
    if let Some(charged) = clause.strip_one_of(&CHARGES) {
        return after_name(&charged, names).is_some_and(|rest| is_about_crime(&rest));
    }

    let Some(rest) = after_name(clause, names).map(|rest| without_leading(rest, &LINKS)) else {
        return false;
    };
    let after_verdict = rest.strip_one_of(&VERDICTS);
    let after_deed = rest.strip_one_of(&DEEDS);
    after_verdict.is_some_and(|rest| is_about_crime(&rest))
        || after_deed
            .is_some_and(|rest| is_victim(&without_leading(rest, &BEFORE_VICTIM), briefing))
}

/// The words after the name that a text begins with. A name may come in parts: "Dr Felix" and "Quill".
fn after_name(text: &TermRun, names: &[TermRun]) -> Option<TermRun> {
    text.strip_one_of(names)
        .map(|rest| without_leading(rest, names))
}

/// True if the words begin with somebody or something that the case could be about.
fn is_victim(words: &TermRun, briefing: &str) -> bool {
    let victim_words: Vec<_> = words::query_terms(briefing)
        .iter()
        .filter(|word| !is_filler(word))
        .map(String::as_str)
        .chain(TITLES)
        .map(TermRun::of)
        .collect();
    words.strip_one_of(&VICTIMS).is_some() || words.strip_one_of(&victim_words).is_some()
}

/// Removes any of the `leading` phrases from the start of `words`, as often as one is there.
fn without_leading(mut words: TermRun, leading: &[TermRun]) -> TermRun {
    while let Some(rest) = words.strip_one_of(leading).filter(|rest| *rest != words) {
        words = rest;
    }
    words
}

/// Lower-cases a line and removes the full stops after titles, so that "Dr. Quill" doesn't end a sentence.
fn without_stops_after_titles(line: &str) -> String {
    ["dr", "mr", "mrs", "ms"]
        .into_iter()
        .fold(line.to_lowercase(), |line, title| {
            line.replace(&format!("{title}. "), &format!("{title} "))
        })
}
