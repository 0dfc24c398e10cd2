//! Makes, changes and deletes a person's personas, and finds the one that they choose for a talk.

use crate::{TalkError, TalkResult, Talks};
use parlor_model::persona::Persona;
use parlor_model::talk_options::PersonaChoice;
use parlor_ports::chat::{ChatError, Visitor};
use uuid::Uuid;

/// A persona's name and description. In a change, `None` leaves a value as it is.
#[derive(Debug, Clone, Default)]
pub struct PersonaWords {
    pub name: Option<String>,
    pub description: Option<String>,
}

impl PersonaWords {
    fn written_over(self, before: Persona) -> TalkResult<Persona> {
        let persona = Persona {
            name: self.name.unwrap_or(before.name),
            description: self.description.unwrap_or(before.description),
            ..before
        };
        Ok(persona.checked()?)
    }
}

impl Talks {
    pub async fn add_persona(&self, owner: &Visitor, words: PersonaWords) -> TalkResult<Persona> {
        if owner.is_guest() {
            return Err(ChatError::AccountRequired.into());
        }
        let persona = words.written_over(Persona {
            id: (self.ids)(),
            owner: owner.account,
            name: String::new(),
            description: String::new(),
            has_picture: false,
        })?;
        let is_added = self.store.add_persona(&persona).await?;
        is_added
            .then_some(persona)
            .ok_or(TalkError::TooManyPersonas)
    }

    pub async fn persona(&self, owner: Uuid, id: Uuid) -> TalkResult<Persona> {
        let found = self.store.persona(owner, id).await?;
        found.ok_or(TalkError::UnknownPersona)
    }

    /// The change applies to every talk that has the persona. A room takes a new name when its person next connects.
    pub async fn change_persona(
        &self,
        owner: Uuid,
        id: Uuid,
        words: PersonaWords,
    ) -> TalkResult<Persona> {
        let persona = words.written_over(self.persona(owner, id).await?)?;
        let is_changed = self.store.change_persona(&persona).await?;
        is_changed
            .then_some(persona)
            .ok_or(TalkError::UnknownPersona)
    }

    /// In the talks that had the persona, the person is themselves again.
    pub async fn delete_persona(&self, owner: Uuid, id: Uuid) -> TalkResult<()> {
        let is_deleted = self.store.delete_persona(owner, id).await?;
        is_deleted.then_some(()).ok_or(TalkError::UnknownPersona)
    }

    /// The choice of one of this person's personas for a talk, or of none.
    pub async fn persona_choice(&self, owner: Uuid, id: Option<Uuid>) -> TalkResult<PersonaChoice> {
        Ok(match id {
            Some(id) => PersonaChoice::As(self.persona(owner, id).await?.chosen()),
            None => PersonaChoice::Themselves,
        })
    }
}
