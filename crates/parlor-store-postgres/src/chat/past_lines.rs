//! The lines of talks as memory reads them, and their embeddings.
//!
//! `OFFSET 0` keeps a subquery apart, so that each range is read through its index whatever the statistics say.

use crate::decode::{decode, decode_fields};
use crate::parameter::{Query, array, bind, query};
use crate::store::PostgresStore;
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

const PROGRESS_SQL: &str = "
(SELECT id, place, lines, changes, branched_from FROM sessions
 WHERE owner = $1 AND world = $2 AND character = $3 ORDER BY place DESC LIMIT $4)
UNION SELECT id, place, lines, changes, branched_from FROM (SELECT * FROM sessions WHERE id = $5 OFFSET 0) also
 WHERE owner = $1 AND world = $2 AND character = $3
ORDER BY place DESC";
const TOTALS_SQL: &str = "
SELECT count(*), COALESCE(sum(place), 0)::bigint, COALESCE(sum(lines), 0)::bigint, COALESCE(sum(changes), 0)::bigint
FROM sessions WHERE owner = $1 AND world = $2 AND character = $3";
/// The ranges in $1 to $3, as `r`.
macro_rules! ranges {
    () => {
        " FROM unnest($1::uuid[], $2::bigint[], $3::bigint[]) WITH ORDINALITY r (talk, after, through, number), "
    };
}
const CHAT_LINES_SQL: &str = concat!(
    "SELECT r.talk, l.id, l.line_order, l.role, l.content, l.fallback, l.created_at, l.changes - 'versions', l.care, s.owner",
    ranges!(),
    "LATERAL (SELECT owner FROM sessions WHERE id = r.talk OFFSET 0) s,
     LATERAL (SELECT * FROM session_lines
              WHERE session_id = r.talk AND line_order > r.after AND line_order <= r.through OFFSET 0) l
     ORDER BY r.number, l.line_order"
);
const ROOM_LINES_SQL: &str = concat!(
    "SELECT r.talk, l.line #- '{changes,versions}'",
    ranges!(),
    "LATERAL (SELECT * FROM room_lines
              WHERE room_id = r.talk AND line_order > r.after AND line_order <= r.through OFFSET 0) l
     ORDER BY r.number, l.line_order"
);
const EMBEDDINGS_SQL: &str = concat!(
    "SELECT e.talk, e.line_order, e.bytes",
    ranges!(),
    "LATERAL (SELECT * FROM line_embeddings
              WHERE talk = r.talk AND line_order > r.after AND line_order <= r.through AND model = $4 OFFSET 0) e"
);
const LEASE_SQL: &str = "
INSERT INTO embedding_leases AS l VALUES ($1, $2, $4)
ON CONFLICT (world) DO UPDATE SET holder = $2, lease_until = $4 WHERE l.holder = $2 OR l.lease_until < $3";

/// The statements that differ between chats and rooms only in their tables.
struct EmbeddingStatements {
    talks: &'static str,
    orders: &'static str,
    keep: &'static str,
}

/// The lock on a line makes whoever changes it wait, and then delete what is stored here.
macro_rules! embedding_statements {
    ($talks:literal, $lines:literal, $talk:literal, $revision:literal) => {
        EmbeddingStatements {
            talks: concat!(
                "SELECT t.id, (SELECT count(*) FROM ", $lines, " WHERE ", $talk, " = t.id)
                     - (SELECT count(*) FROM line_embeddings WHERE talk = t.id AND model = $2)
                 FROM ", $talks, " t WHERE t.id > $3 AND t.world = $1 ORDER BY t.id LIMIT $4"
            ),
            orders: concat!(
                "SELECT line_order FROM ", $lines, " l WHERE ", $talk, " = $1 AND line_order > $2 AND line_order <= $3
                 AND NOT EXISTS (
                     SELECT FROM line_embeddings WHERE talk = $1 AND line_order = l.line_order AND model = $4 OFFSET 0)
                 ORDER BY line_order DESC LIMIT $5"
            ),
            keep: concat!(
                "INSERT INTO line_embeddings SELECT e.talk, e.line_order, $1, e.bytes
                 FROM unnest($2::uuid[], $3::bigint[], $4::bytea[], $5::bigint[]) e (talk, line_order, bytes, revision),
                 LATERAL (SELECT FROM ", $lines, " WHERE ", $talk, " = e.talk AND line_order = e.line_order
                          AND ", $revision, " = e.revision FOR SHARE SKIP LOCKED) l
                 ORDER BY e.talk, e.line_order
                 ON CONFLICT (talk, line_order) DO UPDATE SET model = $1, bytes = excluded.bytes RETURNING line_order"
            ),
        }
    };
}

