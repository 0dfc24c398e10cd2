//! Reads conversations and their messages, a page at a time.

use crate::connection::TimedConnection;
use crate::decode::decode;
use crate::parameter::query;
use crate::row::{conversation_columns, first, message_columns};
use crate::store::PostgresStore;
use async_trait::async_trait;
use parlor_model::{Conversation, ConversationId, Message, Slug};
use parlor_ports::PortResult;
use parlor_ports::page::{Cursor, Page};
use parlor_ports::store::{
    CONVERSATIONS_SEARCHED, ConversationFilter, ConversationStore, MessageCursor,
};
use parlor_ports::stored_enum::StoredEnum;
use sqlx::{Error, Postgres, QueryBuilder};

const CONVERSATION_SQL: &str = concat!(
    "SELECT ",
    conversation_columns!(),
    " FROM conversations c WHERE c.id = $1"
);

/// List queries select the number used for the cursor first, then the item's columns.
const CONVERSATIONS_SQL: &str = concat!(
    "SELECT c.seq, ",
    conversation_columns!(),
    " FROM conversations c WHERE true"
);

/// Like [`CONVERSATIONS_SQL`], plus each row's position among those scanned. The caller appends the participant
/// condition.
const SEARCH_SQL: &str = concat!(
    "SELECT c.seq, ",
    conversation_columns!(),
    ", c.place FROM (SELECT c.*, row_number() OVER (ORDER BY c.seq DESC) AS place
    FROM conversations c WHERE true"
);

const MESSAGES_SQL: &str = concat!(
    "SELECT m.position, ",
    message_columns!(),
    " FROM messages m
    WHERE m.conversation_id = $1 AND m.position > $2
        AND m.created_at >= (SELECT messages_since FROM conversations WHERE id = $1)
        AND m.created_at <= (SELECT messages_until FROM conversations WHERE id = $1)
    ORDER BY m.position LIMIT $3"
);

const WORLD_MESSAGES_SQL: &str = concat!(
    "SELECT m.seq, ",
    message_columns!(),
    " FROM messages m WHERE m.world = $1 AND m.seq < $2 ORDER BY m.seq DESC LIMIT $3"
);

/// The position of the latest line at or before an order.
const POSITION_OF_ORDER_SQL: &str = "
SELECT position FROM messages
WHERE conversation_id = $1 AND kind <> 'aside' AND line_order <= $2
    AND created_at >= (SELECT messages_since FROM conversations WHERE id = $1)
    AND created_at <= (SELECT messages_until FROM conversations WHERE id = $1)
ORDER BY position DESC LIMIT 1";

const POSITION_OF_MESSAGE_SQL: &str = "
SELECT position FROM messages
WHERE conversation_id = $1 AND id = $2
    AND created_at >= (SELECT messages_since FROM conversations WHERE id = $1)
    AND created_at <= (SELECT messages_until FROM conversations WHERE id = $1)
ORDER BY position DESC LIMIT 1";

#[async_trait]
impl ConversationStore for PostgresStore {
    async fn conversation(&self, id: ConversationId) -> PortResult<Option<Conversation>> {
        let find = query!(CONVERSATION_SQL, id);
        self.row("can't read a conversation", find, decode).await
    }

