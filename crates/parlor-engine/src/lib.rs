//! The step without its I/O: what an event means for the character that it reaches.
//!
//! ```text
//! event + scene ──▶ Engine::decide ──▶ Decision::Speak(plan) ──▶ (a dialect finds the words)
//!                                                              ──▶ Engine::settle ──▶ Effects
//! ```
//!
//! Everything here is a pure function of its arguments: no clock, no global randomness, no I/O. The
//! dice come from (world seed, event id) and every id from the event's, so the same event always
//! decides the same way.
//!
//! # Adding a mechanic
//! One file under [`mechanics`] with a settings struct (its doc comments become the JSON Schema), an
//! implementation of [`mechanics::Mechanic`] and its tests; one line in [`mechanics::ALL`]. One that never acts
//! in the step is a file under [`settings`], without that implementation.
//!
//! What to notice: a mechanic sees the scene and a plan, and adds to the plan; it never writes to a
//! store, never speaks, and never knows which world it is in.

pub mod background;
pub mod bond_graph;
mod cards;
pub mod companions;
pub mod engine;
mod error;
pub mod feeds;
pub mod knowledge;
pub mod mechanics;
pub mod mood;
pub mod opening;
pub mod plan;
pub mod plot;
pub mod quarrels;
mod rating_cache;
pub mod rooms;
pub mod scene;
pub mod sentiment;
pub mod settings;
pub mod travel;
pub mod treatment;

pub use engine::Engine;
pub use error::EngineError;
pub use plan::{Decision, Plan, PlannedLine, WordSource};
pub use scene::Scene;
