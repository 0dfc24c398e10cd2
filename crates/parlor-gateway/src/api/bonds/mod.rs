//! A graph of who speaks to whom in a world. The route and `parlor bonds` return the same data.

mod graphml;

use super::invalid_query;
use crate::access::Viewer;
use crate::described::{IntoParams, ToSchema};
use crate::extract::{Path, Query};
use crate::json::same_variants;
use crate::openapi::errors::WorldErrors;
use crate::problem::Problem;
use crate::state::AppState;
use axum::Json;
use axum::extract::State;
use axum::http::header;
use axum::response::{IntoResponse, Response};
use chrono::{DateTime, NaiveDate, NaiveTime, Utc};
use parlor_engine::bond_graph::{BondEdge, BondFigures, BondGraph, BondPeriod};
use parlor_macros::operation;
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::store::ConversationStore;
use serde::{Deserialize, Serialize};

/// Maximum number of lines that the route reads, newest first.
const LINES_MAX: usize = 200_000;
const READ_AT_ONCE: u32 = 1_000;

/// The length of a period, in UTC; a week begins on Monday.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
pub enum BondsEvery {
    /// An hour.
    Hour,
    /// A day.
    Day,
    /// A week.
    Week,
}

same_variants!(BondsEvery => BondPeriod: Hour, Day, Week);

/// Selects the lines that a graph is built from.
#[derive(Debug, Clone, Copy)]
pub struct BondsRequest {
    /// Also break the figures down by this period.
    pub every: Option<BondsEvery>,
    /// Only lines from this time on.
    pub since: Option<DateTime<Utc>>,
    /// Only lines before this time.
    pub until: Option<DateTime<Utc>>,
    /// Maximum number of lines to read, newest first.
    pub lines_max: usize,
}

impl BondsRequest {
    /// Parses a time, or a date as midnight UTC.
    pub fn time(text: &str) -> Result<DateTime<Utc>, String> {
        text.parse()
            .or_else(|_| {
                text.parse()
                    .map(|day: NaiveDate| day.and_time(NaiveTime::MIN).and_utc())
            })
            .map_err(|_| {
                "write a day (2026-03-01) or a time with its zone (2026-03-01T18:00:00Z)".to_owned()
            })
    }
}

/// Who speaks to whom.
#[derive(Debug, Serialize, ToSchema)]
pub struct WorldBonds {
    /// Slug of the world.
    pub world: String,
    /// The length of the periods; null without them.
    #[schema(required = true)]
    pub every: Option<BondsEvery>,
    /// False if only the latest lines were read.
    pub complete: bool,
    /// Everybody who spoke or was spoken to, by name.
    pub characters: Vec<BondNode>,
    /// One for each direction between two; those with most lines first.
    pub bonds: Vec<BondEdgeShape>,
}

/// Somebody in the graph.
#[derive(Debug, Serialize, ToSchema)]
pub struct BondNode {
    /// Who.
    pub name: String,
    /// Lines that they said.
    pub lines: u32,
}

/// What one said to another.
#[derive(Debug, Serialize, ToSchema)]
#[serde(rename_all = "camelCase")]
pub struct BondEdgeShape {
    /// Who spoke.
    pub from: String,
    /// To whom.
    pub to: String,
    /// How many lines.
    pub lines: u32,
    /// Their mean sentiment, -1 to 1.
    pub warmth: f64,
    /// Their affinity after the last line, -1 (a grudge) to 1.
    pub affinity: f64,
    /// When the first was said.
    pub first_at: DateTime<Utc>,
    /// When the last was said.
    pub last_at: DateTime<Utc>,
    /// The same for each period with lines, oldest first.
    pub periods: Vec<BondPeriodShape>,
}

/// What one said to another within a period.
#[derive(Debug, Serialize, ToSchema)]
pub struct BondPeriodShape {
    /// When it began.
    pub start: DateTime<Utc>,
    /// How many lines.
    pub lines: u32,
    /// Their mean sentiment.
    pub warmth: f64,
    /// Their affinity after the last line.
    pub affinity: f64,
}

impl From<BondFigures> for BondPeriodShape {
    fn from(figures: BondFigures) -> Self {
        Self {
            start: figures.start,
            lines: figures.lines,
            warmth: rounded(figures.warmth),
            affinity: rounded(figures.affinity),
        }
    }
}

