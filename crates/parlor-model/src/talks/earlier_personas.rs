//! The personas that a person has had in a talk, whose names their earlier lines keep.

use crate::text::name::Name;
use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// Who a person was in a talk before they chose another persona.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct EarlierPersona {
    /// It holds for the lines up to and including this time.
    pub until: DateTime<Utc>,
    /// `None` if they were themselves. The persona may have been deleted since.
    pub id: Option<Uuid>,
    pub name: Name,
}

/// A person's earlier personas in one talk, oldest first.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct EarlierPersonas(pub Vec<EarlierPersona>);

impl EarlierPersonas {
    /// Beyond this many changes in one talk, the oldest are dropped.
    const CHANGES_MAX: usize = 500;

    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Records the end of a persona, unless nothing has happened since the previous one ended.
    pub fn push(&mut self, ended: EarlierPersona) {
        if self.persona_at(ended.until).is_none() {
            self.0.push(ended);
            self.0
                .drain(..self.0.len().saturating_sub(Self::CHANGES_MAX));
        }
    }

    /// Who the person was at this time; `None` if they were who they are now.
    pub fn persona_at(&self, time: DateTime<Utc>) -> Option<&EarlierPersona> {
        self.0
            .get(self.0.partition_point(|earlier| earlier.until < time))
    }
}
