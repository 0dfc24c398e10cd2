//! Each person's companions, runaways and notifications.

use super::runs::{COMPANION, households};
use super::talks;
use crate::codec::{first, to_json};
use crate::decode::{decode, decode_fields};
use crate::fault::{Fault, Result};
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::Tx;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::companion::{COMPANIONS_MAX, TALKERS_MIN};
use parlor_model::{AccountId, Companion, ConversationId, Household, Slug};
use parlor_ports::PortResult;
use parlor_ports::companions::{
    Attempt, AttemptOutcome, Companions, MoodPoint, NewCompanion, Notice, RunawayRecord,
    TalkRecord, UNREAD_MAX, companion_id,
};
use parlor_ports::page::{Cursor, Page};
use rusqlite::Connection;
use uuid::Uuid;

const HOUSEHOLD: &str = "INSERT INTO households (world, owner, seen_at, ties, made_at) \
     SELECT ?1, id, ?3, x'', ?3 FROM accounts WHERE id = ?2 \
     ON CONFLICT (world, owner) DO NOTHING";
const IS_THERE: &str = "SELECT 1 FROM households WHERE world = ?1 AND owner = ?2";
const NUMBERS: &str = "SELECT number FROM companions WHERE world = ?1 AND owner = ?2 \
     UNION ALL SELECT number FROM runaways WHERE world = ?1 AND owner = ?2";
const ADD: &str = "INSERT INTO companions (id, world, owner, number, character, name, mood, \
     unhappy_count, activity, team_slot, version, added_at) \
     VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?9, ?10, 'available', ?7, 0, ?8)";
const SEED_ACCOUNT: &str = "INSERT INTO accounts (id, username, folded, name, admin, coins, \
     password, created_at) VALUES (?1, ?2, ?2, 'Somebody', 0, 100, '', ?3) ON CONFLICT DO NOTHING";
const AFTER: &str = "SELECT owner FROM households WHERE world = ?1 AND owner > ?2 \
     ORDER BY owner LIMIT ?3";
const SEEN: &str = "UPDATE households SET seen_at = ?3 WHERE world = ?1 AND owner = ?2 \
     AND (seen_at IS NULL OR seen_at < ?3 - 60000000)";
/// True if the companion is asked to meditate until ?4 and is already meditating at ?5.
const STILL_MEDITATES: &str = "?4 IS NOT NULL AND activity = 'meditating' AND busy_until > ?5";
const AT_HOME: &str = "SELECT count(*) FROM companions WHERE world = ?1 AND owner = ?2";
const THEIRS: &str = "SELECT 1 FROM companions WHERE world = ?1 AND owner = ?2 AND id = ?3";
const NO_TEAM: &str = "UPDATE companions SET team_slot = NULL WHERE world = ?1 AND owner = ?2";
const NO_PLACE: &str = "UPDATE runaways SET team_slot = NULL WHERE world = ?1 AND owner = ?2";
const PLACE: &str = "UPDATE companions SET team_slot = ?2 WHERE id = ?1";
pub(crate) const RUNAWAYS: &str = "SELECT id, character, name, ran_at, difficulty, attempts \
     FROM runaways WHERE world = ?1 AND owner = ?2 ORDER BY ran_at DESC, number LIMIT 1000";
const KEY: &str = "SELECT made FROM recovery_attempts WHERE owner = ?1 AND key = ?2";
const COINS: &str = "SELECT coins FROM accounts WHERE id = ?1";
const ATTEMPTS: &str = "SELECT attempts FROM runaways WHERE world = ?1 AND owner = ?2 AND id = ?3";
const PAID: &str = "INSERT INTO payments (account, key, coins, made_at) VALUES (?1, ?2, -?3, ?4)";
const PAY: &str = "UPDATE accounts SET coins = coins - ?2 WHERE id = ?1";
const RETURN: &str = "INSERT INTO companions (id, world, owner, number, character, name, mood, \
     unhappy_count, activity, team_slot, version, added_at) \
     SELECT id, world, owner, number, character, name, 'neutral', 0, 'available', team_slot, \
     version + 1, ?2 FROM runaways WHERE id = ?1";
const BACK: &str = "DELETE FROM runaways WHERE id = ?1";
const HARDER: &str = "UPDATE runaways SET attempts = attempts + 1, difficulty = ?2 WHERE id = ?1";
const MADE: &str =
    "INSERT INTO recovery_attempts (owner, key, made, made_at) VALUES (?1, ?2, ?3, ?4)";
const NOTICE: &str = "INSERT INTO notifications (id, owner, world, kind, text, companion, coins, \
     created_at) VALUES (?1, ?2, ?3, 'recovered', ?4, ?5, 0, ?6) ON CONFLICT (id) DO NOTHING";
pub(crate) const NOTICES: &str = "SELECT id, kind, text, companion, coins, created_at, read_at \
     FROM notifications WHERE owner = ?1 AND created_at <= ?2 \
     ORDER BY created_at DESC, id DESC LIMIT ?4 OFFSET ?3";

