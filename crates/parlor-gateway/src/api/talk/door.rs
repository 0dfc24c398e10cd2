//! What the routes of chats and rooms share: their state, and how a path names a talk.

use crate::auth::Person;
use crate::extract::{Path, parse_id};
use crate::limits::ChatLimits;
use crate::problem::Problem;
use crate::state::AppState;
use axum::extract::{FromRef, FromRequestParts, MatchedPath};
use axum::http::request::Parts;
use parlor_accounts::Auth;
use parlor_model::MessageId;
use parlor_services::talk::error::TalkResult;
use parlor_services::talk::visitor::Visitor;
use parlor_talks::{TalkForm, TalkRef, Talks};
use tokio_util::sync::CancellationToken;

/// The parts of a process that the shared handlers use. A gateway has them, and so has the role `chat-ws`.
#[derive(Clone)]
pub(crate) struct TalkDoor {
    pub(crate) talks: Talks,
    pub(crate) auth: Auth,
    pub(crate) limits: ChatLimits,
    /// Longest text of a line, in bytes.
    pub(crate) text_bytes_max: usize,
    pub(crate) shutdown: CancellationToken,
}

impl FromRef<AppState> for TalkDoor {
    fn from_ref(app: &AppState) -> Self {
        Self {
            talks: app.talks.clone(),
            auth: app.auth.clone(),
            limits: app.limits.chat,
            text_bytes_max: app.limits.text_bytes_max,
            shutdown: app.shutdown.clone(),
        }
    }
}

impl TalkDoor {
    pub(crate) async fn visitor(&self, person: &Person) -> TalkResult<Visitor> {
        self.talks.visitor(person.account.0).await
    }
}

/// The talk that a path names. One under `/me/sessions` must be a chat, and one under `/me/rooms` a room.
pub(crate) struct TalkPath(pub(crate) TalkForm, pub(crate) TalkRef);

/// Like [`TalkPath`], for a path that also names one of the talk's lines.
pub(crate) struct LinePath(
    pub(crate) TalkForm,
    pub(crate) TalkRef,
    pub(crate) MessageId,
);

fn form_in(parts: &Parts) -> TalkForm {
    let route = parts.extensions.get::<MatchedPath>();
    if route.is_some_and(|route| route.as_str().starts_with("/me/rooms/")) {
        TalkForm::Room
    } else {
        TalkForm::Chat
    }
}

impl<S: Send + Sync> FromRequestParts<S> for TalkPath {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let Path(talk) = Path::<String>::from_request_parts(parts, state).await?;
        let form = form_in(parts);
        Ok(Self(form, TalkRef::new(parse_id(&talk)?, form)))
    }
}

impl<S: Send + Sync> FromRequestParts<S> for LinePath {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let Path((talk, line)) = Path::<(String, String)>::from_request_parts(parts, state).await?;
        let form = form_in(parts);
        let talk = TalkRef::new(parse_id(&talk)?, form);
        Ok(Self(form, talk, parse_id(&line)?))
    }
}
