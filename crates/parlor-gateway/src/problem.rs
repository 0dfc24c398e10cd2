//! Errors over HTTP: problem details (RFC 9457) with a stable `code`.
//!
//! 400 means that a request is malformed (it can't be parsed), 422 that it is well formed but can't be carried out.

use crate::described::ToSchema;
use axum::Json;
use axum::http::{HeaderName, HeaderValue, StatusCode, header};
use axum::response::{IntoResponse, Response};
use parlor_model::talks::plot::{FACT_CHARS_MAX, FACTS_MAX};
use parlor_ports::PortError;
use parlor_ports::playthroughs::PlaythroughRefusal;
use parlor_services::director::DirectorError;
use parlor_services::talk::error::TalkError;
use parlor_world::plot::AccusationRefusal;
use serde::Serialize;
use serde_json::{Map, Value};
use utoipa::PartialSchema;
use utoipa::openapi::{RefOr, Schema};

/// Media type of a problem.
pub const PROBLEM_JSON: &str = "application/problem+json";

pub(crate) const DISK_FULL: &str =
    "the server's disk is full: ask whoever runs it to free some space, and then try again";

/// Why a request was not carried out (RFC 9457).
#[derive(Debug, Clone, PartialEq)]
pub struct Problem {
    /// Boxed, because every handler's result type has to reserve space for it.
    details: Box<Details>,
    headers: Vec<(HeaderName, HeaderValue)>,
}

/// Why a request was not carried out (RFC 9457).
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
#[schema(example = json!({
    "type": "urn:parlor:problem:unknown_world",
    "title": "Not Found",
    "status": 404,
    "code": "unknown_world",
    "detail": "there is no world 'freinds' on this server; it has: friends"
}))]
struct Details {
    /// `urn:parlor:problem:` and the code.
    #[serde(rename = "type")]
    kind: String,
    /// The status, in words.
    title: String,
    /// The HTTP status.
    #[schema(minimum = 400, maximum = 599)]
    status: u16,
    /// Stable name of the problem, for programs.
    #[schema(value_type = String)]
    code: &'static str,
    /// What is wrong and how to fix it, for people.
    detail: String,
    /// More facts by name (`limit`, `cast`, `didYouMean`).
    #[serde(flatten)]
    #[schema(ignore)]
    facts: Map<String, Value>,
}

#[cfg(test)]
impl PartialSchema for Problem {
    fn schema() -> RefOr<Schema> {
        Details::schema()
    }
}

#[cfg(test)]
impl ToSchema for Problem {}

impl Problem {
    /// A problem with this `code`; `detail` says what is wrong and how to fix it.
    pub fn new(status: StatusCode, code: &'static str, detail: impl Into<String>) -> Self {
        let details = Details {
            kind: format!("urn:parlor:problem:{code}"),
            title: status.canonical_reason().unwrap_or("Error").to_owned(),
            status: status.as_u16(),
            code,
            detail: detail.into(),
            facts: Map::new(),
        };
        Self {
            details: Box::new(details),
            headers: Vec::new(),
        }
    }

    /// The request can't be parsed.
    pub fn malformed(code: &'static str, detail: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, code, detail)
    }

    /// The request is well formed but can't be carried out.
    pub fn refused(code: &'static str, detail: impl Into<String>) -> Self {
        Self::new(StatusCode::UNPROCESSABLE_ENTITY, code, detail)
    }

    /// There is nothing of that name.
    pub fn not_found(code: &'static str, detail: impl Into<String>) -> Self {
        Self::new(StatusCode::NOT_FOUND, code, detail)
    }

    /// The caller may not do this.
    pub fn forbidden(code: &'static str, detail: impl Into<String>) -> Self {
        Self::new(StatusCode::FORBIDDEN, code, detail)
    }

    /// The request clashes with the current state of things.
    pub fn conflict(code: &'static str, detail: impl Into<String>) -> Self {
        Self::new(StatusCode::CONFLICT, code, detail)
    }

    /// A service behind the gateway is unavailable; the caller should retry soon.
    pub fn unavailable(detail: impl Into<String>) -> Self {
        Self::new(StatusCode::SERVICE_UNAVAILABLE, "unavailable", detail)
            .with_header(header::RETRY_AFTER, HeaderValue::from_static("1"))
    }

    /// [`Problem::unavailable`], where the caller need not know which service it is.
    pub(crate) fn service_down() -> Self {
        Self::unavailable("a service that this request needs is unavailable: try again in a moment")
    }

    /// A plain HTTP request was made to a WebSocket route.
    pub fn websocket_required() -> Self {
        Self::new(
            StatusCode::UPGRADE_REQUIRED,
            "websocket_required",
            "this is a WebSocket: connect with ws://, not http://",
        )
        .with_header(header::UPGRADE, HeaderValue::from_static("websocket"))
    }

