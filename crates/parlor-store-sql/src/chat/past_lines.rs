//! The lines of talks as memory reads them, and their embeddings.
//!
//! `OFFSET 0` keeps a subquery apart, so that PostgreSQL reads it through its index whatever the statistics say.

use super::fragments::{IN_ROOM, IN_SESSION};
use crate::database::Database;
use crate::decode_fields;
use crate::parameter::each;
use crate::query::{Query, query};
use crate::statement::{Statement, statements};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::talks::talk::TalkLine;
use parlor_model::{ConversationId, Slug, TalkKind};
use parlor_ports::PortResult;
use parlor_ports::memories::Acquaintance;
use parlor_ports::past_lines::{ChatProgress, ChatTotals, LineEmbeddings, LineRange, PastLines};
use uuid::Uuid;

/// For PostgreSQL: the ranges of lines in the lists $1 to $3, as the table `r`. `number` is a range's index in the
/// lists.
const RANGES: &str = "unnest($1, $2, $3) WITH ORDINALITY r (talk, after, through, number)";
const IN_RANGE: &str = "line_order > r.after AND line_order <= r.through OFFSET 0";
/// Follows the number of lines of the talk `t`.
const MINUS_EMBEDDED: &str =
    "- (SELECT count(*) FROM line_embeddings WHERE talk = t.id AND model = $2)";
/// Follows a query of the lines `l` of the talk $1.
const NOT_EMBEDDED: &str = "AND {line_order|ord} > $2 AND {line_order|ord} <= $3 AND NOT EXISTS (
        SELECT 1 FROM line_embeddings WHERE talk = $1 AND line_order = l.{line_order|ord} AND model = $4 OFFSET 0)
    ORDER BY 1 DESC LIMIT $5";
/// Begins a statement that stores embeddings. It is followed by a subquery that finds and locks the line of each
/// embedding `e`. The lock makes whoever changes the line wait, so that they then delete the embedding stored here.
const KEEP_IF_EXISTS: &str = "INSERT INTO line_embeddings (talk, line_order, model, bytes)
    SELECT e.talk, e.number, $1, e.bytes FROM unnest($2, $3, $4, $5) AS e (talk, number, bytes, revision) WHERE EXISTS";
const OR_REPLACE: &str =
    "ORDER BY 1, 2 ON CONFLICT (talk, line_order) DO UPDATE SET model = $1, bytes = excluded.bytes";

decode_fields! {
    ChatProgress: id, number, lines, changes, branched_from;
    ChatTotals: chats, numbers, lines, changes;
    LineEmbeddings: talk, order, bytes;
}

