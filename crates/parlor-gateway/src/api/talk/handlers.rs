//! The handlers that are mounted under both `/me/sessions` and `/me/rooms`. Where the two paths were released with
//! different behaviour, a handler matches on the family of its route.
//!
//! `chat/operations.rs` and `rooms/operations.rs` document them for each path.

use super::answer::respond;
use super::lines::shown_to;
use super::options::TalkChangeRequest;
use super::request::RequestConnection;
use super::requests::{
    AfterLine, AfterRoomLine, AnswerOptions, EditQuery, LineChange, RoomNewcomer, SaidRoomLine,
    last_line,
};
use super::room_frames::with_addressees;
use super::session_shapes::SessionShape;
use super::shapes::RoomShape;
use super::state::{LinePath, RouteFamily, TalkHandlerState, TalkPath};
use super::stream;
use crate::auth::Person;
use crate::extract::{JsonBody, Query};
use crate::problem::Problem;
use crate::ws::client_frame::{edit_scope, frame_for_text, regeneration};
use crate::ws::line::{LineShape, RoomLineShape};
use axum::Json;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use parlor_model::talks::talk::Talk;
use parlor_model::{LineEdit, MessageId, TalkKind};
use parlor_services::rooms::LastLine;
use parlor_services::talk::command::{TalkCommand, TalkOutcome};
use parlor_talks::SeatRequest;

async fn run_command(
    state: &TalkHandlerState,
    person: &Person,
    path: TalkPath,
    command: TalkCommand,
) -> Result<TalkOutcome, Problem> {
    let talk = path.locate(&state.talks, person).await?;
    let visitor = state.visitor(person).await?;
    Ok(state.talks.command(&visitor, talk, command).await?)
}

/// A talk as JSON, as this person sees it.
fn talk_json(
    state: &TalkHandlerState,
    person: &Person,
    talk: &Talk,
    family: RouteFamily,
) -> Result<Response, Problem> {
    let worlds = &state.talks.worlds;
    Ok(match family {
        RouteFamily::Sessions => Json(SessionShape::of(talk, worlds)?).into_response(),
        RouteFamily::Rooms => Json(RoomShape::of(talk, person.account.0, worlds)).into_response(),
    })
}

pub(crate) async fn change(
    person: Person,
    State(state): State<TalkHandlerState>,
    path: TalkPath,
    JsonBody(request): JsonBody<TalkChangeRequest>,
) -> Result<Response, Problem> {
    let account = person.account.0;
    let talk = path.locate(&state.talks, &person).await?;
    if request == TalkChangeRequest::default() {
        // A talk that the person does not have is reported before the empty request is.
        state.talks.find(account, talk).await?;
        return Err(TalkChangeRequest::nothing_to_change());
    }
    let change = request.into_change(&state.talks, account).await?;
    let changed = state.talks.change(account, talk, change).await?;
    talk_json(&state, &person, &changed, path.family)
}

