//! The rules, played out on a toy stage without any input or output.

#![expect(clippy::unwrap_used, reason = "in a test a panic is the report")]

mod cards;
mod generation;
mod lapses;
mod mechanics;
mod mystery;
mod plot;
mod posting;
mod proof;
mod quarrels;
mod rooms;
mod stage;
mod step;
mod travel;
mod treatment;
mod values;
