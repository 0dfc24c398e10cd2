//! What a person does in a talk besides saying a line.

use parlor_model::talks::branch::EditScope;
use parlor_model::talks::talk::{NamedTalkLine, TalkLine};
use parlor_model::{ConversationId, LineEdit, MessageId};

/// A person may change their own lines, and a character's that was said because of them or in a talk that they own.
/// Anybody may branch off at a line that they heard. Somebody who has lost their seat may still delete what they said
/// or caused.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TalkCommand {
    /// Write another version of this character's line, or of the answer to this person's line; a first answer if it
    /// has none.
    Regenerate(MessageId),
    /// Like `Regenerate`, with an instruction for that one version. There must be an answer already.
    RegenerateWith(MessageId, String),
    /// Continue this line of a character's.
    Continue(MessageId),
    Edit(MessageId, LineEdit),
    /// Like `Edit`, but in a story that one person plays alone, branches serve as saves and keep the line as it was.
    EditKeepingBranches(MessageId, LineEdit),
    /// An empty line: a character says a further line, or answers the person's last if that has no answer.
    GoOn {
        /// Repeating an id refers to the same line.
        id: Option<MessageId>,
        /// The character that should continue: a name, slug or seat.
        to: Option<String>,
    },
    /// The characters say no more until somebody speaks.
    Stop,
    /// The latest alarm about the person was false, or help has come. Their stretch of care ends, and the talk goes on as usual.
    FalseAlarm,
    /// Creates a new talk for the person, with the lines that they heard up to this one. If this line is theirs, it is
    /// answered in the new talk.
    Branch(MessageId),
}

impl TalkCommand {
    pub fn edit(line: MessageId, edit: LineEdit, scope: EditScope) -> Self {
        match scope {
            EditScope::WithBranches => Self::Edit(line, edit),
            EditScope::ThisTalk => Self::EditKeepingBranches(line, edit),
        }
    }

    /// False for the commands that a person whose account is full can still give.
    pub fn stores_text(&self) -> bool {
        match self {
            Self::Stop | Self::FalseAlarm => false,
            Self::Edit(_, edit) | Self::EditKeepingBranches(_, edit) => !matches!(
                edit,
                LineEdit::Delete | LineEdit::Choose(_) | LineEdit::Restore | LineEdit::Share
            ),
            _ => true,
        }
    }
}

/// The result of a [`TalkCommand`].
#[derive(Debug, Clone, PartialEq)]
pub enum TalkOutcome {
    /// This line of the person's is being answered.
    Answering(TalkLine),
    /// A character says a further line after this one. If the command was a repetition, it may have been said already.
    GoingOn(TalkLine),
    /// This line of a character's is being regenerated or continued.
    Rewriting(TalkLine),
    /// The line after the change.
    Changed(NamedTalkLine),
    Stopped,
    AlarmDismissed,
    /// The id of the new talk.
    Branched(ConversationId),
}
