//! Readers for files that other programs write. These files are untrusted, so every reader enforces limits.
//!
//! - [`card`]: character cards and lorebooks, which [`catalogue`] adds to a world;
//! - [`chat`]: the chats that messengers export;
//! - [`transcript`]: one chat with a character, which is also written here;
//! - [`network`], [`profiles`], [`texts`]: who follows whom in an experiment, who they are, and what they post.

pub mod archives;
pub mod card;
pub mod catalogue;
pub mod chat;
mod chat_marks;
pub mod markup;
pub mod network;
pub mod packed;
pub mod profiles;
pub mod texts;
pub mod transcript;

/// Returns a note for the user that a file was read in an encoding other than UTF-8.
fn encoding_note(name: &str) -> String {
    format!("it is not UTF-8 and was read as {name}")
}
