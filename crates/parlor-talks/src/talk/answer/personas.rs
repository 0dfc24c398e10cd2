//! Reads the personas of the people who will hear an answer.

use super::Answerer;
use parlor_cards::with_names;
use parlor_memory::turn::TurnContext;
use parlor_ports::PortResult;
use parlor_world::prompt::PromptPersona;

impl Answerer {
    /// The listeners' personas. Each is looked up in the account at its seat, so a talk can never refer to somebody
    /// else's persona.
    pub(super) async fn personas(
        &self,
        context: &TurnContext<'_>,
    ) -> PortResult<Vec<PromptPersona>> {
        let mut personas = Vec::new();
        for (seat, id, _) in context.talk.personas_for(&context.audience) {
            let Some(account) = context.account_at(seat) else {
                continue;
            };
            if let Some(persona) = self.parts.store().persona(account, id).await? {
                let name = context.talk.name_of(seat);
                let description =
                    with_names(&persona.description, Some(&context.character.name), &name);
                personas.push(PromptPersona { name, description });
            }
        }
        Ok(personas)
    }
}
