//! Identifies the caller by the key sent with the request.

use super::OpenAiState;
use crate::access::Viewer;
use crate::admission::NetworkAllowance;
use crate::auth::bearer;
use crate::problem::Problem;
use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use parlor_accounts::AccountError;
use parlor_ports::keys::KEY_TAG;
use parlor_world::World;

/// The caller: a program with a key, a person with an access token, or anonymous. A key belongs to no account, so it
/// gives no access to people's private characters.
pub(super) struct Caller {
    pub(super) viewer: Viewer,
    pub(super) allowance: NetworkAllowance,
}

impl FromRequestParts<OpenAiState> for Caller {
    type Rejection = Problem;

    /// Clients of this API always send some key. One that isn't ours is ignored; one that looks like ours must be
    /// valid, even in open worlds.
    async fn from_request_parts(parts: &mut Parts, state: &OpenAiState) -> Result<Self, Problem> {
        let viewer = match bearer(&parts.headers) {
            Some(text) if text.starts_with(KEY_TAG) => {
                Viewer::from(Some(state.app.auth.key(text).await?))
            }
            // An access token is a JWT, which has three parts.
            Some(text) if text.split('.').count() == 3 => {
                Viewer::with_token(text, &state.app.auth).await
            }
            _ => Viewer::from(None),
        };
        Ok(Self {
            viewer,
            allowance: NetworkAllowance::of_request(parts),
        })
    }
}

/// The error for a world that is not open to everybody.
pub(super) fn key_required(world: &World) -> Problem {
    Problem::from(AccountError::InvalidKey(format!(
        "the world '{}' is not open to everybody: send an API key ('parlor key create' makes one) as \
         'Authorization: Bearer pk-..'",
        world.name
    )))
}
