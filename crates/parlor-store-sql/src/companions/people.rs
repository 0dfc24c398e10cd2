//! Each person's companions, runaways and notifications.

use super::households::{self, COMPANION};
use super::{conversations, recovery};
use crate::database::Database;
use crate::decode_fields;
use crate::error::SqlResult;
use crate::parameter::WorldKey;
use crate::query::query;
use crate::statement::statements;
use crate::transaction::SqlTransaction;
use async_trait::async_trait;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::people::companion::TALKERS_MIN;
use parlor_model::{AccountId, Companion, ConversationId, Household, Slug};
use parlor_ports::companions::{
    Attempt, AttemptOutcome, Companions, ConversationRecord, MoodPoint, NewCompanion, Notice,
    RunawayRecord, UNREAD_MAX,
};
use parlor_ports::page::{Cursor, Page};
use parlor_ports::{PortError, PortResult};
use uuid::Uuid;

/// A visit is recorded only if the last one is longer ago.
const VISITS_APART: TimeDelta = TimeDelta::minutes(1);
/// True if the companion is asked to meditate until $4 and is already meditating at $5.
const STILL_MEDITATES: &str = "$4 IS NOT NULL AND activity = 'meditating' AND busy_until > $5";

decode_fields! {
    RunawayRecord: id, character, name, ran_at, difficulty, attempts;
    Notice: id, kind, text, companion, coins, created_at, read_at;
    MoodPoint: at, companion, mood;
}

statements! {
    SEEN = "UPDATE households SET seen_at = $3 WHERE world = $1 AND owner = $2 AND (seen_at IS NULL OR seen_at < $4)";
    /// Starts a meditation until $4, or ends it if $4 is null. A meditation that is under way is not extended.
    MEDITATE = "UPDATE companions SET
            busy_until = CASE WHEN", STILL_MEDITATES, "THEN busy_until ELSE $4 END,
            version = version + CASE WHEN", STILL_MEDITATES, "THEN 0 ELSE 1 END,
            activity = CASE WHEN $4 IS NULL THEN 'available' ELSE 'meditating' END
        WHERE id = $3 AND world = $1 AND owner = $2 RETURNING", COMPANION;

    /// Locks them in the order in which a run updates them.
    LOCK_COMPANIONS = "SELECT id FROM companions WHERE world = $1 AND owner = $2 ORDER BY number FOR UPDATE";
    CLEAR_TEAM = "UPDATE companions SET team_slot = NULL WHERE world = $1 AND owner = $2 AND team_slot IS NOT NULL";
    CLEAR_RUNAWAY_SLOTS = "UPDATE runaways SET team_slot = NULL WHERE world = $1 AND owner = $2 AND team_slot IS NOT NULL";
    SET_SLOT = "UPDATE companions SET team_slot = $4 WHERE world = $1 AND owner = $2 AND id = $3";

    MARK_READ = "UPDATE conversations SET read_at = coalesce(read_at, $3) WHERE id = $1 AND owner = $2";
    /// Counts the unread ones among the latest $3 conversations only.
    UNREAD = "SELECT count(*) FROM (SELECT read_at FROM conversations WHERE owner = $1 AND world = $2
        ORDER BY {owner,|} created_at DESC, seq DESC LIMIT $3) latest WHERE read_at IS NULL";
    RUNAWAYS = "SELECT id, character, name, ran_at, difficulty, attempts FROM runaways
        WHERE world = $1 AND owner = $2 ORDER BY ran_at DESC, number LIMIT 1000";
    MOODS = "SELECT c.created_at, p.{companion_id|companion}, p.mood_after
        FROM conversations c CROSS JOIN conversation_participants p
        WHERE {p.conversation_id = c.id|p.conversation = c.seq} AND c.owner = $1 AND c.world = $2 AND c.created_at >= $3
        ORDER BY c.created_at, c.seq, p.place";
    NOTICES = "SELECT id, kind, {body, companion_id|text, companion}, coins, created_at, read_at FROM notifications
        WHERE owner = $1 AND created_at <= $2 ORDER BY {owner,|} created_at DESC, id DESC LIMIT $4 OFFSET $3";
}

#[async_trait]
impl Companions for dyn Database {
    async fn give_companions(
        &self,
        world: &Slug,
        owner: AccountId,
        given: &[NewCompanion],
        now: DateTime<Utc>,
    ) -> PortResult<Household> {
        let household = households::give(self, world, owner, given, usize::MAX, now).await?;
        household.ok_or_else(|| PortError::terminal("can't give companions", "the account is gone"))
    }

