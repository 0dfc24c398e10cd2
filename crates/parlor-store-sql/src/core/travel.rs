//! Who is where in a world, and how they got there.

use crate::database::Database;
use crate::query::query;
use crate::statement::statements;
use async_trait::async_trait;
use parlor_model::{Move, MoveState, MovedBy, RunId, Slug};
use parlor_ports::PortResult;
use parlor_ports::page::{Cursor, Page};
use parlor_ports::travel::{Occupancy, RunFilter, TravelReports, TravelRun, Whereabouts};
use std::collections::BTreeMap;

const WORLD: &str = "{$1|(SELECT id FROM worlds WHERE name = $1)}";
const LATEST: &str = "ORDER BY number DESC LIMIT 1";
const WHEREABOUTS: &str = "SELECT character, place, state, since, tired, moves FROM whereabouts";
/// Later than any move in microseconds, and still a time that PostgreSQL can compute.
const MOVE_KEY_MAX: i64 = 1 << 53;

statements! {
    RUN = "SELECT id, number, {began_at|at} FROM journey_runs WHERE world =", WORLD, LATEST;
    /// Counts the moves of a run by what caused them, including the moves that have been removed from the store.
    COUNTS = "SELECT made_by, sum(moves)::bigint FROM (
        SELECT made_by, count(*) AS moves FROM moves WHERE run = $1 GROUP BY made_by
        UNION ALL SELECT made_by, moves FROM removed_moves WHERE run = $1) AS counted GROUP BY made_by ORDER BY made_by";
    /// Reads by primary key, so in name order. The caller groups them: numbering people within each place in SQL takes
    /// ten times as long.
    CROWDS = WHEREABOUTS, "WHERE world =", WORLD,
        "AND run = (SELECT id FROM journey_runs WHERE world =", WORLD, LATEST, ") ORDER BY character";
    WHERE_IS = WHEREABOUTS, "WHERE character = $2 AND world =", WORLD,
        "AND run = (SELECT id FROM journey_runs WHERE world =", WORLD, LATEST, ")";
    /// The moves of the character $2 after move number $4 of run number $3.
    JOURNEY = "SELECT r.number, t.nth, m.data, m.state, m.arrived_at FROM journey_runs r
        JOIN travellers t ON t.run = r.id AND t.character = $2 JOIN moves m ON m.{id|seq} = t.move
        WHERE r.world =", WORLD, "AND r.number >= $3 AND (r.number > $3 OR t.nth > $4) ORDER BY r.number, t.nth LIMIT $5";
    /// The first column is the key that the cursor holds. `$2` is the number of the earliest run.
    SCENE_MOVES = "SELECT (extract(epoch FROM sent_at) * 1000000)::bigint, data, state, arrived_at FROM moves
        WHERE world = $1 AND run IN (SELECT id FROM journey_runs WHERE world = $1 AND number >= $2) AND scene <> ''
            AND sent_at <= timestamptz 'epoch' + $3::bigint * interval '1 microsecond'
        ORDER BY sent_at DESC, id LIMIT $5 OFFSET $4"
        => sqlite: "SELECT seq, data, state, arrived_at FROM moves
        WHERE +run IN (SELECT id FROM journey_runs WHERE world = (SELECT id FROM worlds WHERE name = $1) AND number >= $2)
            AND json_extract(data, '$.scene') <> '' AND seq <= $3
        ORDER BY seq DESC LIMIT $5 OFFSET $4";
}

#[async_trait]
impl TravelReports for dyn Database {
    async fn run(&self, world: &Slug) -> PortResult<Option<TravelRun>> {
        let Some((id, number, at)) = self
            .row::<(RunId, _, _)>("read a run", query!(RUN, world))
            .await?
        else {
            return Ok(None);
        };

        let mut moves: Vec<(MovedBy, u64)> = self
            .rows("count a run's moves", query!(COUNTS, id.0))
            .await?;
        // Being placed at the start of a run doesn't count as a move.
        moves.retain(|(moved_by, _)| *moved_by != MovedBy::Start);
        Ok(Some(TravelRun {
            id,
            number,
            at,
            moves,
        }))
    }

