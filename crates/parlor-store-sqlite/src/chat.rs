//! Appends lines to chats, each with the event that announces it.

use crate::codec::to_json;
use crate::core::commit::add_to_outbox;
use crate::core::outbox::EncodedRow;
use crate::decode::decode;
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::Tx;
use async_trait::async_trait;
use parlor_ports::PortResult;
use parlor_ports::sessions::{AppendResult, NewLine, SessionAppends};
use parlor_store_sql::{DatabaseKind, SESSION_LINE};

const FIND_SESSION: &str = "SELECT seq, lines FROM sessions WHERE id = ?1";
const ADD_LINE: &str = "INSERT INTO session_lines (session, ord, id, role, fallback, at, text, care, changes) \
     VALUES (?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8, ?9)";
const COUNT_LINE: &str = "UPDATE sessions SET lines = ?2, updated_at = max(updated_at, ?3), \
     title = ifnull(title, ?4) WHERE seq = ?1";
const HAS_LINE: &str = "SELECT 1 FROM session_lines WHERE session = ?1 AND id = ?2";

#[async_trait]
impl SessionAppends for SqliteStore {
    async fn append_lines(&self, lines: Vec<NewLine>) -> PortResult<Vec<AppendResult>> {
        self.write("add lines to sessions", move |tx| {
            lines.iter().map(|line| append(tx, line)).collect()
        })
        .await
    }
}

/// Appends a line to its chat and puts its event into the outbox, unless the chat is gone or already has the line.
fn append(tx: &mut Tx<'_>, new_line: &NewLine) -> Result<AppendResult> {
    let seq_and_line_count: Option<(i64, u32)> =
        tx.row(FIND_SESSION, params![new_line.session], decode)?;
    let Some((session_seq, line_count)) = seq_and_line_count else {
        return Ok(AppendResult::NoSession);
    };
    if tx.exists(HAS_LINE, params![session_seq, new_line.id])? {
        let find = SESSION_LINE.sql(DatabaseKind::Sqlite);
        let stored_line = tx.one_row(find, params![new_line.session, new_line.id], decode)?;
        return Ok(AppendResult::Duplicate(stored_line));
    }

    let order = line_count + 1;
    let values = params![
        session_seq,
        order,
        new_line.id,
        new_line.role,
        new_line.marks.fallback,
        new_line.at,
        new_line.text,
        new_line.marks.care.as_ref().map(to_json),
        new_line.changes().as_ref().map(to_json),
    ];
    tx.run(ADD_LINE, values)?;
    tx.run(
        COUNT_LINE,
        params![session_seq, order, new_line.at, new_line.title],
    )?;

    let event = new_line.event_row(order);
    if let Some(row) = &event {
        add_to_outbox(tx, &EncodedRow::encode(row))?;
    }
    Ok(AppendResult::Added(new_line.line(order), event))
}
