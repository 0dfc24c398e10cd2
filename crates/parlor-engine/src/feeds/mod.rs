//! Public posts: creating them, and finding trends.

pub mod posting;
pub mod tastes;
pub mod trends;
