//! Signing in as a guest. The `auth` role also serves this on its own.

use super::sign_in::{SignedIn, signed_in_response};
use crate::auth::{AuthService, ClientAddress, user_agent};
use crate::operator::FromHere;
use crate::problem::Problem;
use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::Response;
use parlor_macros::operation;

/// Sign in as a guest
///
/// Sets a cookie as `POST /session` does. A guest may say ten lines in worlds that have `guests`, or any number if they
/// came from the server's own machine. Signing up or in with the cookie keeps their talks. A caller who is already
/// signed in stays signed in as before.
#[operation(post, path = "/guests", tag = "people",
    responses(
        (status = 200, body = SignedIn, description = "They are signed in."),
        (status = 403, description = "`no_guests`"),
        (status = 429, description = "`too_many_tries`"),
    ))]
pub(crate) async fn come_as_guest(
    State(service): State<AuthService>,
    ClientAddress(address): ClientAddress,
    FromHere(is_here): FromHere,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let (account, token) = match service.account_of_cookie(&headers).await? {
        Some(signed_in) => signed_in,
        None => {
            service
                .welcome_guest(address, is_here, user_agent(&headers))
                .await?
        }
    };
    signed_in_response(&service, account, &token, &headers).await
}
