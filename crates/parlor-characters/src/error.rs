//! Why a request about a character is refused.

use crate::importer::CardImportError;
use parlor_cards::CardError;
use parlor_model::Slug;
use parlor_ports::PortError;
use parlor_ports::catalogue::EARLIER_CARDS_MAX;

/// Each message names its remedy.
#[derive(Debug, thiserror::Error)]
pub enum CharacterError {
    #[error(
        "no open world takes people's characters here: the operator can open one on the page, \
         or start the server with 'parlor up companions'"
    )]
    UnknownWorld,
    #[error("there is no character '{0}'")]
    UnknownCharacter(Slug),
    #[error(
        "the character has no such earlier version: only the latest {EARLIER_CARDS_MAX} are kept, and fewer when room is short"
    )]
    UnknownVersion,
    #[error("there is no picture of '{0}'")]
    NoPicture(Slug),
    #[error("this character has no lorebook")]
    NoLorebook,

    /// A file is not a usable card.
    #[error(transparent)]
    InvalidCard(CardError),
    /// An edit would not give a usable card.
    #[error("{0}")]
    InvalidEdit(String),
    #[error("the picture {0}")]
    InvalidPicture(String),
    #[error("'{field}' is too long")]
    TooLong { field: &'static str },
    #[error(
        "the character has about {tokens} tokens, and the model here has room for {tokens_max} beside a talk: \
         shorten their description, or ask whoever runs this server for a larger context size (llm_context_tokens_max)"
    )]
    ExceedsContext { tokens: usize, tokens_max: usize },

    #[error(
        "the character has been saved elsewhere since you opened it: read it again, and repeat your changes"
    )]
    ChangedMeanwhile,
    #[error(
        "somebody in this world has this name: keep the character private or unlisted, or choose another name"
    )]
    NameTaken,
    #[error(
        "the character belongs to the world, not to a person: remove it, or import its card again as unlisted"
    )]
    Ownerless,
    #[error("the card can't be stored, because {0}")]
    TooLarge(String),
    /// A quota has been reached.
    #[error("{0}")]
    Full(String),
    #[error("its owner has no account")]
    NoAccount,

    /// Concurrent changes have defeated every attempt.
    #[error("{0}")]
    Busy(String),
    /// A stored card can't be read or written.
    #[error("the character's card is damaged")]
    Damaged,
    #[error(transparent)]
    Port(#[from] PortError),
}

impl From<CardImportError> for CharacterError {
    fn from(error: CardImportError) -> Self {
        match error {
            CardImportError::TooLarge(why) => Self::TooLarge(why),
            CardImportError::Full(why) => Self::Full(why),
            CardImportError::NoAccount => Self::NoAccount,
            CardImportError::Busy => Self::Busy(error.to_string()),
            CardImportError::Store(error) => Self::Port(error),
            CardImportError::NameTaken { .. }
            | CardImportError::SlugTaken(_)
            | CardImportError::Objection(_)
            | CardImportError::NotTheirs(_) => Self::NameTaken,
        }
    }
}
