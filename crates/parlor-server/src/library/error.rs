//! The library's errors.

use parlor_accounts::AccountError;
use parlor_characters::CharacterError;
use parlor_ports::PortError;
use parlor_services::talk::error::TalkError;
use parlor_world::plot::AccusationRefusal;
use std::time::Duration;

/// Why a call has failed. Match on the variant; the text is for people, names the remedy, and may change.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum ParlorError {
    #[error("{0}")]
    UnknownWorld(String),
    /// There is no such character, or the person may not talk with them.
    #[error("{0}")]
    UnknownCharacter(String),
    /// There is no such talk, or the person has no seat in it.
    #[error("{0}")]
    UnknownTalk(String),
    #[error("{0}")]
    UnknownLine(String),
    /// A name fits no member of the room, or several.
    #[error("{0}")]
    UnknownMember(String),
    #[error("{0}")]
    UnknownInvitation(String),
    /// The person may not do this, for example because they don't own the room.
    #[error("{0}")]
    NotAllowed(String),
    /// An argument is wrong, or the call makes no sense for this talk or line.
    #[error("{0}")]
    Invalid(String),
    /// A limit on seats, rooms, subscriptions, facts or characters has been reached.
    #[error("{0}")]
    LimitReached(String),
    /// The person has said more than the setting `limits.lines_per_minute` allows.
    #[error("too many lines: try again in {} s", .retry_after.as_secs().max(1))]
    TooFast { retry_after: Duration },
    /// The store or the bus is unavailable. The call may have taken effect.
    #[error("{0}")]
    Unavailable(String),
    /// The character's dialect or model has failed. A line that you said is stored: regenerate it to try again.
    #[error("the character found no words: the log says why")]
    NoAnswer,
    /// The talk was deleted, or a chat became a room, before the answer came. A line that you said is stored, so don't
    /// say it again.
    #[error("the talk was deleted or became a room before the answer came: read its lines")]
    Interrupted,
    #[error("this Parlor has stopped: start another one")]
    Stopped,
    /// Any other failure, which repeating the call won't fix.
    #[error("{0}")]
    Failed(String),
}

/// These conversions are functions, so that the types of Parlor's other crates stay out of the public API.
impl ParlorError {
    #[expect(clippy::needless_pass_by_value, reason = "it is passed to `map_err`")]
    pub(super) fn from_account_error(error: AccountError) -> Self {
        match error {
            AccountError::Port(_) | AccountError::Unavailable(_) | AccountError::Internal => {
                Self::Unavailable(error.to_string())
            }
            _ => Self::Invalid(error.to_string()),
        }
    }

    pub(super) fn from_character_error(error: CharacterError) -> Self {
        let text = error.to_string();
        match error {
            CharacterError::UnknownWorld => Self::UnknownWorld(
                "people can't make characters there: name a running world that has chats, such as 'companions'".to_owned(),
            ),
            CharacterError::Full(_) => Self::LimitReached(text),
            CharacterError::NoAccount => Self::NotAllowed(text),
            CharacterError::Busy(_) => Self::Unavailable(text),
            CharacterError::Damaged => Self::Failed(text),
            CharacterError::Port(error) => Self::from_talk_error(error),
            _ => Self::Invalid(text),
        }
    }

    /// Sorts an error of the talk service into the library's few kinds. Most keep their message.
    pub(super) fn from_talk_error(error: impl Into<TalkError>) -> Self {
        let error = error.into();
        Self::of_kind(error.to_string(), error)
    }

    fn of_kind(text: String, error: TalkError) -> Self {
        match error {
            TalkError::WithHelp { refusal, .. } => Self::of_kind(text, *refusal),
            TalkError::UnknownWorld { .. }
            | TalkError::WorldNotOpen { .. }
            | TalkError::TalkInClosedWorld { .. } => Self::UnknownWorld(text),
            TalkError::UnknownTalk(_) => Self::UnknownTalk(text),
            TalkError::AdminsOnly(_) | TalkError::NotTheirFact => Self::NotAllowed(text),
            TalkError::TooManyFacts | TalkError::TooManyPersonas | TalkError::Playthrough(_) => {
                Self::LimitReached(text)
            }
            TalkError::NoCast => Self::Invalid("name at least one character".to_owned()),
            TalkError::InvalidLine => {
                Self::Invalid("a line must not be blank or contain a NUL character".to_owned())
            }
            TalkError::LineTooLong { .. } => {
                Self::Invalid(format!("{text}: shorten it, or raise limits.message_bytes"))
            }
            TalkError::Accusation(AccusationRefusal::NoSuspect) => Self::UnknownCharacter(text),
            TalkError::Accusation(_)
            | TalkError::UnknownPlace(_)
            | TalkError::NobodyThere
            | TalkError::MissingCharacters { .. }
            | TalkError::InvalidOption(_)
            | TalkError::UnknownPersona
            | TalkError::InvalidFact
            | TalkError::UnknownFact
            | TalkError::InvalidSaveName
            | TalkError::SaveDataTooLarge
            | TalkError::OutOfBounds(_)
            | TalkError::ValuesSettled
            | TalkError::InvalidValue(_)
            | TalkError::UnexpectedValues(_)
            | TalkError::UnknownWitness(_)
            | TalkError::NoWitness(_) => Self::Invalid(text),
            TalkError::NoChatsHere | TalkError::NoRoomsHere => Self::Failed(text),

            TalkError::UnknownRoom => Self::UnknownTalk(text),
            TalkError::UnknownInvitation => Self::UnknownInvitation(text),
            TalkError::UnknownMember(_) | TalkError::AmbiguousMember { .. } => {
                Self::UnknownMember(text)
            }
            TalkError::NoRooms(_) => Self::Invalid(text),
            TalkError::NotOwner | TalkError::NotTheirLine => Self::NotAllowed(text),
            TalkError::RoomFull(_) | TalkError::TooManyRooms { .. } => Self::LimitReached(text),

            TalkError::UnknownCharacter(_)
            | TalkError::CharacterElsewhere(_)
            | TalkError::CharacterLeft => Self::UnknownCharacter(text),
            TalkError::UnknownSession(_) => Self::UnknownTalk(text),
            TalkError::UnknownLine(_) => Self::UnknownLine(text),
            TalkError::Impossible(_) | TalkError::NothingSaid => Self::Invalid(text),
            TalkError::NoAccount
            | TalkError::GuestLinesSpent
            | TalkError::AccountRequired
            | TalkError::NoSecondPlayer
            | TalkError::PlayersOnlyPlay => Self::NotAllowed(text),
            TalkError::Full(_) | TalkError::StorageFull(_) => Self::LimitReached(text),
            TalkError::TooFast(retry_after) => Self::TooFast { retry_after },
            TalkError::Port(error) if PortError::is_retryable(&error) => Self::Unavailable(text),
            TalkError::Port(_) => Self::Failed(text),
        }
    }
}
