//! Each person's companions, runaways and notifications.

use super::copy::Copy;
use super::households::households;
use super::rows::{companion, companion_columns};
use super::talks;
use crate::connection::TimedConnection;
use crate::decode::{decode, decode_fields};
use crate::parameter::{array, bind, query};
use crate::row::first;
use crate::store::PostgresStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::companion::{COMPANIONS_MAX, TALKERS_MIN};
use parlor_model::{AccountId, Companion, ConversationId, Household, Slug};
use parlor_ports::companions::{
    Attempt, AttemptOutcome, Companions, MoodPoint, NewCompanion, Notice, RunawayRecord,
    TalkRecord, UNREAD_MAX, companion_id,
};
use parlor_ports::page::{Cursor, Page};
use parlor_ports::{PortError, PortResult};
use sqlx::Error;
use sqlx::postgres::PgConnection;
use sqlx::types::Json;
use uuid::Uuid;

const GIVE: &str = "can't give companions";
const TOO_MANY: &str = "nobody can have more than 200 companions";
const HOUSEHOLD_SQL: &str = "
INSERT INTO households (world, owner, seen_at, ties, made_at)
SELECT $1, id, $3, '', $3 FROM accounts WHERE id = $2
ON CONFLICT (world, owner) DO NOTHING";
const LOCK_SQL: &str = "SELECT true FROM households WHERE world = $1 AND owner = $2 FOR UPDATE";
const NUMBERS_SQL: &str = "
SELECT number, true FROM companions WHERE world = $1 AND owner = $2
UNION ALL SELECT number, false FROM runaways WHERE world = $1 AND owner = $2";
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
/// The nil id sorts before all others, and no owner has it.
const AFTER_SQL: &str = "
SELECT owner FROM households
WHERE world = $1 AND owner > coalesce($2, '00000000-0000-0000-0000-000000000000'::uuid)
ORDER BY owner LIMIT $3";
const SEEN_SQL: &str = "
UPDATE households SET seen_at = $3 WHERE world = $1 AND owner = $2
    AND (seen_at IS NULL OR seen_at < $3 - interval '1 minute')";
/// True if the companion is asked to meditate until $4 and is already meditating at $5.
macro_rules! still_meditates {
    () => {
        "$4::timestamptz IS NOT NULL AND c.activity = 'meditating' AND c.busy_until > $5"
    };
}
const MEDITATE_SQL: &str = concat!(
    "UPDATE companions c SET
        busy_until = CASE WHEN ",
    still_meditates!(),
    " THEN c.busy_until ELSE $4 END,
        version = c.version + CASE WHEN ",
    still_meditates!(),
    " THEN 0 ELSE 1 END,
        activity = CASE WHEN $4 IS NULL THEN 'available' ELSE 'meditating' END
    WHERE c.id = $3 AND c.world = $1 AND c.owner = $2 RETURNING ",
    companion_columns!()
);
/// Locks the companions in the same order as a run updates them.
const THEIRS_SQL: &str = "
SELECT id FROM companions WHERE world = $1 AND owner = $2 ORDER BY number FOR UPDATE";
const TEAM_SQL: &str = "
UPDATE companions SET team_slot = array_position($3::uuid[], id)::smallint
WHERE world = $1 AND owner = $2
    AND team_slot IS DISTINCT FROM array_position($3::uuid[], id)::smallint";
const NO_PLACE_SQL: &str = "
UPDATE runaways SET team_slot = NULL
WHERE world = $1 AND owner = $2 AND team_slot IS NOT NULL";
const RUNAWAYS_SQL: &str = "
SELECT id, character, name, ran_at, difficulty, attempts FROM runaways
WHERE world = $1 AND owner = $2 ORDER BY ran_at DESC, number LIMIT 1000";
const KEY_SQL: &str = "SELECT made FROM recovery_attempts WHERE owner = $1 AND key = $2";
const COINS_SQL: &str = "SELECT coins FROM accounts WHERE id = $1 FOR UPDATE";
const RUNAWAY_SQL: &str = "
SELECT attempts FROM runaways WHERE world = $1 AND owner = $2 AND id = $3 FOR UPDATE";
const PAY_SQL: &str = "
WITH paid AS (INSERT INTO payments (account, key, coins, made_at) VALUES ($1, $2, -$3, $4))
UPDATE accounts SET coins = coins - $3 WHERE id = $1";
const RETURN_SQL: &str = "
WITH back AS (DELETE FROM runaways WHERE id = $1 RETURNING *)
INSERT INTO companions (id, world, owner, number, character, name, mood, unhappy_count, activity,
    team_slot, version, added_at)
