//! Checks `[mystery]`.

use super::PlotCheck;
use parlor_model::talks::plot::CircleMember;
use parlor_world::Character;
use parlor_world::plot::tables::MysteryTable;
use parlor_world::plot::{EvidenceQuestion, Mystery};

impl PlotCheck<'_> {
    /// Checks that the mystery can be solved, and builds it. `None` if its culprit is missing or is not a character.
    pub(super) fn mystery(&self, table: &MysteryTable, cast: &[Character]) -> Option<Mystery> {
        let fact_count = self.file.facts.len();
        if table.facts_min > fact_count {
            let message = format!("nobody can ever accuse: the world has only {fact_count} facts");
            self.context
                .report_with_help("/mystery/facts_min", message, "ask for fewer");
        }

        let at = "/mystery/culprit";
        // The schema has already reported a missing culprit.
        let name = Some(&table.culprit).filter(|name| !name.is_empty())?;
        let CircleMember::Character(culprit) = self.resolve_member(name, at)? else {
            self.context.report_with_help(
                at,
                "the culprit is no character",
                "name one of the cast",
            );
            return None;
        };

        let at = "/mystery/not_suspects";
        let not_suspects = self.resolve_circle(Some(&table.not_suspects), at);
        if cast
            .iter()
            .any(|character| character.slug == culprit && character.is_in(&not_suspects))
        {
            self.context.report_with_help(
                at,
                "nobody could accuse the culprit",
                "take them off this list",
            );
        }

        let evidence = table
            .evidence
            .iter()
            .enumerate()
            .map(|(index, table)| EvidenceQuestion {
                question: table.question.trim().to_owned(),
                notes: self.fact_ids(&table.notes, &format!("/mystery/evidence/{index}/notes")),
            });

        Some(Mystery {
            evidence: evidence.collect(),
            briefing: table.briefing.trim().to_owned(),
            questions: table.questions.clone(),
            culprit,
            not_suspects,
            truth: table.truth.trim().to_owned(),
            last_words: table
                .last_words
                .as_deref()
                .map(|words| words.trim().to_owned()),
            facts_min: table.facts_min,
            hides_solution: table.hide_solution,
        })
    }
}
