//! Reads conversations and their messages, a page at a time.

use crate::codec::{self, CONTEXT, CONVERSATION, MESSAGE, first, message_with_context};
use crate::decode::{self, decode};
use crate::fault::Result;
use crate::parameter::params;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use parlor_model::{Conversation, ConversationId, Message, Slug};
use parlor_ports::PortResult;
use parlor_ports::page::{Cursor, Page};
use parlor_ports::store::{
    CONVERSATIONS_SEARCHED, ConversationFilter, ConversationStore, MessageCursor,
};
use parlor_ports::stored_enum::StoredEnum;
use rusqlite::types::Value;
use rusqlite::{Connection, Params, Row, params_from_iter};

/// One conversation.
pub(crate) fn one_query() -> String {
    format!(
        "SELECT {CONVERSATION} FROM conversations AS c JOIN worlds AS w ON w.id = c.world
         WHERE c.id = ?1"
    )
}

/// Messages of a conversation after ?2.
pub(crate) fn messages_query() -> String {
    format!(
        "SELECT {MESSAGE}, {CONTEXT} FROM conversations AS c JOIN messages AS m ON m.conversation = c.seq
         WHERE c.id = ?1 AND m.seq > ?2 ORDER BY m.seq LIMIT ?3"
    )
}

/// Messages of a world before ?2, newest first. CROSS JOIN makes messages the outer table, read in order.
pub(crate) fn world_messages_query() -> String {
    format!(
        "SELECT {MESSAGE}, {CONTEXT} FROM messages AS m
         CROSS JOIN conversations AS c ON c.seq = m.conversation
         WHERE m.world = (SELECT id FROM worlds WHERE name = ?1) AND m.seq < ?2
         ORDER BY m.seq DESC LIMIT ?3"
    )
}

/// The `seq` of the latest line at or before an order. Asides (kind 1) are numbered separately, so they are left out.
pub(crate) const SEQ_OF_ORDER: &str = "SELECT m.seq FROM messages AS m
     WHERE m.conversation = (SELECT seq FROM conversations WHERE id = ?1)
       AND m.kind <> 1 AND m.ord <= ?2
     ORDER BY m.seq DESC LIMIT 1";

/// Finds a message's `seq` within its conversation.
pub(crate) const SEQ_OF_MESSAGE: &str = "SELECT m.seq FROM messages AS m
     WHERE m.conversation = (SELECT seq FROM conversations WHERE id = ?1) AND m.id = ?2
     ORDER BY m.seq DESC LIMIT 1";

/// Conversations, newest first: the query and its values.
pub(crate) fn conversations_query(
    filter: &ConversationFilter,
    after: Option<Cursor>,
    limit: u32,
) -> (String, Vec<Value>) {
    let mut values = vec![
        Value::from(after.map_or(i64::MAX, |cursor| cursor.major)),
        Value::from(limit_plus_one(limit)),
    ];

    let conditions = filter_conditions(filter, &mut values);

    let Some(name) = &filter.participant else {
        let sql = format!(
            "SELECT {CONVERSATION} FROM conversations AS c CROSS JOIN worlds AS w ON w.id = c.world
             WHERE c.seq < ?1{conditions} ORDER BY c.seq DESC LIMIT ?2"
        );
        return (sql, values);
    };

    // Names are stored one per line, so a name with a line feed could match two neighbours. A lone line feed matches
    // nobody.
    let name = if name.contains('\n') { "\n" } else { name };
    values.push(name.to_owned().into());
    (participant_query(&conditions, values.len()), values)
}

/// The SQL for all of a filter except its participant, each condition beginning with ` AND`. The parameters are
/// appended to `values`, and numbered by their position there.
fn filter_conditions(filter: &ConversationFilter, values: &mut Vec<Value>) -> String {
    let mut conditions = String::new();
    let mut add_condition = |condition: &str, value: Value| {
        values.push(value);
        conditions.push_str(&format!(" AND {condition} ?{}", values.len()));
    };
    if let Some(kind) = filter.kind {
        add_condition("c.kind =", kind.code().into());
    }
    if let Some(parent) = filter.parent {
        add_condition("c.parent =", parent.0.as_bytes().to_vec().into());
    }
    if let Some(world) = &filter.world {
        add_condition(
            "c.world = (SELECT id FROM worlds WHERE name =",
            world.as_str().to_owned().into(),
        );
        // This closes the subquery, whose parameter `add_condition` has appended.
        conditions.push(')');
    }
    // The status is written as a literal, so that the partial index on active conversations can be used.
    if let Some(status) = filter.status {
        conditions.push_str(&format!(" AND c.status = {}", status.code()));
    }
    if let Some(worlds) = &filter.worlds {
        // The `+` keeps the scan in list order: nearly every conversation is in one of these worlds.
        values.push(codec::to_json(worlds).into());
        conditions.push_str(&format!(
            " AND +c.world IN (SELECT id FROM worlds WHERE name IN (SELECT value FROM json_each(?{})))",
            values.len()
        ));
    }

    conditions
}

