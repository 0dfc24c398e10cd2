//! Check-ins: which characters may write to which people first.

use crate::decode::{decode, decode_fields};
use crate::parameter::query;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::check_ins::{CheckIns, KeptCheckIn};
use parlor_ports::memories::Acquaintance;
use sqlx::types::Json;
use uuid::Uuid;

const KEEP_SQL: &str = "
INSERT INTO check_ins (owner, world, character, allowed, due_at)
SELECT id, $2, $3, $4, $5 FROM accounts WHERE id = $1 AND $6::timestamptz IS NULL FOR KEY SHARE
ON CONFLICT (owner, world, character) DO UPDATE SET allowed = $4, due_at = $5";
const ADVANCE_SQL: &str = "
UPDATE check_ins SET allowed = $4, due_at = $5 WHERE owner = $1 AND world = $2 AND character = $3 AND due_at = $6";
const END_SQL: &str = "DELETE FROM check_ins WHERE owner = $1 AND world = $2 AND character = $3";
const OWNED_SQL: &str = "
SELECT owner, world, character, allowed, due_at FROM check_ins WHERE owner = $1 ORDER BY world, character";
const DUE_SQL: &str = "
SELECT owner, world, character, allowed, due_at FROM check_ins
WHERE world = $1 AND due_at <= $2 ORDER BY due_at LIMIT $3";

decode_fields! {
    KeptCheckIn: of, allowed, due_at;
}

#[async_trait]
impl CheckIns for PostgresStore {
    async fn keep_check_in(
        &self,
        check_in: &KeptCheckIn,
        due_before: Option<DateTime<Utc>>,
    ) -> PortResult<bool> {
        let keep = query!(
            due_before.map_or(KEEP_SQL, |_| ADVANCE_SQL),
            check_in.of.owner,
            &check_in.of.world,
            &check_in.of.character,
            Json(&check_in.allowed),
            check_in.due_at,
            due_before,
        );
        self.changed("can't store a check-in", keep).await
    }

    async fn end_check_in(&self, of: &Acquaintance) -> PortResult<()> {
        let end = query!(END_SQL, of.owner, &of.world, &of.character);
        self.execute("can't end a check-in", end).await
    }

    async fn check_ins(&self, owner: Uuid) -> PortResult<Vec<KeptCheckIn>> {
        let list = query!(OWNED_SQL, owner);
        self.rows("can't list somebody's check-ins", list, decode)
            .await
    }

    async fn due_check_ins(
        &self,
        world: &Slug,
        now: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<KeptCheckIn>> {
        let due = query!(DUE_SQL, world, now, limit);
        self.rows("can't list check-ins that are due", due, decode)
            .await
    }
}
