//! A person's own account.

mod export;
pub(crate) mod sign_ins;

use crate::api::accounts::json::Account;
use crate::auth::Person;
use crate::described::ToSchema;
use crate::extract::JsonBody;
use crate::problem::Problem;
use crate::responses::parts::PartMaker;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use export::PersonExport;
use futures::TryFutureExt;
use parlor_accounts::AccountEdit;
use parlor_macros::operation;
use parlor_model::talks::talk_options::checked_note;
use parlor_services::talk::error::TalkError;
use serde::Deserialize;

/// Your account
#[operation(get, path = "/me", tag = "people",
    security(("bearer" = []), ("cookie" = [])),
    responses((status = 200, body = Account)))]
pub(crate) async fn me(
    person: Person,
    State(app): State<AppState>,
) -> Result<Json<Account>, Problem> {
    let account = app.auth.account_of(&person).await?;
    let account = Account::with_details(&*app.store, account).await?;
    Ok(Json(account))
}

/// Changes to an account.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(deny_unknown_fields, default)]
#[schema(example = json!({"name": "Marla"}))]
pub(crate) struct AccountChange {
    /// What characters call you: 1 to 100 characters in one line, none of them hidden. An empty string removes the
    /// name. Unchanged if omitted.
    name: Option<String>,
    /// False: characters pass on nothing that you say. Unchanged if omitted.
    gossip: Option<bool>,
    /// Your time zone, such as `Europe/Lisbon`: characters know the date by it. An empty string removes it. Unchanged
    /// if omitted.
    zone: Option<String>,
    /// The author's note for your talks with cards that have none. It doesn't apply in a game, or while another person
    /// listens. An empty string removes it. Unchanged if omitted.
    #[schema(max_length = 2000)]
    default_note: Option<String>,
}

/// Change what you are called, your time zone or your default note, or refuse gossip
///
/// Characters use the new name from your next connection on. `gossip` holds at once, also in rooms that are open.
#[operation(patch, path = "/me", tag = "people", operation_id = "change_account",
    security(("bearer" = []), ("cookie" = [])), request_body(content = AccountChange),
    responses(
        (status = 200, body = Account),
        (status = 422, description = "`invalid_name`, `invalid_note`, `invalid_zone`"),
    ))]
pub(crate) async fn change(
    person: Person,
    State(app): State<AppState>,
    JsonBody(body): JsonBody<AccountChange>,
) -> Result<Json<Account>, Problem> {
    let note = body
        .default_note
        .as_deref()
        .map(checked_note)
        .transpose()
        .map_err(TalkError::from)?;
    let edit = AccountEdit {
        name: body.name.as_deref(),
        gossip: body.gossip,
        zone: body.zone.as_deref(),
    };
    app.auth.change_account(&person, edit).await?;
    if let Some(note) = note {
        app.store.set_default_note(person.account.0, &note).await?;
    }
    me(person, State(app)).await
}

/// Export everything that is stored about you
#[operation(get, path = "/me/export", tag = "people", operation_id = "export",
    security(("bearer" = []), ("cookie" = [])),
    responses((status = 200, body = PersonExport, description = "It holds no secrets: no password, no token.")))]
pub(crate) async fn export_account(
    person: Person,
    State(app): State<AppState>,
    parts: PartMaker,
) -> Result<Response, Problem> {
    app.auth.check_still_signed_in(&person).await?;
    let account = app.auth.account_of(&person).await?;
    let body = export::body(&app, account, parts).await?;
    let disposition = "attachment; filename=\"parlor-export.json\"";
    let headers = [
        (header::CONTENT_TYPE, "application/json"),
        (header::CACHE_CONTROL, "no-store"),
        (header::CONTENT_DISPOSITION, disposition),
    ];
    Ok((headers, body).into_response())
}

/// Delete your account
///
/// Permanently deletes it with all its data, and ends all your tokens and connections.
#[operation(delete, path = "/me", tag = "people",
    security(("bearer" = []), ("cookie" = [])),
    responses((status = 204, description = "It is gone.")))]
pub(crate) async fn delete(
    person: Person,
    State(app): State<AppState>,
) -> Result<StatusCode, Problem> {
    // This future does nothing until `delete_account` awaits it.
    let deletion = app
        .talks
        .delete_person(person.account.0)
        .map_err(Problem::from);
    app.auth.delete_account(&person, deletion).await?;
    app.characters.refresh_casts().await;
    Ok(StatusCode::NO_CONTENT)
}
