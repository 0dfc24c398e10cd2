//! A person's own account.

mod export;
pub(crate) mod sign_ins;

use crate::api::accounts::json::Account;
use crate::api::chat::characters;
use crate::auth::{Person, signed_out};
use crate::described::ToSchema;
use crate::extract::JsonBody;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use export::PersonExport;
use parlor_macros::operation;
use parlor_model::account::{self, NAME_RULE, is_person_name};
use parlor_model::check_in::is_zone;
use serde::Deserialize;

/// Your account
#[operation(get, path = "/me", tag = "people",
    security(("bearer" = []), ("cookie" = [])),
    responses((status = 200, body = Account)))]
pub(crate) async fn me(
    person: Person,
    State(app): State<AppState>,
) -> Result<Json<Account>, Problem> {
    let account = own(&app, &person).await?;
    let account = Account::with_guest(&*app.store, account).await?;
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
}

/// Change what you are called or your time zone, or refuse gossip
///
/// Characters use the new name from your next connection on. `gossip` holds at once, also in rooms that are open.
#[operation(patch, path = "/me", tag = "people", operation_id = "change_account",
    security(("bearer" = []), ("cookie" = [])), request_body(content = AccountChange),
    responses(
        (status = 200, body = Account),
        (status = 422, description = "`invalid_name`, `invalid_zone`"),
    ))]
pub(crate) async fn change(
    person: Person,
    State(app): State<AppState>,
    JsonBody(body): JsonBody<AccountChange>,
) -> Result<Json<Account>, Problem> {
    if body
        .zone
        .as_ref()
        .is_some_and(|zone| !zone.is_empty() && !is_zone(zone))
    {
        let detail = "'zone' must be the name of a time zone, such as Europe/Lisbon";
        return Err(Problem::refused("invalid_zone", detail).with("field", "zone"));
    }

    if let Some(name) = body.name {
        let name = match name.trim() {
            "" => person.username.as_str(),
            name if is_person_name(name) => name,
            _ => return Err(Problem::refused("invalid_name", NAME_RULE)),
        };
        app.store.set_name(person.account, name).await?;
    }
    if let Some(gossip) = body.gossip {
        app.store.set_gossip(person.account, gossip).await?;
    }
    if let Some(zone) = body.zone.as_deref() {
        let zone = Some(zone).filter(|zone| !zone.is_empty());
        app.store.set_zone(person.account.0, zone).await?;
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
) -> Result<Response, Problem> {
    app.auth.is_still(&person).await?;
    let account = own(&app, &person).await?;
    let body = export::body(&app, account).await?;
    let file = "attachment; filename=\"parlor-export.json\"";
    let headers = [
        (header::CONTENT_TYPE, "application/json"),
        (header::CACHE_CONTROL, "no-store"),
        (header::CONTENT_DISPOSITION, file),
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
    app.auth.is_still(&person).await?;
    if app.talks.delete_person(person.account.0).await? {
        app.auth.ended.look().await;
        characters::refresh_casts(&app).await;
        Ok(StatusCode::NO_CONTENT)
    } else {
        Err(signed_out())
    }
}

/// Loads the caller's account, which may have just been deleted.
pub(crate) async fn own(app: &AppState, person: &Person) -> Result<account::Account, Problem> {
    let account = app.store.account(person.account).await?;
    account.ok_or_else(signed_out)
}
