//! What the routes of chats and rooms share: their state, and how a path names a talk.

use crate::auth::Person;
use crate::extract::{Path, parse_id};
use crate::limits::ChatLimits;
use crate::problem::Problem;
use crate::state::AppState;
use axum::extract::{FromRef, FromRequestParts};
use axum::http::request::Parts;
use parlor_accounts::Auth;
use parlor_model::talks::talk::Talk;
use parlor_model::{ConversationId, MessageId, TalkKind};
use parlor_services::talk::error::TalkResult;
use parlor_services::talk::visitor::Visitor;
use parlor_talks::{TalkRef, Talks};
use tokio_util::sync::CancellationToken;

/// The parts of a process that the shared handlers use. A gateway has them, and so has the role `chat-ws`.
#[derive(Clone)]
pub(crate) struct TalkHandlerState {
    pub(crate) talks: Talks,
    pub(crate) auth: Auth,
    pub(crate) limits: ChatLimits,
    /// Longest text of a line, in bytes.
    pub(crate) text_bytes_max: usize,
    pub(crate) shutdown: CancellationToken,
}

impl FromRef<AppState> for TalkHandlerState {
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

impl TalkHandlerState {
    pub(crate) async fn visitor(&self, person: &Person) -> TalkResult<Visitor> {
        person.visitor(&self.talks).await
    }

    /// The person's talk that a path names.
    pub(crate) async fn find(&self, person: &Person, path: TalkPath) -> TalkResult<Talk> {
        let talk = path.locate(&self.talks, person).await?;
        self.talks.find(person.account.0, talk).await
    }
}

/// The family of routes that a request came by, which decides the shapes of its response. The routes of rooms serve
/// every talk. Those of chats serve chats, also after they have become rooms. Each table of routes has
/// its family as an extension.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum RouteFamily {
    Sessions,
    Rooms,
}

impl RouteFamily {
    /// The kind of the talks for which these routes were made.
    pub(crate) fn kind(self) -> TalkKind {
        match self {
            Self::Sessions => TalkKind::Chat,
            Self::Rooms => TalkKind::Room,
        }
    }
}

/// The talk that a path names.
#[derive(Clone, Copy)]
pub(crate) struct TalkPath {
    pub(crate) family: RouteFamily,
    id: ConversationId,
}

/// Like [`TalkPath`], for a path that also names one of the talk's lines.
#[derive(Clone, Copy)]
pub(crate) struct LinePath(pub(crate) TalkPath, pub(crate) MessageId);

impl TalkPath {
    /// The talk, as the kind that its path suggests.
    pub(crate) fn as_requested(self) -> TalkRef {
        TalkRef::new(self.id, self.family.kind())
    }

    /// The talk, as the kind that it is stored as.
    pub(crate) async fn locate(self, talks: &Talks, person: &Person) -> TalkResult<TalkRef> {
        talks.locate(person.account.0, self.as_requested()).await
    }

    fn parse(parts: &Parts, id: &str) -> Result<Self, Problem> {
        Ok(Self {
            family: *parts.extensions.get().ok_or_else(Problem::internal)?,
            id: parse_id(id)?,
        })
    }
}

impl<S: Send + Sync> FromRequestParts<S> for TalkPath {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let Path(talk) = Path::<String>::from_request_parts(parts, state).await?;
        Self::parse(parts, &talk)
    }
}

impl<S: Send + Sync> FromRequestParts<S> for LinePath {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, state: &S) -> Result<Self, Problem> {
        let Path((talk, line)) = Path::<(String, String)>::from_request_parts(parts, state).await?;
        Ok(Self(TalkPath::parse(parts, &talk)?, parse_id(&line)?))
    }
}
