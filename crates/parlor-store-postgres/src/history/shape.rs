//! Which items are old, and which rows make up an item. In all SQL here `r` is the item's own row, and `t` a row of a part.

use parlor_ports::archive::HistoryKind;

/// The tables that hold the items of one kind of history.
pub(super) struct ItemTables {
    /// The main table, which has one row for each item.
    pub(super) table: &'static str,
    /// The main table's columns for the time and the key.
    pub(super) at: &'static str,
    pub(super) key: &'static str,
    pub(super) key_type: &'static str,
    /// The further condition under which an item of the world $1 that is older than $2 may be removed.
    is_over: &'static str,
    /// The other tables, each with the condition for the item's rows.
    pub(super) parts: &'static [(&'static str, &'static str)],
}

impl ItemTables {
    pub(super) fn of(kind: HistoryKind) -> Self {
        match kind {
            HistoryKind::Happenings => HAPPENINGS,
            HistoryKind::Conversations => CONVERSATIONS,
            HistoryKind::Posts => POSTS,
            HistoryKind::Moves => MOVES,
        }
    }

    /// The condition that selects an item's messages, if items of this kind have any.
    pub(super) fn messages_condition(&self) -> Option<&'static str> {
        self.parts
            .iter()
            .find_map(|(table, rows)| (*table == "messages").then_some(*rows))
    }

    /// Selects up to $5 rows of the world $1 that were over before $2, after the time $3 and the key $4, if given.
    pub(super) fn old_rows_sql(&self) -> String {
        let Self {
            table,
            at,
            key,
            key_type,
            is_over,
            ..
        } = self;
        format!(
            "SELECT * FROM {table} r WHERE r.world = $1 AND r.{at} < $2 AND {is_over}
                 AND ($3::timestamptz IS NULL OR (r.{at}, r.{key}) > ($3, $4::text::{key_type}))
             ORDER BY r.{at}, r.{key} LIMIT $5"
        )
    }

    /// The condition for the items of the world $1 with the keys $4. Where the key has no index of its own, their times
    /// from $2 to $3 help to find them.
    pub(super) fn chosen_condition(&self) -> String {
        let Self {
            at, key, key_type, ..
        } = self;
        let by_key = format!("r.world = $1 AND r.{key} = ANY ($4::text[]::{key_type}[])");
        if *key == "id" {
            return by_key;
        }
        format!("{by_key} AND r.{at} BETWEEN $2 AND $3")
    }

    /// Makes items of the rows that `source` selects, with `rows` as their content.
    pub(super) fn items_sql(&self, source: &str, rows: &str) -> String {
        let Self { at, key, .. } = self;
        format!("SELECT r.{at}, r.{key}::text, {rows} FROM ({source}) r ORDER BY r.{at}, r.{key}")
    }

    /// All rows of an item as one line of JSON, the same each time.
    pub(super) fn json_sql(&self) -> String {
        let mut tables = vec![format!("'{}', ARRAY[to_json(r)]", self.table)];
        for (table, rows) in self.parts {
            tables.push(format!(
                "'{table}', ARRAY(SELECT to_json(t) FROM {table} t WHERE {rows} ORDER BY t)"
            ));
        }
        format!(
            "replace(json_build_object({})::text, chr(10), ' ')",
            tables.join(", ")
        )
    }
}

const HAPPENINGS: ItemTables = ItemTables {
    table: "happenings",
    at: "logged_at",
    key: "seq",
    key_type: "bigint",
    is_over: "true",
    parts: &[],
};

/// A closed feed stays, so that nothing more is put on it. So does a conversation that still has an active child
/// conversation or a row in the outbox. The outbox is read in two halves, because it has one partial index for parked
/// rows and another for the rest.
const CONVERSATIONS: ItemTables = ItemTables {
    table: "conversations",
    at: "created_at",
    key: "id",
    key_type: "uuid",
    is_over: "r.status = 'CLOSED' AND r.kind <> 'feed' AND r.messages_until < $2
        AND 'ACTIVE' NOT IN (SELECT status FROM conversations WHERE parent_id = r.id)
        AND r.id NOT IN (SELECT conversation_id FROM outbox WHERE world = $1 AND parked
            UNION ALL SELECT conversation_id FROM outbox WHERE world = $1 AND NOT parked)",
    parts: &[
        ("messages", "t.conversation_id = r.id"),
        ("conversation_participants", "t.conversation_id = r.id"),
        ("conversation_payers", "t.conversation = r.id"),
    ],
};

const POSTS: ItemTables = ItemTables {
    table: "posts",
    at: "created_at",
    key: "id",
    key_type: "uuid",
    is_over: "true",
    parts: &[
        (
            "messages",
            "t.conversation_id = r.feed AND t.position = r.position",
        ),
        ("post_likes", "t.post = r.id"),
    ],
};

const MOVES: ItemTables = ItemTables {
    table: "moves",
    at: "sent_at",
    key: "id",
    key_type: "uuid",
    is_over: "(r.arrived_at < $2 AND r.made_by <> 'start'
        OR r.run <> (SELECT id FROM journey_runs WHERE world = $1 ORDER BY number DESC LIMIT 1))",
    parts: &[("travellers", "t.move = r.id")],
};
