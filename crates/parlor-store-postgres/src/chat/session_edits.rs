//! Editing lines, branching off at them, and stopping answers.

use super::consequences::{queue_deliveries, void_summaries};
use crate::decode::{decode, decode_fields};
use crate::parameter::{Query, query};
use crate::store::PostgresStore;
use async_trait::async_trait;
use parlor_model::ConversationId;
use parlor_model::branch::{BRANCH_BYTES_PER_LINE, TalkLineage};
use parlor_model::session::title_of;
use parlor_ports::PortResult;
use parlor_ports::session_edits::{LineReplacement, SessionBranch, SessionEdits, SessionState};
use sqlx::types::Json;

const STATE_SQL: &str = "SELECT lines, changes, stops, stopped_after FROM sessions WHERE id = $1";
const STOP_SQL: &str = "UPDATE sessions SET stops = stops + 1, stopped_after = lines WHERE id = $1";
/// Locks the session before its line, in the same order as deletion. $7 is the title derived from the retracted
/// text, $8 the title derived from the new text.
const REPLACE_SQL: &str = concat!(
    "WITH locked AS (SELECT id, owner, world, character FROM sessions WHERE id = $1 FOR NO KEY UPDATE),
replaced AS (
    UPDATE session_lines l SET content = $4, fallback = $5, changes = $6, care = $9, revision = $3 FROM locked
    WHERE l.session_id = locked.id AND l.id = $2 AND l.revision = $3 - 1 RETURNING locked.*, l.line_order, l.created_at),
summaries AS (",
    void_summaries!("SELECT owner, world, character FROM replaced", "(SELECT created_at FROM replaced)"),
    "), told AS (",
    queue_deliveries!(
        "SELECT id, false, world, 'line', CASE WHEN ($6::jsonb ->> 'deleted')::boolean THEN 'deleted' ELSE 'changed' END,
            $2::uuid, line_order, now() FROM replaced"
    ),
    ")
UPDATE sessions SET changes = changes + 1, title = CASE WHEN title = $7 THEN NULLIF($8, '') ELSE title END
WHERE id IN (SELECT id FROM replaced)"
);
/// Branching and taking back wait for each other on the row of the session's owner. So a new branch is either found
/// among the holders of a line, or copies the line as it is afterwards.
pub(super) const LOCK_OWNER_SQL: &str =
    "SELECT FROM accounts WHERE id = (SELECT owner FROM sessions WHERE id = $1) FOR NO KEY UPDATE";
/// The owner's sessions that have this line or a copy of it, locked in id order.
const HOLDERS_SQL: &str = "
SELECT s.id, s.created_at, s.branched_from, l.id, l.line_order, l.role, l.content, l.fallback, l.created_at, l.changes, l.care
FROM sessions s JOIN session_lines l ON l.session_id = s.id AND l.id = $2 AND l.created_at = $3
WHERE s.owner = (SELECT owner FROM sessions WHERE id = $1) ORDER BY s.id FOR NO KEY UPDATE OF s";
const LINEAGE_SQL: &str = "SELECT id, created_at, branched_from FROM sessions WHERE id = $1";
/// The lines that a branch of the session $1 copies, up to the order $2.
macro_rules! copied_lines {
    () => {
        " FROM session_lines WHERE session_id = $1 AND line_order <= $2 AND (changes ->> 'deleted')::boolean IS NOT TRUE"
    };
}
const BRANCH_BYTES_SQL: &str = concat!(
    "SELECT COALESCE(sum(octet_length(content) + COALESCE(octet_length(NULLIF(changes ->> 'versions', '[]')), 0) + $3), 0)::bigint",
    copied_lines!()
);
const BRANCH_SQL: &str = concat!(
    "WITH begun AS (
        INSERT INTO sessions (id, world, character, character_id, address, owner, username, title, status,
            created_at, updated_at, ended_at, lease_until, branched_from, options, lines)
        SELECT $3, world, character, character_id, address, owner, username, title, 'CLOSED', $4, $4, $4, $4, $5,
            options, (SELECT count(*)",
    copied_lines!(),
    ") FROM sessions WHERE id = $1 ON CONFLICT (id) DO NOTHING RETURNING id)
    INSERT INTO session_lines (session_id, line_order, id, role, fallback, care, created_at, content, changes)
    SELECT $3, row_number() OVER (ORDER BY line_order), id, role, fallback, care, created_at, content,
        jsonb_set(changes, '{revision}', '0')",
    copied_lines!(),
    " AND EXISTS (SELECT FROM begun)"
);

decode_fields! {
    TalkLineage: id, created_at, branched_from;
    SessionState: lines, changes, stops, stopped_after;
}

#[async_trait]
impl SessionEdits for PostgresStore {
    async fn session_state(&self, id: ConversationId) -> PortResult<Option<SessionState>> {
        let find = query!(STATE_SQL, id);
        self.row("can't read the state of a session", find, decode)
            .await
    }

    async fn stop_session(&self, id: ConversationId) -> PortResult<()> {
        let stop = query!(STOP_SQL, id);
        self.execute("can't stop an answer", stop).await
    }

    async fn replace_line(
        &self,
        replacement: &LineReplacement,
    ) -> PortResult<Option<Vec<LineReplacement>>> {
        const WHAT: &str = "can't change a line";
        if replacement.taken_back.is_none() {
            let is_replaced = self.changed(WHAT, replace(replacement)).await?;
            return Ok(is_replaced.then(Vec::new));
        }
        self.with_transaction(WHAT, |mut transaction| async move {
            let LineReplacement { session, line, .. } = replacement;
            transaction.run(query!(LOCK_OWNER_SQL, session)).await?;
            let holders = query!(HOLDERS_SQL, session, line.id, line.at);
            let holders = transaction.rows(holders, decode).await?;
            let copies = replacement.of_copies(&holders);
            let mut is_replaced = transaction.run(replace(replacement)).await? > 0;
            for copy in &copies {
                is_replaced = is_replaced && transaction.run(replace(copy)).await? > 0;
            }
            transaction.commit_if(is_replaced).await?;
            Ok(is_replaced.then_some(copies))
        })
        .await
    }

    async fn branch_bytes(&self, source: ConversationId, through: u32) -> PortResult<u64> {
        let measure = query!(BRANCH_BYTES_SQL, source, through, BRANCH_BYTES_PER_LINE);
        self.one_row("can't measure a branch", measure, decode)
            .await
    }

    async fn branch_session(&self, branch: &SessionBranch) -> PortResult<()> {
        self.with_transaction("can't branch a session", |mut transaction| async move {
            transaction
                .run(query!(LOCK_OWNER_SQL, branch.source))
                .await?;
            let source = query!(LINEAGE_SQL, branch.source);
            if let Some(source) = transaction.row(source, decode::<TalkLineage>).await? {
                let lineage = source.branch(branch.id, branch.last.at, branch.now);
                let copy = query!(
                    BRANCH_SQL,
                    source.id,
                    branch.last.order,
                    lineage.id,
                    lineage.created_at,
                    Json(&lineage.branched_from),
                );
                transaction.run(copy).await?;
            }
            transaction.commit().await
        })
        .await
    }
}

fn replace<'q>(replacement: &LineReplacement) -> Query<'q> {
    let line = &replacement.line;
    query!(
        REPLACE_SQL,
        replacement.session,
        line.id,
        line.changes.revision,
        &line.text,
        line.fallback,
        Json(&line.changes),
        replacement.taken_back.as_deref().map(title_of),
        replacement.title(),
        line.care.as_ref().map(Json),
    )
}
