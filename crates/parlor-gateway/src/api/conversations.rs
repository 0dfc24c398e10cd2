//! Conversations: start, read, close.

use crate::access::Viewer;
use crate::admission::NetworkAllowance;
use crate::described::ToSchema;
use crate::extract::{Id, JsonBody, Path};
use crate::json::{Conversation, Started};
use crate::limits::RequestLimits;
use crate::openapi::errors::{IdErrors, OperatorErrors, WorldErrors};
use crate::problem::{Problem, excerpt};
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use parlor_macros::operation;
use parlor_model::talks::plot::FactPoster;
use parlor_model::{self as model, ConversationId, Slug};
use parlor_services::director::StartRequest;
use parlor_world::World;
use serde::{Deserialize, Serialize};
use sha2::{Digest, Sha256};
use uuid::Uuid;

/// The header that makes a start idempotent.
const IDEMPOTENCY_KEY: &str = "idempotency-key";
/// The maximum length of an idempotency key, in bytes.
const KEY_BYTES_MAX: usize = 200;

/// A request for a conversation; omitted fields are drawn by the world's dice.
#[derive(Debug, Default, Serialize, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
#[schema(example = json!({"from": "ross", "to": "rachel", "topic": "the dinosaur exhibit"}))]
pub(crate) struct StartConversation {
    /// Who begins: slug or display name.
    from: Option<String>,
    /// With whom: slug or display name.
    to: Option<String>,
    /// About what.
    topic: Option<String>,
    /// The first line, said by `from`.
    message: Option<String>,
}

/// Start a conversation
///
/// Answers as soon as the start is on disk; the characters talk on their own. With an
/// `Idempotency-Key` the same request gives the same answer and starts nothing new, for a day at
/// least, also after a restart of the server. An empty body is `{}`. If a topic or a message comes from somebody who is no
/// operator and has no key, the conversation is not recalled in people's talks.
#[operation(post, path = "/api/worlds/{world}/conversations", tag = "conversations",
    params(
        ("world" = String, Path, description = "Slug of the world.", example = "friends"),
        ("Idempotency-Key" = Option<String>, Header,
            pattern = "^[!-~]{1,200}$",
            description = "1 to 200 visible ASCII characters of the caller's choice."),
    ),
    request_body(content = StartConversation, description = "May be empty."),
    responses(
        (status = 202, body = Started, description = "Started.",
            headers(("location" = String, description = "Path of the conversation."))),
        (status = 400, description = "`invalid_idempotency_key`"),
        (status = 429, description = "`network_limit`: a caller without an account or a key has used up its day"),
        (status = 422,
            description = "`unknown_character` (with the cast), `not_public`, `same_character`, `message_too_long`, `topic_too_long` (with the limit), `invalid_text`, `idempotency_key_reused`, `refused`"),
        WorldErrors,
    ))]
pub(crate) async fn start(
    viewer: Viewer,
    allowance: NetworkAllowance,
    State(app): State<AppState>,
    Path(world): Path<String>,
    headers: HeaderMap,
    JsonBody(body): JsonBody<StartConversation>,
) -> Result<Response, Problem> {
    let world = app.enter(&viewer, &world)?;
    // Validate before storing the key, so that a caller can fix a request and reuse its key.
    check_start_request(&viewer, app.limits, &world, &body)?;
    app.admit_conversation(&world, &allowance).await?;

    let key = match idempotency_key(&headers)? {
        Some(key) => {
            let request_content = [&body.from, &body.to, &body.topic, &body.message];
            derived_key(&app, &world, key, &request_content).await?
        }
        None => (app.ids)(),
    };

    let is_visitor = viewer.as_poster() == FactPoster::Visitor && !allowance.has_key();
    let request = StartRequest {
        is_of_visitor: is_visitor && (body.topic.is_some() || body.message.is_some()),
        from: body.from,
        to: body.to,
        topic: body.topic,
        message: body.message,
        is_scripted: false,
        payer: viewer.account(),
        key,
    };
    let started = Started::of(app.director.start(&world.name, request).await?);
    let location = format!("/api/conversations/{}", started.conversation_id);
    let location = [(header::LOCATION, location)];
    Ok((StatusCode::ACCEPTED, location, Json(started)).into_response())
}

/// Fails unless the named participants are two different public characters, and the texts are within their limits.
fn check_start_request(
    viewer: &Viewer,
    limits: RequestLimits,
    world: &World,
    body: &StartConversation,
) -> Result<(), Problem> {
    let from = body
        .from
        .as_deref()
        .map(|name| resolve_participant(viewer, world, "from", name))
        .transpose()?;
    let to = body
        .to
        .as_deref()
        .map(|name| resolve_participant(viewer, world, "to", name))
        .transpose()?;
    if from.is_some() && from == to {
        return Err(Problem::refused(
            "same_character",
            "'from' and 'to' are the same character: name two, or leave one out",
        ));
    }

    if let Some(text) = &body.message {
        check_text("message", text, limits.text_bytes_max, "message_too_long")?;
    }
    if let Some(text) = &body.topic {
        check_text("topic", text, limits.topic_bytes_max, "topic_too_long")?;
    }
    Ok(())
}