statements! {
    /// The person's latest $4 chats with a character, plus the chat $5 if it is one of their chats with that character.
    PROGRESS = "SELECT * FROM (SELECT id, {place|seq}, lines, changes, branched_from FROM sessions
            WHERE owner = $1 AND world = $2 AND character = $3 ORDER BY 2 DESC LIMIT $4) latest
        UNION SELECT id, {place|seq}, lines, changes, branched_from FROM (SELECT * FROM sessions WHERE id = $5 OFFSET 0) also
            WHERE owner = $1 AND world = $2 AND character = $3
        ORDER BY 2 DESC";
    TOTALS = "SELECT count(*), coalesce(sum({place|seq}), 0)::bigint, coalesce(sum(lines), 0)::bigint,
            coalesce(sum(changes), 0)::bigint
        FROM sessions WHERE owner = $1 AND world = $2 AND character = $3";
    /// The braces hold the whole rest of the statement: PostgreSQL reads all ranges at once, and SQLite one at a time.
    CHAT_LINES = "SELECT s.id, s.owner, l.id, l.{line_order|ord}, l.role, l.{content|text}, l.fallback, l.{created_at|at},
            {l.changes - 'versions'|json_remove(l.changes, '$.versions')}, l.care
        FROM {", RANGES, ", LATERAL (SELECT id, owner FROM sessions WHERE id = r.talk OFFSET 0) s,
            LATERAL (SELECT * FROM session_lines WHERE session_id = r.talk AND", IN_RANGE, ") l
            ORDER BY r.number, l.line_order
        | sessions s JOIN session_lines l ON l.session = s.seq
            WHERE s.id = $1 AND l.ord > $2 AND l.ord <= $3 ORDER BY l.ord}";
    ROOM_LINES = "SELECT r.talk, l.line #- '{changes,versions}' FROM", RANGES,
        ", LATERAL (SELECT * FROM room_lines WHERE room_id = r.talk AND", IN_RANGE, ") l ORDER BY r.number, l.line_order"
        => sqlite: "SELECT $1, json_remove(line, '$.changes.versions') FROM room_lines
        WHERE", IN_ROOM, "AND ord > $2 AND ord <= $3 ORDER BY ord";
    CHAT_BYTES = "SELECT coalesce(sum(octet_length(l.content)), 0)::bigint FROM", RANGES,
        ", LATERAL (SELECT content FROM session_lines WHERE session_id = r.talk AND", IN_RANGE, ") l"
        => sqlite: "SELECT coalesce(sum(octet_length(text)), 0) FROM session_lines WHERE", IN_SESSION, "AND ord > $2 AND ord <= $3";
    ROOM_BYTES = "SELECT coalesce(sum(octet_length(l.line ->> 'text')), 0)::bigint FROM", RANGES,
        ", LATERAL (SELECT line FROM room_lines WHERE room_id = r.talk AND", IN_RANGE, ") l"
        => sqlite: "SELECT coalesce(sum(octet_length(line)), 0) FROM room_lines WHERE", IN_ROOM, "AND ord > $2 AND ord <= $3";
    /// Whether a chat other than $5 has a line from $4 on. Only the last line of each chat is read.
    HAS_CHATTED = "SELECT EXISTS (SELECT 1 FROM sessions s
        WHERE owner = $1 AND world = $2 AND character = $3 AND id <> $5 AND EXISTS (
            SELECT 1 FROM session_lines l WHERE {session_id = s.id|session = s.seq} AND {line_order|ord} = s.lines
                AND l.{created_at|at} >= $4 AND (s.changes > 0 OR l.changes ->> 'first_said_at' IS NULL) OFFSET 0))";
    EMBEDDINGS = "SELECT e.talk, e.line_order, e.bytes FROM", RANGES,
        ", LATERAL (SELECT * FROM line_embeddings WHERE talk = r.talk AND model = $4 AND", IN_RANGE, ") e"
        => sqlite: "SELECT talk, line_order, bytes FROM line_embeddings
        WHERE talk = $1 AND line_order > $2 AND line_order <= $3 AND model = $4";

    /// Both leave out imported separate stories. Those are embedded when somebody continues them.
    CHATS_TO_EMBED = "SELECT t.id, (SELECT count(*) FROM session_lines WHERE {session_id = t.id|session = t.seq})",
        MINUS_EMBEDDED, "FROM sessions t WHERE t.id > $3 AND t.world = $1
            AND ({t.options -> 'is_imported' = 'true' AND t.options -> 'is_separate' = 'true'
                |t.options ->> 'is_imported' AND t.options ->> 'is_separate'}) IS NOT TRUE
        ORDER BY t.id LIMIT $4";
    ROOMS_TO_EMBED = "SELECT t.id, (SELECT count(*) FROM room_lines WHERE {room_id = t.id|room = t.seq})",
        MINUS_EMBEDDED, "FROM rooms t WHERE t.id > $3 AND t.world = $1
            AND ({t.state -> 'options' -> 'is_imported' = 'true' AND t.state -> 'options' -> 'is_separate' = 'true'
                |t.state ->> '$.options.is_imported' AND t.state ->> '$.options.is_separate'}) IS NOT TRUE
        ORDER BY t.id LIMIT $4";
    CHAT_LINES_TO_EMBED = "SELECT {line_order|ord} FROM session_lines l WHERE", IN_SESSION, NOT_EMBEDDED;
    ROOM_LINES_TO_EMBED = "SELECT {line_order|ord} FROM room_lines l WHERE", IN_ROOM, NOT_EMBEDDED;
    KEEP_OF_CHATS = KEEP_IF_EXISTS, "(SELECT 1 FROM session_lines l
        WHERE {session_id = e.talk|session = (SELECT seq FROM sessions WHERE id = e.talk)} AND {line_order|ord} = e.number
            AND l.revision = e.revision FOR SHARE SKIP LOCKED)", OR_REPLACE;
    KEEP_OF_ROOMS = KEEP_IF_EXISTS, "(SELECT 1 FROM room_lines
        WHERE {room_id = e.talk|room = (SELECT seq FROM rooms WHERE id = e.talk)} AND {line_order|ord} = e.number
            AND coalesce((line -> 'changes' ->> 'revision')::bigint, 0) = e.revision FOR SHARE SKIP LOCKED)", OR_REPLACE;
    /// Changes no row while another holder's lease lasts until $3 or later.
    LEASE = "INSERT INTO embedding_leases AS l (world, holder, lease_until) VALUES ($1, $2, $4)
        ON CONFLICT (world) DO UPDATE SET holder = $2, lease_until = $4 WHERE l.holder = $2 OR l.lease_until < $3";
}

#[async_trait]
impl PastLines for dyn Database {
    async fn chat_progress(
        &self,
        acquaintance: &Acquaintance,
        limit: u32,
        extra_chat: Option<ConversationId>,
    ) -> PortResult<Vec<ChatProgress>> {
        let list = query!(
            PROGRESS,
            acquaintance.owner,
            acquaintance.world,
            acquaintance.character,
            limit,
            extra_chat
        );
        self.rows("list somebody's chats with a character", list)
            .await
    }

