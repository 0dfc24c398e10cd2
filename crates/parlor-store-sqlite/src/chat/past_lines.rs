//! The lines of talks as memory reads them, and their embeddings.

use crate::decode::{decode, decode_fields};
use crate::parameter::params;
use crate::query::query;
use crate::statements::Statements;
use crate::store::SqliteStore;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::room::RoomLine;
use parlor_model::{ConversationId, SessionLine, Slug};
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_ports::past_lines::{
    ChatProgress, ChatTotals, LineEmbeddings, LineRange, PastLines, TalkTablesKind,
};
use uuid::Uuid;

const PROGRESS: &str = "SELECT * FROM (
         SELECT id, seq, lines, changes, branched_from FROM sessions
         WHERE owner = ?1 AND world = ?2 AND character = ?3 ORDER BY seq DESC LIMIT ?4)
     UNION SELECT id, seq, lines, changes, branched_from FROM sessions
         WHERE id = ?5 AND owner = ?1 AND world = ?2 AND character = ?3
     ORDER BY seq DESC";
const TOTALS: &str =
    "SELECT count(*), ifnull(sum(seq), 0), ifnull(sum(lines), 0), ifnull(sum(changes), 0)
     FROM sessions WHERE owner = ?1 AND world = ?2 AND character = ?3";
const CHAT_LINES: &str = "SELECT l.id, l.ord, l.role, l.text, l.fallback, l.at, json_remove(l.changes, '$.versions'), l.care, s.owner
     FROM sessions AS s JOIN session_lines AS l ON l.session = s.seq
     WHERE s.id = ?1 AND l.ord > ?2 AND l.ord <= ?3 ORDER BY l.ord";
const ROOM_LINES: &str = "SELECT json_remove(line, '$.changes.versions') FROM room_lines
     WHERE room = (SELECT seq FROM rooms WHERE id = ?1) AND ord > ?2 AND ord <= ?3 ORDER BY ord";
const EMBEDDINGS: &str = "SELECT talk, line_order, bytes FROM line_embeddings
     WHERE talk = ?1 AND line_order > ?2 AND line_order <= ?3 AND model = ?4";
const LEASE: &str = "INSERT INTO embedding_leases VALUES (?1, ?2, ?4)
     ON CONFLICT (world) DO UPDATE SET holder = ?2, lease_until = ?4 WHERE holder = ?2 OR lease_until < ?3";

/// The statements that differ between chats and rooms only in their tables.
struct EmbeddingStatements {
    talks: &'static str,
    orders: &'static str,
    keep: &'static str,
}

macro_rules! embedding_statements {
    ($talks:literal, $lines:literal, $talk:literal, $revision:literal) => {
        EmbeddingStatements {
            talks: concat!(
                "SELECT t.id, (SELECT count(*) FROM ", $lines, " AS l WHERE l.", $talk, " = t.seq AND NOT EXISTS (
                     SELECT 1 FROM line_embeddings WHERE talk = t.id AND line_order = l.ord AND model = ?2))
                 FROM ", $talks, " AS t WHERE t.id > ?3 AND t.world = ?1 ORDER BY t.id LIMIT ?4"
            ),
            orders: concat!(
                "SELECT l.ord FROM ", $lines, " AS l WHERE l.", $talk, " = (SELECT seq FROM ", $talks, " WHERE id = ?1)
                 AND l.ord > ?2 AND l.ord <= ?3
                 AND NOT EXISTS (SELECT 1 FROM line_embeddings WHERE talk = ?1 AND line_order = l.ord AND model = ?4)
                 ORDER BY l.ord DESC LIMIT ?5"
            ),
            keep: concat!(
                "INSERT OR REPLACE INTO line_embeddings SELECT ?1, ?2, ?3, ?4 FROM ", $lines, "
                 WHERE ", $talk, " = (SELECT seq FROM ", $talks, " WHERE id = ?1) AND ord = ?2 AND ", $revision, " = ?5"
            ),
        }
    };
}

fn statements(kind: TalkTablesKind) -> EmbeddingStatements {
    match kind {
        TalkTablesKind::Chats => {
            embedding_statements!("sessions", "session_lines", "session", "revision")
        }
        TalkTablesKind::Rooms => embedding_statements!(
            "rooms",
            "room_lines",
            "room",
            "ifnull(line ->> '$.changes.revision', 0)"
        ),
    }
}

