//! Takes note of prompts while dialects speak.

use super::digest::digest;
use async_trait::async_trait;
use parking_lot::Mutex;
use parlor_model::{MessageId, Name};
use parlor_ports::PortResult;
use parlor_runtime::Dialects;
use parlor_services::dialect::{ChatModel, Dialect, Utterance};
use parlor_world::{Character, Prompt};
use std::collections::HashMap;
use std::sync::Arc;
use tokio::sync::mpsc;

/// Maximum number of lines that have been spoken but not yet recorded.
const NOTES_MAX: usize = 100_000;

/// Details of how a line was generated that the store does not keep.
#[derive(Debug, Clone, PartialEq)]
pub struct Note {
    /// The digest of the prompt.
    pub prompt: String,
    /// See [`Utterance::sentiment`].
    pub meant: Option<f64>,
}

/// Notes, keyed by the resulting message.
#[derive(Debug, Clone, Default)]
pub struct PromptNotes(Arc<Mutex<HashMap<MessageId, Note>>>);

impl PromptNotes {
    /// Wraps the dialects so that their prompts are noted.
    pub fn listen_to(&self, dialects: Dialects) -> Dialects {
        dialects
            .into_iter()
            .map(|(name, dialect)| -> (String, Arc<dyn Dialect>) {
                let notes = self.clone();
                (name, Arc::new(NotingDialect { dialect, notes }))
            })
            .collect()
    }

    /// Removes and returns the note for a message.
    pub fn take(&self, message: MessageId) -> Option<Note> {
        self.0.lock().remove(&message)
    }
}

/// The message that a prompt leads to.
pub(super) fn message_of(prompt: &Prompt) -> MessageId {
    MessageId::derive(prompt.dice.event(), prompt.purpose.id_part())
}

struct NotingDialect {
    dialect: Arc<dyn Dialect>,
    notes: PromptNotes,
}

#[async_trait]
#[warn(clippy::missing_trait_methods)]
impl Dialect for NotingDialect {
    async fn speak(&self, prompt: &Prompt) -> PortResult<Utterance> {
        let said = self.dialect.speak(prompt).await?;
        let mut notes = self.notes.0.lock();
        if notes.len() < NOTES_MAX {
            let note = Note {
                prompt: digest(prompt),
                meant: said.sentiment,
            };
            notes.insert(message_of(prompt), note);
        }
        Ok(said)
    }

    fn is_slow(&self) -> bool {
        self.dialect.is_slow()
    }

    fn keeps_own_life_scripted(&self) -> bool {
        self.dialect.keeps_own_life_scripted()
    }

    fn takes_turn(&self, prompt: &Prompt) -> bool {
        self.dialect.takes_turn(prompt)
    }

    fn looks_back(&self) -> Option<u32> {
        self.dialect.looks_back()
    }

    fn shows_feelings(&self) -> bool {
        self.dialect.shows_feelings()
    }

    fn consoles(&self, prompt: &Prompt) -> bool {
        self.dialect.consoles(prompt)
    }

    fn needs_memories(&self, speaker: &Character, line: &str) -> bool {
        self.dialect.needs_memories(speaker, line)
    }

    fn understands(&self, prompt: &Prompt, person: &Name) -> bool {
        self.dialect.understands(prompt, person)
    }

    fn matches_subject(&self, prompt: &Prompt) -> bool {
        self.dialect.matches_subject(prompt)
    }

    fn topics(&self, prompt: &Prompt) -> Vec<String> {
        self.dialect.topics(prompt)
    }

    fn chat_model(&self, speaker: &Character) -> Option<&dyn ChatModel> {
        self.dialect.chat_model(speaker)
    }

    async fn speak_in_pieces(
        &self,
        prompt: &Prompt,
        pieces: &mpsc::Sender<String>,
    ) -> PortResult<Utterance> {
        self.dialect.speak_in_pieces(prompt, pieces).await
    }
}