SELECT id, world, owner, number, character, name, 'neutral', 0, 'available', team_slot, version + 1,
    $2 FROM back";
const HARDER_SQL: &str =
    "UPDATE runaways SET attempts = attempts + 1, difficulty = $2 WHERE id = $1";
const MADE_SQL: &str =
    "INSERT INTO recovery_attempts (owner, key, made, made_at) VALUES ($1, $2, $3, $4)";
const NOTICE_SQL: &str = "
INSERT INTO notifications (id, owner, world, kind, body, companion_id, coins, created_at)
VALUES ($1, $2, $3, 'recovered', $4, $5, 0, $6) ON CONFLICT (id) DO NOTHING";
/// $2 is the latest time to include; $3 is how many rows with that time were already shown.
const NOTICES_SQL: &str = "
SELECT id, kind, body, companion_id, coins, created_at, read_at FROM notifications
WHERE owner = $1 AND created_at <= $2
ORDER BY owner, created_at DESC, id DESC OFFSET $3 LIMIT $4";

decode_fields! {
    RunawayRecord: id, character, name, ran_at, difficulty, attempts;
    Notice: id, kind, text, companion, coins, created_at, read_at;
    MoodPoint: at, companion, mood;
}

#[async_trait]
impl Companions for PostgresStore {
    async fn give_companions(
        &self,
        world: &Slug,
        owner: AccountId,
        given: &[NewCompanion],
        now: DateTime<Utc>,
    ) -> PortResult<Household> {
        let household = self.give(world, owner, given, COMPANIONS_MAX, now).await?;
        household.ok_or_else(|| PortError::terminal(GIVE, TOO_MANY))
    }

    async fn welcome_companions(
        &self,
        world: &Slug,
        owner: AccountId,
        given: &[NewCompanion],
        now: DateTime<Utc>,
    ) -> PortResult<Option<Household>> {
        self.give(world, owner, given, TALKERS_MIN - 1, now).await
    }

    async fn seed_households(
        &self,
        world: &Slug,
        people: &[(AccountId, Vec<NewCompanion>)],
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        const WHAT: &str = "can't create trial accounts";
        self.with_transaction(WHAT, |mut transaction| async move {
            seed(&mut transaction, world, people, now).await?;
            transaction.commit().await
        })
        .await
    }

    async fn household(&self, world: &Slug, owner: AccountId) -> PortResult<Option<Household>> {
        const WHAT: &str = "can't read somebody's companions";
        self.with_connection(WHAT, |mut connection| async move {
            let mut found = households(&mut connection, world, &[(owner.0, owner.0)]).await?;
            Ok(found.pop())
        })
        .await
    }

    async fn households_after(
        &self,
        world: &Slug,
        after: Option<AccountId>,
        limit: u32,
    ) -> PortResult<Vec<Household>> {
        const WHAT: &str = "can't list people with companions";
        self.with_connection(WHAT, |mut connection| async move {
            let find = bind!(sqlx::query_scalar(AFTER_SQL), world, after, limit);
            let owners: Vec<Uuid> = find.fetch_all(&mut *connection).await?;
            let (Some(first), Some(last)) = (owners.first(), owners.last()) else {
                return Ok(Vec::new());
            };
            households(&mut connection, world, &[(*first, *last)]).await
        })
        .await
    }

    async fn owner_seen(
        &self,
        world: &Slug,
        owner: AccountId,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let note = query!(SEEN_SQL, world, owner, now);
        self.execute("can't record an owner's visit", note).await
    }

    async fn meditate(
        &self,
        world: &Slug,
        owner: AccountId,
        id: Uuid,
        until: Option<DateTime<Utc>>,
        now: DateTime<Utc>,
    ) -> PortResult<Option<Companion>> {
        let meditate = query!(MEDITATE_SQL, world, owner, id, until, now);
        self.row("can't let a companion meditate", meditate, |row| {
            companion(row, 0)
        })
        .await
    }

    async fn choose_team(
        &self,
        world: &Slug,
        owner: AccountId,
        members: &[Uuid],
    ) -> PortResult<Option<Household>> {
        let chosen = self.with_transaction("can't choose a team", |mut transaction| async move {
            let chosen = choose_team(&mut transaction, world, owner, members).await?;
            transaction.commit_if(chosen).await?;
            Ok(chosen)
        });
        if !chosen.await? {
            return Ok(None);
        }
        self.household(world, owner).await
    }

