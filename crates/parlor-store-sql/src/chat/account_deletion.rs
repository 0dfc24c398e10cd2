//! Deletes an account with everything that doesn't cascade from its row.

use super::{catalogue, rooms, session_deletion};
use crate::database::Database;
use crate::error::SqlResult;
use crate::query::query;
use crate::statement::statements;
use crate::transaction::SqlTransaction;
use parlor_ports::PortResult;
use parlor_ports::room_store::RoomStore;
use uuid::Uuid;

/// The rows of the conversations that the account $1 owns.
const IN_THEIR_CONVERSATIONS: &str =
    "{conversation_id|conversation} IN (SELECT {id|seq} FROM conversations WHERE owner = $1)";
/// The owners of households in the world of the batch `b`.
const OWNERS_OF_RUN: &str = "SELECT owner FROM households WHERE world = (SELECT world FROM generation_runs WHERE id = b.{run_id|run})";

statements! {
    /// From here on no new room can name the account.
    LOCK = "SELECT 1 FROM accounts WHERE id = $1 FOR UPDATE";
    DELETE = "DELETE FROM accounts WHERE id = $1";
    /// If $1 is the first or last owner of an unfinished batch, replaces it with the next or previous owner, or with $2
    /// if there is no other. Finished batches name no owners.
    LEAVE_BATCHES = "UPDATE generation_batches AS b SET
        first_owner = CASE WHEN first_owner <> $1 THEN first_owner ELSE coalesce(
            (", OWNERS_OF_RUN, "AND owner > $1 AND owner <= b.last_owner ORDER BY owner LIMIT 1), $2) END,
        last_owner = CASE WHEN last_owner <> $1 THEN last_owner ELSE coalesce(
            (", OWNERS_OF_RUN, "AND owner < $1 AND owner >= b.first_owner ORDER BY owner DESC LIMIT 1), $2) END
        WHERE tally IS NULL AND $1 IN (first_owner, last_owner)";
    DELETE_MESSAGES = "DELETE FROM messages WHERE", IN_THEIR_CONVERSATIONS;
    DELETE_PARTICIPANTS = "DELETE FROM conversation_participants WHERE", IN_THEIR_CONVERSATIONS;
    DELETE_CONVERSATIONS = "DELETE FROM conversations WHERE owner = $1";
}

/// Like [`delete`], but first deletes each room in a transaction of its own, so that a large account can be removed
/// from a nearly full disk. After a crash the account is still there, and deleting it again finishes the work.
pub(super) async fn delete_in_steps(
    database: &(dyn Database + 'static),
    account: Uuid,
) -> PortResult<bool> {
    const DOING: &str = "delete an account";
    for room in database.rows(DOING, query!(rooms::OWNED, account)).await? {
        database.delete_room(room).await?;
    }
    database
        .transaction(DOING, move |tx| async move { delete(&tx, account).await })
        .await
}

/// Returns whether the account existed.
async fn delete(tx: &SqlTransaction, account: Uuid) -> SqlResult<bool> {
    tx.run(query!(LOCK, account)).await;
    rooms::forget_account(tx, account).await?;
    // Whoever begins a session or creates a character meanwhile waits for this row, and then finds no account.
    let existed = tx.run(query!(DELETE, account).erasing()).await > 0;
    catalogue::remove_all_of(tx, account).await?;
    session_deletion::delete(tx, account, None).await?;
    tx.run(query!(LEAVE_BATCHES, account, Uuid::nil()).slow())
        .await;
    for statement in [
        &DELETE_MESSAGES,
        &DELETE_PARTICIPANTS,
        &DELETE_CONVERSATIONS,
    ] {
        tx.run(query!(*statement, account).slow().erasing()).await;
    }
    Ok(existed)
}
