//! Fault injection, on a server that was started with faults enabled.

use crate::described::ToSchema;
use crate::extract::{JsonBody, Path};
use crate::openapi::errors::OperatorErrors;
use crate::operator::Operator;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_macros::operation;
use parlor_model::conversations::pace::Pace;
use parlor_model::steps::injected_fault::{FaultKind, FaultTable};
use parlor_ports::faults::{FaultPeriod, FaultSwitches};
use serde::{Deserialize, Serialize};

/// The faults of a server.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Faults {
    /// It was started with `--faults`.
    enabled: bool,
    /// One for each kind; empty if faults are not enabled.
    items: Vec<FaultState>,
}

/// A kind of fault, and whether it is on.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct FaultState {
    /// `delay`, `double`, `reorder`, `lose`, `cut`, `disk-full`, `slow` or `broker-away`.
    #[schema(value_type = crate::word_sets::FaultName)]
    kind: String,
    /// What it does.
    about: String,
    /// It is on now.
    on: bool,
    /// Seconds until it ends by itself, while it is on.
    seconds_left: Option<i64>,
    /// Seconds until it begins, if a world file schedules it for later.
    seconds_ahead: Option<i64>,
    /// How long it holds a message.
    by: Option<String>,
    /// Which share of the messages it hits.
    share: Option<f64>,
}

/// The settings of a fault; all are optional.
#[derive(Debug, Default, Deserialize, ToSchema)]
#[serde(default, deny_unknown_fields)]
#[schema(example = json!({"for": "20s"}))]
pub(crate) struct FaultRequest {
    /// How long it lasts: 30s by default, 60m at most.
    #[serde(rename = "for")]
    lasts: Option<String>,
    /// How long `delay`, `reorder`, `lose` and `slow` hold a message.
    by: Option<String>,
    /// Which share of the messages `delay`, `double`, `reorder` and `lose` hit: above 0, up to 1.
    share: Option<f64>,
}

/// Faults
///
/// The faults that can be switched on, and those that are on.
#[operation(get, path = "/api/faults", tag = "operation",
    responses((status = 200, body = Faults, description = "As it is now.")))]
pub(crate) async fn list_faults(State(app): State<AppState>) -> Json<Faults> {
    current_faults(&app)
}

/// Switch a fault on
///
/// Replaces any fault of the same kind. It hits all worlds of this server, and ends by itself.
#[operation(put, path = "/api/faults/{kind}", tag = "operation",
    params(("kind" = String, Path, description = "The kind, as in `GET /api/faults`.", example = "delay")),
    request_body(content = FaultRequest, description = "May be empty."),
    responses(
        (status = 200, body = Faults, description = "It is on."),
        (status = 404, description = "`unknown_fault`"),
        (status = 409, description = "`faults_off`"),
        (status = 422, description = "`invalid_fault`"),
        OperatorErrors,
    ))]
pub(crate) async fn begin_fault(
    _: Operator,
    State(app): State<AppState>,
    Path(kind): Path<String>,
    JsonBody(FaultRequest { lasts, by, share }): JsonBody<FaultRequest>,
) -> Result<Json<Faults>, Problem> {
    let kind = kind_named(&kind)?;
    let switches = fault_switches(&app)?;
    let fault = FaultTable {
        kind,
        after: None,
        lasts,
        by,
        share,
    }
    .checked();
    let fault = fault.map_err(|error| Problem::refused("invalid_fault", error.to_string()))?;

    switches.switch_off(Some(kind));
    switches.schedule(fault);
    tracing::warn!(
        fault = kind.name(),
        seconds = fault.duration.as_secs(),
        "a fault was switched on"
    );

    Ok(current_faults(&app))
}

/// End a fault
///
/// Also cancels it if it is scheduled.
#[operation(delete, path = "/api/faults/{kind}", tag = "operation",
    params(("kind" = String, Path, description = "The kind, as in `GET /api/faults`.", example = "delay")),
    responses(
        (status = 200, body = Faults, description = "It is off."),
        (status = 404, description = "`unknown_fault`"),
        (status = 409, description = "`faults_off`"),
        OperatorErrors,
    ))]
pub(crate) async fn end_fault(
    _: Operator,
    State(app): State<AppState>,
    Path(kind): Path<String>,
) -> Result<Json<Faults>, Problem> {
    let kind = kind_named(&kind)?;
    fault_switches(&app)?.switch_off(Some(kind));
    Ok(current_faults(&app))
}

/// End all faults
///
/// Also cancels those that are scheduled.
#[operation(delete, path = "/api/faults", tag = "operation",
    responses(
        (status = 200, body = Faults, description = "All are off."),
        (status = 409, description = "`faults_off`"),
        OperatorErrors,
    ))]
pub(crate) async fn end_faults(
    _: Operator,
    State(app): State<AppState>,
) -> Result<Json<Faults>, Problem> {
    fault_switches(&app)?.switch_off(None);
    Ok(current_faults(&app))
}

fn fault_switches(app: &AppState) -> Result<&FaultSwitches, Problem> {
    let detail = "this server was not started for faults: start one with parlor up --faults";
    app.bus
        .faults()
        .ok_or_else(|| Problem::conflict("faults_off", detail))
}

fn kind_named(name: &str) -> Result<FaultKind, Problem> {
    FaultKind::from_name(name).map_err(|detail| Problem::not_found("unknown_fault", detail))
}

fn current_faults(app: &AppState) -> Json<Faults> {
    let periods = app.bus.faults().map(FaultSwitches::periods);
    let now = app.clock.now();
    let items = periods
        .as_ref()
        .map(|periods| FaultKind::ALL.map(|kind| fault_state(kind, periods, now)));
    Json(Faults {
        enabled: items.is_some(),
        items: items.into_iter().flatten().collect(),
    })
}

fn fault_state(kind: FaultKind, periods: &[FaultPeriod], now: DateTime<Utc>) -> FaultState {
    let earliest = periods
        .iter()
        .filter(|period| period.fault.kind == kind)
        .min_by_key(|period| period.from);
    let current = earliest.filter(|period| period.from <= now);
    let coming = earliest.filter(|period| period.from > now);

    FaultState {
        kind: kind.name().to_owned(),
        about: kind.description().to_owned(),
        on: current.is_some(),
        seconds_left: current.map(|period| seconds_rounded_up(period.until - now)),
        seconds_ahead: coming.map(|period| seconds_rounded_up(period.from - now)),
        by: earliest
            .and_then(|period| period.fault.hold_time)
            .map(|delay| Pace::new(delay).to_string()),
        share: earliest.and_then(|period| period.fault.share),
    }
}

fn seconds_rounded_up(time: TimeDelta) -> i64 {
    (time.num_milliseconds() + 999) / 1000
}