/// Rounds to four decimal places.
fn rounded(number: f64) -> f64 {
    // Adding 0 turns -0 into 0.
    (number * 10_000.0).round() / 10_000.0 + 0.0
}

impl From<BondEdge> for BondEdgeShape {
    fn from(edge: BondEdge) -> Self {
        let total = BondPeriodShape::from(edge.total);
        Self {
            from: edge.from.into(),
            to: edge.to.into(),
            lines: total.lines,
            warmth: total.warmth,
            affinity: total.affinity,
            first_at: total.start,
            last_at: edge.total.last_at,
            periods: edge.periods.into_iter().map(Into::into).collect(),
        }
    }
}

impl WorldBonds {
    /// Builds the graph from a world's lines.
    pub async fn read(
        store: &dyn ConversationStore,
        world: &Slug,
        request: BondsRequest,
    ) -> PortResult<Self> {
        let mut graph = BondGraph::default();
        let mut after = None;
        let mut lines_read = 0;
        let is_early = |at| request.since.is_some_and(|since| at < since);

        // A request for no lines reads nothing, and its empty graph counts as complete.
        let mut complete = request.lines_max == 0;
        while !complete && lines_read < request.lines_max {
            let page = store.world_messages(world, after, READ_AT_ONCE).await?;
            for line in &page.items {
                let is_late = request.until.is_some_and(|until| line.created_at >= until);
                if !is_early(line.created_at) && !is_late {
                    graph.add(line);
                }
            }
            after = page.next;
            lines_read += page.items.len();
            // The pages run from the newest line to the oldest, so a page of early lines ends the search.
            complete = after.is_none() || page.items.iter().all(|line| is_early(line.created_at));
        }

        let (characters, edges) = graph.finish(request.every.map(Into::into));
        Ok(Self {
            world: world.to_string(),
            every: request.every,
            complete,
            characters: characters
                .into_iter()
                .map(|(name, lines)| BondNode {
                    name: name.into(),
                    lines,
                })
                .collect(),
            bonds: edges.into_iter().map(Into::into).collect(),
        })
    }
}

/// The output format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize, ToSchema)]
#[serde(rename_all = "lowercase")]
enum BondsForm {
    Json,
    Graphml,
}

#[derive(Debug, Deserialize, IntoParams)]
#[into_params(parameter_in = Query)]
pub(crate) struct BondsQuery {
    /// Also break the figures down by this period.
    #[param(inline)]
    every: Option<BondsEvery>,
    /// Only lines from this day or time on.
    #[param(example = "2026-03-01")]
    since: Option<String>,
    /// Only lines before this day or time.
    until: Option<String>,
    /// Defaults to `json`.
    #[param(inline)]
    format: Option<BondsForm>,
}

/// Who speaks to whom, how often and how warmly
#[operation(get, path = "/api/worlds/{world}/bonds", tag = "worlds",
    params(("world" = String, Path, description = "Slug of the world."), BondsQuery),
    responses(
        (status = 200, description = "From the latest 200,000 lines.",
            content((WorldBonds = "application/json"), (String = "application/graphml+xml"))),
        WorldErrors,
    ))]
pub(crate) async fn world_bonds(
    viewer: Viewer,
    State(app): State<AppState>,
    Path(world): Path<String>,
    Query(query): Query<BondsQuery>,
) -> Result<Response, Problem> {
    // Companions' lines are private to their owners.
    let lines_max = if app.overhearable_worlds(&viewer, Some(&world))?.is_empty() {
        0
    } else {
        LINES_MAX
    };

    let world = app.world(&world)?;
    let request = BondsRequest {
        every: query.every,
        since: parse_time("since", query.since.as_deref())?,
        until: parse_time("until", query.until.as_deref())?,
        lines_max,
    };

    let bonds = WorldBonds::read(&*app.store, &world.name, request).await?;
    if query.format != Some(BondsForm::Graphml) {
        return Ok(Json(bonds).into_response());
    }

    let disposition = format!("attachment; filename=\"{}-bonds.graphml\"", world.name);
    let headers = [
        (header::CONTENT_TYPE, "application/graphml+xml"),
        (header::CONTENT_DISPOSITION, &disposition),
    ];
    Ok((headers, bonds.graphml()).into_response())
}

fn parse_time(field: &'static str, text: Option<&str>) -> Result<Option<DateTime<Utc>>, Problem> {
    text.map(BondsRequest::time)
        .transpose()
        .map_err(|hint| invalid_query(field, format!("{field}: {hint}")))
}
