//! Reads people with their companions for a run, a whole range of owners at a time.

use super::rows::{companion, companion_columns};
use crate::connection::TimedConnection;
use crate::parameter::{array, query};
use parlor_model::{AccountId, Household, PastConversation, Slug, Tie};
use sqlx::postgres::PgRow;
use sqlx::{Error, Row};
use uuid::Uuid;

/// $1 world, $2 and $3 the first and last owner of each range. `OFFSET 0` keeps each range an index lookup: with a
/// join or an ORDER BY, the plan would read all of the world's households every time.
const HOUSEHOLDS_SQL: &str = "
SELECT h.owner, h.seen_at, h.ties, h.talks
FROM unnest($2::uuid[], $3::uuid[]) AS part (first, last), LATERAL (
    SELECT owner, seen_at, ties, talks FROM households
    WHERE world = $1 AND owner BETWEEN part.first AND part.last OFFSET 0
) h";
/// Takes the parameters of [`HOUSEHOLDS_SQL`]. Joining the two queries would look up each owner's companions
/// separately.
const COMPANIONS_SQL: &str = concat!(
    "SELECT c.owner, ",
    companion_columns!(),
    " FROM unnest($2::uuid[], $3::uuid[]) AS part (first, last), LATERAL (
        SELECT * FROM companions
        WHERE world = $1 AND owner BETWEEN part.first AND part.last OFFSET 0
    ) c"
);

/// Reads the households in inclusive ranges of owners, ordered by owner, each with its companions ordered by number.
pub(super) async fn households(
    connection: &mut TimedConnection,
    world: &Slug,
    ranges: &[(Uuid, Uuid)],
) -> Result<Vec<Household>, Error> {
    let (first, last): (Vec<Uuid>, Vec<Uuid>) = ranges.iter().copied().unzip();
    let find = query!(HOUSEHOLDS_SQL, world, array(&first), array(&last));
    let rows = find.fetch_all(&mut *connection).await?;
    let mut households = rows.iter().map(household).collect::<Result<Vec<_>, _>>()?;
    households.sort_unstable_by_key(|household| household.owner.0);

    let find = query!(COMPANIONS_SQL, world, array(&first), array(&last));
    let rows = find.fetch_all(connection).await?;
    // Consecutive rows usually have the same owner, so the last household is tried before searching.
    let mut index = 0;
    for row in &rows {
        let owner = AccountId(row.try_get(0)?);
        let is_same_owner = households.get(index).is_some_and(|h| h.owner == owner);
        if !is_same_owner {
            match households.binary_search_by_key(&owner.0, |h| h.owner.0) {
                Ok(owner_index) => index = owner_index,
                // The household was created after the first query.
                Err(_) => continue,
            }
        }
        households[index].companions.push(companion(row, 1)?);
    }

    for household in &mut households {
        household
            .companions
            .sort_unstable_by_key(|companion| companion.number);
    }
    Ok(households)
}

fn household(row: &PgRow) -> Result<Household, Error> {
    Ok(Household {
        owner: AccountId(row.try_get(0)?),
        seen_at: row.try_get(1)?,
        ties: Tie::from_bytes(row.try_get(2)?),
        past_conversations: PastConversation::from_bytes(row.try_get(3)?),
        companions: Vec::new(),
    })
}
