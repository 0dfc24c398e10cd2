//! The log of changes: messages and happenings in (xact, seq) order, up to the point where a running transaction
//! could still add entries.

use crate::decode::{decode, decode_at};
use crate::parameter::query;
use crate::row::{count, invalid_stored_value, message_columns, pace_from_micros, slug};
use crate::store::PostgresStore;
use async_trait::async_trait;
use parlor_model::{Conversation, Move};
use parlor_ports::PortResult;
use parlor_ports::page::Cursor;
use parlor_ports::store::{Change, Changes, Happening};
use sqlx::postgres::PgRow;
use sqlx::types::Json;
use sqlx::{Error, Row};
use tokio::sync::watch;

/// Reads messages and happenings in one statement, so that both are read up to the same horizon. Happenings of removed
/// moves are left out. Each `LIMIT 1` keeps the planner from scanning a whole table that it believes to be empty.
const CHANGES_SQL: &str = concat!(
    "SELECT h.xact::text::bigint, h.seq, h.world, h.what, h.conversation, h.carried, h.pace, h.moved, h.arrived_at, ",
    message_columns!(),
    " FROM (
        (SELECT xact, seq, world, what, conversation, carried, pace, coalesce(moved, v.data::json) AS moved,
            CASE WHEN is_arrival THEN v.arrived_at END AS arrived_at, NULL::timestamptz AS created_at,
            NULL::uuid AS conversation_id, NULL::bigint AS position
        FROM happenings
        LEFT JOIN LATERAL (SELECT data, arrived_at FROM moves WHERE id = happenings.move LIMIT 1) v ON true
        WHERE (xact, seq) > ($1::text::xid8, $2)
            AND xact < pg_snapshot_xmin(pg_current_snapshot())
            AND (what <> 'moved' OR moved IS NOT NULL OR v.data IS NOT NULL)
        ORDER BY xact, seq LIMIT $3)
        UNION ALL
        (SELECT xact, seq, world, 'said', NULL, 0, NULL, NULL, NULL, created_at, conversation_id, position
        FROM messages
        WHERE (xact, seq) > ($1::text::xid8, $2)
            AND xact < pg_snapshot_xmin(pg_current_snapshot())
        ORDER BY xact, seq LIMIT $3)
        ORDER BY xact, seq LIMIT $3
    ) h
    LEFT JOIN LATERAL (
        SELECT * FROM messages
        WHERE conversation_id = h.conversation_id AND position = h.position AND created_at = h.created_at LIMIT 1
    ) m ON true
    ORDER BY h.xact, h.seq"
);
/// The column of [`CHANGES_SQL`] at which the message begins.
const CHANGE_MESSAGE_COLUMN: usize = 9;

const LATEST_SQL: &str = "
SELECT xact::text::bigint, seq FROM (
    (SELECT xact, seq FROM messages WHERE xact < pg_snapshot_xmin(pg_current_snapshot())
    ORDER BY xact DESC, seq DESC LIMIT 1)
    UNION ALL
    (SELECT xact, seq FROM happenings WHERE xact < pg_snapshot_xmin(pg_current_snapshot())
    ORDER BY xact DESC, seq DESC LIMIT 1)
) latest ORDER BY latest.xact DESC, latest.seq DESC LIMIT 1";

#[async_trait]
impl Changes for PostgresStore {
    async fn changes(&self, after: Cursor, limit: u32) -> PortResult<Vec<Change>> {
        let list = query!(CHANGES_SQL, after.major.to_string(), after.minor, limit);
        self.rows("can't read the log of changes", list, change)
            .await
    }

    async fn latest_change(&self) -> PortResult<Cursor> {
        let find = query!(LATEST_SQL);
        let latest = self
            .row("can't read the end of the log of changes", find, decode)
            .await?;
        Ok(latest.unwrap_or(Cursor::START))
    }

    fn commits(&self) -> watch::Receiver<u64> {
        self.commits.subscribe()
    }
}

/// Reads a row of [`CHANGES_SQL`].
fn change(row: &PgRow) -> Result<Change, Error> {
    let what = match row.try_get::<&str, _>(3)? {
        "said" => Happening::Message(decode_at(row, CHANGE_MESSAGE_COLUMN)?),
        "opened" => Happening::Opened(logged_conversation(row)?),
        "closed" => Happening::Closed(logged_conversation(row)?),
        "paused" => Happening::Paused(true),
        "resumed" => Happening::Paused(false),
        "paced" => {
            let micros: i64 = row.try_get(6)?;
            let pace = pace_from_micros(micros)
                .ok_or_else(|| invalid_stored_value("pace", &micros.to_string()))?;
            Happening::Paced(pace)
        }
        "moved" => {
            let Json(made) = row.try_get::<Json<Move>, _>(7)?;
            Happening::Moved(Box::new(made.with_arrival(row.try_get(8)?)))
        }
        other => return Err(invalid_stored_value("happening", other)),
    };
    Ok(Change {
        cursor: decode(row)?,
        world: slug(row.try_get(2)?)?,
        happening: what,
    })
}

/// The conversation as it was when the change was logged. Its `inherited_exchanges` are stored in a separate column.
fn logged_conversation(row: &PgRow) -> Result<Conversation, Error> {
    let Json(mut conversation) = row.try_get::<Json<Conversation>, _>(4)?;
    conversation.inherited_exchanges = count(row.try_get(5)?)?;
    Ok(conversation)
}
