//! The traits through which features call each other: a [`dialect::Dialect`] that generates text, the
//! [`director::Director`] and the [`talk::port::TalkPort`] behind the HTTP API, and the [`worlds::Worlds`] of a process.
//!
//! They are apart from [`parlor_ports`] because they speak of worlds and prompts, which no store, bus or cache needs.

pub mod bots;
pub mod bundled_worlds;
pub mod chat;
pub mod companion_sampler;
pub mod completion;
pub mod daily_limits;
pub mod decision;
pub mod dialect;
pub mod director;
pub mod model_connector;
pub mod quota;
pub mod rooms;
pub mod talk;
pub mod watchers;
pub mod world_drafter;
pub mod world_editor;
pub mod worlds;
