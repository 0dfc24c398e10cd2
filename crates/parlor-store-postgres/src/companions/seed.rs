//! Trial accounts with their companions, in bulk.

use super::copy::CopyRows;
use crate::parameter::{array, bind, query};
use chrono::{DateTime, Utc};
use parlor_model::{AccountId, Slug};
use parlor_ports::companions::{NewCompanion, companion_id};
use sqlx::Error;
use sqlx::postgres::PgConnection;
use uuid::Uuid;

const SEED_ACCOUNTS_SQL: &str = "
INSERT INTO accounts (id, username, folded, name, admin, coins, password, created_at, last_login_at)
SELECT u.id, 'seed-' || u.id, 'seed-' || u.id, 'Somebody', false, 100, '', $2, NULL
FROM unnest($1::uuid[]) AS u (id) ON CONFLICT DO NOTHING";
const SEED_HOUSEHOLDS_SQL: &str = "
INSERT INTO households (world, owner, seen_at, ties, made_at)
SELECT $1, u.id, $3, '', $3 FROM unnest($2::uuid[]) AS u (id)
ON CONFLICT (world, owner) DO NOTHING RETURNING owner";
const COMPANIONS: &str = "companions (id, world, owner, number, character, name, mood, \
    unhappy_count, activity, team_slot, version, added_at)";

/// Creates those of the people's accounts and households that are missing, and gives each new household its companions.
pub(super) async fn seed(
    connection: &mut PgConnection,
    world: &Slug,
    people: &[(AccountId, Vec<NewCompanion>)],
    now: DateTime<Utc>,
) -> Result<(), Error> {
    let ids: Vec<Uuid> = people.iter().map(|(owner, _)| owner.0).collect();
    let insert = query!(SEED_ACCOUNTS_SQL, array(&ids), now);
    insert.execute(&mut *connection).await?;

    let insert = sqlx::query_scalar(SEED_HOUSEHOLDS_SQL);
    let insert = bind!(insert, world, array(&ids), now);
    let created: Vec<Uuid> = insert.fetch_all(&mut *connection).await?;
    let new_owners: std::collections::HashSet<Uuid> = created.into_iter().collect();

    // Households that already existed keep their companions.
    let mut rows = CopyRows::new(COMPANIONS);
    for (owner, companions) in people
        .iter()
        .filter(|(owner, _)| new_owners.contains(&owner.0))
    {
        for (number, companion) in (0_u8..).zip(companions) {
            add_companion_row(&mut rows, world, *owner, number, companion, now);
        }
    }
    rows.send(connection).await
}

/// Adds a row with the columns of [`COMPANIONS`].
fn add_companion_row(
    rows: &mut CopyRows,
    world: &Slug,
    owner: AccountId,
    number: u8,
    companion: &NewCompanion,
    now: DateTime<Utc>,
) {
    rows.start_row();
    rows.uuid(companion_id(world, owner, number));
    rows.text(world.as_str());
    rows.uuid(owner.0);
    rows.int2(i16::from(number));
    rows.text(companion.character.as_str());
    rows.text(&companion.name);
    rows.text(companion.mood.as_str());
    rows.int8(i64::from(companion.unhappy_count));
    rows.text("available"); // activity
    match companion.team_slot {
        Some(slot) => rows.int2(i16::from(slot)),
        None => rows.null(),
    }
    rows.int8(0); // version
    rows.time(now); // added_at
}
