//! Check-ins: which characters may write to which people first.

use crate::database::Database;
use crate::decode_fields;
use crate::parameter::AsJson;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_ports::PortResult;
use parlor_ports::check_ins::{CheckIns, KeptCheckIn};
use parlor_ports::memories::Acquaintance;
use uuid::Uuid;

const COLUMNS: &str = "owner, world, character, allowed, due_at";

decode_fields! {
    KeptCheckIn: acquaintance, check_in, due_at;
}

statements! {
    KEEP = "INSERT INTO check_ins (", COLUMNS, ") SELECT id, $2, $3, $4, $5 FROM accounts WHERE id = $1 FOR KEY SHARE
        ON CONFLICT (owner, world, character) DO UPDATE SET allowed = $4, due_at = $5";
    /// Changes no row unless the check-in is still due at $6.
    ADVANCE = "UPDATE check_ins SET allowed = $4, due_at = $5
        WHERE owner = $1 AND world = $2 AND character = $3 AND due_at = $6";
    END = "DELETE FROM check_ins WHERE owner = $1 AND world = $2 AND character = $3";
    OWNED = "SELECT", COLUMNS, "FROM check_ins WHERE owner = $1 ORDER BY world, character";
    DUE = "SELECT", COLUMNS, "FROM check_ins WHERE world = $1 AND due_at <= $2 ORDER BY due_at LIMIT $3";
}

#[async_trait]
impl CheckIns for dyn Database {
    async fn save_check_in(
        &self,
        check_in: &KeptCheckIn,
        due_before: Option<DateTime<Utc>>,
    ) -> PortResult<bool> {
        let statement = if due_before.is_some() {
            &ADVANCE
        } else {
            &KEEP
        };
        let keep = query!(
            *statement,
            check_in.acquaintance.owner,
            check_in.acquaintance.world,
            check_in.acquaintance.character,
            AsJson(&check_in.check_in),
            check_in.due_at,
            due_before
        );
        self.changed_any_row("store a check-in", keep).await
    }

    async fn end_check_in(&self, acquaintance: &Acquaintance) -> PortResult<()> {
        let end = query!(
            END,
            acquaintance.owner,
            acquaintance.world,
            acquaintance.character
        )
        .erasing();
        self.execute("end a check-in", end).await
    }

    async fn check_ins(&self, owner: Uuid) -> PortResult<Vec<KeptCheckIn>> {
        let list = query!(OWNED, owner);
        self.rows("list somebody's check-ins", list).await
    }

    async fn due_check_ins(
        &self,
        world: &Slug,
        now: DateTime<Utc>,
        limit: u32,
    ) -> PortResult<Vec<KeptCheckIn>> {
        let list = query!(DUE, world, now, limit);
        self.rows("list check-ins that are due", list).await
    }
}
