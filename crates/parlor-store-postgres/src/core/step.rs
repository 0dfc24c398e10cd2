//! The hot path: scenes and commits.

use crate::bundle;
use crate::connection::{TimedConnection, Transaction};
use crate::core::arrivals::{self, Arrivals};
use crate::core::batch::{self, CHANGES_MAX, OutboxPart, WriteResult};
use crate::core::recall;
use crate::decode::{decode, decode_at};
use crate::ledger::{Ledger, LedgerEntry, OrphanMessage};
use crate::parameter::{array, query};
use crate::row::{
    CONVERSATION_COLUMNS, conversation_columns, count, message_columns, pace_from_micros,
    request_index, stored_enum,
};
use crate::store::PostgresStore;
use async_trait::async_trait;
use parlor_model::conversations::pace::Pace;
use parlor_model::{Conversation, ConversationId, Effects, EventId, Guard, Message, MessageId};
use parlor_ports::store::{CommitOutcome, SceneRecord, SceneRequest, StepStore};
use parlor_ports::{PortError, PortResult};
use sqlx::postgres::PgRow;
use sqlx::{Error, Row};
use std::collections::{BTreeSet, HashSet};
use std::sync::Arc;
use uuid::Uuid;

/// Attempts at a commit, which restarts if another process opened the same conversation first.
const TRIES_MAX: usize = 5;
const SCENES: &str = "can't load scenes";
const CONTENDED: &str = "other processes keep opening the same conversations";
const COMMIT: &str = "can't commit";

/// One row per request and remembered message, newest first. The requested message is included even if the viewer
/// did not hear it (`heard` is then false).
const SCENES_SQL: &str = concat!(
    "SELECT r.n, coalesce(w.paused, false), m.heard, w.pace, ",
    conversation_columns!(),
    ", ",
    message_columns!(),
    " FROM unnest($1::uuid[], $2::uuid[], $3::text[], $4::bigint[]) WITH ORDINALITY
        AS r (conversation, message, viewer, memory_window, n)
    JOIN conversations c ON c.id = r.conversation
    LEFT JOIN worlds w ON w.slug = c.world
    LEFT JOIN LATERAL (
        SELECT position FROM messages
        WHERE r.message IS NOT NULL AND conversation_id = c.id AND id = r.message
            AND created_at BETWEEN c.messages_since AND c.messages_until
        ORDER BY position DESC LIMIT 1
    ) asked ON true
    LEFT JOIN LATERAL (
        SELECT *, r.viewer = ANY (audience) AS heard FROM messages
        WHERE conversation_id = c.id AND created_at BETWEEN c.messages_since AND c.messages_until
            AND position <= coalesce(asked.position, 9223372036854775807)
            AND (r.viewer = ANY (audience) OR position = asked.position)
        ORDER BY position DESC LIMIT r.memory_window + 1
    ) m ON true
    ORDER BY r.n, m.position DESC"
);
/// The column of [`SCENES_SQL`] at which the message begins.
const SCENE_MESSAGE_COLUMN: usize = 4 + CONVERSATION_COLUMNS;

/// The fields that may have changed in conversations whose messages are cached.
const STATE_SQL: &str = "
SELECT u.n, c.message_count, c.status, c.exchanges, c.ended_at, coalesce(w.paused, false),
    w.pace
FROM unnest($1::uuid[]) WITH ORDINALITY AS u (id, n)
JOIN conversations c ON c.id = u.id
LEFT JOIN worlds w ON w.slug = c.world";

/// Locks conversations in id order, as every writer does.
const LOCK_SQL: &str = concat!(
    "SELECT ",
    conversation_columns!(),
    ", c.message_count, c.aside_count, c.messages_since, c.messages_until
    FROM conversations c WHERE c.id = ANY ($1) ORDER BY c.id FOR NO KEY UPDATE"
);

/// Which of these asides are stored.
const PRESENT_ASIDES_SQL: &str = "
SELECT m.id FROM unnest($1::uuid[], $2::uuid[]) AS u (conversation_id, id)
JOIN messages m ON m.conversation_id = u.conversation_id AND m.id = u.id AND m.kind = 'aside'";

