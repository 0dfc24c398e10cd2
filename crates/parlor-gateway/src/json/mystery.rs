//! What everybody may know of a world's mystery.

use crate::described::ToSchema;
use parlor_world::World;
use serde::Serialize;

/// A case to solve; see `/me/cases/{world}`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub struct MysteryShape {
    /// What a player knows at the start.
    pub briefing: String,
    /// Questions to begin with.
    pub questions: Vec<String>,
    /// How many facts a player must have been told before they may accuse.
    pub facts_min: usize,
    /// How many secrets there are to find.
    pub secrets: usize,
    /// The questions that an accusation must answer, each with a note.
    pub evidence: Vec<String>,
    /// True if some secret needs two notes at once. Send their texts in one line, with a space between them.
    pub has_contradictions: bool,
    /// The slugs of those who can be questioned but not accused.
    pub not_suspects: Vec<String>,
}

impl MysteryShape {
    /// `None` if the world is no mystery.
    pub(super) fn of(world: &World) -> Option<Self> {
        world.plot.mystery.as_ref().map(|mystery| Self {
            briefing: mystery.briefing.clone(),
            questions: mystery.questions.clone(),
            facts_min: mystery.facts_min,
            evidence: mystery
                .evidence
                .iter()
                .map(|evidence| evidence.question.clone())
                .collect(),
            has_contradictions: world
                .plot
                .facts
                .all()
                .any(|fact| fact.contradiction().is_some()),
            not_suspects: world
                .public_cast()
                .filter(|character| !world.plot.is_suspect(character))
                .map(|character| character.address().to_string())
                .collect(),
            secrets: world
                .plot
                .facts
                .all()
                .filter(|fact| fact.is_secret())
                .count(),
        })
    }
}
