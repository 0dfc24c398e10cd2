//! The pace of a world, as people set it.

use crate::core::admin::lock_world;
use crate::parameter::query;
use crate::row::{bigint, first, pace_from_micros};
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_model::conversations::pace::Pace;
use parlor_ports::PortResult;
use parlor_ports::pacing::PaceStore;

/// Returns no row if nothing changes.
const SET_SQL: &str = "
INSERT INTO worlds AS w (slug, paused, changed_at, pace) VALUES ($1, false, $2, $3)
ON CONFLICT (slug) DO UPDATE SET pace = $3, changed_at = $2 WHERE w.pace IS DISTINCT FROM $3
RETURNING true";
const LOG_SQL: &str = "
INSERT INTO happenings (xact, seq, world, what, carried, logged_at, pace)
VALUES (pg_current_xact_id(), nextval('change_batches') * 65536, $1, 'paced', 0, $2, $3)";

#[async_trait]
impl PaceStore for PostgresStore {
    async fn set_pace(&self, world: &Slug, pace: Pace, now: DateTime<Utc>) -> PortResult<()> {
        self.with_transaction("can't set a pace", |mut transaction| async move {
            lock_world(&mut transaction, world).await?;
            let micros = bigint(pace.duration().as_micros());
            if transaction.run(query!(SET_SQL, world, now, micros)).await? == 0 {
                return transaction.rollback().await;
            }
            transaction.run(query!(LOG_SQL, world, now, micros)).await?;
            transaction.commit().await?;
            self.announce_commit();
            Ok(())
        })
        .await
    }

    async fn pace(&self, world: &Slug) -> PortResult<Option<Pace>> {
        let find = query!("SELECT pace FROM worlds WHERE slug = $1", world);
        let found = self
            .row("can't read a pace", find, first::<Option<i64>>)
            .await?;
        Ok(found.flatten().and_then(pace_from_micros))
    }
}
