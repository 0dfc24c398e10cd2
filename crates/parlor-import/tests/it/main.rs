//! The readers of cards and chat exports, from outside.

#![expect(clippy::unwrap_used, reason = "a test that can't go on fails")]

mod cards;
mod exports;
mod import;
