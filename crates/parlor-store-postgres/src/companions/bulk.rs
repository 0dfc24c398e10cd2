//! Writes the results of a run's batches. Each batch is written completely or not at all.

use super::copy::CopyRows;
use crate::connection::within;
use crate::parameter::{array, bind, query};
use crate::row::json_text;
use crate::store::PostgresStore;
use chrono::{DateTime, TimeDelta, Utc};
use parlor_model::{MessageId, PastConversation, Tie};
use parlor_ports::PortResult;
use parlor_ports::companions::{
    BatchResult, BulkConversation, BulkOutcome, CompanionChange, GenerationRun, HouseholdResult,
    NewRunaway,
};
use sqlx::Error;
use sqlx::postgres::PgConnection;
use std::time::Duration;
use uuid::Uuid;

/// Locks the batches that are not done; $1 run, $2 numbers.
const LOCK_PENDING_SQL: &str = "
SELECT number FROM generation_batches
WHERE run_id = $1 AND number = ANY ($2) AND tally IS NULL ORDER BY number FOR UPDATE";
/// Also clears the batch's range of owners, which is no longer needed.
const DONE_SQL: &str = "
UPDATE generation_batches b SET tally = u.tally::json,
    first_owner = '00000000-0000-0000-0000-000000000000',
    last_owner = '00000000-0000-0000-0000-000000000000'
FROM unnest($2::bigint[], $3::text[]) AS u (number, tally)
WHERE b.run_id = $1 AND b.number = u.number";
const RELEASE_SQL: &str = "
UPDATE generation_batches SET claimed_until = NULL
WHERE run_id = $1 AND number = ANY ($2) AND tally IS NULL";
const CHANGE_SQL: &str = "
UPDATE companions c SET mood = u.mood, unhappy_count = u.unhappy_count, activity = u.activity,
    busy_until = u.busy_until, version = c.version + 1
FROM unnest($2::uuid[], $3::smallint[], $4::bigint[], $5::text[], $6::bigint[], $7::text[],
    $8::timestamptz[], $9::text[])
    AS u (owner, number, version, mood, unhappy_count, activity, busy_until, mood_before)
WHERE c.world = $1 AND c.owner = u.owner AND c.mood = u.mood_before AND c.number = u.number
    AND c.version = u.version";
const RUN_AWAY_SQL: &str = "
WITH gone AS (
    DELETE FROM companions c
    USING unnest($2::uuid[], $3::smallint[], $4::bigint[], $5::text[])
        AS u (owner, number, version, difficulty)
    WHERE c.world = $1 AND c.owner = u.owner AND c.number = u.number AND c.version = u.version
    RETURNING c.*, u.difficulty
)
INSERT INTO runaways (id, world, owner, number, character, name, team_slot, unhappy_count, version,
    difficulty, attempts, ran_at, run_id)
SELECT id, world, owner, number, character, name, team_slot, unhappy_count, version + 1, difficulty,
    0, $6, $7
FROM gone";
const TIES_SQL: &str = "
UPDATE households h SET ties = coalesce(u.ties, h.ties), talks = coalesce(u.talks, h.talks)
FROM unnest($2::uuid[], $3::bytea[], $4::bytea[]) AS u (owner, ties, talks)
WHERE h.world = $1 AND h.owner = u.owner";
/// $1 world, $2 owners. Locks the households that exist against deletion.
const LOCK_HOUSEHOLDS_SQL: &str = "
SELECT owner FROM households WHERE world = $1 AND owner = ANY ($2) ORDER BY owner FOR KEY SHARE";
const COINS_SQL: &str = "
WITH found AS (SELECT * FROM unnest($1::uuid[], $2::bigint[], $3::text[]) AS u (owner, coins, key)),
paid AS (
    INSERT INTO payments (account, key, coins, made_at)
    SELECT owner, key, coins, $4 FROM found
)
UPDATE accounts a SET coins = a.coins + found.coins FROM found WHERE a.id = found.owner";
/// Reserves a block of `seq` values. These rows are not in the log of changes, but lists are ordered by `seq`.
const RESERVE_SEQS_SQL: &str = "SELECT nextval('change_batches') * 65536";

