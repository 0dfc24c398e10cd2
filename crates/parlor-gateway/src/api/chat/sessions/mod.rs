//! Beginning and listing a person's own chats.

pub(crate) mod admin;
pub(crate) mod files;
mod import_cost;

use crate::api::talk::door::TalkDoor;
use crate::api::talk::options::NewSession;
use crate::api::talk::shapes::{LastWords, SessionList, SessionShape};
use crate::api::{cursor, limit};
use crate::auth::{NamedPerson, Person};
use crate::described::IntoParams;
use crate::extract::{JsonBody, Query};
use crate::problem::Problem;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_macros::operation;
use parlor_model::Session;
use parlor_ports::page::Page;
use parlor_talks::{ListedTalk, Talks};
use serde::Deserialize;
use uuid::Uuid;

/// Begin a talk
#[operation(post, path = "/me/sessions", tag = "chat", security(("bearer" = []), ("cookie" = [])),
    request_body(content = NewSession),
    responses(
        (status = 201, body = SessionShape, description = "The talk, with the character's greeting."),
        (status = 404, description = "`unknown_character`, `unknown_persona`, `no_talks_here`"),
        (status = 422, description = "`invalid_title`, `invalid_greeting`, `invalid_note`, `invalid_date`"),
        (status = 429, description = "`too_fast`, `full`"),
    ))]
pub(crate) async fn begin_session(
    person: Person,
    State(door): State<TalkDoor>,
    JsonBody(mut body): JsonBody<NewSession>,
) -> Result<(StatusCode, Json<SessionShape>), Problem> {
    let visitor = door.visitor(&person).await?;
    let talks = door.talks;
    let choices = body.take_choices(&talks, visitor.account).await?;
    let partner = talks.partner(&visitor, body.world.as_deref(), &body.character);
    let partner = partner.await?;

    let name = visitor.name.clone();
    let session = talks.begin_chat(visitor, partner, choices).await?;
    let session = SessionShape::of(Session::clone(&session), &talks.worlds, name.as_deref());
    Ok((StatusCode::CREATED, Json(session)))
}

#[derive(Debug, Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct ListQuery {
    /// Only those with this character (id).
    character_id: Option<Uuid>,
    /// The `nextCursor` of the previous page.
    cursor: Option<String>,
    /// Page size, 1 to 200. Defaults to 50. A page ends early once its greetings have 4 MiB.
    limit: Option<u32>,
}

/// Your talks with characters
#[operation(get, path = "/me/sessions", tag = "chat", security(("bearer" = []), ("cookie" = [])), params(ListQuery),
    responses((status = 200, body = SessionList)))]
pub(crate) async fn my_sessions(
    NamedPerson(person): NamedPerson,
    State(door): State<TalkDoor>,
    Query(query): Query<ListQuery>,
) -> Result<Json<SessionList>, Problem> {
    let name = person.name.as_deref();
    list(
        &door.talks,
        person.account.0,
        name,
        &query,
        LastLines::Shown,
    )
    .await
    .map(Json)
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum LastLines {
    Shown,
    LeftOut,
}

/// A page of a person's chats. `name` is the name by which they are greeted.
async fn list(
    talks: &Talks,
    owner: Uuid,
    name: Option<&str>,
    query: &ListQuery,
    last_lines: LastLines,
) -> Result<SessionList, Problem> {
    let mut page = chats(talks, owner, query, limit(query.limit)?).await?;
    if last_lines == LastLines::Shown {
        talks.add_last_lines(&mut page.items).await?;
    }

    Ok(SessionList {
        items: page
            .items
            .into_iter()
            .filter_map(|listed| shape_of(talks, listed, name))
            .collect(),
        next_cursor: page.next.map(|cursor| cursor.to_string()),
    })
}

async fn chats(
    talks: &Talks,
    owner: Uuid,
    query: &ListQuery,
    limit: u32,
) -> Result<Page<ListedTalk>, Problem> {
    let worlds = talks.worlds.with_stand_ins();
    let with = query.character_id.map(|id| {
        worlds.iter().find_map(|world| {
            let character = world.character_of_id(id)?;
            Some((world.name.clone(), character.slug.clone()))
        })
    });
    if matches!(with, Some(None)) {
        // No character here has this id.
        return Ok(Page::empty());
    }

    let after = query.cursor.as_deref().map(cursor).transpose()?;
    let page = talks.chats_of(owner, with.flatten(), after, limit);
    Ok(page.await?)
}

fn shape_of(talks: &Talks, listed: ListedTalk, name: Option<&str>) -> Option<SessionShape> {
    let mut shape = SessionShape::of(listed.talk.chat?, &talks.worlds, name);
    let last = listed.last.map(|named| named.line);
    shape.last = last.map(|line| LastWords::of(line.role, shape.speaker(line.role), &line.text));
    Some(shape)
}
