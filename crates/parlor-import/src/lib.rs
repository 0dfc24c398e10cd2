//! Readers for files that other programs write. These files are untrusted, so every reader enforces limits.
//!
//! - [`card`]: character cards and lorebooks, which [`catalogue`] adds to a world;
//! - [`pictures`]: their pictures, of which it makes thumbnails;
//! - [`chat`]: the chats that messengers export;
//! - [`transcript`]: one chat with a character, which is also written here;
//! - [`graphml_writer`]: graphs for other programs to read.

pub mod archives;
pub mod card;
pub mod chat;
mod chat_marks;
pub mod graphml_writer;
pub mod markup;
pub mod pictures;
pub mod transcript;