    async fn talks(
        &self,
        world: &Slug,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<TalkRecord>> {
        const WHAT: &str = "can't list somebody's conversations";
        self.with_connection(WHAT, |mut connection| async move {
            talks::list(&mut connection, world, owner, after, limit).await
        })
        .await
    }

    async fn talk(&self, owner: AccountId, id: ConversationId) -> PortResult<Option<TalkRecord>> {
        self.with_connection("can't read a conversation", |mut connection| async move {
            talks::find(&mut connection, owner, id).await
        })
        .await
    }

    async fn mark_read(
        &self,
        owner: AccountId,
        id: ConversationId,
        now: DateTime<Utc>,
    ) -> PortResult<bool> {
        let mark = query!(talks::READ_SQL, id, owner, now);
        self.changed("can't mark a conversation as read", mark)
            .await
    }

    async fn unread(&self, world: &Slug, owner: AccountId) -> PortResult<u32> {
        let count = query!(talks::UNREAD_SQL, owner, world, UNREAD_MAX);
        self.one_row("can't count unread conversations", count, decode)
            .await
    }

    async fn runaways(&self, world: &Slug, owner: AccountId) -> PortResult<Vec<RunawayRecord>> {
        let list = query!(RUNAWAYS_SQL, world, owner);
        self.rows("can't list runaways", list, decode).await
    }

    async fn attempt(&self, attempt: &Attempt) -> PortResult<AttemptOutcome> {
        const WHAT: &str = "can't try to win back a runaway";
        self.with_transaction(WHAT, |mut transaction| async move {
            let outcome = try_to_win_back(&mut transaction, attempt).await?;
            let is_made = matches!(outcome, AttemptOutcome::Made(_));
            transaction.commit_if(is_made).await?;
            Ok(outcome)
        })
        .await
    }

    async fn mood_points(
        &self,
        world: &Slug,
        owner: AccountId,
        since: DateTime<Utc>,
    ) -> PortResult<Vec<MoodPoint>> {
        let list = query!(talks::MOODS_SQL, owner, world, since);
        self.rows("can't list moods", list, decode).await
    }

    async fn notices(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Notice>> {
        let from = after.unwrap_or(Cursor::NEWEST);
        let time = talks::time_of(from);
        let list = query!(NOTICES_SQL, owner, time, from.minor, i64::from(limit) + 1);
        let notices: Vec<Notice> = self.rows("can't list notifications", list, decode).await?;
        Ok(Page::of_times(notices, limit, from, |n| n.created_at))
    }
}

impl PostgresStore {
    /// Returns `None` if more than `at_home_max` companions are at home.
    async fn give(
        &self,
        world: &Slug,
        owner: AccountId,
        given: &[NewCompanion],
        at_home_max: usize,
        now: DateTime<Utc>,
    ) -> PortResult<Option<Household>> {
        let mut transaction = self.begin(GIVE).await?;
        let failed = |error: Error| self.failed(GIVE, &error);
        let taken = numbers(&mut transaction, world, owner, now).await;
        let refusal = match taken.map_err(failed)? {
            None => Some("there is no such account"),
            Some(taken) if taken.iter().filter(|(_, home)| *home).count() > at_home_max => {
                self.give_up(GIVE, transaction).await?;
                return Ok(None);
            }
            Some(taken) if taken.len() + given.len() > COMPANIONS_MAX => Some(TOO_MANY),
            Some(taken) => {
                let taken: Vec<i16> = taken.into_iter().map(|(number, _)| number).collect();
                let free = (0_u8..u8::MAX).filter(|number| !taken.contains(&i16::from(*number)));
                let mut rows = Copy::new();
                for (number, companion) in free.zip(given) {
                    add(&mut rows, world, owner, number, companion, now);
                }
                let sent = rows.send(&mut transaction, COMPANIONS).await;
                sent.map_err(failed)?;
                None
            }
        };
        if let Some(refusal) = refusal {
            self.give_up(GIVE, transaction).await?;
            return Err(PortError::terminal(GIVE, refusal));
        }
        transaction.commit().await.map_err(failed)?;
        let household = self.household(world, owner).await?;
        let household = household.ok_or_else(|| PortError::retryable(GIVE, "the account is gone"));
        household.map(Some)
    }
}

/// Creates the household if needed and locks it. Returns each member's number and whether it is at home, or `None`
/// if the account doesn't exist.
async fn numbers(
    connection: &mut TimedConnection,
    world: &Slug,
    owner: AccountId,
    now: DateTime<Utc>,
) -> Result<Option<Vec<(i16, bool)>>, Error> {
    let statement = query!(HOUSEHOLD_SQL, world, owner, now);
    connection.run(statement).await?;
    let lock = query!(LOCK_SQL, world, owner);
    if connection.row(lock, first::<bool>).await?.is_none() {
        return Ok(None);
    }
    let find = bind!(sqlx::query_as(NUMBERS_SQL), world, owner);
    find.fetch_all(connection).await.map(Some)
}

/// Returns false if one of the members doesn't belong to the owner.
async fn choose_team(
    connection: &mut TimedConnection,
    world: &Slug,
    owner: AccountId,
    members: &[Uuid],
) -> Result<bool, Error> {
    let find = bind!(sqlx::query_scalar(THEIRS_SQL), world, owner);
    let theirs: Vec<Uuid> = find.fetch_all(&mut *connection).await?;
    if !members.iter().all(|member| theirs.contains(member)) {
        return Ok(false);
    }
    let statement = query!(TEAM_SQL, world, owner, array(members));
    connection.run(statement).await?;
    connection.run(query!(NO_PLACE_SQL, world, owner)).await?;
    Ok(true)
}

fn add(
    rows: &mut Copy,
    world: &Slug,
    owner: AccountId,
    number: u8,
    companion: &NewCompanion,
    now: DateTime<Utc>,
) {
    rows.row(12);
    rows.uuid(companion_id(world, owner, number));
    rows.text(world.as_str());
    rows.uuid(owner.0);
    rows.int2(i16::from(number));
    rows.text(companion.character.as_str());
    rows.text(&companion.name);
    rows.text(companion.mood.as_str());
    rows.int8(i64::from(companion.unhappy_count));
    rows.text("available");
    match companion.team_slot {
        Some(slot) => rows.int2(i16::from(slot)),
        None => rows.null(),
    }
    rows.int8(0);
    rows.time(now);
}

async fn seed(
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
    let new: Vec<Uuid> = insert.fetch_all(&mut *connection).await?;
    let new: std::collections::HashSet<Uuid> = new.into_iter().collect();
    let mut rows = Copy::new();
    for (owner, companions) in people.iter().filter(|(owner, _)| new.contains(&owner.0)) {
        for (number, companion) in (0_u8..).zip(companions) {
            add(&mut rows, world, *owner, number, companion, now);
        }
    }
    rows.send(connection, COMPANIONS).await
}

async fn try_to_win_back(
    connection: &mut TimedConnection,
    attempt: &Attempt,
) -> Result<AttemptOutcome, Error> {
    let (world, owner, key) = (&attempt.world, attempt.owner, &attempt.key);
    // Lock the account's row first, so that one person's attempts run one at a time.
    let coins = connection.row(query!(COINS_SQL, owner), decode).await?;
    if let Some(made) = connection.row(query!(KEY_SQL, owner, key), decode).await? {
        return Ok(AttemptOutcome::Made(made));
    }
    let find = query!(RUNAWAY_SQL, world, owner, attempt.companion);
    let outcome = attempt.outcome(coins, connection.row(find, decode).await?);
    if let AttemptOutcome::Made(made) = &outcome {
        make(connection, attempt).await?;
        let keep = query!(MADE_SQL, owner, key, Json(made), attempt.at);
        connection.run(keep).await?;
    }
    Ok(outcome)
}

async fn make(connection: &mut TimedConnection, attempt: &Attempt) -> Result<(), Error> {
    let (owner, id, at) = (attempt.owner, attempt.companion, attempt.at);
    let pay = query!(PAY_SQL, owner, attempt.payment_key(), attempt.price, at);
    connection.run(pay).await?;
    if !attempt.succeeds {
        let harder = query!(HARDER_SQL, id, attempt.difficulty.as_str());
        return connection.run(harder).await.map(drop);
    }
    connection.run(query!(RETURN_SQL, id, at)).await?;
    let (notice, world, text) = (attempt.notice_id(), &attempt.world, &attempt.text);
    let notify = query!(NOTICE_SQL, notice, owner, world, text, id, at);
    connection.run(notify).await.map(drop)
}
