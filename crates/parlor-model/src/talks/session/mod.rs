//! A person's conversation with a character: the session, and the lines said in it.

mod continuation;
mod line_changes;
mod line_marks;
pub(crate) mod line_plot;

pub use line_changes::{HistoryMark, LineChanges, LineEdit, VERSIONS_MAX};
pub use line_marks::LineMarks;

use crate::conversations::conversation::{ConversationStatus, SpeakerRole};
use crate::id::{ConversationId, MessageId};
use crate::talks::branch::TalkLineage;
use crate::talks::care::LineCare;
pub use crate::talks::talk_options::TITLE_CHARS_MAX;
use crate::talks::talk_options::TalkOptions;
use crate::text::name::Slug;
use chrono::{DateTime, Utc};
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// A person's chat with a character: a conversation of kind [`Session`](crate::ConversationKind::Session), which
/// only that person sees.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Session {
    pub id: ConversationId,
    pub world: Slug,
    pub character: Slug,
    /// The slug by which people found the character when the session began.
    pub address: Slug,
    /// The id of the account that owns it.
    pub owner: Uuid,
    /// The name that the person signs in with.
    pub username: String,
    /// The title shown in lists: the start of its first line, or one that the person chose.
    pub title: Option<String>,
    /// Active while somebody is connected; a closed session can be resumed.
    pub status: ConversationStatus,
    /// Lines said so far: the order of the latest one.
    pub line_count: u32,
    pub created_at: DateTime<Utc>,
    /// When something was last said, or it was opened or closed.
    pub updated_at: DateTime<Utc>,
    /// When it was closed; `None` while it is active.
    pub ended_at: Option<DateTime<Utc>>,
    /// See [`TalkLineage::branched_from`].
    pub branched_from: Vec<ConversationId>,
    pub options: TalkOptions,
}

impl Session {
    /// What the owner is called in it: by their persona's name, or else by `account_name`.
    pub fn person_name<'a>(&'a self, account_name: Option<&'a str>) -> Option<&'a str> {
        self.options
            .persona
            .as_ref()
            .map(|persona| persona.name.as_str())
            .or(account_name)
    }

    pub fn lineage(&self) -> TalkLineage {
        TalkLineage {
            id: self.id,
            created_at: self.created_at,
            branched_from: self.branched_from.clone(),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionLine {
    /// A person's line has an id of its own. The id of a character's line is derived from the line that it answers.
    pub id: MessageId,
    /// 1..n over the lines of the session, without gaps.
    pub order: u32,
    pub role: SpeakerRole,
    pub text: String,
    /// True if a dialect other than the character's own spoke the line.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub fallback: bool,
    pub at: DateTime<Utc>,
    #[serde(default, skip_serializing_if = "LineChanges::is_empty")]
    pub changes: LineChanges,
    /// Set on the lines of a painful stretch. It is removed only if the person says that it was a false alarm.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub care: Option<LineCare>,
}

/// The id of a character, for programs that identify characters by UUID. A character added to a chat world gets a
/// fresh UUID as its slug. For all others the id is derived from the world's name and the slug, so it is stable
/// while those are.
pub fn character_id(world: &Slug, character: &Slug) -> Uuid {
    if let Ok(id) = Uuid::try_parse(character.as_str())
        && Slug::from(id) == *character
    {
        return id;
    }
    let name = format!("/worlds/{world}/characters/{character}");
    Uuid::new_v5(&Uuid::NAMESPACE_URL, name.as_bytes())
}

/// The bus event for one line of a session: a person wrote it, or a character answered.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SessionEvent {
    /// What the character may call the person; empty if they chose no name. Never their sign-in name.
    pub username: String,
    /// The character, by [`character_id`].
    pub character_id: Uuid,
    pub session_id: ConversationId,
    pub content: String,
    pub message_id: MessageId,
    /// The order of the person's line: this one, or the one being answered. On the bus it is an attribute, not part
    /// of the data.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub order: u32,
    /// The task, if it is something other than answering a line that was just said.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub task: Option<AnswerTask>,
    #[serde(flatten)]
    pub marks: LineMarks,
}

/// A task for a character concerning the line of a [`SessionEvent`]. `stops` is how many times the session had been
/// stopped when the task was requested; a further stop cancels this task too.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "kind", rename_all = "snake_case")]
pub enum AnswerTask {
    /// Answer a line of the person's that is still unanswered.
    Retry { stops: u32 },
    /// Write another version of the character's line, unless the line has changed.
    Regenerate {
        /// The revision that the request refers to.
        revision: u32,
        stops: u32,
        /// What the person wants of this version.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        instruction: Option<String>,
    },
    /// Continue the character's line, unless the line has changed.
    Continue {
        /// The revision that the request refers to.
        revision: u32,
        stops: u32,
    },
    /// Say a further line, unless the person has written again. The event's line is an empty one that is not stored.
    GoOn {
        /// The order of the latest line when it was requested.
        after: u32,
        stops: u32,
    },
    /// An unprompted line: the person allows the character to write first.
    CheckIn {
        /// Why, in the person's words.
        reason: String,
    },
    /// The event carries an answer that changes values. If those no longer allow it, this request is sent again.
    Conditional {
        /// The line and the task of the event that asked for the answer.
        line: MessageId,
        task: Option<Box<Self>>,
    },
    /// Write a turn in a room. The event's session is the room, and its line is the one that the turn will become.
    RoomTurn,
    /// The event carries the words of such a turn.
    RoomWords {
        /// Where the room's process waits for them.
        address: ConversationId,
        /// True if no model was asked.
        is_scripted: bool,
        /// What went wrong with the model, if anything.
        trouble: Option<AnswerState>,
        /// The model's verdict on a possible danger in the line that is being answered.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        verdict: Option<crate::talks::care::CareVerdict>,
    },
}

impl AnswerTask {
    /// The revision of the character's line that is regenerated or continued; `None` if a line is added.
    pub fn rewritten_revision(&self) -> Option<u32> {
        match self {
            Self::Regenerate { revision, .. } | Self::Continue { revision, .. } => Some(*revision),
            Self::Retry { .. }
            | Self::GoOn { .. }
            | Self::CheckIn { .. }
            | Self::Conditional { .. }
            | Self::RoomTurn
            | Self::RoomWords { .. } => None,
        }
    }
}

/// The status of an answer that somebody is waiting for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AnswerState {
    Writing,
    /// Nothing has arrived for a while.
    Slow,
    /// The person has stopped it.
    Stopped,
    /// The model broke off in the middle.
    BrokenOff,
    /// The answer has reached its token limit and can be continued.
    CutOff,
    /// The model did not begin within its timeout.
    TooSlow,
    /// The model or its filter refused to answer.
    Refused,
    /// The model can't be reached, or is not accepting requests.
    Unavailable,
    /// A daily budget is spent: the person's, the world's or the server's.
    OutOfBudget,
    /// The provider rejects the key, or there is none.
    BadKey,
    /// The provider has no such model.
    UnknownModel,
    /// The account at the provider has no credit or quota left.
    NoCredit,
    /// A daily quota at the provider is used up, and returns at this time.
    QuotaSpentUntil(DateTime<Utc>),
    /// The provider wants fewer requests.
    RateLimited,
    /// The provider rejects the request itself.
    BadRequest,
    /// The provider's content filter has stopped this answer, and another try may succeed.
    Filtered,
    /// That filter rejects the line that is answered, which is therefore withheld.
    LineFiltered,
    /// That filter rejects the prompt even without people's latest lines.
    PromptFiltered,
    /// The player's values have changed while a new version was written, and no longer allow it.
    OutOfBounds,
    /// It was dropped because the talk has changed or moved on, and not because anybody stopped it.
    Outdated,
}

impl AnswerState {
    /// The state that clients are told. A client may know only these general states, so it gets a more exact one
    /// separately, as the [`Self::cause`].
    #[must_use]
    pub fn general(self) -> Self {
        match self {
            Self::BadKey | Self::UnknownModel | Self::RateLimited | Self::BadRequest => {
                Self::Unavailable
            }
            Self::NoCredit | Self::QuotaSpentUntil(_) => Self::OutOfBudget,
            Self::Outdated => Self::Stopped,
            Self::Filtered | Self::LineFiltered | Self::PromptFiltered | Self::OutOfBounds => {
                Self::Refused
            }
            other => other,
        }
    }

