//! The rules of the shared types: care, crisis phrases and JSON schemas.

mod care;
mod crisis;
mod json_schema;
mod pain;