const CONVERSATIONS: &str = "conversations (id, seq, world, kind, status, participants, topic, \
    exchanges, carried, message_count, aside_count, messages_since, messages_until, xact, \
    created_at, ended_at, owner, run_id, details)";
const MESSAGES: &str = "messages (conversation_id, position, created_at, id, seq, world, \
    conversation_kind, line_order, sender, recipients, body, kind, role, sentiment, heard_from, \
    fallback, audience)";
const PARTICIPANTS: &str = "conversation_participants (conversation_id, place, companion_id, \
    character, name, opinion, mood_before, mood_after)";
/// There are few notifications, so one statement is faster than the three round trips of a COPY.
const NOTIFY_SQL: &str = "
INSERT INTO notifications (id, owner, world, kind, body, companion_id, coins, created_at)
SELECT u.id, u.owner, $1, u.kind, u.body, u.companion_id, u.coins, u.created_at
FROM unnest($2::uuid[], $3::uuid[], $4::text[], $5::text[], $6::uuid[], $7::bigint[], $8::timestamptz[])
    AS u (id, owner, kind, body, companion_id, coins, created_at)";

/// Timeout for writing part of a run. A server that takes longer is presumed dead.
const WRITE_MAX: Duration = Duration::from_mins(5);

impl PostgresStore {
    /// Writes those of `batches` that are still pending, in one transaction. If a companion has changed since it was
    /// read, nothing is written and the batches are released.
    pub(super) async fn write_batches(
        &self,
        run: &GenerationRun,
        mut batches: Vec<BatchResult>,
    ) -> PortResult<BulkOutcome> {
        const WHAT: &str = "can't write a part of a run";
        self.renew_partitions().await;
        let numbers: Vec<i64> = batches
            .iter()
            .map(|batch| i64::from(batch.number))
            .collect();
        let lock_pending = bind!(
            sqlx::query_scalar(LOCK_PENDING_SQL),
            run.id,
            array(&numbers)
        );

        let written_numbers = self
            .with_transaction(WHAT, |mut transaction| async move {
                let pending: Vec<i64> = lock_pending.fetch_all(&mut *transaction).await?;
                batches.retain(|batch| pending.contains(&i64::from(batch.number)));
                let is_current = within(WRITE_MAX, write(&mut transaction, run, &batches)).await?;
                transaction.commit_if(is_current).await?;
                Ok(is_current.then(|| batches.iter().map(|batch| batch.number).collect()))
            })
            .await?;
        if let Some(written_numbers) = written_numbers {
            return Ok(BulkOutcome::Applied(written_numbers));
        }

        // The results are stale, so the batches are released to be claimed again.
        let release = query!(RELEASE_SQL, run.id, array(&numbers));
        self.execute(WHAT, release).await?;
        Ok(BulkOutcome::Stale)
    }
}

/// Returns false if a companion has changed since it was read, or an account has been deleted.
async fn write(
    connection: &mut PgConnection,
    run: &GenerationRun,
    batches: &[BatchResult],
) -> Result<bool, Error> {
    let people: Vec<&HouseholdResult> = batches.iter().flat_map(|b| &b.households).collect();
    let is_current = update_companions(connection, run, &people).await?
        && move_runaways(connection, run, &people).await?
        && update_ties(connection, run, &people).await?
        && owners_exist(connection, run, &people).await?;
    if !is_current {
        return Ok(false);
    }

    copy_conversations(connection, run, &people).await?;
    insert_notices(connection, run, &people).await?;
    pay_coins(connection, run, &people).await?;

    let tallies = batches.iter().map(|batch| json_text(&batch.totals));
    let numbers = batches.iter().map(|batch| batch.number);
    let statement = query!(DONE_SQL, run.id, array(numbers), array(tallies));
    statement.execute(connection).await?;
    Ok(true)
}

