//! Reads the lines of sessions. Each store appends them in its own way.

use super::fragments::{IN_SESSION, LINE_COLUMNS};
use crate::decode_fields;
use crate::statement::statements;
use parlor_model::SessionLine;

decode_fields! {
    SessionLine: id, order, role, text, fallback, at, changes, care;
}

/// PostgreSQL sends all rows of a statement, so it sums up their sizes itself, in the order of the window `w`.
const SIZE: &str = "{sum(octet_length(content) + coalesce(octet_length(changes::text), 0))
    OVER (w ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS bytes_before|octet_length(text) + coalesce(octet_length(changes), 0)}";
const BETWEEN: &str = "AND {line_order|ord} > $2 AND {line_order|ord} < $3";
/// Keeps the lines that begin within the first $5 bytes. The comparison is null for the first line, or without a limit.
const WITHIN_SIZE: &str = "{WHERE coalesce(bytes_before < $5, true)|}";
/// The columns of a line, with only the beginning of its text and without its other versions.
const BEGINNING_COLUMNS: &str = "l.id, l.{line_order|ord}, l.role, substr(l.{content|text}, 1, 1000), l.fallback, l.{created_at|at},
    {l.changes - 'versions'|json_remove(l.changes, '$.versions')}, l.care";

statements! {
    /// The line $2 of the session $1.
    pub LINE = "SELECT", LINE_COLUMNS, "FROM session_lines l WHERE", IN_SESSION, "AND id = $2";
    /// Up to $3 lines after the order $2.
    pub(super) LINES = "SELECT", LINE_COLUMNS, "FROM session_lines l WHERE", IN_SESSION,
        "AND {line_order|ord} > $2 ORDER BY {line_order|ord} LIMIT $3";
    /// The same for lists of sessions and orders.
    pub(super) LINES_SINCE = "SELECT l.session_id,", LINE_COLUMNS, "FROM unnest($1, $2) AS u (id, seen),
        LATERAL (SELECT * FROM session_lines WHERE session_id = u.id AND line_order > u.seen ORDER BY line_order LIMIT $3) l
        ORDER BY l.session_id, l.line_order"
        => sqlite: "SELECT $1,", LINE_COLUMNS, "FROM session_lines l WHERE", IN_SESSION, "AND ord > $2 ORDER BY ord LIMIT $3";
    /// Like `LINES_SINCE`, with `BEGINNING_COLUMNS`.
    pub(super) BEGINNINGS_SINCE = "SELECT l.session_id,", BEGINNING_COLUMNS, "FROM unnest($1, $2) AS u (id, seen),
        LATERAL (SELECT * FROM session_lines WHERE session_id = u.id AND line_order > u.seen ORDER BY line_order LIMIT $3) l
        ORDER BY l.session_id, l.line_order"
        => sqlite: "SELECT $1,", BEGINNING_COLUMNS, "FROM session_lines l WHERE", IN_SESSION, "AND ord > $2 ORDER BY ord LIMIT $3";
    /// Up to $4 lines between the orders $2 and $3, until they have $5 bytes.
    pub(super) EARLIEST = "SELECT * FROM (SELECT", LINE_COLUMNS, ",", SIZE, "FROM session_lines l WHERE", IN_SESSION, BETWEEN,
        "{WINDOW w AS (ORDER BY line_order)|} ORDER BY {line_order|ord} LIMIT $4) piece", WITHIN_SIZE;
    pub(super) LATEST = "SELECT * FROM (SELECT", LINE_COLUMNS, ",", SIZE, "FROM session_lines l WHERE", IN_SESSION, BETWEEN,
        "{WINDOW w AS (ORDER BY line_order DESC)|} ORDER BY {line_order|ord} DESC LIMIT $4) piece", WITHIN_SIZE;
}
