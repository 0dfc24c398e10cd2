//! Queries for operators: one message with its timings, and overall counts.

use crate::connection::TimedConnection;
use crate::decode::{decode, decode_at};
use crate::parameter::{array, query};
use crate::row::{first, message_columns, names};
use crate::store::PostgresStore;
use async_trait::async_trait;
use parlor_model::{ConversationId, MessageId, Slug};
use parlor_ports::PortResult;
use parlor_ports::inspect::{
    COUNTED_MAX, Inspection, InspectionResult, NEWEST_SEARCHED, StoreCounts,
};
use sqlx::{Error, Row};

/// Finds a message's conversation by searching the newest messages.
const AMONG_NEWEST_SQL: &str = "
SELECT n.conversation_id FROM (
    SELECT id, conversation_id FROM messages WHERE xact IS NOT NULL ORDER BY xact DESC, seq DESC LIMIT $2
) n WHERE n.id = $1 LIMIT 1";

const ONE_SQL: &str = concat!(
    "SELECT m.audience, m.legs, m.position, ",
    message_columns!(),
    " FROM messages m WHERE m.conversation_id = $1 AND m.id = $2
        AND m.created_at >= (SELECT messages_since FROM conversations WHERE id = $1)
        AND m.created_at <= (SELECT messages_until FROM conversations WHERE id = $1)
    ORDER BY m.position DESC LIMIT 1"
);
/// The column of [`ONE_SQL`] at which the message begins.
const INSPECTED_MESSAGE_COLUMN: usize = 3;

/// The next line after a position.
const NEXT_SQL: &str = "
SELECT created_at, legs FROM messages
WHERE conversation_id = $1 AND position > $2 AND kind = 'line'
    AND created_at >= (SELECT messages_since FROM conversations WHERE id = $1)
    AND created_at <= (SELECT messages_until FROM conversations WHERE id = $1)
ORDER BY position LIMIT 1";

/// $1 worlds, $2 the cap on each count.
const TALLY_SQL: &str = "
SELECT
    (SELECT count(*) FROM (SELECT FROM conversations
        WHERE world = ANY ($1) AND status = 'ACTIVE' AND kind <> 'feed' LIMIT $2) a),
    (SELECT count(*) FROM (SELECT FROM conversations
        WHERE world = ANY ($1) AND kind <> 'feed' LIMIT $2) c)";

/// There are many conversations, so this skips through their index from one world to the next.
const WORLDS_SQL: &str = r#"
WITH RECURSIVE spoken AS (
    (SELECT world FROM conversations ORDER BY world LIMIT 1)
    UNION ALL
    SELECT (SELECT c.world FROM conversations c WHERE c.world > s.world ORDER BY c.world LIMIT 1)
    FROM spoken s WHERE s.world IS NOT NULL
)
SELECT world COLLATE "C" FROM spoken WHERE world IS NOT NULL
UNION SELECT slug COLLATE "C" FROM worlds
UNION SELECT world COLLATE "C" FROM catalogue_versions
UNION SELECT world COLLATE "C" FROM directory_versions
UNION SELECT world COLLATE "C" FROM llm_usage
UNION SELECT world COLLATE "C" FROM journey_runs
UNION SELECT world COLLATE "C" FROM removed_months
UNION SELECT world COLLATE "C" FROM sessions
ORDER BY 1"#;

#[async_trait]
impl Inspection for PostgresStore {
    async fn inspect(
        &self,
        id: MessageId,
        within: Option<ConversationId>,
    ) -> PortResult<Option<InspectionResult>> {
        self.with_connection("can't inspect a message", |mut connection| async move {
            inspect(&mut connection, id, within).await
        })
        .await
    }

    async fn tally(&self, worlds: &[Slug]) -> PortResult<StoreCounts> {
        let count = query!(TALLY_SQL, array(worlds), COUNTED_MAX);
        self.one_row("can't count conversations", count, decode)
            .await
    }

    async fn worlds(&self) -> PortResult<Vec<Slug>> {
        let list = query!(WORLDS_SQL);
        self.rows("can't list the worlds", list, decode).await
    }
}

/// Reads a message with its audience and timings. Without `within`, only the newest messages are searched.
async fn inspect(
    connection: &mut TimedConnection,
    id: MessageId,
    within: Option<ConversationId>,
) -> Result<Option<InspectionResult>, Error> {
    let conversation = match within {
        Some(conversation) => Some(conversation.0),
        None => {
            let find = query!(AMONG_NEWEST_SQL, id, NEWEST_SEARCHED);
            connection.row(find, first).await?
        }
    };
    let Some(conversation) = conversation else {
        return Ok(None);
    };

    let find = query!(ONE_SQL, conversation, id);
    let row = find.fetch_optional(&mut *connection).await?;
    let Some(row) = row else { return Ok(None) };

    let position: i64 = row.try_get(2)?;
    let find = query!(NEXT_SQL, conversation, position);
    let next = connection.row(find, decode).await?;
    Ok(Some(InspectionResult {
        message: decode_at(&row, INSPECTED_MESSAGE_COLUMN)?,
        audience: names(&row, 0)?,
        latency: decode_at(&row, 1)?,
        next,
    }))
}
