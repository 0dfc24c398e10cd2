//! A persona: who a person is in a talk. It is kept with their account, and a talk refers to it.

use crate::account::{NAME_RULE, is_person_name};
use crate::name::Name;
use crate::talk_options::{ChosenPersona, InvalidTalkOption, is_unprintable};
use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// The most personas that one account has.
pub const PERSONAS_MAX: u32 = 50;
/// The longest description, in characters.
pub const PERSONA_CHARS_MAX: usize = 4_000;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Persona {
    pub id: Uuid,
    /// The account that it belongs to.
    pub owner: Uuid,
    pub name: String,
    pub description: String,
    pub has_picture: bool,
}

impl Persona {
    /// Checks the name and the description, and returns them as they are stored.
    pub fn checked(self) -> Result<Self, InvalidTalkOption> {
        let name = self.name.split_whitespace().collect::<Vec<_>>().join(" ");
        if !is_person_name(&name) {
            return Err(InvalidTalkOption::new("name", "invalid_name", NAME_RULE));
        }

        let description = self.description.trim().to_owned();
        if description.chars().count() > PERSONA_CHARS_MAX || description.contains(is_unprintable) {
            let remedy = format!(
                "give a 'description' of at most {PERSONA_CHARS_MAX} characters, without control characters"
            );
            return Err(InvalidTalkOption::new(
                "description",
                "invalid_description",
                remedy,
            ));
        }
        Ok(Self {
            name,
            description,
            ..self
        })
    }

    pub fn chosen(&self) -> ChosenPersona {
        ChosenPersona {
            id: self.id,
            name: self.name.clone(),
        }
    }
}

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
        if self.at(ended.until).is_none() {
            self.0.push(ended);
            self.0
                .drain(..self.0.len().saturating_sub(Self::CHANGES_MAX));
        }
    }

    /// Who the person was at this time; `None` if they were who they are now.
    pub fn at(&self, time: DateTime<Utc>) -> Option<&EarlierPersona> {
        self.0
            .get(self.0.partition_point(|earlier| earlier.until < time))
    }
}