fn statements(kind: TalkTablesKind) -> EmbeddingStatements {
    match kind {
        TalkTablesKind::Chats => {
            embedding_statements!("sessions", "session_lines", "session_id", "revision")
        }
        TalkTablesKind::Rooms => embedding_statements!(
            "rooms",
            "room_lines",
            "room_id",
            "COALESCE((line #>> '{changes,revision}')::bigint, 0)"
        ),
    }
}

decode_fields! {
    ChatProgress: id, number, lines, changes, branched_from;
    ChatTotals: chats, numbers, lines, changes;
    LineEmbeddings: talk, order, bytes;
}

fn in_ranges<'q>(sql: &'static str, ranges: &[LineRange]) -> Query<'q> {
    query!(
        sql,
        array(ranges.iter().map(|range| range.talk)),
        array(ranges.iter().map(|range| range.after)),
        array(ranges.iter().map(|range| range.through)),
    )
}

#[async_trait]
impl PastLines for PostgresStore {
    async fn chat_progress(
        &self,
        of: &Acquaintance,
        limit: u32,
        also: Option<ConversationId>,
    ) -> PortResult<Vec<ChatProgress>> {
        let list = query!(
            PROGRESS_SQL,
            of.owner,
            &of.world,
            &of.character,
            limit,
            also
        );
        self.rows("can't list somebody's chats with a character", list, decode)
            .await
    }

    async fn chat_totals(&self, of: &Acquaintance) -> PortResult<ChatTotals> {
        let sum = query!(TOTALS_SQL, of.owner, &of.world, &of.character);
        let totals = self.row("can't count somebody's chats with a character", sum, decode);
        Ok(totals.await?.unwrap_or_default())
    }

    async fn past_lines(
        &self,
        kind: TalkTablesKind,
        ranges: &[LineRange],
    ) -> PortResult<Vec<(ConversationId, RoomLine)>> {
        const WHAT: &str = "can't read past talks";
        if kind == TalkTablesKind::Rooms {
            return self
                .rows(WHAT, in_ranges(ROOM_LINES_SQL, ranges), decode)
                .await;
        }
        self.rows(WHAT, in_ranges(CHAT_LINES_SQL, ranges), |row| {
            let (talk, line, owner): (ConversationId, SessionLine, Uuid) = decode(row)?;
            Ok((talk, RoomLine::of_chat(line, owner)))
        })
        .await
    }

    async fn line_embeddings(
        &self,
        model: &str,
        ranges: &[LineRange],
    ) -> PortResult<Vec<LineEmbeddings>> {
        let list = bind!(in_ranges(EMBEDDINGS_SQL, ranges), model);
        self.rows("can't read the embeddings of lines", list, decode)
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
        self.rows("can't look for talks to embed", list, decode)
            .await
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
        self.rows("can't look for lines to embed", list, decode)
            .await
    }

    async fn keep_embeddings(
        &self,
        kind: TalkTablesKind,
        model: &str,
        embeddings: &[(LineEmbeddings, u32)],
    ) -> PortResult<u32> {
        let keep = query!(
            statements(kind).keep,
            model,
            array(embeddings.iter().map(|(one, _)| one.talk)),
            array(embeddings.iter().map(|(one, _)| one.order)),
            array(embeddings.iter().map(|(one, _)| one.bytes.as_slice())),
            array(embeddings.iter().map(|(_, revision)| *revision)),
        );
        let kept = self
            .rows("can't store the embeddings of lines", keep, decode::<u32>)
            .await?;
        Ok(u32::try_from(kept.len()).unwrap_or(u32::MAX))
    }

    async fn lease_embedding(
        &self,
        world: &Slug,
        holder: Uuid,
        expired_before: DateTime<Utc>,
        until: DateTime<Utc>,
    ) -> PortResult<bool> {
        let lease = query!(LEASE_SQL, world, holder, expired_before, until);
        self.changed("can't take the lease on embedding", lease)
            .await
    }
}
