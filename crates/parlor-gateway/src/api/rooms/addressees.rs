//! Says who would answer a line, before it is sent.

use crate::auth::Person;
use crate::described::ToSchema;
use crate::extract::{Id, JsonBody};
use crate::openapi::errors::{IdErrors, RoomErrors};
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_model::talks::talk::SeatNumber;
use parlor_model::{ConversationId, TalkKind};
use parlor_talks::TalkRef;
use serde::{Deserialize, Serialize};

/// A line that has not been said yet.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"content": "*I hand Ross the map.*"}))]
pub(crate) struct DraftLine {
    /// Its text, which may be empty.
    content: String,
}

/// Whom a line would be addressed to.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct LineAddressees {
    /// Their seats, in the order in which they would answer. If there is none, whoever has most to say answers.
    #[schema(value_type = Vec<u32>)]
    to: Vec<SeatNumber>,
}

/// See who would answer a line
///
/// The line is neither said nor stored.
#[operation(post, path = "/me/rooms/{id}/addressees", tag = "rooms", security(("bearer" = []), ("cookie" = [])),
    params(("id" = Uuid, Path, description = "Id of the room.")),
    request_body(content = DraftLine),
    responses((status = 200, body = LineAddressees), IdErrors, RoomErrors))]
pub(crate) async fn line_addressees(
    person: Person,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
    JsonBody(line): JsonBody<DraftLine>,
) -> Result<Json<LineAddressees>, Problem> {
    // A longer line could not be said, so the rest of it is not worth reading.
    let text = &line.content[..line.content.floor_char_boundary(app.limits.text_bytes_max)];
    let room = TalkRef::new(id, TalkKind::Room);
    let to = app.talks.addressees(person.account.0, room, text).await?;
    Ok(Json(LineAddressees { to }))
}
