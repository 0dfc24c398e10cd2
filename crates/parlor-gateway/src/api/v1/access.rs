//! Who asks, by the key that comes with the request.

use super::OpenAiState;
use crate::access::Viewer;
use crate::auth::{bearer, invalid_key};
use crate::problem::Problem;
use axum::extract::FromRequestParts;
use axum::http::request::Parts;
use parlor_model::World;
use parlor_ports::keys::KEY_SIGN;

/// Whoever asks: a program with a key, a person with an access token, or nobody. A key is nobody's, so what people made for themselves is
/// not for it.
pub(super) struct Caller(pub(super) Viewer);

impl FromRequestParts<OpenAiState> for Caller {
    type Rejection = Problem;

    /// Clients of this API send something as a key in any case. What is none of ours counts as
    /// nothing; what looks like one of ours must be good, in open worlds too.
    async fn from_request_parts(parts: &mut Parts, talks: &OpenAiState) -> Result<Self, Problem> {
        match bearer(&parts.headers) {
            Some(text) if text.starts_with(KEY_SIGN) => {
                let key = talks.app.auth.key(text).await?;
                Ok(Self(Viewer::from(Some(key))))
            }
            Some(text) if text.split('.').count() == 3 => {
                Ok(Self(Viewer::with_token(text, &talks.app.auth).await))
            }
            _ => Ok(Self(Viewer::from(None))),
        }
    }
}

/// For a world that is not open to everybody.
pub(super) fn key_required(world: &World) -> Problem {
    invalid_key(&format!(
        "the world '{}' is not open to everybody: send an API key ('parlor key create' makes one) as \
         'Authorization: Bearer pk-..'",
        world.name
    ))
}
