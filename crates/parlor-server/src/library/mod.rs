//! The documented library. Everything that is public here is a promise to other programs.

mod embedded;
mod error;
mod events;
mod lines;
mod own_dialect;
mod people;
#[cfg(test)]
mod tests;

pub use embedded::{Parlor, ParlorBuilder};
pub use error::ParlorError;
pub use events::{TalkEvent, TalkEvents};
pub use lines::{CharacterAction, ParlorLine};
pub use own_dialect::{DialectFact, DialectRequest};
pub use people::{MysteryVerdict, NewTalk, OwnCharacter, ParlorPerson, ParlorTalks, TalkHandle};
