//! The limits that apply to an account on every route: only a few requests may be in progress at once, no more data is
//! accepted than there is space for, and players can't edit in a world where they may only play. Callers without an
//! account are limited in [`networks`].

mod finishing;
mod networks;
mod players;
mod slots;

pub use networks::NetworkLimits;
pub(crate) use networks::{NetworkAllowance, NetworkGate, limit_networks};
pub(crate) use players::restrict_players;
pub(crate) use slots::release_slot;

use self::finishing::FinishOnDrop;
use self::slots::{RequestSlots, SlotLimits};
use crate::auth::{OperatorRequest, Person, bearer};
use crate::operator::{self, Ops};
use crate::problem::Problem;
use axum::body::HttpBody;
use axum::extract::{FromRequestParts, MatchedPath, RawPathParams, Request, State};
use axum::http::request::Parts;
use axum::http::{HeaderValue, Method, StatusCode, header};
use axum::middleware::Next;
use axum::response::Response;
use parlor_accounts::Auth;
use parlor_model::people::account::AccountRole;
use parlor_ports::keys::KEY_TAG;
use parlor_services::talk::error::TalkError;
use parlor_talks::Talks;
use std::sync::Arc;
use uuid::Uuid;

/// Stopping an answer and getting help never wait for a caller's other requests.
const URGENT_ROUTES: [&str; 3] = [
    "/me/sessions/{id}/stop",
    "/me/rooms/{id}/stop",
    "/api/worlds/{world}/help",
];
/// Many clients send `{}` or `null` where a route takes no body.
const EMPTY_JSON_BYTES_MAX: u64 = 4;
/// A body up to this size changes a setting, such as who may see a character, rather than bringing data.
const SETTING_BYTES_MAX: u64 = 1 << 10;

/// What the routes of one process share to admit requests.
pub(crate) struct AccountGate {
    auth: Auth,
    talks: Talks,
    ops: Ops,
    allowed_hosts: Arc<[String]>,
    slots: Arc<RequestSlots>,
}

/// The person who has sent a request. [`limit_requests`] adds it to the request's extensions.
#[derive(Clone, Copy)]
struct AdmittedPerson {
    account: Uuid,
    is_operator: bool,
    may_edit: bool,
}

/// Marks a request that counts towards the cap on reads of all callers together. [`limit_requests`] adds it to the
/// request's extensions.
#[derive(Clone, Copy)]
pub(crate) struct LimitedRead;

/// Lets an upload check for space again after it has waited for its sender's earlier uploads, which may have used that
/// space up. [`require_storage`] adds it to the request's extensions.
#[derive(Clone)]
pub(crate) struct StorageCheck {
    admission: Arc<AccountGate>,
    account: Uuid,
}

impl StorageCheck {
    pub(crate) async fn admit_upload(&self, bytes: usize) -> Result<(), TalkError> {
        let storage = self.admission.talks.storage();
        Ok(storage.admit_upload(self.account, bytes as u64).await?)
    }
}

impl AccountGate {
    pub(crate) fn new(auth: Auth, talks: Talks, ops: Ops, allowed_hosts: &[String]) -> Self {
        Self {
            auth,
            talks,
            ops,
            allowed_hosts: allowed_hosts.into(),
            slots: RequestSlots::new(SlotLimits::OF_ACCOUNT),
        }
    }

    /// Identifies whose slots a request takes, and adds [`AdmittedPerson`] to it if a person has sent it. `None` means
    /// that it takes no slot, as for an operator, who must be able to act while their other requests hang.
    async fn identify_caller(&self, parts: &mut Parts) -> Option<Uuid> {
        // A credential that is wrong is refused by the route, if that needs one.
        let Ok(Some(person)) = Person::of_request(&self.auth, &parts.method, &parts.headers).await
        else {
            return player_of_backend(parts).await;
        };

        let account = person.account.0;
        let is_admin = person.role == AccountRole::Admin;
        let is_operator = is_admin
            || operator::check(parts, self.ops, &self.allowed_hosts, is_admin)
                .await
                .is_ok();
        self.talks.storage().note_caller(account, is_operator);
        if is_operator {
            parts.extensions.insert(OperatorRequest);
        }
        parts.extensions.insert(AdmittedPerson {
            account,
            is_operator,
            may_edit: person.may_edit(),
        });
        (!is_operator).then_some(account)
    }
}

