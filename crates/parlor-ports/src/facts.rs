//! The facts that programs post, and the lines from which a person has learned facts. Part of the store.

use crate::PortResult;
use async_trait::async_trait;
use parlor_macros::delegable;
use parlor_model::talks::plot::{CaseLine, PostedFact};
use parlor_model::{FactId, Slug};
use uuid::Uuid;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FactPosting {
    Posted,
    /// The world has or had a fact with this id. Nothing changed.
    Duplicate,
    /// The world has reached its limit of facts. Nothing changed.
    Full,
}

/// The latest thing that happened to a fact.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FactChange {
    /// Increases with each change in a world. A reader that sees a change also sees all earlier ones.
    pub revision: u64,
    pub id: FactId,
    /// `None` if it was withdrawn.
    pub fact: Option<PostedFact>,
}

/// Stores posted facts. A change is on disk when its call returns.
#[async_trait]
#[delegable]
pub trait FactStore: Send + Sync {
    async fn post_fact(
        &self,
        world: &Slug,
        fact: &PostedFact,
        facts_max: u32,
    ) -> PortResult<FactPosting>;

    /// Returns `None` if the fact was never posted, or is withdrawn.
    async fn posted_fact(&self, world: &Slug, id: FactId) -> PortResult<Option<PostedFact>>;

    /// Withdraws a fact, keeping only its id. Returns false if the world never had it.
    async fn withdraw_fact(&self, world: &Slug, id: FactId) -> PortResult<bool>;

    /// Up to `limit` changes after the revision `after`, oldest first.
    async fn fact_changes(
        &self,
        world: &Slug,
        after: u64,
        limit: u32,
    ) -> PortResult<Vec<FactChange>>;

    /// The lines with a telling or an accusation in all of a person's talks in a world, in any order, whether or not
    /// the person heard them.
    async fn case_lines(&self, world: &Slug, person: Uuid) -> PortResult<Vec<CaseLine>>;
}

/// How long a process may be unaware of a change. The process that makes a change waits this long before it reports
/// success.
pub const FACTS_FRESH_FOR: std::time::Duration = std::time::Duration::from_millis(10);
