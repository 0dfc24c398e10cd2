//! Reading the files that people write.

pub mod duration;
pub mod encoding;
pub mod file_problem;
pub mod json_extent;
pub mod json_schema;
