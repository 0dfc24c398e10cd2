//! Measures what an account stores. Nothing keeps a running total, so no deletion, merge or load can leave one wrong.

use super::fragments::LINE_BYTES;
use crate::database::Database;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use parlor_ports::PortResult;
use parlor_ports::store_size::AccountSizes;
use uuid::Uuid;

statements! {
    /// Each row counts as its texts and 200 bytes, which stand for its other columns.
    STORED_BYTES = "SELECT coalesce(sum(200 + bytes), 0)::bigint FROM (
        SELECT coalesce(octet_length(options::text), 0) AS bytes FROM sessions WHERE owner = $1
        UNION ALL SELECT", LINE_BYTES, "
            FROM sessions s CROSS JOIN session_lines l WHERE s.owner = $1 AND l.{session_id = s.id|session = s.seq}
        UNION ALL SELECT octet_length(state::text) FROM rooms WHERE owner = $1
        UNION ALL SELECT octet_length(line::text) FROM room_lines WHERE account = $1
        UNION ALL SELECT octet_length(l.line::text) FROM rooms r CROSS JOIN room_lines l
            WHERE r.owner = $1 AND l.{room_id = r.id AND l.account|room = r.seq AND +l.account} IS NULL
        UNION ALL SELECT octet_length(text) FROM story_summaries
            WHERE talk IN (SELECT id FROM sessions WHERE owner = $1 UNION ALL SELECT id FROM rooms WHERE owner = $1)
        UNION ALL SELECT bytes FROM saves WHERE owner = $1
        UNION ALL SELECT octet_length(state::text) FROM playthroughs WHERE owner = $1
        UNION ALL SELECT card_bytes + coalesce(picture_bytes, 0) FROM catalogue WHERE owner = $1
        UNION ALL SELECT octet_length(e.card) + coalesce(octet_length(e.picture), 0)
            FROM catalogue c CROSS JOIN earlier_cards e WHERE c.owner = $1 AND e.world = c.world AND e.slug = c.slug
        UNION ALL SELECT octet_length(description) + coalesce(octet_length(picture), 0) FROM personas WHERE owner = $1
        UNION ALL SELECT octet_length(notes) + octet_length(summary) FROM memories WHERE owner = $1
        UNION ALL SELECT coalesce(octet_length(text), 0) FROM notebook_marks WHERE owner = $1
    ) AS sizes";
}

#[async_trait]
impl AccountSizes for dyn Database {
    async fn stored_bytes(&self, account: Uuid) -> PortResult<u64> {
        let measure = query!(STORED_BYTES, account).slow();
        self.one_row("measure an account", measure).await
    }
}
