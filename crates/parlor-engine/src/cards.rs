//! What a character's card adds to a step: the greeting that opens a conversation, and the lore that the
//! conversation triggers.

use crate::plan::{Plan, WordSource};
use crate::scene::Scene;
use parlor_model::{ConversationKind, Dice};

/// The greeting with which the scene's character opens a group's conversation, if its card has one for groups. The other
/// greetings were written for the player.
pub(crate) fn greeting(scene: &Scene, dice: Dice) -> Option<String> {
    let card = scene.character.card.as_ref()?;
    let conversation = &scene.conversation;
    let to = conversation.others(&scene.character.name);
    let in_group = conversation.kind == ConversationKind::Group || to.len() > 1;
    if !in_group {
        return None;
    }

    let mut macros = scene.character.macros(&to, Some(conversation.id.0), dice);
    macros.at = Some(scene.envelope.time.fixed_offset());
    card.group_greeting(&macros)
}

/// Adds the matching entries of each speaker's lorebook to the plan's prompts.
pub(crate) fn add_lore(plan: &mut Plan) {
    for line in &mut plan.lines {
        if let WordSource::Prompt(prompt) = &mut line.words {
            prompt.add_card();
        }
    }
}
