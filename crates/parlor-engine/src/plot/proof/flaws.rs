//! Explains why a mystery can't be solved, given a player who has asked everything.

use super::sleuth::Sleuth;
use crate::settings::rooms::has_talks;
use parlor_model::FactId;
use parlor_world::plot::{Fact, FactBook, FactSecrecy, Mystery};
use parlor_world::{Character, World};
use std::collections::HashSet;
use std::sync::Arc;

/// How many facts a message names.
const NAMED_MAX: usize = 5;

/// A reason why a mystery can't be solved.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CaseFlaw {
    /// The JSON pointer to the flawed part of the world file.
    pub pointer: String,
    pub message: String,
    pub help: String,
}

impl CaseFlaw {
    fn new(
        pointer: impl Into<String>,
        message: impl Into<String>,
        help: impl Into<String>,
    ) -> Self {
        Self {
            pointer: pointer.into(),
            message: message.into(),
            help: help.into(),
        }
    }
}

/// The flaw of a world in which the server would refuse to begin a talk.
pub(super) fn flaw_of_setting(world: &World) -> Option<CaseFlaw> {
    if has_talks(world) {
        return None;
    }
    Some(CaseFlaw::new(
        "/mechanics/rooms/allowed",
        "no player can begin a talk with a suspect",
        "remove allowed = false",
    ))
}

/// The links at which the chain of clues breaks. A secret that only waits for a broken link is named with that link.
pub(super) fn of_chain(sleuth: &Sleuth<'_>, mystery: &Mystery) -> Vec<CaseFlaw> {
    let book = &sleuth.world.plot.facts;
    let needed: HashSet<_> = book.all().flat_map(|fact| fact.prerequisites()).collect();

    let matters = |fact: &Fact| needed.contains(&fact.id) || bears_on_case(fact, mystery);

    let mut flaws = Vec::new();
    for (index, fact) in book.all().enumerate() {
        if needed.contains(&fact.id)
            && let Some(flaw) = missable_lie(book, index, fact)
        {
            flaws.push(flaw);
        } else if matters(fact) && !sleuth.knows(fact.id) && sleuth.has_notes_for(fact) {
            flaws.push(broken_link(sleuth, index, fact));
        }
    }

    // Each further check is reported only if the earlier ones have found nothing.
    if flaws.is_empty() {
        flaws.extend(missable_questions(sleuth, &matters));
    }
    if flaws.is_empty() {
        flaws.extend(too_few_notes(sleuth, mystery));
        flaws.extend(missing_evidence(sleuth, mystery));
    }
    flaws
}

/// True for a secret, and for a truth that is evidence or names suspects.
fn bears_on_case(fact: &Fact, mystery: &Mystery) -> bool {
    let is_truth = fact.covers.is_none();
    let is_evidence = mystery
        .evidence
        .iter()
        .any(|evidence| evidence.notes.contains(&fact.id));
    fact.is_secret() || (is_truth && (is_evidence || fact.names_suspects()))
}

/// The flaws of questions to which a player may never get an answer.
fn missing_evidence(sleuth: &Sleuth<'_>, mystery: &Mystery) -> Vec<CaseFlaw> {
    let book = &sleuth.world.plot.facts;
    mystery
        .evidence
        .iter()
        .enumerate()
        .filter(|(_, evidence)| {
            !sleuth.notes().any(|note| {
                evidence.notes.contains(&note.id) && exposed_early(book, note).is_none()
            })
        })
        .map(|(index, _)| {
            CaseFlaw::new(
                format!("/mystery/evidence/{index}/notes"),
                "a player may never get any of these notes",
                "add a true fact, since a lie isn't told once it is exposed",
            )
        })
        .collect()
}

