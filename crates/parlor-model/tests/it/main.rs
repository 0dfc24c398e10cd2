//! The world file: what is read, what is refused, and in which words.

mod care;
mod crisis;
mod json_schema;
mod limits;
mod mistakes;
mod pain;
mod reading;
mod schema;
mod vocabulary;
