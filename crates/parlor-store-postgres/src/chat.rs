//! Appends lines to chats, each with the event that announces it.

use crate::connection::TimedConnection;
use crate::decode::decode;
use crate::parameter::{Query, array, bind, query};
use crate::row::{count, envelope_data, invalid_stored_value, request_index, stored_enum};
use crate::store::PostgresStore;
use async_trait::async_trait;
use parlor_model::{LineChanges, OutboxRow, SessionLine};
use parlor_ports::PortResult;
use parlor_ports::sessions::{AppendResult, NewLine, SessionAppends};
use parlor_store_sql::{DatabaseKind, SESSION_LINE};
use sqlx::Error;
use sqlx::Row;
use sqlx::postgres::PgRow;
use sqlx::types::Json;

const APPEND_FRESH_SQL: &str = "
SELECT n, line_order
FROM append_fresh_session_lines($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16,
    $17, $18)";
const APPEND_SQL: &str = "
SELECT n, line_order, added, role, fallback, created_at, content
FROM append_session_lines($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17,
    $18)";
const MARK_SQL: &str = "UPDATE session_lines SET care = $3 WHERE session_id = $1 AND id = $2";
const PLOT_SQL: &str = "UPDATE session_lines SET changes = $3 WHERE session_id = $1 AND id = $2";

#[async_trait]
impl SessionAppends for PostgresStore {
    async fn append_lines(&self, lines: Vec<NewLine>) -> PortResult<Vec<AppendResult>> {
        const WHAT: &str = "can't add lines to sessions";
        if lines.is_empty() {
            return Ok(Vec::new());
        }

        if lines
            .iter()
            .any(|line| line.marks.care.is_some() || line.changes().is_some())
        {
            return self
                .with_transaction(WHAT, |mut transaction| async move {
                    let appended = append_marked(&mut transaction, &lines).await?;
                    transaction.commit().await?;
                    Ok(appended)
                })
                .await;
        }

        let mut connection = self.connection(WHAT).await?;
        let appended = append(&mut connection, &lines)
            .await
            .map_err(|error| self.failed(WHAT, &error))?;
        self.keep_warm(*connection);
        Ok(appended)
    }
}

/// Appends lines, nearly always by the fast path: a line that already exists only arrives after a crash.
async fn append(
    connection: &mut TimedConnection,
    lines: &[NewLine],
) -> Result<Vec<AppendResult>, Error> {
    let events: Vec<_> = lines.iter().map(LineAnnouncement::of).collect();
    let fresh = bind_lines(query!(APPEND_FRESH_SQL), lines, &events);
    let (rows, freshness) = match fresh.fetch_all(&mut *connection).await {
        Err(Error::Database(error)) if error.is_unique_violation() => {
            let checked = bind_lines(query!(APPEND_SQL), lines, &events);
            let rows = checked.fetch_all(&mut *connection).await?;
            (rows, LineFreshness::GivenByRow)
        }
        rows => (rows?, LineFreshness::AllNew),
    };
    append_results(connection, lines, &rows, freshness).await
}

/// Appends lines of which some have a care mark or plot changes. This needs a transaction, which the fast path avoids.
async fn append_marked(
    connection: &mut TimedConnection,
    lines: &[NewLine],
) -> Result<Vec<AppendResult>, Error> {
    let events: Vec<_> = lines.iter().map(LineAnnouncement::of).collect();
    let append = bind_lines(query!(APPEND_SQL), lines, &events);
    let rows = append.fetch_all(&mut *connection).await?;
    let appended = append_results(connection, lines, &rows, LineFreshness::GivenByRow).await?;

    for (new, appended) in lines.iter().zip(&appended) {
        if let (Some(changes), AppendResult::Added(..)) = (new.changes(), appended) {
            connection
                .run(query!(PLOT_SQL, new.session, new.id, Json(&changes)))
                .await?;
        }
        if let (Some(care), AppendResult::Added(..)) = (&new.marks.care, appended) {
            connection
                .run(query!(MARK_SQL, new.session, new.id, Json(care)))
                .await?;
        }
    }
    Ok(appended)
}

/// How to tell whether an appended line is new.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LineFreshness {
    /// The rows come from [`APPEND_FRESH_SQL`], which fails unless every line is new.
    AllNew,
    /// The rows come from [`APPEND_SQL`], and have the column `added`.
    GivenByRow,
}

