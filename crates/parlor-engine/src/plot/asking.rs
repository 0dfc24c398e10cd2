//! Determines which fact a person's line asks for. The text of a secret that may not be told is never matched, so
//! guessing its words does not change the answer.

use super::confiding::OwnStatement;
use super::mind::{FactMind, KnownFact};
use super::names::name_terms;
use parlor_model::text::words::is_foreign;
use parlor_ranking::{TermRun, TermSet, asks_something};
use parlor_world::plot::{Fact, Quotations};
use parlor_world::prompt::PromptFactKind;
use std::cmp::Reverse;
use std::sync::{Arc, LazyLock};

/// A person who knows a fact counts as telling it if their line contains this share of its words.
const RETOLD_SHARE: f32 = 0.6;

/// The most terms in a bare request: "Fale-me dos pescadores."
const REQUEST_TERMS_MAX: usize = 2;

pub(super) type Phrases = LazyLock<Vec<TermRun>>;

pub(super) fn phrases(list: &str) -> Vec<TermRun> {
    list.split(", ").map(TermRun::of).collect()
}

static ANY_NEWS: LazyLock<Vec<TermRun>> = LazyLock::new(|| {
    phrases(
        "what happened, what has happened, what just happened, what do you know, what did you see, what have you heard, \
         any news, what's new, what is new, anything else, what else, see anything, hear anything, notice anything",
    )
});
/// In a question about the character itself, one word shared with a fact is treated as a coincidence, unless the
/// question asks what the character knows.
static PERSONAL: LazyLock<Vec<TermRun>> = LazyLock::new(|| phrases("you, your"));
static INQUIRING: LazyLock<Vec<TermRun>> =
    LazyLock::new(|| phrases("know, tell, see, seen, hear, heard, have, remember"));
static QUESTION_WORDS: LazyLock<Vec<TermRun>> =
    LazyLock::new(|| phrases("who, what, where, when, why, how, which, tell me"));

/// Words that mark a question but say nothing about its subject.
static ASKING_WORDS: LazyLock<TermSet> =
    LazyLock::new(|| TermSet::of("tell know think say see hear remember like please whose whom"));

/// How a line asks for a fact, from the vaguest way to the clearest. A number counts the words that match.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum AskingWay {
    AnyNews,
    Words(usize),
    Phrase,
    /// The line tells a fact that the secret's condition names.
    Confronting,
}

/// The fact that a person repeats in a line, among those that they know.
pub fn retold_in<'a>(
    text: &str,
    known_facts: impl Iterator<Item = &'a Arc<Fact>>,
) -> Option<&'a Arc<Fact>> {
    let terms = TermSet::of(text);
    // A mere question counts as telling a fact only if it has all the fact's terms.
    let is_only_asking = text.trim_end().ends_with('?') && !text.contains(['.', '!', ',', ':']);
    let share_min = if is_only_asking { 1.0 } else { RETOLD_SHARE };

    let (_, fact) = known_facts
        .map(|fact| {
            // A fact's exact text means that fact, even if it has all the words of another.
            let share = if Quotations::is_quoted(&fact.text, text) {
                f32::MAX
            } else {
                fact.terms.share_in(&terms)
            };
            (share, fact)
        })
        .filter(|(share, _)| *share >= share_min)
        .max_by(|(one_share, _), (other_share, _)| one_share.total_cmp(other_share))?;
    Some(fact)
}

/// A person's line, analyzed for what it tells and what it asks.
pub(super) struct Inquiry {
    pub(super) terms: TermSet,
    /// In a mystery, its terms without names; elsewhere, all of them.
    pub(super) subjects: TermSet,
    /// The line's words in order, for matching phrases.
    run: TermRun,
    /// The fewest words that it must share with a fact.
    shared_terms_min: usize,
    /// A fact that the person has learned and repeats in this line.
    pub(super) retold: Option<Arc<Fact>>,
    /// Set if the line only tells something about the player of a mystery.
    own_statement: Option<OwnStatement>,
}

impl Inquiry {
    /// Analyses the person's line `text`, as the character of `mind` hears it: its terms, whether it is a question or a
    /// statement, and which fact it repeats.
    pub(super) fn of(text: &str, mind: FactMind<'_>) -> Self {
        let all_terms = TermSet::of_subjects(text);
        let line_run = TermRun::of(text);
        let has_phrase = |phrases: &[TermRun]| line_run.longest_of(phrases).is_some();
        let terms = all_terms
            .without(&TermSet::of(&mind.character.name))
            .without(&ASKING_WORDS);
        // Requests are recognised only in English, so in other languages any line with a verb and a subject counts as one.
        let may_request = terms.term_count() <= REQUEST_TERMS_MAX && is_foreign(text);
        let is_request = may_request || asks_something(text);
        let is_question = is_request || has_phrase(&QUESTION_WORDS);
        // A question word in a later clause leaves it a statement: "I have a rope, and I know where I'll do it."
        let first_clause = text.split([',', '.', ';']).next().unwrap_or(text);
        let opening_words = TermRun::of(first_clause.split(" and ").next().unwrap_or(first_clause));
        let opens_with_question = opening_words.longest_of(&QUESTION_WORDS).is_some();
        let is_statement =
            mind.is_in_mystery() && !is_request && !opens_with_question && !has_phrase(&PERSONAL);

        let own_statement = if is_statement {
            OwnStatement::of(text, &terms, mind.world)
        } else {
            None
        };
        let is_one_term_enough = is_question && (!has_phrase(&PERSONAL) || has_phrase(&INQUIRING));

        Self {
            own_statement,
            shared_terms_min: if is_one_term_enough { 1 } else { 2 },
            retold: retold_in(text, mind.known_to_asker()).cloned(),
            subjects: if mind.is_in_mystery() {
                terms.without(&name_terms(mind.world))
            } else {
                terms.clone()
            },
            terms,
            run: line_run,
        }
    }

