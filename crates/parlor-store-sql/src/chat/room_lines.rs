//! Reads the lines of a room.

use super::fragments::IN_ROOM;
use crate::query::{Query, query};
use crate::statement::statements;
use parlor_ports::room_store::TalkLineFilter;

/// The lines between the orders $2 and $3. If given, $4 is a seat that heard them, and $5 a person about whom they are
/// gossip.
const MATCHING: &str = "AND {line_order|ord} > $2 AND {line_order|ord} < $3
    AND ($4 IS NULL OR {line -> 'audience' @> to_jsonb($4)|instr(audience, ' ' || $4 || ' ') > 0})
    AND ($5 IS NULL OR ({account = $5 AND line ->> 'passes_on' IS NOT NULL|is_gossip AND +account = $5}))";
/// PostgreSQL sends all rows of a statement, so it sums up their sizes itself, in the order of the window `w`.
const SIZE: &str = "{sum(CASE WHEN $7 IS NULL THEN 0 ELSE octet_length(line::text) END)
    OVER (w ROWS BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS bytes_before|octet_length(line)}";
/// Keeps the lines that begin within the first $7 bytes. The comparison is null for the first line, or without a limit.
const WITHIN_SIZE: &str = "{WHERE coalesce(bytes_before < $7, true)|}";

statements! {
    EARLIEST = "SELECT * FROM (SELECT line,", SIZE, "FROM room_lines WHERE", IN_ROOM, MATCHING,
        "{WINDOW w AS (ORDER BY line_order)|} ORDER BY {line_order|ord} LIMIT $6) piece", WITHIN_SIZE;
    LATEST = "SELECT * FROM (SELECT line,", SIZE, "FROM room_lines WHERE", IN_ROOM, MATCHING,
        "{WINDOW w AS (ORDER BY line_order DESC)|} ORDER BY {line_order|ord} DESC LIMIT $6) piece", WITHIN_SIZE;
}

/// Builds the query for the lines that match a filter. It gives them in no particular order.
pub(super) fn list(filter: TalkLineFilter) -> Query {
    let statement = if filter.prefers_latest {
        &LATEST
    } else {
        &EARLIEST
    };
    query!(
        *statement,
        filter.talk,
        filter.after,
        filter.before,
        filter.heard_by,
        filter.gossip_about,
        filter.limit,
        filter.bytes_max
    )
    .up_to_bytes(filter.bytes_max)
}
