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
    let number = tx.world(world.as_str())?;
    let conn = tx.conn;
    for (owner, companions) in people {
        let username = format!("seed-{owner}");
        conn.run(SEED_ACCOUNT, params![owner, username, now])?;
        let made = conn.run(HOUSEHOLD, params![number, owner, now])?;
        if made == 0 {
            continue;
        }
        for (place, companion) in (0_u8..).zip(companions) {
            add(conn, (number, world), *owner, place, companion, now)?;
        }
    }
    Ok(())
}

fn add(
    conn: &Connection,
    (number, world): (i64, &Slug),
    owner: AccountId,
    place: u8,
    companion: &NewCompanion,
    now: DateTime<Utc>,
) -> Result<()> {
    let values = params![
        companion_id(world, owner, place),
        number,
        owner,
        place,
        companion.character,
        companion.name,
        companion.team_slot,
        now,
        companion.mood,
        companion.unhappy_count,
    ];
    conn.run(ADD, values).map(drop)
}
