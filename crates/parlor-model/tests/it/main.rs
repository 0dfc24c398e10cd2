//! The validator for JSON schemas.

mod json_schema;
