//! The OpenAPI operations under `/me/sessions` that a room has too. The functions here only carry the documentation:
//! `routes.rs` mounts the handlers of `talk/handlers.rs` in their place.

use super::notebook::EntryList;
use crate::api::talk::answer::AnsweredLine;
use crate::api::talk::download::ChatExportQuery;
use crate::api::talk::lines::LinesQuery;
use crate::api::talk::options::TalkChangeRequest;
use crate::api::talk::prompt::{PromptShape, SummaryCorrection};
use crate::api::talk::requests::{AfterLine, AnswerOptions, EditQuery, LineChange, RoomNewcomer};
use crate::api::talk::session_shapes::SessionShape;
use crate::api::talk::shapes::RoomShape;
use crate::described::ToSchema;
use crate::openapi::errors::{IdErrors, SessionErrors};
use crate::ws::line::{LineList, LineShape};
use parlor_macros::operation;
use uuid::Uuid;

/// What somebody says.
#[derive(ToSchema)]
#[expect(
    dead_code,
    reason = "it documents the fields of `SaidRoomLine` that a chat reads"
)]
#[schema(example = json!({"content": "Is the sky clear tonight?"}))]
pub(crate) struct SaidLine {
    /// The words. If they are blank, the character goes on.
    content: String,
    /// An id of your own. A line that is sent again with the same id is stored only once.
    id: Option<Uuid>,
    /// The names of the only actions that the answer may take. Default: all that the character has.
    actions: Option<Vec<String>>,
    /// True if `content` is an event and not your line. It is added as narration, and the character reacts to it.
    narration: Option<bool>,
    /// True: server-sent events, as with `Accept: text/event-stream`.
    stream: Option<bool>,
}

/// What was said in a talk of yours
#[operation(get, path = "/me/sessions/{id}/messages", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), LinesQuery),
    responses(
        (status = 200, body = LineList),
        (status = 404, description = "`unknown_session`"),
        IdErrors,
    ))]
pub(crate) async fn session_messages() {}

/// Rename a talk of yours, or change its greeting, its note or your persona
#[operation(patch, path = "/me/sessions/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session.")),
    request_body(content = TalkChangeRequest),
    responses(
        (status = 200, body = SessionShape),
        (status = 404, description = "`unknown_session`, `unknown_persona`"),
        (status = 422, description = "`invalid_title`, `invalid_greeting`, `invalid_note`, `invalid_date`"),
        IdErrors,
    ))]
pub(crate) async fn rename_session() {}

/// Delete a talk of yours, with everything said in it
#[operation(delete, path = "/me/sessions/{id}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session.")),
    responses(
        (status = 204, description = "It is deleted, and its connections are closed."),
        (status = 404, description = "`unknown_session`"),
        IdErrors,
    ))]
pub(crate) async fn delete_session() {}

/// Say a line, and get the answer
///
/// Waits 25 seconds for the answer; after a 202 send the line again with its `id` to keep waiting. With server-sent
/// events, each event's data is a frame of the WebSocket, and the stream ends with the answer.
#[operation(post, path = "/me/sessions/{id}/messages", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session.")),
    request_body(content = SaidLine),
    responses(
        (status = 200, content((AnsweredLine = "application/json"), (String = "text/event-stream")),
            description = "The answer is there, or none will come."),
        (status = 202, body = AnsweredLine, description = "The answer is still being written."),
        (status = 403, description = "`guest_lines_spent`"),
        (status = 404, description = "`unknown_character`"),
        (status = 422, description = "`invalid_content`, `too_long`, `impossible`"),
        (status = 429, description = "`too_fast`, `full`"),
        IdErrors, SessionErrors,
    ))]
pub(crate) async fn say() {}

/// Stop the answer that is being written
///
/// What was shown of it stays as the character's line.
#[operation(post, path = "/me/sessions/{id}/stop", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session.")),
    responses((status = 204, description = "It is being stopped, if there is one."), IdErrors, SessionErrors))]
pub(crate) async fn stop_answer() {}