/// The caller id for a request that a game's key makes for the player in its path. A key acts for many players, so each
/// has slots of their own. The id is derived from the key too, because the key has not been checked yet, and nobody
/// else may fill a player's queue.
async fn player_of_backend(parts: &mut Parts) -> Option<Uuid> {
    let key = bearer(&parts.headers).filter(|secret| secret.starts_with(KEY_TAG))?;
    let key_namespace = Uuid::new_v5(&Uuid::nil(), key.as_bytes());
    let parameters = RawPathParams::from_request_parts(parts, &()).await.ok()?;
    let (_, player) = parameters.iter().find(|(name, _)| *name == "player")?;
    Some(Uuid::new_v5(&key_namespace, player.as_bytes()))
}

/// Middleware that marks an operator's request for a WebSocket, which doesn't pass through [`limit_requests`].
pub(crate) async fn mark_operator(
    State(admission): State<Arc<AccountGate>>,
    request: Request,
    next: Next,
) -> Response {
    let (mut parts, body) = request.into_parts();
    let is_admin = false;
    let check = operator::check(
        &mut parts,
        admission.ops,
        &admission.allowed_hosts,
        is_admin,
    );
    if check.await.is_ok() {
        parts.extensions.insert(OperatorRequest);
    }
    next.run(Request::from_parts(parts, body)).await
}

/// Middleware that makes a request wait while its caller has too many others in progress. Its body stays unread
/// meanwhile. A streamed response takes no slot once it has begun.
pub(crate) async fn limit_requests(
    State(admission): State<Arc<AccountGate>>,
    route: MatchedPath,
    request: Request,
    next: Next,
) -> Result<Response, Problem> {
    if URGENT_ROUTES.contains(&route.as_str()) {
        return Ok(next.run(request).await);
    }

    let (mut parts, body) = request.into_parts();
    let Some(caller) = admission.identify_caller(&mut parts).await else {
        return Ok(next.run(Request::from_parts(parts, body)).await);
    };
    run_in_slot(
        &admission.slots,
        caller,
        Request::from_parts(parts, body),
        next,
    )
    .await
}

async fn run_in_slot(
    slots: &Arc<RequestSlots>,
    caller: Uuid,
    mut request: Request,
    next: Next,
) -> Result<Response, Problem> {
    let slot = slots
        .acquire(caller)
        .await
        .ok_or_else(|| too_many_requests(slots.limits))?;

    // A request that changes something gives up its slot if it is cancelled.
    if !request.method().is_safe() {
        return Ok(slot.run(next.run(request)).await);
    }
    // The store goes on reading when a client hangs up, so a read keeps its slot until it is done.
    request.extensions_mut().insert(LimitedRead);
    Ok(FinishOnDrop::new(slot.run(next.run(request))).await)
}

fn too_many_requests(limits: SlotLimits) -> Problem {
    let detail = format!(
        "you have {} requests in progress and {} waiting: send fewer at once",
        limits.in_progress_max, limits.waiting_max
    );
    Problem::new(StatusCode::TOO_MANY_REQUESTS, "too_fast", detail)
        .with_header(header::RETRY_AFTER, HeaderValue::from_static("1"))
}

/// Middleware that refuses a person's request if it brings data for which there is no space. The routes of lines don't
/// have it, because [`Talks`] checks those itself, and adds help to a refusal.
pub(crate) async fn require_storage(
    State(admission): State<Arc<AccountGate>>,
    mut request: Request,
    next: Next,
) -> Result<Response, Problem> {
    if let Some(&person) = request.extensions().get::<AdmittedPerson>()
        && brings_data(&request, person)
    {
        // Only a part of a large body may be stored, and its own limit may refuse it, so its size is counted later.
        admission
            .talks
            .storage()
            .admit(person.account, 0)
            .await
            .map_err(TalkError::from)?;
        request.extensions_mut().insert(StorageCheck {
            admission: admission.clone(),
            account: person.account,
        });

        // A body of unknown size counts as large.
        let body_bytes = request.body().size_hint().exact().unwrap_or(u64::MAX);
        let response = next.run(request).await;
        admission
            .talks
            .storage()
            .note_stored(person.account, body_bytes);
        return Ok(response);
    }
    Ok(next.run(request).await)
}

/// True if the request may add to what the person stores, to judge by its method and the size of its body.
fn brings_data(request: &Request, person: AdmittedPerson) -> bool {
    let body_bytes = request.body().size_hint().exact().unwrap_or(u64::MAX);
    match *request.method() {
        // An operator's small requests are commands, which must work on a disk that is nearly full.
        Method::POST if !person.is_operator => body_bytes > EMPTY_JSON_BYTES_MAX,
        Method::POST | Method::PUT | Method::PATCH => body_bytes > SETTING_BYTES_MAX,
        _ => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_urgent_routes_exist() {
        let paths = crate::api::routes::described().paths.paths;
        assert!(URGENT_ROUTES.iter().all(|route| paths.contains_key(*route)));
    }
}
