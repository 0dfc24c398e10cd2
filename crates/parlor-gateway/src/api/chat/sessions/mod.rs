//! Beginning and listing a person's own chats.

pub(crate) mod admin;
pub(crate) mod files;
mod import_cost;

use crate::api::talk::options::NewSession;
use crate::api::talk::session_shapes::{SessionList, SessionShape};
use crate::api::talk::shapes::LastWords;
use crate::api::talk::state::TalkHandlerState;
use crate::api::{page_limit, parse_cursor};
use crate::auth::{NamedPerson, Person};
use crate::described::IntoParams;
use crate::extract::{JsonBody, Query};
use crate::problem::Problem;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_macros::operation;
use parlor_model::talks::talk::Talk;
use parlor_ports::page::Page;
use parlor_ports::talks::TalkSelection;
use parlor_talks::Talks;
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
    State(state): State<TalkHandlerState>,
    JsonBody(mut body): JsonBody<NewSession>,
) -> Result<(StatusCode, Json<SessionShape>), Problem> {
    let visitor = state.visitor(&person).await?;
    let talks = state.talks;
    let choices = body.take_choices(&talks, visitor.account).await?;
    let partner = talks
        .partner(&visitor, body.world.as_deref(), &body.character)
        .await?;

    let chat = talks.begin_chat(visitor, partner, choices).await?;
    Ok((
        StatusCode::CREATED,
        Json(SessionShape::of(&chat, &talks.worlds)?),
    ))
}

#[derive(Debug, Default, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct ListQuery {
    /// Only those with this character (id).
    character_id: Option<Uuid>,
    /// The `nextCursor` of the previous page.
    cursor: Option<String>,
    /// Page size, 1 to 200. Defaults to 50.
    limit: Option<u32>,
}

/// Your talks with characters
#[operation(get, path = "/me/sessions", tag = "chat", security(("bearer" = []), ("cookie" = [])), params(ListQuery),
    responses((status = 200, body = SessionList)))]
pub(crate) async fn my_sessions(
    NamedPerson(person): NamedPerson,
    State(state): State<TalkHandlerState>,
    Query(query): Query<ListQuery>,
) -> Result<Json<SessionList>, Problem> {
    let name = person.name.as_deref();
    list_chats(
        &state.talks,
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
async fn list_chats(
    talks: &Talks,
    owner: Uuid,
    name: Option<&str>,
    query: &ListQuery,
    last_lines: LastLines,
) -> Result<SessionList, Problem> {
    let page = read_chats(talks, owner, query, page_limit(query.limit)?).await?;
    let last_line_of_each = match last_lines {
        LastLines::Shown => talks.last_lines(&page.items, owner).await?,
        LastLines::LeftOut => vec![None; page.items.len()],
    };

    let mut items = Vec::new();
    for (mut chat, last_line) in page.items.into_iter().zip(last_line_of_each) {
        chat.fill_in_owner_name(name);
        let mut shape = SessionShape::of(&chat, &talks.worlds)?;
        shape.last =
            last_line.map(|line| LastWords::of(line.role, shape.speaker(line.role), &line.text));
        items.push(shape);
    }
    Ok(SessionList {
        items,
        next_cursor: page.next.map(|cursor| cursor.to_string()),
    })
}

/// A page of the owner's chats, with one character if the query names one.
async fn read_chats(
    talks: &Talks,
    owner: Uuid,
    query: &ListQuery,
    limit: u32,
) -> Result<Page<Talk>, Problem> {
    let selection = match query.character_id {
        None => Some(TalkSelection::Chats),
        Some(id) => talks.worlds.with_placeholders().iter().find_map(|world| {
            Some(TalkSelection::ChatsWith {
                character: world.character_of_id(id)?.slug.clone(),
                world: world.name.clone(),
            })
        }),
    };
    let Some(selection) = selection else {
        // No character here has this id.
        return Ok(Page::empty());
    };

    let after = query.cursor.as_deref().map(parse_cursor).transpose()?;
    Ok(talks.talks_of(owner, &selection, after, limit).await?)
}
