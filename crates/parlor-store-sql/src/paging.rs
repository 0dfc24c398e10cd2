//! Pages of a person's rows, newest first.

use crate::database::Database;
use crate::decode::DecodeRow;
use crate::query::query;
use crate::statement::Statement;
use chrono::{DateTime, Utc};
use parlor_model::AccountId;
use parlor_ports::PortResult;
use parlor_ports::page::{Cursor, Page};

/// Later than everything: the end of the year 9999, in microseconds.
const LATEST_MICROS: i64 = 253_402_300_799_000_000;

/// The time in a cursor, within what both databases accept.
pub(crate) fn time_of(cursor: Cursor) -> DateTime<Utc> {
    DateTime::from_timestamp_micros(cursor.major.min(LATEST_MICROS)).unwrap_or_default()
}

impl dyn Database {
    /// Reads the page that follows the cursor `after`. The statement gets the owner ($1), the latest time to include
    /// ($2), how many rows of that time were already shown ($3), and a limit ($4).
    pub(crate) async fn newest_first<T: DecodeRow>(
        &self,
        statement: &'static Statement,
        owner: AccountId,
        after: Option<Cursor>,
        limit: u32,
        time: fn(&T) -> DateTime<Utc>,
    ) -> PortResult<Page<T>> {
        let from = after.unwrap_or(Cursor::NEWEST);
        // One row more than the limit shows whether there is a next page.
        let list = query!(
            *statement,
            owner,
            time_of(from),
            from.minor,
            i64::from(limit) + 1
        );
        let rows = self.rows("list somebody's data", list).await?;
        Ok(Page::of_times(rows, limit, from, time))
    }
}