/// Returns false if a companion has changed since it was read.
async fn update_companions(
    connection: &mut PgConnection,
    run: &GenerationRun,
    people: &[&HouseholdResult],
) -> Result<bool, Error> {
    let (owners, changes): (Vec<Uuid>, Vec<&CompanionChange>) = people
        .iter()
        .flat_map(|person| person.changes.iter().map(|change| (person.owner.0, change)))
        .unzip();
    if changes.is_empty() {
        return Ok(true);
    }

    let numbers: Vec<_> = changes.iter().map(|c| i16::from(c.number)).collect();
    let versions: Vec<_> = changes.iter().map(|c| c.version).collect();
    let moods: Vec<_> = changes.iter().map(|c| c.mood.as_str()).collect();
    let unhappy_counts: Vec<_> = changes.iter().map(|c| i64::from(c.unhappy_count)).collect();
    let activities: Vec<_> = changes.iter().map(|c| c.activity.as_str()).collect();
    let busy_until: Vec<_> = changes.iter().map(|c| c.busy_until).collect();
    let moods_before: Vec<_> = changes.iter().map(|c| c.mood_before.as_str()).collect();
    let done = sqlx::query(CHANGE_SQL)
        .bind(run.world.as_str())
        .bind(owners)
        .bind(numbers)
        .bind(versions)
        .bind(moods)
        .bind(unhappy_counts)
        .bind(activities)
        .bind(busy_until)
        .bind(moods_before)
        .execute(connection)
        .await?;

    // A companion that has changed since it was read matches no row.
    Ok(done.rows_affected() == changes.len() as u64)
}

/// Moves companions to the table of runaways. Returns false if one has changed since it was read.
async fn move_runaways(
    connection: &mut PgConnection,
    run: &GenerationRun,
    people: &[&HouseholdResult],
) -> Result<bool, Error> {
    let (owners, runaways): (Vec<Uuid>, Vec<&NewRunaway>) = people
        .iter()
        .flat_map(|person| person.runaways.iter().map(|gone| (person.owner.0, gone)))
        .unzip();
    if runaways.is_empty() {
        return Ok(true);
    }

    let numbers: Vec<_> = runaways.iter().map(|r| i16::from(r.number)).collect();
    let versions: Vec<_> = runaways.iter().map(|r| r.version).collect();
    let difficulties: Vec<_> = runaways.iter().map(|r| r.difficulty.as_str()).collect();
    let done = sqlx::query(RUN_AWAY_SQL)
        .bind(run.world.as_str())
        .bind(owners)
        .bind(numbers)
        .bind(versions)
        .bind(difficulties)
        .bind(run.at)
        .bind(run.id)
        .execute(connection)
        .await?;

    // A companion that has changed since it was read matches no row.
    Ok(done.rows_affected() == runaways.len() as u64)
}

/// Writes the changed bonds and past conversations. Returns false if one of the households has been deleted.
async fn update_ties(
    connection: &mut PgConnection,
    run: &GenerationRun,
    people: &[&HouseholdResult],
) -> Result<bool, Error> {
    let changed = people.iter().filter(|person| has_new_ties_or_past(person));
    let owners: Vec<Uuid> = changed.clone().map(|person| person.owner.0).collect();
    if owners.is_empty() {
        return Ok(true);
    }

    let ties = changed
        .clone()
        .map(|person| person.ties.as_deref().map(Tie::to_bytes));
    let past_conversations = changed.map(|person| {
        person
            .past_conversations
            .as_deref()
            .map(PastConversation::to_bytes)
    });
    let done = sqlx::query(TIES_SQL)
        .bind(run.world.as_str())
        .bind(&owners)
        .bind(ties.collect::<Vec<_>>())
        .bind(past_conversations.collect::<Vec<_>>())
        .execute(connection)
        .await?;
    Ok(done.rows_affected() == owners.len() as u64)
}

