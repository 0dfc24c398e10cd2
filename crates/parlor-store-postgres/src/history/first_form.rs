//! Archives of the first form, which took only messages and left their conversations and words in the store.

use crate::parameter::query;
use crate::row::json_text;
use crate::store::PostgresStore;
use parlor_ports::archive::Month;
use parlor_ports::{PortError, PortResult};

/// Restored messages don't enter the log of changes a second time.
const PUT_SQL: &str = "
INSERT INTO messages
SELECT m.* FROM json_populate_recordset(NULL::messages, $1::json) m
ON CONFLICT DO NOTHING";

impl PostgresStore {
    /// Restores a month's messages from rows of JSON, and returns how many of them were not in the store yet.
    pub(super) async fn put_messages(&self, month: Month, rows: &[String]) -> PortResult<u64> {
        const WHAT: &str = "can't restore a month";
        self.ensure_partition(month).await?;
        let mut messages = Vec::with_capacity(rows.len());
        for row in rows {
            let mut row: serde_json::Value =
                serde_json::from_str(row).map_err(|error| PortError::terminal(WHAT, error))?;
            let Some(fields) = row
                .as_object_mut()
                .filter(|row| row.contains_key("position"))
            else {
                let why = "a line is not a message from a PostgreSQL store";
                return Err(PortError::terminal(WHAT, why));
            };
            // Without `xact`, the message stays out of the log of changes.
            fields.insert("xact".to_owned(), serde_json::Value::Null);
            messages.push(row);
        }
        self.with_connection(WHAT, |mut connection| async move {
            let insert = query!(PUT_SQL, json_text(&messages));
            Ok(insert
                .execute(connection.without_timeout())
                .await?
                .rows_affected())
        })
        .await
    }
}
