//! Lists the lines of a talk, a page at a time.

use super::state::{RouteFamily, TalkHandlerState, TalkPath};
use crate::api::{page_limit, parse_cursor};
use crate::auth::Person;
use crate::described::IntoParams;
use crate::extract::Query;
use crate::problem::Problem;
use crate::responses::ReadPermit;
use crate::ws::line::{LineList, LineShape, RoomLineList, RoomLineShape, ShownLine, with_help};
use axum::Json;
use axum::extract::State;
use axum::response::{IntoResponse, Response};
use parlor_model::talks::talk::{NamedTalkLine, Talk};
use parlor_ports::page::Cursor;
use parlor_talks::LinePage;
use serde::Deserialize;
use uuid::Uuid;

/// The major part of a cursor whose pages go on to later lines, and of one whose pages go back to earlier ones.
const FORWARDS: i64 = 0;
const BACKWARDS: i64 = 1;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct LinesQuery {
    /// Only lines with a greater order than this.
    after: Option<u32>,
    /// Only lines with a smaller order than this. Without `after`, the pages begin with the latest and go back.
    before: Option<u32>,
    /// Maximum number of items.
    #[param(minimum = 1, maximum = 200, default = 50)]
    limit: Option<u32>,
    /// The `nextCursor` of the previous page.
    cursor: Option<String>,
}

impl LinesQuery {
    pub(crate) fn page(&self) -> Result<LinePage, Problem> {
        let mut page = LinePage {
            after: self.after,
            before: self.before,
            limit: page_limit(self.limit)?,
        };
        if let Some(Cursor { major, minor }) =
            self.cursor.as_deref().map(parse_cursor).transpose()?
        {
            let order = Some(u32::try_from(minor).unwrap_or(u32::MAX));
            match major {
                BACKWARDS => page.before = order,
                _ => page.after = order,
            }
        }
        Ok(page)
    }
}

/// The cursor for the page that follows these lines of a talk, if there may be one.
pub(crate) fn next_cursor(talk: &Talk, page: LinePage, lines: &[NamedTalkLine]) -> Option<String> {
    let first = lines.first()?.line.order;
    let last = lines.last()?.line.order;
    let (major, order, has_more) = match (page.after, page.before) {
        (None, Some(_)) => (BACKWARDS, first, first > 1),
        _ => (FORWARDS, last, last < talk.state.lines),
    };

    let is_page_full = lines.len() == page.limit as usize;
    if !has_more || !is_page_full {
        return None;
    }
    let minor = order.into();
    Some(Cursor { major, minor }.to_string())
}

pub(crate) async fn lines(
    person: Person,
    State(state): State<TalkHandlerState>,
    path: TalkPath,
    Query(query): Query<LinesQuery>,
    permit: ReadPermit,
) -> Result<Response, Problem> {
    let talk = state.find(&person, path).await?;
    lines_json(
        &state,
        &talk,
        person.account.0,
        query.page()?,
        path.family,
        &permit,
    )
    .await
}

/// Lines with the help and the marks that this reader sees beside them.
pub(super) async fn shown_to(
    state: &TalkHandlerState,
    talk: &Talk,
    reader: Uuid,
    lines: Vec<NamedTalkLine>,
) -> Result<Vec<ShownLine>, Problem> {
    let reasons = state.talks.withheld_reasons(talk, reader, &lines).await?;
    Ok(with_help(&state.talks.worlds, talk, reader, lines)
        .zip(reasons)
        .map(|(line, withheld)| ShownLine { withheld, ..line })
        .collect())
}

/// A page of what `reader` has said and heard in a talk.
pub(crate) async fn lines_json(
    state: &TalkHandlerState,
    talk: &Talk,
    reader: Uuid,
    page: LinePage,
    family: RouteFamily,
    permit: &ReadPermit,
) -> Result<Response, Problem> {
    let lines = match state.talks.lines_unless_large(talk, reader, page).await? {
        Some(lines) => lines,
        None => {
            // The page is large, so it is read under a permit for large reads.
            permit.exchange_for_large().await;
            state.talks.lines(talk, reader, page).await?
        }
    };

    let is_full = lines.len() == page.limit as usize;
    let next_after = lines.last().filter(|_| is_full).map(|last| last.line.order);
    let next_cursor = next_cursor(talk, page, &lines);

    let lines = shown_to(state, talk, reader, lines).await?.into_iter();
    Ok(match family {
        RouteFamily::Sessions => Json(LineList {
            items: lines.map(LineShape::from).collect(),
            next_after,
            next_cursor,
        })
        .into_response(),
        RouteFamily::Rooms => {
            let items = lines.map(RoomLineShape::from).collect();
            Json(RoomLineList { items, next_cursor }).into_response()
        }
    })
}
