//! Operations on a single line of a talk.

use super::answered::AnsweredLine;
use crate::api::chat::endpoint::ChatEndpoint;
use crate::api::chat::endpoint::seat::ChatSeat;
use crate::api::chat::json::{LineShape, SessionShape, with_help};
use crate::api::talk::seat::ClientRequest;
use crate::api::talk::{answer, stream};
use crate::auth::{NamedPerson, Person};
use crate::extract::{JsonBody, Path, parse_id};
use crate::openapi::errors::{IdErrors, SessionErrors};
use crate::problem::Problem;
use crate::ws::client_frame::checked;
use axum::Json;
use axum::extract::{FromRequestParts, State};
use axum::http::request::Parts;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use parlor_model::{ConversationId, LineEdit, MessageId, SessionLine};
use parlor_ports::chat::ChatError;
use parlor_ports::talk::command::{TalkCommand, TalkOutcome};
use serde::Deserialize;
use utoipa::ToSchema;

/// The talk id and line id from a request path.
pub(crate) struct LinePath(pub(crate) ConversationId, pub(crate) MessageId);

impl<S: Send + Sync> FromRequestParts<S> for LinePath {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let Path((session, line)) =
            Path::<(String, String)>::from_request_parts(parts, state).await?;
        Ok(Self(parse_id(&session)?, parse_id(&line)?))
    }
}

pub(super) async fn command(
    chat: &ChatEndpoint,
    person: &Person,
    session: ConversationId,
    command: TalkCommand,
) -> Result<TalkOutcome, Problem> {
    let visitor = chat.visitor(person).await?;
    let done = chat.chat.command(&visitor, session, (chat.ids)(), command);
    Ok(done.await?)
}

/// A change to a line: give exactly one of the two fields.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"content": "Is the sky clear tomorrow?"}))]
pub(crate) struct LineChange {
    /// The new text.
    content: Option<String>,
    /// The version to choose, counted from 0.
    version: Option<usize>,
}

impl LineChange {
    pub(crate) fn edit(self, text_bytes_max: usize) -> Result<LineEdit, Problem> {
        match (self.content, self.version) {
            (Some(content), None) => Ok(LineEdit::Replace(checked(content, text_bytes_max)?)),
            (None, Some(version)) => Ok(LineEdit::Choose(version)),
            _ => Err(Problem::refused(
                "invalid_content",
                "give either 'content' or 'version'",
            )),
        }
    }
}

/// Edit a line, or choose one of its versions
#[utoipa::path(patch, path = "/me/sessions/{id}/messages/{line}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), ("line" = Uuid, Path, description = "Id of the line.")),
    request_body(content = LineChange),
    responses(
        (status = 200, body = LineShape),
        (status = 404, description = "`unknown_line`"),
        (status = 422, description = "`invalid_content`, `too_long`, `impossible`"),
        (status = 429, description = "`too_fast`"),
        IdErrors, SessionErrors,
    ))]
pub(crate) async fn change_line(
    person: Person,
    State(chat): State<ChatEndpoint>,
    LinePath(session, line): LinePath,
    JsonBody(change): JsonBody<LineChange>,
) -> Result<Json<LineShape>, Problem> {
    let edit = change.edit(chat.text_bytes_max)?;
    let done = command(&chat, &person, session, TalkCommand::Edit(line, edit)).await?;
    let shape = match (done, chat.auth.store.session(session).await?) {
        (TalkOutcome::Changed(line), Some(session)) => {
            with_help(&chat.worlds, &session, vec![line.line.into()]).pop()
        }
        (TalkOutcome::Changed(line), None) => Some(SessionLine::from(line.line).into()),
        _ => None,
    };
    shape.map(Json).ok_or_else(Problem::internal)
}

/// Delete a line
///
/// Its text is deleted permanently, also from branches and the character's memory. Its position remains, so `order` has no gaps.
#[utoipa::path(delete, path = "/me/sessions/{id}/messages/{line}", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), ("line" = Uuid, Path, description = "Id of the line.")),
    responses(
        (status = 204, description = "It is gone."),
        (status = 404, description = "`unknown_line`"),
        (status = 429, description = "`too_fast`"),
        IdErrors, SessionErrors,
    ))]
