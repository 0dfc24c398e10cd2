//! Server load statistics, computed from cheap queries at most once a second.

use crate::access::Viewer;
use crate::described::IntoParams;
use crate::extract::Query;
use crate::json::Stats;
use crate::openapi::errors::WorldErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use parlor_macros::operation;
use parlor_model::Slug;
use parlor_ports::archive::HistoryKind;
use parlor_ports::inspect::COUNTED_MAX;
use serde::Deserialize;

/// Cache keys for all open worlds and for all worlds. No world can have these names.
const OPEN_WORLDS_KEY: &str = "";
const ALL_WORLDS_KEY: &str = "*";

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct StatsQuery {
    /// Only this world (its slug).
    world: Option<String>,
}

/// How busy the server is
///
/// Of the worlds that the caller may enter. At most a second old.
#[operation(get, path = "/api/stats", tag = "operation",
    params(StatsQuery),
    responses((status = 200, body = Stats), WorldErrors))]
pub(crate) async fn stats(
    viewer: Viewer,
    State(app): State<AppState>,
    Query(query): Query<StatsQuery>,
) -> Result<Json<Stats>, Problem> {
    // Only names of existing worlds get past this line, so the cache stays small.
    let worlds = app.enter_or_all(&viewer, query.world.as_deref())?;
    let default_key = if viewer.is_admin() {
        ALL_WORLDS_KEY
    } else {
        OPEN_WORLDS_KEY
    };
    let key = query.world.unwrap_or_else(|| default_key.to_owned());
    if let Some(stats) = app.stats.fresh(&key) {
        return Ok(Json(stats));
    }
    let stats = measure(&app, &worlds).await?;
    app.stats.insert(key, stats.clone());
    Ok(Json(stats))
}

/// Computes the statistics of these worlds, from the store and from the reports of the running roles.
async fn measure(app: &AppState, worlds: &[Slug]) -> Result<Stats, Problem> {
    let store = &app.store;
    let tally = store.tally(worlds).await?;
    let outbox_depth = store.outbox_depth(worlds).await?;

    let mut closed = u64::from(tally.conversations.saturating_sub(tally.active));
    // Conversations that were removed from the store still count as closed.
    for world in worlds {
        let months = store
            .removed_months(world, HistoryKind::Conversations)
            .await?;
        closed += months.iter().map(|month| month.removed).sum::<u64>();
    }

    // Sum the roles' rates of stored lines, for each of three periods.
    let mut rates = [0.0; 3];
    for report in app.live_role_reports().await? {
        for stored in report
            .stored
            .iter()
            .filter(|stored| worlds.contains(&stored.world))
        {
            for (sum, rate) in rates.iter_mut().zip(stored.per_second) {
                *sum += rate;
            }
        }
    }
    let [rate_now, rate_over_10s, rate_over_60s] = rates;

    Ok(Stats {
        messages_per_second: rate_now,
        messages_per_second_over_10s: rate_over_10s,
        messages_per_second_over_60s: rate_over_60s,
        conversations_active: tally.active,
        conversations_closed: u32::try_from(closed).unwrap_or(u32::MAX),
        conversations_at_least: tally.conversations >= COUNTED_MAX,
        outbox_depth,
        messages_lost: store.lost(worlds).await?,
        live_viewers: app.live.readers(),
    })
}
