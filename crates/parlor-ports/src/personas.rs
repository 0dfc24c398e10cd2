//! People's personas. Part of the store; deleted with the account.

use crate::error::PortResult;
use async_trait::async_trait;
use parlor_macros::delegable;
use parlor_model::talks::persona::Persona;
use uuid::Uuid;

/// Stores personas. A change is on disk when its call returns.
#[async_trait]
#[delegable]
pub trait PersonaStore: Send + Sync {
    /// Adds a persona without a picture. Returns false if its account is gone, or has
    /// [`parlor_model::talks::persona::PERSONAS_MAX`] already.
    async fn add_persona(&self, persona: &Persona) -> PortResult<bool>;

    /// Replaces a persona's name and description, and renames it in its owner's chats. Returns false if they have no
    /// such persona.
    async fn change_persona(&self, persona: &Persona) -> PortResult<bool>;

    /// Replaces or removes a persona's picture. Returns false if the owner has no such persona.
    async fn set_persona_picture(
        &self,
        owner: Uuid,
        id: Uuid,
        picture: Option<Vec<u8>>,
    ) -> PortResult<bool>;

    /// Makes a persona its owner's only default, or takes that from it.
    async fn set_default_persona(&self, owner: Uuid, id: Uuid, is_default: bool) -> PortResult<()>;

    async fn default_persona(&self, owner: Uuid) -> PortResult<Option<Persona>>;

    /// Deletes a persona, and takes it out of its owner's chats. Returns false if they have no such persona.
    async fn delete_persona(&self, owner: Uuid, id: Uuid) -> PortResult<bool>;

    async fn persona(&self, owner: Uuid, id: Uuid) -> PortResult<Option<Persona>>;

    /// A person's personas, by name.
    async fn personas(&self, owner: Uuid) -> PortResult<Vec<Persona>>;

    async fn persona_picture(&self, owner: Uuid, id: Uuid) -> PortResult<Option<Vec<u8>>>;
}
