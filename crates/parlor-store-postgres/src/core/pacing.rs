//! The pace of a world, as people set it.

use crate::connection::TimedConnection;
use crate::core::upkeep::lock_world;
use crate::row::{bigint, first, pace_from_micros};
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_model::world::Pace;
use parlor_ports::PortResult;
use parlor_ports::pacing::Pacing;
use sqlx::Error;

/// Returns no row if nothing changes.
const SET_SQL: &str = "
INSERT INTO worlds AS w (slug, paused, changed_at, pace) VALUES ($1, false, $2, $3)
ON CONFLICT (slug) DO UPDATE SET pace = $3, changed_at = $2 WHERE w.pace IS DISTINCT FROM $3
RETURNING true";
const LOG_SQL: &str = "
INSERT INTO happenings (xact, seq, world, what, carried, logged_at, pace)
VALUES (pg_current_xact_id(), nextval('change_batches') * 65536, $1, 'paced', 0, $2, $3)";

#[async_trait]
impl Pacing for PostgresStore {
    async fn set_pace(&self, world: &Slug, pace: Pace, now: DateTime<Utc>) -> PortResult<()> {
        self.with_transaction("can't set a pace", |mut transaction| async move {
            let changed = write(&mut transaction, world, pace, now).await?;
            transaction.commit_if(changed).await?;
            if changed {
                self.tick();
            }
            Ok(())
        })
        .await
    }

    async fn pace(&self, world: &Slug) -> PortResult<Option<Pace>> {
        let find = sqlx::query("SELECT pace FROM worlds WHERE slug = $1").bind(world.as_str());
        let found = self.row("can't read a pace", find, first::<Option<i64>>);
        Ok(found.await?.flatten().and_then(pace_from_micros))
    }
}

/// Writes and logs a change. Returns false if nothing changed.
async fn write(
    connection: &mut TimedConnection,
    world: &Slug,
    pace: Pace,
    now: DateTime<Utc>,
) -> Result<bool, Error> {
    lock_world(connection, world).await?;
    let micros = bigint(pace.duration().as_micros());
    let changed: Option<bool> = sqlx::query_scalar(SET_SQL)
        .bind(world.as_str())
        .bind(now)
        .bind(micros)
        .fetch_optional(&mut *connection)
        .await?;
    if changed.is_none() {
        return Ok(false);
    }
    sqlx::query(LOG_SQL)
        .bind(world.as_str())
        .bind(now)
        .bind(micros)
        .execute(connection)
        .await?;
    Ok(true)
}