/// Resolves a participant that the caller named. Conversations between characters are public, so only public
/// characters can take part.
fn resolve_participant<'a>(
    viewer: &Viewer,
    world: &'a World,
    field: &str,
    name: &str,
) -> Result<&'a Slug, Problem> {
    let problem = match viewer.find_named(world, name) {
        Some(character) if character.is_public() => return Ok(&character.slug),
        Some(character) => Problem::refused(
            "not_public",
            format!(
                "'{field}': everybody hears what characters say to each other, and '{}' is not public: make \
                 them public, or talk with them yourself (/ws/{})",
                character.name,
                character.address()
            ),
        ),
        None => {
            let cast: Vec<_> = world
                .public_cast()
                .map(|character| character.address().to_string())
                .collect();
            let detail = format!(
                "'{field}': there is no character '{}' in '{}'; its cast: {}",
                excerpt(name),
                world.name,
                cast.join(", ")
            );
            Problem::refused("unknown_character", detail).with("cast", cast)
        }
    };
    Err(problem.with("field", field))
}

fn check_text(
    field: &str,
    text: &str,
    limit: usize,
    too_long_code: &'static str,
) -> Result<(), Problem> {
    let bytes = text.len();
    if bytes > limit {
        let detail = format!("'{field}' has {bytes} bytes: at most {limit} are allowed");
        let problem = Problem::refused(too_long_code, detail).with("field", field);
        return Err(problem.with("limit", limit));
    }
    if text.trim().is_empty() || text.contains('\0') {
        let detail =
            format!("'{field}' must hold words and no NUL: leave it out to let the dice choose");
        return Err(Problem::refused("invalid_text", detail).with("field", field));
    }
    Ok(())
}

pub(crate) fn idempotency_key(headers: &HeaderMap) -> Result<Option<&str>, Problem> {
    let Some(value) = headers.get(IDEMPOTENCY_KEY) else {
        return Ok(None);
    };
    let is_valid = |key: &str| {
        (1..=KEY_BYTES_MAX).contains(&key.len()) && key.bytes().all(|b| b.is_ascii_graphic())
    };
    match value.to_str() {
        Ok(key) if is_valid(key) => Ok(Some(key)),
        _ => Err(Problem::malformed(
            "invalid_idempotency_key",
            format!("the idempotency key must be 1 to {KEY_BYTES_MAX} visible ASCII characters"),
        )),
    }
}

/// Derives a stable id from the world and the caller's idempotency key. Fails if the caller has already used
/// that key for a different request.
pub(crate) async fn derived_key(
    app: &AppState,
    world: &World,
    key: &str,
    body: &(impl Serialize + Sync),
) -> Result<Uuid, Problem> {
    let scoped_key = format!("{}/{key}", world.name);
    let digest = digest(body);
    let store = &app.store;
    let now = app.clock.now();
    let first_digest = store.remember_key(&scoped_key, &digest, now).await?;
    if first_digest != digest {
        return Err(Problem::refused(
            "idempotency_key_reused",
            "this idempotency key was used for another request: use a new one",
        ));
    }
    Ok(Uuid::new_v5(&Uuid::NAMESPACE_OID, scoped_key.as_bytes()))
}

/// SHA-256 of the request's content, independent of its JSON formatting.
fn digest(body: &impl Serialize) -> String {
    let json = serde_json::to_vec(body).expect("texts are always JSON");
    hex::encode(Sha256::digest(&json))
}

/// A conversation
#[operation(get, path = "/api/conversations/{id}", tag = "conversations",
    params(("id" = Uuid, Path, description = "Id of the conversation.")),
    responses(
        (status = 200, body = Conversation),
        (status = 404, description = "`unknown_conversation`"),
        (status = 410, description = "`archived`"),
        IdErrors,
    ))]
pub(crate) async fn conversation(
    viewer: Viewer,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
) -> Result<Json<model::Conversation>, Problem> {
    Ok(Json(app.conversation(&viewer, id).await?))
}

/// Close a conversation
///
/// A line that is on its way is delivered; nothing more is said. Closing a closed one changes nothing. For operators.
#[operation(post, path = "/api/conversations/{id}/close", tag = "conversations",
    params(("id" = Uuid, Path, description = "Id of the conversation.")),
    responses(
        (status = 200, body = Conversation),
        (status = 404, description = "`unknown_conversation`"),
        (status = 410, description = "`archived`"),
        OperatorErrors, IdErrors,
    ))]
pub(crate) async fn close(
    viewer: Viewer,
    State(app): State<AppState>,
    Id(id): Id<ConversationId>,
) -> Result<Json<model::Conversation>, Problem> {
    // A conversation that the caller may not see is reported as unknown, before their rights are checked.
    app.conversation(&viewer, id).await?;
    viewer.require_operator()?;
    Ok(Json(app.director.close(id).await?))
}
