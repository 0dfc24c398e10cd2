//! An action as JSON: in a frame, a line or a webhook's event.

use crate::described::ToSchema;
use parlor_model::talks::plot::{LinePlot, TakenAction};
use serde::Serialize;
use serde_json::Value;
use uuid::Uuid;

/// Something that a character does. Parlor makes its declared change of values, and your program carries out the rest.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct ActionShape {
    /// The same however it reaches you: carry out each id once.
    id: Uuid,
    /// Slug of the character.
    character: String,
    /// One of the world's actions.
    name: String,
    /// They fit its parameters.
    #[schema(value_type = Object)]
    arguments: Value,
}

impl ActionShape {
    pub(crate) fn of(action: &TakenAction) -> Self {
        Self {
            id: action.id.0,
            character: action.character.to_string(),
            name: action.name.clone(),
            arguments: action.arguments.clone(),
        }
    }

    /// The actions of a line that are not withdrawn.
    pub(crate) fn standing(plot: &LinePlot) -> Vec<Self> {
        plot.actions()
            .filter(|action| action.withdrawn_in.is_none())
            .map(Self::of)
            .collect()
    }

    pub(crate) fn withdrawn(plot: &LinePlot) -> Vec<Uuid> {
        plot.actions()
            .filter(|action| action.withdrawn_in.is_some())
            .map(|action| action.id.0)
            .collect()
    }
}
