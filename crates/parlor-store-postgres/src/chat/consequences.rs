//! Parts of statements, for what follows from a change of a talk in the same transaction.

/// Queues each row of `$events` for the webhooks of its world; triggers do so for the new lines and the endings of chats.
/// The lock keeps a webhook that is being removed from failing the transaction.
macro_rules! queue_deliveries {
    ($events:literal) => {
        concat!(
            "INSERT INTO webhook_deliveries (webhook, session_id, in_room, world, kind, change, line_id, line_order, at)
             SELECT w.id, e.* FROM (",
            $events,
            ") e (talk, in_room, world, kind, change, line_id, line_order, at)
             JOIN (SELECT id, world FROM webhooks FOR KEY SHARE) w ON COALESCE(w.world, e.world) = e.world
             WHERE EXISTS (SELECT FROM webhooks) ORDER BY e.line_order"
        )
    };
}

/// Two parts of a `WITH` whose `gone` has the `id`, `in_room`, `world` and `lines` of deleted talks.
macro_rules! tell_of_deletion {
    () => {
        concat!(
            "pending AS (DELETE FROM webhook_deliveries d USING gone WHERE d.session_id = gone.id), told AS (",
            $crate::chat::consequences::queue_deliveries!(
                "SELECT id, in_room, world, 'ending', 'deleted', NULL::uuid, lines, now() FROM gone WHERE lines > 0"
            ),
            ")"
        )
    };
}

/// Voids the summaries that may mention words that are taken back, also one that is being written right now. `$whose`
/// selects the owner, the world and the character of each.
macro_rules! void_summaries {
    // For a change to a line that was said `$at`: a summary that ends before it stays.
    ($whose:literal, $at:literal) => {
        concat!(
            "UPDATE memories SET (summary, pinned, pinned_for, through) = (
                 SELECT CASE WHEN stays THEN summary ELSE '' END, CASE WHEN stays THEN pinned ELSE '' END,
                     CASE WHEN stays THEN pinned_for ELSE '' END, CASE WHEN stays THEN through ELSE since END
                 FROM (SELECT memories.through < ",
            $at,
            " AS stays) AS change), revision = revision + 1 WHERE (owner, world, character) IN (",
            $whose,
            ")"
        )
    };
    ($whose:literal) => {
        concat!(
            "UPDATE memories SET summary = '', pinned = '', pinned_for = '', through = since, revision = revision + 1
             WHERE (owner, world, character) IN (",
            $whose,
            ")"
        )
    };
}

pub(super) use {queue_deliveries, tell_of_deletion, void_summaries};