decode_fields! {
    RunawayRecord: id, character, name, ran_at, difficulty, attempts;
    Notice: id, kind, text, companion, coins, created_at, read_at;
    Companion: id, character, name, number, mood, unhappy_count, activity, busy_until, team_slot,
        version;
}

#[async_trait]
impl Companions for SqliteStore {
    async fn give_companions(
        &self,
        world: &Slug,
        owner: AccountId,
        given: &[NewCompanion],
        now: DateTime<Utc>,
    ) -> PortResult<Household> {
        let (world, given) = (world.clone(), given.to_vec());
        self.write("give companions", move |tx| {
            give(tx, &world, owner, &given, now)
        })
        .await
    }

    async fn welcome_companions(
        &self,
        world: &Slug,
        owner: AccountId,
        given: &[NewCompanion],
        now: DateTime<Utc>,
    ) -> PortResult<Option<Household>> {
        let (world, given) = (world.clone(), given.to_vec());
        self.write("welcome companions", move |tx| {
            let number = tx.world(world.as_str())?;
            let at_home: u32 = tx.one_row(AT_HOME, params![number, owner], first)?;
            if at_home as usize >= TALKERS_MIN {
                return Ok(None);
            }
            give(tx, &world, owner, &given, now).map(Some)
        })
        .await
    }

    async fn seed_households(
        &self,
        world: &Slug,
        people: &[(AccountId, Vec<NewCompanion>)],
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let (world, people) = (world.clone(), people.to_vec());
        self.write("create trial accounts", move |tx| {
            let number = tx.world(world.as_str())?;
            let conn = tx.conn;
            for (owner, companions) in &people {
                let username = format!("seed-{owner}");
                conn.run(SEED_ACCOUNT, params![owner, username, now])?;
                let made = conn.run(HOUSEHOLD, params![number, owner, now])?;
                if made == 0 {
                    continue;
                }
                for (place, companion) in (0_u8..).zip(companions) {
                    add(conn, (number, &world), *owner, place, companion, now)?;
                }
            }
            Ok(())
        })
        .await
    }

    async fn household(&self, world: &Slug, owner: AccountId) -> PortResult<Option<Household>> {
        self.read_in(world, "read somebody's companions", move |conn, world| {
            Ok(households(conn, world, owner.0, owner.0)?.pop())
        })
        .await
    }

    async fn households_after(
        &self,
        world: &Slug,
        after: Option<AccountId>,
        limit: u32,
    ) -> PortResult<Vec<Household>> {
        self.read_in(world, "list people with companions", move |conn, world| {
            let after = after.map_or(Uuid::nil(), |owner| owner.0);
            let owners: Vec<Uuid> = conn.rows(AFTER, params![world, after, limit], decode)?;
            match (owners.first(), owners.last()) {
                (Some(from), Some(to)) => households(conn, world, *from, *to),
                _ => Ok(Vec::new()),
            }
        })
        .await
    }

    async fn owner_seen(
        &self,
        world: &Slug,
        owner: AccountId,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let world = world.clone();
        self.write("record an owner's visit", move |tx| {
            let world = tx.world(world.as_str())?;
            tx.run(SEEN, params![world, owner, now]).map(drop)
        })
        .await
    }

    async fn meditate(
        &self,
        world: &Slug,
        owner: AccountId,
        companion: Uuid,
        until: Option<DateTime<Utc>>,
        now: DateTime<Utc>,
    ) -> PortResult<Option<Companion>> {
        let world = world.clone();
        self.write("let a companion meditate", move |tx| {
            let world = tx.world(world.as_str())?;
            let sql = format!(
                "UPDATE companions AS c SET
            busy_until = CASE WHEN {STILL_MEDITATES} THEN busy_until ELSE ?4 END,
            version = version + CASE WHEN {STILL_MEDITATES} THEN 0 ELSE 1 END,
            activity = CASE WHEN ?4 IS NULL THEN 'available' ELSE 'meditating' END
         WHERE c.id = ?3 AND c.world = ?1 AND c.owner = ?2 RETURNING {}",
                COMPANION.replace("c.", "")
            );
            let values = params![world, owner, companion, until, now];
            tx.row(&sql, values, decode)
        })
        .await
    }

    async fn choose_team(
        &self,
        world: &Slug,
        owner: AccountId,
        members: &[Uuid],
    ) -> PortResult<Option<Household>> {
        let (world, members) = (world.clone(), members.to_vec());
        self.write("choose a team", move |tx| {
            let number = tx.world(world.as_str())?;
            let conn = tx.conn;
            for member in &members {
                if !conn.exists(THEIRS, params![number, owner, member])? {
                    return Ok(None);
                }
            }
            for sql in [NO_TEAM, NO_PLACE] {
                conn.run(sql, params![number, owner])?;
            }
            for (place, member) in (1_u8..).zip(&members) {
                conn.run(PLACE, params![member, place])?;
            }
            Ok(households(conn, number, owner.0, owner.0)?.pop())
        })
        .await
    }