/// Which of these messages are stored.
const PRESENT_SQL: &str = "
SELECT m.id FROM unnest($1::uuid[], $2::uuid[]) AS u (conversation_id, id)
JOIN messages m ON m.conversation_id = u.conversation_id AND m.id = u.id";

/// Whether a transaction has written anything before the steps that end it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum EarlierWrites {
    Present,
    Absent,
}

#[async_trait]
impl StepStore for PostgresStore {
    async fn scenes(&self, requests: &[SceneRequest]) -> PortResult<Vec<Option<SceneRecord>>> {
        if requests.is_empty() {
            return Ok(Vec::new());
        }
        self.with_connection(SCENES, |mut connection| async move {
            let mut records = self.cached_scenes(&mut connection, requests).await?;
            let missing: Vec<_> = (0..requests.len())
                .filter(|n| records[*n].is_none())
                .collect();
            if !missing.is_empty() {
                let uncached: Vec<_> = missing.iter().map(|n| requests[*n].clone()).collect();
                let read = read_scenes(&mut connection, &uncached).await?;
                for (n, record) in missing.into_iter().zip(read) {
                    records[n] = record;
                }
            }

            recall::recall(&mut connection, requests, &mut records).await?;
            self.keep_warm(*connection);
            let scenes = records.iter().flatten();
            self.recent
                .cache_loaded(scenes.map(|scene| &*scene.conversation));
            Ok(records)
        })
        .await
    }

    async fn commit(&self, steps: &[Effects]) -> PortResult<Vec<CommitOutcome>> {
        if steps.iter().all(Effects::is_empty) {
            return Ok(vec![CommitOutcome::Applied; steps.len()]);
        }
        if let Some(faults) = &self.faults {
            faults.check_disk()?;
        }
        self.renew_partitions().await;
        let outcomes = if steps.iter().any(Effects::is_travel) {
            self.commit_travel(steps).await?
        } else {
            self.commit_lines(steps).await?
        };
        self.announce_commit();
        Ok(outcomes)
    }
}

impl PostgresStore {
    /// Builds scenes from the cache where this process wrote all their messages; `None` for those that must be read.
    async fn cached_scenes(
        &self,
        connection: &mut TimedConnection,
        requests: &[SceneRequest],
    ) -> Result<Vec<Option<SceneRecord>>, Error> {
        let cache = &self.recent.messages;
        let mut cached_scenes: Vec<_> = requests.iter().map(|r| cache.recall(r)).collect();
        let mut records = vec![None; requests.len()];
        if cached_scenes.iter().all(Option::is_none) {
            return Ok(records);
        }

        let ids = cached_scenes
            .iter()
            .map(|r| r.as_ref().map(|r| r.conversation.id.0));
        let rows = query!(STATE_SQL, array(ids)).fetch_all(connection).await?;
        for row in &rows {
            let n = request_index(row)?;
            let (Some(slot), Some(cached)) = (
                records.get_mut(n),
                cached_scenes.get_mut(n).and_then(Option::take),
            ) else {
                continue;
            };
            // The cache is complete only if no other process has added a message.
            let message_count: i64 = row.try_get(1)?;
            if message_count == cached.position {
                *slot = Some(SceneRecord {
                    conversation: Arc::new(Conversation {
                        status: stored_enum(row.try_get(2)?)?,
                        exchanges: count(row.try_get(3)?)?,
                        ended_at: row.try_get(4)?,
                        ..cached.conversation
                    }),
                    message: cached.message,
                    memory: cached.memory,
                    recalled: Vec::new(),
                    is_paused: row.try_get(5)?,
                    pace: pace(row, 6)?,
                });
            }
        }
        Ok(records)
    }

