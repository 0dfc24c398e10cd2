//! Drafts with a mock of the model.

#![expect(clippy::unwrap_used, reason = "in a test a panic is the report")]

mod drafts;
mod mock_model;
mod premise;
mod tally;
