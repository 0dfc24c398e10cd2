//! What `parlor check` and the editor say about a valid world: whether its mystery can be solved, what gives its
//! secrets away, and which of its macros refer to nothing.

use super::located::{self, PointedProblem};
use super::macro_names::unknown_names;
use parlor_engine::plot::{CaseProof, leaked_secrets};
use parlor_model::files::file_problem::FileProblem;
use parlor_world::World;

#[derive(Debug, Default)]
pub struct PlotReview {
    /// Why a mystery whose facts name suspects can't be solved. They fail a check, but don't keep the world from running.
    pub flaws: Vec<FileProblem>,
    /// The macros that refer to nothing. They fail a check like flaws, but give no solution away.
    pub unknown_names: Vec<FileProblem>,
    pub warnings: Vec<String>,
    pub notes: Vec<String>,
    /// Says that the mystery can be solved, if it can.
    pub proved: Option<String>,
    /// The moves that solve it. The lines after a move's first are the notes that it gets.
    pub solution: Vec<String>,
}

impl PlotReview {
    /// Reviews the world that was loaded from this text. `file` is the name for messages.
    pub fn of(world: &World, text: &str, file: &str) -> Self {
        let proof = CaseProof::of(world).unwrap_or_default();
        let flaws = proof.flaws.into_iter().map(|flaw| PointedProblem {
            pointer: flaw.pointer,
            message: flaw.message,
            help: Some(flaw.help),
        });
        let mut review = Self {
            flaws: located::locate(text, file, flaws.collect()),
            warnings: leaked_secrets(world),
            notes: proof.notes,
            ..Self::default()
        };

        // No proof was attempted, so these are only remarks, and must not fail the check.
        if !proof.is_attempted {
            review.treat_flaws_as_warnings();
        }
        review.unknown_names = located::locate(text, file, unknown_names(world, text));
        if let Some(solution) = proof.solution {
            review.proved = Some(solution.summary());
            review.solution = solution.in_words(world);
        }
        review
    }

    /// Replaces whatever would spoil the mystery with a sentence that says how to see it.
    pub fn hide_solution(&mut self, remedy: &str) {
        self.solution.clear();
        self.proved = self
            .proved
            .take()
            .map(|proved| format!("{proved} ({remedy})"));
        if !self.warnings.is_empty() {
            self.warnings = vec![format!(
                "there are warnings about the mystery's secrets ({remedy})"
            )];
        }

        // Even the number and the positions of the flaws could give the solution away.
        self.flaws.truncate(1);
        for flaw in &mut self.flaws {
            (flaw.line, flaw.column) = (1, 1);
            "the mystery can't be solved".clone_into(&mut flaw.message);
            flaw.help = Some(remedy.to_owned());
        }
    }

    pub fn treat_flaws_as_warnings(&mut self) {
        let flaws = self
            .flaws
            .drain(..)
            .chain(self.unknown_names.drain(..))
            .map(|flaw| {
                let help = flaw.help.unwrap_or_default();
                format!("line {}: {} ({help})", flaw.line, flaw.message)
            });
        self.warnings.splice(..0, flaws);
    }
}