    async fn chat_totals(&self, acquaintance: &Acquaintance) -> PortResult<ChatTotals> {
        let sum = query!(
            TOTALS,
            acquaintance.owner,
            acquaintance.world,
            acquaintance.character
        );
        self.one_row("count somebody's chats with a character", sum)
            .await
    }

    async fn past_lines(
        &self,
        kind: TalkKind,
        ranges: &[LineRange],
    ) -> PortResult<Vec<(ConversationId, TalkLine)>> {
        const DOING: &str = "read past talks";
        if kind == TalkKind::Room {
            return self.rows(DOING, in_ranges(&ROOM_LINES, ranges, None)).await;
        }
        let lines = self
            .rows(DOING, in_ranges(&CHAT_LINES, ranges, None))
            .await?;
        Ok(lines
            .into_iter()
            .map(|(talk, owner, line)| (talk, TalkLine::of_chat(line, owner)))
            .collect())
    }

    async fn past_bytes(&self, kind: TalkKind, ranges: &[LineRange]) -> PortResult<u64> {
        let statement = match kind {
            TalkKind::Chat => &CHAT_BYTES,
            TalkKind::Room => &ROOM_BYTES,
        };
        let measure = in_ranges(statement, ranges, None);
        // SQLite gives a sum for each range, and PostgreSQL one for all.
        let sums: Vec<u64> = self.rows("measure past talks", measure).await?;
        Ok(sums.into_iter().sum())
    }

    async fn has_chatted_since(
        &self,
        acquaintance: &Acquaintance,
        since: DateTime<Utc>,
        except: ConversationId,
    ) -> PortResult<bool> {
        let find = query!(
            HAS_CHATTED,
            acquaintance.owner,
            acquaintance.world,
            acquaintance.character,
            since,
            except
        );
        self.one_row("look for later chats with a character", find)
            .await
    }

    async fn line_embeddings(
        &self,
        model: &str,
        ranges: &[LineRange],
    ) -> PortResult<Vec<LineEmbeddings>> {
        let list = in_ranges(&EMBEDDINGS, ranges, Some(model));
        self.rows("read the embeddings of lines", list).await
    }

    async fn talks_to_embed(
        &self,
        kind: TalkKind,
        world: &Slug,
        model: &str,
        after: ConversationId,
        limit: u32,
    ) -> PortResult<Vec<(ConversationId, u32)>> {
        let statement = match kind {
            TalkKind::Chat => &CHATS_TO_EMBED,
            TalkKind::Room => &ROOMS_TO_EMBED,
        };
        let list = query!(*statement, world, model, after, limit);
        self.rows("look for talks to embed", list).await
    }

    async fn orders_to_embed(
        &self,
        kind: TalkKind,
        range: LineRange,
        model: &str,
        limit: u32,
    ) -> PortResult<Vec<u32>> {
        let statement = match kind {
            TalkKind::Chat => &CHAT_LINES_TO_EMBED,
            TalkKind::Room => &ROOM_LINES_TO_EMBED,
        };
        let list = query!(
            *statement,
            range.talk,
            range.after,
            range.through,
            model,
            limit
        );
        self.rows("look for lines to embed", list).await
    }

    async fn save_embeddings(
        &self,
        kind: TalkKind,
        model: &str,
        embeddings: &[(LineEmbeddings, u32)],
    ) -> PortResult<u32> {
        let statement = match kind {
            TalkKind::Chat => &KEEP_OF_CHATS,
            TalkKind::Room => &KEEP_OF_ROOMS,
        };
        let keep = query!(
            *statement,
            model,
            each(embeddings.iter().map(|(line, _)| line.talk)),
            each(embeddings.iter().map(|(line, _)| line.order)),
            each(embeddings.iter().map(|(line, _)| &line.bytes)),
            each(embeddings.iter().map(|(_, revision)| revision))
        );
        let stored_count = self
            .count_changed("store the embeddings of lines", keep)
            .await?;
        Ok(u32::try_from(stored_count).unwrap_or(u32::MAX))
    }

    async fn lease_embedding(
        &self,
        world: &Slug,
        holder: Uuid,
        expired_before: DateTime<Utc>,
        until: DateTime<Utc>,
    ) -> PortResult<bool> {
        let lease = query!(LEASE, world, holder, expired_before, until);
        self.changed_any_row("take the lease on embedding", lease)
            .await
    }
}

/// Builds a query over ranges of lines. Only `EMBEDDINGS` reads `model`.
fn in_ranges(statement: &'static Statement, ranges: &[LineRange], model: Option<&str>) -> Query {
    query!(
        *statement,
        each(ranges.iter().map(|range| range.talk)),
        each(ranges.iter().map(|range| range.after)),
        each(ranges.iter().map(|range| range.through)),
        model
    )
}
