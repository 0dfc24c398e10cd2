//! Signing in as a guest. The `auth` role also serves this on its own.

use super::sign_in::{SignedIn, signed_in_now};
use crate::auth::{AuthService, ClientAddress, no_guests};
use crate::options::{AuthMode, GatewayOptions};
use crate::problem::Problem;
use axum::Router;
use axum::extract::State;
use axum::http::HeaderMap;
use axum::response::Response;
use axum::routing::post;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

const PATH: &str = "/guests";

pub(crate) fn router() -> OpenApiRouter<AuthService> {
    OpenApiRouter::new().routes(routes!(come_as_guest))
}

/// The gateway's version of the route: only a gateway knows whether any world allows guests.
pub(crate) fn in_gateway(options: &GatewayOptions) -> Router {
    let worlds = options.worlds.all();
    if !worlds.iter().any(|world| world.visiting.guests) {
        return Router::new().route(PATH, post(async || no_guests()));
    }
    match &options.sign_in {
        AuthMode::Here(service) => router().with_state(service.clone()).into(),
        AuthMode::There(forward) => forward.clone().router(&[PATH]),
    }
}

/// Sign in as a guest
///
/// Sets a cookie as `POST /session` does. A guest may say ten lines in worlds that have `guests`; signing up or in with
/// the cookie keeps their talks. A caller who is already signed in stays signed in as before.
#[utoipa::path(post, path = "/guests", tag = "people",
    responses(
        (status = 200, body = SignedIn, description = "They are signed in."),
        (status = 403, description = "`no_guests`"),
        (status = 429, description = "`too_many_tries`"),
    ))]
async fn come_as_guest(
    State(service): State<AuthService>,
    origin: ClientAddress,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let (account, token) = match service.on_page(&headers).await? {
        Some(signed_in) => signed_in,
        None => service.welcome_guest(origin.0, &headers).await?,
    };
    signed_in_now(&service, account, &token, &headers).await
}
