//! Role processes: list, stop and start.

use crate::access::Viewer;
use crate::api::operations::json::Role;
use crate::api::page_limit;
use crate::described::IntoParams;
use crate::extract::{Id, Query};
use crate::json::List;
use crate::openapi::errors::{IdErrors, OperatorErrors};
use crate::operator::Operator;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use parlor_macros::operation;
use parlor_ports::presence::{DesiredState, ROLES_MAX, RoleRecord};
use serde::Deserialize;
use uuid::Uuid;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct RolesQuery {
    /// Maximum number of items. Without it, up to 1,000 are listed.
    #[param(minimum = 1, maximum = 200)]
    limit: Option<u32>,
}

/// Role processes
///
/// Each reports every second. One that is silent for 4 s is `late`, for 12 s `gone`, and forgotten after five minutes.
/// Those that began first come first. Only operators see their hosts and process ids.
#[operation(get, path = "/api/roles", tag = "operation",
    params(RolesQuery),
    responses((status = 200, body = List<Role>)))]
pub(crate) async fn roles(
    viewer: Viewer,
    State(app): State<AppState>,
    Query(query): Query<RolesQuery>,
) -> Result<Json<List<Role>>, Problem> {
    let limit = match query.limit {
        None => ROLES_MAX,
        requested => page_limit(requested)?,
    };
    let now = app.clock.now();
    let records = app.store.roles(limit).await?;
    let is_operator = viewer.require_operator().is_ok();
    let items = records
        .into_iter()
        .map(|record| Role::of(record, now, is_operator));
    Ok(Json(items.collect()))
}

/// Stop a role
///
/// Its supervisor (`parlor up --split`) ends the process within a few seconds, once it has finished its current work;
/// messages to it wait in its inbox. Stopping a stopped one changes nothing.
#[operation(post, path = "/api/roles/{id}/stop", tag = "operation",
    operation_id = "stop_role",
    params(("id" = Uuid, Path, description = "Id of the role.")),
    responses(
        (status = 202, body = Role, description = "It is going to be stopped."),
        (status = 404, description = "`unknown_role`"),
        (status = 409, description = "`not_supervised`, `gateway_stays`"),
        OperatorErrors, IdErrors,
    ))]
pub(crate) async fn stop(
    _: Operator,
    State(app): State<AppState>,
    Id(id): Id<Uuid>,
) -> Result<(StatusCode, Json<Role>), Problem> {
    let role = supervised_role(&app, id).await?;
    if role.report.role == "gateway" {
        return Err(Problem::conflict(
            "gateway_stays",
            "a gateway can't be stopped from here: nobody could start it again",
        ));
    }
    set_desired_state(&app, role, DesiredState::Stopped).await
}

/// Start a role
///
/// Starts one that was stopped. Starting a running one changes nothing.
#[operation(post, path = "/api/roles/{id}/start", tag = "operation",
    operation_id = "start_role",
    params(("id" = Uuid, Path, description = "Id of the role.")),
    responses(
        (status = 202, body = Role, description = "It is going to be started."),
        (status = 404, description = "`unknown_role`"),
        (status = 409, description = "`not_supervised`"),
        OperatorErrors, IdErrors,
    ))]
pub(crate) async fn start(
    _: Operator,
    State(app): State<AppState>,
    Id(id): Id<Uuid>,
) -> Result<(StatusCode, Json<Role>), Problem> {
    let role = supervised_role(&app, id).await?;
    set_desired_state(&app, role, DesiredState::Running).await
}

/// The role with this id, provided that a supervisor can stop and start it.
async fn supervised_role(app: &AppState, id: Uuid) -> Result<RoleRecord, Problem> {
    let records = app.store.roles(ROLES_MAX).await?;
    let role = records
        .into_iter()
        .find(|record| record.id == id)
        .ok_or_else(|| unknown_role(id))?;
    if role.is_supervised(app.clock.now()) {
        return Ok(role);
    }
    Err(Problem::conflict(
        "not_supervised",
        "this role has no supervisor: only those that 'parlor up --split' started can be stopped \
         and started from here",
    ))
}

async fn set_desired_state(
    app: &AppState,
    role: RoleRecord,
    wanted: DesiredState,
) -> Result<(StatusCode, Json<Role>), Problem> {
    let role_exists = app.store.set_desired_state(role.id, wanted).await?;
    if !role_exists {
        return Err(unknown_role(role.id));
    }
    let role = RoleRecord {
        desired_state: wanted,
        ..role
    };
    let is_operator = true;
    let shape = Role::of(role, app.clock.now(), is_operator);
    Ok((StatusCode::ACCEPTED, Json(shape)))
}

fn unknown_role(id: Uuid) -> Problem {
    Problem::not_found("unknown_role", format!("there is no role {id}"))
}
