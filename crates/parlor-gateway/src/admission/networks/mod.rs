//! Limits a caller on another machine who has no account or key by its network. Every route is behind this.
//!
//! The middleware gives such a caller slots and a rate, and counts the body of each request that may store something. A
//! route that stores more than its body, or calls a model, tells the [`NetworkAllowance`].

mod allowance;

pub(crate) use self::allowance::NetworkAllowance;

use self::allowance::{CallerStanding, HOW_TO_GET_MORE, RemoteCaller};
use super::slots::{RequestSlots, SlotLimits};
use super::{URGENT_ROUTES, run_in_slot};
use crate::HASHED_PREFIX;
use crate::auth::{Person, Proxies, bearer};
use crate::middleware::deadline::RequestProgress;
use crate::open_count::{OpenCount, network_caller};
use crate::operator::{Ops, is_from_here};
use crate::problem::Problem;
use axum::extract::{MatchedPath, Request, State};
use axum::http::request::Parts;
use axum::http::{Method, StatusCode, header};
use axum::middleware::Next;
use axum::response::Response;
use parlor_accounts::Auth;
use parlor_ports::keys::KEY_TAG;
use parlor_services::quota::RequestQuota;
use parlor_services::talk::error::TalkError;
use parlor_talks::talk::parts::TalkParts;
use std::sync::Arc;
use uuid::Uuid;

/// A load balancer's probes must not depend on what the callers behind it do.
const PROBES: [&str; 2] = ["/health", "/ready"];
/// A network that is past its rate is told to sign in, so these don't count towards it. Wrong passwords have a limit of
/// their own.
const SIGN_IN_ROUTES: [&str; 3] = ["/login", "/token", "/session"];
/// The routes whose bodies are not counted, although they are posted to. Signing in must work on a full disk, and the
/// others store nothing, or tell the allowance themselves.
const UNCOUNTED_ROUTES: [&str; 11] = [
    "/login",
    "/token",
    "/session",
    "/refresh",
    "/validate",
    "/logout",
    "/api/invitations/preview",
    "/api/worlds/{world}/look",
    "/api/bots",
    "/v1/chat/completions",
    "/v1/responses",
];
/// How many event streams and connections of bots all callers on other machines may have.
const STREAMS_MAX: usize = 10_000;

/// What one network may use, and where that is counted.
#[derive(Clone)]
pub struct NetworkLimits {
    pub proxies: Proxies,
    /// Its rate is that of one network.
    pub quota: Arc<dyn RequestQuota>,
    /// They know the disk's reserve.
    pub talk_parts: Arc<TalkParts>,
    pub answers_per_day: u64,
    pub bytes_per_day: u64,
}

/// What the routes of one process share to limit networks.
pub(crate) struct NetworkGate {
    limits: NetworkLimits,
    auth: Auth,
    ops: Ops,
    slots: Arc<RequestSlots>,
    streams: Arc<OpenCount>,
}

impl NetworkGate {
    pub(crate) fn new(limits: NetworkLimits, auth: Auth, ops: Ops) -> Arc<Self> {
        Arc::new(Self {
            limits,
            auth,
            ops,
            slots: RequestSlots::new(SlotLimits::OF_NETWORK),
            streams: OpenCount::new(STREAMS_MAX),
        })
    }

    /// `None` for a caller who is on this machine, or on a server that everybody may operate.
    async fn remote_caller(self: &Arc<Self>, parts: &mut Parts) -> Option<RemoteCaller> {
        if self.ops == Ops::Open || is_from_here(parts).await {
            return None;
        }
        let address = self.limits.proxies.client_address(parts).await;
        Some(RemoteCaller {
            gate: self.clone(),
            network: address.map_or(Uuid::nil(), network_caller),
            standing: self.standing(parts).await,
        })
    }

    /// A credential that is wrong counts as none. The route refuses it, if it needs one.
    async fn standing(&self, parts: &Parts) -> CallerStanding {
        if let Some(secret) = bearer(&parts.headers).filter(|secret| secret.starts_with(KEY_TAG)) {
            let key = self.auth.key(secret).await;
            return key.map_or(CallerStanding::Nobody, |_| CallerStanding::Key);
        }
        match Person::of_request(&self.auth, &parts.method, &parts.headers).await {
            Ok(Some(person)) if person.username.is_guest() => CallerStanding::Guest,
            Ok(Some(person)) => CallerStanding::Account(person.account.0),
            Ok(None) | Err(_) => CallerStanding::Nobody,
        }
    }

    async fn count_request(&self, network: Uuid) -> Result<(), Problem> {
        match self.limits.quota.count_request(network, "network").await {
            Err(TalkError::TooFast(wait)) => {
                let seconds = wait.as_secs() + 1;
                let detail = format!(
                    "too many requests from your network: try again in {seconds} s or {HOW_TO_GET_MORE}"
                );
                let problem = Problem::new(StatusCode::TOO_MANY_REQUESTS, "too_fast", detail);
                Err(problem.with_header(header::RETRY_AFTER, seconds.into()))
            }
            counted => Ok(counted?),
        }
    }
}

/// Middleware that applies a network's limits, and adds the [`NetworkAllowance`] to the request. It must run inside the
/// request's deadline, which counts the body.
pub(crate) async fn limit_networks(
    State(gate): State<Arc<NetworkGate>>,
    request: Request,
    next: Next,
) -> Result<Response, Problem> {
    let (mut parts, body) = request.into_parts();
    let route = parts.extensions.get::<MatchedPath>().cloned();
    let route = route.as_ref().map_or("", MatchedPath::as_str);
    let is_unlimited = PROBES.contains(&route) || URGENT_ROUTES.contains(&route);
    let caller = match is_unlimited {
        true => None,
        false => gate.remote_caller(&mut parts).await,
    };
    let Some(caller) = caller else {
        return Ok(next.run(Request::from_parts(parts, body)).await);
    };

    parts.extensions.insert(caller.clone());
    let may_store = [Method::POST, Method::PUT, Method::PATCH].contains(&parts.method)
        && !UNCOUNTED_ROUTES.contains(&route);
    let leads_to_sign_in =
        SIGN_IN_ROUTES.contains(&route) || parts.uri.path().starts_with(HASHED_PREFIX);
    let progress = parts.extensions.get::<RequestProgress>().cloned();
    let request = Request::from_parts(parts, body);
    match caller.standing {
        // An account has slots and a quota of its own, and a refused line of its talks may need help.
        CallerStanding::Account(_) | CallerStanding::Guest => return Ok(next.run(request).await),
        CallerStanding::Key => {}
        CallerStanding::Nobody if leads_to_sign_in => {}
        CallerStanding::Nobody => gate.count_request(caller.network).await?,
    }

    if may_store {
        caller.check_space().await?;
    }
    let response = match caller.standing {
        CallerStanding::Key => next.run(request).await,
        _ => run_in_slot(&gate.slots, caller.network, request, next).await?,
    };
    // Only what was accepted counts, so that one caller's mistakes don't cost their network its day.
    if may_store && response.status().is_success() {
        caller
            .count_stored(progress.map_or(0, |progress| progress.body_bytes()))
            .await;
    }
    Ok(response)
}
