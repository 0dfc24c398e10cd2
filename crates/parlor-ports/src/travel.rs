//! The travel port: where each character of a world is, and how they got there.
//!
//! A world has at most one run at a time, the latest. In it, every character has one row with their location. A
//! commit under [`parlor_model::Guard::Travel`] ([`crate::store::StepStore::commit`]) updates that row, so a
//! character is always in exactly one place. A character in transit counts as being at the destination.

use crate::error::PortResult;
use crate::page::{Cursor, Page};
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::conversations::travel::PlaceRecord;
use parlor_model::{EventId, Move, MoveState, MovedBy, NewTravelRun, OutboxRow, RunId, Slug};

/// A request for the state of a place, as needed to handle an arrival.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PlaceRequest {
    pub world: Slug,
    pub place: Slug,
    pub arrival: Option<EventId>,
    /// The places whose crowds to return, in this order.
    pub crowds: Vec<Slug>,
}

/// A request for the latest moves of a place and of some characters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PastRequest {
    pub world: Slug,
    pub place: Slug,
    /// Characters who travelled.
    pub people: Vec<Slug>,
    /// Maximum number of moves for the place, and for each character.
    pub limit: u32,
}

/// Selects among a world's runs.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum RunFilter {
    /// The world's current run.
    #[default]
    Latest,
    /// Every run, past and current.
    All,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TravelRun {
    pub id: RunId,
    /// 1 for the world's first.
    pub number: u64,
    pub at: DateTime<Utc>,
    /// Number of moves so far, grouped by who decided them. Excludes starts.
    pub moves: Vec<(MovedBy, u64)>,
}

/// A character's location.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Whereabouts {
    pub character: Slug,
    /// Slug of the place where they are, or where they are heading.
    pub place: Slug,
    /// Whether they have arrived.
    pub state: MoveState,
    pub since: DateTime<Utc>,
    /// Moves since they left home.
    pub tired: u32,
    /// Moves in this run.
    pub moves: u64,
}

/// The number of characters at a place or on their way to it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Occupancy {
    pub place: Slug,
    pub here: u64,
    /// Characters on their way to the place.
    pub coming: u64,
    /// Some characters from both groups, ordered by slug.
    pub people: Vec<Whereabouts>,
}

/// Storage for travel runs and moves.
#[async_trait]
#[delegable]
pub trait TravelStore: Send + Sync {
    /// Returns the current state of each requested place, in order. Sees every commit that has already returned.
    /// Crowds are those of the world's current run.
    async fn places(&self, requests: &[PlaceRequest]) -> PortResult<Vec<PlaceRecord>>;

    /// Begins a run in one transaction: it becomes the world's current run, its cast is put in place, the starting
    /// moves are in transit, and their envelopes are in the outbox for the caller to send. Moves still in transit
    /// from an earlier run can no longer arrive. Returns false and does nothing if the world has already had a run
    /// with this id.
    async fn begin_travel(&self, run: NewTravelRun) -> PortResult<bool>;

    /// The latest moves of the current run that left the place or involved one of these characters, oldest first,
    /// without duplicates. For the place, the search goes back only as far as the store can scan without an index.
    async fn recent_moves(&self, request: &PastRequest) -> PortResult<Vec<Move>>;

    /// Moves of the current run that are in transit to these places, whose groups are due to continue from there and
    /// have not already continued from elsewhere ([`TravelStore::relieve`]). Oldest first, at most `limit`.
    async fn waiting_groups(
        &self,
        world: &Slug,
        places: &[Slug],
        limit: u32,
    ) -> PortResult<Vec<Move>>;

    /// Lets a group continue from elsewhere while its move `waits` is still in transit. `start`, with the id
    /// [`Move::onward_id`], is put in transit too, with its envelope (`sends`) in the outbox for the caller to send.
    /// Returns false and does nothing if the move has arrived, its group has already continued, or its run is over.
    async fn relieve(&self, waits: EventId, start: Move, sends: OutboxRow) -> PortResult<bool>;
}

/// What people ask about travel. No move waits for these reads.
#[async_trait]
#[delegable]
pub trait TravelReports: Send + Sync {
    /// The world's current run; `None` before the first.
    async fn run(&self, world: &Slug) -> PortResult<Option<TravelRun>>;

    /// A consistent snapshot of who is where in the current run, ordered by place slug: nobody is in two places.
    /// Lists up to `named` people (at least one) per place and omits empty places.
    async fn crowds(&self, world: &Slug, named: u32) -> PortResult<Vec<Occupancy>>;

    /// A character's location in the world's current run.
    async fn where_is(&self, world: &Slug, character: &Slug) -> PortResult<Option<Whereabouts>>;

    /// The moves that have a scene in the selected runs of a world, newest first, after a cursor.
    async fn scene_moves(
        &self,
        world: &Slug,
        runs: RunFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Move>>;

    /// A character's moves in the selected runs of a world, oldest first, after a cursor.
    async fn journey(
        &self,
        world: &Slug,
        character: &Slug,
        runs: RunFilter,
        after: Option<Cursor>,
        limit: u32,
    ) -> PortResult<Page<Move>>;
}
