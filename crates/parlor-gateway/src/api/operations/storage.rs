//! The store's size and growth.

use crate::described::ToSchema;
use crate::openapi::errors::OperatorErrors;
use crate::operator::Operator;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_ports::store_size::StoreGrowth;
use serde::Serialize;

/// How much space the store takes and has.
#[derive(Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct StorageReport {
    /// Of tables and indexes.
    bytes: u64,
    /// At the rate of the last day; null in a store's first minute.
    #[schema(required = true)]
    bytes_per_day: Option<f64>,
    /// Null for PostgreSQL without the setting `store_capacity_bytes`.
    #[schema(required = true)]
    free_bytes: Option<u64>,
    /// Null if it does not grow, or its space is unknown.
    #[schema(required = true)]
    days_until_full: Option<f64>,
}

/// How large the store is
///
/// With its growth, and how long its space will last.
#[operation(get, path = "/api/storage", tag = "operation",
    responses((status = 200, body = StorageReport, description = "As it is now."), OperatorErrors))]
pub(crate) async fn storage(
    _: Operator,
    State(app): State<AppState>,
) -> Result<Json<StorageReport>, Problem> {
    let samples = app.store.size_samples().await?;
    let growth = StoreGrowth::of(app.store.size().await?, &samples, app.clock.now());
    Ok(Json(StorageReport {
        bytes: growth.size.bytes,
        bytes_per_day: growth.bytes_per_day.map(f64::round),
        free_bytes: growth.size.free_bytes,
        days_until_full: growth.days_until_full(),
    }))
}