    /// Commits steps whose scenes were just loaded, with one statement. Returns `None` and writes nothing if the
    /// tables must be read first.
    async fn commit_in_one_statement(
        &self,
        steps: &[Effects],
    ) -> PortResult<Option<Vec<CommitOutcome>>> {
        let Some(advanced) = advanced_conversations(steps) else {
            return Ok(None);
        };
        let Some(scenes) = self.recent.take_loaded(&advanced) else {
            return Ok(None);
        };

        let conversations = scenes.into_iter().map(LedgerEntry::uncounted).collect();
        let stored_messages = HashSet::new();
        let mut ledger = Ledger::new(conversations, stored_messages);
        let outcomes = apply_steps(&mut ledger, steps)?;
        // The cached scenes may be outdated, so only the tables can tell whether a step is really stale.
        if outcomes.contains(&CommitOutcome::Stale) {
            return Ok(None);
        }

        let mut connection = self.connection(COMMIT).await?;
        let part = self.outbox_part(&ledger, rows_to_replace(steps));
        let written = batch::write(&mut connection, &ledger, &part, self.clock.now()).await;
        if written.is_ok() {
            self.keep_warm(*connection);
        }
        let Some(written) = self.note_write(&ledger, part, written).await? else {
            // A guard didn't hold in the database.
            return Ok(None);
        };
        if usize::try_from(written.opened) != Ok(ledger.opened().len()) {
            // This should not happen. A conversation's id derives from an event, and the guard that just held ensures
            // that the event is handled only once.
            tracing::error!("a conversation was there before the event that opens it");
        }
        Ok(Some(outcomes))
    }

    /// Commits a batch without moves.
    async fn commit_lines(&self, steps: &[Effects]) -> PortResult<Vec<CommitOutcome>> {
        if let Some(outcomes) = self.commit_in_one_statement(steps).await? {
            return Ok(outcomes);
        }
        for _ in 0..TRIES_MAX {
            let transaction = self.begin(COMMIT).await?;
            let outcomes = self
                .write_and_commit(transaction, steps, EarlierWrites::Absent)
                .await?;
            if let Some(outcomes) = outcomes {
                return Ok(outcomes);
            }
        }
        Err(PortError::retryable(COMMIT, CONTENDED))
    }

    /// Commits a batch of only moves (and clears of sent rows) with one statement. Returns `None` and writes nothing
    /// if the batch contains anything else or a guard doesn't hold.
    async fn commit_moves_in_one_statement(
        &self,
        steps: &[Effects],
    ) -> PortResult<Option<Vec<CommitOutcome>>> {
        let (journeys, others): (Vec<_>, Vec<_>) = steps.iter().partition(|step| step.is_travel());
        let others_only_clear = others
            .iter()
            .all(|step| step.guard == Guard::None && clears_only(step));
        let parks_rows = journeys
            .iter()
            .flat_map(|step| &step.sends)
            .any(|row| row.is_parked);
        if !others_only_clear || parks_rows {
            return Ok(None);
        }
        let Some(arrivals) = Arrivals::of(journeys.into_iter()) else {
            return Ok(None);
        };

        // The ledger gets only the steps' outbox changes, for which it needs no conversations or stored messages.
        let outbox_steps: Vec<_> = steps.iter().map(outbox_changes).collect();
        let mut ledger = Ledger::new(Vec::new(), HashSet::new());
        apply_steps(&mut ledger, &outbox_steps)?;

        let mut connection = self.connection(COMMIT).await?;
        let rows_to_replace = Vec::new();
        let part = self.outbox_part(&ledger, rows_to_replace);
        let written = arrivals
            .write(&mut connection, &part, self.clock.now())
            .await
            .map(|base| base.map(WriteResult::without_conversations));
        if written.is_ok() {
            self.keep_warm(*connection);
        }
        let written = self.note_write(&ledger, part, written).await?;
        Ok(written.map(|_| vec![CommitOutcome::Applied; steps.len()]))
    }

