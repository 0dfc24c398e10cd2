//! Talking in a room over HTTP. The caller is at the table for as long as a request lasts.

use super::connection::frames::{RoomFrames, said};
use super::connection::last_line;
use super::connection::seat::{RoomEntry, RoomSeat};
use super::json::RoomLineShape;
use crate::api::talk::answer::{self, AnswerOutcome};
use crate::api::talk::request::RequestConnection;
use crate::api::talk::seat::ClientRequest;
use crate::api::talk::stream;
use crate::auth::Person;
use crate::extract::{Id, JsonBody, Query};
use crate::openapi::errors::{IdErrors, RoomErrors};
use crate::problem::Problem;
use crate::state::AppState;
use crate::ws::client_frame::typed;
use crate::ws::frame::state_in_words;
use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::Response;
use parlor_model::{AnswerState, ConversationId, MessageId};
use parlor_ports::rooms::LastLine;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::{IntoParams, ToSchema};
use uuid::Uuid;

/// What somebody says in a room.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"content": "Is the sky clear tonight?"}))]
pub(crate) struct SaidRoomLine {
    /// The words. If they are blank, a character goes on.
    content: String,
    /// An id of your own. A line that is sent again with the same id is stored only once.
    id: Option<Uuid>,
    /// The names of the only actions that the answer may take. Default: all that the character has.
    actions: Option<Vec<String>>,
    /// Who is addressed: a name, slug or seat, or a list of them. Without it, the words decide.
    to: Option<Value>,
    /// Who alone hears it, in the form of `to`; or true for those in `to`.
    whisper: Option<Value>,
    /// True: server-sent events, as with `Accept: text/event-stream`.
    stream: Option<bool>,
}

/// A line of a room, and what the characters said to it.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct AnsweredRoomLine {
    /// The line that was answered.
    line: RoomLineShape,
    /// The first of `answers`; omitted if there is none, or none yet.
    #[serde(skip_serializing_if = "Option::is_none")]
    answer: Option<RoomLineShape>,
    /// The answers, and what characters said to those; oldest first. Empty if no character felt addressed.
    answers: Vec<RoomLineShape>,
    /// Omitted if all went well; otherwise `writing`, `slow`, `stopped`, `broken_off`, `cut_off`, `too_slow`, `refused`,
    /// `unavailable` or `out_of_budget`.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schema(value_type = Option<String>)]
    state: Option<AnswerState>,
    /// The same in a sentence for the person.
    #[serde(skip_serializing_if = "Option::is_none")]
    message: Option<&'static str>,
}

impl From<AnswerOutcome> for AnsweredRoomLine {
    fn from(outcome: AnswerOutcome) -> Self {
        let mut line = RoomLineShape::from(outcome.line);
        line.help = outcome.help;
        Self {
            line,
            answer: outcome.answers.first().cloned().map(Into::into),
            answers: outcome.answers.into_iter().map(Into::into).collect(),
            state: outcome.state,
            message: outcome.state.map(state_in_words),
        }
    }
}

/// Say a line in a room, and get the answers
///
/// Waits 25 seconds until the characters have said all that follows from it; after a 202 send the line again with its
/// `id` to keep waiting. With server-sent events, each event's data is a frame of the WebSocket, and the stream ends
/// with the last answer.
#[utoipa::path(post, path = "/me/rooms/{id}/messages", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room.")),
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
pub(crate) async fn say_in_room(
    person: Person,
    State(app): State<AppState>,
    Id(room): Id<ConversationId>,
    headers: HeaderMap,
    JsonBody(body): JsonBody<SaidRoomLine>,
) -> Result<Response, Problem> {
    let id = body.id.map(MessageId);
    let line = typed(body.content, id, body.actions, app.limits.text_bytes_max)?;
    let line = ClientRequest::of(line, &*app.ids);
    let mut request = said(line, body.to.as_ref(), body.whisper.as_ref())?;
    if let ClientRequest::Line(line) = &mut request {
        line.is_owed = true;
    }
    let is_streamed = stream::is_wanted(body.stream, &headers);
    let connection = connect(app, &person, room, None, is_streamed).await?;
    answer::respond::<AnsweredRoomLine>(connection, request, is_streamed).await
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct AfterRoomLine {
    /// Id or order of the last line that you have: those after it come first. The `Last-Event-ID` header works too.
    after: Option<String>,
}

/// What happens in a room of yours, live
///
/// Server-sent events; the data of each is a frame of the WebSocket. You are at the table while you read them.
#[utoipa::path(get, path = "/me/rooms/{id}/events", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room."), AfterRoomLine),
    responses(
        (status = 200, body = String, content_type = "text/event-stream", description = "The stream."),
        (status = 404, description = "`unknown_room`, `no_rooms_here`"),
        (status = 429, description = "`full`"),
        IdErrors,
    ))]
pub(crate) async fn room_events(
    person: Person,
    State(app): State<AppState>,
    Id(room): Id<ConversationId>,
    Query(query): Query<AfterRoomLine>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let after = stream::last_event(&headers).map(LastLine::Id);
    let after = after.or_else(|| query.after.as_deref().map(last_line));
    let connection = connect(app, &person, room, after, true).await?;
    Ok(stream::respond(connection, None))
}

async fn connect(
    app: AppState,
    person: &Person,
    room: ConversationId,
    after: Option<LastLine>,
    pieces: bool,
) -> Result<RequestConnection<RoomSeat>, Problem> {
    let rooms = app.rooms()?.clone();
    let entry = RoomEntry {
        visitor: app.visitor(person).await?,
        room,
        after,
        pieces,
    };
    let taking = async move { Ok(RoomSeat::take(app, rooms, entry).await?) };
    RequestConnection::open(person, &RoomFrames, taking).await
}
