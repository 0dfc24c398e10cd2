//! A person's own characters.

use super::ParlorPerson;
use crate::library::ParlorError;
use parlor_characters::{CardOwner, Requester};
use parlor_import::card::read_uploaded_card;

/// A character that a person has added from a card.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct OwnCharacter {
    /// Names the character in [`ParlorPerson::begin_chat`] and elsewhere.
    pub slug: String,
    pub name: String,
    /// False if the person already had exactly this card.
    pub is_new: bool,
    /// Which parts of the card are not used, and why.
    pub warnings: Vec<String>,
}

impl ParlorPerson {
    /// Adds a character card as a private character of theirs, within their quota. `file` holds a PNG, JSON, CHARX or YAML
    /// file, and `world` must be one in which people make characters, such as `companions`. Adding the same card again
    /// changes nothing.
    pub async fn add_card(&self, world: &str, file: &[u8]) -> Result<OwnCharacter, ParlorError> {
        let (parts, visitor) = self.visitor().await?;
        let file = file.to_vec();
        let card = tokio::task::spawn_blocking(move || read_uploaded_card(&file))
            .await
            // The task is cancelled if the runtime shuts down.
            .map_err(|_| ParlorError::Stopped)?
            .map_err(|error| ParlorError::Invalid(error.to_string()))?;

        let owner = CardOwner {
            account: visitor.account,
            requester: Requester::Owner(parts.quota),
        };
        let added = parts
            .characters
            .add_card(owner, Some(world), card)
            .await
            .map_err(ParlorError::from_character_error)?;

        let character = &added.saved.character;
        Ok(OwnCharacter {
            slug: character.address().to_string(),
            name: character.name.to_string(),
            is_new: added.is_new,
            warnings: added.warnings,
        })
    }
}
