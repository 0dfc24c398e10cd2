//! Editing lines, branching off at them, and stopping answers.

use super::fragments::{IN_SESSION, LINE_COLUMNS};
use super::summaries::VOID_OF_CHAT_LINE;
use super::{deliveries, whole_session};
use crate::database::Database;
use crate::decode_fields;
use crate::error::SqlResult;
use crate::parameter::AsJson;
use crate::query::query;
use crate::statement::statements;
use crate::transaction::SqlTransaction;
use async_trait::async_trait;
use parlor_model::talks::branch::{BRANCH_BYTES_PER_LINE, EditScope, TalkLineage};
use parlor_model::talks::session::title_of;
use parlor_model::{ConversationId, Session, SessionLine};
use parlor_ports::PortResult;
use parlor_ports::session_edits::{LineReplacement, SessionBranch, SessionEdits, SessionState};

/// Of a session's lines, those that a branch at the order $2 copies.
const COPIED: &str = "AND {line_order|ord} <= $2 AND (changes ->> 'deleted')::boolean IS NOT TRUE";
/// The columns that a branch copies from its source session.
const INHERITED: &str =
    "world, character, {character_id,|} address, owner, username, title, options";

decode_fields! {
    TalkLineage: id, created_at, branched_from;
    SessionState: lines, changes, stops, stopped_after;
}

statements! {
    STATE = "SELECT lines, changes, stops, stopped_after FROM sessions WHERE id = $1";
    STOP = "UPDATE sessions SET stops = stops + 1, stopped_after = lines WHERE id = $1";

    /// Branching a session and taking back a line both lock the row of the session's owner. So a new branch is either
    /// found by `HOLDERS` and changed along with the others, or it copies the line after the change.
    pub(super) LOCK_OWNER = "SELECT 1 FROM accounts WHERE id = (SELECT owner FROM sessions WHERE id = $1) FOR NO KEY UPDATE";
    /// A session is locked before its line, as it is for deletion.
    LOCK = "SELECT 1 FROM sessions WHERE id = $1 FOR NO KEY UPDATE";
    /// The owner's sessions that have this line or a copy of it, locked in id order.
    HOLDERS = "SELECT s.id, s.created_at, s.branched_from,", LINE_COLUMNS, "FROM sessions s CROSS JOIN session_lines l
        WHERE {l.session_id = s.id|l.session = s.seq} AND l.id = $2 AND l.{created_at|at} = $3
            AND s.owner = (SELECT owner FROM sessions WHERE id = $1)
        ORDER BY s.{id|seq} FOR NO KEY UPDATE OF s";
    /// Changes no row unless $3 is the line's next revision.
    REPLACE = "UPDATE session_lines SET {content|text} = $4, fallback = $5, changes = $6, care = $7, revision = $3
        WHERE", IN_SESSION, "AND id = $2 AND revision = $3 - 1";
    /// $2 is the title derived from the retracted text, $3 the title derived from the new text.
    COUNT_CHANGE = "UPDATE sessions
        SET changes = changes + 1, title = CASE WHEN title = $2 THEN nullif($3, '') ELSE title END WHERE id = $1";

    /// The lock keeps the lines as they are between counting and copying them.
    LOCK_LINEAGE = "SELECT id, created_at, branched_from FROM sessions WHERE id = $1 FOR SHARE";
    /// The size of a branch at the order $2. Each line counts as its text, its other versions and $3 more bytes.
    BRANCH_BYTES = "SELECT coalesce(sum(octet_length({content|text})
            + coalesce(octet_length(nullif(changes ->> 'versions', '[]')), 0) + $3), 0)::bigint
        FROM session_lines WHERE", IN_SESSION, COPIED;
    BEGIN_BRANCH = "INSERT INTO sessions
            (", INHERITED, ", id, status, created_at, updated_at, ended_at, lease_until, branched_from, lines)
        SELECT", INHERITED, ", $3, {'CLOSED'|1}, $4, $4, $4, $4, $5,
            (SELECT count(*) FROM session_lines WHERE", IN_SESSION, COPIED, ")
        FROM sessions WHERE id = $1 ON CONFLICT (id) DO NOTHING";
    /// Copies the lines into the branch $3. They are renumbered to close the gaps of deleted lines, and start at
    /// revision 0.
    COPY_LINES = "INSERT INTO session_lines
            ({session_id, line_order, created_at, content|session, ord, at, text}, id, role, fallback, care, changes)
        SELECT {$3|(SELECT seq FROM sessions WHERE id = $3)}, row_number() OVER (ORDER BY {line_order|ord}),
            {created_at, content|at, text}, id, role, fallback, care,
            {jsonb_set(changes, '{revision}', '0')|json_set(changes, '$.revision', 0)}
        FROM session_lines WHERE", IN_SESSION, COPIED;
}

