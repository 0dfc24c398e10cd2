//! Deleting a room, and what rooms lose with an account.

use super::{deliveries, summaries};
use crate::decode::decode;
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use parlor_model::ConversationId;
use rusqlite::Connection;
use uuid::Uuid;

const OWNED: &str = "SELECT id FROM rooms WHERE owner = ?1";
const DELETE: &str = "DELETE FROM rooms WHERE id = ?1";

pub(super) fn delete(conn: &Connection, room: ConversationId) -> Result<()> {
    conn.run(summaries::VOID_OF_ROOM, params![room])?;
    deliveries::of_deletion(conn, room)?;
    conn.run(DELETE, params![room]).map(drop)
}

/// Call it before the account is deleted, which takes its seats and lines along.
pub(super) fn forget_account(conn: &Connection, account: Uuid) -> Result<()> {
    for room in conn.rows(OWNED, params![account], decode)? {
        delete(conn, room)?;
    }
    deliveries::of_lines_by(conn, account)
}
