//! Which items are old, and which rows make up an item.

use parlor_ports::archive::HistoryKind;

/// Describes one kind of item of history in SQL.
pub(super) struct ItemShape {
    /// Selects `at` and `seq` of the items of the world ?1 that were over before ?2, from the time ?3 on. Only the
    /// first ?5 after the item (?3, ?4) are needed.
    pub(super) old: &'static str,
    /// Each table with the condition for the rows of the item ?1. The item's main table comes first.
    pub(super) parts: &'static [(&'static str, &'static str)],
    /// The column of `removed_positions` that tracks the `seq` of such items.
    pub(super) series: &'static str,
}

impl ItemShape {
    pub(super) fn of(kind: HistoryKind) -> Self {
        match kind {
            HistoryKind::Happenings => HAPPENINGS,
            HistoryKind::Conversations => CONVERSATIONS,
            HistoryKind::Posts => POSTS,
            HistoryKind::Moves => MOVES,
        }
    }

    /// The item's main table.
    pub(super) fn table(&self) -> &'static str {
        let (table, _) = self.parts[0];
        table
    }

    /// The condition for its messages, if it has any.
    pub(super) fn messages(&self) -> Option<&'static str> {
        self.parts
            .iter()
            .find_map(|(table, rows)| (*table == "messages").then_some(*rows))
    }
}

const HAPPENINGS: ItemShape = ItemShape {
    old: "SELECT at, seq FROM happenings WHERE world = ?1 AND at < ?2 AND at >= ?3",
    parts: &[("happenings", "seq = ?1")],
    series: "change",
};

/// A conversation is old if it is closed (status 1), has no later message or active child, and no event in the outbox.
/// A closed feed (kind 4) stays, so that nothing more is put on it.
const CONVERSATIONS: ItemShape = ItemShape {
    old: "SELECT created_at AS at, seq FROM conversations AS c
          WHERE world = ?1 AND status = 1 AND created_at < ?2 AND created_at >= ?3 AND kind <> 4
              AND NOT EXISTS (SELECT 1 FROM messages WHERE conversation = c.seq AND created_at >= ?2)
              AND NOT EXISTS (SELECT 1 FROM conversations WHERE parent = c.id AND +status = 0)
              AND id NOT IN (SELECT conversation FROM outbox)",
    parts: &[
        ("conversations", "seq = ?1"),
        ("messages", "conversation = ?1"),
        ("conversation_participants", "conversation = ?1"),
        ("conversation_payers", "conversation = (SELECT id FROM conversations WHERE seq = ?1)"),
    ],
    series: "conversation",
};

const POSTS: ItemShape = ItemShape {
    old: "SELECT at, seq FROM posts WHERE world = ?1 AND at < ?2 AND at >= ?3",
    parts: &[
        ("posts", "seq = ?1"),
        ("messages", "seq = ?1"),
        ("post_likes", "post = (SELECT id FROM posts WHERE seq = ?1)"),
    ],
    series: "change",
};

/// The first half selects moves that have arrived, except the starts (`made_by` 0) of the current run. Without its own
/// limit, all of it would be sorted for each batch. The second half is for the moves that were in transit when another
/// run began, and so never arrived.
const MOVES: ItemShape = ItemShape {
    old: "SELECT * FROM (
              SELECT arrived_at AS at, seq FROM moves
              WHERE world = ?1 AND at < ?2 AND at >= ?3 AND (at, seq) > (?3, ?4)
                  AND (made_by > 0 OR run <> (SELECT id FROM journey_runs WHERE world = ?1 ORDER BY number DESC LIMIT 1))
              ORDER BY at, seq LIMIT ?5)
          UNION ALL
          SELECT unixepoch(data ->> 'sentAt') * 1000000 AS at, seq FROM moves
          WHERE world = ?1 AND arrived_at IS NULL AND at < ?2
              AND run <> (SELECT id FROM journey_runs WHERE world = ?1 ORDER BY number DESC LIMIT 1)",
    parts: &[("moves", "seq = ?1"), ("travellers", "move = ?1")],
    series: "move",
};
