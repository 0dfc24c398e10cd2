//! Chat over HTTP, with the same features as the WebSocket and served by the same process.

mod answered;
pub(crate) mod lines;

use super::endpoint::seat::ChatSeat;
use super::json::SessionShape;
use crate::access::Viewer;
use crate::api::chat::endpoint::ChatEndpoint;
use crate::api::talk::options::TalkWish;
use crate::api::talk::seat::ClientRequest;
use crate::api::talk::{answer, stream};
use crate::auth::Person;
use crate::extract::{Id, JsonBody, Query};
use crate::openapi::errors::{IdErrors, SessionErrors};
use crate::problem::{Problem, excerpt};
use crate::proxy::{HttpProxy, forward};
use crate::state::AppState;
use crate::ws::client_frame::{FrameMistake, typed};
use answered::AnsweredLine;
use axum::extract::State;
use axum::handler::Handler;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use axum::routing::{MethodFilter, on};
use axum::{Json, Router};
use parlor_model::{ConversationId, MessageId, Session};
use parlor_ports::chat::{ChatError, SessionChoice};
use parlor_ports::talk::command::TalkCommand;
use serde::Deserialize;
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use uuid::Uuid;

/// These operations, proxied to a `chat-ws`.
pub(crate) fn forwarded(routes: OpenApiRouter<ChatEndpoint>, to: HttpProxy) -> Router {
    each_operation(routes, forward).with_state(to)
}

/// These operations, refused because this process has no chat.
pub(crate) fn refused(routes: OpenApiRouter<ChatEndpoint>, app: AppState) -> Router {
    let refuse = |_: Person| async {
        let detail = "nobody talks with characters at this address: serve a world with chat or rooms ('parlor up \
                      companions') on a store that keeps lines, or tell the gateway where its chat-ws is (--chat-addr)";
        Problem::not_found("no_talks_here", detail)
    };
    each_operation(routes, refuse).with_state(app)
}

/// Routes each method separately, because the gateway serves other methods on the same paths.
fn each_operation<T: 'static, S: Clone + Send + Sync + 'static>(
    routes: OpenApiRouter<ChatEndpoint>,
    handler: impl Handler<T, S>,
) -> Router<S> {
    let mut all = Router::new();
    for (path, item) in routes.into_openapi().paths.paths {
        let methods = [
            (item.get, MethodFilter::GET),
            (item.post, MethodFilter::POST),
            (item.patch, MethodFilter::PATCH),
            (item.delete, MethodFilter::DELETE),
        ];
        for (_, method) in methods.iter().filter(|(operation, _)| operation.is_some()) {
            all = all.route(&path, on(*method, handler.clone()));
        }
    }
    all
}

impl From<FrameMistake> for Problem {
    fn from(FrameMistake(code, detail): FrameMistake) -> Self {
        match code {
            // As when the room has no such member.
            "unknown_member" => Self::not_found(code, detail),
            _ => Self::refused(code, detail).with("field", "content"),
        }
    }
}

/// The character to talk with.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"character": "ines-okafor"}))]
pub(crate) struct NewSession {
    /// Id or slug of the character.
    character: String,
    /// Slug of the world, if several have a character with this slug.
    world: Option<String>,
    /// The title shown in lists. Defaults to the beginning of your first line.
    #[schema(max_length = 80)]
    title: Option<String>,
    /// The `number` of one of the `greetings` of the character. Defaults to 0.
    greeting: Option<usize>,
    /// An author's note, which a language model is given with every line.
    #[schema(max_length = 2000)]
    note: Option<String>,
    /// True: begin without what the character knows from other talks. Nothing is erased.
    blank: Option<bool>,
}

/// Begin a talk
#[utoipa::path(post, path = "/me/sessions", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    request_body(content = NewSession),
    responses(
        (status = 201, body = SessionShape, description = "The talk, with the character's greeting."),
        (status = 404, description = "`unknown_character`, `no_talks_here`"),
        (status = 422, description = "`invalid_title`, `invalid_greeting`, `invalid_note`"),
        (status = 429, description = "`too_fast`, `full`"),
    ))]
