//! The handlers that are mounted under both `/me/sessions` and `/me/rooms`. Where the two paths were released with
//! different behaviour, a handler matches on the form of the talk.
//!
//! `chat/operations.rs` and `rooms/operations.rs` document them for each path.

use super::answer::respond;
use super::door::{LinePath, TalkDoor, TalkPath};
use super::options::TalkWish;
use super::request::RequestConnection;
use super::requests::{
    AfterLine, AfterRoomLine, AnswerOptions, LineChange, RoomLinesQuery, RoomNewcomer,
    SaidRoomLine, last_line,
};
use super::room_frames::said;
use super::shapes::{RoomShape, SessionShape};
use super::stream;
use crate::auth::Person;
use crate::extract::{JsonBody, Query};
use crate::problem::Problem;
use crate::responses::turns::{file_turn, list_turn};
use crate::ws::client_frame::{regeneration, typed};
use crate::ws::line::{LineList, LineShape, RoomLineList, RoomLineShape, ShownLine, with_help};
use axum::Json;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::{IntoResponse, Response};
use parlor_model::talks::room::NamedRoomLine;
use parlor_model::{LineEdit, MessageId};
use parlor_services::rooms::LastLine;
use parlor_services::talk::command::{TalkCommand, TalkOutcome};
use parlor_talks::{LinePage, SeatRequest, StoredTalk, TalkForm, TalkRef};
use uuid::Uuid;

async fn command(
    door: &TalkDoor,
    person: &Person,
    talk: TalkRef,
    command: TalkCommand,
) -> Result<TalkOutcome, Problem> {
    let visitor = door.visitor(person).await?;
    Ok(door.talks.command(&visitor, talk, command).await?)
}

/// A talk as JSON, as this person sees it.
async fn talk_json(
    door: &TalkDoor,
    person: &Person,
    talk: StoredTalk,
) -> Result<Response, Problem> {
    let worlds = &door.talks.worlds;
    Ok(match talk.chat {
        Some(chat) => {
            let name = door.visitor(person).await?.name;
            Json(SessionShape::of(chat, worlds, name.as_deref())).into_response()
        }
        None => Json(RoomShape::of(&talk.room, person.account.0, worlds)).into_response(),
    })
}

pub(crate) async fn change(
    person: Person,
    State(door): State<TalkDoor>,
    TalkPath(_, talk): TalkPath,
    JsonBody(request): JsonBody<TalkWish>,
) -> Result<Response, Problem> {
    let account = person.account.0;
    if request == TalkWish::default() {
        door.talks.find(account, talk).await?;
        return Err(TalkWish::nothing_to_change());
    }
    let change = request.into_change(&door.talks, account).await?;
    let changed = door.talks.change(account, talk, change).await?;
    talk_json(&door, &person, changed).await
}

pub(crate) async fn delete(
    person: Person,
    State(door): State<TalkDoor>,
    TalkPath(_, talk): TalkPath,
) -> Result<StatusCode, Problem> {
    door.talks.delete(person.account.0, talk).await?;
    Ok(StatusCode::NO_CONTENT)
}

pub(crate) async fn lines(
    person: Person,
    State(door): State<TalkDoor>,
    TalkPath(_, talk): TalkPath,
    Query(query): Query<RoomLinesQuery>,
) -> Result<Response, Problem> {
    let talk = door.talks.find(person.account.0, talk).await?;
    lines_json(&door, &talk, person.account.0, query.page()?).await
}

/// Lines with the help and the marks that this reader sees beside them.
async fn shown_to(
    door: &TalkDoor,
    talk: &StoredTalk,
    reader: Uuid,
    lines: Vec<NamedRoomLine>,
) -> Result<Vec<ShownLine>, Problem> {
    let reasons = door.talks.withheld_reasons(talk, reader, &lines).await?;
    Ok(with_help(&door.talks.worlds, &talk.room, reader, lines)
        .zip(reasons)
        .map(|(line, withheld)| ShownLine { withheld, ..line })
        .collect())
}

