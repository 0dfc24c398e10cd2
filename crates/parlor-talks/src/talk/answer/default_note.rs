//! Gives a talk that has no author's note the one that its owner has written for all their stories.

use super::Answerer;
use parlor_memory::turn::TurnContext;
use parlor_ports::PortResult;
use parlor_world::World;

impl Answerer {
    /// The owner's default note, if it applies to this answer. It is private, so no other person may be listening.
    pub(super) async fn default_note(
        &self,
        world: &World,
        context: &TurnContext<'_>,
    ) -> PortResult<Option<String>> {
        let talk = context.talk;
        let applies = talk.state.options.note.is_empty()
            && context.character.card.is_some()
            && !world.plot.is_game()
            && !world.plot.players_only_play
            && context.listeners() == [talk.owner];
        if !applies {
            return Ok(None);
        }
        self.parts.store().default_note(talk.owner).await
    }
}