pub(crate) async fn delete(
    person: Person,
    State(state): State<TalkHandlerState>,
    path: TalkPath,
) -> Result<StatusCode, Problem> {
    let talk = path.locate(&state.talks, &person).await?;
    state.talks.delete(person.account.0, talk).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Says a line in a talk, or narrates an event there, and responds with the answer.
pub(crate) async fn say(
    person: Person,
    State(state): State<TalkHandlerState>,
    path: TalkPath,
    headers: HeaderMap,
    JsonBody(body): JsonBody<SaidRoomLine>,
) -> Result<Response, Problem> {
    let id = body.id.map(MessageId);
    let line = frame_for_text(body.content, id, body.actions, state.text_bytes_max)?;
    let mut request = line.into_request(&*state.talks.ids);
    let talk = path.locate(&state.talks, &person).await?;
    // A chat and its routes ignore `to` and `whisper`.
    if path.family == RouteFamily::Rooms && talk.kind == Some(TalkKind::Room) {
        request = with_addressees(request, body.to.as_ref(), body.whisper.as_ref())?;
    }
    if let SeatRequest::Line(line) = &mut request {
        // The sender may disconnect and fetch the answers later, so they count as heard either way.
        line.is_owed = true;
    }

    let is_streamed = stream::is_wanted(body.stream, &headers);
    let now = state.auth.clock.now();
    // The request needs none of the talk's earlier lines.
    let after = None;
    let connection =
        RequestConnection::open(state, &person, (talk, path.family), after, is_streamed).await?;
    // Narration is stored first, and the request then becomes one for a character's reaction to it.
    let request = match request {
        SeatRequest::Line(event) if body.narration == Some(true) => {
            connection
                .client
                .subscription
                .seat
                .narrate_for_reaction(&connection.talk, event, now)
                .await?
        }
        other => other,
    };
    respond(connection, request, is_streamed).await
}

/// Streams everything that happens in a talk as server-sent events, beginning with the lines that the client has
/// missed.
pub(crate) async fn events(
    person: Person,
    State(state): State<TalkHandlerState>,
    path: TalkPath,
    session_query: Result<Query<AfterLine>, Problem>,
    Query(room_query): Query<AfterRoomLine>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    // Under `/me/sessions`, `after` must be an id. Under `/me/rooms` it may also be an order, so a failure to parse it
    // as an id is ignored.
    let after_in_query = match path.family {
        RouteFamily::Sessions => {
            let Query(AfterLine { after }) = session_query?;
            after.map(|id| LastLine::Id(MessageId(id)))
        }
        RouteFamily::Rooms => room_query.after.as_deref().map(last_line),
    };
    let after = stream::last_event_id(&headers)
        .map(LastLine::Id)
        .or(after_in_query);
    let talk = path.locate(&state.talks, &person).await?;
    let wants_pieces = true;
    let mut connection =
        RequestConnection::open(state, &person, (talk, path.family), after, wants_pieces).await?;
    connection.client.watch_values().await;
    Ok(stream::respond(connection, None))
}

pub(crate) async fn stop(
    person: Person,
    State(state): State<TalkHandlerState>,
    path: TalkPath,
) -> Result<StatusCode, Problem> {
    run_command(&state, &person, path, TalkCommand::Stop).await?;
    Ok(StatusCode::NO_CONTENT)
}

pub(crate) async fn dismiss_alarm(
    person: Person,
    State(state): State<TalkHandlerState>,
    path: TalkPath,
) -> Result<StatusCode, Problem> {
    run_command(&state, &person, path, TalkCommand::FalseAlarm).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Edits a line, and responds with it as the person now sees it.
pub(crate) async fn change_line(
    person: Person,
    State(state): State<TalkHandlerState>,
    LinePath(path, line_id): LinePath,
    Query(query): Query<EditQuery>,
    JsonBody(change): JsonBody<LineChange>,
) -> Result<Response, Problem> {
    let edit = TalkCommand::edit(
        line_id,
        change.into_edit(state.text_bytes_max)?,
        edit_scope(query.keep_branches),
    );
    let TalkOutcome::Changed(line) = run_command(&state, &person, path, edit).await? else {
        return Err(Problem::internal());
    };

    let reader = person.account.0;
    let talk = state.find(&person, path).await?;
    let shown = shown_to(&state, &talk, reader, vec![line])
        .await?
        .pop()
        .ok_or_else(Problem::internal)?;
    Ok(match path.family {
        RouteFamily::Sessions => Json(LineShape::from(shown)).into_response(),
        RouteFamily::Rooms => Json(RoomLineShape::from(shown)).into_response(),
    })
}

pub(crate) async fn delete_line(
    person: Person,
    State(state): State<TalkHandlerState>,
    LinePath(path, line): LinePath,
    Query(query): Query<EditQuery>,
) -> Result<StatusCode, Problem> {
    let delete = TalkCommand::edit(line, LineEdit::Delete, edit_scope(query.keep_branches));
    run_command(&state, &person, path, delete).await?;
    Ok(StatusCode::NO_CONTENT)
}

pub(crate) async fn regenerate(
    person: Person,
    State(state): State<TalkHandlerState>,
    LinePath(path, line): LinePath,
    headers: HeaderMap,
    body: Result<JsonBody<AnswerOptions>, Problem>,
) -> Result<Response, Problem> {
    let instruction = body
        .as_ref()
        .ok()
        .and_then(|JsonBody(options)| options.instruction.as_ref());
    let task = regeneration(line, instruction)?;
    rewrite(state, &person, path, task, (&headers, body)).await
}

pub(crate) async fn continue_line(
    person: Person,
    State(state): State<TalkHandlerState>,
    LinePath(path, line): LinePath,
    headers: HeaderMap,
    body: Result<JsonBody<AnswerOptions>, Problem>,
) -> Result<Response, Problem> {
    let task = TalkCommand::Continue(line);
    rewrite(state, &person, path, task, (&headers, body)).await
}

/// Asks a character to write. The routes of chats respond with the result. Those of rooms respond at once and need no
/// body, unless they are asked to wait.
async fn rewrite(
    state: TalkHandlerState,
    person: &Person,
    path: TalkPath,
    task: TalkCommand,
    (headers, body): (&HeaderMap, Result<JsonBody<AnswerOptions>, Problem>),
) -> Result<Response, Problem> {
    let is_asked_to_wait = body
        .as_ref()
        .is_ok_and(|JsonBody(options)| options.wait == Some(true));
    if path.family == RouteFamily::Rooms && !is_asked_to_wait {
        run_command(&state, person, path, task).await?;
        return Ok(StatusCode::ACCEPTED.into_response());
    }

    let JsonBody(options) = body?;
    let is_streamed = stream::is_wanted(options.stream, headers);
    let talk = path.locate(&state.talks, person).await?;
    let connection =
        RequestConnection::open(state, person, (talk, path.family), None, is_streamed).await?;
    respond(connection, SeatRequest::Command(task), is_streamed).await
}

pub(crate) async fn branch(
    person: Person,
    State(state): State<TalkHandlerState>,
    LinePath(path, line): LinePath,
) -> Result<(StatusCode, Response), Problem> {
    let outcome = run_command(&state, &person, path, TalkCommand::Branch(line)).await?;
    let TalkOutcome::Branched(branch) = outcome else {
        return Err(Problem::internal());
    };
    let new_talk = state.talks.find(person.account.0, branch.into()).await?;
    let response = talk_json(&state, &person, &new_talk, path.family)?;
    Ok((StatusCode::CREATED, response))
}

pub(crate) async fn invite(
    person: Person,
    State(state): State<TalkHandlerState>,
    path: TalkPath,
) -> Result<Json<RoomShape>, Problem> {
    let (room, code) = state
        .talks
        .invite(person.account.0, path.as_requested())
        .await?;
    let shape = RoomShape::of(&room, person.account.0, &state.talks.worlds);
    Ok(Json(shape.with_invitation(Some(code))))
}

pub(crate) async fn bring(
    person: Person,
    State(state): State<TalkHandlerState>,
    path: TalkPath,
    JsonBody(newcomer): JsonBody<RoomNewcomer>,
) -> Result<Json<RoomShape>, Problem> {
    let owner = person.account.0;
    let room = state
        .talks
        .bring(owner, path.as_requested(), &newcomer.character)
        .await?;
    Ok(Json(RoomShape::of(&room, owner, &state.talks.worlds)))
}