    async fn talks(
        &self,
        world: &Slug,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<TalkRecord>> {
        let doing = "list somebody's conversations";
        self.read_in(world, doing, move |conn, world| {
            talks::list(conn, world, owner, after, limit)
        })
        .await
    }

    async fn talk(&self, owner: AccountId, id: ConversationId) -> PortResult<Option<TalkRecord>> {
        self.read("read a conversation", move |conn| {
            talks::find(conn, owner, id)
        })
        .await
    }

    async fn mark_read(
        &self,
        owner: AccountId,
        id: ConversationId,
        now: DateTime<Utc>,
    ) -> PortResult<bool> {
        let mark = query!(talks::READ, id, owner, now);
        self.changed("mark a conversation as read", mark).await
    }

    async fn unread(&self, world: &Slug, owner: AccountId) -> PortResult<u32> {
        self.read_in(world, "count unread conversations", move |conn, world| {
            conn.one_row(talks::UNREAD, params![owner, world, UNREAD_MAX], first)
        })
        .await
    }

    async fn runaways(&self, world: &Slug, owner: AccountId) -> PortResult<Vec<RunawayRecord>> {
        self.read_in(world, "list runaways", move |conn, world| {
            conn.rows(RUNAWAYS, params![world, owner], decode)
        })
        .await
    }

    async fn attempt(&self, attempt: &Attempt) -> PortResult<AttemptOutcome> {
        let attempt = attempt.clone();
        self.write("try to win back a runaway", move |tx| {
            self::attempt(tx, &attempt)
        })
        .await
    }

    async fn mood_points(
        &self,
        world: &Slug,
        owner: AccountId,
        since: DateTime<Utc>,
    ) -> PortResult<Vec<MoodPoint>> {
        self.read_in(world, "list moods", move |conn, world| {
            conn.rows(talks::MOODS, params![owner, world, since], decode)
        })
        .await
    }

    async fn notices(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Notice>> {
        let from = after.unwrap_or(Cursor::NEWEST);
        let list = query!(NOTICES, owner, from.major, from.minor, limit + 1);
        let notices: Vec<Notice> = self.rows("list notifications", list, decode).await?;
        Ok(Page::of_times(notices, limit, from, |n| n.created_at))
    }
}

fn give(
    tx: &mut Tx<'_>,
    world: &Slug,
    owner: AccountId,
    given: &[NewCompanion],
    now: DateTime<Utc>,
) -> Result<Household> {
    let number = tx.world(world.as_str())?;
    let conn = tx.conn;
    conn.run(HOUSEHOLD, params![number, owner, now])?;
    if !conn.exists(IS_THERE, params![number, owner])? {
        return Err(Fault::Refused("there is no such account".to_owned()));
    }
    let taken: Vec<u8> = conn.rows(NUMBERS, params![number, owner], first)?;
    if taken.len() + given.len() > COMPANIONS_MAX {
        let refusal = format!("nobody can have more than {COMPANIONS_MAX} companions");
        return Err(Fault::Refused(refusal));
    }
    let free = (0_u8..u8::MAX).filter(|number| !taken.contains(number));
    for (place, companion) in free.zip(given) {
        add(conn, (number, world), owner, place, companion, now)?;
    }
    let household = households(conn, number, owner.0, owner.0)?.pop();
    household.ok_or_else(|| Fault::Refused("the household is gone".to_owned()))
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

fn attempt(tx: &mut Tx<'_>, attempt: &Attempt) -> Result<AttemptOutcome> {
    let world = tx.world(attempt.world.as_str())?;
    let conn = tx.conn;
    let owner = attempt.owner;
    let known = conn.row(KEY, params![owner, attempt.key], decode)?;
    if let Some(made) = known {
        return Ok(AttemptOutcome::Made(made));
    }
    let coins = conn.row(COINS, params![owner], decode)?;
    let attempts = conn.row(ATTEMPTS, params![world, owner, attempt.companion], first)?;
    let outcome = attempt.outcome(coins, attempts);
    if let AttemptOutcome::Made(made) = &outcome {
        make(conn, world, attempt)?;
        conn.run(MADE, params![owner, attempt.key, to_json(made), attempt.at])?;
    }
    Ok(outcome)
}

fn make(conn: &Connection, world: i64, attempt: &Attempt) -> Result<()> {
    let (owner, id, at) = (attempt.owner, attempt.companion, attempt.at);
    let values = params![owner, attempt.payment_key(), attempt.price, at];
    conn.run(PAID, values)?;
    conn.run(PAY, params![owner, attempt.price])?;
    if !attempt.succeeds {
        return conn.run(HARDER, params![id, attempt.difficulty]).map(drop);
    }
    conn.run(RETURN, params![id, at])?;
    conn.run(BACK, params![id])?;
    let values = params![attempt.notice_id(), owner, world, attempt.text, id, at];
    conn.run(NOTICE, values).map(drop)
}
