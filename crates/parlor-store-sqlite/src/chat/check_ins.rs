//! Check-ins: which characters may write to which people first.

use crate::codec::to_json;
use crate::decode::{decode, decode_fields};
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::check_ins::{CheckIns, KeptCheckIn};
use parlor_ports::memories::Acquaintance;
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

decode_fields! {
    KeptCheckIn: of, allowed, due_at;
}

#[async_trait]
impl CheckIns for SqliteStore {
    async fn keep_check_in(
        &self,
        check_in: &KeptCheckIn,
        due_before: Option<DateTime<Utc>>,
    ) -> PortResult<bool> {
        let keep = query!(
            due_before.map_or(KEEP, |_| ADVANCE),
            check_in.of.owner,
            check_in.of.world,
            check_in.of.character,
            to_json(&check_in.allowed),
            check_in.due_at,
            due_before
        );
        self.changed("store a check-in", keep).await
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
        let list = query!(OWNED, owner);
        self.rows("list somebody's check-ins", list, decode).await
    }

    async fn due_check_ins(
        &self,
        world: &Slug,
        now: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<KeptCheckIn>> {
        let list = query!(DUE, world, now, limit);
        self.rows("list check-ins that are due", list, decode).await
    }
}
