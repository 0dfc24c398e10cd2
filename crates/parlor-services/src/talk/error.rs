//! Why a request about a talk is refused. Each message names its remedy.

use parlor_model::talks::persona::PERSONAS_MAX;
use parlor_model::talks::plot::{BrokenBound, FACT_CHARS_MAX, FACTS_MAX, ValueMap};
use parlor_model::talks::talk_options::InvalidTalkOption;
use parlor_model::{ConversationId, MessageId, Slug};
use parlor_ports::error::PortError;
use parlor_ports::playthroughs::{PlaythroughRefusal, SAVE_DATA_BYTES_MAX, SAVE_NAME_CHARS_MAX};
use parlor_world::plot::AccusationRefusal;
use std::time::Duration;

const HOW_TO_OPEN: &str =
    "its operator can open it on the page, or name it or its file when starting the server";

pub type TalkResult<T> = Result<T, TalkError>;

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum TalkError {
    #[error("there is no world '{name}' on this server; it has: {running}")]
    UnknownWorld { name: String, running: String },
    /// A request names a world that exists, but is not open.
    #[error("the world '{name}' is closed: {HOW_TO_OPEN}. This server has: {running}")]
    WorldNotOpen { name: Slug, running: String },
    /// The talk has to wait until its world is open again.
    #[error(
        "the world '{world}' is closed, so this talk can be read but not continued: {HOW_TO_OPEN}"
    )]
    TalkInClosedWorld { world: Slug, is_room: bool },
    /// There is no such chat or room, or the person has no part in it.
    #[error("you have no chat or room {0}")]
    UnknownTalk(ConversationId),
    #[error("no world with rooms has a place '{0}'")]
    UnknownPlace(String),
    #[error(transparent)]
    Accusation(#[from] AccusationRefusal),
    /// Only administrators may see the places of this world.
    #[error("only administrators may see all of the world '{0}'")]
    AdminsOnly(Slug),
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
    /// A change of a line would make or undo a change of values that breaks a bound.
    #[error(
        "this line stays as it is, because {0}: take back the lines that depend on it first, or load a save"
    )]
    OutOfBounds(BrokenBound),
    #[error(
        "this answer stays as it is, because it has changed a value and the story has gone on since: load a save to go \
         back, or make the change as an operator or with a token that has \"may_edit\""
    )]
    ValuesSettled,
    /// The sentence says which value a game can't set, and why.
    #[error("{0}")]
    InvalidValue(String),
    /// The player has these values, and not those that the game expected.
    #[error(
        "the player's values are not those in 'expected', so nothing was set: try again from 'values'"
    )]
    UnexpectedValues(ValueMap),

    #[error("this role serves no chats: ask a gateway")]
    NoChatsHere,
    #[error("this role serves no rooms: ask a gateway")]
    NoRoomsHere,

    /// There is no such room, or they have no seat in it.
    #[error("you have no seat in such a room: ask its owner for an invitation")]
    UnknownRoom,
    /// The invitation code is not valid, or not for them.
    #[error("this invitation is not valid any more: ask the room's owner for a new one")]
    UnknownInvitation,
    /// The text does not identify one member of the room.
    #[error("'{0}' does not identify one member of this room: name them by their seat")]
    UnknownMember(String),
    /// The text fits several members, who are listed with their seats.
    #[error("'{text}' fits {members}: name the one you mean by their seat")]
    AmbiguousMember { text: String, members: String },
    #[error("the world '{0}' has no rooms: its file can allow them with [mechanics.rooms]")]
    NoRooms(Slug),
    #[error("only the room's owner may do that")]
    NotOwner,
    #[error(
        "you may change only your own lines, and a character's if it answered you or you own the room"
    )]
    NotTheirLine,
    /// No seat is free; the sentence says why.
    #[error("{0}")]
    RoomFull(String),
    #[error("you have a seat in {rooms_max} rooms: leave or delete one")]
    TooManyRooms { rooms_max: usize },

    #[error("there is no character '{0}' here to talk with")]
    UnknownCharacter(String),
    /// Each of them exists, but no world has them all.
    #[error(
        "'{0}' can't sit at this table: a world's characters sit with each other, and only in a world for chats also with your own"
    )]
    CharacterElsewhere(String),
    /// Their character is gone, or no longer available to them.
    #[error("the character is gone: you can read this chat, but not continue it")]
    CharacterLeft,
    #[error("you have no session {0} with this character")]
    UnknownSession(ConversationId),
    /// The session has no such line, or not any more.
    #[error("this session has no line {0}")]
    UnknownLine(MessageId),
    /// The command is not possible for this line; the sentence says why.
    #[error("{0}")]
    Impossible(&'static str),
    /// An empty line asks a character to continue, but the session has no lines yet.
    #[error(
        "'content' must not be blank while there is no line to go on from: say something first"
    )]
    NothingSaid,

    /// Their account was deleted; a token may outlive it by some minutes.
    #[error("your account is gone")]
    NoAccount,
    #[error("guests have only a few lines: make an account to go on, and this talk comes along")]
    GuestLinesSpent,
    #[error("this is not for guests: make an account, and your talks come along")]
    AccountRequired,
    #[error(
        "in this world, players can only talk and read: the game's backend can do this with a token that it requests \
         from POST /api/tokens with \"may_edit\": true"
    )]
    PlayersOnlyPlay,
    #[error(
        "in this world, each player plays alone: to let people invite each other, remove players_only_play from its file"
    )]
    NoSecondPlayer,
    /// Nothing more can be stored.
    #[error(transparent)]
    StorageFull(#[from] StorageShortage),
    /// A line was refused that speaks of a danger. The message begins with where to get help, so that every client shows
    /// it.
    #[error("{help}\n\n{refusal}")]
    WithHelp { help: String, refusal: Box<Self> },
    /// A concurrency limit was reached; the sentence says which.
    #[error("{0}")]
    Full(&'static str),
    /// The rate limit was reached, so no more lines are accepted for a while.
    #[error("too many messages: try again in {} s", .0.as_secs().max(1))]
    TooFast(Duration),
    #[error(transparent)]
    Port(#[from] PortError),
}

/// Why a person can store nothing more.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum StorageShortage {
    #[error(
        "your account has no room for this, because it can store {} MiB: delete talks, saves or characters, or ask whoever runs the server for more",
        .quota_bytes >> 20
    )]
    Account { quota_bytes: u64 },
    #[error(
        "a guest has no room for this: sign up, which keeps your talks, or delete talks or saves"
    )]
    Guest,
    #[error(
        "the server's disk is nearly full, so it has no room for this: ask whoever runs it to free some space"
    )]
    Disk,
}

impl TalkError {
    /// Adds the help that a refused line calls for, if any. A line that met an outage is sent again instead.
    #[must_use]
    pub fn with_help(self, help: Option<String>) -> Self {
        match help {
            Some(help) if !matches!(self, Self::Port(_)) => Self::WithHelp {
                help,
                refusal: Box::new(self),
            },
            _ => self,
        }
    }
}

impl From<BrokenBound> for TalkError {
    fn from(broken: BrokenBound) -> Self {
        Self::OutOfBounds(broken)
    }
}