/// Say that an alarm was false
///
/// The help under your latest alarming lines is withdrawn, and the characters answer as usual again, here and in your
/// other talks. The lines come again as `changed`. A later line can raise a new alarm.
#[operation(post, path = "/me/sessions/{id}/false-alarm", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session.")),
    responses(
        (status = 204, description = "The alarm is dismissed, if there was one."),
        (status = 429, description = "`too_fast`"),
        IdErrors, SessionErrors,
    ))]
pub(crate) async fn dismiss_session_alarm() {}

/// What happens in a talk of yours, live
///
/// Server-sent events; the data of each is a frame of the WebSocket.
#[operation(get, path = "/me/sessions/{id}/events", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), AfterLine),
    responses(
        (status = 200, body = String, content_type = "text/event-stream", description = "The stream."),
        (status = 404, description = "`unknown_character`"),
        (status = 429, description = "`full`"),
        IdErrors, SessionErrors,
    ))]
pub(crate) async fn session_events() {}

/// Edit a line, or choose one of its versions
#[operation(patch, path = "/me/sessions/{id}/messages/{line}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), ("line" = Uuid, Path, description = "Id of the line."),
        EditQuery),
    request_body(content = LineChange),
    responses(
        (status = 200, body = LineShape),
        (status = 404, description = "`unknown_line`"),
        (status = 422, description = "`invalid_content`, `too_long`, `impossible`"),
        (status = 429, description = "`too_fast`"),
        (status = 409, description = "`out_of_bounds`"),
        IdErrors, SessionErrors,
    ))]
pub(crate) async fn change_line() {}

/// Delete a line
///
/// Its text is deleted permanently, also from branches and the character's memory. Its position remains, so `order` has no gaps.
#[operation(delete, path = "/me/sessions/{id}/messages/{line}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), ("line" = Uuid, Path, description = "Id of the line."),
        EditQuery),
    responses(
        (status = 204, description = "It is gone."),
        (status = 404, description = "`unknown_line`"),
        (status = 429, description = "`too_fast`"),
        (status = 409, description = "`out_of_bounds`"),
        IdErrors, SessionErrors,
    ))]
pub(crate) async fn delete_line() {}

/// Regenerate an answer
///
/// The character's line gets another version, and the earlier ones are kept. If you name a line of your own, its answer
/// is regenerated, or written if it has none.
#[operation(post, path = "/me/sessions/{id}/messages/{line}/regenerate", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), ("line" = Uuid, Path, description = "Id of the line.")),
    request_body(content = AnswerOptions, description = "May be empty."),
    responses(
        (status = 200, content((AnsweredLine = "application/json"), (String = "text/event-stream")),
            description = "The answer is there, or none will come."),
        (status = 202, body = AnsweredLine, description = "The answer is still being written."),
        (status = 403, description = "`guest_lines_spent`"),
        (status = 404, description = "`unknown_line`, `unknown_character`"),
        (status = 422, description = "`impossible`, `invalid_instruction`"),
        (status = 429, description = "`too_fast`, `full`"),
        (status = 409, description = "`out_of_bounds`"),
        IdErrors, SessionErrors,
    ))]
pub(crate) async fn regenerate_line() {}

/// Have the character continue a line
#[operation(post, path = "/me/sessions/{id}/messages/{line}/continue", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), ("line" = Uuid, Path, description = "Id of the line.")),
    request_body(content = AnswerOptions, description = "May be empty."),
    responses(
        (status = 200, content((AnsweredLine = "application/json"), (String = "text/event-stream")),
            description = "The answer is there, or none will come."),
        (status = 202, body = AnsweredLine, description = "The answer is still being written."),
        (status = 403, description = "`guest_lines_spent`"),
        (status = 404, description = "`unknown_line`, `unknown_character`"),
        (status = 422, description = "`impossible`"),
        (status = 429, description = "`too_fast`, `full`"),
        IdErrors, SessionErrors,
    ))]
pub(crate) async fn continue_line() {}

