//! Lets an app's backend sign in its own users with an API key.

use super::json::Account;
use super::no_store;
use crate::api::trimmed;
use crate::auth::{AuthService, FormOrJson, bearer};
use crate::described::ToSchema;
use crate::openapi::errors::FormErrors;
use crate::problem::Problem;
use axum::Json;
use axum::extract::{FromRequestParts, State};
use axum::http::request::Parts;
use axum::response::Response;
use parlor_accounts::{ACCESS_LIFE, AccountError, TokenRights};
use parlor_macros::operation;
use serde::{Deserialize, Serialize};

const REMEDY: &str = "'parlor key create --people' makes one";

/// A caller whose API key is allowed to sign people in.
pub(crate) struct Backend;

impl FromRequestParts<AuthService> for Backend {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, service: &AuthService) -> Result<Self, Problem> {
        let secret = bearer(&parts.headers).ok_or_else(|| {
            AccountError::InvalidKey(format!(
                "send a backend's key as 'Authorization: Bearer pk-..': {REMEDY}"
            ))
        })?;
        let key = service.auth.key(secret).await?;
        if key.can_sign_people_in {
            return Ok(Self);
        }
        let detail = format!("this key can't sign people in: {REMEDY} that can");
        Err(Problem::forbidden("not_a_backend", detail))
    }
}

/// One of a backend's users.
#[derive(Debug, Deserialize, ToSchema)]
#[schema(example = json!({"user": "player-4711", "name": "Marla"}))]
pub(crate) struct BackendUser {
    /// Their id in the backend, 1 to 255 bytes. The same id always gives the same account.
    user: String,
    /// What characters call them. Unchanged if omitted.
    name: Option<String>,
    /// True: the tokens may also edit, narrate and save in a world with `players_only_play`. Keep them on your backend.
    may_edit: Option<bool>,
}

/// The tokens that a backend passes on to its user.
#[derive(Debug, Serialize, ToSchema)]
struct UserTokens {
    /// To be sent as `Authorization: Bearer ..`.
    access_token: String,
    /// `bearer`
    token_type: &'static str,
    /// Seconds until the access token expires.
    expires_in: i64,
    /// Can be used once, with `POST /refresh`, which returns the next one.
    refresh_token: String,
    /// The account that the tokens belong to.
    account: Account,
}

/// Sign in a user of your own backend
///
/// Needs a key from `parlor key create --people`. Creates the account if it doesn't exist, even if signing up is
/// closed.
#[operation(post, path = "/api/tokens", tag = "people", security(("bearer" = [])), request_body(content = BackendUser),
    responses(
        (status = 200, body = UserTokens, description = "They are signed in."),
        (status = 401, description = "`invalid_api_key`"),
        (status = 403, description = "`not_a_backend`, `account_suspended`"),
        (status = 422, description = "`invalid_user`, `invalid_name`"),
        FormErrors,
    ))]
pub(crate) async fn create_tokens(
    _: Backend,
    State(service): State<AuthService>,
    FormOrJson(body): FormOrJson<BackendUser>,
) -> Result<Response, Problem> {
    let name = trimmed(body.name.as_deref());
    let rights = match body.may_edit {
        Some(true) => TokenRights::Editor,
        _ => TokenRights::Player,
    };
    let (account, pair) = service.vouched_for(&body.user, name, rights).await?;
    let tokens = UserTokens {
        access_token: pair.access,
        token_type: "bearer",
        expires_in: ACCESS_LIFE.num_seconds(),
        refresh_token: pair.refresh.reveal(),
        account: Account::of(account),
    };
    Ok(no_store(Json(tokens)))
}
