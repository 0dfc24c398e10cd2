//! Readers of other people's files. Any of them may come from a stranger, so each reader has its limits.
//!
//! - [`card`]: character cards and lorebooks, which [`catalogue`] adds to a world;
//! - [`chat`]: the chats that messengers export;
//! - [`network`], [`profiles`], [`texts`]: who follows whom in an experiment, who they are, and what they post.

pub mod card;
pub mod catalogue;
pub mod chat;
pub mod markup;
pub mod network;
pub mod packed;
pub mod profiles;
pub mod texts;

/// Tells the user in which other encoding a file was read.
fn encoding_note(name: &str) -> String {
    format!("it is not UTF-8 and was read as {name}")
}
