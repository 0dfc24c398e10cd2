//! Writes the results of a run's batches. Each batch is written completely or not at all.

use crate::codec::{self, first, to_json};
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::writer::{FIRST_BULK, Tx};
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::{MessageId, PastConversation, Tie};
use parlor_ports::companions::{BatchResult, BulkConversation, GenerationRun, HouseholdResult};
use rusqlite::{CachedStatement, Connection};
use uuid::Uuid;

/// A batch is pending until it has a tally.
const IS_PENDING: &str =
    "SELECT 1 FROM generation_batches WHERE run = ?1 AND number = ?2 AND tally IS NULL";
/// Also clears the batch's range of owners, which is no longer needed.
const DONE: &str = "UPDATE generation_batches SET tally = ?3, first_owner = zeroblob(16), \
     last_owner = zeroblob(16) WHERE run = ?1 AND number = ?2";
/// The greatest `seq` that a message has or ever had, and at least ?1.
const LAST_SEQ: &str =
    "SELECT max(ifnull((SELECT max(seq) FROM messages), 0), ?1, bulk) FROM removed_positions";
/// This and the next change no row if the companion no longer has the version ?2.
const CHANGE: &str = "UPDATE companions SET mood = ?3, unhappy_count = ?4, activity = ?5, \
     busy_until = ?6, version = version + 1 WHERE id = ?1 AND version = ?2";
const ADD_RUNAWAY: &str = "INSERT INTO runaways (id, world, owner, number, character, name, team_slot, \
     unhappy_count, version, difficulty, attempts, ran_at, run) \
     SELECT id, world, owner, number, character, name, team_slot, unhappy_count, version + 1, ?3, 0, \
     ?4, ?5 FROM companions WHERE id = ?1 AND version = ?2";
const DELETE_COMPANION: &str = "DELETE FROM companions WHERE id = ?1";
const TIES: &str = "UPDATE households SET ties = coalesce(?3, ties), talks = coalesce(?4, talks) \
     WHERE world = ?1 AND owner = ?2";
const HOUSEHOLD_EXISTS: &str = "SELECT 1 FROM households WHERE world = ?1 AND owner = ?2";
/// Inserts a closed (status 1) group conversation (kind 2). Its `seq` is above all that exist or were removed.
const CONVERSATION: &str = "INSERT INTO conversations (seq, id, world, kind, status, exchanges, carried, \
     asides, participants, topic, created_at, ended_at, owner, run, details) \
     VALUES ((SELECT max(conversation, ifnull((SELECT max(seq) FROM conversations), 0)) + 1 FROM removed_positions), \
     ?1, ?2, 2, 1, ?3, 0, 0, ?4, ?5, ?6, ?7, ?8, ?9, ?10)";
/// Inserts an ordinary line (kind 0) by a character (role 0).
const MESSAGE: &str = "INSERT INTO messages (seq, conversation, world, id, kind, ord, role, \
     fallback, sentiment, created_at, speaker, addressees, audience, heard_from, text) \
     VALUES (?1, ?2, ?3, ?4, 0, ?5, 0, 0, ?6, ?7, ?8, ?9, ?10, '', ?11)";
const PARTICIPANT: &str = "INSERT INTO conversation_participants (conversation, place, companion, \
     character, name, opinion, mood_before, mood_after) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)";
const NOTICE: &str = "INSERT INTO notifications (id, owner, world, kind, text, companion, coins, \
     created_at) VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)";
const PAID: &str = "INSERT INTO payments (account, key, coins, made_at) VALUES (?1, ?2, ?3, ?4)";
const COINS: &str = "UPDATE accounts SET coins = coins + ?2 WHERE id = ?1";

/// Writes the batches that are not done yet and returns their numbers. If a companion has changed since it was read,
/// writes nothing and returns `None`.
pub(super) fn write_or_undo(
    tx: &mut Tx<'_>,
    run: &GenerationRun,
    batches: &[BatchResult],
) -> Result<Option<Vec<u32>>> {
    tx.conn.execute_batch("SAVEPOINT part_of_a_run")?;
    let batch_numbers = write_batches(tx, run, batches);
    tx.conn.execute_batch(match batch_numbers {
        Ok(Some(_)) => "RELEASE part_of_a_run",
        _ => "ROLLBACK TO part_of_a_run; RELEASE part_of_a_run",
    })?;
    batch_numbers
}

/// Like [`write_or_undo`], but leaves it to the caller to undo what was written before it returned `None`.
fn write_batches(
    tx: &mut Tx<'_>,
    run: &GenerationRun,
    batches: &[BatchResult],
) -> Result<Option<Vec<u32>>> {
    let mut pending = Vec::new();
    for batch in batches {
        if tx.exists(IS_PENDING, params![run.id, batch.number])? {
            pending.push(batch);
        }
    }

    let conn = tx.conn;
    let world = tx.world(run.world.as_str())?;
    let mut statements = BulkStatements::new(conn, run, world)?;
    for batch in &pending {
        for person in &batch.households {
            if !statements.write_household(person)? {
                return Ok(None);
            }
        }
        conn.run(DONE, params![run.id, batch.number, to_json(&batch.totals)])?;
    }
    Ok(Some(pending.iter().map(|batch| batch.number).collect()))
}

/// The statements that write a run's results, prepared once.
struct BulkStatements<'a> {
    conn: &'a Connection,
    run: &'a GenerationRun,
    world: i64,
    /// The `seq` for the next message.
    next_seq: i64,
    change: CachedStatement<'a>,
    conversation: CachedStatement<'a>,
    message: CachedStatement<'a>,
    participant: CachedStatement<'a>,
    ties: CachedStatement<'a>,
    household_exists: CachedStatement<'a>,
}

