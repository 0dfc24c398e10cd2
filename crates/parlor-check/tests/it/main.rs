//! The world file: what is read, what is refused, and in which words.

mod crisis;
mod limits;
mod mistakes;
mod reading;
mod schema;
mod vocabulary;
