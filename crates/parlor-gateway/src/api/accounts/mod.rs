//! Signing up, in and out, and a person's own account.

pub(crate) mod backend;
pub(crate) mod guests;
pub(crate) mod json;
pub(crate) mod me;
pub(crate) mod sign_in;

use axum::http::header;
use axum::response::{IntoResponse, Response};

/// Marks a response as not to be cached.
fn no_store(answer: impl IntoResponse) -> Response {
    ([(header::CACHE_CONTROL, "no-store")], answer).into_response()
}
