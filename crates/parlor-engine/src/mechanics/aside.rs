//! **Aside** (`[mechanics.aside]`): one character comments on what others say. For every line in a conversation that
//! `by` is not part of, there is a chance that `by` overhears it and makes a remark. The remark belongs to the
//! conversation, but nobody answers it and it does not count as an exchange. The last line of a conversation gets no
//! remark, because nothing is said after the stop. Nor does a side thread: it may be behind the back of `by`, and
//! what is said there reaches nobody else.
//!
//! With `all`, the probability and both exceptions are ignored: every line of every conversation gets a remark,
//! including the last one and those in side threads.

use super::Mechanic;
use crate::plan::{Plan, PlannedLine, SettledLine, WordSource};
use crate::scene::Scene;
use crate::settings::MechanicSettings;
use parlor_model::{Conversation, Envelope, EventBody, MessageKind, OutboxRow, Slug};
use parlor_world::{Prompt, Purpose, World};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::sync::Arc;

/// Comments from outside.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct Aside {
    /// Slug of the character who comments.
    pub by: String,
    /// Chance that a line gets a comment, 0 to 1.
    #[serde(default = "default_probability")]
    #[schemars(range(min = 0.0, max = 1.0))]
    pub probability: f64,
    /// Whether the character comments on every line, regardless of `probability`. This includes the last line of a
    /// conversation, and what is said behind somebody's back.
    #[serde(default)]
    pub all: bool,
}

fn default_probability() -> f64 {
    0.25
}

impl MechanicSettings for Aside {
    const NAME: &'static str = "aside";

    fn characters(&self) -> Vec<(&'static str, String)> {
        vec![("by", self.by.clone())]
    }
}

impl Mechanic for Aside {
    fn may_overhear(&self, world: &World, conversation: &Conversation) -> bool {
        let commentator = Slug::new(&self.by).ok().and_then(|by| world.character(&by));
        commentator.is_some_and(|commentator| !conversation.has_participant(&commentator.name))
            && (self.all || conversation.parent_id.is_none())
    }

    /// Rolls whether the commentator overhears `line`. If so, adds them to its audience, and sends them the event that
    /// leads to their remark.
    fn extend_effects(&self, world: &World, line: &mut SettledLine<'_>) {
        let Some(commentator) = Slug::new(&self.by).ok().and_then(|by| world.character(&by)) else {
            return;
        };
        let message = line.message;
        if message.kind != MessageKind::Line || line.conversation.has_participant(&commentator.name)
        {
            return;
        }

        // The exceptions are a conversation's last line, and the lines of a side thread.
        let is_exempt = line.closes_conversation || message.parent_id.is_some();
        let overhears = self.all
            || (!is_exempt
                && line.dice.chance(
                    &format!("{}/{}", Self::NAME, line.id_label),
                    self.probability,
                ));
        if !overhears {
            return;
        }

        line.audience.push(commentator.name.clone());
        let envelope = Envelope::overheard(&world.name, message, &commentator.slug, line.trace_id);
        line.sends.push(OutboxRow {
            inbox: world.inbox_in(line.conversation, commentator),
            envelope: Arc::new(envelope),
            // The remark is due halfway through the pause before the next line.
            due_at: message.created_at + line.pace / 2,
            is_parked: false,
        });
    }

    fn decide(&self, world: &World, scene: &Scene, plan: &mut Plan) {
        let EventBody::Overheard(_) = scene.envelope.body else {
            return;
        };
        let is_over = !scene.conversation.is_active();
        if scene.character.slug.as_str() != self.by || (is_over && !self.all) {
            return;
        }

        let prompt = Prompt {
            // A remark has no number among the conversation's lines.
            order: 0,
            ..scene.prompt(world, Purpose::Aside, plan.dice)
        };
        let to = scene.conversation.participants.clone();
        let mut line = PlannedLine::new(scene, "aside", to, WordSource::Prompt(Box::new(prompt)));
        line.kind = MessageKind::Aside;
        line.may_follow_end = self.all;
        plan.lines.push(line);
    }
}
