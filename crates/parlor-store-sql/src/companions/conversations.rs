//! Conversations as their owner sees them.

use crate::database::Database;
use crate::decode::{ColumnReader, DecodeRow};
use crate::decode_fields;
use crate::error::SqlResult;
use crate::paging::time_of;
use crate::parameter::{WorldKey, each};
use crate::query::query;
use crate::statement::statements;
use parlor_model::{AccountId, Conversation, ConversationId, Message, Slug};
use parlor_ports::PortResult;
use parlor_ports::companions::{ConversationParticipant, ConversationRecord};
use parlor_ports::page::{Cursor, Page};
use std::collections::HashMap;

const DOING: &str = "read somebody's conversations";
const COLUMNS: &str =
    "id, {world|(SELECT name FROM worlds WHERE id = world)}, kind, {parent_id|parent}, status,
    participants, topic, exchanges, carried, created_at, ended_at, details, read_at";

decode_fields! {
    ConversationParticipant: companion, character, name, opinion, mood_before, mood_after;
}

/// Decodes a record without its participants and lines, which `add_participants_and_lines` adds.
impl DecodeRow for ConversationRecord {
    fn decode(row: &mut dyn ColumnReader) -> SqlResult<Self> {
        let (conversation, details, read_at) = DecodeRow::decode(row)?;
        Ok(Self {
            conversation,
            details,
            read_at,
            participants: Vec::new(),
            messages: Vec::new(),
        })
    }
}

statements! {
    /// $3 and $4 are the time and the `seq` of the last row of the previous page.
    LIST = "SELECT seq,", COLUMNS, "FROM conversations
        WHERE owner = $1 AND world = $2 AND created_at <= $3 AND (created_at < $3 OR seq < $4)
        ORDER BY {owner,|} created_at DESC, seq DESC LIMIT $5";
    FIND = "SELECT", COLUMNS, "FROM conversations WHERE id = $1 AND owner = $2";
    PARTICIPANTS = "SELECT {conversation_id, companion_id|$1, companion}, character, name, opinion, mood_before, mood_after
        FROM conversation_participants
        WHERE {conversation_id = ANY ($1)|conversation = (SELECT seq FROM conversations WHERE id = $1)} ORDER BY place";
    /// The times tell PostgreSQL which partitions to read.
    LINES = "SELECT id, conversation_id, parent_id, conversation_kind, line_order, sender, recipients, body, kind, role,
            sentiment, heard_from, fallback, created_at, quarrel
        FROM messages WHERE conversation_id = ANY ($1) AND created_at BETWEEN $2 AND $3 ORDER BY conversation_id, position"
        => sqlite: "SELECT m.id, c.id, parent, c.kind, ord, speaker, addressees, text, m.kind, role,
            sentiment, heard_from, fallback, m.created_at, quarrel
        FROM conversations c JOIN messages m ON m.conversation = c.seq WHERE c.id = $1 ORDER BY m.seq";
}

pub(super) async fn list(
    database: &dyn Database,
    world: &Slug,
    owner: AccountId,
    after: Option<Cursor>,
    limit: u32,
) -> PortResult<Page<ConversationRecord>> {
    let from = after.unwrap_or(Cursor::NEWEST);
    // One row more than the limit shows whether there is a next page.
    let list = query!(
        LIST,
        owner,
        WorldKey(world),
        time_of(from),
        from.minor,
        i64::from(limit) + 1
    );
    let rows: Vec<(i64, ConversationRecord)> = database.rows(DOING, list).await?;
    let records_with_cursors = rows
        .into_iter()
        .map(|(seq, record)| {
            let cursor = Cursor {
                major: record.conversation.created_at.timestamp_micros(),
                minor: seq,
            };
            (cursor, record)
        })
        .collect();
    let mut page = Page::of_items(records_with_cursors, limit);
    add_participants_and_lines(database, &mut page.items).await?;
    Ok(page)
}

pub(super) async fn find(
    database: &dyn Database,
    owner: AccountId,
    id: ConversationId,
) -> PortResult<Option<ConversationRecord>> {
    let mut record = database.row(DOING, query!(FIND, id, owner)).await?;
    add_participants_and_lines(database, record.as_mut_slice()).await?;
    Ok(record)
}

/// Fills in the records, with one query for all their participants and one for all their lines.
async fn add_participants_and_lines(
    database: &dyn Database,
    records: &mut [ConversationRecord],
) -> PortResult<()> {
    let conversations: Vec<&Conversation> =
        records.iter().map(|record| &record.conversation).collect();
    let earliest = conversations
        .iter()
        .map(|conversation| conversation.created_at)
        .min();
    let latest = conversations
        .iter()
        .map(|conversation| conversation.ended_at.unwrap_or(conversation.created_at))
        .max();
    let index_by_id: HashMap<ConversationId, usize> = conversations
        .iter()
        .map(|conversation| conversation.id)
        .zip(0..)
        .collect();

    let participants = query!(PARTICIPANTS, each(index_by_id.keys()));
    for (conversation, participant) in database
        .rows::<(ConversationId, _)>(DOING, participants)
        .await?
    {
        records[index_by_id[&conversation]]
            .participants
            .push(participant);
    }

    let lines = query!(LINES, each(index_by_id.keys()), earliest, latest);
    for line in database.rows::<Message>(DOING, lines).await? {
        records[index_by_id[&line.conversation_id]]
            .messages
            .push(line);
    }
    Ok(())
}
