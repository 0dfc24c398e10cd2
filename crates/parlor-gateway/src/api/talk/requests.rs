//! The bodies and queries of the shared handlers.

use crate::described::{IntoParams, ToSchema};
use crate::problem::Problem;
use crate::ws::client_frame::checked_content;
use parlor_model::LineEdit;
use parlor_services::rooms::LastLine;
use serde::Deserialize;
use serde_json::Value;
use uuid::Uuid;

/// What somebody says in a room.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"content": "Is the sky clear tonight?"}))]
pub(crate) struct SaidRoomLine {
    /// The words. If they are blank, a character goes on.
    pub(crate) content: String,
    /// An id of your own. A line that is sent again with the same id is stored only once.
    pub(crate) id: Option<Uuid>,
    /// The names of the only actions that the answer may take. Default: all that the character has.
    pub(crate) actions: Option<Vec<String>>,
    /// Who is addressed: a name, slug or seat, or a list of them. Without it, the words decide.
    pub(crate) to: Option<Value>,
    /// Who alone hears it, in the form of `to`; or true for those in `to`.
    pub(crate) whisper: Option<Value>,
    /// True if `content` is an event and not your line. It is added as narration, and a character reacts to it.
    /// Only the room's owner may send one.
    pub(crate) narration: Option<bool>,
    /// True: server-sent events, as with `Accept: text/event-stream`.
    pub(crate) stream: Option<bool>,
}

/// A change to a line: give exactly one of the fields.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"content": "Is the sky clear tomorrow?"}))]
pub(crate) struct LineChange {
    /// The new text.
    content: Option<String>,
    /// The version to choose, counted from 0.
    version: Option<usize>,
    /// True: return a line that is `withheld` to the characters' prompts.
    restore: Option<bool>,
    /// True: let the characters tell the people who missed it of a line that is `withheld` as `private`.
    share: Option<bool>,
}

impl LineChange {
    pub(crate) fn into_edit(self, text_bytes_max: usize) -> Result<LineEdit, Problem> {
        let marks = (self.restore == Some(true), self.share == Some(true));
        match (self.content, self.version, marks) {
            (Some(content), None, (false, false)) => {
                Ok(LineEdit::Replace(checked_content(content, text_bytes_max)?))
            }
            (None, Some(version), (false, false)) => Ok(LineEdit::Choose(version)),
            (None, None, (true, false)) => Ok(LineEdit::Restore),
            (None, None, (false, true)) => Ok(LineEdit::Share),
            _ => Err(Problem::refused(
                "invalid_content",
                "give either 'content' or 'version', or set 'restore' or 'share' to true",
            )),
        }
    }
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct EditQuery {
    /// True: your own branches keep the line as it was. The copies in other people's branches change all the same.
    pub(crate) keep_branches: Option<bool>,
}

/// How to write and deliver the answer.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"stream": false}))]
// Generated clients know it by this name.
#[schema(as = AnswerWish)]
pub(crate) struct AnswerOptions {
    /// True: server-sent events, as with `Accept: text/event-stream`.
    pub(crate) stream: Option<bool>,
    /// True: a route of rooms waits for the answer, as one of chats always does.
    pub(crate) wait: Option<bool>,
    /// Only when regenerating: what the model should do in this one version, such as "shorter".
    #[schema(value_type = Option<String>, max_length = 1000)]
    pub(crate) instruction: Option<serde_json::Value>,
}

/// A character to add to a room.
#[derive(Debug, Clone, Deserialize, ToSchema)]
#[schema(example = json!({"character": "wren-delacroix"}))]
pub(crate) struct RoomNewcomer {
    /// Slug, id or name of a character of the room's world.
    pub(crate) character: String,
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct AfterLine {
    /// Id of the last line that you have: those after it come first. The `Last-Event-ID` header works too.
    pub(crate) after: Option<Uuid>,
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct AfterRoomLine {
    /// Id or order of the last line that you have: those after it come first. The `Last-Event-ID` header works too.
    pub(crate) after: Option<String>,
}

/// Parses `after` as an id or an order. Anything else matches no line of the room.
pub(crate) fn last_line(after: &str) -> LastLine {
    match after.parse() {
        Ok(id) => LastLine::Id(id),
        Err(_) => LastLine::Order(after.parse().unwrap_or(0)),
    }
}
