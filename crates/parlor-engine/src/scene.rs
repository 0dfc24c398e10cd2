//! What a step knows.

use crate::mood::{bond, mood};
use crate::quarrels::SceneQuarrels;
use crate::treatment::Treatment;
use parlor_model::{Conversation, ConversationKind, Dice, Envelope, Message, Name};
use parlor_world::{Character, Prompt, PromptLine, Purpose, Recollection, World};
use std::sync::Arc;
use std::time::Duration;

/// What the store knows and the step needs, seen by one character.
#[derive(Debug, Clone)]
pub struct Scene {
    pub envelope: Arc<Envelope>,
    /// The character that received the event.
    pub character: Arc<Character>,
    pub conversation: Arc<Conversation>,
    /// The message that the event is about, as stored; `None` for an opening, or when the store has
    /// no such message.
    pub heard: Option<Arc<Message>>,
    /// What `character` remembers of the conversation, oldest first, up to and including `heard`.
    pub memory: Vec<Arc<Message>>,
    /// Older lines that `character` knows and that are relevant to what is being said, best first.
    pub recalled: Vec<Message>,
    /// Empty in a world without `[mechanics.grudges]`.
    pub quarrels: SceneQuarrels,
    /// Those with whom `character` is already talking elsewhere (display names). It may be left empty unless the plan
    /// has a [confidant](crate::Plan::confidant).
    pub partners: Vec<Name>,
    /// An override for the pause between lines. `None` uses the engine's.
    pub pace: Option<Duration>,
    /// True if an external program speaks for `character`. It decides for itself when it has had enough.
    pub speaks_itself: bool,
    /// False if the dialect of `character` does not use its mood, its bonds, or how lines treat it. Prompts then leave
    /// these out, which saves analyzing the lines.
    pub shows_feelings: bool,
}

impl Scene {
    /// The part of the scene that a dialect may see. The addressees are left empty.
    pub fn prompt(&self, world: &World, purpose: Purpose, dice: Dice) -> Prompt {
        Prompt {
            setting: world.setting(),
            conversation: Some(self.conversation.id),
            present: self.conversation.participants.clone(),
            topic: self.conversation.topic.clone(),
            mood: self.mood(),
            memory: self
                .memory
                .iter()
                .map(|message| self.to_prompt_line(message))
                .collect(),
            recalled: self
                .recalled
                .iter()
                .map(|message| Recollection {
                    line: self.to_prompt_line(message),
                    at: message.created_at,
                })
                .collect(),
            at: Some(self.envelope.time),
            ..Prompt::new(self.character.clone(), purpose, dice)
        }
    }

    /// The mood of `character`. In a session with people, the caller supplies it instead.
    fn mood(&self) -> Option<f64> {
        if !self.shows_feelings || self.conversation.kind == ConversationKind::Session {
            return None;
        }
        mood(
            &self.character.name,
            self.memory.iter().map(|message| &**message),
        )
    }

    /// The bond of `character` with any of `others` (display names), based on the remembered and recalled lines.
    pub fn bond_with(&self, others: &[Name]) -> Option<f64> {
        if !self.shows_feelings {
            return None;
        }
        let remembered = self.memory.iter().map(|message| &**message);
        bond(
            &self.character.name,
            others,
            remembered.chain(&self.recalled),
        )
    }

    fn to_prompt_line(&self, message: &Message) -> PromptLine {
        if self.shows_feelings {
            prompt_line(message)
        } else {
            line_with_sentiment(message, message.sentiment)
        }
    }
}

/// A prompt line whose sentiment is how it treats its addressee. Session lines already store that.
pub fn prompt_line(message: &Message) -> PromptLine {
    if message.conversation_kind == ConversationKind::Session {
        return line_with_sentiment(message, message.sentiment);
    }
    let treatment = Treatment::of_line(message);
    line_with_sentiment(message, treatment.map_or(0.0, Treatment::sentiment))
}

fn line_with_sentiment(message: &Message, sentiment: f64) -> PromptLine {
    PromptLine {
        from: message.from.clone(),
        text: message.text.clone(),
        kind: message.kind,
        sentiment,
    }
}
