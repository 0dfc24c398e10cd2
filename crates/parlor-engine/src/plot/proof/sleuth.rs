//! A simulated player, who talks with each scripted suspect alone and makes only the moves that the page offers.

use crate::mood::{TREATED_LINES_MAX, bond_treated};
use crate::plot::mystery::COMPLIMENTS;
use crate::plot::{FactMind, OpenTopics, PlotListener, PlotTurn};
use crate::treatment::Treatment;
use parlor_model::{Dice, FactId, Slug};
use parlor_world::plot::{Fact, FactBook, Mystery};
use parlor_world::{Character, Prompt, Purpose, World};
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use uuid::Uuid;

/// What a player says to a culprit from whom they need no note.
const LAST_QUESTION: &str = "Did you do it?";

#[derive(Debug, Clone)]
pub enum SleuthMove {
    Ask(String),
    Compliment,
    /// Puts a note to the suspect.
    Confront(Arc<Fact>),
    /// Puts two notes that contradict each other to the suspect.
    Contrast(Arc<Fact>, Arc<Fact>),
}

/// A move, and the notes that it gets.
#[derive(Debug, Clone)]
pub struct SolutionStep {
    pub suspect: Arc<Character>,
    /// The move that the player has made.
    pub made: SleuthMove,
    pub told: Vec<Arc<Fact>>,
}

#[derive(Clone)]
pub(super) struct Sleuth<'a> {
    pub(super) world: &'a World,
    /// The player. It is an array because [`FactMind`] takes a slice of listeners.
    listeners: [PlotListener; 1],
    /// How the latest lines have treated each suspect.
    treatments: HashMap<Slug, Vec<Option<Treatment>>>,
    /// The moves that got a note or won trust.
    pub(super) steps: Vec<SolutionStep>,
}

impl SleuthMove {
    /// The line that the page sends for it.
    pub fn line(&self) -> String {
        match self {
            Self::Ask(question) => question.clone(),
            Self::Compliment => COMPLIMENTS[0].to_owned(),
            Self::Confront(note) => note.text.clone(),
            Self::Contrast(one, other) => format!("{} {}", one.text, other.text),
        }
    }
}

impl<'a> Sleuth<'a> {
    /// A new player, for whom the game has given and switched on all that it can.
    pub(super) fn new(world: &'a World) -> Self {
        let mut sleuth = Self {
            world,
            listeners: Default::default(),
            treatments: HashMap::new(),
            steps: Vec::new(),
        };
        let found_by_game = world.plot.facts.all().filter(|fact| fact.is_found_by_game);
        sleuth.assume(found_by_game.map(|fact| fact.id));

        Arc::make_mut(&mut sleuth.listeners[0].playthrough).switched = world
            .plot
            .facts
            .all()
            .filter(|fact| fact.starts_off)
            .map(|fact| (fact.id, true))
            .collect();
        sleuth
    }

    /// The most trust with which a question is ever answered.
    pub(super) fn trust_max() -> f64 {
        OpenTopics::next_trust(&[Some(Treatment::Kind); TREATED_LINES_MAX - 1])
    }

    pub(super) fn knows(&self, fact: FactId) -> bool {
        self.listeners[0].case.knows(fact)
    }