    /// Commits a batch that contains moves: first the moves, each under its guard, then their outbox changes and the
    /// other steps.
    async fn commit_travel(&self, steps: &[Effects]) -> PortResult<Vec<CommitOutcome>> {
        if let Some(outcomes) = self.commit_moves_in_one_statement(steps).await? {
            return Ok(outcomes);
        }
        // An attempt is repeated if another process opens one of the steps' conversations meanwhile.
        for _ in 0..TRIES_MAX {
            let mut transaction = self.begin(COMMIT).await?;
            let journeys: Vec<_> = steps.iter().filter(|step| step.is_travel()).collect();
            let guards_held = arrivals::write_each(&mut transaction, &journeys, self.clock.now())
                .await
                .map_err(|error| self.failed(COMMIT, &error))?;
            let (remaining_steps, stale_indexes) = steps_after_moves(steps, guards_held);

            let earlier_writes = if stale_indexes.len() < journeys.len() {
                EarlierWrites::Present
            } else {
                EarlierWrites::Absent
            };
            let outcomes = self
                .write_and_commit(transaction, &remaining_steps, earlier_writes)
                .await?;
            if let Some(mut outcomes) = outcomes {
                for n in stale_indexes {
                    outcomes[n] = CommitOutcome::Stale;
                }
                return Ok(outcomes);
            }
        }
        Err(PortError::retryable(COMMIT, CONTENDED))
    }

    /// Writes `steps` in a transaction and commits it. Returns `None` if another process opened one of the
    /// conversations meanwhile.
    pub(crate) async fn write_and_commit(
        &self,
        mut transaction: Transaction,
        steps: &[Effects],
        earlier_writes: EarlierWrites,
    ) -> PortResult<Option<Vec<CommitOutcome>>> {
        let failed = |error: Error| self.failed(COMMIT, &error);
        let mut ledger = locked_ledger(&mut transaction, steps)
            .await
            .map_err(failed)?;
        let outcomes = apply_steps(&mut ledger, steps)?;

        if ledger.is_empty() {
            let has_writes = earlier_writes == EarlierWrites::Present;
            transaction.commit_if(has_writes).await.map_err(failed)?;
            return Ok(Some(outcomes));
        }

        // A row that this process is about to send may already be in the table under the same id.
        let replaces = ledger
            .sends
            .values()
            .filter(|row| !row.is_parked)
            .map(|row| row.envelope.id)
            .collect();
        let part = self.outbox_part(&ledger, replaces);
        let expected_openings = ledger.opened().len();
        let written = batch::write(&mut transaction, &ledger, &part, self.clock.now()).await;

        let ended = match written {
            Ok(Some(written)) if usize::try_from(written.opened) == Ok(expected_openings) => {
                transaction.commit().await.map(|()| Some(written))
            }
            // Another process was faster at opening one of the conversations.
            Ok(_) => transaction.rollback().await.map(|()| None),
            Err(error) => Err(error),
        };
        let written = self.note_write(&ledger, part, ended).await?;
        Ok(written.map(|_| outcomes))
    }

    /// Packs the ledger's sends and starts clearing its rows. The result must be passed to [`Self::note_write`].
    fn outbox_part(&self, ledger: &Ledger<'_>, replaces: Vec<EventId>) -> OutboxPart {
        let clears = ledger.clears.iter().copied();
        OutboxPart {
            bundles: bundle::pack(ledger),
            clearing: self
                .bundles
                .begin_clearing(clears, ledger.sends.keys().copied()),
            replaces,
        }
    }

    /// Updates the bundles and the cache with the outcome of a write.
    async fn note_write(
        &self,
        ledger: &Ledger<'_>,
        part: OutboxPart,
        written: Result<Option<WriteResult>, Error>,
    ) -> PortResult<Option<WriteResult>> {
        let Ok(Some(written)) = written else {
            self.bundles.restore(part.clearing);
            return written.map_err(|error| self.failed(COMMIT, &error));
        };

        let prior_counts = ledger
            .changed()
            .iter()
            .map(|entry| entry.conversation.id)
            .zip(written.prior_message_counts.iter().copied())
            .collect();
        self.recent.cache_committed(ledger, &prior_counts);

        self.bundles.add(written.base, part.bundles);
        let left_over = self.bundles.confirm(part.clearing);
        if !left_over.is_empty()
            && let Err(error) = self.delete_bundles(&left_over).await
        {
            tracing::warn!(%error, "what was sent stays in the outbox and is sent again");
        }
        Ok(Some(written))
    }
}