/// True if the bonds or the past conversations have changed.
fn has_new_ties_or_past(person: &HouseholdResult) -> bool {
    person.ties.is_some() || person.past_conversations.is_some()
}

/// Whether the owners whose households were not updated still exist. Rows written for a deleted owner would stay
/// forever.
async fn owners_exist(
    connection: &mut PgConnection,
    run: &GenerationRun,
    people: &[&HouseholdResult],
) -> Result<bool, Error> {
    let owners: Vec<Uuid> = people
        .iter()
        .filter(|person| person.conversation.is_some() && !has_new_ties_or_past(person))
        .map(|person| person.owner.0)
        .collect();
    if owners.is_empty() {
        return Ok(true);
    }
    let find = query!(LOCK_HOUSEHOLDS_SQL, &run.world, array(&owners));
    let found = find.fetch_all(connection).await?;
    Ok(found.len() == owners.len())
}

/// Writes the people's new conversations with their messages and participants, by one `COPY` for each table.
async fn copy_conversations(
    connection: &mut PgConnection,
    run: &GenerationRun,
    people: &[&HouseholdResult],
) -> Result<(), Error> {
    let mut conversations = CopyRows::new(CONVERSATIONS);
    let mut messages = CopyRows::new(MESSAGES);
    let mut participants = CopyRows::new(PARTICIPANTS);
    let mut seq: i64 = sqlx::query_scalar(RESERVE_SEQS_SQL)
        .fetch_one(&mut *connection)
        .await?;

    for person in people {
        let Some(conversation) = &person.conversation else {
            continue;
        };
        add_conversation(&mut conversations, run, person, conversation, seq);
        seq = add_messages(&mut messages, run, conversation, seq + 1);
        add_participants(&mut participants, conversation);
    }

    conversations.send(connection).await?;
    messages.send(connection).await?;
    participants.send(connection).await
}

/// The time of a line: `number` milliseconds after the start.
fn line_time(at: DateTime<Utc>, number: i32) -> DateTime<Utc> {
    at + TimeDelta::milliseconds(i64::from(number))
}

/// Adds a row with the columns of [`CONVERSATIONS`].
fn add_conversation(
    rows: &mut CopyRows,
    run: &GenerationRun,
    person: &HouseholdResult,
    conversation: &BulkConversation,
    seq: i64,
) {
    let lines = i32::try_from(conversation.lines.len()).unwrap_or(i32::MAX);
    let names = conversation.participants.iter().map(|p| p.name.as_str());
    let details = serde_json::to_string(&conversation.details).unwrap_or_default();

    rows.start_row();
    rows.uuid(conversation.id.0); // id
    rows.int8(seq); // seq
    rows.text(run.world.as_str()); // world
    rows.text("group"); // kind
    rows.text("CLOSED"); // status
    rows.texts(names); // participants
    rows.text(&conversation.topic); // topic
    rows.int8(i64::from(lines)); // exchanges
    rows.int8(0); // carried
    rows.int8(i64::from(lines)); // message_count
    rows.int8(0); // aside_count
    rows.time(line_time(run.at, 1.min(lines))); // messages_since
    rows.time(line_time(run.at, lines)); // messages_until
    rows.int8(0); // xact: none of the conversation's changes are in the log
    rows.time(run.at); // created_at
    rows.time(line_time(run.at, lines)); // ended_at
    rows.uuid(person.owner.0); // owner
    rows.uuid(run.id); // run_id
    rows.text(&details); // details
}

