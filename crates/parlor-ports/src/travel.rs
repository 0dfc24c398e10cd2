//! The port of journeys: which character of a world is where, and how they came there.
//!
//! A world has at most one run at a time, the latest. In it every character has one row that says
//! where they are; a commit under [`parlor_model::Guard::Travel`] ([`crate::store::StepStore::commit`])
//! changes it, so nobody is ever in two places or in none. Who is on the way counts as being at the
//! place where they go.

use crate::error::PortResult;
use crate::page::{Cursor, Page};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_model::travel::PlaceRecord;
use parlor_model::{EventId, Move, MoveState, MovedBy, NewTravelRun, OutboxRow, RunId, Slug};
use std::collections::BTreeMap;

/// What an arrival needs to know of its place.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PlaceRequest {
    /// The world.
    pub world: Slug,
    /// The place.
    pub place: Slug,
    /// The move that arrives.
    pub arrival: Option<EventId>,
    /// Places whose crowds are wanted, in this order.
    pub crowds: Vec<Slug>,
}

/// Whose latest moves are wanted.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PastRequest {
    /// The world.
    pub world: Slug,
    /// The place that they left.
    pub place: Slug,
    /// Characters who travelled.
    pub people: Vec<Slug>,
    /// How many of the place, and of each character.
    pub limit: u32,
}

/// Which of a world's runs.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum RunFilter {
    /// The one that is the world's now.
    #[default]
    Latest,
    /// All that there were.
    All,
}

/// A world's run.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TravelRun {
    /// Its id.
    pub id: RunId,
    /// 1 for the world's first.
    pub number: u64,
    /// When it began.
    pub at: DateTime<Utc>,
    /// Moves so far by who decided them, starts left out.
    pub moves: Vec<(MovedBy, u64)>,
}

/// Where somebody is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Whereabouts {
    /// Slug of the character.
    pub character: Slug,
    /// Slug of the place where they are, or where they go.
    pub place: Slug,
    /// Whether they are there.
    pub state: MoveState,
    /// Since when.
    pub since: DateTime<Utc>,
    /// Moves since they left home.
    pub tired: u32,
    /// Moves in this run.
    pub moves: u64,
}

/// How many are at a place or on their way to it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Occupancy {
    /// Slug of the place.
    pub place: Slug,
    /// At it.
    pub here: u64,
    /// On their way to it.
    pub coming: u64,
    /// Some of both, by slug.
    pub people: Vec<Whereabouts>,
}

/// Gathers crowds, in the order of their places, from everybody of a world. Of each place the first `named`
/// people (at least one) are kept. For stores.
#[must_use]
pub fn gather(people: impl IntoIterator<Item = Whereabouts>, named: u32) -> Vec<Occupancy> {
    let named = usize::try_from(named.max(1)).unwrap_or(usize::MAX);
    let mut crowds: BTreeMap<Slug, Occupancy> = BTreeMap::new();
    for found in people {
        let crowd = crowds
            .entry(found.place.clone())
            .or_insert_with(|| Occupancy {
                place: found.place.clone(),
                here: 0,
                coming: 0,
                people: Vec::new(),
            });
        match found.state {
            MoveState::Arrived => crowd.here += 1,
            MoveState::Sent => crowd.coming += 1,
        }
        if crowd.people.len() < named {
            crowd.people.push(found);
        }
    }
    crowds.into_values().collect()
}

/// Journeys.
#[async_trait]
pub trait Journeys: Send + Sync {
    /// Places as they are now, one per request, in order. Sees every commit that returned before.
    /// Crowds are those of the world's run.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn places(&self, requests: &[PlaceRequest]) -> PortResult<Vec<PlaceRecord>>;

    /// Begins a run in one transaction: it is the world's from now on, everybody of its cast is at
    /// their place, the starts are on their way, their envelopes are in the outbox, in hand. What
    /// still is on its way of a run before can no longer arrive. False, and nothing happens, when the
    /// world has had a run of this id.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn begin_journeys(&self, run: NewTravelRun) -> PortResult<bool>;

    /// The world's run; `None` before the first.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn run(&self, world: &Slug) -> PortResult<Option<TravelRun>>;

    /// Who is where in the world's run, by slug of the place, as it is at one moment: nobody is in two
    /// places. Of each place up to `named` people (at least one); places where nobody is are left out.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn crowds(&self, world: &Slug, named: u32) -> PortResult<Vec<Occupancy>>;

    /// Where somebody is in the world's run.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn where_is(&self, world: &Slug, character: &Slug) -> PortResult<Option<Whereabouts>>;

    /// The moves of a character in these runs of a world, oldest first, after a cursor.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn journey(
        &self,
        world: &Slug,
        character: &Slug,
        runs: RunFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Move>>;

    /// The latest moves, in the world's run, that left a place or in which one of these characters travelled,
    /// each once, oldest first. Of the place only as far back as a store can look without an index.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn lately(&self, request: &PastRequest) -> PortResult<Vec<Move>>;

    /// Moves that are on their way to these places in the world's run, whose groups are to go on from there
    /// and have not gone on from elsewhere ([`Journeys::relieve`]); oldest first, at most `limit`.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn waiting_groups(
        &self,
        world: &Slug,
        places: &[Slug],
        limit: u32,
    ) -> PortResult<Vec<Move>>;

    /// A group goes on from elsewhere while its move `waits` is on its way: `start`, with the id
    /// [`Move::onward_id`], is on its way as well, its envelope (`sends`) in the outbox, in hand. False, and
    /// nothing happens, where the move has arrived, its group has gone on already, or its run is over.
    ///
    /// # Errors
    /// Retryable when the store is away.
    async fn relieve(&self, waits: EventId, start: Move, sends: OutboxRow) -> PortResult<bool>;
}

/// Where a journey goes on when only the run with this number is wanted. A cursor is the number of a run and that of a
/// move in it; one of another run gives way to the beginning of this one.
#[must_use]
pub fn within_run(after: Cursor, run: i64) -> Cursor {
    let minor = if after.major == run || after.major == 0 {
        after.minor
    } else {
        0
    };
    Cursor { major: run, minor }
}
