//! What a step is going to do, before it is put into words.

use crate::scene::Scene;
use parlor_model::{Conversation, Dice, Message, MessageKind, Name, OutboxRow};
use parlor_world::{Character, Prompt};
use std::sync::Arc;
use std::time::Duration;
use uuid::Uuid;

/// What an event leads to.
#[derive(Debug)]
pub enum Decision {
    Speak(Plan),
    /// Nothing: it was handled before, or the conversation is over.
    Nothing,
    /// Nothing is said and the conversation ends, because the answer's addressee has left for good.
    Unheard,
    /// The event can never be handled; the reason is for the dead letter.
    Refuse(String),
}

/// The lines that one event leads to.
#[derive(Debug)]
pub struct Plan {
    pub dice: Dice,
    /// The exchange with which a conversation ends, including exchanges carried over. `None` means never.
    pub exchanges_max: Option<u32>,
    /// The lines to say. The first is the answer, and its conversation's exchange count guards them all.
    pub lines: Vec<PlannedLine>,
}

impl Plan {
    /// The character with whom the plan opens a side thread.
    pub fn confidant(&self) -> Option<&Name> {
        self.lines
            .iter()
            .find(|line| line.opens_conversation)?
            .to
            .first()
    }
}

#[derive(Debug)]
pub struct PlannedLine {
    /// The line's label within its event (`reply`, `gossip`), from which ids are derived.
    pub id_label: &'static str,
    /// The conversation, as it stands before the line.
    pub conversation: Arc<Conversation>,
    /// True if this line creates the conversation.
    pub opens_conversation: bool,
    pub from: Arc<Character>,
    /// To whom (display names).
    pub to: Vec<Name>,
    pub kind: MessageKind,
    /// See [`parlor_model::Message::heard_from`].
    pub heard_from: Vec<Name>,
    /// The line may be said after the conversation has ended. Only for asides.
    pub may_follow_end: bool,
    pub words: WordSource,
}

/// Where a line's words come from.
#[derive(Debug)]
pub enum WordSource {
    Given(String),
    /// A dialect generates them from this prompt.
    Prompt(Box<Prompt>),
}

impl PlannedLine {
    /// An ordinary line by the scene's character, in the scene's conversation.
    pub(crate) fn new(scene: &Scene, part: &'static str, to: Vec<Name>, words: WordSource) -> Self {
        Self {
            id_label: part,
            conversation: scene.conversation.clone(),
            opens_conversation: false,
            from: scene.character.clone(),
            to,
            kind: MessageKind::Line,
            heard_from: Vec::new(),
            may_follow_end: false,
            words,
        }
    }

    /// The prompt for its words, unless they are given.
    pub(crate) fn prompt(&self) -> Option<&Prompt> {
        match &self.words {
            WordSource::Given(_) => None,
            WordSource::Prompt(prompt) => Some(prompt),
        }
    }

    /// The count of exchanges once the line is said; an aside doesn't count.
    pub fn exchange(&self) -> u32 {
        let is_exchange = self.kind != MessageKind::Aside;
        self.conversation
            .exchanges
            .saturating_add(is_exchange.into())
    }

    /// True when the line is the last one under this limit.
    pub fn is_last(&self, exchanges_max: Option<u32>) -> bool {
        self.kind != MessageKind::Aside && exchanges_max.is_some_and(|max| self.exchange() >= max)
    }
}

/// A line that has just been put into words, and what a mechanic may add to it.
pub struct SettledLine<'a> {
    pub message: &'a Arc<Message>,
    /// Its conversation, as it stands before the line.
    pub conversation: &'a Conversation,
    /// The line's label within its event.
    pub id_label: &'static str,
    /// True when the line is the last of its conversation.
    pub closes_conversation: bool,
    pub dice: Dice,
    /// Pause between lines.
    pub pace: Duration,
    pub trace_id: Uuid,
    /// The line's audience so far.
    pub audience: &'a mut Vec<Name>,
    /// The envelopes to send because of the line, so far.
    pub sends: &'a mut Vec<OutboxRow>,
}
