//! A person's companions in a world. Runs read and write them in bulk, in each store's own way.

use crate::database::Database;
use crate::decode_fields;
use crate::error::{SqlError, SqlResult};
use crate::parameter::{WorldKey, each};
use crate::query::{Query, query};
use crate::statement::statements;
use crate::transaction::SqlTransaction;
use chrono::{DateTime, Utc};
use parlor_model::people::companion::COMPANIONS_MAX;
use parlor_model::{AccountId, Companion, Household, Slug};
use parlor_ports::PortResult;
use parlor_ports::companions::{NewCompanion, companion_id};
use uuid::Uuid;

pub(super) const COMPANION: &str = "id, character, name, number, mood, unhappy_count, activity, busy_until, team_slot, version, added_at";

decode_fields! {
    Companion: id, character, name, number, mood, unhappy_count, activity, busy_until, team_slot, version, added_at;
}

statements! {
    ONE = "SELECT owner, seen_at, ties, talks FROM households WHERE world = $1 AND owner = $2";
    AFTER = "SELECT owner, seen_at, ties, talks FROM households WHERE world = $1 AND owner > $2 ORDER BY owner LIMIT $3";
    COMPANIONS = "SELECT owner,", COMPANION, "FROM companions WHERE world = $1 AND owner = ANY ($2) ORDER BY number";

    CREATE = "INSERT INTO households (world, owner, seen_at, ties, made_at)
        SELECT $1, id, $3, {''|x''}, $3 FROM accounts WHERE id = $2 ON CONFLICT (world, owner) DO NOTHING";
    LOCK = "SELECT 1 FROM households WHERE world = $1 AND owner = $2 FOR UPDATE";
    /// Each companion's number, and whether it is at home.
    NUMBERS = "SELECT number, true FROM companions WHERE world = $1 AND owner = $2
        UNION ALL SELECT number, false FROM runaways WHERE world = $1 AND owner = $2";
    ADD = "INSERT INTO companions
            (id, world, owner, number, character, name, mood, unhappy_count, activity, team_slot, version, added_at)
        VALUES ($1, $2, $3, $4, $5, $6, $7, $8, 'available', $9, 0, $10)";
}

pub(super) async fn find(
    database: &dyn Database,
    world: &Slug,
    owner: AccountId,
) -> PortResult<Option<Household>> {
    let find = query!(ONE, WorldKey(world), owner);
    Ok(read_households(database, world, find).await?.pop())
}

pub(super) async fn list(
    database: &dyn Database,
    world: &Slug,
    after: Option<AccountId>,
    limit: u32,
) -> PortResult<Vec<Household>> {
    // The nil id sorts before all others, and no owner has it.
    let after = after.map_or(Uuid::nil(), |owner| owner.0);
    let list = query!(AFTER, WorldKey(world), after, limit);
    read_households(database, world, list).await
}

/// The households that a query gives in the order of their owners, with their companions.
async fn read_households(
    database: &dyn Database,
    world: &Slug,
    query: Query,
) -> PortResult<Vec<Household>> {
    const DOING: &str = "read people's companions";
    let mut households = Vec::new();
    for (owner, seen_at, ties, past_conversations) in database.rows(DOING, query).await? {
        households.push(Household {
            owner,
            seen_at,
            ties,
            past_conversations,
            companions: Vec::new(),
        });
    }

    let list = query!(
        COMPANIONS,
        WorldKey(world),
        each(households.iter().map(|household| household.owner))
    );
    for (owner, companion) in database.rows(DOING, list).await? {
        if let Ok(index) = households.binary_search_by_key(&owner, |household| household.owner.0) {
            households[index].companions.push(companion);
        }
    }
    Ok(households)
}

/// Adds companions, and creates the household if needed. Returns `None` and adds none if more than `at_home_max` are
/// at home.
pub(super) async fn give(
    database: &dyn Database,
    world: &Slug,
    owner: AccountId,
    companions: &[NewCompanion],
    at_home_max: usize,
    now: DateTime<Utc>,
) -> PortResult<Option<Household>> {
    let is_given = database.transaction("give companions", {
        let world = world.clone();
        let given = companions.to_vec();
        move |tx| async move { add(&tx, &world, owner, &given, at_home_max, now).await }
    });
    if !is_given.await? {
        return Ok(None);
    }
    find(database, world, owner).await
}

/// Returns false and adds none if more than `at_home_max` companions are at home.
async fn add(
    tx: &SqlTransaction,
    world: &Slug,
    owner: AccountId,
    companions: &[NewCompanion],
    at_home_max: usize,
    now: DateTime<Utc>,
) -> SqlResult<bool> {
    tx.run(query!(CREATE, WorldKey(world), owner, now)).await;
    if tx.run(query!(LOCK, WorldKey(world), owner)).await == 0 {
        return Err(SqlError::Refused("there is no such account".to_owned()));
    }
    let used_numbers: Vec<(u8, bool)> = tx.rows(query!(NUMBERS, WorldKey(world), owner)).await?;
    let at_home_count = used_numbers
        .iter()
        .filter(|(_, is_at_home)| *is_at_home)
        .count();
    if at_home_count > at_home_max {
        return Ok(false);
    }
    // Runaways keep their numbers, so they count against the limit too.
    if used_numbers.len() + companions.len() > COMPANIONS_MAX {
        let refusal = format!("nobody can have more than {COMPANIONS_MAX} companions");
        return Err(SqlError::Refused(refusal));
    }

    let free_numbers: Vec<u8> = (0..u8::MAX)
        .filter(|number| used_numbers.iter().all(|(other, _)| other != number))
        .collect();
    for (number, companion) in free_numbers.into_iter().zip(companions) {
        let add = query!(
            ADD,
            companion_id(world, owner, number),
            WorldKey(world),
            owner,
            number,
            companion.character,
            companion.name,
            companion.mood,
            companion.unhappy_count,
            companion.team_slot,
            now
        );
        tx.run(add).await;
    }
    Ok(true)
}
