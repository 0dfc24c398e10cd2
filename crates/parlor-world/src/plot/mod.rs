//! A world's facts, who knows them, and the actions that characters can take.
//!
//! A [`Fact`] has first witnesses. Anybody else learns it by hearing a line that tells it. That is
//! recorded with the line ([`LinePlot`]), as actions are, so it is stored, copied and deleted
//! together with the line.

mod accusation;
mod action;
mod book;
mod change;
mod circle;
mod fact;
mod question;
mod reaction;
pub mod tables;

pub use self::accusation::AccusationRefusal;
pub use self::action::{ActionRule, NO_WORDS, WorldAction};
pub use self::book::FactBook;
pub use self::change::{ActionChange, ChangeAmount};
pub use self::circle::CircleNames;
pub use self::fact::{Fact, FactQuestion, FactSecrecy, PersonCondition};
pub use self::question::derived_question;
pub use self::reaction::ReactionKind;
pub use parlor_crisis::quotations::Quotations;

use crate::Character;
use parlor_model::talks::plot::{CastCircle, LinePlot, ValueMap, ValueRules};
use parlor_model::talks::story_date::StoryDate;
use parlor_model::{FactId, Slug};
use std::sync::Arc;
use uuid::Uuid;

/// The facts, values, actions, mystery and date of a world file.
#[derive(Debug, Default)]
pub struct WorldPlot {
    pub facts: FactBook,
    pub values: ValueRules,
    pub actions: Vec<Arc<WorldAction>>,
    pub mystery: Option<Mystery>,
    pub date: StoryDate,
    /// False if the world's file says nothing about the date.
    pub is_date_chosen: bool,
    /// True if only a game's backend may write and load the `data` of a save.
    pub reserves_save_data: bool,
    /// True if players can only talk and read, and everything else is left to the game's backend.
    pub players_only_play: bool,
}

/// The id of a fact without a `uid` that has this name in a world. A fact without an `id` in its file is named by its
/// text.
pub fn id_of_fact(world: &str, name: &str) -> FactId {
    FactId::derive(
        Uuid::NAMESPACE_URL,
        &format!("/worlds/{world}/facts/{name}"),
    )
}

impl WorldPlot {
    /// True if the world has values, actions or a mystery.
    pub fn is_game(&self) -> bool {
        self.mystery.is_some() || !self.actions.is_empty() || self.values.iter().next().is_some()
    }

    /// True if the world has a value that isn't hidden from its players.
    pub fn shows_values(&self) -> bool {
        self.values.iter().any(|(_, rule)| !rule.is_hidden)
    }

    /// True if this character can be accused in the world's mystery.
    pub fn is_suspect(&self, character: &Character) -> bool {
        self.mystery
            .as_ref()
            .is_some_and(|mystery| !character.is_in(&mystery.not_suspects))
    }

    /// True if a character knows this value. One that a person has created knows no hidden value, because that person
    /// writes its instructions.
    pub fn knows_value(&self, character: &Character, name: &str) -> bool {
        self.values.get(name).is_some_and(|rule| {
            character.is_in(&rule.known_by) && (character.owner.is_none() || !rule.is_hidden)
        })
    }

    /// Those of a player's values that a character knows.
    pub fn values_known_to(&self, character: &Character, values: &ValueMap) -> ValueMap {
        let mut known = values.clone();
        known.retain(|name, _| self.knows_value(character, name));
        known
    }

    /// True for a mystery whose owner doesn't want to see the solution.
    pub fn hides_solution(&self) -> bool {
        (self.mystery.as_ref()).is_some_and(|mystery| mystery.hides_solution)
    }

    /// The plot of a line whose answers may take only these actions. `None` allows all.
    ///
    /// # Errors
    /// Returns the remedy if the world has no action of one of these names.
    pub fn plot_allowing(
        &self,
        mut actions: Option<Vec<String>>,
    ) -> Result<LinePlot, &'static str> {
        if let Some(names) = &mut actions {
            let are_all_known = names
                .iter()
                .all(|name| self.actions.iter().any(|action| action.name == *name));
            if !are_all_known {
                return Err(
                    "'actions' has an unknown name: use those under [[actions]] in the world file",
                );
            }
            names.sort();
            names.dedup();
        }
        Ok(LinePlot::allowing(actions))
    }

    /// The id of the fact that a program means: by its name in the file, by the UUID that it was posted under, or by a
    /// name of the program's own.
    pub fn fact_id(&self, world: &Slug, name: &str) -> FactId {
        let from_file = self
            .facts
            .all()
            .find(|fact| fact.name.as_ref().unwrap_or(&fact.text) == name);
        if let Some(fact) = from_file {
            return fact.id;
        }

        let derived_id = id_of_fact(world.as_str(), name);
        match self.facts.get(derived_id) {
            Some(_) => derived_id,
            None => name.parse().unwrap_or(derived_id),
        }
    }
}

/// A question that each player answers once, by accusing a character.
#[derive(Debug, Clone)]
pub struct Mystery {
    pub briefing: String,
    pub questions: Vec<String>,
    pub culprit: Slug,
    /// Those who can be questioned but not accused.
    pub not_suspects: CastCircle,
    pub truth: String,
    /// What the culprit says when the case is closed.
    pub last_words: Option<String>,
    pub facts_min: usize,
    pub evidence: Vec<EvidenceQuestion>,
    /// True if the file's owner wants to play it, and must not be shown the solution by accident.
    pub hides_solution: bool,
}

impl Mystery {
    /// True if a player with this many notes may accuse somebody.
    pub fn has_enough_notes(&self, notes: usize) -> bool {
        notes >= self.facts_min
    }
}

/// A question that an accusation must answer with one of these notes.
#[derive(Debug, Clone)]
pub struct EvidenceQuestion {
    pub question: String,
    pub notes: Vec<FactId>,
}

impl EvidenceQuestion {
    pub fn is_answered_by(&self, note: FactId) -> bool {
        self.notes.contains(&note)
    }
}