/// A page of what `reader` has said and heard in a talk.
pub(crate) async fn lines_json(
    door: &TalkDoor,
    talk: &StoredTalk,
    reader: Uuid,
    page: LinePage,
) -> Result<Response, Problem> {
    let mut _turn = list_turn().await;
    let lines = match door.talks.lines_unless_large(talk, reader, page).await? {
        Some(lines) => lines,
        None => {
            drop(_turn);
            _turn = file_turn().await;
            door.talks.lines(talk, reader, page).await?
        }
    };

    let is_full = lines.len() == page.limit as usize;
    let next_after = lines.last().filter(|_| is_full).map(|last| last.line.order);

    let lines = shown_to(door, talk, reader, lines).await?.into_iter();
    Ok(match talk.form() {
        TalkForm::Chat => {
            let items = lines.map(LineShape::from).collect();
            Json(LineList { items, next_after }).into_response()
        }
        TalkForm::Room => {
            let items = lines.map(RoomLineShape::from).collect();
            Json(RoomLineList { items }).into_response()
        }
    })
}

pub(crate) async fn say(
    person: Person,
    State(door): State<TalkDoor>,
    TalkPath(form, talk): TalkPath,
    headers: HeaderMap,
    JsonBody(body): JsonBody<SaidRoomLine>,
) -> Result<Response, Problem> {
    let id = body.id.map(MessageId);
    let line = typed(body.content, id, body.actions, door.text_bytes_max)?;
    let mut request = line.into_request(&*door.talks.ids);
    // A chat ignores `to` and `whisper`, like any other field that it doesn't have.
    if form == TalkForm::Room {
        request = said(request, body.to.as_ref(), body.whisper.as_ref())?;
    }
    if let SeatRequest::Line(line) = &mut request {
        line.is_owed = true;
    }

    let is_streamed = stream::is_wanted(body.stream, &headers);
    let now = door.auth.clock.now();
    let connection = RequestConnection::to(door, &person, talk, None, is_streamed).await?;
    let request = match request {
        SeatRequest::Line(event) if body.narration == Some(true) => {
            let seat = &connection.client.subscription.seat;
            seat.narrate_for_reaction(&connection.talk, event, now)
                .await?
        }
        other => other,
    };
    respond(connection, request, is_streamed).await
}

pub(crate) async fn events(
    person: Person,
    State(door): State<TalkDoor>,
    TalkPath(form, talk): TalkPath,
    strict: Result<Query<AfterLine>, Problem>,
    Query(query): Query<AfterRoomLine>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let after = match form {
        TalkForm::Chat => strict?.0.after.map(|id| LastLine::Id(MessageId(id))),
        TalkForm::Room => query.after.as_deref().map(last_line),
    };
    let after = stream::last_event(&headers).map(LastLine::Id).or(after);
    let connection = RequestConnection::to(door, &person, talk, after, true).await?;
    Ok(stream::respond(connection, None))
}

pub(crate) async fn stop(
    person: Person,
    State(door): State<TalkDoor>,
    TalkPath(_, talk): TalkPath,
) -> Result<StatusCode, Problem> {
    command(&door, &person, talk, TalkCommand::Stop).await?;
    Ok(StatusCode::NO_CONTENT)
}

pub(crate) async fn dismiss_alarm(
    person: Person,
    State(door): State<TalkDoor>,
    TalkPath(_, talk): TalkPath,
) -> Result<StatusCode, Problem> {
    command(&door, &person, talk, TalkCommand::FalseAlarm).await?;
    Ok(StatusCode::NO_CONTENT)
}

