//! How the API reports data that has been archived or has expired, and so is no longer in the store.

use crate::described::ToSchema;
use crate::problem::Problem;
use axum::http::StatusCode;
use parlor_model::{ConversationId, Slug};
use parlor_ports::PortResult;
use parlor_ports::archive::{HistoryKind, Month};
use parlor_ports::retention::RetentionStore;
use serde::Serialize;

/// How much of a world's month is no longer in the store.
#[derive(Debug, Clone, PartialEq, Serialize, ToSchema)]
pub(crate) struct MonthGap {
    /// In UTC.
    #[schema(example = "2026-01")]
    month: String,
    /// Moved into an archive, which the operator can put back.
    archived: u64,
    /// Deleted by retention.
    expired: u64,
}

pub(crate) async fn gaps(
    store: &dyn RetentionStore,
    world: &Slug,
    kind: HistoryKind,
) -> PortResult<Vec<MonthGap>> {
    let months = store.removed_months(world, kind).await?;
    Ok(months
        .into_iter()
        .map(|month| MonthGap {
            month: month.month.to_string(),
            archived: month.archived,
            expired: month.removed.saturating_sub(month.archived),
        })
        .collect())
}

pub(crate) fn archived(id: ConversationId, month: Month) -> Problem {
    let detail = month.archive_notice(format_args!("conversation {id}"));
    Problem::new(StatusCode::GONE, "archived", detail)
}