    /// The notes, in the order in which they were heard.
    pub(super) fn notes(&self) -> impl Iterator<Item = &'a Arc<Fact>> {
        self.listeners[0]
            .case
            .learned()
            .iter()
            .filter_map(|id| self.world.plot.facts.get(*id))
    }

    /// The notes that are not lies.
    pub(super) fn truths(&self) -> impl Iterator<Item = &'a Arc<Fact>> {
        self.notes().filter(|fact| fact.covers.is_none())
    }

    /// Starts with these notes, as a player who has come by them in some other order.
    pub(super) fn assume(&mut self, facts: impl Iterator<Item = FactId>) {
        for fact in facts {
            self.listeners[0].case.hear(fact, None);
        }
    }

    /// Goes round the suspects until none of them has anything new to say.
    pub(super) fn ask_everything(&mut self) {
        loop {
            let note_count_before = self.notes().count();
            for suspect in self.world.public_cast() {
                self.interview(suspect);
            }
            if self.notes().count() == note_count_before {
                return;
            }
        }
    }

    /// Asks the open questions first, because a lie is only told until its secret is out.
    fn interview(&mut self, suspect: &Arc<Character>) {
        let mut obtainable_facts = self.world.plot.facts.witnessed_by(suspect);
        obtainable_facts.retain(|fact| !self.knows(fact.id) && self.has_notes_for(fact));
        if obtainable_facts.is_empty() {
            return;
        }
        self.ask_questions(suspect);

        for secret in obtainable_facts.into_iter().filter(|fact| fact.is_secret()) {
            if self.knows(secret.id) {
                continue;
            }
            let state_with_secret = self.ways_with(suspect, secret).next();
            if let Some(state_with_secret) = state_with_secret {
                *self = state_with_secret;
            }
        }
    }

    fn ask_questions(&mut self, suspect: &Arc<Character>) {
        for question in self.questions(suspect) {
            // Repeat the question for as long as it gets new notes.
            while self.make_move(suspect, &question) {}
        }
    }

    /// Begins a talk with a suspect unless there is one, because an accusation needs it.
    pub(super) fn meet(&mut self, suspect: &Arc<Character>) {
        if self.treatments.contains_key(&suspect.slug) {
            return;
        }

        let question = SleuthMove::Ask(LAST_QUESTION.to_owned());
        let got_note = self.make_move(suspect, &question);
        // A move that gets no note is not recorded by `make_move`, but this one is part of the solution.
        if !got_note {
            self.steps.push(SolutionStep {
                suspect: suspect.clone(),
                made: question,
                told: Vec::new(),
            });
        }
    }

    /// True if the game would take an accusation of this suspect, with evidence that holds.
    pub(super) fn may_accuse(&self, suspect: &Character, mystery: &Mystery) -> bool {
        let evidence: Vec<_> = mystery
            .evidence
            .iter()
            .filter_map(|question| {
                question
                    .notes
                    .iter()
                    .copied()
                    .find(|note| self.knows(*note))
            })
            .collect();
        let case = &self.listeners[0].case;
        case.check_accusation(self.world, Some(suspect), &evidence)
            .is_ok()
    }

    /// Hears a fact, after those that lead to it. Returns false if that is impossible.
    pub(super) fn pursue(&mut self, fact: FactId) -> bool {
        self.pursue_once(fact, &mut HashSet::new())
    }

    /// Like [`Self::pursue`], but gives up on a fact that is in `tried`, so that a cycle of conditions ends.
    fn pursue_once(&mut self, id: FactId, tried: &mut HashSet<FactId>) -> bool {
        let Some(fact) = self.world.plot.facts.get(id) else {
            return self.knows(id);
        };
        if self.knows(id) {
            return true;
        }
        if !tried.insert(id) {
            return false;
        }

        // The notes that its question waits for are only fetched if no other move gets it.
        for leads in [fact.prerequisites(), &fact.question.prerequisites] {
            let has_leads = leads.iter().all(|lead| self.pursue_once(*lead, tried));
            if has_leads && (self.knows(id) || self.hear(fact)) {
                return true;
            }
        }
        false
    }

    /// Hears a fact in the fewest moves. Returns false if no move gets it now.
    pub(super) fn hear(&mut self, fact: &Fact) -> bool {
        let witnesses = self
            .world
            .public_cast()
            .filter(|suspect| fact.is_witnessed_by(suspect));

        let mut best: Option<Self> = None;
        for way in witnesses.flat_map(|suspect| self.ways_with(suspect, fact)) {
            let is_direct = way.steps.len() == self.steps.len() + 1;
            if (best.as_ref()).is_none_or(|best| way.steps.len() < best.steps.len()) {
                best = Some(way);
            }
            if is_direct {
                break;
            }
        }
        let Some(best) = best else {
            return false;
        };
        *self = best;
        true
    }

    /// Tries each move that may get `fact` from `suspect`, and yields the player's state after each one that does. A
    /// move may have to be repeated, since other facts can come first.
    fn ways_with(&self, suspect: &Arc<Character>, fact: &Fact) -> impl Iterator<Item = Self> {
        let mut trusted = self.clone();
        let can_be_told = self.has_notes_for(fact) && trusted.win_trust(suspect, fact);

        // A secret behind a contradiction needs its two notes together. Any other fact may follow a note or a question.
        let mut moves = Vec::new();
        let pair = fact
            .contradiction()
            .map(|ids| ids.map(|id| self.world.plot.facts.get(id).cloned()));
        if can_be_told && let Some([Some(one), Some(other)]) = pair {
            moves.push(SleuthMove::Contrast(one, other));
        } else if can_be_told {
            let notes = fact
                .prerequisites()
                .iter()
                .filter_map(|id| self.world.plot.facts.get(*id));
            moves.extend(notes.cloned().map(SleuthMove::Confront));

            // The fact's own question is tried first.
            let mut questions = trusted.questions(suspect);
            questions.sort_by_key(|question| fact.question.text != Some(question.line()));
            moves.extend(questions);
        }

        moves.into_iter().filter_map(move |next_move| {
            let mut way = trusted.clone();
            while !way.knows(fact.id) {
                if !way.win_trust(suspect, fact) {
                    return None;
                }
                let got_note = way.make_move(suspect, &next_move);
                if !got_note {
                    return None;
                }
            }
            Some(way)
        })
    }

    pub(super) fn has_notes_for(&self, fact: &Fact) -> bool {
        fact.prerequisites().iter().all(|note| self.knows(*note))
    }

    /// Pays compliments until the suspect may tell this fact. Returns false if no number of them is enough.
    fn win_trust(&mut self, suspect: &Arc<Character>, fact: &Fact) -> bool {
        let Some(needed) = fact.trust_needed() else {
            return true;
        };
        if needed > Self::trust_max() {
            return false;
        }
        for _ in 0..TREATED_LINES_MAX {
            if OpenTopics::next_trust(self.treatments_of(suspect)) >= needed {
                return true;
            }
            self.make_move(suspect, &SleuthMove::Compliment);
        }
        false
    }

    /// The treatments that still count when the next line is answered.
    fn treatments_of(&self, suspect: &Character) -> &[Option<Treatment>] {
        let treatments = self
            .treatments
            .get(&suspect.slug)
            .map_or(&[][..], Vec::as_slice);
        &treatments[treatments.len().saturating_sub(TREATED_LINES_MAX - 1)..]
    }

    /// The questions that the page offers for a suspect now.
    fn questions(&mut self, suspect: &Character) -> Vec<SleuthMove> {
        self.listeners[0].trust = Some(OpenTopics::next_trust(self.treatments_of(suspect)));
        let mind = FactMind {
            world: self.world,
            posted: &FactBook::default(),
            character: suspect,
            listeners: &self.listeners,
        };
        let topics = OpenTopics { mind }.list(0).into_iter();
        topics
            .filter(|topic| !COMPLIMENTS.contains(&topic.as_str()))
            .map(SleuthMove::Ask)
            .collect()
    }

    /// Makes a move. Returns true if it got a new note. A question or a note that got none counts as never said.
    fn make_move(&mut self, suspect: &Arc<Character>, player_move: &SleuthMove) -> bool {
        let treatment = Treatment::of(&player_move.line(), &suspect.name);
        let treatments = self.treatments_of(suspect).iter().copied();
        self.listeners[0].trust = bond_treated(treatments.chain([treatment])).or(Some(0.0));

        let mut new_facts = self.facts_told_for(suspect, &player_move.line());
        new_facts.retain(|fact| !self.knows(fact.id));
        let has_news = !new_facts.is_empty();
        if !has_news && !matches!(player_move, SleuthMove::Compliment) {
            return false;
        }

        for fact in &new_facts {
            self.listeners[0].case.hear(fact.id, Some(&suspect.slug));
        }
        let treatments = self.treatments.entry(suspect.slug.clone()).or_default();
        treatments.push(treatment);
        self.steps.push(SolutionStep {
            suspect: suspect.clone(),
            made: player_move.clone(),
            told: new_facts,
        });
        has_news
    }

    /// The facts that a scripted suspect recites in answer to a line.
    fn facts_told_for(&self, suspect: &Arc<Character>, line: &str) -> Vec<Arc<Fact>> {
        let mut prompt = Prompt::new(suspect.clone(), Purpose::Reply, Dice::new(0, Uuid::nil()));
        let turn = PlotTurn {
            mind: FactMind {
                world: self.world,
                posted: &FactBook::default(),
                character: suspect,
                listeners: &self.listeners,
            },
            said: Some(line),
            event: None,
            allowed: None,
            narration: &[],
            deeds: &[],
        };

        let prompted_facts = turn.add_to(&mut prompt);
        prompt
            .plot
            .and_then(|plot| plot.scripted_words)
            .map_or_else(Vec::new, |words| prompted_facts.recited(&words))
    }
}