#[async_trait]
impl SessionEdits for dyn Database {
    async fn session_state(&self, id: ConversationId) -> PortResult<Option<SessionState>> {
        let find = query!(STATE, id);
        self.row("read the state of a session", find).await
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
        self.transaction("change a line", move |tx| async move {
            replace_with_copies(&tx, &replacement).await
        })
        .await
    }

    async fn branch_bytes(&self, source: ConversationId, through: u32) -> PortResult<u64> {
        let measure = query!(BRANCH_BYTES, source, through, BRANCH_BYTES_PER_LINE);
        self.one_row("measure a branch", measure).await
    }

    async fn branch_session(&self, branch: &SessionBranch) -> PortResult<()> {
        let SessionBranch {
            id,
            source,
            last,
            now,
        } = branch.clone();
        self.transaction("branch a session", move |tx| async move {
            tx.run(query!(LOCK_OWNER, source)).await;
            let Some(source_lineage) = tx.row::<TalkLineage>(query!(LOCK_LINEAGE, source)).await?
            else {
                return Ok(());
            };
            let lineage = source_lineage.branch(id, last.at, now);
            let begin = query!(
                BEGIN_BRANCH,
                source,
                last.order,
                id,
                lineage.created_at,
                AsJson(&lineage.branched_from)
            );
            let is_new_branch = tx.run(begin).await > 0;
            if is_new_branch {
                tx.run(query!(COPY_LINES, source, last.order, id)).await;
            }
            Ok(())
        })
        .await
    }

    async fn import_session(&self, session: Session, lines: Vec<SessionLine>) -> PortResult<bool> {
        self.transaction("import a session", move |tx| async move {
            // Retention counts from the import, also if the chat keeps its earlier dates.
            let used_at = lines
                .last()
                .map_or(session.updated_at, |line| line.at.max(session.updated_at));
            Ok(whole_session::add(&tx, &session, &lines, used_at).await)
        })
        .await
    }
}

/// Returns the replacements that were made in other branches, or `None` if a line was not at the expected revision, in
/// which case nothing is written. See [`SessionEdits::replace_line`].
pub(super) async fn replace_with_copies(
    tx: &SqlTransaction,
    replacement: &LineReplacement,
) -> SqlResult<Option<Vec<LineReplacement>>> {
    let LineReplacement { session, line, .. } = replacement;
    let affects_branches =
        replacement.taken_back.is_some() && replacement.scope == EditScope::WithBranches;
    let copies = if affects_branches {
        tx.run(query!(LOCK_OWNER, session)).await;
        let holders = tx.rows(query!(HOLDERS, session, line.id, line.at)).await?;
        replacement.of_copies(&holders)
    } else {
        Vec::new()
    };

    tx.savepoint().await;
    for edit in std::iter::once(replacement).chain(&copies) {
        if !replace(tx, edit).await {
            tx.roll_back_to_savepoint().await;
            return Ok(None);
        }
    }
    Ok(Some(copies))
}

/// Returns false and writes nothing unless it is the line's next revision.
async fn replace(tx: &SqlTransaction, replacement: &LineReplacement) -> bool {
    let LineReplacement {
        session,
        line,
        taken_back,
        ..
    } = replacement;
    tx.run(query!(LOCK, session)).await;
    let replace = query!(
        REPLACE,
        session,
        line.id,
        line.changes.revision,
        line.text,
        line.fallback,
        AsJson(&line.changes),
        line.care.as_ref().map(AsJson)
    );
    if tx.run(replace.erasing_if(taken_back.is_some())).await == 0 {
        return false;
    }

    // A title that was derived from the retracted text would still show that text.
    let old_title = taken_back.as_deref().map(title_of);
    tx.run(query!(
        COUNT_CHANGE,
        session,
        old_title,
        replacement.title()
    ))
    .await;
    tx.run(deliveries::of_chat_line(*session, line)).await;
    tx.run(query!(VOID_OF_CHAT_LINE, session, line.at)).await;
    true
}