/// Searches the newest conversations for a participant. Also returns the last row scanned, whatever its
/// participants, so that the list can continue from there. The last two columns are the row's position among those
/// scanned, and whether it matches. `name` is the number of the parameter that has the participant's name.
fn participant_query(conditions: &str, name: usize) -> String {
    let wanted = format!(
        "instr(char(10) || c.participants || char(10), char(10) || ?{name} || char(10)) > 0"
    );
    format!(
        "SELECT {CONVERSATION}, c.place, {wanted} FROM (
             SELECT *, row_number() OVER (ORDER BY seq DESC) AS place FROM conversations AS c
             WHERE c.seq < ?1{conditions} ORDER BY c.seq DESC LIMIT {CONVERSATIONS_SEARCHED}
         ) AS c CROSS JOIN worlds AS w ON w.id = c.world
         WHERE {wanted} OR c.place = {CONVERSATIONS_SEARCHED} ORDER BY c.seq DESC LIMIT ?2"
    )
}

#[async_trait]
impl ConversationStore for SqliteStore {
    async fn conversation(&self, id: ConversationId) -> PortResult<Option<Conversation>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.conversation(id));
        }
        self.read("read a conversation", move |conn| find(conn, id))
            .await
    }

    async fn conversations(
        &self,
        filter: &ConversationFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Conversation>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.conversations(filter, after, limit));
        }
        let (sql, values) = conversations_query(filter, after, limit);
        let is_search = filter.participant.is_some();
        self.read("list conversations", move |conn| {
            let values = params_from_iter(&values);
            if is_search {
                return search(conn, &sql, values, limit);
            }
            page(conn, &sql, values, limit, decode::conversation)
        })
        .await
    }

    async fn messages(
        &self,
        conversation: ConversationId,
        after: MessageCursor,
        limit: u32,
    ) -> PortResult<Page<Message>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.messages(conversation, after, limit));
        }
        self.read("list messages", move |conn| {
            let start = seq_to_continue_after(conn, conversation, after)?;
            let values = params![conversation, start, limit_plus_one(limit)];
            page(conn, &messages_query(), values, limit, message_with_context)
        })
        .await
    }

    async fn world_messages(
        &self,
        world: &Slug,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Message>> {
        if let Some(ephemeral) = &self.ephemeral {
            return Ok(ephemeral.world_messages(world, after, limit));
        }
        let world = world.clone();
        let before = after.map_or(i64::MAX, |cursor| cursor.major);
        self.read("list a world's messages", move |conn| {
            let values = params![world, before, limit_plus_one(limit)];
            let sql = world_messages_query();
            page(conn, &sql, values, limit, message_with_context)
        })
        .await
    }
}

/// The current state of one conversation.
pub(crate) fn find(conn: &Connection, id: ConversationId) -> Result<Option<Conversation>> {
    conn.row(&one_query(), params![id], decode::conversation)
}

/// The `seq` after which a list of a conversation's messages continues, or 0 for its beginning.
fn seq_to_continue_after(
    conn: &Connection,
    conversation: ConversationId,
    after: MessageCursor,
) -> Result<i64> {
    let seq = match after {
        MessageCursor::Start | MessageCursor::Order(0) => None,
        MessageCursor::Cursor(cursor) => Some(cursor.major),
        MessageCursor::Order(order) => {
            conn.row(SEQ_OF_ORDER, params![conversation, order], first)?
        }
        MessageCursor::Message(message) => {
            conn.row(SEQ_OF_MESSAGE, params![conversation, message], first)?
        }
    };
    Ok(seq.unwrap_or(0))
}

/// The `LIMIT` for a page. Fetching one extra row shows whether there is another page.
pub(crate) fn limit_plus_one(limit: u32) -> i64 {
    i64::from(limit) + 1
}

/// Reads a page from the query built by [`participant_query`].
fn search(
    conn: &Connection,
    sql: &str,
    values: impl Params,
    limit: u32,
) -> Result<Page<Conversation>> {
    let scanned: Page<(i64, Conversation, (u32, bool))> = page(conn, sql, values, limit, decode)?;
    let mut page = Page {
        items: Vec::with_capacity(scanned.items.len()),
        next: scanned.next,
    };
    for (major, conversation, (scan_position, has_participant)) in scanned.items {
        if scan_position == CONVERSATIONS_SEARCHED {
            // The scan has stopped at its limit, so the list goes on from here even if this page isn't full.
            page.next = Some(Cursor { major, minor: 0 });
        }
        if has_participant {
            page.items.push(conversation);
        }
    }
    Ok(page)
}

/// Reads a page. The query's first column must be the `seq` by which the list is ordered.
pub(crate) fn page<T>(
    conn: &Connection,
    sql: &str,
    values: impl Params,
    limit: u32,
    read: impl Fn(&Row<'_>) -> rusqlite::Result<T>,
) -> Result<Page<T>> {
    let items = conn.rows(sql, values, |row| {
        let major = row.get(0)?;
        Ok((Cursor { major, minor: 0 }, read(row)?))
    })?;
    Ok(Page::of_items(items, limit))
}
