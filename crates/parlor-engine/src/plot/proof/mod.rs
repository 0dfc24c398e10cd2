//! Proves that a mystery can be solved, by playing it.
//!
//! A simulated player makes only the moves that the page offers, and the suspects answer by the rules of a real talk. The
//! case is solvable if that player hears every secret, and the true facts that they have heard clear everybody but the
//! culprit.

mod flaws;
mod shortest;
mod sleuth;

pub use self::flaws::CaseFlaw;
pub use self::shortest::CaseSolution;
pub use self::sleuth::{SleuthMove, SolutionStep};

use self::sleuth::Sleuth;
use parlor_world::World;

/// The largest mystery that is played.
const PLAYED_FACTS_MAX: usize = 500;
const PLAYED_SUSPECTS_MAX: usize = 100;

/// What came of playing a mystery.
#[derive(Debug, Default)]
pub struct CaseProof {
    /// True if any fact says whom it clears or accuses. Without that, nothing can be proved, and the flaws are only
    /// worth a warning.
    pub is_attempted: bool,
    pub flaws: Vec<CaseFlaw>,
    /// Sentences about what is worth knowing, but is no flaw.
    pub notes: Vec<String>,
    /// `None` unless the case is proved to be solvable.
    pub solution: Option<CaseSolution>,
}

impl CaseProof {
    /// Plays the world's mystery, and collects its flaws, notes for its author, and the shortest solution if there is
    /// no flaw. Returns `None` if the world has no mystery, or its culprit is not in the cast.
    pub fn of(world: &World) -> Option<Self> {
        let mystery = world.plot.mystery.as_ref()?;
        let culprit = world.character(&mystery.culprit)?;
        let facts = &world.plot.facts;
        let mut proof = Self::default();

        if facts.all().count() > PLAYED_FACTS_MAX
            || world.public_cast().count() > PLAYED_SUSPECTS_MAX
        {
            proof.notes.push(format!(
                "the mystery is not proved to be solvable, because only one with at most {PLAYED_FACTS_MAX} facts \
                 and {PLAYED_SUSPECTS_MAX} suspects is played"
            ));
            return Some(proof);
        }

        let facts_needing_values: Vec<_> = facts.all().filter(|fact| fact.needs_values()).collect();
        if !facts_needing_values.is_empty() {
            proof.flaws.extend(flaws::flaw_of_setting(world));
            proof.notes.push(format!(
                "the mystery is not proved to be solvable, because the proof can't follow values, which decide about {}",
                flaws::labels(&facts_needing_values)
            ));
            return Some(proof);
        }

        // The simulated player asks until nothing new comes. Who did it can be proved only if the facts name suspects.
        let mut sleuth = Sleuth::new(world);
        sleuth.ask_everything();
        proof.flaws.extend(flaws::flaw_of_setting(world));
        proof.flaws.extend(flaws::of_chain(&sleuth, mystery));
        proof.is_attempted = facts.all().any(|fact| fact.names_suspects());
        if !proof.is_attempted {
            let note = "the mystery is not proved to be solvable: say whom its facts rule out and point to, with \
                        clears = [..] and accuses = [..]";
            proof.notes.push(note.to_owned());
            return Some(proof);
        }

        let facts_from_game: Vec<_> = facts
            .all()
            .filter(|fact| fact.is_found_by_game || fact.starts_off)
            .collect();
        if !facts_from_game.is_empty() {
            proof.notes.push(format!(
                "the proof relies on your game for {}",
                flaws::labels(&facts_from_game)
            ));
        }

        proof.flaws.extend(flaws::of_verdict(&sleuth, culprit));
        if proof.flaws.is_empty() {
            if !sleuth.truths().any(|fact| culprit.is_in(&fact.accuses)) {
                let note = "no fact accuses the culprit, so players can find them only by ruling out the others";
                proof.notes.push(note.to_owned());
            }
            proof.solution = Some(CaseSolution::shortest(&sleuth, culprit, mystery));
        }
        Some(proof)
    }
}
