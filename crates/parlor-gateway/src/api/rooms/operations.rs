//! The OpenAPI operations under `/me/rooms` that a chat has too. The functions here only carry the documentation:
//! `routes.rs` mounts the handlers of `talk/handlers.rs` in their place.

use crate::api::chat::notebook::EntryList;
use crate::api::talk::answer::AnsweredRoomLine;
use crate::api::talk::download::ChatExportQuery;
use crate::api::talk::lines::LinesQuery;
use crate::api::talk::options::TalkChangeRequest;
use crate::api::talk::prompt::{PromptShape, SummaryCorrection};
use crate::api::talk::requests::{
    AfterRoomLine, AnswerOptions, EditQuery, LineChange, RoomNewcomer, SaidRoomLine,
};
use crate::api::talk::shapes::RoomShape;
use crate::openapi::errors::{IdErrors, RoomErrors};
use crate::ws::line::{RoomLineList, RoomLineShape};
use parlor_macros::operation;

/// Rename a room that you made, or change its greeting or its note
///
/// Every person in a room may also choose their own `persona` here.
#[operation(patch, path = "/me/rooms/{id}", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat.")),
    request_body(content = TalkChangeRequest),
    responses(
        (status = 200, body = RoomShape),
        (status = 403, description = "`not_owner`"),
        (status = 404, description = "`unknown_room`, `no_rooms_here`, `unknown_persona`"),
        (status = 422, description = "`invalid_title`, `invalid_greeting`, `invalid_note`, `invalid_date`"),
        (status = 429, description = "`too_fast`"),
        IdErrors,
    ))]
pub(crate) async fn change_room() {}

/// Delete a room that you made
///
/// Permanently deletes it, with everything that anybody said in it.
#[operation(delete, path = "/me/rooms/{id}", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat.")),
    responses(
        (status = 204, description = "It is gone."),
        (status = 403, description = "`not_owner`"),
        (status = 404, description = "`unknown_room`, `no_rooms_here`"),
        IdErrors,
    ))]
pub(crate) async fn delete_room() {}

/// What you said and heard in a room
#[operation(get, path = "/me/rooms/{id}/messages", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat."), LinesQuery),
    responses(
        (status = 200, body = RoomLineList, description = "Nothing that was said while you were away, or whispered to others."),
        (status = 404, description = "`unknown_room`"),
        IdErrors,
    ))]
pub(crate) async fn room_lines() {}

/// Say a line in a room, and get the answers
///
/// Waits 25 seconds until the characters have said all that follows from it; after a 202 send the line again with its
/// `id` to keep waiting. With server-sent events, each event's data is a frame of the WebSocket, and the stream ends
/// with the last answer.
#[operation(post, path = "/me/rooms/{id}/messages", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat.")),
    request_body(content = SaidRoomLine),
    responses(
        (status = 200, content((AnsweredRoomLine = "application/json"), (String = "text/event-stream")),
            description = "The answers are there, or none will come."),
        (status = 202, body = AnsweredRoomLine, description = "An answer is still being written."),
        (status = 403, description = "`guest_lines_spent`"),
        (status = 404, description = "`unknown_member`, `unknown_character`"),
        (status = 422, description = "`invalid_content`, `too_long`, `impossible`"),
        (status = 429, description = "`full`"),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn say_in_room() {}

/// What happens in a room of yours, live
///
/// Server-sent events; the data of each is a frame of the WebSocket. You are at the table while you read them.
#[operation(get, path = "/me/rooms/{id}/events", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat."), AfterRoomLine),
    responses(
        (status = 200, body = String, content_type = "text/event-stream", description = "The stream."),
        (status = 404, description = "`unknown_room`, `no_rooms_here`"),
        (status = 429, description = "`full`"),
        IdErrors,
    ))]
pub(crate) async fn room_events() {}