    async fn crowds(&self, world: &Slug, names_per_place: u32) -> PortResult<Vec<Occupancy>> {
        let people = self
            .rows("list who is where", query!(CROWDS, world))
            .await?;
        Ok(group_by_place(people, names_per_place))
    }

    async fn where_is(&self, world: &Slug, character: &Slug) -> PortResult<Option<Whereabouts>> {
        self.row("find where somebody is", query!(WHERE_IS, world, character))
            .await
    }

    async fn scene_moves(
        &self,
        world: &Slug,
        runs: RunFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Move>> {
        let first_run = first_run(self, world, runs).await?;
        let from = after.unwrap_or(Cursor::NEWEST);
        let latest = from.major.min(MOVE_KEY_MAX);
        let limit_plus_one = i64::from(limit) + 1;
        let list = query!(
            SCENE_MOVES,
            world,
            first_run,
            latest,
            from.minor,
            limit_plus_one
        );
        let rows: Vec<(i64, Move, _, _)> = self.rows("read a world's scenes", list).await?;

        let Page { items, next } = Page::of_descending(rows, limit, from, |(key, ..)| *key);
        // The columns have the move's current state, which overrides the one in its JSON.
        let items = items
            .into_iter()
            .map(|(_, stored_move, state, arrived_at)| Move {
                state,
                arrived_at,
                ..stored_move
            })
            .collect();
        Ok(Page { items, next })
    }

    async fn journey(
        &self,
        world: &Slug,
        character: &Slug,
        runs: RunFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Move>> {
        let mut after = after.unwrap_or(Cursor::START);
        if runs == RunFilter::Latest {
            after = within_run(after, first_run(self, world, runs).await?);
        }

        let limit_plus_one = i64::from(limit) + 1;
        let list = query!(
            JOURNEY,
            world,
            character,
            after.major,
            after.minor,
            limit_plus_one
        );
        let rows: Vec<(Cursor, Move, _, _)> = self.rows("read a journey", list).await?;
        // The columns have the move's current state, which overrides the one in its JSON.
        let moves = rows
            .into_iter()
            .map(|(cursor, stored_move, state, arrived_at)| {
                let current_move = Move {
                    state,
                    arrived_at,
                    ..stored_move
                };
                (cursor, current_move)
            })
            .collect();
        Ok(Page::of_items(moves, limit))
    }
}

/// The number of the earliest of the selected runs. Runs are numbered from 1, so 0 selects all of them.
async fn first_run(database: &dyn Database, world: &Slug, runs: RunFilter) -> PortResult<i64> {
    if runs == RunFilter::All {
        return Ok(0);
    }
    let latest: Option<(RunId, i64)> = database.row("read a run", query!(RUN, world)).await?;
    Ok(latest.map_or(0, |(_, number)| number))
}

/// Groups a world's characters into crowds, ordered by place. Lists only the first `names_per_place` people (at least
/// one) of each place.
fn group_by_place(
    people: impl IntoIterator<Item = Whereabouts>,
    names_per_place: u32,
) -> Vec<Occupancy> {
    let names_per_place = usize::try_from(names_per_place.max(1)).unwrap_or(usize::MAX);
    let mut crowds: BTreeMap<Slug, Occupancy> = BTreeMap::new();
    for person in people {
        let crowd = crowds
            .entry(person.place.clone())
            .or_insert_with(|| Occupancy {
                place: person.place.clone(),
                here: 0,
                coming: 0,
                people: Vec::new(),
            });
        match person.state {
            MoveState::Arrived => crowd.here += 1,
            MoveState::Sent => crowd.coming += 1,
        }
        if crowd.people.len() < names_per_place {
            crowd.people.push(person);
        }
    }
    crowds.into_values().collect()
}

/// The cursor from which to read a journey when only the run with this number is wanted. A cursor holds the number of a
/// run and the number of a move in it. A cursor of another run is replaced by the beginning of this one.
fn within_run(after: Cursor, run: i64) -> Cursor {
    // A cursor with the run number 0 names no run.
    let is_in_this_run = after.major == run || after.major == 0;
    let minor = if is_in_this_run { after.minor } else { 0 };
    Cursor { major: run, minor }
}
