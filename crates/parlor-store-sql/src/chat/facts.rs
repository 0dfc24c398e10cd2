//! Posted facts, and the lines of a person's case.

use super::fragments::LINE_COLUMNS;
use crate::database::Database;
use crate::parameter::AsJson;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use parlor_model::talks::plot::{CaseLine, PostedFact};
use parlor_model::talks::talk::{PERSON_SEAT, SeatNumber, TalkLine};
use parlor_model::{ConversationId, FactId, SessionLine, Slug};
use parlor_ports::PortResult;
use parlor_ports::facts::{FactChange, FactPosting, FactStore};
use uuid::Uuid;

statements! {
    /// Returns the new revision, and how many facts are posted and not withdrawn (`standing`). The world's row stays
    /// locked, so revisions are committed in their order.
    NEXT_REVISION = "INSERT INTO fact_counts AS c (world, revision, standing) VALUES ($1, 1, 0)
        ON CONFLICT (world) DO UPDATE SET revision = c.revision + 1 RETURNING revision, standing";
    COUNT = "UPDATE fact_counts SET standing = $2 WHERE world = $1";
    /// Also finds a withdrawn fact, whose row stays with `fact` set to null.
    KNOWN = "SELECT 1 FROM facts WHERE world = $1 AND id = $2";
    FIND = "SELECT fact FROM facts WHERE world = $1 AND id = $2 AND fact IS NOT NULL";
    POST = "INSERT INTO facts (world, id, revision, fact) VALUES ($1, $2, $3, $4)";
    WITHDRAW = "UPDATE facts SET revision = $3, fact = NULL WHERE world = $1 AND id = $2 AND fact IS NOT NULL";
    CHANGES = "SELECT revision, id, fact FROM facts WHERE world = $1 AND revision > $2 ORDER BY revision LIMIT $3";
    /// In this and the next, the `LIKE` conditions repeat those of a partial index, so that the index can be used. A
    /// unary `+` keeps SQLite from using an index on that column.
    CASE_IN_CHATS = "SELECT s.id,", LINE_COLUMNS, r#"FROM sessions s
        CROSS JOIN session_lines l {|INDEXED BY session_lines_of_cases}
        WHERE s.owner = $2 AND {|+}s.world = $1 AND {l.session_id = s.id|l.session = s.seq}
        AND (l.changes ->> 'plot' LIKE '%"telling"%' OR l.changes ->> 'plot' LIKE '%"accusation"%')"#;
    CASE_IN_ROOMS = r#"SELECT r.id, m.seat::bigint, l.line FROM room_members m CROSS JOIN rooms r
        CROSS JOIN room_lines l {|INDEXED BY room_lines_of_cases}
        WHERE m.account = $2 AND r.{id|seq} = m.{room_id|room} AND r.world = $1 AND l.{room_id|room} = r.{id|seq}
        AND (l.line -> 'changes' ->> 'plot' LIKE '%"telling"%' OR l.line -> 'changes' ->> 'plot' LIKE '%"accusation"%')"#;
}

#[async_trait]
impl FactStore for dyn Database {
    async fn post_fact(
        &self,
        world: &Slug,
        fact: &PostedFact,
        facts_max: u32,
    ) -> PortResult<FactPosting> {
        let world = world.clone();
        let fact = fact.clone();
        self.transaction("post a fact", move |tx| async move {
            let (revision, posted_count): (u64, u32) =
                tx.one_row(query!(NEXT_REVISION, world)).await?;
            if tx.run(query!(KNOWN, world, fact.id.0)).await > 0 {
                return Ok(FactPosting::Duplicate);
            }
            if posted_count >= facts_max {
                return Ok(FactPosting::Full);
            }
            tx.run(query!(POST, world, fact.id.0, revision, AsJson(&fact)))
                .await;
            tx.run(query!(COUNT, world, posted_count + 1)).await;
            Ok(FactPosting::Posted)
        })
        .await
    }

    async fn posted_fact(&self, world: &Slug, id: FactId) -> PortResult<Option<PostedFact>> {
        self.row("read a fact", query!(FIND, world, id.0)).await
    }

    async fn withdraw_fact(&self, world: &Slug, id: FactId) -> PortResult<bool> {
        let world = world.clone();
        self.transaction("withdraw a fact", move |tx| async move {
            let (revision, posted_count): (u64, u32) =
                tx.one_row(query!(NEXT_REVISION, world)).await?;
            let withdraw = query!(WITHDRAW, world, id.0, revision).erasing();
            if tx.run(withdraw).await > 0 {
                tx.run(query!(COUNT, world, posted_count.saturating_sub(1)))
                    .await;
            }

            // A fact that was withdrawn earlier also counts as a success.
            let was_ever_posted = tx.run(query!(KNOWN, world, id.0)).await > 0;
            Ok(was_ever_posted)
        })
        .await
    }

    async fn fact_changes(
        &self,
        world: &Slug,
        after: u64,
        limit: u32,
    ) -> PortResult<Vec<FactChange>> {
        let rows = self
            .rows("read facts", query!(CHANGES, world, after, limit))
            .await?;
        Ok(rows
            .into_iter()
            .map(|(revision, id, fact)| FactChange {
                revision,
                id: FactId(id),
                fact,
            })
            .collect())
    }

    async fn case_lines(&self, world: &Slug, person: Uuid) -> PortResult<Vec<CaseLine>> {
        const DOING: &str = "read what somebody was told";
        // Chats are read first, so a chat that becomes a room meanwhile is found twice rather than missed.
        let in_chats: Vec<(ConversationId, SessionLine)> = self
            .rows(DOING, query!(CASE_IN_CHATS, world, person))
            .await?;
        let in_rooms: Vec<(ConversationId, SeatNumber, TalkLine)> = self
            .rows(DOING, query!(CASE_IN_ROOMS, world, person))
            .await?;
        Ok(in_chats
            .into_iter()
            .map(|(talk, line)| (talk, PERSON_SEAT, TalkLine::of_chat(line, person)))
            .chain(in_rooms)
            .map(|(talk, seat, line)| CaseLine { talk, seat, line })
            .collect())
    }
}
