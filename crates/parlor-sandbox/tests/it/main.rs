//! Tests of the whole system in one process.

#![expect(clippy::unwrap_used, reason = "in a test a panic is the report")]

mod budget;
mod chains;
mod chat;
mod crash;
mod deeds;
mod directory;
mod grudge;
mod house;
mod injection;
mod knowledge;
mod runs;
mod slow;
mod storylines;
mod topics;
mod voices;
mod witnessed;