decode_fields! {
    ChatProgress: id, number, lines, changes, branched_from;
    ChatTotals: chats, numbers, lines, changes;
    LineEmbeddings: talk, order, bytes;
}

#[async_trait]
impl PastLines for SqliteStore {
    async fn chat_progress(
        &self,
        of: &Acquaintance,
        limit: u32,
        also: Option<ConversationId>,
    ) -> PortResult<Vec<ChatProgress>> {
        let list = query!(PROGRESS, of.owner, of.world, of.character, limit, also);
        self.rows("list somebody's chats with a character", list, decode)
            .await
    }

    async fn chat_totals(&self, of: &Acquaintance) -> PortResult<ChatTotals> {
        let sum = query!(TOTALS, of.owner, of.world, of.character);
        let totals = self.row("count somebody's chats with a character", sum, decode);
        Ok(totals.await?.unwrap_or_default())
    }

    async fn past_lines(
        &self,
        kind: TalkTablesKind,
        ranges: &[LineRange],
    ) -> PortResult<Vec<(ConversationId, RoomLine)>> {
        let ranges = ranges.to_vec();
        self.read("read past talks", move |conn| {
            let mut found = Vec::new();
            for range in &ranges {
                let values = params![range.talk, range.after, range.through];
                let lines = match kind {
                    TalkTablesKind::Chats => conn.rows(CHAT_LINES, values, |row| {
                        let (line, owner): (SessionLine, Uuid) = decode(row)?;
                        Ok(RoomLine::of_chat(line, owner))
                    })?,
                    TalkTablesKind::Rooms => conn.rows(ROOM_LINES, values, decode)?,
                };
                found.extend(lines.into_iter().map(|line| (range.talk, line)));
            }
            Ok(found)
        })
        .await
    }

    async fn line_embeddings(
        &self,
        model: &str,
        ranges: &[LineRange],
    ) -> PortResult<Vec<LineEmbeddings>> {
        let model = model.to_owned();
        let ranges = ranges.to_vec();
        self.read("read the embeddings of lines", move |conn| {
            let mut found = Vec::new();
            for range in &ranges {
                let values = params![range.talk, range.after, range.through, model];
                found.extend(conn.rows(EMBEDDINGS, values, decode::<LineEmbeddings>)?);
            }
            Ok(found)
        })
        .await
    }

    async fn talks_to_embed(
        &self,
        kind: TalkTablesKind,
        world: &Slug,
        model: &str,
        after: ConversationId,
        limit: u32,
    ) -> PortResult<Vec<(ConversationId, u32)>> {
        let list = query!(statements(kind).talks, world, model, after, limit);
        self.rows("look for talks to embed", list, decode).await
    }

    async fn orders_to_embed(
        &self,
        kind: TalkTablesKind,
        range: LineRange,
        model: &str,
        limit: u32,
    ) -> PortResult<Vec<u32>> {
        let list = query!(
            statements(kind).orders,
            range.talk,
            range.after,
            range.through,
            model,
            limit
        );
        self.rows("look for lines to embed", list, decode).await
    }

    async fn keep_embeddings(
        &self,
        kind: TalkTablesKind,
        model: &str,
        embeddings: &[(LineEmbeddings, u32)],
    ) -> PortResult<u32> {
        let model = model.to_owned();
        let embeddings = embeddings.to_vec();
        self.write("store the embeddings of lines", move |tx| {
            let mut kept = 0;
            for (one, revision) in &embeddings {
                let values = params![one.talk, one.order, model, one.bytes, revision];
                kept += u32::from(tx.run(statements(kind).keep, values)? > 0);
            }
            Ok(kept)
        })
        .await
    }

    async fn lease_embedding(
        &self,
        world: &Slug,
        holder: Uuid,
        expired_before: DateTime<Utc>,
        until: DateTime<Utc>,
    ) -> PortResult<bool> {
        let lease = query!(LEASE, world, holder, expired_before, until);
        self.changed("take the lease on embedding", lease).await
    }
}
