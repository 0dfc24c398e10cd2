//! Trial accounts with their companions, in bulk.

use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::writer::Tx;
use chrono::{DateTime, Utc};
use parlor_model::{AccountId, Slug};
use parlor_ports::companions::{NewCompanion, companion_id};
use rusqlite::Connection;

const SEED_ACCOUNT: &str = "INSERT INTO accounts (id, username, folded, name, admin, coins, \
     password, created_at) VALUES (?1, ?2, ?2, 'Somebody', 0, 100, '', ?3) ON CONFLICT DO NOTHING";
const HOUSEHOLD: &str = "INSERT INTO households (world, owner, seen_at, ties, made_at) \
     SELECT ?1, id, ?3, x'', ?3 FROM accounts WHERE id = ?2 \
     ON CONFLICT (world, owner) DO NOTHING";
const ADD: &str = "INSERT INTO companions (id, world, owner, number, character, name, mood, \
     unhappy_count, activity, team_slot, version, added_at) \
     VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?9, ?10, 'available', ?7, 0, ?8)";

pub(super) fn seed(
    tx: &mut Tx<'_>,
    world: &Slug,
    people: &[(AccountId, Vec<NewCompanion>)],
    now: DateTime<Utc>,
) -> Result<()> {
    let world_id = tx.world(world.as_str())?;
    let conn = tx.conn;
    for (owner, companions) in people {
        let username = format!("seed-{owner}");
        conn.run(SEED_ACCOUNT, params![owner, username, now])?;
        let is_new_household = conn.run(HOUSEHOLD, params![world_id, owner, now])? > 0;
        if !is_new_household {
            continue;
        }
        for (number, companion) in (0_u8..).zip(companions) {
            add_companion(conn, (world_id, world), *owner, number, companion, now)?;
        }
    }
    Ok(())
}

fn add_companion(
    conn: &Connection,
    (world_id, world): (i64, &Slug),
    owner: AccountId,
    number: u8,
    companion: &NewCompanion,
    now: DateTime<Utc>,
) -> Result<()> {
    let values = params![
        companion_id(world, owner, number),
        world_id,
        owner,
        number,
        companion.character,
        companion.name,
        companion.team_slot,
        now,
        companion.mood,
        companion.unhappy_count,
    ];
    conn.run(ADD, values).map(drop)
}
