//! **Gossip** (`[mechanics.gossip]`): a character who is told something may pass it on. For every message that a
//! character handles, there is a chance that it opens a side thread with a random cast member outside the
//! conversation, with whom it isn't talking already ([`Scene::partners`]). It quotes what was just said and by whom, and the
//! line records where it came from. The others in the first conversation never hear of it.
//!
//! Anger loosens tongues: the chance grows linearly, up to `anger_boost` times at full anger. Anger is measured by how a
//! line treats its addressee ([`crate::treatment`]): an insult, a threat or contempt, most of all when shouted. Sadness
//! does not count as anger.

use super::Mechanic;
use crate::plan::{Plan, PlannedLine, WordSource};
use crate::scene::Scene;
use crate::settings::MechanicSettings;
use crate::treatment;
use parlor_model::{
    Conversation, ConversationId, ConversationKind, ConversationStatus, Dice, EventBody, Message,
    MessageKind, Name,
};
use parlor_world::{Prompt, Purpose, Quote, World};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// Side threads behind somebody's back.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Gossip {
    /// The chance that a character passes on a line that was said to them, from 0 to 1.
    #[serde(default = "default_probability")]
    #[schemars(range(min = 0.0, max = 1.0))]
    pub probability: f64,
    /// The factor by which that chance is multiplied for the angriest lines. With 1, anger makes no difference.
    #[serde(default = "default_boost")]
    #[schemars(range(min = 1.0, max = 100.0))]
    pub anger_boost: f64,
    /// How a message's anger is measured: "aim" (an insult, a threat or contempt for its addressee), or "words"
    /// (how negative its words are, even if the speaker is only sad).
    #[serde(default)]
    pub anger_by: AngerBy,
}

/// How a message's anger is measured.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
pub enum AngerBy {
    /// How it treats its addressee.
    #[default]
    Aim,
    /// The sentiment of its words. Runs that were recorded with this measure are replayed with it.
    Words,
}

fn default_probability() -> f64 {
    0.10
}

fn default_boost() -> f64 {
    1.0
}

impl Gossip {
    /// The chance that a message with this `anger` (0 to 1) is passed on.
    pub fn chance(&self, anger: f64) -> f64 {
        (self.probability * (1.0 + (self.anger_boost - 1.0) * anger)).min(1.0)
    }

    /// How angry a message is. Not computed if it would make no difference.
    fn anger(&self, message: &Message) -> f64 {
        match self.anger_by {
            _ if self.anger_boost <= 1.0 => 0.0,
            AngerBy::Aim => treatment::anger(message),
            AngerBy::Words => (-message.sentiment).clamp(0.0, 1.0),
        }
    }
}

impl MechanicSettings for Gossip {
    const NAME: &'static str = "gossip";
}

impl Mechanic for Gossip {
    fn decide(&self, world: &World, scene: &Scene, plan: &mut Plan) {
        let (EventBody::Said(_), Some(heard)) = (&scene.envelope.body, &scene.heard) else {
            return;
        };
        let mut roll = plan.dice.roll(Self::NAME);
        let rolled = roll.unit();
        // Check the highest possible chance first, so that most lines need no anger score.
        if rolled >= self.chance(1.0) || rolled >= self.chance(self.anger(heard)) {
            return;
        }

        let strangers: Vec<_> = world
            .public_cast()
            .filter(|character| {
                !scene.conversation.has_participant(&character.name)
                    && !scene.partners.contains(&character.name)
            })
            .collect();
        if let Some(confidant) = roll.pick(&strangers) {
            let line = side_thread(world, scene, heard, &confidant.name, plan.dice);
            plan.lines.push(line);
        }
    }
}

/// The line with which the scene's character opens a side thread, to pass `heard` on to `to`.
fn side_thread(world: &World, scene: &Scene, heard: &Message, to: &str, dice: Dice) -> PlannedLine {
    let parent = &scene.conversation;
    let hearer = world.character_named(to);
    let is_outside_bot = hearer.is_some_and(|hearer| hearer.has_dedicated_inbox());
    let conversation = Conversation {
        id: ConversationId::derive(scene.envelope.id.0, "gossip")
            .scripted_if(parent.id.is_scripted())
            .of_visitor_if(parent.id.is_of_visitor() || is_outside_bot),
        world: parent.world.clone(),
        kind: ConversationKind::Side,
        parent_id: Some(parent.id),
        status: ConversationStatus::Active,
        participants: vec![scene.character.name.clone(), to.into()],
        topic: parent.topic.clone(),
        // The count continues from the parent's, so the limit on exchanges also ends gossip about gossip.
        exchanges: parent.exchanges,
        inherited_exchanges: parent.exchanges,
        // This is a placeholder: the time is set when the line is settled.
        created_at: parent.created_at,
        ended_at: None,
    };

    let quote = Quote {
        speaker: heard.from.clone(),
        text: heard.text.clone(),
    };
    let prompt = Prompt {
        conversation: Some(conversation.id),
        to: vec![to.into()],
        bond: scene.bond_with(&[to.into()]),
        present: conversation.participants.clone(),
        ..scene.prompt(world, Purpose::Gossip(quote), dice)
    };

    PlannedLine {
        id_label: "gossip",
        conversation: Arc::new(conversation),
        opens_conversation: true,
        from: scene.character.clone(),
        to: vec![to.into()],
        kind: MessageKind::Line,
        heard_from: provenance(&scene.character.name, heard),
        may_follow_end: false,
        words: WordSource::Prompt(Box::new(prompt)),
    }
}

/// The chain of names from the teller back to the original speaker.
fn provenance(teller: &str, heard: &Message) -> Vec<Name> {
    let mut chain = vec![teller.into()];
    if heard.heard_from.is_empty() {
        chain.push(heard.from.clone());
    } else {
        // `heard` is gossip itself, so its chain already begins with its speaker.
        chain.extend(heard.heard_from.iter().cloned());
    }
    chain
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn anger_raises_the_chance_of_gossip_up_to_at_most_one() {
        let gossip = Gossip {
            probability: 0.10,
            anger_boost: 2.0,
            anger_by: AngerBy::Aim,
        };
        assert!((gossip.chance(0.0) - 0.10).abs() < 1e-9);
        assert!((gossip.chance(0.5) - 0.15).abs() < 1e-9);
        assert!((gossip.chance(1.0) - 0.20).abs() < 1e-9);
        let chatty = Gossip {
            probability: 0.8,
            anger_boost: 5.0,
            ..gossip
        };
        assert!((chatty.chance(1.0) - 1.0).abs() < 1e-9);
    }
}
