//! The pace of a world, as people set it.

use crate::codec;
use crate::core::happenings::{INSERT_HAPPENING, PACED};
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::Tx;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::Slug;
use parlor_model::conversations::pace::Pace;
use parlor_ports::PortResult;
use parlor_ports::pacing::PaceStore;
use rusqlite::Row;
use std::time::Duration;

#[async_trait]
impl PaceStore for SqliteStore {
    async fn set_pace(&self, world: &Slug, pace: Pace, now: DateTime<Utc>) -> PortResult<()> {
        if let Some(ephemeral) = &self.ephemeral {
            ephemeral.set_pace(world, pace);
            return Ok(());
        }
        let world = world.clone();
        let pace = codec::integer(pace.duration().as_micros());
        self.write("set a pace", move |tx| set_pace(tx, &world, pace, now))
            .await
    }

    async fn pace(&self, world: &Slug) -> PortResult<Option<Pace>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.pace(world));
        }
        let world = world.clone();
        self.read("read a pace", move |conn| {
            let find = "SELECT pace FROM worlds WHERE name = ?1";
            let found = conn.row(find, params![world], |row| pace(row, 0))?;
            Ok(found.flatten())
        })
        .await
    }
}

fn set_pace(tx: &mut Tx<'_>, world: &Slug, pace: i64, now: DateTime<Utc>) -> Result<()> {
    let world = tx.world(world.as_str())?;
    let changed = tx.run(
        "UPDATE worlds SET pace = ?2 WHERE id = ?1 AND pace IS NOT ?2",
        params![world, pace],
    )?;
    if changed == 0 {
        return Ok(());
    }
    let change = tx.next_change()?;
    let conversation = None::<i64>;
    let exchanges = 0;
    let values = params![change, PACED, world, conversation, exchanges, now, pace];
    tx.run(INSERT_HAPPENING, values)?;
    Ok(())
}

/// A pace from a column of microseconds.
pub(crate) fn pace(row: &Row<'_>, column: usize) -> rusqlite::Result<Option<Pace>> {
    let micros: Option<i64> = row.get(column)?;
    Ok(micros
        .and_then(|micros| u64::try_from(micros).ok())
        .map(|micros| Pace::new(Duration::from_micros(micros))))
}
