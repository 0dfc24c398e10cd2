//! Finds the solution of a mystery that takes the fewest moves.

use super::sleuth::{Sleuth, SleuthMove, SolutionStep};
use parlor_model::FactId;
use parlor_world::plot::{Fact, Mystery};
use parlor_world::{Character, World};
use std::sync::Arc;

/// How many choices of clues are compared. The problem is a set cover, so a full search may take forever.
const CHOICES_MAX: u32 = 300;

/// Moves with which a new player solves the case.
#[derive(Debug, Clone)]
pub struct CaseSolution {
    pub steps: Vec<SolutionStep>,
    pub culprit: Arc<Character>,
    /// False if the search for a shorter one was given up.
    pub is_shortest: bool,
}

impl CaseSolution {
    /// `thorough` is a player who has asked everything, and has found no flaw.
    pub(super) fn shortest(
        thorough: &Sleuth<'_>,
        culprit: &Arc<Character>,
        mystery: &Mystery,
    ) -> Self {
        // The thorough player's moves are the first solution, which the search tries to shorten.
        let mut longest = thorough.clone();
        longest.meet(culprit);

        let mut search = MoveSearch {
            thorough,
            culprit,
            goals: goals(thorough, culprit),
            mystery,
            best: longest.steps,
            choices_left: CHOICES_MAX,
        };
        search.search_from(Sleuth::new(thorough.world));

        Self {
            steps: search.best,
            culprit: culprit.clone(),
            is_shortest: search.choices_left > 0,
        }
    }

    /// A sentence that gives its length, and nothing away.
    pub fn summary(&self) -> String {
        let which = if self.is_shortest {
            "the shortest solution"
        } else {
            "the shortest solution found"
        };
        let moves = self.steps.len() + 1;
        format!("the mystery can be solved: {which} takes {moves} moves, counting the accusation")
    }

    /// A sentence for each move, with the notes that it gets.
    pub fn in_words(&self, world: &World) -> Vec<String> {
        let mut moves = Vec::new();
        for step in &self.steps {
            let suspect = &step.suspect.name;
            let mut words = match &step.made {
                SleuthMove::Ask(question) => format!("Ask {suspect}: \"{question}\""),
                SleuthMove::Compliment => format!("Pay {suspect} a compliment."),
                SleuthMove::Contrast(one, other) => format!(
                    "Confront {suspect} with {} and {}.",
                    self.source_of(one),
                    self.source_of(other)
                ),
                SleuthMove::Confront(note) => {
                    format!("Confront {suspect} with {}.", self.source_of(note))
                }
            };

            for fact in &step.told {
                words += &format!("\n{}{}", fact.text, bearing_of(fact, world));
            }
            moves.push(words);
        }

        moves.push(self.accusation(world));
        moves
    }

    /// The last move, with a line for each piece of evidence.
    fn accusation(&self, world: &World) -> String {
        let mut words = format!("Accuse {}.", self.culprit.name);
        for evidence in world
            .plot
            .mystery
            .iter()
            .flat_map(|mystery| &mystery.evidence)
        {
            let found_by_game = world.plot.facts.all().filter(|fact| fact.is_found_by_game);
            let mut notes = self
                .steps
                .iter()
                .flat_map(|step| &step.told)
                .chain(found_by_game);
            if let Some(note) = notes.find(|note| evidence.notes.contains(&note.id)) {
                words += &format!("\n{} Name {}.", evidence.question, self.source_of(note));
            }
        }
        words
    }

    /// Refers to a note by where the player has got it.
    fn source_of(&self, note: &Fact) -> String {
        match self
            .steps
            .iter()
            .position(|step| step.told.iter().any(|fact| fact.id == note.id))
        {
            Some(index) => format!("the note from move {}", index + 1),
            None => format!("the game's note {}", note.label()),
        }
    }
}

