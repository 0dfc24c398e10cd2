//! Drafts with a stand-in for the model.

#![expect(clippy::unwrap_used, reason = "in a test a panic is the report")]

mod drafts;
mod premise;
mod stand_in;
mod tally;
