//! When an accusation counts, and when it solves the case. A player's game and the proof of a mystery both ask here.

use super::PlayerCase;
use parlor_model::FactId;
use parlor_world::plot::{AccusationRefusal, Mystery};
use parlor_world::{Character, World};

impl PlayerCase {
    /// Returns the accused if the player may accuse them now, with one note of `evidence` for each of the mystery's
    /// questions. `accused` is `None` if the player has named nobody of the cast.
    pub fn check_accusation<'a>(
        &self,
        world: &World,
        accused: Option<&'a Character>,
        evidence: &[FactId],
    ) -> Result<&'a Character, AccusationRefusal> {
        let mystery = world
            .plot
            .mystery
            .as_ref()
            .ok_or(AccusationRefusal::NoMystery)?;
        let note_count = self.learned().len();
        if !mystery.has_enough_notes(note_count) {
            let notes_min = mystery.facts_min;
            return Err(AccusationRefusal::TooFewNotes {
                notes: note_count,
                notes_min,
            });
        }

        let suspect = accused
            .filter(|character| world.plot.is_suspect(character))
            .ok_or(AccusationRefusal::NoSuspect)?;

        if evidence.len() != mystery.evidence.len() {
            let questions: Vec<_> = mystery
                .evidence
                .iter()
                .map(|evidence_question| evidence_question.question.as_str())
                .collect();
            return Err(if questions.is_empty() {
                AccusationRefusal::UnaskedEvidence
            } else {
                AccusationRefusal::MissingEvidence(questions.join(" "))
            });
        }
        if !evidence.iter().all(|note| self.knows(*note)) {
            return Err(AccusationRefusal::UnknownNote);
        }
        Ok(suspect)
    }

    /// True if the player has accused the culprit, and all their evidence holds. A case that was closed before its author
    /// added a question is not judged by that question.
    pub fn is_solved(&self, mystery: &Mystery) -> bool {
        let mut answers = mystery.evidence.iter().zip(self.evidence());
        self.accused() == Some(&mystery.culprit)
            && answers.all(|(question, note)| question.is_answered_by(*note))
    }
}