    async fn conversations(
        &self,
        filter: &ConversationFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Conversation>> {
        const WHAT: &str = "can't list conversations";
        let mut list = conversations_query(filter, after, limit);
        Ok(match &filter.participant {
            Some(name) => search_page(self.rows(WHAT, list.build(), decode).await?, limit, name),
            None => page(self.rows(WHAT, list.build(), decode).await?, limit),
        })
    }

    async fn messages(
        &self,
        conversation: ConversationId,
        after: MessageCursor,
        limit: u32,
    ) -> PortResult<Page<Message>> {
        const WHAT: &str = "can't list the messages of a conversation";
        self.with_connection(WHAT, |mut connection| async move {
            let position = resolve_cursor(&mut connection, conversation, after).await?;
            let list = query!(MESSAGES_SQL, conversation, position, one_more(limit));
            Ok(page(connection.rows(list, decode).await?, limit))
        })
        .await
    }

    async fn world_messages(
        &self,
        world: &Slug,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Message>> {
        const WHAT: &str = "can't list the messages of a world";
        let before = after.map_or(i64::MAX, |cursor| cursor.minor);
        let list = query!(WORLD_MESSAGES_SQL, world, before, one_more(limit));
        Ok(page(self.rows(WHAT, list, decode).await?, limit))
    }
}

/// Builds a query with only the conditions that the filter sets: a condition that can be disabled by a null would
/// keep PostgreSQL from choosing the index.
fn conversations_query(
    filter: &ConversationFilter,
    after: Option<Cursor>,
    limit: u32,
) -> QueryBuilder<Postgres> {
    let mut query = QueryBuilder::new(match filter.participant {
        Some(_) => SEARCH_SQL,
        None => CONVERSATIONS_SQL,
    });

    if let Some(world) = &filter.world {
        query.push(" AND c.world = ").push_bind(world.as_str());
    }
    if let Some(status) = filter.status {
        // A literal, so that the index on active conversations is used.
        query.push(format_args!(" AND c.status = '{}'", status.word()));
    }
    if let Some(kind) = filter.kind {
        query.push(" AND c.kind = ").push_bind(kind.word());
    }
    if let Some(parent) = filter.parent {
        query.push(" AND c.parent_id = ").push_bind(parent.0);
    }
    if let Some(worlds) = &filter.worlds {
        let worlds: Vec<_> = worlds.iter().map(|world| world.to_string()).collect();
        query
            .push(" AND c.world = ANY (")
            .push_bind(worlds)
            .push(")");
    }

    if let Some(cursor) = after {
        query.push(" AND c.seq < ").push_bind(cursor.minor);
    }
    if let Some(name) = &filter.participant {
        // Also return the last row scanned, whatever its participants, so that the list can continue.
        query
            .push(" ORDER BY c.seq DESC LIMIT ")
            .push_bind(i64::from(CONVERSATIONS_SEARCHED))
            .push(") c WHERE ")
            .push_bind(name.clone())
            .push(" = ANY (c.participants) OR c.place = ")
            .push_bind(i64::from(CONVERSATIONS_SEARCHED));
    }

    query
        .push(" ORDER BY c.seq DESC LIMIT ")
        .push_bind(one_more(limit));
    query
}

/// Builds a page from the rows of [`SEARCH_SQL`]. If it reaches the last row scanned, the list continues there.
fn search_page(rows: Vec<(i64, Conversation, u32)>, limit: u32, name: &str) -> Page<Conversation> {
    let scan_end = rows
        .iter()
        .take(limit as usize)
        .find(|(.., scan_position)| *scan_position == CONVERSATIONS_SEARCHED)
        .map(|&(minor, ..)| Cursor { major: 0, minor });
    let rows = rows
        .into_iter()
        .map(|(seq, conversation, _)| (seq, conversation));
    let mut page = page(rows.collect(), limit);
    // The last row scanned is returned even if the participant is not in it.
    page.items
        .retain(|conversation| conversation.has_participant(name));
    page.next = scan_end.or(page.next);
    page
}

/// The position to continue after.
async fn resolve_cursor(
    connection: &mut TimedConnection,
    conversation: ConversationId,
    after: MessageCursor,
) -> Result<i64, Error> {
    let query = match after {
        MessageCursor::Start => return Ok(0),
        MessageCursor::Cursor(cursor) => return Ok(cursor.minor),
        MessageCursor::Order(order) => query!(POSITION_OF_ORDER_SQL, conversation, order),
        MessageCursor::Message(id) => query!(POSITION_OF_MESSAGE_SQL, conversation, id),
    };
    Ok(connection.row(query, first).await?.unwrap_or(0))
}

/// Fetching one extra row shows whether there is another page.
fn one_more(limit: u32) -> i64 {
    i64::from(limit) + 1
}

fn page<T>(rows: Vec<(i64, T)>, limit: u32) -> Page<T> {
    Page::of_items(
        rows.into_iter()
            .map(|(minor, item)| (Cursor { major: 0, minor }, item))
            .collect(),
        limit,
    )
}