/// What remains to be written of `steps` once their moves are, and the indexes of the steps of travel that were stale.
/// `guards_held` has one entry for each step of travel.
fn steps_after_moves(steps: &[Effects], guards_held: Vec<bool>) -> (Vec<Effects>, HashSet<usize>) {
    let mut guards_held = guards_held.into_iter();
    let mut stale_indexes = HashSet::new();
    let mut remaining_steps = Vec::with_capacity(steps.len());
    for (index, step) in steps.iter().enumerate() {
        if !step.is_travel() {
            remaining_steps.push(step.clone());
            continue;
        }
        let mut outbox_step = outbox_changes(step);
        // A stale move sends nothing, but still clears its rows.
        if guards_held.next() != Some(true) {
            outbox_step.sends.clear();
            stale_indexes.insert(index);
        }
        remaining_steps.push(outbox_step);
    }
    (remaining_steps, stale_indexes)
}

/// Locks the conversations that `steps` touch, and starts a ledger with them and the steps' messages that are stored.
async fn locked_ledger<'a>(
    connection: &mut TimedConnection,
    steps: &[Effects],
) -> Result<Ledger<'a>, Error> {
    let touched = touched_conversations(steps);
    let conversations = if touched.is_empty() {
        Vec::new()
    } else {
        lock_conversations(connection, &touched).await?
    };
    let stored_messages = find_stored_messages(connection, steps).await?;
    Ok(Ledger::new(conversations, stored_messages))
}

/// A step's changes to the outbox, without its guard.
fn outbox_changes(step: &Effects) -> Effects {
    Effects {
        sends: step.sends.clone(),
        clears: step.clears.clone(),
        ..Effects::none(step.event)
    }
}

fn clears_only(step: &Effects) -> bool {
    step.opened.is_empty()
        && step.messages.is_empty()
        && step.moves.is_empty()
        && step.sends.is_empty()
}

/// The conversations that steps advance, if that is all they do to existing conversations and each is advanced by one
/// chain; otherwise `None`. Such steps need not read the tables first, because their guards check everything.
fn advanced_conversations(steps: &[Effects]) -> Option<Vec<ConversationId>> {
    let mut advanced = Vec::with_capacity(steps.len());
    for step in steps {
        match &step.guard {
            // A later step of the same chain.
            Guard::Advance { conversation, .. }
                if step.depends_on_previous && advanced.last() == Some(conversation) => {}
            Guard::Advance { conversation, .. } => advanced.push(*conversation),
            Guard::None if step.messages.is_empty() && step.opened.is_empty() => {}
            Guard::None | Guard::Aside { .. } | Guard::Open | Guard::Travel { .. } => return None,
        }

        let writes_only_to_own_conversations = step.messages.iter().all(|new| {
            let id = new.message.conversation_id;
            advanced.last() == Some(&id) || step.opened.iter().any(|opened| opened.id == id)
        });
        if !writes_only_to_own_conversations {
            return None;
        }
    }

    let distinct: HashSet<_> = advanced.iter().collect();
    (distinct.len() == advanced.len()).then_some(advanced)
}

/// Unparked rows that may already be in the outbox: those of steps with no guard against running twice.
fn rows_to_replace(steps: &[Effects]) -> Vec<EventId> {
    steps
        .iter()
        .filter(|step| step.guard == Guard::None)
        .flat_map(|step| &step.sends)
        .filter(|row| !row.is_parked)
        .map(|row| row.envelope.id)
        .collect()
}

/// Every conversation that a step reads or writes, sorted.
fn touched_conversations(steps: &[Effects]) -> BTreeSet<Uuid> {
    let mut touched = BTreeSet::new();
    for step in steps {
        if let Guard::Advance { conversation, .. } | Guard::Aside { conversation, .. } = &step.guard
        {
            touched.insert(conversation.0);
        }
        touched.extend(step.opened.iter().map(|conversation| conversation.id.0));
        let messages = step.messages.iter();
        touched.extend(messages.map(|new| new.message.conversation_id.0));
    }
    touched
}

/// Locks conversations and returns those that exist.
pub(crate) async fn lock_conversations(
    connection: &mut TimedConnection,
    ids: &BTreeSet<Uuid>,
) -> Result<Vec<LedgerEntry>, Error> {
    connection
        .rows(query!(LOCK_SQL, array(ids)), |row| {
            let (conversation, counters, span) = decode(row)?;
            Ok(LedgerEntry::new(conversation, counters, span))
        })
        .await
}

