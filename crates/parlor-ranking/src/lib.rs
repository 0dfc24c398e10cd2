//! Selects what a character recalls from its talks with people. This crate does no I/O: the caller
//! reads the lines and decides which of them may be recalled.
//!
//! ```text
//! lines ─▶ LineIndex ─▶ Past ─┬─▶ relevant: by words (BM25) and by meaning, each with the later lines on its subject
//!                        ▲    ├─▶ disclosures: what a person has said about themselves
//!           who may hear what └─▶ latest
//! ```

mod alarms;
mod cue;
mod echoes;
mod index;
mod later_lines;
mod passages;
mod past;
mod ranking;
pub mod recallable;
mod recap;
mod respelling;
mod subjects;
mod taken_back;
mod terms;
#[cfg(test)]
mod tests;
mod vector;
mod wording;

pub use self::alarms::alarm_exchanges;
pub use self::cue::RecallCue;
pub use self::echoes::{EchoSearch, EchoingAnswer, GivenWords};
pub use self::index::{IndexedLine, IndexedTalk, LineIndex};
pub use self::passages::{passages, text_to_embed};
pub use self::past::{FoundLine, Past, RecallScope};
pub use self::recap::{RecapDigest, amendment};
pub use self::taken_back::{TakenBack, TakenBackLine};
pub use self::vector::Embedding;
pub use self::wording::{TermRun, TermSet, asks_something};