    /// An internal error. The cause goes to the log, not to the caller.
    pub fn internal() -> Self {
        Self::new(
            StatusCode::INTERNAL_SERVER_ERROR,
            "internal",
            "internal server error: see the server's log",
        )
    }

    /// Adds a named fact to the problem's JSON, such as the `limit` that was exceeded.
    #[must_use]
    pub fn with(mut self, name: &str, value: impl Into<Value>) -> Self {
        self.details.facts.insert(name.to_owned(), value.into());
        self
    }

    #[must_use]
    pub fn with_header(mut self, name: HeaderName, value: HeaderValue) -> Self {
        self.headers.push((name, value));
        self
    }

    pub(crate) fn with_detail(mut self, detail: String) -> Self {
        self.details.detail = detail;
        self
    }

    /// A human-readable explanation of what is wrong and how to fix it.
    pub fn detail(&self) -> &str {
        &self.details.detail
    }

    pub fn fact(&self, name: &str) -> Option<&Value> {
        self.details.facts.get(name)
    }

    pub fn code(&self) -> &'static str {
        self.details.code
    }

    pub fn status(&self) -> StatusCode {
        StatusCode::from_u16(self.details.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR)
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let status = self.status();
        let mut response = (status, Json(&self.details)).into_response();
        response
            .headers_mut()
            .insert(header::CONTENT_TYPE, HeaderValue::from_static(PROBLEM_JSON));
        response.headers_mut().extend(self.headers.iter().cloned());
        // Lets outer layers reformat the problem.
        response.extensions_mut().insert(self);
        response
    }
}

impl From<PortError> for Problem {
    fn from(error: PortError) -> Self {
        if error.is_disk_full() {
            tracing::warn!(%error, "the store has no room");
            Self::unavailable(DISK_FULL)
        } else if error.is_retryable() {
            tracing::warn!(%error, "a port is unavailable");
            Self::service_down()
        } else {
            tracing::error!(%error, "a port failed permanently");
            Self::internal()
        }
    }
}