/// Begin another talk from this line
///
/// It has the lines up to this one, which is answered there if it is yours. This talk stays as it is.
#[operation(post, path = "/me/sessions/{id}/messages/{line}/branch", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), ("line" = Uuid, Path, description = "Id of the line.")),
    responses(
        (status = 201, body = SessionShape, description = "The new talk."),
        (status = 403, description = "`guest_lines_spent`"),
        (status = 404, description = "`unknown_line`, `unknown_character`"),
        (status = 422, description = "`impossible` (more than 4 MB to copy)"),
        (status = 429, description = "`too_fast`"),
        IdErrors, SessionErrors,
    ))]
pub(crate) async fn branch_session() {}

/// What was recalled for an answer in a chat
///
/// The lines that fitted what you had said, best first: at most 24, and none that is forgotten by now. It is kept for a
/// talk's latest 100 answers. The list is empty for any other line, and for an answer to somebody else.
#[operation(get, path = "/me/sessions/{id}/messages/{line}/recalled", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), ("line" = Uuid, Path, description = "Id of the answer.")),
    responses((status = 200, body = EntryList), (status = 404, description = "`unknown_session`"), IdErrors))]
pub(crate) async fn recalled_in_session() {}

/// The prompt behind an answer in a chat
///
/// It is built anew, for an answer to you. A part's text is included only if you may read all of it.
#[operation(get, path = "/me/sessions/{id}/messages/{line}/prompt", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), ("line" = Uuid, Path, description = "Id of the answer.")),
    responses(
        (status = 200, body = PromptShape),
        (status = 404, description = "`unknown_session`, `unknown_line`, `unknown_character`, `no_rooms_here`"),
        (status = 422, description = "`impossible` (the line is not an answer to you)"),
        IdErrors,
    ))]
pub(crate) async fn prompt_in_session() {}

/// Correct the story so far in a chat
///
/// Replaces the `summary` of the prompt behind this answer. Later summaries are written from your text.
#[operation(put, path = "/me/sessions/{id}/messages/{line}/summary", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), ("line" = Uuid, Path, description = "Id of the answer.")),
    request_body(content = SummaryCorrection),
    responses(
        (status = 204, description = "It is corrected."),
        (status = 404, description = "`unknown_session`, `unknown_line`, `unknown_character`, `no_rooms_here`"),
        (status = 422, description = "`impossible` (there is no summary that you may correct, or the text is empty or too long)"),
        IdErrors,
    ))]
pub(crate) async fn correct_summary_in_session() {}

/// Invite a person to a chat
///
/// From now on the talk is the room with the same id, and the chat's connections are closed. Whoever takes the
/// invitation knows nothing of what was said before.
#[operation(post, path = "/me/sessions/{id}/invite", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session.")),
    responses(
        (status = 200, body = RoomShape, description = "The room, with `invite` and `link`."),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_session`, `unknown_character`, `no_rooms_here`"),
        (status = 409, description = "`too_many_rooms`"),
        (status = 429, description = "`too_fast`"),
        IdErrors,
    ))]
pub(crate) async fn invite_to_session() {}

/// Bring a character to a chat
///
/// From now on the talk is the room with the same id, and the chat's connections are closed. The newcomer knows nothing
/// of what was said before.
#[operation(post, path = "/me/sessions/{id}/characters", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session.")), request_body(content = RoomNewcomer),
    responses(
        (status = 200, body = RoomShape),
        (status = 403, description = "`account_required`"),
        (status = 404, description = "`unknown_session`, `unknown_character`, `unknown_world`, `no_rooms_here`"),
        (status = 409, description = "`room_full`, `too_many_rooms`"),
        (status = 429, description = "`too_fast`"),
        IdErrors,
    ))]
pub(crate) async fn bring_to_session() {}

/// Download a chat of yours
///
/// The file has the greeting, the lines with their versions and times, and the author's note.
#[operation(get, path = "/me/sessions/{id}/export", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), ChatExportQuery),
    responses(
        (status = 200, content((Vec<u8> = "application/octet-stream")), description = "The chat's file."),
        (status = 404, description = "`unknown_session`"),
        IdErrors,
    ))]
pub(crate) async fn export_session() {}