/// Edit a line of a room, or choose one of its versions
///
/// Your own, or a character's that was said because of you or in a room that you made. Everybody who heard it is
/// notified.
#[operation(patch, path = "/me/rooms/{id}/messages/{line}", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat."), ("line" = Uuid, Path, description = "Id of the line."),
        EditQuery),
    request_body(content = LineChange),
    responses(
        (status = 200, body = RoomLineShape),
        (status = 403, description = "`not_owner`"),
        (status = 404, description = "`unknown_line`"),
        (status = 409, description = "`out_of_bounds`"),
        (status = 422, description = "`invalid_content`, `too_long`, `impossible`"),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn change_room_line() {}

/// Delete a line of a room
///
/// Its text is deleted permanently, with its copies in branches and the gossip that passed it on. Its position remains.
/// You can delete your own lines even after you have lost your seat.
#[operation(delete, path = "/me/rooms/{id}/messages/{line}", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat."), ("line" = Uuid, Path, description = "Id of the line."),
        EditQuery),
    responses(
        (status = 204, description = "It is gone."),
        (status = 403, description = "`not_owner`"),
        (status = 404, description = "`unknown_line`"),
        (status = 409, description = "`out_of_bounds`"),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn delete_room_line() {}

/// Regenerate an answer in a room
///
/// It comes as `changed` to those who heard it. With `wait`, the response waits up to 25 seconds for it. After a 202, read
/// the lines instead of repeating the request.
#[operation(post, path = "/me/rooms/{id}/messages/{line}/regenerate", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat."), ("line" = Uuid, Path, description = "Id of the line.")),
    request_body(content = AnswerOptions, description = "May be empty. `stream` needs `wait`.",
        example = json!({"instruction": "Shorter."})),
    responses(
        (status = 200, content((AnsweredRoomLine = "application/json"), (String = "text/event-stream")),
            description = "With `wait`: the new version is there, or none will come."),
        (status = 202, description = "The character is asked, or is still writing."),
        (status = 403, description = "`not_owner`, `guest_lines_spent`"),
        (status = 404, description = "`unknown_line`"),
        (status = 409, description = "`out_of_bounds`"),
        (status = 422, description = "`impossible`, `invalid_instruction`"),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn regenerate_room_line() {}

/// Have a character continue a line in a room
///
/// It comes as `changed` to those who heard it. With `wait`, the response waits up to 25 seconds for it.
#[operation(post, path = "/me/rooms/{id}/messages/{line}/continue", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat."), ("line" = Uuid, Path, description = "Id of the line.")),
    request_body(content = AnswerOptions, description = "May be empty. `stream` needs `wait`.",
        example = json!({"wait": false})),
    responses(
        (status = 200, content((AnsweredRoomLine = "application/json"), (String = "text/event-stream")),
            description = "With `wait`: the line is continued, or won't be."),
        (status = 202, description = "The character is asked, or is still writing."),
        (status = 403, description = "`not_owner`, `guest_lines_spent`"),
        (status = 404, description = "`unknown_line`"),
        (status = 422, description = "`impossible`"),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn continue_room_line() {}

/// Begin a room of your own from this line
///
/// With the same characters and what you heard up to the line, which is answered there if it is yours. Nobody else
/// has a seat in it.
#[operation(post, path = "/me/rooms/{id}/messages/{line}/branch", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat."), ("line" = Uuid, Path, description = "Id of the line.")),
    responses(
        (status = 201, body = RoomShape, description = "The new room."),
        (status = 403, description = "`guest_lines_spent`"),
        (status = 404, description = "`unknown_line`"),
        (status = 409, description = "`too_many_rooms`"),
        (status = 422, description = "`impossible` (more than 4 MB to copy)"),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn branch_room() {}

/// Stop the characters of a room
///
/// They say no more until somebody speaks.
#[operation(post, path = "/me/rooms/{id}/stop", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat.")),
    responses((status = 204, description = "They have stopped."), IdErrors, RoomErrors))]
pub(crate) async fn stop_room() {}

/// Say that an alarm in a room was false
///
/// The help under your latest alarming lines is withdrawn, and the characters answer as usual again, here and in your
/// other talks. The lines come again as `changed`. A later line can raise a new alarm.
#[operation(post, path = "/me/rooms/{id}/false-alarm", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat.")),
    responses((status = 204, description = "The alarm is dismissed, if there was one."), IdErrors, RoomErrors))]
pub(crate) async fn dismiss_room_alarm() {}

/// What was recalled for an answer in a room
///
/// The lines that fitted what you had said, best first: at most 24, and none that is forgotten by now. It is kept for a
/// talk's latest 100 answers. The list is empty for any other line, and for an answer to somebody else.
#[operation(get, path = "/me/rooms/{id}/messages/{line}/recalled", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat."), ("line" = Uuid, Path, description = "Id of the answer.")),
    responses((status = 200, body = EntryList), (status = 404, description = "`unknown_room`"), IdErrors))]
pub(crate) async fn recalled_in_room() {}

/// The prompt behind an answer in a room
///
/// It is built anew, for an answer to you. A part's text is included only if you may read all of it.
#[operation(get, path = "/me/rooms/{id}/messages/{line}/prompt", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat."), ("line" = Uuid, Path, description = "Id of the answer.")),
    responses(
        (status = 200, body = PromptShape),
        (status = 404, description = "`unknown_room`, `unknown_line`, `unknown_character`, `no_rooms_here`"),
        (status = 422, description = "`impossible` (the line is not an answer to you)"),
        IdErrors,
    ))]
pub(crate) async fn prompt_in_room() {}

/// Correct the story so far in a room
///
/// Replaces the `summary` of the prompt behind this answer. Later summaries are written from your text.
#[operation(put, path = "/me/rooms/{id}/messages/{line}/summary", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat."), ("line" = Uuid, Path, description = "Id of the answer.")),
    request_body(content = SummaryCorrection),
    responses(
        (status = 204, description = "It is corrected."),
        (status = 404, description = "`unknown_room`, `unknown_line`, `unknown_character`, `no_rooms_here`"),
        (status = 422, description = "`impossible` (there is no summary that you may correct, or the text is empty or too long)"),
        IdErrors,
    ))]
pub(crate) async fn correct_summary_in_room() {}

/// Make a new invitation
///
/// The previous one stops working. Those who were removed may take the new one.
#[operation(post, path = "/me/rooms/{id}/invite", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat.")),
    responses(
        (status = 200, body = RoomShape, description = "The room, with `invite` and `link`."),
        (status = 403, description = "`not_owner`"),
        (status = 404, description = "`unknown_room`, `no_rooms_here`"),
        IdErrors,
    ))]
pub(crate) async fn renew_room_invitation() {}

/// Bring a character
///
/// They know nothing of what was said without them.
#[operation(post, path = "/me/rooms/{id}/characters", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat.")), request_body(content = RoomNewcomer),
    responses(
        (status = 200, body = RoomShape),
        (status = 403, description = "`not_owner`"),
        (status = 404, description = "`unknown_character`, `unknown_world`"),
        (status = 409, description = "`room_full`"),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn bring_character() {}

/// Download a talk
///
/// The file has the greeting and the lines that you said or heard, each with its speaker's name, its versions, its time
/// and the characters who heard it. Only the owner's has the author's note.
#[operation(get, path = "/me/rooms/{id}/export", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room or chat."), ChatExportQuery),
    responses(
        (status = 200, content((Vec<u8> = "application/octet-stream")), description = "The talk's file."),
        IdErrors, RoomErrors,
    ))]
pub(crate) async fn export_room() {}
