//! Why a request about a talk is refused. Each message names its remedy.

use parlor_model::persona::PERSONAS_MAX;
use parlor_model::plot::{FACT_CHARS_MAX, FACTS_MAX};
use parlor_model::talk_options::InvalidTalkOption;
use parlor_model::{ConversationId, Slug};
use parlor_ports::PortError;
use parlor_ports::chat::ChatError;
use parlor_ports::playthroughs::{PlaythroughRefusal, SAVE_DATA_BYTES_MAX, SAVE_NAME_CHARS_MAX};
use parlor_ports::rooms::RoomError;

pub type TalkResult<T> = Result<T, TalkError>;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TalkError {
    #[error("there is no world '{name}' on this server; it has: {running}")]
    UnknownWorld { name: String, running: String },
    /// There is no such chat or room, or the person has no part in it.
    #[error("you have no chat or room {0}")]
    UnknownTalk(ConversationId),
    #[error("no world with rooms has a place '{0}'")]
    UnknownPlace(String),
    /// Only administrators may see the places of this world.
    #[error("only administrators may see all of the world '{0}'")]
    ClosedWorld(Slug),
    #[error("nobody is there now: join in somewhere else, or make a room with 'characters'")]
    NobodyThere,
    #[error("give exactly one of 'characters' (with at least one), 'conversation' and 'place'")]
    NoCast,
    #[error(
        "this is a group chat, and the world '{world}' lacks some of its characters ({}): import their cards or make characters with these names, and then import the chat again",
        names.join(", ")
    )]
    MissingCharacters { world: Slug, names: Vec<String> },
    #[error(transparent)]
    InvalidOption(#[from] InvalidTalkOption),
    #[error("'content' must not be blank or contain a NUL character")]
    InvalidLine,
    #[error("'content' is longer than {bytes_max} bytes")]
    LineTooLong { bytes_max: usize },

    #[error("you have no such persona: choose one from your list")]
    UnknownPersona,
    #[error("you have {PERSONAS_MAX} personas: delete one")]
    TooManyPersonas,

    #[error("'text' must have 1 to {FACT_CHARS_MAX} characters and no NUL: split a longer one")]
    InvalidFact,
    #[error("the world has {FACTS_MAX} posted facts: withdraw those that no longer matter")]
    TooManyFacts,
    /// The sentence says which name is unknown, and what could have been meant.
    #[error("{0}")]
    UnknownWitness(String),
    /// The sentence says why nobody would witness the fact.
    #[error("{0}")]
    NoWitness(String),
    #[error(
        "there is no such fact: give the 'id' of one in the world file or of one that was posted, or give a 'text'"
    )]
    UnknownFact,
    #[error(
        "the game or the operator has posted this fact: withdraw it with the backend's key, or as an administrator"
    )]
    NotTheirFact,

    #[error(
        "the name of a save must be one line of 1 to {SAVE_NAME_CHARS_MAX} visible characters, without spaces at its ends"
    )]
    InvalidSaveName,
    #[error(
        "'data' is larger than {SAVE_DATA_BYTES_MAX} bytes: keep your game's state yourself, under the name of the save"
    )]
    SaveDataTooLarge,
    #[error(transparent)]
    Playthrough(#[from] PlaythroughRefusal),

    #[error("this role serves no chats: ask a gateway")]
    NoChatsHere,
    #[error("this role serves no rooms: ask a gateway")]
    NoRoomsHere,
    /// An error of the ports that store talks.
    #[error(transparent)]
    Room(#[from] RoomError),
}

impl From<ChatError> for TalkError {
    fn from(error: ChatError) -> Self {
        Self::Room(error.into())
    }
}

impl From<PortError> for TalkError {
    fn from(error: PortError) -> Self {
        Self::Room(error.into())
    }
}

/// The start of a caller's text, short enough to repeat in a message.
pub(crate) fn excerpt(text: &str) -> String {
    text.chars().take(80).collect()
}

pub(crate) fn unknown_character(text: &str) -> TalkError {
    ChatError::UnknownCharacter(excerpt(text)).into()
}
