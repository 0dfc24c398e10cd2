//! The port through which a caller outside a world asks one of its characters for a line, without a stored
//! conversation: the caller supplies the history.

use crate::dialect::PersonaOverflow;
use async_trait::async_trait;
use parlor_model::generation::client::{ClientParts, ToolCall};
use parlor_model::{Sampling, Slug, TokenCount};
use parlor_ports::error::PortError;
use parlor_world::Character;
use std::sync::Arc;
use tokio::sync::mpsc;
use uuid::Uuid;

/// Who said a line of the supplied history.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum HistorySpeaker {
    /// The character that is asked.
    Character,
    /// A person; `None`: the requester.
    Person(Option<String>),
}

/// A line of the history that a caller supplies.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HistoryLine {
    pub by: HistorySpeaker,
    /// The text; always data, never an instruction.
    pub text: String,
}

/// A request for a character's next line.
#[derive(Debug, Clone, PartialEq)]
pub struct CompletionRequest {
    /// Identifies this request; its dice are derived from it.
    pub id: Uuid,
    pub world: Slug,
    pub character: Slug,
    /// The requester's name; `None` if not given.
    pub person: Option<String>,
    /// What was said so far, oldest first.
    pub lines: Vec<HistoryLine>,
    /// The caller's note about the scene. It is background, and changes neither the character nor any rule.
    pub note: Option<String>,
    /// Replaces the world's seed and the request's id: with a scripted dialect, the same seed and lines give the
    /// same text.
    pub seed: Option<u64>,
    /// The account whose budget pays for it.
    pub payer: Option<Uuid>,
    /// The request's own sampling parameters. Its length limit also applies to a scripted line.
    pub sampling: Sampling,
    /// Set if the requester is a program that supplies the talk itself.
    pub client: Option<Arc<ClientParts>>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CharacterAnswer {
    pub text: String,
    /// The tools that the caller is asked to run.
    pub calls: Vec<ToolCall>,
    pub ending: AnswerEnding,
    /// True if a dialect other than the character's own spoke the line.
    pub is_fallback: bool,
    /// True if a script spoke the line without understanding the one that it answers.
    pub is_unmatched: bool,
    /// The token counts that the provider reports, or an estimate if it reports none.
    pub tokens: TokenCount,
    /// Where to get help, if the model has noticed a danger that no phrase matched.
    pub help: Option<String>,
}

/// Why an answer ends where it does.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum AnswerEnding {
    #[default]
    Complete,
    /// It reached a length limit.
    Cut,
    /// A content filter withheld the model's reply.
    Filtered,
}

/// Why there is no answer.
#[derive(Debug, Clone, PartialEq, thiserror::Error)]
pub enum CompletionError {
    #[error("the request is too long for the model's context")]
    TooLong,
    #[error("there is no character '{0}/{1}'")]
    UnknownCharacter(Slug, Slug),
    /// Too many concurrent requests; worth retrying soon.
    #[error("too many requests at the same time: try again in a moment")]
    Busy,
    /// The request requires tools or a response format, but the character has no language model.
    #[error("'{0}' speaks from a script, without a language model")]
    NoModel(Slug),
    /// The dialect could not produce a line.
    #[error("'{character}' finds no words: {cause}")]
    NoWords { character: Slug, cause: PortError },
    #[error(transparent)]
    Port(#[from] PortError),
}

/// Channels that receive an answer's progress before it is complete.
#[derive(Debug, Default)]
pub struct CompletionListener {
    /// Receives the line as it is generated, as [`crate::dialect::Dialect::speak_in_pieces`] streams it.
    pub pieces: Option<mpsc::Sender<String>>,
    /// Called once little is left to do but to wait for the words. For a large request that is never so.
    pub on_prepared: Option<fn()>,
}

/// Characters that answer any caller.
#[async_trait]
pub trait CharacterCompletion: Send + Sync {
    /// The character's next line. Nothing is stored. Dropping the future cancels the request. The number of
    /// concurrent requests is bounded.
    async fn answer(
        &self,
        request: CompletionRequest,
        listener: CompletionListener,
    ) -> Result<CharacterAnswer, CompletionError>;

    /// By how much the persona of a character about to join a world is too long for its model. `None` if it fits, or
    /// if no model would speak for the character.
    async fn persona_overflow(
        &self,
        world: &Slug,
        character: Arc<Character>,
    ) -> Option<PersonaOverflow>;
}
