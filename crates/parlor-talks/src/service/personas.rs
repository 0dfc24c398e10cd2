//! Makes, changes and deletes a person's personas, and finds the one that they choose for a talk.

use crate::Talks;
use parlor_model::Slug;
use parlor_model::talks::persona::Persona;
use parlor_model::talks::talk::{Talk, TalkChange, TalkSetup};
use parlor_model::talks::talk_options::PersonaChoice;
use parlor_ports::imports::ImportDigest;
use parlor_ports::talks::{TalkSelection, for_each_talk};
use parlor_services::talk::error::{TalkError, TalkResult};
use parlor_services::talk::visitor::Visitor;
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

pub struct ImportedPersona {
    pub persona: Persona,
    /// False if the owner had it already.
    pub is_new: bool,
}

impl Talks {
    pub async fn add_persona(&self, owner: &Visitor, words: PersonaWords) -> TalkResult<Persona> {
        if owner.is_guest() {
            return Err(TalkError::AccountRequired);
        }
        let persona = words.written_over(Persona {
            id: (self.ids)(),
            owner: owner.account,
            name: String::new(),
            description: String::new(),
            has_picture: false,
            is_default: false,
        })?;
        let is_added = self.store.add_persona(&persona).await?;
        if !is_added {
            return Err(TalkError::TooManyPersonas);
        }
        Ok(persona)
    }

    /// Like [`Self::add_persona`], unless the owner still has a persona that was added with these words.
    pub async fn add_persona_once(
        &self,
        owner: &Visitor,
        words: PersonaWords,
    ) -> TalkResult<ImportedPersona> {
        let name = words.name.as_deref().unwrap_or_default();
        let description = words.description.as_deref().unwrap_or_default();
        let digest = ImportDigest::of("persona").and(name).and(description);
        let imported_id = self.store.imported_as(owner.account, digest).await?;
        let existing = self
            .store
            .personas(owner.account)
            .await?
            .into_iter()
            .find(|persona| {
                Some(persona.id) == imported_id
                    || (persona.name == name.trim() && persona.description == description.trim())
            });

        let is_new = existing.is_none();
        let persona = match existing {
            Some(persona) => persona,
            None => self.add_persona(owner, words).await?,
        };
        self.store
            .record_import(owner.account, digest, persona.id)
            .await?;
        Ok(ImportedPersona { persona, is_new })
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
        let before = self.persona(owner, id).await?;
        let persona = words.written_over(before.clone())?;
        if persona.description != before.description {
            let talks = self.talks_with_persona(owner, id).await?;
            self.withhold_answers_to_persona(&before, &persona.description, &talks)
                .await?;
        }

        let is_changed = self.store.change_persona(&persona).await?;
        if !is_changed {
            return Err(TalkError::UnknownPersona);
        }
        Ok(persona)
    }

    /// In the talks that had the persona, the person is themselves again. Their earlier lines keep its name.
    pub async fn delete_persona(&self, owner: Uuid, id: Uuid) -> TalkResult<()> {
        let persona = self.persona(owner, id).await?;
        let talks = self.talks_with_persona(owner, id).await?;
        self.withhold_answers_to_persona(&persona, "", &talks)
            .await?;

        // A room finds out that the persona is gone when its person next connects.
        let chats = talks
            .iter()
            .filter(|talk| talk.is_chat() && talk.persona_of(owner) == Some(id));
        for chat in chats {
            let change = TalkChange {
                persona: Some(PersonaChoice::Themselves),
                ..TalkChange::default()
            };
            self.change_chat(chat, change).await?;
        }

        let is_deleted = self.store.delete_persona(owner, id).await?;
        if !is_deleted {
            return Err(TalkError::UnknownPersona);
        }
        Ok(())
    }

    /// The talks in which a person plays this persona, or has played it.
    async fn talks_with_persona(&self, owner: Uuid, id: Uuid) -> TalkResult<Vec<Talk>> {
        let mut talks = self.rooms_ever_joined(owner).await?;
        talks.retain(|room| room.played_since(owner, id).is_some());
        for_each_talk(&*self.store, owner, &TalkSelection::Chats, |chat| {
            if chat.played_since(owner, id).is_some() {
                talks.push(self.with_current_cast(chat));
            }
        })
        .await?;
        Ok(talks)
    }

    /// Gives a new talk its owner's default persona, unless they have chosen another.
    pub(crate) async fn apply_default_persona(
        &self,
        owner: &Visitor,
        world: &Slug,
        setup: &mut TalkSetup,
    ) -> TalkResult<()> {
        // A player can rewrite a persona at any time, so the default is not applied in a world with
        // `players_only_play`.
        if setup.options.persona.is_none()
            && !owner.is_guest()
            && self.check_players_may_edit(world).is_ok()
        {
            let default = self.store.default_persona(owner.account).await?;
            setup.options.persona = default.as_ref().map(Persona::to_chosen);
        }
        Ok(())
    }

    /// The choice of one of this person's personas for a talk, or of none.
    pub async fn persona_choice(&self, owner: Uuid, id: Option<Uuid>) -> TalkResult<PersonaChoice> {
        Ok(match id {
            Some(id) => PersonaChoice::As(self.persona(owner, id).await?.to_chosen()),
            None => PersonaChoice::Themselves,
        })
    }
}