pub(crate) async fn change_line(
    person: Person,
    State(door): State<TalkDoor>,
    LinePath(form, talk, line): LinePath,
    JsonBody(change): JsonBody<LineChange>,
) -> Result<Response, Problem> {
    let edit = TalkCommand::Edit(line, change.edit(door.text_bytes_max)?);
    let TalkOutcome::Changed(line) = command(&door, &person, talk, edit).await? else {
        return Err(Problem::internal());
    };

    let reader = person.account.0;
    let talk = door.talks.find(reader, talk.id.into()).await?;
    let shown = shown_to(&door, &talk, reader, vec![line]).await?.pop();
    let shown = shown.ok_or_else(Problem::internal)?;
    Ok(match form {
        TalkForm::Chat => Json(LineShape::from(shown)).into_response(),
        TalkForm::Room => Json(RoomLineShape::from(shown)).into_response(),
    })
}

pub(crate) async fn delete_line(
    person: Person,
    State(door): State<TalkDoor>,
    LinePath(_, talk, line): LinePath,
) -> Result<StatusCode, Problem> {
    let delete = TalkCommand::Edit(line, LineEdit::Delete);
    command(&door, &person, talk, delete).await?;
    Ok(StatusCode::NO_CONTENT)
}

pub(crate) async fn regenerate(
    person: Person,
    State(door): State<TalkDoor>,
    path: LinePath,
    headers: HeaderMap,
    body: Result<JsonBody<AnswerOptions>, Problem>,
) -> Result<Response, Problem> {
    let instruction = body
        .as_ref()
        .ok()
        .and_then(|JsonBody(options)| options.instruction.as_ref());
    let task = regeneration(path.2, instruction)?;
    rewrite(door, &person, path, task, (&headers, body)).await
}

pub(crate) async fn continue_line(
    person: Person,
    State(door): State<TalkDoor>,
    path: LinePath,
    headers: HeaderMap,
    body: Result<JsonBody<AnswerOptions>, Problem>,
) -> Result<Response, Problem> {
    let task = TalkCommand::Continue(path.2);
    rewrite(door, &person, path, task, (&headers, body)).await
}

/// Asks a character to write. A chat responds with the result, whereas a room responds at once and needs no body.
async fn rewrite(
    door: TalkDoor,
    person: &Person,
    LinePath(form, talk, _): LinePath,
    task: TalkCommand,
    (headers, body): (&HeaderMap, Result<JsonBody<AnswerOptions>, Problem>),
) -> Result<Response, Problem> {
    if form == TalkForm::Room {
        command(&door, person, talk, task).await?;
        return Ok(StatusCode::ACCEPTED.into_response());
    }

    let is_streamed = stream::is_wanted(body?.0.stream, headers);
    let connection = RequestConnection::to(door, person, talk, None, is_streamed).await?;
    respond(connection, SeatRequest::Command(task), is_streamed).await
}

pub(crate) async fn branch(
    person: Person,
    State(door): State<TalkDoor>,
    LinePath(form, talk, line): LinePath,
) -> Result<(StatusCode, Response), Problem> {
    let outcome = command(&door, &person, talk, TalkCommand::Branch(line)).await?;
    let TalkOutcome::Branched(branch) = outcome else {
        return Err(Problem::internal());
    };
    let made = door
        .talks
        .find(person.account.0, TalkRef::new(branch, form));
    let made = talk_json(&door, &person, made.await?).await?;
    Ok((StatusCode::CREATED, made))
}

pub(crate) async fn invite(
    person: Person,
    State(door): State<TalkDoor>,
    TalkPath(_, talk): TalkPath,
) -> Result<Json<RoomShape>, Problem> {
    let (room, code) = door.talks.invite(person.account.0, talk).await?;
    let shape = RoomShape::of(&room, person.account.0, &door.talks.worlds);
    Ok(Json(shape.with_invitation(code)))
}

pub(crate) async fn bring(
    person: Person,
    State(door): State<TalkDoor>,
    TalkPath(_, talk): TalkPath,
    JsonBody(newcomer): JsonBody<RoomNewcomer>,
) -> Result<Json<RoomShape>, Problem> {
    let owner = person.account.0;
    let room = door.talks.bring(owner, talk, &newcomer.character).await?;
    Ok(Json(RoomShape::of(&room, owner, &door.talks.worlds)))
}
