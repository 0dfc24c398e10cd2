//! Opening a conversation: who starts it, with whom, and about what.

use crate::engine::Engine;
use chrono::{DateTime, Utc};
use parlor_model::text::printable;
use parlor_model::{
    Conversation, ConversationId, ConversationKind, ConversationStatus, Dice, Effects, Envelope,
    Guard, OutboxRow, Roll,
};
use parlor_world::Character;
use std::sync::Arc;
use uuid::Uuid;

/// Longest topic, in characters.
pub const TOPIC_CHARS_MAX: usize = 500;

/// A request for a conversation. The dice choose whatever is left out.
#[derive(Debug, Clone, Default)]
pub struct OpeningRequest {
    /// The first speaker.
    pub from: Option<Arc<Character>>,
    pub to: Option<Arc<Character>>,
    pub topic: Option<String>,
    /// The first line.
    pub message: Option<String>,
    /// Use no language model for this conversation, or for the gossip that follows from it.
    pub is_scripted: bool,
    /// A visitor has written the topic or the first line.
    pub is_of_visitor: bool,
}

#[derive(Debug, Clone)]
pub struct OpenedConversation {
    pub conversation: Conversation,
    pub effects: Effects,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum OpeningError {
    /// Nobody talks to themselves.
    #[error(
        "'{0}' can't start a conversation with themselves: name somebody else, or leave 'to' out"
    )]
    Alone(String),
    #[error("a conversation needs two characters, and the cast has fewer")]
    CastTooSmall,
    #[error("the topic has {0} characters, at most {TOPIC_CHARS_MAX} are allowed")]
    TopicTooLong(usize),
    #[error("the message is empty: say something, or leave 'message' out")]
    EmptyMessage,
}

impl Engine {
    /// Opens a conversation. All ids are derived from `key`, so the same key opens the same conversation.
    pub fn open(
        &self,
        request: OpeningRequest,
        key: Uuid,
        now: DateTime<Utc>,
    ) -> Result<OpenedConversation, OpeningError> {
        let dice = Dice::new(self.seed(), key);
        let (from, to) = self.choose_pair(&request, dice)?;
        let topic = self.choose_topic(&request, dice)?;
        if request.message.as_deref().map(str::trim) == Some("") {
            return Err(OpeningError::EmptyMessage);
        }

        let has_outside_bot = from.has_dedicated_inbox() || to.has_dedicated_inbox();
        let conversation = Conversation {
            id: ConversationId::derive(key, self.world().name.as_str())
                .scripted_if(request.is_scripted)
                .of_visitor_if(request.is_of_visitor || has_outside_bot),
            world: self.world().name.clone(),
            kind: ConversationKind::Duet,
            parent_id: None,
            status: ConversationStatus::Active,
            participants: vec![from.name.clone(), to.name.clone()],
            topic,
            exchanges: 0,
            inherited_exchanges: 0,
            created_at: now,
            ended_at: None,
        };
        Ok(OpenedConversation {
            effects: self.opening_effects(conversation.clone(), &from, request.message),
            conversation,
        })
    }

    /// Opens a conversation that was first opened elsewhere, with the same conversation and the same envelope to its
    /// first speaker. `None` if that speaker is not in the cast.
    pub fn reopen(&self, conversation: Conversation, text: Option<String>) -> Option<Effects> {
        let from = self
            .world()
            .character_named(conversation.participants.first()?)?;
        Some(self.opening_effects(conversation, from, text))
    }

    /// Creates the conversation, with the envelope that asks the first speaker to begin.
    fn opening_effects(
        &self,
        conversation: Conversation,
        from: &Character,
        text: Option<String>,
    ) -> Effects {
        let envelope = Envelope::opening(&conversation, &from.slug, text);
        let id = envelope.id;
        let row = OutboxRow {
            inbox: self.world().inbox_in(&conversation, from),
            envelope: Arc::new(envelope),
            due_at: conversation.created_at,
            is_parked: false,
        };
        Effects {
            guard: Guard::Open,
            opened: vec![conversation],
            sends: vec![row],
            ..Effects::none(id)
        }
    }

    /// Returns the first speaker and the addressee. Whichever the request leaves out is drawn from the cast.
    fn choose_pair(
        &self,
        request: &OpeningRequest,
        dice: Dice,
    ) -> Result<(Arc<Character>, Arc<Character>), OpeningError> {
        let mut roll = dice.roll("pair");
        let from = match &request.from {
            Some(from) => from.clone(),
            None => self.draw_character(request.to.as_ref(), &mut roll)?,
        };
        let to = match &request.to {
            Some(to) if to.slug == from.slug => {
                return Err(OpeningError::Alone(from.slug.to_string()));
            }
            Some(to) => to.clone(),
            None => self.draw_character(Some(&from), &mut roll)?,
        };
        Ok((from, to))
    }

    /// Draws a member of the public cast other than `taken`.
    fn draw_character(
        &self,
        taken: Option<&Arc<Character>>,
        roll: &mut Roll,
    ) -> Result<Arc<Character>, OpeningError> {
        let candidates: Vec<_> = self
            .world()
            .public_cast()
            .filter(|character| taken.is_none_or(|taken| taken.slug != character.slug))
            .collect();
        roll.pick(&candidates)
            .map(|character| Arc::clone(character))
            .ok_or(OpeningError::CastTooSmall)
    }

    /// The requested topic, or else one drawn from the world's. If the request gives the first line, no topic is drawn,
    /// because that line says what the conversation is about.
    fn choose_topic(
        &self,
        request: &OpeningRequest,
        dice: Dice,
    ) -> Result<Option<String>, OpeningError> {
        let topic = printable(request.topic.clone().unwrap_or_default())
            .trim()
            .to_owned();
        match topic.chars().count() {
            0 if request.message.is_some() => Ok(None),
            0 => {
                let drawn = dice.roll("topic").pick(&self.world().topics);
                Ok(drawn.map(|topic| topic.text.clone()))
            }
            1..=TOPIC_CHARS_MAX => Ok(Some(topic)),
            chars => Err(OpeningError::TopicTooLong(chars)),
        }
    }
}
