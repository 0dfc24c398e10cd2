//! The facts that programs post, and the lines from which a person has learned facts. Part of the store.

use crate::PortResult;
use async_trait::async_trait;
use parlor_macros::delegable;
use parlor_model::plot::{CaseLine, PostedFact};
use parlor_model::{FactId, Slug};
use uuid::Uuid;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FactPosting {
    Posted,
    /// The world has or had a fact with this id. Nothing changed.
    Duplicate,
    /// The world has as many as it may. Nothing changed.
    Full,
}

/// The latest thing that happened to a fact.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FactChange {
    /// Grows with each of a world's changes. Whoever sees one sees all before it.
    pub revision: u64,
    pub id: FactId,
    /// `None` if it was withdrawn.
    pub fact: Option<PostedFact>,
}

/// A change is on disk when its call returns.
#[async_trait]
#[delegable]
pub trait FactStore: Send + Sync {
    async fn post_fact(
        &self,
        world: &Slug,
        fact: &PostedFact,
        facts_max: u32,
    ) -> PortResult<FactPosting>;

    /// Keeps only its id. Returns false if the world never had it.
    async fn withdraw_fact(&self, world: &Slug, id: FactId) -> PortResult<bool>;

    /// Oldest first.
    async fn fact_changes(
        &self,
        world: &Slug,
        after: u64,
        limit: u32,
    ) -> PortResult<Vec<FactChange>>;

    /// From all of a person's chats and rooms in a world, in any order, whether or not they heard them.
    async fn case_lines(&self, world: &Slug, person: Uuid) -> PortResult<Vec<CaseLine>>;
}

/// A process may miss a change for this long. Whoever makes one waits as long before they say that it is made.
pub const FACTS_FRESH_FOR: std::time::Duration = std::time::Duration::from_millis(10);
