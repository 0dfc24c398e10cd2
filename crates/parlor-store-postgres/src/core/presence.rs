//! Status reports from roles: a handful of rows, each written once a second.

use crate::decode::{decode, decode_fields};
use crate::parameter::{array, query};
use crate::row::json_text;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_ports::PortResult;
use parlor_ports::presence::{DesiredState, FORGOTTEN_AFTER, Presence, RoleRecord, RoleReport};
use sqlx::types::Json;
use std::collections::HashMap;
use uuid::Uuid;

/// $1 id, $2 report, $3 start time, $4 now. Roles silent since before $5 are deleted.
const BEAT_SQL: &str = "
WITH forgotten AS (
    DELETE FROM presence WHERE id <> $1 AND GREATEST(seen_at, supervised_at) < $5
)
INSERT INTO presence (id, report, began_at, seen_at) VALUES ($1, $2, $3, $4)
ON CONFLICT (id) DO UPDATE SET report = excluded.report, seen_at = excluded.seen_at, ended = false";

/// $1 ids, $2 reports, $3 start times, $4 now.
const LOOK_AFTER_SQL: &str = "
INSERT INTO presence (id, report, began_at, supervised_at)
SELECT u.id, u.report::json, u.began_at, $4
FROM unnest($1::uuid[], $2::text[], $3::timestamptz[]) AS u (id, report, began_at) ORDER BY u.id
ON CONFLICT (id) DO UPDATE SET supervised_at = excluded.supervised_at
RETURNING id, stopped";

const LEAVE_SQL: &str = "
WITH alone AS (DELETE FROM presence WHERE id = $1 AND supervised_at IS NULL)
UPDATE presence SET ended = true WHERE id = $1 AND supervised_at IS NOT NULL";

const ROLES_SQL: &str = "
SELECT id, report, seen_at, ended, supervised_at, stopped FROM presence
ORDER BY began_at, id LIMIT $1";

decode_fields! {
    RoleRecord: id, report, seen_at, ended, supervised_at, wanted;
}

#[async_trait]
impl Presence for PostgresStore {
    async fn beat(&self, id: Uuid, report: &RoleReport, now: DateTime<Utc>) -> PortResult<()> {
        let beat = query!(
            BEAT_SQL,
            id,
            Json(report),
            report.started_at,
            now,
            now - FORGOTTEN_AFTER,
        );
        self.execute("can't store a role's report", beat).await
    }

    async fn leave(&self, id: Uuid) -> PortResult<()> {
        let leave = query!(LEAVE_SQL, id);
        self.execute("can't remove a role", leave).await
    }

    async fn look_after(
        &self,
        roles: &[(Uuid, RoleReport)],
        now: DateTime<Utc>,
    ) -> PortResult<Vec<DesiredState>> {
        let ids = array(roles.iter().map(|(id, _)| id));
        let reports = array(roles.iter().map(|(_, report)| json_text(report)));
        let began = array(roles.iter().map(|(_, report)| report.started_at));
        let keep = query!(LOOK_AFTER_SQL, ids, reports, began, now);
        let rows: Vec<(Uuid, bool)> = self.rows("can't supervise roles", keep, decode).await?;
        let stopped: HashMap<_, _> = rows.into_iter().collect();
        let of = |id| DesiredState::stopped_if(stopped.get(id).copied().unwrap_or_default());
        Ok(roles.iter().map(|(id, _)| of(id)).collect())
    }

    async fn give_up(&self, ids: &[Uuid]) -> PortResult<()> {
        let forget = query!("DELETE FROM presence WHERE id = ANY ($1)", array(ids));
        self.execute("can't forget roles", forget).await
    }

    async fn roles(&self, limit: u32) -> PortResult<Vec<RoleRecord>> {
        let list = query!(ROLES_SQL, limit);
        self.rows("can't list roles", list, decode).await
    }

    async fn want(&self, id: Uuid, wanted: DesiredState) -> PortResult<bool> {
        let want = query!(
            "UPDATE presence SET stopped = $2 WHERE id = $1",
            id,
            wanted == DesiredState::Stopped,
        );
        self.changed("can't set a role's desired state", want).await
    }
}
