//! Language model usage.

use crate::access::Viewer;
use crate::api::check_one_to;
use crate::auth::{Admin, Person};
use crate::described::IntoParams;
use crate::extract::Query;
use crate::openapi::errors::{AdminErrors, WorldErrors};
use crate::person_usage::{self, PersonUsageReport};
use crate::problem::Problem;
use crate::state::AppState;
use crate::usage::{self, UsageFilter, UsageReport};
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_ports::usage::DAYS_MAX;
use serde::Deserialize;
use uuid::Uuid;

const DAYS_DEFAULT: u32 = 7;

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct UsageQuery {
    /// Only this world.
    world: Option<String>,
    /// Number of days, including today.
    #[param(minimum = 1, maximum = 366, default = 7)]
    days: Option<u32>,
}

/// Language model usage
///
/// Calls, tokens, latency, failures and fallbacks by day, world and model, and what is left of the worlds' budgets
/// today. Days are in UTC. Operators and administrators see every world, others those that they may enter.
#[operation(get, path = "/api/usage", tag = "operation",
    params(UsageQuery),
    responses((status = 200, body = UsageReport, description = "The last days, newest first."), WorldErrors))]
pub(crate) async fn model_usage(
    viewer: Viewer,
    State(app): State<AppState>,
    Query(query): Query<UsageQuery>,
) -> Result<Json<UsageReport>, Problem> {
    let days = checked_days(query.days)?;
    let sees_all = viewer.may_see_all_usage();
    let only_world = match query.world.as_deref() {
        Some(name) if sees_all => Some(app.world(name)?),
        Some(name) => Some(app.enter(&viewer, name)?),
        None => None,
    };

    let served = app.worlds.all();
    let worlds: Vec<_> = served
        .iter()
        .map(|world| usage::WorldLimits::of(world.name.clone(), Some(world)))
        .collect();
    let filter = UsageFilter {
        world: only_world.as_ref().map(|world| &world.name),
        days,
        today: app.clock.now().date_naive(),
    };
    let mut report = usage::report(&*app.store, &worlds, app.models.daily_limits(), filter).await?;

    report.currency = app.limits.currency;

    let enterable = app.enterable_worlds(&viewer);
    let may_enter = |name: &str| enterable.iter().any(|world| world.name.as_str() == name);
    // The counts of crisis help are about people, so only operators see them, and only for worlds that they may enter.
    report
        .crisis_help
        .retain(|day| sees_all && may_enter(&day.world));
    if !sees_all {
        restrict_to_worlds(&mut report, may_enter);
    }
    Ok(Json(report))
}

/// Removes what only operators may see, and records whether any world was hidden. The store may
/// also hold worlds that this server does not serve.
fn restrict_to_worlds(report: &mut UsageReport, is_shown: impl Fn(&str) -> bool) {
    let rows_before = report.items.len() + report.budgets.len();
    report.items.retain(|item| is_shown(&item.world));
    report.budgets.retain(|budget| is_shown(&budget.world));
    report.hides_worlds = report.items.len() + report.budgets.len() < rows_before;
    report.latest_failures.clear();
}

fn checked_days(requested: Option<u32>) -> Result<u32, Problem> {
    check_one_to(DAYS_MAX, "days", requested.unwrap_or(DAYS_DEFAULT))
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct DaysQuery {
    /// Number of days, including today.
    #[param(minimum = 1, maximum = 366, default = 7)]
    days: Option<u32>,
}

/// Your language model usage
#[operation(get, path = "/me/usage", tag = "people", security(("bearer" = []), ("cookie" = [])),
    params(DaysQuery),
    responses((status = 200, body = PersonUsageReport, description = "The last days, newest first.")))]
pub(crate) async fn my_usage(
    person: Person,
    State(app): State<AppState>,
    Query(query): Query<DaysQuery>,
) -> Result<Json<PersonUsageReport>, Problem> {
    person_usage_report(&app, Some(person.account.0), &query).await
}

/// Language model usage by person
///
/// For administrators.
#[operation(get, path = "/api/usage/people", tag = "operation", security(("bearer" = []), ("cookie" = [])),
    params(DaysQuery),
    responses((status = 200, body = PersonUsageReport, description = "The last days, newest first."), AdminErrors))]
pub(crate) async fn usage_of_people(
    _: Admin,
    State(app): State<AppState>,
    Query(query): Query<DaysQuery>,
) -> Result<Json<PersonUsageReport>, Problem> {
    person_usage_report(&app, None, &query).await
}

/// The usage of one account, or of everybody if `account` is `None`.
async fn person_usage_report(
    app: &AppState,
    account: Option<Uuid>,
    query: &DaysQuery,
) -> Result<Json<PersonUsageReport>, Problem> {
    let from = usage::first_day(app.clock.now().date_naive(), checked_days(query.days)?);
    let report = person_usage::report(&*app.store, account, from, app.limits.person).await?;
    Ok(Json(report))
}
