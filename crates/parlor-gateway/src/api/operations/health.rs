//! Health, readiness and metrics, shared by the gateway and each role's listener.

use crate::api::operations::metrics::metrics_response;
use crate::auth::bearer;
use crate::described::ToSchema;
use crate::operator::Sender;
use crate::problem::Problem;
use axum::Json;
use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use axum::response::Response;
use parlor_accounts::Auth;
use parlor_macros::operation;
use parlor_ports::PortResult;
use parlor_ports::bus::Bus;
use parlor_ports::store::StoreAdmin;
use prometheus_client::registry::Registry;
use serde::Serialize;
use std::sync::Arc;
use std::time::Duration;

/// The timeout for pinging a dependency.
const PING_MAX: Duration = Duration::from_secs(2);

/// The dependencies of a role.
#[derive(Clone)]
pub(crate) struct Vitals {
    pub(crate) role: String,
    pub(crate) store: Arc<dyn StoreAdmin>,
    pub(crate) bus: Arc<dyn Bus>,
    pub(crate) metrics: Arc<Registry>,
    /// Checks API keys; `None` for a role that no proxy leads to.
    pub(crate) auth: Option<Auth>,
}

/// Is the process alive?
#[operation(get, path = "/health", tag = "operation",
    responses((status = 200, body = Health, description = "It is.")))]
pub(crate) async fn health(State(vitals): State<Vitals>) -> Json<Health> {
    Json(Health {
        status: "ok",
        role: vitals.role,
        version: env!("CARGO_PKG_VERSION"),
    })
}

/// Are its dependencies available?
///
/// Pings the bus and the store, and gives the reason for each that does not answer.
#[operation(get, path = "/ready", tag = "operation", responses(
    (status = 200, body = Readiness, description = "Everything answers."),
    (status = 503, body = Readiness, description = "Something does not answer; `why` says what."),
))]
pub(crate) async fn ready(State(vitals): State<Vitals>) -> (StatusCode, Json<Readiness>) {
    let (bus, store) = tokio::join!(
        check_dependency("bus", vitals.bus.capabilities().name, vitals.bus.ping()),
        check_dependency("store", vitals.store.name(), vitals.store.ping()),
    );
    let dependencies = vec![bus, store];
    let ready = dependencies.iter().all(|dependency| dependency.ready);
    let (status, status_name) = if ready {
        (StatusCode::OK, "ready")
    } else {
        (StatusCode::SERVICE_UNAVAILABLE, "unready")
    };
    let readiness = Readiness {
        status: status_name,
        role: vitals.role,
        dependencies,
    };
    (status, Json(readiness))
}

async fn check_dependency(
    name: &'static str,
    kind: &'static str,
    ping: impl Future<Output = PortResult<()>>,
) -> Dependency {
    let why = match tokio::time::timeout(PING_MAX, ping).await {
        Ok(answer) => answer.err().map(|error| error.to_string()),
        Err(_) => Some(format!("no answer within {} s", PING_MAX.as_secs())),
    };
    Dependency {
        name,
        kind,
        ready: why.is_none(),
        why,
    }
}

/// Figures for Prometheus
///
/// They are not served through a proxy. If `public_url` has `https`, a caller on the server's own machine can't be told from
/// the proxy, and needs an API key.
#[operation(get, path = "/metrics", tag = "operation",
    responses(
        (status = 200, body = String, content_type = "text/plain",
            description = "Prometheus text format; OpenMetrics, with exemplars, where `Accept` asks for it."),
        (status = 403, description = "`behind_proxy`"),
    ))]
pub(crate) async fn metrics(
    State(vitals): State<Vitals>,
    sender: Sender,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let is_allowed = match (sender, vitals.auth.as_ref().zip(bearer(&headers))) {
        (Sender::ThisMachine | Sender::Elsewhere, _) => true,
        (Sender::ThisMachineOrProxy, Some((auth, secret))) => auth.key(secret).await.is_ok(),
        (Sender::ThisMachineOrProxy | Sender::Proxy, _) => false,
    };
    if !is_allowed {
        return Err(Problem::forbidden(
            "behind_proxy",
            "the metrics are not served through a proxy: ask the server directly, by its IP address or as localhost. If \
             its public_url has https, a caller on its own machine also sends a key from 'parlor key create' as a bearer token",
        ));
    }
    Ok(metrics_response(&vitals.metrics, &headers))
}

/// The process is alive.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[schema(example = json!({"status": "ok", "role": "gateway", "version": "0.2.0"}))]
pub(crate) struct Health {
    /// Always `ok`.
    pub(crate) status: &'static str,
    /// Which role answers.
    pub(crate) role: String,
    /// The program's version.
    pub(crate) version: &'static str,
}

/// Whether all dependencies are available.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
#[schema(example = json!({
    "status": "ready", "role": "gateway",
    "dependencies": [{"name": "store", "kind": "sqlite", "ready": true, "why": null}]
}))]
pub(crate) struct Readiness {
    /// `ready` or `unready`.
    #[schema(value_type = crate::word_sets::ReadinessName)]
    pub(crate) status: &'static str,
    /// Which role answers.
    pub(crate) role: String,
    /// Each of them.
    pub(crate) dependencies: Vec<Dependency>,
}

/// Something that a role needs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, ToSchema)]
pub(crate) struct Dependency {
    /// `bus` or `store`.
    pub(crate) name: &'static str,
    /// Which adapter.
    pub(crate) kind: &'static str,
    /// Whether it answers.
    pub(crate) ready: bool,
    /// Why it does not.
    #[schema(required = true)]
    pub(crate) why: Option<String>,
}
