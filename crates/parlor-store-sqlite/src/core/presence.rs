//! Status reports from roles: a handful of rows, each written once a second.

use crate::codec::{first, to_json};
use crate::decode::{decode, decode_fields};
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_ports::PortResult;
use parlor_ports::presence::{DesiredState, FORGOTTEN_AFTER, Presence, RoleRecord, RoleReport};
use uuid::Uuid;

const BEAT: &str = "INSERT INTO presence (id, report, began_at, seen_at) VALUES (?1, ?2, ?3, ?4)
     ON CONFLICT (id) DO UPDATE SET report = excluded.report, seen_at = excluded.seen_at, ended = 0";
const FORGET: &str =
    "DELETE FROM presence WHERE max(ifnull(seen_at, 0), ifnull(supervised_at, 0)) < ?1";
const LOOK_AFTER: &str = "INSERT INTO presence (id, report, began_at, supervised_at)
     VALUES (?1, ?2, ?3, ?4)
     ON CONFLICT (id) DO UPDATE SET supervised_at = excluded.supervised_at
     RETURNING stopped";
const LIST: &str = "SELECT id, report, seen_at, ended, supervised_at, stopped FROM presence
         ORDER BY began_at, id LIMIT ?1";

decode_fields! {
    RoleRecord: id, report, seen_at, ended, supervised_at, wanted;
}

#[async_trait]
impl Presence for SqliteStore {
    async fn beat(&self, id: Uuid, report: &RoleReport, now: DateTime<Utc>) -> PortResult<()> {
        let (json, began) = (to_json(report), report.started_at);
        self.presence_store()
            .write("store a role's report", move |tx| {
                tx.run(FORGET, params![now - FORGOTTEN_AFTER])?;
                tx.run(BEAT, params![id, json, began, now])?;
                Ok(())
            })
            .await
    }

    async fn leave(&self, id: Uuid) -> PortResult<()> {
        self.presence_store()
            .write("remove a role", move |tx| {
                let alone = "DELETE FROM presence WHERE id = ?1 AND supervised_at IS NULL";
                let supervised = "UPDATE presence SET ended = 1 WHERE id = ?1";
                for sql in [alone, supervised] {
                    tx.run(sql, params![id])?;
                }
                Ok(())
            })
            .await
    }

    async fn look_after(
        &self,
        roles: &[(Uuid, RoleReport)],
        now: DateTime<Utc>,
    ) -> PortResult<Vec<DesiredState>> {
        let roles: Vec<_> = roles
            .iter()
            .map(|(id, report)| (*id, to_json(report), report.started_at))
            .collect();
        self.presence_store()
            .write("supervise roles", move |tx| {
                tx.run(FORGET, params![now - FORGOTTEN_AFTER])?;
                let mut keep = tx.conn.prepare_cached(LOOK_AFTER)?;
                roles
                    .iter()
                    .map(|(id, json, began)| {
                        let values = params![id, json, began, now];
                        let stopped = keep.query_row(values, first)?;
                        Ok(DesiredState::stopped_if(stopped))
                    })
                    .collect()
            })
            .await
    }

    async fn give_up(&self, ids: &[Uuid]) -> PortResult<()> {
        let ids = ids.to_vec();
        self.presence_store()
            .write("forget roles", move |tx| {
                for id in &ids {
                    tx.run("DELETE FROM presence WHERE id = ?1", params![id])?;
                }
                Ok(())
            })
            .await
    }

    async fn roles(&self, limit: u32) -> PortResult<Vec<RoleRecord>> {
        let list = query!(LIST, limit);
        self.presence_store().rows("list roles", list, decode).await
    }

    async fn want(&self, id: Uuid, wanted: DesiredState) -> PortResult<bool> {
        self.presence_store()
            .write("set a role's desired state", move |tx| {
                let set = "UPDATE presence SET stopped = ?2 WHERE id = ?1 RETURNING 1";
                let stopped = wanted == DesiredState::Stopped;
                let known = tx.row(set, params![id, stopped], |_| Ok(()))?;
                Ok(known.is_some())
            })
            .await
    }
}
