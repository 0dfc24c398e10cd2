//! Editing lines, branching off at them, and stopping answers.

use super::{deliveries, summaries};
use crate::codec::{first, to_json};
use crate::decode::{decode, decode_fields};
use crate::fault::Result;
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use crate::writer::Tx;
use async_trait::async_trait;
use parlor_model::branch::{BRANCH_BYTES_PER_LINE, TalkLineage};
use parlor_model::session::title_of;
use parlor_model::{ConversationId, ConversationStatus};
use parlor_ports::PortResult;
use parlor_ports::session_edits::{LineReplacement, SessionBranch, SessionEdits, SessionState};

const STATE: &str = "SELECT lines, changes, stops, stopped_after FROM sessions WHERE id = ?1";
const STOP: &str = "UPDATE sessions SET stops = stops + 1, stopped_after = lines WHERE id = ?1";
const REPLACE: &str =
    "UPDATE session_lines SET text = ?4, fallback = ?5, changes = ?6, care = ?7, revision = ?3
     WHERE session = (SELECT seq FROM sessions WHERE id = ?1) AND id = ?2 AND revision = ?3 - 1
     RETURNING session";
/// ?2 is the title derived from the retracted text, ?3 the title derived from the new text.
const COUNT_CHANGE: &str = "UPDATE sessions
     SET changes = changes + 1, title = iif(title = ?2, nullif(?3, ''), title) WHERE seq = ?1";
/// The owner's sessions that have this line or a copy of it.
const HOLDERS: &str = "SELECT s.id, s.created_at, s.branched_from,
         l.id, l.ord, l.role, l.text, l.fallback, l.at, l.changes, l.care
     FROM sessions AS s CROSS JOIN session_lines AS l ON l.session = s.seq AND l.id = ?2 AND l.at = ?3
     WHERE s.owner = (SELECT owner FROM sessions WHERE id = ?1)";
const LINEAGE: &str = "SELECT id, created_at, branched_from FROM sessions WHERE id = ?1";
/// The lines that a branch of the session ?1 copies, up to the order ?2.
macro_rules! copied_lines {
    () => {
        " FROM session_lines WHERE session = (SELECT seq FROM sessions WHERE id = ?1) AND ord <= ?2
          AND NOT ifnull(changes ->> 'deleted', 0)"
    };
}
const BRANCH_BYTES: &str = concat!(
    "SELECT ifnull(sum(octet_length(text) + ifnull(octet_length(nullif(changes ->> 'versions', '[]')), 0) + ?3), 0)",
    copied_lines!()
);
const BEGIN_BRANCH: &str = concat!(
    "INSERT INTO sessions (id, world, character, address, owner, username, title, status, created_at, updated_at,
         ended_at, lease_until, branched_from, options, lines)
     SELECT ?3, world, character, address, owner, username, title, ?4, ?5, ?5, ?5, ?5, ?6, options,
         (SELECT count(*)",
    copied_lines!(),
    ") FROM sessions WHERE id = ?1 ON CONFLICT (id) DO NOTHING RETURNING seq"
);
const COPY_LINES: &str = concat!(
    "INSERT INTO session_lines (session, ord, id, role, fallback, care, at, text, changes)
     SELECT ?3, row_number() OVER (ORDER BY ord), id, role, fallback, care, at, text, json_set(changes, '$.revision', 0)",
    copied_lines!()
);

decode_fields! {
    TalkLineage: id, created_at, branched_from;
    SessionState: lines, changes, stops, stopped_after;
}

#[async_trait]
impl SessionEdits for SqliteStore {
    async fn session_state(&self, id: ConversationId) -> PortResult<Option<SessionState>> {
        let find = query!(STATE, id);
        self.row("read the state of a session", find, decode).await
    }

    async fn stop_session(&self, id: ConversationId) -> PortResult<()> {
        let stop = query!(STOP, id);
        self.execute("stop an answer", stop).await
    }

    async fn replace_line(
        &self,
        replacement: &LineReplacement,
    ) -> PortResult<Option<Vec<LineReplacement>>> {
        let replacement = replacement.clone();
        self.write("change a line", move |tx| {
            if !replace(tx, &replacement)? {
                return Ok(None);
            }
            if replacement.taken_back.is_none() {
                return Ok(Some(Vec::new()));
            }
            let line = &replacement.line;
            let values = params![replacement.session, line.id, line.at];
            let holders = tx.rows(HOLDERS, values, decode)?;
            let copies = replacement.of_copies(&holders);
            for copy in &copies {
                replace(tx, copy)?;
            }
            Ok(Some(copies))
        })
        .await
    }

    async fn branch_bytes(&self, source: ConversationId, through: u32) -> PortResult<u64> {
        self.read("measure a branch", move |conn| {
            let values = params![source, through, BRANCH_BYTES_PER_LINE];
            conn.one_row(BRANCH_BYTES, values, decode)
        })
        .await
    }

    async fn branch_session(&self, branch: &SessionBranch) -> PortResult<()> {
        let SessionBranch {
            id,
            source,
            last,
            now,
        } = branch.clone();
        self.write("branch a session", move |tx| {
            let Some(lineage) = tx.row(LINEAGE, params![source], decode::<TalkLineage>)? else {
                return Ok(());
            };
            let lineage = lineage.branch(id, last.at, now);
            let values = params![
                source,
                last.order,
                id,
                ConversationStatus::Closed,
                lineage.created_at,
                to_json(&lineage.branched_from),
            ];
            if let Some(seq) = tx.row(BEGIN_BRANCH, values, first::<i64>)? {
                tx.run(COPY_LINES, params![source, last.order, seq])?;
            }
            Ok(())
        })
        .await
    }
}

fn replace(tx: &mut Tx<'_>, replacement: &LineReplacement) -> Result<bool> {
    let LineReplacement {
        session,
        line,
        taken_back,
    } = replacement;
    let values = params![
        session,
        line.id,
        line.changes.revision,
        line.text,
        line.fallback,
        to_json(&line.changes),
        line.care.as_ref().map(to_json),
    ];
    let Some(seq) = tx.row(REPLACE, values, first::<i64>)? else {
        return Ok(false);
    };
    let title = taken_back.as_deref().map(title_of);
    tx.run(COUNT_CHANGE, params![seq, title, replacement.title()])?;
    deliveries::of_chat_line(tx.conn, *session, line)?;
    tx.run(summaries::VOID_OF_CHAT_LINE, params![seq, line.at])?;
    if taken_back.is_some() {
        tx.erase();
    }
    Ok(true)
}
