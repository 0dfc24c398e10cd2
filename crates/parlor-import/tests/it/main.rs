//! Integration tests for the readers of cards and chat exports.

#![expect(clippy::unwrap_used, reason = "a test that can't go on fails")]

mod cards;
mod exports;
mod import;
mod transcripts;
