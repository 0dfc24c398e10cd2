//! Records a run and replays it without any model.
//!
//! A recording is the store's log of changes, in commit order, with the digest of each prompt next to the words
//! generated for it. That is enough: a replay takes the words, and whom gossip went to, from the file, and everything
//! else follows from the world, the seed and the commit order. The log survives a crash, so the recording does too: a
//! restarted recorder continues after the last change in its file.
//!
//! - [`file`](mod@file): the file format;
//! - [`digest`]: which parts of a prompt are digested;
//! - [`prompt_notes`]: notes the prompts while dialects speak;
//! - [`recorder`]: writes the file;
//! - [`player`]: replays it, forks it, or continues from its end.

pub mod digest;
pub mod file;
pub mod player;
pub mod prompt_notes;
pub mod recorder;

pub use file::{RecordedChange, Recording, RecordingError, RecordingHeader};
pub use player::{Playback, Player, ReplayError};
pub use prompt_notes::{Note, PromptNotes};
pub use recorder::Recorder;