    /// True if the whole line is a phrase that asks for one of these facts.
    pub(super) fn is_phrase_of(&self, facts: &[&Arc<Fact>]) -> bool {
        facts.iter().any(|fact| fact.asked_by.contains(&self.run))
    }

    /// True if the line has a phrase of several words for which the world has an answer under `[answers]`.
    pub(super) fn has_own_answer(&self, mind: FactMind<'_>) -> bool {
        let answers = &mind.world.visiting.answers;
        self.retold.is_none()
            && answers
                .questions
                .iter()
                .filter(|(name, _)| answers.has_answer(name, mind.character))
                .flat_map(|(_, phrases)| phrases)
                .filter(|phrase| phrase.contains(' '))
                .any(|phrase| self.run.position(&TermRun::of(phrase)).is_some())
    }

    /// False if the line is about the player, and has some words of this fact only by chance.
    pub(super) fn may_refer_to(&self, fact: &Fact) -> bool {
        self.retold.is_some()
            || self.own_statement.as_ref().is_none_or(|statement| {
                let phrase_words = self.run.longest_of(&fact.asked_by).unwrap_or(0);
                statement.is_about(fact, phrase_words)
            })
    }

    pub(super) fn asks_for_any_news(&self) -> bool {
        self.run.longest_of(&ANY_NEWS).is_some()
    }

    /// Returns the facts that the line asks for, the clearest first. Ties go to a fact that is news, then to a secret,
    /// then to the fact with the longest matching phrase.
    ///
    /// Any `witnessed` fact can be asked for in a way that its author has written. Shared words ask only for the facts
    /// `in_mind`, which are those selected for the prompt.
    pub(super) fn candidates(
        &self,
        mind: FactMind<'_>,
        witnessed: &[&Arc<Fact>],
        in_mind: &[KnownFact],
    ) -> Vec<(AskingWay, KnownFact)> {
        let by_author = witnessed.iter().filter_map(|fact| {
            let way = self.way_by_author(fact)?;
            // Once a lie is exposed, its question gets the truth that it has covered.
            let known = mind.known_fact(fact).or_else(|| {
                let covered_truth = mind.fact(fact.covers?)?;
                mind.known_fact(covered_truth)
            })?;
            Some((way, known))
        });
        let by_words = in_mind
            .iter()
            .filter_map(|known| Some((self.way_by_words(known, mind)?, known.clone())));

        let mut candidates: Vec<_> = by_author
            .chain(by_words)
            .filter(|(_, known)| {
                !matches!(
                    known.kind,
                    PromptFactKind::KeptSecret | PromptFactKind::OwnDeed
                ) && self.may_refer_to(&known.fact)
            })
            .collect();
        candidates.sort_by_cached_key(|(way, known)| {
            let is_news = !mind.is_known_to_all(known.fact.id);
            Reverse((
                *way,
                is_news,
                known.fact.is_secret(),
                self.run.longest_of(&known.fact.asked_by),
            ))
        });
        candidates
    }

    /// How the line asks for a fact in a way that its author has provided: by telling a fact that its condition names,
    /// or with one of its phrases.
    fn way_by_author(&self, fact: &Fact) -> Option<AskingWay> {
        if self
            .retold
            .as_ref()
            .is_some_and(|retold| fact.prerequisites().contains(&retold.id))
        {
            return Some(AskingWay::Confronting);
        }
        let has_phrase = self.run.longest_of(&fact.asked_by).is_some();
        has_phrase.then_some(AskingWay::Phrase)
    }

    /// How the line asks for a fact by sharing terms with its text, or by asking for any news.
    fn way_by_words(&self, known: &KnownFact, mind: FactMind<'_>) -> Option<AskingWay> {
        let fact = &known.fact;
        // If the person tells a fact, only that fact can match, and only if the character has witnessed it. Other
        // facts could match only by coincidence.
        if self
            .retold
            .as_ref()
            .is_some_and(|retold| retold.id != fact.id || known.kind == PromptFactKind::Hearsay)
        {
            return None;
        }

        let shared_terms = fact.terms.count_in(&self.terms);
        let is_new_secret = fact.is_secret() && !mind.is_known_to_all(fact.id);
        // A secret whose author has said how to ask for it doesn't slip out over one word.
        let required_terms = if is_new_secret && !fact.asked_by.is_empty() {
            2
        } else {
            self.shared_terms_min
        };
        // In a mystery, a single word or a name asks for a fact only if the line is about nothing else.
        let is_coincidence = mind.is_in_mystery()
            && fact.terms.count_in(&self.subjects) < 2
            && !self.terms.is_within(&fact.terms);
        if shared_terms >= required_terms && !is_coincidence {
            return Some(AskingWay::Words(shared_terms));
        }

        let is_news = !fact.is_secret() && !mind.is_known_to_all(fact.id);
        (is_news && self.asks_for_any_news()).then_some(AskingWay::AnyNews)
    }
}
