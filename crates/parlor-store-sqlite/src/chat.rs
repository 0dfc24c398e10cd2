//! Appends lines to chats, each with the event that announces it.

use crate::codec::to_json;
use crate::core::commit::send_one;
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

const PLACE: &str = "SELECT seq, lines FROM sessions WHERE id = ?1";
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

fn append(tx: &mut Tx<'_>, new: &NewLine) -> Result<AppendResult> {
    let place: Option<(i64, u32)> = tx.row(PLACE, params![new.session], decode)?;
    let Some((session, lines)) = place else {
        return Ok(AppendResult::NoSession);
    };
    if tx.exists(HAS_LINE, params![session, new.id])? {
        let find = SESSION_LINE.sql(DatabaseKind::Sqlite);
        let known = tx.one_row(find, params![new.session, new.id], decode)?;
        return Ok(AppendResult::Duplicate(known));
    }

    let order = lines + 1;
    let values = params![
        session,
        order,
        new.id,
        new.role,
        new.marks.fallback,
        new.at,
        new.text,
        new.marks.care.as_ref().map(to_json),
        new.changes().as_ref().map(to_json),
    ];
    tx.run(ADD_LINE, values)?;
    tx.run(COUNT_LINE, params![session, order, new.at, new.title])?;

    let event = new.event_row(order);
    if let Some(row) = &event {
        send_one(tx, &EncodedRow::encode(row))?;
    }
    Ok(AppendResult::Added(new.line(order), event))
}
