//! A persona: who a person is in a talk. It is kept with their account, and a talk refers to it.

use crate::people::account::{NAME_RULE, is_person_name};
use crate::talks::talk_options::{ChosenPersona, InvalidTalkOption, is_unprintable};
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
    /// Its owner's new talks begin with it.
    pub is_default: bool,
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

    pub fn to_chosen(&self) -> ChosenPersona {
        ChosenPersona {
            id: self.id,
            name: self.name.clone(),
        }
    }
}