/// Finds the already stored messages among those whose guard can't detect a redelivery. Runs after locking, so that
/// it sees the commits the lock waited for.
async fn find_stored_messages(
    connection: &mut TimedConnection,
    steps: &[Effects],
) -> Result<HashSet<MessageId>, Error> {
    let mut asides = Vec::new();
    let mut unguarded = Vec::new();
    for step in steps {
        let messages = step.messages.iter().map(|new| &*new.message);
        match step.guard {
            Guard::Aside { .. } => asides.extend(messages),
            Guard::None => unguarded.extend(messages),
            _ => {}
        }
    }

    let mut stored = HashSet::new();
    for (sql, messages) in [(PRESENT_ASIDES_SQL, asides), (PRESENT_SQL, unguarded)] {
        if !messages.is_empty() {
            let conversations: Vec<_> = messages.iter().map(|m| m.conversation_id).collect();
            let ids: Vec<_> = messages.iter().map(|m| m.id).collect();
            let find = query!(sql, array(conversations), array(ids));
            stored.extend(connection.rows(find, decode::<MessageId>).await?);
        }
    }
    Ok(stored)
}

fn apply_steps<'a>(
    ledger: &mut Ledger<'a>,
    steps: &'a [Effects],
) -> PortResult<Vec<CommitOutcome>> {
    let outcomes: Result<Vec<_>, OrphanMessage> =
        steps.iter().map(|step| ledger.apply(step)).collect();
    let outcomes = outcomes.map_err(|OrphanMessage(message, conversation)| {
        let cause = format!(
            "message {message} belongs to conversation {conversation}, which was never opened"
        );
        PortError::terminal(COMMIT, cause)
    })?;

    let changes = ledger.changes();
    if changes >= CHANGES_MAX {
        let cause =
            format!("{changes} changes in one batch, commit fewer than {CHANGES_MAX} at once");
        return Err(PortError::terminal(COMMIT, cause));
    }
    Ok(outcomes)
}

async fn read_scenes(
    connection: &mut TimedConnection,
    requests: &[SceneRequest],
) -> Result<Vec<Option<SceneRecord>>, Error> {
    let list = query!(
        SCENES_SQL,
        array(requests.iter().map(|r| r.conversation)),
        array(requests.iter().map(|r| r.message)),
        array(requests.iter().map(|r| &r.viewer)),
        array(requests.iter().map(|r| r.window)),
    );
    let rows = list.fetch_all(connection).await?;
    scenes_from_rows(requests, &rows)
}

fn pace(row: &PgRow, column: usize) -> Result<Option<Pace>, Error> {
    let micros: Option<i64> = row.try_get(column)?;
    Ok(micros.and_then(pace_from_micros))
}

/// Assembles the rows of [`SCENES_SQL`] into one record per request.
fn scenes_from_rows(
    requests: &[SceneRequest],
    rows: &[PgRow],
) -> Result<Vec<Option<SceneRecord>>, Error> {
    let mut records: Vec<Option<SceneRecord>> = vec![None; requests.len()];
    for row in rows {
        let index = request_index(row)?;
        let (Some(request), Some(slot)) = (requests.get(index), records.get_mut(index)) else {
            continue;
        };
        if slot.is_none() {
            *slot = Some(SceneRecord {
                conversation: Arc::new(decode_at(row, 4)?),
                message: None,
                memory: Vec::with_capacity(request.window.min(64) as usize),
                recalled: Vec::new(),
                is_paused: row.try_get(1)?,
                pace: pace(row, 3)?,
            });
        }

        // `heard` is null in the only row of a scene that has no messages.
        let (Some(record), Some(heard)) = (slot, row.try_get::<Option<bool>, _>(2)?) else {
            continue;
        };
        let message = Arc::new(decode_at::<Message>(row, SCENE_MESSAGE_COLUMN)?);
        if Some(message.id) == request.message {
            record.message = Some(message.clone());
        }
        if heard && record.memory.len() < request.window as usize {
            record.memory.push(message);
        }
    }

    // The rows are newest first, and a memory is oldest first.
    for record in records.iter_mut().flatten() {
        record.memory.reverse();
    }
    Ok(records)
}