/// What a note means for the case, in brackets.
fn bearing_of(fact: &Fact, world: &World) -> String {
    if fact.covers.is_some() {
        return " (a lie)".to_owned();
    }

    let mut bearing = String::new();
    for (verb, circle) in [("clears", &fact.clears), ("accuses", &fact.accuses)] {
        let names: Vec<_> = world
            .public_cast()
            .filter(|character| character.is_in(circle))
            .map(|character| character.name.as_str())
            .collect();
        if !names.is_empty() {
            bearing += &format!(" ({verb} {})", names.join(", "));
        }
    }
    bearing
}

/// What a solution must show: that each innocent is cleared, that the culprit is accused, that each false alibi of
/// theirs is exposed, and the evidence that the accusation asks for. Each goal is a list of facts, any one of which
/// meets it. `sleuth` is a player who has asked everything.
fn goals(sleuth: &Sleuth<'_>, culprit: &Character) -> Vec<Vec<FactId>> {
    let mut goals: Vec<_> = sleuth
        .world
        .public_cast()
        .filter(|other| other.slug != culprit.slug && sleuth.world.plot.is_suspect(other))
        .map(|innocent| truths_where(sleuth, |fact| innocent.is_in(&fact.clears)))
        .collect();
    goals.push(truths_where(sleuth, |fact| culprit.is_in(&fact.accuses)));

    let alibis = sleuth
        .world
        .plot
        .facts
        .all()
        .filter(|fact| culprit.is_in(&fact.clears));
    goals.extend(alibis.map(|lie| Vec::from_iter(lie.covers)));

    let evidence = sleuth
        .world
        .plot
        .mystery
        .iter()
        .flat_map(|mystery| &mystery.evidence);
    goals.extend(evidence.map(|question| question.notes.clone()));

    goals.retain(|facts| !facts.is_empty());
    goals
}

fn truths_where(sleuth: &Sleuth<'_>, condition: impl Fn(&Fact) -> bool) -> Vec<FactId> {
    sleuth
        .truths()
        .filter(|fact| condition(fact))
        .map(|fact| fact.id)
        .collect()
}

/// A branch-and-bound search, which plays each choice of clues for the goals.
struct MoveSearch<'a, 'b> {
    thorough: &'b Sleuth<'a>,
    culprit: &'b Arc<Character>,
    goals: Vec<Vec<FactId>>,
    mystery: &'b Mystery,
    best: Vec<SolutionStep>,
    choices_left: u32,
}

impl<'a> MoveSearch<'a, '_> {
    /// Tries each way of meeting the first goal that `sleuth` has not met yet, and continues from there.
    fn search_from(&mut self, sleuth: Sleuth<'a>) {
        let Some(goal) = self
            .goals
            .iter()
            .find(|facts| !facts.iter().any(|fact| sleuth.knows(*fact)))
        else {
            return self.finish(sleuth);
        };

        // One choice is always followed, so that there is a fair result when the search is given up.
        let mut choices = Vec::new();
        for fact in goal {
            if !choices.is_empty() && self.choices_left == 0 {
                break;
            }
            self.choices_left = self.choices_left.saturating_sub(1);
            let mut choice = sleuth.clone();
            if choice.pursue(*fact) {
                choices.push(choice);
            }
        }

        // The shortest choices are followed first, and none that is already as long as the best solution.
        choices.sort_by_key(|choice| choice.steps.len());
        for (rank, choice) in choices.into_iter().enumerate() {
            if choice.steps.len() < self.best.len() && (rank == 0 || self.choices_left > 0) {
                self.search_from(choice);
            }
        }
    }

    /// Collects the notes that an accusation still needs, first those that take a single move. Keeps the result if it
    /// is no longer than the best solution so far.
    fn finish(&mut self, mut sleuth: Sleuth<'a>) {
        for moves_max in [1, usize::MAX] {
            for fact in self.thorough.notes() {
                if self.mystery.has_enough_notes(sleuth.notes().count()) || sleuth.knows(fact.id) {
                    continue;
                }
                let mut further = sleuth.clone();
                if further.hear(fact) && further.steps.len() - sleuth.steps.len() <= moves_max {
                    sleuth = further;
                }
            }
        }

        sleuth.meet(self.culprit);
        if sleuth.may_accuse(self.culprit, self.mystery) && sleuth.steps.len() <= self.best.len() {
            self.best = sleuth.steps;
        }
    }
}
