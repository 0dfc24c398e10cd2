//! Reads the lines of sessions. Each store appends them in its own way.

use super::fragments::{IN_SESSION, LINE_COLUMNS};
use crate::decode_fields;
use crate::statement::statements;
use parlor_model::SessionLine;

decode_fields! {
    SessionLine: id, order, role, text, fallback, at, changes, care;
}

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
}