    async fn welcome_companions(
        &self,
        world: &Slug,
        owner: AccountId,
        given: &[NewCompanion],
        now: DateTime<Utc>,
    ) -> PortResult<Option<Household>> {
        // Companions are only given to somebody who has too few at home for a conversation.
        households::give(self, world, owner, given, TALKERS_MIN - 1, now).await
    }

    async fn household(&self, world: &Slug, owner: AccountId) -> PortResult<Option<Household>> {
        households::find(self, world, owner).await
    }

    async fn households_after(
        &self,
        world: &Slug,
        after: Option<AccountId>,
        limit: u32,
    ) -> PortResult<Vec<Household>> {
        households::list(self, world, after, limit).await
    }

    async fn owner_seen(
        &self,
        world: &Slug,
        owner: AccountId,
        now: DateTime<Utc>,
    ) -> PortResult<()> {
        let record = query!(SEEN, WorldKey(world), owner, now, now - VISITS_APART);
        self.execute("record an owner's visit", record).await
    }

    async fn meditate(
        &self,
        world: &Slug,
        owner: AccountId,
        companion: Uuid,
        until: Option<DateTime<Utc>>,
        now: DateTime<Utc>,
    ) -> PortResult<Option<Companion>> {
        let meditate = query!(MEDITATE, WorldKey(world), owner, companion, until, now);
        self.row("let a companion meditate", meditate).await
    }

    async fn choose_team(
        &self,
        world: &Slug,
        owner: AccountId,
        members: &[Uuid],
    ) -> PortResult<Option<Household>> {
        let is_chosen = self.transaction("choose a team", {
            let world = world.clone();
            let members = members.to_vec();
            move |tx| async move { set_team(&tx, WorldKey(&world), owner, &members).await }
        });
        if !is_chosen.await? {
            return Ok(None);
        }
        self.household(world, owner).await
    }

    async fn owned_conversations(
        &self,
        world: &Slug,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<ConversationRecord>> {
        conversations::list(self, world, owner, after, limit).await
    }

    async fn owned_conversation(
        &self,
        owner: AccountId,
        id: ConversationId,
    ) -> PortResult<Option<ConversationRecord>> {
        conversations::find(self, owner, id).await
    }

    async fn mark_read(
        &self,
        owner: AccountId,
        id: ConversationId,
        now: DateTime<Utc>,
    ) -> PortResult<bool> {
        let mark = query!(MARK_READ, id, owner, now);
        self.changed_any_row("mark a conversation as read", mark)
            .await
    }

    async fn unread(&self, world: &Slug, owner: AccountId) -> PortResult<u32> {
        let count = query!(UNREAD, owner, WorldKey(world), UNREAD_MAX);
        self.one_row("count unread conversations", count).await
    }

    async fn runaways(&self, world: &Slug, owner: AccountId) -> PortResult<Vec<RunawayRecord>> {
        let list = query!(RUNAWAYS, WorldKey(world), owner);
        self.rows("list runaways", list).await
    }

    async fn attempt(&self, attempt: &Attempt) -> PortResult<AttemptOutcome> {
        let attempt = attempt.clone();
        self.transaction("try to win back a runaway", move |tx| async move {
            recovery::attempt(&tx, &attempt).await
        })
        .await
    }

    async fn mood_points(
        &self,
        world: &Slug,
        owner: AccountId,
        since: DateTime<Utc>,
    ) -> PortResult<Vec<MoodPoint>> {
        let list = query!(MOODS, owner, WorldKey(world), since);
        self.rows("list moods", list).await
    }

    async fn notices(
        &self,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Notice>> {
        self.newest_first(&NOTICES, owner, after, limit, |notice: &Notice| {
            notice.created_at
        })
        .await
    }
}

/// Returns false and changes nothing if one of the members doesn't belong to the owner.
async fn set_team(
    tx: &SqlTransaction,
    world: WorldKey<'_>,
    owner: AccountId,
    members: &[Uuid],
) -> SqlResult<bool> {
    let owned_ids: Vec<Uuid> = tx.rows(query!(LOCK_COMPANIONS, world, owner)).await?;
    if !members.iter().all(|member| owned_ids.contains(member)) {
        return Ok(false);
    }
    tx.run(query!(CLEAR_TEAM, world, owner)).await;
    tx.run(query!(CLEAR_RUNAWAY_SLOTS, world, owner)).await;
    for (slot, member) in (1_u32..).zip(members) {
        tx.run(query!(SET_SLOT, world, owner, member, slot)).await;
    }
    Ok(true)
}
