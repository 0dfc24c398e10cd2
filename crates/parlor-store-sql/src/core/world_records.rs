//! The outlines of worlds, and counts of what depends on them.

use crate::database::Database;
use crate::decode_fields;
use crate::parameter::AsJson;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use parlor_model::{FactId, Slug};
use parlor_ports::PortResult;
use parlor_ports::world_records::{
    CharacterStakes, PeopleCounts, WorldOutline, WorldRecords, WorldStakes,
};
use std::collections::BTreeMap;

decode_fields! {
    CharacterStakes: people, talks;
    WorldStakes: people, talks, saves, characters;
}

/// The members `m` of the rooms `r`.
const MEMBERS: &str = "room_members m JOIN rooms r ON r.{id|seq} = m.{room_id|room}";

statements! {
    OUTLINE = "SELECT outline FROM world_outlines WHERE world = $1";
    OUTLINES = "SELECT world, outline FROM world_outlines";
    PUT_OUTLINE = "INSERT INTO world_outlines (world, outline) VALUES ($1, $2)
        ON CONFLICT (world) DO UPDATE SET outline = excluded.outline";

    /// Each branch gives a row for one thing that a person has in a world. A row of zeros only counts the person.
    OF_WORLDS = "SELECT world, count(DISTINCT owner), sum(talks), sum(saves), sum(characters) FROM (
        SELECT world, owner, 1 AS talks, 0 AS saves, 0 AS characters FROM sessions
        UNION ALL SELECT world, owner, 1, 0, 0 FROM rooms
        UNION ALL SELECT r.world, m.account, 0, 0, 0 FROM", MEMBERS, "WHERE m.account IS NOT NULL
        UNION ALL SELECT world, owner, 0, 1, 0 FROM saves
        UNION ALL SELECT world, owner, 0, 0, 1 FROM catalogue
        UNION ALL SELECT world, owner, 0, 0, 0 FROM memories
        UNION ALL SELECT world, owner, 0, 0, 0 FROM notebook_marks
        UNION ALL SELECT world, owner, 0, 0, 0 FROM playthroughs
        UNION ALL SELECT {world|(SELECT name FROM worlds WHERE id = world)}, owner, 0, 0, 0 FROM households) AS things GROUP BY world";
    OF_CHARACTERS = "SELECT slug, count(DISTINCT owner), sum(talks) FROM (
        SELECT character AS slug, owner, 1 AS talks FROM sessions WHERE world = $1
        UNION ALL SELECT m.member -> 'character' ->> 'slug', r.owner, 1 FROM", MEMBERS,
            "WHERE r.world = $1 AND m.member -> 'character' ->> 'slug' IS NOT NULL
        UNION ALL SELECT character, owner, 0 FROM memories WHERE world = $1
        UNION ALL SELECT character, owner, 0 FROM notebook_marks WHERE world = $1
        UNION ALL SELECT character, owner, 0 FROM companions
            WHERE world = {$1|(SELECT id FROM worlds WHERE name = $1)}) AS things GROUP BY slug";
    /// Counts the players who know a fact. $2 is a `LIKE` pattern for the fact's id. The conditions with `telling`
    /// repeat those of the partial indexes, so that the indexes can be used.
    KNOWING = r#"SELECT count(*) FROM (
        SELECT s.owner FROM session_lines l {|INDEXED BY session_lines_of_cases} CROSS JOIN sessions s
            WHERE {l.session_id = s.id|l.session = s.seq} AND s.world = $1 AND l.changes ->> 'plot' LIKE $2
            AND (l.changes ->> 'plot' LIKE '%"telling"%' OR l.changes ->> 'plot' LIKE '%"accusation"%')
        UNION SELECT m.account FROM room_lines l {|INDEXED BY room_lines_of_cases} CROSS JOIN rooms r CROSS JOIN room_members m
            WHERE l.{room_id|room} = r.{id|seq} AND m.{room_id|room} = r.{id|seq} AND r.world = $1 AND m.account IS NOT NULL
            AND l.line -> 'changes' ->> 'plot' LIKE $2
            AND (l.line -> 'changes' ->> 'plot' LIKE '%"telling"%' OR l.line -> 'changes' ->> 'plot' LIKE '%"accusation"%')
            AND {l.line -> 'audience' @> to_jsonb(m.seat)|m.seat IN (SELECT value FROM json_each(l.line -> 'audience'))}
        UNION SELECT owner FROM playthroughs WHERE world = $1 AND state::text LIKE $2
        UNION SELECT owner FROM saves WHERE world = $1 AND content LIKE $2) AS players"#;
    PEOPLE = "SELECT (SELECT count(*) FROM accounts), (SELECT count(*) FROM sessions) + (SELECT count(*) FROM rooms)";
}

#[async_trait]
impl WorldRecords for dyn Database {
    async fn world_outline(&self, world: &Slug) -> PortResult<Option<WorldOutline>> {
        self.row("read a world's outline", query!(OUTLINE, world))
            .await
    }

    async fn world_outlines(&self) -> PortResult<BTreeMap<Slug, WorldOutline>> {
        let rows = self
            .rows("read the worlds' outlines", query!(OUTLINES))
            .await?;
        Ok(rows.into_iter().collect())
    }

    async fn put_world_outline(&self, world: &Slug, outline: &WorldOutline) -> PortResult<()> {
        let put = query!(PUT_OUTLINE, world, AsJson(outline));
        self.execute("store a world's outline", put).await
    }

    async fn people_counts(&self) -> PortResult<PeopleCounts> {
        let (accounts, talks) = self
            .one_row("count accounts and talks", query!(PEOPLE))
            .await?;
        Ok(PeopleCounts { accounts, talks })
    }

    async fn world_stakes(&self) -> PortResult<BTreeMap<Slug, WorldStakes>> {
        let rows = self
            .rows("count what people have in the worlds", query!(OF_WORLDS))
            .await?;
        Ok(rows.into_iter().collect())
    }

    async fn character_stakes(&self, world: &Slug) -> PortResult<BTreeMap<Slug, CharacterStakes>> {
        let count = query!(OF_CHARACTERS, world);
        let rows = self
            .rows("count the talks with a world's characters", count)
            .await?;
        Ok(rows.into_iter().collect())
    }

    async fn players_knowing(&self, world: &Slug, fact: FactId) -> PortResult<u64> {
        let pattern = format!("%{fact}%");
        self.one_row("count who knows a fact", query!(KNOWING, world, pattern))
            .await
    }
}