impl<'a> BulkStatements<'a> {
    fn new(conn: &'a Connection, run: &'a GenerationRun, world: i64) -> Result<Self> {
        let last_seq: i64 = conn.one_row(LAST_SEQ, params![FIRST_BULK - 1], first)?;
        Ok(Self {
            conn,
            run,
            world,
            next_seq: last_seq + 1,
            change: conn.prepare_cached(CHANGE)?,
            conversation: conn.prepare_cached(CONVERSATION)?,
            message: conn.prepare_cached(MESSAGE)?,
            participant: conn.prepare_cached(PARTICIPANT)?,
            ties: conn.prepare_cached(TIES)?,
            household_exists: conn.prepare_cached(HOUSEHOLD_EXISTS)?,
        })
    }

    /// Writes one person's results. Returns false if a companion has changed since it was read, or the account has been
    /// deleted.
    fn write_household(&mut self, person: &HouseholdResult) -> Result<bool> {
        for change in &person.changes {
            let changed = self.change.execute(params![
                change.id,
                change.version,
                change.mood,
                change.unhappy_count,
                change.activity,
                change.busy_until,
            ])?;
            if changed == 0 {
                return Ok(false);
            }
        }

        for runaway in &person.runaways {
            let values = params![
                runaway.id,
                runaway.version,
                runaway.difficulty,
                self.run.at,
                self.run.id,
            ];
            let moved = self.conn.run(ADD_RUNAWAY, values)?;
            if moved == 0 {
                return Ok(false);
            }
            self.conn.run(DELETE_COMPANION, params![runaway.id])?;
        }

        if !self.write_ties(person)? {
            return Ok(false);
        }
        if let Some(conversation) = &person.conversation {
            self.add_conversation(person.owner.0, conversation)?;
        }
        self.add_notices(person)?;
        Ok(true)
    }

    /// Writes the companions' ties. Returns false if the person has been deleted, since anything else written for
    /// them would stay forever.
    fn write_ties(&mut self, person: &HouseholdResult) -> Result<bool> {
        let owner = person.owner;
        if person.ties.is_none() && person.past_conversations.is_none() {
            return Ok(self.household_exists.exists(params![self.world, owner])?);
        }
        let ties = person.ties.as_deref().map(Tie::to_bytes);
        let past_conversations = person
            .past_conversations
            .as_deref()
            .map(PastConversation::to_bytes);
        let changed = self
            .ties
            .execute(params![self.world, owner, ties, past_conversations])?;
        Ok(changed > 0)
    }

    /// Writes a finished conversation with its lines and participants, and pays its owner the coins found in it.
    fn add_conversation(&mut self, owner: Uuid, conversation: &BulkConversation) -> Result<()> {
        let names: Vec<String> = conversation
            .participants
            .iter()
            .map(|participant| participant.name.clone())
            .collect();
        let joined_names = codec::join(&names)?;
        let line_count = i64::try_from(conversation.lines.len()).unwrap_or(i64::MAX);
        let conversation_seq = self.conversation.insert(params![
            conversation.id,
            self.world,
            line_count,
            joined_names,
            conversation.topic,
            self.run.at,
            line_time(self.run.at, line_count),
            owner,
            self.run.id,
            to_json(&conversation.details),
        ])?;

        for (number, line) in (1_i64..).zip(&conversation.lines) {
            self.message.execute(params![
                self.next_seq,
                conversation_seq,
                self.world,
                MessageId::derive(conversation.id.0, &number.to_string()),
                number,
                line.sentiment,
                line_time(self.run.at, number),
                names.get(line.speaker).map_or("", String::as_str),
                names.get(line.to).map_or("", String::as_str),
                joined_names,
                line.text,
            ])?;
            self.next_seq += 1;
        }

        self.add_participants(conversation_seq, conversation)?;
        self.pay_found_coins(owner, conversation)
    }

    fn add_participants(
        &mut self,
        conversation_seq: i64,
        conversation: &BulkConversation,
    ) -> Result<()> {
        for (position, participant) in (0_i64..).zip(&conversation.participants) {
            self.participant.execute(params![
                conversation_seq,
                position,
                participant.companion,
                participant.character,
                participant.name,
                participant.opinion,
                participant.mood_before,
                participant.mood_after,
            ])?;
        }
        Ok(())
    }

    /// Records a payment of the conversation's coins, if it has any, and adds them to the owner's balance.
    fn pay_found_coins(&self, owner: Uuid, conversation: &BulkConversation) -> Result<()> {
        let coins = conversation.details.coins;
        if coins > 0 {
            let key = format!("found {}", conversation.id);
            self.conn
                .run(PAID, params![owner, key, coins, self.run.at])?;
            self.conn.run(COINS, params![owner, coins])?;
        }
        Ok(())
    }

    fn add_notices(&mut self, person: &HouseholdResult) -> Result<()> {
        for notice in &person.notices {
            let values = params![
                notice.id,
                person.owner,
                self.world,
                notice.kind,
                notice.text,
                notice.companion,
                notice.coins,
                notice.created_at,
            ];
            self.conn.run(NOTICE, values)?;
        }
        Ok(())
    }
}

/// The time of a line: `number` milliseconds after the start.
fn line_time(start: DateTime<Utc>, number: i64) -> DateTime<Utc> {
    start + TimeDelta::milliseconds(number)
}