impl From<TalkError> for Problem {
    fn from(error: TalkError) -> Self {
        let detail = error.to_string();
        let refused = |code, field| Self::refused(code, &detail).with("field", field);
        match error {
            TalkError::UnknownWorld { .. } | TalkError::WorldNotOpen { .. } => {
                Self::not_found("unknown_world", detail)
            }
            TalkError::UnknownTalk(_) => Self::not_found("unknown_talk", detail),
            TalkError::UnknownPlace(_) => Self::not_found("unknown_place", detail),
            TalkError::AdminsOnly(_) => {
                let hint = "your own data there is at /characters, /me/sessions and /api/chatroom/conversations";
                Self::forbidden("not_admin", format!("{detail}; {hint}"))
            }
            TalkError::NobodyThere => Self::conflict("nobody_there", detail),
            TalkError::MissingCharacters { names, .. } => {
                Self::refused("missing_characters", detail).with("missing", names)
            }
            TalkError::NoCast => refused("invalid_room", "characters"),
            TalkError::InvalidOption(invalid) => refused(invalid.code, invalid.field),
            TalkError::InvalidLine => refused("invalid_content", "content"),
            TalkError::LineTooLong { .. } => refused("too_long", "content"),
            TalkError::UnknownPersona => Self::not_found("unknown_persona", detail),
            TalkError::TooManyPersonas => Self::conflict("too_many_personas", detail),
            TalkError::InvalidFact => refused("invalid_text", "text").with("limit", FACT_CHARS_MAX),
            TalkError::TooManyFacts => {
                Self::refused("too_many_facts", detail).with("limit", FACTS_MAX)
            }
            TalkError::UnknownWitness(_) => refused("unknown_witness", "known_by"),
            TalkError::NoWitness(_) => refused("no_witness", "known_by"),
            TalkError::UnknownFact => refused("unknown_fact", "id"),
            TalkError::NotTheirFact => Self::forbidden("not_your_fact", detail),
            TalkError::InvalidSaveName => refused("invalid_name", "name"),
            TalkError::SaveDataTooLarge => refused("invalid_data", "data"),
            TalkError::Playthrough(refusal) => match refusal {
                PlaythroughRefusal::NoAccount => TalkError::NoAccount.into(),
                PlaythroughRefusal::TooManyFacts => Self::refused("too_many_facts", detail),
                PlaythroughRefusal::TooManySaves => Self::refused("too_many_saves", detail),
                PlaythroughRefusal::TooLarge => Self::refused("save_too_large", detail),
                PlaythroughRefusal::UnknownSave => Self::not_found("unknown_save", detail),
            },
            TalkError::OutOfBounds(_) | TalkError::ValuesSettled => {
                Self::new(StatusCode::CONFLICT, "out_of_bounds", detail)
            }
            TalkError::InvalidValue(_) => refused("invalid_value", "values"),
            TalkError::UnexpectedValues(values) => {
                Self::new(StatusCode::CONFLICT, "values_changed", detail)
                    .with("values", serde_json::json!(values))
            }
            TalkError::Accusation(refusal) => match refusal {
                AccusationRefusal::NoMystery => Self::not_found("no_mystery", detail),
                AccusationRefusal::TooFewNotes { .. } | AccusationRefusal::NotQuestioned(_) => {
                    Self::refused("too_early", detail)
                }
                AccusationRefusal::NoSuspect => Self::refused("unknown_character", detail),
                AccusationRefusal::UnaskedEvidence
                | AccusationRefusal::MissingEvidence(_)
                | AccusationRefusal::UnknownNote => refused("invalid_evidence", "evidence"),
            },
            TalkError::NoChatsHere => Self::not_found("no_talks_here", detail),
            TalkError::NoRoomsHere
            | TalkError::NoRooms(_)
            | TalkError::TalkInClosedWorld { is_room: true, .. } => {
                Self::not_found("no_rooms_here", detail)
            }

            TalkError::UnknownRoom => Self::not_found("unknown_room", detail),
            TalkError::UnknownInvitation => Self::not_found("unknown_invitation", detail),
            TalkError::UnknownMember(_) | TalkError::AmbiguousMember { .. } => {
                Self::not_found("unknown_member", detail)
            }
            TalkError::NotOwner | TalkError::NotTheirLine => Self::forbidden("not_owner", detail),
            TalkError::RoomFull(_) => Self::conflict("room_full", detail),
            TalkError::TooManyRooms { .. } => Self::conflict("too_many_rooms", detail),

            TalkError::UnknownCharacter(_)
            | TalkError::CharacterElsewhere(_)
            | TalkError::CharacterLeft
            | TalkError::TalkInClosedWorld { is_room: false, .. } => {
                Self::not_found("unknown_character", detail)
            }
            TalkError::UnknownSession(_) => Self::not_found("unknown_session", detail),
            TalkError::UnknownLine(_) => Self::not_found("unknown_line", detail),
            TalkError::NothingSaid => {
                Self::refused("invalid_content", detail).with("field", "content")
            }
            TalkError::Impossible(_) => Self::refused("impossible", detail),
            TalkError::NoAccount => Self::new(StatusCode::UNAUTHORIZED, "invalid_token", detail),
            TalkError::GuestLinesSpent => Self::forbidden("guest_lines_spent", detail),
            TalkError::AccountRequired => Self::forbidden("account_required", detail),
            TalkError::PlayersOnlyPlay | TalkError::NoSecondPlayer => {
                Self::forbidden("players_only_play", detail)
            }
            TalkError::StorageFull(_) => Self::conflict("storage_full", detail),
            TalkError::WithHelp { help, refusal } => {
                Self::from(*refusal).with_detail(detail).with("help", help)
            }
            TalkError::Full(_) => retry_later("full", detail, 5),
            TalkError::TooFast(wait) => retry_later("too_fast", detail, wait.as_secs()),
            TalkError::Port(error) => error.into(),
        }
    }
}

fn retry_later(code: &'static str, detail: String, seconds: u64) -> Problem {
    Problem::new(StatusCode::TOO_MANY_REQUESTS, code, detail)
        .with_header(header::RETRY_AFTER, HeaderValue::from(seconds.max(1)))
}

impl From<DirectorError> for Problem {
    fn from(error: DirectorError) -> Self {
        let detail = error.to_string();
        match error {
            DirectorError::UnknownWorld(_) => Self::not_found("unknown_world", detail),
            DirectorError::UnknownCharacter { cast, .. } => {
                Self::refused("unknown_character", detail).with("cast", cast)
            }
            DirectorError::UnknownPlace { places, .. } => {
                Self::refused("unknown_place", detail).with("places", places)
            }
            DirectorError::NotTogether(_) => Self::conflict("not_together", detail),
            DirectorError::Refused(_) => Self::refused("refused", detail),
            DirectorError::UnknownConversation(_) => {
                Self::not_found("unknown_conversation", detail)
            }
            DirectorError::Port(error) => error.into(),
        }
    }
}

pub(crate) fn unknown_character(world: &parlor_world::World, slug: &str) -> Problem {
    let slug = excerpt(slug);
    let world = &world.name;
    let detail = format!("there is no character '{slug}' in '{world}'");
    Problem::not_found("unknown_character", detail)
}

/// As much of a caller's text as an error may repeat.
pub(crate) fn excerpt(text: &str) -> String {
    text.chars().take(80).collect()
}
