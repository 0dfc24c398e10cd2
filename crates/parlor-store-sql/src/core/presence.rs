//! Status reports from roles: a handful of rows, each written once a second.

use crate::database::Database;
use crate::decode_fields;
use crate::parameter::{AsJson, each};
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_ports::PortResult;
use parlor_ports::presence::{DesiredState, FORGOTTEN_AFTER, Presence, RoleRecord, RoleReport};
use uuid::Uuid;

decode_fields! {
    RoleRecord: id, report, seen_at, has_ended, supervised_at, desired_state;
}

statements! {
    REPORT = "INSERT INTO presence (id, report, began_at, seen_at) VALUES ($1, $2, $3, $4)
        ON CONFLICT (id) DO UPDATE SET report = excluded.report, seen_at = excluded.seen_at, ended = false";
    /// Forgets the roles that have neither reported nor been supervised since $1. A null time counts as never.
    FORGET_SILENT = "DELETE FROM presence WHERE coalesce(seen_at < $1, true) AND coalesce(supervised_at < $1, true)";
    SUPERVISE = "INSERT INTO presence (id, report, began_at, supervised_at)
        SELECT u.*, $4 FROM unnest($1, $2, $3) AS u (id, report, began_at) ORDER BY u.id
        ON CONFLICT (id) DO UPDATE SET supervised_at = excluded.supervised_at RETURNING id, stopped";
    FORGET_UNSUPERVISED = "DELETE FROM presence WHERE id = $1 AND supervised_at IS NULL";
    END = "UPDATE presence SET ended = true WHERE id = $1";
    FORGET = "DELETE FROM presence WHERE id = ANY ($1)";
    LIST = "SELECT id, report, seen_at, ended, supervised_at, stopped FROM presence ORDER BY began_at, id LIMIT $1";
    SET_STOPPED = "UPDATE presence SET stopped = $2 WHERE id = $1";
}

#[async_trait]
impl Presence for dyn Database {
    async fn heartbeat(&self, id: Uuid, report: &RoleReport, now: DateTime<Utc>) -> PortResult<()> {
        let report = query!(REPORT, id, AsJson(report), report.started_at, now);
        let forget = query!(FORGET_SILENT, now - FORGOTTEN_AFTER);
        self.execute_each("store a role's report", vec![report, forget])
            .await
    }

    async fn leave(&self, id: Uuid) -> PortResult<()> {
        // The row of a supervised role stays, and is only marked as ended.
        let queries = vec![query!(FORGET_UNSUPERVISED, id), query!(END, id)];
        self.execute_each("remove a role", queries).await
    }

    async fn supervise_roles(
        &self,
        roles: &[(Uuid, RoleReport)],
        now: DateTime<Utc>,
    ) -> PortResult<Vec<DesiredState>> {
        let supervise = query!(
            SUPERVISE,
            each(roles.iter().map(|(id, _)| id)),
            each(roles.iter().map(|(_, report)| AsJson(report))),
            each(roles.iter().map(|(_, report)| report.started_at)),
            now
        );
        let rows: Vec<(Uuid, bool)> = self.rows("supervise roles", supervise).await?;
        let stopped: Vec<Uuid> = rows
            .into_iter()
            .filter_map(|(id, is_stopped)| is_stopped.then_some(id))
            .collect();
        Ok(roles
            .iter()
            .map(|(id, _)| DesiredState::stopped_if(stopped.contains(id)))
            .collect())
    }

    async fn forget_roles(&self, ids: &[Uuid]) -> PortResult<()> {
        self.execute("forget roles", query!(FORGET, each(ids)))
            .await
    }

    async fn roles(&self, limit: u32) -> PortResult<Vec<RoleRecord>> {
        self.rows("list roles", query!(LIST, limit)).await
    }

    async fn set_desired_state(&self, id: Uuid, wanted: DesiredState) -> PortResult<bool> {
        let set = query!(SET_STOPPED, id, wanted);
        self.changed_any_row("set a role's desired state", set)
            .await
    }
}