pub(crate) async fn begin_session(
    person: Person,
    State(chat): State<ChatEndpoint>,
    JsonBody(body): JsonBody<NewSession>,
) -> Result<(StatusCode, Json<SessionShape>), Problem> {
    let viewer = Viewer::from(person.clone());
    let found = chat
        .partner(&viewer, body.world.as_deref(), &body.character)
        .await;
    let unknown = || ChatError::UnknownCharacter(excerpt(&body.character));
    let (world, character) = found.ok_or_else(unknown)?;
    let wish = TalkWish {
        title: body.title,
        greeting: body.greeting,
        note: body.note,
        share_story: None,
    };
    let setup = wish.setup(Some(&character), body.blank)?;
    chat.chat.count_line(person.account.0).await?;
    let choice = SessionChoice::New(ConversationId((chat.ids)()), setup);
    let partner = (world.name.clone(), character.slug.clone());
    let connection = ChatSeat::join(&chat, &person, partner, choice, false).await?;
    let seat = &connection.client.seat;
    let session = Session::clone(&seat.session);
    let session = SessionShape::of(session, &chat.worlds, seat.visitor.name.as_deref());
    Ok((StatusCode::CREATED, Json(session)))
}

/// What somebody says.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"content": "Is the sky clear tonight?"}))]
pub(crate) struct SaidLine {
    /// The words. If they are blank, the character goes on.
    content: String,
    /// An id of your own. A line that is sent again with the same id is stored only once.
    id: Option<Uuid>,
    /// The names of the only actions that the answer may take. Default: all that the character has.
    actions: Option<Vec<String>>,
    /// True: server-sent events, as with `Accept: text/event-stream`.
    stream: Option<bool>,
}

/// Say a line, and get the answer
///
/// Waits 25 seconds for the answer; after a 202 send the line again with its `id` to keep waiting. With server-sent
/// events, each event's data is a frame of the WebSocket, and the stream ends with the answer.
#[utoipa::path(post, path = "/me/sessions/{id}/messages", tag = "chat", security(("bearer" = []), ("cookie" = [])),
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
pub(crate) async fn say(
    person: Person,
    State(chat): State<ChatEndpoint>,
    Id(session): Id<ConversationId>,
    headers: HeaderMap,
    JsonBody(body): JsonBody<SaidLine>,
) -> Result<Response, Problem> {
    let line = typed(
        body.content,
        body.id.map(MessageId),
        body.actions,
        chat.text_bytes_max,
    )?;
    let request = ClientRequest::of(line, &*chat.ids);
    let is_streamed = stream::is_wanted(body.stream, &headers);
    let connection = ChatSeat::resume(&chat, &person, session, None, is_streamed).await?;
    answer::respond::<AnsweredLine>(connection, request, is_streamed).await
}

/// Stop the answer that is being written
///
/// What was shown of it stays as the character's line.
#[utoipa::path(post, path = "/me/sessions/{id}/stop", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session.")),
    responses((status = 204, description = "It is being stopped, if there is one."), IdErrors, SessionErrors))]
pub(crate) async fn stop_answer(
    person: Person,
    State(chat): State<ChatEndpoint>,
    Id(session): Id<ConversationId>,
) -> Result<StatusCode, Problem> {
    lines::command(&chat, &person, session, TalkCommand::Stop).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Say that an alarm was false
///
/// The help under your latest alarming lines is withdrawn, and the characters answer as usual again, here and in your
/// other talks. The lines come again as `changed`. A later line can raise a new alarm.
#[utoipa::path(post, path = "/me/sessions/{id}/false-alarm", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session.")),
    responses(
        (status = 204, description = "The alarm is dismissed, if there was one."),
        (status = 429, description = "`too_fast`"),
        IdErrors, SessionErrors,
    ))]
pub(crate) async fn dismiss_session_alarm(
    person: Person,
    State(chat): State<ChatEndpoint>,
    Id(session): Id<ConversationId>,
) -> Result<StatusCode, Problem> {
    lines::command(&chat, &person, session, TalkCommand::FalseAlarm).await?;
    Ok(StatusCode::NO_CONTENT)
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct AfterLine {
    /// Id of the last line that you have: those after it come first. The `Last-Event-ID` header works too.
    after: Option<Uuid>,
}

/// What happens in a talk of yours, live
///
/// Server-sent events; the data of each is a frame of the WebSocket.
#[utoipa::path(get, path = "/me/sessions/{id}/events", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), AfterLine),
    responses(
        (status = 200, body = String, content_type = "text/event-stream", description = "The stream."),
        (status = 404, description = "`unknown_character`"),
        (status = 429, description = "`full`"),
        IdErrors, SessionErrors,
    ))]
pub(crate) async fn session_events(
    person: Person,
    State(chat): State<ChatEndpoint>,
    Id(session): Id<ConversationId>,
    Query(query): Query<AfterLine>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let after = stream::last_event(&headers).or(query.after.map(MessageId));
    let connection = ChatSeat::resume(&chat, &person, session, after, true).await?;
    Ok(stream::respond(connection, None))
}