/// The flaw of a mystery in which a player can't be sure to collect enough notes for an accusation.
fn too_few_notes(sleuth: &Sleuth<'_>, mystery: &Mystery) -> Option<CaseFlaw> {
    let book = &sleuth.world.plot.facts;
    if sleuth.notes().next().is_none() {
        let help = "add [[facts]] that the suspects know";
        return Some(CaseFlaw::new(
            "/mystery",
            "a player can't find any clue",
            help,
        ));
    }

    let certain_notes_count = sleuth
        .notes()
        .filter(|fact| exposed_early(book, fact).is_none())
        .count();
    if mystery.has_enough_notes(certain_notes_count) {
        return None;
    }
    let message = format!(
        "a player may never be allowed to accuse: they can count on only {certain_notes_count} notes, since a lie isn't told \
             once it is exposed"
    );
    Some(CaseFlaw::new(
        "/mystery/facts_min",
        message,
        "ask for fewer",
    ))
}

/// The flaws of questions that wait for a lie. They show when a player exposes every lie before hearing it.
fn missable_questions(thorough: &Sleuth<'_>, matters: &dyn Fn(&Fact) -> bool) -> Vec<CaseFlaw> {
    let book = &thorough.world.plot.facts;
    let awaited: HashSet<_> = book
        .all()
        .flat_map(|fact| &fact.question.prerequisites)
        .collect();
    book.all()
        .enumerate()
        .filter(|(_, fact)| awaited.contains(&fact.id))
        .filter(|(_, lie)| is_dead_end(thorough.world, lie, matters))
        .filter_map(|(index, lie)| missable_lie(book, index, lie))
        .collect()
}

/// True if a player who exposes this lie before hearing it can no longer learn all the facts that matter.
fn is_dead_end(world: &World, lie: &Fact, matters: &dyn Fn(&Fact) -> bool) -> bool {
    let book = &world.plot.facts;
    let Some(truth) = exposed_early(book, lie) else {
        return false;
    };

    let mut hasty = Sleuth::new(world);
    hasty.assume(prerequisites(book, truth).into_iter().chain([truth.id]));
    hasty.ask_everything();
    book.all()
        .any(|fact| matters(fact) && !hasty.knows(fact.id))
}

/// For a lie, the secret that it covers, if a player can hear that secret first. The lie is never told after that.
fn exposed_early<'a>(book: &'a FactBook, lie: &Fact) -> Option<&'a Arc<Fact>> {
    let truth = book.get(lie.covers?)?;
    (!prerequisites(book, truth).contains(&lie.id)).then_some(truth)
}

/// The flaw of a fact that a player can't hear, although they have all the notes that it needs.
fn broken_link(sleuth: &Sleuth<'_>, index: usize, fact: &Fact) -> CaseFlaw {
    let book = &sleuth.world.plot.facts;
    let (key, reason, help) = cause_of_silence(sleuth, fact);
    let mut message = format!("no player can hear {}: {reason}", fact.label());

    let waiting: Vec<_> = book
        .all()
        .filter(|other| prerequisites(book, other).contains(&fact.id))
        .collect();
    if !waiting.is_empty() {
        message += &format!(". The chain breaks there, before {}", labels(&waiting));
    }
    CaseFlaw::new(format!("/facts/{index}{key}"), message, help)
}

/// Explains why the simulated player has never heard `fact`. Returns the fact's key that is to blame, as a JSON
/// pointer (empty for the fact as a whole), the reason, and the remedy.
fn cause_of_silence(sleuth: &Sleuth<'_>, fact: &Fact) -> (&'static str, String, String) {
    let world = sleuth.world;
    if !world
        .public_cast()
        .any(|suspect| fact.is_witnessed_by(suspect))
    {
        let help = "name a suspect who does, or add found_by_game = true";
        return ("/known_by", "nobody knows it".to_owned(), help.to_owned());
    }

    if fact.secrecy == FactSecrecy::Kept {
        let reason = "it is a secret without a condition, which a script never tells and a model is given from the start";
        let help = "add tell_if = { knows = [\"the id of a clue\"] }, or { trust = 0.45 }";
        return ("/secret", reason.to_owned(), help.to_owned());
    }

    let trust_max = Sleuth::trust_max();
    if fact.trust_needed().is_some_and(|trust| trust > trust_max) {
        let reason = "no number of compliments wins that much trust";
        let help = format!("ask for at most {}", (trust_max * 100.0).floor() / 100.0);
        return ("/tell_if/trust", reason.to_owned(), help);
    }

    let unheard: Vec<_> = fact
        .question
        .prerequisites
        .iter()
        .filter(|id| !sleuth.knows(**id))
        .filter_map(|id| world.plot.facts.get(*id))
        .collect();
    if !unheard.is_empty() {
        let reason = format!(
            "its question waits for {}, which no player can hear",
            labels(&unheard)
        );
        return (
            "/question_after",
            reason,
            "let it wait for something else".to_owned(),
        );
    }

    let reason = "no question or note gets it from those who know it";
    let help = "give it a question and words of its own, with the keys question and says";
    ("", reason.to_owned(), help.to_owned())
}

