//! The pace of a world, as people set it while it runs.

use crate::error::PortResult;
use async_trait::async_trait;
use chrono::{DateTime, Utc};
use parlor_macros::delegable;
use parlor_model::Slug;
use parlor_model::conversations::pace::Pace;

/// Stores the paces that people set. Scenes carry them ([`crate::store::SceneRecord::pace`]), so that every process
/// follows them from the next line on.
#[async_trait]
#[delegable]
pub trait PaceStore: Send + Sync {
    /// Sets a world's pace and logs it if that is a change. Durable when it returns; the same pace again changes
    /// nothing.
    async fn set_pace(&self, world: &Slug, pace: Pace, now: DateTime<Utc>) -> PortResult<()>;

    /// The pace that was set; `None` if none was, and the world's own applies.
    async fn pace(&self, world: &Slug) -> PortResult<Option<Pace>>;
}
