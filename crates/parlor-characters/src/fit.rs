//! Whether a card leaves space for a talk in the context of a world's model.

use crate::{CharacterError, Characters};
use parlor_cards::Card;
use parlor_services::dialect::PersonaOverflow;
use parlor_world::World;
use std::sync::Arc;

impl Characters {
    /// Says by how much a card is too long, if it is.
    pub(crate) async fn overflow_of(
        &self,
        world: &World,
        card: &Arc<Card>,
    ) -> Option<PersonaOverflow> {
        let character = Arc::new(world.newcomer(card.slug(), card.slug(), card));
        self.completion
            .persona_overflow(&world.name, character)
            .await
    }

    /// Refuses a card that is too long, unless it is no longer than the one that it replaces.
    pub(crate) async fn check_fit(
        &self,
        world: &World,
        card: &Arc<Card>,
        replaced: Option<&Arc<Card>>,
    ) -> Result<(), CharacterError> {
        let Some(PersonaOverflow { tokens, tokens_max }) = self.overflow_of(world, card).await
        else {
            return Ok(());
        };
        if let Some(replaced) = replaced {
            let earlier_overflow = self.overflow_of(world, replaced).await;
            if earlier_overflow.is_some_and(|before| before.tokens >= tokens) {
                return Ok(());
            }
        }
        Err(CharacterError::ExceedsContext { tokens, tokens_max })
    }
}
