//! Check-ins: which characters may write to which people first.

use super::memories::acquaintance;
use crate::codec;
use crate::companions::rows::to_json;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::check_ins::{CheckIns, KeptCheckIn};
use parlor_ports::memories::Acquaintance;
use rusqlite::Row;
use uuid::Uuid;

const KEEP: &str =
    "INSERT INTO check_ins SELECT id, ?2, ?3, ?4, ?5 FROM accounts WHERE id = ?1 AND ?6 IS NULL
     ON CONFLICT (owner, world, character) DO UPDATE SET allowed = ?4, due_at = ?5";
const ADVANCE: &str = "UPDATE check_ins SET allowed = ?4, due_at = ?5
     WHERE owner = ?1 AND world = ?2 AND character = ?3 AND due_at = ?6";
const END: &str = "DELETE FROM check_ins WHERE owner = ?1 AND world = ?2 AND character = ?3";
const OWNED: &str = "SELECT owner, world, character, allowed, due_at FROM check_ins
     WHERE owner = ?1 ORDER BY world, character";
const DUE: &str = "SELECT owner, world, character, allowed, due_at FROM check_ins
     WHERE world = ?1 AND due_at <= ?2 ORDER BY due_at LIMIT ?3";

#[async_trait]
impl CheckIns for SqliteStore {
    async fn keep_check_in(
        &self,
        check_in: &KeptCheckIn,
        due_before: Option<DateTime<Utc>>,
    ) -> PortResult<bool> {
        let new = check_in.clone();
        let statement = due_before.map_or(KEEP, |_| ADVANCE);
        self.write("keep a check-in", move |tx| {
            let values = params![
                new.of.owner,
                new.of.world,
                new.of.character,
                to_json(&new.allowed),
                new.due_at,
                due_before,
            ];
            Ok(tx.run(statement, values)? > 0)
        })
        .await
    }

    async fn end_check_in(&self, of: &Acquaintance) -> PortResult<()> {
        let of = of.clone();
        self.write("end a check-in", move |tx| {
            let values = params![of.owner, of.world, of.character];
            if tx.run(END, values)? > 0 {
                tx.erase();
            }
            Ok(())
        })
        .await
    }

    async fn check_ins(&self, owner: Uuid) -> PortResult<Vec<KeptCheckIn>> {
        self.read("list somebody's check-ins", move |conn| {
            conn.rows(OWNED, params![owner], check_in)
        })
        .await
    }

    async fn due_check_ins(
        &self,
        world: &Slug,
        now: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<KeptCheckIn>> {
        let world = world.clone();
        self.read("list check-ins that are due", move |conn| {
            conn.rows(DUE, params![world, now, limit], check_in)
        })
        .await
    }
}

fn check_in(row: &Row<'_>) -> rusqlite::Result<KeptCheckIn> {
    Ok(KeptCheckIn {
        of: acquaintance(row)?,
        allowed: codec::json(row, 3)?,
        due_at: codec::time(row, 4)?,
    })
}