/// The flaw of a lie that the case needs, if a player can miss it.
fn missable_lie(book: &FactBook, index: usize, lie: &Fact) -> Option<CaseFlaw> {
    let truth = exposed_early(book, lie)?;
    let (lie, truth) = (lie.label(), truth.label());
    let message = format!(
        "a player who hears {truth} first is never told the lie {lie}, which another clue waits for"
    );
    let help = format!("add {lie} to the tell_if of {truth}");
    Some(CaseFlaw::new(
        format!("/facts/{index}/covers"),
        message,
        help,
    ))
}

/// All the facts that a player must know before this one, directly or not.
fn prerequisites(book: &FactBook, fact: &Fact) -> HashSet<FactId> {
    let mut required = HashSet::new();
    let mut to_visit = fact.prerequisites().to_vec();
    while let Some(id) = to_visit.pop() {
        if required.insert(id) {
            to_visit.extend(
                book.get(id)
                    .into_iter()
                    .flat_map(|needed| needed.prerequisites()),
            );
        }
    }
    required
}

/// The reasons why the facts that a player can hear don't leave exactly the culprit.
pub(super) fn of_verdict(sleuth: &Sleuth<'_>, culprit: &Character) -> Vec<CaseFlaw> {
    let world = sleuth.world;
    let mut flaws: Vec<_> = world
        .plot
        .facts
        .all()
        .enumerate()
        .filter(|(_, fact)| fact.covers.is_none() && culprit.is_in(&fact.clears))
        .map(|(index, fact)| {
            let message = format!("{} is true, and clears the culprit", fact.label());
            let help = "a false alibi is a lie: let it cover a secret";
            CaseFlaw::new(format!("/facts/{index}/clears"), message, help)
        })
        .collect();

    let uncleared = world
        .public_cast()
        .filter(|character| character.slug != culprit.slug && world.plot.is_suspect(character))
        .filter(|suspect| !sleuth.truths().any(|fact| suspect.is_in(&fact.clears)));
    flaws.extend(uncleared.map(|suspect| still_suspected(world, suspect)));
    flaws
}

/// The flaw of an innocent suspect whom nothing that a player can hear rules out.
fn still_suspected(world: &World, suspect: &Character) -> CaseFlaw {
    let (lies, unheard): (Vec<_>, Vec<_>) = world
        .plot
        .facts
        .all()
        .filter(|fact| suspect.is_in(&fact.clears))
        .partition(|fact| fact.covers.is_some());

    let add = format!(
        "add clears = [\"{}\"] to a fact that rules them out, or list them under not_suspects",
        suspect.slug
    );
    let (reason, help) = if !unheard.is_empty() {
        let reason = format!("no player can hear {}", labels(&unheard));
        (reason, "mend the chain that leads there".to_owned())
    } else if !lies.is_empty() {
        (format!("only a lie clears them: {}", labels(&lies)), add)
    } else {
        ("no fact clears them".to_owned(), add)
    };

    let message = format!(
        "{} remains a suspect beside the culprit, because {reason}",
        suspect.name
    );
    CaseFlaw::new("/mystery/culprit", message, help)
}

/// Lists the facts for a message: the first [`NAMED_MAX`] by label, and the others as a count.
pub(super) fn labels(facts: &[&Arc<Fact>]) -> String {
    let named = facts
        .iter()
        .take(NAMED_MAX)
        .map(|fact| fact.label())
        .collect::<Vec<_>>()
        .join(", ");
    match facts.len().saturating_sub(NAMED_MAX) {
        0 => named,
        more => format!("{named} and {more} more"),
    }
}