/// Adds a row with the columns of [`MESSAGES`] for each line, starting at `seq`. Returns the next unused `seq`.
fn add_messages(
    rows: &mut CopyRows,
    run: &GenerationRun,
    conversation: &BulkConversation,
    mut seq: i64,
) -> i64 {
    let names = conversation
        .participants
        .iter()
        .map(|participant| participant.name.as_str());

    for (number, line) in (1_i32..).zip(&conversation.lines) {
        let sender = names.clone().nth(line.speaker).unwrap_or_default();
        let recipient = names.clone().nth(line.to).unwrap_or_default();

        rows.start_row();
        rows.uuid(conversation.id.0); // conversation_id
        rows.int8(i64::from(number)); // position
        rows.time(line_time(run.at, number)); // created_at
        rows.uuid(MessageId::derive(conversation.id.0, &number.to_string()).0); // id
        rows.int8(seq); // seq
        rows.text(run.world.as_str()); // world
        rows.text("group"); // conversation_kind
        rows.int8(i64::from(number)); // line_order
        rows.text(sender); // sender
        rows.texts(std::iter::once(recipient)); // recipients
        rows.text(&line.text); // body
        rows.text("line"); // kind
        rows.text("ai"); // role
        rows.float8(line.sentiment); // sentiment
        rows.texts(std::iter::empty()); // heard_from
        rows.boolean(false); // fallback
        rows.texts(names.clone()); // audience
        seq += 1;
    }
    seq
}

/// Adds a row with the columns of [`PARTICIPANTS`] for each participant.
fn add_participants(rows: &mut CopyRows, conversation: &BulkConversation) {
    for (place, participant) in (0_i16..).zip(&conversation.participants) {
        rows.start_row();
        rows.uuid(conversation.id.0); // conversation_id
        rows.int2(place); // place
        rows.uuid(participant.companion); // companion_id
        rows.text(participant.character.as_str()); // character
        rows.text(&participant.name); // name
        #[expect(clippy::cast_possible_truncation, reason = "-1 to 1")]
        rows.float4(participant.opinion as f32); // opinion
        rows.text(participant.mood_before.as_str()); // mood_before
        rows.text(participant.mood_after.as_str()); // mood_after
    }
}

/// Writes the notices of all these people with one statement.
async fn insert_notices(
    connection: &mut PgConnection,
    run: &GenerationRun,
    people: &[&HouseholdResult],
) -> Result<(), Error> {
    let notices: Vec<_> = people
        .iter()
        .flat_map(|person| {
            let owner = person.owner.0;
            person.notices.iter().map(move |notice| (owner, notice))
        })
        .collect();
    if notices.is_empty() {
        return Ok(());
    }

    let statement = query!(
        NOTIFY_SQL,
        &run.world,
        array(notices.iter().map(|(_, notice)| notice.id)),
        array(notices.iter().map(|(owner, _)| *owner)),
        array(notices.iter().map(|(_, notice)| notice.kind.as_str())),
        array(notices.iter().map(|(_, notice)| notice.text.as_str())),
        array(notices.iter().map(|(_, notice)| notice.companion)),
        array(notices.iter().map(|(_, notice)| notice.coins)),
        array(notices.iter().map(|(_, notice)| notice.created_at))
    );
    statement.execute(connection).await?;
    Ok(())
}

/// Pays the owners the coins that their companions found in conversations.
async fn pay_coins(
    connection: &mut PgConnection,
    run: &GenerationRun,
    people: &[&HouseholdResult],
) -> Result<(), Error> {
    let finds: Vec<_> = people
        .iter()
        .filter_map(|person| {
            let conversation = person.conversation.as_ref()?;
            (conversation.details.coins > 0).then_some((person.owner.0, conversation))
        })
        .collect();
    if finds.is_empty() {
        return Ok(());
    }

    let owners = finds.iter().map(|(owner, _)| *owner);
    let coins = finds
        .iter()
        .map(|(_, conversation)| conversation.details.coins);
    let keys = finds
        .iter()
        .map(|(_, conversation)| format!("found {}", conversation.id));
    let statement = query!(COINS_SQL, array(owners), array(coins), array(keys), run.at);
    statement.execute(connection).await?;
    Ok(())
}