    /// This state, if it is more exact than [`Self::general`].
    pub fn cause(self) -> Option<Self> {
        match self {
            // Clients are told the time in a field of its own.
            Self::QuotaSpentUntil(_) => Some(Self::NoCredit),
            _ => (self != self.general()).then_some(self),
        }
    }

    pub fn quota_returns_at(self) -> Option<DateTime<Utc>> {
        match self {
            Self::QuotaSpentUntil(at) => Some(at),
            _ => None,
        }
    }
}

fn is_zero(order: &u32) -> bool {
    *order == 0
}

/// The title of a session whose first line is `text`: its beginning, cut between words.
pub fn title_of(text: &str) -> String {
    let words = text.split_whitespace();
    let mut title = String::new();
    for word in words {
        // Two characters are reserved, for a space and the ellipsis.
        let chars_left = TITLE_CHARS_MAX.saturating_sub(title.chars().count() + 2);
        if word.chars().count() > chars_left {
            if title.is_empty() {
                title.extend(word.chars().take(chars_left));
            }
            title.push('…');
            return title;
        }
        if !title.is_empty() {
            title.push(' ');
        }
        title.push_str(word);
    }
    title
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_character_id_is_its_slug_or_derived_from_the_names() {
        let world = Slug::new("companions").unwrap();
        let given = Uuid::from_u128(7);
        assert_eq!(character_id(&world, &Slug::from(given)), given);
        // Clients know the character by this id.
        let tony = character_id(&world, &Slug::new("tony-stark").unwrap());
        assert_eq!(tony.to_string(), "8bd3880b-705c-5470-b148-4cc074e04705");
        let digits = Slug::new("00000000000000000000000000000007").unwrap();
        assert_ne!(character_id(&world, &digits), given);
    }

    #[test]
    fn a_title_is_the_beginning_of_a_line_cut_between_words() {
        assert_eq!(
            title_of("  What is\n an arc  reactor? "),
            "What is an arc reactor?"
        );
        let long = title_of(&"armour ".repeat(40));
        assert!(long.ends_with("armour…"), "{long}");
        assert!(long.chars().count() <= TITLE_CHARS_MAX);
        let one_word = title_of(&"é".repeat(500));
        assert!(one_word.chars().count() <= TITLE_CHARS_MAX, "{one_word}");
        assert_eq!(title_of(" \n"), "");
    }
}