/// The result for each of `lines`. A line for which the statement returned no row has no session.
async fn append_results(
    connection: &mut TimedConnection,
    lines: &[NewLine],
    rows: &[PgRow],
    freshness: LineFreshness,
) -> Result<Vec<AppendResult>, Error> {
    let mut appended = vec![AppendResult::NoSession; lines.len()];
    for row in rows {
        let index = request_index(row)?;
        let (Some(new), Some(slot)) = (lines.get(index), appended.get_mut(index)) else {
            return Err(invalid_stored_value("place of a line", &index.to_string()));
        };
        let order = count(row.try_get(1)?)?;
        let is_added = freshness == LineFreshness::AllNew || row.try_get(2)?;
        *slot = if is_added {
            AppendResult::Added(new.line(order), new.event_row(order))
        } else {
            AppendResult::Duplicate(SessionLine {
                id: new.id,
                order,
                role: stored_enum(row.try_get(3)?)?,
                fallback: row.try_get(4)?,
                changes: LineChanges::default(),
                at: row.try_get(5)?,
                text: row.try_get(6)?,
                care: None,
            })
        };
    }

    reload_duplicates(connection, lines, &mut appended).await?;
    Ok(appended)
}

/// Reads each line that already existed from the store, since it may have been edited since it was appended.
async fn reload_duplicates(
    connection: &mut TimedConnection,
    lines: &[NewLine],
    results: &mut [AppendResult],
) -> Result<(), Error> {
    for (new, result) in lines.iter().zip(results) {
        if let AppendResult::Duplicate(duplicate) = result {
            let find = query!(
                SESSION_LINE.sql(DatabaseKind::Postgres),
                new.session,
                new.id
            );
            if let Some(stored) = connection.row(find, decode).await? {
                *duplicate = stored;
            }
        }
    }
    Ok(())
}

/// Binds the arguments of the two SQL functions that append lines.
fn bind_lines<'q>(
    query: Query<'q>,
    lines: &[NewLine],
    events: &[Option<LineAnnouncement>],
) -> Query<'q> {
    // A line without an event has a null in each of the event's columns.
    let events = events.iter().map(Option::as_ref);
    let rows = events.clone().map(|event| Some(&event?.row));
    let envelopes = rows.clone().map(|row| Some(&row?.envelope));
    bind!(
        query,
        array(lines.iter().map(|line| line.session)),
        array(lines.iter().map(|line| line.id)),
        array(lines.iter().map(|line| line.role)),
        array(lines.iter().map(|line| line.marks.fallback)),
        array(lines.iter().map(|line| line.at)),
        array(lines.iter().map(|line| &line.text)),
        array(lines.iter().map(|line| line.title.as_deref())),
        array(envelopes.clone().map(|e| Some(e?.id))),
        array(envelopes.clone().map(|e| Some(&e?.world))),
        array(rows.clone().map(|row| Some(&row?.inbox))),
        array(rows.clone().map(|row| Some(row?.due_at))),
        array(rows.map(|row| Some(row?.is_parked))),
        array(envelopes.clone().map(|e| Some(e?.kind()))),
        array(envelopes.clone().map(|e| Some(&e?.recipient))),
        array(envelopes.clone().map(|e| Some(e?.time))),
        array(envelopes.map(|e| Some(e?.traceparent.to_string()))),
        array(events.clone().map(|event| Some(&event?.head))),
        array(events.map(|event| event?.tail.as_deref())),
    )
}

/// The event that announces a line: its outbox row, and its data split around the line's order, which the database
/// fills in. Data that contains no order has no second half.
struct LineAnnouncement {
    row: OutboxRow,
    head: String,
    tail: Option<String>,
}

impl LineAnnouncement {
    fn of(line: &NewLine) -> Option<Self> {
        // Quotes inside a JSON string are escaped, so this can't match anywhere else.
        const ORDER: &str = ",\"order\":4294967295";
        // The largest order serves as a marker at which to split the data.
        let row = line.event_row(u32::MAX)?;
        let data = envelope_data(&row.envelope);
        let (head, tail) = match data.split_once(ORDER) {
            Some((head, tail)) => (format!("{head},\"order\":"), Some(tail.to_owned())),
            None => (data, None),
        };
        Some(Self { row, head, tail })
    }
}
