//! Attempts to win back a runaway.

use crate::chat::accounts::{ADD_PAYMENT, LOCK_COINS};
use crate::error::SqlResult;
use crate::parameter::{AsJson, WorldKey};
use crate::query::query;
use crate::statement::statements;
use crate::transaction::SqlTransaction;
use parlor_ports::companions::{Attempt, AttemptOutcome};

statements! {
    FIND = "SELECT made FROM recovery_attempts WHERE owner = $1 AND key = $2";
    LOCK_RUNAWAY = "SELECT attempts FROM runaways WHERE world = $1 AND owner = $2 AND id = $3 FOR UPDATE";
    TAKE_COINS = "UPDATE accounts SET coins = coins - $2 WHERE id = $1";
    COUNT_FAILURE = "UPDATE runaways SET attempts = attempts + 1, difficulty = $2 WHERE id = $1";
    BRING_HOME = "INSERT INTO companions
            (id, world, owner, number, character, name, mood, unhappy_count, activity, team_slot, version, added_at)
        SELECT id, world, owner, number, character, name, 'neutral', 0, 'available', team_slot, version + 1, $2
        FROM runaways WHERE id = $1";
    REMOVE_RUNAWAY = "DELETE FROM runaways WHERE id = $1";
    NOTIFY = "INSERT INTO notifications (id, owner, world, kind, {body, companion_id|text, companion}, coins, created_at)
        VALUES ($1, $2, $3, 'recovered', $4, $5, 0, $6) ON CONFLICT (id) DO NOTHING";
    RECORD = "INSERT INTO recovery_attempts (owner, key, made, made_at) VALUES ($1, $2, $3, $4)";
}

/// Makes an attempt and charges its price. If its key was used before, returns the earlier result and changes nothing.
pub(super) async fn attempt(tx: &SqlTransaction, attempt: &Attempt) -> SqlResult<AttemptOutcome> {
    let Attempt {
        world, owner, key, ..
    } = attempt;
    let coins = tx.row(query!(LOCK_COINS, owner)).await?;
    if let Some(earlier_record) = tx.row(query!(FIND, owner, key)).await? {
        return Ok(AttemptOutcome::Made(earlier_record));
    }

    let lock_runaway = query!(LOCK_RUNAWAY, WorldKey(world), owner, attempt.companion);
    let earlier_attempts = tx.row(lock_runaway).await?;
    let outcome = attempt.outcome(coins, earlier_attempts);
    if let AttemptOutcome::Made(record) = &outcome {
        apply(tx, attempt).await;
        tx.run(query!(RECORD, owner, key, AsJson(record), attempt.at))
            .await;
    }
    Ok(outcome)
}

/// Charges the price, and then either counts the failure or brings the runaway home.
async fn apply(tx: &SqlTransaction, attempt: &Attempt) {
    let Attempt {
        owner,
        companion,
        at,
        ..
    } = attempt;
    let price = i64::from(attempt.price);
    tx.run(query!(
        ADD_PAYMENT,
        owner,
        attempt.payment_key(),
        -price,
        at
    ))
    .await;
    tx.run(query!(TAKE_COINS, owner, price)).await;

    if !attempt.succeeds {
        tx.run(query!(COUNT_FAILURE, companion, attempt.difficulty))
            .await;
        return;
    }
    tx.run(query!(BRING_HOME, companion, at)).await;
    tx.run(query!(REMOVE_RUNAWAY, companion)).await;
    let notify = query!(
        NOTIFY,
        attempt.notice_id(),
        owner,
        WorldKey(&attempt.world),
        attempt.text,
        companion,
        at
    );
    tx.run(notify).await;
}