pub(crate) async fn delete_line(
    person: Person,
    State(chat): State<ChatEndpoint>,
    LinePath(session, line): LinePath,
) -> Result<StatusCode, Problem> {
    let delete = TalkCommand::Edit(line, LineEdit::Delete);
    command(&chat, &person, session, delete).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// How to deliver the answer.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"stream": false}))]
// Generated clients know it by this name.
#[schema(as = AnswerWish)]
pub(crate) struct AnswerOptions {
    /// True: server-sent events, as with `Accept: text/event-stream`.
    stream: Option<bool>,
}

/// Regenerate an answer
///
/// The character's line gets another version, and the earlier ones are kept. If you name a line of your own, its answer
/// is regenerated, or written if it has none.
#[utoipa::path(post, path = "/me/sessions/{id}/messages/{line}/regenerate", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), ("line" = Uuid, Path, description = "Id of the line.")),
    request_body(content = AnswerOptions, description = "May be empty."),
    responses(
        (status = 200, content((AnsweredLine = "application/json"), (String = "text/event-stream")),
            description = "The answer is there, or none will come."),
        (status = 202, body = AnsweredLine, description = "The answer is still being written."),
        (status = 403, description = "`guest_lines_spent`"),
        (status = 404, description = "`unknown_line`, `unknown_character`"),
        (status = 429, description = "`too_fast`, `full`"),
        IdErrors, SessionErrors,
    ))]
pub(crate) async fn regenerate_line(
    person: Person,
    State(chat): State<ChatEndpoint>,
    LinePath(session, line): LinePath,
    headers: HeaderMap,
    JsonBody(body): JsonBody<AnswerOptions>,
) -> Result<Response, Problem> {
    let is_streamed = stream::is_wanted(body.stream, &headers);
    let command = TalkCommand::Regenerate(line);
    ask(&chat, &person, session, command, is_streamed).await
}

/// Have the character continue a line
#[utoipa::path(post, path = "/me/sessions/{id}/messages/{line}/continue", tag = "chat", security(("bearer" = []), ("cookie" = [])),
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
pub(crate) async fn continue_line(
    person: Person,
    State(chat): State<ChatEndpoint>,
    LinePath(session, line): LinePath,
    headers: HeaderMap,
    JsonBody(body): JsonBody<AnswerOptions>,
) -> Result<Response, Problem> {
    let is_streamed = stream::is_wanted(body.stream, &headers);
    let command = TalkCommand::Continue(line);
    ask(&chat, &person, session, command, is_streamed).await
}

/// Asks the character to write, and waits for the result.
async fn ask(
    chat: &ChatEndpoint,
    person: &Person,
    session: ConversationId,
    command: TalkCommand,
    is_streamed: bool,
) -> Result<Response, Problem> {
    let connection = ChatSeat::resume(chat, person, session, None, is_streamed).await?;
    answer::respond::<AnsweredLine>(connection, ClientRequest::Command(command), is_streamed).await
}

/// Begin another talk from this line
///
/// It has the lines up to this one, which is answered there if it is yours. This talk stays as it is.
#[utoipa::path(post, path = "/me/sessions/{id}/messages/{line}/branch", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the session."), ("line" = Uuid, Path, description = "Id of the line.")),
    responses(
        (status = 201, body = SessionShape, description = "The new talk."),
        (status = 403, description = "`guest_lines_spent`"),
        (status = 404, description = "`unknown_line`, `unknown_character`"),
        (status = 422, description = "`impossible` (more than 4 MB to copy)"),
        (status = 429, description = "`too_fast`"),
        IdErrors, SessionErrors,
    ))]
pub(crate) async fn branch_session(
    NamedPerson(person): NamedPerson,
    State(chat): State<ChatEndpoint>,
    LinePath(session, line): LinePath,
) -> Result<(StatusCode, Json<SessionShape>), Problem> {
    let branch = match command(&chat, &person, session, TalkCommand::Branch(line)).await? {
        TalkOutcome::Branched(branch) => branch,
        _ => return Err(Problem::internal()),
    };
    let made = chat.auth.store.session(branch).await?;
    let made = made.ok_or(ChatError::UnknownSession(branch))?;
    Ok((
        StatusCode::CREATED,
        Json(SessionShape::of(made, &chat.worlds, person.name.as_deref())),
    ))
}
