//! The errors that several routes share, each written once.
//!
//! A route lists only its own codes. For each guard that it calls, it names one of the sets below in its
//! `responses(..)`. The errors that follow from its method, query, body and `security` are added by [`add_shared`].

use crate::quota::is_counted;
use axum::http::Method;
use std::collections::{BTreeMap, BTreeSet};
use utoipa::IntoResponses;
use utoipa::openapi::path::{Operation, ParameterIn};
use utoipa::openapi::security::SecurityRequirement;
use utoipa::openapi::{RefOr, Response};

/// Each entry is a status, a space and a code.
type Errors = &'static [&'static str];

const QUERY: Errors = &["400 invalid_query", "400 unknown_field"];
const BODY: Errors = &["400 broken_body", "413 body_too_large"];
const JSON: Errors = &[
    "400 invalid_json",
    "400 unknown_field",
    "400 wrong_type",
    "415 not_json",
];
const SIGN_IN: Errors = &["401 sign_in_required", "401 invalid_token"];

/// utoipa keeps one response per key, so a set uses its whole entries as keys until [`add_shared`] merges them.
macro_rules! error_sets {
    ($($(#[$doc:meta])* $name:ident = $($errors:expr),+;)*) => {$(
        $(#[$doc])*
        pub(crate) struct $name;

        impl IntoResponses for $name {
            fn responses() -> BTreeMap<String, RefOr<Response>> {
                let errors = std::iter::empty()$(.chain($errors))+;
                errors.map(|error| (error.to_string(), Response::new("").into())).collect()
            }
        }
    )*};
}

error_sets! {
    /// The extractors `Id` and `LinePath`.
    IdErrors = ["400 invalid_id"];
    /// The extractor `FormOrJson`.
    FormErrors = ["400 invalid_form"];
    /// The extractor `Admin`.
    AdminErrors = SIGN_IN, &["403 not_admin"];
    /// The extractor `Operator`, and `Viewer::require_operator`.
    OperatorErrors = ["403 not_operator", "403 ops_off"];
    /// A request to the model connector.
    ConnectErrors = ["409 model_is_set", "409 roles_apart", "409 recording", "422 invalid_model"];
    /// `AppState::enter`.
    WorldErrors = SIGN_IN, &["403 not_admin", "404 unknown_world"];
    /// `CompanionWorld::of`.
    CompanionErrors = ["404 unknown_world", "404 no_companions"];
    /// A question about feeds to the bot API.
    FeedErrors = ["404 no_bots", "404 no_feeds"];
    /// A request to the chat service about a session.
    SessionErrors = ["404 unknown_session", "404 no_talks_here"];
    /// A command to the room service.
    RoomErrors = ["404 unknown_room", "404 no_rooms_here", "429 too_fast"];
}

/// Appends the codes of the operation's sets, and those that its shape implies, to its own.
pub(super) fn add_shared(operation: &mut Operation, method: &Method, path: &str) {
    let implied = implied_errors(operation);
    // The keys are plain statuses, and the entries of error sets, which consist of a status, a space and a code.
    let responses = &mut operation.responses.responses;
    let mut errors: BTreeSet<String> = responses.keys().cloned().collect();
    errors.extend(implied.into_iter().map(str::to_owned));
    let is_for_people = errors.contains("401 sign_in_required");
    if is_for_people || is_counted(method, path) {
        errors.insert("429 too_fast".to_owned());
    }
    if is_for_people && matches!(*method, Method::POST | Method::PUT | Method::PATCH) {
        errors.insert("409 storage_full".to_owned());
    }
    if method != Method::GET {
        errors.insert("403 cross_site".to_owned());
        if is_for_people {
            errors.insert("403 csrf".to_owned());
        }
    }

    // Each entry with a code is merged into the description of the response for its status.
    responses.retain(|key, _| !key.contains(' '));
    for (status, code) in errors.iter().filter_map(|error| error.split_once(' ')) {
        let response = responses.entry(status.to_owned());
        if let RefOr::T(response) = response.or_insert_with(|| Response::new("").into())
            && !response.description.contains(&format!("`{code}`"))
        {
            if !response.description.is_empty() {
                response.description.push_str(", ");
            }
            response.description.push_str(&format!("`{code}`"));
        }
    }
}

/// The errors that follow from an operation's query, body and `security`.
fn implied_errors(operation: &Operation) -> Vec<&'static str> {
    let mut errors = Vec::new();
    for parameter in operation.parameters.iter().flatten() {
        if let RefOr::T(parameter) = parameter
            && parameter.parameter_in == ParameterIn::Query
        {
            errors.extend(QUERY);
            if parameter.name == "cursor" {
                errors.push("400 invalid_cursor");
            }
        }
    }
    if let Some(RefOr::T(body)) = &operation.request_body {
        errors.extend(BODY);
        if body.content.contains_key("application/json") {
            errors.extend(JSON);
        }
    }
    let cookie = SecurityRequirement::new("cookie", Vec::<String>::new());
    let security = operation.security.as_deref().unwrap_or_default();
    if security.contains(&cookie) {
        errors.extend(SIGN_IN);
    }
    errors
}
